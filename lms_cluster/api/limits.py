"""Deadlines and limits: requests beyond a limit are refused with a time to retry, never queued."""

import asyncio
import time
from collections import Counter, OrderedDict, deque
from collections.abc import AsyncIterator, Callable, Hashable, Iterator
from contextlib import asynccontextmanager, contextmanager
from dataclasses import dataclass, field
from typing import Protocol

from cachetools import LRUCache

from lms_cluster.errors import lms_error

ANSWER_SECONDS = 0.1
ANSWER_PART = 0.1
"""The time that is reserved for sending the response: ANSWER_SECONDS, or this share of a short deadline."""

WRONG_MAX = 5
WRONG_PER_ADDRESS_MAX = 50
"""Wrong passwords for one account from one address. All chats of a bot share its address."""
LOCK_SECONDS = 600.0
HOUR_SECONDS = 3600.0
NAMES_MAX = 10_000
"""Beyond this, the oldest records are dropped, so that invented names cannot fill the memory."""


class Call(Protocol):
    """The part of a gRPC context that is used here."""

    def time_remaining(self) -> float | None: ...


@dataclass(frozen=True, slots=True)
class Deadline:
    at: float
    """On the clock of time.monotonic, in seconds."""

    @classmethod
    def after(cls, seconds: float) -> Deadline:
        return cls(time.monotonic() + seconds)

    @classmethod
    def of(cls, call: Call, *, default: float, at_most: float) -> Deadline:
        """The client's deadline. `default` applies if there is none, `at_most` limits any; both in
        seconds."""
        remaining = call.time_remaining()
        if remaining is None:
            return cls.after(default)
        return cls.after(min(at_most, remaining - min(ANSWER_SECONDS, remaining * ANSWER_PART)))

    def remaining(self) -> float:
        """Seconds, at least 0."""
        return max(0.0, self.at - time.monotonic())

    def limit(self) -> asyncio.Timeout:
        """`async with` raises TimeoutError at the deadline."""
        return asyncio.timeout(self.remaining())


class Admission:
    """Allows `limit` requests at a time, and refuses more."""

    def __init__(self, limit: int, reason: str, retry_seconds: float = 1.0) -> None:
        self._limit = limit
        self._reason = reason
        self._retry_seconds = retry_seconds
        self._running: Counter[str] = Counter()

    @property
    def is_idle(self) -> bool:
        return not any(self._running.values())

    @contextmanager
    def admitted(self, username: str = "") -> Iterator[None]:
        """With a `username`, the limit applies to each user. Raises LmsError with the `reason`."""
        if self._running[username] >= self._limit:
            raise lms_error(self._reason, retry_seconds=self._retry_seconds)
        self._running[username] += 1
        try:
            yield
        finally:
            self._running[username] -= 1
            if not self._running[username]:
                del self._running[username]


class HourlyUse:
    """How much each user has used within the last hour, on this node."""

    def __init__(self, limit: int, clock: Callable[[], float] = time.monotonic) -> None:
        self.limit = limit
        self._clock = clock
        self._used = LRUCache[str, deque[tuple[float, int]]](NAMES_MAX)

    def add(self, username: str, amount: int) -> None:
        self._used.setdefault(username, deque()).append((self._clock(), amount))

    def spend(self, username: str, reason: str, amount: int = 1) -> None:
        """Adds the amount if that much is left. Otherwise raises LmsError with the `reason`."""
        if seconds := self.seconds_until(username, amount):
            raise lms_error(reason, retry_seconds=max(1.0, seconds))
        self.add(username, amount)

    def left(self, username: str) -> int:
        since = self._clock() - HOUR_SECONDS
        used = self._used.get(username, deque())
        while used and used[0][0] <= since:
            used.popleft()
        if not used:
            self._used.pop(username, None)
        return max(0, self.limit - sum(amount for _, amount in used))

    def seconds_until(self, username: str, amount: int) -> float:
        """How long the user has to wait until this amount is left; 0 if it is left now."""
        missing = min(amount, self.limit) - self.left(username)
        for at, freed in self._used.get(username, ()):
            if missing <= 0:
                break
            missing -= freed
            if missing <= 0:
                return at + HOUR_SECONDS - self._clock()
        return 0.0


@dataclass(slots=True)
class Attempt:
    """The record of one key. `wrong` counts since the last success or lock."""

    wrong: int = 0
    last_at: float = 0.0
    lock: asyncio.Lock = field(default_factory=asyncio.Lock)
    callers: int = 0
    """Running and waiting attempts."""


class LoginLimiter:
    """Locks a key for ten minutes after `wrong_max` wrong attempts, on this node. Counts are not replicated,
    because attackers could then write to the log.

    Unknown names are locked as well, so a lock reveals nothing. Attempts for one key run one after another.
    """

    def __init__(self, clock: Callable[[], float] = time.monotonic, wrong_max: int = WRONG_MAX) -> None:
        self._clock = clock
        self._wrong_max = wrong_max
        # No LRUCache: it would drop a lock for each attempt that merely runs.
        self._names: OrderedDict[Hashable, Attempt] = OrderedDict()

    def __len__(self) -> int:
        """The number of records."""
        return len(self._names)

    @asynccontextmanager
    async def attempt(self, key: Hashable, reason: str = "LOCKED") -> AsyncIterator[Attempt]:
        """Call `wrong` or `right` inside. Raises LmsError with the `reason` if the key is locked."""
        record = self._names.setdefault(key, Attempt())
        self._names.move_to_end(key)
        record.callers += 1
        try:
            async with record.lock:
                self._require_unlocked(record, reason)
                yield record
        finally:
            record.callers -= 1
            self._forget(key, record)

    def _require_unlocked(self, record: Attempt, reason: str) -> None:
        if record.wrong >= self._wrong_max:
            left = record.last_at + LOCK_SECONDS - self._clock()
            if left > 0:
                raise lms_error(reason, retry_seconds=left)
            record.wrong = 0

    def _forget(self, key: Hashable, record: Attempt) -> None:
        """Drops records without wrong attempts: they cost nothing to create, and could displace locks."""
        if not record.wrong and not record.callers and self._names.get(key) is record:
            del self._names[key]
        elif len(self._names) > NAMES_MAX:
            self._names.popitem(last=False)

    def wrong(self, record: Attempt) -> None:
        now = self._clock()
        if now - record.last_at > LOCK_SECONDS:
            record.wrong = 0
        record.wrong += 1
        record.last_at = now

    def right(self, key: Hashable) -> None:
        self._names.pop(key, None)
