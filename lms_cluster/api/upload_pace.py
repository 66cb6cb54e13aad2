"""How many chunks of an upload are under way in the log, where every other write waits behind them."""

import asyncio
import time
from collections.abc import Awaitable, Callable

from lms_cluster.api.limits import Deadline
from protos.limits import FILE_BYTES_MAX
from protos.lms_pb2 import PostResponse

CHUNKS_OF_NODE_MAX = 24
"""Of all uploads together."""
YIELD_SECONDS = 10.0
PAUSE_SHARE = 0.5
"""Of the time that the chunk before took."""


class UploadPace:
    """Belongs to one upload. A large file yields to other writes: for a while after each, it sends one chunk
    at a time, with pauses. A small file does not, because at a deadline everybody sends one."""

    def __init__(self, size: int, slots: asyncio.Semaphore) -> None:
        """The uploads of a node share the `slots`."""
        self._is_large = size > FILE_BYTES_MAX
        self._slots = slots
        self._running: set[asyncio.Task[None]] = set()
        self._yielding = Deadline.after(0)
        self._last_index = 0
        self._last_seconds = 0.0

    async def send(self, tasks: asyncio.TaskGroup, propose: Callable[[], Awaitable[PostResponse]]) -> None:
        """Returns when the chunk is under way."""
        if self._yielding.remaining() and self._running:
            await asyncio.wait(self._running)
            await asyncio.sleep(PAUSE_SHARE * self._last_seconds)
        await self._slots.acquire()
        try:
            task = tasks.create_task(self._observe(propose))
        except RuntimeError:  # an earlier chunk has just failed
            self._slots.release()
            raise
        self._running.add(task)
        task.add_done_callback(self._finish)

    async def _observe(self, propose: Callable[[], Awaitable[PostResponse]]) -> None:
        started = time.monotonic()
        index = (await propose()).index
        if self._is_large and 0 < self._last_index < index - 1:
            self._yielding = Deadline.after(YIELD_SECONDS)
        self._last_index, self._last_seconds = max(index, self._last_index), time.monotonic() - started

    def _finish(self, task: asyncio.Task[None]) -> None:
        self._running.remove(task)
        self._slots.release()
