"""Texts that a student has sent for a question, and not confirmed. Each message is a row of its own until the
student answers the question, or the quiz closes for them. Then the drafts are the answer. An empty
draft stands for a question that was open at the close, and had no text yet."""

import json
from collections.abc import Sequence

from peewee import Expression, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.points import hundredths_of
from lms_cluster.classroom.quiz_content.draws import places_of
from lms_cluster.classroom.quiz_content.quiz_questions import characters_max, is_right, marking_rules
from lms_cluster.classroom.quiz_content.stored_draws import newest_draws
from lms_cluster.classroom.quizzes.answer_times import CLAIMED_MS, TIME_COLUMNS, Times
from lms_cluster.classroom.standing.penalties import Penalties
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import QUIZ_DRAFT_SEPARATOR, QUIZ_DRAFTS_MAX
from storage.state.models.assignments import Assignment
from storage.state.models.quizzes import QuizAnswer
from storage.state.sets import among, delete_rows, insert_rows, tuples, update_rows

LATE_NOTE = "[Sent after the due date:]"
ANSWER_COLUMNS = (
    QuizAnswer.assignment,
    QuizAnswer.student,
    QuizAnswer.question,
    QuizAnswer.answer,
    QuizAnswer.text,
    QuizAnswer.is_draft,
    *TIME_COLUMNS,
)

FirstMessage = tuple[str, int, Times]
"""A student's first undecided message: the student, the question and the times."""


def drafts_for(place: int, rows: Sequence[QuizAnswer]) -> list[QuizAnswer]:
    return [row for row in rows if row.is_draft and row.question == place]


def require_unanswered(assignment: Assignment, place: int, rows: Sequence[QuizAnswer]) -> None:
    if any(row.question == place and not row.is_draft for row in rows):
        id_ = ids.ASSIGNMENT.id(assignment.number)
        raise lms_error("QUESTION_ANSWERED", assignment=id_, question=place + 1)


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


def delete_answers(rows: Sequence[QuizAnswer]) -> None:
    delete_rows([QuizAnswer.number], [(row.number,) for row in rows])


def confirm_drafts(quiz: lms.NewQuiz, rows: Sequence[QuizAnswer]) -> list[QuizAnswer]:
    """Makes the drafts among an attempt's rows answers: all of an essay, and the last one of a short text.
    Returns one row for each question that has any."""
    last = {row.question: row for row in rows}
    confirmed = [row for row in last.values() if row.is_draft]
    for row in confirmed:
        if quiz.questions[row.question].essay:
            row.text = QUIZ_DRAFT_SEPARATOR.join(each.text for each in drafts_for(row.question, rows))
    changes = [(row.text, False, row.number) for row in confirmed]
    update_rows([QuizAnswer.text, QuizAnswer.is_draft], [QuizAnswer.number], changes)
    delete_answers([row for row in rows if row is not last[row.question]])
    return list(last.values())


def add_empty_drafts(assignment: Assignment, quiz: lms.NewQuiz, attempts: Expression) -> None:
    """Makes staff grade each of these attempts that has stopped at a question for a text. The student may
    have sent one that is still on its way, or about which a client has asked back."""
    if not any(each.essay or each.short_text for each in quiz.questions):
        return
    rows = QuizAnswer.select(
        QuizAnswer.student,
        fn.JSON_GROUP_ARRAY(QuizAnswer.question),
        fn.SUM(QuizAnswer.is_draft),
        # With MAX, SQLite takes other columns from that row.
        *TIME_COLUMNS,
        fn.MAX(QuizAnswer.number),
    ).where(QuizAnswer.assignment == assignment.number, attempts)
    empty = []
    begun = tuples(rows.group_by(QuizAnswer.student).order_by(QuizAnswer.student))
    draws = newest_draws(assignment, [student for student, *_ in begun])
    for student, answered, drafts, *times, _ in begun:
        done = set(json.loads(answered))
        place = next((at for at in places_of(quiz, draws.get(student)) if at not in done), None)
        if drafts or place is None:
            continue
        question = quiz.questions[place]
        if (question.essay or question.short_text) and hundredths_of(question):
            empty.append((assignment.number, student, place, "", "", True, *times))
    insert_rows(ANSWER_COLUMNS, empty)


def settle_drafts(
    assignment: Assignment,
    quiz: lms.NewQuiz,
    attempts: Expression,
    undecided: Sequence[FirstMessage] = (),
    *,
    marks: bool,
) -> None:
    """Leaves one row for each question of these attempts, with all its drafts, for staff to grade. With
    `marks`, a short text whose last draft is right is an ordinary answer instead. Late drafts do not make a
    timely text or undecided message late: they follow LATE_NOTE, and staff decide what they are worth."""
    attempts &= QuizAnswer.assignment == assignment.number
    rows = QuizAnswer.select(
        QuizAnswer.student, QuizAnswer.question, QuizAnswer.number, QuizAnswer.text, CLAIMED_MS
    )
    drafts: dict[tuple[str, int], dict[int, str]] = {}
    extensions = Penalties([assignment.number]).extensions
    late: dict[int, str] = {}
    for student, place, number, text, claimed_ms in tuples(
        rows.where(attempts, QuizAnswer.is_draft).order_by(QuizAnswer.number)
    ):
        drafts.setdefault((student, place), {})[number] = text
        if has_passed_ms(extensions.due_ms(assignment, student), claimed_ms):
            late[number] = student
    others = QuizAnswer.select(QuizAnswer.student, fn.MAX(CLAIMED_MS), *TIME_COLUMNS)
    others = others.where(attempts, among(QuizAnswer.student, late.values()), ~among(QuizAnswer.number, late))
    latest = {
        student: times
        for student, _, times in undecided
        if not has_passed_ms(extensions.due_ms(assignment, student), times.claimed_ms)
    }
    has_text = fn.SUM(QuizAnswer.text != "") | among(QuizAnswer.student, latest)
    for student, _, *last_times in tuples(others.group_by(QuizAnswer.student).having(has_text)):
        latest[student] = Times(*last_times)
    timely = {
        student: times
        for student, times in latest.items()
        if not has_passed_ms(extensions.due_ms(assignment, student), times.claimed_ms)
    }
    rules = marking_rules(assignment)
    kept: list[tuple[str, bool, int]] = []
    joined: list[tuple[int]] = []
    dated: list[tuple[int, ...]] = []
    for (student, place), texts in drafts.items():
        *earlier, last = texts
        joined += [(number,) for number in earlier]
        if later := [number for number in texts if number in late and student in timely]:
            texts[later[0]] = f"{LATE_NOTE} {texts[later[0]]}"
            dated.append((*timely[student], last))
        if marks and not later and texts[last] and is_right(quiz.questions[place], texts[last], rules):
            kept.append((texts[last], False, last))
        else:
            kept.append((QUIZ_DRAFT_SEPARATOR.join(filter(None, texts.values())), True, last))
    update_rows([QuizAnswer.text, QuizAnswer.is_draft], [QuizAnswer.number], kept)
    update_rows(TIME_COLUMNS, [QuizAnswer.number], dated)
    delete_rows([QuizAnswer.number], joined)
