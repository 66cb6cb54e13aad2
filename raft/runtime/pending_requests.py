"""Callers that wait for a result: of proposals, reads, membership changes and leadership transfers."""

import asyncio
from asyncio import Future
from collections.abc import Sequence
from dataclasses import dataclass
from heapq import heappop, heappush
from typing import Any, Final

from raft import (
    Entry,
    EntryKind,
    Index,
    Membership,
    NodeId,
    NotProposed,
    OutcomeUnknown,
    Proposal,
    ProposalResult,
    RaftError,
    ReadReady,
    ReadUnavailable,
    Role,
    Snapshot,
    Status,
    Term,
)
from raft.runtime.metrics import Metrics

QUEUED_MAX: Final = 8192
QUEUED_BYTES_MAX: Final = 32 << 20
RECENT_MAX: Final = 4096
"""Applied entries to remember while a proposal's position is unknown: a follower may apply an entry before
the leader's reply arrives."""
WAITING_MAX: Final = 65_536
BATCH_BYTES_MAX: Final = 256 << 10
BATCH_SECONDS_MAX: Final = 0.1
"""How long a batch that is not committed delays the next one. It may be lost, or the connection slow."""


@dataclass(frozen=True, slots=True)
class Applied:
    """The log position of a proposal, and the response of the state machine."""

    term: Term
    index: Index
    response: bytes


class PendingProposals:
    """A proposal is queued, then passed to the node, then known by its log position. The entry that is
    applied there decides: if it has the same term, it is the proposal; otherwise the proposal is lost."""

    def __init__(self, applied_index: Index) -> None:
        self._next_id = 1
        self._applied_index = applied_index
        self._queued: dict[int, Proposal] = {}
        self._queued_bytes = 0
        self._outcomes: dict[int, Future[Applied]] = {}
        """By proposal id, until the log position is known."""
        self._placed: dict[Index, list[tuple[Term, Future[Applied]]]] = {}
        self._recent: dict[Index, Applied] = {}
        self._batch_id = 0
        """The last proposal of the newest batch."""
        self._batch_index: Index = 0
        self._batch_until = 0.0

    @property
    def is_empty(self) -> bool:
        return not self._outcomes and not self._placed

    def add(self, data: bytes) -> tuple[int, Future[Applied]]:
        """Queue a proposal. Raises NotProposed("overloaded")."""
        if len(self._queued) >= QUEUED_MAX or self._queued_bytes + len(data) > QUEUED_BYTES_MAX:
            raise NotProposed("overloaded")
        proposal_id, outcome = self.register()
        self._queued[proposal_id] = Proposal(proposal_id, data)
        self._queued_bytes += len(data)
        return proposal_id, outcome

    def register(self) -> tuple[int, Future[Applied]]:
        """Register a proposal that the caller passes to the node itself."""
        proposal_id = self._next_id
        self._next_id += 1
        outcome: Future[Applied] = asyncio.get_running_loop().create_future()
        self._outcomes[proposal_id] = outcome
        return proposal_id, outcome

    def withdraw(self, proposal_id: int) -> bool:
        """The caller stops waiting. Returns True if the proposal was still queued, so that it will never be
        in a log."""
        proposal = self._queued.pop(proposal_id, None)
        if proposal is None:
            return False
        self._queued_bytes -= len(proposal.data)
        del self._outcomes[proposal_id]
        return True

    def take(self) -> list[Proposal]:
        """Remove and return the queued proposals, to pass them to the node."""
        taken = list(self._queued.values())
        self._queued.clear()
        self._queued_bytes = 0
        return taken

    def take_batch(self, commit_index: Index, now: float) -> list[Proposal]:
        """Take the queued proposals, but none while the previous batch is being committed: many proposals in
        one batch cost little more than one. A large batch does not wait. `now` is in seconds."""
        is_committed = self._batch_id not in self._outcomes and self._batch_index <= commit_index
        if not is_committed and now < self._batch_until and self._queued_bytes < BATCH_BYTES_MAX:
            return []
        taken = self.take()
        if taken:
            self._batch_id = taken[-1].id
            self._batch_until = now + BATCH_SECONDS_MAX
        return taken

    def settle(self, results: Sequence[ProposalResult]) -> None:
        """The node has returned these results."""
        for result in results:
            outcome = self._outcomes.pop(result.id)
            if result.id == self._batch_id:
                self._batch_index = result.index
            if result.refusal == "unknown":
                _fail(outcome, OutcomeUnknown("the leader changed before it confirmed the proposal"))
            elif result.refusal:
                _fail(outcome, NotProposed(result.refusal))
            elif result.index > self._applied_index:
                self._placed.setdefault(result.index, []).append((result.term, outcome))
            elif (applied := self._recent.get(result.index)) is not None:
                _resolve(outcome, result.term, applied)
            else:
                why = f"entry {result.index} was applied before the leader's reply arrived"
                _fail(outcome, OutcomeUnknown(why))
        if not self._outcomes:
            self._recent.clear()

    def applied(self, entries: Sequence[Entry], responses: Sequence[bytes]) -> None:
        """These contiguous entries were applied, with these responses."""
        for entry, response in zip(entries, responses, strict=True):
            waiting = self._placed.pop(entry.index, None)
            if waiting is None and not self._outcomes:
                continue
            applied = Applied(entry.term, entry.index, response)
            for term, outcome in waiting or ():
                _resolve(outcome, term, applied)
            if self._outcomes:
                self._recent[entry.index] = applied
        self._applied_index = entries[-1].index
        while len(self._recent) > RECENT_MAX:
            del self._recent[next(iter(self._recent))]

    def installed(self, index: Index) -> None:
        """A snapshot has replaced all entries up to `index`."""
        self._applied_index = index
        for covered in [place for place in self._placed if place <= index]:
            for _, outcome in self._placed.pop(covered):
                _fail(outcome, OutcomeUnknown(f"entry {covered} was replaced by a snapshot"))

    def refuse_queued(self, reason: str) -> None:
        """Refuse the proposals that the node has not received yet."""
        for proposal in self.take():
            _fail(self._outcomes.pop(proposal.id), NotProposed(reason))

    async def wait_until_settled(self) -> None:
        """Wait until all current callers have their results."""
        if waiting := self._unsettled():
            await asyncio.wait(waiting)

    def fail_all(self, why: str) -> None:
        """The node stops. Queued proposals were never proposed, the outcome of all others is unknown."""
        self.refuse_queued(why)
        for outcome in self._unsettled():
            _fail(outcome, OutcomeUnknown(why))
        self._outcomes.clear()
        self._placed.clear()
        self._recent.clear()

    def _unsettled(self) -> list[Future[Applied]]:
        placed = [outcome for waiting in self._placed.values() for _, outcome in waiting]
        return [*self._outcomes.values(), *placed]


