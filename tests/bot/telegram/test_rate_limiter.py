"""The bot keeps Telegram's limits by itself: what it says to many, or much to one, is never refused."""

import asyncio
from collections.abc import AsyncIterator
from pathlib import Path

import pytest
import pytest_asyncio

from bot.adapters.telegram import rate_limits
from bot.core.messages import OutgoingFile, Reply, Role
from bot.core.richtext import plain
from bot.replies.notices import notification_card
from tests.bot.telegram import flood as flood_control
from tests.bot.telegram.flood import CHAT_AT_ONCE, EVERYWHERE_MAX, GROUP_MAX, FloodControl
from tests.bot.telegram.people import Person
from tests.bot.telegram.protocol import Refusal, flood
from tests.bot.telegram.running import Listener, adapter_for, running
from tests.bot.telegram.server import BotApiServer

pytestmark = pytest.mark.slow

IN_A_SECOND, CHAT_BURST = rate_limits.IN_A_SECOND, rate_limits.CHAT_AT_ONCE

CHATS = 100


@pytest.fixture
def strict(server: BotApiServer) -> FloodControl:
    server.flood = FloodControl()
    return server.flood


@pytest_asyncio.fixture
async def speaker(
    server: BotApiServer, strict: FloodControl, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> AsyncIterator[Listener]:
    """A bot that speaks as fast as it does in earnest."""
    monkeypatch.setattr(rate_limits, "IN_A_SECOND", IN_A_SECOND)
    monkeypatch.setattr(rate_limits, "CHAT_AT_ONCE", CHAT_BURST)
    speaker = Listener(adapter_for(server, tmp_path))
    async with running(speaker.adapter.run(speaker.handle), server):
        yield speaker


async def test_a_notice_to_a_hundred_chats_breaks_no_limit(
    speaker: Listener, server: BotApiServer, strict: FloodControl
) -> None:
    chats = range(3001, 3001 + CHATS)
    await asyncio.gather(*(speaker.adapter.send(str(chat), notification_card("Released")) for chat in chats))
    assert sorted(message.chat for message in server.said) == list(chats)
    assert strict.violations == 0
    assert 0 < strict.most_in_a_second <= EVERYWHERE_MAX


async def test_a_reply_goes_before_the_notifications_that_wait(
    speaker: Listener, server: BotApiServer, strict: FloodControl, ada: Person
) -> None:
    notify = notification_card("Released")
    sending = [asyncio.create_task(speaker.adapter.send(str(chat), notify)) for chat in range(3001, 5001)]
    await server.until(lambda: server.said)
    ada.say("hello")
    await ada.hears("heard hello")
    assert not sending[-1].done()
    assert strict.violations == 0
    for task in sending:
        task.cancel()


async def test_much_to_one_chat_breaks_no_limit_and_holds_up_nobody_else(
    speaker: Listener, strict: FloodControl, server: BotApiServer, ada: Person, grace: Person
) -> None:
    numbers = range(CHAT_BURST + 2)

    async def much() -> None:
        for number in numbers:
            await speaker.adapter.send(str(ada.chat), Reply(plain(f"{number}")))

    speaking = asyncio.create_task(much())
    await ada.hears(f"{CHAT_BURST - 1}")
    await speaker.adapter.send(str(grace.chat), Reply(plain("Hello")))
    assert not speaking.done()
    await speaking
    assert [message.text for message in ada.messages()] == [str(number) for number in numbers]
    assert strict.violations == 0


async def test_much_to_a_group_keeps_to_its_limit_in_any_minute(
    speaker: Listener, strict: FloodControl, server: BotApiServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    # A minute of one second.
    monkeypatch.setattr(flood_control, "GROUP_SECONDS", 1.0)
    monkeypatch.setattr(rate_limits, "GROUP_SECONDS", 1.0)
    numbers = range(2 * rate_limits.GROUP_AT_ONCE + 1)
    await asyncio.gather(*(speaker.adapter.send("-77", Reply(plain(f"{number}"))) for number in numbers))
    assert len(server.said) == len(numbers)
    assert strict.violations == 0


async def test_a_pause_that_is_demanded_in_one_chat_is_kept_there_alone(
    speaker: Listener, server: BotApiServer, ada: Person, grace: Person
) -> None:
    server.fail("sendMessage", flood(600))
    speaking = [asyncio.create_task(speaker.adapter.send(str(ada.chat), Reply(plain("Released"))))]
    await server.until(lambda: server.refused)
    grace.say("hello")
    await grace.hears("heard hello")
    speaking.append(asyncio.create_task(speaker.adapter.send(str(ada.chat), Reply(plain("Graded")))))
    grace.say("still there?")
    await grace.hears("heard still there?")
    assert not ada.messages()
    for task in speaking:
        task.cancel()


async def test_an_album_counts_as_all_its_files(speaker: Listener, strict: FloodControl, ada: Person) -> None:
    files = tuple(OutgoingFile(f"{number}.md", "text/markdown", b"text") for number in range(10))
    await speaker.adapter.send(str(ada.chat), Reply(plain("S1"), files=files))
    await speaker.adapter.send(str(ada.chat), Reply(plain("S2"), files=files[:5]))
    assert len(ada.messages()) == 17
    assert strict.violations == 0


async def test_many_albums_at_once_wait_for_each_other_and_arrive(
    speaker: Listener, strict: FloodControl, server: BotApiServer
) -> None:
    files = tuple(OutgoingFile(f"{number}.md", "text/markdown", b"text") for number in range(10))
    await asyncio.gather(
        *(speaker.adapter.send(str(chat), Reply(plain(""), files=files)) for chat in range(3001, 3007))
    )
    assert len(server.said) == 60
    assert strict.violations == 0


async def test_a_menu_refused_for_a_flood_holds_nobody_up(
    speaker: Listener, server: BotApiServer, ada: Person, grace: Person
) -> None:
    await server.until(lambda: len(server.menus) == 6)
    server.fail("setMyCommands", flood(600))
    await speaker.adapter.send(str(ada.chat), Reply(plain("Welcome"), menu=frozenset({Role.STUDENT})))
    await server.until(lambda: ("setMyCommands", flood(600).description) in server.refused)
    grace.say("hello")
    await grace.hears("heard hello")


async def test_a_menu_refused_for_a_flood_is_set_when_telegram_takes_it(
    speaker: Listener, server: BotApiServer, ada: Person
) -> None:
    await server.until(lambda: len(server.menus) == 6)
    server.fail("setMyCommands", flood(1))
    await speaker.adapter.send(str(ada.chat), Reply(plain("Welcome"), menu=frozenset({Role.STUDENT})))
    await server.until(lambda: str(ada.chat) in server.menus)


async def test_chats_that_are_quiet_again_are_forgotten(
    speaker: Listener, server: BotApiServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(rate_limits, "CHATS_REMEMBERED_MAX", 2)
    monkeypatch.setattr(rate_limits, "CHAT_AT_ONCE_SECONDS", 0.001)
    limiter = rate_limits.RateLimiter()
    found = [limiter._chat(chat) for chat in (1, -2, 3, 1)]
    assert found[0] is not found[3]


def test_the_server_does_refuse_whoever_is_too_fast() -> None:
    everywhere, chat, group = FloodControl(), FloodControl(), FloodControl()
    for number in range(EVERYWHERE_MAX):
        everywhere.admit(number + 1, 1)
    with pytest.raises(Refusal, match="Too Many Requests"):
        everywhere.admit(EVERYWHERE_MAX + 1, 1)
    chat.admit(1, CHAT_AT_ONCE)
    with pytest.raises(Refusal, match="Too Many Requests"):
        chat.admit(1, 1)
    group.admit(-1, GROUP_MAX)
    with pytest.raises(Refusal, match="retry after 60"):
        group.admit(-1, 1)
    assert everywhere.violations == chat.violations == group.violations == 1
