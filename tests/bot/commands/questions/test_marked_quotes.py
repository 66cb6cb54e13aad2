"""The marks of the tutor's quotes reach each chat service, and every short form of an answer."""

import json
from contextlib import closing
from dataclasses import replace
from io import StringIO
from pathlib import Path

import pytest

from bot.adapters.console.output import JsonPrinter, Output, PrintedReply, render
from bot.adapters.telegram.api_calls import html
from bot.client import Recipient
from bot.core.chat_state import ChatState
from bot.core.messages import Reply, Unfinished
from bot.core.richtext import code, plain, quote, split
from bot.core.sentences import filled
from bot.state.store import BotStore
from tests.bot.commands.questions.asking import Chats, marked
from tests.solo.classroom import SoloClassroom
from tests.solo.marked_quotes import marked_answer, unmarked

pytestmark = pytest.mark.slow

BEFORE, CLOCKS, AFTER = (
    "Time passes.\n\n",
    "Clocks 🎓 drift. »They are set anew.« Nobody minds.",
    "\n\nThe end.",
)
QUOTE = quote("🎓 <i> a & b, c", marks=((6, 11),))


async def test_a_thread_has_the_marks_and_the_source_has_only_their_paragraph(
    chat: Chats, classroom: SoloClassroom
) -> None:
    answer = marked_answer({"Clocks": CLOCKS}, start=len(BEFORE))
    classroom.set_tutor(lambda *_: replace(answer, text=answer.text * 2, citations=answer.citations * 2))
    ada, grace = await chat("ada"), await chat("grace")
    text = unmarked(BEFORE + CLOCKS + AFTER)
    await grace.run("upload", title="Clocks", notify=False, file=(grace.attach("c.txt", text.encode()),))
    reply = await ada.run("ask", to=Recipient.TUTOR, question="Why do clocks drift?")
    assert f"{CLOCKS}\n…\n{CLOCKS}" in render(reply.text, styled=False)
    source = await ada.run("source", question="Q1", number=None)
    assert (marked(source), source.text.plain) == (["They are set anew."], f"Clocks\n{unmarked(CLOCKS)}")
    thread = await classroom.client.as_user(ada.token).tutor_turn("Q1")
    sent_by_instructor = replace(thread.answers[0], by_tutor=False, citations=(), details=None)
    assert thread.preview_of(sent_by_instructor) == "They are set anew. … They are set anew."


def test_a_preview_has_the_marked_parts_and_the_quotes_without_marks() -> None:
    answer = marked_answer({"a": CLOCKS, "b": "All of it."})
    assert answer.preview == "They are set anew. … All of it."


def test_telegram_gets_bold_marks_and_no_style_within_code() -> None:
    assert html(QUOTE) == "<blockquote>🎓 &lt;i&gt; <b>a &amp; b</b>, c</blockquote>"
    assert html(code("if a:\n  b<c\nd", marks=((8, 9), (10, 11)))) == (
        "<code>if a:\n</code><blockquote><code>  b&lt;c</code></blockquote><code>\nd</code>"
    )


def test_the_console_shows_marks_in_colour_and_in_json() -> None:
    assert "\x1b[1m»a & b«\x1b[0m" in render(QUOTE, styled=True)
    JsonPrinter(Output(printed := StringIO())).reply(PrintedReply("ada", "1", Reply(QUOTE)))
    assert json.loads(printed.getvalue())["spans"] == [
        {"text": QUOTE.plain, "style": "quote", "marks": [[6, 11]]}
    ]


def test_marks_stay_on_their_words_wherever_a_message_is_split() -> None:
    for size in range(2, 20):
        spans = [span for piece in split(QUOTE, size) for span in piece.spans]
        assert "".join(span.text[start:end] for span in spans for start, end in span.marks) == "a & b"


def test_a_reply_that_waits_for_its_short_answer_keeps_its_marks(tmp_path: Path) -> None:
    with closing(BotStore(tmp_path / "bot.db", "telegram")) as store:
        store.save("ada", ChatState(language="de"))
        store.keep_unfinished("ada", ["1"], Reply(QUOTE, unfinished=Unfinished("Q1", QUOTE)))
        assert store.unfinished("ada")[0][1].text == QUOTE


def test_a_notification_that_waits_for_its_short_answer_stays_one_and_keeps_its_commands(
    tmp_path: Path,
) -> None:
    text = QUOTE + plain(filled("You can search in /users.", {}))
    waiting = Reply(text, unfinished=Unfinished("Q1", QUOTE), is_notification=True)
    with closing(BotStore(tmp_path / "bot.db", "web")) as store:
        store.save("ada", ChatState(language="de"))
        store.keep_unfinished("ada", ["1"], waiting)
        ((_messages, kept),) = store.unfinished("ada")
    assert kept.is_notification
    assert [span.text for span in kept.text.spans if span.is_command] == ["/users"]
