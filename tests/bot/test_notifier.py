"""People are told what happened: each event once, over restarts and failovers."""

import asyncio
import re
from collections.abc import AsyncIterator
from dataclasses import replace
from datetime import timedelta
from pathlib import Path
from typing import cast

import pytest

from bot.client import (
    Citation,
    LmsClient,
    LmsError,
    Material,
    Placement,
    Submission,
    User,
)
from bot.core.chat_state import ChatState, Session
from bot.core.engine import Engine
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.messages import Refused, Reply, Role
from bot.core.registry import Registry
from bot.notifications import notifier
from bot.notifications.notifier import Notifier
from bot.state.store import BotStore, Notified
from protos import lms_pb2
from tests.bot.events import ADA, ANSWER, ASSIGNMENT, CALENDAR, NOW, OF_TUTOR, QUESTION, Feed, question_with
from tests.bot.place import Place
from tests.waiting import eventually


class Bot:
    """A bot that does nothing but tell."""

    def __init__(self, folder: Path, feed: Feed, place: Place) -> None:
        self.place = place
        self.store = BotStore(folder / "bot.db", place.name)
        self.shown_answers = ShownAnswers()
        engine = Engine(place, Registry(), self.store, NOW.timestamp)
        self.notifier = Notifier(
            cast(LmsClient, feed), place, self.store, self.shown_answers, CALENDAR, engine
        )

    @property
    def told(self) -> list[str]:
        return [reply.text.plain.rpartition("\n")[2] for _, reply in self.place.said]

    async def is_not_watched(self) -> None:
        await eventually(lambda: all(task.done() for task in self.notifier._streams.values()))

    async def has_told_all_of(self, feed: Feed) -> None:
        await eventually(lambda: self.store.notified("c1", "ada").cursor == str(len(feed.events)))

    async def stop(self) -> None:
        await self.notifier.stop()
        self.store.close()


@pytest.fixture
def feed() -> Feed:
    return Feed()


@pytest.fixture(autouse=True)
def no_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(notifier, "BACKOFF_SECONDS_MIN", 0.001)
    monkeypatch.setattr(notifier, "BACKOFF_SECONDS_MAX", 0.001)


@pytest.fixture
async def bot(tmp_path: Path, feed: Feed) -> AsyncIterator[Bot]:
    bot = Bot(tmp_path, feed, Place())
    yield bot
    await bot.stop()


async def test_whoever_signs_in_is_told_what_happens_from_then_on(bot: Bot, feed: Feed) -> None:
    feed.announce("before")
    bot.notifier.session_changed("c1", ADA)
    await eventually(lambda: bot.store.notified("c1", "ada").cursor == "1")
    feed.announce("after")
    await eventually(lambda: bot.told == ["after"])


async def test_what_happens_between_the_sign_in_and_the_first_watch_is_told(bot: Bot, feed: Feed) -> None:
    session = replace(ADA, since="0")
    bot.notifier.session_changed("c1", session)
    bot.notifier.session_changed("c1", ADA)
    feed.announce("meanwhile")
    await eventually(lambda: bot.told == ["meanwhile"])


async def test_a_renamed_user_gets_every_notification_once(bot: Bot, feed: Feed) -> None:
    bot.store.save("c1", ChatState(session=ADA))
    bot.notifier.session_changed("c1", replace(ADA, since="0"))
    feed.announce("before")
    feed.happen(
        lms_pb2.EVENT_KIND_USER_RENAMED, User(username="lovelace", display_name="Ada", role="student")
    )
    feed.announce("after")
    await eventually(lambda: bot.store.notified("c1", "lovelace").cursor == "3")
    assert bot.store.load("c1").username == "lovelace"
    assert [words.partition(" ")[0] for words in bot.told] == ["before", "You", "after"]


async def test_notifications_go_on_under_the_new_username_after_a_sign_in(bot: Bot, feed: Feed) -> None:
    feed.announce("before the sign-in")
    bot.store.save_notified("c1", "ada", Notified("0"))
    session = Session("new token", "lovelace", Role.STUDENT, "1", former_usernames=("ada",))
    bot.notifier.session_changed("c1", session)
    await eventually(lambda: bot.told == ["before the sign-in"])


