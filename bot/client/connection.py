"""Calls to the cluster, with failover between its nodes, and the conversion of errors.

Every attempt of one call sends the same request, and writes are idempotent. An attempt ends in one of four
ways: answered, refused, certainly not processed (no connection or no quorum), or unknown (sent, but not
answered). If the outcome of one attempt is unknown, so is that of the call, whatever a later attempt returns.
"""

import asyncio
import copy
import hmac
import secrets
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable, Mapping
from contextlib import (
    AbstractAsyncContextManager,
    AsyncExitStack,
    asynccontextmanager,
)
from datetime import UTC
from functools import cache
from random import Random
from typing import TYPE_CHECKING, Any, Self, Unpack, cast
from uuid import uuid4
from weakref import WeakValueDictionary

import grpc
from google.protobuf.message import DecodeError, Message
from google.rpc import error_details_pb2, status_pb2

from bot.client.classmates import classmates_in, note_classmates
from bot.client.contract import KINDS, POST_FIELDS, Post
from bot.client.course_details import KnownDetails
from bot.client.derived import Thread
from bot.client.findings import doubtful_files, notes_among
from bot.client.memory_budget import MemoryBudget
from bot.client.node_versions import NODES_OUTDATED, NodesOutdated, NodeVersions
from bot.client.private_threads import thread_in
from bot.client.reads import note_reads, note_write
from bot.client.types import (
    VALUES,
    ListSlice,
    Receipt,
    Window,
    effect_from,
    from_message,
    message_with,
    to_message,
    translation,
)
from bot.client.values import Filter, Readable, TestRun
from bot.core.call_options import Caller, CallOptions, PressTimes
from bot.core.context import using
from bot.core.errors import LmsError
from bot.core.i18n import N_, _
from bot.core.long_work import LongWork
from bot.core.messages import Role
from bot.core.previews.effect_values import Person
from bot.core.previews.effects import Consent, EffectsChanged, Preview, report
from bot.core.previews.rehearsal import REHEARSING, EndOfRehearsal
from bot.core.previews.score_changes import ScoreChanges, collect
from bot.core.previews.write_reports import WriteReport, collect_write
from protos import lms_pb2
from protos.effects import digest_of
from protos.errors import ERRORS, FIELD_ERRORS
from protos.limits import FILTER_PEOPLE_MAX, PAGE_SIZE_MAX, UPLOADS_MAX
from protos.lms_pb2_grpc import AdminServiceStub, LmsServiceStub
from protos.rules.replaced_clusters import proof_metadata
from protos.shared.keepalive import KEEPALIVE_OPTIONS, TRANSPORT_FAILURES
from protos.shared.tls import Certificate, open_channel

if TYPE_CHECKING:
    from protos.lms_pb2_grpc import AdminServiceAsyncStub, LmsServiceAsyncStub


NODE_REFUSES_WRITES = frozenset({"CLOCK_WRONG", "DISK_ALMOST_FULL", "BUCKET_DOWN"})
"""Errors that can concern only one node. Another node may accept the write."""
BUCKET_DOWN = "BUCKET_DOWN"
INTERNAL = "INTERNAL"
NO_QUORUM = "NO_QUORUM"
OUTCOME_UNKNOWN = "OUTCOME_UNKNOWN"
SESSION_ENDED = "SESSION_ENDED"
TOO_MANY_UPLOADS = "TOO_MANY_UPLOADS"
TOO_MANY_QUESTIONS = "TOO_MANY_QUESTIONS"
"""The stored outcome of a post: a retry returns the same."""

