"""Real nodes in one process, with gRPC on loopback, files, and a simple state machine."""

import asyncio
import pickle
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from pathlib import Path
from random import Random
from unittest.mock import patch

import grpc
from prometheus_client import CollectorRegistry

from lms_cluster.dev_cluster.process import free_ports
from protos.raft_pb2_grpc import add_RaftServiceServicer_to_server
from raft import (
    Config,
    Entry,
    EntryKind,
    Index,
    LogStore,
    Membership,
    NodeId,
    RaftError,
    Role,
    Snapshot,
    SnapshotDamaged,
)
from raft.runtime.compaction import CompactionPolicy
from raft.runtime.grpc_transport import SERVER_OPTIONS, PeerTransport
from raft.runtime.metrics import Metrics
from raft.runtime.raft_node import Applied, RaftNode
from raft.runtime.secret import ClusterSecret
from raft.runtime.server import RaftServicer
from raft.runtime.transport import SnapshotLimits
from storage.log.store import SqliteLogStore
from tests.raft.runtime.fair_clock import fair_clock
from tests.waiting import eventually

CALL_SECONDS = 5.0
TICK_SECONDS = 0.02
SECRET = ClusterSecret("the-secret-of-the-nodes-in-the-tests")


@dataclass(frozen=True, slots=True)
class Options:
    tick_seconds: float = TICK_SECONDS
    compaction: CompactionPolicy = field(default_factory=CompactionPolicy)
    snapshot_limits: SnapshotLimits = field(default_factory=SnapshotLimits)


class WallClock:
    """A time of day that tests can change."""

    def __init__(self) -> None:
        self.set_ahead = 0.0
        self._loop = asyncio.get_running_loop()
        self._offset = time.time() - self._loop.time()

    def __call__(self) -> float:
        return self._loop.time() + self._offset + self.set_ahead


class Memory:
    """A state machine that stores all commands. Its response is their number. `path` contains the state of
    the last checkpoint, which is also the format of snapshots."""

    def __init__(self, path: Path, founders: Membership) -> None:
        self._path = path
        self.commands: list[bytes] = []
        self._applied = Snapshot(0, 0, founders)
        self.is_damaged = False
        """Report every snapshot as damaged."""
        if path.exists():
            self._load(path)

    def applied(self) -> Snapshot:
        return self._applied

    def apply(self, entries: Sequence[Entry]) -> list[bytes]:
        responses = []
        for entry in entries:
            assert entry.index == self._applied.index + 1
            membership = self._applied.membership
            if entry.kind is EntryKind.MEMBERSHIP:
                membership = Membership.decode(entry.data)
            self._applied = Snapshot(entry.index, entry.term, membership)
            if entry.kind is EntryKind.COMMAND:
                self.commands.append(entry.data)
            responses.append(b"%d" % len(self.commands) if entry.kind is EntryKind.COMMAND else b"")
        return responses

    def checkpoint(self) -> Index:
        beside = self._path.with_suffix(".new")
        written = self.write_snapshot(beside)
        beside.replace(self._path)
        return written.index

    def write_snapshot(self, path: Path) -> Snapshot:
        applied = self._applied
        count = len(self.commands)
        while applied is not self._applied:  # another thread applies
            applied, count = self._applied, len(self.commands)
        path.write_bytes(pickle.dumps((applied, self.commands[:count])))
        return applied

    def read_snapshot(self, path: Path) -> Snapshot:
        if self.is_damaged:
            raise SnapshotDamaged("as the test wants it")
        applied, _ = pickle.loads(path.read_bytes())
        assert isinstance(applied, Snapshot)
        return applied

    def install(self, path: Path) -> None:
        path.replace(self._path)
        self._load(self._path)

    def close(self) -> None:
        pass

    def _load(self, path: Path) -> None:
        self._applied, self.commands = pickle.loads(path.read_bytes())


