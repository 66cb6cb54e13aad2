"""`python -m tests.pictures.screens FOLDER [NAME…]` pictures every place of the web chat for a review of
the design: at 1366 and 390 pixels, in an empty course, in the demo, and with 200 students and long names.
It also joins the pictures into sheets, and prints what axe-core finds and which screens it cannot reach."""

import argparse
import asyncio
import os
import re
import subprocess
from fnmatch import fnmatch
from pathlib import Path
from tempfile import TemporaryDirectory

from PIL import Image, ImageDraw
from playwright.async_api import Browser, Error, expect

from bot.client import Assignment
from tests.bot.web.browser.tabs import PHONE, Tab, chromium, opened
from tests.bot.web.serving import serving
from tests.pictures import courses
from tests.pictures.screen_list import SCREENS
from tests.solo.demo_course import ACCOUNTS, signed_in

FILES = Path(__file__).parents[1] / "transcripts/files"
COURSES = {"empty": courses.empty, "demo": courses.demo, "large": courses.large}
DEVICES = {
    "laptop": {"viewport": {"width": 1366, "height": 768}},
    "phone": PHONE | {"viewport": {"width": 390, "height": 844}},
}
SHEET_GRID = {"laptop": (2, 2), "phone": (5, 2)}
"""The columns and rows of a sheet."""
CAPTION_PIXELS = 28
SETTLE_SECONDS = 0.7
STEP_SECONDS = 30
FONTS = ("Inter", "Roboto")
_FONT_CONFIG = """<fontconfig>
<alias binding="strong"><family>sans</family><prefer><family>{font}</family></prefer></alias>
<alias binding="strong"><family>system-ui</family><prefer><family>{font}</family></prefer></alias>
<include>/etc/fonts/fonts.conf</include>
</fontconfig>"""


def use_interface_font(folder: Path) -> None:
    """A Linux server's default font, DejaVu, is wider than that of any phone or laptop."""
    if not Path("/etc/fonts/fonts.conf").exists():
        return
    for font in FONTS:
        if subprocess.run(["fc-list", "--quiet", font], check=False).returncode == 0:
            (folder / "fonts.conf").write_text(_FONT_CONFIG.format(font=font), "utf-8")
            os.environ["FONTCONFIG_FILE"] = str(folder / "fonts.conf")
            return
    raise SystemExit("The pictures need the font Inter or Roboto. On Debian, install fonts-inter.")


async def take(tab: Tab, step: str) -> None:
    kind, _space, rest = step.partition(" ")
    if step.startswith("#"):
        await tab.page.goto(tab.url + step)
    elif kind == ":press":
        await (
            tab.page.locator("button, a, summary")
            .filter(has_text=re.compile(rest), visible=True)
            .last.click()
        )
    elif kind == ":add":
        await tab.add_file(rest, (FILES / rest).read_bytes())
    elif kind == ":attach":
        await tab.attach(rest, (FILES / rest).read_bytes())
    else:
        async with tab.page.expect_response("**/api/messages"):
            await tab.send(step)
    await asyncio.sleep(SETTLE_SECONDS)
    # The end of a long list says so until the user scrolls there.
    loading = tab.page.get_by_text("Loading…").and_(tab.page.locator(":not([data-part])"))
    busy = tab.page.locator(".working, .loading, [aria-busy=true]").or_(loading)
    await expect(busy.filter(visible=True)).to_have_count(0, timeout=STEP_SECONDS * 1000)
    if step.startswith("/gradenext"):
        await tab.page.locator("[data-ready]").wait_for()


