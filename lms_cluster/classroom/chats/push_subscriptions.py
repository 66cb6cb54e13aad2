"""The browsers that get notifications by Web Push, and how far each has been notified."""

from typing import Final

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import CLUSTER, EVERYONE
from protos import lms_pb2 as lms
from protos.command_pb2 import RecordPushes
from storage.state.models.people import Session
from storage.state.models.push import PushSubscription
from storage.state.sets import among, records, update_rows, values

DEVICES_MAX: Final = 10
"""Of one person. A further subscription ends their oldest."""


@command(
    "set_push_subscription",
    posted="push_subscription",
    roles=EVERYONE,
    action="turn notifications on a device on or off",
    label="somebody turns notifications on a device on or off",
    correctable=True,
    has_effects=False,
    audit=AuditPolicy.NOT,
)
def set_push_subscription(data: lms.NewPushSubscription, context: ApplyContext) -> lms.PostResponse:
    """The node has checked the address and the keys. A browser gets the notifications of one session."""
    is_replaced = PushSubscription.session == context.token_sha256
    PushSubscription.delete().where(is_replaced | (PushSubscription.endpoint == data.endpoint)).execute()
    if data.endpoint:
        PushSubscription.insert(
            number=context.index,
            session=context.token_sha256,
            endpoint=data.endpoint,
            browser_key=data.browser_key,
            auth_secret=data.auth_secret,
            server_key=data.server_key,
            web_host=data.web_host,
            pushed_index=context.index,
            urgent_index=context.index,
        ).execute()
        numbers = PushSubscription.select(PushSubscription.number).join(Session)
        own = sorted(values(numbers.where(Session.user == context.author.username)))
        PushSubscription.delete().where(among(PushSubscription.number, own[:-DEVICES_MAX])).execute()
    return context.accepted()


@command(
    "record_pushes",
    roles=CLUSTER,
    action="send notifications to devices",
    label="notifications to devices are recorded",
    once=False,
)
def record_pushes(data: RecordPushes, context: ApplyContext) -> lms.PostResponse:
    """Positions only advance, so the late record of an earlier leader undoes nothing."""
    PushSubscription.delete().where(among(PushSubscription.number, data.expired)).execute()
    sent = {position.number: position for position in data.sent}
    changed = []
    for row in records(PushSubscription.select().where(among(PushSubscription.number, sent))):
        pushed_index = max(row.pushed_index, sent[row.number].pushed_index)
        urgent_index = max(row.urgent_index, sent[row.number].urgent_index)
        changed.append((pushed_index, urgent_index, context.now_ms, row.number))
    columns = (PushSubscription.pushed_index, PushSubscription.urgent_index, PushSubscription.pushed_ms)
    update_rows(columns, [PushSubscription.number], changed)
    return context.accepted()


def subscribed_endpoint(token_sha256: bytes, server_key: bytes) -> str:
    """Empty unless the session has a subscription for this key."""
    found = PushSubscription.select(PushSubscription.endpoint).where(
        PushSubscription.session == token_sha256, PushSubscription.server_key == server_key
    )
    return str(found.scalar() or "")
