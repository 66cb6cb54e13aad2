"""A bot and a classroom in one process, with a chat for each person."""

from collections import defaultdict
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager
from datetime import UTC, datetime
from itertools import count
from pathlib import Path
from zoneinfo import ZoneInfo

from bot.commands.registry import build_registry
from bot.core.dates import Calendar
from bot.core.engine import Engine
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.messages import NOTIFICATION_MARK, Incoming, Reply
from bot.notifications.notifier import Notifier
from bot.state.store import BotStore
from tests.bot.place import Place
from tests.solo.classroom import SoloClassroom, seated
from tests.solo.tutor import Tutor
from tests.transcripts.quoting_tutor import quoting_tutor
from tests.waiting import eventually
from tests.world import PEOPLE

NOW = datetime(2026, 11, 3, 12, 0, tzinfo=UTC)
_NUMBERS: dict[Path, Iterator[int]] = defaultdict(lambda: count(1))
"""Message numbers by folder. Each folder starts at 1, and a second bot in it continues the count."""


class Conversations:
    """Everybody's chat with one bot; a chat has its person's name."""

    def __init__(self, classroom: SoloClassroom, place: Place, engine: Engine, database: Path) -> None:
        self.classroom = classroom
        self.place = place
        self._engine = engine
        self._numbers = _NUMBERS[database.parent]

    async def say(self, speaker: str, line: str, to: str = "") -> None:
        """A line, or a reply to the newest message with `to` in it. Notifications arrive at any time, and
        the line does not answer them."""
        number, replied = str(next(self._numbers)), self._message(speaker, to)
        incoming = Incoming("place", speaker, number, text=line, reply_to=replied, typed_ahead=True)
        await self._engine.handle(incoming)

    async def sign_in(self, *speakers: str) -> None:
        for speaker in speakers:
            await self.say(speaker, f"/login {speaker}")
            await self.say(speaker, PEOPLE[speaker].password)

    async def press(self, speaker: str, label: str) -> None:
        """The newest button with this in its label."""
        buttons = (
            button for reply in reversed(self.told(speaker)) for row in reply.buttons for button in row
        )
        data = next(button.data for button in buttons if label in button.label)
        await self._engine.handle(Incoming("place", speaker, str(next(self._numbers)), press=data))

    async def hears(self, speaker: str, words: str) -> None:
        await eventually(lambda: any(words in said.text.plain for said in self.told(speaker)), 120)

    def told(self, speaker: str) -> list[Reply]:
        return [reply for chat, reply in self.place.said if chat == speaker]

    def read(self, speaker: str) -> tuple[list[object], list[object]]:
        """Replies and notices, each in their order, with all that stands behind their buttons."""
        shown: tuple[list[object], list[object]] = ([], [])
        for reply in self.told(speaker):
            is_notice = reply.text.plain.startswith(NOTIFICATION_MARK)
            shown[is_notice].append((reply.text, reply.buttons, reply.on_reply, reply.saved, reply.refused))
        return shown

    def _message(self, speaker: str, words: str) -> str:
        if not words:
            return ""
        numbered = list(enumerate(self.place.said, start=1))
        return next(
            str(number)
            for number, (chat, reply) in reversed(numbered)
            if chat == speaker and words in reply.text.plain
        )


@asynccontextmanager
async def conversations(folder: Path, tutor: Tutor = quoting_tutor) -> AsyncIterator[Conversations]:
    async with seated(lambda: NOW, tutor) as classroom, bot_of(classroom, folder / "bot.db") as everybody:
        yield everybody


@asynccontextmanager
async def bot_of(classroom: SoloClassroom, database: Path) -> AsyncIterator[Conversations]:
    place, shown_answers = Place(), ShownAnswers()
    calendar = Calendar(lambda: NOW, ZoneInfo("UTC"))
    store = BotStore(database, place.name)
    registry = build_registry(classroom.client, calendar, shown_answers)
    engine = Engine(place, registry, store, NOW.timestamp)
    notifier = Notifier(classroom.client, place, store, shown_answers, calendar, engine)
    try:
        yield Conversations(classroom, place, engine, database)
    finally:
        await notifier.stop()
        store.close()
