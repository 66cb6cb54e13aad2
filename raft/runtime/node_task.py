"""The task that runs a node: it feeds the node with everything that has arrived, then processes the Ready.

Messages that do not depend on the disk are sent first. Then the batch is written in one commit (group
commit), in a separate thread. Then the dependent messages are sent, and committed entries go to the
applier.
"""

import asyncio
from collections import deque
from collections.abc import Callable, Sequence
from dataclasses import replace
from pathlib import Path
from random import Random
from typing import Final

from protos.shared.logs import Logger
from raft import (
    NO_EVIDENCE,
    Config,
    Entry,
    EvidenceStore,
    Index,
    InstallSnapshot,
    InstallSnapshotReply,
    LocalMistake,
    LogStore,
    Message,
    Node,
    NodeId,
    PeerMistake,
    Ready,
    Role,
    Snapshot,
    StateMachine,
    Status,
    Term,
)
from raft.runtime.applier import Applier
from raft.runtime.compaction import CompactionPolicy, Compactor
from raft.runtime.disk import DaemonThread, DiskWatchdog
from raft.runtime.gathering import Gathering
from raft.runtime.metrics import Metrics
from raft.runtime.observer import Observer
from raft.runtime.pending_requests import Applied, PendingRequests
from raft.runtime.snapshot_receiver import PendingInstall, SnapshotReceiver
from raft.runtime.snapshot_sender import SnapshotSender
from raft.runtime.transport import SnapshotLimits, Transport

INBOX_MESSAGES_MAX: Final = 4096
TICKS_CAUGHT_UP_MAX: Final = 2
"""The most ticks that count after a stall of the event loop, so that queued heartbeats are processed before
an election starts."""
EVIDENCE_SECONDS: Final = 1.0
"""The shortest time between two writes of the evidence, which changes with every commit."""

log = Logger(__name__)


def complete_install(store: LogStore, state_machine: StateMachine) -> Snapshot:
    """Complete an installation that was interrupted by a crash. Returns the applied position.

    A snapshot is installed first in the state machine, then in the log. If the log does not contain the
    applied position, the second step is missing and is done now. A state that is *behind* the log's base is
    not repaired: that would lose acknowledged entries, so Node refuses it.
    """
    applied = state_machine.applied()
    hard_state = store.hard_state()
    if hard_state.term < applied.term:
        store.append(replace(hard_state, term=applied.term, vote=None), ())
    if applied.index >= store.base().index and not _holds(store, applied):
        log.warning("interrupted snapshot installation completed", index=applied.index, term=applied.term)
        store.restore(applied)
    return applied


def _holds(store: LogStore, applied: Snapshot) -> bool:
    return applied.index <= store.last_index() and store.term(applied.index) == applied.term


