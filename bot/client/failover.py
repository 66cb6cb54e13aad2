"""Sends a call to one node after another, until one answers or the time is up.

Every attempt of one call sends the same request, and writes are idempotent. An attempt ends in one of four
ways: answered, refused, certainly not processed (no connection or no quorum), or unknown (sent, but not
answered). If the outcome of one attempt is unknown, so is that of the call, whatever a later attempt returns.
"""

import asyncio
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping
from contextlib import (
    AbstractAsyncContextManager,
    AsyncExitStack,
    asynccontextmanager,
)
from random import Random
from typing import TYPE_CHECKING
from weakref import WeakValueDictionary

import grpc

from bot.client.course_details import KnownDetails
from bot.client.errors import (
    BUCKET_DOWN,
    NODE_REFUSES_WRITES,
    OUTCOME_UNKNOWN,
    TOO_MANY_QUESTIONS,
    TOO_MANY_UPLOADS,
    exhausted,
    is_transient,
    lms_error,
)
from bot.client.memory_budget import MemoryBudget
from bot.client.node_versions import NodesOutdated, NodeVersions
from bot.core.errors import LmsError
from bot.core.i18n import _
from bot.core.long_work import LongWork
from bot.core.messages import Role
from bot.core.previews.rehearsal import REHEARSING, EndOfRehearsal
from protos import lms_pb2
from protos.errors import ERRORS
from protos.limits import UPLOADS_MAX
from protos.lms_pb2_grpc import AdminServiceStub, LmsServiceStub
from protos.rules.replaced_clusters import proof_metadata
from protos.shared.keepalive import KEEPALIVE_OPTIONS
from protos.shared.tls import Certificate, open_channel

if TYPE_CHECKING:
    from protos.lms_pb2_grpc import AdminServiceAsyncStub, LmsServiceAsyncStub


type Attempt[T] = Callable[[LmsServiceAsyncStub, float], Awaitable[T]]
"""One attempt: takes a node's stub and a timeout in seconds."""
RETRY_SECONDS = 10.0
WORKING_SECONDS = 45.0
"""Replaces RETRY_SECONDS while a node extracts the text of a file: up to 25 seconds of CPU time."""
CONNECT_SECONDS = 1.0
STATUS_SECONDS = 1.0
SLOW_TRY_SECONDS = 60.0
"""In long work, the time for an attempt doubles up to this, which is the most that a node grants."""
UPLOADS_AT_ONCE = UPLOADS_MAX // 2
"""Half of a node's limit, which leaves room for other clients."""
UPLOAD_TURN_SECONDS = 900.0
DOWNLOAD_TURN_SECONDS = 120.0
DOWNLOADS_AT_ONCE = 6
"""Calls for a range of a file. The downloads of a class take turns with them."""
BACKOFF_SECONDS_MIN = 0.05
BACKOFF_SECONDS_MAX = 0.8
_CHANNEL_OPTIONS = (
    *KEEPALIVE_OPTIONS,
    ("grpc.initial_reconnect_backoff_ms", 100),
    # Also the timeout of one connection attempt: with the default of 20 s a restarted node is noticed late.
    ("grpc.min_reconnect_backoff_ms", 500),
    ("grpc.max_reconnect_backoff_ms", 1000),
    ("grpc.max_receive_message_length", 4 * 1024 * 1024),
)
_BEFORE_REQUEST_ID = frozenset({"INTERNAL", "RESOURCE_EXHAUSTED", "UNAUTHENTICATED"})
"""Codes that a node returns before it looks up the request id: they do not show what an earlier attempt did.
TOO_MANY_QUESTIONS is the exception."""


@asynccontextmanager
async def _in_turn(
    share: AbstractAsyncContextManager[None], seconds: float, reason: str = TOO_MANY_UPLOADS
) -> AsyncIterator[None]:
    """Holds the share in the block. Raises LmsError UNAVAILABLE after waiting for `seconds`."""
    async with AsyncExitStack() as held:
        try:
            async with asyncio.timeout(seconds):
                await held.enter_async_context(share)
        except TimeoutError:
            raise LmsError("UNAVAILABLE", reason, _(ERRORS[reason][1])) from None
        yield


class Unreachable(Exception):
    """The node is not connected, or must not be used: nothing was sent."""


class Backoff:
    """Exponential backoff with jitter, so that many clients do not retry at the same time."""

    def __init__(self, random: Random) -> None:
        self._random = random
        self._seconds = BACKOFF_SECONDS_MIN

    def reset(self) -> None:
        self._seconds = BACKOFF_SECONDS_MIN

    def next_seconds(self) -> float:
        seconds = self._seconds * self._random.uniform(0.5, 1.0)
        self._seconds = min(self._seconds * 2, BACKOFF_SECONDS_MAX)
        return seconds