async def test_whoever_signs_out_is_told_nothing_more(bot: Bot, feed: Feed) -> None:
    bot.notifier.session_changed("c1", ADA)
    bot.notifier.session_changed("c2", ADA)
    await eventually(
        lambda: bot.store.notified("c1", "ada").cursor == bot.store.notified("c2", "ada").cursor == "0"
    )
    bot.notifier.session_changed("c1", None)
    feed.announce("news")
    await eventually(lambda: bot.store.notified("c2", "ada").cursor == "1")
    assert [chat for chat, _ in bot.place.said] == ["c2"]


async def test_in_a_terminal_only_those_who_speak_there_are_told(bot: Bot, feed: Feed) -> None:
    for chat in ("c1", "c2"):
        bot.store.save(chat, ChatState(session=ADA))
        bot.store.save_notified(chat, "ada", Notified("0"))
    feed.announce("news")
    for _ in range(2):
        bot.notifier.ensure_stream("c1")
        bot.notifier.ensure_stream("nobody signed in")
    await eventually(lambda: bot.told == ["news"])
    assert [chat for chat, _ in bot.place.said] == ["c1"]
    assert bot.store.notified("c2", "ada").cursor == "0"
    assert len(feed.cursors) == 1


async def test_a_restarted_bot_goes_on_where_it_stopped(tmp_path: Path, feed: Feed) -> None:
    place = Place()
    for number in range(5):
        bot = Bot(tmp_path, feed, place)
        bot.store.save("c1", ChatState(session=ADA))
        bot.notifier.start()
        await bot.has_told_all_of(feed)
        feed.announce(f"while it runs {number}")
        await bot.has_told_all_of(feed)
        await bot.stop()
        feed.announce(f"while it is down {number}")
    expected = [f"{when} {number}" for number in range(5) for when in ("while it runs", "while it is down")]
    assert bot.told == expected[:-1]


async def test_a_watch_that_breaks_goes_on_with_each_event_once(bot: Bot, feed: Feed) -> None:
    bot.notifier.session_changed("c1", ADA)
    await eventually(lambda: bot.store.notified("c1", "ada").cursor == "0")
    for number in range(10):
        feed.break_with(LmsError("UNAVAILABLE", "NO_QUORUM", ""))
        feed.announce(str(number))
        await feed.is_watched_again()
        feed.break_with(None)
    await eventually(lambda: len(bot.told) == 10)
    assert bot.told == [str(number) for number in range(10)]


async def test_a_bot_stopped_in_the_middle_of_a_notice_finishes_it(
    bot: Bot, feed: Feed, monkeypatch: pytest.MonkeyPatch
) -> None:
    sending, go_on = asyncio.Event(), asyncio.Event()

    async def slow(chat: str, reply: Reply) -> str:
        sending.set()
        await go_on.wait()
        bot.place.said.append((chat, reply))
        return ""

    monkeypatch.setattr(bot.place, "send", slow)
    bot.notifier.session_changed("c1", ADA)
    await eventually(lambda: bot.store.notified("c1", "ada").cursor == "0")
    feed.announce("news")
    await sending.wait()
    stopping = asyncio.create_task(bot.notifier.stop())
    await eventually(lambda: not bot.notifier._streams)
    go_on.set()
    await stopping
    assert bot.told == ["news"]
    assert bot.store.notified("c1", "ada").cursor == "1"


async def test_a_notice_that_could_not_be_sent_is_sent_later(
    bot: Bot, feed: Feed, monkeypatch: pytest.MonkeyPatch
) -> None:
    send = bot.place.send
    faults = [OSError("no network"), OSError("no network")]

    async def faulty(chat: str, reply: Reply) -> tuple[str, ...]:
        if faults:
            raise faults.pop()
        return await send(chat, reply)

    monkeypatch.setattr(bot.place, "send", faulty)
    bot.notifier.session_changed("c1", ADA)
    await eventually(lambda: bot.store.notified("c1", "ada").cursor == "0")
    feed.announce("news")
    await eventually(lambda: bot.told == ["news"])


@pytest.mark.parametrize("taken", [True, False], ids=["its words are taken", "nothing of it is"])
async def test_a_notice_that_is_refused_for_ever_keeps_no_other_waiting(
    bot: Bot, feed: Feed, monkeypatch: pytest.MonkeyPatch, taken: bool
) -> None:
    send = bot.place.send

    async def refusing(chat: str, reply: Reply) -> tuple[str, ...]:
        if "A1" in str(reply.buttons) or not (taken or "news" in reply.text.plain):
            raise Refused("no such button")
        return await send(chat, reply)

    monkeypatch.setattr(bot.place, "send", refusing)
    bot.notifier.session_changed("c1", ADA)
    await eventually(lambda: bot.store.notified("c1", "ada").cursor == "0")
    feed.happen(lms_pb2.EVENT_KIND_ASSIGNMENT_PUBLISHED, ASSIGNMENT)
    feed.announce("news")
    await eventually(lambda: "news" in bot.told)
    assert len(bot.told) == (2 if taken else 1)