CHAT_HEADER = "homeroom-chat"
COMPARE_HEADER = "homeroom-compare-password"
_DETAILS_KEY = "grpc-status-details-bin"
type Attempt[T] = Callable[[LmsServiceAsyncStub, float], Awaitable[T]]
"""One attempt: takes a node's stub and a timeout in seconds."""
RETRY_SECONDS = 10.0
WORKING_SECONDS = 45.0
"""Replaces RETRY_SECONDS while a node extracts the text of a file: up to 25 seconds of CPU time."""
CONNECT_SECONDS = 1.0
STATUS_SECONDS = 1.0
READ_SECONDS = 3.0
WRITE_SECONDS = 5.0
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
PAGE_SIZE = PAGE_SIZE_MAX
"""The largest page that a node returns."""
_CHANNEL_OPTIONS = (
    *KEEPALIVE_OPTIONS,
    ("grpc.initial_reconnect_backoff_ms", 100),
    # Also the timeout of one connection attempt: with the default of 20 s a restarted node is noticed late.
    ("grpc.min_reconnect_backoff_ms", 500),
    ("grpc.max_reconnect_backoff_ms", 1000),
    ("grpc.max_receive_message_length", 4 * 1024 * 1024),
)
_BY_SECTION = frozenset(
    {
        *(lms_pb2.KIND_USER, lms_pb2.KIND_SUBMISSION, lms_pb2.KIND_GRADE, lms_pb2.KIND_REGRADE),
        *(lms_pb2.KIND_EXTENSION, lms_pb2.KIND_TEAM, lms_pb2.KIND_PROGRESS, lms_pb2.KIND_STATISTICS),
        *(lms_pb2.KIND_GRADE_GRID, lms_pb2.KIND_STUDENT_LIST),
    }
)
_WITH_DEADLINE = frozenset({"submission", "team_submission", "quiz_answer", "quiz_hand_in"})
_SIDE_WRITES = frozenset(
    {"reading", "claim", "thread_mark", "query", "explanation", "rating", "trial", "own_link"}
    | {"push_subscription", "calendar_feed", "mail_setting"}
)
"""Users do not think of these as changes of the course, so Undo passes over them."""
_BEFORE_REQUEST_ID = frozenset({"INTERNAL", "RESOURCE_EXHAUSTED", "UNAUTHENTICATED"})
"""Codes that a node returns before it looks up the request id: they do not show what an earlier attempt did.
TOO_MANY_QUESTIONS is the exception."""
_SEVERAL_STUDENTS = N_(
    "there are {count} students named {name}: type the full name or the user name", name=""
)
_FIELD_MESSAGES = {**FIELD_ERRORS, "SEVERAL_STUDENTS": _SEVERAL_STUDENTS.message}
"""The nodes must keep the wording of a released refusal, because the history hash covers it."""
_NOT_KNOWN = "A node does not know this request. Upgrade all nodes to the release of this bot."


def lms_error(failure: grpc.aio.AioRpcError) -> LmsError:
    """A request that was sent and not answered may have been processed: OUTCOME_UNKNOWN."""
    status = _status(failure)
    if status is None:
        if failure.code() in TRANSPORT_FAILURES:
            return LmsError("UNKNOWN", OUTCOME_UNKNOWN, "The node did not answer.")
        if failure.code() is grpc.StatusCode.UNIMPLEMENTED:
            return NodesOutdated(_NOT_KNOWN)
        return LmsError(failure.code().name, INTERNAL, "Something broke on the cluster's side.")
    info = error_details_pb2.ErrorInfo(reason=INTERNAL)
    bad_request = error_details_pb2.BadRequest()
    retry = error_details_pb2.RetryInfo()
    for detail in status.details:
        for known in (info, bad_request, retry):
            detail.Unpack(known)
    if info.reason == NODES_OUTDATED:
        return NodesOutdated(status.message)
    # An unknown field is named by its number.
    if info.reason == "UNKNOWN_KIND" or any("field " in each.field for each in bad_request.field_violations):
        return NodesOutdated(_NOT_KNOWN)
    return LmsError(
        failure.code().name,
        info.reason,
        translation(ERRORS.get(info.reason, (0, ""))[1], status.message, info.metadata),
        {
            violation.field: translation(
                _FIELD_MESSAGES.get(violation.reason, ""), violation.description, info.metadata, f"-{place}"
            )
            for place, violation in enumerate(bad_request.field_violations)
        },
        retry.retry_delay.ToTimedelta().total_seconds(),
    )


def unexpected_answer() -> LmsError:
    return LmsError(INTERNAL, INTERNAL, "The node sent an unexpected answer.")


