"""The limits of the web chat, and how they are counted. docs/operators/web.md lists them."""

import asyncio
import time
from collections import Counter, deque
from collections.abc import AsyncIterator, Callable, Hashable, Iterator
from contextlib import AsyncExitStack, asynccontextmanager, contextmanager

from cachetools import TTLCache

from bot.adapters.web.responses import Refusal
from bot.core.i18n import _
from bot.core.messages import MB

DAY_SECONDS = 24 * 3600.0

UNUSED_SECONDS_MAX = 30 * DAY_SECONDS
"""A session expires if the page is neither opened nor written in for so long."""
SESSION_SECONDS_MAX = 180 * DAY_SECONDS
SHORT_SESSION_SECONDS = 12 * 3600.0
"""For staff on a device that is not their own. Browsers can restore a cookie that was to end with them."""
VISITOR_SECONDS_MAX = DAY_SECONDS
"""An unused chat without a session, a draft or a request to join is deleted after this time."""
FILE_SECONDS_MAX = 7 * DAY_SECONDS
"""Uploads and generated files are deleted after this time, unless a draft needs them."""
LARGE_FILE_BYTES_MIN = 50 * MB
LARGE_FILE_SECONDS_MAX = DAY_SECONDS

# Within WINDOW_SECONDS, from one network address. A whole lecture hall can share one.
WINDOW_SECONDS = 600.0
WRONG_PASSWORDS_FOR_USER_MAX = 10
WRONG_PASSWORDS_MAX = 500
NEW_BROWSERS_MAX = 5_000
VISITOR_POSTS_MAX = 6_000

LINK_SECONDS = 300.0
"""So long a link for a download works. Telegram first asks the user, and may ask for the file twice."""
LINKS_MAX = 100
"""Within WINDOW_SECONDS, for one user."""

# At the same time.
REQUESTS_MAX = 5_000
VISITOR_REQUESTS_MAX = 1_500
"""Their share of the requests, so that those who are signed in always have room."""
CALENDAR_REQUESTS_MAX = 64
BROWSER_REQUESTS_MAX = 64
BROWSER_POLLS_MAX = 3
"""Browsers open six connections to a server, for all tabs together. Further tabs take turns."""

FILES_MAX = 50
STAFF_FILE_BYTES_MIN = 100 * MB
"""For archives that the bot unpacks, also if the nodes store only smaller files."""
STALL_SECONDS = 60.0
"""A transfer ends if nothing moves for so long."""
UPLOAD_SECONDS_MAX = 1_800.0

KEYS_MAX = 50_000
RETRY_SECONDS = 3


class Rate:
    """How often each key was counted within WINDOW_SECONDS."""

    def __init__(self, count_max: int, clock: Callable[[], float] = time.monotonic) -> None:
        self._count_max = count_max
        self._clock = clock
        self._times = TTLCache[Hashable, deque[float]](KEYS_MAX, WINDOW_SECONDS, clock)

    def seconds_to_wait(self, key: Hashable) -> float:
        """0 if the key is below its limit."""
        times = self._times.get(key, deque())
        return max(0.0, times[0] + WINDOW_SECONDS - self._clock()) if len(times) == self._count_max else 0.0

    def count(self, key: Hashable) -> None:
        times = self._times.get(key) or deque(maxlen=self._count_max)
        times.append(self._clock())
        self._times[key] = times

    def take_back(self, key: Hashable) -> None:
        if times := self._times.get(key):
            times.pop()


class Concurrency:
    """How many of something are running, for each key."""

    def __init__(self, count_max: int) -> None:
        self._count_max = count_max
        self._running: Counter[str] = Counter()

    @contextmanager
    def admitted(self, key: str = "") -> Iterator[None]:
        """Raises Refusal at the limit."""
        if self._running[key] >= self._count_max:
            raise too_busy()
        self._running[key] += 1
        try:
            yield
        finally:
            self._running[key] -= 1
            if not self._running[key]:
                del self._running[key]


@asynccontextmanager
async def turn(seconds: float, *locks: asyncio.Lock | asyncio.Semaphore) -> AsyncIterator[None]:
    """Holds the locks during the block. Raises Refusal if they are not free within `seconds`."""
    async with AsyncExitStack() as held:
        try:
            async with asyncio.timeout(seconds):
                for lock in locks:
                    await held.enter_async_context(lock)
        except TimeoutError:
            raise too_busy() from None
        yield


def too_busy() -> Refusal:
    return Refusal(503, _("Too many requests at once. Please try again in a moment."), RETRY_SECONDS)
