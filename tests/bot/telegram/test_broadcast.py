"""An announcement to eighty chats: within Telegram's limits, and once, over a restart in its middle."""

import secrets
from collections import Counter
from pathlib import Path

import pytest

from bot.adapters.telegram import TelegramAdapter, rate_limits
from bot.client import LmsClient, NewAnnouncement
from bot.core.chat_state import ChatState, Session
from bot.core.messages import Role
from bot.notifications import notifier
from bot.state.store import BotStore
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.flood import FloodControl
from tests.bot.telegram.people import Person
from tests.bot.telegram.running import running
from tests.bot.telegram.server import BotApiServer
from tests.waiting import eventually
from tests.world import sign_in

pytestmark = pytest.mark.slow

CHATS = range(5001, 5081)
BLOCKED = range(5001, 5006)
IN_A_SECOND = rate_limits.IN_A_SECOND


async def signed_in_everywhere(client: LmsClient, path: Path) -> None:
    """Ada has a session in each chat."""
    store = BotStore(path, TelegramAdapter.name)
    for chat in CHATS:
        token = await sign_in(client, "ada")
        store.save(str(chat), ChatState(session=Session(token, "ada", Role.STUDENT)))
    store.close()


async def is_watched_everywhere(path: Path) -> None:
    store = BotStore(path, TelegramAdapter.name)
    await eventually(lambda: all(store.notified(str(chat), "ada").cursor for chat in CHATS))
    store.close()


async def test_a_broadcast_goes_on_where_the_bot_was_stopped_and_skips_who_has_blocked_it(
    server: BotApiServer, client: LmsClient, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(rate_limits, "IN_A_SECOND", IN_A_SECOND)
    monkeypatch.setattr(notifier, "FINISH_SECONDS", 0.1)
    path = tmp_path / "bot.db"
    await signed_in_everywhere(client, path)
    for chat in BLOCKED:
        Person(server, chat).block()
    first = Chatting(server, client, path)
    async with running(first.converse(), server):
        await is_watched_everywhere(path)
        server.flood = first_life = FloodControl()
        grace = await sign_in(client, "grace")
        await client.as_user(grace).post(secrets.token_hex(16), NewAnnouncement(text="No class on Friday."))
        await server.until(lambda: len(server.said) >= len(CHATS) // 4)
    told_before = len(server.said)
    assert told_before < len(CHATS) - len(BLOCKED), "it was to be stopped in the middle"
    # It cannot know what was said in the second before it began, and obeys if Telegram has it wait for that.
    server.flood = second_life = FloodControl()
    second = Chatting(server, client, path)
    async with running(second.converse(), server):
        await server.until(lambda: len(server.said) >= len(CHATS) - len(BLOCKED))
    told = Counter(message.chat for message in server.said)
    assert told == Counter(chat for chat in CHATS if chat not in BLOCKED)
    assert first_life.violations == second_life.violations == 0
