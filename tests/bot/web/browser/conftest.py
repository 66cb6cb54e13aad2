"""One Chromium for each file, and a classroom with its web chat for each test.

A file needs `pytestmark = pytest.mark.asyncio(loop_scope="module")`, because the browser has an event loop.
"""

from contextlib import AsyncExitStack
from pathlib import Path

import pytest
import pytest_asyncio
from playwright.async_api import Browser

from bot.adapters.web import static
from tests.bot.web.browser.tabs import SECONDS_MAX, Tab, chromium, opened
from tests.bot.web.client import Page
from tests.bot.web.page.tools import build_page
from tests.bot.web.serving import Served, serving
from tests.solo.classroom import SoloClassroom, seated
from tests.transcripts.quoting_tutor import quoting_tutor


class Site:
    """The web chat, under a path prefix and with the accounts of the demo."""

    served: Served

    def __init__(self, browser: Browser, classroom: SoloClassroom, folder: Path) -> None:
        self.classroom, self.client = classroom, classroom.client
        self._browser, self.folder, self._port = browser, folder, 0
        self._server, self.visitors = AsyncExitStack(), AsyncExitStack()

    async def start(self, *, demo: bool = True, **settings) -> None:
        server = serving(self.client, self.folder, port=self._port, prefix="/class", demo=demo, **settings)
        self.served = await self._server.enter_async_context(server)
        self._port = self.served.port

    async def stop(self) -> None:
        await self._server.aclose()

    def lose_disk(self) -> None:
        """The next start is that of another process."""
        self.folder /= "other"

    async def open(self, username: str = "", *, fragment: str = "", **options) -> Tab:
        """A new browser profile. `options` are those of `tabs.opened`, such as `**PHONE`."""
        tab = await self.visitors.enter_async_context(
            opened(self._browser, self.served.url + fragment, **options)
        )
        if username:
            await tab.sign_in(username)
        return tab

    async def other(self, username: str) -> Page:
        """Somebody who needs no browser."""
        page = await self.visitors.enter_async_context(Page(self.served.url))
        await page.sign_in(username)
        return page


@pytest.fixture(autouse=True)
def views_wait(monkeypatch: pytest.MonkeyPatch) -> None:
    """On a busy machine, the first view of a file can keep the next one waiting until that is refused."""
    monkeypatch.setattr("bot.adapters.web.viewer.routes.TURN_SECONDS", SECONDS_MAX)


@pytest.fixture(scope="session")
def bundle_with_probe(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return build_page(tmp_path_factory.mktemp("bundle"), "--config", "tests/bot/web/page/probe.config.js")


@pytest.fixture
def probe(bundle_with_probe: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Serves a build with `static/probe.js`, in place of the committed one."""
    monkeypatch.setattr(static, "BUNDLE", bundle_with_probe)


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def browser():
    async with chromium() as browser:
        yield browser


@pytest_asyncio.fixture(loop_scope="module")
async def site(browser: Browser, tmp_path: Path):
    async with seated(tutor=quoting_tutor) as classroom:
        site = Site(browser, classroom, tmp_path)
        await site.start()
        try:
            async with site.visitors:
                yield site
        finally:
            await site.stop()
