"""Students in their apps or browsers: what they do, and how long they wait for each reply."""

import asyncio
import re
import time
from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, Protocol

REPLY_SECONDS_MAX = 120.0
PROGRESS_SECONDS = 10.0
SHORTEST_PAUSE_SECONDS = 0.8
"""The Telegram adapter takes two quicker presses for a double tap."""

Waits = dict[str, list[float]]
"""In seconds, by the name of the step."""


class NoReply(Exception):
    """The message says who has waited in vain, and for what."""


class Message(Protocol):
    """A message of the bot."""

    @property
    def text(self) -> str: ...

    @property
    def labels(self) -> list[str]: ...


class App(Protocol):
    """Telegram's app, or a page. No method waits, and each takes only the app's own messages."""

    def say(self, text: str) -> object: ...

    def send_file(self, name: str, content: bytes, caption: str) -> object: ...

    def send_photo(self, content: bytes, caption: str, album: str) -> object: ...

    def tap(self, message: Any, label: str) -> object: ...

    def vote(self, message: Any, option: int, /) -> object: ...


@dataclass(frozen=True, slots=True)
class Step:
    """Something that a student does, and that needs one message of the bot."""

    name: str
    pause: float
    """In seconds: after the reply to the step before, or after the scene began."""
    act: Callable[[], object] | None
    """None waits for a notification, which may have arrived before the step begins."""
    expected: str
    """A regular expression that the reply contains."""
    patience: float | None = None
    """After so many seconds without a reply, the student does it again."""


@dataclass(frozen=True, slots=True)
class Shown:
    """A new message of the bot, or the new text of one."""

    at: float
    """On the clock of time.monotonic."""
    text: str
    message: Message


class Student:
    def __init__(self, app: App, number: int, username: str, name: str) -> None:
        self.app = app
        self.number = number
        self.username = username
        self.name = name
        self.shown: list[Shown] = []
        self._read = 0
        self._changed = asyncio.Event()

    def show(self, message: Message) -> None:
        self.shown.append(Shown(time.monotonic(), message.text, message))
        self._changed.set()

    @property
    def reply(self) -> Message:
        """The last one that the student has waited for."""
        return self.shown[self._read - 1].message

    def press(self, label: str) -> None:
        """The button of the last reply that starts with `label`."""
        self.app.tap(self.reply, next(each for each in self.reply.labels if each.startswith(label)))

    def count(self, expected: str) -> int:
        """How often the bot has shown this."""
        return sum(bool(re.search(expected, each.text)) for each in self.shown)

    async def take(self, step: Step) -> float:
        """Returns the wait in seconds. Raises NoReply."""
        await asyncio.sleep(step.pause)
        known, began = len(self.shown), time.monotonic()
        if step.act is None:
            return max(0.0, await self.sees(step.expected) - began)
        step.act()
        if step.patience is not None:
            with suppress(TimeoutError):
                async with asyncio.timeout(step.patience):
                    return await self.sees(step.expected, known) - began
            step.act()
        return await self.sees(step.expected, known) - began

    async def sees(self, expected: str, known: int | None = None) -> float:
        """When the next such message was shown, after the `known` ones. Raises NoReply."""
        place = first = self._read if known is None else known
        with suppress(TimeoutError):
            async with asyncio.timeout(REPLY_SECONDS_MAX):
                while True:
                    while place == len(self.shown):
                        self._changed.clear()
                        await self._changed.wait()
                    shown, place = self.shown[place], place + 1
                    if re.search(expected, shown.text):
                        self._read = place
                        return shown.at
        raise NoReply(
            f"{self.username} did not get {expected!r} but {[each.text for each in self.shown[first:]]}"
        )


Scripts = Mapping[Student, Sequence[Step]]


async def together(scripts: Scripts) -> Waits:
    """All students begin now. Raises NoReply."""
    waits: Waits = defaultdict(list)

    async def follow(student: Student) -> None:
        for step in scripts[student]:
            waits[step.name].append(await student.take(step))

    async def show_progress() -> None:
        while True:
            await asyncio.sleep(PROGRESS_SECONDS)
            done, steps = sum(map(len, waits.values())), sum(map(len, scripts.values()))
            print(f"  {done} of {steps} replies", flush=True)

    following = [asyncio.create_task(follow(student)) for student in scripts]
    progress = asyncio.create_task(show_progress())
    try:
        await asyncio.gather(*following)
    finally:
        for task in (*following, progress):
            task.cancel()
    return waits


async def one_by_one(scripts: Scripts) -> Waits:
    """Each student is alone, and pauses only briefly. Raises NoReply."""
    waits: Waits = defaultdict(list)
    for student, steps in scripts.items():
        for step in steps:
            alone = Step(step.name, SHORTEST_PAUSE_SECONDS, step.act, step.expected)
            waits[step.name].append(await student.take(alone))
    return waits
