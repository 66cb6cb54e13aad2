"""Late penalties for each day, over the weekends on which the clocks are changed."""

from datetime import UTC, datetime, timedelta

import pytest

from bot.client import Assignment, Submission
from tests.solo.classroom import SoloClassroom
from tests.solo.summer_time import BERLIN, TENTH_A_DAY
from tests.world import PEOPLE, sign_in

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("due", "submitted", "percent"),
    [
        ("2026-10-24 23:59", "2026-10-25 23:59", 10),  # 25 hours
        ("2026-10-24 23:59", "2026-10-26 00:00", 20),
        ("2026-10-23 23:59", "2026-10-25 23:59", 20),
        ("2026-10-17 23:59", "2026-10-18 23:59", 10),  # no change of the clocks
        ("2026-10-17 23:59", "2026-10-19 00:00", 20),
        ("2026-03-28 23:59", "2026-03-29 23:59", 10),  # 23 hours
    ],
)
async def test_a_day_late_costs_a_day_when_the_clocks_are_changed(
    due: str, submitted: str, percent: int
) -> None:
    due_at, submitted_at = (
        datetime.fromisoformat(time).replace(tzinfo=BERLIN).astimezone(UTC) for time in (due, submitted)
    )
    time = due_at - timedelta(days=5)
    async with SoloClassroom(lambda: time, time_zone="Europe/Berlin") as classroom:
        for person in PEOPLE.values():
            classroom.seat(person.username, person.display_name, person.role, person.password)
        client = classroom.client
        grace, ada = await sign_in(client, "grace"), await sign_in(client, "ada")
        await client.as_user(grace).add_assignment("the-assignment", "Essay", "", 10, due_at, TENTH_A_DAY)
        time = submitted_at
        shown = (await client.as_user(ada).get(Assignment, "A1")).lateness
        assert (shown.late, shown.percent) == (True, percent)
        submission = (await client.as_user(ada).submit("the-work", "A1", "Text", ())).item
        assert submission.late_percent == percent
        assert (await client.as_user(grace).get(Submission, submission.id)).late_percent == percent
        grade = (await client.as_user(grace).put_grade("the-grade", submission.id, 10, "", 0)).item
        assert grade.late_percent == percent