def _resolve(outcome: Future[Applied], term: Term, applied: Applied) -> None:
    if term != applied.term:
        _fail(outcome, NotProposed("lost"))
    elif not outcome.done():
        outcome.set_result(applied)


def _fail(outcome: Future[Any], error: RaftError) -> None:
    if not outcome.done():
        outcome.set_exception(error)


class PendingReads:
    """Callers that arrive together share one request to the node. Each attempt is a new request, because an
    earlier confirmation proves nothing about a later read."""

    def __init__(self, applied_index: Index) -> None:
        self._next_id = 1
        self._applied_index = applied_index
        self._waiting = 0
        self._arrived: list[Future[Index | None]] = []
        self._asked: dict[int, list[Future[Index | None]]] = {}
        self._behind: list[tuple[Index, int, list[Future[Index | None]]]] = []
        """A heap of reads whose index is known but not applied here yet."""

    @property
    def is_empty(self) -> bool:
        return not self._waiting

    def add(self) -> Future[Index | None]:
        """Returns the index once it is applied, or None if this attempt was refused. Raises ReadUnavailable
        if too many callers are waiting."""
        if self._waiting >= WAITING_MAX:
            raise ReadUnavailable("too many waiting reads")
        self._waiting += 1
        reader: Future[Index | None] = asyncio.get_running_loop().create_future()
        self._arrived.append(reader)
        return reader

    def take(self) -> int | None:
        """The id for one request to the node on behalf of all callers since the last call, or None if there
        are none."""
        if not self._arrived:
            return None
        read_id = self._next_id
        self._next_id += 1
        self._asked[read_id], self._arrived = self._arrived, []
        return read_id

    def settle(self, reads: Sequence[ReadReady]) -> None:
        """The node has returned these read indexes or refusals."""
        for read in reads:
            readers = self._asked.pop(read.id)
            if read.index is not None and read.index > self._applied_index:
                heappush(self._behind, (read.index, read.id, readers))
            else:
                self._answer(readers, read.index)

    def applied(self, index: Index) -> None:
        """The state has reached `index`."""
        self._applied_index = index
        while self._behind and self._behind[0][0] <= index:
            wanted, _, readers = heappop(self._behind)
            self._answer(readers, wanted)

    def fail_all(self, why: str) -> None:
        waiting = [self._arrived, *self._asked.values(), *(readers for _, _, readers in self._behind)]
        for reader in (reader for readers in waiting for reader in readers):
            _fail(reader, ReadUnavailable(why))
        self._waiting = 0
        self._arrived, self._asked, self._behind = [], {}, []

    def _answer(self, readers: list[Future[Index | None]], index: Index | None) -> None:
        self._waiting -= len(readers)
        for reader in readers:
            if not reader.done():
                reader.set_result(index)


