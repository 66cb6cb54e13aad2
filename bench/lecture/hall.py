"""The processes of the benchmark, the demo course, and the people in it."""

import asyncio
import time
import uuid
from collections import Counter
from collections.abc import AsyncIterator, Iterator, Sequence
from contextlib import AbstractAsyncContextManager, asynccontextmanager, contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from random import Random
from threading import Barrier
from typing import Protocol

from bench.cluster import connect, cpu_seconds_with_children, metrics_of, with_metrics
from bench.lecture.students import Student
from bench.tutor import wait_for_models
from bot.client import LmsClient, RosterRow, Session
from demo.classroom import first_account, load_accounts, load_course, open_or_create
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.dev_cluster.process import Process

FULL_HALL = 500
LONE_STUDENTS = 5
IMPATIENT_SHARE = 0.3
FIRST_NUMBER = 1_000
SIGN_INS_AT_ONCE = 32
QUIET_SECONDS = 1.5
QUIET_SECONDS_MAX = 120.0
LOOK_SECONDS = 0.25
READS = "raft_reads_total"
_SYLLABLES = ("ba", "de", "fi", "go", "ku", "la", "me", "ni", "po", "ru")


@dataclass(slots=True)
class Work:
    """What a scene has cost."""

    calls: Counter[str] = field(default_factory=Counter)
    """The number of Bot API calls by method, or of the pages' requests by path."""
    messages: int = 0
    """The number of sent and edited messages."""
    too_fast: int = 0
    """Calls that were answered with 429."""
    cpu_seconds: dict[str, float] = field(default_factory=dict)
    reads: float = 0.0
    """Linearizable reads of all nodes. They include previews, and event streams that begin."""


@dataclass(frozen=True, slots=True)
class Course:
    """What a service needs to sign people in."""

    cluster: LocalCluster
    administrator: LmsClient
    teacher: Session
    teacher_password: str


class Service(Protocol):
    """How the students reach the bot."""

    name: str
    is_rate_limited: bool
    shows_quiz_as_page: bool
    reduces_photos: bool
    """Telegram's apps do. A browser sends what the camera has made."""
    has_sheet: bool
    """Students choose their files and press *Hand in* on a sheet, without waiting for a card."""
    messages_per_second: float
    """The scenes allow time for this rate."""
    typed_share: float
    """The share of students who type their work. The others upload it."""

    def student(self, number: int, username: str, name: str) -> Student: ...

    def running(
        self, course: Course, instructor: Student, students: Sequence[Student], *, signed_in: bool
    ) -> AbstractAsyncContextManager[Process]:
        """Runs the bot. The instructor is always signed in."""
        ...

    def calls(self) -> Counter[str]: ...

    def activity(self) -> int:
        """A counter that stands still while the bot is idle."""
        ...

    def too_fast(self) -> int: ...