@pytest.mark.parametrize("gone", [True, False])
async def test_a_chat_that_is_over_is_not_watched_any_more(bot: Bot, feed: Feed, gone: bool) -> None:
    bot.notifier.session_changed("c1", ADA)
    bot.notifier.session_changed("c2", ADA)
    await eventually(
        lambda: bot.store.notified("c1", "ada").cursor == "0" == bot.store.notified("c2", "ada").cursor
    )
    bot.place.gone = gone
    if gone:
        feed.announce("nobody reads this")
    else:
        feed.break_with(LmsError("UNAUTHENTICATED", "SESSION_ENDED", ""))
    await bot.is_not_watched()
    assert feed.cursors == ["", ""]


async def test_whoever_left_and_speaks_again_is_told_what_happened(bot: Bot, feed: Feed) -> None:
    bot.store.save("c1", ChatState(session=ADA))
    bot.notifier.start()
    await eventually(lambda: bot.store.notified("c1", "ada").cursor == "0")
    bot.place.gone = True
    feed.announce("meanwhile")
    await bot.is_not_watched()
    bot.place.gone = False
    bot.notifier.ensure_stream("c1")
    await eventually(lambda: bot.told == ["meanwhile"])


async def test_a_cursor_that_the_cluster_does_not_know_begins_anew(bot: Bot, feed: Feed) -> None:
    bot.store.save_notified("c1", "ada", Notified("foreign"))
    bot.notifier.session_changed("c1", ADA)
    await eventually(lambda: bot.store.notified("c1", "ada").cursor == "0")
    assert feed.cursors == ["foreign", ""]


@pytest.mark.parametrize("feed_is_first", [True, False])
async def test_an_answer_that_a_reply_shows_is_not_told_again_and_the_next_one_is(
    bot: Bot, feed: Feed, feed_is_first: bool
) -> None:
    bot.notifier.session_changed("c1", ADA)
    await eventually(lambda: bot.store.notified("c1", "ada").cursor == "0")
    bot.shown_answers.begin("c1", "Q1", seconds=60)
    if not feed_is_first:
        bot.shown_answers.end("c1", "Q1", [NOW])
    feed.happen(lms_pb2.EVENT_KIND_QUERY_ANSWERED, question_with(answers=(OF_TUTOR,)), NOW)
    if feed_is_first:
        await eventually(lambda: feed.given == 1)
        assert bot.told == []
        bot.shown_answers.end("c1", "Q1", [NOW])
    later = question_with(answers=(OF_TUTOR, ANSWER))
    feed.happen(lms_pb2.EVENT_KIND_QUERY_ANSWERED, later, NOW + timedelta(seconds=1))
    await eventually(lambda: bot.told == ["Because."])
    await bot.has_told_all_of(feed)


@pytest.mark.parametrize(
    ("is_sent", "line", "times"),
    [(True, "Indeed.", 1), (False, "Indeed.", 1), (True, "Yes.", 0), (False, "Yes.", 1)],
)
async def test_without_edits_a_short_answer_joins_its_waiting_quotes_or_follows_them_if_it_adds_a_word(
    bot: Bot, feed: Feed, is_sent: bool, line: str, times: int
) -> None:
    quotes = replace(
        OF_TUTOR,
        text="Yes.",
        citations=(Citation(material_id="M1", material_title="Notes", place="", quote="Yes."),),
        generated=False,
    )
    bot.store.save("c1", ChatState(ADA))
    bot.notifier.session_changed("c1", ADA)
    await eventually(lambda: bot.store.notified("c1", "ada").cursor == "0")
    pending = question_with(answers=(replace(quotes, short_answer_pending=True),))
    feed.happen(lms_pb2.EVENT_KIND_QUERY_ANSWERED, pending, NOW)
    if is_sent:
        await bot.has_told_all_of(feed)
    whole = question_with(answers=(replace(quotes, text=f"{line}\n\nYes."),))
    for _ in range(2):
        feed.happen(lms_pb2.EVENT_KIND_ANSWER_COMPLETED, whole, NOW)
    await bot.has_told_all_of(feed)
    texts = [reply.text.plain for _, reply in bot.place.said]
    assert [sum(words in text for text in texts) for words in ("Notes", f"In short: {line}")] == [1, times]
    assert bot.store.unfinished("c1") == []


