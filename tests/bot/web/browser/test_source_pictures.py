"""A quote from a slide in the browser."""

from __future__ import annotations

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.tabs import PHONE
from tests.bot.web.documents import Course
from tests.documents.test_pdf_slides import MOVING, deck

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
    await figure.get_by_role("button", name="As text").tap()
    await expect(figure.locator("img")).to_have_count(0)
    await expect(figure.get_by_text(MOVING)).to_be_in_viewport()
