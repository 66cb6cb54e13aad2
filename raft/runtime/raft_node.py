"""The interface of a running Raft node: start, propose, read, change the membership, stop."""

import asyncio
import time
import traceback
from asyncio import Future, Task
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from random import Random
from typing import Final

from prometheus_client import CollectorRegistry

from protos.shared.logs import Logger
from raft import (
    Config,
    EvidenceStore,
    Index,
    LogStore,
    Membership,
    MembershipChange,
    NodeId,
    NotProposed,
    OutcomeUnknown,
    PeerProgress,
    ReadUnavailable,
    Role,
    StateMachine,
    Status,
    StorageFailed,
)
from raft.runtime.compaction import CompactionPolicy
from raft.runtime.metrics import ClockWatchdog, Metrics
from raft.runtime.node_task import NodeTask
from raft.runtime.observer import Observer
from raft.runtime.pending_requests import Applied, TransferFailed
from raft.runtime.snapshot_receiver import CompleteSnapshot
from raft.runtime.transport import SnapshotLimits, Transport

__all__ = ["Applied", "RaftNode", "TransferFailed"]

READ_RETRY_SECONDS: Final = 0.02
HAND_OVER_SECONDS_MAX: Final = 1.0
"""For handing over leadership and finishing proposals during `stop`."""
STOP_SECONDS_MAX: Final = 10.0

log = Logger(__name__)


