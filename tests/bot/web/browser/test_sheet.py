"""A student arranges photos on a phone, and the desk opens at the pages that they have marked."""

import re

import pytest
from playwright.async_api import expect

from tests.bot.files.photos import pages_of
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.coursework import add_photos
from tests.bot.web.browser.tabs import PHONE
from tests.bot.web.room import handed_in, set_assignment

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_the_grader_gets_the_pages_as_the_student_has_arranged_them(site: Site) -> None:
    grace = await site.other("grace")
    await grace.say('/newassignment Proofs 10 "2037-11-06 18:00" rubric="lemma:4, proof:6" Prove it.')
    await grace.press("Confirm")
    tab = await site.open("ada", **PHONE | {"viewport": {"width": 390, "height": 844}})
    sheet = tab.page.get_by_role("group", name="Your draft")
    await tab.say("/submit Proofs", "Send your work")
    await add_photos(tab, 1, 2, 3)
    await tab.press("Save as draft", "3 photos")
    held = await tab.hold("api/messages")
    await add_photos(tab, 4, 5)
    sending = await held.get()
    await tab.button("Preview").click()  # it waits for the new photos
    await sending.continue_()
    await expect(tab.page.get_by_alt_text("Page 1 of 5")).to_be_visible()
    await tab.button("Close the document").click()
    await tab.shows("5 photos")
    for label in ("Remove Photo 2", "Move Photo 4 up", "Rotate Photo 2"):
        await tab.button(label).click()
    await tab.shows("4 photos")
    await expect(sheet).to_have_attribute("aria-busy", "false")
    for thumbnail in await sheet.locator(".thumbnail").all():
        await thumbnail.scroll_into_view_if_needed()  # it is loaded only then
        await expect(thumbnail.locator("img")).to_be_attached()
    await expect(sheet.locator("li img")).to_have_count(4)
    await expect(sheet.locator("li").nth(1).locator("img")).to_have_css("rotate", "90deg")
    await tab.check_screen("sheet")

    await tab.button("Select pages").click()
    for label in ("Photo 1", "proof", "Photo 3"):
        await tab.button(label).click()
    await expect(sheet).to_have_attribute("aria-busy", "false")
    await tab.check_screen("sheet-marking")
    await tab.page.reload()
    await expect(sheet.locator("li")).to_have_text(
        [re.compile(each) for each in ("lemma", "2", "proof", "4")]
    )
    await tab.button("Preview").click()
    await expect(tab.page.get_by_alt_text("Page 2 of 4")).to_be_visible()
    await tab.check_screen("sheet-preview")
    await tab.button("Close the document").click()
    await tab.press("Hand in", "Receipt")
    ((_text, (pdf,)),) = await handed_in(site.client)
    assert pages_of(pdf) == [(1, 0), (3, 90), (5, 0), (4, 0)]

    desk = await site.open("grace")
    await desk.send("/gradenext A1 part=proof")
    await desk.desk_shows("S1")
    await expect(desk.page.get_by_alt_text("Page 3 of 4")).to_be_in_viewport()
    await expect(desk.page.get_by_alt_text("Page 1 of 4")).not_to_be_in_viewport()
    await desk.check_screen("sheet-desk")


@pytest.mark.long
async def test_hand_in_does_not_pass_a_removal_that_a_busy_server_has_put_off(site: Site) -> None:
    await set_assignment(await site.other("grace"))
    tab = await site.open("ada")
    await tab.say("/submit Essay Mine.", "attempt 1?")
    thumbnails = await tab.hold("api/view/content")
    await add_photos(tab, 1, 2, 3)
    await tab.shows("3 photos")
    thumbnail = await thumbnails.get()
    removal, tab.failures_allowed = "api/actions/remove_file", "503"
    await tab.route(removal, lambda route: route.fulfill(status=503, json={"error": "Busy."}))
    await tab.button("Remove Photo 2").click()
    await tab.shows("Waiting for the connection")
    await tab.button("Hand in").press("Enter")
    await tab.page.unroute(tab.url + removal)
    await tab.shows("may differ from what you saw")
    await tab.press("Hand in", "Receipt")
    ((_text, (pdf,)),) = await handed_in(site.client)
    assert pages_of(pdf) == [(1, 0), (3, 0)]

    async with tab.page.expect_console_message(lambda message: "status of 404" in message.text):
        await thumbnail.continue_()
    await expect(tab.page.get_by_text("not in your draft")).to_have_count(0)
