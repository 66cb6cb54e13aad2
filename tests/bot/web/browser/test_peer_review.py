"""A student reviews on a phone, and staff read the review."""

from io import BytesIO
from uuid import uuid4

import pytest
from playwright.async_api import expect
from pypdf import PdfReader

from bot.client import NewReviewClaim
from tests.bot.web.browser.coursework import TASK, with_essays
from tests.bot.web.browser.tabs import PHONE

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_a_review_goes_from_the_overview_of_a_phone_to_the_staff(site) -> None:
    client = await with_essays(site.classroom.client)
    ada = await site.open("ada", **PHONE)
    page, place = ada.page, ada.page.locator("#place")
    await page.goto(f"{ada.url}#")
    await page.get_by_role("button", name="Essay").first.click()
    await ada.button("Review a work").click()
    await ada.button("Confirm").click()
    await expect(place.locator(".leaf img")).to_be_visible(timeout=60_000)
    await expect(place.get_by_text(TASK)).to_be_visible()
    assert page.url.endswith("#review/B1")
    assert "linus" not in (await page.content()).lower()
    file, content = await client.download("B1")
    assert (file.name, PdfReader(BytesIO(content)).metadata) == ("file-1.pdf", None)

    await place.get_by_label("Argument").fill("9,5")
    await place.get_by_label("Style").fill("9")
    await place.get_by_label("What is good").fill("Say <b>why</b> it holds.")
    await page.reload()
    await ada.button("Send the review").click()
    await expect(place.get_by_role("alert")).to_have_text("Give 0 to 8 points.")
    await expect(place.locator(".leaf img")).to_be_visible()
    await ada.check_screen("review-phone")
    await place.get_by_label("Style").fill("8")
    await ada.button("Send the review").click()
    await expect(place).to_contain_text("17.5 / 20")
    await ada.screenshot("review-sent")
    await place.get_by_role("button", name="Edit").click()
    await expect(place.get_by_label("Argument")).to_have_value("9.5")
    await ada.resize({"width": 1366, "height": 768})
    await expect(ada.button("Send the review")).to_be_in_viewport()
    await ada.screenshot("review-desktop")

    grace = await site.open("grace")
    place = grace.page.locator("#place")
    await grace.page.goto(f"{grace.url}#assignments/A1")
    await grace.choose("Peer reviews")
    await expect(place.locator("tr.opens", has_text="Linus").locator(".number, .beside")).to_have_text(
        "17.5 / 20"
    )
    await grace.screenshot("review-staff")
    await place.get_by_role("button", name="Linus").click()
    await expect(place).to_contain_text("Say <b>why</b> it holds.")
    await place.get_by_role("button", name="Hide").click()
    await expect(place).to_contain_text("Hidden by staff")
    await grace.screenshot("review-hidden")


@pytest.mark.long
async def test_staff_give_late_work_a_reviewer(site) -> None:
    ada = await with_essays(site.classroom.client)
    review = await ada.post(uuid4().hex, NewReviewClaim(assignment_id="A1"))
    await ada.write_review(uuid4().hex, review.item, [("Argument", 900), ("Style", 800)], "Clear.")
    edsger = site.client.as_user(site.classroom.open_session("edsger"))
    await edsger.submit(uuid4().hex, "A1", "Late.", ())
    grace = await site.open("grace", **PHONE)
    await grace.page.goto(f"{grace.url}#reviews/A1")
    row = grace.page.locator("#place tr", has_text="Edsger").first
    await expect(row).to_be_visible()
    await grace.check_screen("reviewer-phone")
    await grace.resize({"width": 1366, "height": 768})
    await row.get_by_role("button", name="Add a reviewer").click()
    await expect(row).to_contain_text("Reviewer asked")
    await grace.screenshot("reviewer-asked")
