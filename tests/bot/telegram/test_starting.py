"""The adapter starts cleanly or says why not, ends cleanly, and never shows its token."""

import asyncio
import logging
from pathlib import Path

import pytest

from bot.adapters.telegram import CannotStart, Inbox, TelegramAdapter
from bot.core.messages import Incoming, Reply
from bot.core.richtext import plain
from tests.bot.telegram.people import Person
from tests.bot.telegram.protocol import Refusal
from tests.bot.telegram.running import FIRST_MENU, Listener, Remembered, adapter_for, running
from tests.bot.telegram.server import TOKEN, BotApiServer
from tests.unreachable import UNREACHABLE

pytestmark = pytest.mark.slow

LATER = 30.0


async def unheard(incoming: Incoming) -> None:
    raise AssertionError("nothing was said")


async def test_the_menu_of_somebody_unknown_is_shown_to_everybody_in_every_language(
    listener: Listener, server: BotApiServer
) -> None:
    places = [
        f"{scope}{language}" for scope in ("default", "all_group_chats") for language in ("", " en", " de")
    ]
    everywhere = dict.fromkeys(places, FIRST_MENU)
    await server.until(lambda: server.menus == everywhere)


async def test_a_menu_that_cannot_be_set_does_not_keep_the_bot_from_starting(
    server: BotApiServer, ada: Person, tmp_path: Path
) -> None:
    server.fail("setMyCommands", Refusal(400, "Bad Request: BOT_COMMAND_INVALID"))
    listener = Listener(adapter_for(server, tmp_path))
    async with running(listener.adapter.run(listener.handle), server):
        ada.say("hello")
        await ada.hears("heard hello")


async def test_a_wrong_token_is_refused_without_being_told(server: BotApiServer, tmp_path: Path) -> None:
    inbox = Inbox(tmp_path / "inbox.db")
    adapter = TelegramAdapter("4242:AAwrong", server.url, lambda role: [], Remembered(), inbox)
    with pytest.raises(CannotStart) as refused:
        await adapter.run(unheard)
    assert "AAwrong" not in str(refused.value)
    assert refused.value.__suppress_context__


@pytest.mark.parametrize("field", ["username", "first_name"])
async def test_a_server_that_does_not_say_who_the_bot_is_is_refused_with_what_it_lacks(
    server: BotApiServer, tmp_path: Path, field: str
) -> None:
    server.lacks = {field, "can_join_groups"}
    with pytest.raises(CannotStart, match=f"getMe lacks {field}\\."):
        await adapter_for(server, tmp_path).run(unheard)


async def test_the_bot_describes_itself_in_every_language(listener: Listener, server: BotApiServer) -> None:
    await server.until(lambda: len(server.summaries) == 3)
    assert server.descriptions["en"].startswith("Your course in a chat")
    assert server.descriptions["de"].startswith("Dein Kurs im Chat")


async def test_a_server_that_is_not_there_is_named_as_the_reason(tmp_path: Path) -> None:
    inbox = Inbox(tmp_path / "inbox.db")
    adapter = TelegramAdapter(TOKEN, f"http://{UNREACHABLE}", lambda role: [], Remembered(), inbox)
    with pytest.raises(CannotStart, match="cannot be reached"):
        await adapter.run(unheard)


async def test_a_server_that_fails_for_a_moment_does_not_keep_the_bot_from_starting(
    server: BotApiServer, ada: Person, tmp_path: Path
) -> None:
    server.fail("getMe", Refusal(502, "Bad Gateway"))
    listener = Listener(adapter_for(server, tmp_path))
    async with running(listener.adapter.run(listener.handle), server):
        ada.say("hello")
        await ada.hears("heard hello")


async def test_neither_token_nor_words_reach_a_log(
    server: BotApiServer, ada: Person, caplog: pytest.LogCaptureFixture, tmp_path: Path
) -> None:
    caplog.set_level(logging.DEBUG)
    listener = Listener(adapter_for(server, tmp_path))
    async with running(listener.adapter.run(listener.handle), server):
        server.fail("sendMessage", Refusal(502, "Bad Gateway"))
        ada.say("correct horse ada")
        await ada.hears("heard correct horse ada")
        server.fail("sendMessage", Refusal(400, "Bad Request: something new"))
        ada.say("correct horse ada")
        ada.send_file("essay.md", b"text")
        await ada.hears("heard -")
        await listener.adapter.fetch(listener.heard[-1].files[0])
    assert "an update was not answered" in caplog.text
    assert TOKEN not in caplog.text
    assert "correct horse" not in caplog.text


async def test_ending_waits_for_the_answers_under_way(
    server: BotApiServer, ada: Person, tmp_path: Path
) -> None:
    adapter = adapter_for(server, tmp_path)
    begun, finish = asyncio.Event(), asyncio.Event()

    async def handle(incoming: Incoming) -> None:
        begun.set()
        await finish.wait()
        await adapter.send(incoming.chat, Reply(plain("answered")))

    async with running(adapter.run(handle), server):
        ada.say("hello")
        await begun.wait()
        asyncio.get_running_loop().call_soon(finish.set)
    assert [message.text for message in ada.messages()] == ["answered"]


async def test_an_answer_that_never_ends_does_not_keep_the_bot_from_ending(
    server: BotApiServer, ada: Person, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setattr("bot.adapters.telegram.adapter.STOP_SECONDS", 0.1)
    begun, cancelled = asyncio.Event(), asyncio.Event()

    async def handle(incoming: Incoming) -> None:
        begun.set()
        try:
            await asyncio.Event().wait()
        finally:
            cancelled.set()

    async with asyncio.timeout(LATER), running(adapter_for(server, tmp_path).run(handle), server):
        ada.say("hello")
        await begun.wait()
    assert cancelled.is_set()


async def test_what_was_said_while_the_bot_was_away_is_heard_when_it_is_back(
    server: BotApiServer, ada: Person, tmp_path: Path
) -> None:
    ada.say("hello")
    listener = Listener(adapter_for(server, tmp_path))
    async with running(listener.adapter.run(listener.handle), server):
        await ada.hears("heard hello")
    again = Listener(adapter_for(server, tmp_path))
    async with running(again.adapter.run(again.handle), server):
        ada.say("hello again")
        await ada.hears("heard hello again")
    assert [incoming.text for incoming in again.heard] == ["hello again"]
