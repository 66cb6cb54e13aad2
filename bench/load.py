"""Simulates a class on the running cluster: `./cluster.sh load [--clients 16] [--seconds 20]`.

Each client is a student or an instructor with its own connections. Prints throughput and latency every
second, then a table. Exits with 1 if an acknowledged submission is missing at the end.
"""

import argparse
import asyncio
import itertools
import random
import sys
import time
import uuid
from collections import defaultdict
from collections.abc import Awaitable, Callable
from contextlib import AsyncExitStack
from dataclasses import dataclass, field

from bench.cluster import percentile
from bot.client import (
    PAGE_SIZE,
    Assignment,
    Grade,
    LmsClient,
    LmsError,
    Material,
    NewAnnouncement,
    Submission,
)
from demo.classroom import Account, load_accounts, load_course
from lms_cluster.dev_cluster.classrooms import HOME, current
from lms_cluster.dev_cluster.cluster import ClusterError, LocalCluster
from protos.shared.tls import CLIENT


@dataclass(slots=True)
class Results:
    """Latencies by action, failures by reason, and the acknowledged submissions of all clients."""

    latencies_ms: dict[str, list[float]] = field(default_factory=lambda: defaultdict(list))
    failures: dict[str, int] = field(default_factory=lambda: defaultdict(int))
    submissions: set[str] = field(default_factory=set)

    async def timed(self, action: str, call: Callable[[], Awaitable[None]]) -> None:
        start = time.perf_counter()
        try:
            await call()
        except LmsError as error:
            self.failures[f"{action}: {error.reason}"] += 1
        else:
            self.latencies_ms[action].append((time.perf_counter() - start) * 1000)

    @property
    def done(self) -> int:
        return sum(len(each) for each in self.latencies_ms.values())


async def student(
    client: LmsClient, account: Account, results: Results, until: float, rng: random.Random
) -> None:
    """Submits work, until the hourly limit, and reads until `until`, in seconds of the monotonic clock."""
    token = (await client.login(account.username, account.password)).token
    assignment = (await client.as_user(token).get_all(Assignment))[0].id

    async def submit() -> None:
        text = f"Answer {uuid.uuid4()}"
        try:
            receipt = await client.as_user(token).submit(uuid.uuid4().hex, assignment, text, ())
        except LmsError as error:
            if error.reason != "SUBMISSIONS_PER_HOUR":
                raise
            weights["submit"] = 0
        else:
            results.submissions.add(receipt.item.id)

    async def questions() -> None:
        await client.as_user(token).threads(PAGE_SIZE)

    async def grades() -> None:
        await client.as_user(token).get_all(Grade)

    async def materials() -> None:
        await client.as_user(token).get_all(Material, limit=PAGE_SIZE)

    actions = {
        "submit": submit,
        "read questions": questions,
        "read grades": grades,
        "read materials": materials,
    }
    weights = {"submit": 5, "read questions": 1, "read grades": 2, "read materials": 2}
    while time.monotonic() < until:
        action = rng.choices(list(weights), list(weights.values()))[0]
        await results.timed(action, actions[action])


async def instructor(client: LmsClient, account: Account, results: Results, until: float) -> None:
    """Grades pending submissions, and sometimes posts an announcement."""
    token = (await client.login(account.username, account.password)).token

    async def grade() -> None:
        for submission in await client.as_user(token).get_all(Submission, pending=True, limit=5):
            try:
                await client.as_user(token).put_grade(uuid.uuid4().hex, submission.id, 7, "Well argued.", 0)
            except LmsError as error:
                if error.reason not in ("GRADE_CHANGED", "EARLIER_ATTEMPT"):
                    raise

    async def announce() -> None:
        await client.as_user(token).post(uuid.uuid4().hex, NewAnnouncement(text="Office hours begin now."))

    for turn in itertools.count():
        if time.monotonic() >= until:
            return
        await results.timed("grade", grade)
        if turn % 20 == 0:
            await results.timed("announce", announce)
        await asyncio.sleep(0.05)


