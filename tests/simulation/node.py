"""A simulated node: persistent disks, and the processes that use them one after another."""

from collections.abc import Callable
from copy import deepcopy
from dataclasses import dataclass, replace
from pathlib import Path
from random import Random
from typing import Final, cast

from lms_cluster.config import NodeConfig
from lms_cluster.node.data_dir import DataDirError, check_owner
from lms_cluster.node.membership import ChangeMembership, ClusterJoin, JoinRefused
from lms_cluster.node.node import STARTUP_TICKS
from protos.lms_pb2 import ChangeMembershipRequest
from raft import Config, Membership, NodeId, StorageFailed
from raft.runtime.compaction import CompactionPolicy
from raft.runtime.raft_node import RaftNode
from raft.runtime.transport import SnapshotLimits
from storage.log.store import SqliteLogStore
from tests.simulation.disk import LogDisk
from tests.simulation.loop import SimulatedLoop
from tests.simulation.network import Network, SimulatedTransport
from tests.simulation.process import Process
from tests.simulation.registers import Machine, StateDisk, Subject

TICK_SECONDS: Final = 0.05
CHUNK_BYTES: Final = 512
"""Small, so that even a small snapshot consists of many chunks."""


@dataclass(slots=True)
class DiskSpeed:
    """Mean duration of a call in seconds, and whether calls hang."""

    seconds: float = 0.002
    is_hung: bool = False


@dataclass(frozen=True, slots=True)
class DiskCopy:
    log: LogDisk
    state: StateDisk


