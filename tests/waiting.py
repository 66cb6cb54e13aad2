"""Waits for a condition that has no event. A test that has an event, a queue or a stream waits on that."""

from __future__ import annotations

import asyncio
import inspect
import time
from collections.abc import Awaitable, Callable
from typing import TypeVar

T = TypeVar("T")

DEADLINE_SECONDS = 60.0
"""Only a test that fails waits so long."""
PAUSE_SECONDS_MIN = 0.005
PAUSE_SECONDS_MAX = 0.2


async def eventually(probe: Callable[[], Awaitable[T] | T], seconds: float = DEADLINE_SECONDS) -> T:
    """Calls `probe`, which may be async, until it returns a true value. Returns that value. Raises
    TimeoutError."""
    async with asyncio.timeout(seconds):
        while True:
            began = time.process_time()
            result = probe()
            if inspect.isawaitable(result):
                result = await result
            if result:
                return result
            await asyncio.sleep(_pause_after(time.process_time() - began))


async def eventually_in_thread(probe: Callable[[], T], seconds: float = DEADLINE_SECONDS) -> T:
    """Like `eventually`, for a probe that would block the event loop."""
    return await eventually(lambda: asyncio.to_thread(probe), seconds)


def wait_until(probe: Callable[[], T], seconds: float = DEADLINE_SECONDS) -> T:
    """Like `eventually`, for code without an event loop."""
    deadline = time.monotonic() + seconds
    while True:
        began = time.process_time()
        if result := probe():
            return result
        if time.monotonic() > deadline:
            raise TimeoutError(f"not within {seconds} s")
        time.sleep(_pause_after(time.process_time() - began))


def _pause_after(cpu_seconds: float) -> float:
    """An expensive probe is called less often, so that it leaves the CPU to the code under test."""
    return min(max(10 * cpu_seconds, PAUSE_SECONDS_MIN), PAUSE_SECONDS_MAX)
