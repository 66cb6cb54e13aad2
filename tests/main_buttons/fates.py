"""What a student does about one written assignment.

Staff grade it three days after the due date, and release the grades on the fourth day. On the ninth day they
grade what has arrived since.
"""

from collections.abc import AsyncIterator, Callable
from datetime import datetime, timedelta

from tests.main_buttons.course import LAST_ROUND, Course
from tests.main_buttons.model import Work
from tests.main_buttons.situations import Change

type Story = AsyncIterator[datetime]
"""It yields the time of its next step."""
type Fate = Callable[[Course, Work, str], Story]


def after_due(work: Work, days: float) -> datetime:
    return work.due + timedelta(days=days)


async def on_time(course: Course, work: Work, student: str) -> Story:
    yield after_due(work, -0.25)
    await course.hand_in(work, student)


async def never(course: Course, work: Work, student: str) -> Story:
    yield work.due


async def late(course: Course, work: Work, student: str) -> Story:
    yield after_due(work, course.random.choice([0.25, 1.25, 2.25]))
    await course.hand_in(work, student)


async def excused(course: Course, work: Work, student: str) -> Story:
    yield after_due(work, -1)
    await course.excuse(work, student)


async def excused_after_the_release(course: Course, work: Work, student: str) -> Story:
    yield after_due(work, 6)
    with course.changing(Change.ZERO_ENDED_BY_EXCUSE):
        await course.excuse(work, student)


async def short_extension(course: Course, work: Work, student: str) -> Story:
    yield after_due(work, -1)
    await course.extend(work, student, after_due(work, 2))
    yield after_due(work, course.random.choice([1.25, 2.25]))
    await course.hand_in(work, student)


async def long_extension(course: Course, work: Work, student: str) -> Story:
    yield after_due(work, -1)
    await course.extend(work, student, after_due(work, 7))
    yield after_due(work, 6.25)
    await course.hand_in(work, student)


async def unused_long_extension(course: Course, work: Work, student: str) -> Story:
    yield after_due(work, -1)
    await course.extend(work, student, after_due(work, 5))


async def extension_beyond_the_last_round(course: Course, work: Work, student: str) -> Story:
    yield after_due(work, -1)
    await course.extend(work, student, LAST_ROUND + timedelta(days=1))
    yield LAST_ROUND + timedelta(hours=12)
    await course.hand_in(work, student)


async def unused_extension_beyond_the_last_round(course: Course, work: Work, student: str) -> Story:
    yield after_due(work, -1)
    await course.extend(work, student, LAST_ROUND + timedelta(days=1))


async def extension_after_the_release(course: Course, work: Work, student: str) -> Story:
    yield after_due(work, 5)
    with course.changing(Change.ZERO_ENDED_BY_EXTENSION):
        await course.extend(work, student, after_due(work, 8))
    yield after_due(work, 7.25)
    await course.hand_in(work, student)


async def after_the_release(course: Course, work: Work, student: str) -> Story:
    yield after_due(work, 5.25)
    await course.hand_in(work, student)


async def after_the_release_and_accepted(course: Course, work: Work, student: str) -> Story:
    yield after_due(work, 5.25)
    await course.hand_in(work, student)
    yield after_due(work, 8)
    with course.changing(Change.HELD_WORK_ACCEPTED):
        await course.decide(work, student, accepts=True)


async def again_after_the_own_grade(course: Course, work: Work, student: str) -> Story:
    yield after_due(work, -0.25)
    await course.hand_in(work, student)
    yield after_due(work, 5.25)
    await course.hand_in(work, student)
