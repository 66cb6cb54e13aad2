"""Sets the classroom's time back, after a wrong clock has moved it ahead."""

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import CLUSTER
from protos import lms_pb2 as lms
from protos.command_pb2 import ResetTime
from storage.state.columns import PastTimeField
from storage.state.models import all_columns
from storage.state.models.assignments import Assignment, Reminder


@command(
    "reset_time",
    roles=CLUSTER,
    action="reset the classroom's time",
    label="the classroom's time is reset",
    audit=AuditPolicy.OPERATOR,
)
def reset_time(data: ResetTime, context: ApplyContext) -> lms.PostResponse:
    """Work that was submitted while the time was ahead counts as submitted now. Notifications that were sent
    too early are sent again at the right time."""
    now_ms = context.now_ms
    Reminder.delete().where(Reminder.reminded_ms > now_ms).execute()
    announced_early = (Assignment.announced_ms > now_ms) & (Assignment.opens_ms > now_ms)
    Assignment.update(announced_ms=None).where(announced_early).execute()
    for column in all_columns():
        if isinstance(column, PastTimeField):
            column.model.update({column: now_ms}).where(column > now_ms).execute()
    return context.accepted()
