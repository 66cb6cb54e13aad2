"""Hands in files and photos from a page without a browser, around a deadline."""

import io
import json
from datetime import UTC, datetime, timedelta
from pathlib import Path
from random import Random

import pytest_asyncio

from bot.client import Assignment, AssignmentRules, Submission
from bot.core.messages import MB
from tests.bot.web.client import Json, Page
from tests.bot.web.documents import Course
from tests.bot.web.room import Room
from tests.bot.web.sheets import Sheet
from tests.solo.classroom import seated
from tests.world import sign_in

ESSAY = {"essay.txt": b"A majority elects the leader."}
SCAN = Random(1).randbytes(3 * MB)
RELEASED = json.loads(Path(__file__).with_name("drafts-0.6.0.json").read_text())
FILE = b"By induction."


async def send_photos(page: Page, *contents: bytes) -> Json:
    query = {"name": "image.jpg", "photo": "1"}
    ids = [(await page.request("POST", "api/uploads", params=query, data=each))["id"] for each in contents]
    return await page.say("/submit Essay", files=ids, blocks=True)


class Deadline:
    """A1 and A2 are due at the same time. The nodes' clock follows the bot's."""

    room: Room
    grace: Page
    end: float

    def move_to(self, seconds: float) -> None:
        self.room.ahead_seconds = self.end + seconds - datetime.now(UTC).timestamp()

    async def close_when_due(self) -> None:
        due = datetime.fromtimestamp(self.end - 1, UTC)
        await self.grace.say(f'/changeassignment A1 cutoff="{due:%Y-%m-%d %H:%M}"')
        await self.grace.press("Confirm")

    async def pressed(self, username: str = "ada", **content) -> Sheet:
        """Twenty seconds before the end."""
        self.move_to(-20)
        sheet = Sheet(await self.room.open(username), "A1", **(content or {"files": ESSAY}))
        await sheet.open()
        await sheet.press()
        return sheet

    async def submissions(self, username: str = "ada", **wanted) -> list[Submission]:
        client = self.room.classroom.client
        return await client.as_user(await sign_in(client, username)).get_all(Submission, **wanted)

    async def late(self, username: str = "ada") -> list[bool]:
        return [each.late for each in await self.submissions(username)]


@pytest_asyncio.fixture
async def deadline(tmp_path):
    room, deadline = None, Deadline()
    async with seated(
        lambda: datetime.now(UTC) + timedelta(seconds=room.ahead_seconds if room else 0)
    ) as nodes:
        room = deadline.room = Room(nodes, tmp_path)
        async with room.server, room.pages:
            await room.restart(moves_calendar=True)
            deadline.grace = await room.open("grace")
            await deadline.grace.request(
                "POST", "api/own-device", json={"owner": deadline.grace.chat["owner"]}
            )
            due = f"{datetime.now(UTC) + timedelta(days=2):%Y-%m-%d} 12:00"
            for title in ("Essay", "Report"):
                await deadline.grace.say(f'/newassignment {title} 10 "{due}" Write.')
                await deadline.grace.press("Confirm")
            staff = nodes.client.as_user(await sign_in(nodes.client, "grace"))
            deadline.end = (await staff.get(Assignment, "A1")).due.replace(second=59).timestamp() + 1
            yield deadline


async def begin(page: Page, name: str, size: int) -> str:
    return (await page.request("POST", "api/uploads", params={"name": name, "size": size}, data=b""))["id"]


async def send_part(page: Page, key: str, offset: int, part: bytes) -> int:
    return (await page.request("POST", f"api/uploads/{key}?offset={offset}", data=io.BytesIO(part)))[
        "received"
    ]


async def sent(page: Page, name: str, content: bytes) -> list[str]:
    key = await begin(page, name, len(content))
    await send_part(page, key, 0, content)
    return [key]


async def closing_soon(room: Room) -> None:
    grace, due = await Course(room.classroom.client).of("grace"), datetime.now(UTC) + timedelta(minutes=10)
    await grace.add_assignment("scan-assignment", "Scan", "Write.", 10, due, AssignmentRules(cutoff=due))


async def is_in_time(room: Room) -> bool:
    (work,) = await (await Course(room.classroom.client).of("ada")).get_all(Submission)
    return not (work.late or work.held)