class _Timing:
    """The times of one call. It is repeated for RETRY_SECONDS after its first failure, and for longer in
    `long_work`."""

    def __init__(self, try_seconds: float, node_count: int, work: LongWork | None) -> None:
        self.try_seconds = try_seconds
        self._node_count = node_count
        self._work = work
        self._began = time.monotonic()
        self._first_failure: float | None = None
        self._unable_to_write: set[str] = set()

    def note_error(self, node_id: str, error: LmsError) -> None:
        if error.reason in NODE_REFUSES_WRITES:
            self._unable_to_write.add(node_id)
        if self._work:
            self.try_seconds = min(2 * self.try_seconds, SLOW_TRY_SECONDS)

    def note_answer(self, *, to_write: bool) -> None:
        if self._work:
            self._work.note_answer(to_write=to_write)

    async def pause(self, seconds: float, refusal: LmsError | None) -> bool:
        """Returns False at once if no time would be left for another attempt."""
        now = time.monotonic()
        self._first_failure = self._first_failure or now
        is_working = refusal is not None and refusal.reason in {"EXTRACTION_RUNNING", "PREPARING_COPY"}
        deadline = self._first_failure + (WORKING_SECONDS if is_working else RETRY_SECONDS)
        if self._work and len(self._unable_to_write) <= self._node_count // 2:  # waiting frees no disk
            deadline = max(deadline, self._work.deadline(self._first_failure))
            self._work.note_wait(now - self._began)
        if now + seconds >= deadline:
            return False
        await asyncio.sleep(seconds)
        self.try_seconds = min(self.try_seconds, max(1.0, deadline - time.monotonic()))
        return True


class RunningUpload:
    """What the callers share who upload the same file at once."""

    def __init__(self) -> None:
        self.lock = asyncio.Lock()
        self.sent = 0
        self.is_complete = False


