"""Studying with the tutor in the page."""

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.conftest import Site
from tests.bot.web.documents import Course
from tests.solo.held_writer import HeldWriter
from tests.solo.real_tutor import LESSON, real_tutor

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_the_short_answer_has_no_tick_and_the_example_is_one_tap_away(site: Site) -> None:
    await Course(site.client).publish("dough.md", LESSON, "Dough")
    writer = HeldWriter()
    writer.release.set()
    site.classroom.set_tutor(writer.tutor)
    tab = await site.open("ada", viewport={"width": 390, "height": 1800})
    await tab.say("/ask tutor What is gluten?", "In short")
    line = (await tab.say("/ask tutor What is kneading?", "See Kneading")).locator("strong").first
    assert await line.evaluate("each => getComputedStyle(each, '::before').content") == "none"
    site.classroom.set_tutor(real_tutor)
    await tab.say("/ask tutor summarise the dough notes", "An outline")
    await tab.say("/ask tutor What is hydration?", "Show an example")
    await tab.press("Show an example", "Ann mixes")
    await expect(tab.button("The section before")).to_be_visible()
    await tab.check_screen("next-steps")
