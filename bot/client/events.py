"""The event stream."""

import asyncio
from collections.abc import AsyncGenerator, AsyncIterator, Iterable
from contextlib import aclosing
from dataclasses import dataclass, field
from datetime import UTC, datetime
from itertools import batched
from typing import NamedTuple

import grpc

from bot.client.errors import is_transient, lms_error
from bot.client.failover import Backoff, Unreachable
from bot.client.reading import PAGE_SIZE, READ_SECONDS, item_class, item_of
from bot.client.writing import Calls
from protos import lms_pb2

CURSOR_SECONDS = 10.0
# A stream is reopened within this time, because a partitioned node or a dead connection looks like a quiet
# classroom.
STREAM_SECONDS = 60.0
# When a node dies, all its streams break at once. Their reopening is spread over this time for each open
# stream, so that it does not delay the calls for which people wait.
REOPEN_SECONDS = 0.02


@dataclass(frozen=True, slots=True)
class Event:
    """`kind` is 0 in the first event of a stream, which has only a cursor."""

    cursor: str
    kind: lms_pb2.EventKind.ValueType
    item: object
    """None if the event has none, or one of a later release."""
    happened_at: datetime | None = None


class RecheckSource(NamedTuple):
    """An item or an event, as it was at the log index `read_index`."""

    read_index: int
    item_id: str = ""
    cursor: str = ""


@dataclass(slots=True)
class Rechecked:
    gone: set[RecheckSource] = field(default_factory=set)
    changed: set[RecheckSource] = field(default_factory=set)
    events: list[Event] = field(default_factory=list)
    index: int = 0
    """The other sources are current up to this log index."""


class EventCalls(Calls):
    async def recheck(self, sources: Iterable[RecheckSource], *, with_events: bool = False) -> Rechecked:
        """Asks which of the items and events were taken back or edited after they were read."""
        result = Rechecked()
        for part in batched(sources, PAGE_SIZE, strict=False):
            messages = [lms_pb2.RecheckSource(**each._asdict()) for each in part]
            request = lms_pb2.RecheckRequest(sources=messages, with_events=with_events)
            response = await self._call(lambda stub: stub.Recheck, request, READ_SECONDS, self._bearer)
            result.gone.update(part[place] for place in response.gone)
            result.changed.update(part[place] for place in response.changed)
            result.events += map(_event, response.events)
            result.index = result.index or response.applied_index
        result.events.sort(key=lambda each: [*map(int, each.cursor.split("."))])
        return result

    async def watch(self, cursor: str) -> AsyncIterator[Event]:
        """Yields each event after `cursor` once (only new ones if it is empty), across failovers.

        Raises LmsError UNAUTHENTICATED when the session ends.
        """
        self._nodes.streams += 1
        try:
            async with aclosing(self._events(cursor)) as events:
                async for event in events:
                    yield event
        finally:
            self._nodes.streams -= 1

    async def latest_cursor(self) -> str:
        """The cursor after all past events; empty if no node answers in time."""
        try:
            async with asyncio.timeout(CURSOR_SECONDS), aclosing(self._events("")) as events:
                return (await anext(events)).cursor
        except TimeoutError:
            return ""

    async def _events(self, cursor: str) -> AsyncGenerator[Event]:
        random = self._nodes.random
        backoff = Backoff(random)
        # Streams that begin together are not reopened together.
        seconds = STREAM_SECONDS * random.uniform(0.25, 1)
        while True:
            node_id = self._nodes.preferred
            received = False
            try:
                stub = await self._nodes.connected(node_id)
                request = lms_pb2.WatchRequest(cursor=cursor)
                call = stub.Watch(request, timeout=seconds, metadata=self._bearer)
                try:
                    async for message in call:
                        received = True
                        backoff.reset()
                        event = _event(message)
                        if not event.kind and event.cursor == cursor:
                            continue
                        cursor = event.cursor
                        yield event
                finally:
                    call.cancel()
            except Unreachable:
                pass
            except grpc.aio.AioRpcError as failure:
                error = lms_error(failure)
                if received and failure.code() is grpc.StatusCode.DEADLINE_EXCEEDED:
                    seconds = STREAM_SECONDS
                    continue
                if not is_transient(error):
                    raise error from failure
            self._nodes.avoid(node_id)
            await asyncio.sleep(
                backoff.next_seconds() + random.uniform(0, REOPEN_SECONDS * self._nodes.streams)
            )


def log_index_of(cursor: str) -> int:
    """Returns the index of the log entry that has caused the event with this cursor."""
    return int(cursor.partition(".")[0])


def _event(message: lms_pb2.WatchResponse) -> Event:
    data = message.item.WhichOneof("data")
    kind = item_class(data) if data else None
    happened_at = message.time.ToDatetime(UTC) if message.HasField("time") else None
    return Event(message.cursor, message.kind, item_of(kind, message.item) if kind else None, happened_at)
