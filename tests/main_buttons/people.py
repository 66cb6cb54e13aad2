"""People who use the whole bot, and who answer every card with its main button."""

from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager, closing
from datetime import datetime
from typing import Any
from uuid import uuid4
from zoneinfo import ZoneInfo

from bot.client import LmsClient
from bot.commands.registry import build_registry
from bot.commands.routing import actions
from bot.core.chat_state import ChatState, Session
from bot.core.dates import Calendar
from bot.core.dispatch.action_runner import ActionCall
from bot.core.engine import Engine
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.messages import Button, FileRef, Frontend, Incoming, Reply, Weight
from bot.state.store import BotStore
from tests.bot.commands.conftest import Clock
from tests.bot.place import Place
from tests.solo.classroom import SoloClassroom

STEPS_MAX = 8
"""The most questions and cards of one task."""


class Stuck(AssertionError):
    """The task was refused, or its main buttons do not finish it."""


def buttons(reply: Reply) -> list[Button]:
    return [button for row in reply.buttons for button in row]


def main_button(offered: list[Button]) -> Button | None:
    """The primary button. A card that withdraws something has a red one in its place."""
    confirming = (each for each in offered if each.data.startswith("confirm:"))
    return next((each for each in offered if each.weight is Weight.PRIMARY), next(confirming, None))


def shown(reply: Reply) -> str:
    labels = (f"[{'*' * (each.weight is Weight.PRIMARY)}{each.label}]" for each in buttons(reply))
    return " ".join([reply.text.plain, *labels])


class _Screens(Place):
    def __init__(self) -> None:
        super().__init__()
        self.uploads: dict[str, bytes] = {}

    async def fetch(self, file: FileRef) -> bytes:
        return self.uploads[file.handle]


class Campus:
    """One node and one bot. `conversation` has every message, for the report of a failure."""

    def __init__(self, classroom: SoloClassroom, clock: Clock) -> None:
        self.classroom, self.clock = classroom, clock
        self.screens = _Screens()
        self.conversation: list[str] = []
        calendar = Calendar(clock, ZoneInfo("UTC"), classroom.client.course_details.time_zone)
        registry = build_registry(classroom.client, calendar, ShownAnswers())
        self.store = BotStore(classroom.folder / "bot.db", self.screens.name)
        self.engine = Engine(self.screens, registry, self.store, lambda: clock().timestamp())

    async def join(self, username: str, role: str, frontend: Frontend = Frontend.OTHER) -> Person:
        self.classroom.seat(username, username.title(), role, "purple walrus")
        token = self.classroom.open_session(username)
        client = self.classroom.client.as_user(token)
        self.store.save(username, ChatState(session=Session.of(await client.account(), token, "")))
        return Person(self, username, client, frontend)

    def wait_until(self, time: datetime) -> None:
        """Moves the clock, and lets the leader do the work that is due by then."""
        self.clock.time = time
        self.conversation.append(f"--- {time:%a %d %b %H:%M}")
        while True:
            applied = self.classroom.kinds.total()
            self.classroom.run_scheduled()
            if self.classroom.kinds.total() == applied:
                return


class Person:
    def __init__(self, campus: Campus, username: str, client: LmsClient, frontend: Frontend) -> None:
        self.username, self.client = username, client
        self._campus, self._frontend = campus, frontend

    async def do(
        self, message: str, files: Mapping[str, bytes] | None = None, answers: Mapping[str, str] | None = None
    ) -> Reply:
        """Starts a task, and presses main buttons until something is saved or a file arrives."""
        reply = await self.follow(await self.say(message, files), answers)
        if not (reply.saved or reply.files):
            raise Stuck(f"{self.username} cannot go on from: {shown(reply)}")
        return reply

    async def follow(self, reply: Reply, answers: Mapping[str, str] | None = None) -> Reply:
        """Presses main buttons as far as they lead. `answers` has the label to choose, by a word of the
        question. It is only for a question without a main button."""
        for _ in range(STEPS_MAX):
            button = main_button(buttons(reply)) or _answer(reply, answers or {})
            if reply.saved or reply.files or button is None:
                break
            reply = await self.press(button)
        return reply

    async def say(self, message: str, files: Mapping[str, bytes] | None = None) -> Reply:
        self._campus.screens.uploads |= files or {}
        sent = tuple(
            FileRef(name, "text/plain", len(content), name) for name, content in (files or {}).items()
        )
        return await self._send(" ".join([message, *(files or ())]), text=message, files=sent)

    async def press(self, button: Button) -> Reply:
        return await self._send(f"[{button.label}]", press=button.data)

    async def in_page(self, name: str, request: object) -> Any:
        """Sends an action or a query as the page does, and confirms its question. Returns the result."""
        effects = 0
        for _ in range(STEPS_MAX):
            call = ActionCall(actions()[name], request, effects)
            outcome = await self._campus.engine.act(self._incoming(Frontend.PAGE), call)
            if outcome.effects is None:
                break
            effects = outcome.effects
        if outcome.reply.refused or outcome.effects is not None:
            raise Stuck(f"{self.username} cannot go on from {name}: {outcome.reply.text.plain}")
        return outcome.reply.result

    async def _send(self, description: str, **content: Any) -> Reply:
        said = self._campus.screens.said
        said.clear()
        await self._campus.engine.handle(self._incoming(self._frontend, **content))
        replies = [reply for chat, reply in said if chat == self.username]
        self._campus.conversation += [f"{self.username}> {description}", *map(shown, replies)]
        return replies[-1]

    def _incoming(self, frontend: Frontend, **content: Any) -> Incoming:
        request_id = uuid4().hex
        return Incoming(
            self._campus.screens.name,
            self.username,
            request_id,
            message=request_id,
            frontend=frontend,
            **content,
        )


def _answer(question: Reply, answers: Mapping[str, str]) -> Button | None:
    labels = [label.lower() for word, label in answers.items() if word in question.text.plain.lower()]
    return next((each for each in buttons(question) for label in labels if label in each.label.lower()), None)


@asynccontextmanager
async def opened(start: datetime) -> AsyncIterator[Campus]:
    clock = Clock(start)
    async with SoloClassroom(clock) as classroom:
        classroom.seat("root", "Root", "administrator", "purple walrus")
        campus = Campus(classroom, clock)
        with closing(campus.store):
            yield campus
