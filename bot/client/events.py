"""The event stream."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncGenerator, AsyncIterator
from contextlib import aclosing
from dataclasses import dataclass
from datetime import UTC, datetime

import grpc

from bot.client.connection import Backoff, Calls, Unreachable, is_transient, item_class, item_of, lms_error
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


class EventCalls(Calls):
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


def _event(message: lms_pb2.WatchResponse) -> Event:
    data = message.item.WhichOneof("data")
    kind = item_class(data) if data else None
    happened_at = message.time.ToDatetime(UTC) if message.HasField("time") else None
    return Event(message.cursor, message.kind, item_of(kind, message.item) if kind else None, happened_at)
