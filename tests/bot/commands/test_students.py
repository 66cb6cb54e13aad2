"""/students and /behind: conditions that outlast a page, and buttons for the whole list."""

from collections.abc import Awaitable, Callable
from datetime import timedelta

import pytest

from bot.arguments.kept_lists import KEPT_LISTS
from bot.arguments.selection import CONDITIONS, parsed_conditions, selection_of, typed_conditions
from bot.client import Bounds, Letter, LetterScale, RosterRow, Selection
from bot.core.messages import Reply
from bot.core.parsing import parser
from tests.bot.commands.chatting import Chat

pytestmark = pytest.mark.slow

LAB = [f"student-{letter}" for letter in "abcdefghij"]
TYPED = {
    **dict.fromkeys(
        ("below", "above", "atleast", "atmost", "totalbelow", "totalabove", "attendance"), "12.5%"
    ),
    **dict.fromkeys(("team", "names", "search"), "ada"),
    "assignment": "A1",
    "state": "late",
    "extension": "no",
    "missing": "0",
    "absences": "0",
    "register": "lectures",
    "inactive": "3",
    "active": "9",
    "behind": "yes",
    "sort": "highest",
    "minimums": "unmet",
    "passed": "no",
}


@pytest.fixture
async def grace(chat: Callable[[str], Awaitable[Chat]]) -> Chat:
    """Ada and the ten students of the lab have 2 of 10 points."""
    rows = [
        RosterRow(username=name, display_name=name, role="student", sections=("Monday lab",)) for name in LAB
    ]
    await (await chat("root")).lms.import_roster("the-roster", rows)
    grace = await chat("grace")
    await grace.run("newassignment", title="Clocks", points=10, due=grace.calendar.now() + timedelta(days=1))
    for name in ("ada", *LAB):
        await grace.lms.put_grade(f"the-grade-of-{name}", f"A1 {name}", 2, "", 0)
    return grace


def data_of(reply: Reply, label: str) -> str:
    return next(button.data for row in reply.buttons for button in row if button.label == label)


async def test_each_option_changes_the_selection_and_is_named(grace: Chat) -> None:
    scale = LetterScale(
        letters=(Letter(name="A", from_hundredths=5_000), Letter(name="F", from_hundredths=0))
    )
    await grace.lms.set_course_rules("the-letters", letters=scale)
    for option in CONDITIONS:
        typed = {option.name: TYPED[option.name]}
        chosen = await selection_of(grace, parsed_conditions(typed))
        assert (list(chosen.words), chosen.selection != Selection()) == ([option.name], True)
        assert typed_conditions(parsed_conditions(typed)) == typed
    both = await selection_of(grace, parsed_conditions({"below": "40", "totalbelow": "60"}))
    assert both.selection.total == Bounds(below=4_000)


async def test_the_next_page_keeps_the_conditions_and_the_buttons_take_everybody(grace: Chat) -> None:
    conditions = parsed_conditions({"assignment": "A1", "state": "draft", "below": "60%", "extension": "no"})
    short = parsed_conditions({"missing": "0"})
    limit = {"below": 60}  # by default, a total that everybody has is not low
    for name, values in (("students", conditions), ("students", short), ("behind", limit)):
        first, command = await grace.run(name, section="Monday lab", **values), grace.command(name)
        call = parser.parse_button(data_of(first, "Next ▶"), [arg.name for arg in command.args])
        words = parser.parse_arguments(call.body, command.args).words
        second = await grace.run(name, **{arg: command.arg(arg).parse(word) for arg, word in words.items()})
        assert [student for student in ("Ada", *LAB) if student in second.text.plain] == LAB[8:]
        assert second.text.plain.partition("student-")[0] == first.text.plain.partition("student-")[0]
        listed = data_of(second, "Excuse").rpartition("=")[2]
        assert KEPT_LISTS.expanded("grace", listed).split(",") == LAB