def leader_of(failure: grpc.aio.AioRpcError) -> str:
    """The leader's id if the error names it, otherwise empty."""
    status, info = _status(failure), error_details_pb2.ErrorInfo()
    has_info = status is not None and any(detail.Unpack(info) for detail in status.details)
    return info.metadata.get("leader", "") if has_info else ""


def is_transient(error: LmsError) -> bool:
    """Whether a retry, or another node, may succeed."""
    if error.code == "RESOURCE_EXHAUSTED":
        return error.retry_after > 0 and error.reason != TOO_MANY_QUESTIONS
    return error.code == "UNAVAILABLE" or error.reason == OUTCOME_UNKNOWN


def _status(failure: grpc.aio.AioRpcError) -> status_pb2.Status | None:
    for key, value in failure.trailing_metadata() or ():
        if key == _DETAILS_KEY and isinstance(value, bytes):
            try:
                return status_pb2.Status.FromString(value)
            except DecodeError:
                return None
    return None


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


def exhausted(maybe_saved: bool) -> LmsError:
    if maybe_saved:
        return LmsError("UNKNOWN", OUTCOME_UNKNOWN, "No node confirmed that it was saved.")
    return LmsError("UNAVAILABLE", NO_QUORUM, "No quorum of the course servers answered; nothing was saved.")


