"""Homeroom compared with etcd: `python -m bench.peers [--etcd PATH]`. etcd must be installed.

Three nodes of each run on this machine at the same time, with etcd's default settings. One client process
calls their leaders in short turns, with 1, 32 and 128 concurrent calls: writes of about 100 bytes and
linearizable reads. Then the leaders are killed.

Two other servers show what is possible with gRPC in Python: one only echoes, one replicates bytes to the
files of three processes, and asks its followers before a read (`bench.floor`).

Prints calls per second, latency, and the CPU time for each call of the client and of all servers, as medians
of the turns. The machine's speed changes within seconds, so each ratio is taken within one round of turns,
and printed with its spread over the rounds. The last line is JSON.
"""

import argparse
import asyncio
import json
import shutil
import time
import uuid
from statistics import median, quantiles

import grpc

from bench.availability import failover
from bench.cluster import announce, connect, cpu_seconds, percentile, running_cluster
from bench.etcd import EtcdClient, EtcdCluster, running_etcd
from bench.floor import READ_METHOD, WRITE_METHOD, Method, floor_servers
from bench.writes import CONCURRENCY, ECHO_METHOD, Call, echo_server, rate

WARM_UP_SECONDS = 0.5
REST_SECONDS = 0.1
"""After each turn: followers apply the last writes, which must not slow the next turn."""
VALUE = b"The lab is at ten.".ljust(100)
KEY = b"announcement"
"""Its value is read."""
COMPARED = (
    ("post", "floor write"),
    ("get", "floor read"),
    ("post", "etcd put"),
    ("floor write", "etcd put"),
    ("get", "etcd range"),
    ("floor read", "etcd range"),
    ("echo", "etcd range"),
)


Figures = dict[str, float]
Turns = dict[str, list[Figures]]
"""The figures of each round, by the name of the subject and the number of concurrent calls."""


class Subject:
    """A kind of call, and its servers."""

    def __init__(self, call: Call, pids: list[int]) -> None:
        self.call = call
        self._pids = pids

    async def take_turn(self, concurrency: int, seconds: float) -> Figures:
        client, servers = time.process_time(), self._servers_cpu()
        per_second, p50, _, count = await rate([self.call] * concurrency, seconds)
        await asyncio.sleep(REST_SECONDS)
        return {
            "per_second": per_second,
            "p50_ms": p50,
            "client_cpu_ms": 1000 * (time.process_time() - client) / count,
            "servers_cpu_ms": 1000 * (self._servers_cpu() - servers) / count,
        }

    def _servers_cpu(self) -> float:
        return sum(map(cpu_seconds, self._pids))


def medians(turns: list[Figures]) -> Figures:
    return {name: median(turn[name] for turn in turns) for name in turns[0]}


async def measure(subjects: dict[str, Subject], rounds: int, seconds: float) -> Turns:
    """Every second round has the reverse order, so that a trend of the machine's speed favours nobody."""
    turns: Turns = {}
    print(f"{'call':14}{'concurrent':>11}{'per s':>8}{'p50 ms':>9}{'client CPU':>12}{'servers CPU':>13}")
    for concurrency in CONCURRENCY:
        for subject in subjects.values():
            await subject.take_turn(concurrency, WARM_UP_SECONDS)
        for number in range(rounds):
            for name in reversed(subjects) if number % 2 else subjects:
                turn = await subjects[name].take_turn(concurrency, seconds)
                turns.setdefault(f"{name} x{concurrency}", []).append(turn)
        for name in subjects:
            row = medians(turns[f"{name} x{concurrency}"])
            print(
                f"{name:14}{concurrency:>11}{row['per_second']:>8.0f}{row['p50_ms']:>9.2f}"
                f"{row['client_cpu_ms']:>9.2f} ms{row['servers_cpu_ms']:>10.2f} ms",
                flush=True,
            )
    return turns


