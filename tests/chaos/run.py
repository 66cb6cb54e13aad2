"""One run: a cluster with clients and overlapping faults, and the final checks."""

import asyncio
import math
import time
import traceback
from collections import Counter
from collections.abc import Callable, Coroutine
from concurrent.futures import ThreadPoolExecutor
from contextlib import AsyncExitStack
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from bot.client import LmsClient
from tests.chaos.chats import Chats, Figures
from tests.chaos.classroom import STUDENTS, Classroom, furnish
from tests.chaos.cluster import ChaosCluster
from tests.chaos.faults import carry_out
from tests.chaos.files import FileFaults, judge_copies
from tests.chaos.progress import STANDSTILL_SECONDS_MAX, Progress
from tests.chaos.record import Record
from tests.chaos.schedule import Fault, schedule
from tests.chaos.verdict import judge
from tests.chaos.workload import HOT_GRADES, HOT_SECONDS, Workload

PHASE_SECONDS_MAX = 600.0
"""For the start, for the end of the last faults, for those of files, and for the checks."""
CLOSE_SECONDS_MAX = 90.0
CONVERGE_SECONDS = 120.0
HEALING_SECONDS = 30.0
"""How long the clients may continue after the last fault."""
TELL_SECONDS = 5.0
THREADS = 64
"""Each wait for a process blocks a thread."""


@dataclass(slots=True)
class Outcome:
    record: Record
    faults: Counter[str] = field(default_factory=Counter)
    """By kind, without skipped ones."""
    longest_standstill: float = 0.0
    """The longest time without a write although a majority was connected, in seconds."""
    chats: Figures | None = None

    def __str__(self) -> str:
        record = self.record
        return (
            f"{record.acknowledged.total()} operations acknowledged, {record.unknown.total()} unknown, "
            f"{self.faults.total()} faults, {len(record.violations)} violations"
        )


