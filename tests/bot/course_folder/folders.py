"""Makes course folders and their files, and reads what a sync makes of them."""

import io
from collections.abc import Mapping
from datetime import timedelta

from matplotlib.figure import Figure

from bot.client import Assignment, AssignmentRules, Material, NewWeekChange, NewWeekOrder, NewWeekPublication
from bot.client.weeks import week_id
from bot.commands.materials.week_files import Addition
from bot.content.course_folder.contents import Contents, read_contents
from bot.content.course_folder.folder import read_archive
from bot.content.course_folder.plan import carry_out
from bot.content.course_folder.report import targets_of
from bot.content.course_folder.steps import Plan
from bot.content.course_folder.tree import tree_of, with_ticks
from bot.core.dates import Calendar
from bot.core.messages import Reply
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock
from tests.bot.course_folder.syncing import Files, planned, request_id, zipped

START = "start = 2027-03-15\n"
AUTUMN_START = "start = 2026-10-05\n"
"""The tests run in week 5."""


def read(files: Mapping[str, str | bytes], calendar: Calendar) -> Contents:
    return read_contents(read_archive("course.zip", zipped(files)), calendar)


def pictures(reply: Reply) -> list[bytes]:
    return [file.content for file in reply.files if file.picture]


async def everything(chat: Chat) -> str:
    """The replies for all items, and every file that the nodes name in them."""
    found: list[object] = []
    for each in await chat.lms.get_all(Material):
        material = await chat.lms.get(Material, each.id)
        found += [material, await chat.run("materials", which=each.id)]
        found += [await chat.lms.download(each.id, file.file.sha256) for file in material.placement.embedded]
    for task in await chat.lms.get_all(Assignment):
        found += [await chat.lms.get(Assignment, task.id), await chat.run("assignments", assignment=task.id)]
    return repr(found)


def texts(paths: str) -> dict[str, str]:
    return {path: f"Read about {path}." for path in paths.split()}


def suggested(files: Files, calendar: Calendar) -> Contents:
    return read_contents(
        read_archive("c.zip", zipped({f"c/{k}": v for k, v in files.items()})), calendar, asks=True
    )


def paths_of(contents: Contents) -> set[str]:
    return {str(each.source.path) for each in contents.materials}


async def published(student: Chat) -> set[str]:
    """The names of the files that the student can list."""
    return {each.file.name for each in await student.lms.get_all(Material)}


def pdf(text: str) -> bytes:
    figure = Figure()
    figure.text(0.1, 0.9, text, verticalalignment="top")
    figure.savefig(content := io.BytesIO(), format="pdf")
    return content.getvalue()


async def ticked(chat: Chat, files: Files, *rounds: str) -> Plan:
    """Applies the lines of each round together, and confirms."""
    plan = await planned(chat, files, asks=True)
    for lines in rounds:
        targets = targets_of(plan)
        answers = with_ticks(plan.answers, lines.split("\n"), tree_of(plan, targets), targets)
        plan = await planned(chat, files, asks=True, given=answers)
    assert await carry_out(plan, plan.changes, request_id()) == []
    return plan


async def build(grace: Chat, clock: Clock) -> None:
    lms = grace.lms
    for week, name in ((1, "herons.txt"), (2, "owls [new].txt"), (2, "bats.txt")):
        await grace.run(
            "week", basis=Addition(week, [0]).prepared, files=(grace.attach(name, name.encode()),)
        )
    due = clock() + timedelta(days=9)
    await lms.add_assignment(request_id(), "Count", "All.", 5, due, AssignmentRules(awaited_week_id="W2"))
    await lms.post(
        request_id(), NewWeekChange(week_id=week_id(2), title="Night", item_ids=["P2", "A1", "P3"])
    )
    await lms.post(request_id(), NewWeekOrder(week_ids=["W2", "W1", "W3"]))
    await lms.post(request_id(), NewWeekPublication(week_id=week_id(1), now=True))
    await lms.post(request_id(), NewWeekPublication(week_id=week_id(2), at=clock() + timedelta(days=2)))
