"""What the measurements share: a local cluster of real processes, clients that write continuously,
percentiles."""

import asyncio
import os
import tempfile
import time
import uuid
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager, suppress
from pathlib import Path
from statistics import fmean
from urllib.request import urlopen

from prometheus_client.parser import text_string_to_metric_families

from bot.client import LmsClient, LmsError, NewAnnouncement
from demo.classroom import add_users, first_account, load_accounts
from lms_cluster.config import CLUSTER_FILE
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.dev_cluster.process import free_ports

COUNTERS = {
    "messages": "raft_sent_messages_total",
    "log_commits": "raft_log_append_seconds_count",
    "state_commits": "raft_apply_transactions_total",
}
"""The metrics that count a node's work. Each commit runs in another thread than the event loop."""
METRICS_SECONDS = 10.0


@asynccontextmanager
async def running_cluster(node_count: int = 3) -> AsyncIterator[tuple[LocalCluster, str]]:
    """A cluster in a temporary folder with the demo course's users, and the session token of an
    instructor."""
    with tempfile.TemporaryDirectory() as folder:
        cluster = with_metrics(LocalCluster.create(Path(folder), node_count, submissions_per_hour=1_000_000))
        try:
            cluster.start(with_tutor=False)
            accounts = load_accounts(cluster.folder)
            client = connect(cluster)
            await add_users(cluster, client, accounts)
            instructor = first_account(accounts, "instructor")
            token = (await client.login(instructor.username, instructor.password)).token
            await client.close()
            yield cluster, token
        finally:
            cluster.stop()


def connect(cluster: LocalCluster, *node_ids: str) -> LmsClient:
    """A client of the given nodes, or of all."""
    return LmsClient({node_id: cluster.address(node_id) for node_id in node_ids or cluster.nodes})


def with_metrics(cluster: LocalCluster) -> LocalCluster:
    """Gives each node an address for its metrics."""
    file = cluster.folder / CLUSTER_FILE
    text = file.read_text(encoding="utf-8")
    for node, port in zip(cluster.config.nodes, free_ports(len(cluster.nodes)), strict=True):
        line = f'address = "{node.address}"\n'
        text = text.replace(line, f'{line}metrics = "127.0.0.1:{port}"\n')
    file.write_text(text, encoding="utf-8")
    return LocalCluster.open(cluster.folder)


def work_done(cluster: LocalCluster, leader: str) -> dict[str, float]:
    """The totals of this process, the leader and a follower (mean), by names such as "leader_cpu_ms". Linux
    only."""
    nodes = {node_id: _work_of(cluster, node_id) for node_id in cluster.nodes}
    totals = {"client_cpu_ms": 1000 * time.process_time()}
    for name, value in nodes.pop(leader).items():
        totals[f"leader_{name}"] = value
        totals[f"follower_{name}"] = fmean(work[name] for work in nodes.values())
    return totals


def metrics_of(cluster: LocalCluster, node_id: str) -> dict[str, float]:
    with urlopen(
        f"http://{cluster.config.node(node_id).metrics}/metrics", timeout=METRICS_SECONDS
    ) as response:
        families = text_string_to_metric_families(response.read().decode())
    return {sample.name: sample.value for family in families for sample in family.samples}


def _work_of(cluster: LocalCluster, node_id: str) -> dict[str, float]:
    samples = metrics_of(cluster, node_id)
    pid = cluster.node(node_id).pid()
    return {
        "cpu_ms": 1000 * cpu_seconds(pid),
        **{name: samples[metric] for name, metric in COUNTERS.items()},
        "wakeups": _wakeups(pid),
    }


def _wakeups(pid: int | None) -> int:
    """How often the threads of a process have waited for the network, the disk or each other."""
    total = 0
    for file in Path(f"/proc/{pid}/task").glob("*/status"):
        with suppress(OSError):  # the thread has ended
            total += int(file.read_text().partition("\nvoluntary_ctxt_switches:")[2].split()[0])
    return total


def cpu_seconds(pid: int | None) -> float:
    """The CPU time of a running process. Linux only."""
    assert pid is not None
    return time.clock_gettime(~pid << 3 | 2)  # the id that clock_getcpuclockid(3) returns


def cpu_seconds_with_children(pid: int) -> float:
    """Includes the processes that it has started, such as the workers for documents. Linux only."""
    try:
        ended = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[13:15]
        total = cpu_seconds(pid) + sum(map(int, ended)) / os.sysconf("SC_CLK_TCK")
    except OSError:  # it has just ended
        return 0.0
    for file in Path(f"/proc/{pid}/task").glob("*/children"):
        with suppress(OSError):
            total += sum(cpu_seconds_with_children(int(each)) for each in file.read_text().split())
    return total


async def announce(client: LmsClient, token: str) -> None:
    """The write that is measured."""
    await client.as_user(token).post(uuid.uuid4().hex, NewAnnouncement(text="The lab is at ten."))


class Writers:
    """Clients that write continuously until `stop`. `latencies_ms` may be replaced at any time."""

    def __init__(self, clients: Sequence[LmsClient], token: str) -> None:
        self.latencies_ms: list[float] = []
        self.failures = 0
        self._clients = clients
        self._token = token
        self._tasks = [asyncio.create_task(self._write(client)) for client in clients]

    async def measure(self, seconds: float) -> list[float]:
        """The latencies in the next seconds, after a warm-up."""
        await asyncio.sleep(2.0)
        self.latencies_ms = []
        await asyncio.sleep(seconds)
        measured, self.latencies_ms = self.latencies_ms, []
        return measured

    async def stop(self) -> None:
        for task in self._tasks:
            task.cancel()
        await asyncio.gather(*self._tasks, return_exceptions=True)
        for client in self._clients:
            await client.close()

    async def _write(self, client: LmsClient) -> None:
        while True:
            start = time.perf_counter()
            try:
                await announce(client, self._token)
            except LmsError:
                self.failures += 1
            else:
                self.latencies_ms.append((time.perf_counter() - start) * 1000)


def percentile(samples: Sequence[float], percent: float) -> float:
    """The nearest-rank percentile; 0 if there are no samples."""
    if not samples:
        return 0.0
    ranked = sorted(samples)
    return ranked[min(len(ranked) - 1, int(len(ranked) * percent / 100))]
