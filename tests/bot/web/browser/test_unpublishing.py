"""Staff unpublish and prepare items in the page, and a phone forgets what it has kept."""

import pytest
from playwright.async_api import expect

from bot.client import NewAnnouncement
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.coursework import day
from tests.bot.web.browser.devices import OWN_PHONE, cached, keep, until_stored
from tests.bot.web.documents import Course

pytestmark = pytest.mark.asyncio(loop_scope="module")

DESKTOP = {"width": 1366, "height": 768}


async def test_an_unpublished_week_leaves_a_phone_at_its_next_connection(site: Site) -> None:
    course = Course(site.client)
    notes = await course.publish("notes.md", "# Herons\nThey nest in colonies.", "Week 2 notes")
    ada = await site.open("ada", **OWN_PHONE)
    ada.failures_allowed = "ERR_|503|404"
    await keep(ada, notes)
    assert "colonies" in repr(await cached(ada))
    await ada.page.goto(f"{ada.url}#materials")
    await expect(ada.view).to_contain_text("Week 2 notes")
    await ada.page.context.set_offline(True)

    grace = await site.open("grace", viewport=DESKTOP, fragment="#materials")
    week = grace.view.get_by_role("rowgroup", name="Week 2")
    await grace.screenshot("unpublish-week-before")
    await grace.view_button("More about Week 2").click()
    await week.get_by_role("button", name="Unpublish").click()
    await expect(grace.task).to_contain_text("Unpublish “Week 2”?")
    await grace.check_screen("unpublish-week-card")
    await grace.task.get_by_role("button", name="Unpublish").click()
    await expect(week).to_contain_text("Students do not see 1 item yet.")
    await grace.screenshot("unpublish-week-done")

    await ada.page.context.set_offline(False)
    await until_stored(ada, lambda stored: not any(":material:" in name for name in stored))
    assert "colonies" not in repr(await cached(ada))
    await expect(ada.view).to_contain_text("No materials yet")

    await week.get_by_role("button", name="Week 2 notes", exact=True).click()
    await expect(grace.view).to_contain_text("Unpublished: only staff see it.")
    await grace.screenshot("unpublish-material")
    await grace.view_button("Publish").click()
    await grace.task.get_by_role("button", name="Publish silently").click()
    await expect(ada.view).to_contain_text("Week 2 notes")


@pytest.mark.long
async def test_a_form_saves_an_assignment_unpublished_and_edits_an_announcement(site: Site) -> None:
    course = Course(site.client)
    await (await course.of("grace")).post("a" * 16, NewAnnouncement(text="The lab starts at 10:15."))
    grace = await site.open("grace", viewport=DESKTOP, fragment="#assignments")
    await grace.view_button("New assignment").click()
    await grace.task.get_by_label("Title").fill("Census")
    await grace.task.get_by_label("Points").first.fill("5")
    await grace.task.locator("input[type=date]").first.fill(day(9))
    await grace.task.get_by_label("Instructions").fill("Count them.")
    await grace.task.get_by_role("button", name="Save unpublished").scroll_into_view_if_needed()
    await grace.screenshot("unpublish-form")
    await grace.press("Save unpublished", "Saved “Census” unpublished")
    await grace.page.goto(f"{grace.url}#assignments/A1")
    await expect(grace.view.locator(".page-title .badge")).to_have_text("Unpublished")
    await grace.check_screen("unpublish-assignment")

    await grace.say("/announcements N1", "The lab starts at 10:15.")
    await grace.button("Edit").click()
    text = grace.page.get_by_role("textbox", name="Text")
    await expect(text).to_have_value("The lab starts at 10:15.")
    await text.fill("The lab starts at 11:15.")
    await grace.page.get_by_label("Notify the readers again").uncheck()
    await grace.check_screen("edit-announcement")
    await grace.press("Save", "Corrected")
