"""Attempts with a time limit: a student starts one, and staff see it and add time."""

from collections.abc import Sequence

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignment_versions import earlier_version
from lms_cluster.classroom.assignments.assignments import changeable_assignment, existing_student
from lms_cluster.classroom.context import ApplyContext, Search, without_index
from lms_cluster.classroom.deadline_minutes import first_ms, last_ms
from lms_cluster.classroom.deadlines.access import require_open
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.deadlines.time_limits import IS_TIMED_AND_OPEN, MINUTE_MS
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import AuditPolicy, collection, command
from lms_cluster.classroom.permissions import INSTRUCTOR, STAFF, STUDENT
from lms_cluster.classroom.quiz_content.quiz_questions import quiz_of
from lms_cluster.classroom.quizzes.attempt_rows import (
    begin_attempt,
    current_ordinal,
    end_if_started,
    end_of,
    needs_start,
    open_attempts,
    quiz_without_help,
    timed_attempts,
    unfinished_rows,
)
from lms_cluster.classroom.quizzes.late_answers import count_late_answers
from lms_cluster.classroom.quizzes.outages import note_uptime
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import QUIZ_MINUTES_MAX
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.attempts import OUTSIDE_LECTURES, Attempt
from storage.state.models.quizzes import QuizAnswer
from storage.state.sets import among, tuples, update_rows

_ATTEMPT = ids.IdKind("", "attempt")

declare_event(
    lms.EVENT_KIND_TIME_ADDED,
    of=lms.KIND_TIMED_ATTEMPT,
    mail=MailText(en="You have more time for a quiz", de="Du hast mehr Zeit für ein Quiz"),
)


@command(
    "start_quiz",
    posted="quiz_start",
    roles=STUDENT,
    action="start quizzes",
    label="a student starts {assignment_id}",
    has_effects=False,
    audit=AuditPolicy.NOT,
)
def start_quiz(data: lms.NewQuizStart, context: ApplyContext) -> lms.PostResponse:
    assignment, student = changeable_assignment(data.assignment_id), context.author.username
    quiz = quiz_of(assignment)
    ordinal = current_ordinal(assignment, student, data.attempt)
    attempt = next(iter(open_attempts(assignment, [student])), None)
    if attempt and attempt.deadline_ms:
        return context.accepted()
    extensions = Extensions([assignment.number], student)
    require_open(assignment, extensions.dates(assignment, student), ordinal, context.now_ms)
    earlier = earlier_version(assignment, data.version) if data.HasField("version") else None
    if earlier and earlier.quiz != quiz:
        raise lms_error("QUIZ_CHANGED")
    is_timed = needs_start(assignment, attempt, unfinished_rows(assignment, student)[0])
    if quiz.practice and (exam := quiz_without_help(student, context.now_ms)):
        raise lms_error("TUTOR_PAUSED", assignment=exam)
    attempt = attempt or begin_attempt(assignment, student, ordinal, context, draws_again=is_timed)
    if is_timed:
        note_uptime(context)
        clock = context.now_ms, end_if_started(assignment, student, context.now_ms, extensions)
        update_rows([Attempt.started_ms, Attempt.deadline_ms], [Attempt.number], [(*clock, attempt.number)])
    return context.accepted()


@command(
    "add_time",
    posted="added_time",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_EXTENSIONS,
    action="add time to attempts",
    label="time is added to {assignment_id}",
    final=lambda data: "FINAL_TIME" if data.minutes or data.give_back else "",
    # Who is writing changes by the second, and more time harms none of them.
    has_effects=False,
)
def add_time(data: lms.NewAddedTime, context: ApplyContext) -> lms.PostResponse:
    assignment, fields = changeable_assignment(data.assignment_id), Fields()
    if not data.HasField("give_back"):
        fields.between("minutes", data.minutes, 1, QUIZ_MINUTES_MAX)
    fields.done()
    student = data.student and existing_student(data.student).username
    note_uptime(context)
    chosen = [
        (row, end_ms)
        for row, end_ms in timed_attempts(assignment)
        if student in {"", row.student_id} and (data.minutes or row.lost_ms)
    ]
    context.object = ids.ASSIGNMENT.id(assignment.number)
    if not chosen:
        raise lms_error("NOBODY_WRITING" if data.minutes else "NO_TIME_LOST", assignment=context.object)
    if not data.minutes:
        update_rows([Attempt.lost_ms], [Attempt.number], [(0, row.number) for row, _ in chosen])
    if data.minutes or data.give_back:
        added_ms = data.minutes * MINUTE_MS
        ends = [
            (row, end_ms, max(end_ms, context.now_ms) + (added_ms or row.lost_ms)) for row, end_ms in chosen
        ]
        _prolong(assignment, ends, context)
    return context.accepted(changed=len(chosen))


