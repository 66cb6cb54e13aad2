"""A person who grades in a chat continues after a break where they were."""

from collections.abc import AsyncIterator
from pathlib import Path

import pytest
import pytest_asyncio

from bot.client import Grade
from tests.bot.commands.grading.feedback import Course
from tests.bot.everybody import conversations

pytestmark = pytest.mark.slow


@pytest_asyncio.fixture
async def course(tmp_path: Path) -> AsyncIterator[Course]:
    """The work for Clocks has waited longest."""
    async with conversations(tmp_path) as everybody:
        course = Course(everybody)
        await everybody.sign_in("grace")
        await course.say("/newassignment Clocks 10 +7d Order them.", "[Confirm]")
        await course.say("/newassignment Majority 20 +7d rubric=clarity:8,proof:12 Compute it.", "[Confirm]")
        for student, assignment in ("ada", "A1"), ("ada", "A2"), ("linus", "A2"):
            await course.lms(student).submit(f"hand-in-{assignment}", assignment, "Mine.", ())
        yield course


async def test_the_part_is_resumed_and_the_whole_asks_about_unread_parts(course: Course) -> None:
    await course.say("/gradenext Majority part=proof", "-3 Gap.", "[Save 9 / 12]", "stop")
    assert "Linus · Majority, proof: 12 / 12" in await course.say("/gradenext")
    whole = await course.say("stop", "/gradenext Majority part=all", "[Grade whole submissions]")
    assert "Not graded yet: clarity." in whole
    assert "nobody has graded them: clarity." in await course.say("[Save 17 / 20]")
    await course.say("[Confirm]", "[Save 20 / 20]")
    assert [grade.earned for grade in await course.lms().get_all(Grade, assignment_id="A2")] == [1700, 2000]


async def test_chosen_sections_are_resumed_until_they_are_graded_or_replaced(course: Course) -> None:
    await course.say("/sections Lab add=linus", "yes")
    await course.say("/gradenext Majority section=Lab part=proof", "stop")
    assert "Ada · Majority, proof" in await course.say("/gradenext section=all")
    await course.say("/gradenext section=Lab", "stop")
    assert "Linus · Majority, proof" in await course.say("/gradenext")
    assert "Linus · Majority, clarity" in await course.say("[Save]", "/gradenext")
    assert "Ada · Majority, clarity" in await course.say("[Save]", "/gradenext")


async def test_a_withdrawn_assignment_is_not_resumed(course: Course) -> None:
    await course.say("/gradenext Majority part=proof", "stop", "/withdrawassignment A2", "[Withdraw]")
    assert "Ada · Clocks" in await course.say("/gradenext")
