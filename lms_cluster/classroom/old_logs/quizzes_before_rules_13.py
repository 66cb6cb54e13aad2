"""Answering, handing in and closing a quiz by the rules of releases 0.2.0 to 0.6.0."""

import json
from collections.abc import Mapping, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import changeable_assignment, existing_assignment
from lms_cluster.classroom.audit import record_action
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.deadlines.access import require_open
from lms_cluster.classroom.deadlines.due_dates import due_dates
from lms_cluster.classroom.old_logs.delayed_answers import hold_answer, time_if_delayed, time_to_hold
from lms_cluster.classroom.old_logs.held_answers import (
    delayed_places,
    held_work,
    replace_versions,
    store_copies,
    waiting_answers,
    with_held_answers,
)
from lms_cluster.classroom.old_logs.unmatched_answers import send_to_instructors
from lms_cluster.classroom.quiz_content.earlier_questions import as_shown, may_be_answer, moved_request
from lms_cluster.classroom.quiz_content.essays import essay_attempts
from lms_cluster.classroom.quiz_content.quiz_questions import quiz_of
from lms_cluster.classroom.quizzes.answer_times import Times, time_of_typing, times_of_answer
from lms_cluster.classroom.quizzes.answering import ANSWER_AGAIN_MS
from lms_cluster.classroom.quizzes.attempt_rows import unfinished_rows
from lms_cluster.classroom.quizzes.attempts import hand_in
from lms_cluster.classroom.quizzes.closing import HOLD_ANSWERS, Fate, closed_for, fate_of_repeat, settle_texts
from lms_cluster.classroom.quizzes.drafts import delete_answers
from lms_cluster.classroom.quizzes.quiz_grades import (
    IS_UNFINISHED,
    AnswerSheet,
    Marker,
    finish,
    hold,
    notify_staff,
    sheets_of,
)
from lms_cluster.classroom.quizzes.quizzes import answer_in_attempt, earlier_quiz, place_of
from lms_cluster.classroom.quizzes.undecided_texts import undecided_for
from lms_cluster.classroom.rules_versions import FAIR_POINTS_VERSION, QUIZ_DRAFTS_VERSION
from lms_cluster.classroom.standing.penalties import Penalties
from lms_cluster.classroom.standing.stored_grades import newest_grades
from lms_cluster.classroom.submissions.stored_work import load_attempts
from lms_cluster.classroom.submissions.submissions import attempt_count, submissions_with_keys
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import CloseQuiz
from storage.state.connection import CompiledStatement
from storage.state.models.assignments import Assignment
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.submissions import Submission
from storage.state.sets import among

_discard = CompiledStatement(QuizAnswer.delete().where(IS_UNFINISHED))


