"""Waiting for the tutor: the answer appears in the reply, or later as one notification."""

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import replace
from datetime import timedelta

import pytest

from bot.client import Answer, LmsError, Recipient, Thread
from bot.commands.questions import ask
from bot.commands.questions.answers import answer_text
from bot.core.dates import Calendar
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.messages import Reply, StreamedReply
from tests.bot.commands.chatting import Chat, labels
from tests.bot.commands.conftest import Clock
from tests.bot.commands.questions.asking import QUOTATION, quoting_tutor
from tests.solo.classroom import SoloClassroom

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]


async def _ask(chat: Chat) -> Reply:
    return await chat.run("ask", to=Recipient.TUTOR, question="Why do clocks drift?")


async def test_each_sentence_of_the_tutor_stands_with_its_source(
    chat: Chats, classroom: SoloClassroom
) -> None:
    classroom.set_tutor(quoting_tutor)
    reply = await _ask(await chat("ada"))
    assert "Clocks, page 1\nClocks drift.\n\nTime\nThey are set anew." in reply.text.plain
    assert "From the tutor" in reply.text.plain
    sources = ["Open “Clocks”", "Open “Time”"]
    assert labels(reply) == [*sources, "Helpful", "Wrong", "Ask the instructor"]


@pytest.mark.parametrize(
    ("line", "shown"),
    [
        ("Yes, they drift.", "In short: Yes, they drift.\nClocks, page 1"),
        (
            "The course says otherwise:",
            "The course says otherwise:\nClocks, page 1\nClocks drift.",
        ),
    ],
)
async def test_a_line_above_the_quotes_is_a_short_answer_or_says_that_they_contradict(
    chat: Chats, classroom: SoloClassroom, line: str, shown: str
) -> None:
    classroom.set_tutor(lambda question, materials: replace(QUOTATION, text=f"{line}\n\n{QUOTATION.text}"))
    assert shown in (await _ask(await chat("ada"))).text.plain


async def test_the_answer_replaces_the_line_that_is_shown_meanwhile(
    chat: Chats, classroom: SoloClassroom
) -> None:
    classroom.set_tutor(quoting_tutor)
    ada = await chat("ada")
    values = {
        "to": Recipient.TUTOR,
        "anon": None,
        "question": "Why do clocks drift?",
        "files": (),
        "deduction": None,
        "step": None,
        "explain": None,
    }
    reply = await ada.command("ask").run(ada, values)
    assert isinstance(reply, StreamedReply)
    pieces = [piece.plain async for piece in reply.pieces]
    assert pieces[0].startswith("Asking the tutor")
    assert "Asking" not in reply.final.text.plain
    assert "From the tutor" in reply.final.text.plain


async def test_an_answer_that_comes_while_it_is_waited_for_is_shown_and_needs_no_notice(
    chat: Chats, classroom: SoloClassroom, shown_answers: ShownAnswers, clock: Clock
) -> None:
    ada = await chat("ada")
    reply = await ada.command("ask").run(
        ada,
        {
            "to": Recipient.TUTOR,
            "anon": None,
            "question": "Why do clocks drift?",
            "files": (),
            "deduction": None,
            "step": None,
            "explain": None,
        },
    )
    assert isinstance(reply, StreamedReply)
    await anext(reply.pieces)
    heard_before = asyncio.create_task(shown_answers.is_shown("chat", "Q1", clock()))
    classroom.set_tutor(quoting_tutor)
    async for _ in reply.pieces:
        assert not heard_before.done()
    assert "Clocks drift." in reply.final.text.plain
    assert await heard_before
    assert await shown_answers.is_shown("chat", "Q1", clock())
    assert not await shown_answers.is_shown("chat", "Q1", clock() + timedelta(seconds=1))
    assert not await shown_answers.is_shown("another chat", "Q1", clock())


