"""Runs the simulated course on real nodes, one of which is killed every day, and checks the result."""

import asyncio
import secrets
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from datetime import datetime, time, timedelta
from pathlib import Path
from random import Random

from bot.core.messages import Role
from demo.classroom import Account, add_first_administrator
from lms_cluster.config import CLUSTER_FILE
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.dev_cluster.process import Process
from tests.classday.accounts import Renaming, create_accounts, start_new_term
from tests.classday.arrival import Arrival
from tests.classday.assignments import CourseTotal, Tasks
from tests.classday.chat import ZONE, Bot, Person, RecordingAdapter, Unexpected
from tests.classday.checks import Secrets, gradebook_differences, notices_in
from tests.classday.communication import Announcements, Corrections, Questions
from tests.classday.course import Course, Scene
from tests.classday.materials import Pages, Solution, Syllabus
from tests.classday.model import DAY, Notice
from tests.classday.node import SimulatedClock
from tests.classday.plan import Plan, generate
from tests.classday.prepared_term import WEEK_OPENS, PreparedTerm
from tests.classday.projects import Practice, Project
from tests.classday.quizzes import WeeklyQuiz
from tests.classday.sections import SECTIONS, Labs
from tests.classday.syllabus import CourseRules, rule_differences
from tests.system.forked import ForkedNode

NODES = 3
INSTRUCTORS = 3
KILL_AFTER_SECONDS = 0.3
DAYS_BETWEEN_BOT_RESTARTS = 3


@dataclass(slots=True)
class Result:
    submissions: int = 0
    grades: int = 0
    questions: int = 0
    notifications: int = 0
    replies: int = 0
    kills: Counter[str] = field(default_factory=Counter)
    wrong: list[str] = field(default_factory=list)
    """A sentence for everything that differs from what it should be."""


class SimulatedCluster(LocalCluster):
    """All nodes have the same simulated clock. They are forked, because one restarts every day."""

    @property
    def clock(self) -> SimulatedClock:
        return SimulatedClock(self._clock_file)

    @property
    def _clock_file(self) -> Path:
        return self.folder / "clock"

    def _node_process(self, node_id: str, *more: str) -> Process:
        arguments = ("--config", str(self.folder / CLUSTER_FILE), "--node", node_id, *more)
        with_clock = (str(self._clock_file), *arguments)
        return ForkedNode(node_id, "tests.classday.node", with_clock, self.folder / "run")