class PendingMembershipChanges:
    """A change of voters is complete when the membership after the joint one is applied."""

    def __init__(self, applied: Snapshot) -> None:
        self._index = applied.index
        self.applied_membership = applied.membership
        self._waiting: list[tuple[Index, Future[Membership]]] = []

    async def wait_until_final(self, index: Index) -> Membership:
        """Wait until the change at `index`, which is applied, is complete, and return the membership. Raises
        OutcomeUnknown if the node stops."""
        if self._index >= index and not self.applied_membership.is_joint:
            return self.applied_membership
        waiting: Future[Membership] = asyncio.get_running_loop().create_future()
        self._waiting.append((index, waiting))
        try:
            return await waiting
        finally:
            self._waiting.remove((index, waiting))

    def applied(self, entries: Sequence[Entry]) -> None:
        for entry in entries:
            if entry.kind is EntryKind.MEMBERSHIP:
                self._seen(entry.index, Membership.decode(entry.data))

    def installed(self, snapshot: Snapshot) -> None:
        self._seen(snapshot.index, snapshot.membership)

    def fail_all(self, why: str) -> None:
        for _, waiting in self._waiting:
            _fail(waiting, OutcomeUnknown(why))

    def _seen(self, index: Index, membership: Membership) -> None:
        self._index, self.applied_membership = index, membership
        if membership.is_joint:
            return
        for since, waiting in self._waiting:
            if since <= index and not waiting.done():
                waiting.set_result(membership)


class TransferFailed(RaftError):
    """Leadership was not handed over. The node may still be the leader."""


class PendingTransfers:
    def __init__(self, metrics: Metrics) -> None:
        self._metrics = metrics
        self._known: tuple[Term, NodeId | None] = (0, None)
        self._waiting: list[tuple[Term, Future[NodeId]]] = []

    def update(self, status: Status) -> None:
        """Called once per tick, and when the leader may have changed."""
        known = (status.term, status.leader_id)
        if known != self._known:
            self._known = known
            if status.leader_id is not None:
                self._metrics.leader_changes.inc()
        is_transfer_over = status.role is Role.LEADER and status.transferee is None
        for term, waiting in self._waiting:
            if waiting.done():
                continue
            if status.term > term and status.leader_id is not None:
                waiting.set_result(status.leader_id)
            elif status.term == term and is_transfer_over:
                waiting.set_exception(TransferFailed("the target did not become leader"))

    async def successor(self, term: Term) -> NodeId:
        """The next leader after this node's leadership in `term`. Raises TransferFailed."""
        waiting: Future[NodeId] = asyncio.get_running_loop().create_future()
        self._waiting.append((term, waiting))
        try:
            return await waiting
        finally:
            self._waiting.remove((term, waiting))

    def fail_all(self, why: str) -> None:
        for _, waiting in self._waiting:
            _fail(waiting, TransferFailed(why))


class PendingRequests:
    def __init__(self, applied: Snapshot, metrics: Metrics) -> None:
        self.proposals = PendingProposals(applied.index)
        self.reads = PendingReads(applied.index)
        self.membership_changes = PendingMembershipChanges(applied)
        self.transfers = PendingTransfers(metrics)

    def applied(self, entries: Sequence[Entry], responses: Sequence[bytes]) -> None:
        """These contiguous entries were applied, with these responses."""
        self.membership_changes.applied(entries)
        self.proposals.applied(entries, responses)
        self.reads.applied(entries[-1].index)

    def installed(self, snapshot: Snapshot) -> None:
        """A snapshot has replaced the state."""
        self.membership_changes.installed(snapshot)
        self.proposals.installed(snapshot.index)
        self.reads.applied(snapshot.index)

    def fail_all(self, why: str) -> None:
        self.proposals.fail_all(why)
        self.reads.fail_all(why)
        self.membership_changes.fail_all(why)
        self.transfers.fail_all(why)
