"""A week that was built by hand, in an export and a sync."""

import io
from hashlib import sha256

import pytest
from reportlab.pdfgen.canvas import Canvas

from bot.client import (
    Assignment,
    NewAssignmentWithdrawal,
    NewScheduleChange,
    NewWeekChange,
    NewWeekOrder,
    Week,
)
from bot.client.weeks import week_id
from bot.commands.materials.outline import read_outline
from bot.commands.materials.week_files import Addition
from bot.content.course_folder.answers import Answer, Verb
from bot.content.course_folder.lines import Section
from bot.content.course_folder.plan import carry_out
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock
from tests.bot.commands.sync.term_folder import Chats, titles
from tests.bot.course_folder.folders import build
from tests.bot.course_folder.syncing import check_export, exported_contents, planned, request_id, synced

pytestmark = pytest.mark.slow


async def outline(chat: Chat) -> list[object]:
    return [
        (
            week.name,
            week.note,
            [(item.title, item.is_unpublished) for item in week.items if not item.is_withdrawn],
        )
        for week in (await read_outline(chat)).weeks
    ]


async def test_a_sync_publishes_nothing_of_the_week_and_keeps_later_changes(
    chat: Chats, clock: Clock
) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await build(grace, clock)
    await check_export(grace)
    files = await exported_contents(grace)
    await synced(grace, files)
    await grace.lms.post(request_id(), NewWeekChange(week_id=week_id(2), title="Dusk", item_ids=["P2"]))
    before = await outline(grace)
    await synced(grace, files | {"week02/bats.txt": b"More bats."})
    await synced(grace, {"course.toml": "start = 2026-11-02"})
    assert await outline(grace) == before
    assert (await titles(ada), await ada.lms.get_all(Assignment)) == (["M1 herons"], [])


async def test_the_export_builds_the_same_weeks_again(chat: Chats, clock: Clock) -> None:
    grace = await chat("grace")
    await build(grace, clock)
    before, files = await outline(grace), await exported_contents(grace)
    for id_ in ("P2", "P3"):
        await grace.lms.post(request_id(), NewScheduleChange(scheduled_id=id_))
    await grace.lms.post(request_id(), NewAssignmentWithdrawal(assignment_id="A1"))
    await grace.lms.post(request_id(), NewWeekOrder(week_ids=["W1", "W2", "W3"]))
    for week in (2, 3):
        await grace.lms.post(request_id(), NewWeekChange(week_id=week_id(week), delete=True))
    await synced(grace, files, "new week02/Count/task.md")
    assert await outline(grace) == before


async def test_a_sync_moves_a_scheduled_week_together_with_its_work(chat: Chats) -> None:
    def folder(start: str, due: str = "sun") -> dict[str, str]:
        course = f"""start = {start}
            [[assignment]]
            file = "week01/lab.md"
            points = 5
            due = "{due}"
            [[week]]
            number = 1
            unpublished = ["week01/lab.md"]
            publish = "wed"
            """
        return {"course.toml": course, "week01/lab.md": "# Lab\nCount the owls."}

    grace = await chat("grace")
    for start, days in (("2027-03-15", (17, 21)), ("2027-03-01", (3, 7)), ("2027-03-22", (24, 28))):
        await synced(grace, folder(start))
        (week,), (lab,) = await grace.lms.get_all(Week), await grace.lms.get_all(Assignment)
        assert (week.publish_at.day, lab.due.day) == days
    (refused,) = (await planned(grace, folder("2027-03-22", due="tue"))).lines(Section.REFUSED)
    assert "due before students get it on Wed 24 Mar 2027 08:00" in refused.details[0]
    plan = await planned(grace, folder("2027-03-01"), given=[Answer(Verb.SKIP, "week 1")])
    await carry_out(plan, plan.changes, request_id())
    (week,), (lab,) = await grace.lms.get_all(Week), await grace.lms.get_all(Assignment)
    assert (week.publish_at.day, lab.due.day) == (24, 28)


async def test_publishing_now_holds_a_solution_and_names_it(chat: Chats, clock: Clock) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await build(grace, clock)
    approved = Addition(2, [0], [sha256(b"42").hexdigest()])
    await grace.run("week", basis=approved.prepared, files=(grace.attach("Count solutions.txt", b"42"),))
    assert "“Count solutions” is on hold" in (await grace.run("publishweek", week="2", when="now")).text.plain
    assert await titles(ada) == ["M1 herons", "M2 owls [new]", "M3 bats"]


async def test_a_loose_pdf_goes_to_the_week_in_its_name(chat: Chats) -> None:
    grace, canvas = await chat("grace"), Canvas(io.BytesIO())
    canvas.drawString(72, 720, "Count the herons.")
    files = (grace.attach("week3.pdf", canvas.getpdfdata()),)
    shown = await grace.preview("sync")({"export": None, "file": files})
    assert (
        "Added 1 file to “Week 3”" in (await grace.run("sync", file=files, basis=shown.prepared)).text.plain
    )
