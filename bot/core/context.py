"""The context variables that connect an adapter to the work for a message, and how to set one."""

from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar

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
