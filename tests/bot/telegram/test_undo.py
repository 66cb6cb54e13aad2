"""Undo in Telegram."""

import asyncio

import pytest

from bot.adapters.telegram import rate_limits
from bot.adapters.telegram.send_queue import SendQueue
from tests.bot.telegram.course import enter, set_assignment
from tests.bot.telegram.people import Person
from tests.bot.telegram.server import BotApiServer

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("chatting")]


async def test_one_tap_undoes_a_change_and_removes_the_button(server: BotApiServer) -> None:
    grace = Person(server, 2001)
    grace.say(f"/extend {await set_assignment(grace)} linus +14d")
    grace.tap(await grace.hears("Linus"), "Confirm")
    result = await grace.hears("Linus")
    grace.tap(result, "Undo")
    await grace.hears("no longer has an extension for Elections")
    await server.until(lambda: result.rows_left == result.rows[:-1])


async def test_an_announcement_that_is_undone_while_it_waits_for_telegram_is_not_sent(
    server: BotApiServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    grace, ada = Person(server, 2001), Person(server, 2002)
    await enter(grace, "grace")
    await enter(ada, "ada")
    is_queued, has_turn, wait = asyncio.Event(), asyncio.Event(), SendQueue._wait

    async def wait_behind_others(queue: SendQueue, waiting) -> None:
        if waiting.chat == ada.chat:
            is_queued.set()
            await has_turn.wait()
        await wait(queue, waiting)

    monkeypatch.setattr(SendQueue, "_wait", wait_behind_others)
    monkeypatch.setattr(rate_limits, "UNCHECKED_SECONDS", 0.0)
    grace.say("/announce The answer is 42.")
    grace.tap(await grace.hears("42"), "Confirm")
    result = await grace.hears("Sent announcement")
    await is_queued.wait()
    grace.tap(result, "Undo")
    await grace.hears("only staff see it")
    has_turn.set()
    grace.say("/announce Bring boots.")
    grace.tap(await grace.hears("boots"), "Confirm")
    await ada.hears("boots")
    assert not [each for each in ada.messages() if "42" in each.text]
