"""An administrator's first visit to a course that nobody teaches."""

import pytest
from playwright.async_api import expect

from bot.client import ListSlice, NewDisabling, User
from tests.world import PEOPLE

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_one_press_lets_the_administrator_teach(site) -> None:
    root = site.client.as_user((await site.client.login("root", PEOPLE["root"].password)).token)
    for user in (await root.get_part(User, ListSlice(0, 20), enabled_role="instructor")).items:
        await root.post(f"disable-{user.username}", NewDisabling(username=user.username, disabled=True))
    tab = await site.open("root")
    bar = tab.page.get_by_role("navigation")
    await bar.get_by_role("link", name="Overview").click()
    await expect(tab.page.get_by_text("Nobody teaches this course yet.")).to_be_visible()
    await tab.page.locator("button.primary", has_text="Teach this course").click()
    await tab.button("Confirm").click()
    await expect(bar.get_by_role("link", name="Gradebook")).to_be_visible()
    await tab.screenshot("first-visit")
