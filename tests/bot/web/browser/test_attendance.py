"""Staff tick a list on a phone."""

from uuid import uuid4

import pytest
from playwright.async_api import expect

from bot.client import Lecture, Presence, RosterRow
from tests.bot.web.browser.tabs import PHONE
from tests.bot.web.documents import Course

pytestmark = pytest.mark.asyncio(loop_scope="module")

TAP_EACH = "async (boxes) => { for (const box of boxes) { box.click(); await Promise.resolve(); } }"


async def test_the_ticks_of_a_large_class_outlast_an_outage_a_reload_and_a_colleague(site) -> None:
    rows = [
        RosterRow(username=f"z{at:03}", display_name=f"Zoë Z{at:03}", role="student") for at in range(210)
    ]
    await (await Course(site.client).of("root")).import_roster(uuid4().hex, rows)
    grace, alan = await site.open("grace", **PHONE), await site.other("alan")
    await grace.place("Course").click()
    await grace.place("Polls").click()
    await grace.view_button("Take attendance").click()
    boxes, status = grace.page.locator(".checklist input"), grace.page.locator(".checklist-bar p")
    await expect(status).to_contain_text("0 of 213 present")
    is_down, grace.failures_allowed = True, "ERR_"
    await grace.route(
        "api/actions/tick_attendance", lambda route: route.abort() if is_down else route.fallback()
    )
    await boxes.evaluate_all(TAP_EACH)
    await boxes.last.tap()
    await expect(status).to_contain_text("212 of 213 present Not sent yet: 213")
    await grace.screenshot("attendance-waiting")
    await alan.say("/takeattendance excused=z001")
    await grace.page.reload()
    await expect(status).to_contain_text("212 of 213 present")
    is_down = False
    await expect(status).to_contain_text("211 of 213 present Saved")
    await expect(grace.page.locator(".banner")).to_contain_text("Somebody else has changed Zoë Z001")
    await grace.screenshot("attendance-conflict")
    lecture = await (await Course(site.client).of("grace")).get(Lecture, "D1")
    missing = {
        seat.student: seat.presence for seat in lecture.attendees if seat.presence is not Presence.PRESENT
    }
    assert missing == {"z001": Presence.EXCUSED, "z209": Presence.ABSENT}
    await alan.say("/takeattendance z209")
    await expect(boxes.last).to_be_checked()


@pytest.mark.long
async def test_a_register_is_added_ticked_for_an_earlier_day_and_graded_by_buttons(site) -> None:
    alan = await site.other("alan")
    await alan.say("/sections North add=ada, linus")
    await alan.say("/sections South add=edsger")
    grace = await site.open("grace", viewport={"width": 1366, "height": 768})
    page, status = grace.page, grace.page.locator(".checklist-bar p")
    await grace.place("Polls and attendance").click()
    await grace.view_button("Attendance").click()
    await expect(grace.view).to_contain_text("if you tick them")
    await grace.screenshot("attendance-empty")
    await grace.choose("Add a register")
    await page.get_by_role("textbox", name="Name").fill("Labs")
    await page.get_by_role("radio", name="Yes").check()
    await grace.button("Add").click()
    await expect(grace.view).to_contain_text("by section")
    await grace.choose("Another day or section")
    await page.locator("input[type=date]").fill("2026-03-02")
    await page.get_by_role("radio", name="Labs").check()
    await page.get_by_role("radio", name="North").check()
    await grace.screenshot("attendance-form")
    await grace.button("Open the list").click()
    await expect(grace.view).to_contain_text("Labs, 2 Mar 2026, North")
    await grace.view.get_by_role("button", name="Excuse: Linus").click()
    await grace.view_button("Mark the rest present").click()
    await expect(status).to_contain_text("1 of 2 present Saved")
    await grace.view_button("Undo").click()
    await page.get_by_role("searchbox").fill("edsg")
    await page.keyboard.press("Enter")
    await expect(status).to_contain_text("1 of 3 present Saved")
    await expect(page.get_by_role("checkbox", name="guest")).to_be_checked()
    await grace.check_screen("attendance-list")
    await grace.view_button("Attendance").click()
    await grace.view_button("Add to the gradebook").click()
    await page.get_by_label("Points").fill("3")
    await expect(page.get_by_label("Polls to answer")).to_be_hidden()
    await expect(grace.task).not_to_contain_text("K2")
    await grace.press("Continue", "Attendance: Labs")
    await grace.screenshot("attendance-registers")
    await grace.press("Confirm", "The grades follow the attendance from now on.")
    await grace.choose("Attendance settings")
    await page.get_by_role("radio", name="Labs").check()
    await grace.task.locator("form button.primary").first.click()
    await grace.task.get_by_text("More options").click()
    await page.get_by_label("Credit for right answers").fill("50")
    await grace.screenshot("attendance-settings")
    await grace.press("Save", "Saved the register Labs")
    await grace.resize(PHONE["viewport"])
    await page.goto(f"{site.served.url}#attendance/D1")
    await expect(status).to_contain_text("1 of 3 present")
    await grace.view_button("Attendance").click()
    await expect(grace.view).to_contain_text("by section")
    await grace.screenshot("attendance-registers-phone")

    linus = await site.open("linus", **PHONE)
    await linus.place("Grades").click()
    await linus.choose("Attendance")
    await expect(linus.view).to_contain_text("Labs · present: 0 · absent: 0 · excused: 1")
    await linus.screenshot("attendance-own")
