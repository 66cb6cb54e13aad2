"""The manifest, the summary for offline use, and the ways to them."""

import io

import pytest
from PIL import Image

from bot.client import Assignment, NewAssignmentWithdrawal, NewExtension
from tests.bot.web.calendars import carry_out
from tests.bot.web.client import text_of
from tests.bot.web.documents import Course
from tests.bot.web.room import set_assignment

pytestmark = pytest.mark.slow


async def test_the_manifest_names_the_course_and_icons_of_the_stated_sizes(room) -> None:
    visitor = await room.open()
    manifest = await visitor.request("GET", "manifest.json")
    assert (manifest["name"], manifest["display"]) == ("Distributed systems", "standalone")
    for icon in manifest["icons"]:
        _response, content = await visitor.send("GET", icon["src"])
        assert "{}x{}".format(*Image.open(io.BytesIO(content)).size) == icon["sizes"]


async def test_the_summary_has_each_students_own_dates_and_no_recording(room) -> None:
    course, grace = Course(room.classroom.client), await room.open("grace")
    lms = await course.of("grace")
    await set_assignment(grace)
    await lms.post("withdrawal", NewAssignmentWithdrawal(assignment_id=await course.assign()))
    await lms.post(
        "extension",
        NewExtension(
            assignment_id="A1", student="ada", due=(await lms.get(Assignment, "A1")).due.replace(day=9)
        ),
    )
    await course.hand_in("linus", "A1", {}, "Done.")
    ids = [await course.publish(name, name) for name in ("notes.md", "lecture.mp4")]
    for username, day, is_handed_in in ("ada", "Mon 9 Nov 2037", False), ("linus", "Fri 6 Nov 2037", True):
        page = await room.open(username)
        summary = (await page.act("offline_summary", {"materialIds": [*ids, "M99"]}))["result"]
        (deadline,) = summary["deadlines"]
        assert (deadline["title"], deadline["isHandedIn"]) == ("Essay", is_handed_in)
        assert deadline["words"].startswith(day)
        assert [material["title"] for material in summary["materials"]] == ["notes.md"]
    assert f"{room.served.url}#device" in text_of(await page.say("/settings", blocks=False))


async def test_an_excused_student_has_no_deadline(room) -> None:
    grace = await room.open("grace")
    await set_assignment(grace)
    await carry_out(grace, "/excuse Essay ada")
    await carry_out(grace, "/release A1")
    for username, titles in ("ada", []), ("linus", ["Essay"]), ("grace", ["Essay"]):
        page = await room.open(username)
        summary = (await page.act("offline_summary", {"materialIds": []}))["result"]
        assert [deadline["title"] for deadline in summary["deadlines"]] == titles
