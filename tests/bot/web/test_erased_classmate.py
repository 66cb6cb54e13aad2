"""A student works with a classmate in every way, and is erased. Her names and texts have markers."""

import json
from datetime import UTC, datetime, timedelta
from uuid import uuid4

import pytest

from bot.client import AssignmentContent, AssignmentRules, assignment_change
from bot.state.erased_people import ErasedPeople
from storage.state.models import REPLICATED
from tests.bot.web.client import Page
from tests.bot.web.panels import result
from tests.bot.web.room import Room, announce, set_assignment
from tests.markers import markers_in
from tests.world import sign_in

pytestmark = pytest.mark.slow

HER = "zqxuser"
READS = (
    *("/questions", "/questions Q1", "/questions Q2", "/questions Q3", "/faq", "/materials quorum"),
    *("/reviews A1", "/teams", "/assignments", "/assignments A2", "/submissions", "/grades", "/start"),
    "/whoami export",
)


async def confirm(page: Page, text: str, label: str = "Confirm", **fields: object) -> None:
    await page.say(text, **fields)
    await page.press(label)


async def discuss(her: Page, ada: Page, grace: Page) -> None:
    await result(her, "start_thread", text="Why a zqxnamed quorum?", audience="class", named=True)
    await result(her, "start_thread", text="Why a zqxanonymous leader?", audience="class")
    await result(ada, "start_thread", text="What does a candidate need?", audience="class")
    upload = await her.upload("zqxattachment.txt", b"zqxattached")
    await result(
        her, "reply_in_thread", thread="Q3", text="A zqxreply majority.", named=True, uploads=[upload]
    )
    notice = await ada.shows("zqxreply")
    await ada.say("Thank you!", replyTo=notice["id"])
    await grace.say("/thread Q3 endorse post=1")
    await grace.press("Confirm")
    await ada.say("/ask tutor What does a candidate need?")
    await confirm(grace, f"/message {HER} Please come zqxmessage.", "Send")
    await confirm(her, "/personal I am zqxpersonal.", "Send")


async def review(room: Room, her: Page, ada: Page) -> None:
    grace = room.classroom.client.as_user(await sign_in(room.classroom.client, "grace"))
    rules, now, hour = AssignmentRules(reviews=1), datetime.now(UTC), timedelta(hours=1)
    await grace.add_assignment(uuid4().hex, "Essay", "", 20, now + hour, rules)
    await confirm(her, "/submit A1 zqxessay", "Hand in", files=[await her.upload("a.txt", b"zqxfile")])
    await confirm(ada, "/submit A1 Mine.", "Hand in")
    past = AssignmentContent("Essay", "", 20, now - hour, rules)
    await grace.change_assignment(uuid4().hex, assignment_change("A1", 0, past))
    for page, words in ((her, "B1 7 It is zqxreview."), (ada, "B2 9 It is good.")):
        await confirm(page, "/review A1")
        await confirm(page, f"/writereview {words}", "Send the review")


async def form_team(her: Page, ada: Page, grace: Page) -> None:
    await set_assignment(grace, "Bridge")
    await confirm(grace, f"/setteams A2 ada {HER}")
    await confirm(grace, '/changeassignment A2 ratings="2037-11-13 18:00"')
    await confirm(ada, "/submit A2 A rope.", "Hand in")
    await confirm(her, "/submit A2 A beam.", "Hand in")
    for page, comment in ((her, "It was zqxrating."), (ada, "It was fine.")):
        for line in ("/rateteam A2", "3", "4", comment):
            await page.say(line)


async def attend(her: Page, grace: Page) -> None:
    await grace.say("/poll Who elects? the clients / a majority")
    await her.say("/vote b")
    await grace.say(f"/takeattendance {HER} day=yesterday")
    await confirm(grace, '/weights All 100: "Essay", "Bridge"')
    await confirm(grace, "/letters A 90, B 80, F")
    await confirm(grace, f"/finalgrade {HER} B Passed the zqxoral exam.")


async def test_an_erasure_leaves_nothing_of_a_student_in_a_classmates_chat(room: Room) -> None:
    room.classroom.seat(HER, "Zqxfirst Zqxlast", "student", "correct horse")
    root, grace, ada, her = [await room.open(name) for name in ("root", "grace", "ada", "")]
    await her.sign_in(HER, "correct horse")
    await announce(grace, "The room has changed.")
    await discuss(her, ada, grace)
    await review(room, her, ada)
    await form_team(her, ada, grace)
    await attend(her, grace)
    for line in READS:
        await ada.say(line)
    await ada.say("/rateteam A2")
    seen = markers_in(json.dumps(ada.texts).encode())
    assert {"zqxfirst", "zqxnamed", "zqxanonymous", "zqxreply", "zqxreview", "zqxessay"} <= seen

    await confirm(root, f"/erase {HER}", "Erase")
    await ErasedPeople(
        room.classroom.client, room.served.adapter.store, room.folder / "history"
    ).check_briefly()
    with room.classroom.reading():
        rows = [[*model.select().tuples()] for model in REPLICATED]
    assert (room.stored_markers(), markers_in(repr(rows).encode())) == (set(), set())
    await ada.load()
    kept = " ".join(ada.texts)
    assert all(
        each in kept
        for each in ("The room has changed.", "Thank you!", "Handed in Essay", "Handed in Bridge")
    )
    for page in (ada, grace):
        for line in READS:
            await page.say(line)
    assert room.stored_markers() == set()


async def test_an_erasure_leaves_the_replies_about_other_teams(room: Room) -> None:
    room.classroom.seat(HER, "Zqxfirst Zqxlast", "student", "correct horse")
    root, grace, ada = [await room.open(name) for name in ("root", "grace", "ada")]
    await set_assignment(grace, "Bridge")
    await confirm(grace, "/setteams A1 ada linus")
    await confirm(grace, '/changeassignment A1 ratings="2037-11-13 18:00" reviews=1')
    await confirm(ada, "/submit A1 Ours.", "Hand in")
    for line in ("/teams", "/assignments", "/assignments A1", "/submissions", "/grades", "/start"):
        await ada.say(line)
    await ada.load()
    before = ada.texts

    await confirm(root, f"/erase {HER}", "Erase")
    await ErasedPeople(
        room.classroom.client, room.served.adapter.store, room.folder / "history"
    ).check_briefly()
    await ada.load()
    assert [each for each in before if each not in ada.texts] == []
