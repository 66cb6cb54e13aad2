"""What clients notice while nodes fail, restart or join. Prints a table and a line of JSON.

python -m bench.availability failover [--tries 20]     from kill -9 of the leader to the next write
python -m bench.availability restarts [--rounds 3]     all nodes are restarted, one after another
python -m bench.availability join [--entries 200000] [--megabytes 500]
                                                       a node with an empty disk joins a full cluster
"""

import argparse
import asyncio
import json
import shutil
import tempfile
import time
from collections import Counter
from collections.abc import Sequence
from pathlib import Path

from bench.cluster import Writers, announce, connect, percentile, running_cluster
from bench.history import TOKEN, write_state
from bench.prepared_state import install_state
from lms_cluster.dev_cluster.cluster import LocalCluster, add_node, restart_all
from storage.files import FILES_FOLDER

SECONDS_BEFORE = 10.0
"""How long writes are measured before the disturbance."""
FOLLOW_SECONDS = 30.0


async def failover(tries: int) -> dict[str, float]:
    seconds: list[float] = []
    async with running_cluster() as (cluster, token):
        client = connect(cluster)
        for number in range(1, tries + 1):
            await announce(client, token)
            leader = await asyncio.to_thread(cluster.wait_for_leader)
            process = cluster.node(leader)
            await asyncio.to_thread(process.kill)
            start = time.perf_counter()
            await announce(client, token)
            seconds.append(time.perf_counter() - start)
            print(f"try {number:2}: {leader} killed, next write after {seconds[-1]:.2f} s", flush=True)
            process.start()
            await asyncio.to_thread(cluster.wait_ready, [process], [cluster.address(leader)])
            await _until_following(cluster, leader)
        await client.close()
    return {"tries": tries, "p50_s": percentile(seconds, 50), "max_s": max(seconds), "min_s": min(seconds)}


async def _until_following(cluster: LocalCluster, node_id: str) -> None:
    """A node that has just started does not vote before it has heard from a leader, or two seconds have
    passed. Until then, a kill would be the second failure at once."""
    async with asyncio.timeout(FOLLOW_SECONDS):
        while not ((status := await asyncio.to_thread(cluster.status, node_id)) and status.leader_id):  # noqa: ASYNC110
            await asyncio.sleep(0.05)


async def restarts(rounds: int) -> dict[str, float]:
    async with running_cluster() as (cluster, token):
        writers = Writers([connect(cluster) for _ in range(8)], token)
        before = await writers.measure(SECONDS_BEFORE)
        elections: Counter[str] = Counter()
        start = time.perf_counter()
        for _ in range(rounds):
            await asyncio.to_thread(restart_all, cluster)
            elections += await asyncio.to_thread(_elections, cluster)
        took = time.perf_counter() - start
        during = writers.latencies_ms
        await writers.stop()
    return {
        "rounds": rounds,
        "seconds_a_round": round(took / rounds, 1),
        "failed_writes": writers.failures,
        "elections_by_timeout": elections["timeout"],
        "elections_by_transfer": elections["transfer"],
        **_compare(before, during),
    }


def _elections(cluster: LocalCluster) -> Counter[str]:
    """Elections by cause, since each node started."""
    views = [cluster.status(node_id) for node_id in cluster.nodes]
    return sum((Counter(dict(view.elections)) for view in views if view), Counter())


async def join(cluster: LocalCluster) -> dict[str, float]:
    """`cluster` has the history of bench.history."""
    writers = Writers([connect(cluster, node_id) for node_id in cluster.nodes for _ in range(2)], TOKEN)
    before = await writers.measure(SECONDS_BEFORE)
    start = time.perf_counter()
    await asyncio.to_thread(add_node, cluster)
    took = time.perf_counter() - start
    during = writers.latencies_ms
    await writers.stop()
    return {
        "join_s": round(took, 1),
        "writes_per_s_before": round(len(before) / SECONDS_BEFORE, 1),
        "writes_per_s_during": round(len(during) / took, 1),
        "failed_writes": writers.failures,
        **_compare(before, during),
    }


def _full_cluster(folder: Path, entries: int, file_bytes: int) -> LocalCluster:
    """Three stopped nodes with the same long history."""
    start = time.perf_counter()
    state = folder / "state.backup"
    write_state(state, entries, file_bytes)
    cluster = LocalCluster.create(folder / "cluster", 3, submissions_per_hour=1_000_000)
    install_state(cluster.config, state)
    size = state.stat().st_size + file_bytes
    state.unlink()
    shutil.rmtree(folder / FILES_FOLDER, ignore_errors=True)
    print(f"created {entries} entries, {size >> 20} MiB, in {time.perf_counter() - start:.0f} s", flush=True)
    return cluster


def _compare(before: Sequence[float], during: Sequence[float]) -> dict[str, float]:
    return {
        "p50_ms_before": round(percentile(before, 50), 1),
        "p50_ms_during": round(percentile(during, 50), 1),
        "p99_ms_before": round(percentile(before, 99), 1),
        "p99_ms_during": round(percentile(during, 99), 1),
        "max_ms_during": round(max(during, default=0.0), 1),
    }


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    measurements = parser.add_subparsers(dest="measurement", required=True)
    measurements.add_parser("failover").add_argument("--tries", type=int, default=20)
    measurements.add_parser("restarts").add_argument("--rounds", type=int, default=3)
    joining = measurements.add_parser("join")
    joining.add_argument("--entries", type=int, default=200_000)
    joining.add_argument("--megabytes", type=int, default=500)
    arguments = parser.parse_args()
    match arguments.measurement:
        case "failover":
            figures = asyncio.run(failover(arguments.tries))
        case "restarts":
            figures = asyncio.run(restarts(arguments.rounds))
        case _:
            with tempfile.TemporaryDirectory() as folder:
                cluster = _full_cluster(Path(folder), arguments.entries, arguments.megabytes << 20)
                try:
                    cluster.start(with_tutor=False)
                    figures = asyncio.run(join(cluster))
                finally:
                    LocalCluster.open(cluster.folder).stop()
    for name, figure in figures.items():
        print(f"{name:22}{figure:>10.2f}")
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
