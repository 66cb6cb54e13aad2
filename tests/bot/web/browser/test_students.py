"""The table of students and a student's page in the browser."""

from uuid import uuid4

import pytest
from playwright.async_api import Locator, expect

from bot.client import RosterRow
from tests.bot.web.browser.desk import press
from tests.bot.web.browser.tabs import PHONE, Tab
from tests.bot.web.documents import Course
from tests.bot.web.student_table import give_points, workbook_rows

pytestmark = pytest.mark.asyncio(loop_scope="module")


def names(tab: Tab) -> Locator:
    return tab.view.locator("tbody .row-target")


def action(tab: Tab, label: str) -> Locator:
    """A search by role would take seconds among 500 rows."""
    return tab.view.locator(".student-actions button", has_text=label)


async def test_staff_filter_sort_tick_and_write_to_some_of_500_students(site) -> None:
    course = Course(site.client)
    await course.assign()
    rows = [RosterRow(username=f"z{at:03}", display_name=f"Z{at:03}", role="student") for at in range(497)]
    await (await course.of("root")).import_roster(uuid4().hex, rows)
    await give_points(course, ada=19, edsger=9, linus=4, z001=7, z002=11)
    grace = await site.open("grace", viewport={"width": 1366, "height": 768})
    filters = grace.view.locator(".filter-bar")
    await grace.place("Students").click()
    await expect(names(grace)).to_have_count(500)
    await grace.view.locator("thead input").check()
    await expect(grace.view).to_contain_text("500 ticked")
    await grace.view.locator("tbody input").first.press("End")
    await expect(names(grace).last).to_be_in_viewport()
    await expect(action(grace, "Export")).to_be_in_viewport()
    await grace.screenshot("students-500")
    await grace.view.locator("thead input").uncheck()

    await filters.get_by_label("Assignment").select_option("Sorting")
    await filters.get_by_text("More filters").click()
    await filters.get_by_label("Score below", exact=True).fill("12")
    await filters.get_by_label("Absences").fill("many")
    await expect(filters.get_by_label("Absences")).to_have_attribute("aria-invalid", "true")
    await expect(names(grace)).to_have_text(["Edsger", "Linus", "Z001", "Z002"])
    await grace.check_screen("students-filters")
    await filters.get_by_label("Absences").fill("")
    # Typing takes effect after a pause, and the buttons do nothing while the table then loads.
    await expect(filters.get_by_label("Absences")).not_to_have_attribute("aria-invalid", "true")
    await filters.get_by_text("More filters").click()
    await grace.view_button("Score").press("Enter")
    in_order = ["Linus", "Z001", "Edsger", "Z002"]
    await expect(names(grace)).to_have_text(in_order)
    await filters.get_by_role("searchbox").press("Enter")
    await press(grace, "Space ArrowDown ArrowDown Space")
    await expect(grace.view).to_contain_text("2 ticked")

    await action(grace, "Send a message").click()
    await grace.task.locator("textarea").fill("Please come to my office hour.")
    await grace.screenshot("students-message")
    await grace.task.locator(".primary").click()
    await expect(grace.task).to_contain_text("Edsger, Linus")
    await grace.task.locator("[data-press^=confirm]").click()
    await expect(grace.task).to_contain_text("Sent")
    await action(grace, "Export").click()
    async with grace.page.expect_download() as download:
        await grace.task.locator("a[download]").click()
    content = (await (await download.value).path()).read_bytes()
    assert [(row["Name"], row["Sorting (20)"]) for row in workbook_rows(content)] == [
        ("Linus", 4),
        ("Edsger", 9),
    ]

    await grace.page.reload()
    await expect(names(grace)).to_have_text(in_order)
    await names(grace).first.click()
    await expect(grace.view).to_contain_text("Please come to my office hour.")
    await expect(grace.view).not_to_contain_text("tutor")
    await grace.screenshot("student-page")
    await grace.view_button("Students").click()
    await expect(names(grace)).to_have_text(in_order)
    await grace.visit("/students totalabove=90", "total above 90%")
    await expect(names(grace)).to_have_text(["Ada"])


@pytest.mark.long
async def test_on_a_phone_those_who_are_behind_are_one_press_away_and_get_a_section(site) -> None:
    course = Course(site.client)
    await course.assign()
    await give_points(course, ada=19, edsger=9, linus=4)
    grace = await site.open("grace", **PHONE)
    await grace.place("Class").tap()
    await grace.place("Students").tap()
    await grace.view_button("Falling behind").tap()
    await expect(grace.view.get_by_role("rowheader")).to_have_text(["Linustotal 20%", "Edsgertotal 45%"])
    async with grace.page.expect_response(lambda sent: "linus" in (sent.request.post_data or "")) as ticks:
        await grace.view.get_by_label("Linus").tap()
    assert (await ticks.value).ok  # so the chat knows who "them" are
    await grace.check_screen("students-phone")
    await grace.view.get_by_role("searchbox").fill("eds")
    await expect(grace.view).to_contain_text("1 ticked, 1 of them not shown")
    for count in (2, 1):
        await grace.view.get_by_label("Tick all").tap()
        await expect(grace.view).to_contain_text(f"{count} ticked, 1 of them not shown")
    await grace.view.get_by_role("searchbox").fill("")
    await expect(names(grace)).to_have_count(2)
    await action(grace, "Move to a section").tap()
    await grace.task.locator("input").last.fill("Extra lab")
    await grace.press("Move", "Moved")
    await grace.close_result()
    await expect(grace.view.locator("[data-title=Section]")).to_have_text(["Extra lab", ""])
    await names(grace).first.tap()
    await expect(grace.view).to_contain_text("4 / 20")
    await grace.check_screen("student-page-phone")
