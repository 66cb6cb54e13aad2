"""The cluster ends the attempts whose time is up."""

from __future__ import annotations

import json
from collections.abc import Sequence
from enum import Enum, auto

from peewee import Expression

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import CLUSTER
from lms_cluster.classroom.quiz_content.essays import essay_attempts
from lms_cluster.classroom.quiz_content.quiz_questions import (
    quiz_of,
)
from lms_cluster.classroom.quizzes.drafts import add_empty_drafts, settle_drafts
from lms_cluster.classroom.quizzes.quiz_grades import (
    IS_UNFINISHED,
    NEWEST_ATTEMPT,
    Marker,
    Sheet,
    _join_held_answers,
    finish,
    hold,
    notify_staff,
    sheets_of,
)
from lms_cluster.classroom.quizzes.undecided_texts import note_undecided, take_undecided
from lms_cluster.classroom.rules_versions import FAIR_POINTS_VERSION, QUIZ_DRAFTS_VERSION
from lms_cluster.classroom.standing.penalties import Penalties
from lms_cluster.classroom.standing.stored_grades import (
    StoredGrade,
    newest_grades,
)
from lms_cluster.classroom.submissions.stored_work import load_attempts
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import CloseQuiz
from protos.shared.deadlines import first_ms
from storage.state.connection import CompiledStatement
from storage.state.models.assignments import Assignment
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.submissions import Submission
from storage.state.sets import among, values

_newest_held = NEWEST_ATTEMPT.order_by(Submission.attempt)
_hold = CompiledStatement(QuizAnswer.update(submission=_newest_held).where(IS_UNFINISHED))
_discard = CompiledStatement(QuizAnswer.delete().where(IS_UNFINISHED))


def quizzes_to_close(now_ms: int) -> list[str]:
    """Ids of the quizzes that have closed for students with an unfinished attempt."""
    unfinished = QuizAnswer.select(QuizAnswer.assignment).where(QuizAnswer.submission.is_null())
    begun = Assignment.select().where(Assignment.number.in_(unfinished) & Assignment.withdrawn_ms.is_null())
    ended = list(begun.where(Assignment.cutoff_ms < first_ms(now_ms)).order_by(Assignment.number))
    return [ids.ASSIGNMENT.id(each.number) for each in ended if _closed_for(each, now_ms)]


def _closed_for(assignment: Assignment, now_ms: int) -> list[str]:
    """Returns the students who have an unfinished attempt and can no longer answer, sorted."""
    authors = QuizAnswer.select(QuizAnswer.student).distinct().order_by(QuizAnswer.student)
    authors = authors.where(QuizAnswer.assignment == assignment.number, QuizAnswer.submission.is_null())
    extensions = Extensions([assignment.number])
    return [student for student in values(authors) if extensions.dates(assignment, student).is_closed(now_ms)]


def _settle_texts(
    assignment: Assignment, quiz: lms.NewQuiz, attempts: Expression, context: ApplyContext
) -> set[str]:
    """Returns the students who have sent only undecided messages."""
    if context.version < QUIZ_DRAFTS_VERSION:
        return set()
    undecided = take_undecided(assignment, attempts)
    add_empty_drafts(assignment, quiz, attempts)
    settle_drafts(assignment, quiz, attempts, undecided, marks=True)
    return note_undecided(assignment, undecided)


class _Fate(Enum):
    COUNTS = auto()
    HELD = auto()
    DISCARDED = auto()


def _fate_of_repeat(
    assignment: Assignment,
    sheet: Sheet,
    parts: lms.EssayAttempt,
    before: tuple[StoredGrade | None, lms.EssayAttempt | None],
    penalties: Penalties,
    context: ApplyContext,
) -> _Fate:
    """Unless the best attempt counts, an unfinished one replaces the one before, and must surely be better.
    `before` has the grade and the parts of that one."""
    grade, rival = before
    earned = parts.automatic + (parts.essays_max if assignment.best_attempt else 0)
    score, if_accepted = (
        earned - penalties.of(assignment, sheet.student, time_ms, earned).deducted_hundredths
        for time_ms in (sheet.times.answered_ms, sheet.times.claimed_ms)
    )
    is_excused = grade is not None and grade.excused
    if grade is not None:
        to_beat = grade.score
    elif rival is not None and not assignment.best_attempt:
        to_beat = rival.automatic + rival.essays_max
    else:
        return _Fate.COUNTS
    if score > to_beat and not is_excused:
        return _Fate.COUNTS
    if parts.essays_max and context.version >= QUIZ_DRAFTS_VERSION:
        is_harmless = assignment.best_attempt or (grade is not None and score == to_beat)
        return _Fate.COUNTS if is_harmless and not is_excused else _Fate.HELD
    return _Fate.HELD if if_accepted > to_beat and not is_excused else _Fate.DISCARDED


