"""Repeats a call to a chat service while the service is down."""

import asyncio
import time
from collections.abc import Awaitable, Callable
from itertools import count

from bot.core.messages import (
    ChatGone,
    Refused,
)
from protos.shared.logs import Logger

log = Logger(__name__)


RETRY_SECONDS = 300.0
FALLBACK_SECONDS = 60.0
"""Most outages are shorter; after that a reply is also tried without its buttons and files."""
BACKOFF_SECONDS_MIN = 1.0
BACKOFF_SECONDS_MAX = 10.0


async def send_with_retry[T](*ways: Callable[[], Awaitable[T]]) -> T | None:
    """Call the first of `ways` until it succeeds, for RETRY_SECONDS, and return its result, or None.

    The others are fallbacks. They are tried if the service rejects the first one, or after FALLBACK_SECONDS.
    The chat waits meanwhile, and its message is not marked as handled: after a restart it is delivered again.
    Raises ChatGone.
    """
    started = time.monotonic()
    pause = BACKOFF_SECONDS_MIN
    possible = list(ways)
    for attempt in count(1):
        for way in tuple(possible):
            try:
                return await way()
            except ChatGone:
                raise
            except Refused as refusal:
                log.warning("the chat service rejects a message", why=str(refusal))
                possible.remove(way)
            except Exception as failure:
                log.warning("cannot send a message", error=type(failure).__name__, exc_info=attempt == 2)
                if time.monotonic() - started < FALLBACK_SECONDS:
                    break
        if not possible or time.monotonic() - started >= RETRY_SECONDS:
            log.error("a message was not sent")
            break
        await asyncio.sleep(pause)
        pause = min(2 * pause, BACKOFF_SECONDS_MAX)
    return None
