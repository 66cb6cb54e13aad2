"""How long the gradebook's grid takes in a small and a large class: `python -m bench.gradebook`.

One instructor uses Chromium, the web chat and one node. Each class has a course total. Opening is measured
in a newly loaded page, from the press in the bar until the frame in which every drawn cell has its score.
An edit lasts from Enter until the new total is drawn, and a sort until the rows have their new order.
"""

import argparse
import asyncio
import tempfile
from collections import defaultdict
from collections.abc import AsyncIterator, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path
from statistics import median
from uuid import uuid4

from playwright.async_api import Browser, Page, Request, async_playwright

from bench.browser import BROWSER, MISSING, launch_options
from bench.cluster import connect
from bench.large_class import ASSIGNMENTS_MIN, PASSWORD, Size, write_class
from bench.lecture.report import target
from bench.prepared_state import install_state
from bot.client import Assignment, GradeGroup, weights_change
from lms_cluster.dev_cluster.cluster import LocalCluster

SMALL = Size(50, ASSIGNMENTS_MIN, 0)
RATIO_MAX = 2
WAIT_SECONDS_MAX = 60
TIME_UNTIL_DRAWN = """(type) => { window.waited = new Promise((resolve) => {
    const shown = () => document.querySelector(".grid-body [aria-colindex='2']")?.textContent
        + document.querySelector(".score-grid [aria-sort]")?.title;
    const before = shown();
    addEventListener(type, async ({ timeStamp }) => {
        const isDrawn = () => document.querySelector(
            ".score-grid[aria-busy=false]:not(:has([aria-label^=Load]))");
        while (!isDrawn() || shown() === before) await new Promise(requestAnimationFrame);
        await new Promise(requestAnimationFrame);
        resolve(performance.now() - timeStamp);
    }, { once: true, capture: true });
}) }"""


@asynccontextmanager
async def instructors_page(browser: Browser, size: Size, kept: Path) -> AsyncIterator[Page]:
    snapshot = kept / f"{size.students}-{size.assignments}" / "class.db"
    if not snapshot.exists():
        snapshot.parent.mkdir(parents=True)
        write_class(snapshot, size)
    with tempfile.TemporaryDirectory() as folder:
        cluster = LocalCluster.create(Path(folder), 1)
        install_state(cluster.config, snapshot)
        try:
            cluster.start(with_tutor=False)
            client = connect(cluster)
            teacher = client.as_user((await client.login("grace", PASSWORD)).token)
            every = tuple(each.id for each in await teacher.get_all(Assignment, without_counts=True))
            await teacher.set_grade_weights(
                uuid4().hex, weights_change([GradeGroup(name="All", weight=100, assignment_ids=every)])
            )
            await client.close()
            page = await browser.new_page(viewport={"width": 1440, "height": 900}, locale="en-GB")
            page.set_default_timeout(1000 * WAIT_SECONDS_MAX)
            await page.goto((await asyncio.to_thread(cluster.start_web)).url)
            for field, text in (("#input", "/login grace"), ("#input[type=password]", PASSWORD)):
                await page.locator(field).fill(text)
                await page.locator(".send").click()
            await page.locator(".titles", has_text="Signed in as").wait_for(state="attached")
            yield page
        finally:
            cluster.stop()


async def one_round(page: Page, points: str) -> dict[str, float]:
    async def timed(selector: str = "") -> float:
        await page.evaluate(TIME_UNTIL_DRAWN, "click" if selector else "keydown")
        await (page.locator(selector).click() if selector else page.keyboard.press("Enter"))
        async with asyncio.timeout(WAIT_SECONDS_MAX):
            return float(await page.evaluate("window.waited"))

    def note_rows(request: Request) -> None:
        if request.url.endswith("/gradebook_rows") and request.post_data_json:
            figures["rows read after it"] += len(request.post_data_json["data"]["students"])

    await page.goto(page.url.partition("#")[0])
    figures = {"open, ms": await timed(".bar a[href='#gradebook']"), "edit, ms": 0, "rows read after it": 0}
    await page.keyboard.type(points, delay=250)
    page.on("request", note_rows)
    figures["edit, ms"] = await timed()
    page.remove_listener("request", note_rows)
    figures["sort by total, ms"] = await timed(".grid-head [title=Total]")
    await page.locator(".bar a[href='#chat']").click()
    return figures


async def compare(sizes: Sequence[Size], rounds: int, kept: Path) -> None:
    figures = defaultdict[str, list[list[float]]](lambda: [[] for _ in sizes])
    options = launch_options(Path())
    del options["user_data_dir"]
    async with async_playwright() as playwright, AsyncExitStack() as stack:
        browser = await stack.enter_async_context(await playwright.chromium.launch(**options))
        pages = [await stack.enter_async_context(instructors_page(browser, each, kept)) for each in sizes]
        for number in range(rounds):
            for place, page in enumerate(pages):
                for name, figure in (await one_round(page, f"{number % 9}.5")).items():
                    figures[name][place].append(figure)
    print(f"{f'median of {rounds}':20}", *(f"{each.students:6} x {each.assignments}" for each in sizes))
    for name, by_size in figures.items():
        print(f"{name:20}", *(f"{median(each):11.0f}" for each in by_size))
    small, large = map(median, figures["open, ms"])
    print(target("ratio of the times to open", large / small, RATIO_MAX))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--students", type=int, default=500)
    parser.add_argument("--assignments", type=int, default=40)
    parser.add_argument("--rounds", type=int, default=7)
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="keeps the classes for the next run")
    given = parser.parse_args()
    if not BROWSER:
        raise SystemExit(MISSING)
    with tempfile.TemporaryDirectory() as folder:
        large = Size(given.students, max(ASSIGNMENTS_MIN, given.assignments), 0)
        asyncio.run(compare([SMALL, large], given.rounds, given.keep or Path(folder)))


if __name__ == "__main__":
    main()