class RaftNode:
    """Runs a node on the event loop that it is created on. It starts and closes the transport. The caller
    closes `store` and `state_machine` after `stop`.

    `snapshot_folder` is for this node only, and on the same file system as the state. `wall_clock` returns
    the time of day in seconds. Without `evidence_store`, the node forgets at a restart what its peers have
    acknowledged, and that it has diverged.

    `on_applied` is called on the event loop with each new applied index, `on_status` once per tick and when
    the term or the leader may have changed. `failed` completes with the error if a disk fails or hangs, or a
    contract is broken. The node has then stopped for good, all callers have their results, and the process
    should exit.
    """

    def __init__(
        self,
        config: Config,
        store: LogStore,
        state_machine: StateMachine,
        transport: Transport,
        *,
        snapshot_folder: Path,
        random: Random,
        tick_seconds: float = 0.05,
        compaction: CompactionPolicy = CompactionPolicy(),  # noqa: B008 - a value
        snapshot_limits: SnapshotLimits = SnapshotLimits(),  # noqa: B008 - a value
        metrics: Metrics | None = None,
        wall_clock: Callable[[], float] = time.time,
        evidence_store: EvidenceStore | None = None,
    ) -> None:
        """Raises LocalMistake if the configuration, the log and the state do not fit together."""
        self._loop = asyncio.get_running_loop()
        self._metrics = metrics or Metrics(CollectorRegistry())
        self._task = NodeTask(
            config,
            store,
            state_machine,
            transport,
            self._metrics,
            snapshot_folder=snapshot_folder,
            snapshot_limits=snapshot_limits,
            compaction=compaction,
            tick_seconds=tick_seconds,
            random=random,
            on_applied=self._applied,
            on_status=self._status_seen,
            evidence_store=evidence_store,
        )
        self._metrics.watch(self.status, lambda: transport.dropped + self._task.dropped)
        self._clock = ClockWatchdog(wall_clock, self._loop.time, self._metrics)
        self.node_id = config.node_id
        self._backlog_bytes_max = config.unapplied_bytes_max
        self._transport = transport
        self.tick_seconds = tick_seconds
        self._refusal = ""
        self._is_stopping = False
        self._tasks: list[Task[None]] = []
        self._has_leader = asyncio.Event()
        self.on_applied: Callable[[Index], None] = lambda index: None
        self.on_status: Callable[[Status], None] = lambda status: None
        self.failed: Future[BaseException] = self._loop.create_future()

    async def start(self) -> None:
        task = self._task
        self._transport.start(task.receive, task.receiver.serve)
        self._on_tick()
        self._tasks = [
            asyncio.create_task(self._run_guarded(work), name=f"{name} {self.node_id}")
            for name, work in (
                ("raft", task.run()),
                ("apply", task.applier.run()),
                ("compact", task.compactor.run()),
            )
        ]

    async def stop(self) -> None:
        """Hand over leadership, finish the callers' requests and the current writes, and disconnect.
        Idempotent."""
        if self._tasks and not self._is_stopping:
            await self._hand_over()
        self._shut_down("stopping")
        if self._tasks:
            _, hung = await asyncio.wait(self._tasks, timeout=STOP_SECONDS_MAX)
            for task in hung:
                task.cancel()
        await self._task.sender.close()
        await self._transport.close()

    async def propose(self, data: bytes, timeout: float) -> Applied:  # noqa: ASYNC109 - becomes an error of ours
        """Replicate `data`, and return the state machine's response once it is applied here.

        Raises NotProposed if the proposal is in no log and never will be, and OutcomeUnknown if that is not
        known within `timeout` seconds.
        """
        proposals = self._task.requests.proposals
        began = self._loop.time()
        try:
            self._check_accepting()
            proposal_id, outcome = self._task.propose(data)
            try:
                async with asyncio.timeout(timeout):
                    applied = await outcome
                self._wrote(self._loop.time() - began)
                return applied
            except TimeoutError:
                if proposals.withdraw(proposal_id):
                    raise NotProposed("overloaded") from None
                raise OutcomeUnknown(f"not applied within {timeout} s") from None
            except asyncio.CancelledError:
                proposals.withdraw(proposal_id)
                raise
        except NotProposed as refusal:
            self._metrics.refused_proposals.labels(refusal.reason).inc()
            raise

    async def read_index(self, timeout: float) -> Index:  # noqa: ASYNC109 - becomes an error of ours
        """Wait until the state machine has every write that was acknowledged before this call, on any node. A
        read after that is linearizable. Returns the confirmed index. Raises ReadUnavailable."""
        self._metrics.reads.inc()
        try:
            async with asyncio.timeout(timeout):
                while not self._refusal:
                    if self.is_stalled:
                        raise ReadUnavailable("disk_stalled")
                    if (index := await self._task.read_index()) is not None:
                        return index
                    await asyncio.sleep(READ_RETRY_SECONDS)
        except TimeoutError:
            raise ReadUnavailable(f"no leader confirmed the read within {timeout} s") from None
        raise ReadUnavailable(self._refusal)

    async def pause(self, seconds: float) -> None:
        """Wait before a proposal is repeated. Returns early if a leader is elected."""
        if self._has_leader.is_set():
            await asyncio.sleep(seconds)
            return
        with suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await self._has_leader.wait()

    def peer_disconnected(self, peer: NodeId) -> None:
        """The connection from `peer` was closed. If it is the leader, the election starts sooner."""
        self._task.peer_disconnected(peer)

    async def change_membership(self, change: MembershipChange, timeout: float) -> Membership:  # noqa: ASYNC109
        """Change the membership, and return the new one once it is in force and applied here. Only works on
        the leader. Raises NotProposed if the change was not started, and OutcomeUnknown if it did not finish
        within `timeout` seconds."""
        deadline = self._loop.time() + timeout
        try:
            async with asyncio.timeout_at(deadline):
                await self._wait_for_replies()
        except TimeoutError:
            raise NotProposed("change_pending") from None
        self._check_accepting()
        requests = self._task.requests
        proposal_id, outcome = requests.proposals.register()
        self._task.node.change_membership(proposal_id, change)
        self._task.wake()
        try:
            async with asyncio.timeout_at(deadline):
                applied = await outcome
                return await requests.membership_changes.wait_until_final(applied.index)
        except TimeoutError:
            raise OutcomeUnknown(f"the change did not finish within {timeout} s") from None

    async def transfer_leadership(self, target: NodeId | None, timeout: float) -> NodeId:  # noqa: ASYNC109
        """Hand leadership to `target`, or to the voter with the longest log, and return the id of the next
        leader. Only works on the leader. Raises TransferFailed."""
        term = self.status().term
        if not self._task.node.transfer_leadership(target):
            raise TransferFailed("this node does not lead, or the other cannot")
        self._task.wake()
        try:
            async with asyncio.timeout(timeout):
                return await self._task.requests.transfers.successor(term)
        except TimeoutError:
            raise TransferFailed(f"no other leader within {timeout} s") from None

    async def purge(self, index: Index, purge_store: Callable[[], bool]) -> bool:
        """Compact the log up to `index`, which the state contains durably, and delete the files of snapshots.
        Then call `purge_store` between two writes to the log, and return its result. Raises StorageFailed."""
        return await self._task.purge(index, purge_store)

    def complete_snapshot(self, complete: CompleteSnapshot) -> None:
        """For a state that refers to data outside its snapshots. `complete` gets each verified snapshot
        before it is installed, makes that data durable here, and yields at least once a minute meanwhile. It
        raises SnapshotDamaged to get a newer snapshot, or StreamRefused or OSError to try again."""
        self._task.receiver.complete = complete

    def refuse_writes(self, reason: str) -> None:
        """Refuse all proposals for `reason` while this node leads; "" accepts them again. Reads are not
        affected."""
        self._task.node.refuse_proposals(reason)

    def status(self) -> Status:
        return self._task.node.status()

    @contextmanager
    def observed(self) -> Iterator[Observer]:
        """Samples what the node does, until the end of the context."""
        observer = Observer(self._task.node, self._loop.time)
        self._task.observers.append(observer)
        try:
            yield observer
        finally:
            self._task.observers.remove(observer)

    @property
    def membership(self) -> Membership:
        """The latest membership in the log, committed or not. Faster than `status().membership`."""
        return self._task.node.membership

    @property
    def applied_membership(self) -> Membership:
        """The latest committed membership that is applied here. `status().membership` may still be rolled
        back."""
        return self._task.requests.membership_changes.applied_membership

    @property
    def is_stalled(self) -> bool:
        """The disk does not respond, so callers should use another node."""
        return self._task.disk.is_stalled

    async def _wait_for_replies(self) -> None:
        """Wait until each peer has replied again, or is no longer available. So a membership change does not
        rely on a node that had failed before the request."""
        before = {peer.node_id: peer.replies for peer in self.status().peers}

        def is_undecided(peer: PeerProgress) -> bool:
            return peer.available and peer.replies == before.get(peer.node_id)

        while any(map(is_undecided, self.status().peers)):  # noqa: ASYNC110 - there is no event for it
            await asyncio.sleep(self.tick_seconds)

    def _wrote(self, seconds: float) -> None:
        self._metrics.write_seconds.observe(seconds)
        for observer in self._task.observers:
            observer.written(seconds)

    def _applied(self, index: Index) -> None:
        self.on_applied(index)  # the caller may set it after the constructor

    def _status_seen(self, status: Status) -> None:
        if status.leader_id is None:
            self._has_leader.clear()
        else:
            self._has_leader.set()
        if status.diverged_at and not self._refusal:
            self._refusal = "diverged"
            log.critical(
                "this node has confirmed writes that the leader lacks; it keeps them and stops serving",
                node=self.node_id,
                index=status.diverged_at,
            )
        self.on_status(status)

    def _check_accepting(self) -> None:
        """Raises NotProposed."""
        if self._refusal:
            raise NotProposed(self._refusal)
        if self.is_stalled:
            raise NotProposed("disk_stalled")
        if self._task.applier.backlog_bytes >= self._backlog_bytes_max:
            raise NotProposed("overloaded")

    def _on_tick(self) -> None:
        """Runs once per tick, even while the node's task is waiting."""
        if self._is_stopping:
            return
        self._loop.call_later(self.tick_seconds, self._on_tick)
        self._clock.tick()
        self._task.disk.tick()
        self._task.wake()
        if self._task.disk.is_hung:
            failure = StorageFailed("the disk of the log does not respond")
            self._tasks.append(asyncio.create_task(self._fail(failure)))
        elif self.is_stalled:
            self._task.requests.proposals.refuse_queued("disk_stalled")

    async def _hand_over(self) -> None:
        """Spares the other nodes an election timeout. The node stops in any case."""
        self._refusal = "stopping"
        with suppress(TimeoutError):
            async with asyncio.timeout(HAND_OVER_SECONDS_MAX):
                if self.status().role is Role.LEADER:
                    with suppress(TransferFailed):
                        await self.transfer_leadership(None, HAND_OVER_SECONDS_MAX)
                await self._task.requests.proposals.wait_until_settled()

    async def _run_guarded(self, work: Awaitable[None]) -> None:
        try:
            await work
        except Exception as failure:
            await self._fail(failure)

    async def _fail(self, failure: BaseException) -> None:
        """Stop answering immediately: after an unexpected error the node's state is in doubt."""
        # The traceback contains no local variables, so entries stay private.
        where = "".join(traceback.format_exception(failure))
        log.critical("node stopped", node=self.node_id, error=str(failure), traceback=where)
        self._shut_down("the node has failed")
        await self._transport.close()
        if not self.failed.done():
            self.failed.set_result(failure)

    def _shut_down(self, why: str) -> None:
        self._is_stopping = True
        self._refusal = "stopping"
        self._task.stop()
        self._task.applier.stop()
        self._task.compactor.stop()
        self._task.receiver.close()
        self._task.requests.fail_all(why)