class RunningNode:
    """One node with its gRPC server."""

    def __init__(
        self,
        node_id: NodeId,
        addresses: dict[NodeId, str],
        server: grpc.aio.Server,
        folder: Path,
        store: LogStore,
        options: Options,
    ) -> None:
        self.node_id = node_id
        self.memory = Memory(folder / "state", store.base().membership)
        self.store = store
        self.registry = CollectorRegistry()
        self.wall_clock = WallClock()
        self.snapshot_folder = folder / "snapshots"
        self._server = server
        self.transport = PeerTransport(node_id, addresses, SECRET)
        add_RaftServiceServicer_to_server(RaftServicer(self.transport), server)
        self.raft_node = RaftNode(
            Config(node_id),
            store,
            self.memory,
            self.transport,
            snapshot_folder=self.snapshot_folder,
            random=Random(node_id),
            tick_seconds=options.tick_seconds,
            compaction=options.compaction,
            snapshot_limits=options.snapshot_limits,
            metrics=Metrics(self.registry),
            wall_clock=self.wall_clock,
        )
        self.transport.on_disconnected = self.raft_node.peer_disconnected

    async def start(self) -> None:
        await self._server.start()
        await self.raft_node.start()

    async def stop(self) -> None:
        await self.raft_node.stop()
        await self._server.stop(None)
        self.store.close()

    def metric(self, name: str, **labels: str) -> float:
        return self.registry.get_sample_value(name, labels) or 0.0

    def leads(self) -> bool:
        return self.raft_node.status().role is Role.LEADER

    async def propose(self, data: bytes) -> Applied:
        return await self.raft_node.propose(data, CALL_SECONDS)


class Cluster:
    """`async with Cluster(folder)` runs the nodes n1, n2… until the block ends."""

    def __init__(self, folder: Path, size: int = 3, options: Options = Options()) -> None:
        self._folder = folder
        self._options = options
        self._clock = ExitStack()
        self._stalled_seconds = 0.0
        self._servers: dict[NodeId, grpc.aio.Server] = {}
        self.addresses: dict[NodeId, str] = {}
        self.nodes: dict[NodeId, RunningNode] = {}
        self.node_ids = [f"n{number}" for number in range(1, size + 1)]
        for node_id in self.node_ids:
            self.folder(node_id).mkdir(parents=True)
            SqliteLogStore.create(self.log_path(node_id), Membership(tuple(self.node_ids))).close()

    def folder(self, node_id: NodeId) -> Path:
        return self._folder / node_id

    def log_path(self, node_id: NodeId) -> Path:
        return self.folder(node_id) / "raft.db"

    async def __aenter__(self) -> Cluster:
        self._clock.enter_context(fair_clock())
        loop = asyncio.get_running_loop()
        now = loop.time
        self._clock.enter_context(patch.object(loop, "time", lambda: now() + self._stalled_seconds))
        for node_id in self.node_ids:
            self.reserve(node_id)
        for node_id in self.node_ids:
            await self.start(node_id)
        return self

    async def __aexit__(self, *_: object) -> None:
        with self._clock:
            for node_id in list(self.nodes):
                await self.kill(node_id)

    def reserve(self, node_id: NodeId) -> str:
        """Choose an address for `node_id`."""
        self._servers[node_id] = grpc.aio.server(options=SERVER_OPTIONS)
        (port,) = free_ports(1)
        self.addresses[node_id] = f"127.0.0.1:{port}"
        self._servers[node_id].add_insecure_port(self.addresses[node_id])
        return self.addresses[node_id]

    async def join(self, node_id: NodeId) -> None:
        """Start a new node that is not a member yet."""
        self.reserve(node_id)
        self.folder(node_id).mkdir()
        await self.start(node_id)

    async def start(
        self, node_id: NodeId, wrap: Callable[[LogStore], LogStore] = lambda store: store
    ) -> None:
        """Start the node, or restart it with the same address and files. `wrap` may wrap the store to inject
        faults."""
        server = self._servers.pop(node_id, None)
        if server is None:
            server = grpc.aio.server(options=SERVER_OPTIONS)
            server.add_insecure_port(self.addresses[node_id])
        store = wrap(SqliteLogStore(self.log_path(node_id)))
        node = RunningNode(node_id, self.addresses, server, self.folder(node_id), store, self._options)
        await node.start()
        self.nodes[node_id] = node

    async def kill(self, node_id: NodeId) -> None:
        await self.nodes.pop(node_id).stop()

    async def leader(self) -> RunningNode:
        """The leader of the latest term, once all running nodes follow it."""

        def agreed() -> RunningNode | None:
            statuses = [node.raft_node.status() for node in self.nodes.values()]
            leaders = {status.leader_id for status in statuses}
            terms = {status.term for status in statuses}
            if len(leaders) > 1 or len(terms) > 1:
                return None
            return next((node for node in self.nodes.values() if node.leads()), None)

        return await eventually(agreed)

    async def propose_anywhere(self, data: bytes) -> Applied:
        """Retry on any node until the command is acknowledged. It may be applied more than once."""

        async def acknowledged() -> Applied | None:
            for node in list(self.nodes.values()):
                with suppress(RaftError):
                    return await node.raft_node.propose(data, 1.0)
            return None

        return await eventually(acknowledged)

    def stall(self, seconds: float) -> None:
        """Moves the event loop's clock, as if the loop had been blocked for this time."""
        self._stalled_seconds += seconds
