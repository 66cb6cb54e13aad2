"""The connections to the tutor servers, and the order in which a call tries them."""

import asyncio
import hashlib
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import TYPE_CHECKING

import grpc

from protos.shared.keepalive import KEEPALIVE_OPTIONS
from protos.shared.logs import Logger
from protos.shared.tls import Certificate, open_channel
from protos.tutor_pb2 import WRITER_STATE_READY, GetTutorStatusRequest, GetTutorStatusResponse
from protos.tutor_pb2_grpc import TutorServiceStub

if TYPE_CHECKING:
    from protos.tutor_pb2_grpc import TutorServiceAsyncStub

STATUS_SECONDS = 3.0
"""A busy tutor may be slow. One that is gone is noticed by its closed connection."""
POLL_SECONDS = 1.0
CHANNEL_OPTIONS = (
    *KEEPALIVE_OPTIONS,
    ("grpc.initial_reconnect_backoff_ms", 100),
    ("grpc.max_reconnect_backoff_ms", 1_000),
    ("grpc.max_receive_message_length", 4 << 20),
)
IMBALANCE_MAX = 1
"""A question goes to its usual server, unless that exceeds the least busy one by more questions than this."""

_log = Logger(__name__)


class TutorServer:
    """Create it on the event loop, and call `close` at the end."""

    def __init__(self, address: str, certificate: Certificate | None = None) -> None:
        self.address = address
        self.reachable = False
        """Whether the last status request succeeded."""
        self.failure = ""
        """The details of the last error of a status request."""
        self.status = GetTutorStatusResponse()
        """The last known status."""
        self.completed_index = ""
        """The id of its index when this node last completed it."""
        self.questions: Counter[str] = Counter()
        """The calls in progress, by the key of their question."""
        self._channel = open_channel(address, certificate, CHANNEL_OPTIONS)
        self.stub: TutorServiceAsyncStub = TutorServiceStub(self._channel)

    @property
    def has_index(self) -> bool:
        return self.reachable and bool(self.status.index_id)

    @property
    def readiness(self) -> tuple[bool, ...]:
        """Greater for a server with better answers: one that has just started lacks models and index."""
        is_complete = self.has_index and self.completed_index == self.status.index_id
        return self.reachable, self.has_index, self.status.writer == WRITER_STATE_READY, is_complete

    @contextmanager
    def working_on(self, key: str) -> Iterator[None]:
        self.questions[key] += 1
        try:
            yield
        finally:
            self.questions -= Counter([key])

    async def watch(self, on_status: Callable[[], None]) -> None:
        """Polls the status."""
        while True:
            try:
                status = await self.stub.GetTutorStatus(GetTutorStatusRequest(), timeout=STATUS_SECONDS)
            except grpc.aio.AioRpcError as error:
                if self.reachable:
                    _log.warning("tutor unreachable", address=self.address, code=error.code().name)
                self.reachable, self.failure = False, error.details() or ""
            else:
                if not self.reachable:
                    _log.info("tutor reachable", address=self.address, model=status.model)
                self.reachable, self.status = True, status
            on_status()
            await asyncio.sleep(POLL_SECONDS)

    async def close(self) -> None:
        await self._channel.close()


def in_order(servers: Sequence[TutorServer], key: str) -> list[TutorServer]:
    """The reachable servers, or all if none is, in the order in which they are asked. Questions with the same
    `key` go to the same server, which answers them once: by rendezvous hashing, within IMBALANCE_MAX."""
    candidates = [each for each in servers if each.reachable] or servers
    best = max(each.readiness for each in candidates)
    least = min(len(each.questions) for each in candidates if each.readiness == best)

    def preference(server: TutorServer) -> tuple[object, ...]:
        has_room = len(server.questions) <= least + IMBALANCE_MAX
        weight = hashlib.sha256(f"{server.address}\0{key}".encode()).digest()
        return server.readiness, key in server.questions, has_room, weight

    return sorted(candidates, key=preference, reverse=True)
