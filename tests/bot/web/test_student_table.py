"""The table of students, its export, and a student's page, as their queries return them."""

from uuid import uuid4

import pytest

from bot.client import AttendanceStatus, NewAttendanceList, Presence, RosterRow
from tests.bot.web.client import Json, Page, Refused, buttons_of, text_of
from tests.bot.web.documents import Course, in_days
from tests.bot.web.panels import result
from tests.bot.web.room import Room
from tests.bot.web.student_table import exported, give_points, listed, open_assistant, table, workbook_rows

pytestmark = pytest.mark.slow


def usernames(rows: list[Json]) -> list[str]:
    return [row["username"] for row in rows]


@pytest.fixture
async def course(room: Room) -> Course:
    course = Course(room.classroom.client)
    await course.assign()
    await give_points(course, ada=19, edsger=9, linus=4)
    return course


async def test_the_table_and_the_grid_apply_the_same_conditions_and_name_a_bad_one(room, course) -> None:
    grace = await room.open("grace")
    for conditions, expected, invalid in (
        ({}, ["ada", "edsger", "linus"], []),
        ({"assignment": "A1", "below": "10", "totalabove": "30"}, ["edsger"], []),
        ({"behind": "yes"}, ["linus", "edsger"], []),
        ({"state": "draft", "search": "lin"}, ["linus"], []),
        ({"totalbelow": "half", "totalabove": "30"}, ["ada", "edsger"], ["totalbelow"]),
        ({"section": "Gone", "assignment": "A9", "names": "ada"}, ["ada"], ["section", "assignment"]),
    ):
        students = await table(grace, **conditions)
        grid = await result(grace, "gradebook", conditions=listed(**conditions))
        assert usernames(students["rows"]) == usernames(grid["students"]) == expected
        assert students["conditions"] == grid["conditions"]
        assert [read["name"] for read in students["conditions"] if not read["isValid"]] == invalid
    with pytest.raises(Refused):
        await table(await room.open("ada"))


async def test_an_assistant_begins_with_their_section_and_gets_only_their_buttons(room, course) -> None:
    grace, tom = await room.open("grace"), await open_assistant(room)
    await grace.say("/sections Lab add=edsger,tom")
    if any(button["label"] == "Confirm" for button in buttons_of(grace.last)):
        await grace.press("Confirm")
    own, whole = await table(tom), await table(tom, section="all")
    assert usernames(own["rows"]) == ["edsger"]
    assert [button["label"] for button in own["actions"]] == ["Send a message", "Excuse", "Export"]
    assert len(await exported(tom, whole["actions"])) == 3


async def test_an_export_has_the_rows_of_its_list_in_their_order(room, course) -> None:
    grace = await room.open("grace")
    await course.assign()
    lists = [
        (await table(grace, behind="yes"))["actions"],
        (await result(grace, "student_actions", students=["linus", "edsger"], filter={}))["buttons"],
        buttons_of(await grace.say("/behind section=all")),
        buttons_of(await grace.say("/students below=50 sort=lowest")),
    ]
    await give_points(course, version=1, ada=1, linus=20)
    for buttons in lists:
        rows = await exported(grace, buttons)
        assert [(row["Name"], row["Total (%)"]) for row in rows] == [("Linus", 100), ("Edsger", 45)]
    assert (await exported(grace, lists[0]))[1]["Falling behind"] == "total 45%"
    rows = await exported(grace, buttons_of(await grace.say("/outstanding A2")))
    assert [row["Sorting: State"] for row in rows] == 3 * ["not handed in"]
    assert "too old" in text_of(await grace.say("/exportstudents rows=ada"))


async def test_what_users_have_written_stays_text_in_an_export(room) -> None:
    course, grace = Course(room.classroom.client), await room.open("grace")
    names = {"007": "=1+1", "1e5": "+1", "1-2": "@SUM(A1)"}
    roster = [RosterRow(username=user, display_name=name, role="student") for user, name in names.items()]
    await (await course.of("root")).import_roster(uuid4().hex, roster)
    await (await course.of("grace")).add_assignment(uuid4().hex, "=A1", "Add.", 20, in_days(7))
    reply = await grace.say("/exportstudents assignment=A1")
    rows = workbook_rows(await grace.download(reply["files"][0]))
    assert names.items() <= {row["User name"]: row["Name"] for row in rows}.items()
    assert "=A1: State" in rows[0]


async def test_a_student_has_their_work_and_attendance_in_the_page_and_in_the_chat(room, course) -> None:
    grace = await room.open("grace")
    await course.hand_in("linus", await course.assign(), {"a.txt": "Sorted."})
    await course.assign()
    await grace.say("/extend A3 linus +9d")
    await grace.press("Confirm")
    taken = NewAttendanceList(
        day=in_days(0),
        rest_present=True,
        statuses=[AttendanceStatus(student="linus", presence=Presence.ABSENT)],
    )
    await (await course.of("grace")).post(uuid4().hex, taken)
    page = await result(grace, "progress", item="linus")
    work, attendance = (group["rows"] for group in page["groups"])
    assert [row["badge"]["words"] for row in work] == ["4 / 20", "to grade", "nothing yet"]
    assert work[2]["details"][0].startswith("extended until")
    assert "absent: 1" in attendance[0]["details"][0]
    (primary,) = (button for button in page["buttons"] if button.get("weight") == "primary")
    assert primary["data"] == "message:students=linus"
    card = await grace.say("/progress linus")
    for words in ("4 / 20", "to grade", "extended until", "absent: 1", "Falling behind: total 20%"):
        assert words in text_of(card)
    assert primary["data"] in [button["data"] for button in buttons_of(card)]


async def test_the_table_says_what_a_total_counts_and_which_is_low(room, course) -> None:
    grace = await room.open("grace")
    assert (await table(grace))["notes"][-1] == "Totals count only graded work, released or not"
    assert (await result(grace, "progress"))["facts"][-1] == "Points and totals count only released grades"
    assert "a total below 60%" in (await table(grace, behind="yes"))["notes"][-1]


async def test_only_a_named_private_thread_leads_staff_to_the_page_of_its_student(room) -> None:
    ada, grace = await room.open("ada"), await room.open("grace")

    async def links(reader: Page, thread: str) -> dict[str, str]:
        buttons = (await result(reader, "thread", thread=thread))["buttons"]
        return {button["label"]: button["data"] for button in buttons if "progress" in button["data"]}

    for audience, expected in (
        ("instructors", {"Page of Ada": "progress:ada"}),
        ("staff", {}),
        ("class", {}),
    ):
        started = await result(ada, "start_thread", text=f"A question for the {audience}.", audience=audience)
        assert await links(grace, started["thread"]) == expected
        assert not await links(ada, started["thread"])
