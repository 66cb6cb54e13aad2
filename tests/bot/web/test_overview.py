"""The first screen, as its route returns it."""

import asyncio
import re
from pathlib import Path

import pytest

from bot.adapters.web import drawing
from bot.adapters.web.idle_time import IdleTime
from bot.client import Admission, NewInvitation
from bot.client.writing import Calls
from protos import lms_pb2
from tests.bot.web.client import Json, Refused, buttons_of, text_of
from tests.bot.web.panels import changed, hand_in, overview, showing
from tests.bot.web.room import announce, set_assignment
from tests.world import sign_in

pytestmark = pytest.mark.slow


def counts(screen: Json) -> dict[str, int]:
    return {place["data"]: place["count"] for place in screen["places"]}


@pytest.fixture
def reads(monkeypatch) -> list[tuple[str, str]]:
    """The token and the kind of each read from the nodes."""
    found, get = [], Calls._get

    def counting(self, request, *rest):
        found.append((self._token, lms_pb2.Kind.Name(request.kind)))
        return get(self, request, *rest)

    monkeypatch.setattr(Calls, "_get", counting)
    return found


async def test_an_update_waits_for_a_rush_of_messages_and_a_reload_does_not(room, monkeypatch) -> None:
    ada = await room.open("ada")
    monkeypatch.setattr("bot.adapters.web.idle_time.BUSY_SECONDS", 3600)
    with room.served.adapter.idle_time.busy():
        first = await overview(ada)
        update = asyncio.create_task(overview(ada))
        for _reload in range(3):
            await ada.request("GET", "api/overview?fresh=1")
        assert not update.done()
    assert text_of(await update) == text_of(first)


@pytest.mark.parametrize(("busy_seconds", "seconds_max"), [(0.01, 3600), (3600, 0.01)])
async def test_an_update_does_not_wait_for_ever(busy_seconds, seconds_max, monkeypatch) -> None:
    monkeypatch.setattr("bot.adapters.web.idle_time.BUSY_SECONDS", busy_seconds)
    idle_time, done = IdleTime(), []

    async def update(number: int) -> None:
        async with idle_time.turn(seconds_max):
            done.append(number)

    with idle_time.busy():
        await asyncio.wait_for(asyncio.gather(*map(update, range(5))), 60)
    assert sorted(done) == [0, 1, 2, 3, 4]


async def test_events_keep_a_students_overview_current_and_read_only_what_they_lack(room, reads) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    await ada.say("/settings mute=announcements")
    screen = await overview(ada)
    assert "Nothing is left to do." in text_of(screen)
    token = reads[-1][0]
    reads.clear()

    await announce(grace, "No lecture <b>today</b>.")
    screen = await showing(ada, screen, "New\nNo lecture <b>today</b>.")
    await grace.say("/newassignment Essay 10 +2d Write about it.")
    await grace.press("Confirm")
    screen = await showing(ada, screen, "Due next\n• Essay")
    await grace.say(
        "/upload clocks notify=yes", files=[await grace.upload("clocks.md", b"# Clocks\nThey tick.")]
    )
    screen = await showing(ada, screen, "clocks")
    assert counts(screen) == {"assignments": 1, "materials": 1, "grades": 0, "questions": 0}
    assert [kind for reader, kind in reads if reader == token] == []
    assert not any("No lecture" in text for text in ada.texts), "it is muted"

    await hand_in(ada)
    screen = await showing(ada, screen, "Nothing is left to do.")
    reads.clear()
    await grace.say("/grade S1 8 Well argued.")
    assert "Well argued" not in text_of(await ada.request("GET", "api/overview?fresh=1")), "a draft"
    reads.clear()
    await grace.say("/release S1")
    screen = await showing(ada, screen, "Essay · New · 8 / 10\nWell argued.")
    assert [kind for reader, kind in reads if reader == token] == ["KIND_GRADE"]
    assert counts(screen) == {"assignments": 0, "materials": 1, "grades": 1, "questions": 0}

    await ada.say("/grades Essay")
    await ada.say("/logout")
    with pytest.raises(Refused, match="403"):
        await overview(ada)
    await ada.sign_in("linus")
    screen = await overview(ada)
    assert "Well argued" not in text_of(screen)
    await grace.say("/withdrawmaterial M1")
    await grace.press("Withdraw")
    assert "clocks" not in text_of(await changed(ada, screen))
    await room.restart()
    assert counts(await overview(await room.open("ada")))["grades"] == 0, "she has looked"


