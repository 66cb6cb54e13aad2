"""Watch and Recheck. One task reads the applied state for all streams of events."""

import asyncio
from collections.abc import AsyncGenerator, Awaitable, Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from itertools import islice

from lms_cluster.api.limits import Deadline
from lms_cluster.api.student_files import StudentFiles
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.queries import AUDIENCES, SharedItems, events_after, latest_cursor
from lms_cluster.classroom.retractions import recheck
from lms_cluster.errors import LmsError, lms_error
from lms_cluster.node.replication import Reader
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.events import Audience
from storage.state.history import applied_index
from storage.state.models.log import Event
from storage.state.models.people import Session, User

PAUSE_SECONDS = 0.02
SESSIONS_PAUSE_SECONDS = 0.5
"""A stream whose session has ended gets no events, so it need not be closed at once."""
WATCHERS_MAX = 1_000

EVENTS_AT_ONCE = 100
STREAMS_AT_ONCE = 50
BEGIN_SECONDS = 3.0
FILES_SECONDS = 2.0
"""Events wait this long for the students' versions of their files."""

_live_sessions = Session.select(Session.token_sha256).join(User).where(~User.disabled)
_all_sessions = CompiledSelect(_live_sessions)
_sessions_of = CompiledSelect(_live_sessions.where(User.username.in_(LIST_PARAMETER)))
_sessions_with_role = CompiledSelect(_live_sessions.where(User.role.in_(LIST_PARAMETER)))
_recipients_after = CompiledSelect(
    Event.select(Event.audience, Event.username).distinct().where(Event.log_index > PARAMETER)
)


class Watcher:
    """An open stream. `wake` is set when it has to read again."""

    __slots__ = ("token_sha256", "wake")

    def __init__(self, token_sha256: bytes) -> None:
        self.token_sha256 = token_sha256
        self.wake = asyncio.Event()


class EventFeed:
    """Reads the state once for all watchers after entries were applied. Wakes those to whom a new event is
    addressed, and those whose session has ended."""

    def __init__(self, reader: Reader) -> None:
        self._reader = reader
        self._may_have_events, self._may_have_ended = asyncio.Event(), asyncio.Event()
        self._watchers: set[Watcher] = set()
        self._read_index: int | None = None
        """The events up to this log index have woken their watchers. None: unknown."""

    def notify(self) -> None:
        """Entries were applied. Called on the event loop."""
        self._may_have_events.set()
        self._may_have_ended.set()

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
        # After a restart, entries may have been missed.
        self._read_index = None
        self.notify()
        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(_on_each(self._may_have_events, self._wake_recipients, PAUSE_SECONDS))
            tasks.create_task(_on_each(self._may_have_ended, self._wake_ended, SESSIONS_PAUSE_SECONDS))

    async def _wake_recipients(self) -> None:
        if not self._watchers:
            self._read_index = None
            return
        self._read_index, tokens = self._reader.read_now(partial(_recipients, self._read_index))
        for watcher in self._watchers if tokens else ():
            if watcher.token_sha256 in tokens:
                watcher.wake.set()

    async def _wake_ended(self) -> None:
        if watchers := list(self._watchers):
            live = await self._reader.read(lambda: _tokens(_all_sessions.tuples()))
            for watcher in watchers:
                if watcher.token_sha256 not in live:
                    watcher.wake.set()


async def _on_each(changed: asyncio.Event, act: Callable[[], Awaitable[None]], pause_seconds: float) -> None:
    while True:
        await changed.wait()
        changed.clear()
        await act()
        await asyncio.sleep(pause_seconds)


def _recipients(after_index: int | None) -> tuple[int, set[bytes]]:
    """The applied index, and the sessions that may have an event after the index; all if that is None."""
    if after_index is None:
        return applied_index(), _tokens(_all_sessions.tuples())
    addressed = _recipients_after.tuples(after_index).fetchall()
    people = [username for audience, username in addressed if audience == Audience.PERSON]
    audiences = {audience for audience, _ in addressed}
    roles = [role for role, own in AUDIENCES.items() if audiences.intersection(own)]
    tokens = _tokens(_sessions_of.tuples(people)) if people else set()
    return applied_index(), tokens | _tokens(_sessions_with_role.tuples(roles) if roles else ())


