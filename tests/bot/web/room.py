"""A classroom with its web chat, whose clock the test moves, and pages without a browser."""

import time
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack
from pathlib import Path

import pytest_asyncio

from bot.adapters.web import retention
from bot.adapters.web.limits import DAY_SECONDS
from bot.client import LmsClient, Submission
from tests.bot.web.client import Page
from tests.bot.web.serving import Served, serving
from tests.markers import markers_below
from tests.solo.classroom import SoloClassroom, seated
from tests.transcripts.quoting_tutor import quoting_tutor
from tests.world import sign_in


class Room:
    served: Served

    def __init__(self, classroom: SoloClassroom, folder: Path) -> None:
        self.classroom, self.folder = classroom, folder
        self.server, self.pages = AsyncExitStack(), AsyncExitStack()
        self.ahead_seconds = 0.0
        self._port = 0

    async def restart(self, **settings) -> None:
        await self.server.aclose()
        server = serving(self.classroom.client, self.folder, port=self._port, clock=self._now, **settings)
        self.served = await self.server.enter_async_context(server)
        self._port = self.served.port

    async def open(self, username: str = "", origin: str = "", **headers: str) -> Page:
        page = await self.pages.enter_async_context(Page(self.served.url, origin, **headers))
        if username:
            await page.sign_in(username)
        return page

    async def pass_days(self, days: float) -> None:
        self.ahead_seconds += days * DAY_SECONDS
        await retention.sweep(self.served.adapter)

    def stored_markers(self) -> set[str]:
        """The marker strings anywhere in the bot's files."""
        return set().union(*markers_below(self.folder).values())

    def _now(self) -> float:
        return time.time() + self.ahead_seconds


@pytest_asyncio.fixture
async def room(tmp_path: Path) -> AsyncIterator[Room]:
    async with seated(tutor=quoting_tutor) as classroom:
        room = Room(classroom, tmp_path)
        async with room.server, room.pages:
            await room.restart()
            yield room


async def announce(page: Page, text: str) -> None:
    await page.say(f"/announce {text}")
    await page.press("Confirm")


async def set_assignment(page: Page, title: str = "Essay") -> None:
    await page.say(f'/newassignment {title} 10 "2037-11-06 18:00" Write about it.')
    await page.press("Confirm")


async def handed_in(client: LmsClient) -> list[tuple[str, list[bytes]]]:
    """The text and the files of each submission of Ada."""
    ada = client.as_user(await sign_in(client, "ada"))
    return [
        (work.text, [(await ada.download(work.id, file.sha256))[1] for file in work.files])
        for work in await ada.get_all(Submission)
    ]
