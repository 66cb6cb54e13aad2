"""Keeps a page's overview current, as `followOverview` in bot/adapters/web/page/overview.tsx does on a wide
screen. There the overview is always in view, so the page asks most often."""

import asyncio
import math
import time
from collections.abc import Awaitable, Callable
from contextlib import suppress
from random import Random
from typing import Any

PAUSE_SECONDS = 1.0
DEADLINE_SPREAD_SECONDS = 10.0
RETRY_SECONDS = 5.0

Json = dict[str, Any]


class Overview:
    def __init__(self, read: Callable[[str], Awaitable[Json | None]], random: Random) -> None:
        """`read` takes a path, and returns None after a failure."""
        self._read = read
        self._random = random
        self._chat: Json = {}
        self._chat_changed = asyncio.Event()
        self._screen: Json | None = None
        self._asked_for = -1
        self._earliest, self._expires = 0.0, math.inf
        self._is_first = True

    def note(self, chat: Json) -> None:
        """Takes the snapshot, with the fields of the latest events."""
        if chat["owner"] != self._chat.get("owner"):
            self._screen, self._earliest, self._expires = None, 0.0, math.inf
        self._chat = dict(chat)
        self._chat_changed.set()

    async def follow(self) -> None:
        while True:
            self._chat_changed.clear()
            if (seconds := self._next_read() - time.monotonic()) <= 0:
                await self._ask()
                continue
            with suppress(TimeoutError):
                async with asyncio.timeout(None if seconds == math.inf else seconds):
                    await self._chat_changed.wait()

    def _next_read(self) -> float:
        version = self._chat.get("overview")  # a server without the route sends none
        if version is None or not self._chat["user"]:
            return math.inf
        has_changed = self._screen is None or version not in {self._screen["version"], self._asked_for}
        return max(self._earliest, 0.0 if has_changed else self._expires)

    async def _ask(self) -> None:
        owner, self._asked_for = self._chat["owner"], self._chat["overview"]
        screen = await self._read("api/overview?fresh=1" if self._is_first else "api/overview")
        now, spread = time.monotonic(), self._random.random()
        if self._chat["owner"] != owner:
            return
        if screen is None or screen["owner"] != owner:
            self._earliest, self._expires = now + RETRY_SECONDS * (1 + spread), 0.0
            return
        self._screen, self._is_first, self._earliest = screen, False, now + PAUSE_SECONDS
        self._expires = now + (screen["seconds"] or math.inf) + spread * DEADLINE_SPREAD_SECONDS
