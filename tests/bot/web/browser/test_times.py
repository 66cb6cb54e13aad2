"""A browser in another time zone than the course, which has UTC."""

from datetime import datetime
from zoneinfo import ZoneInfo

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.tabs import PHONE, Tab
from tests.bot.web.room import set_assignment

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def expect_stamp(tab: Tab, zone: str) -> None:
    stamp = tab.replies("Essay").first.locator("time")
    moment = datetime.fromisoformat(await stamp.get_attribute("datetime") or "")
    await expect(stamp).to_have_text(f"{moment.astimezone(ZoneInfo(zone)):%H:%M}")


async def test_the_whole_page_has_the_browsers_clock_until_the_user_sets_another(site) -> None:
    ada = await site.open("ada", **PHONE, timezone_id="Asia/Kolkata")
    await ada.say("/settings", "as in this browser")
    await set_assignment(await site.other("grace"))
    await ada.shows("Fri 6 Nov 2037 23:30 IST; course time: Fri 18:00")
    await ada.say("/assignments calendar=yes", "Fri 6 Nov 2037 23:30 (course time: Fri 18:00)")
    await expect_stamp(ada, "Asia/Kolkata")
    await ada.press("Subscribe, and follow changes", f"{ada.url}calendar/")
    await ada.check_screen("calendar-phone")

    await ada.say("/settings zone=Europe/London", "Europe/London (now")
    await expect_stamp(ada, "Europe/London")
    await ada.shows("Fri 6 Nov 2037 23:30 IST (course time: Fri 18:00)")

    await ada.button("Use this browser's time zone").click()
    await expect_stamp(ada, "Asia/Kolkata")


@pytest.mark.long
async def test_an_open_page_follows_its_device_into_another_zone(site) -> None:
    grace = await site.open("grace", timezone_id=None)
    await set_assignment(await site.other("alan"))
    await grace.visit("/assignments", "Essay")
    device = await grace.page.context.new_cdp_session(grace.page)
    await device.send("Emulation.setTimezoneOverride", {"timezoneId": "Pacific/Auckland"})
    await grace.page.evaluate("dispatchEvent(new Event('online'))")
    await expect(grace.view).to_contain_text("Sat 7 Nov 2037 07:00 (course time: Fri 18:00)")
    await grace.say("/assignments calendar=yes", "Essay")
    await expect_stamp(grace, "Pacific/Auckland")
    form = await grace.say("/newassignment", "Time zone: Pacific/Auckland")
    await form.locator("input[type=date]").first.fill("0002-04-05")
    await form.locator("input[type=date]").first.fill("2037-04-05")  # summer time ends at 3:00
    for typed, in_course in (("02:30", "Sat 13:30"), ("03:30", "Sat 15:30"), ("", "Sun 11:59")):
        await form.get_by_label("Due date: time").fill(typed)
        await expect(form).to_contain_text(f"(course time: {in_course})")
    await grace.screenshot("form-abroad")
