"""The pictures of the first pages for students and instructors. They need no tutor."""

from __future__ import annotations

from collections.abc import AsyncIterator, Mapping

from playwright.async_api import expect

from tests.bot.web.browser.tabs import PHONE, chromium, opened

WORK = """\
p1 has time 1, and p2 has time 2. The message carries 2, so q1 has time 3.
p3 and q1 are concurrent: no chain of messages leads from one to the other.
The offset is 82 ms."""


async def role_pictures(url: str, passwords: Mapping[str, str]) -> AsyncIterator[tuple[str, bytes]]:
    async with chromium() as browser:
        async with opened(browser, url, **PHONE, device_scale_factor=1.5) as tab:
            await tab.sign_in("amara", passwords["amara"])
            await tab.say("I want to hand in clocks on paper", "Send your work")
            await tab.attach("clocks.txt", WORK.encode())
            await tab.send("")
            await tab.press("Hand in", "Handed in")
            yield "phone.png", await tab.page.screenshot()
        async with opened(browser, url, viewport={"width": 1080, "height": 760}) as tab:
            await tab.sign_in("okonkwo", passwords["okonkwo"])
            await tab.send('/gradenext "Clocks on paper"')
            await expect(tab.panel).to_contain_text("concurrent")
            yield "grading.png", await tab.page.screenshot()
