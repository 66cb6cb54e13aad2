"""Undo in Chromium."""

import pytest
from playwright.async_api import expect

from bot.client import Grade
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.desk import at_desk, keys, pile
from tests.bot.web.browser.tabs import DESKTOP, PHONE

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_a_form_saves_at_once_and_its_result_undoes_it(site: Site) -> None:
    grace = await site.open("grace", fragment="#course", **PHONE)
    await grace.view.get_by_role("button", name="contact").last.click()
    await grace.task.get_by_role("textbox").first.fill("Room 4")
    await grace.press("Save", "Students in distress get this contact")
    await expect(grace.view).to_contain_text("Room 4")
    await expect(grace.task).to_be_hidden()
    await expect(grace.notice).to_contain_text("Students in distress get this contact")
    await grace.screenshot("undo-result")
    await grace.press("Undo", "The course no longer has its own contact.")
    await expect(grace.view).not_to_contain_text("Room 4")
    await grace.screenshot("undo-done")


@pytest.mark.long
async def test_a_place_offers_to_undo_its_action(site: Site) -> None:
    grace = await site.open("grace", fragment="#questions", **DESKTOP)
    await grace.choose("Turn posts off")
    await expect(grace.view).to_contain_text("Students cannot post to the class.")
    await expect(grace.button("Undo")).to_be_visible()
    await grace.screenshot("undo-offer")
    await grace.press("Undo", "Undone")
    await expect(grace.view).not_to_contain_text("Students cannot post to the class.")
    await expect(grace.button("Undo")).to_be_hidden()


async def test_the_desk_takes_a_save_back_and_opens_that_work_again(site: Site) -> None:
    await pile(site)
    tab = await at_desk(site, **DESKTOP)
    await keys(tab, "-2 Hard.\n", 18)
    await tab.type("\n")
    await tab.desk_shows("S2")
    await expect(tab.button("Undo")).to_be_visible()
    await tab.screenshot("undo-desk")
    await tab.button("Undo").click()
    await tab.desk_shows("S1")
    await expect(tab.page.locator(".desk-note")).to_have_text("Undone")
    await keys(tab, "", 18)
    assert not await site.client.as_user(site.classroom.open_session("alan")).get_all(Grade)
