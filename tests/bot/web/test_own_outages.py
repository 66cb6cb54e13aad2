"""Staff are told who has lost time of a quiz while only the web chat was down."""

import time
from datetime import UTC, datetime, timedelta

import pytest

from bot.notifications import own_outages
from tests.bot.web.client import buttons_of, text_of
from tests.bot.web.panels import overview
from tests.bot.web.timed_quizzes import publish
from tests.bot.web.timely_notes import room  # noqa: F401 -- a fixture
from tests.waiting import eventually

# ruff: noqa: F811
pytestmark = pytest.mark.slow


@pytest.mark.parametrize("minutes", [20, 2], ids=["still open", "ran out"])
async def test_staff_read_who_has_lost_time(room, monkeypatch, minutes) -> None:
    monkeypatch.setattr(own_outages, "MARK_SECONDS", 0.05)
    monkeypatch.setattr(own_outages, "time", lambda: time.time() + room.ahead_seconds)
    await room.restart(moves_calendar=True)
    staff = room.classroom.client.as_user(room.classroom.open_session("grace"))
    await publish(staff, datetime.now(UTC) + timedelta(days=1), minutes)
    ada, grace = await room.open("ada"), await room.open("grace")
    await ada.say("/quiz Raft", blocks=True)
    await ada.say(press=buttons_of(ada.last)[0]["data"], blocks=True)
    await eventually(room.served.adapter.store.writing_chats)
    await room.server.aclose()
    for _step in range(50):
        room.ahead_seconds += 5
        room.classroom.run_scheduled()
    await room.restart(moves_calendar=True)
    await eventually(lambda: room.classroom.kinds["report_outage"])
    room.ahead_seconds += 5
    room.classroom.run_scheduled()
    await grace.load()
    notice = await grace.shows("Ada: lost 4 min" if minutes == 20 else "ran out meanwhile")
    assert "Ada: lost" in text_of(notice)
    assert ("Give the time back" in str(buttons_of(notice))) == (minutes == 20)
    assert ("1 student lost time" in text_of(await overview(grace))) == (minutes == 20)
    if minutes == 20:
        (give_back,) = (each for each in buttons_of(await overview(grace)) if "time back" in each["label"])
        assert "Gave the lost time back" in text_of(await grace.say(press=give_back["data"]))
        assert "lost time" not in text_of(await overview(grace))