class Calls(Caller):
    """The base of LmsClient: reads one item or a list, and writes."""

    def __init__(self, nodes: Mapping[str, str], certificate: Certificate | None = None) -> None:
        self._nodes = Nodes(nodes, Random(), certificate)  # noqa: S311 -- load balancing and jitter, no secrets
        self.options = CallOptions()
        self._token = ""
        self._previews = False
        self._post_headers: tuple[tuple[str, str], ...] = ()
        self._chat_key = secrets.token_bytes(32)

    @property
    def course_details(self) -> KnownDetails:
        return self._nodes.course_details

    def as_user(self, token: str) -> Self:
        """The client for calls with this session. It shares the connections."""
        signed_in = copy.copy(self)
        signed_in._token = token
        return signed_in

    def with_options(self, options: CallOptions) -> Self:
        client = copy.copy(self)
        client.options = options
        return client

    @property
    def previewing(self) -> Self:
        """The client whose writes return what they would do, and change nothing. It replaces their request
        ids, so a preview and its write can be given the same one."""
        client = copy.copy(self)
        client._previews = True
        return client

    @property
    def comparing_password(self) -> Self:
        """The client whose questions a node refuses if they are the user's password."""
        client = copy.copy(self)
        client._post_headers = ((COMPARE_HEADER, "yes"),)
        return client

    @property
    def _bearer(self) -> tuple[tuple[str, str], ...]:
        return (("authorization", f"Bearer {self._token}"),)

    def _from_chat(self, chat: str) -> tuple[tuple[str, str], ...]:
        """The nodes only need to distinguish chats, so they do not get the id."""
        return ((CHAT_HEADER, hmac.digest(self._chat_key, chat.encode(), "sha256").hex()),)

    async def _call[R, T](
        self,
        method: Callable[[LmsServiceAsyncStub], grpc.aio.UnaryUnaryMultiCallable[R, T]],
        request: R,
        try_seconds: float,
        metadata: tuple[tuple[str, str], ...] = (),
        *,
        writes: bool = False,
    ) -> T:
        """Sends one request with `Nodes.call`."""

        def attempt(stub: LmsServiceAsyncStub, seconds: float) -> Awaitable[T]:
            return method(stub)(request, timeout=seconds, metadata=metadata)

        return await self._with_failover(attempt, try_seconds, writes=writes)

    async def _with_failover[T](self, attempt: Attempt[T], try_seconds: float, *, writes: bool = False) -> T:
        return await self._nodes.call(attempt, try_seconds, self.options.long_work, writes=writes)

    async def post[T](self, request_id: str, request: Post[T]) -> Receipt[T]:
        """Makes a write. A retry with the same `request_id` has no further effect."""
        field = POST_FIELDS[type(request).__name__]
        new = to_message(getattr(lms_pb2, field.message_type.name), request)
        response = await self._post(post_request(request_id, new))
        return receipt(response, _result_in(response, field))

    def already_read[V: Readable](self, kind: type[V], id_: str) -> V | None:
        """Returns the item if it has come with the last post of `reading_ahead`."""
        response = self._read_ahead(lms_pb2.GetRequest(kind=KINDS[kind.__name__], id=id_))
        if response is None or not response.items:
            return None
        note_reads(response.items, response.applied_index, is_list=False)
        return item_of(kind, response.items[0])

    def _read_ahead(self, request: lms_pb2.GetRequest) -> lms_pb2.GetResponse | None:
        ahead = self.options.read_ahead
        return ahead.responses.get(self._key_of(request)) if ahead else None

    def _key_of(self, request: lms_pb2.GetRequest) -> tuple[str, bytes]:
        """Returns the key under which the response is kept. Another session must not get it."""
        return self._token, request.SerializeToString()

    def _request_for(self, kind: type, id_: str) -> lms_pb2.GetRequest:
        """Returns the request for one item, or for an empty id that for the first page of the list."""
        if id_:
            return lms_pb2.GetRequest(kind=KINDS[kind.__name__], id=id_)
        return self._list_request(KINDS[kind.__name__], message_with(lms_pb2.Filter))

    async def get[V: Readable](self, kind: type[V], id_: str) -> V:
        """Raises LmsError NOT_FOUND if the user can read no such item."""
        return await self._one(kind, KINDS[kind.__name__], id_)

    async def get_all[V: Readable](
        self, kind: type[V], *, limit: int | None = None, **wanted: Unpack[Filter]
    ) -> list[V]:
        """Lists the items of this client's term and sections."""
        return await self._list(kind, KINDS[kind.__name__], message_with(lms_pb2.Filter, **wanted), limit)

    async def get_part[V: Readable](
        self, kind: type[V], part: ListSlice, **wanted: Unpack[Filter]
    ) -> Window[V]:
        """Returns a part of the list of `get_all`, and the length of the whole list."""
        response = await self._get_part(KINDS[kind.__name__], message_with(lms_pb2.Filter, **wanted), part)
        return window_of(kind, response)

    async def get_first[V: Readable](self, kind: type[V], **wanted: Unpack[Filter]) -> V | None:
        """Returns the first item of `get_all`, or None if the list is empty."""
        return next(iter(await self.get_all(kind, limit=1, **wanted)), None)

    async def get_only[V: Readable](self, kind: type[V], **wanted: Unpack[Filter]) -> V:
        """For a kind whose list always has one item, such as the rules of the course."""
        if (item := await self.get_first(kind, **wanted)) is None:
            raise unexpected_answer()
        return item

    async def get_for[V: Readable](
        self, kind: type[V], students: Iterable[str], **wanted: Unpack[Filter]
    ) -> list[V]:
        """Lists the items of any number of people, whatever the client's sections. The items of one person
        are in the order of their ids."""
        names = sorted(set(students))
        wanted["past_term"] = 0 if wanted.get("with_left") else self.options.past_term
        items: dict[str, lms_pb2.Item] = {}
        for first in range(0, len(names), FILTER_PEOPLE_MAX):
            wanted["people"] = names[first : first + FILTER_PEOPLE_MAX]
            of_batch = message_with(lms_pb2.Filter, **wanted)
            request = lms_pb2.GetRequest(kind=KINDS[kind.__name__], filter=of_batch, page_size=PAGE_SIZE)
            items |= {item.id: item for item in await self._items(request)}
        return [item_of(kind, item) for item in items.values()]

    async def _get(
        self, request: lms_pb2.GetRequest, try_seconds: float | None = None
    ) -> lms_pb2.GetResponse:
        shared, key = self.options.shared_reads, self._key_of(request)
        response: lms_pb2.GetResponse | None = shared.get(key)
        response = response or self._read_ahead(request)
        if response is None:
            with using(REHEARSING, False):
                response = await self._call(
                    lambda stub: stub.Get, request, try_seconds or READ_SECONDS, self._bearer
                )
            shared.keep(key, response)
        note_reads(response.items, response.applied_index, is_list=not request.id)
        return response

    async def _one[T](self, value: type[T], kind: lms_pb2.Kind.ValueType, id_: str) -> T:
        response = await self._get(lms_pb2.GetRequest(kind=kind, id=id_))
        if len(response.items) != 1:
            raise unexpected_answer()
        return item_of(value, response.items[0])

    async def _items(self, request: lms_pb2.GetRequest, limit: int | None = None) -> list[lms_pb2.Item]:
        """Reads page after page, until the list ends or has `limit` items. Raises LmsError if a node leads
        back to an earlier page, because such a list would never end."""
        items: list[lms_pb2.Item] = []
        tokens: set[str] = set()
        while request.page_token not in tokens:
            tokens.add(request.page_token)
            response = await self._get(request)
            items += response.items
            if not response.next_page_token or (limit is not None and len(items) >= limit):
                return items[:limit]
            request.page_token = response.next_page_token
        raise unexpected_answer()

    async def _list[T](
        self, value: type[T], kind: lms_pb2.Kind.ValueType, wanted: lms_pb2.Filter, limit: int | None = None
    ) -> list[T]:
        return [item_of(value, item) for item in await self._items(self._list_request(kind, wanted), limit)]

    def _list_request(self, kind: lms_pb2.Kind.ValueType, wanted: lms_pb2.Filter) -> lms_pb2.GetRequest:
        self._limit_to_shown(wanted, kind)
        return lms_pb2.GetRequest(kind=kind, filter=wanted, page_size=PAGE_SIZE)

    def _limit_to_shown(self, wanted: lms_pb2.Filter, kind: lms_pb2.Kind.ValueType) -> None:
        """Limits the filter to this client's term and sections."""
        wanted.past_term = self.options.past_term or wanted.past_term
        if kind in _BY_SECTION:
            wanted.sections[:] = self.options.sections

    async def _get_part(
        self,
        kind: lms_pb2.Kind.ValueType,
        wanted: lms_pb2.Filter,
        part: ListSlice,
        try_seconds: float | None = None,
    ) -> lms_pb2.GetResponse:
        """Reads the whole part, also if it does not fit into one response."""
        self._limit_to_shown(wanted, kind)
        window = lms_pb2.Window(
            skip=part.skip,
            newest_first=part.newest_first,
            one_per_team=part.one_per_team,
            longest_waiting_first=part.longest_waiting_first,
            by_family_name=part.by_family_name,
        )
        request = lms_pb2.GetRequest(kind=kind, filter=wanted, page_size=part.size, window=window)
        whole = lms_pb2.GetResponse()
        while True:
            response = await self._get(request, try_seconds)
            whole.items.extend(response.items)
            whole.total = response.total
            request.window.skip = part.skip + len(whole.items)
            request.page_size = max(0, min(part.size, whole.total - part.skip) - len(whole.items))
            if not (request.page_size and response.items):
                return whole

    async def _post(
        self, request: lms_pb2.PostRequest, try_seconds: float | None = None
    ) -> lms_pb2.PostResponse:
        """Raises EffectsChanged if the write would do what the user has not agreed to."""
        if self._previews:
            response = await self._preview(_asking_for_report(request), try_seconds)
            report(_preview_in(response))
            return response
        if REHEARSING.get():
            try:
                report(_preview_in(await self._preview(request, try_seconds)))
            except LmsError as error:
                # For example, its files are not uploaded yet.
                if error.code != "UNAVAILABLE":
                    await self._effects(request)
                    raise
            raise EndOfRehearsal
        consent = self.options.consent or Consent()
        try:
            response = await self._save(request, consent, try_seconds)
        except LmsError as error:
            if error.reason not in {
                "EFFECTS_CHANGED",
                "SCORES_WOULD_CHANGE",
                "TEXT_NOT_PREVIEWED",
                "FILE_NEEDS_APPROVAL",
            }:
                raise
            refused_before, consent.refused_request = consent.refused_request, request.request_id
            preview = _preview_in(await self._preview(request, try_seconds))
            if not consent.approve_files_of(preview):
                raise EffectsChanged(preview) from error
            consent.refused_request = refused_before
            return await self._post(request, try_seconds)
        consent.digest, consent.keeps_scores = None, False
        if response.HasField("score_changes"):
            collect(from_message(ScoreChanges, response.score_changes))
        for each in () if request.WhichOneof("data") in _SIDE_WRITES else _reports_in(response):
            collect_write(each)
        return response

    async def _save(
        self, request: lms_pb2.PostRequest, consent: Consent, try_seconds: float | None
    ) -> lms_pb2.PostResponse:
        self.options.shared_reads.clear()
        if first_sent := self.options.times.first_sent:
            request.first_sent.FromSeconds(int(first_sent))
        if consent.only_time:
            request.submission.only_time = True
        digest = consent.digest if consent.effects is None else 0
        keeps_scores = consent.keeps_scores and digest is None
        if consent.effects:
            preview = _preview_in(await self._preview(request, try_seconds))
            digest = digest_of(preview.digests & consent.effects)
        sent = lms_pb2.PostRequest(
            effects_digest=digest,
            refused_request_id=consent.refused_request,
            keep_scores=keeps_scores,
            check_held_work=keeps_scores,
            check_solutions=keeps_scores,
            approved_files=sorted(consent.approved_files),
        )
        sent.MergeFrom(request)
        _add_time_of_press(sent, self.options.times)
        return await self._send(sent, try_seconds)

    async def _preview(self, request: lms_pb2.PostRequest, try_seconds: float | None) -> lms_pb2.PostResponse:
        """The whole response if the post has a preview, and otherwise only its effects."""
        request = _asking_for_effects(request, self.options.consent)
        request.preview = True
        self.options.shared_reads.clear()
        return await self._send(request, try_seconds)

    async def _effects(self, request: lms_pb2.PostRequest) -> Preview:
        """The effects without the scores that change, for the cost of a read."""
        request = _asking_for_effects(request, self.options.consent)
        _add_time_of_press(request, self.options.times)
        preview = _preview_in(await self._send(request, None))
        if preview.digests:
            self.options.shared_reads.clear()
        report(preview)
        return preview

    async def _send(self, request: lms_pb2.PostRequest, try_seconds: float | None) -> lms_pb2.PostResponse:
        del request.then_read[:]
        if ahead := self.options.read_ahead:
            ahead.responses.clear()
            request.then_read.extend(self._request_for(kind, id_) for kind, id_ in ahead.wanted)
        del request.sent_with[:]
        for file in self.options.sent_with:
            request.sent_with.add(name=file.name, sha256=file.sha256)
        with using(REHEARSING, False):
            response = await self._call(
                lambda stub: stub.Post,
                request,
                try_seconds or WRITE_SECONDS,
                self._bearer + self._post_headers,
                writes=not (request.preview or request.preview_effects),
            )
        if ahead:
            ahead.responses.update(zip(map(self._key_of, request.then_read), response.read, strict=False))
        if not (request.preview or request.preview_effects):
            note_write(response.item.id, response.index)
            note_reads([response.item, *response.items], response.index, is_list=False)
        if response.HasField("course_details"):
            self.course_details.note(response.course_details)
        return response

    async def _write[T](self, value: type[T], request_id: str, new: Message, field: str = "") -> Receipt[T]:
        response = await self._post(post_request(request_id, new, field))
        return receipt(response, item_of(value, response.item))


