"""One run: a cluster with clients and overlapping faults, and the final checks."""

from __future__ import annotations

import asyncio
import math
import time
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path

from bot.client import LmsClient, LmsError
from lms_cluster.dev_cluster.cluster import ClusterError
from tests.chaos.chats import Chats, Figures
from tests.chaos.classroom import STUDENTS, Classroom, furnish
from tests.chaos.cluster import ChaosCluster
from tests.chaos.faults import carry_out
from tests.chaos.progress import STANDSTILL_SECONDS_MAX, Progress
from tests.chaos.record import Record
from tests.chaos.schedule import Fault, schedule
from tests.chaos.verdict import judge
from tests.chaos.workload import HOT_GRADES, HOT_SECONDS, Workload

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
    needs a snapshot. `with_chats` adds web processes and bots, with their users and faults."""

    def __init__(
        self,
        folder: Path,
        seed: int,
        seconds: float,
        node_count: int,
        large_files: int = 0,
        *,
        with_chats: bool = False,
    ) -> None:
        self.outcome = Outcome(Record())
        self.cluster = ChaosCluster.create(folder, node_count, self.outcome.record)
        self._seed = seed
        self._seconds = seconds
        self._large_files = large_files
        self._chats = (
            Chats(folder, self.cluster.local.config.addresses, self.outcome.record, seed)
            if with_chats
            else None
        )
        self._log = folder / "chaos.log"
        self._verdict = folder / "verdict.txt"
        self._command = f"./cluster.sh chaos --minutes {seconds / 60:g} --seed {seed} --nodes {node_count}"
        self._began = time.monotonic()

    async def run(self, tell: Callable[[str], None]) -> Outcome:
        """Calls `tell` with progress messages. Raises ClusterError or LmsError if the setup fails."""
        asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(THREADS))
        addresses = self.cluster.local.config.addresses
        client = LmsClient(addresses)
        result = "the run did not finish"
        self._write_verdict(result)
        try:
            await self.cluster.start()
            rounds = math.ceil((self._seconds + HEALING_SECONDS) / HOT_SECONDS) * HOT_GRADES // len(STUDENTS)
            classroom = await furnish(self.cluster.local, client, rounds)
            workload = Workload(addresses, classroom, self.outcome.record, self._seed)
            await workload.fill(self._large_files)
            if self._chats:
                await self._chats.start(classroom)
                self.outcome.chats = self._chats.figures
            await self._disturb(workload, tell)
            tell("everything has healed; waiting for equal states …")
            try:
                await self._judge(workload, client, classroom)
            except (ClusterError, LmsError) as error:
                self.outcome.record.accuse(f"still not well when all faults were over: {error}")
            await workload.close()
            result = str(self.outcome)
            return self.outcome
        finally:
            self._write_verdict(result)
            if self._chats:
                await self._chats.close()
            await client.close()
            await self.cluster.close()

    async def _disturb(self, workload: Workload, tell: Callable[[str], None]) -> None:
        """Run the clients until all faults are over."""
        self._began = time.monotonic()
        record = self.outcome.record
        progress = Progress(self.cluster.quorums, lambda: record.last_write_at)
        beside = [
            asyncio.create_task(self.cluster.watch_for_deaths()),
            asyncio.create_task(progress.watch()),
            asyncio.create_task(self._tell(progress, tell)),
        ]
        working = asyncio.create_task(workload.run())
        async with asyncio.TaskGroup() as group:
            if self._chats:
                group.create_task(self._chats.disturb(self._seconds, self.outcome.faults, self._note))
            for fault in schedule(self._seed, self._seconds, len(self.cluster.members)):
                await asyncio.sleep(max(0.0, self._began + fault.at - time.monotonic()))
                group.create_task(self._carry_out(fault))
        for task in beside:
            task.cancel()
        await asyncio.gather(*beside, return_exceptions=True)
        workload.stop.set()
        await working
        self.outcome.longest_standstill = progress.longest
        if progress.longest > STANDSTILL_SECONDS_MAX:
            record.accuse(f"no write for {progress.longest:.1f} s, with a whole majority")

    async def _judge(self, workload: Workload, client: LmsClient, classroom: Classroom) -> None:
        """Raises ClusterError and LmsError."""
        record = self.outcome.record
        await self.cluster.wait_equal_state(CONVERGE_SECONDS)
        await workload.look_everywhere(self.cluster.members)
        if self._chats:
            await self._chats.judge()
        record.violations += self.cluster.critical_lines()
        record.violations += await judge(record, client, classroom)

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
