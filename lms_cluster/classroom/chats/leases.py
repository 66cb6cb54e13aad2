"""Which of several bots with one key may act. The bots measure the time, each by its own clock."""

from typing import Any, Final

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import CLUSTER
from protos import lms_pb2 as lms
from protos.command_pb2 import HoldLease
from storage.state.models.chats import Lease

STANDBY_MS: Final = 7 * 24 * 3_600_000
"""For so long after its last challenge, a standby may come back at any moment."""


# Once, so that a delayed duplicate cannot take the lease back.
@command(
    "hold_lease",
    roles=CLUSTER,
    action="hold a lease",
    label="bots agree on which one acts",
)
def hold_lease(data: HoldLease, context: ApplyContext) -> lms.PostResponse:
    lease = stored_lease(data)
    if lease is None:
        first = {"holder": data.holder, "place": data.place, "previous_holder": b""}
        Lease.create(key_sha256=data.key_sha256, challenge=0, standby_ms=0, name=data.name, **first)
    elif changes := lease_changes(lease, data, context.index, context.now_ms):
        Lease.update(**changes).where(Lease.key_sha256 == data.key_sha256).execute()
    return context.accepted()


def stored_lease(data: HoldLease) -> Lease | None:
    return Lease.get_or_none(Lease.key_sha256 == data.key_sha256)


def is_bot_known(name: str) -> bool:
    return bool(name and Lease.select().where(Lease.name.collate("NOCASE") == name).exists())


def lease_changes(lease: Lease, data: HoldLease, index: int, now_ms: int) -> dict[str, Any]:
    """What the call changes in the row. A holder without a challenger or a new name changes nothing."""
    if data.holder == lease.holder:
        named: dict[str, Any] = {"name": data.name} if data.name and data.name != lease.name else {}
        return {**named, "challenge": 0, "standby_ms": now_ms} if lease.challenge else named
    if data.place == lease.place or 0 < data.expired_challenge == lease.challenge:
        return {"holder": data.holder, "place": data.place, "previous_holder": lease.holder, "challenge": 0}
    return {} if lease.challenge else {"challenge": index}


def lease_state(lease: Lease, data: HoldLease, now_ms: int) -> lms.HoldLeaseResponse:
    """The answer after the call's changes. A challenge that is open then began after the call."""
    if data.holder != lease.holder:
        return lms.HoldLeaseResponse(challenge=lease.challenge)
    has_standby = lease.standby_ms > max(0, now_ms - STANDBY_MS)
    return lms.HoldLeaseResponse(is_held=True, previous_holder=lease.previous_holder, has_standby=has_standby)
