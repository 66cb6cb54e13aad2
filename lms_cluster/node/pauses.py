"""A pause of a background loop, which an event can cut short."""

import asyncio
from collections.abc import Awaitable, Callable

Sleep = Callable[[float], Awaitable[None]]
"""`asyncio.sleep`, or `RaftNode.sleep` for a loop that has nothing to do."""


async def until_set(event: asyncio.Event, sleep: Sleep, seconds: float) -> None:
    """Returns when the event is set, or after the sleep. Clears the event."""

    async def set_later() -> None:
        await sleep(seconds)
        event.set()

    timer = asyncio.create_task(set_later())
    try:
        await event.wait()
    finally:
        timer.cancel()
    event.clear()
