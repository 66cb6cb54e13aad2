"""The student Ada in each chat service, and the instructor Grace. The nodes and the bots share one clock."""

import io
from collections.abc import Awaitable, Callable
from contextlib import asynccontextmanager, closing
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import partial
from zoneinfo import ZoneInfo

import pytest
import pytest_asyncio

from bot.adapters.console.adapter import ConsoleAdapter
from bot.adapters.console.input import PipedLines
from bot.adapters.console.output import Output, TextPrinter
from bot.adapters.telegram import rate_limits
from bot.commands.registry import build_registry
from bot.core.dates import Calendar
from bot.core.dispatch import ended_prompts
from bot.core.engine import Engine
from bot.core.memory.shown_answers import ShownAnswers
from bot.state.attempts import NodeAttempts
from bot.state.store import BotStore
from lms_cluster.classroom.quizzes import outages
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.people import Person
from tests.bot.telegram.running import running
from tests.bot.telegram.server import BotApiServer
from tests.bot.web import serving
from tests.bot.web.client import Page, buttons_of, text_of
from tests.solo.classroom import seated
from tests.transcripts.quoting_tutor import quoting_tutor


@dataclass
class Clock:
    time: datetime

    def __call__(self) -> datetime:
        return self.time

    def seconds(self) -> float:
        return self.time.timestamp()

    def skip(self, **span: float) -> None:
        self.time += timedelta(**span)


@dataclass
class User:
    """Takes three seconds for each message. Its methods return the replies. It ignores notifications, which
    arrive at any moment, and can have a button with the same label as a reply."""

    clock: Clock
    send: Callable[..., Awaitable[str]]

    async def say(self, text: str, **options) -> str:
        self.clock.skip(seconds=3)
        return await self.send(text, "", **options)

    async def press(self, label: str) -> str:
        self.clock.skip(seconds=3)
        return await self.send("", label)

    async def sign_in(self, name: str) -> User:
        await self.say(f"/login {name}")
        assert "Signed in" in await self.say(f"correct horse {name}")
        return self


@asynccontextmanager
async def console(client, clock, folder, *, at_terminal=True, stores_drafts=False):
    printed = io.StringIO()
    printer = TextPrinter(Output(printed), styled=False)
    adapter = ConsoleAdapter(
        "me", PipedLines(io.BytesIO()), printer, folder, at_terminal=at_terminal, clock=clock.seconds
    )
    registry = build_registry(client, Calendar(clock, ZoneInfo("UTC")), ShownAnswers())

    async def send(text: str, label: str) -> str:
        before = len(printed.getvalue())
        adapter.lines = PipedLines(io.BytesIO((text or f":press {label}").encode()))
        await adapter.run(engine.handle)
        return printed.getvalue()[before:]

    folder.mkdir(exist_ok=True)
    with closing(BotStore(folder / "bot.db", adapter.name)) as store:
        engine = Engine(adapter, registry, store, clock.seconds)
        if stores_drafts:
            NodeAttempts(client, store, registry, adapter, clock.seconds).attach(engine)
        yield User(clock, send)


@asynccontextmanager
async def telegram(client, clock, folder):
    def replies():
        return [each for each in person.messages() if "🔔" not in each.text]

    async def send(text: str, label: str, sent: datetime | None = None) -> str:
        """`sent`: the message has waited for the bot since then."""
        before, now = {each.id: each.text for each in person.messages()}, clock.time
        clock.time = sent or now
        if label:
            update = person.tap([each for each in replies() if label in each.labels][-1], label)
        else:
            update = person.say(text)
        clock.time = now
        await bot.handled(update)
        changed = [each for each in replies() if before.get(each.id) != each.text]
        return "\n".join(f"{each.text} {each.labels}" for each in changed)

    async with BotApiServer() as server:
        server.clock = clock.seconds
        person, bot = Person(server, 1001), Chatting(server, client, folder / "bot.db")
        async with running(bot.converse(), server):
            yield User(clock, send)


@asynccontextmanager
async def web(client, clock, folder):
    async def send(text: str, label: str) -> str:
        if label:
            pressed = [
                {"press": button["data"], "pressedOn": message["id"]}
                for message in page.messages.values()
                for button in buttons_of(message)
                if button["label"] == label and message["kind"] != "notification"
            ]
            await page.post(blocks=True, **pressed[-1])
            await page.poll()
        else:
            await page.say(text, blocks=True)
        if page.chat["endsWithBrowser"]:  # the session of staff must outlast the jumps of the clock
            await page.request("POST", "api/own-device", json={"owner": page.chat["owner"]})
        return f"{text_of(page.last)} {[each['label'] for each in buttons_of(page.last)]}"

    async with (
        serving.serving(client, folder, clock=clock.seconds, moves_calendar=True) as served,
        Page(served.url) as page,
    ):
        yield User(clock, send)


SERVICES = {
    "console": console,
    "script": partial(console, at_terminal=False),
    "telegram": telegram,
    "page": web,
}
in_any_service = pytest.mark.parametrize(
    "service", ["console", *(pytest.param(each, marks=pytest.mark.long) for each in ("telegram", "page"))]
)
"""For a rule that does not depend on how a service dates or shows messages."""


@pytest.fixture
def clock() -> Clock:
    return Clock(datetime.now(UTC).replace(second=0, microsecond=0))


@pytest_asyncio.fixture
async def classroom(clock, monkeypatch):
    """A jump of the clock is no outage."""
    monkeypatch.setattr(outages, "OUTAGE_MIN_MS", 10**9)
    async with seated(clock, tutor=quoting_tutor) as classroom:
        yield classroom


@pytest.fixture
def staff(classroom):
    return classroom.client.as_user(classroom.open_session("grace"))


@pytest.fixture(params=["console", "telegram", "page"])
def service(request) -> str:
    return request.param


@pytest_asyncio.fixture
async def visitor(service, classroom, clock, tmp_path, monkeypatch):
    monkeypatch.setattr(rate_limits, "IN_A_SECOND", 1000)
    monkeypatch.setattr(rate_limits, "CHAT_AT_ONCE", 1000)
    monkeypatch.setattr(ended_prompts, "END_CHECK_SECONDS", 120)
    monkeypatch.setattr(serving, "run_adapter", partial(serving.run_adapter, clock=clock.seconds))
    async with SERVICES[service](classroom.client, clock, tmp_path) as user:
        yield user


@pytest_asyncio.fixture
async def ada(visitor):
    return await visitor.sign_in("ada")


@pytest_asyncio.fixture
async def grace(classroom, clock, tmp_path):
    async with console(classroom.client, clock, tmp_path / "grace") as user:
        yield await user.sign_in("grace")
