"""A clock for the event loop that stands still while the loop waits for a CPU.

The nodes of these tests tick every 20 ms. On a busy machine they would otherwise time out and elect leaders
all the time. Only Linux tells how long a thread has waited; elsewhere the clock is the usual one.
"""

import asyncio
import os
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from unittest.mock import patch

STATISTICS = Path("/proc/thread-self/schedstat")


@contextmanager
def fair_clock() -> Iterator[None]:
    if not STATISTICS.exists():
        yield
        return
    with STATISTICS.open("rb") as statistics:

        def waited() -> float:
            return int(os.pread(statistics.fileno(), 100, 0).split()[1]) / 1e9

        before, latest = waited(), 0.0

        def now() -> float:
            nonlocal latest
            latest = max(latest, time.monotonic() - (waited() - before))
            return latest

        with patch.object(asyncio.get_running_loop(), "time", now):
            yield
