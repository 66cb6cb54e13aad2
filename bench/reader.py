"""The reader on a phone: `python -m bench.reader [--deck PDF --against CHECKOUT] [--book 1000]`.

--deck measures how long the first slide takes on a slow link, with an empty browser cache: after a tap in the
list of materials, when the server has not drawn it before, and then from a link that loads the whole page.
This checkout takes turns with CHECKOUT, of 0.7.0 or later and installed in its `.venv`. That runs this file
for its nodes and its page, so the imports below must exist there too.

--book scrolls through a generated book, stops at every tenth page, and prints the memory of the tab's process
(Linux only).
"""

import argparse
import asyncio
import json
import os
import signal
import sys
import tempfile
import time
from collections import defaultdict
from collections.abc import AsyncIterator, Sequence
from contextlib import AsyncExitStack, asynccontextmanager, suppress
from functools import partial
from pathlib import Path
from random import Random
from statistics import median
from string import ascii_lowercase
from typing import Any
from urllib.parse import urljoin
from uuid import uuid4

from aiohttp import ClientSession, ClientWebSocketResponse
from playwright.async_api import Browser, Cookie, Page, ViewportSize, async_playwright
from reportlab.pdfgen.canvas import Canvas

from bench.browser import BROWSER, MISSING, launch_options
from bench.cluster import connect, running_cluster
from bench.desk import sign_in_codes
from bot.client import LmsClient, LmsError, NewMaterial
from bot.client.types import to_message
from demo.classroom import first_account, load_accounts
from protos import lms_pb2

HERE = Path(__file__).parents[1]
SLOW_LINK = {"offline": False, "latency": 150, "downloadThroughput": 200_000, "uploadThroughput": 93_750}
"""1.6 Mbit/s down, and 750 kbit/s up."""
SCREEN: ViewportSize = {"width": 390, "height": 844}
CHOOSING_SECONDS = 2
WAIT_SECONDS_MAX = 600
RETRIES = 5
PAGES_PER_STOP = 10

TIME_FIRST_PAGE = """window.waited = new Promise((resolve) => {
    let began = 0;
    addEventListener("click", ({ timeStamp }) => { began = timeStamp; }, true);
    document.addEventListener("load", async ({ target }) => {
        if (!target.alt?.startsWith("Page 1 of")) return;
        await target.decode();
        await new Promise(requestAnimationFrame);
        resolve(performance.now() - began);
    }, true);
})"""
READ_PAGE = """async (number) => {
    let leaf;
    do {
        leaf = document.querySelector(`.leaf[data-at="${number}"]`);
        leaf?.scrollIntoView();
        await new Promise((resolve) => setTimeout(resolve, 200));
    } while (!leaf?.querySelector("img")?.complete);
    return document.querySelectorAll(".leaf img").length;
}"""


async def publish(teacher: LmsClient, material: NewMaterial) -> None:
    """On a busy machine, reading the file can take longer than the client waits. The client of an earlier
    release has no `post`."""
    request = lms_pb2.PostRequest(request_id=uuid4().hex, material=to_message(lms_pb2.NewMaterial, material))
    for _ in range(RETRIES):
        with suppress(LmsError):
            await teacher._post(request)
            return
    await teacher._post(request)


async def serve(content: bytes, copies: int) -> None:
    """Publishes the copies, prints a student's link, and runs until its input ends."""
    async with running_cluster(1) as (cluster, token):
        client, account = connect(cluster), first_account(load_accounts(cluster.folder), "administrator")
        administrator = client.as_user((await client.login(account.username, account.password)).token)
        teacher = client.as_user(token)
        for number in range(1, copies + 1):
            file = await teacher.upload(f"{number}.pdf", "application/pdf", content + b"\n" * number)
            await publish(teacher, NewMaterial(title=f"Copy {number}", file=file))
        (code,) = await sign_in_codes(administrator, "student", 1)
        await client.close()
        url = (await asyncio.to_thread(cluster.start_web)).url
        print(json.dumps({"url": url, "code": code}), flush=True)
        await asyncio.to_thread(sys.stdin.read)