def _tokens(rows: Iterable[tuple[bytes]]) -> set[bytes]:
    return {token for (token,) in rows}


Page = tuple[list[lms.WatchResponse], str, bool]
"""The next events of a stream, the cursor after everything that was read, and whether staff read them."""


@dataclass(slots=True, eq=False)
class _Read:
    watcher: Watcher
    cursor: str
    result: Page | LmsError | None = None


class EventStreams:
    def __init__(self, reader: Reader, feed: EventFeed, student_files: StudentFiles) -> None:
        self._reader = reader
        self._feed = feed
        self._student_files = student_files
        self._reading = asyncio.Lock()
        """An announcement wakes all streams. One thread reads for them, so that no Get waits behind them."""
        self._waiting: dict[_Read, None] = {}
        """In the order in which they get the lock."""

    async def watch(
        self, request: lms.WatchRequest, token_sha256: bytes
    ) -> AsyncGenerator[lms.WatchResponse]:
        """The first response has only a cursor. Raises LmsError SESSION_ENDED, INVALID_FIELD for a foreign
        cursor, and NO_QUORUM if the stream cannot start."""
        with self._feed.watching(token_sha256) as watcher:
            await self._reader.barrier(Deadline.after(BEGIN_SECONDS))
            first = request.cursor or self._reader.read_now(latest_cursor)
            events, cursor = await self._read(watcher, first)
            yield lms.WatchResponse(cursor=first)
            while True:
                for event in events:
                    yield event
                if len(events) < EVENTS_AT_ONCE:
                    await watcher.wake.wait()
                events, cursor = await self._read(watcher, cursor)

    async def recheck(
        self, request: lms.RecheckRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.RecheckResponse:
        """Raises LmsError SESSION_ENDED, INVALID_FIELD, NO_QUORUM."""
        principal = await self._reader.principal(token_sha256, deadline)
        response = await self._reader.read(partial(recheck, request, principal, self._reader.now_ms()))
        if not principal.is_staff:
            await self._student_files.describe([event.item for event in response.events], FILES_SECONDS)
        return response

    async def _read(self, watcher: Watcher, cursor: str) -> tuple[list[lms.WatchResponse], str]:
        """The stream that has the lock also reads for the next ones that wait for it."""
        own = _Read(watcher, cursor)
        self._waiting[own] = None
        try:
            async with self._reading:
                if own.result is None:
                    await self._read_together(list(islice(self._waiting, STREAMS_AT_ONCE)))
        finally:
            self._waiting.pop(own, None)
        if isinstance(own.result, LmsError):
            raise own.result
        assert own.result is not None  # noqa: S101 -- it was the first that waited
        events, after, is_staff = own.result
        if not is_staff:
            await self._student_files.describe([event.item for event in events], FILES_SECONDS)
        return events, after

    async def _read_together(self, reads: Sequence[_Read]) -> None:
        for each in reads:
            each.watcher.wake.clear()
        results = await self._reader.read(partial(_next_pages, reads, self._reader.now_ms()))
        for each, result in zip(reads, results, strict=True):
            each.result = result
            self._waiting.pop(each, None)


def _next_pages(reads: Sequence[_Read], now_ms: int) -> list[Page | LmsError]:
    results: list[Page | LmsError] = []
    shared: SharedItems = {}
    latest = latest_cursor()
    for each in reads:
        try:
            principal = principal_of(each.watcher.token_sha256)
            events = events_after(principal, each.cursor, EVENTS_AT_ONCE, now_ms, shared)
        except LmsError as error:
            results.append(error)
        else:
            after = events[-1].cursor if len(events) == EVENTS_AT_ONCE else latest
            results.append((events, after, principal.is_staff))
    return results
