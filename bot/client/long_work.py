"""Work with many calls, such as a sync, waits for slow nodes. A single request gives up after seconds,
because its user can simply repeat it."""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

from bot.core.context import PROGRESS_LINE, using
from bot.core.errors import LmsError
from bot.core.i18n import _

CALL_SECONDS = 180.0
"""For so long after its first failure, one call is repeated."""
OVERALL_SECONDS = 3600.0
"""After this time, the work goes on only while the nodes answer as fast as for a single request."""
QUIET_SECONDS = 3.0
"""A shorter wait, as for an election, is not shown."""


class LongWork:
    def __init__(self) -> None:
        self.progress = ""
        """Says how much is done. It is shown during a wait."""
        self.has_saved = False
        self._overall_deadline = time.monotonic() + OVERALL_SECONDS
        self._line = ""

    def deadline(self, first_failure: float) -> float:
        return min(first_failure + CALL_SECONDS, self._overall_deadline)

    def note_wait(self, seconds: float) -> None:
        if seconds >= QUIET_SECONDS:
            waiting = _("The course servers are slow. Still trying…")
            self.show(f"{waiting} {self.progress}".strip())

    def note_answer(self, *, to_write: bool) -> None:
        self.has_saved |= to_write
        self.show("")

    def show(self, line: str) -> None:
        if line != self._line and (show_line := PROGRESS_LINE.get()):
            show_line(line)
        self._line = line


LONG_WORK: ContextVar[LongWork | None] = ContextVar("long_work", default=None)


@contextmanager
def long_work() -> Iterator[LongWork]:
    """The client's calls in this block wait for slow nodes. An inner block is part of the outer one."""
    work = LONG_WORK.get() or LongWork()
    try:
        with using(LONG_WORK, work):
            yield work
    except LmsError as error:
        if error.reason == "NO_QUORUM" and work.has_saved:  # its message says that nothing was saved
            message = _("The course servers have stopped answering. A part is saved; try again for the rest.")
            raise LmsError("UNAVAILABLE", "INTERRUPTED", message) from error
        raise
    finally:
        work.progress = ""
        work.show("")
