"""Attempt.draw has the draw for each version of the assignment that has changed it, as JSON: a delayed answer
has the indexes of the version that its student saw.

Only Start draws again. Without a time limit, clients show the questions before the attempt has a row. So its
draw must follow from the quiz and the student, and a further attempt keeps it.
"""

import json
from collections.abc import Collection, Sequence
from typing import Any

from peewee import fn

from lms_cluster.classroom.context import without_index
from lms_cluster.classroom.quiz_content.draws import Draw, is_drawn, new_draw
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment, AssignmentVersion
from storage.state.models.attempts import OUTSIDE_LECTURES, Attempt, LateAnswer
from storage.state.models.people import FormerUsername
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.submissions import Submission

_of_students = CompiledSelect(
    Attempt.select(Attempt.student, Attempt.ordinal, Attempt.draw)
    .where(Attempt.assignment == PARAMETER, Attempt.student.in_(LIST_PARAMETER), OUTSIDE_LECTURES)
    .order_by(Attempt.ordinal, Attempt.number)
)
_late = LateAnswer.select(LateAnswer.attempt).where(LateAnswer.submission == Submission.number)
_of_work = CompiledSelect(
    Submission.select(Submission.number, Attempt.draw)
    .join(Attempt, on=(Attempt.assignment == Submission.assignment) & (Attempt.student == Submission.student))
    .where(Submission.number.in_(LIST_PARAMETER), OUTSIDE_LECTURES)
    # The last row counts. While an attempt is being finished, it does not name its submission yet.
    .order_by(
        fn.COALESCE(Attempt.submission == Submission.number, 0) + Attempt.number.in_(_late),
        Attempt.ordinal,
        Attempt.number,
    )
)
_any_answer = CompiledSelect(
    QuizAnswer.select(QuizAnswer.number)
    .where(without_index(QuizAnswer.assignment) == PARAMETER, QuizAnswer.student == PARAMETER)
    .limit(1)
)
_versions = CompiledSelect(
    AssignmentVersion.select(AssignmentVersion.version).where(AssignmentVersion.assignment == PARAMETER)
)
_first_names = CompiledSelect(
    FormerUsername.select(FormerUsername.user, FormerUsername.name).where(
        FormerUsername.user.in_(LIST_PARAMETER), FormerUsername.names_key
    )
)


def _entries(stored: str) -> list[Any]:
    return list(json.loads(stored)) if stored else [[0, None]]


def draw_in(stored: str) -> Draw | None:
    """Returns the draw for the current questions."""
    _, draw = _entries(stored)[-1]
    return Draw(*draw) if draw else None


def with_draw(stored: str | None, version: int, draw: Draw | None) -> str:
    """Adds the draw that holds from this version on. `stored` is None for a new attempt."""
    entries = [*([] if stored is None else _entries(stored)), [version, draw]]
    return "" if entries == _entries("") else json.dumps(entries, separators=(",", ":"))


def new_draws(
    assignment: Assignment, quiz: lms.NewQuiz, attempts: Sequence[tuple[str, int]]
) -> list[Draw | None]:
    """`attempts`: students and ordinals. A new username changes no draw."""
    first = dict(_first_names.tuples([student for student, _ in attempts])) if is_drawn(quiz) else {}
    seed, is_timed = f"{assignment.number}/{assignment.created_ms}", quiz.settings.limit_minutes
    return [
        new_draw(quiz, f"{seed}/{first.get(student, student)}/{ordinal if is_timed else 1}")
        for student, ordinal in attempts
    ]


def fresh_draw(assignment: Assignment, quiz: lms.NewQuiz, student: str, ordinal: int) -> str:
    version = len(list(_versions.tuples(assignment.number)))
    return with_draw(None, version, new_draws(assignment, quiz, [(student, ordinal)])[0])


def stored_draw(assignment: Assignment, quiz: lms.NewQuiz, student: str, ordinal: int) -> str:
    """Returns the Attempt.draw that this attempt has, or gets if it begins without Start."""
    if earlier := [
        draw for _, at, draw in _of_students.tuples(assignment.number, [student]) if at <= ordinal
    ]:
        return str(earlier[-1])
    fresh = fresh_draw(assignment, quiz, student, ordinal)
    # Answers from before rules 13 have no attempt.
    return "" if fresh and _any_answer.first(assignment.number, student) else fresh


def earlier_draw(
    assignment: Assignment, stored: str, attempt: tuple[str, int], version: int, quiz: lms.NewQuiz
) -> Draw | None:
    """Returns what the student saw of `quiz`, which is that version of the assignment."""
    if known := [draw for since, draw in _entries(stored) if since <= version]:
        return Draw(*known[-1]) if known[-1] else None
    return new_draws(assignment, quiz, [attempt])[0]


def newest_draws(assignment: Assignment, students: Collection[str]) -> dict[str, Draw | None]:
    stored = {student: draw for student, _, draw in _of_students.tuples(assignment.number, list(students))}
    return {student: draw_in(draw) for student, draw in stored.items()}


def draws_of_work(submissions: Collection[int]) -> dict[int, Draw | None]:
    stored = dict(_of_work.tuples(list(submissions))) if submissions else {}
    return {number: draw_in(draw) for number, draw in stored.items()}
