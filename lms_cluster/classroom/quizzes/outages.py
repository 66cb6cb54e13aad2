"""Finds out for how long the cluster or a bot was down during attempts with a time limit.

While one is open, or a start is overdue, the leader writes a mark every few seconds. No node has to survive
an outage, since the gap between two marks is in the replicated state. A bot reports its own outage when it is
back.
"""

from collections.abc import Iterator

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadline_minutes import last_ms
from lms_cluster.classroom.deadlines.section_dues import cutoff_with, section_dues
from lms_cluster.classroom.deadlines.time_limits import IS_TIMED_AND_OPEN, MINUTE_MS
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.permissions import CLUSTER, STUDENT
from lms_cluster.classroom.quizzes.attempt_rows import deadline_of, timed_attempts
from lms_cluster.classroom.scheduled_work import Stage, when_due
from protos import lms_pb2 as lms
from protos.command_pb2 import MarkUptime
from protos.limits import OUTAGE_MIN_MS
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.events import Audience
from storage.state.models.assignments import IS_PUBLISHED, Assignment, AssignmentVersion
from storage.state.models.attempts import OUTSIDE_LECTURES, Attempt, Uptime
from storage.state.models.people import User
from storage.state.models.quizzes import QuizAnswer
from storage.state.sets import grouped, insert_rows, update_rows

_last_mark = CompiledSelect(Uptime.select(Uptime.marked_ms))
_hit_after = CompiledSelect(Attempt.select(Attempt.assignment).where(Attempt.recovered_ms > PARAMETER))
"""With DISTINCT, SQLite would read every attempt."""
_last_answer = CompiledSelect(
    QuizAnswer.select(fn.MAX(QuizAnswer.received_ms)).where(
        QuizAnswer.assignment == PARAMETER,
        QuizAnswer.student == PARAMETER,
        QuizAnswer.received_ms < PARAMETER,
    )
)
_timed_quizzes = CompiledSelect(
    Assignment.select().where(
        Assignment.limit_minutes > 0, Assignment.past_term == 0, Assignment.withdrawn_ms.is_null()
    )
)
_last_change = CompiledSelect(
    AssignmentVersion.select(fn.MAX(AssignmentVersion.replaced_ms)).where(
        AssignmentVersion.assignment == PARAMETER
    )
)
RECONNECT_MS = 5_000
"""Answers that arrive so shortly before the reported end have waited for it."""

declare_event(
    lms.EVENT_KIND_TIME_LOST,
    of=lms.KIND_ASSIGNMENT,
    mail=MailText(
        en="The course servers were down during a quiz",
        de="Die Kursserver sind während eines Quiz ausgefallen",
    ),
)


def _overdue_starts(since_ms: int, now_ms: int) -> Iterator[tuple[Assignment, int]]:
    """The quizzes in which a later start has meant less time during this period, because they close for the
    class or a section. Each comes with the length of that part of the period."""
    quizzes = list(_timed_quizzes.rows())
    sections = grouped((due.assignment_id, due) for due in section_dues([each.number for each in quizzes]))
    for quiz in quizzes:
        closes = [(quiz.cutoff_ms, quiz.created_ms)]
        closes += [(cutoff_with(quiz, due), due.set_ms) for due in sections[quiz.number]]
        for cutoff_ms, set_ms in closes:
            end_ms = last_ms(cutoff_ms or 0)
            from_ms = max(since_ms, end_ms - quiz.limit_minutes * MINUTE_MS, quiz.opens_ms or 0, set_ms)
            if from_ms < min(end_ms, now_ms):
                (changed_ms,) = _last_change.first(quiz.number) or (0,)  # other dates needed no marks
                yield quiz, min(end_ms, now_ms) - max(from_ms, changed_ms or 0)


def _awaits_start(quiz: Assignment) -> bool:
    started = Attempt.select(Attempt.student).where(Attempt.assignment == quiz.number)
    return bool(class_list().where(User.username.not_in(started)).exists())


