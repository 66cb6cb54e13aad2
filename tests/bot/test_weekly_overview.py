"""The weekly overview: once a week, at a sensible time, only to those who want it."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

from bot.client import Assignment
from bot.core.chat_state import ChatState, Session, Settings
from bot.core.dates import Calendar
from bot.core.messages import Role
from bot.notifications.weekly_overview import WeeklyOverview, latest_monday
from bot.notifications.weekly_overview import overview as shown_overview
from bot.state.store import BotStore
from tests.bot.place import Place, as_shown
from tests.solo.classroom import seated
from tests.world import sign_in

pytestmark = pytest.mark.slow

BERLIN = ZoneInfo("Europe/Berlin")


def test_it_is_sent_on_monday_morning_of_the_reader_and_after_the_quiet_hours() -> None:
    thursday = datetime(2026, 12, 24, 19, tzinfo=UTC)
    assert latest_monday(Settings(), thursday, BERLIN) == datetime(2026, 12, 21, 8, tzinfo=BERLIN)
    quiet = Settings(time_zone="Asia/Kolkata", quiet_from="22:00", quiet_until="09:30")
    kolkata = ZoneInfo("Asia/Kolkata")
    assert latest_monday(quiet, thursday, BERLIN) == datetime(2026, 12, 21, 9, 30, tzinfo=kolkata)


async def test_it_comes_once_a_week_to_those_who_want_it(tmp_path: Path) -> None:
    async with seated() as classroom:
        grace, ada = await sign_in(classroom.client, "grace"), await sign_in(classroom.client, "ada")
        now = datetime.now(UTC)
        for title, days in (("Quorums", 3), ("Clocks", 20)):
            await classroom.client.as_user(grace).add_assignment(
                f"assignment {title}", title, "", 10, now + timedelta(days=days)
            )
        place, store = Place(), BotStore(tmp_path / "bot.db", "place")
        session = Session(ada, "ada", Role.STUDENT)
        monday = latest_monday(Settings(), now, ZoneInfo("UTC"))
        overview = WeeklyOverview(
            classroom.client, place, store, Calendar(lambda: monday + timedelta(hours=1), ZoneInfo("UTC"))
        )
        state = ChatState(session=session)
        store.save("c1", state)
        await overview.send_if_due("c1", session)
        assert not place.said
        store.save("c1", replace(state, settings=Settings(weekly=True)))
        await overview.send_if_due("c1", session)
        await overview.send_if_due("c1", session)
        assert [chat for chat, _reply in place.said] == ["c1"]
        store.close()
        assignments = await classroom.client.as_user(ada).get_all(Assignment)
        (shown,) = as_shown(
            [shown_overview(assignments, Role.STUDENT, Calendar(lambda: now, ZoneInfo("UTC")))]
        )
        assert shown.startswith("🔔 1 assignment is due this week • Quorums · due ")
        assert shown.endswith("[Quorums] [Assignments]")
        resits = [replace(each, resit_needed=False) for each in assignments]
        (shown,) = as_shown([shown_overview(resits, Role.STUDENT, Calendar(lambda: now, ZoneInfo("UTC")))])
        assert shown.startswith("🔔 Nothing is due this week")
