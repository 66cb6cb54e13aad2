"""Work with many calls, such as a sync, waits for slow nodes. A single request gives up after seconds,
because its user can simply repeat it."""

import time

from bot.core.context import PROGRESS_LINE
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
