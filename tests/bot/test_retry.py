"""A place may take nothing for a while: what was done meanwhile is told, and never called a failure."""

import asyncio
from collections.abc import AsyncIterator, Callable, Mapping
from itertools import count
from typing import Any

import pytest

from bot.core import retries
from bot.core.command import Command
from bot.core.declarations.roles import EVERYONE
from bot.core.declarations.running_chat import RunningChat
from bot.core.engine import Engine
from bot.core.errors import LmsError
from bot.core.i18n import N_
from bot.core.messages import OutgoingFile, Refused, Reply, StreamedReply
from bot.core.registry import Registry
from bot.core.richtext import Text, plain
from tests.bot.place import Chatting, as_shown
from tests.waiting import DEADLINE_SECONDS


@pytest.fixture(autouse=True)
def without_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(retries, "BACKOFF_SECONDS_MIN", 0.0)


def the_next(times: int) -> Callable[[Reply], bool]:
    """Refuses so many."""
    tries = count()
    return lambda reply: next(tries) < times


async def test_what_was_done_while_nothing_could_be_said_is_told_as_soon_as_it_can_be(
    chatting: Chatting,
) -> None:
    await chatting.sign_in("grace")
    chatting.place.refuses = the_next(7)
    assert await chatting.say("/grade S1 18") == ["Done: grade S1 18 None"]
    assert chatting.classroom.done == ["grade S1 18 None"]


async def test_what_the_chat_says_meanwhile_is_heard_afterwards(chatting: Chatting) -> None:
    await chatting.sign_in("grace")
    chatting.place.refuses = the_next(7)
    before = len(chatting.place.said)
    await asyncio.gather(
        *(chatting.engine.handle(chatting.incoming(f"/grade S{each} 18")) for each in (1, 2))
    )
    assert as_shown([reply for _, reply in chatting.place.said[before:]]) == [
        "Done: grade S1 18 None",
        "Done: grade S2 18 None",
    ]


async def test_a_bot_that_ends_before_it_was_told_tells_it_when_it_is_back(chatting: Chatting) -> None:
    await chatting.sign_in("grace")
    chatting.place.refuses = lambda reply: True
    incoming = chatting.incoming("/grade S1 18")
    hearing = asyncio.create_task(chatting.engine.handle(incoming))
    async with asyncio.timeout(DEADLINE_SECONDS):
        while not chatting.classroom.acts:  # noqa: ASYNC110 -- it has to look in each turn of the loop
            await asyncio.sleep(0)
    hearing.cancel()
    await asyncio.wait([hearing])
    chatting.restart()
    assert as_shown(await chatting.hear(incoming)) == ["Done: grade S1 18 None"]
    assert len(chatting.classroom.acts) == 1


async def test_a_place_that_stays_silent_is_given_up_and_what_was_done_is_kept(
    chatting: Chatting, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(retries, "RETRY_SECONDS", 0.0)
    await chatting.sign_in("grace")
    chatting.place.refuses = lambda reply: True
    assert await chatting.say("/grade S1") == []
    chatting.place.refuses = lambda reply: False
    assert await chatting.say("18") == ["Done: grade S1 18 None"]


async def test_what_a_place_refuses_for_good_is_said_another_way_at_once_or_not_at_all() -> None:
    tries: list[str] = []

    async def as_it_is() -> str:
        tries.append("as it is")
        raise Refused("no such button")

    async def in_words() -> str:
        tries.append("in words")
        return "said"

    assert await retries.send_with_retry(as_it_is, in_words) == "said"
    assert await retries.send_with_retry(as_it_is) is None
    assert tries == ["as it is", "in words", "as it is"]


async def test_an_outage_takes_no_buttons_away() -> None:
    outage = iter([OSError("no network")] * 5)

    async def as_it_is() -> str:
        for failure in outage:
            raise failure
        return "as it is"

    async def in_words() -> str:
        return "in words"

    assert await retries.send_with_retry(as_it_is, in_words) == "as it is"


async def show(conversation: RunningChat, values: Mapping[str, Any]) -> Reply:
    return Reply(plain("Page 1"), files=(OutgoingFile("page.md", "text/markdown", b"text"),))


async def grow(conversation: RunningChat, values: Mapping[str, Any]) -> StreamedReply:
    async def pieces() -> AsyncIterator[Text]:
        yield plain("Asked")
        reply.final = Reply(plain("Asked. Answered."))

    reply = StreamedReply(pieces())
    return reply


async def break_off(conversation: RunningChat, values: Mapping[str, Any]) -> StreamedReply:
    async def pieces() -> AsyncIterator[Text]:
        yield plain("Asked")
        raise LmsError("NOT_FOUND", "NO_SUCH_ITEM", "It is gone.")

    return StreamedReply(pieces())


@pytest.fixture
def speaking(chatting: Chatting) -> Chatting:
    known = Registry()
    known.add(Command(run.__name__, N_("say"), "", run, EVERYONE) for run in (show, grow, break_off))
    chatting.engine = Engine(chatting.place, known, chatting.store, lambda: chatting.now)
    return chatting


async def test_what_a_place_never_takes_as_it_is_is_said_in_words_alone(
    speaking: Chatting, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(retries, "FALLBACK_SECONDS", 0.0)
    speaking.place.refuses = lambda reply: bool(reply.files)
    assert await speaking.say("/show") == ["Page 1 The buttons or files of this message could not be shown."]


async def test_a_reply_that_grew_is_said_at_last(speaking: Chatting) -> None:
    speaking.place.refuses = the_next(3)
    assert await speaking.say("/grow") == ["Asked. Answered."]


async def test_a_reply_that_breaks_off_is_the_commands_failure(speaking: Chatting) -> None:
    assert await speaking.say("/break_off") == ["It is gone."]