@asynccontextmanager
async def phone(browser: Browser, checkout: Path, file: Path, copies: int) -> AsyncIterator[tuple[Page, str]]:
    """A student's tab in a new classroom of the checkout, and its address."""
    command = str(checkout / ".venv/bin/python"), "-P", __file__, f"--serve={file}", f"--turns={copies}"
    pipe, environment = asyncio.subprocess.PIPE, os.environ | {"PYTHONPATH": str(checkout)}
    server = await asyncio.create_subprocess_exec(
        *command, cwd=checkout, env=environment, stdin=pipe, stdout=pipe
    )
    assert server.stdin is not None
    assert server.stdout is not None
    try:
        async with asyncio.timeout(WAIT_SECONDS_MAX):
            await server.stdout.readuntil(b'{"url"')
            link = json.loads(b'{"url"' + await server.stdout.readline())
        async with await browser.new_context(
            viewport=SCREEN,
            device_scale_factor=3,
            is_mobile=True,
            has_touch=True,
            locale="en-GB",
        ) as context:
            page = await context.new_page()
            page.set_default_timeout(1000 * WAIT_SECONDS_MAX)
            await page.add_init_script(TIME_FIRST_PAGE)
            await page.goto(f"{link['url']}#start={link['code']}")
            await page.locator(".link-card .primary").click()
            await page.locator(".titles", has_text="Signed in as").wait_for(state="attached")
            yield page, link["url"]
    finally:
        server.stdin.close()
        await server.wait()


async def start_worker(page: Page, url: str, item: str, number: int) -> None:
    """Has the server draw a page, so that loading its libraries is not measured."""
    post = partial(page.request.post, headers={"Origin": url.rstrip("/")}, timeout=1000 * WAIT_SECONDS_MAX)
    (part,) = (await (await post(urljoin(url, "api/view/item"), data={"item": item})).json())["parts"]
    await post(
        urljoin(url, "api/view/content"), data={"item": item, "sha256": part["sha256"], "page": number}
    )


async def first_page_seconds(page: Page, address: str, tapped: str = "") -> float:
    await page.goto("about:blank")
    devtools = await page.context.new_cdp_session(page)
    await devtools.send("Network.enable")
    await devtools.send("Network.clearBrowserCache")
    await devtools.send("Network.emulateNetworkConditions", SLOW_LINK)
    await page.goto(address)
    if tapped:
        row = page.locator("#place").get_by_text(tapped, exact=True)
        await row.wait_for()
        await asyncio.sleep(CHOOSING_SECONDS)
        await row.tap()
    waited = await asyncio.wait_for(page.evaluate("window.waited"), WAIT_SECONDS_MAX)
    await devtools.detach()
    await page.goto("about:blank")
    return float(waited) / 1000


async def compare(browser: Browser, deck: Path, checkouts: list[Path], turns: int) -> None:
    waits: dict[tuple[str, Path], list[float]] = defaultdict(list)
    async with AsyncExitStack() as stack:
        tabs = {
            each: await stack.enter_async_context(phone(browser, each, deck, turns + 1)) for each in checkouts
        }
        for number in range(1, turns + 1):
            for checkout, (page, url) in tabs.items():
                await start_worker(page, url, f"M{turns + 1}", 1 + number)
                waits["tap", checkout].append(
                    await first_page_seconds(page, f"{url}#materials", f"Copy {number}")
                )
                waits["link", checkout].append(await first_page_seconds(page, f"{url}#materials/M{number}"))
    for (way, checkout), seconds in sorted(waits.items()):
        print(
            f"{way}, {checkout}: median {median(seconds):.2f} s, {min(seconds):.2f} to {max(seconds):.2f}",
            flush=True,
        )


def write_book(path: Path, pages: int) -> None:
    random, book = Random(0), Canvas(str(path))
    words = ["".join(random.choices(ascii_lowercase, k=random.randint(2, 8))) for _ in range(3000)]
    for number in range(1, pages + 1):
        for line in range(20):
            book.drawString(60, 780 - 35 * line, " ".join(random.choices(words, k=12)))
        if number == pages:
            book.drawString(60, 60, "The very end.")
        book.showPage()
    book.save()


