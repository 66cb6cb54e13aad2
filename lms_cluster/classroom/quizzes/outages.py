"""Finds out for how long the cluster was down during attempts with a time limit.

While one is open, the leader writes a mark every few seconds. No node has to survive an outage, since the
gap between two marks is in the replicated state.
"""

from __future__ import annotations

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.time_limits import IS_TIMED_AND_OPEN
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import CLUSTER
from lms_cluster.classroom.quizzes.attempt_rows import timed_attempts
from protos import lms_pb2 as lms
from protos.command_pb2 import MarkUptime
from storage.state.connection import CompiledSelect
from storage.state.events import Audience
from storage.state.models.assignments import Assignment
from storage.state.models.attempts import Attempt, Uptime
from storage.state.sets import insert_rows, update_rows

OUTAGE_MIN_MS = 30_000
"""An election takes far less, and clients repeat their requests meanwhile."""

_last_mark = CompiledSelect(Uptime.select(Uptime.marked_ms))


def needs_mark() -> bool:
    """Also for an attempt whose time is up: an extension can make it run again."""
    return bool(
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
    if now_ms - since_ms < OUTAGE_MIN_MS:
        return
    hit = [(row, min(end_ms, now_ms) - since_ms) for row, end_ms in timed_attempts() if end_ms > since_ms]
    update_rows([Attempt.lost_ms], [Attempt.number], [(row.lost_ms + ms, row.number) for row, ms in hit])
    update_rows([Attempt.recovered_ms], [Attempt.number], [(now_ms, row.number) for row, _ in hit])
    for number in sorted({row.assignment_id for row, _ in hit}):
        context.notify(lms.EVENT_KIND_TIME_LOST, ids.ASSIGNMENT.id(number), Audience.MAY_EXTEND, "")
