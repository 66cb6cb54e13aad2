"""Adds the real code for files to simulated nodes, with faults of their folders. A node's own copies are
checked at each start and each snapshot, and a repair is a violation: no fault here may make one necessary."""

import asyncio
import errno
import time
from collections.abc import Callable, Coroutine, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from random import Random
from typing import Any, Final
from unittest.mock import patch
from zoneinfo import ZoneInfo

from lms_cluster.api.files import FileTransfers
from lms_cluster.api.student_files import StudentFiles
from lms_cluster.config import ClusterConfig
from lms_cluster.errors import LmsError, lms_error
from lms_cluster.node.contents import Contents, Fetched
from lms_cluster.node.file_upkeep import FileUpkeep
from lms_cluster.node.health import Alarm, Alarms, DiskMonitor
from lms_cluster.node.replication import Proposer, Reader
from lms_cluster.node.turns import Turns
from protos.lms_pb2 import ReadChunksRequest, ReadChunksResponse
from raft import Membership, NodeId, StorageFailed
from storage.files import FILES_FOLDER
from tests.simulation.classroom import ClassroomMachine
from tests.simulation.cluster import Cluster
from tests.simulation.node import SimulatedNode
from tests.simulation.process import Process
from tests.storage.faults.forgetful_disk import ForgetfulDisk
from tests.storage.faults.own_copies import lost_chunks

IN_A_WRITE: Final = "power lost while a chunk is written"
BEFORE_ROW: Final = "power lost between a chunk and its row"
AFTER_DELETION: Final = "power lost after a deletion"
FULL: Final = "disk full"
FETCHED: Final = "chunks fetched for a snapshot"
POWER_LOSSES: Final = {IN_A_WRITE: 0.005, BEFORE_ROW: 0.04, AFTER_DELETION: 0.5}
"""The probability at each such moment."""
CALL_SECONDS: Final = 3.0
SNAPSHOT_PART_BYTES: Final = 128 * 1024
ZONE: Final = ZoneInfo("UTC")


@dataclass(frozen=True, slots=True)
class Services:
    """Of one run of a node."""

    machine: ClassroomMachine
    proposer: Proposer
    reader: Reader
    transfers: FileTransfers


async def _read_in_simulated_thread[T](reader: Reader, view: Callable[[], T]) -> T:
    """A real node's loop waits for its thread. A simulated thread runs only when the loop goes on."""
    return await asyncio.get_running_loop().run_in_executor(reader._threads, reader.read_now, view)


