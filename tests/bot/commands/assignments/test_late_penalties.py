"""Late penalties in steps, and the course's default, as people type and read them."""

from datetime import timedelta
from typing import Any

import pytest

from bot.arguments.late_penalties import ROWS, describe, parse, typed
from bot.client import Assignment, CourseRules, LatePolicy
from bot.core.bad_values import BadValue
from tests.bot.commands.assignments.assigning import DAY, HOUR, Chats, assign
from tests.bot.commands.conftest import Clock

pytestmark = pytest.mark.slow

STEPS = "10% at once, 30% after 1 day"


@pytest.mark.parametrize(
    ("words", "written"),
    [
        ("5% per hour", "5%/hour"),
        ("10 % a day", "10%/day"),
        ("1% every 90 minutes", "1%/90min"),
        ("50% once", "50% at once"),
        ("30% after 24h; 10% after 0 min", STEPS),
        ("10% sofort, 30% nach 1 Tag", STEPS),
        ("33% after an hour, 100% after 14 days", "33% after 1 hour, 100% after 2 weeks"),
    ],
)
def test_a_penalty_is_the_same_after_its_text_and_its_rows(words: str, written: str) -> None:
    assert typed(parse(words)) == written == ROWS.write(ROWS.read(written))


@pytest.mark.parametrize(
    ("words", "reason"),
    [
        ("10% at once, 10% after 1 day", "not added up"),
        ("10% after 24h, 20% after 1 day", "same time"),
        ("10% after 400 days", "a year"),
        (",".join(f"{number}% after {number}h" for number in range(1, 12)), "10 steps"),
        *((words, "Enter the") for words in ("10% after 2", "10%/", "2,5%/hour", "5%/day, 50% after 2d")),
    ],
)
def test_an_unclear_penalty_is_not_guessed(words: str, reason: str) -> None:
    with pytest.raises(BadValue, match=reason):
        parse(words)


@pytest.mark.parametrize("unit", ["minute", "hour", "day", "week"])
def test_a_rate_for_one_unit_is_described_without_a_number(unit: str) -> None:
    assert describe(parse(f"1%/{unit}")) == f"1% of the points for every {unit} started"


async def test_a_student_reads_the_steps_and_what_they_cost_now(chat: Chats, clock: Clock) -> None:
    assignment, ada = await assign(chat, clock() + HOUR, late=parse(STEPS)), await chat("ada")
    shown = (await ada.run("assignments", assignment=assignment)).text.plain
    assert "Late penalty: 10% of the points at once, 30% in all after 1 day" in shown
    clock.pass_by(timedelta(hours=26))
    card = (await ada.card("submit", assignment=assignment, text="Ticks.")).text.plain
    assert "25 hours late (10% at once, 30% in all after 1 day): up to 3 of 10 points off (30%)" in card


async def test_a_new_assignment_gets_the_penalty_that_its_card_shows(chat: Chats, clock: Clock) -> None:
    grace = await chat("grace")

    async def created(command: str, **values: Any) -> LatePolicy | None:
        missing = {arg.name: arg.absent for arg in grace.command(command).args}
        values = missing | {"title": "Clocks", "points": 10, "due": clock() + DAY} | values
        await grace.run("latedays", late="10%/day", min="40%")
        card = await grace.preview(command)(values)
        await grace.run("latedays", late=STEPS)
        await grace.run(command, **values, basis=card.prepared)
        return max(await grace.lms.get_all(Assignment), key=lambda assignment: assignment.id).rules.late

    assert await created("newassignment", late=parse("none")) is None
    assert await created("copyassignment", assignment="A1") is None
    assert await created("newassignment", paper=True) is None
    assert await created("newassignment", latedays=1) == LatePolicy(10, DAY, 40)
    assert await created("newassignment", min=0) == LatePolicy(10, DAY)
    assert await created("newassignment", late=parse("5%/hour")) == LatePolicy(5, HOUR, 40)
    await grace.run("latedays", late="none")
    assert not (await grace.lms.get_only(CourseRules)).late
