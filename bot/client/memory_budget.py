"""Limits the memory for files that are on their way to the nodes."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager

BYTES_MAX = 64 * 1024 * 1024
UNIT_BYTES = 256 * 1024


class MemoryBudget:
    """Callers get their share in the order of their arrival. Belongs to one event loop."""

    def __init__(self) -> None:
        self._units = asyncio.Semaphore(BYTES_MAX // UNIT_BYTES)
        self._taking = asyncio.Lock()
        """Without it, several callers could each hold a part of their share, and wait for the rest."""

    @asynccontextmanager
    async def reserved(self, size: int) -> AsyncIterator[None]:
        """A size above the limit takes the whole budget."""
        async with AsyncExitStack() as held:
            async with self._taking:
                for _ in range(0, min(size, BYTES_MAX), UNIT_BYTES):
                    await held.enter_async_context(self._units)
            yield
