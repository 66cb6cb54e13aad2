"""The public interface of the core: feed a Node with ticks, messages and requests, then process the Ready
that it returns.

    while node.has_ready():
        ready = node.ready()
        send(ready.messages)                             # followers write to disk while this leader does
        if ready.snapshot is not None:
            install(ready.snapshot)                      # the state machine first, then store.restore
        store.append(ready.hard_state, ready.entries)    # one durable commit, skipped if both are empty
        node.persisted(ready)
        send(ready.messages_after_durable)
        apply(ready.committed)
        node.applied(ready)

The node accepts input between `ready` and `persisted`, so that a batch collects during the disk write. Only
one Ready at a time may be waiting for `persisted`. Readies are applied in order.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from random import Random

from raft.core.consensus import Core
from raft.core.divergence import terms_after_compaction
from raft.core.elections import Candidate
from raft.core.evidence import NO_EVIDENCE, Evidence
from raft.core.leader import Leader
from raft.core.membership import Membership, MembershipChange
from raft.core.messages import Message, ProposalResult, ReadReady
from raft.core.replication import ProgressState
from raft.core.types import (
    Config,
    Entry,
    HardState,
    Index,
    LocalMistake,
    LogStore,
    NodeId,
    Proposal,
    Role,
    Snapshot,
    Term,
)


@dataclass(frozen=True, slots=True)
class Ready:
    messages: tuple[Message, ...]
    """Send immediately: they do not depend on this node's disk."""
    snapshot: Snapshot | None
    """Install before processing the fields below: first in the state machine, then with `LogStore.restore`.
    Entries from earlier Readies must not be applied after it."""
    hard_state: HardState | None
    entries: tuple[Entry, ...]
    """Make durable together with `hard_state`, in one commit."""
    messages_after_durable: tuple[Message, ...]
    """Send after that commit."""
    committed: tuple[Entry, ...]
    """Apply in order. They are durable on a majority, and after that commit on this node."""
    proposal_results: tuple[ProposalResult, ...]
    """Results for callers on this node."""
    reads: tuple[ReadReady, ...]


@dataclass(frozen=True, slots=True)
class PeerProgress:
    """A leader's view of one peer. `active`: it has replied since the last quorum check. `synced`: see
    HardState. `available`: it is synced, and was not silent for two election timeouts. `replies`: their
    number since the leader started with the peer."""

    node_id: NodeId
    match_index: Index
    next_index: Index
    state: ProgressState
    active: bool
    synced: bool
    available: bool
    replies: int


@dataclass(frozen=True, slots=True)
class Status:
    """`membership` is the latest in the log, committed or not. `transferee` is the target of a leadership
    transfer. `peers` is empty unless the node leads; it also contains recently removed members. Campaigns are
    counted since the node was created, after a successful pre-vote. `diverged_at`: see Evidence."""

    node_id: NodeId
    role: Role
    term: Term
    leader_id: NodeId | None
    first_index: Index
    last_index: Index
    commit_index: Index
    applied_index: Index
    synced: bool
    membership: Membership
    transferee: NodeId | None
    campaigns_by_timeout: int
    campaigns_by_transfer: int
    peers: tuple[PeerProgress, ...]
    diverged_at: Index = 0


@dataclass(frozen=True, slots=True)
class ElectionState:
    """`pre_vote`: the candidate has not started a new term yet. The timer is in ticks, see
    `RoleState.election_timer`."""

    role: Role
    term: Term
    vote: NodeId | None
    leader_id: NodeId | None
    pre_vote: bool
    timer: tuple[int, int]


