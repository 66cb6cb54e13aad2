"""When the leader calls the platform again. A new leader starts without pauses."""

import time
from collections import Counter
from collections.abc import Hashable

POLL_SECONDS = 5.0
RETRY_SECONDS_MIN = 15.0
CHECK_SECONDS = 600.0
"""Between two looks at a platform that works. It is also the longest pause after failures."""


class Pauses:
    def __init__(self) -> None:
        self._failures: Counter[Hashable] = Counter()
        """How often each piece of work has failed in a row."""
        self._until: dict[Hashable, float] = {}

    def is_due(self, work: Hashable) -> bool:
        return time.monotonic() >= self._until.get(work, 0)

    def succeeded(self, work: Hashable) -> None:
        del self._failures[work]
        self._until[work] = time.monotonic() + CHECK_SECONDS

    def failed(self, work: Hashable) -> None:
        """The pause doubles with each failure."""
        seconds = RETRY_SECONDS_MIN * 2 ** min(self._failures[work], 20)
        self._failures[work] += 1
        self._until[work] = time.monotonic() + min(seconds, CHECK_SECONDS)
