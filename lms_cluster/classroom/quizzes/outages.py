"""Finds out for how long the cluster or a bot was down during attempts with a time limit.

While one is open, the leader writes a mark every few seconds. No node has to survive an outage, since the
gap between two marks is in the replicated state. A bot reports its own outage when it is back.
"""

from __future__ import annotations

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.time_limits import IS_TIMED_AND_OPEN
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import CLUSTER, STUDENT
from lms_cluster.classroom.quizzes.attempt_rows import deadline_of, timed_attempts
from protos import lms_pb2 as lms
from protos.command_pb2 import MarkUptime
from protos.limits import OUTAGE_MIN_MS
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.events import Audience
from storage.state.models.assignments import Assignment
from storage.state.models.attempts import Attempt, Uptime
from storage.state.models.quizzes import QuizAnswer
from storage.state.sets import insert_rows, update_rows

_last_mark = CompiledSelect(Uptime.select(Uptime.marked_ms))
_hit_after = CompiledSelect(
    Attempt.select(Attempt.assignment).where(Attempt.recovered_ms > PARAMETER).distinct()
)
_last_answer = CompiledSelect(
    QuizAnswer.select(fn.MAX(QuizAnswer.received_ms)).where(
        QuizAnswer.assignment == PARAMETER,
        QuizAnswer.student == PARAMETER,
        QuizAnswer.received_ms < PARAMETER,
    )
)
RECONNECT_MS = 5_000
"""Answers that arrive so shortly before the reported end have waited for it."""


def needs_mark() -> bool:
    """Also for an attempt whose time is up: an extension can make it run again."""
    mark = _last_mark.first()
    return bool(mark and _hit_after.first(*mark)) or bool(
        Attempt.select().join(Assignment).where(IS_TIMED_AND_OPEN, Assignment.withdrawn_ms.is_null()).exists()
    )


@command(
    "mark_uptime",
    roles=CLUSTER,
    action="note that the cluster is up",
    label="a time limit runs",
    once=False,
    since=13,
)
def mark_uptime(data: MarkUptime, context: ApplyContext) -> lms.PostResponse:
    note_uptime(context)
    return context.accepted()


def note_uptime(context: ApplyContext) -> None:
    """Call it before a time limit starts, moves or ends."""
    now_ms, mark = context.now_ms, _last_mark.first()
    if mark is None:
        insert_rows([Uptime.id, Uptime.marked_ms], [(1, now_ms)])
        return
    update_rows([Uptime.marked_ms], [Uptime.id], [(now_ms, 1)])
    (since_ms,) = mark
    if now_ms - since_ms >= OUTAGE_MIN_MS:
        hit = [(row, min(end_ms, now_ms) - since_ms) for row, end_ms in timed_attempts() if end_ms > since_ms]
        _add_losses(hit, now_ms)
    # Staff get one notification for all reports since the last mark.
    for (number,) in sorted(_hit_after.tuples(since_ms)):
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
    audit=AuditPolicy.NOT,
    since=13,
)
def report_outage(data: lms.NewOutage, context: ApplyContext) -> lms.PostResponse:
    """This is only the client's word, so it adds no time by itself."""
    student, mark = context.author.username, _last_mark.first()
    if mark and context.now_ms - mark[0] >= OUTAGE_MIN_MS:
        note_uptime(context)  # the cluster may have been down too
    until_ms = context.now_ms - 1000 * data.seconds_ago
    since_ms, hit = until_ms - 1000 * data.seconds, []
    own = Attempt.select(Attempt, Assignment).join(Assignment).order_by(Attempt.number)
    own = own.where(Attempt.student == student, Attempt.deadline_ms > 0, Assignment.withdrawn_ms.is_null())
    for row in own.where((Attempt.ended_ms == 0) | (Attempt.ended_ms > Attempt.deadline_ms)):
        # Until their last answer, the student had another way to the nodes.
        (answered_ms,) = _last_answer.first(row.assignment_id, student, until_ms - RECONNECT_MS) or (0,)
        from_ms = max(since_ms, row.started_ms, row.recovered_ms, answered_ms or 0)
        end_ms = deadline_of(row.assignment, student, row).end_ms
        if until_ms - from_ms >= OUTAGE_MIN_MS and from_ms < end_ms:
            hit.append((row, min(end_ms, until_ms) - from_ms))
    # The next mark must find them, even if the last one has the same millisecond.
    _add_losses(hit, context.now_ms + 1)
    return context.accepted()
