"""Lets work that can wait run while no message or event is being handled."""

import asyncio
import math
import time
from collections.abc import AsyncIterator, Iterator
from contextlib import AsyncExitStack, asynccontextmanager, contextmanager, suppress

from bot.core.waiting import wait_at_most

BUSY_SECONDS = 0.5
"""A message keeps the process busy for so long at most. One that takes longer waits for something else, such
as the tutor."""
EVENT_SECONDS = 0.1
"""An event keeps it busy for so long, because those of an announcement follow each other closely."""
TURNS_AT_ONCE = 2


class IdleTime:
    def __init__(self) -> None:
        self._began: dict[object, float] = {}
        """The start of each message that is being handled, the latest last."""
        self._events_end = 0.0
        self._has_ended = asyncio.Event()
        self._turns = asyncio.Semaphore(TURNS_AT_ONCE)

    @contextmanager
    def busy(self) -> Iterator[None]:
        """A message is handled in the block."""
        message = object()
        self._began[message] = time.monotonic()
        try:
            yield
        finally:
            del self._began[message]
            self._has_ended.set()

    def note_event(self) -> None:
        self._events_end = time.monotonic() + EVENT_SECONDS

    @asynccontextmanager
    async def turn(self, seconds_max: float) -> AsyncIterator[None]:
        """Runs the block when the process is idle, or after `seconds_max`. Only a few run at once, so that
        the next message does not wait behind all of them."""
        async with AsyncExitStack() as held:
            with suppress(TimeoutError):
                async with asyncio.timeout(seconds_max):
                    await held.enter_async_context(self._turns)
                    await self._until_idle()
            yield

    async def _until_idle(self) -> None:
        while (seconds := self._busy_until() - time.monotonic()) > 0:
            self._has_ended.clear()
            await wait_at_most(seconds, self._has_ended.wait())

    def _busy_until(self) -> float:
        latest = next(reversed(self._began.values()), -math.inf)
        return max(latest + BUSY_SECONDS, self._events_end)
