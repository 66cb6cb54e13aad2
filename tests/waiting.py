"""Waits for a condition that has no event. A test that has an event, a queue or a stream waits on that."""

import asyncio
import inspect
import time
from collections.abc import Awaitable, Callable

DEADLINE_SECONDS = 60.0
"""Only a test that fails waits so long."""
PAUSE_SECONDS_MIN = 0.005
PAUSE_SECONDS_MAX = 0.2


async def eventually[T](probe: Callable[[], Awaitable[T] | T], seconds: float = DEADLINE_SECONDS) -> T:
    """Calls `probe`, which may be async, until it returns a true value. Returns that value. Raises
    TimeoutError."""
    clock = asyncio.get_running_loop().time
    started = clock()
    async with asyncio.timeout(seconds):
        while True:
            cpu_before = time.process_time()
            result = probe()
            if inspect.isawaitable(result):
                result = await result
            if result:
                return result
            await asyncio.sleep(_pause(time.process_time() - cpu_before, clock() - started))


async def eventually_in_thread[T](probe: Callable[[], T], seconds: float = DEADLINE_SECONDS) -> T:
    """Like `eventually`, for a probe that would block the event loop."""
    return await eventually(lambda: asyncio.to_thread(probe), seconds)


def wait_until[T](probe: Callable[[], T], seconds: float = DEADLINE_SECONDS) -> T:
    """Like `eventually`, for code without an event loop."""
    started = time.monotonic()
    while True:
        cpu_before = time.process_time()
        if result := probe():
            return result
        if (waited := time.monotonic() - started) > seconds:
            raise TimeoutError(f"not within {seconds} s")
        time.sleep(_pause(time.process_time() - cpu_before, waited))


def _pause(probe_cpu_seconds: float, waited_seconds: float) -> float:
    """An expensive probe and a long wait get longer pauses, which leave the CPU to the code under test."""
    return min(max(10 * probe_cpu_seconds, waited_seconds / 100, PAUSE_SECONDS_MIN), PAUSE_SECONDS_MAX)
