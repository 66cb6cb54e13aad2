"""A double tap, a second Enter or Cancel loses nothing, and a receipt is true."""

import pytest
from playwright.async_api import expect

from bot.client import Submission
from tests.bot.files.photos import photo
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.coursework import add_photos
from tests.bot.web.browser.desk import at_desk, pile
from tests.bot.web.browser.slips import tap_twice
from tests.bot.web.browser.tabs import PHONE, Tab
from tests.bot.web.room import handed_in, set_assignment
from tests.bot.work_to_grade import points
from tests.world import sign_in

pytestmark = pytest.mark.asyncio(loop_scope="module")

NARROW = PHONE | {"viewport": {"width": 390, "height": 844}}
WIDE = {"viewport": {"width": 1366, "height": 768}}
FREEZE_KEYS = "Object.defineProperty(KeyboardEvent.prototype, 'timeStamp', {value: performance.now() + 1e6})"


async def open_sheet(site: Site, **options) -> Tab:
    await set_assignment(await site.other("grace"))
    return await site.open("ada", fragment="#submit/A1", **options)


async def add_truncated_photo(tab: Tab) -> None:
    async with tab.page.expect_file_chooser() as chooser:
        await tab.button("Add photos").click()
    content = photo(9, (900, 1200))[:3000]
    await (await chooser.value).set_files({"name": "IMG_9.jpg", "mimeType": "image/jpeg", "buffer": content})


@pytest.mark.parametrize("device", [NARROW, WIDE], ids=["finger", "mouse"])
async def test_a_double_tap_does_not_hand_in_an_unfinished_quiz(site: Site, device) -> None:
    grace = await site.other("grace")
    quiz = "".join(f"Question {number}?\n* yes\n- no\n\n" for number in range(5))
    await grace.say("/newquiz Sums +7d", files=[await grace.upload("q.txt", quiz.encode())])
    await grace.press("Confirm")
    tab = await site.open("ada", **device)
    page = await tab.say("/quiz Sums", "Question 5")
    for question in (await page.locator("fieldset").all())[:2]:
        await question.get_by_label("yes").check()
        await expect(question.get_by_role("status")).to_contain_text("Saved")
    confirm = tab.button("Hand in now")
    await tap_twice(tab, tab.button("Hand in"), confirm, onto=confirm)
    await expect(page).to_contain_text("After that you cannot change your answers.")
    assert await site.client.as_user(await sign_in(site.client, "ada")).get_all(Submission) == []
    await confirm.click()
    await tab.shows("Receipt")


@pytest.mark.long
async def test_a_double_tap_does_not_take_back_a_hand_in(site: Site) -> None:
    tab = await open_sheet(site, **NARROW)
    uploads = await tab.hold("api/uploads?*")
    await tab.add_file("essay.txt", b"Mine.")
    edit = tab.view_button("Edit")
    await tap_twice(tab, tab.view_button("Hand in"), edit, onto=edit)
    await expect(tab.view).to_contain_text("Keep this page open")

    await edit.tap()
    await expect(tab.view.get_by_role("alert")).to_have_text("Essay is not handed in yet.")
    await tab.view_button("Hand in").tap()
    await (await uploads.get()).continue_()
    await expect(tab.receipt).to_contain_text("Handed in Essay, attempt 1")
    assert await handed_in(site.client) == [("", [b"Mine."])]


@pytest.mark.long
async def test_a_double_tap_removes_one_photo_and_rotates_one_twice(site: Site) -> None:
    tab = await open_sheet(site, **NARROW)
    await add_photos(tab, 1, 2, 3)
    tiles = tab.view.locator(".hand-in li")
    await tap_twice(tab, tab.button("Remove Photo 1"), tiles.first)
    await expect(tiles).to_have_count(2)
    await tap_twice(tab, tab.button("Rotate Photo 1"), tiles.first)
    await expect(tiles.first.locator("img")).to_have_css("rotate", "180deg")


@pytest.mark.long
async def test_a_double_click_reaches_neither_a_menu_nor_a_dialog(site: Site) -> None:
    await pile(site)
    tab = await at_desk(site, **WIDE)
    opener, keys = tab.page.locator(".desk .menu > button").first, tab.button("Keyboard shortcuts")
    await tap_twice(tab, opener, keys, onto=keys)
    await expect(keys).to_be_visible()
    close = tab.page.locator("dialog").get_by_role("button", name="Back to the desk")
    await tap_twice(tab, keys, close, onto=close)
    await expect(close).to_be_visible()
    await close.click()
    await expect(close).to_have_count(0)


