"""Pass or fail, and minimums, in the gradebook's files."""

import csv
import io
from datetime import timedelta

import pytest

from bot.arguments.grade_groups import parse_groups
from bot.arguments.total_rules import Names, parse_rules
from bot.client import AssignmentRules, Grade, weights_change
from bot.content.tables.grade_export import LONG_COLUMNS, workbook_rows
from bot.content.tables.gradebook import read_gradebook, with_minimums
from tests.bot.commands.conftest import Clock
from tests.bot.commands.submissions.handing_in import Chats
from tests.bot.tables.sending import saved, send

pytestmark = pytest.mark.slow


async def test_no_column_moves_and_an_unchanged_result_keeps_its_points(chat: Chats, clock: Clock) -> None:
    grace = await chat("grace")
    lms, due = grace.lms, clock() + timedelta(days=1)
    await lms.add_assignment("a" * 32, "Clocks", "Why?", 10, due, AssignmentRules(pass_percent=60))
    for student, points in (("ada", 6), ("linus", 5)):
        await lms.put_grade(f"grade-of-{student}", f"A1 {student}", points, "", 0)
    rules = parse_rules("minimum Sheets: 60%", Names())
    await lms.set_grade_weights("b" * 32, weights_change(parse_groups("Sheets 100: A1", ()), rules))

    async def exported(form: str, **values: object) -> list[dict[str, str]]:
        (file,) = (await grace.run("gradebook", form=form, **values)).files
        return list(csv.DictReader(io.StringIO(file.content.decode("utf-8-sig"))))

    assert list((await exported("csv"))[0])[-2:] == ["Current Score", "Current Points at export"]
    assert list((await exported("long"))[0]) == [*LONG_COLUMNS, "course_total", "result"]
    assert [row["Clocks"] for row in await exported("canvas", drafts=True)] == ["10", "6", "5"]
    assert [
        row[5:] for row in workbook_rows(await with_minimums(grace, await read_gradebook(grace)))[2:]
    ] == [
        ["pass", 60, "met", ""],
        ["", "", "not met yet", "Sheets: needs 6 of 10 points on Clocks"],
        ["fail", 50, "not met", "Sheets: 50%, below 60%"],
    ]
    sheet = await exported("csv", minimums=True)
    sheet[-1]["Clocks (A1)"] = "pass"
    await send(grace, "importgrades", file=(grace.attach("gradebook.csv", saved(sheet)),))
    assert [(each.earned, each.version) for each in await lms.get_all(Grade)] == [(600, 1), (1_000, 2)]
