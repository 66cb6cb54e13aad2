"""Cooperative cancellation of answers whose callers have disconnected."""

import threading
import time


class Stopped(Exception):
    """The work was cancelled before it had a result."""


class Stop:
    """A cancellation flag: set it from any thread; the worker checks it between two steps."""

    def __init__(self) -> None:
        self._event = threading.Event()

    def set(self) -> None:
        self._event.set()

    @property
    def is_set(self) -> bool:
        return self._event.is_set()

    def wait(self, seconds: float) -> None:
        """Sleeps for `seconds`. Raises Stopped as soon as the flag is set."""
        self._event.wait(seconds)
        self.check()

    def check(self) -> None:
        """Raises Stopped if the flag is set."""
        if self.is_set:
            raise Stopped


class StopAfter(Stop):
    """Set after `seconds`, or together with `parent`."""

    def __init__(self, seconds: float, parent: Stop) -> None:
        super().__init__()
        self._deadline = time.monotonic() + seconds
        self._parent = parent

    @property
    def is_set(self) -> bool:
        return super().is_set or self._parent.is_set or time.monotonic() >= self._deadline