@dataclass(slots=True)
class Hall:
    cluster: LocalCluster
    bot: Process
    service: Service
    lms: LmsClient
    """With the session of the instructor, to prepare and check the scenes."""
    instructor: Student
    students: Sequence[Student]
    lone: Sequence[Student]
    """They do the same as the others, but one by one."""
    random: Random
    scan_bytes: int = 0
    """If set, everybody hands in a scan of this size, and a hall of any size takes the full time."""
    barrier: Barrier | None = None
    """Shared with the hall of an earlier release."""
    _killed_cpu_seconds: float = 0.0
    _killed_reads: float = 0.0
    _cpu_when_quiet: dict[str, float] = field(default_factory=dict)

    @property
    def everybody(self) -> list[Student]:
        return [*self.lone, *self.students]

    @property
    def is_full(self) -> bool:
        return bool(self.scan_bytes) or len(self.students) >= FULL_HALL

    def scaled(self, seconds: float) -> float:
        """A smaller hall arrives in a shorter time, so that the load is the same."""
        return seconds if self.is_full else seconds * len(self.students) / FULL_HALL

    def arrival(self, seconds: float, alpha: float, beta: float) -> float:
        """A time within `seconds`. The class comes in a wave with the shape of this beta distribution."""
        return self.scaled(seconds) * self.random.betavariate(alpha, beta)

    def patience(self) -> float | None:
        """A random value for Step.patience."""
        return self.random.uniform(2, 6) if self.random.random() < IMPATIENT_SHARE else None

    async def quiet(self) -> None:
        """Waits until the bot is idle. Raises TimeoutError."""
        async with asyncio.timeout(QUIET_SECONDS_MAX):
            known, since = -1, 0.0
            while known != self.service.activity() or time.monotonic() < since + QUIET_SECONDS:
                has_changed, known = known != self.service.activity(), self.service.activity()
                await asyncio.sleep(LOOK_SECONDS)
                if has_changed:
                    since, self._cpu_when_quiet = time.monotonic(), self._cpu_seconds()

    async def meet_other_hall(self) -> None:
        """So that both are measured at the same time. Raises BrokenBarrierError if the other has failed."""
        if self.barrier:
            await asyncio.to_thread(self.barrier.wait)

    def kill(self, node_id: str) -> None:
        self._killed_reads += metrics_of(self.cluster, node_id)[READS]
        self._killed_cpu_seconds += cpu_seconds_with_children(self.cluster.node(node_id).pid() or 0)
        self.cluster.node(node_id).kill()

    @contextmanager
    def counting(self) -> Iterator[Work]:
        """The result is complete after the block. If that ends with `quiet`, the CPU time leaves out the
        idle seconds, in which the heartbeats would outweigh the work of a small hall."""
        work, reads, cpu = Work(), self._reads(), self._cpu_seconds()
        calls, messages, too_fast = self.service.calls(), self._messages(), self.service.too_fast()
        self._cpu_when_quiet = {}
        yield work
        after = self._cpu_when_quiet or self._cpu_seconds()
        work.calls = self.service.calls() - calls
        work.messages = self._messages() - messages
        work.too_fast = self.service.too_fast() - too_fast
        work.cpu_seconds = {name: seconds - cpu[name] for name, seconds in after.items()}
        work.reads = self._reads() - reads

    def _reads(self) -> float:
        running = (node_id for node_id, node in self.cluster.nodes.items() if node.pid())
        return self._killed_reads + sum(metrics_of(self.cluster, node_id)[READS] for node_id in running)

    def _messages(self) -> int:
        return sum(len(each.shown) for each in (self.instructor, *self.everybody))

    def _cpu_seconds(self) -> dict[str, float]:
        def of(*processes: Process) -> float:
            return sum(cpu_seconds_with_children(pid) for process in processes if (pid := process.pid()))

        return {
            "bot": of(self.bot),
            "nodes": of(*self.cluster.nodes.values()) + self._killed_cpu_seconds,
            "tutor": of(self.cluster.tutor),
            f"{self.service.name} and students": time.process_time(),
        }


def request_id() -> str:
    return uuid.uuid4().hex


@asynccontextmanager
async def open_hall(
    folder: Path, service: Service, size: int, seed: int, *, signed_in: bool, with_tutor: bool
) -> AsyncIterator[Hall]:
    """The students are on the roster, and `signed_in` unless they are to come through the invitation."""
    cluster = with_metrics(open_or_create(folder))
    client = connect(cluster)
    try:
        cluster.start(with_tutor=with_tutor)
        accounts = load_accounts(cluster.folder)
        await load_course(cluster, client, accounts)
        administrator, teacher = [
            await client.login(account.username, account.password)
            for account in (first_account(accounts, role) for role in ("administrator", "instructor"))
        ]
        password = accounts[teacher.user.username].password
        course = Course(cluster, client.as_user(administrator.token), teacher, password)
        instructor = service.student(FIRST_NUMBER - 1, teacher.user.username, teacher.user.display_name)
        students = [_student(service, number) for number in range(LONE_STUDENTS + size)]
        rows = [
            RosterRow(
                username=each.username, display_name=each.name, role="student", sourced_id=str(each.number)
            )
            for each in students
        ]
        await course.administrator.import_roster(request_id(), rows)
        if with_tutor:
            await wait_for_models(client)
        async with service.running(course, instructor, students, signed_in=signed_in) as bot:
            lone, others = students[:LONE_STUDENTS], students[LONE_STUDENTS:]
            yield Hall(
                cluster, bot, service, client.as_user(teacher.token), instructor, others, lone, Random(seed)
            )
    finally:
        await client.close()
        cluster.stop()


def _student(service: Service, number: int) -> Student:
    """The name is made of the digits of the number."""
    word = "".join(_SYLLABLES[int(digit)] for digit in f"{number:04}")
    return service.student(FIRST_NUMBER + number, f"s{number:04}", f"{word[4:].title()}n {word.title()}")
