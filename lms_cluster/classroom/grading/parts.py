"""The parts by which a class can be graded: the criteria of a rubric, or the essays of a quiz."""

from collections.abc import Collection
from typing import NamedTuple

from lms_cluster.classroom.autograding.settings import autograder_of, part_of
from lms_cluster.classroom.points import hundredths_of
from lms_cluster.classroom.quiz_content.essays import essay_name
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.standing.markings import maximums
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from protos.shared import fixed_unicode
from storage.state.models.assignments import Assignment
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.working_copies import GradedPart
from storage.state.sets import among, values


class GradablePart(NamedTuple):
    """A criterion of a rubric or a question of a quiz, which staff can grade for the whole class in a row."""

    name: str
    maximum: int
    """In hundredths of a point."""
    question: lms.QuizQuestion | None = None
    place: int = 0
    """The index of the question."""


def parts_of(assignment: Assignment) -> list[GradablePart]:
    """Leaves out the criterion that tests fill. A short text is a part if somebody left it unconfirmed."""
    if quiz := quizzes_of([assignment.number]).get(assignment.number):
        drafts = QuizAnswer.select(QuizAnswer.question).where(
            QuizAnswer.assignment == assignment, QuizAnswer.is_draft, QuizAnswer.submission.is_null(False)
        )
        unconfirmed = values(drafts.distinct()) if any(each.short_text for each in quiz.questions) else []
        return [
            GradablePart(essay_name(place), hundredths_of(question), question, place)
            for place, question in enumerate(quiz.questions)
            if hundredths_of(question) and (question.essay or place in unconfirmed)
        ]
    autograder = autograder_of(assignment)
    tested = part_of(assignment, autograder.settings).place if autograder else None
    return [GradablePart(*each) for place, each in enumerate(maximums(assignment).items()) if place != tested]


def named_part(name: str, parts: list[GradablePart]) -> GradablePart:
    """Accepts the name in any case, "3" or "q3" for a question, and "#2" for the second part. Raises LmsError
    INVALID_FIELD."""
    found = [part for part in parts if part.name == name]
    for position, part in enumerate(parts, start=1):
        numbers = (f"{part.place + 1}", f"q{part.place + 1}") if part.question else ()
        if _folded(name) in (_folded(part.name), f"#{position}", *numbers):
            found.append(part)
    if not parts:
        raise invalid_field("part", "NO_PARTS")
    if not found:
        raise invalid_field("part", "NO_SUCH_PART", parts=", ".join(part.name for part in parts))
    return found[0]


def _folded(name: str) -> str:
    return fixed_unicode.casefold(name).replace(" ", "")


def settled(part: GradablePart, submissions: Collection[int]) -> set[int]:
    """Returns the submissions in which the part needs no grader: it is saved, or an essay without answer."""
    saved = GradedPart.select(GradedPart.submission).filter(
        part=part.name, maximum=part.maximum, in_grade=False
    )
    done = set(values(saved.where(among(GradedPart.submission, submissions))))
    if part.question:
        answers = QuizAnswer.select(QuizAnswer.submission).where(among(QuizAnswer.submission, submissions))
        answers = answers.where(QuizAnswer.question == part.place, QuizAnswer.is_draft | part.question.essay)
        done |= set(submissions) - set(values(answers))
    return done
