"""Nodes in simulated time: `python -m tests.classday.node CLOCK …` starts a real node that reads the time of
day from the file CLOCK."""

import os
import sys
from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path
from types import SimpleNamespace

from lms_cluster.__main__ import main as run_node
from lms_cluster.node import node, replication, scheduler

POLL_SECONDS = 0.25
"""Simulated hours pass in a moment, so a node checks more often what is due."""


class SimulatedClock:
    """The system clock plus an offset, which is stored in the file at `path` for all processes.

    Timeouts still use the monotonic clock, so they do not expire when simulated days pass.
    """

    def __init__(self, path: Path) -> None:
        self._path = path

    def __call__(self) -> datetime:
        return datetime.now(UTC) + self._offset()

    def seconds(self) -> float:
        """Since the epoch."""
        return self().timestamp()

    def nanoseconds(self) -> int:
        """Since the epoch, to the microsecond."""
        return int(self.seconds() * 1_000_000) * 1_000

    def advance_to(self, moment: datetime) -> None:
        """Never sets the clock back."""
        self.set_offset(self._offset() + max(timedelta(), moment - self()))

    def set_offset(self, offset: timedelta) -> None:
        new = self._path.with_suffix(".new")
        new.write_text(f"{offset.total_seconds()}")
        os.replace(new, self._path)  # noqa: PTH105 -- atomic for the readers

    def _offset(self) -> timedelta:
        return timedelta(seconds=float(self._path.read_text())) if self._path.exists() else timedelta()


def use_clock(path: Path) -> None:
    """For the node that starts in this process."""
    clock = SimulatedClock(path)
    # Only these modules: gRPC calculates its deadlines from the time of day.
    vars(replication).update(time=SimpleNamespace(time_ns=clock.nanoseconds))
    vars(node).update(Services=partial(node.Services, clock=clock.seconds))
    scheduler.POLL_SECONDS = POLL_SECONDS


def main() -> None:
    use_clock(Path(sys.argv.pop(1)))
    run_node()


if __name__ == "__main__":
    main()
