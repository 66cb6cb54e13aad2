"""The time zone that a page names. The course has UTC."""

from datetime import UTC, datetime, timedelta
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

from bot.core.chat_state import ChatState, using_locale
from bot.core.dates import Calendar
from bot.core.i18n import N_
from tests.bot.web.client import Page, text_of
from tests.bot.web.room import Room, announce, set_assignment
from tests.bot.web.serving import serving

pytestmark = pytest.mark.slow

BERLIN = Calendar(lambda: datetime(2037, 1, 1, tzinfo=UTC), ZoneInfo("Europe/Berlin"))


async def travel(page: Page, zone: str) -> None:
    page.headers["Homeroom-Zone"] = zone
    await page.load()


async def test_without_a_known_zone_a_client_has_the_courses(room: Room) -> None:
    grace = await room.open("grace")
    await set_assignment(grace)
    for zone in ("", "Etc/Unknown", "../UTC", "x" * 5000):
        await travel(grace, zone)
        assert "(Fri 6 Nov 2037 18:00 UTC)" in text_of(await grace.say("/assignments A1"))
    await grace.say("/settings zone=Asia/Tokyo")
    assert "(Sat 7 Nov 2037 03:00 JST)" in text_of(await grace.say("/assignments A1"))


async def test_a_card_keeps_its_moment_on_a_journey_and_the_overview_follows(room: Room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    await travel(grace, "Asia/Tokyo")
    card = await grace.say('/newassignment Essay 10 "2037-11-06 18:00" Write.')
    assert "18:00 JST; course time: Fri 09:00" in text_of(card)
    await travel(grace, "America/New_York")
    assert "04:00 EST; course time: Fri 09:00" in text_of(await grace.press("Confirm"))
    await grace.say("/settings zone=course")
    assert grace.chat["zones"] == {"own": "UTC", "course": "UTC"}

    before = await ada.request("GET", "api/overview")
    await travel(ada, "Europe/Berlin")
    assert ada.chat["overview"] != before["version"]
    assert "10:00 CET (course time: Fri 09:00)" in text_of(await ada.request("GET", "api/overview"))


async def test_another_process_knows_the_zone_before_the_page_names_it(room: Room, tmp_path: Path) -> None:
    ada = await room.open("ada", **{"Homeroom-Zone": "Asia/Tokyo"})
    await room.served.adapter.records.keeper.save_briefly()
    async with serving(room.classroom.client, tmp_path / "other", url=room.served.url) as other:
        ada.url = other.url
        await travel(ada, "")
        assert ada.chat["zones"]["own"] == "Asia/Tokyo"


async def test_quiet_hours_move_with_the_browser(room: Room) -> None:
    ada, hour = await room.open("ada"), datetime.now(UTC).hour
    await ada.say(f"/settings quiet={hour}-{(hour + 3) % 24}")
    await announce(await room.open("grace"), "Good morning.")
    await travel(ada, "Asia/Tokyo")
    await ada.shows("Good morning.")


@pytest.mark.parametrize(
    ("zone", "moment", "shown"),
    [
        ("America/New_York", "03-06T22:59", "17:59 EST (course time: Fri 23:59)"),
        ("America/New_York", "03-13T22:59", "18:59 EDT (course time: Fri 23:59)"),
        ("America/New_York", "04-03T21:59", "17:59 EDT (course time: Fri 23:59)"),
        ("Africa/Lagos", "03-06T22:59", "23:59 WAT"),
        ("Africa/Lagos", "04-03T21:59", "22:59 WAT (course time: Fri 23:59)"),
    ],
)
def test_the_clocks_are_compared_at_the_deadline(zone: str, moment: str, shown: str) -> None:
    with using_locale(ChatState(browser_zone=zone)):
        assert BERLIN.deadline(datetime.fromisoformat(f"2037-{moment}Z")).endswith(shown)


@pytest.mark.parametrize("zone", ["Europe/London", "America/New_York", "Atlantic/Azores"])
def test_every_hour_is_read_back_when_summer_time_ends(zone: str) -> None:
    with using_locale(ChatState(browser_zone=zone)):
        for hours in range(9 * 24):
            moment = datetime(2037, 10, 24, 0, 30, tzinfo=UTC) + timedelta(hours=hours)
            assert BERLIN.parse(BERLIN.canonical(moment)) == moment


def test_a_time_in_an_error_of_the_nodes_has_the_browsers_zone() -> None:
    text = N_("{when}", when=datetime(2037, 11, 6, 18, tzinfo=UTC))
    assert str(text) == "2037-11-06 18:00 UTC"
    with using_locale(ChatState(browser_zone="Asia/Tokyo")):
        assert str(text) == "2037-11-07 03:00 JST"
