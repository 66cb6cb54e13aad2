"""A log store that fails, and an endpoint that refuses calls."""

import threading
from collections.abc import AsyncGenerator, AsyncIterator, Sequence

import grpc

from protos.raft_pb2_grpc import add_RaftServiceServicer_to_server
from raft import UNKNOWN_CLUSTER, ClusterId, Entry, HardState, LogStore, StorageFailed
from raft.core.messages import Message
from raft.runtime.grpc_transport import SERVER_OPTIONS, PeerTransport
from raft.runtime.server import RaftServicer
from raft.runtime.transport import SnapshotAnswer, SnapshotPart, StreamRefused
from tests.raft.runtime.cluster import SECRET, RunningNode


class FaultyStore:
    """A log whose disk can be made to fail or hang."""

    def __init__(self, store: LogStore) -> None:
        self._store = store
        self.hard_state = store.hard_state
        self.base = store.base
        self.last_index = store.last_index
        self.term = store.term
        self.entries = store.entries
        self.membership_entries = store.membership_entries
        self.compact = store.compact
        self.restore = store.restore
        self.is_broken = False
        self.is_free = threading.Event()
        self.is_free.set()

    def append(self, hard_state: HardState | None, entries: Sequence[Entry]) -> None:
        self.is_free.wait(60)
        if self.is_broken:
            raise StorageFailed("the disk is gone")
        self._store.append(hard_state, entries)

    def close(self) -> None:
        self._store.close()


def disk(node: RunningNode) -> FaultyStore:
    assert isinstance(node.store, FaultyStore)
    return node.store


async def refuse(parts: AsyncIterator[SnapshotPart]) -> AsyncGenerator[SnapshotAnswer]:
    await anext(parts)  # as a node does: gRPC loses a status that arrives while the client writes
    raise StreamRefused("no snapshots here")
    yield


class Endpoint:
    """A transport with its server, which records the received messages."""

    def __init__(self, node_id: str, port: int = 0) -> None:
        self.node_id = node_id
        self.received: list[Message] = []
        self.saved: list[ClusterId] = []
        self.server = grpc.aio.server(options=SERVER_OPTIONS)
        self.port = self.server.add_insecure_port(f"127.0.0.1:{port}")
        self.transport = PeerTransport(node_id, {}, SECRET)

    async def start(self, cluster_id: ClusterId = UNKNOWN_CLUSTER, /, **peers: Endpoint) -> None:
        addresses = {node_id: f"127.0.0.1:{peer.port}" for node_id, peer in peers.items()}
        self.transport = PeerTransport(self.node_id, addresses, SECRET, cluster_id, self.saved.append)
        add_RaftServiceServicer_to_server(RaftServicer(self.transport), self.server)
        await self.server.start()
        self.transport.start(self.received.append, refuse)
        self.transport.set_peers(dict.fromkeys(addresses, ""))

    async def stop(self) -> None:
        await self.transport.close()
        await self.server.stop(None)