def answer_quiz(data: lms.NewQuizAnswer, context: ApplyContext) -> lms.PostResponse:
    """The first answer to a question counts, unless the request names the one that it replaces."""
    assignment = changeable_assignment(data.assignment_id)
    quiz, student = quiz_of(assignment), context.author.username
    attempt = 1 + attempt_count(assignment, student)
    (rows, undecided), dates = unfinished_rows(assignment, student), due_dates(assignment, student)
    times = times_of_answer(assignment, dates, rows, context, time_of_typing(assignment, data, context))
    made_ms = time_to_hold(assignment, dates, data, attempt, times, context)
    if made_ms:
        require_open(assignment, dates, data.attempt, min(made_ms, dates.cutoff_ms or made_ms))
    if shown := earlier_quiz(assignment, data, context):
        sent_ms = made_ms
        if not made_ms and data.attempt == attempt:
            require_open(assignment, dates, attempt, times.answered_ms)
            sent_ms = time_if_delayed(assignment, dates, data, times, context)
        read = as_shown(data, shown, context.version)
        moved = moved_request(read, shown, quiz, context.version) if read and sent_ms else None
        is_answer = not data.clear and (read or may_be_answer(data, shown, context.version))
        must_keep = made_ms or (read and read.text) or dates.is_late(context.now_ms + ANSWER_AGAIN_MS)
        if sent_ms and is_answer and must_keep and not moved:
            delete_answers(undecided_for(data, undecided))
            return context.accepted(send_to_instructors(assignment, shown, read or data, sent_ms, context))
        if read is None:
            raise lms_error("QUESTION_CHANGED", assignment=ids.ASSIGNMENT.id(assignment.number))
        data = moved or read
    if made_ms:
        held = hold_answer(assignment, quiz, data, place_of(assignment, quiz, data), made_ms, context)
        delete_answers(undecided_for(data, undecided))
        (item,) = submissions_with_keys(Search(context.author, own=True, now_ms=context.now_ms, keys=(held,)))
        record_action(context, "submit", item.id)
        return context.accepted(item)
    if data.attempt < attempt:
        raise lms_error("ATTEMPT_FINISHED", assignment=ids.ASSIGNMENT.id(assignment.number))
    require_open(assignment, dates, attempt, times.answered_ms)
    response = answer_in_attempt(assignment, quiz, data, attempt, (rows, undecided), times, context)
    return _joined(assignment, quiz, response, context)


def hand_in_quiz(data: lms.NewQuizHandIn, context: ApplyContext) -> lms.PostResponse:
    """The attempt counts from its latest answer, as at the close, so the button makes nobody late."""
    assignment = changeable_assignment(data.assignment_id)
    quiz, student = quiz_of(assignment), context.author.username
    attempt = 1 + attempt_count(assignment, student)
    if data.attempt < attempt:
        raise lms_error("ATTEMPT_FINISHED", assignment=ids.ASSIGNMENT.id(assignment.number))
    (rows, undecided), dates = unfinished_rows(assignment, student), due_dates(assignment, student)
    require_open(assignment, dates, attempt, times_of_answer(assignment, dates, rows, context).answered_ms)
    if data.attempt != attempt:
        raise invalid_field("attempt", "WRONG_VALUE", expected=attempt, sent=data.attempt)
    return _joined(assignment, quiz, hand_in(assignment, quiz, data, (rows, undecided), context), context)


def _joined(
    assignment: Assignment, quiz: lms.NewQuiz, response: lms.PostResponse, context: ApplyContext
) -> lms.PostResponse:
    if number := ids.SUBMISSION.number(response.item.id):
        row = Submission.get_by_id(number)
        sheet = AnswerSheet(row.student_id, {}, Times(row.submitted_ms, row.received_ms, row.sent_ms))
        _join_held_answers(assignment, quiz, {number: (sheet, row.attempt)}, context)
    return response


def close_quiz(data: CloseQuiz, context: ApplyContext) -> lms.PostResponse:
    """Grades unfinished attempts with what was answered. One that might lower a grade is discarded, or held
    for an instructor if it has a text to grade, or is better at the time at which it was sent."""
    assignment = existing_assignment(data.assignment_id)
    is_begun = QuizAnswer.submission.is_null()
    students = closed_for(assignment, context.now_ms)
    if (
        not students
        or assignment.withdrawn_ms is not None
        or data.assignment_id != ids.ASSIGNMENT.id(assignment.number)
    ):
        raise lms_error("NO_UNFINISHED_QUIZ", assignment=data.assignment_id)
    quiz, of_quiz = quiz_of(assignment), Submission.assignment == assignment.number
    not_begun = settle_texts(assignment, quiz, is_begun & among(QuizAnswer.student, students), context)
    begun = sheets_of(assignment, is_begun, QuizAnswer.student)
    newest = {each.student: each for each in load_attempts(of_quiz).values()}
    grades = newest_grades(of_quiz) if context.version >= FAIR_POINTS_VERSION else {}
    marker, penalties = Marker(assignment, quiz), Penalties([assignment.number])
    waiting = essay_attempts({each.number: assignment.number for each in newest.values()})
    finished, discarded, held = [], [], []
    for student in students:
        sheet, earlier = begun[student], newest.get(student)
        fate = Fate.COUNTS
        if student in not_begun:  # the message may ask for more time, so it must not use up an attempt
            fate = Fate.HELD
        elif earlier is not None:
            before = grades.get(earlier.number), waiting.get(earlier.number)
            fate = fate_of_repeat(assignment, sheet, marker.parts(sheet), before, penalties, context)
        attempt = sheet, 1 if earlier is None else earlier.attempt + 1
        if fate is Fate.COUNTS:
            finished.append(attempt)
        elif fate is Fate.HELD or context.version >= QUIZ_DRAFTS_VERSION:
            held.append(attempt)
        if fate is Fate.DISCARDED:
            discarded.append(student)
    if context.version < QUIZ_DRAFTS_VERSION:
        _discard.run(assignment.number, json.dumps(discarded))
    numbers = finish(assignment, quiz, finished, context)
    _join_held_answers(assignment, quiz, dict(zip(numbers, finished, strict=True)), context)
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