def post_request(request_id: str, new: Message, field: str = "") -> lms_pb2.PostRequest:
    """Puts `new` into the field of its type. `field` is needed only if the request has several such."""
    return lms_pb2.PostRequest(request_id=request_id, **cast(Any, {_field_for(new.DESCRIPTOR, field): new}))


@cache
def _field_for(message: object, field: str) -> str:
    data = lms_pb2.PostRequest.DESCRIPTOR.oneofs_by_name["data"].fields
    (name,) = [each.name for each in data if each.message_type == message and field in {"", each.name}]
    return str(name)


def receipt[T](response: lms_pb2.PostResponse, item: T) -> Receipt[T]:
    why = response.unread
    is_fault = why.reason not in {"NO_TEXT", "PICTURE", "UNKNOWN_FORMAT"}
    return Receipt(
        item,
        response.index,
        response.term,
        skipped_files=tuple(response.skipped_files),
        skipped_count=response.skipped_count,
        notes=tuple(notes_among(response.findings)),
        without_text=bool(why.reason),
        unread=translation(FIELD_ERRORS.get(why.reason, ""), why.english, why.metadata) if is_fault else "",
        test_run=from_message(TestRun, response.test_run) if response.HasField("test_run") else None,
        changed=response.changed,
        teammates=tuple(from_message(Person, teammate) for teammate in response.teammates),
        report=next(iter(_reports_in(response)), WriteReport()),
    )


