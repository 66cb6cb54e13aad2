"""Lets a bot begin again when the cluster was restored from a backup.

The restored cluster gives the lost ids, user names and positions in the notifications to other things. So
nothing in the store can be trusted, and the bot continues as after the loss of its disk.
"""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Callable, Coroutine
from contextlib import suppress
from typing import Any

from bot.client import LmsClient
from bot.store import BotStore

log = logging.getLogger(__name__)

POLL_SECONDS = 3.0
START_SECONDS_MAX = 3.0


async def across_restores(
    client: LmsClient, store: BotStore, serve: Callable[[], Coroutine[Any, Any, None]]
) -> None:
    """Runs `serve`, and starts it again after each restore. Raises what it raises, and OSError."""
    numbers: frozenset[str] = frozenset()
    with suppress(TimeoutError):
        async with asyncio.timeout(START_SECONDS_MAX):
            numbers = await _restored_cluster(client, store)
    while True:
        if numbers:
            aside = store.set_aside()
            store.keep_cluster_numbers(numbers)
            log.warning("a backup was restored; the earlier chats are in %s until the next erasure", aside)
        serving, watching = asyncio.create_task(serve()), asyncio.create_task(_until_restore(client, store))
        try:
            await asyncio.wait({serving, watching}, return_when=asyncio.FIRST_COMPLETED)
        finally:
            serving.cancel()
            watching.cancel()
            await asyncio.wait({serving, watching})
        if not serving.cancelled():
            return serving.result()
        numbers = watching.result()


async def _until_restore(client: LmsClient, store: BotStore) -> frozenset[str]:
    while True:
        await asyncio.sleep(POLL_SECONDS)
        with suppress(OSError):  # the chats report a full disk
            if numbers := await _restored_cluster(client, store):
                return numbers


async def _restored_cluster(client: LmsClient, store: BotStore) -> frozenset[str]:
    """The cluster's numbers if it was restored since the store's last use; otherwise none."""
    numbers, is_restored = await client.origin()
    known = store.cluster_numbers()
    if is_restored and known and known.isdisjoint(numbers):
        return numbers
    store.keep_cluster_numbers(numbers)
    return frozenset()
