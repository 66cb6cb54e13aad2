"""How long a grader waits for the next piece: `python -m bench.desk [--scans 200] [--against CHECKOUT]`.

Four graders work at the desk in Chromium, on three nodes and the web chat. Each scrolls through a scan of
five pages, gives two known deductions and saves, with three keys in a row. The time is from the last key
until the first page of the next scan is drawn. A second round, on a new cluster, loads nothing ahead.

With --against, the second round is that of a CHECKOUT of 0.6.0 or later, installed in its `.venv`. It runs
this file with its own nodes and page, so the imports below must exist there too.
"""

import argparse
import asyncio
import json
import os
import subprocess
import tempfile
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta
from io import BytesIO
from pathlib import Path
from random import Random
from uuid import uuid4

from PIL import Image, ImageDraw
from playwright.async_api import Browser, Page, async_playwright

from bench.browser import BROWSER, MISSING, launch_options
from bench.cluster import connect, percentile, running_cluster
from bench.lecture.report import target
from bot.client import AssignmentRules, Comment, Deduction, LmsClient, RosterRow
from bot.client.grading_queue import PieceKey
from bot.client.types import to_message
from demo.classroom import first_account, load_accounts
from protos import lms_pb2

PAGES = 5
DOTS_PER_INCH = 200
PAGE_PIXELS = (1654, 2339)
POINTS = 20
DEDUCTIONS = {"The base case is missing.": 2, "Say why the loop ends.": 1}
EARNED = POINTS - sum(DEDUCTIONS.values())
KEY_GAP_MS = 150
VISIBLE_MS_MAX = 300
WAIT_MS_MAX = 120_000

TIME_NEXT_PIECE = """() => { window.waited = new Promise((resolve) => {
    const saved = document.querySelector(".work").dataset.item;
    const firstPage = `[data-ready] .work:not([data-item=${saved}]) .leaf[data-at="1"] img`;
    addEventListener("keydown", async function onKey({ key, timeStamp }) {
        if (key !== "Enter") return;
        removeEventListener("keydown", onKey);
        let drawn, waited;
        while (!drawn?.isConnected) {
            while (!(drawn = document.querySelector(firstPage))?.complete) {
                if (document.querySelector(".desk-end, .desk-problem")) return resolve(null);
                await new Promise(requestAnimationFrame);
            }
            await new Promise(requestAnimationFrame);
            waited = performance.now() - timeStamp;
            while (document.querySelector("[data-saving]")) await new Promise(requestAnimationFrame);
        }
        document.querySelector("dialog[open]")?.close();
        resolve(waited);
    });
}) }"""
"""The frame that has the picture is drawn when the one after it begins. A scan counts only if it is still
there when the save is confirmed, since a colleague can have taken it."""
HIDE_NEXT_PIECE = """{
    const parse = JSON.parse;
    JSON.parse = (text) => parse(text.replace(/"nextSubmission": ?"\\w+"/g, '"nextSubmission":""'));
}"""


def scan(random: Random) -> bytes:
    """Returns a PDF of grey JPEG pages, with the grain of paper and lines of scribbled words."""
    pages = [_page(random) for _ in range(PAGES)]
    content = BytesIO()
    pages[0].save(content, "PDF", save_all=True, append_images=pages[1:], resolution=DOTS_PER_INCH)
    return content.getvalue()


