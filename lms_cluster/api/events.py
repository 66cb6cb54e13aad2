"""Watch: streams events to clients. One task reads the applied state for all of them."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncGenerator, Iterator
from contextlib import contextmanager
from functools import partial

from peewee import fn

from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.queries import events_after, latest_cursor
from lms_cluster.errors import LmsError, lms_error
from lms_cluster.node.replication import Reader
from protos import lms_pb2 as lms
from storage.state.models.log import Event

PAUSE_SECONDS = 0.02
WATCHERS_MAX = 1_000

EVENTS_AT_ONCE = 100
BEGIN_SECONDS = 3.0


class Watcher:
    """An open stream. `wake` is set when it has to read again."""

    __slots__ = ("token_sha256", "wake")

    def __init__(self, token_sha256: bytes) -> None:
        self.token_sha256 = token_sha256
        self.wake = asyncio.Event()


class EventFeed:
    """Reads the state once for all watchers after entries were applied. Wakes them if there are new events,
    and a watcher whose session has ended."""

    def __init__(self, reader: Reader) -> None:
        self._reader = reader
        self._applied = asyncio.Event()
        self._watchers: set[Watcher] = set()
        self._newest_event = 0

    def notify(self) -> None:
        """Entries were applied. Called on the event loop."""
        self._applied.set()

    @contextmanager
    def watching(self, token_sha256: bytes) -> Iterator[Watcher]:
        """Raises LmsError TOO_MANY_WATCHERS."""
        if len(self._watchers) >= WATCHERS_MAX:
            raise lms_error("TOO_MANY_WATCHERS", retry_seconds=5.0)
        watcher = Watcher(token_sha256)
        self._watchers.add(watcher)
        try:
            yield watcher
        finally:
            self._watchers.discard(watcher)

    async def run(self) -> None:
        self._applied.set()  # after a restart, entries may have been missed
        while True:
            await self._applied.wait()
            self._applied.clear()
            if self._watchers:
                await self._wake_watchers()
            await asyncio.sleep(PAUSE_SECONDS)

    async def _wake_watchers(self) -> None:
        tokens = {watcher.token_sha256 for watcher in self._watchers}
        newest, ended = await self._reader.read(lambda: (_newest_event(), _ended(tokens)))
        has_new_events = newest != self._newest_event
        self._newest_event = newest
        for watcher in self._watchers:
            if has_new_events or watcher.token_sha256 in ended:
                watcher.wake.set()


def _newest_event() -> int:
    """The log index of the newest event; 0 before the first."""
    return Event.select(fn.MAX(Event.log_index)).scalar() or 0


def _ended(tokens: set[bytes]) -> set[bytes]:
    return {token for token in tokens if not _alive(token)}


def _alive(token_sha256: bytes) -> bool:
    try:
        principal_of(token_sha256)
    except LmsError:
        return False
    return True


class EventStreams:
    def __init__(self, reader: Reader, feed: EventFeed) -> None:
        self._reader = reader
        self._feed = feed

    async def watch(
        self, request: lms.WatchRequest, token_sha256: bytes
    ) -> AsyncGenerator[lms.WatchResponse]:
        """The first response has only a cursor. Raises LmsError SESSION_ENDED, INVALID_FIELD for a foreign
        cursor, and NO_QUORUM if the stream cannot start."""
        with self._feed.watching(token_sha256) as watcher:
            principal = await self._reader.principal(token_sha256, Deadline.after(BEGIN_SECONDS))
            cursor = request.cursor or await self._reader.read(latest_cursor)
            # Checks the cursor.
            await self._reader.read(lambda: events_after(principal, cursor, 1, self._reader.now_ms()))
            yield lms.WatchResponse(cursor=cursor)
            while True:
                watcher.wake.clear()
                events, cursor = await self._reader.read(
                    partial(_next, token_sha256, cursor, self._reader.now_ms())
                )
                for event in events:
                    yield event
                if len(events) < EVENTS_AT_ONCE:
                    await watcher.wake.wait()


def _next(token_sha256: bytes, cursor: str, now_ms: int) -> tuple[list[lms.WatchResponse], str]:
    """The next events, and the cursor after everything that was read."""
    principal = principal_of(token_sha256)
    events = events_after(principal, cursor, EVENTS_AT_ONCE, now_ms)
    return events, events[-1].cursor if len(events) == EVENTS_AT_ONCE else latest_cursor()