class Node:
    def __init__(
        self,
        config: Config,
        store: LogStore,
        applied_index: Index,
        random: Random,
        evidence: Evidence = NO_EVIDENCE,
    ) -> None:
        """Starts as a follower in the stored term. Raises LocalMistake if the configuration, the log and
        `applied_index` do not fit together. `evidence` is that of the run before."""
        self._core = Core(config, store, applied_index, random, evidence)
        self._applying_index = applied_index
        self._applied_index = applied_index
        self._unapplied_bytes = 0
        self._unpersisted: Ready | None = None

    def tick(self) -> None:
        self._core.tick()

    def step(self, message: Message) -> None:
        """Handle a message from a peer. Raises PeerMistake for one that no correct peer sends."""
        self._core.step(message)

    def propose(self, proposals: Sequence[Proposal]) -> None:
        """Each proposal gets exactly one ProposalResult in a later Ready."""
        self._core.role_state.propose(proposals)

    def read_index(self, id: int) -> None:  # noqa: A002 - the field's name in every message
        """Gets exactly one ReadReady in a later Ready."""
        self._core.role_state.read_index(id)

    def refuse_proposals(self, reason: str) -> None:
        """Refuse all proposals for `reason` while this node leads; "" accepts them again. Reads and
        membership changes are not affected."""
        self._core.refusal = reason

    def change_membership(self, id: int, change: MembershipChange) -> None:  # noqa: A002 - as in read_index
        """Gets exactly one ProposalResult in a later Ready. Only the leader accepts it. If the voters change,
        the result has the index of the joint membership, and the leader appends the final one later, when
        `status().membership.is_joint` becomes False. A change after which the available nodes would form no
        quorum is refused as "no_available_quorum"."""
        self._core.role_state.change_membership(id, change)

    def transfer_leadership(self, target: NodeId | None) -> bool:
        """Hand leadership to `target`, or to the voter with the longest log. Until that is done or an
        election timeout has passed, proposals are refused as "transferring". Returns False, without any
        effect, unless this node leads and the target is another synced voter."""
        return self._core.role_state.transfer_leadership(target)

    def peer_disconnected(self, peer: NodeId) -> None:
        """The connection from `peer` was closed, as when its process ends. If it is the leader, the election
        starts sooner. Optional, and safe even if it is wrong: the effect is that of a fast clock."""
        self._core.role_state.peer_disconnected(peer)

    def snapshot_failed(self, peer: NodeId) -> None:
        """The last InstallSnapshot for `peer` ended without a reply. The leader probes its log again."""
        self._core.role_state.snapshot_failed(peer)

    def has_ready(self) -> bool:
        """Whether `ready` would return anything. False while a Ready is waiting for `persisted`."""
        core = self._core
        return self._unpersisted is None and (
            bool(core.messages or core.messages_after_durable or core.proposal_results or core.reads)
            or core.log.durable_index < core.log.last_index
            or self._may_hand_out_committed()
            or core.snapshot is not None
            or core.hard_state_to_write() is not None
            or core.role_state.has_work()
        )

    def ready(self) -> Ready:
        """Everything to do now. Raises LocalMistake if a Ready is waiting for `persisted`."""
        if self._unpersisted is not None:
            raise LocalMistake("the last Ready is not persisted yet")
        core = self._core
        core.role_state.flush()
        if core.snapshot is not None:
            self._applying_index = core.snapshot.index
        ready = Ready(
            messages=tuple(core.messages),
            snapshot=core.snapshot,
            hard_state=core.hard_state_to_write(),
            entries=tuple(core.log.unstable()),
            messages_after_durable=tuple(core.messages_after_durable),
            committed=self._take_committed(),
            proposal_results=tuple(core.proposal_results),
            reads=tuple(core.reads),
        )
        core.messages.clear()
        core.messages_after_durable.clear()
        core.proposal_results.clear()
        core.reads.clear()
        core.snapshot = None
        self._unpersisted = ready
        return ready

    def persisted(self, ready: Ready) -> None:
        """The snapshot of `ready` is installed, and its hard state and entries are durable. Call this once
        per Ready, even if it has none of them. Only then do this node's own vote and its copy of the entries
        count.

        A snapshot sets the applied index. Earlier Readies must be reported as applied before this call, or
        never.
        """
        if ready is not self._unpersisted:
            raise LocalMistake("persisted() must be called once per Ready, with the last one")
        self._unpersisted = None
        if ready.snapshot is not None:
            self._applied_index = ready.snapshot.index
            self._unapplied_bytes = _size(ready.committed)
        if ready.entries:
            last = ready.entries[-1]
            self._core.persisted(ready.hard_state, last.index, last.term)
        else:
            self._core.persisted(ready.hard_state, 0, 0)

    def applied(self, ready: Ready) -> None:
        """The entries in `ready.committed` are applied."""
        if not ready.committed:
            return
        if ready.committed[0].index != self._applied_index + 1 or ready is self._unpersisted:
            raise LocalMistake(
                f"entry {ready.committed[0].index} was applied after entry {self._applied_index}"
            )
        self._applied_index = ready.committed[-1].index
        self._unapplied_bytes -= _size(ready.committed)

    def compact(self, index: Index) -> Snapshot:
        """Remove the log up to `index`, and return the argument for `LogStore.compact`. Raises LocalMistake
        unless `index` is applied and not before the current base."""
        log = self._core.log
        if not log.base.index <= index <= self._applied_index:
            raise LocalMistake(
                f"cannot compact to {index}: base {log.base.index}, applied {self._applied_index}"
            )
        terms = terms_after_compaction(self.evidence.compacted_terms, log, index)
        self._core.evidence = replace(self.evidence, compacted_terms=terms)
        return log.compact(index)

    @property
    def evidence(self) -> Evidence:
        """Store it now and then, for the next run. No message has to wait for that."""
        return self._core.evidence

    @property
    def commit_index(self) -> Index:
        return self._core.commit_index

    @property
    def membership(self) -> Membership:
        """The latest membership in the log, committed or not."""
        return self._core.membership

    def status(self) -> Status:
        core = self._core
        role_state = core.role_state
        return Status(
            node_id=core.node_id,
            role=role_state.role,
            term=core.term,
            leader_id=role_state.leader_id,
            last_index=core.log.last_index,
            commit_index=core.commit_index,
            applied_index=self._applied_index,
            first_index=core.log.base.index + 1,
            synced=core.is_synced,
            diverged_at=core.evidence.diverged_at,
            membership=core.membership,
            campaigns_by_timeout=core.campaigns_by_timeout,
            campaigns_by_transfer=core.campaigns_by_transfer,
            transferee=role_state.transferee if isinstance(role_state, Leader) else None,
            peers=_progress_of_peers(role_state) if isinstance(role_state, Leader) else (),
        )

    def election_state(self) -> ElectionState:
        core = self._core
        role = core.role_state
        pre_vote = isinstance(role, Candidate) and role.is_pre_vote
        return ElectionState(role.role, core.term, core.vote, role.leader_id, pre_vote, role.election_timer)

    @property
    def role_state(self) -> object:
        """Another object after every change of the role, the term, the vote or the leader."""
        return self._core.role_state

    def positions(self) -> tuple[Index, Index, Index]:
        """The index of the last, the last committed and the last applied entry."""
        return self._core.log.last_index, self._core.commit_index, self._applied_index

    def newest_entries(self, count: int) -> list[Entry]:
        """The end of the log, read from disk if necessary."""
        log = self._core.log
        first = max(log.base.index, log.last_index - count) + 1
        return [log.entry(index) for index in range(first, log.last_index + 1)]

    def _take_committed(self) -> tuple[Entry, ...]:
        """The next committed entries. Those that are not yet durable here are part of the same Ready."""
        if not self._may_hand_out_committed():
            return ()
        core = self._core
        low, high = self._applying_index + 1, core.commit_index + 1
        committed = tuple(core.log.entries(low, high, core.config.applying_bytes_max))
        self._applying_index = committed[-1].index
        self._unapplied_bytes += _size(committed)
        return committed

    def _may_hand_out_committed(self) -> bool:
        core = self._core
        return (
            self._applying_index < core.commit_index
            and self._unapplied_bytes < core.config.unapplied_bytes_max
        )


def _progress_of_peers(leader: Leader) -> tuple[PeerProgress, ...]:
    available = leader.available_peers
    return tuple(
        PeerProgress(
            peer,
            progress.match_index,
            progress.next_index,
            progress.state,
            progress.active,
            synced=progress.resync is None,
            available=peer in available,
            replies=progress.replies,
        )
        for peer, progress in leader.peers.items()
    )


def _size(entries: Sequence[Entry]) -> int:
    return sum([len(entry.data) for entry in entries])