async def test_who_waits_behind_others_is_told_how_many(
    chat: Chats, classroom: SoloClassroom, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def there(_: Chat) -> bool:
        return True

    monkeypatch.setattr("bot.commands.questions.ask._tutor_reachable", there)
    values = {
        "to": Recipient.TUTOR,
        "anon": None,
        "question": "Why do clocks drift?",
        "files": (),
        "deduction": None,
        "step": None,
        "explain": None,
    }
    replies = []
    for name in ("linus", "ada"):
        asking = await chat(name)
        reply = await asking.command("ask").run(asking, values)
        assert isinstance(reply, StreamedReply)
        await anext(reply.pieces)
        replies.append(reply)
    assert "One question is ahead of yours." in (await anext(replies[1].pieces)).plain
    classroom.set_tutor(quoting_tutor)
    for reply in replies:
        async for _ in reply.pieces:
            pass
        assert "ahead of yours" not in reply.final.text.plain
        assert "Clocks drift." in reply.final.text.plain


async def test_with_the_tutor_away_the_question_is_kept(
    chat: Chats, shown_answers: ShownAnswers, clock: Clock, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(ask, "AWAY_SECONDS", 0.0)
    reply = await _ask(await chat("ada"))
    assert "The tutor is offline. Your question is saved" in reply.text.plain
    assert not await shown_answers.is_shown("chat", "Q1", clock())


async def test_a_slow_tutor_is_not_waited_for_without_end(
    chat: Chats, classroom: SoloClassroom, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(ask, "ANSWER_SECONDS", 0.0)
    reply = await _ask(await chat("ada"))
    assert "You will be notified when it is answered" in reply.text.plain


async def test_a_question_is_never_lost_to_a_failure_of_looking(
    chat: Chats, classroom: SoloClassroom, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def no_quorum(query_id: str) -> Thread:
        raise LmsError("UNAVAILABLE", "NO_QUORUM", "Electing a leader.")

    monkeypatch.setattr(classroom.client, "tutor_turn", no_quorum)
    reply = await _ask(await chat("ada"))
    assert "You will be notified when it is answered" in reply.text.plain


def test_what_the_tutor_made_up_is_labelled_as_such(calendar: Calendar) -> None:
    made_up = Answer(
        text="Clocks sing.",
        author="",
        by_tutor=True,
        citations=QUOTATION.citations,
        model="small",
        abstained=False,
        generated=True,
    )
    shown = answer_text(made_up, calendar).plain
    assert "may be wrong" in shown
    assert "Quoted from the course:\nClocks, page 1\nClocks drift.\n\nTime\nThey are set anew." in shown


async def test_a_lapsed_wait_mutes_nothing(clock: Clock) -> None:
    shown_answers = ShownAnswers()
    shown_answers.begin("chat", "Q1", seconds=0.0)
    assert not await shown_answers.is_shown("chat", "Q1", clock())


@pytest.mark.parametrize("response_arrives", [True, False])
async def test_an_answer_that_is_announced_before_the_response_to_its_question_is_shown_once(
    chat, classroom, shown_answers, clock, monkeypatch, response_arrives
) -> None:
    ada, heard = await chat("ada"), []
    classroom.set_tutor(quoting_tutor)
    send = type(ada.lms).ask_tutor

    async def send_slowly(*arguments, **options):
        receipt = await send(*arguments, **options)
        heard.append(asyncio.create_task(shown_answers.is_shown("chat", "Q1", clock())))
        await asyncio.sleep(0)
        if not response_arrives:
            raise LmsError("UNAVAILABLE", "NO_QUORUM", "No majority.")
        return receipt

    monkeypatch.setattr(type(ada.lms), "ask_tutor", send_slowly)
    values = {
        "to": Recipient.TUTOR,
        "anon": None,
        "question": "Why do clocks drift?",
        "files": (),
        "deduction": None,
        "step": None,
        "explain": None,
    }
    with suppress(LmsError):
        async for _ in (await ada.command("ask").run(ada, values)).pieces:
            pass
    assert await heard[0] is response_arrives
