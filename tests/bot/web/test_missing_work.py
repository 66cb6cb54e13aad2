"""Whoever presses only main buttons exports no letter that missing work flatters."""

import csv

import pytest

from bot.content.tables import csv_files
from tests.bot.web.client import Page, text_of
from tests.bot.web.panels import overview
from tests.bot.web.timely_notes import (
    HOUR,
    confirm,
    room,  # noqa: F401
)

pytestmark = pytest.mark.slow


async def exported(page: Page, line: str) -> bytes:
    return await page.download((await page.say(line, blocks=True))["files"][0])


async def totals(page: Page) -> dict[str, tuple[str, str, str]]:
    """Returns the percentage, the letter and the awaited work by username. All exports agree on them."""
    found = []
    for line, columns in (
        ("/gradebook csv", ("SIS Login ID", "Current Score", "Current Grade", "waits_for")),
        ("/gradebook xlsx", ("SIS Login ID", "Current Score", "Current Grade", "waits_for")),
        ("/gradebook long", ("username", "course_total", "letter", "waits_for")),
        ("/exportstudents", ("User name", "Total (%)", "Letter", "Waits for")),
    ):
        head, *rows = (row.cells for row in csv_files.read_rows(await exported(page, line))[0])
        records = (dict(zip(head, row, strict=False)) for row in rows)
        cells = ([record.get(name, "") for name in columns] for record in records)
        found.append({student: tuple(rest) for student, *rest in cells if student})
    assert found == 4 * found[:1]
    return found[0]


async def with_graded_lab(room) -> Page:  # noqa: F811
    grace = await room.open("grace")
    for title in ("Lab", "Project"):
        await confirm(grace, f"/newassignment {title} 20 +1h Write.")
    await confirm(grace, "/weights Labs 50: A1; Projects 50: A2")
    await confirm(grace, "/letters A 90, D 60, F")
    await confirm(grace, "/importgrades", "Import", grades=b"username,A1\nada,19\nedsger,19\nlinus,19\n")
    await confirm(grace, "/release A1", "Release")
    await confirm(await room.open("linus"), "/submit A2 A bridge.", "Hand in")
    return grace


async def test_exports_wait_for_overdue_work_until_the_release_decides_it(room):  # noqa: F811
    grace = await with_graded_lab(room)
    room.ahead_seconds = 2 * HOUR
    missing, ungraded = ("", "", "Project"), ("95", "", "Project")
    assert await totals(grace) == {"ada": missing, "edsger": missing, "linus": ungraded}
    for form in ("csv", "long"):
        file = await grace.upload("grades.csv", await exported(grace, f"/gradebook {form}"))
        assert text_of(await grace.say("/importgrades", files=[file])).startswith("Nothing to")
    await grace.say("/grade A2 linus 10")
    assert "0 points for missing work: Ada, Edsger." in await confirm(grace, "/release A2", "Release")
    failed = "47.5", "F", ""
    assert await totals(grace) == {"ada": failed, "edsger": failed, "linus": ("72.5", "D", "")}
    head = next(csv.reader((await exported(grace, "/gradebook csv")).decode("utf-8-sig").splitlines()))
    assert "waits_for" not in head


async def test_the_overview_offers_the_release_again_after_an_extension(room):  # noqa: F811
    grace = await with_graded_lab(room)
    await confirm(grace, "/extend A2 ada +3h")
    room.ahead_seconds = 2 * HOUR
    await grace.say("/grade A2 linus 10")
    assert "0 points for missing work: Edsger." in await confirm(grace, "/release A2", "Release")
    assert "for missing work" not in text_of(await overview(grace))
    room.ahead_seconds = 5 * HOUR
    assert "1 zero for missing work to release" in text_of(await overview(grace))
    assert (await totals(grace))["ada"] == ("", "", "Project")
    await grace.say("/release", blocks=True)
    assert "0 points for missing work: Ada." in text_of(await grace.press("Project (missing work)"))
    assert "That includes 1 zero for missing work." in text_of(await grace.press("Release"))
    assert (await totals(grace))["ada"] == ("47.5", "F", "")


async def test_the_overview_names_an_exam_whose_results_are_incomplete(room):  # noqa: F811
    grace = await room.open("grace")
    await confirm(grace, "/newassignment Exam 100 +1h paper=yes Room 1.")
    room.ahead_seconds = 2 * HOUR
    await grace.say("/grade A1 ada 77")
    assert "missing work" not in await confirm(grace, "/release A1", "Release")
    assert "2 students have no grade" in text_of(await overview(grace))
