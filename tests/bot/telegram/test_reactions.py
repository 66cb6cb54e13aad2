"""A message is marked as received and, when what came of it is saved, as saved; never one with a secret."""

import asyncio

import pytest

from bot.adapters.telegram import update_handler
from bot.core.messages import Awaited, Incoming, Mark, Reply
from bot.core.richtext import plain
from bot.replies.notices import notification_card
from tests.bot.telegram.people import Person
from tests.bot.telegram.protocol import Json, Refusal, flood
from tests.bot.telegram.running import Listener
from tests.bot.telegram.server import BotApiServer

pytestmark = pytest.mark.slow

RECEIVED, SAVED = "👀", "👍"


def number(update: Json) -> int:
    message_id: int = update["message"]["message_id"]
    return message_id


def replying(listener: Listener, **replies: Reply) -> None:
    """The core answers every line with the reply of that name."""

    async def answer(incoming: Incoming) -> None:
        await listener.adapter.send(incoming.chat, replies[incoming.text or incoming.press or "file"])
        if incoming.files:
            listener.adapter.mark(incoming.chat, [incoming.message], Mark.RECEIVED)

    listener.answer = answer


async def test_the_latest_mark_of_a_message_is_shown(
    listener: Listener, server: BotApiServer, ada: Person
) -> None:
    sent = number(ada.send_file("essay.md", b"text"))
    for mark in (Mark.RECEIVED, Mark.SAVED, Mark.NONE):
        listener.adapter.mark(str(ada.chat), [str(sent)], mark)
    await server.until(lambda: len(server.called("setMessageReaction")) == 3)
    assert server.reactions == [(ada.chat, sent, shown) for shown in (RECEIVED, SAVED, "")]


async def test_what_takes_long_is_marked_until_it_is_answered_or_saved(
    listener: Listener, server: BotApiServer, ada: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(update_handler, "LONG_SECONDS", 0.0)
    done = asyncio.Event()

    async def answer(incoming: Incoming) -> None:
        await done.wait()
        if incoming.text.startswith("/ask"):
            listener.adapter.mark(incoming.chat, [incoming.message], Mark.SAVED)

    listener.answer = answer
    asked = ada.say("/ask What is a term?")
    await server.until(lambda: server.reactions)
    done.set()
    await server.until(lambda: len(server.reactions) == 2)
    assert server.reactions == [(ada.chat, number(asked), mark) for mark in (RECEIVED, SAVED)]
    done.clear()
    other = ada.say("/status")
    await server.until(lambda: len(server.reactions) == 3)
    done.set()
    await server.until(lambda: len(server.reactions) == 4)
    assert server.reactions[2:] == [(ada.chat, number(other), mark) for mark in (RECEIVED, "")]


async def test_what_is_neither_long_nor_saved_is_not_marked(
    listener: Listener, server: BotApiServer, ada: Person
) -> None:
    ada.say("/help")
    await ada.hears("heard /help")
    ada.say("/whoami")
    await ada.hears("heard /whoami")
    assert not server.called("setMessageReaction")


async def test_nothing_is_shown_on_a_password(
    listener: Listener, server: BotApiServer, ada: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(update_handler, "LONG_SECONDS", 0.0)
    typed = asyncio.Event()
    taken = asyncio.Event()

    async def answer(incoming: Incoming) -> None:
        if incoming.text == "login":
            await listener.adapter.send(incoming.chat, Reply(plain("Password?"), awaits=Awaited.SECRET))
        else:
            await listener.adapter.delete(incoming.chat, incoming.message)
            typed.set()
            await taken.wait()
            await listener.adapter.send(incoming.chat, Reply(plain("Welcome"), saved=False))

    await listener.adapter.send(str(ada.chat), notification_card("A notice"))
    listener.answer = answer
    ada.say("login")
    await ada.hears("Password?")
    # A notice meanwhile does not make the next message any less of a secret.
    await listener.adapter.send(str(ada.chat), notification_card("Another"))
    password = ada.say("correct horse")
    await typed.wait()
    await server.until(lambda: server.called("sendChatAction"))
    taken.set()
    await ada.hears("Welcome")
    assert number(password) not in [message for _, message, _ in server.reactions]


async def test_what_members_of_a_group_send_each_other_is_not_for_the_bot(
    listener: Listener, server: BotApiServer
) -> None:
    member = Person(server, 1001, group=-77)
    member.send_file("holiday.jpg", b"text")
    member.say("Nice!")
    member.say("/help")
    await member.hears("heard /help")
    assert [incoming.text for incoming in listener.heard] == ["/help"]
    assert not server.called("setMessageReaction")


async def test_a_reaction_that_telegram_refuses_is_no_failure(
    listener: Listener, server: BotApiServer, ada: Person, caplog: pytest.LogCaptureFixture
) -> None:
    server.fail("setMessageReaction", Refusal(400, "Bad Request: REACTION_INVALID"))
    replying(listener, file=Reply(plain("Got it")))
    ada.send_file("essay.md", b"text")
    await ada.hears("Got it")
    await server.until(lambda: len(server.called("setMessageReaction")) == 1)
    assert not server.reactions
    assert not [record for record in caplog.records if record.levelname in {"WARNING", "ERROR"}]


async def test_nobody_waits_for_a_reaction(listener: Listener, server: BotApiServer, ada: Person) -> None:
    server.fail("setMessageReaction", flood(600))
    replying(listener, file=Reply(plain("Got it")), next=Reply(plain("Next")))
    ada.send_file("essay.md", b"text")
    await ada.hears("Got it")
    await server.until(lambda: server.called("setMessageReaction"))
    ada.say("next")
    await ada.hears("Next")
