"""A quote from a slide in the browser."""

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.tabs import PHONE
from tests.bot.web.documents import Course
from tests.documents.office_files import MOVING, deck
from tests.solo.real_tutor import real_tutor

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_a_quote_shows_its_slide_and_keeps_its_text(site: Site) -> None:
    await Course(site.client).publish("herons.pdf", deck(), "Herons")
    tab = await site.open("ada", **PHONE)
    await tab.say("/ask tutor Is it a problem of counting that herons move?", "From the tutor")
    figure = tab.page.locator(".source-picture").first
    await expect(figure.locator("img")).to_be_visible()
    await expect(figure).to_contain_text("page 5")
    assert MOVING in await figure.aria_snapshot()
    await tab.check_screen("source-picture")
    await figure.locator("img").tap()
    await expect(tab.panel.get_by_text(MOVING).first).to_be_in_viewport()
    await tab.page.go_back()
    await expect(figure.get_by_role("button", name="Open in the reader")).to_be_focused()
    await figure.get_by_role("button", name="As text").tap()
    await expect(figure.locator("img")).to_have_count(0)
    await expect(figure.get_by_text(MOVING)).to_be_in_viewport()

    await tab.page.get_by_role("button", name="Open “").first.tap()
    await expect(tab.panel.get_by_text(MOVING).first).to_be_in_viewport()
    await tab.page.go_back()
    opened = tab.replies("The whole material")
    await expect(opened).to_contain_text("page 5")
    await expect(opened).not_to_contain_text(MOVING)
    await expect(opened).not_to_contain_text("page.jpg")


@pytest.mark.long
async def test_a_post_to_the_class_links_the_page_that_the_tutor_has_shown(site: Site) -> None:
    material = await Course(site.client).publish("herons.pdf", deck(), "Herons")
    site.classroom.set_tutor(real_tutor)
    tab = await site.open("ada")
    await tab.say("/ask tutor Why is the path muddy?", "after rain")
    await tab.say("/ask tutor formula", "I found no")
    card = await tab.press("Ask the class", "Post this to the class?")
    await expect(card.get_by_role("link", name=f"#materials/{material}/p2")).to_be_visible()
