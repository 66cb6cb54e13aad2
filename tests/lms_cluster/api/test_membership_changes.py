"""The replies of a leader to changes that are not committed yet, and to transfers without a result."""

from dataclasses import dataclass, field
from typing import cast

import pytest

from lms_cluster.api.admin_service import MembershipChanges
from lms_cluster.api.limits import Deadline
from lms_cluster.errors import LmsError
from protos.lms_pb2 import ChangeMembershipRequest, TransferLeadershipRequest
from raft import Index, Membership, MembershipChange, NodeId, NotProposed, Role
from raft.runtime.raft_node import RaftNode, TransferFailed

BEFORE = Membership(("n1", "n2", "n3"))
AFTER = Membership(("n1", "n2", "n3"), learners=("n4",), addresses=(("n4", "host:1"),))


@dataclass
class Status:
    role: Role = Role.LEADER
    node_id: NodeId = "n1"
    leader_id: NodeId | None = None
    membership: Membership = AFTER


@dataclass
class Leader:
    """A leader that has appended AFTER, and loses its leadership during a transfer."""

    applied_membership: Membership = BEFORE
    loses_leadership: bool = True
    state: Status = field(default_factory=Status)

    def status(self) -> Status:
        return self.state

    async def read_index(self, timeout: float) -> Index:  # noqa: ASYNC109 -- as in RaftNode
        return 1

    async def change_membership(self, change: MembershipChange, timeout: float) -> Membership:  # noqa: ASYNC109
        """An earlier copy of the request is committed first."""
        self.applied_membership = self.state.membership = AFTER
        raise NotProposed("impossible")

    async def transfer_leadership(self, target: NodeId | None, timeout: float) -> NodeId:  # noqa: ASYNC109
        if self.loses_leadership:
            self.state.role = Role.FOLLOWER
        raise TransferFailed("no other leader in time")


async def test_a_change_is_confirmed_only_after_its_commit() -> None:
    leader = Leader()
    changes = MembershipChanges(cast(RaftNode, leader))
    request = ChangeMembershipRequest(add_learners={"n4": "host:1"})
    with pytest.raises(LmsError) as failure:
        await changes.change(request, Deadline.after(5.0))
    assert failure.value.reason == "CHANGE_PENDING"
    leader.applied_membership = AFTER
    assert list((await changes.change(request, Deadline.after(5.0))).membership.learners) == ["n4"]


async def test_a_change_that_an_earlier_request_makes_meanwhile_is_not_refused_for_good() -> None:
    leader = Leader(state=Status(membership=BEFORE))
    changes = MembershipChanges(cast(RaftNode, leader))
    request = ChangeMembershipRequest(add_learners={"n4": "host:1"})
    with pytest.raises(LmsError) as failure:
        await changes.change(request, Deadline.after(5.0))
    assert failure.value.reason == "CHANGE_PENDING"
    assert list((await changes.change(request, Deadline.after(5.0))).membership.learners) == ["n4"]


@pytest.mark.parametrize(
    ("loses_leadership", "reason"), [(True, "OUTCOME_UNKNOWN"), (False, "NOT_TRANSFERRED")]
)
async def test_a_transfer_has_failed_only_if_the_leader_still_leads(
    loses_leadership: bool, reason: str
) -> None:
    changes = MembershipChanges(cast(RaftNode, Leader(loses_leadership=loses_leadership)))
    with pytest.raises(LmsError) as failure:
        await changes.transfer(TransferLeadershipRequest(node_id="n2"), Deadline.after(5.0))
    assert failure.value.reason == reason
