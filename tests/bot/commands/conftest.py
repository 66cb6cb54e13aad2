"""A classroom in one process whose clock the test holds, and chats of the people in it."""

from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest
import pytest_asyncio

from bot.client import LmsClient
from bot.commands.registry import build_registry
from bot.core.dates import Calendar
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.registry import Registry
from tests.bot.commands.chatting import Chat, chat_of
from tests.solo.classroom import SoloClassroom, seated


@dataclass(slots=True)
class Clock:
    """Stands on Tuesday, 3 November 2026, noon in UTC, until it is moved."""

    time: datetime = field(default_factory=lambda: datetime(2026, 11, 3, 12, 0, tzinfo=UTC))

    def __call__(self) -> datetime:
        return self.time

    def pass_by(self, span: timedelta) -> None:
        self.time += span


@pytest.fixture
def clock() -> Clock:
    return Clock()


@pytest.fixture
def calendar(clock: Clock) -> Calendar:
    return Calendar(clock, ZoneInfo("Europe/Berlin"))


@pytest_asyncio.fixture
async def classroom(clock: Clock) -> AsyncIterator[SoloClassroom]:
    async with seated(clock, time_zone="Europe/Berlin") as classroom:
        yield classroom


@pytest.fixture
def client(classroom: SoloClassroom) -> LmsClient:
    return classroom.client


@pytest.fixture
def shown_answers() -> ShownAnswers:
    return ShownAnswers()


@pytest.fixture
def registry(client: LmsClient, calendar: Calendar, shown_answers: ShownAnswers) -> Registry:
    return build_registry(client, calendar, shown_answers)


@pytest.fixture
def chat(client: LmsClient, registry: Registry) -> Callable[[str], Awaitable[Chat]]:
    """A chat of the person with this username."""
    return lambda username: chat_of(client, registry, username)
