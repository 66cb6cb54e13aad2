"""The message box says who gets its text."""

import pytest
from playwright.async_api import Locator, expect

from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.tabs import PHONE, Tab
from tests.bot.web.client import text_of
from tests.bot.web.room import handed_in, set_assignment
from tests.bot.work_to_grade import hand_in

pytestmark = pytest.mark.asyncio(loop_scope="module")

REQUEST, REASON = "Regrade request for Essay", "My proof is on page 2."


def recipient(tab: Tab) -> Locator:
    return tab.page.locator("#recipient")


async def test_leaving_the_place_ends_a_request_and_keeps_its_draft(site: Site) -> None:
    grace = await site.other("grace")
    await set_assignment(grace)
    await hand_in(site.client)
    await grace.say("/grade S1 6 Fine.")
    await grace.press("Release to Ada")
    tab = await site.open("ada", **PHONE | {"viewport": {"width": 390, "height": 844}})
    await tab.say("/regrade Essay", "Why should it be regraded?")
    await expect(recipient(tab)).to_have_text(REQUEST)
    await tab.box.fill(REASON)
    await tab.check_screen("recipient")

    await tab.place("Course").click()
    await expect(tab.box).to_have_value("")
    await tab.check_screen("recipient-left")
    await tab.page.reload()
    await expect(tab.button(f"Unsent: {REQUEST}")).to_be_visible()
    await expect(tab.view).to_contain_text("No materials yet")
    await expect(recipient(tab)).to_have_count(0)
    await tab.say("why do clocks drift?", "Ask the instructor")
    assert "No open regrade requests" in text_of(await grace.say("/regrades"))

    # The draft also outlives its dialog.
    await tab.say("/cancel", "Cancelled Regrade request")
    await tab.page.reload()
    await tab.button(f"Unsent: {REQUEST}").click()
    await expect(recipient(tab)).to_have_text(REQUEST)
    await expect(tab.box).to_have_value(REASON)
    await tab.press("Send", "Requested a regrade")
    await expect(recipient(tab)).to_have_count(0)
    assert REASON in text_of(await grace.say("/regrades R1"))
    await tab.screenshot("recipient-receipt")

    # The grade shows the request, and follows it.
    await tab.page.evaluate("location.hash = 'grades/A1'")
    grade = tab.page.get_by_role("region", name="Essay")
    await expect(grade).to_contain_text("Waiting")
    await tab.choose("Withdraw the request")
    await expect(tab.task).to_contain_text("Withdrew your regrade")
    await tab.page.go_back()
    await expect(grade).to_contain_text("Withdrawn")


@pytest.mark.long
async def test_closing_the_recipient_loses_no_work_and_adds_none(site: Site) -> None:
    await set_assignment(await site.other("grace"))
    tab = await site.open("ada")
    await tab.say("/submit Essay First part.", "Hand in Essay")
    await expect(recipient(tab)).to_have_text("Your work for Essay")
    await tab.box.fill("Second part.")
    await tab.attach("proof.txt", b"QED")
    await tab.button("Write something else").click()
    await expect(tab.page.locator(".attachments")).to_have_count(0)
    await tab.box.fill("For the tutor")

    await tab.button("Unsent: Your work for Essay").click()
    await expect(tab.box).to_have_value("Second part.")
    await tab.screenshot("recipient-desktop")
    await tab.press("Send", "Second part.")
    await tab.press("Hand in", "Handed in")
    assert await handed_in(site.client) == [("First part.\n\nSecond part.", [b"QED"])]

    await expect(tab.button("Unsent: Message")).to_be_visible()
    tab.page.once("dialog", lambda question: question.accept())
    await tab.from_account("Sign out")
    await expect(tab.page.locator(".titles")).to_contain_text("Not signed in")
    await expect(tab.page.locator(".parked")).to_have_count(0)
