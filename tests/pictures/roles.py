"""The pictures of the README and of the guides for students and instructors. They need no cluster."""

import asyncio
from collections.abc import AsyncIterator, Sequence
from functools import partial
from io import BytesIO
from pathlib import Path

from PIL import Image, ImageOps
from playwright.async_api import Locator, expect

from tests.bot.web.browser.tabs import Tab, chromium, opened
from tests.bot.web.serving import serving
from tests.pictures.screens import DEVICES, FILES, SETTLE_SECONDS
from tests.solo.classroom import seated
from tests.solo.demo_course import ACCOUNTS, fifth_week

WORK = """\
p1 has time 1, and p2 has time 2. The message carries 2, so q1 has time 3.
p3 and q1 are concurrent: no chain of messages leads from one to the other.
The offset is 82 ms."""
SHEET = "# Sheet 3\n\n1. How many of five nodes make a quorum?\n\n## Solutions\n\n1. Three nodes do.\n"
GAP_PIXELS = 24
GAP_COLOUR = "#c5ccd6"
MARGIN_PIXELS = 18
PHONE = DEVICES["phone"] | {"device_scale_factor": 1.5}
COLUMN = {"viewport": {"width": 440, "height": 1400}, "device_scale_factor": 1.5}
"""A window that is high enough to show a whole form or card."""

Pictures = AsyncIterator[tuple[str, bytes]]


async def role_pictures(folder: Path) -> Pictures:
    """Yields each picture with its file name. A scene finds the course as the earlier ones have left it."""
    async with fifth_week() as classroom, serving(classroom.client, folder) as served, chromium() as browser:
        for_readme: list[bytes] = []
        for username, device, scene in [
            ("amara", PHONE, partial(_studying, for_readme)),
            ("okonkwo", PHONE, partial(_overview, for_readme)),
            ("okonkwo", {"viewport": {"width": 1240, "height": 860}}, _desk),
            ("okonkwo", {"viewport": {"width": 1180, "height": 640}}, _gradebook),
            ("okonkwo", COLUMN, _teaching),
            ("dmitri", PHONE, _marked_work),
        ]:
            async with opened(browser, served.url, **device) as tab:
                await tab.sign_in(username, ACCOUNTS[username].password)
                async for picture in scene(tab):
                    yield picture
    (folder / "empty").mkdir()
    async with (
        seated() as classroom,
        serving(classroom.client, folder / "empty") as served,
        chromium() as browser,
        opened(browser, served.url, **COLUMN) as tab,
    ):
        yield "sync.png", await _first_sync(tab)


async def _studying(for_readme: list[bytes], tab: Tab) -> Pictures:
    await expect(tab.overview).to_contain_text("Replication quiz")
    for_readme.append(await _settled(tab))
    await tab.say('/quiz "Replication quiz"', "Question 1")
    await tab.page.get_by_label("The tail").check()
    await expect(tab.page.locator("fieldset").first).to_contain_text("Saved")
    for_readme.append(await _settled(tab))
    yield "quiz.png", for_readme[-1]
    await tab.say("I want to hand in clocks on paper", "Send your work")
    await tab.attach("clocks.txt", WORK.encode())
    card = await _settled(tab, await tab.say("", "Hand in Clocks on paper"))
    receipt = await _settled(tab, await tab.press("Hand in", "Handed in"))
    yield "hand-in.png", _side_by_side([card, receipt])
    await tab.visit('/grades "Retry lab"', "18 / 20")
    for_readme.append(await _settled(tab))


async def _overview(for_readme: list[bytes], tab: Tab) -> Pictures:
    await expect(tab.overview).to_contain_text("to grade")
    yield "overview.png", _side_by_side([*for_readme, await _settled(tab)])


async def _desk(tab: Tab) -> Pictures:
    await tab.send('/gradenext "Choosing a timeout"')
    await tab.page.locator("[data-ready] .leaf").first.click(position={"x": 430, "y": 345})
    await tab.page.locator(".desk-known button").first.click()
    await expect(tab.page.locator(".desk-place")).to_be_visible()
    yield "grading.png", await _settled(tab)


async def _gradebook(tab: Tab) -> Pictures:
    await tab.page.goto(f"{tab.url}#gradebook")
    await expect(tab.view).to_contain_text("Amara Diallo")
    yield "gradebook.png", await _settled(tab, tab.view)


async def _teaching(tab: Tab) -> Pictures:
    yield "invitation.png", await _settled(tab, await tab.press("Invite the class", "Invitation to"))
    threads = await tab.visit("/inbox", "Unanswered")
    yield "inbox.png", await _settled(tab, threads.locator(".place-content"))

    form = await tab.say("new homework Elections due in 14 days", "Due date")
    await form.get_by_label("Points").fill("20")
    await form.get_by_label("Instructions").fill("Why can a term not have two leaders?")
    yield "assignment.png", await _settled(tab, form)
    await tab.press("Cancel", "Cancelled")

    await tab.attach("sheet3.md", SHEET.encode())
    await tab.say('/upload "Sheet 3" notify=no', "Solutions")
    yield "solutions.png", await _settled(tab, tab.replies().last)
    await tab.press("Keep it private", "Cancelled")

    yield "release.png", await _settled(tab, await tab.say('/release "Choosing a timeout"', "Release 3"))
    await tab.press("Release", "Released")


async def _marked_work(tab: Tab) -> Pictures:
    await tab.visit('/grades "Choosing a timeout"', "Graded by")
    await tab.button("Open the work with comments").click()
    await expect(tab.panel.locator(".leaf").first).to_be_visible()
    yield "marked-work.png", await _settled(tab)


async def _first_sync(tab: Tab) -> bytes:
    await tab.sign_in("grace")
    await tab.attach("birds.zip", (FILES / "birds.zip").read_bytes())
    return await _settled(tab, await tab.say("/sync", "Make 5 changes?"))


async def _settled(tab: Tab, part: Locator | None = None) -> bytes:
    await tab.page.evaluate("document.activeElement.blur()")
    await tab.page.mouse.move(0, 0)
    await asyncio.sleep(2 * SETTLE_SECONDS)
    if part is None:
        return await tab.page.screenshot()
    # A reply has no margin of its own.
    picture = Image.open(BytesIO(await part.screenshot())).convert("RGB")
    return _png(ImageOps.expand(picture, MARGIN_PIXELS, "white"))


def _side_by_side(screenshots: Sequence[bytes]) -> bytes:
    pictures = [Image.open(BytesIO(each)) for each in screenshots]
    step, height = max(each.width for each in pictures) + GAP_PIXELS, max(each.height for each in pictures)
    row = Image.new("RGB", (step * len(pictures) + GAP_PIXELS, height + 2 * GAP_PIXELS), GAP_COLOUR)
    for number, picture in enumerate(pictures):
        row.paste(picture, (GAP_PIXELS + step * number, GAP_PIXELS))
    return _png(row)


def _png(picture: Image.Image) -> bytes:
    picture.save(content := BytesIO(), "PNG")
    return content.getvalue()