class NodeTask:
    """Belongs to the event loop that it is created on. Others on that loop may call `node` directly, and then
    `wake`."""

    def __init__(
        self,
        config: Config,
        store: LogStore,
        state_machine: StateMachine,
        transport: Transport,
        metrics: Metrics,
        *,
        snapshot_folder: Path,
        snapshot_limits: SnapshotLimits,
        compaction: CompactionPolicy,
        tick_seconds: float,
        random: Random,
        on_applied: Callable[[Index], None],
        on_status: Callable[[Status], None],
        evidence_store: EvidenceStore | None,
    ) -> None:
        """Raises LocalMistake if the configuration, the log and the state do not fit together."""
        applied = complete_install(store, state_machine)
        self._loop = asyncio.get_running_loop()
        self._evidence_store = evidence_store
        self._saved_evidence = evidence_store.evidence() if evidence_store else NO_EVIDENCE
        self._evidence_due = self._loop.time()
        self._was_synced = store.hard_state().synced
        self.node = Node(config, store, applied.index, random, self._saved_evidence)
        self.requests = PendingRequests(applied, metrics)
        self.applier = Applier(state_machine, self._after_apply)
        self.disk = DiskWatchdog(self._loop.time, tick_seconds, config.election_ticks, metrics)
        self.receiver = SnapshotReceiver(
            state_machine,
            snapshot_folder,
            snapshot_limits,
            metrics,
            position=self._position,
            step=self._step_install,
        )
        self.sender = SnapshotSender(
            state_machine,
            snapshot_folder,
            snapshot_limits,
            metrics,
            open_stream=transport.open_snapshot,
            is_leader_in=self._leads_in,
            on_reply=self._enqueue,
            on_failure=self._snapshot_failed,
        )
        self.compactor = Compactor(
            compaction,
            store,
            state_machine,
            metrics,
            applied_index=applied.index,
            pinned_index=self.sender.pinned_index,
            compact=self._compact,
        )
        self.dropped = 0
        """Messages dropped because the inbox was full."""
        self.observers: list[Observer] = []
        self._node_id = config.node_id
        self._store = store
        self._transport = transport
        self._metrics = metrics
        self._tick_seconds = tick_seconds
        self._on_applied = on_applied
        self._on_status = on_status
        self._log_writer = DaemonThread("raft-log")
        self._inbox: deque[Message] = deque()
        self._disconnected: set[NodeId] = set()
        self._wake = asyncio.Event()
        self._next_tick = self._loop.time() + tick_seconds
        self._peers: dict[NodeId, str] | None = None
        self._is_stopping = False
        self._proposing = Gathering(self.wake)
        self._reading = Gathering(self.wake)
        self._refreshed_role: object = None

    def wake(self) -> None:
        """Something has arrived, or a tick may be due."""
        self._wake.set()

    def propose(self, data: bytes) -> tuple[int, asyncio.Future[Applied]]:
        """Queue a proposal for the next batch, and return its id and its future result. Raises
        NotProposed."""
        is_alone = self.requests.proposals.is_empty
        added = self.requests.proposals.add(data)
        self._proposing.arrive(is_alone=is_alone)
        return added

    def read_index(self) -> asyncio.Future[Index | None]:
        """Queue a read for the next round. Its result is the confirmed index, or None after a refusal."""
        is_alone = self.requests.reads.is_empty
        added = self.requests.reads.add()
        self._reading.arrive(is_alone=is_alone)
        return added

    def receive(self, message: Message) -> None:
        """Queue a message from a peer, or drop it if too many are waiting."""
        if len(self._inbox) >= INBOX_MESSAGES_MAX:
            self.dropped += 1
        elif not self._is_stopping:
            self._enqueue(message)

    def peer_disconnected(self, peer: NodeId) -> None:
        """Takes effect after the messages that have arrived, which would restart the election timer."""
        self._disconnected.add(peer)
        self._wake.set()

    async def run(self) -> None:
        """Runs until stopped. Raises an error if a disk fails or a contract is broken."""
        self._next_tick = self._loop.time() + self._tick_seconds
        self._refresh()
        try:
            while not self._is_stopping:
                await self._wake.wait()
                self._wake.clear()
                self._feed_node()
                while self.node.has_ready() and not self._is_stopping:
                    ready = self.node.ready()
                    await self._process(ready, self.receiver.pending_install)
                    self._feed_node()
                    if self.disk.was_slow and ready.entries:
                        self._compare_disks(ready.entries[-1].index)
                    await self._save_evidence()
                await self._save_evidence()
        finally:
            self._log_writer.shutdown()

    def stop(self) -> None:
        """Let `run` return after the current write. Nothing more is accepted."""
        self._is_stopping = True
        self._inbox.clear()
        self._wake.set()

    async def purge(self, index: Index, purge_store: Callable[[], bool]) -> bool:
        """See `RaftNode.purge`."""
        if self.node.status().applied_index < index:
            return False
        await self._compact(index)
        self.compactor.installed(index)
        self.sender.delete_files()
        self.receiver.delete_files()
        return await self._log_writer.run(purge_store)

    # Input

    def _enqueue(self, message: Message) -> None:
        self._inbox.append(message)
        self._wake.set()

    def _feed_node(self) -> None:
        """Pass everything that has arrived to the node, messages before ticks."""
        node, inbox = self.node, self._inbox
        while inbox:
            message = inbox.popleft()
            for observer in self.observers:
                observer.message(message)
            try:
                node.step(message)
            except PeerMistake as mistake:
                log.warning("invalid message dropped", node=self._node_id, error=str(mistake))
        while self._disconnected:
            node.peer_disconnected(self._disconnected.pop())
        if ticks := self._ticks_due():
            for _ in range(ticks):
                node.tick()
            self.applier.flush()
            self._refresh()
        if self._proposing.is_over and (
            proposals := self.requests.proposals.take_batch(node.commit_index, self._loop.time())
        ):
            self._proposing.leave()
            node.propose(proposals)
        if self._reading.is_over and (read_id := self.requests.reads.take()) is not None:
            self._reading.leave()
            node.read_index(read_id)

    def _ticks_due(self) -> int:
        late = self._loop.time() - self._next_tick
        if late < 0:
            return 0
        due = 1 + int(late / self._tick_seconds)
        self._next_tick += due * self._tick_seconds
        if due > TICKS_CAUGHT_UP_MAX:
            self._metrics.loop_stalls.inc()
            log.warning("event loop stalled", node=self._node_id, ticks=due)
        return min(due, TICKS_CAUGHT_UP_MAX)

    # Output

    async def _process(self, ready: Ready, pending_install: PendingInstall | None) -> None:
        """`pending_install` is the one at the time when `ready` was returned."""
        for observer in self.observers:
            observer.processing(ready)
        for message in ready.messages:
            self._send(message)
        if ready.proposal_results:
            self.requests.proposals.settle(ready.proposal_results)
        if ready.reads:
            self.requests.reads.settle(ready.reads)
        if ready.snapshot is not None:
            await self._install(ready, pending_install)
        if ready.entries or ready.hard_state is not None:
            await self._commit(self._store.append, ready.hard_state, ready.entries)
        self.node.persisted(ready)
        if ready.snapshot is not None:
            self.requests.installed(ready.snapshot)
            self._on_applied(ready.snapshot.index)
        for message in ready.messages_after_durable:
            self._send(message)
        if pending_install is not None:
            self.receiver.finish(pending_install)
        if ready.committed:
            self.applier.add(ready)
        # Committed entries that arrive with new ones are part of a stream of writes. If no caller waits for
        # them here, they share a transaction with the next ones, until the next tick at most.
        if not (ready.entries and self.requests.proposals.is_empty and self.requests.reads.is_empty):
            self.applier.flush()
        if ready.hard_state is not None or self.node.role_state is not self._refreshed_role:
            self._refresh()

    async def _install(self, ready: Ready, pending_install: PendingInstall | None) -> None:
        """Install first in the state machine, then in the log; `complete_install` repairs a crash in between.
        The hard state is written before, because no log entry may have a later term than the stored one."""
        snapshot = ready.snapshot
        if (
            snapshot is None
            or pending_install is None
            or pending_install.file is None
            or pending_install.install.snapshot != snapshot
        ):
            raise LocalMistake(f"{snapshot} was not received")
        if ready.hard_state is not None:
            await self._commit(self._store.append, ready.hard_state, ())
        await self.applier.install(pending_install.file.path)
        await self._commit(self._store.restore, snapshot)
        self.compactor.installed(snapshot.index)
        log.info("snapshot installed", node=self._node_id, index=snapshot.index, term=snapshot.term)

    async def _save_evidence(self) -> None:
        """Save changed evidence, at most once in EVIDENCE_SECONDS. That the node has diverged is saved at
        once."""
        evidence, saved, now = self.node.evidence, self._saved_evidence, self._loop.time()
        if evidence is saved or self._evidence_store is None or self._is_stopping:
            return
        if now >= self._evidence_due or evidence.diverged_at != saved.diverged_at:
            self._saved_evidence, self._evidence_due = evidence, now + EVIDENCE_SECONDS
            await self._commit(self._evidence_store.save_evidence, evidence)

    async def _commit(self, write: Callable[..., None], *arguments: object) -> None:
        """One durable commit to the log."""
        with self.disk.commit():
            await self._log_writer.run(write, *arguments)

    def _send(self, message: Message) -> None:
        for observer in self.observers:
            observer.message(message)
        match message:
            case InstallSnapshot():
                self.sender.start(message)
            case InstallSnapshotReply():
                self.receiver.handle_reply(message)
            case _:
                self._metrics.sent_messages.inc()
                self._transport.send(message)

    def _after_apply(
        self, readies: Sequence[Ready], entries: Sequence[Entry], responses: Sequence[bytes], size: int
    ) -> None:
        self._metrics.apply_transactions.inc()
        for ready in readies:
            self.node.applied(ready)
        for observer in self.observers:
            observer.changed()
        self.requests.applied(entries, responses)
        if self.node.has_ready():  # it may return more committed entries now
            self._wake.set()
        self.compactor.applied(entries[-1].index, size)
        self._on_applied(entries[-1].index)

    async def _compact(self, index: Index) -> None:
        status = self.node.status()
        if status.first_index <= index <= status.applied_index:  # unless a snapshot was installed meanwhile
            base = self.node.compact(index)
            await self._log_writer.run(self._store.compact, base)

    # Reactions to changes of the node's status

    def _refresh(self) -> None:
        """Runs once per tick, and when the term or the leader may have changed."""
        self._refreshed_role = self.node.role_state
        status = self.node.status()
        self.requests.transfers.update(status)
        self._on_status(status)
        if self._was_synced and not status.synced:
            log.warning(
                "this node has an older copy of its data: it lacks what it has acknowledged to its peers, "
                "and has no vote until it has copied the rest from them",
                node=self._node_id,
            )
        self._was_synced = status.synced
        addresses = dict(status.membership.addresses)
        followed = (*status.membership.members, *(peer.node_id for peer in status.peers))
        peers = {peer: addresses.get(peer, "") for peer in followed if peer != self._node_id}
        if peers != self._peers:
            self._peers = peers
            self._transport.set_peers(peers)
        if self.disk.is_slow and self.node.transfer_leadership(None):
            self.disk.reset()
            self._metrics.slow_disk_transfers.inc()
            log.warning("leadership handed over because the disk is slow", node=self._node_id)

    def _compare_disks(self, index: Index) -> None:
        """Called after a slow append up to `index`."""
        peers = self.node.status().peers
        self.disk.compare(any(peer.synced and peer.match_index >= index for peer in peers))

    # Callbacks for snapshots

    def _position(self) -> tuple[Term, Index]:
        status = self.node.status()
        return status.term, status.commit_index

    def _leads_in(self, term: Term) -> bool:
        status = self.node.status()
        return status.role is Role.LEADER and status.term == term

    def _step_install(self, message: InstallSnapshot) -> None:
        self.node.step(message)
        self._wake.set()

    def _snapshot_failed(self, peer: NodeId) -> None:
        self.node.snapshot_failed(peer)
        self._wake.set()
