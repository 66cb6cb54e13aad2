"""The demo course in its third week, in one process, and chats with the bot in it."""

import csv
import tomllib
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta
from functools import partial
from itertools import count
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from zoneinfo import ZoneInfo

from bot.client import (
    AssignmentRules,
    LmsClient,
    NewAnnouncement,
    NewMaterial,
    NewQuizAnswer,
    NewRegrade,
    QuizQuestion,
    team_change,
)
from bot.commands.registry import build_registry
from bot.core.chat_state import ChatState, Dialog
from bot.core.command import Run
from bot.core.dates import Calendar
from bot.core.engine import Engine
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.messages import FileRef, Incoming, Reply, Role
from bot.core.previews.rehearsal import REHEARSING
from bot.state.store import BotStore
from demo.classroom import COURSE
from lms_cluster.config import DEFAULT_LIMITS
from protos.command_pb2 import Command
from protos.lms_pb2 import RECIPIENT_TUTOR
from tests.bot.place import Place, as_shown
from tests.query_client import Queries
from tests.solo.classroom import SoloClassroom
from tests.transcripts.quoting_tutor import quoting_tutor

USERS = {Role.STUDENT: "amara", Role.INSTRUCTOR: "okonkwo", Role.ADMINISTRATOR: "admin"}
NOT_KEPT = "That looks like a password"
NOW = datetime(2026, 11, 3, 12, tzinfo=UTC)
"""A Tuesday."""
_NO_LIMITS = replace(DEFAULT_LIMITS, **dict.fromkeys(DEFAULT_LIMITS.__dataclass_fields__, 10**6))
_WITHOUT_TAP = frozenset(
    {"record_tutor_answer", "report_tutor_delay", "remind_of_due", "delete_uploads", "read_material"}
)
"""What the nodes write themselves, and the note that a student has opened a material."""
_QUESTIONS = (
    QuizQuestion(text="Who answers the client?", points=1, choices=("the primary", "a backup"), right=(0,)),
    QuizQuestion(text="How many of 5 servers can fail?", points=1, number="2"),
)


def password_of(username: str) -> str:
    return f"purple walrus {username}"


@dataclass(slots=True)
class Clock:
    time: datetime = NOW

    def __call__(self) -> datetime:
        return self.time


class Course:
    """Chats have the names of their users."""

    def __init__(self, classroom: SoloClassroom, clock: Clock, folder: Path) -> None:
        self.classroom = classroom
        self.clock = clock
        self.place = Place()
        self.store = BotStore(folder / "bot.db", self.place.name)
        self.registry = build_registry(classroom.client, Calendar(clock, ZoneInfo("UTC")), ShownAnswers())
        self.begun: list[Dialog] = []
        """The commands that have run, or prepared their card."""
        for name, command in self.registry.commands.items():
            confirm = command.confirm and replace(
                command.confirm, card=partial(self._watched, command.confirm.card)
            )
            self.registry.commands[name] = replace(
                command, run=partial(self._watched, command.run), confirm=confirm
            )
        self.saved: list[str] = []
        """The kinds of the writes that need a tap."""
        self.asked: list[str] = []
        """The questions for the tutor."""
        classroom.after_each(self._note)
        self._numbers = count(1)
        self.restart()

    def restart(self) -> None:
        self.engine = Engine(self.place, self.registry, self.store, lambda: self.clock().timestamp())

    async def sign_in(self, username: str) -> Person:
        person = Person(self, username)
        await person.say(f"/login {username}")
        assert (await person.say(password_of(username))).startswith("Welcome")
        return person

    async def hear(self, chat: str, **content: Any) -> list[Reply]:
        before, number = len(self.place.said), str(next(self._numbers))
        await self.engine.handle(Incoming(self.place.name, chat, number, message=f"m{number}", **content))
        return [reply for _chat, reply in self.place.said[before:]]

    def _note(self, command: Command) -> None:
        kind = command.WhichOneof("data")
        if command.submit.only_time:
            return  # the nodes refuse it, and note only when the work was there
        if kind == "mark_thread" and not command.mark_thread.HasField("follow"):
            return  # opening a thread marks it as read, as with a material
        if kind == "ask" and command.ask.recipient == RECIPIENT_TUTOR:
            self.asked.append(command.ask.text)
        elif kind not in _WITHOUT_TAP and not getattr(getattr(command, kind), "dry_run", False):
            self.saved.append(kind)

    async def _watched(self, run: Run, chat: Any, values: Mapping[str, Any]) -> Any:
        if not REHEARSING.get():
            self.begun.append(chat.running)
        return await run(chat, values)