class ChaosRun:
    """`folder` must be new. It contains everything of the run, with a timeline in `chaos.log`, and the
    seed and the violations in `verdict.txt`. `large_files` at the start ensure that a node without its log
    needs a snapshot. `with_chats` adds web processes and bots, with their users and faults. `with_files`
    adds erasures and the faults of `FileFaults`."""

    def __init__(
        self,
        folder: Path,
        seed: int,
        seconds: float,
        node_count: int,
        large_files: int = 0,
        *,
        with_chats: bool = False,
        with_files: bool = False,
    ) -> None:
        self.outcome = Outcome(Record())
        self.cluster = ChaosCluster.create(folder, node_count, self.outcome.record)
        self._seed = seed
        self._seconds = seconds
        self._large_files = large_files
        self._with_files = with_files
        self._files: FileFaults | None = None
        self._chats = (
            Chats(folder, self.cluster.local.config.addresses, self.outcome.record, seed)
            if with_chats
            else None
        )
        self._open = AsyncExitStack()
        self._log = folder / "chaos.log"
        self._verdict = folder / "verdict.txt"
        self._command = f"./cluster.sh chaos --minutes {seconds / 60:g} --seed {seed} --nodes {node_count}"
        self._began = time.monotonic()
        self.seconds_max = seconds + 4 * PHASE_SECONDS_MAX + 2 * CLOSE_SECONDS_MAX

    async def run(self, tell: Callable[[str], None]) -> Outcome:
        """Calls `tell` with progress messages. A phase that fails or does not end is a violation."""
        asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(THREADS))
        client = LmsClient(self.cluster.local.config.addresses)
        try:
            if started := await self._phase("the start", self._start(client), PHASE_SECONDS_MAX):
                workload, classroom = started
                seconds = self._seconds + PHASE_SECONDS_MAX
                await self._phase("the faults", self._disturb(workload, tell), seconds)
                if self._files:
                    await self._phase("the faults of files", self._files.strike(), PHASE_SECONDS_MAX)
                tell("the faults are over; waiting for equal states …")
                await self._phase("the checks", self._judge(workload, client, classroom), PHASE_SECONDS_MAX)
        finally:
            await self._phase("the end", self._close(client), CLOSE_SECONDS_MAX)
        self._write_verdict(str(self.outcome))
        return self.outcome

    async def _phase[T](self, name: str, work: Coroutine[Any, Any, T], seconds: float) -> T | None:
        """None after a violation. Does not wait for cancelled work, which can hang too."""
        self._write_verdict(f"the run did not get beyond {name}")
        task = asyncio.create_task(work)
        try:
            await asyncio.wait({task}, timeout=seconds)
            if not task.done():
                self.outcome.record.accuse(f"{name} took over {seconds:.0f} s; chaos.log has what waited")
                for each in asyncio.all_tasks():
                    self._note("waits", _awaited_by(each.get_coro()))
            elif error := task.exception():
                self.outcome.record.accuse(f"{name} failed: {''.join(traceback.format_exception(error))}")
            else:
                return task.result()
            return None
        finally:
            task.cancel()

    async def _start(self, client: LmsClient) -> tuple[Workload, Classroom]:
        await self.cluster.start()
        rounds = math.ceil((self._seconds + HEALING_SECONDS) / HOT_SECONDS) * HOT_GRADES // len(STUDENTS)
        classroom = await furnish(self.cluster.local, client, rounds)
        workload = Workload(self.cluster.local.config.addresses, classroom, self.outcome.record, self._seed)
        self._open.push_async_callback(workload.close)
        await workload.fill(self._large_files)
        if self._with_files:
            record, faults = self.outcome.record, self.outcome.faults
            self._files = FileFaults(self.cluster, client, classroom, record, faults, self._seed)
        if self._chats:
            self._open.push_async_callback(self._chats.close)
            await self._chats.start(classroom)
            self.outcome.chats = self._chats.figures
        return workload, classroom

    async def _close(self, client: LmsClient) -> None:
        """Side by side, so that a client that hangs leaves no node running."""
        await asyncio.gather(self.cluster.close(), self._open.aclose(), client.close())

    async def _disturb(self, workload: Workload, tell: Callable[[str], None]) -> None:
        async with asyncio.TaskGroup() as group:
            watching = group.create_task(self.cluster.watch_for_deaths())
            faults = [self._disturb_nodes(workload, tell)]
            if self._files:
                faults.append(self._files.erase_until(workload.stop))
            if self._chats:
                faults.append(self._chats.disturb(self._seconds, self.outcome.faults, self._note))
            await asyncio.wait([group.create_task(each) for each in faults])
            watching.cancel()

    async def _disturb_nodes(self, workload: Workload, tell: Callable[[str], None]) -> None:
        """Run the clients until all faults of the nodes are over."""
        self._began = time.monotonic()
        record = self.outcome.record
        progress = Progress(self.cluster.quorums, lambda: record.last_write_at)
        beside = [
            asyncio.create_task(progress.watch()),
            asyncio.create_task(self._tell(progress, tell)),
        ]
        working = asyncio.create_task(workload.run())
        try:
            async with asyncio.TaskGroup() as group:
                for fault in schedule(self._seed, self._seconds, len(self.cluster.members)):
                    await asyncio.sleep(max(0.0, self._began + fault.at - time.monotonic()))
                    group.create_task(self._carry_out(fault))
        finally:
            workload.stop.set()
            for task in beside:
                task.cancel()
        await asyncio.gather(*beside, return_exceptions=True)
        await working
        self.outcome.longest_standstill = progress.longest
        if progress.longest > STANDSTILL_SECONDS_MAX:
            record.accuse(f"no write for {progress.longest:.1f} s, with a whole majority")

    async def _judge(self, workload: Workload, client: LmsClient, classroom: Classroom) -> None:
        """Raises ClusterError and LmsError."""
        record = self.outcome.record
        await self.cluster.wait_equal_state(CONVERGE_SECONDS)
        await judge_copies(self.cluster, record)
        await workload.look_everywhere(self.cluster.members)
        if self._chats:
            await self._chats.judge()
        record.violations += self.cluster.critical_lines()
        record.violations.extend(await judge(record, client, classroom))

    async def _carry_out(self, fault: Fault) -> None:
        self._note("begins", fault)
        if await carry_out(fault, self.cluster):
            self.outcome.faults[fault.kind.value] += 1
            self._note("over", fault)
        else:
            self._note("left out", fault)

    async def _tell(self, progress: Progress, tell: Callable[[str], None]) -> None:
        while True:
            await asyncio.sleep(TELL_SECONDS)
            tell(
                f"{time.monotonic() - self._began:5.0f} s  {self.outcome}, "
                f"longest standstill {progress.longest:.1f} s"
            )

    def _write_verdict(self, result: str) -> None:
        violations = [f"VIOLATION {violation}" for violation in self.outcome.record.violations]
        self._verdict.write_text("\n".join([self._command, *violations, result, ""]))

    def _note(self, what: str, fault: object) -> None:
        with self._log.open("a") as log:
            log.write(f"{datetime.now(UTC).isoformat()} {what}: {fault}\n")


def _awaited_by(coroutine: Any) -> str:
    """The functions and lines in which it waits, the outermost first."""
    places = []
    while frame := getattr(coroutine, "cr_frame", None):
        places.append(f"{frame.f_code.co_qualname}:{frame.f_lineno}")
        coroutine = coroutine.cr_await
    return " > ".join(places)
