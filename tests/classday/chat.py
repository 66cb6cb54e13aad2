"""The chat of the simulated course: the real bot, an adapter that records all messages, and the people who
type."""

import asyncio
from collections import defaultdict
from collections.abc import Mapping, Sequence
from itertools import count
from pathlib import Path
from zoneinfo import ZoneInfo

from bot.app import Classroom, run_adapter
from bot.client import LmsClient
from bot.commands.registry import build_registry
from bot.core.dates import Calendar
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.messages import (
    Button,
    Capabilities,
    FileRef,
    Handler,
    Incoming,
    Mark,
    OutgoingFile,
    Reply,
    Role,
    StreamedReply,
)
from bot.state.store import BotStore
from tests.classday.node import SimulatedClock

ZONE = ZoneInfo("Europe/Berlin")
"""Of the course."""
FILE_BYTES_MAX = 20 * 1024 * 1024
CHECKS_MAX = 20


class Unexpected(Exception):
    """A conversation did not go as expected."""


class RecordingAdapter:
    """An Adapter. Everyone has an own chat, named after their first username."""

    name = "classday"
    capabilities = Capabilities(deletes=False, download_bytes_max=FILE_BYTES_MAX)

    def __init__(self) -> None:
        self.replies: defaultdict[str, list[Reply]] = defaultdict(list)
        """By chat."""
        self.notifications: defaultdict[str, list[Reply]] = defaultdict(list)
        """By chat."""
        self.is_running = asyncio.Event()
        self._uploads: dict[str, bytes] = {}
        self._ids = count(1)

    def upload(self, name: str, content: bytes) -> FileRef:
        handle = str(next(self._ids))
        self._uploads[handle] = content
        return FileRef(name, "application/octet-stream", len(content), handle)

    def sign_in_link(self, code: str) -> str:
        return f"/start {code}"

    async def run(self, handle: Handler) -> None:
        self.handle = handle
        self.is_running.set()
        try:
            await asyncio.Event().wait()  # until the bot stops
        finally:
            self.is_running.clear()

    async def send(self, chat: str, reply: Reply) -> tuple[str, ...]:
        (self.notifications if reply.is_notification else self.replies)[chat].append(reply)
        return (str(next(self._ids)),)

    async def edit(self, chat: str, message: str, reply: Reply) -> tuple[str, ...]:
        return await self.send(chat, reply)

    async def stream(self, chat: str, reply: StreamedReply) -> tuple[str, ...]:
        async for _ in reply.pieces:
            pass
        return await self.send(chat, reply.final)

    async def delete(self, chat: str, message: str) -> None:
        """Messages stay recorded."""

    def mark(self, chat: str, messages: Sequence[str], mark: Mark) -> None:
        """Nobody looks at marks."""

    def remove_buttons(self, chat: str, message: str, data: Sequence[str]) -> None:
        """Nor at old buttons."""

    def close_question(self, chat: str, messages: Sequence[str]) -> None:
        """Nor at old questions."""

    async def fetch(self, file: FileRef) -> bytes:
        return self._uploads[file.handle]


class Bot:
    """The bot, connected to `nodes` (addresses by node id). Its state in `folder` outlives a restart."""

    def __init__(
        self, nodes: Mapping[str, str], folder: Path, adapter: RecordingAdapter, clock: SimulatedClock
    ) -> None:
        self._adapter = adapter
        self._client = LmsClient(nodes)
        self._store = BotStore(folder / "bot.db", adapter.name)
        calendar, shown_answers = Calendar(clock, ZONE), ShownAnswers()
        registry = build_registry(self._client, calendar, shown_answers)
        self._classroom = Classroom(self._client, registry, shown_answers, calendar)

    async def start(self) -> None:
        self._running = asyncio.create_task(run_adapter(self._adapter, self._classroom, self._store))
        await self._adapter.is_running.wait()

    async def stop(self) -> None:
        self._running.cancel()
        await asyncio.wait({self._running})
        await self._client.close()
        self._store.close()


class Person:
    """A user who types commands and presses buttons."""

    def __init__(
        self, username: str, name: str, role: Role, adapter: RecordingAdapter, section: str = ""
    ) -> None:
        self.section = section
        self.username = username
        self.name = name
        self.role = role
        self.chat = username
        """Never changes, unlike the username: the plan and the model use it to identify the person."""
        self._adapter = adapter
        self._ids = count(1)

    async def say(self, line: str, *files: tuple[str, bytes]) -> Reply:
        """Sends one message, with files as (name, content). Returns the last reply."""
        uploads = tuple(self._adapter.upload(name, content) for name, content in files)
        return await self._send(self._incoming(text=line, files=uploads))

    async def press(self, reply: Reply, label: str) -> Reply:
        """Raises Unexpected if there is no such button."""
        found = [each for each in buttons_of(reply).values() if each.label == label]
        if not found:
            raise Unexpected(f"{self.username} has no button {label!r} below: {reply.text.plain}")
        return await self._send(self._incoming(press=found[0].data))

    async def do(self, line: str, *files: tuple[str, bytes], choose: str = "") -> Reply:
        """Runs a command: presses the button `choose` if there is one, ends the files, and confirms.

        Returns the last reply. Raises Unexpected if it is an error.
        """
        reply = await self.say(line, *files)
        if choose in buttons_of(reply):
            reply = await self.press(reply, choose)
        return await self.confirm(reply, line)

    async def confirm(self, reply: Reply, line: str) -> Reply:
        """As `do()`, after its first reply."""
        for answer in ("done:", "confirm:"):
            found = [button for button in buttons_of(reply).values() if button.data.startswith(answer)]
            if found:
                reply = await self._send(self._incoming(press=found[0].data))
        if reply.refused:
            raise Unexpected(f"{self.username} typed {line!r} and got an error: {reply.text.plain}")
        return reply

    async def _send(self, incoming: Incoming) -> Reply:
        """If a node was killed, the bot may not know the outcome yet: checks until it does."""
        reply = await self._reply_to(incoming)
        for _ in range(CHECKS_MAX):
            buttons = buttons_of(reply)
            check = next((label for label in ("Check now", "Try again") if label in buttons), None)
            if check is None:
                return reply
            reply = await self._reply_to(self._incoming(press=buttons[check].data))
        raise Unexpected(f"{self.username} checked {CHECKS_MAX} times: {reply.text.plain}")

    async def _reply_to(self, incoming: Incoming) -> Reply:
        before = len(self._adapter.replies[self.chat])
        await self._adapter.handle(incoming)
        replies = self._adapter.replies[self.chat][before:]
        if not replies:
            raise Unexpected(f"{self.username} got no reply to {incoming.text or incoming.press!r}")
        return replies[-1]

    def _incoming(self, text: str = "", files: tuple[FileRef, ...] = (), press: str = "") -> Incoming:
        number = next(self._ids)
        request_id = f"{self.chat}-{number}"
        return Incoming(self._adapter.name, self.chat, request_id, text, files, press, message=str(number))


def buttons_of(reply: Reply) -> dict[str, Button]:
    """By label."""
    return {button.label: button for row in reply.buttons for button in row}


def everything_shown(reply: Reply) -> str:
    """The text, the labels of the buttons, and the files as text."""
    return " ".join((reply.text.plain, *buttons_of(reply), *map(_readable, reply.files)))


def _readable(file: OutgoingFile) -> str:
    return file.name if file.picture else f"{file.name} {file.content.decode('utf-8', 'replace')}"