async def test_a_reply_to_a_notice_is_known_by_its_message(bot: Bot, feed: Feed) -> None:
    bot.notifier.session_changed("c1", ADA)
    await eventually(lambda: feed.cursors)
    feed.happen(lms_pb2.EVENT_KIND_QUERY_ASKED, QUESTION)
    await eventually(lambda: bot.store.on_reply("c1", "1") == "answer:Q1")


def hand_in(feed: Feed, number: int) -> None:
    submission = Submission(
        id=f"S{number}",
        assignment_id="A1",
        student="linus",
        student_name="Linus",
        text="Ticks.",
        files=(),
        attempt=number,
        late=False,
        submitted_at=NOW,
        graded=False,
        sha256="",
        index=0,
        term=0,
        same_files_as=(),
        late_percent=0,
    )
    feed.happen(lms_pb2.EVENT_KIND_SUBMISSION_RECEIVED, submission)


async def test_a_question_does_not_wait_behind_hundreds_of_submissions(
    bot: Bot, feed: Feed, monkeypatch: pytest.MonkeyPatch
) -> None:
    # A busy machine reads the burst slowly.
    monkeypatch.setattr("bot.notifications.notifier.BURST_SECONDS", 15.0)
    bot.notifier.session_changed("c1", ADA)
    await eventually(lambda: bot.store.notified("c1", "ada").cursor == "0")
    for number in range(1, 251):
        hand_in(feed, number)
    feed.happen(lms_pb2.EVENT_KIND_QUERY_ASKED, QUESTION)
    await bot.has_told_all_of(feed)
    told = [reply.text.plain for _, reply in bot.place.said]
    assert "🔔 Blue Heron asks a question\nWhy?" in told[:2]  # the first submission may have been told before
    together = [
        int(found[1])
        for text in told
        if (found := re.match(r"🔔 (\d+) new submissions\n• Elections · Linus", text))
    ]
    one_by_one = sum(text.startswith("🔔 Linus handed in") for text in told)
    assert sum(together) + one_by_one == 250
    assert together


async def test_a_few_submissions_are_told_one_by_one(bot: Bot, feed: Feed) -> None:
    bot.notifier.session_changed("c1", ADA)
    await eventually(lambda: bot.store.notified("c1", "ada").cursor == "0")
    for number in (1, 2, 3):
        hand_in(feed, number)
    await bot.has_told_all_of(feed)
    headlines = [reply.text.plain.partition("\n")[0] for _, reply in bot.place.said]
    assert headlines == ["🔔 Linus handed in Elections"] * 3


@pytest.mark.parametrize("is_interrupted", [False, True])
async def test_materials_that_follow_each_other_are_told_together_and_delay_nothing_else(
    bot: Bot, feed: Feed, monkeypatch: pytest.MonkeyPatch, is_interrupted: bool
) -> None:
    monkeypatch.setattr("bot.notifications.notifier.MATERIALS_SECONDS", 3600.0)
    monkeypatch.setattr("bot.notifications.notifier.CLOCK_CHECK_SECONDS", 0.05)
    bot.notifier.session_changed("c1", ADA)
    await eventually(lambda: bot.store.notified("c1", "ada").cursor == "0")
    for number, title in enumerate(["Plan", "Sheet", "Sheet", "Notes", "Lab"], 1):
        material = Material(id=f"M{number}", title=title, published_at=NOW, placement=Placement())
        feed.happen(lms_pb2.EVENT_KIND_MATERIAL_PUBLISHED, material)
        await eventually(lambda: bool(bot.told) and feed.taken == len(feed.events))
    if is_interrupted:
        feed.announce("No lecture.")
    else:
        monkeypatch.setattr("bot.notifications.notifier.MATERIALS_SECONDS", 0.0)
    await bot.has_told_all_of(feed)
    assert bot.place.said[1][1].text.plain == "🔔 4 new materials\n• Sheet\n• Notes\n• Lab"
    assert bot.told[2:] == ["No lecture."] * is_interrupted
