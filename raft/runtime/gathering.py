"""Lets concurrent callers share a batch.

A batch costs as much as a dozen calls, whatever its size: messages, commits, and threads that wake up. gRPC
hands calls to the node one at a time, each after several turns of the event loop. A batch is committed
after not many more turns. So without a wait it would hold only a few calls, however many there are.

Most of the leader's time for each call is spent in gRPC and asyncio. uvloop does not reduce it.
"""

import asyncio
from collections.abc import Callable
from typing import Final

STEP_SECONDS: Final = 0.001
STEPS_MAX: Final = 24
QUIET_STEPS: Final = 2


class Gathering:
    """A caller that is alone does not wait. Others wait until no further one has arrived for QUIET_STEPS
    steps, but for STEPS_MAX steps at most. Then `on_over` is called."""

    def __init__(self, on_over: Callable[[], None]) -> None:
        self.is_over = True
        self._on_over = on_over
        self._arrived = 0
        self._was_crowded = False

    def arrive(self, *, is_alone: bool) -> None:
        """`is_alone`: no earlier caller is still waiting for a result."""
        self._arrived += 1
        if self._arrived == 1 and (self._was_crowded or not is_alone):
            self.is_over = False
            self._step(0, 0, 0)
        elif self.is_over:
            self._on_over()

    def leave(self) -> None:
        """The callers that have arrived form a batch now. Call it only when the wait is over."""
        self._was_crowded, self._arrived = self._arrived > 1, 0

    def _step(self, step: int, arrived_before: int, quiet_steps: int) -> None:
        quiet_steps = 0 if self._arrived > arrived_before else quiet_steps + 1
        if quiet_steps < QUIET_STEPS and step < STEPS_MAX:
            loop = asyncio.get_running_loop()
            loop.call_later(STEP_SECONDS, self._step, step + 1, self._arrived, quiet_steps)
        else:
            self.is_over = True
            self._on_over()