class Simulation:
    """Of a course with so many `students` and `days`. The same `seed` generates the same events."""

    def __init__(self, folder: Path, seed: int, students: int, days: int) -> None:
        self._folder = folder
        self._random = Random(seed)
        self._adapter = RecordingAdapter()
        self._secrets = Secrets()
        people = [
            *(
                Person(
                    f"st-{n:03}",
                    f"Zuri{n:03} Okafor",
                    Role.STUDENT,
                    self._adapter,
                    SECTIONS[n % len(SECTIONS)],
                )
                for n in range(students)
            ),
            *(
                Person(f"in-{n}", f"Noor{n} Haddad", Role.INSTRUCTOR, self._adapter)
                for n in range(INSTRUCTORS)
            ),
            *(
                Person(f"ta-{n}", f"Ravi{n} Menon", Role.ASSISTANT, self._adapter, section)
                for n, section in enumerate(SECTIONS)
            ),
            Person("root", "Root", Role.ADMINISTRATOR, self._adapter),
        ]
        self._people = {person.chat: person for person in people}
        self._plan: Plan = generate(self._random, [f"st-{n:03}" for n in range(students)], days)
        self._result = Result()
        self._killed = ""
        """The node that was killed last."""
        self._cluster: SimulatedCluster
        self._bot: Bot
        self._course: Course

    async def run(self, report: Callable[[str], None]) -> Result:
        """`report` gets a line for each day. Raises Unexpected and ClusterError."""
        self._cluster = await asyncio.to_thread(
            SimulatedCluster.create, self._folder, NODES, time_zone=ZONE.key
        )
        first_day = _first_day(self._cluster.clock())
        self._cluster.clock.advance_to(first_day + timedelta(hours=7))
        self._course = Course(self._people, self._cluster.clock, first_day, self._notices, self._result.wrong)
        try:
            await asyncio.to_thread(self._cluster.start)
            await self._start_bot()
            try:
                await self._play(report)
                await self._check()
            finally:
                await self._bot.stop()
        finally:
            await asyncio.to_thread(self._cluster.stop)
        return self._result

    async def _start_bot(self) -> None:
        self._bot = Bot(self._cluster.config.addresses, self._folder, self._adapter, self._cluster.clock)
        await self._bot.start()

    async def _restart_bot(self) -> None:
        await self._bot.stop()
        await self._start_bot()

    # --- the course ---

    def _scenes(self) -> Iterator[Scene]:
        course, plan = self._course, self._plan
        yield from Announcements(course, plan.days).scenes()
        yield from Pages(course, plan.days).scenes()
        yield from Syllabus(course).scenes()
        yield from PreparedTerm(course, plan.days).scenes()
        yield from Solution(course).scenes()
        yield from Tasks(course, plan.tasks).scenes()
        yield from Labs(course).scenes()
        yield from Practice(course).scenes()
        yield from Project(course).scenes()
        yield from WeeklyQuiz(course).scenes()
        yield from CourseTotal(course, plan.days).scenes()
        yield from CourseRules(course).scenes()
        yield from Corrections(course, self._secrets).scenes()
        yield from Renaming(course).scenes()
        yield from Questions(course, self._secrets, plan.questions).scenes()

    async def _play(self, report: Callable[[str], None]) -> None:
        root = Account("root", "Root", "administrator", secrets.token_urlsafe())
        await asyncio.to_thread(add_first_administrator, self._cluster, root)
        await create_accounts(
            self._course, root.password, Arrival(self._course, self._adapter, self._restart_bot)
        )
        scenes = sorted(self._scenes(), key=lambda scene: scene.at)
        for day, planned in enumerate(self._plan.kills):
            today = [scene for scene in scenes if scene.at // DAY == day]
            with_kill = self._random.choice([scene for scene in today if scene.with_kill])
            with_kill = next((scene for scene in today if scene.name == WEEK_OPENS), with_kill)
            victim = "leader" if with_kill.name == WEEK_OPENS else planned
            for scene in today:
                self._cluster.clock.advance_to(self._course.moment(scene.at))
                try:
                    await (self._play_with_kill(scene, victim) if scene is with_kill else scene.play())
                except Unexpected as error:
                    raise Unexpected(f"day {day + 1}, {scene.name}: {error}") from error
            if day % DAYS_BETWEEN_BOT_RESTARTS == 2:
                await self._restart_bot()
            report(
                f"day {day + 1} of {self._plan.days}: {self._counts()}; {victim} killed in “{with_kill.name}”"
            )
        self._cluster.clock.advance_to(self._course.moment(self._plan.days * DAY + timedelta(hours=12)))

    async def _play_with_kill(self, scene: Scene, victim: str) -> None:
        """The previous victim has restarted before, so a majority of the nodes runs all the time."""
        if self._killed:
            await asyncio.to_thread(self._cluster.wait_caught_up, self._killed)
        playing = asyncio.ensure_future(scene.play())
        await asyncio.sleep(KILL_AFTER_SECONDS)
        self._result.kills[victim] += 1
        self._killed = (
            await asyncio.to_thread(self._cluster.wait_for_leader) if victim == "leader" else victim
        )
        await asyncio.to_thread(self._cluster.node(self._killed).kill)
        await playing
        self._cluster.node(self._killed).start()

    def _counts(self) -> str:
        model = self._course.model
        return f"{len(model.submissions)} submissions, {len(model.grades)} grades"

    # --- the result ---

    async def _check(self) -> None:
        wrong = self._result.wrong
        wrong += await gradebook_differences(self._course)
        wrong += await rule_differences(self._course)
        await start_new_term(self._course)
        wrong += await gradebook_differences(self._course)
        await self._check_notifications()
        wrong += self._secrets.violations(self._people.values(), self._adapter)
        await asyncio.to_thread(self._cluster.wait_equal_state)
        self._result.submissions = len(self._course.model.submissions)
        self._result.grades = len(self._course.model.grades)
        self._result.questions = len(self._secrets.asked_by)
        self._result.notifications = sum(map(len, self._adapter.notifications.values()))
        self._result.replies = sum(map(len, self._adapter.replies.values()))

    async def _check_notifications(self) -> None:
        expected, wrong = self._course.model.notices, self._result.wrong
        try:
            await self._course.wait_notified()
        except Unexpected as error:
            wrong.append(str(error))
        unexpected = self._notices() - expected
        wrong += [f"{chat} was notified of {notice}: {n}" for (chat, notice), n in unexpected.items()]

    def _notices(self) -> Counter[tuple[str, Notice]]:
        """How often each chat was notified of each item."""
        found: Counter[tuple[str, Notice]] = Counter()
        for chat, notifications in self._adapter.notifications.items():
            for notice, times in notices_in(notifications, self._course.model).items():
                found[chat, notice] += times
        return found


def _first_day(now: datetime) -> datetime:
    """Midnight of a Thursday at the end of October, so that summer time ends on the fourth day."""
    for year in (now.year, now.year + 1):
        last = datetime(year, 10, 31, tzinfo=ZONE)
        sunday = last - (last.isoweekday() % 7) * DAY
        if sunday - 3 * DAY > now:
            break
    return datetime.combine(sunday.date() - 3 * DAY, time(), ZONE)