class Nodes:
    """One channel per node; prefers the node that answered last. Belongs to one event loop."""

    def __init__(
        self, addresses: Mapping[str, str], random: Random, certificate: Certificate | None = None
    ) -> None:
        if not addresses:
            raise ValueError("a client needs at least one node")
        self.addresses = dict(addresses)
        self.random = random
        self.certificate = certificate
        self.streams = 0
        """The number of open event streams."""
        self.versions = NodeVersions(self.addresses)
        self.course_details = KnownDetails()
        self.unended: set[str] = set()
        """The tokens of sessions that are still to be ended."""
        self.replaced: dict[str, str] = {}
        """The numbers of clusters that a recovery has replaced, each with the proof for their nodes."""
        self.file_limits: dict[Role, tuple[int, float]] = {}
        """The largest file for each role, and until when that needs no new call."""
        self.running_uploads = WeakValueDictionary[tuple[str, str], RunningUpload]()
        """By the session's token and the file's digest."""
        self._uploads = asyncio.Semaphore(UPLOADS_AT_ONCE)
        self._memory = MemoryBudget()
        self._downloads = asyncio.Semaphore(DOWNLOADS_AT_ONCE)
        self._channels: dict[str, grpc.aio.Channel] = {}
        self._stubs: dict[str, LmsServiceAsyncStub] = {}
        self._cluster_numbers: dict[str, frozenset[str]] = {}
        self._order = list(addresses)
        random.shuffle(self._order)

    async def call[T](
        self, attempt: Attempt[T], try_seconds: float, work: LongWork | None, *, writes: bool = False
    ) -> T:
        """Try one node after another, until the deadline of `_Timing`.

        Raises LmsError: a refusal at once; after the last attempt UNKNOWN/OUTCOME_UNKNOWN if a write may have
        been saved, else what a busy node gave as its reason, else UNAVAILABLE/NO_QUORUM. It does not wait
        for an upgrade: NodesOutdated.
        """
        timing = _Timing(try_seconds, len(self._order), work)
        maybe_saved = False
        refusal: LmsError | None = None
        backoff = Backoff(self.random)
        failures = 0
        while True:
            node_id = self._order[0]
            try:
                stub = await self.connected(node_id)
                answer = await attempt(stub, timing.try_seconds)
            except Unreachable:
                wait = 0.0
            except grpc.aio.AioRpcError as failure:
                error = lms_error(failure)
                if isinstance(error, NodesOutdated):
                    self.versions.note_refusal(node_id, error)
                    raise (exhausted(maybe_saved=True) if writes and maybe_saved else error) from failure
                if not is_transient(error) or error.retry_after >= RETRY_SECONDS:
                    no_outcome = error.code in _BEFORE_REQUEST_ID and error.reason != TOO_MANY_QUESTIONS
                    unknown = writes and maybe_saved and no_outcome
                    raise (exhausted(maybe_saved=True) if unknown else error) from failure
                maybe_saved = maybe_saved or error.reason == OUTCOME_UNKNOWN
                refusal, wait = None, error.retry_after
                if error.reason in NODE_REFUSES_WRITES:
                    refusal, wait = error, 0.0
                elif wait:
                    refusal = LmsError("UNAVAILABLE", error.reason, error.message)
                timing.note_error(node_id, error)
            else:
                timing.note_answer(to_write=writes)
                return answer
            failures += 1
            # A node that asks for a retry later is tried again: it may be busy with this very request.
            if not wait:
                self.avoid(node_id)
            if failures % len(self._order) == 0:
                if self.versions.are_all_too_old and not maybe_saved:
                    raise self.versions.error()
                wait = max(wait, backoff.next_seconds())
            # An outage of the bucket is no matter of seconds, and the user's chat waits meanwhile.
            is_hopeless = refusal and refusal.reason == BUCKET_DOWN and failures >= len(self._order)
            if is_hopeless or not await timing.pause(wait, refusal):
                raise (
                    refusal if refusal and not (writes and maybe_saved) else exhausted(writes and maybe_saved)
                )

    def upload_turn(self) -> AbstractAsyncContextManager[None]:
        """A node refuses uploads beyond its limit, so those of a whole class wait here, in their order."""
        return _in_turn(self._uploads, UPLOAD_TURN_SECONDS)

    def room_for(self, size: int) -> AbstractAsyncContextManager[None]:
        return _in_turn(self._memory.reserved(size), UPLOAD_TURN_SECONDS)

    def download_turn(self) -> AbstractAsyncContextManager[None]:
        return _in_turn(self._downloads, DOWNLOAD_TURN_SECONDS, "NODE_BUSY")

    def avoid(self, node_id: str) -> None:
        """Prefer the other nodes from now on."""
        if self._order[0] == node_id:
            self._order.append(self._order.pop(0))

    async def identify(self, node_id: str) -> lms_pb2.GetClusterStatusResponse | None:
        """Asks for the node's status, and notes its version and its cluster. If that is known to be replaced,
        the call stops the node. Returns None if it does not answer."""
        request, proofs = lms_pb2.GetClusterStatusRequest(), proof_metadata(self.replaced.values())
        try:
            status = await self.admin(node_id).GetClusterStatus(
                request, timeout=STATUS_SECONDS, metadata=proofs
            )
        except grpc.aio.AioRpcError as failure:
            if failure.code() is not grpc.StatusCode.DEADLINE_EXCEEDED:  # a busy node has kept its data
                self._cluster_numbers.pop(node_id, None)
            return None
        self.versions.note(node_id, status.rules_version)
        self._cluster_numbers[node_id] = frozenset(status.cluster_numbers)
        if status.leader_id:  # a recovered node without a leader may still refuse to start
            self.replaced = {**status.replaced_numbers, **self.replaced}
        if self.is_current(node_id):
            self.course_details.note_status(status)
        return status

    def is_current(self, node_id: str) -> bool:
        """Writes to a node with data from before a recovery would be lost. So after a recovery, each node
        must first show its cluster."""
        numbers = self._cluster_numbers.get(node_id, frozenset())
        return not self.replaced or (bool(numbers) and numbers.isdisjoint(self.replaced))

    @property
    def preferred(self) -> str:
        return self._order[0]

    async def connected(self, node_id: str) -> LmsServiceAsyncStub:
        """Connect first, so that any later failure means that the request was sent. Raises Unreachable."""
        channel = self._channel(node_id)
        if channel.get_state() is not grpc.ChannelConnectivity.READY:
            self._cluster_numbers.pop(node_id, None)  # it may return with another data folder
            await _connect(channel, node_id)
        if not self._is_usable(node_id):
            await self.identify(node_id)
        if not self._is_usable(node_id):
            raise Unreachable(node_id)
        return self._stubs[node_id]

    def _is_usable(self, node_id: str) -> bool:
        return node_id in self.versions.supported and self.is_current(node_id)

    def admin(self, node_id: str) -> AdminServiceAsyncStub:
        return AdminServiceStub(self._channel(node_id))

    def _channel(self, node_id: str) -> grpc.aio.Channel:
        if REHEARSING.get():
            raise EndOfRehearsal
        # Not in __init__: a channel binds to the running event loop.
        if node_id not in self._channels:
            self._channels[node_id] = open_channel(
                self.addresses[node_id], self.certificate, _CHANNEL_OPTIONS
            )
            self._stubs[node_id] = LmsServiceStub(self._channels[node_id])
        return self._channels[node_id]

    async def close(self) -> None:
        await asyncio.gather(*(channel.close() for channel in self._channels.values()))
        self._channels.clear()


async def _connect(channel: grpc.aio.Channel, node_id: str) -> None:
    """Raises Unreachable."""
    try:
        async with asyncio.timeout(CONNECT_SECONDS):
            while (state := channel.get_state(try_to_connect=True)) is not grpc.ChannelConnectivity.READY:
                if state is grpc.ChannelConnectivity.TRANSIENT_FAILURE:
                    raise Unreachable(node_id)
                await channel.wait_for_state_change(state)
    except TimeoutError:
        raise Unreachable(node_id) from None
