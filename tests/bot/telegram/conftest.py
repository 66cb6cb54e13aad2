"""The real adapter, and the real Application in it, against a Bot API server on loopback."""

from collections.abc import AsyncIterator
from pathlib import Path

import pytest
import pytest_asyncio

from bot.adapters.telegram import rate_limits
from bot.client import LmsClient
from bot.commands.questions import ask
from lms_cluster.dev_cluster.process import free_ports
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.people import Person
from tests.bot.telegram.running import Listener, MakeListener, adapter_for, running, webhook_at
from tests.bot.telegram.server import BotApiServer
from tests.solo.classroom import SoloClassroom, seated
from tests.transcripts.quoting_tutor import quoting_tutor


@pytest.fixture(autouse=True)
def at_any_speed(monkeypatch: pytest.MonkeyPatch, cards_stay_last: None) -> None:
    """People of a test say more in a second than real ones do, and nobody here minds; nor does a tutor who is
    away come back by itself."""
    monkeypatch.setattr(rate_limits, "IN_A_SECOND", 1000)
    monkeypatch.setattr(rate_limits, "CHAT_AT_ONCE", 1000)
    monkeypatch.setattr(ask, "AWAY_SECONDS", 0.0)


@pytest_asyncio.fixture
async def server() -> AsyncIterator[BotApiServer]:
    async with BotApiServer() as server:
        yield server


@pytest_asyncio.fixture
async def listener(server: BotApiServer, tmp_path: Path) -> AsyncIterator[Listener]:
    """The adapter with no core behind it."""
    listener = Listener(adapter_for(server, tmp_path))
    async with running(listener.adapter.run(listener.handle), server):
        yield listener


@pytest_asyncio.fixture
async def classroom() -> AsyncIterator[SoloClassroom]:
    async with seated(tutor=quoting_tutor) as classroom:
        yield classroom


@pytest.fixture
def client(classroom: SoloClassroom) -> LmsClient:
    return classroom.client


@pytest_asyncio.fixture
async def chatting(server: BotApiServer, client: LmsClient, tmp_path: Path) -> AsyncIterator[Chatting]:
    """The whole bot over a classroom in one process."""
    chatting = Chatting(server, client, tmp_path / "bot.db")
    async with running(chatting.converse(), server):
        yield chatting


@pytest.fixture
def ada(server: BotApiServer) -> Person:
    return Person(server, 1001)


@pytest.fixture
def grace(server: BotApiServer) -> Person:
    return Person(server, 1002)


@pytest.fixture
def another(server: BotApiServer, tmp_path: Path) -> MakeListener:
    """Makes bots that are sent updates. Each listens where the one before it did, and has the same inbox."""
    (port,) = free_ports(1)

    def make() -> Listener:
        return Listener(adapter_for(server, tmp_path, webhook_at(port)))

    return make
