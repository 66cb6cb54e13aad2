"""The base class of the roles, and the replies to requests that a node cannot serve."""

from collections.abc import Sequence
from typing import TYPE_CHECKING, ClassVar

from raft.core.membership import MembershipChange
from raft.core.messages import (
    AppendEntries,
    AppendEntriesReply,
    InstallSnapshot,
    InstallSnapshotReply,
    Message,
    ProposalResult,
    ProposeReply,
    ProposeRequest,
    ReadIndexReply,
    ReadIndexRequest,
)
from raft.core.types import NodeId, Proposal, Role

if TYPE_CHECKING:
    from raft.core.consensus import Core


class RoleState:
    """The volatile state of one role in one term, and for a follower under one leader. It is discarded with
    the object, so nothing leaks into the next role. The defaults are those of a node without a leader."""

    __slots__ = ("_core",)

    role: ClassVar[Role]

    def __init__(self, core: Core) -> None:
        self._core = core

    @property
    def leader_id(self) -> NodeId | None:
        return None

    @property
    def election_timer(self) -> tuple[int, int]:
        """The ticks since it was reset, and those after which the node starts an election. Both are 0 for a
        leader."""
        return 0, 0

    def has_active_leader(self) -> bool:
        """Whether the leader was active within the minimum election timeout. Vote requests are then
        refused."""
        return False

    def start(self) -> None:
        """Called once, after the node has taken the role."""

    def tick(self) -> None:
        raise NotImplementedError

    def step(self, message: Message) -> None:
        """Handle a message of the current term, or a reply of any term to a forwarded request."""
        raise NotImplementedError

    def peer_disconnected(self, peer: NodeId) -> None:
        """Only a follower reacts."""

    def propose(self, proposals: Sequence[Proposal]) -> None:
        self._core.refuse_proposals(proposals, "no_leader")

    def read_index(self, read_id: int) -> None:
        self._core.finish_read(read_id, None)

    def change_membership(self, change_id: int, change: MembershipChange) -> None:
        reason = "no_leader" if self.leader_id is None else "not_leader"
        self._core.proposal_results.append(ProposalResult(change_id, refusal=reason))

    def transfer_leadership(self, target: NodeId | None) -> bool:
        return False

    def snapshot_failed(self, peer: NodeId) -> None:
        """Ignored: the snapshot was requested in another role."""

    def persisted(self) -> None:
        """The durable index or the durable hard state has changed."""

    def has_work(self) -> bool:
        """Whether `flush` would send anything."""
        return False

    def flush(self) -> None:
        """Send everything collected since the last Ready, in as few messages as possible."""

    def close(self) -> None:
        """The role ends: finish all pending requests."""


def refuse_request(core: Core, message: Message) -> None:
    """Refuse requests that only a leader can serve. Other messages are outdated and ignored."""
    match message:
        case ProposeRequest():
            # If this node may have led the request's term, it may have appended an earlier copy of the
            # request. An unsynced node may have forgotten that.
            is_definite = message.term == core.term and core.vote != core.node_id and core.is_synced
            reason = "not_leader" if is_definite else "unknown"
            results = tuple(ProposalResult(proposal.id, refusal=reason) for proposal in message.proposals)
            core.send(ProposeReply(core.node_id, message.from_, core.term, results))
        case ReadIndexRequest():
            core.send(ReadIndexReply(core.node_id, message.from_, core.term, message.id, refused=True))
        case _:
            pass


def refuse_earlier_term(core: Core, message: Message) -> None:
    """Reply with the current term. Otherwise a node whose term is ahead of the leader's could never
    rejoin."""
    match message:
        case AppendEntries():
            core.send_after_durable(
                AppendEntriesReply(
                    core.node_id,
                    message.from_,
                    core.term,
                    entry_appended=False,
                    prev_index=message.prev_index,
                    unsynced_run=core.unsynced_run,
                )
            )
        case InstallSnapshot():
            core.send_after_durable(InstallSnapshotReply(core.node_id, message.from_, core.term, 0))
        case _:
            refuse_request(core, message)