def needs_mark(now_ms: int) -> bool:
    """Also for an attempt whose time is up: an extension can make it run again."""
    (since_ms,) = _last_mark.first() or (0,)
    return bool(_hit_after.first(since_ms) or any(_overdue_starts(since_ms, now_ms))) or bool(
        Attempt.select()
        .join(Assignment)
        .where(IS_TIMED_AND_OPEN, Assignment.withdrawn_ms.is_null(), IS_PUBLISHED)
        .exists()
    )


@when_due("mark_uptime", Stage.RECORD_OUTAGES)
def _due_marks(now_ms: int) -> list[MarkUptime]:
    return [MarkUptime()] if needs_mark(now_ms) else []


@command(
    "mark_uptime",
    roles=CLUSTER,
    action="note that the cluster is up",
    label="a time limit runs",
    once=False,
)
def mark_uptime(data: MarkUptime, context: ApplyContext) -> lms.PostResponse:
    note_uptime(context)
    return context.accepted()


def note_uptime(context: ApplyContext) -> None:
    """Call it before a time limit starts, moves or ends."""
    now_ms, mark = context.now_ms, _last_mark.first()
    if mark is None:
        insert_rows([Uptime.id, Uptime.marked_ms], [(1, now_ms)])
    else:
        update_rows([Uptime.marked_ms], [Uptime.id], [(now_ms, 1)])
    (since_ms,), quizzes = mark or (0,), set[int]()
    if now_ms - since_ms >= OUTAGE_MIN_MS:
        hit = [(row, min(end_ms, now_ms) - since_ms) for row, end_ms in timed_attempts() if end_ms > since_ms]
        _add_losses(hit, now_ms)
        overdue = _overdue_starts(since_ms, now_ms)
        quizzes = {quiz.number for quiz, ms in overdue if ms >= OUTAGE_MIN_MS and _awaits_start(quiz)}
    # Staff get one notification for all reports since the last mark.
    for number in sorted(quizzes.union(*_hit_after.tuples(since_ms))):
        context.notify(lms.EVENT_KIND_TIME_LOST, ids.ASSIGNMENT.id(number), Audience.MAY_EXTEND, "")


def _add_losses(hit: list[tuple[Attempt, int]], now_ms: int) -> None:
    changes = [(row.lost_ms + ms, now_ms, row.number) for row, ms in hit]
    update_rows([Attempt.lost_ms, Attempt.recovered_ms], [Attempt.number], changes)


@command(
    "report_outage",
    posted="outage",
    roles=STUDENT,
    action="report an outage",
    label="a chat was down",
    has_effects=False,
    audit=AuditPolicy.NOT,
)
def report_outage(data: lms.NewOutage, context: ApplyContext) -> lms.PostResponse:
    """This is only the client's word, so it adds no time by itself."""
    student, mark = context.author.username, _last_mark.first()
    if mark and context.now_ms - mark[0] >= OUTAGE_MIN_MS:
        note_uptime(context)  # the cluster may have been down too
    until_ms = context.now_ms - 1000 * data.seconds_ago
    since_ms, hit = until_ms - 1000 * data.seconds, []
    own = (
        Attempt.select(Attempt, Assignment).join(Assignment).where(OUTSIDE_LECTURES).order_by(Attempt.number)
    )
    own = own.where(Attempt.student == student, Attempt.deadline_ms > 0, Assignment.withdrawn_ms.is_null())
    for row in own.where(IS_PUBLISHED, (Attempt.ended_ms == 0) | (Attempt.ended_ms > Attempt.deadline_ms)):
        # Until their last answer, the student had another way to the nodes.
        (answered_ms,) = _last_answer.first(row.assignment_id, student, until_ms - RECONNECT_MS) or (0,)
        from_ms = max(since_ms, row.started_ms, row.recovered_ms, answered_ms or 0)
        end_ms = deadline_of(row.assignment, student, row).end_ms
        if until_ms - from_ms >= OUTAGE_MIN_MS and from_ms < end_ms:
            hit.append((row, min(end_ms, until_ms) - from_ms))
    # The next mark must find them, even if the last one has the same millisecond.
    _add_losses(hit, context.now_ms + 1)
    return context.accepted()
