"""The demo course in its fifth week, in one process."""

import csv
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from datetime import datetime
from zoneinfo import ZoneInfo

from bot.client import LmsClient
from bot.core.dates import Calendar
from demo.classroom import COURSE, Account, sync_folder
from demo.fifth_week.loading import load_fifth_week
from tests.solo.classroom import SoloClassroom, time_of_day
from tests.solo.tutor import Tutor

with (COURSE / "roster.csv").open(encoding="utf-8", newline="") as _roster:
    ACCOUNTS = {
        row["username"]: Account(**row, password=f"purple walrus {row['username']}")
        for row in csv.DictReader(_roster)
    }


async def signed_in(classroom: SoloClassroom, username: str) -> LmsClient:
    return classroom.client.as_user(classroom.open_session(username))


async def load_folder(classroom: SoloClassroom, now: Callable[[], datetime]) -> None:
    """The people, the materials and the open assignments."""
    for each in ACCOUNTS.values():
        classroom.seat(each.username, each.display_name, each.role, each.password)
    await sync_folder(await signed_in(classroom, "okonkwo"), Calendar(now, ZoneInfo("UTC")))


@asynccontextmanager
async def fifth_week(
    now: Callable[[], datetime] = time_of_day, tutor: Tutor | None = None
) -> AsyncIterator[SoloClassroom]:
    """As `./cluster.sh demo` opens it without a runner. The pile to grade is past due two minutes later."""
    begins = None if now is time_of_day else now()
    async with SoloClassroom(now, tutor, _states.get(begins, b"")) as classroom:
        if begins not in _states:
            await load_folder(classroom, now)
            assert await load_fifth_week(lambda username: signed_in(classroom, username), now) == []
            _states[begins] = classroom.state()
        yield classroom


_states: dict[datetime | None, bytes] = {}
"""By the time when the classroom begins, None for the time of day: to copy one is faster than to make it."""
