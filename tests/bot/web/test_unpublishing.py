"""What staff and students get in the web chat while an item is unpublished."""

import json

import pytest

from bot.client import Announcement, Assignment, Material, Team
from tests.bot.web.calendars import carry_out, events, subscribe
from tests.bot.web.client import Json, Page, Refused, buttons_of, text_of
from tests.bot.web.documents import Course
from tests.bot.web.forms import column, form_of, send_from_page, submit
from tests.bot.web.quizzes import SHOWN, essay, opened
from tests.bot.web.room import Room, announce, handed_in, set_assignment
from tests.lms_cluster.course_files import pdf
from tests.waiting import eventually

pytestmark = pytest.mark.slow


def labels(message: Json) -> list[str]:
    return [each["label"] for each in buttons_of(message)]


async def in_page(page: Page, line: str) -> Json:
    return await page.say(line, blocks=True)


async def press_in_page(page: Page, label: str) -> Json:
    (button,) = (each for each in buttons_of(page.last) if each["label"] == label)
    await page.post(press=button["data"], pressedOn=page.last["id"], blocks=True)
    await page.poll()
    return page.last


async def overview(page: Page) -> str:
    return json.dumps(await page.request("GET", "api/overview"))


@pytest.mark.parametrize("kind", ["material", "assignment"])
async def test_no_way_to_its_file_stays_open(room: Room, kind: str) -> None:
    course, content = Course(room.classroom.client), pdf(["Herons nest in colonies."])
    if kind == "material":
        item, command = await course.publish("herons.pdf", content), "materials"
    else:
        item, command = await course.assign(files={"herons.pdf": content}), "assignments"
    grace, ada = await room.open("grace"), await room.open("ada")
    old = await ada.say(f"/{command} {item}")
    (file,) = old["files"]
    (part,) = (
        each
        for each in (await ada.request("POST", "api/view/item", json={"item": item}))["parts"]
        if each["sha256"]
    )
    source = {"item": item, "sha256": part["sha256"]}
    ways = [
        lambda: ada.download(file),
        lambda: ada.request("POST", "api/view/item", json={"item": item}),
        lambda: ada.request("POST", "api/view/content", json=source),  # the server has cached this view
        lambda: ada.request("POST", "api/view/content", json={"message": old["id"], "file": 0}),
        lambda: ada.download({"url": f"api/view/download?item={item}&sha256={part['sha256']}"}),
    ]
    for way in ways:
        assert await way()
    await carry_out(grace, f"/unpublish {item}")
    for way in ways:
        with pytest.raises(Refused, match="404"):
            await way()
    await ada.post(press=f"{command}:{item}", pressedOn=old["id"])
    await ada.poll()
    assert (ada.last["kind"], ada.last["files"]) == ("refusal", [])
    await carry_out(grace, f"/publish {item}")
    old = await ada.say(f"/{command} {item}")
    (file,) = old["files"]
    for way in ways:
        assert await way()


