"""What has failed waits among the tasks of the instructors, until they have taken its next step."""

import pytest

from tests.cards.course import Course, mid_term

pytestmark = pytest.mark.slow


async def tasks(course: Course) -> str:
    return (await course.play("grace: /cancel | /news"))[-1].text.plain


async def test_a_week_that_was_stopped_waits() -> None:
    async with mid_term() as course:
        await course.play("grace: /newassignment Lab 5 2026-11-08 week=1 Why? | [Confirm]")
        await course.play("grace: /publishweek 1 2026-11-07")
        assert "on hold" not in await tasks(course)
        refusal = (await course.play("grace: /changeassignment Lab due=2026-11-06"))[-1]
        assert "due before students get it on 2026-11-07 08:00 UTC" in refusal.text.plain
        await course.play("clock: 7200")
        course.classroom.run_scheduled()
        assert "Week 1 · It is on hold, because an assignment" in await tasks(course)
        await course.play("grace: /week 1 | [Unschedule]")
        assert "on hold" not in await tasks(course)


async def test_an_item_that_cannot_be_published_waits_before_its_time() -> None:
    async with mid_term() as course:
        await course.play("tess: /announce at=+2d section=Lab Bring a pen. | [Confirm]")
        assert "on hold" not in await tasks(course)
        await course.play("root: /disable tess | [Confirm]")
        assert "Bring a pen.” · It is on hold, because Tess" in await tasks(course)
        await course.play("grace: /scheduled P2 +3d")
        assert "on hold" not in await tasks(course)