async def test_staff_see_what_waits_and_who_has_not_handed_in(room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    screen = await overview(grace)
    assert "First steps" in text_of(screen)
    assert "invite" in [each["data"] for each in buttons_of(screen)]
    await grace.say("/newassignment Essay 10 +2d Write about it.")
    await grace.press("Confirm")
    await set_assignment(grace, "Thesis")
    await hand_in(ada)
    screen = await showing(grace, screen, "1 submission to grade")
    assert {place: count for place, count in counts(screen).items() if count} == {"pending": 1}
    assert "Linus" in text_of(screen)
    assert "Ada" not in text_of(screen)
    assert text_of(screen).count("not handed in") == 1, "the thesis is not due soon"
    assert 0 < screen["seconds"] <= 30, "other graders cause no event"
    await grace.say("/grade S1 8")
    screen = await showing(grace, screen, "1 draft grade to release · Essay")
    assert counts(screen)["pending"] == 0
    assert "2 instructors" in text_of(await overview(await room.open("root")))


async def test_an_assistant_sees_their_section_and_only_what_they_may_do(room) -> None:
    root, grace = await room.open("root"), await room.open("grace")
    await root.say("/adduser tom assistant Tom")
    await root.say("purple walrus tom")
    for line in ("/sections Lab add=ada,edsger,tom", "/newassignment Essay 10 +2d Write about it."):
        if any(each["label"] == "Confirm" for each in buttons_of(await grace.say(line))):
            await grace.press("Confirm")
    for username in ("ada", "linus"):
        await hand_in(await room.open(username))
    await grace.say("/grade S1 8")
    tom = await room.open()
    await tom.sign_in("tom", "purple walrus tom")
    screen = await overview(tom)
    assert text_of(screen).startswith("Section: Lab\nYou're all caught up.\nComing up\n• Essay")
    assert "1 student has not handed in · Edsger" in text_of(screen)
    offered = {each["data"] for each in buttons_of(screen)}
    assert "message:outstanding=A1" in offered
    assert offered.isdisjoint({"newassignment", "upload", "release:A1"})


async def test_staff_see_deadlines_and_publications_in_their_order(room) -> None:
    grace = await room.open("grace")
    for line in (
        "/newassignment Essay 10 +9d Write about it.",
        "/announce at=+5d Bring a laptop.",
        "/newassignment Proof 10 +4d Prove it.",
    ):
        await grace.say(line)
        await grace.press("Confirm")
    coming = text_of(await overview(grace)).partition("Coming up\n")[2].splitlines()
    assert [re.search("Essay|laptop|Proof", line)[0] for line in coming] == ["Proof", "laptop", "Essay"]


async def test_the_first_steps_stay_while_the_work_is_unpublished(room) -> None:
    grace = await room.open("grace")
    files = [await grace.upload(name, b"Birds") for name in ("owls.txt", "hw1_solutions.txt")]
    await grace.say("/week 1", files=files)
    assert "do not see 2 items" in text_of(await grace.press("Add anyway"))
    await grace.say("/newassignment week=1 Essay 10 +2d Write about it.")
    assert "Added “Essay”" in text_of(await grace.press("Confirm"))
    assert "First steps" in text_of(await overview(grace))


async def test_a_published_week_is_a_first_step_that_is_done(room) -> None:
    grace = await room.open("grace")
    await grace.say("/week 1", files=[await grace.upload("owls.txt", b"Birds")])
    screen = await overview(grace)
    assert "Done" not in text_of(screen).partition("Publish a week")[2]
    await grace.press("Publish now")
    await grace.press("Publish")
    assert "Done" in text_of(await overview(grace)).partition("Publish a week")[2]


async def test_no_address_ends_an_open_dialog(room) -> None:
    """Anybody can write a link."""
    listed = (Path(drawing.__file__).parent / "page/addresses.ts").read_text().partition("const IN_CHAT")[2]
    commands = dict(re.findall(r"([a-z]{2,})(?:\(\\/([A-Z]))?", listed.partition(";")[0]))
    assert commands["regrades"] == "R"
    grace = await room.open("grace")
    await grace.say("/announce A long text.")
    for command, letter in commands.items():
        for press in (command, f"{command}:{letter}9") if letter else (command,):
            await grace.post(press=press)
    await grace.poll()
    await grace.say("yes")  # shows the card again
    assert "Sent announcement" in text_of(await grace.press("Confirm"))


async def test_an_excerpt_has_only_whole_formulas_which_are_typeset(room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    start, words = r"Use $t_n = \min(a, b)$", " and so on" * 11
    await announce(grace, rf"{start}{words} $\alpha + \beta$.")
    listing = next(each for each in (await overview(ada))["blocks"] if each["kind"] == "Listing")
    assert listing["rows"][0]["body"][0]["pieces"] == ["Use ", start[4:], f"{words} …"]


async def test_the_same_place_again_replaces_its_reply(room) -> None:
    ada = await room.open("ada")
    for place in ("assignments", "assignments", "grades", "grades"):
        await ada.post(press=place)
        await ada.poll()
    assert [each["openedBy"] for each in ada.messages.values() if each["openedBy"]] == [
        "assignments",
        "grades",
    ]


async def test_a_resit_is_due_only_while_the_first_try_is_not_passed(room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    for line in (
        "/newassignment Exam 10 +2d Write.",
        "/newassignment Retake 10 +9d Write.",
        '/weights Exams 100: A1 rules="resit A1: A2 below 55%"',
    ):
        await grace.say(line)
        await grace.press("Confirm")
    staff = room.classroom.client.as_user(await sign_in(room.classroom.client, "grace"))
    screen = await showing(ada, await overview(ada), "• Retake")
    await grace.say("/grade A1 ada 6")
    await staff.release("the release", "A1")
    assert "Retake" not in text_of(await showing(ada, screen, "6 / 10"))
    listed = str(await ada.act("assignments", {}))
    assert "You do not need this resit" in listed
    assert "To do" not in listed


@pytest.mark.parametrize(("points", "is_due"), [(5, True), (6, False)])
async def test_the_news_and_the_offline_page_have_only_a_needed_resit_as_due(room, points, is_due) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    for line in (
        "/newassignment Exam 10 +2d Write.",
        "/newassignment Retake 10 +5d paper=yes Write.",
        '/weights Exams 100: A1 rules="resit A1: A2 below 55%"',
    ):
        await grace.say(line)
        await grace.press("Confirm")
    await grace.say(f"/grade A1 ada {points}")
    await room.classroom.client.as_user(await sign_in(room.classroom.client, "grace")).release(
        "the release", "A1"
    )
    assert ("Due soon" in text_of(await ada.say("/news"))) == is_due
    assert ("Retake" in str(await ada.act("offline_summary", {"materialIds": []}))) == is_due


async def test_requests_to_join_open_at_their_confirmation(room) -> None:
    staff = room.classroom.client.as_user(await sign_in(room.classroom.client, "grace"))
    code = (await staff.post("invitation", NewInvitation(admission=Admission.APPROVAL))).item.code
    await (await room.open()).say(f"/join {code} Mei Chen 4711")
    grace = await room.open("grace")
    (data,) = set(re.findall("'data': '(approve.*?)'", str(await overview(grace))))
    await grace.post(press=data)
    card = text_of(await grace.shows("Let 1 student in?"))
    assert "New accounts do not get the student number" in card
