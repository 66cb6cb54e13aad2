"""Writes per second through gRPC, compared with a server that only echoes: `python -m bench.writes [--seconds
5]`.

One client process calls both, with 1, 32 and 128 concurrent calls. Prints the rates, the work for each call
(CPU time, Raft messages sent, commits, wake-ups of threads), and a line of JSON. Only on Linux.
"""

import argparse
import asyncio
import json
import subprocess
import sys
import time
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import NamedTuple

import grpc

from bench.cluster import COUNTERS, announce, connect, percentile, running_cluster, work_done

CONCURRENCY = (1, 32, 128)
ECHO_METHOD = "/bench.Echo/Say"
Call = Callable[[], Awaitable[object]]


class Rate(NamedTuple):
    per_second: float
    p50_ms: float
    p99_ms: float
    calls: int


async def rate(calls: list[Call], seconds: float) -> Rate:
    """Repeat all calls concurrently. The time until the last one has ended counts."""
    latencies_ms: list[float] = []
    began = time.perf_counter()
    until = began + seconds

    async def repeat(call: Call) -> None:
        while (start := time.perf_counter()) < until:
            await call()
            latencies_ms.append((time.perf_counter() - start) * 1000)

    await asyncio.gather(*(repeat(call) for call in calls))
    count, elapsed = len(latencies_ms), time.perf_counter() - began
    return Rate(count / elapsed, percentile(latencies_ms, 50), percentile(latencies_ms, 99), count)


async def serve_echo() -> None:
    """Print the port, then serve until the process is killed."""

    async def echo(request: bytes, _: grpc.aio.ServicerContext[bytes, bytes]) -> bytes:
        return request

    server = grpc.aio.server()
    handler: grpc.RpcMethodHandler[bytes, bytes] = grpc.unary_unary_rpc_method_handler(echo)
    server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("bench.Echo", {"Say": handler})])
    print(server.add_insecure_port("127.0.0.1:0"), flush=True)
    await server.start()
    await server.wait_for_termination()


@contextmanager
def echo_server() -> Iterator[tuple[str, int]]:
    """The address and the pid of an echo server in a process of its own."""
    command = [sys.executable, "-m", "bench.writes", "--echo"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout is not None
        try:
            yield f"127.0.0.1:{process.stdout.readline().strip()}", process.pid
        finally:
            process.kill()


async def measure(seconds: float) -> dict[str, dict[str, float]]:
    figures: dict[str, dict[str, float]] = {}

    async def row(
        name: str, call: Call, concurrency: int, work: Callable[[], dict[str, float]] = dict
    ) -> None:
        await rate([call] * concurrency, 1.0)
        before = await asyncio.to_thread(work)
        per_second, p50, p99, count = await rate([call] * concurrency, seconds)
        after = await asyncio.to_thread(work)
        per_call = {name: (after[name] - before[name]) / count for name in before}
        figures[f"{name} x{concurrency}"] = {
            "per_second": per_second,
            "p50_ms": p50,
            "p99_ms": p99,
            **per_call,
        }
        print(f"{name:28}{concurrency:>10}{per_second:>10.0f}{p50:>9.2f}{p99:>9.2f}", flush=True)

    print(f"{'call':28}{'concurrent':>10}{'per s':>10}{'p50 ms':>9}{'p99 ms':>9}")
    with echo_server() as (address, _):
        async with grpc.aio.insecure_channel(address) as channel:
            say: grpc.aio.UnaryUnaryMultiCallable[bytes, bytes] = channel.unary_unary(ECHO_METHOD)
            for concurrency in CONCURRENCY:
                await row("echo", lambda: say(b"x" * 100), concurrency)
    async with running_cluster() as (cluster, token):
        leader = cluster.wait_for_leader()
        follower = next(node_id for node_id in cluster.nodes if node_id != leader)
        work = partial(work_done, cluster, leader)
        for name, node_id in (("leader", leader), ("follower", follower)):
            client = connect(cluster, node_id)
            for concurrency in CONCURRENCY:
                await row(f"post through the {name}", lambda: announce(client, token), concurrency, work)  # noqa: B023
                await row(f"get through the {name}", client.as_user(token).account, concurrency, work)
            await client.close()
    return figures


def print_work(figures: dict[str, dict[str, float]]) -> None:
    columns = ("cpu_ms", *COUNTERS, "wakeups")
    print(
        f"\n{'for each call: leader / follower':34}{'client cpu_ms':>14}"
        + "".join(f"{each:>16}" for each in columns)
    )
    for name, row in figures.items():
        if "client_cpu_ms" in row:
            cells = (f"{row[f'leader_{each}']:.2f} / {row[f'follower_{each}']:.2f}" for each in columns)
            print(f"{name:34}{row['client_cpu_ms']:>14.2f}" + "".join(f"{cell:>16}" for cell in cells))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=5.0)
    parser.add_argument("--echo", action="store_true", help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if arguments.echo:
        asyncio.run(serve_echo())
    figures = asyncio.run(measure(arguments.seconds))
    print_work(figures)
    for concurrency in CONCURRENCY:
        echo = figures[f"echo x{concurrency}"]["per_second"]
        post = figures[f"post through the leader x{concurrency}"]["per_second"]
        print(f"{concurrency} concurrent: a post takes as long as {echo / post:.1f} echoes")
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