class BareTab:
    """A tab that is driven without Playwright, for which Chromium would keep a copy of every response."""

    def __init__(self, socket: ClientWebSocketResponse) -> None:
        self._socket = socket
        self._session: dict[str, str] = {}

    async def open(self, address: str, cookies: Sequence[Cookie]) -> None:
        await self.send("Storage.setCookies", cookies=cookies)
        target = await self.send("Target.createTarget", url="about:blank")
        self._session = await self.send("Target.attachToTarget", **target, flatten=True)
        await self.send("Emulation.setDeviceMetricsOverride", **SCREEN, deviceScaleFactor=3, mobile=True)
        await self.send("Page.navigate", url=address)

    async def send(self, method: str, **parameters: object) -> Any:
        session = {} if method.startswith("SystemInfo.") else self._session
        await self._socket.send_json({"id": 1, "method": method, "params": parameters, **session})
        while True:
            message = await self._socket.receive_json(timeout=WAIT_SECONDS_MAX)
            if "id" in message:
                return message["result"]

    async def read_page(self, number: int) -> int:
        """Returns how many pages have their picture then."""
        outcome = await self.send(
            "Runtime.evaluate", expression=f"({READ_PAGE})({number})", awaitPromise=True
        )
        return int(outcome["result"]["value"])

    async def memory(self) -> str:
        await self.send("HeapProfiler.collectGarbage")
        usage = await self.send("Runtime.getHeapUsage")
        heap = (usage["usedSize"] + usage.get("backingStorageSize", 0)) / 1e6
        processes = (await self.send("SystemInfo.getProcessInfo"))["processInfo"]
        renderers = [process["id"] for process in processes if process["type"] == "renderer"]
        own, shared = (
            max(resident_megabytes(pid, kind) for pid in renderers) for kind in ("RssAnon", "RssShmem")
        )
        return f"{own:.0f} MB own, {shared:.0f} MB shared, {heap:.0f} MB for scripts"


def resident_megabytes(pid: int, kind: str) -> float:
    return int(Path(f"/proc/{pid}/status").read_text("utf-8").partition(f"{kind}:")[2].split()[0]) / 1000


@asynccontextmanager
async def bare_tab(profile: Path) -> AsyncIterator[BareTab]:
    options = launch_options(profile)
    flags = [*options["args"], "--headless", "--remote-debugging-port=0", f"--user-data-dir={profile}"]
    if not options["chromium_sandbox"]:
        flags.append("--no-sandbox")
    browser = await asyncio.create_subprocess_exec(
        str(BROWSER), *flags, stderr=asyncio.subprocess.PIPE, process_group=0
    )
    assert browser.stderr is not None
    try:
        async with asyncio.timeout(WAIT_SECONDS_MAX):
            await browser.stderr.readuntil(b"DevTools listening on ")
            address = (await browser.stderr.readline()).decode().strip()
        async with ClientSession() as session, session.ws_connect(address) as socket:
            yield BareTab(socket)
    finally:
        os.killpg(browser.pid, signal.SIGTERM)  # Debian starts Chromium from a script
        await browser.wait()


async def read_book(browser: Browser, pages: int) -> None:
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as folder:
        write_book(book := Path(folder, "book.pdf"), pages)
        async with phone(browser, HERE, book, 1) as (page, url), bare_tab(Path(folder, "profile")) as tab:
            await start_worker(page, url, "M1", 2)
            await page.goto(f"{url}#materials/M1/read")
            await page.get_by_label("Find in this file").tap()
            began = time.monotonic()
            await page.get_by_role("textbox", name="Find in this file").fill("very end")
            await page.get_by_role("search").get_by_text("1 of 1").wait_for()
            print(f"words on the last page are found in {time.monotonic() - began:.1f} s")
            await page.goto("about:blank")
            await tab.open(f"{url}#materials/M1/read", await page.context.cookies())
            for number in (1, *range(PAGES_PER_STOP, pages + 1, PAGES_PER_STOP)):
                pictures = await tab.read_page(number)
                if number == 1 or number % 100 == 0:
                    print(f"page {number}: {await tab.memory()}, {pictures} pictures", flush=True)


async def measure(deck: Path | None, checkouts: list[Path], turns: int, pages: int) -> None:
    options = launch_options(Path())
    del options["user_data_dir"]
    async with async_playwright() as playwright, await playwright.chromium.launch(**options) as browser:
        if deck:
            await compare(browser, deck, checkouts, turns)
        if pages:
            await read_book(browser, pages)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--deck", type=Path, metavar="PDF")
    parser.add_argument("--against", type=Path, metavar="CHECKOUT")
    parser.add_argument("--turns", type=int, default=5)
    parser.add_argument("--book", type=int, default=0, metavar="PAGES")
    parser.add_argument("--serve", type=Path, help=argparse.SUPPRESS)
    given = parser.parse_args()
    if given.serve:
        asyncio.run(serve(given.serve.read_bytes(), given.turns))
        return
    if not BROWSER:
        raise SystemExit(MISSING)
    if not (given.deck or given.book):
        parser.error("Give --deck, --book, or both.")
    checkouts = [HERE, given.against.resolve()] if given.against else [HERE]
    asyncio.run(measure(given.deck and given.deck.resolve(), checkouts, given.turns, given.book))


if __name__ == "__main__":
    main()
