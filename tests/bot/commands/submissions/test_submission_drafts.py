"""What was collected and not handed in is listed, and its student is reminded of it once."""

from collections.abc import AsyncIterator
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest
import pytest_asyncio

from bot.client import LmsClient
from bot.commands.assignments.submission_drafts import remind_at
from bot.core.dates import Calendar
from bot.core.registry import Registry
from tests.bot.commands.conftest import Clock
from tests.bot.commands.submissions.handing_in import DraftChats
from tests.bot.place import Place

pytestmark = pytest.mark.slow

BERLIN = ZoneInfo("Europe/Berlin")


@pytest_asyncio.fixture
async def chats(
    client: LmsClient, registry: Registry, calendar: Calendar, tmp_path: Path
) -> AsyncIterator[DraftChats]:
    chats = DraftChats(client, registry, calendar, tmp_path)
    await chats.enter("grace")
    await chats.say("grace", '/newassignment Elections 20 "2026-11-05 18:00" cutoff="2026-11-05 18:00" Why?')
    await chats.say("grace", "yes")
    await chats.enter("ada")
    yield chats
    chats.store.close()


async def test_a_text_is_kept_before_the_assignment_is_chosen(chats: DraftChats) -> None:
    await chats.say("grace", "/newassignment Clocks 20 +7d Why?")
    await chats.say("grace", "yes")
    await chats.say("ada", "", "essay.md")
    (asked,) = await chats.say("ada", "A majority votes.")
    assert asked.startswith("Which assignment? 1 file so far I have your text: “A majority votes.”.")
    await chats.say("ada", "And a second reason.")
    (card,) = await chats.say("ada", "Elections")
    assert "A majority votes. And a second reason." in " ".join(card.split())


async def test_lists_show_a_draft_until_it_is_handed_in(chats: DraftChats, clock: Clock) -> None:
    await chats.say("ada", "/submit A1 Because.", "essay.md")
    assert await chats.say("ada", "/submissions") == [
        "No submissions yet. Draft for Elections: essay.md, text [Continue Elections] [Assignments]"
    ]
    (listed,) = await chats.say("ada", "/assignments")
    assert "Not handed in · you have a draft" in listed
    clock.pass_by(timedelta(days=3))
    (listed,) = await chats.say("ada", "/submissions")
    assert "Draft for Elections: essay.md, text. “Elections” closed on Thu 5 Nov 2026 18:00 CET." in listed
    assert "[Delete the draft for Elections]" in listed


@pytest.mark.parametrize(("hours", "deleted"), [(24, True), (49, False)])
async def test_an_old_card_is_deleted_while_telegram_allows_it(
    chats: DraftChats, clock: Clock, hours: int, deleted: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(Place, "capabilities", replace(Place.capabilities, edits=True))
    await chats.say("ada", "/submit A1 Because.")
    chats.place.deleted.clear()
    clock.pass_by(timedelta(hours=hours))
    (card,) = await chats.say("ada", "/submit A1")
    assert "Because." in card
    assert bool(chats.place.deleted) == deleted


async def test_a_student_is_reminded_of_a_draft_once(chats: DraftChats, clock: Clock) -> None:
    await chats.say("ada", "/submit A1 Because.")
    assert await chats.reminded() == []
    clock.time = datetime(2026, 11, 5, 14, 5, tzinfo=UTC)
    assert await chats.reminded() == [
        "🔔 You have not handed in your draft for Elections Draft: text "
        "Due: in 2 hours (Thu 5 Nov 2026 18:00 CET) [Hand in]"
    ]
    assert await chats.reminded() == []


@pytest.mark.parametrize(
    ("due", "changed", "reminded"),
    [
        ("2026-11-05 18:00", "2026-11-03 10:00", "2026-11-05 15:00"),
        ("2026-11-05 08:00", "2026-11-03 10:00", "2026-11-04 20:00"),
        ("2026-11-05 23:59", "2026-11-05 23:00", "2026-11-05 23:29"),
        ("2026-11-06 01:30", "2026-11-03 10:00", "2026-11-05 20:00"),
    ],
)
def test_the_reminder_comes_hours_before_the_due_date_and_not_at_night(
    due: str, changed: str, reminded: str
) -> None:
    times = [datetime.fromisoformat(each).replace(tzinfo=BERLIN) for each in (due, changed, reminded)]
    assert remind_at(times[0], times[1], BERLIN) == times[2]
