"""What a course needs: `python -m bench.sizes`. Memory, disk and latency of three nodes on this machine.

500 students are added, 2,000 texts and 150 MB of files are handed in, up to 32 at once.
"""

import asyncio
import os
import time
import uuid
from collections.abc import Awaitable, Callable, Iterable
from datetime import UTC, datetime, timedelta
from pathlib import Path

from bench.cluster import connect, percentile, running_cluster
from bot.client import Assignment, NewUser
from demo.classroom import first_account, load_accounts
from lms_cluster.dev_cluster.cluster import LocalCluster

STUDENTS = 500
SUBMISSIONS = 2_000
TEXT = "Answer. " * 400
FILES = 30
FILE_BYTES = 5_000_000
AT_ONCE = 32
CALLS = 200


async def run() -> None:
    async with running_cluster() as (cluster, instructor):
        client = connect(cluster)
        accounts = load_accounts(cluster.folder)
        student, administrator = [
            (await client.login(account.username, account.password)).token
            for account in (first_account(accounts, role) for role in ("student", "administrator"))
        ]
        due = datetime.now(UTC) + timedelta(days=7)
        receipt = await client.as_user(instructor).add_assignment(
            uuid.uuid4().hex, "Essay", "Write.", 10, due
        )
        assignment = receipt.item.id

        async def add(number: int) -> None:
            name = f"student-{number}"
            await client.as_user(administrator).post(
                uuid.uuid4().hex, NewUser(username=name, display_name=name, role="student", password="")
            )

        async def submit(_: int) -> None:
            await client.as_user(student).submit(uuid.uuid4().hex, assignment, TEXT, ())

        async def upload(number: int) -> None:
            content = os.urandom(FILE_BYTES)
            await client.as_user(student).upload(f"{number}.bin", "application/octet-stream", content)

        async def read(_: int) -> None:
            await client.as_user(student).get_all(Assignment)

        print(f"memory of a node after its start: {_memory(cluster):.0f} MB", flush=True)
        await _measure("add a student", add, range(STUDENTS), AT_ONCE, cluster)
        await _measure("hand in 3 KB of text", submit, range(SUBMISSIONS), AT_ONCE, cluster)
        await _measure("upload a file of 5 MB", upload, range(FILES), 1, cluster)
        await _measure("hand in, one at a time", submit, range(CALLS), 1, cluster)
        await _measure("read, one at a time", read, range(CALLS), 1, cluster)
        print(f"memory of a node: {_memory(cluster):.0f} MB")
        await client.close()


async def _measure(
    name: str,
    call: Callable[[int], Awaitable[None]],
    numbers: Iterable[int],
    at_once: int,
    cluster: LocalCluster,
) -> None:
    """Prints the calls per second, their latency, and the disk space that one of them takes on each node."""
    latencies_ms: list[float] = []
    slots = asyncio.Semaphore(at_once)
    disk_before, started = _disk(cluster), time.perf_counter()

    async def timed(number: int) -> None:
        async with slots:
            start = time.perf_counter()
            await call(number)
            latencies_ms.append(1000 * (time.perf_counter() - start))

    await asyncio.gather(*map(timed, numbers))
    rate = len(latencies_ms) / (time.perf_counter() - started)
    disk = (_disk(cluster) - disk_before) / len(latencies_ms) / 1000
    p50, p95 = (percentile(latencies_ms, each) for each in (50, 95))
    print(
        f"{name:24}{rate:7.0f} a second, p50 {p50:5.0f} ms, p95 {p95:5.0f} ms, {disk:7.1f} KB on disk",
        flush=True,
    )


def _disk(cluster: LocalCluster) -> int:
    """Bytes in the data folder of one node."""
    folder = cluster.config.nodes[0].data
    return sum(file.stat().st_size for file in folder.rglob("*") if file.is_file())


def _memory(cluster: LocalCluster) -> float:
    """The largest resident size of a node, in megabytes."""
    statuses = (
        Path(f"/proc/{node.pid()}/status").read_text(encoding="ascii") for node in cluster.nodes.values()
    )
    return max(int(status.partition("VmRSS:")[2].split()[0]) for status in statuses) / 1000


if __name__ == "__main__":
    asyncio.run(run())
