"""Membership changes by the leader (paper §6, thesis §4).

A change of learners takes one entry. A change of voters takes two: the joint membership, which needs both
majorities from the moment it is appended, and after its commit the final one. A change only starts after the
previous one has finished and an entry of this term is committed, because overlapping changes could lead to
disjoint majorities.
"""

from typing import TYPE_CHECKING

from raft.core.membership import Membership, MembershipChange, quorum_of
from raft.core.messages import ProposalResult
from raft.core.replication import Replication
from raft.core.types import EntryKind, Index, NodeId

if TYPE_CHECKING:
    from raft.core.consensus import Core


class MembershipChanges:
    __slots__ = (
        "_core",
        "_noop_index",
        "_previous_commit_index",
        "_removed",
        "_replication",
        "_settled_index",
        "_ticks",
    )

    def __init__(self, core: Core, replication: Replication, noop_index: Index) -> None:
        self._core = core
        self._replication = replication
        self._noop_index = noop_index
        # Everything up to here was committed at least one election timeout ago.
        self._settled_index = noop_index
        self._previous_commit_index = noop_index
        self._ticks = 0
        # Removed member → (index of the removal, ticks left to inform it).
        self._removed: dict[NodeId, tuple[Index, int]] = {}
        self._update_peers()

    def tick(self) -> None:
        self._ticks += 1
        if self._ticks % self._core.config.election_ticks == 0:
            self._settled_index = self._previous_commit_index
            self._previous_commit_index = self._core.commit_index
        if self._removed:
            self._drop_removed_peers()

    def change(self, change_id: int, change: MembershipChange) -> ProposalResult:
        """Start the change, or refuse it."""
        core = self._core
        if core.commit_index < self._noop_index or not self._is_settled():
            return ProposalResult(change_id, refusal="change_pending")
        try:
            membership = core.membership.changed(change)
        except ValueError:
            return ProposalResult(change_id, refusal="impossible")
        refusal = self._refusal(change, membership)
        if refusal:
            return ProposalResult(change_id, refusal=refusal)
        return ProposalResult(change_id, core.term, self._append(membership))

    def committed(self) -> None:
        """The commit index has increased: append the final membership once the joint one is committed."""
        membership = self._core.membership
        if membership.is_joint and self._core.log.memberships.latest_index <= self._core.commit_index:
            self._append(membership.final())

    def is_removed(self) -> bool:
        """Whether a committed membership excludes this leader from the voters."""
        core = self._core
        return (
            core.node_id not in core.membership.electors
            and core.log.memberships.latest_index <= core.commit_index
        )

    def _is_settled(self) -> bool:
        core = self._core
        return not core.membership.is_joint and core.log.memberships.latest_index <= core.commit_index

    def _is_caught_up(self, learner: NodeId) -> bool:
        """Whether commits would not have to wait for this learner (thesis §4.2.1): it is synced and has
        everything that was committed one election timeout ago. It also has the latest membership, because
        an acknowledgement of less may be from before it was added again with an empty disk."""
        progress = self._replication.peers[learner]
        needed = max(self._settled_index, self._core.log.memberships.latest_index)
        return progress.resync is None and progress.match_index >= needed

    def _refusal(self, change: MembershipChange, membership: Membership) -> str:
        """The reason not to start the change that leads to `membership`, or "".

        The available nodes must form a quorum of it, because otherwise nothing could be committed any more,
        not even another change. An unsynced voter is not available: it only becomes synced by a commit
        without it.
        """
        if not all(map(self._is_caught_up, change.promote)):
            return "not_caught_up"
        quorum = quorum_of(membership)
        available = self._replication.available()
        if not quorum.agrees(available | {self._core.node_id}):
            return "no_available_quorum"
        peers = self._replication.peers
        known = {peer for peer in available if peers[peer].replies}
        # A new leader waits until it knows which peers are up.
        return "" if quorum.agrees(known | {self._core.node_id}) else "change_pending"

    def _append(self, membership: Membership) -> Index:
        core = self._core
        index = core.append(EntryKind.MEMBERSHIP, membership.encode())
        self._update_peers()
        return index

    def _update_peers(self) -> None:
        """Replicate to all members, and to removed ones for two more election timeouts, so that they learn of
        their removal and do not start campaigns. If one was down, the others refuse its pre-votes."""
        core, peers = self._core, self._replication.peers
        members = core.membership.members
        for member in members:
            if member != core.node_id and (member not in peers or member in self._removed):
                self._removed.pop(member, None)
                self._replication.add(member)
        for peer in peers:
            if peer not in members and peer not in self._removed:
                self._removed[peer] = (core.log.last_index, 2 * core.config.election_ticks)

    def _drop_removed_peers(self) -> None:
        peers = self._replication.peers
        for peer, (index, ticks_left) in list(self._removed.items()):
            progress = peers[peer]
            knows = progress.match_index >= index and progress.commit_sent >= index
            if knows or ticks_left <= 1:
                del self._removed[peer], peers[peer]
            else:
                self._removed[peer] = (index, ticks_left - 1)