def _set_aside(
    assignment: Assignment,
    quiz: lms.NewQuiz,
    attempts: Sequence[tuple[Sheet, int]],
    discarded: set[str],
    context: ApplyContext,
) -> list[tuple[str, str]]:
    """Holds unfinished attempts, and returns the id and the student of those that wait. Those of the students
    in `discarded` are in no list, and are kept only for a delayed answer to join."""
    if not attempts:
        return []
    numbers = hold(assignment, quiz, [sheet for sheet, _ in attempts], context)
    ended = dict(zip(numbers, attempts, strict=True))
    _hold.run(assignment.number, json.dumps([sheet.student for sheet, _ in attempts]))
    waiting = {
        number: sheet.student for number, (sheet, _) in ended.items() if sheet.student not in discarded
    }
    unlisted = [number for number in numbers if number not in waiting]
    Submission.update(sent_ms=0).where(among(Submission.number, unlisted)).execute()
    known = _join_held_answers(assignment, quiz, ended, context)
    for number, student in waiting.items():
        if number not in known:
            notify_staff(number, student, context)
    return [(ids.SUBMISSION.id(number), student) for number, student in waiting.items()]


# Without `since`: there are quizzes only if all nodes know them.
@command(
    "close_quiz",
    roles=CLUSTER,
    action="grade unfinished quizzes",
    label="{assignment_id} closes",
    once=False,
)
def close_quiz(data: CloseQuiz, context: ApplyContext) -> lms.PostResponse:
    """Grades unfinished attempts with what was answered. One that might lower a grade is discarded, or held
    for an instructor if it has a text to grade, or is better at the time at which it was sent."""
    assignment = existing_assignment(data.assignment_id)
    is_begun = QuizAnswer.submission.is_null()
    students = _closed_for(assignment, context.now_ms)
    if (
        not students
        or assignment.withdrawn_ms is not None
        or data.assignment_id != ids.ASSIGNMENT.id(assignment.number)
    ):
        raise lms_error("NO_UNFINISHED_QUIZ", assignment=data.assignment_id)
    quiz, of_quiz = quiz_of(assignment), Submission.assignment == assignment.number
    not_begun = _settle_texts(assignment, quiz, is_begun & among(QuizAnswer.student, students), context)
    begun = sheets_of(assignment, is_begun, QuizAnswer.student)
    newest = {each.student: each for each in load_attempts(of_quiz).values()}
    grades = newest_grades(of_quiz) if context.version >= FAIR_POINTS_VERSION else {}
    marker, penalties = Marker(assignment, quiz), Penalties([assignment.number])
    waiting = essay_attempts({each.number: assignment.number for each in newest.values()})
    finished, discarded, held = [], [], []
    for student in students:
        sheet, earlier = begun[student], newest.get(student)
        fate = _Fate.COUNTS
        if student in not_begun:  # the message may ask for more time, so it must not use up an attempt
            fate = _Fate.HELD
        elif earlier is not None:
            before = grades.get(earlier.number), waiting.get(earlier.number)
            fate = _fate_of_repeat(assignment, sheet, marker.parts(sheet), before, penalties, context)
        attempt = sheet, 1 if earlier is None else earlier.attempt + 1
        if fate is _Fate.COUNTS:
            finished.append(attempt)
        elif fate is _Fate.HELD or context.version >= QUIZ_DRAFTS_VERSION:
            held.append(attempt)
        if fate is _Fate.DISCARDED:
            discarded.append(student)
    if context.version < QUIZ_DRAFTS_VERSION:
        _discard.run(assignment.number, json.dumps(discarded))
    numbers = finish(assignment, quiz, finished, context)
    graded: list[tuple[str, str]] = []
    handed_in: list[tuple[str, str]] = []
    for number, (sheet, _) in zip(numbers, finished, strict=True):
        events = handed_in if sheet.needs_staff(quiz) else graded
        events.append((ids.SUBMISSION.id(number), sheet.student))
    owners = _set_aside(assignment, quiz, held, set(discarded), context)
    handed_in += [(id_, student) for id_, student in owners if student not in not_begun]
    context.notify_each(lms.EVENT_KIND_GRADE_RELEASED, graded)
    context.notify_each(lms.EVENT_KIND_QUIZ_HANDED_IN, handed_in)
    return context.accepted()
