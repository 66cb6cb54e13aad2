"""`python -m tests.pictures.screens FOLDER [NAME…]` saves every kind of screen of the demo course, on a phone
and a desktop, light and dark, for a review of the design. It prints what axe-core finds."""

from __future__ import annotations

import argparse
import asyncio
import re
from collections.abc import Sequence
from pathlib import Path
from tempfile import TemporaryDirectory

from playwright.async_api import expect

from tests.bot.web.browser import tabs
from tests.bot.web.browser.tabs import DESKTOP, PHONE, Tab, chromium, opened
from tests.bot.web.serving import serving
from tests.solo.demo_course import ACCOUNTS, fifth_week
from tests.transcripts.quoting_tutor import quoting_tutor

FILES = Path(__file__).parents[1] / "transcripts/files"
DEVICES = {"phone": PHONE | {"viewport": {"width": 390, "height": 844}}, "desktop": DESKTOP}
SETTLE_SECONDS = 0.7

SCREENS = {
    "amara": {
        "overview": [],
        "assignments": ["/assignments"],
        "assignment": ["/assignments Clocks on paper"],
        "hand-in": [":press Hand in", ":file essay.md"],
        "receipt": [":press Hand in"],
        "grades": ["/grades"],
        "feedback": ['/grades "Lost replies"'],
        "materials": ["/materials"],
        "material": ["/materials M5"],
        "tutor": ["How does a leader win an election?"],
        "announcements": ["/announcements"],
        "quiz": ['/quiz "Replication quiz"'],
        "settings": ["/settings"],
        "help": ["/help"],
    },
    "okonkwo": {
        "overview": [],
        "pending": ["/pending"],
        "grading": ['/gradenext "Choosing a timeout"'],
        "release": ['/release "Choosing a timeout"'],
        "inbox": [":press Cancel", "/inbox"],
        "regrades": ["/regrades"],
        "regrade": ["/gradenext request=R1"],
        "gradebook": ["/gradebook"],
        "submissions": ['/submissions "Choosing a timeout"'],
        "submission": ["/submissions S1"],
        "statistics": ['/stats "Lost replies"'],
        "progress": ["/progress"],
        "form": ["new homework Essay due friday"],
        "change": [":press Cancel", "/changeassignment A1"],
        "folder": [":press Cancel", "/sync", ":file birds.zip"],
    },
    "admin": {"overview": [], "people": ["/users"], "status": ["/status"]},
}
"""By user, the steps to each screen. They go on from the screen before."""


async def take(tab: Tab, step: str) -> None:
    if await tab.panel.count():
        await tab.page.keyboard.press("Escape")
    if await tab.page.locator(".desk").count():
        await tab.button("Back to the chat").click()
    kind, _space, rest = step.partition(" ")
    if kind == ":file" and await tab.page.locator(".work-sheet").count():
        await tab.add_file(rest, (FILES / rest).read_bytes())
    elif kind == ":file" and await tab.task.count():
        async with tab.page.expect_response("**/api/messages"):
            await tab.task.locator("input[type=file]").set_input_files(FILES / rest)
    else:
        if kind == ":file":
            await tab.attach(rest, (FILES / rest).read_bytes())
        async with tab.page.expect_response(re.compile("/api/(messages|actions/(work_sheet|hand_in))$")):
            await (
                tab.button(rest).click() if kind == ":press" else tab.send("" if kind == ":file" else step)
            )
    await asyncio.sleep(SETTLE_SECONDS)
    if step.startswith("/gradenext"):
        await tab.page.locator("[data-ready]").wait_for()


async def save_screens(device: str, names: Sequence[str], folder: Path) -> None:
    async with (
        fifth_week(tutor=quoting_tutor) as classroom,
        serving(classroom.client, folder) as served,
        chromium() as browser,
    ):
        for username, screens in SCREENS.items():
            async with opened(browser, served.url, **DEVICES[device]) as tab:
                await tab.sign_in(username, ACCOUNTS[username].password)
                for name, steps in screens.items():
                    for step in steps:
                        await take(tab, step)
                    if not names or name in names:
                        await expect(tab.page.locator(".working")).to_have_count(0)
                        await expect(tab.page.locator(".loading, #place[aria-busy=true]")).to_have_count(0)
                        try:
                            await tab.check_screen(f"{device}-{username}-{name}")
                        except AssertionError as found:
                            print(found)


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m tests.pictures.screens", description=__doc__)
    parser.add_argument("folder")
    parser.add_argument("names", nargs="*", help="by default, all screens")
    arguments = parser.parse_args()
    tabs.SCREENSHOTS = arguments.folder
    for device in DEVICES:
        with TemporaryDirectory(prefix="screens-") as folder:
            asyncio.run(save_screens(device, arguments.names, Path(folder)))


if __name__ == "__main__":
    main()
