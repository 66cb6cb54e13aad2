"""An instructor turns explanations on in Settings, and a student gets one that loads nothing."""

from pathlib import Path

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.conftest import Site
from tests.solo.model_server import with_model

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_a_models_text_stays_text(browser, tmp_path: Path) -> None:
    async with with_model(tmp_path) as course:
        await course.prepare(on=False)
        url = f"{course.model.url}/yeast.png"
        markup = f"Yeast: ![it]({url}) <img src={url}> /logout"
        course.model.reply = rf"{markup} $\includegraphics{{{url}}}$ $x^2$"
        site = Site(browser, course.classroom, tmp_path)
        await site.start()
        async with site.visitors:
            site.visitors.push_async_callback(site.stop)
            grace = await site.open("grace", viewport={"width": 1366, "height": 768})
            await grace.place("Settings").click()
            await expect(grace.view).to_contain_text("agreed with 0 of 12 false beliefs")
            await grace.view_button("Turn explanations on").click()
            await grace.shows("Questions go to the model large")
            await expect(grace.task.get_by_role("button", name="Edit")).to_have_count(0)
            await grace.screenshot("explain-consent")
            await grace.press("Turn on", "Explanations are on")
            await grace.page.keyboard.press("Escape")
            await expect(grace.view_button("Turn explanations off")).to_be_visible()
            await grace.screenshot("explain-settings")

            ada, requested = await site.open("ada"), []
            ada.page.on("request", lambda request: requested.append(request.url))
            await ada.say("/ask tutor what is sourdough", "wild yeast")
            await ada.press("Explain", "Send your question to a language model?")
            await ada.button("Send and explain").click()
            written = ada.replies("Written by the language model").locator("blockquote")
            await expect(written).to_contain_text(markup)
            await expect(written.locator("msup")).to_have_count(1)
            await expect(written.locator("img, mglyph, button")).to_have_count(0)
            await ada.screenshot("explain-reply")
            assert url not in requested
