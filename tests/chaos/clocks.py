"""When the clock of each node was wrong, which explains a refusal by that node."""

import math
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field

from bot.client import LmsError
from lms_cluster.errors import lms_error
from raft import NodeId

CLOCK_WRONG = "CLOCK_WRONG"


@dataclass(slots=True)
class WrongClocks:
    _ends: dict[NodeId, float] = field(default_factory=dict)
    """When the last fault of each clock ended, in seconds of the monotonic clock."""

    @contextmanager
    def wrong(self, node_id: NodeId) -> Iterator[None]:
        self._ends[node_id] = math.inf
        try:
            yield
        finally:
            self._ends[node_id] = time.monotonic()

    def explain(self, error: LmsError, since: float) -> bool:
        """Whether a call that began at `since`, and has just ended, was refused by a node whose clock was
        wrong at some time during the call."""
        return error.reason == CLOCK_WRONG and any(
            end >= since and str(error) == str(lms_error(CLOCK_WRONG, node=node_id))
            for node_id, end in self._ends.items()
        )