async def test_a_double_click_and_a_held_or_second_enter_each_save_one_grade(site: Site) -> None:
    await pile(site)
    tab = await at_desk(site, **WIDE)
    keyboard = tab.page.keyboard
    await tap_twice(
        tab, tab.page.locator(".desk-save"), tab.page.locator("[data-ready=S2]:not([data-saving])")
    )
    await tab.desk_shows("S2")
    await tab.page.evaluate(FREEZE_KEYS)
    await keyboard.down("Enter")
    await expect(tab.page.locator("[data-ready=S3]:not([data-saving])")).to_be_visible()
    await keyboard.down("Enter")
    await keyboard.up("Enter")
    await keyboard.press("Enter")
    await tab.desk_shows("S3")
    assert await points(site.client) == {"ada": 20, "linus": 20}


@pytest.mark.long
async def test_cancel_keeps_a_saved_draft(site: Site) -> None:
    tab = await open_sheet(site, **NARROW)
    await tab.view.get_by_label("Or write your answer").fill("A majority elects the leader.")
    card = await tab.press("Save as draft", "A majority elects")
    await expect(card).to_contain_text("Saved as a draft")
    await tab.screenshot("draft-saved")
    await tab.click("Cancel")
    await expect(tab.button("Delete the draft")).to_be_visible()
    await tab.check_screen("draft-kept")
    await tab.press("Continue", "A majority elects")
    await tab.press("Hand in", "Receipt")
    assert await handed_in(site.client) == [("A majority elects the leader.", [])]


@pytest.mark.long
async def test_the_button_stays_in_its_place_when_an_upload_ends(site: Site) -> None:
    tab = await open_sheet(site, **NARROW)
    uploads = await tab.hold("api/uploads?*")
    await add_photos(tab, 1)
    upload = await uploads.get()
    await expect(tab.view.get_by_role("progressbar")).to_be_visible()
    before = await tab.view_button("Hand in").bounding_box()
    await upload.continue_()
    await expect(tab.view.get_by_role("progressbar")).to_have_count(0)
    assert await tab.view_button("Hand in").bounding_box() == before


@pytest.mark.long
async def test_the_receipt_of_a_second_attempt_with_photos_is_plain(site: Site) -> None:
    tab = await open_sheet(site, **NARROW)
    await add_photos(tab, 1, 2)
    await expect(tab.view.locator(".hand-in li")).to_have_count(2)
    await tab.hand_in()
    await tab.button("Essay").tap()
    await tab.view.get_by_role("button", name="Hand in").tap()
    await add_photos(tab, 3, 4, 5)
    await expect(tab.view.locator(".hand-in li")).to_have_count(3)
    await tab.view_button("Hand in").tap()
    await expect(tab.view).to_contain_text("Handed in Essay, attempt 2")
    await expect(tab.receipt).not_to_contain_text("Not in this attempt")


@pytest.mark.long
@pytest.mark.parametrize("device", [NARROW, WIDE], ids=["phone", "laptop"])
async def test_a_truncated_photo_stops_the_first_press_and_gets_no_green_receipt(site: Site, device) -> None:
    tab = await open_sheet(site, **device)
    await add_photos(tab, 1)
    checks = await tab.hold("api/actions/check_work", times=9)
    await add_truncated_photo(tab)
    await expect(tab.view.locator(".hand-in li")).to_have_count(2)
    await tab.view_button("Hand in").click()
    while "IMG_9" not in (check := await checks.get()).request.post_data:
        await check.continue_()
    await check.continue_()
    await expect(tab.view).to_contain_text("Not handed in yet. Check this")
    await expect(tab.view.get_by_text("Photo 2 cannot be read")).to_be_in_viewport()
    assert await handed_in(site.client) == []
    await tab.check_screen(f"unreadable-{device['viewport']['width']}")

    receipt = await tab.hand_in()
    await expect(receipt).to_contain_text("Graders cannot see Photo 2")
    await expect(tab.page.locator(".work-receipt.incomplete")).to_be_visible()
    await expect(receipt).not_to_contain_text("Remove it")
    await tab.check_screen(f"unreadable-receipt-{device['viewport']['width']}")
