"""Every export has its students in the order of the gradebook: by family name."""

import re
from collections.abc import Awaitable, Callable
from datetime import timedelta
from uuid import uuid4

import pytest

from bot.client import RosterRow
from bot.commands.grading.rubric_input import Marks
from bot.content.tables import csv_files
from bot.core.messages import OutgoingFile
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock
from tests.bot.commands.submissions.handing_in import unpacked

pytestmark = pytest.mark.slow

NAMES = {"linus": "Zoe Ångström", "edsger": "García Ruiz, Eva", "ada": "Ada van Zyl"}
"""In the order of the family names, which is that of neither the user names nor the given names."""


def order_in(text: str, usernames: list[str]) -> list[str]:
    return [*dict.fromkeys(re.findall(rf"\b(?:{'|'.join(usernames)})\b", text))]


def text_of(file: OutgoingFile) -> str:
    return " ".join(cell for row in csv_files.read_rows(file.content)[0] for cell in row.cells)


async def test_all_exports_have_one_order(chat: Callable[[str], Awaitable[Chat]], clock: Clock) -> None:
    grace, root = await chat("grace"), await chat("root")
    newcomers = {"zz": "Zed Adler", "aa": "Ann Young"}
    roster = [
        RosterRow(username=key, display_name=name, role="student")
        for key, name in (NAMES | newcomers).items()
    ]
    await root.lms.import_roster(uuid4().hex, roster)
    await grace.run("newassignment", title="Clocks", points=10, due=clock() + timedelta(days=1))
    for number, student in enumerate(sorted(NAMES), 1):
        await (await chat(student)).run("submit", assignment="A1", text="Ticks.")
        await grace.run("grade", submission=f"S{number}", points=Marks(800))
    graded, everybody = [*NAMES], ["zz", "linus", "edsger", "aa", "ada"]

    for form in ("csv", "xlsx", "long", "canvas", "moodle"):
        (file,) = (await grace.run("gradebook", form=form, drafts=True)).files
        assert order_in(text_of(file), everybody) == (everybody if form in {"csv", "xlsx"} else graded), form
    assert order_in(text_of((await grace.run("exportstudents")).files[0]), everybody) == everybody
    files = unpacked((await grace.run("download", assignment="A1")).files)
    assert order_in(files.pop("A1-grades.csv").decode(), everybody) == everybody
    assert order_in(" ".join(files), everybody) == graded
    for reply in (await grace.run("invite", action="missing"), await root.run("linkcode", who=("aa", "zz"))):
        assert order_in(text_of(reply.files[0]), [*newcomers]) == [*newcomers]