async def test_an_open_page_loses_it_from_its_overview_calendar_and_offline_store(room: Room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    await Course(room.classroom.client).publish("herons.md", "They nest.", "Herons")
    await set_assignment(grace, "Census")
    await announce(grace, "Bring binoculars.")
    await ada.shows("binoculars")
    address, words = await subscribe(ada), ("Herons", "Census", "binoculars")

    async def everything() -> str:
        kept = await ada.act("offline_summary", {"materialIds": ["M1"]})
        return f"{await overview(ada)} {kept}"

    async def has(expected: bool) -> bool:
        found = await everything()
        return all((word in found) is expected for word in words)

    assert await has(True)
    assert len(await events(address)) == 1
    revisions, count = (await ada.request("GET", "api/overview"))["revisions"], len(ada.messages)
    for item in ("Herons", "Census", "Bring binoculars"):
        await carry_out(grace, f"/unpublish {item}")
    await eventually(lambda: has(False))
    assert await events(address) == {}
    assert revisions.items().isdisjoint((await ada.request("GET", "api/overview"))["revisions"].items())
    for item in ("M1", "A1", "N1"):
        await carry_out(grace, f"/publish {item} notify=no")
    await eventually(lambda: has(True))
    await ada.load()
    assert len(ada.messages) == count - len(words)


async def test_a_draft_and_a_receipt_outlast_it(room: Room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    await set_assignment(grace)
    await ada.say("/submit A1 First try.")
    await ada.press("Hand in")
    await ada.say("/submit A1 Second try.")
    card = text_of(await grace.say("/unpublish Essay"))
    assert "draft" in card
    assert "At least 1 student had already opened it." in text_of(await grace.press("Unpublish"))

    assert "not published" in text_of(await ada.press("Hand in"))
    assert "First try." in text_of(await ada.say("/submissions S1"))
    assert "Essay" in text_of(await ada.say("/submissions"))
    page = await ada.say("/assignments A1")
    assert "not published at the moment" in text_of(page)
    assert "Write about it" not in json.dumps([page, await ada.act("assignments", {"item": "A1"})])
    assert "Hand in" not in labels(page)

    await carry_out(grace, "/publish Essay")
    assert "Second try." in text_of(await ada.say("/submit A1"))
    await ada.press("Hand in")
    assert [text for text, _files in await handed_in(room.classroom.client)] == ["First try.", "Second try."]


@pytest.mark.parametrize("minutes", [0, 30])
async def test_a_running_quiz_keeps_its_answers(room: Room, minutes: int) -> None:
    ada, _page = await opened(room, options=f"minutes={minutes}")
    if minutes:
        await press_in_page(ada, "Start")
    revision = (await ada.act("save_answer", essay("Why")))["result"]["answer"]["revision"]
    grace = await room.open("grace")
    assert "Their answers are kept" in text_of(await grace.say("/unpublish Raft"))
    await grace.press("Unpublish")

    assert "refusal" not in await ada.act("save_answer", essay("Why not") | {"replaces": revision})
    assert "not published at the moment" in (await ada.act("quiz_attempt", SHOWN))["refusal"]
    shown = await in_page(ada, "/quiz A1")
    assert "not published at the moment" in text_of(shown)
    assert "QuizPage" not in json.dumps(shown)

    await carry_out(grace, "/publish Raft")
    assert (await ada.act("quiz_attempt", SHOWN))["result"]["answers"][3]["words"] == "Why not"


@pytest.mark.parametrize(
    ("command", "item"), [("materials", "M1"), ("assignments", "A1"), ("announcements", "N1")]
)
async def test_each_state_has_the_button_for_the_next(room: Room, command: str, item: str) -> None:
    grace = await room.open("grace")
    await Course(room.classroom.client).publish("herons.md", "They nest.", "Herons")
    await set_assignment(grace)
    await announce(grace, "No lab.")

    async def offered() -> set[str]:
        shown = await in_page(grace, f"/{command} {item}")
        return {"Publish", "Unpublish", "Withdraw", "Restore"}.intersection(labels(shown))

    assert await offered() == {"Unpublish"}
    await press_in_page(grace, "Unpublish")
    await press_in_page(grace, "Unpublish")
    assert "Unpublished" in text_of(await in_page(grace, f"/{command}"))
    if item == "N1":
        assert await offered() == {"Publish"}
        await press_in_page(grace, "Publish")
    else:
        assert await offered() == {"Publish", "Withdraw"}
        await press_in_page(grace, "Withdraw")
        await press_in_page(grace, "Withdraw")
        assert "Withdrawn" in text_of(await in_page(grace, f"/{command}"))
        assert await offered() == {"Restore"}
        await press_in_page(grace, "Restore")
    assert [each["label"] for each in buttons_of(grace.last)] == ["Confirm", "Cancel", "Publish silently"]
    assert "Nobody is notified" in text_of(await press_in_page(grace, "Publish silently"))
    assert await offered() == {"Unpublish"}


async def test_a_week_that_only_titles_name_goes_and_returns(room: Room) -> None:
    course, grace = Course(room.classroom.client), await room.open("grace")
    for title in ("Week 2 slides", "Week 2 notes", "Week 3 notes"):
        await course.publish("notes.md", title, title)

    async def titles() -> list[str]:
        return [each.title for each in await (await course.of("ada")).get_all(Material)]

    kept = await in_page(grace, "/publishweek 2 no")
    assert kept["kind"] != "saved"
    assert "Students still get 2 items" in text_of(kept)
    await grace.press("Unpublish")
    assert "Undo" in labels(await grace.press("Unpublish"))
    assert await titles() == ["Week 3 notes"]
    await carry_out(grace, "/publishweek 2 now")
    assert len(await titles()) == 3
    await carry_out(grace, "/unpublish Week 2 slides")
    assert await titles() == ["Week 2 notes", "Week 3 notes"]


@pytest.mark.parametrize("line", ["/newassignment Project 10 +7d Build.", "/newquiz Project +7d\nWho?\n= me"])
async def test_the_card_keeps_new_work_unpublished_and_staff_prepare_it(room: Room, line: str) -> None:
    course, grace = Course(room.classroom.client), await room.open("grace")
    await in_page(grace, line)
    card = await press_in_page(grace, "Keep it unpublished")
    assert dict(form_of(card)["kept"])["published"] == "no"
    assert "Saved “Project” unpublished" in text_of(await press_in_page(grace, "Confirm"))
    assert await (await course.of("ada")).get_all(Assignment) == []
    commands = ["/extend", "/changeassignment", "/allowattempt", "/copyassignment"]
    commands += ["/changequiz"] if "quiz" in line else ["/setteams", "/tests"]
    for command in commands:
        assert "Project" in json.dumps(await grace.say(command)), command
    await carry_out(grace, "/extend Project ada +9d")
    await carry_out(grace, "/changeassignment Project attempts=2")
    if "quiz" not in line:
        await carry_out(grace, "/setteams Project ada linus")
        assert len(await (await course.of("grace")).get_all(Team, assignment_id="A1")) == 1
    assert await (await course.of("ada")).get_all(Assignment) == []


async def test_an_announcement_is_edited_in_a_field_with_its_text(room: Room) -> None:
    course, grace, ada = Course(room.classroom.client), await room.open("grace"), await room.open("ada")
    await announce(grace, "Room 1 -> room 2 today.")
    await ada.shows("room 2")
    form = await in_page(grace, "/edit N1")
    assert column(form, "value") == {"item": "N1", "text": "Room 1 -> room 2 today.", "notify": "yes"}
    silent = await send_from_page(grace, form, item="N1", text="Room 1 -> room 3 today.", notify="no")
    assert silent["kind"] == "saved"
    assert (await (await course.of("ada")).get(Announcement, "N1")).text == "Room 1 -> room 3 today."

    await in_page(grace, "/edit N1 today -> tomorrow")
    assert "Nobody is notified." in text_of(await press_in_page(grace, "Do not notify anybody"))
    await press_in_page(grace, "Confirm")
    await submit(grace, await in_page(grace, "/edit N1"), item="N1", text="Room 4.")
    await ada.shows("Room 4.")
    assert sum("was corrected" in text for text in ada.texts) == 1


async def test_the_editor_saves_a_new_quiz_unpublished(room: Room) -> None:
    course, grace = Course(room.classroom.client), await room.open("grace")
    await carry_out(grace, "/newquiz Raft +7d\nWho?\n= me")
    quiz = (await grace.act("quiz_to_edit", {"assignment": "A1"}))["result"]["quiz"]
    quiz["settings"] |= {"title": "Paxos", "closes": "2037-11-03 18:00"}
    edits = {"assignment": None, "version": 0, "quiz": quiz, "setsSettings": True}
    preview = (await grace.act("preview_quiz", edits))["result"]
    saved = await grace.act("save_quiz", edits | {"unpublished": True}, effects=preview["effects"])
    assert saved.get("result") == {"assignment": "A2"}, saved
    assert [each.title for each in await (await course.of("ada")).get_all(Assignment)] == ["Raft"]


async def test_publishing_before_its_time_can_be_undone(room: Room) -> None:
    grace = await room.open("grace")
    await carry_out(grace, "/announce at=+2d Bring a pen.")
    await in_page(grace, "/scheduled P1")
    for label in ("Publish now", "Confirm", "Undo"):
        result = await press_in_page(grace, label)
    assert "is scheduled for" in text_of(result)
