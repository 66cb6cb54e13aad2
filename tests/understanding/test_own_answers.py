"""Only what the user meant for a question or a card answers it."""

import re
from dataclasses import replace
from datetime import timedelta
from pathlib import Path

import pytest

import bot
from bot.core.turn.conversation import ChatConversation
from bot.replies.notices import notification_card
from tests.understanding.course import NOW, Course

pytestmark = pytest.mark.slow

NEWS = notification_card("Bilal asks: may I hand in a scan?")
USE = "Use the forwarded text"


@pytest.mark.parametrize(
    ("user", "before", "text", "saved"),
    [
        ("amara", "/quiz A4", "a", "answer_quiz"),
        ("okonkwo", "/answer Q1", "Yes, they are.", "reply_in_thread"),
        ("okonkwo", "/grade S4", "12", "grade"),
    ],
)
async def test_forwarded_text_is_an_answer_only_after_a_tap(
    course: Course, user: str, before: str, text: str, saved: str
) -> None:
    person = await course.sign_in(user)
    await person.say(before)
    course.saved.clear()
    assert f"[{USE}]" in await person.say(text, forwarded=True)
    assert course.saved == []
    await person.press(USE)
    assert course.saved == [saved]


async def test_forwarded_text_never_answers_a_later_question(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("/quiz A4")
    await amara.say("2", forwarded=True)
    replies = amara.replies
    await amara.say("a")
    amara.replies = replies
    assert "no longer works" in await amara.press(USE)


@pytest.mark.parametrize(
    ("user", "line"), [("okonkwo", "/announce No class."), ("amara", "/submit A3 Done.")]
)
async def test_yes_below_a_notification_confirms_nothing(course: Course, user: str, line: str) -> None:
    person = await course.sign_in(user)
    await person.say(line)
    course.saved.clear()
    for answer in "yes", "no":
        await course.engine.send(person.chat, NEWS)
        course.restart()
        assert (await person.say(answer)).startswith("Did you mean")
    assert course.saved == []
    await person.say("yes")
    assert len(course.saved) == 1


async def test_a_card_that_is_edited_in_place_stays_above_the_notification(course: Course) -> None:
    course.place.capabilities = replace(course.place.capabilities, edits=True)
    amara = await course.sign_in("amara")
    await amara.say("/submit Done.")
    await course.engine.send(amara.chat, NEWS)
    choice = amara.replies[-1].buttons[0][0].data
    assert "attempt" in await amara.say("", press=choice, pressed_on=amara.state.dialog.shown.card)
    assert (await amara.say("yes")).startswith("Did you mean")


@pytest.mark.parametrize("how", [{"typed_ahead": True}, {"sent_at": NOW.timestamp()}])
async def test_a_yes_that_was_written_before_the_notification_counts(course: Course, how: dict) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say("/announce No class.")
    course.clock.time += timedelta(seconds=5)
    await course.engine.send(staff.chat, NEWS)
    await staff.say("yes", **how)
    assert "announce" in course.saved


@pytest.mark.parametrize("is_below_card", [False, True])
async def test_a_notification_while_the_bot_answers_counts_only_below_the_card(
    course: Course, monkeypatch: pytest.MonkeyPatch, is_below_card: bool
) -> None:
    staff = await course.sign_in("okonkwo")
    name = "send_line_below" if is_below_card else "arguments"
    original = getattr(ChatConversation, name)

    async def with_news(*args):
        await course.engine.send(staff.chat, NEWS)
        return await original(*args)

    with monkeypatch.context() as patched:
        patched.setattr(ChatConversation, name, with_news)
        await staff.say("/announce No class.")
    assert (await staff.say("yes")).startswith("Did you mean") == is_below_card


def test_every_notification_goes_through_the_engine() -> None:
    """Otherwise a "yes" below it would confirm the card above it."""
    modules = Path(bot.__file__).parent.glob("*.py")
    assert [each.name for each in modules if re.search(r"adapter\.send\(", each.read_text("utf-8"))] == []
