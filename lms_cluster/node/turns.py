"""Lets the nodes take turns with work during which a node answers nobody."""

import asyncio
import random
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping
from contextlib import asynccontextmanager
from dataclasses import dataclass

from lms_cluster.api.limits import Deadline
from protos.lms_pb2 import GetClusterStatusResponse
from raft import NodeId

PAUSE_SECONDS_MAX = 0.3
WAIT_SECONDS_MAX = 600.0
"""A node whose disk hangs during its turn must not hold up the others for good."""


@dataclass(eq=False, repr=False)
class Turns:
    """A node first shows its claim in its status, and then asks the others. So of two nodes that reach each
    other, at least one sees the other's claim and steps back."""

    node_id: NodeId
    peers: Callable[[], Mapping[NodeId, str]]
    ask: Callable[[str], Awaitable[GetClusterStatusResponse | None]]

    def __post_init__(self) -> None:
        self.is_claimed = False
        self._lock = asyncio.Lock()

    @asynccontextmanager
    async def alone(self) -> AsyncIterator[None]:
        async with self._lock:
            deadline = Deadline.after(WAIT_SECONDS_MAX)
            try:
                self.is_claimed = True
                while await self._is_claimed_elsewhere() and deadline.remaining():
                    self.is_claimed = False
                    await asyncio.sleep(random.uniform(0, PAUSE_SECONDS_MAX))  # noqa: S311
                    self.is_claimed = True
                yield
            finally:
                self.is_claimed = False

    async def _is_claimed_elsewhere(self) -> bool:
        others = [address for node, address in self.peers().items() if node != self.node_id and address]
        tasks = [asyncio.ensure_future(self.ask(address)) for address in others]
        try:
            # Not gather: while both wait for a node that is down, two nodes would always see each other.
            for answer in asyncio.as_completed(tasks):
                if (status := await answer) and status.rewriting:
                    return True
            return False
        finally:
            for task in tasks:
                task.cancel()