def _reports_in(response: lms_pb2.PostResponse) -> tuple[WriteReport, ...]:
    return (from_message(WriteReport, response.report),) if response.HasField("report") else ()


def _result_in(response: lms_pb2.PostResponse, post: Any) -> Any:
    """Returns the part of the response that the option `result` of this field of PostRequest names."""
    options = post.GetOptions().Extensions
    match options[lms_pb2.result].split("."):
        case ["nothing"]:
            return None
        case ["item", "id"]:
            return response.item.id
        case ["item", name]:
            is_absent = options[lms_pb2.nullable] and not response.HasField("item")
            return None if is_absent else item_of(item_class(name), response.item)
        case ["items", name]:
            return tuple(item_of(item_class(name), item) for item in response.items)
        case [name]:
            kind, part = _class_of(lms_pb2.PostResponse, name), getattr(response, name)
            if isinstance(part, Message):
                return from_message(kind, part)
            return tuple(from_message(kind, each) for each in part)


def item_class(field: str) -> Any:
    """The class in which the client returns this field of Item."""
    return Thread if field == "query" else _class_of(lms_pb2.Item, field)


def _class_of(message: type[Message], field: str) -> Any:
    return VALUES[getattr(message.DESCRIPTOR.fields_by_name[field].message_type, "name", "")]