def resume_attempts(assignment: Assignment, stopped_ms: int, context: ApplyContext) -> None:
    """Students have the quiz again. Each time limit goes on with the time that was left at `stopped_ms`."""
    paused_ms = context.now_ms - stopped_ms
    running = [(row, end_ms) for row, end_ms in timed_attempts(assignment) if end_ms > stopped_ms]
    if running and paused_ms > 0:
        _prolong(assignment, [(row, end_ms, end_ms + paused_ms) for row, end_ms in running], context)


def _prolong(
    assignment: Assignment, attempts: Sequence[tuple[Attempt, int, int]], context: ApplyContext
) -> None:
    """Each attempt comes with its end and its new end. Using the added time makes nobody late."""
    extensions, changes = Extensions([assignment.number]), []
    for row, end_ms, new_ms in attempts:
        dates, due_ms = extensions.dates(assignment, row.student_id), row.due_ms
        if dates.is_late(new_ms) and not dates.is_late(row.started_ms):
            due_ms = first_ms(min(end_ms, last_ms(dates.due_ms)) + new_ms - end_ms)
        changes.append((new_ms, row.added_time_ms + new_ms - end_ms, due_ms, row.number))
    update_rows([Attempt.deadline_ms, Attempt.added_time_ms, Attempt.due_ms], [Attempt.number], changes)
    count_late_answers(assignment, [row for row, *_ in attempts], context)
    events = [(_ATTEMPT.id(row.number), row.student_id) for row, *_ in attempts]
    context.notify_each(lms.EVENT_KIND_TIME_ADDED, events)


@collection(
    lms.KIND_TIMED_ATTEMPT,
    ids=_ATTEMPT,
    see_all=STAFF,
    see_own=STUDENT,
    assistants=lms.PERMISSION_EXTENSIONS,
    action="see who is writing",
    filters=["assignment_id", "student", "lost_time"],
)
def find_timed_attempts(search: Search) -> list[lms.Item]:
    """The end of an attempt shows extra time, so an assistant needs the permission to set that."""
    query = Attempt.select(Attempt, Assignment).join(Assignment).where(OUTSIDE_LECTURES)
    has_lost = (Attempt.lost_ms > 0) & (Attempt.ended_ms < Attempt.recovered_ms)
    query = query.where(
        has_lost if search.filter.lost_time else IS_TIMED_AND_OPEN, Assignment.withdrawn_ms.is_null()
    )
    if search.own:
        query = query.where(Attempt.student == search.principal.username, IS_PUBLISHED)
    if search.filter.student:
        query = query.where(Attempt.student == search.filter.student)
    rows = list(search.page(search.of_assignment(query, Attempt.assignment), Attempt.number))
    names = shown_names(row.student_id for row in rows)
    extensions = Extensions.of({row.assignment_id for row in rows}, names)
    key = QuizAnswer.assignment, QuizAnswer.student
    saved = QuizAnswer.select(*key, fn.COUNT(QuizAnswer.question.distinct())).group_by(*key)
    saved = saved.where(among(QuizAnswer.student, names), without_index(QuizAnswer.submission).is_null())
    answered = {row[:2]: row[2] for row in tuples(saved.where(QuizAnswer.undecided_sha256 == ""))}
    items = []
    for row in rows:
        data = attempt_message(row.assignment, row, extensions, search.now_ms)
        data.student_name, data.answered = (
            names[row.student_id],
            answered.get((row.assignment_id, row.student_id), 0),
        )
        items.append(lms.Item(id=_ATTEMPT.id(row.number), timed_attempt=data))
    return items


def attempt_message(
    assignment: Assignment, row: Attempt, extensions: Extensions, now_ms: int
) -> lms.TimedAttempt:
    end_ms = end_of(assignment, row, extensions)
    return lms.TimedAttempt(
        assignment_id=ids.ASSIGNMENT.id(assignment.number),
        student=row.student_id,
        started_at=timestamp(row.started_ms),
        ends_at=timestamp(end_ms),
        left_ms=max(0, end_ms - now_ms),
        lost_seconds=-(-row.lost_ms // 1000),
        has_ended=bool(row.ended_ms),
    )


def describe_clock(
    data: lms.Quiz,
    assignment: Assignment,
    student: str,
    attempt: Attempt | None,
    answers: Sequence[QuizAnswer],
    extensions: Extensions,
    now_ms: int,
) -> None:
    """Adds the time of the student's open attempt, which has these answers, or else of their next one."""
    if not assignment.limit_minutes:
        return
    data.limit_seconds = extensions.limits.limit_ms(assignment, student) // 1000
    data.needs_start = needs_start(assignment, attempt, answers)
    if data.needs_start:
        data.seconds_if_started = (
            max(0, end_if_started(assignment, student, now_ms, extensions) - now_ms) // 1000
        )
    elif attempt and attempt.deadline_ms:
        data.timed_attempt.CopyFrom(attempt_message(assignment, attempt, extensions, now_ms))
        data.timed_attempt.answered = len({row.question for row in answers})
