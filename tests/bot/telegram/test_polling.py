"""Asking for updates goes on, whatever Telegram answers."""

import asyncio
from pathlib import Path

import aiohttp
import pytest

from bot.adapters.telegram import CannotStart
from tests.bot.telegram.people import Person
from tests.bot.telegram.protocol import Refusal, flood
from tests.bot.telegram.running import Listener, adapter_for
from tests.bot.telegram.server import TOKEN, BotApiServer
from tests.waiting import DEADLINE_SECONDS


async def test_an_update_that_cannot_be_read_neither_ends_the_bot_nor_reaches_a_log(
    listener: Listener, server: BotApiServer, ada: Person, caplog: pytest.LogCaptureFixture
) -> None:
    server.delivery.deliver({"message": {"text": "correct horse", "chat": "nonsense"}})
    ada.say("hello")
    await ada.hears("heard hello")
    await server.until(lambda: int(server.called("getUpdates")[-1]["offset"]) > 700_002)
    assert "an update is invalid" in caplog.text
    assert "correct horse" not in caplog.text


async def test_ids_that_begin_anew_after_a_quiet_week_are_followed(
    listener: Listener, server: BotApiServer, ada: Person
) -> None:
    ada.say("before the holidays")
    await ada.hears("heard before the holidays")
    server.delivery.begin_ids_anew()
    for number in range(3):
        ada.say(f"line {number}")
        await ada.hears(f"heard line {number}")
    assert len(listener.heard) == 4


@pytest.mark.slow
async def test_another_program_that_polls_is_named_and_outlasted(
    listener: Listener, server: BotApiServer, ada: Person, caplog: pytest.LogCaptureFixture
) -> None:
    # Both get an error whenever the other asks; here the other asks once.
    async with aiohttp.ClientSession() as other:
        asked = other.post(f"{server.url}/bot{TOKEN}/getUpdates", data={"timeout": "0"})
        async with asyncio.timeout(DEADLINE_SECONDS), asked as answer:
            assert answer.status == 200
    await server.until(lambda: "another program polls for this bot's updates" in caplog.text)
    ada.say("hello")
    await ada.hears("heard hello")


@pytest.mark.slow
@pytest.mark.parametrize("refusal", [Refusal(502, "Bad Gateway"), flood(1)], ids=["broken", "flooded"])
async def test_polling_goes_on_after_a_failure(
    refusal: Refusal, listener: Listener, server: BotApiServer, ada: Person
) -> None:
    server.fail("getUpdates", refusal)
    ada.say("hello")
    await ada.hears("heard hello")
    ada.say("hello again")
    await ada.hears("heard hello again")


async def test_a_token_revoked_meanwhile_ends_the_bot_with_the_reason(
    server: BotApiServer, tmp_path: Path
) -> None:
    listener = Listener(adapter_for(server, tmp_path))
    server.fail("getUpdates", Refusal(401, "Unauthorized"))
    with pytest.raises(CannotStart):
        await listener.adapter.run(listener.handle)