async def live_line(results: Results, until: float) -> None:
    before = 0
    while time.monotonic() < until:
        await asyncio.sleep(1)
        recent = [ms for each in results.latencies_ms.values() for ms in each[-200:]]
        done, before = results.done - before, results.done
        line = (
            f"{max(0.0, until - time.monotonic()):4.0f} s left  {done:6d} actions/s  "
            f"p50 {percentile(recent, 50):6.1f} ms  p99 {percentile(recent, 99):7.1f} ms  "
            f"failed {sum(results.failures.values())}"
        )
        print(line, end="\r" if sys.stdout.isatty() else "\n", flush=True)


def report(results: Results, seconds: float) -> None:
    print(f"\n{'action':16}{'count':>8}{'per s':>9}{'p50 ms':>9}{'p99 ms':>9}{'max ms':>9}")
    for action, latencies in sorted(results.latencies_ms.items()):
        print(
            f"{action:16}{len(latencies):>8}{len(latencies) / seconds:>9.1f}{percentile(latencies, 50):>9.1f}"
            f"{percentile(latencies, 99):>9.1f}{max(latencies):>9.1f}"
        )
    print(f"{'all':16}{results.done:>8}{results.done / seconds:>9.1f}")
    for reason, count in sorted(results.failures.items()):
        print(f"failed  {reason}: {count}")


async def missing_submissions(client: LmsClient, account: Account, acknowledged: set[str]) -> set[str]:
    """Acknowledged submissions that the cluster does not return."""
    token = (await client.login(account.username, account.password)).token
    return acknowledged - {submission.id for submission in await client.as_user(token).get_all(Submission)}


async def run(clients: int, seconds: float) -> int:
    cluster = LocalCluster.open(current(HOME))
    cluster.require_running()
    nodes = cluster.config.addresses
    accounts = load_accounts(cluster.folder)
    results = Results()
    async with AsyncExitStack() as stack:

        def connect() -> LmsClient:
            client = LmsClient(nodes, cluster.config.certificate(CLIENT))
            stack.push_async_callback(client.close)
            return client

        main = connect()
        await load_course(cluster, main, accounts)
        students = [account for account in accounts.values() if account.role == "student"]
        instructors = [account for account in accounts.values() if account.role == "instructor"]
        print(f"{clients} clients on {len(nodes)} nodes for {seconds:.0f} s", flush=True)
        until = time.monotonic() + seconds
        async with asyncio.TaskGroup() as group:
            for number in range(clients):
                client = connect()
                if number % 8 == 7:
                    group.create_task(
                        instructor(client, instructors[number // 8 % len(instructors)], results, until)
                    )
                else:
                    account = students[number % len(students)]
                    group.create_task(student(client, account, results, until, random.Random(number)))
            group.create_task(live_line(results, until))
        report(results, seconds)
        missing = await missing_submissions(main, instructors[0], results.submissions)
    print(f"acknowledged submissions: {len(results.submissions)}, missing: {len(missing)}")
    return 1 if missing else 0


def main() -> None:
    parser = argparse.ArgumentParser(prog="cluster.sh load", description=__doc__.splitlines()[0])
    parser.add_argument("--clients", type=int, default=16)
    parser.add_argument("--seconds", type=float, default=20)
    arguments = parser.parse_args()
    if arguments.clients < 1 or arguments.seconds <= 0:
        parser.error("--clients and --seconds must be positive")
    try:
        raise SystemExit(asyncio.run(run(arguments.clients, arguments.seconds)))
    except (ClusterError, LmsError) as error:
        raise SystemExit(str(error)) from None
    except ExceptionGroup as group:
        errors, defects = group.split(LmsError)
        if errors is None or defects is not None:
            raise
        raise SystemExit(str(errors.exceptions[0])) from None


if __name__ == "__main__":
    main()
