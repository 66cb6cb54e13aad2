"""What testing programs costs: `python -m bench.autograder`. Three nodes and a runner on this machine.

The tests are the demo's five pytest tests. They are short, so our share of the time is as large as it gets.
"Bare" is the same pytest without cluster, runner and sandbox.
"""

import argparse
import asyncio
import os
import random
import resource
import shutil
import sys
import tempfile
import time
import uuid
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path
from statistics import median

from bench.cluster import connect, cpu_seconds, percentile, running_cluster
from bot.client import Autograder, LmsClient, NewUser, TestRunState
from demo.classroom import first_account, load_accounts
from demo.programming import ATTEMPT, TESTS, add_tests
from lms_cluster.dev_cluster.cluster import LocalCluster

ALONE = 20
PATIENCE_SECONDS = 900
CORES = len(os.sched_getaffinity(0))


@dataclass(frozen=True, slots=True)
class Course:
    cluster: LocalCluster
    instructor: LmsClient
    students: Sequence[LmsClient]

    async def assignment(self, title: str, *, is_tested: bool = True) -> str:
        due = datetime.now(UTC) + timedelta(days=1)
        added = await self.instructor.add_assignment(uuid.uuid4().hex, title, "Write it.", 10, due)
        if is_tested:
            await add_tests(self.instructor, added.item.id)
        return added.item.id

    async def wait_until_tested(self, assignment: str) -> None:
        async with asyncio.timeout(PATIENCE_SECONDS):
            while (state := await self.instructor.get(Autograder, assignment)).waiting:  # noqa: ASYNC110
                await asyncio.sleep(0.5)
        assert (state.tested, state.failed, state.stopped) == (len(self.students), 0, 0), state

    def nodes_cpu_seconds(self) -> float:
        return sum(cpu_seconds(node.pid()) for node in self.cluster.nodes.values())

    def cpu_seconds(self) -> tuple[float, float, float]:
        """Of all nodes, of the runner, and of its ended sandboxes."""
        runner = self.cluster.runner.process.pid()
        children = Path(f"/proc/{runner}/stat").read_text().rpartition(")")[2].split()[13:15]
        return (
            self.nodes_cpu_seconds(),
            cpu_seconds(runner),
            sum(map(int, children)) / os.sysconf("SC_CLK_TCK"),
        )


async def hand_in(student: LmsClient, assignment: str) -> tuple[str, float]:
    """The submission's id, and the seconds for its upload and its receipt."""
    started = time.perf_counter()
    file = await student.upload(
        ATTEMPT.name, "text/plain", ATTEMPT.read_bytes() + b"#" + os.urandom(8).hex().encode()
    )
    receipt = await student.submit(uuid.uuid4().hex, assignment, "", (file,))
    return receipt.item.id, time.perf_counter() - started


async def bare() -> float:
    """The seconds that pytest takes."""
    with tempfile.TemporaryDirectory() as folder:
        for file in (TESTS, ATTEMPT):
            shutil.copy(file, folder)
        started = time.perf_counter()
        process = await asyncio.create_subprocess_exec(
            *(sys.executable, "-I", "-B", "-m", "pytest", "-q", "--tb=short", "-p", "no:cacheprovider"),
            cwd=folder,
            env={"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"},
            stdout=asyncio.subprocess.DEVNULL,
        )
        assert await process.wait() == 1  # one test fails
        return time.perf_counter() - started


async def alone(course: Course) -> None:
    assignment, student = await course.assignment("Alone"), course.students[0]
    ours, theirs = [], []
    for _ in range(ALONE):
        submission, _seconds = await hand_in(student, assignment)
        started = time.perf_counter()
        async with asyncio.timeout(PATIENCE_SECONDS):
            while (run := await student.test_run(submission)) and run.state is TestRunState.QUEUED:  # noqa: ASYNC110
                await asyncio.sleep(0.02)
        assert run is not None and run.state is TestRunState.FINISHED, run
        ours.append(time.perf_counter() - started)
        theirs.append(await bare())
    print(
        f"one run, from the receipt to the result: {median(ours):.2f} s; bare {median(theirs):.2f} s; "
        f"overhead {median(ours) - median(theirs):.2f} s (medians of {ALONE})"
    )


