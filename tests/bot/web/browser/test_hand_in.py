"""A student presses Hand in while the upload is still held. The rules are tested without a browser."""

import pytest
from playwright.async_api import expect

from bot.client import Submission
from bot.replies import code_check
from tests.bot.files.photos import pages_of
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.coursework import add_photos
from tests.bot.web.browser.tabs import PHONE
from tests.bot.web.room import handed_in, set_assignment
from tests.world import sign_in

pytestmark = pytest.mark.asyncio(loop_scope="module")

NARROW = PHONE | {"viewport": {"width": 390, "height": 844}}
PRESS, HAND_IN = "**/api/actions/press_hand_in", "**/api/actions/hand_in"


async def test_the_press_comes_before_the_upload_and_outlives_a_reload(site: Site) -> None:
    grace = await site.other("grace")
    await grace.say('/newassignment Proofs 10 "2037-11-06 18:00" rubric="lemma:4, proof:6" Prove it.')
    await grace.press("Confirm")
    tab = await site.open("ada", fragment="#assignments/A1", **NARROW)
    await tab.view_button("Hand in").tap()
    await expect(tab.view).to_contain_text("Hand in Proofs, attempt 1?")
    await tab.check_screen("hand-in-empty")
    uploads = await tab.hold("api/uploads?*")
    await add_photos(tab, 1, 2, 3)
    await uploads.get()
    for label in ("Remove Photo 2", "Move Photo 2 up", "Rotate Photo 2", "Select pages", "Photo 2"):
        await tab.button(label).tap()
    await tab.button("Back to the files").tap()
    await tab.page.get_by_label("Text to add").fill("See page 2.")
    await tab.check_screen("hand-in-chosen")
    async with tab.page.expect_response(PRESS) as pressed:
        await tab.view_button("Hand in").tap()
    stamp = (await (await pressed.value).json())["result"]["stamp"]
    await expect(tab.view).to_contain_text("Keep this page open")
    await expect(tab.view).to_contain_text("counts from your press")
    await tab.check_screen("hand-in-uploading")
    await tab.place("Overview").tap()
    await expect(tab.page.locator(".banner")).to_contain_text("Handing in Proofs")
    await tab.button("Open").tap()
    assert await handed_in(site.client) == []

    tab.failures_allowed = "ERR_"
    tab.page.on("dialog", lambda dialog: dialog.accept())
    async with tab.page.expect_request(HAND_IN) as sent:
        await tab.page.reload()
    assert (await sent.value).post_data_json["data"]["stamp"] == stamp
    await expect(tab.receipt).to_contain_text("Handed in Proofs, attempt 1")
    await tab.check_screen("hand-in-receipt")
    ((text, (pdf,)),) = await handed_in(site.client)
    assert (text, pages_of(pdf)) == ("See page 2.", [(3, 0), (1, 90)])
    (work,) = await site.client.as_user(await sign_in(site.client, "ada")).get_all(Submission)
    assert [(each.criterion, each.place.page) for each in work.answer_places] == [("lemma", 2)]


@pytest.mark.long
async def test_a_second_attempt_shows_its_warning_and_can_start_from_the_first(
    site: Site, monkeypatch
) -> None:
    monkeypatch.setattr(code_check, "SECONDS_MAX", 300)  # a busy machine is slow to start the worker
    await set_assignment(await site.other("grace"))
    tab = await site.open("ada", fragment="#submit/A1", **NARROW)
    await tab.add_file("notes.txt", b"Mine.")
    await tab.hand_in()
    await tab.button("Essay").tap()
    await tab.view.get_by_role("button", name="Hand in").tap()
    uploads = await tab.hold("api/uploads?*")
    await tab.add_file("sum.py", b"print(1")
    await tab.view_button("Hand in").tap()
    await (await uploads.get()).continue_()
    await expect(tab.view).to_contain_text("Not handed in yet. Check this")
    await expect(tab.view).to_contain_text("Python cannot run this code")
    await tab.check_screen("hand-in-warning")
    await tab.press("Add my last attempt", "notes.txt, 5 bytes")

    # On the card of the draft, the press also counts for a file that is on its way.
    uploads = await tab.hold("api/uploads?*")
    await tab.add_file("more.txt", b"More.")
    async with tab.page.expect_response(PRESS):
        await tab.task.get_by_role("button", name="Hand in", exact=True).tap()
    async with tab.page.expect_request("**/api/messages") as sent:
        await (await uploads.get()).continue_()
    assert (await sent.value).post_data_json["pressed"]["work"]["files"][0]["name"] == "more.txt"
    await tab.shows("Handed in Essay, attempt 2")
    assert (await handed_in(site.client))[1] == ("", [b"Mine.", b"print(1", b"More."])
