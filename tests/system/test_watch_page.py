"""The page of the live view, in a real browser and with real nodes."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from threading import Thread

import pytest
from playwright.sync_api import BrowserContext, Page, expect, sync_playwright

from bench.browser import BROWSER, MISSING, launch_options
from lms_cluster.config import CLUSTER_FILE
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.watch import actions
from lms_cluster.watch.actions import CONTROLS, LocalActions
from lms_cluster.watch.collector import Access, Collector
from lms_cluster.watch.command import operator_access
from lms_cluster.watch.incident import Records
from lms_cluster.watch.recording import Recording
from lms_cluster.watch.server import WatchServer
from tests.bot.web.browser.tabs import require
from tests.system.forked import ForkedCluster

SECONDS_MAX = 60
HOSTILE_LABEL = "</script><img src=x onerror=alert(1)>"


@pytest.fixture
def server(cluster: LocalCluster, monkeypatch: pytest.MonkeyPatch) -> Iterator[WatchServer]:
    monkeypatch.setattr(actions, "LocalCluster", ForkedCluster)

    def load_access() -> Access:
        return operator_access(cluster.folder / CLUSTER_FILE)

    recording = Recording("Distributed Systems", list(CONTROLS))
    collector = Collector(load_access, recording)
    with (
        closing(LocalActions(cluster.folder, load_access, recording, None)) as buttons,
        WatchServer(0, recording, buttons, Records(load_access(), {}).around) as server,
    ):
        collector.start()
        serving = Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
        serving.start()
        yield server
        collector.close()
        server.shutdown()
        serving.join()


@pytest.fixture
def browser(server: WatchServer, tmp_path: Path) -> Iterator[BrowserContext]:
    """After the server: Playwright has an event loop, and starting the cluster needs its own."""
    require(BROWSER, MISSING)
    with sync_playwright() as playwright:
        context = playwright.chromium.launch_persistent_context(
            **launch_options(tmp_path / "profile"),
            reduced_motion="reduce",  # draws less often
        )
        context.set_default_timeout(SECONDS_MAX * 1000)
        expect.set_options(timeout=SECONDS_MAX * 1000)
        yield context
        context.close()


def said(page: Page, sentence: str) -> None:
    """Waits for it in the region that screen readers read aloud."""
    expect(page.get_by_role("log")).to_contain_text(sentence)


def next_steps(page: Page) -> Iterator[str]:
    """Fails after the last one. On a busy machine, an election takes more steps."""
    newest = page.get_by_role("log").locator("p").first
    while True:
        before = newest.inner_text()
        page.get_by_role("button", name="Next").click()
        expect(newest).not_to_have_text(before)
        yield newest.inner_text()


def test_the_page_shows_an_election_after_the_leader_is_killed_and_exports_it(
    browser: BrowserContext, server: WatchServer, tmp_path: Path
) -> None:
    page = browser.pages[0]
    problems: list[str] = []
    page.on("pageerror", lambda error: problems.append(str(error)))
    page.goto(server.url)
    leader = page.locator("label", has_text="leader").get_by_role("radio")
    killed = leader.input_value()
    said(page, f"Node {killed} is the leader of term")

    leader.check()
    page.keyboard.press("k")
    said(page, f"Node {killed} is killed.")
    expect(page.get_by_text("What to expect:")).to_be_visible()
    expect(leader).not_to_have_value(killed)
    said(page, f"Node {leader.input_value()} is the leader of term")
    page.get_by_role("button", name="Kill").click()
    expect(page.get_by_role("alert")).to_contain_text("does not run")

    page.get_by_role("button", name="Restart").click()
    said(page, f"Node {killed} is back")
    server.recording.publish(
        "entry", node=int(leader.input_value()), index=1_000, term=9, label=HOSTILE_LABEL
    )
    expect(page.get_by_role("cell", name=HOSTILE_LABEL)).to_be_visible()

    page.get_by_text("More").click()
    with page.expect_download() as download:
        page.get_by_role("button", name="Save").click()
    file = tmp_path / "cluster.html"
    download.value.save_as(file)
    assert server.token not in file.read_text()
    page.goto(file.as_uri())
    page.get_by_role("slider").press("End")
    expect(page.get_by_role("cell", name=HOSTILE_LABEL)).to_be_visible()
    page.get_by_role("button", name="Explain the last election").click()
    assert any("votes for node" in step for step in next_steps(page))
    assert problems == []
