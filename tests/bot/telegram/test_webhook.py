"""Telegram is told where to send updates, and finds somebody there."""

from collections.abc import AsyncIterator
from pathlib import Path

import pytest
import pytest_asyncio

from bot.adapters.telegram import CannotStart, Webhook
from tests.bot.telegram.people import Person
from tests.bot.telegram.protocol import Json
from tests.bot.telegram.running import Listener, MakeListener, adapter_for, running
from tests.bot.telegram.server import BotApiServer

pytestmark = pytest.mark.slow


@pytest_asyncio.fixture
async def listener(server: BotApiServer, another: MakeListener) -> AsyncIterator[Listener]:
    listener = another()
    async with running(listener.adapter.run(listener.handle), server):
        yield listener


async def confirmed(server: BotApiServer, update: Json) -> None:
    await server.until(lambda: (update["update_id"], 200) in server.delivery.posts)


async def test_telegram_is_told_where_to_send_what_and_how_it_proves_itself(
    listener: Listener, server: BotApiServer
) -> None:
    (told,) = server.called("setWebhook")
    assert "/homeroom/" in told["url"]
    assert len(told["url"].rpartition("/")[2]) >= 32
    assert len(told["secret_token"]) >= 32
    assert told["allowed_updates"] == ["message", "edited_message", "callback_query", "poll_answer"]
    assert int(told["max_connections"]) == 100
    assert not server.called("getUpdates")


async def test_place_and_proof_are_others_at_every_start(server: BotApiServer, another: MakeListener) -> None:
    for _ in range(2):
        listener = another()
        async with running(listener.adapter.run(listener.handle), server):
            pass
    first, second = server.called("setWebhook")
    assert first["url"] != second["url"]
    assert first["secret_token"] != second["secret_token"]


async def test_what_is_sent_is_heard_answered_and_confirmed(
    listener: Listener, server: BotApiServer, ada: Person
) -> None:
    said = ada.say("/help")
    await ada.hears("heard /help")
    await confirmed(server, said)
    assert [incoming.request_id for incoming in listener.heard] == [str(said["update_id"])]


async def test_what_comes_while_the_bot_is_away_is_heard_when_it_is_back(
    server: BotApiServer, another: MakeListener, ada: Person
) -> None:
    listener, back = another(), another()
    async with running(listener.adapter.run(listener.handle), server):
        pass
    ada.say("hello")
    await server.until(lambda: server.delivery.posts)
    async with running(back.adapter.run(back.handle), server):
        await ada.hears("heard hello")


@pytest.mark.parametrize("captioned", [0, 2], ids=["first", "last"])
async def test_the_command_of_an_album_gets_all_its_files(
    captioned: int, listener: Listener, server: BotApiServer, ada: Person
) -> None:
    parts = [
        ada.send_file(f"{number}.md", b"text", caption="/submit A1" if number == captioned else "", album="7")
        for number in range(3)
    ]
    await ada.hears("heard /submit A1")
    assert [file.name for file in listener.heard[0].files] == ["0.md", "1.md", "2.md"]
    for part in parts:
        await confirmed(server, part)


async def test_a_place_that_telegram_does_not_take_is_named_as_the_reason(
    server: BotApiServer, tmp_path: Path
) -> None:
    receiving = Webhook("http://bot.example.org", "127.0.0.1", 0)
    listener = Listener(adapter_for(server, tmp_path, receiving))
    with pytest.raises(CannotStart, match=r"(?i)https url must be provided"):
        await listener.adapter.run(listener.handle)


async def test_who_asks_for_updates_has_none_sent(
    server: BotApiServer, another: MakeListener, ada: Person, tmp_path: Path
) -> None:
    sent, asking = another(), Listener(adapter_for(server, tmp_path))
    async with running(sent.adapter.run(sent.handle), server):
        ada.say("one")
        await ada.hears("heard one")
    ada.say("two")
    async with running(asking.adapter.run(asking.handle), server):
        await ada.hears("heard two")
    assert not server.delivery.webhook