class Album:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.has_problems = False

    async def picture_course(self, browser: Browser, course: str, device: str, folder: Path) -> None:
        """Each device gets a new course, because some screens change it."""
        saved: list[Path] = []
        async with COURSES[course]() as classroom, serving(classroom.client, folder) as served:
            found = await (await signed_in(classroom, "okonkwo")).get_all(Assignment, without_counts=True)
            ids = {each.title.split()[0]: each.id for each in found}
            for username, screens in self._chosen(course).items():
                scheme = "dark" if self.options.dark else "light"
                async with opened(browser, served.url, color_scheme=scheme, **DEVICES[device]) as tab:
                    if username in ACCOUNTS:
                        await tab.sign_in(username, ACCOUNTS[username].password)
                    tab.page.set_default_timeout(STEP_SECONDS * 1000)
                    for name, steps in screens.items():
                        saved.append(self.options.folder / f"{course}-{device}-{username}-{name}.png")
                        await self._picture(tab, [step.format_map(ids) for step in steps], saved[-1])
        join_into_sheets(saved, SHEET_GRID[device], self.options.folder / "sheets" / f"{course}-{device}")

    def _chosen(self, course: str) -> dict[str, dict[str, list[str]]]:
        patterns = self.options.names or ["*"]
        chosen: dict[str, dict[str, list[str]]] = {}
        for screen in SCREENS:
            if course in screen.courses and any(fnmatch(screen.name, pattern) for pattern in patterns):
                chosen.setdefault(screen.user, {})[screen.name] = screen.steps
        return chosen

    async def _picture(self, tab: Tab, steps: list[str], path: Path) -> None:
        try:
            for step in steps:
                await take(tab, step)
        except (AssertionError, Error) as failure:
            tab.problems.append(f"not reached: {str(failure).splitlines()[0]}")
        await tab.page.mouse.move(0, 0)
        await tab.page.screenshot(path=path)
        if not self.options.without_axe:
            try:
                await tab.check_screen(path.stem)
            except AssertionError as found:
                tab.problems.append(str(found))
            await tab.page.emulate_media(color_scheme="dark" if self.options.dark else "light")
        print(path.name, *tab.problems, sep="\n  ", flush=True)
        self.has_problems |= bool(tab.problems)
        tab.problems.clear()
        await _close_what_is_open(tab)


async def _close_what_is_open(tab: Tab) -> None:
    if await tab.page.locator(".side, dialog[open], [popover]:popover-open").count():
        await tab.page.keyboard.press("Escape")
    cancel = tab.replies().last.get_by_role("button", name="Cancel", exact=True, disabled=False)
    if await cancel.count():
        await take(tab, ":press ^Cancel$")


def join_into_sheets(pictures: list[Path], grid: tuple[int, int], stem: Path) -> None:
    columns, rows = grid
    stem.parent.mkdir(exist_ok=True)
    for number, first in enumerate(range(0, len(pictures), columns * rows), 1):
        paths = pictures[first : first + columns * rows]
        width, height = (side + CAPTION_PIXELS for side in Image.open(paths[0]).size)
        sheet = Image.new("RGB", (columns * width, -(-len(paths) // columns) * height), "#444")
        for index, path in enumerate(paths):
            left, top = index % columns * width, index // columns * height
            ImageDraw.Draw(sheet).text((left + 4, top + 4), path.stem, "white", font_size=18)
            sheet.paste(Image.open(path), (left, top + CAPTION_PIXELS))
        sheet.save(f"{stem}-{number:02}.png")


async def picture_all(album: Album, scratch: Path) -> None:
    async with chromium() as browser:
        for course in album.options.course or COURSES:
            for device in album.options.device or DEVICES:
                (folder := scratch / f"{course}-{device}").mkdir()
                await album.picture_course(browser, course, device, folder)


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m tests.pictures.screens", description=__doc__)
    parser.add_argument("folder", type=Path)
    parser.add_argument("names", nargs="*", help="names from screen_list.py, or patterns; by default all")
    parser.add_argument("--course", action="append", choices=COURSES, help="by default all")
    parser.add_argument("--device", action="append", choices=DEVICES, help="by default both")
    parser.add_argument("--dark", action="store_true", help="use the dark colours")
    parser.add_argument("--without-axe", action="store_true", help="skip the slow check of accessibility")
    album = Album(parser.parse_intermixed_args())
    album.options.folder.mkdir(parents=True, exist_ok=True)
    with TemporaryDirectory(prefix="screens-") as scratch:
        use_interface_font(Path(scratch))
        asyncio.run(picture_all(album, Path(scratch)))
    raise SystemExit(album.has_problems)


if __name__ == "__main__":
    main()