class FileNodes:
    """Create it before the nodes start."""

    def __init__(self, cluster: Cluster, folder: Path) -> None:
        self.services: dict[NodeId, Services] = {}
        self._cluster = cluster
        self._folder = folder
        self._random = Random(f"{cluster.seed} files")
        self._disk = ForgetfulDisk(folder / "syncs")
        self._full: set[NodeId] = set()
        self._is_calm = False
        for node in cluster.nodes.values():
            node.snapshot_part_bytes = SNAPSHOT_PART_BYTES
            node.on_start = partial(self._start, node.on_start)
            node.on_power_loss = partial(self._disk.lose_power, node.folder)

    @contextmanager
    def mounted(self) -> Iterator[None]:
        with (
            self._disk.mounted(self._on_step, lambda path: self._node_at(path).id in self._full),
            patch("storage.chunk_folder.SYNCS_AT_ONCE", 1),
            patch("lms_cluster.node.replication.random", self._random),
            patch.object(Reader, "read", _read_in_simulated_thread),
        ):
            yield

    def step(self) -> None:
        """Fills a disk, or frees one."""
        for name in self._cluster.nodes:
            if self._random.random() < (0.2 if name in self._full else 0.015):
                self._full ^= {name}

    def calm_down(self) -> None:
        self._is_calm = True
        self._full.clear()

    async def call[T](self, node: SimulatedNode, work: Callable[[Services], Coroutine[Any, Any, T]]) -> T:
        """Runs `work` in the node's process. Raises LmsError."""
        if node.process is not None and node.is_running:
            task = self._cluster.loop.spawn(node.process, work(self.services[node.id]))
            process, end = node.process, self._cluster.loop.now + 2 * CALL_SECONDS
            while not (task.done() or process.is_dead) and self._cluster.loop.now < end:
                await asyncio.wait([task], timeout=0.1)
            if task.done() and not isinstance(task.exception(), StorageFailed):
                return task.result()
        raise lms_error("OUTCOME_UNKNOWN")

    def check_copies(self, node: SimulatedNode, when: str) -> None:
        if lost := lost_chunks(self.services[node.id].machine):
            self._cluster.checkers.violate(f"{when}, {node.id} has rows without their chunks: {sorted(lost)}")

    def _start(self, earlier: Callable[[SimulatedNode], None], node: SimulatedNode) -> None:
        earlier(node)
        machine, raft_node = node.machine, node.raft_node
        assert isinstance(machine, ClassroomMachine) and raft_node is not None

        def on_alarm(_: str, what: str) -> None:
            if alarms.is_active(Alarm.FILES_REPAIRED) or alarms.is_active(Alarm.FILES_DAMAGED):
                self._cluster.checkers.violate(f"{node.id}: {what}")

        alarms = Alarms(on_alarm)
        contents = Contents(machine, alarms, partial(self._fetch, node))
        raft_node.complete_snapshot(contents.complete_snapshot)
        disk = DiskMonitor(node.folder, raft_node, alarms)
        proposer, reader = Proposer(raft_node, disk), Reader(raft_node, machine, time.time, ZONE, contents)
        config = ClusterConfig("Simulation", ZONE, (), self._folder / "secret", ())
        transfers = FileTransfers(proposer, reader, StudentFiles(reader), config)
        self.services[node.id] = Services(machine, proposer, reader, transfers)
        turns = Turns(node.id, dict, lambda address: asyncio.sleep(0))
        for work in disk.run(), self._tidy(FileUpkeep(machine, reader, alarms, turns, lambda: disk.free)):
            asyncio.create_task(work).add_done_callback(asyncio.Task.result)
        machine.on_installed = partial(self.check_copies, node, "after a snapshot")
        self.check_copies(node, "at its start")

    async def _tidy(self, upkeep: FileUpkeep) -> None:
        """Far more often than a real node."""
        files = upkeep.classroom.files.path
        while True:
            await asyncio.sleep(self._random.uniform(0.1, 2.0))
            before = list(files.glob("*/*"))
            with suppress(OSError, StorageFailed):
                await upkeep.delete_unneeded()
                if not all(map(Path.exists, before)):
                    self._risk_power(self._node_at(files), AFTER_DELETION)

    async def _fetch(self, node: SimulatedNode, keys: Sequence[bytes], members: Membership) -> Fetched:
        """The network of `PeerChunks`."""
        fetched, cluster = Fetched(), self._cluster

        async def serve(peer: Services) -> list[ReadChunksResponse]:
            request = ReadChunksRequest(sha256=keys, own_copies_only=True)
            return [response async for response in peer.reader.contents.serve(request)]

        for peer in cluster.running():
            is_cut = cluster.network.cuts & {(node.id, peer.id), (peer.id, node.id)}
            if peer is node or peer.id not in members.members or is_cut or len(fetched.chunks) == len(keys):
                continue
            await asyncio.sleep(self._random.uniform(0.0, 0.3))
            with suppress(LmsError):
                for key, response in zip(keys, await self.call(peer, serve), strict=True):
                    if response.data:
                        fetched.chunks[key] = response.data
                    elif not response.unknown:
                        cluster.checkers.violate(f"{peer.id} cannot read its chunk {key.hex()}")
        cluster.fault(FETCHED if len(fetched.chunks) == len(keys) else "chunks of a snapshot not found")
        return fetched

    def _on_step(self, path: Path) -> None:
        node = self._node_at(path)
        if node.id in self._full and path.is_file():
            node.is_failure_expected = True
            self._cluster.fault(FULL, node.id)
        self._risk_power(node, BEFORE_ROW if path.name == FILES_FOLDER else IN_A_WRITE)

    def _risk_power(self, node: SimulatedNode, kind: str) -> None:
        """Raises OSError, which is the only way to end a simulated thread halfway."""

        def crash(process: Process | None) -> None:
            if node.process is process:
                node.crash(power_is_lost=True, keeps_work=False)

        if not self._is_calm and self._random.random() < POWER_LOSSES[kind]:
            node.is_failure_expected = True
            self._cluster.fault(kind, node.id)
            self._cluster.loop.after(0.0, crash, node.process)
            raise OSError(errno.EIO, kind)

    def _node_at(self, path: Path) -> SimulatedNode:
        return self._cluster.nodes[path.relative_to(self._folder).parts[0]]
