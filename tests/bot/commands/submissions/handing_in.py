"""Chats that hand in work, and readers for its download."""

import csv
import io
import zipfile
from collections.abc import Awaitable, Callable, Iterable
from pathlib import Path

from bot.client import LmsClient
from bot.core.dates import Calendar
from bot.core.engine import Engine
from bot.core.messages import FileRef, Incoming, OutgoingFile
from bot.core.registry import Registry
from bot.notifications.draft_reminders import DraftReminders
from bot.state.store import BotStore
from tests.bot.commands.chatting import Chat
from tests.bot.place import Place, as_shown
from tests.world import PEOPLE

Chats = Callable[[str], Awaitable[Chat]]


def unpacked(files: Iterable[OutgoingFile]) -> dict[str, bytes]:
    found = {}
    for file in files:
        with zipfile.ZipFile(io.BytesIO(file.content)) as archive:
            assert archive.testzip() is None
            found |= {member.filename: archive.read(member) for member in archive.infolist()}
    return found


def rows(sheet: bytes) -> list[dict[str, str]]:
    return list(csv.DictReader(io.StringIO(sheet.decode("utf-8-sig"))))


class DraftChats:
    """Chats with the real commands; `say` returns the replies."""

    def __init__(self, client: LmsClient, registry: Registry, calendar: Calendar, folder: Path) -> None:
        self.place = Place()
        self.store = BotStore(folder / "bot.db", "place")
        self.engine = Engine(self.place, registry, self.store, lambda: calendar.now().timestamp())
        self.reminders = DraftReminders(client, self.store, self.engine, calendar)
        self._number = 0

    async def say(self, username: str, text: str, *names: str) -> list[str]:
        self._number += 1
        files = tuple(FileRef(name, "text/plain", 10, name) for name in names)
        before = len(self.place.said)
        number = str(self._number)
        await self.engine.handle(Incoming("place", username, number, text, files, message=number))
        return as_shown([reply for _, reply in self.place.said[before:]])

    async def enter(self, username: str) -> None:
        await self.say(username, f"/login {username}")
        await self.say(username, PEOPLE[username].password)

    async def reminded(self) -> list[str]:
        before = len(self.place.said)
        await self.reminders.remind()
        return as_shown([reply for _, reply in self.place.said[before:]])
