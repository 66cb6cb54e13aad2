"""Texts that a student has sent for a question, and not confirmed. Each message is a row of its own until the
student answers the question, or the quiz closes for them. Then the drafts are the answer."""

from __future__ import annotations

from collections.abc import Sequence

from peewee import Expression

from lms_cluster.classroom.quiz_content.quiz_questions import characters_max, is_right, marking_rules
from lms_cluster.classroom.standing.penalties import Penalties
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import QUIZ_DRAFT_SEPARATOR, QUIZ_DRAFTS_MAX
from protos.shared.deadlines import has_passed_ms
from storage.state.models.assignments import Assignment
from storage.state.models.quizzes import QuizAnswer
from storage.state.sets import delete_rows, tuples, update_rows

LATE_NOTE = "[Sent after the due date:]"


def drafts_for(place: int, rows: Sequence[QuizAnswer]) -> list[QuizAnswer]:
    return [row for row in rows if row.is_draft and row.question == place]


def fitting_text(quiz: lms.NewQuiz, place: int, text: str, rows: Sequence[QuizAnswer]) -> str:
    """Returns as much of a new draft as the question has room for: a refusal would lose all of it. `rows` are
    those of the attempt. Raises LmsError ANSWER_FULL."""
    room = characters_max(quiz, place)
    if quiz.questions[place].essay:
        room -= sum(len(row.text + QUIZ_DRAFT_SEPARATOR) for row in drafts_for(place, rows))
    else:
        text = text.replace("\r", "").replace("\n", " ").replace("\t", " ")
    if room <= 0 or sum(row.is_draft for row in rows) >= QUIZ_DRAFTS_MAX:
        raise lms_error("ANSWER_FULL", question=place + 1)
    return text[:room]


def with_drafts(
    question: lms.QuizQuestion, answer: str, drafts: Sequence[QuizAnswer]
) -> tuple[str, QuizAnswer | None]:
    """Returns the final answer and, if it only confirms drafts, the one whose time counts. An essay keeps
    every draft, also one that the client has not seen."""
    if not (drafts and question.essay):
        return answer, next((row for row in drafts if row.text == answer), None)
    written = QUIZ_DRAFT_SEPARATOR.join(row.text for row in drafts)
    if written.startswith(answer):
        return written, drafts[-1]
    return answer if answer.startswith(written) else written + QUIZ_DRAFT_SEPARATOR + answer, None


def delete_drafts(drafts: Sequence[QuizAnswer]) -> None:
    delete_rows([QuizAnswer.number], [(row.number,) for row in drafts])


def settle_drafts(assignment: Assignment, quiz: lms.NewQuiz, attempts: Expression, *, marks: bool) -> None:
    """Leaves one row for each question of these attempts, with all its drafts, for staff to grade. With
    `marks`, a short text whose last draft is right is an ordinary answer instead. Late drafts do not make
    timely ones late: they follow LATE_NOTE, and staff decide what they are worth."""
    rows = QuizAnswer.select(
        QuizAnswer.student, QuizAnswer.question, QuizAnswer.number, QuizAnswer.text, QuizAnswer.answered_ms
    )
    rows = rows.where((QuizAnswer.assignment == assignment.number) & QuizAnswer.is_draft & attempts)
    drafts: dict[tuple[str, int], dict[int, str]] = {}
    extensions = Penalties([assignment.number]).extensions
    late: set[int] = set()
    for student, place, number, text, answered_ms in tuples(rows.order_by(QuizAnswer.number)):
        drafts.setdefault((student, place), {})[number] = text
        if has_passed_ms(extensions.due_ms(assignment, student), answered_ms):
            late.add(number)
    rules = marking_rules(assignment)
    kept: list[tuple[str, bool, int]] = []
    joined: list[tuple[int]] = []
    for (_, place), texts in drafts.items():
        last = max(texts.keys() - late or texts.keys())
        joined += [(number,) for number in texts if number != last]
        if later := [number for number in texts if number > last]:
            texts[later[0]] = f"{LATE_NOTE} {texts[later[0]]}"
        if marks and not later and is_right(quiz.questions[place], texts[last], rules):
            kept.append((texts[last], False, last))
        else:
            kept.append((QUIZ_DRAFT_SEPARATOR.join(texts.values()), True, last))
    update_rows([QuizAnswer.text, QuizAnswer.is_draft], [QuizAnswer.number], kept)
    delete_rows([QuizAnswer.number], joined)