def _set_aside(
    assignment: Assignment,
    quiz: lms.NewQuiz,
    attempts: Sequence[tuple[AnswerSheet, int]],
    discarded: set[str],
    context: ApplyContext,
) -> list[tuple[str, str]]:
    """Holds unfinished attempts, and returns the id and the student of those that wait. Those of the students
    in `discarded` are in no list, and are kept only for a delayed answer to join."""
    if not attempts:
        return []
    numbers = hold(assignment, quiz, [sheet for sheet, _ in attempts], context)
    ended = dict(zip(numbers, attempts, strict=True))
    HOLD_ANSWERS.run(assignment.number, json.dumps([sheet.student for sheet, _ in attempts]))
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


def _join_held_answers(
    assignment: Assignment,
    quiz: lms.NewQuiz,
    ended: Mapping[int, tuple[AnswerSheet, int]],
    context: ApplyContext,
) -> set[int]:
    """Makes each attempt that has just ended wait as one submission with the answers that are held for it.
    The keys of `ended` are submissions. Returns those that have such answers."""
    waiting = waiting_answers(assignment, [sheet.student for sheet, _ in ended.values()])
    joined = set()
    for number, (sheet, attempt) in ended.items():
        if not (delayed := [row for row in waiting[sheet.student] if row.held_for == attempt]):
            continue
        joined.add(number)
        work, versions = Submission.get_by_id(number), [*dict.fromkeys(map(held_work, delayed))]
        dates, sent_ms = due_dates(assignment, sheet.student), sheet.times.claimed_ms
        unfinished = [work] if work.is_held else []
        rows = list(QuizAnswer.select().where(QuizAnswer.submission == number).order_by(QuizAnswer.number))
        if (complete := with_held_answers(rows, attempt, delayed)) is not rows:
            times = Times(sent_ms, context.now_ms, disclosed_ms=max(each.disclosed_ms for each in versions))
            _hold_copy(assignment, quiz, sheet.student, complete, times, context)
            replace_versions(unfinished, dates, sent_ms)
        for version in versions:
            if version.sent_ms >= sent_ms:
                replace_versions(unfinished, dates, version.sent_ms)
            else:
                replace_versions([version], dates, sent_ms)
    return joined


def _hold_copy(
    assignment: Assignment,
    quiz: lms.NewQuiz,
    student: str,
    rows: Sequence[QuizAnswer],
    times: Times,
    context: ApplyContext,
) -> None:
    drafts = tuple(row.question for row in rows if row.is_draft)
    sheet = AnswerSheet(
        student, {row.question: row.given for row in rows}, times, drafts, delayed=delayed_places(rows)
    )
    (number,) = hold(assignment, quiz, [sheet], context)
    store_copies(assignment, student, rows, number)
