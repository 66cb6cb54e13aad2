"""Checks Raft's invariants from outside: on all disks, in all messages, and for all applied entries. The cost
is proportional to what is new, so the checks run all the time.

A violation is recorded and stops the simulation. It is not raised, because the code under test would handle
the exception as its own failure.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from itertools import combinations

from lms_cluster.api.admin_service import remaining_change
from raft import (
    AppendEntries,
    AppendEntriesReply,
    Entry,
    EntryKind,
    HardState,
    Index,
    InstallSnapshotReply,
    Membership,
    MembershipChange,
    Message,
    NodeId,
    RequestVote,
    RequestVoteReply,
    Snapshot,
    Status,
    Term,
)
from tests.simulation.loop import SimulatedLoop
from tests.simulation.node import SimulatedNode
from tests.simulation.trace import Trace


def agrees(membership: Membership, nodes: Collection[NodeId]) -> bool:
    """Whether `nodes` contains a majority, and during joint consensus a majority of both sides."""
    return bool(membership.voters) and all(
        2 * sum(voter in nodes for voter in side) > len(side)
        for side in (membership.voters, membership.outgoing)
        if side
    )


@lru_cache(4096)
def intersect(one: Membership, other: Membership) -> bool:
    """Whether every quorum of `one` shares a node with every quorum of `other`. Tries all subsets."""
    everybody = sorted({*one.voters, *one.outgoing, *other.voters, *other.outgoing})
    return not any(
        agrees(one, nodes) and agrees(other, [node for node in everybody if node not in nodes])
        for count in range(len(everybody) + 1)
        for nodes in combinations(everybody, count)
    )


def _is_result(change: MembershipChange, before: Membership, after: Membership) -> bool:
    try:
        return before.changed(remaining_change(change, before)) == after
    except ValueError:
        return False


@dataclass(slots=True)
class _Seen:
    """What one run of a node has shown so far. None of it may decrease."""

    run: int
    term: Term = 0
    commit_index: Index = 0
    applied_index: Index = 0
    membership: Membership = Membership()  # noqa: RUF009 - a value
    matches: dict[NodeId, Index] = field(default_factory=dict)
    """As the leader of `term`: the match index of each peer."""


class Checkers:
    def __init__(self, loop: SimulatedLoop, trace: Trace, nodes: Mapping[NodeId, SimulatedNode]) -> None:
        self._loop = loop
        self._trace = trace
        self._nodes = nodes
        self.violations: list[str] = []
        self.committed: list[Entry] = []
        self._committed_in: list[Term] = []
        """For each committed entry, the term in which it was first seen as committed."""
        self._leaders: dict[Term, NodeId] = {}
        self._disks_at_election: dict[Term, dict[NodeId, int]] = {}
        self._entries: dict[tuple[Term, Index], tuple[Term, Entry]] = {}
        """Every entry that was ever on a disk, with the term of the entry before it."""
        self._changes: dict[tuple[Term, Index], tuple[float, Membership, Membership]] = {}
        """For each entry that changes the membership, when it was first on a disk, and the memberships before
        and after it."""
        self._denied: dict[tuple[Term, Index], MembershipChange] = {}
        """Entries of changes that, as their operator was told, were not made."""
        self._chains: dict[Index, bytes] = {}
        self._effects: dict[str, Index] = {}
        self._denied_requests: set[str] = set()
        self._seen: dict[NodeId, _Seen] = {}

    def violate(self, promise: str) -> None:
        self._trace.note(self._loop.now, f"VIOLATION {promise}")
        self.violations.append(promise)
        self._loop.stop()

    # Disks

    def appended(
        self, node_id: NodeId, before: HardState, entries: Sequence[Entry], replaced: Sequence[Entry]
    ) -> None:
        disk = self._nodes[node_id].log
        after = disk.hard_state()
        if after.term < before.term or (after.term == before.term and before.vote not in (None, after.vote)):
            self.violate(f"hard state regressed on {node_id}: {before} became {after}")
        if before.synced and not after.synced:
            if not self._nodes[node_id].is_rolled_back:
                self.violate(f"{node_id} forgot that it was synced")
            self._nodes[node_id].is_rolled_back = False
        if not entries:
            return
        for entry in replaced:
            is_committed = entry in self.committed[entry.index - 1 : entry.index]
            # Allowed in an earlier term: the commit did not rely on this disk.
            if (
                is_committed
                and self._committed_in[entry.index - 1] <= after.term
                and not disk.holds(entry.index, entry.term)
            ):
                self.violate(f"{node_id} removed {entry}, which is committed")
        previous = disk.term(entries[0].index - 1)
        for entry in entries:
            known = self._entries.setdefault((entry.term, entry.index), (previous, entry))
            if known != (previous, entry):
                self.violate(f"log matching: {node_id} holds {entry} after term {previous}, another {known}")
            if entry.kind is EntryKind.MEMBERSHIP:
                self._check_adjacent(node_id, entry)
            previous = entry.term

    def restored(self, node_id: NodeId, base: Snapshot) -> None:
        if base.index > len(self.committed):
            self.violate(f"{node_id} installed a snapshot at {base.index}, which is not committed")
        elif base.index and self.committed[base.index - 1].term != base.term:
            self.violate(f"{node_id} installed a snapshot of another history: {base}")

    def _check_adjacent(self, node_id: NodeId, entry: Entry) -> None:
        disk = self._nodes[node_id].log
        before = disk.base().membership
        for earlier in disk.membership_entries():
            if earlier.index < entry.index:
                before = Membership.decode(earlier.data)
        after = Membership.decode(entry.data)
        if before.voters and not intersect(before, after):
            self.violate(f"quorums of adjacent memberships do not intersect: {before} and {after}")
        self._changes.setdefault((entry.term, entry.index), (self._loop.now, before, after))

    def deny(self, change: MembershipChange, since: float) -> None:
        """An operator has asked for `change` since then, and was told that it was not made."""
        for place, (appended_at, before, after) in self._changes.items():
            if appended_at >= since and _is_result(change, before, after):
                self._denied[place] = change
        self._check_denied(self.committed)

    def _check_denied(self, committed: Sequence[Entry]) -> None:
        for entry in committed if self._denied else ():
            if (change := self._denied.get((entry.term, entry.index))) is not None:
                self.violate(f"an operator was told that {change} was not made, and it is committed")

    # Messages

    def sent(self, message: Message) -> None:
        disk = self._nodes[message.from_].log
        hard_state = disk.hard_state()
        match message:
            case AppendEntries():
                self._check_leader(message.from_, message.term)
                if (hard_state.term, hard_state.vote) != (message.term, message.from_):
                    self.violate(f"{message.from_} leads term {message.term} on a disk with {hard_state}")
                self.observe_commit(message.from_, message.commit_index, message.term)
            case AppendEntriesReply():
                if message.entry_appended and (
                    disk.last_index() < message.match_index or hard_state.term < message.term
                ):
                    self.violate(f"{message.from_} acknowledged {message.match_index} before it was durable")
                if not (message.unsynced_run or hard_state.synced):
                    self.violate(f"{message.from_} passes for synced and is not")
            case InstallSnapshotReply():
                if disk.last_index() < message.match_index:
                    self.violate(f"{message.from_} acknowledged a snapshot before it was durable")
            case RequestVote() | RequestVoteReply():
                self._check_vote(message, hard_state)
            case _:
                pass

    def _check_vote(self, message: RequestVote | RequestVoteReply, hard_state: HardState) -> None:
        on_disk = (hard_state.term, hard_state.vote)
        match message:
            case RequestVote():
                if not message.pre_vote and on_disk != (message.term, message.from_):
                    self.violate(f"{message.from_} campaigned in {message.term} on a disk with {hard_state}")
            case RequestVoteReply() if message.vote_granted:
                if not hard_state.synced:
                    self.violate(f"{message.from_} voted and is not synced")
                if not message.pre_vote and on_disk != (message.term, message.to):
                    self.violate(f"{message.from_} voted for {message.to} on a disk with {hard_state}")

    def _check_leader(self, leader: NodeId, term: Term) -> None:
        known = self._leaders.get(term)
        if known == leader:
            return
        if known is not None:
            self.violate(f"two leaders in term {term}: {known} and {leader}")
        self._leaders[term] = leader
        self._disks_at_election[term] = {node.id: node.disk_number for node in self._nodes.values()}
        self._trace.note(self._loop.now, f"{leader} leads term {term}")
        # A leader that is elected late may lack entries that a later term has committed.
        inherited = len(self.committed)
        while inherited and self._committed_in[inherited - 1] >= term:
            inherited -= 1
        if inherited and not self._nodes[leader].log.holds(inherited, self.committed[inherited - 1].term):
            self.violate(f"leader completeness: {leader} leads {term} without entry {inherited}")

    # Commits

    def observe_commit(self, node_id: NodeId, commit_index: Index, term: Term) -> None:
        """`node_id`, in `term`, considers everything up to `commit_index` committed."""
        known = len(self.committed)
        if commit_index <= known:
            return
        disks = [
            disk
            for node in self._nodes.values()
            for disk in node.disks()
            if disk.last_index() >= commit_index
        ]
        for entry_term in sorted(
            {disk.term(commit_index) for disk in disks if disk.base().index <= commit_index}
        ):
            holders = {
                node.id
                for node in self._nodes.values()
                if any(
                    disk.hard_state().synced and disk.holds(commit_index, entry_term) for disk in node.disks()
                )
            }
            if any(agrees(membership, holders) for membership in self.memberships_in_force()):
                disk = next(d for d in disks if d.holds(commit_index, entry_term) and d.base().index <= known)
                self.committed += disk.entries(known + 1, commit_index + 1, 1 << 40)
                self._committed_in += [term] * (commit_index - known)
                self._check_denied(self.committed[known:])
                return
        self.violate(f"{node_id} committed {commit_index}, which is not on the disks of any quorum")

    def memberships_in_force(self) -> list[Membership]:
        """All memberships that a node may use now or after a restart: those on disk and in memory that are
        not older than the last committed one."""
        committed_at = next(
            (entry.index for entry in reversed(self.committed) if entry.kind is EntryKind.MEMBERSHIP), 0
        )
        found = []
        for node in self._nodes.values():
            index, membership = node.log.membership_at_end()
            if index >= committed_at:
                found.append(membership)
                if node.raft_node is not None:
                    found.append(node.raft_node.status().membership)
        return [membership for membership in dict.fromkeys(found) if membership.voters]

    # State

    def applied(self, node_id: NodeId, entry: Entry, chain: bytes | None) -> None:
        raft_node = self._nodes[node_id].raft_node
        if raft_node is not None:
            status = raft_node.status()
            commit_index = status.commit_index
            self.observe_commit(node_id, commit_index, status.term)
            if entry.index > commit_index:
                self.violate(f"{node_id} applied {entry.index} and has committed {commit_index}")
        if entry.index <= len(self.committed) and self.committed[entry.index - 1] != entry:
            self.violate(f"{node_id} applied {entry}, and {self.committed[entry.index - 1]} is committed")
        if chain is not None and self._chains.setdefault(entry.index, chain) != chain:
            self.violate(f"the state of {node_id} diverged at entry {entry.index}")

    def deny_request(self, request_id: str) -> None:
        """A client was told that the request was not executed."""
        self._denied_requests.add(request_id)
        if request_id in self._effects:
            self.violate(f"a client was told that {request_id} was not executed, and it was")

    def took_effect(self, entry: Entry, request_id: str) -> None:
        if request_id in self._denied_requests:
            self.violate(f"{request_id} takes effect, although its client was told that it would not")
        if self._effects.setdefault(request_id, entry.index) != entry.index:
            self.violate(f"request {request_id} took effect at {self._effects[request_id]} and {entry.index}")

    # Every tick

    def look(self) -> None:
        for node in self._nodes.values():
            if node.raft_node is not None and node.machine is not None:
                self._look_at(node, node.raft_node.status())

    def _look_at(self, node: SimulatedNode, status: Status) -> None:
        seen = self._seen.get(node.id)
        if seen is None or seen.run != node.run:
            seen = self._seen[node.id] = _Seen(node.run)
        if not (
            seen.term <= status.term
            and seen.commit_index <= status.commit_index <= status.last_index
            and seen.applied_index <= status.applied_index <= status.commit_index
        ):
            self.violate(f"{node.id} went back, or applied what is not committed: {seen}, then {status}")
        if status.diverged_at:
            self.violate(f"{node.id} takes its history for another than the leader's: {status}")
        if status.term != seen.term:
            seen.matches.clear()
        seen.term, seen.commit_index = status.term, status.commit_index
        seen.applied_index = status.applied_index
        self.observe_commit(node.id, status.commit_index, status.term)
        assert node.machine is not None
        applied = node.machine.applied().index
        if applied in self._chains and self._chains[applied] != node.machine.chain:
            self.violate(f"the state of {node.id} at {applied} is not what the others have")
        self._look_at_peers(node.id, status, seen)

    def _look_at_peers(self, leader: NodeId, status: Status, seen: _Seen) -> None:
        """A leader may only reduce what it knows about a peer if the peer lost its disk, was removed and
        added again, or is not synced."""
        disks = self._disks_at_election.get(status.term, {})
        is_same_membership = status.membership == seen.membership
        for peer in status.peers:
            other = self._nodes[peer.node_id]
            if disks.get(peer.node_id) != other.disk_number:
                continue
            if peer.synced and is_same_membership and peer.match_index < seen.matches.get(peer.node_id, 0):
                self.violate(f"{leader} took back how far {peer.node_id} matches: {seen.matches}, {status}")
            is_in_term = other.log.hard_state().term == status.term
            if is_in_term and other.log.last_index() < peer.match_index:
                self.violate(f"{leader} believes {peer.node_id} to match {peer.match_index}, past its log")
        seen.matches = {peer.node_id: peer.match_index for peer in status.peers}
        seen.membership = status.membership