class SimulatedNode:
    """`founders` is the initial membership, None for a node that joins later."""

    def __init__(
        self,
        node_id: NodeId,
        founders: Membership | None,
        loop: SimulatedLoop,
        network: Network,
        random: Random,
        folder: Path,
        tail_entries: int,
        subject: Subject,
    ) -> None:
        self.id = node_id
        self.log = LogDisk(founders)
        self.subject = subject
        self.folder = folder / node_id
        self.state = subject.new_disk(self.folder, founders)
        self.lost_log: LogDisk | None = None
        """The content of a disk that was wiped or rolled back, until the node is synced again: earlier
        quorums rightly relied on it."""
        self.is_rolled_back = False
        """Its disk is an older copy, and does not say so yet."""
        self.disk_number = 0
        self.joining_file = folder / f"{node_id}.joining"
        self.change_membership: ChangeMembership | None = None
        """For a node that joins."""
        self.joins = False
        """An operator has started the node with --join, and nobody has removed it or wiped its disk since."""
        self.is_learner = False
        """The cluster has accepted it, so that it goes on without --join."""
        self.speed = DiskSpeed()
        self.clock_rate = 1.0
        self.config = Config(node_id, defer_commit_index=True, requests_confirm_reads=True)
        """For the next runs."""
        self.run = 0
        self.process: Process | None = None
        self.raft_node: RaftNode | None = None
        self.machine: Machine | None = None
        self.is_failure_expected = False
        self.on_work: Callable[[str], None] = lambda name: None
        """Called when a thread of the node starts a call."""
        self.on_start: Callable[[SimulatedNode], None] = lambda node: None
        self.on_failure: Callable[[SimulatedNode, BaseException], None] = lambda node, failure: None
        self.on_join_refused: Callable[[SimulatedNode], None] = lambda node: None
        self.on_power_loss: Callable[[], None] = lambda: None
        self.snapshot_part_bytes = CHUNK_BYTES
        self._keeps_evidence = False
        self._loop = loop
        self._network = network
        self._random = random
        self._tail_entries = tail_entries

    @property
    def is_running(self) -> bool:
        return self.raft_node is not None

    @property
    def leads(self) -> bool:
        return self.raft_node is not None and self.raft_node.status().leader_id == self.id

    def disks(self) -> list[LogDisk]:
        """The current log disk, and the lost one while it matters."""
        if self.lost_log is not None and self.log.hard_state().synced and not self.is_rolled_back:
            self.lost_log = None
        return [self.log] if self.lost_log is None else [self.log, self.lost_log]

    def keep_evidence(self) -> None:
        """From the next run on, store the evidence and wait for the peers after a start, as real nodes do."""
        self._keeps_evidence = True
        self.config = replace(self.config, startup_ticks=STARTUP_TICKS)

    def start(self) -> None:
        assert self.process is None, f"{self.id} runs already"
        self.run += 1
        self.process = Process(self.id, self.clock_rate, self._work_seconds)
        self._loop.spawn(self.process, self._run(self.process))

    def crash(self, power_is_lost: bool = False, keeps_work: bool | None = None) -> None:
        """Kill the process between two steps. `keeps_work` decides whether a write in progress is kept, by
        default at random. If `power_is_lost`, the state may fall back as far as its last checkpoint, but the
        log does not."""
        if self.process is None:
            return
        self.process.kill(
            self._loop, lambda: self._random.random() < 0.5 if keeps_work is None else keeps_work
        )
        self._network.forget(self.id)
        if self.machine is not None:
            self.machine.close()
        self.process = self.raft_node = self.machine = None
        self.is_failure_expected = self.log.fails = False
        if power_is_lost:
            self.state.lose_power(self._random)
            self.on_power_loss()

    async def stop(self) -> None:
        """A graceful stop."""
        raft_node = self.raft_node
        if raft_node is not None and self.process is not None:
            await self._loop.spawn(self.process, raft_node.stop())
            self.crash()

    def wipe(self) -> None:
        """Replace the disks with empty ones. The node must not be running."""
        assert self.process is None, f"{self.id} runs"
        if self.log.hard_state().synced and not self.is_rolled_back:
            self.lost_log = self.log
        self.is_rolled_back = False
        self._use_log(LogDisk())
        self.state = self.subject.new_disk(self.folder, None)
        self.disk_number += 1
        self.joining_file.unlink(missing_ok=True)
        self.joins = self.is_learner = False

    def copy_disks(self) -> DiskCopy:
        """Also while the node runs. Not for the real classroom, whose state is in files."""
        return DiskCopy(self.log.copied(), deepcopy(self.state))

    def roll_back(self, copy: DiskCopy) -> None:
        """Replace the disks with an older copy of them. The node must not be running."""
        self.wipe()
        self._use_log(copy.log.copied())
        self.state = deepcopy(copy.state)
        self.is_rolled_back = True

    def use_folder_of(self, other: SimulatedNode) -> None:
        """As when a machine is set up from the disk of another. The node must not be running."""
        self.wipe()
        self._use_log(other.log.copied())
        self.state = deepcopy(other.state)

    def _use_log(self, log: LogDisk) -> None:
        log.on_append, log.on_restore = self.log.on_append, self.log.on_restore
        self.log = log

    def _move_folder_away(self, process: Process) -> None:
        """What the error about a wrong folder advises."""
        if process is not self.process:
            return
        self.crash()
        lost = self.lost_log
        self.wipe()
        self.lost_log = lost
        self.start()

    @property
    def has_whole_disk(self) -> bool:
        """Whether its disk has everything that it ever acknowledged. A copy does not."""
        return self.log.hard_state().synced and self.log.node_id in ("", self.id) and not self.is_rolled_back

    def fail_next_write(self) -> None:
        self.log.fails = self.is_failure_expected = True

    def calm_down(self) -> None:
        """Cancel all prepared faults."""
        self.log.fails = False
        self.unhang()

    def hang(self) -> None:
        self.speed.is_hung = self.is_failure_expected = True

    def unhang(self) -> None:
        self.speed.is_hung = False
        if self.process is not None:
            self.process.unhang()

    async def _run(self, process: Process) -> None:
        try:
            check_owner(cast(SqliteLogStore, self.log), NodeConfig(self.id, "", self.folder))
        except DataDirError:
            self._loop.after(0.0, self._move_folder_away, process)
            return
        machine = self.subject.open(self.state, self.log)
        raft_node = RaftNode(
            self.config,
            self.log,
            machine,
            SimulatedTransport(self._network, self.id, process),
            snapshot_folder=self.folder,
            random=Random(self._random.getrandbits(64)),
            tick_seconds=TICK_SECONDS,
            compaction=CompactionPolicy(tail_entries=self._tail_entries),
            snapshot_limits=SnapshotLimits(chunk_bytes=self.snapshot_part_bytes),
            wall_clock=self._loop.time,
            evidence_store=self.log if self._keeps_evidence else None,
        )
        self.machine, self.raft_node = machine, raft_node
        self.on_start(self)
        raft_node.failed.add_done_callback(lambda failed: self._failed(process, failed.result()))
        await raft_node.start()
        has_flag = self.joins and not (self.is_learner and self._random.random() < 0.5)
        if self.change_membership is not None and (has_flag or self.joining_file.exists()):
            joining = ClusterJoin(
                self.id,
                f"{self.id}:1",
                raft_node,
                self._ask_to_join,
                self.joining_file,
                is_continued=not has_flag,
            )
            try:
                await joining.run()
            except JoinRefused:
                self.on_join_refused(self)

    async def _ask_to_join(self, request: ChangeMembershipRequest) -> None:
        assert self.change_membership is not None
        await self.change_membership(request)
        self.is_learner = True

    def _failed(self, process: Process, failure: BaseException) -> None:
        """The process would exit and be restarted."""
        if process is not self.process:
            return
        if not (isinstance(failure, StorageFailed) and self.is_failure_expected):
            self.on_failure(self, failure)
        # Not from within one of its own callbacks.
        self._loop.after(0.0, self._exit, process)

    def _exit(self, process: Process) -> None:
        if process is self.process:
            self.crash()

    def _work_seconds(self, func: Callable[..., object]) -> float | None:
        self.on_work(getattr(func, "__name__", ""))
        if self.speed.is_hung:
            return None
        return self.speed.seconds * (0.5 + self._random.expovariate(2.0))
