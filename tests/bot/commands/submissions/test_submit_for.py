"""/submitfor after the due date."""

from datetime import timedelta

import pytest

from bot.client import AssignmentRules, LatePolicy, LmsClient
from tests.bot.commands.conftest import Clock

pytestmark = pytest.mark.slow


async def test_the_time_of_the_mail_decides_whether_the_work_is_late(
    chat, clock: Clock, client: LmsClient
) -> None:
    grace, due = await chat("grace"), clock() + timedelta(days=1)
    rules = AssignmentRules(late=LatePolicy(percent=10, interval=timedelta(days=1)))
    await client.as_user(grace.token).add_assignment("0" * 32, "Clocks", "", 10, due, rules)
    work = {"assignment": "A1", "student": "ada", "text": "Ticks."}
    known_time = grace.command("submitfor").arg("received").known
    assert await known_time(grace, work)
    clock.pass_by(timedelta(days=5))
    assert await known_time(grace, work) is None
    parse = grace.command("submitfor").arg("received").parse
    assert (parse("today"), grace.calendar.on_clock(parse("fri"))) == (clock(), "2026-11-06 23:59")
    late = await grace.card("submitfor", received=due + timedelta(hours=30), **work)
    assert "up to 20% of the points" in late.text.plain
    assert "LATE" not in (await grace.card("submitfor", received=due, **work)).text.plain
    assert "LATE" not in (await grace.run("submitfor", received=due, **work)).text.plain