def _asking_for_report(request: lms_pb2.PostRequest) -> lms_pb2.PostRequest:
    """Some posts, such as imports, report what they would change only if their own field asks for it."""
    request = copy.deepcopy(request)
    data = getattr(request, str(request.WhichOneof("data")))
    if hasattr(data, "dry_run"):
        data.dry_run = True
    return request


def _asking_for_effects(request: lms_pb2.PostRequest, consent: Consent | None) -> lms_pb2.PostRequest:
    """A copy with a new id, because a preview must not get the outcome that is stored for a write."""
    request = copy.deepcopy(request)
    request.request_id, request.preview_effects = uuid4().hex, True
    request.refused_request_id = consent.refused_request if consent else ""
    return request


def _add_time_of_press(request: lms_pb2.PostRequest, times: PressTimes) -> None:
    if request.WhichOneof("data") in _WITH_DEADLINE and times.made_at:
        request.made_at.FromMilliseconds(int(1000 * times.made_at))
    if request.HasField("submission") and times.work:
        arrived_at, shown_at = times.work
        request.work_arrived_at.FromMilliseconds(int(1000 * arrived_at))
        request.work_shown_at.FromMilliseconds(int(1000 * shown_at))


def _preview_in(response: lms_pb2.PostResponse) -> Preview:
    preview = response.preview
    effects = tuple(effect_from(message) for message in preview.effects)
    return Preview(
        effects,
        frozenset({*(each.digest for each in effects), *preview.further_digests}),
        (from_message(ScoreChanges, response.score_changes),) if response.HasField("score_changes") else (),
        preview.pressed_at.ToDatetime(UTC) if preview.HasField("pressed_at") else None,
        _reports_in(response),
        doubtful_files(response.findings),
    )


def window_of[T](kind: type[T], response: lms_pb2.GetResponse) -> Window[T]:
    return Window(tuple(item_of(kind, item) for item in response.items), response.total)


def item_of[T](kind: type[T], item: lms_pb2.Item) -> T:
    """Raises LmsError if the item is of another kind."""
    field = item.WhichOneof("data") or ""
    message = getattr(item, field, item)
    value: object = None
    if kind is Thread and field in {"thread", "query"}:
        value = thread_in(item)
    elif message.DESCRIPTOR.name == kind.__name__:
        value = from_message(kind, message, id=item.id)
    if not isinstance(value, kind):
        raise unexpected_answer()
    note_classmates(classmates_in(value))
    return value
