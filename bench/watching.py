"""What it costs a cluster that somebody watches it: `python -m bench.watching [--pairs 40]`.

Clients write through the leader all the time. The streams of the live view are open in every second turn. The
turns are short, so that other programs on the machine disturb both kinds alike.
"""

import argparse
import asyncio
from collections import defaultdict
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress

import grpc

from bench.cluster import announce, connect, running_cluster, work_done
from bench.writes import rate
from lms_cluster.config import read_secret
from lms_cluster.dev_cluster.cluster import LocalCluster
from protos.lms_pb2 import WatchRaftRequest
from protos.lms_pb2_grpc import AdminServiceStub

CALLERS = 32
SECONDS = 1.5
"""Of a turn."""
Total = defaultdict[str, float]


@asynccontextmanager
async def watched(cluster: LocalCluster) -> AsyncIterator[None]:
    metadata = read_secret(cluster.config.secret_file).metadata

    async def read(address: str) -> None:
        async with grpc.aio.insecure_channel(address) as channel:
            async for _ in AdminServiceStub(channel).WatchRaft(WatchRaftRequest(), metadata=metadata):
                pass

    tasks = [asyncio.create_task(read(address)) for address in cluster.config.addresses.values()]
    try:
        yield
    finally:
        for task in tasks:
            task.cancel()
            with suppress(asyncio.CancelledError):
                await task


async def measure(pairs: int) -> None:
    totals: dict[bool, Total] = {False: defaultdict(float), True: defaultdict(float)}
    async with running_cluster() as (cluster, token):
        leader = cluster.wait_for_leader()
        client = connect(cluster, leader)

        async def turn(total: Total) -> None:
            before = work_done(cluster, leader)
            done = await rate([lambda: announce(client, token)] * CALLERS, SECONDS)
            total["writes"] += done.calls
            for name, value in work_done(cluster, leader).items():
                total[name] += value - before[name]

        await turn(defaultdict(float))
        for _ in range(pairs):
            await turn(totals[False])
            async with watched(cluster):
                await turn(totals[True])
        await client.close()
    for is_watched, total in totals.items():
        name = "watched" if is_watched else "unwatched"
        per_write = {who: total[f"{who}_cpu_ms"] / total["writes"] for who in ("leader", "follower")}
        print(
            f"{name:10}{total['writes'] / pairs / SECONDS:6.0f} writes/s; CPU time for a write: "
            f"leader {per_write['leader']:.3f} ms, follower {per_write['follower']:.3f} ms"
        )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--pairs", type=int, default=40, help="of turns")
    asyncio.run(measure(parser.parse_args().pairs))


if __name__ == "__main__":
    main()