async def compare_calls(etcd: EtcdCluster, rounds: int, seconds: float) -> Turns:
    leader = etcd.wait_for_leader()
    etcd_client = EtcdClient([etcd.addresses()[leader]])
    await etcd_client.put(KEY, VALUE)
    async with running_cluster() as (cluster, token):
        client = connect(cluster, cluster.wait_for_leader())
        with echo_server() as (address, echo_pid), floor_servers() as (floor_leader, floor_pids):
            async with (
                grpc.aio.insecure_channel(address) as channel,
                grpc.aio.insecure_channel(floor_leader) as floor_channel,
            ):
                say: Method = channel.unary_unary(ECHO_METHOD)
                write: Method = floor_channel.unary_unary(WRITE_METHOD)
                read: Method = floor_channel.unary_unary(READ_METHOD)
                nodes = [pid for node in cluster.nodes.values() if (pid := node.pid())]
                members = list(etcd.pids().values())
                subjects = {
                    "echo": Subject(lambda: say(VALUE), [echo_pid]),
                    "floor write": Subject(lambda: write(VALUE), floor_pids),
                    "post": Subject(lambda: announce(client, token), nodes),
                    "etcd put": Subject(lambda: etcd_client.put(uuid.uuid4().bytes, VALUE), members),
                    "floor read": Subject(lambda: read(b""), floor_pids),
                    "get": Subject(lambda: client.as_user(token).account(), nodes),
                    "etcd range": Subject(lambda: etcd_client.get(KEY), members),
                }
                turns = await measure(subjects, rounds, seconds)
        await client.close()
    await etcd_client.close()
    return turns


async def etcd_failover(program: str, tries: int) -> dict[str, float]:
    """Seconds from kill -9 of the leader to the next acknowledged write, each time with a new cluster."""
    seconds = []
    for number in range(1, tries + 1):
        with running_etcd(program) as etcd:
            leader = await asyncio.to_thread(etcd.wait_for_leader)
            client = EtcdClient([address for name, address in etcd.addresses().items() if name != leader])
            await client.put_on_any(KEY, VALUE)
            etcd.processes[leader].kill()
            start = time.perf_counter()
            await client.put_on_any(KEY, VALUE)
            seconds.append(time.perf_counter() - start)
            await client.close()
        print(f"try {number:2}: etcd's leader killed, next write after {seconds[-1]:.2f} s", flush=True)
    return {"tries": tries, "p50_s": percentile(seconds, 50), "max_s": max(seconds), "min_s": min(seconds)}


def print_ratios(turns: Turns) -> None:
    """Calls per second, as the median, the quartiles and the extremes; the other ratios as medians."""
    print(f"\n{'ratio':26}concurrent  calls per s  middle half   all rounds    p50  CPU time")
    for concurrency in CONCURRENCY:
        for ours, theirs in COMPARED:
            rounds = list(
                zip(turns[f"{ours} x{concurrency}"], turns[f"{theirs} x{concurrency}"], strict=True)
            )
            rates = [our["per_second"] / their["per_second"] for our, their in rounds]
            low, middle, high = quantiles(rates, method="inclusive")
            latency = median(our["p50_ms"] / their["p50_ms"] for our, their in rounds)
            cpu = median(_cpu_ms(our) / _cpu_ms(their) for our, their in rounds)
            print(
                f"{f'{ours} / {theirs}':26}{concurrency:10}{middle:13.2f}{low:8.2f}-{high:.2f}"
                f"{min(rates):8.2f}-{max(rates):.2f}{latency:7.1f}{cpu:10.1f}"
            )


def _cpu_ms(turn: Figures) -> float:
    return turn["client_cpu_ms"] + turn["servers_cpu_ms"]


async def run(program: str, rounds: int, seconds: float, tries: int) -> None:
    with running_etcd(program) as etcd:
        turns = await compare_calls(etcd, rounds, seconds)
    figures = {name: medians(each) for name, each in turns.items()}
    if tries:
        figures["failover"] = await failover(tries)
        figures["etcd failover"] = await etcd_failover(program, tries)
    print_ratios(turns)
    if tries:
        ours, theirs = figures["failover"]["p50_s"], figures["etcd failover"]["p50_s"]
        print(f"from kill -9 of the leader to the next write: {ours:.2f} s, etcd {theirs:.2f} s")
    print(json.dumps(figures))


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--etcd", default="etcd", metavar="PATH", help="the etcd program (default: on PATH)")
    parser.add_argument("--turns", type=int, default=10, help="of each kind of call, at least 2")
    parser.add_argument("--seconds", type=float, default=0.5, help="length of a turn")
    parser.add_argument("--tries", type=int, default=5, help="how often each leader is killed")
    arguments = parser.parse_args()
    if arguments.turns < 2:
        parser.error("--turns must be at least 2, to show a spread.")
    if (program := shutil.which(arguments.etcd)) is None:
        parser.error(f"{arguments.etcd} was not found. Install etcd, or give its path with --etcd.")
    asyncio.run(run(program, arguments.turns, arguments.seconds, arguments.tries))


if __name__ == "__main__":
    main()
