"""Dates requests, so that a busy server makes nobody late."""

import asyncio
import time
from collections import deque
from collections.abc import Callable, Iterable
from typing import NoReturn

from cachetools import LRUCache

TICK_SECONDS = 0.25
TICKS = 4
"""A tick takes two turns of the event loop. A request reaches its handler in fewer turns than these take."""
UPLOADS_KEPT = 10_000


class Arrivals:
    """The clock of a page cannot be trusted, and a request waits in the socket while the event loop is busy.
    So a request gets the time of an earlier turn of the loop. In an idle server, that is about a second ago,
    which allows for the network."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._clock = clock
        self._ticks = deque([clock()], maxlen=TICKS)
        self._lag_seconds = 0.0
        self._uploads = LRUCache[str, tuple[float, float]](UPLOADS_KEPT)
        """For each upload: for how long this process has held it up, and when its last part arrived."""

    def age_seconds(self) -> float:
        """The longest time for which a request that is read now can have waited."""
        return self._clock() - self._ticks[0]

    def busy_seconds(self) -> float:
        """A clock that runs only while the event loop works or is overdue. Call it in that loop."""
        return time.thread_time() + self._lag_seconds + self._overdue_seconds()

    def _overdue_seconds(self) -> float:
        return max(0.0, self._clock() - self._ticks[-1] - TICK_SECONDS)

    def note_upload(self, key: str, delay: float) -> None:
        self._uploads[key] = self._uploads.get(key, (0.0, 0.0))[0] + delay, self._clock()

    def take_delay(self, keys: Iterable[str]) -> float:
        """How much earlier a message with these uploads would have reached an idle process. The time since
        their end is deducted, because the user was not waiting for them."""
        found = [self._uploads.pop(key) for key in keys if key in self._uploads]
        since = self._clock() - self.age_seconds() - max((ended for _delay, ended in found), default=0.0)
        return max(0.0, sum(delay for delay, _ended in found) - max(0.0, since))

    async def keep_ticking(self) -> NoReturn:
        while True:
            await asyncio.sleep(TICK_SECONDS)
            self._lag_seconds += self._overdue_seconds()
            self._ticks.append(self._clock())
