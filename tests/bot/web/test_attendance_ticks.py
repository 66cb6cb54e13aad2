"""A tick in the list of a meeting replaces only the status that the list showed."""

import pytest

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("seen", "stored"), [(None, "excused"), ("absent", "excused"), ("excused", "present")]
)
async def test_a_tick_keeps_the_status_that_a_colleague_has_set_meanwhile(room, seen, stored) -> None:
    grace, alan = await room.open("grace"), await room.open("alan")
    await alan.say("/takeattendance excused=ada")
    ticks = [
        {"student": "ada", "status": "present", "seen": seen},
        {"student": "linus", "status": "present", "seen": None},
    ]

    await grace.act("tick_attendance", {"lecture": "D1", "ticks": ticks})

    rows = (await grace.act("checklist", {"lecture": "D1", "withOthers": False}))["result"]["rows"]
    assert {row["student"]: row["status"] for row in rows if row["status"]} == {
        "ada": stored,
        "linus": "present",
    }
