"""The page of an assignment, as staff see it."""

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.tabs import PHONE
from tests.bot.web.documents import Course
from tests.bot.web.forms import confirmed

pytestmark = pytest.mark.asyncio(loop_scope="module")


@pytest.mark.long
async def test_the_page_follows_the_grading_and_leads_to_the_desk(site) -> None:
    course, elsewhere = Course(site.client), await site.other("grace")
    await elsewhere.say('/newassignment rubric="clarity:8,proof:12" Proofs 20 +7d Prove it.')
    await elsewhere.press("Confirm")
    for username in ("ada", "edsger", "linus"):
        await course.hand_in(username, "A1", {}, "My proof.")
    grace = await site.open("grace", fragment="#assignments/A1", **PHONE)
    await expect(grace.view.locator(".primary")).to_have_text(["Grade 3 submissions"])
    await grace.view_button("Statistics").tap()
    await confirmed(elsewhere, "/grade S1 6 9")
    await expect(grace.view.get_by_role("img", name="14 to 16 points: 1")).to_be_visible()
    await expect(grace.view.locator(".bar-chart .figure-value")).to_have_text(["6 of 8", "9 of 12"])
    await grace.check_screen("assignment-report-phone")
    await grace.view_button("Grade 2 submissions").tap()
    await grace.desk_shows("S2")


async def test_the_grades_are_released_in_the_page(site) -> None:
    course, elsewhere = Course(site.client), await site.other("grace")
    assignment = await course.assign()
    for username, points in ("ada", 18), ("edsger", 11), ("linus", 19):
        await confirmed(
            elsewhere, f"/grade {await course.hand_in(username, assignment, {}, 'Done.')} {points}"
        )
    await confirmed(elsewhere, "/extend A1 linus +10d")
    grace = await site.open("grace", fragment="#assignments/A1")
    await expect(grace.view).to_contain_text("extended until")
    await expect(grace.view.locator(".row .number")).to_have_text(["18 / 20", "11 / 20", "19 / 20"])
    await grace.view_button("More about Edsger").press("Enter")
    await expect(grace.view_button("Change the grade")).to_be_focused()
    await grace.check_screen("assignment-submissions")
    await grace.page.keyboard.press("ArrowDown")
    await expect(grace.view.locator(".menu-items :focus")).to_have_text("Grant an extension")
    await grace.page.keyboard.press("Escape")
    await expect(grace.view_button("More about Edsger")).to_be_focused()
    await expect(grace.view.locator(".menu-items")).to_have_count(0)
    await grace.view_button("Statistics").click()
    await expect(grace.view.locator(".key-figures")).to_contain_text("16 of 20")
    await grace.check_screen("assignment-report")
    await grace.view_button("Release grades").click()
    await grace.task.get_by_role("button", name="Release", exact=True).click()
    await expect(grace.view).to_contain_text("All grades are released")


@pytest.mark.long
async def test_the_table_is_read_in_parts_and_filtered_and_a_link_to_a_spot_opens_the_task(
    site, monkeypatch
) -> None:
    monkeypatch.setattr("bot.commands.places.views.PART_ROWS", 1)
    course = Course(site.client)
    await course.hand_in("linus", await course.assign("Sort the list."), {}, "Done.")
    grace = await site.open("grace", fragment="#submissions/A1")
    names = grace.view.locator(".row-title")
    await expect(names).to_have_text(["Ada", "Edsger", "Linus"])
    await grace.view_button("To grade 1").click()
    await expect(names).to_have_text(["Linus"])
    await grace.view.get_by_role("cell", name="To grade").click()
    await expect(grace.view.get_by_role("heading", name="Linus · Sorting")).to_be_visible()
    await grace.page.goto(f"{grace.url}#assignments/A1/read")
    await expect(grace.reader).to_contain_text("Sort the list.")