async def last_minute(course: Course, seconds: float, *, is_tested: bool) -> None:
    name = "with tests" if is_tested else "without tests"
    assignment = await course.assignment(f"Last minute {name}", is_tested=is_tested)
    moments = random.Random(1)

    async def arrive(student: LmsClient, after: float) -> float:
        await asyncio.sleep(after)
        return (await hand_in(student, assignment))[1]

    waits = await asyncio.gather(*(arrive(each, moments.uniform(0, seconds)) for each in course.students))
    p50, p95 = (1000 * percentile(waits, each) for each in (50, 95))
    print(f"{len(waits)} receipts in {seconds:.0f} s, {name}: median {p50:.0f} ms, 95 % {p95:.0f} ms")
    if is_tested:
        started = time.perf_counter()
        await course.wait_until_tested(assignment)
        print(f"  the last result came {time.perf_counter() - started:.1f} s after the last receipt")


async def full_queue(course: Course) -> None:
    assignment, count = await course.assignment("Queue"), len(course.students)
    course.cluster.runner.process.stop()
    for student in course.students:
        await hand_in(student, assignment)

    async def bare_runs() -> tuple[float, float]:
        """Half as many as there are students, on all cores: the seconds, and the CPU seconds."""
        slots = asyncio.Semaphore(CORES)

        async def one() -> None:
            async with slots:
                await bare()

        started, cpu = time.perf_counter(), sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
        await asyncio.gather(*(one() for _ in range(count // 2)))
        return time.perf_counter() - started, sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - cpu

    nodes_before = course.nodes_cpu_seconds()
    first_half = await bare_runs()  # the other half follows ours, in case the machine's speed changes
    idle_share = (course.nodes_cpu_seconds() - nodes_before) / first_half[0]
    course.cluster.start_runner()
    async with asyncio.timeout(PATIENCE_SECONDS):  # the runner's start is not measured
        while (timed := (await course.instructor.get(Autograder, assignment)).waiting) == count:  # noqa: ASYNC110
            await asyncio.sleep(0.05)
    started, before = time.perf_counter(), course.cpu_seconds()
    await course.wait_until_tested(assignment)
    rate = timed / (time.perf_counter() - started)
    nodes, runner, runs = (1000 * (b - a) / timed for a, b in zip(before, course.cpu_seconds(), strict=True))
    nodes -= 1000 * idle_share / rate  # they use that also without runs
    seconds, cpu = (sum(both) / (count // 2 * 2) for both in zip(first_half, await bare_runs(), strict=True))
    print(
        f"{count} waiting runs on {CORES} cores: {rate:.2f} a second; "
        f"bare {1 / seconds:.2f}; ratio {rate * seconds:.2f}"
    )
    print(
        f"  CPU ms a run: sandbox {runs:.0f}, runner {runner:.0f}, three nodes {nodes:.0f}; "
        f"bare {1000 * cpu:.0f}; ratio {1000 * cpu / (nodes + runner + runs):.2f}"
    )


async def enrol(cluster: LocalCluster, client: LmsClient, count: int) -> list[LmsClient]:
    account = first_account(load_accounts(cluster.folder), "administrator")
    administrator = client.as_user((await client.login(account.username, account.password)).token)
    students = []
    for number in range(count):
        name, password = f"student-{number}", uuid.uuid4().hex
        await administrator.post(
            uuid.uuid4().hex, NewUser(username=name, display_name=name, role="student", password=password)
        )
        students.append(client.as_user((await client.login(name, password)).token))
    return students


async def run(students: int, seconds: float) -> None:
    async with running_cluster() as (cluster, instructor):
        cluster.start_runner()
        client = connect(cluster)
        course = Course(cluster, client.as_user(instructor), await enrol(cluster, client, students))
        await alone(course)
        await last_minute(course, seconds, is_tested=False)
        await last_minute(course, seconds, is_tested=True)
        await full_queue(course)
        await client.close()


async def run_apart(students: int, seconds: float) -> None:
    """Only the receipts. The runner has one core and everything else the others, as on two machines."""
    of_runner, *others = sorted(os.sched_getaffinity(0))
    os.sched_setaffinity(0, others)
    async with running_cluster() as (cluster, instructor):
        os.sched_setaffinity(0, [of_runner])
        cluster.start_runner()
        os.sched_setaffinity(0, others)
        client = connect(cluster)
        course = Course(cluster, client.as_user(instructor), await enrol(cluster, client, students))
        await last_minute(course, seconds, is_tested=False)
        await last_minute(course, seconds, is_tested=True)
        await client.close()


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="python -m bench.autograder", description=__doc__)
    parser.add_argument("--students", type=int, default=200)
    parser.add_argument("--seconds", type=float, default=60, help="in which they hand in")
    parser.add_argument("--apart", action="store_true", help=run_apart.__doc__)
    arguments = parser.parse_args()
    asyncio.run((run_apart if arguments.apart else run)(arguments.students, arguments.seconds))
