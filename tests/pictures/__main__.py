"""`python -m tests.pictures [roles|tutor]` makes the pictures in docs/.

`roles` are the screens of students and instructors. `tutor` are browser.png, and chat.png and
live-view.png from `messages.txt`.

`tutor` plays the messages with the demo course on three nodes, with the tutor and its models, and with the
Telegram bot on the Bot API server of the tests. It needs Chromium and the font Inter or Roboto, and uses
Noto Color Emoji if that is installed.
"""

import argparse
import asyncio
from collections.abc import Iterator
from contextlib import closing, contextmanager
from functools import partial
from io import BytesIO
from pathlib import Path
from tempfile import TemporaryDirectory
from threading import Thread

from PIL import Image
from playwright.async_api import Page, async_playwright, expect

from bench.browser import BROWSER, MISSING, launch_options
from bench.cluster import connect
from bench.tutor import DOWNLOAD_SECONDS_MAX, indexed_passages, wait_for_models
from bot.adapters.transcript_player import TranscriptFailed
from bot.client import LmsClient
from demo.classroom import load_accounts, load_course, open_or_create
from demo.tour.play import ClusterActions, read_transcript
from lms_cluster.config import CLUSTER_FILE
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.watch.actions import CONTROLS, LocalActions
from lms_cluster.watch.collector import Collector
from lms_cluster.watch.command import operator_access
from lms_cluster.watch.recording import Recording
from lms_cluster.watch.server import WatchServer
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.running import running
from tests.bot.telegram.stage import TelegramStage
from tests.bot.web.browser.tabs import SECONDS_MAX, Tab
from tests.bot.web.serving import serving
from tests.docs.pages import DOCS
from tests.pictures.chat import RecordingServer, chat_page
from tests.pictures.roles import role_pictures
from tests.pictures.screens import use_interface_font
from tests.waiting import eventually

MESSAGES = Path(__file__).with_name("messages.txt")
SETTLE_SECONDS = 5.0
"""Until the bot has set its reactions, or the live view has shown the last write."""


async def make_role_pictures(folder: Path) -> None:
    async for name, screenshot in role_pictures(folder):
        save(screenshot, DOCS / name)


async def make_tutor_pictures(cluster: LocalCluster, folder: Path) -> None:
    client = connect(cluster)
    try:
        await load_course(cluster, client, load_accounts(cluster.folder))
        await start_tutor(cluster, client)
        async with async_playwright() as playwright:
            options = launch_options(folder / "profile")
            browser = await playwright.chromium.launch_persistent_context(**options, device_scale_factor=1.5)
            page = browser.pages[0]
            await page.set_viewport_size({"width": 1240, "height": 1060})
            with live_view(cluster) as url:
                chat = await play(cluster, client, folder)
                await page.goto(url)
                await asyncio.sleep(SETTLE_SECONDS)
                save(await page.screenshot(scale="css"), DOCS / "live-view.png")
                await page.goto("about:blank")
            await page.set_content(chat)
            save(await page.locator("body").screenshot(), DOCS / "chat.png")
            await page.set_viewport_size({"width": 1280, "height": 760})
            async with serving(client, folder / "web") as served:
                await use_web_chat(page, served.url, load_accounts(cluster.folder)["amara"].password)
                save(await page.screenshot(), DOCS / "browser.png")
            await browser.close()
    finally:
        await client.close()


async def use_web_chat(page: Page, url: str, password: str) -> None:
    expect.set_options(timeout=SECONDS_MAX * 1000)
    tab = Tab(page, url)
    await page.goto(url)
    await tab.sign_in("amara", password)
    await tab.say("did my homework arrive", "arrived today")
    await tab.say("how does Raft make split votes rare", "split votes")
    await asyncio.sleep(SETTLE_SECONDS)
    await tab.send("/source")
    await tab.panel.locator("mark").first.wait_for()
    await asyncio.sleep(SETTLE_SECONDS)
    await page.mouse.move(250, 20)
    await page.mouse.wheel(0, -400)  # back to the question
    await asyncio.sleep(SETTLE_SECONDS)


async def start_tutor(cluster: LocalCluster, client: LmsClient) -> None:
    """The course is loaded, so the first index that the tutor completes has all of it."""
    print("Waiting for the tutor's models and its index …", flush=True)
    await asyncio.to_thread(cluster.start_tutor)
    await eventually(lambda: indexed_passages(cluster), DOWNLOAD_SECONDS_MAX)
    await wait_for_models(client)


@contextmanager
def live_view(cluster: LocalCluster) -> Iterator[str]:
    """The address of its page."""
    access = partial(operator_access, cluster.folder / CLUSTER_FILE)
    recording = Recording(cluster.config.title, list(CONTROLS))
    collector = Collector(access, recording)
    with (
        closing(LocalActions(cluster.folder, access, recording, None)) as actions,
        WatchServer(0, recording, actions, lambda at: {}) as server,
    ):
        collector.start()
        Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server.url
        finally:
            collector.close()
            server.shutdown()


async def play(cluster: LocalCluster, client: LmsClient, folder: Path) -> str:
    """The page with the chat. Raises TranscriptFailed."""
    transcript = read_transcript([MESSAGES], load_accounts(cluster.folder))
    cluster_actions = ClusterActions(cluster)
    first, page = 0, ""

    async def act(action: str) -> None:
        nonlocal first, page
        if action == "begin the picture":
            first = len(server.sent)
        elif action == "end the picture":
            await asyncio.sleep(SETTLE_SECONDS)
            page = chat_page(server, server.sent[first])
        else:
            await cluster_actions.run(action)

    async with RecordingServer() as server:
        chatting = Chatting(server, client, folder / "bot.db")
        async with running(chatting.converse(), server):
            await TelegramStage(server, chatting, transcript.folder, act).player.play(transcript.steps)
    if not page:
        raise TranscriptFailed(f"{MESSAGES.name} lacks the line “! end the picture”")
    return page


def save(screenshot: bytes, path: Path) -> None:
    """With a palette of 256 colours, to keep the file small."""
    picture = Image.open(BytesIO(screenshot)).convert("RGB")
    picture.quantize(256, Image.Quantize.MAXCOVERAGE, dither=Image.Dither.NONE).save(path, optimize=True)
    print(f"wrote {path}: {picture.width} × {picture.height}, {path.stat().st_size // 1000} KB")


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m tests.pictures", description=__doc__)
    parser.add_argument("only", nargs="?", choices=["roles", "tutor"], help="by default, all pictures")
    only = parser.parse_args().only
    if not BROWSER:
        raise SystemExit(MISSING)
    with TemporaryDirectory(prefix="pictures-") as name:
        use_interface_font(Path(name))
        if only != "tutor":
            asyncio.run(make_role_pictures(Path(name)))
        if only != "roles":
            cluster = open_or_create(Path(name) / "cluster")
            try:
                cluster.start(with_tutor=False)
                asyncio.run(make_tutor_pictures(cluster, Path(name)))
            except TranscriptFailed as failure:
                raise SystemExit(str(failure)) from None
            finally:
                cluster.stop()


if __name__ == "__main__":
    main()
