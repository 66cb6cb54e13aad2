"""A calendar app that has subscribed to a student's due dates."""

import logging
from pathlib import Path

import pytest

from bot.client import Assignment, LmsError, failover
from lms_cluster.api.calendars import READS_PER_CODE_MAX, SIGNATURE_CHARACTERS
from tests.bot.web.calendars import carry_out, events, fetch, subscribe
from tests.bot.web.client import text_of
from tests.bot.web.room import Room, set_assignment
from tests.bot.web.serving import serving

pytestmark = pytest.mark.slow


async def test_it_follows_the_students_own_dates_without_a_session(room: Room, tmp_path: Path) -> None:
    ada, grace = await room.open("ada"), await room.open("grace")
    address, of_linus = await subscribe(ada), await subscribe(await room.open("linus"))
    assert await subscribe(ada) == address != of_linus
    assert await events(address) == {}
    await ada.say("/logout")
    await set_assignment(grace)
    (uid,) = await events(address)
    await carry_out(grace, "/sections Dusk add=ada")
    for line, day in (
        ('/changeassignment A1 due="2037-11-07 18:00"', "07"),
        ('/extend A1 Dusk "2037-11-08 18:00"', "08"),
        ('/extend A1 ada "2037-11-09 18:00"', "09"),
    ):
        await carry_out(grace, line)
        assert await events(address) == {uid: f"Due: Essay {day} 18:00 UTC"}
        assert await events(of_linus) == {uid: "Due: Essay 07 18:00 UTC"}
    await carry_out(await room.open("root"), "/rename ada lovelace")
    async with serving(room.classroom.client, tmp_path / "other") as other:
        assert await events(address.replace(room.served.url, other.url)) == {uid: "Due: Essay 09 18:00 UTC"}
    await carry_out(grace, "/withdrawassignment A1")
    assert await events(address) == await events(await subscribe(grace)) == {}


async def test_a_resit_leaves_the_calendar_of_a_student_who_has_passed(room: Room) -> None:
    ada, grace = await room.open("ada"), await room.open("grace")
    address, of_linus = await subscribe(ada), await subscribe(await room.open("linus"))
    for line in (
        "/newassignment Exam 10 +2d Write.",
        "/newassignment Retake 10 +5d paper=yes Write.",
        '/weights Exams 100: A1 rules="resit A1: A2 below 55%"',
        "/grade A1 ada 6",
        "/grade A1 linus 5",
        "/release A1",
    ):
        await carry_out(grace, line)
    assert (len(await events(address)), len(await events(of_linus))) == (1, 2)
    assert "1 due date for your calendar" in text_of(await ada.say("/assignments calendar=yes"))


@pytest.mark.parametrize(
    ("username", "lines"),
    [
        ("ada", ["/assignments subscribe=no", "/assignments subscribe=yes"]),
        ("ada", ["/whoami unlink"]),
        ("root", ["/disable ada", "/enable ada"]),
        ("root", ["/resetpassword ada"]),
        ("root", ["/erase ada"]),
        ("grace", ['/newterm "Next" +200d -20d']),
    ],
)
async def test_an_address_ends_for_good(room: Room, username: str, lines: list[str]) -> None:
    address, of_alan = await subscribe(await room.open("ada")), await subscribe(await room.open("alan"))
    page = await room.open(username)
    for line in lines:
        await carry_out(page, line)
        assert (await fetch(address))[0] == 404, page.texts[-1]
    assert (await fetch(of_alan))[0] == 200


async def test_the_secret_opens_nothing_else_and_is_neither_stored_nor_logged(
    room: Room, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.DEBUG)
    client, grace = room.classroom.client, await room.open("grace")
    await set_assignment(grace)
    address = await subscribe(grace)
    code = Path(address).stem
    signature = code[-SIGNATURE_CHARACTERS:]
    text = (await fetch(address))[1]
    assert {"X-WR-CALNAME:Distributed systems", "REFRESH-INTERVAL;VALUE=DURATION:PT1H"} < {*text.splitlines()}
    (essay,) = (await client.subscribed_calendar(code)).assignments
    assert (essay.title, essay.instructions, essay.points) == ("Essay", "", 0)
    with pytest.raises(LmsError) as refused:
        await client.as_user(code).get_all(Assignment)
    assert refused.value.code == "UNAUTHENTICATED"
    for wrong in ("0" * SIGNATURE_CHARACTERS, "", "ä"):
        assert (await fetch(address.replace(signature, wrong)))[0] == 404
    assert signature.encode() not in room.classroom.state()
    assert signature not in caplog.text


async def test_an_outage_and_too_many_requests_are_no_empty_calendar(
    room: Room, monkeypatch: pytest.MonkeyPatch
) -> None:
    eager, other = await subscribe(await room.open("ada")), await subscribe(await room.open("linus"))
    statuses = [(await fetch(eager))[0] for _ in range(READS_PER_CODE_MAX + 1)]
    assert statuses == [200] * READS_PER_CODE_MAX + [503]
    assert (await fetch(other))[0] == 200
    monkeypatch.setattr(failover, "RETRY_SECONDS", 0.1)
    await room.classroom.stop_serving()
    assert (await fetch(other))[0] == 503
