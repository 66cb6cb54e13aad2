"""Raft proposals per second, without gRPC clients and without a classroom: `python -m bench.proposals`.

Three nodes in one process with durable logs, connected by gRPC on the loopback interface. The callers are
spread over all nodes, so two thirds of the proposals are forwarded to the leader. Prints a line of JSON.
"""

import argparse
import asyncio
import json
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path
from random import Random

import grpc

from bench.cluster import percentile
from protos.raft_pb2_grpc import add_RaftServiceServicer_to_server
from raft import Config, Entry, Index, Membership, RaftError, Snapshot
from raft.runtime.grpc_transport import SERVER_OPTIONS, PeerTransport
from raft.runtime.raft_node import RaftNode
from raft.runtime.secret import ClusterSecret
from raft.runtime.server import RaftServicer
from storage.log.store import SqliteLogStore

NODE_IDS = ("n1", "n2", "n3")
MEMBERSHIP = Membership(NODE_IDS)
SECRET = ClusterSecret("the-secret-of-the-nodes-measured-here")


class EmptyStateMachine:
    """Has no state but the applied index."""

    def __init__(self) -> None:
        self._applied = Snapshot(0, 0, MEMBERSHIP)

    def applied(self) -> Snapshot:
        return self._applied

    def apply(self, entries: Sequence[Entry]) -> list[bytes]:
        self._applied = Snapshot(entries[-1].index, entries[-1].term, MEMBERSHIP)
        return [b""] * len(entries)

    def checkpoint(self) -> Index:
        return self._applied.index

    def write_snapshot(self, path: Path) -> Snapshot:
        applied = self._applied
        path.write_text(f"{applied.index} {applied.term}")
        return applied

    def read_snapshot(self, path: Path) -> Snapshot:
        index, term = map(int, path.read_text().split())
        return Snapshot(index, term, MEMBERSHIP)

    def install(self, path: Path) -> None:
        self._applied = self.read_snapshot(path)
        path.unlink()

    def close(self) -> None:
        pass


async def measure(folder: Path, seconds: float, clients: int, size: int) -> dict[str, float]:
    """`clients` callers propose `size` bytes each, one proposal at a time."""
    servers = {node_id: grpc.aio.server(options=SERVER_OPTIONS) for node_id in NODE_IDS}
    addresses = {
        node_id: f"127.0.0.1:{server.add_insecure_port('127.0.0.1:0')}" for node_id, server in servers.items()
    }
    stores = {node_id: SqliteLogStore.create(folder / f"{node_id}.db", MEMBERSHIP) for node_id in NODE_IDS}
    raft_nodes = []
    for node_id, server in servers.items():
        transport = PeerTransport(node_id, addresses, SECRET)
        add_RaftServiceServicer_to_server(RaftServicer(transport), server)
        raft_nodes.append(
            RaftNode(
                Config(node_id),
                stores[node_id],
                EmptyStateMachine(),
                transport,
                snapshot_folder=folder / node_id,
                random=Random(node_id),
            )
        )
        await server.start()
        await raft_nodes[-1].start()
    await raft_nodes[0].read_index(30)  # wait for a leader

    latencies: list[float] = []
    failures = 0
    data = bytes(size)
    end = time.perf_counter() + seconds

    async def client(raft_node: RaftNode) -> None:
        nonlocal failures
        while (start := time.perf_counter()) < end:
            try:
                await raft_node.propose(data, 5)
                latencies.append(time.perf_counter() - start)
            except RaftError:
                failures += 1

    start = time.perf_counter()
    await asyncio.gather(*(client(raft_nodes[number % len(raft_nodes)]) for number in range(clients)))
    took = time.perf_counter() - start
    for raft_node in raft_nodes:
        await raft_node.stop()
    for server in servers.values():
        await server.stop(None)
    for store in stores.values():
        store.close()
    return {
        "clients": clients,
        "bytes": size,
        "proposals_per_second": round(len(latencies) / took, 1),
        "p50_ms": round(1000 * percentile(latencies, 50), 2),
        "p99_ms": round(1000 * percentile(latencies, 99), 2),
        "failures": failures,
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0] if __doc__ else None)
    parser.add_argument("--seconds", type=float, default=5.0)
    parser.add_argument("--clients", type=int, default=64)
    parser.add_argument("--bytes", type=int, default=200)
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        print(
            json.dumps(
                asyncio.run(measure(Path(folder), arguments.seconds, arguments.clients, arguments.bytes))
            )
        )


if __name__ == "__main__":
    main()
