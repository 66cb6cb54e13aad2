"""The context variables of a message, and how to set one for a block."""

from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Any

SHARED_READS: ContextVar[dict[object, Any] | None] = ContextVar("shared_reads", default=None)
"""The responses to the reads for one message, until a command runs or anything is posted. The reading of a
sentence, the checks of arguments and the card often need the same items."""

PROGRESS_LINE: ContextVar[Callable[[str], None] | None] = ContextVar("progress_line", default=None)
"""Shows a line about a slow upload or slow nodes. Each replaces the last, and an empty one removes it."""

AFTER_WAITING: ContextVar[Callable[[], Awaitable[None]] | None] = ContextVar("after_waiting", default=None)
"""While a notification is sent: an adapter awaits this if the message had to wait. It raises TakenBack."""


@contextmanager
def using[T](variable: ContextVar[T], value: T) -> Iterator[None]:
    token = variable.set(value)
    try:
        yield
    finally:
        variable.reset(token)
