"""A classroom whose bot is stopped and started, with a clock that the test moves."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path

import pytest
import pytest_asyncio

from bot.adapters.telegram import Receiver, absences
from bot.client import LmsClient
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.running import running
from tests.bot.telegram.server import BotApiServer
from tests.solo.classroom import SoloClassroom, seated

START = datetime(2026, 11, 3, 12, tzinfo=UTC).timestamp()
HOUR = 3600.0


@dataclass
class World:
    """Telegram, the bot and the classroom have one clock, which moves only when a test moves it."""

    server: BotApiServer
    folder: Path
    ahead: float = 0.0

    def now(self) -> float:
        return START + self.ahead

    @asynccontextmanager
    async def bot(self, client: LmsClient, receiving: Receiver | None = None) -> AsyncIterator[Chatting]:
        chatting = Chatting(self.server, client, self.folder / "bot.db", receiving)
        async with running(chatting.converse(), self.server):
            yield chatting


@pytest.fixture
def world(server: BotApiServer, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> World:
    """Its bot shows no card again, which it would do at any moment after a jump of the clock."""
    monkeypatch.setattr(absences, "SETTLE_SECONDS", HOUR)
    world = World(server, tmp_path)
    server.clock = world.now
    return world


@pytest_asyncio.fixture
async def classroom(world: World) -> AsyncIterator[SoloClassroom]:
    async with seated(lambda: datetime.fromtimestamp(world.now(), UTC)) as classroom:
        yield classroom
