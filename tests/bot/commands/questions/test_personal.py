"""Cards before a message goes to the instructors, warnings before more time is granted, and upgrades."""

from collections.abc import Awaitable, Callable
from datetime import UTC, datetime, timedelta
from typing import Any, cast

import pytest

from bot.client import AssignmentRules, QuizQuestion, Recipient
from bot.commands.questions.more_time import later_dates
from bot.core.dates import Calendar
from bot.core.declarations.confirmation import NoCard
from bot.core.parsing.parser import parse_arguments
from tests.bot.commands.chatting import Chat, labels
from tests.bot.commands.conftest import Clock
from tests.query_client import Queries

pytestmark = pytest.mark.slow

ChatOf = Callable[[str], Awaitable[Chat]]
DAY = timedelta(days=1)


async def request(chat: ChatOf, clock: Clock, rules: AssignmentRules) -> tuple[Chat, Chat]:
    """Grace and Ada. A1 is due tomorrow, and Ada asks for the day after in Q1."""
    grace, ada = await chat("grace"), await chat("ada")
    await grace.lms.add_assignment("assignment-1", "Clocks", "Why?", 10, clock.time + DAY, rules)
    await ada.run("moretime", assignment="A1", due=clock.time + 2 * DAY)
    return grace, ada


async def test_a_question_that_began_as_a_plain_message_says_that_it_has_no_name(chat: ChatOf) -> None:
    ada = await chat("ada")
    ada.began_plainly = True
    card = await ada.card("ask", to=Recipient.INSTRUCTOR, question="Is the lab not on Friday?")
    assert card.text.plain.splitlines()[1:] == [
        "Is the lab not on Friday?",
        "Nobody sees who asked.",
        "An instructor may add it to the FAQ, which the whole class reads.",
    ]
    assert labels(card) == ["Add my name"]


@pytest.mark.parametrize(
    ("line", "words"),
    [
        ('A1 "fri 18:00" I am ill', {"assignment": "A1", "due": "fri 18:00", "text": "I am ill"}),
        ("A1 nov 30", {"assignment": "A1", "due": "nov 30"}),
        ("A1 30 nov", {"assignment": "A1", "due": "30 nov"}),
        ("A1 May I have a week?", {"assignment": "A1", "text": "May I have a week?"}),
        ("A1 not well at all", {"assignment": "A1", "text": "not well at all"}),
        ("I am ill", {"text": "I am ill"}),
        ("A1 next friday at 6 pm", {"assignment": "A1", "due": "next friday at 6 pm"}),
        ('A1 "I am ill"', {"assignment": "A1", "text": "I am ill"}),
        ("Friday is too soon", {"text": "Friday is too soon"}),
        ("2 exams this week", {"text": "2 exams this week"}),
        ("A1 30 nov is too soon", {"assignment": "A1", "text": "30 nov is too soon"}),
        ("A1 may i have a week", {"assignment": "A1", "text": "may i have a week"}),
        ("A1 this is too much", {"assignment": "A1", "text": "this is too much"}),
        ("A1 2 exams this week", {"assignment": "A1", "text": "2 exams this week"}),
    ],
)
async def test_a_text_loses_no_word_to_the_assignment_or_the_date(
    chat: ChatOf, line: str, words: dict[str, str]
) -> None:
    assert parse_arguments(line, (await chat("ada")).command("moretime").args).words == words


@pytest.mark.parametrize("hour", [0, 11, 18, 23])
def test_offered_dates_are_counted_from_today_and_keep_the_time_of_day(calendar: Calendar, hour: int) -> None:
    in_summer_time = datetime(2026, 10, 23, hour, tzinfo=calendar.zone).astimezone(UTC)
    offered = [
        calendar.canonical(calendar.parse(choice.value)) for choice in later_dates(calendar, in_summer_time)
    ]
    assert offered == [f"2026-11-{day} {hour:02}:00" for day in ("04", "06", "10")]


async def test_granting_needs_a_second_tap_only_if_it_may_not_help(chat: ChatOf, clock: Clock) -> None:
    grace, ada = await request(chat, clock, AssignmentRules(attempts_max=1))
    grant = {"request": "Q1", "decision": "grant"}
    assert isinstance(await grace.preview("decide")(grant), NoCard)
    await ada.lms.submit("submission-1", "A1", "Because.", ())
    assert "Ada has no attempts left." in (await grace.card("decide", **grant)).text.plain
    clock.pass_by(3 * DAY)
    card = await grace.card("decide", **grant)
    assert "It only excuses work" in card.text.plain
    assert labels(card) == ["Another date"]


async def test_more_time_for_a_closed_quiz_comes_with_a_warning(chat: ChatOf, clock: Clock) -> None:
    grace, ada, closes = await chat("grace"), await chat("ada"), clock.time + DAY
    questions = [QuizQuestion(text="1 + 1?", points=1, number="2")]
    await grace.lms.add_quiz("new-quiz", "Sums", "", closes, AssignmentRules(cutoff=closes), questions)
    await ada.run("moretime", assignment="A1", due=closes + 3 * DAY)
    grant = {"request": "Q1", "decision": "grant"}
    assert isinstance(await grace.preview("decide")(grant), NoCard)
    clock.pass_by(2 * DAY)
    assert "may have seen the right answers" in (await grace.card("decide", **grant)).text.plain


async def test_a_typed_sentence_decides_nothing_without_a_card(chat: ChatOf, clock: Clock) -> None:
    grace, _ada = await request(chat, clock, AssignmentRules())
    grace.began_plainly = True
    card = await grace.card("decide", request="Q1", decision="decline")
    assert card.text.plain.startswith("Decline this request?\nAda asks for more time for “Clocks”")


@pytest.mark.parametrize("name", ["publish", "endorse", "correct", "rephrase"])
async def test_a_command_that_refuses_personal_messages_offers_none(chat: ChatOf, name: str) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await ada.run("personal", text="I am ill.")
    await Queries(ada.lms).ask_staff("question-1", "Why?")
    choices = grace.command(name).args[0].choices
    assert choices is not None
    assert [each.value for each in await choices(cast("Any", grace), {})] == ["Q2"]
