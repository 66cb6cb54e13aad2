"""A day without a time means its morning wherever something opens, and its end for a deadline."""

import pytest

from tests.cards.course import mid_term

pytestmark = pytest.mark.slow

SCRIPTS = (
    "/newassignment Final 10 2026-12-04 opens=2026-12-01 Why?",
    "/copyassignment A2 Again 2026-12-04 opens=2026-12-01",
    "/changeassignment A7 due=2026-12-04 opens=2026-12-01",
    "quiz.txt /newquiz Short 2026-12-04 opens=2026-12-01",
    "/announce at=2026-12-01 No lecture today.",
    "final.txt /upload Notes notify=no at=2026-12-01",
    "/scheduled P1 2026-12-01",
    "announce on 1 December that the lab is closed",
    "final.txt /week | /publishweek 1 2026-12-01",
)


async def test_what_opens_on_a_day_opens_in_its_morning() -> None:
    async with mid_term() as course:
        for script in SCRIPTS:
            text = (await course.play(f"grace: /cancel | {script}"))[-1].text.plain
            assert "1 Dec 2026 08:00" in text, script
            assert ("4 Dec 2026 23:59" in text) == ("2026-12-04" in script), script
