"""A room for the tests of notes that depend on the time."""

from datetime import UTC, datetime, timedelta

import pytest_asyncio

from tests.bot.web.client import Page, text_of
from tests.bot.web.room import Room
from tests.solo.classroom import seated

HOUR = 3600


@pytest_asyncio.fixture
async def room(tmp_path):
    """The nodes' clock follows the bot's."""
    room = None
    async with seated(
        lambda: datetime.now(UTC) + timedelta(seconds=room.ahead_seconds if room else 0)
    ) as nodes:
        room = Room(nodes, tmp_path)
        async with room.server, room.pages:
            await room.restart(moves_calendar=True)
            yield room


async def confirm(page: Page, line: str, label: str = "Confirm", **files: bytes) -> str:
    """Returns the card and the reply."""
    uploads = [await page.upload(f"{name}.txt", content) for name, content in files.items()]
    return text_of(await page.say(line, files=uploads)) + text_of(await page.press(label))
