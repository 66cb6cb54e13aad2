"""The first screen of the demo, in the demo course."""

import pytest
from playwright.async_api import expect

from bot.adapters.web.settings import DemoAccount
from demo.classroom import web_accounts
from demo.examples import EXAMPLES
from tests.bot.web.browser.tabs import DESKTOP, PHONE, opened
from tests.bot.web.serving import serving
from tests.solo.demo_course import ACCOUNTS, fifth_week
from tests.transcripts.quoting_tutor import quoting_tutor

pytestmark = pytest.mark.asyncio(loop_scope="module")

RESULTS = {
    "student": ("Replication quiz", "your total would be 90.89%", "each election timeout at random"),
    "instructor": ("Carmen Quispe", "Extend Five logs for Tavita Leota?", "10% of the points for every day"),
    "administrator": ("course servers are up", "Audit log", "Save a copy"),
}
USERS = {"student": "amara", "instructor": "okonkwo", "administrator": "admin"}


async def test_each_example_works_with_one_press(browser, tmp_path) -> None:
    accounts = tuple(DemoAccount(**each) for each in web_accounts(ACCOUNTS))
    async with (
        fifth_week(tutor=quoting_tutor) as classroom,
        serving(classroom.client, tmp_path, demo_accounts=accounts) as served,
        opened(browser, served.url, **PHONE) as tab,
    ):
        page = tab.page
        await expect(page.locator(".example")).to_have_count(9)
        await expect(page.get_by_role("heading", name="Try the demo")).to_be_in_viewport()
        await tab.screenshot("demo-phone")
        for role, examples in EXAMPLES.items():
            for example, result in zip(examples, RESULTS[role], strict=True):
                if example != examples[0]:
                    await tab.place("Overview").click()
                    await tab.screenshot(f"demo-overview-{role}")
                elif role != "student":
                    await tab.from_account("Switch account")
                await page.get_by_role("button", name=example).click()
                await expect(page.locator(".titles")).to_contain_text(USERS[role])
                await expect(tab.own(example)).to_have_count(1)
                await expect(page.locator("#overview")).to_be_hidden()
                shown = page.locator("main").get_by_text(result).locator("visible=true")
                await expect(shown.first).to_be_visible()
                await tab.screenshot(f"demo-{role}-{examples.index(example)}")

        async with opened(browser, served.url, **DESKTOP) as desktop:
            await expect(desktop.page.locator(".example").last).to_be_in_viewport()
            await desktop.check_screen("demo-desktop")
            await desktop.button("Dr. Chidinma Okonkwo").click()
            await expect(desktop.page.locator("#overview .example")).to_have_text(EXAMPLES["instructor"])
            await desktop.check_screen("demo-desktop-overview")