@dataclass(slots=True)
class Person:
    course: Course
    chat: str
    replies: list[Reply] = field(default_factory=list)
    """The replies to the last message."""

    @property
    def state(self) -> ChatState:
        return self.course.store.load(self.chat)

    async def say(self, text: str, *files: str, **content: Any) -> str:
        sent = tuple(FileRef(name, "text/plain", 10, name) for name in files)
        self.replies = await self.course.hear(self.chat, text=text, files=sent, **content)
        return "\n".join(as_shown(self.replies))

    async def press(self, label: str) -> str:
        (data,) = (
            each.data
            for reply in self.replies
            for row in reply.buttons
            for each in row
            if each.label == label
        )
        return await self.say("", press=data)


_state = b""
"""To copy the classroom is faster than to fill it."""


@asynccontextmanager
async def demo_course() -> AsyncIterator[Course]:
    global _state  # noqa: PLW0603
    clock = Clock()
    async with SoloClassroom(clock, quoting_tutor, _state, _NO_LIMITS) as classroom:
        if not _state:
            await _fill(classroom, clock)
            _state = classroom.state()
        with TemporaryDirectory() as folder:
            course = Course(classroom, clock, Path(folder))
            try:
                yield course
            finally:
                course.store.close()


async def _fill(classroom: SoloClassroom, clock: Clock) -> None:
    clock.time = NOW - timedelta(days=2)
    users: dict[str, LmsClient] = {}
    with (COURSE / "roster.csv").open(encoding="utf-8") as roster:
        for row in csv.DictReader(roster):
            name = row["username"]
            classroom.seat(name, row["display_name"], row["role"], password_of(name))
            users[name] = classroom.client.as_user(
                (await classroom.client.login(name, password_of(name))).token
            )
    request = partial(next, (f"request-{number:08}" for number in count()))
    instructor = users["okonkwo"]
    for path in sorted((COURSE / "materials").glob("*.md")):
        file = await instructor.upload(path.name, "text/markdown", path.read_bytes())
        title = path.read_text(encoding="utf-8").splitlines()[0].lstrip("# ")
        await instructor.post(request(), NewMaterial(title=title, topic="Distributed systems", file=file))
    assignments = tomllib.loads((COURSE / "course.toml").read_text(encoding="utf-8"))["assignment"]
    for each, day in zip(assignments, (2, 10, 17), strict=True):
        await instructor.add_assignment(
            request(), each["title"], each["instructions"], each["points"], _on(day)
        )
    for title, day in (("Replication check", 6), ("Raft basics", 13)):
        rules = AssignmentRules(cutoff=_on(day), attempts_max=1)
        await instructor.add_quiz(request(), title, "", _on(day), rules, _QUESTIONS)
    await instructor.add_assignment(request(), "Essay: consistency in practice", "Four pages.", 40, _on(24))
    await instructor.set_teams(request(), team_change("A6", [], 3))
    for name, assignment in (
        *((name, "A1") for name in ("amara", "bilal", "carmen", "dmitri")),
        ("amara", "A2"),
        ("emeka", "A2"),
    ):
        await users[name].submit(request(), assignment, f"The solution of {name}.", ())
    await users["bilal"].post(
        request(), NewQuizAnswer(assignment_id="A4", attempt=1, question=0, choices=(0,))
    )
    await users["bilal"].post(request(), NewQuizAnswer(assignment_id="A4", attempt=1, question=1, number="2"))
    for submission, points, released in (("S1", 16, True), ("S2", 14, False), ("S3", 12, True)):
        await instructor.put_grade(request(), submission, points, "See page 1.", 0, release=released)
    await users["carmen"].post(request(), NewRegrade(assignment_id="A1", reason="The diagram is on page 2."))
    await Queries(users["bilal"]).ask_staff(request(), "Are handwritten diagrams accepted?")
    await Queries(users["amara"]).ask_staff(request(), "Is the exam open book?")
    await Queries(instructor).answer(request(), "Q2", "Yes, it is.")
    await users["amara"].ask_tutor(request(), "What is partial failure?")
    await instructor.post(request(), NewAnnouncement(text="Office hours move to Thursday."))
    clock.time = NOW


def _on(day: int) -> datetime:
    return NOW.replace(day=day, hour=18)