def _page(random: Random) -> Image.Image:
    width, height = PAGE_PIXELS
    grain = Image.frombytes("L", PAGE_PIXELS, random.randbytes(width * height))
    page = grain.point(lambda value: 236 + value // 26)
    pen = ImageDraw.Draw(page)
    for y in range(180, height - random.randint(150, 700), 72):
        x, end = 140, width - random.randint(250, 700)
        while x < end:
            length = random.randint(40, 200)
            strokes = [
                (x + at + random.randint(-6, 6), y + random.gauss(0, 10)) for at in range(0, length, 6)
            ]
            pen.line(strokes, random.randint(20, 80), 3)
            x += length + 30
    return page


async def post(client: LmsClient, request: lms_pb2.PostRequest) -> lms_pb2.PostResponse:
    """Sends the contract's own message, because the client of an earlier release has no `post`."""
    request.request_id = request.request_id or uuid4().hex
    return await client._post(request)


async def points_given(teacher: LmsClient, task: str) -> list[int]:
    wanted = lms_pb2.GetRequest(kind=lms_pb2.KIND_GRADE, filter=lms_pb2.Filter(assignment_id=task))
    return [item.grade.points for item in await teacher._items(wanted)]


async def sign_in_codes(administrator: LmsClient, role: str, count: int) -> list[str]:
    """Adds users with this role, and returns the codes of their links."""
    names = [f"{role}{number}" for number in range(count)]
    people = [RosterRow(username=name, display_name=name.title(), role=role) for name in names]
    roster = lms_pb2.NewRoster(rows=[to_message(lms_pb2.RosterRow, each) for each in people])
    await post(administrator, lms_pb2.PostRequest(roster=roster))
    links = await post(administrator, lms_pb2.PostRequest(link_codes=lms_pb2.NewLinkCodes(usernames=names)))
    return [link.code for link in links.link_codes]


async def prepare(client: LmsClient, teacher: LmsClient, codes: Sequence[str], scans: Sequence[bytes]) -> str:
    """Returns the id of an assignment with the scans. One more student's grade has the two deductions."""
    due = datetime.now(UTC) + timedelta(days=7)
    task = (
        await teacher.add_assignment(uuid4().hex, "Induction", "Prove it.", POINTS, due, AssignmentRules())
    ).item.id
    student = client.as_user((await client.login_by_link(codes[0])).token)
    await student.submit(uuid4().hex, task, "It is obvious.", ())
    first = PieceKey((await teacher.claim_next(uuid4().hex, task)).submission_id)
    for text, points in DEDUCTIONS.items():
        comment = Comment(text=text, deductions=(Deduction(amount=100 * points),))
        await teacher.put_mark(uuid4().hex, first, "", comment)
    await teacher.grade_piece(uuid4().hex, first, 100 * EARNED)
    for code, content in zip(codes[1:], scans, strict=True):
        student = client.as_user((await client.login_by_link(code)).token)
        await student.submit(
            uuid4().hex, task, "", (await student.upload("scan.pdf", "application/pdf", content),)
        )
    return task


async def open_desk(browser: Browser, link: str, task: str, *, loads_ahead: bool) -> Page:
    page = await browser.new_page(viewport={"width": 1440, "height": 900}, locale="en-GB")
    page.set_default_timeout(WAIT_MS_MAX)
    if not loads_ahead:
        await page.add_init_script(HIDE_NEXT_PIECE)
    await page.goto(link)
    await page.locator(".link-card .primary").click()
    await page.locator(".titles", has_text="Signed in as").wait_for(state="attached")
    await page.locator("#input").fill(f"/gradenext {task}")
    await page.locator(".send").click()
    await page.locator("[data-ready]").wait_for()
    return page


async def grade(page: Page, seconds: float, random: Random) -> list[float]:
    """Grades until nothing is left, and returns the waits in milliseconds."""
    waits: list[float] = []
    while True:
        on_each_page = seconds * random.uniform(0.5, 1.5) / PAGES
        for _ in range(PAGES - 1):
            await asyncio.sleep(on_each_page)
            await page.keyboard.press("ArrowRight")
        await asyncio.sleep(on_each_page)
        await page.evaluate(TIME_NEXT_PIECE)
        await page.keyboard.type("12\n", delay=KEY_GAP_MS)
        async with asyncio.timeout(WAIT_MS_MAX / 1000):
            waited = await page.evaluate("window.waited")
        if waited is None:
            return waits
        waits.append(waited)


async def one_round(
    scans: Sequence[bytes], graders: int, seconds: float, *, loads_ahead: bool
) -> list[float]:
    async with running_cluster() as (cluster, token), async_playwright() as playwright:
        client, account = connect(cluster), first_account(load_accounts(cluster.folder), "administrator")
        administrator = client.as_user((await client.login(account.username, account.password)).token)
        teacher = client.as_user(token)
        task = await prepare(
            client, teacher, await sign_in_codes(administrator, "student", 1 + len(scans)), scans
        )
        url = (await asyncio.to_thread(cluster.start_web)).url
        options = launch_options(Path())
        del options["user_data_dir"]
        async with await playwright.chromium.launch(**options) as browser:
            pages = [
                await open_desk(browser, f"{url}#start={code}", task, loads_ahead=loads_ahead)
                for code in await sign_in_codes(administrator, "instructor", graders)
            ]
            waits = await asyncio.gather(*(grade(page, seconds, Random(at)) for at, page in enumerate(pages)))
        right = (await points_given(teacher, task)).count(EARNED) - 1
        await client.close()
    if right != len(scans):
        raise SystemExit(f"Only {right} of {len(scans)} scans have the right grade.")
    return [each for of_grader in waits for each in of_grader]


def round_in(checkout: Path, folder: Path, graders: int, seconds: float) -> list[float]:
    options = f"--scans-in={folder}", f"--graders={graders}", f"--seconds={seconds}"
    printed = subprocess.check_output(
        [checkout / ".venv/bin/python", "-P", __file__, *options],
        cwd=checkout,
        env=os.environ | {"PYTHONPATH": str(checkout)},
    )
    return list(json.loads(printed.splitlines()[-1]))


def compare(scans: Sequence[bytes], checkout: Path, turns: int, graders: int, seconds: float) -> None:
    own, other = list[float](), list[float]()
    with tempfile.TemporaryDirectory() as folder:
        for number, content in enumerate(scans):
            Path(folder, f"{number:05}.pdf").write_bytes(content)
        for _ in range(turns):
            own += asyncio.run(one_round(scans, graders, seconds, loads_ahead=True))
            other += round_in(checkout.resolve(), Path(folder), graders, seconds)
    report("this checkout", own)
    report(str(checkout), other)
    median, most = (percentile(own, each) / percentile(other, each) for each in (50, 95))
    print(f"ratio: median {median:.2f}, 95 % {most:.2f}")


def report(name: str, waits: Sequence[float]) -> None:
    print(
        f"{name}: {len(waits)} waits, median {percentile(waits, 50):.0f} ms, "
        f"95 % {percentile(waits, 95):.0f} ms, at most {max(waits):.0f} ms",
        flush=True,
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--scans", type=int, default=200)
    parser.add_argument("--graders", type=int, default=4)
    parser.add_argument("--seconds", type=float, default=6, help="the mean time on each piece")
    parser.add_argument("--against", type=Path, metavar="CHECKOUT")
    parser.add_argument("--turns", type=int, default=2, help="with --against: the rounds of each, in turn")
    parser.add_argument("--scans-in", type=Path, help=argparse.SUPPRESS)
    given = parser.parse_args()
    if not BROWSER:
        raise SystemExit(MISSING)
    if given.scans_in:
        scans = [each.read_bytes() for each in sorted(given.scans_in.iterdir())]
        print(json.dumps(asyncio.run(one_round(scans, given.graders, given.seconds, loads_ahead=True))))
        return
    if given.scans <= given.graders:
        parser.error("There must be more scans than graders.")
    scans = [scan(Random(number)) for number in range(given.scans)]
    print(
        f"{len(scans)} scans of {PAGES} pages at {DOTS_PER_INCH} dpi, "
        f"{sum(map(len, scans)) / len(scans) / 1e6:.1f} MB each; {given.graders} graders, "
        f"{given.seconds / 2:g} to {given.seconds * 1.5:g} s on a piece, {KEY_GAP_MS} ms between keys"
    )
    if given.against:
        compare(scans, given.against, given.turns, given.graders, given.seconds)
        return
    for name, loads_ahead in (("loaded ahead", True), ("not loaded ahead", False)):
        waits = asyncio.run(one_round(scans, given.graders, given.seconds, loads_ahead=loads_ahead))
        report(name, waits)
        if loads_ahead:
            print(target("95 % in ms", percentile(waits, 95), VISIBLE_MS_MAX))


if __name__ == "__main__":
    main()
