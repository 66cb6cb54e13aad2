"""Undo in Telegram."""

from __future__ import annotations

import pytest

from tests.bot.telegram.people import Person
from tests.bot.telegram.server import BotApiServer
from tests.bot.telegram.test_classroom import set_assignment

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("chatting")]


async def test_one_tap_undoes_a_change_and_removes_the_button(server: BotApiServer) -> None:
    grace = Person(server, 2001)
    grace.say(f"/extend {await set_assignment(grace)} linus +14d")
    grace.tap(await grace.hears("Linus"), "Confirm")
    result = await grace.hears("Linus")
    grace.tap(result, "Undo")
    await grace.hears("no longer has an extension for Elections")
    await server.until(lambda: result.rows_left == result.rows[:-1])
