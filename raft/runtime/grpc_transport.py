"""The gRPC implementation of Transport: a client for each peer, and the routes for replies to calls from
peers."""

import asyncio
from asyncio import Future, Task
from collections import Counter, deque
from collections.abc import (
    AsyncGenerator,
    AsyncIterator,
    Callable,
    Collection,
    Coroutine,
    Iterable,
    Iterator,
    Mapping,
)
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from typing import Any, Final, Protocol

import grpc

from protos.raft_pb2 import InstallSnapshotResponse
from protos.raft_pb2_grpc import RaftServiceStub
from protos.shared.keepalive import KEEPALIVE_OPTIONS, SERVER_KEEPALIVE_OPTIONS
from protos.shared.logs import Logger
from protos.shared.tls import Certificate, open_channel
from raft import (
    UNKNOWN_CLUSTER,
    AppendEntries,
    AppendEntriesReply,
    ClusterId,
    InstallSnapshot,
    InstallSnapshotReply,
    Message,
    NodeId,
    ProposeReply,
    ProposeRequest,
    ReadIndexReply,
    ReadIndexRequest,
    RequestVote,
    RequestVoteReply,
    TimeoutNow,
)
from raft.runtime.codec import (
    Malformed,
    WireMessage,
    decode,
    decode_snapshot_answer,
    encode,
    encode_snapshot_part,
)
from raft.runtime.secret import ClusterSecret
from raft.runtime.transport import (
    ServeSnapshot,
    SnapshotAnswer,
    SnapshotPart,
    SnapshotStream,
    StreamBroken,
    StreamRefused,
)

StreamedRequest = AppendEntries | ProposeRequest | ReadIndexRequest
Request = StreamedRequest | RequestVote | TimeoutNow
Reply = AppendEntriesReply | ProposeReply | ReadIndexReply | RequestVoteReply
StreamedReply = AppendEntriesReply | ProposeReply | ReadIndexReply
Metadata = tuple[tuple[str, str], ...]
type _Method = grpc.aio.StreamStreamMultiCallable[Any, Any]

RETRY_SECONDS_FIRST: Final = 0.05
RETRY_SECONDS_MAX: Final = 0.5
CALL_SECONDS_MAX: Final = 1.0
CALLS_MAX: Final = 4
WAITING_REQUESTS_MAX: Final = 256
WAITING_REPLIES_MAX: Final = 1024
WAITING_VOTERS_MAX: Final = 16
MESSAGE_BYTES_MAX: Final = 8 << 20
_SHARED_OPTIONS: Final = (
    ("grpc.max_receive_message_length", MESSAGE_BYTES_MAX),
    ("grpc.max_send_message_length", MESSAGE_BYTES_MAX),
)
CHANNEL_OPTIONS: Final = (
    *_SHARED_OPTIONS,
    *KEEPALIVE_OPTIONS,
    ("grpc.initial_reconnect_backoff_ms", 50),
    ("grpc.min_reconnect_backoff_ms", 1_000),  # the timeout of one connection attempt
    ("grpc.max_reconnect_backoff_ms", 500),
    ("grpc.use_local_subchannel_pool", 1),
)
SERVER_OPTIONS: Final = (
    *_SHARED_OPTIONS,
    *SERVER_KEEPALIVE_OPTIONS,
    ("grpc.so_reuseport", 0),
)
"""For the server with RaftServicer."""
CLUSTER_ID_HEADER: Final = "homeroom-cluster-id"
ANOTHER_CLUSTER: Final = grpc.StatusCode.FAILED_PRECONDITION
"""The status of calls from nodes of another cluster."""
_REFUSALS: Final = (grpc.StatusCode.FAILED_PRECONDITION, grpc.StatusCode.INVALID_ARGUMENT)

log = Logger(__name__)


class PeerCheck(Protocol):
    """Lets the application keep the log from a peer that could not apply it."""

    async def identify(self, peer: NodeId, channel: grpc.aio.Channel) -> bool:
        """Called before each new stream of entries, so also after each restart of the peer. Returns False if
        the peer does not answer."""

    def is_refused(self, peer: NodeId) -> bool:
        """Whether the peer gets neither entries nor snapshots at the moment."""


@dataclass(eq=False, repr=False)
class PeerClient:
    """Sends requests to `peer` and receives the replies. Broken streams are reopened after a short pause.
    Requests queued in the meantime are dropped, because Raft sends them again.

    `metadata` is called for each new call."""

    node_id: NodeId
    peer: NodeId
    channel: grpc.aio.Channel
    metadata: Callable[[], Metadata]
    receive: Callable[[Message], None]
    check: PeerCheck | None = None

    def __post_init__(self) -> None:
        self.is_of_another_cluster = False
        """Whether the peer has refused this node's last call because their cluster ids differ."""
        self._calls: set[Task[None]] = set()
        self._is_closed = False
        self._stub = RaftServiceStub(self.channel)
        methods: dict[type[StreamedRequest], _Method] = {
            AppendEntries: self._stub.AppendEntries,
            ProposeRequest: self._stub.Propose,
            ReadIndexRequest: self._stub.ReadIndex,
        }
        self._queues: dict[type[StreamedRequest], asyncio.Queue[StreamedRequest]] = {
            kind: asyncio.Queue(WAITING_REQUESTS_MAX) for kind in methods
        }
        self._streams = [
            asyncio.create_task(self._keep_open(method, kind), name=f"{self.peer} {kind.__name__}")
            for kind, method in methods.items()
        ]

    def send(self, request: Request) -> bool:
        """Never blocks. Returns False if the queue is full and the request was dropped; the older requests
        come first in the peer's log."""
        match request:
            case RequestVote():
                return self._begin_call(self._request_vote(request))
            case TimeoutNow():
                return self._begin_call(self._send_timeout_now(request))
            case _:
                queue = self._queues[type(request)]
                if queue.full():
                    return False
                queue.put_nowait(request)
                return True

    async def close(self) -> None:
        # A stream that breaks during `cancel` raises its own error instead of CancelledError, so a flag is
        # needed as well.
        self._is_closed = True
        tasks = [*self._streams, *self._calls]
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
        await self.channel.close()

    def _begin_call(self, call: Coroutine[None, None, None]) -> bool:
        if len(self._calls) >= CALLS_MAX:
            call.close()
            return False
        task = asyncio.create_task(call)
        self._calls.add(task)
        task.add_done_callback(self._calls.discard)
        return True

    async def _request_vote(self, request: RequestVote) -> None:
        try:
            call = self._stub.RequestVote(encode(request), timeout=CALL_SECONDS_MAX, metadata=self.metadata())
            self._handle_reply(await call)
        except grpc.aio.AioRpcError as error:
            self._note_refusal(error)
            log.debug("vote not answered", peer=self.peer, code=error.code().name)

    async def _send_timeout_now(self, request: TimeoutNow) -> None:
        try:
            await self._stub.TimeoutNow(encode(request), timeout=CALL_SECONDS_MAX, metadata=self.metadata())
        except grpc.aio.AioRpcError as error:
            log.debug("leadership not handed over", peer=self.peer, code=error.code().name)

    async def _keep_open(self, method: _Method, kind: type[StreamedRequest]) -> None:
        queue, pause = self._queues[kind], RETRY_SECONDS_FIRST
        while not self._is_closed:
            may_open = kind is not AppendEntries or await self._may_send_entries()
            if may_open and await self._run_stream(method, queue):
                pause = RETRY_SECONDS_FIRST
            await asyncio.sleep(pause)
            pause = min(2 * pause, RETRY_SECONDS_MAX)
            while not queue.empty():
                queue.get_nowait()

    async def _may_send_entries(self) -> bool:
        if self.check is None:
            return True
        has_answered = await self.check.identify(self.peer, self.channel)
        return has_answered and not self.check.is_refused(self.peer) and not self._is_closed

    async def _run_stream(self, method: _Method, queue: asyncio.Queue[StreamedRequest]) -> bool:
        """Runs one stream until it ends. Returns whether the peer has replied on it."""
        has_replied = False
        stream = method(metadata=self.metadata())
        writer = asyncio.create_task(_write(stream, queue))
        try:
            async for reply in stream:
                has_replied = True
                self._handle_reply(reply)
        except grpc.aio.AioRpcError as error:
            self._note_refusal(error)
            log.debug("stream broken", peer=self.peer, code=error.code().name)
        finally:
            writer.cancel()
            stream.cancel()
            await asyncio.gather(writer, return_exceptions=True)
        return has_replied

    def _note_refusal(self, error: grpc.aio.AioRpcError) -> None:
        if error.code() is ANOTHER_CLUSTER and not self.is_of_another_cluster:
            self.is_of_another_cluster = True
            log.warning(
                "this node and a peer have data of different clusters, so they refuse each other",
                node=self.node_id,
                peer=self.peer,
            )

    def _handle_reply(self, reply: WireMessage) -> None:
        self.is_of_another_cluster = False
        try:
            message = decode(reply)
        except Malformed as error:
            log.warning("malformed reply dropped", peer=self.peer, error=str(error))
            return
        if (message.from_, message.to) != (self.peer, self.node_id):
            log.warning("misdirected reply dropped", peer=self.peer)
            return
        self.receive(message)


async def _write(stream: Any, queue: asyncio.Queue[StreamedRequest]) -> None:
    """Returns when the stream ends. The reading side handles the error."""
    with suppress(grpc.aio.AioRpcError, asyncio.InvalidStateError):
        while True:
            await stream.write(encode(await queue.get()))


class GrpcSnapshotStream:
    """A SnapshotStream on its own `channel`, so that no heartbeat waits behind a snapshot."""

    def __init__(self, channel: grpc.aio.Channel, metadata: Metadata) -> None:
        self._channel = channel
        self._call = RaftServiceStub(channel).InstallSnapshot(metadata=metadata)

    async def send(self, part: SnapshotPart) -> None:
        try:
            await self._call.write(encode_snapshot_part(part))
        except grpc.aio.AioRpcError, asyncio.InvalidStateError:
            raise await self._why_ended() from None

    async def receive(self) -> SnapshotAnswer:
        try:
            received = await self._call.read()
        except grpc.aio.AioRpcError:
            raise await self._why_ended() from None
        if not isinstance(received, InstallSnapshotResponse):
            raise await self._why_ended()
        try:
            return decode_snapshot_answer(received)
        except Malformed as error:
            raise StreamBroken(str(error)) from None

    async def close(self) -> None:
        self._call.cancel()
        await self._channel.close()

    async def _why_ended(self) -> StreamBroken | StreamRefused:
        code = await self._call.code()
        if code in _REFUSALS:
            return StreamRefused(await self._call.details())
        return StreamBroken(code.name)


class ReplyRoutes:
    """Routes replies to the open calls of each peer. A reply without an open call is dropped, and the peer
    asks again."""

    def __init__(self) -> None:
        self._streams: dict[tuple[NodeId, type[StreamedReply]], asyncio.Queue[StreamedReply]] = {}
        self._voters: dict[NodeId, deque[Future[RequestVoteReply]]] = {}

    def open_stream(self, peer: NodeId, kind: type[StreamedReply]) -> asyncio.Queue[StreamedReply]:
        """The queue for replies to `peer` on its newest stream of this kind."""
        queue: asyncio.Queue[StreamedReply] = asyncio.Queue(WAITING_REPLIES_MAX)
        self._streams[peer, kind] = queue
        return queue

    def close_stream(
        self, peer: NodeId, kind: type[StreamedReply], queue: asyncio.Queue[StreamedReply]
    ) -> bool:
        """Returns False, and does nothing, if a newer stream has replaced this one."""
        if self._streams.get((peer, kind)) is not queue:
            return False
        del self._streams[peer, kind]
        return True

    def expect_vote(self, peer: NodeId) -> Future[RequestVoteReply]:
        """The next vote for `peer`. Raises TimeoutError if too many calls are waiting. Votes identify
        themselves, so any waiting call may return them."""
        waiting = self._voters.setdefault(peer, deque())
        while len(waiting) >= WAITING_VOTERS_MAX:
            if not (oldest := waiting.popleft()).done():
                oldest.set_exception(TimeoutError())
        vote: Future[RequestVoteReply] = asyncio.get_running_loop().create_future()
        waiting.append(vote)
        return vote

    def send(self, reply: Reply) -> bool:
        """Never blocks. Returns False if the reply was dropped."""
        if isinstance(reply, RequestVoteReply):
            return self._vote(reply)
        queue = self._streams.get((reply.to, type(reply)))
        if queue is None or queue.full():
            return False
        queue.put_nowait(reply)
        return True

    def _vote(self, reply: RequestVoteReply) -> bool:
        waiting = self._voters.pop(reply.to, None)
        while waiting:
            vote = waiting.popleft()
            if not vote.done():
                vote.set_result(reply)
                if waiting:
                    self._voters[reply.to] = waiting
                return True
        return False


class PeerTransport:
    """Connects `node_id` with its peers. The configured `addresses` ("host:port" by node id) take precedence
    over those from `set_peers`, until a peer is removed.

    Requests use streams that this node opens. Replies use the streams that the peers have opened, via the
    RaftServicer that shares this object. Both may drop messages and never block.

    All calls carry `secret` and the cluster's id. `save_cluster_id` is called when the node learns more of
    the id.
    """

    def __init__(
        self,
        node_id: NodeId,
        addresses: Mapping[NodeId, str],
        secret: ClusterSecret,
        cluster_id: ClusterId = UNKNOWN_CLUSTER,
        save_cluster_id: Callable[[ClusterId], None] = lambda cluster_id: None,
        certificate: Certificate | None = None,
    ) -> None:
        self.node_id = node_id
        self.secret = secret
        self.replies = ReplyRoutes()
        self.dropped = 0
        self.refused_calls = 0
        """Calls from nodes of another cluster."""
        self.on_disconnected: Callable[[NodeId], None] = lambda peer: None
        """Called when a peer's stream of AppendEntries has ended, and it has no newer one."""
        self.peer_check: PeerCheck | None = None
        """Set it before `start`."""
        self._cluster_id = cluster_id
        self._save_cluster_id = save_cluster_id
        self._certificate = certificate
        self._configured = dict(addresses)
        self._addresses: dict[NodeId, str] = {}
        self._removed: set[NodeId] = set()
        self._clients: dict[NodeId, PeerClient] = {}
        self._closing: set[Task[None]] = set()
        self._receive: Callable[[Message], None] | None = None
        self._serve_snapshot: ServeSnapshot | None = None
        self._cut: Counter[NodeId] = Counter()

    @contextmanager
    def cut_links(self, peers: Collection[NodeId]) -> Iterator[None]:
        """For demonstrations: drop all messages from and to these peers, until the end of the context."""
        self._cut.update(peers)
        try:
            yield
        finally:
            self._cut -= Counter(peers)

    @property
    def addresses(self) -> Mapping[NodeId, str]:
        """The current address of each peer, "" if unknown."""
        return self._addresses

    @property
    def peers_of_another_cluster(self) -> list[NodeId]:
        """The peers that refuse this node's calls because their cluster ids differ."""
        return [peer for peer, client in self._clients.items() if client.is_of_another_cluster]

    def is_of_this_cluster(
        self, metadata: Iterable[tuple[str, str | bytes]], *, is_leader: bool = False
    ) -> bool:
        """Whether a caller with this metadata may belong to the same cluster. Learns what it knows of the id.

        A node that knows nothing yet learns from the leader only: other peers may have a wrong data folder.
        """
        text = next((value for key, value in metadata if key == CLUSTER_ID_HEADER), "")
        try:
            theirs = ClusterId.decode(str(text))
        except ValueError:
            return False
        if self._cluster_id.contradicts(theirs):
            self.refused_calls += 1
            return False
        merged = self._cluster_id.merged(theirs)
        if merged != self._cluster_id and (self._cluster_id or is_leader):
            was_unknown = not self._cluster_id
            self._cluster_id = merged
            self._save_cluster_id(merged)
            if was_unknown:
                self._reconnect()
        return True

    def _reconnect(self) -> None:
        """Open new streams, which carry the cluster's id: peers check it only once for each stream."""
        for peer in list(self._clients):
            self._close_client(peer)
        self.set_peers(self._addresses)

    def _metadata(self) -> Metadata:
        return (*self.secret.metadata, (CLUSTER_ID_HEADER, self._cluster_id.encode()))

    def start(self, receive: Callable[[Message], None], serve_snapshot: ServeSnapshot) -> None:
        self._receive = receive
        self._serve_snapshot = serve_snapshot

    def set_peers(self, peers: Mapping[NodeId, str]) -> None:
        """Connect to these peers only. A connection is replaced if its address has changed."""
        if self._receive is None:
            return
        self._removed |= self._addresses.keys() - peers.keys()
        addresses = {
            peer: self._address(peer, address) for peer, address in peers.items() if peer != self.node_id
        }
        for peer in [peer for peer in self._clients if addresses.get(peer) != self._addresses[peer]]:
            self._close_client(peer)
        for peer, address in addresses.items():
            if not address:
                log.warning("no address for peer", node=self.node_id, peer=peer)
            elif peer not in self._clients:
                channel = open_channel(address, self._certificate, CHANNEL_OPTIONS)
                self._clients[peer] = PeerClient(
                    self.node_id, peer, channel, self._metadata, self.receive, self.peer_check
                )
        self._addresses = addresses

    def _address(self, peer: NodeId, announced: str) -> str:
        configured = self._configured.get(peer, "")
        # A removed node that returns may have a new address, unknown to this node's configuration.
        known = (announced, configured) if peer in self._removed else (configured, announced)
        return next(filter(None, known), self._addresses.get(peer, ""))

    def send(self, message: Message) -> None:
        """Drops the message if there is no connection or the queue is full."""
        if self._cut and message.to in self._cut:
            self.dropped += 1
            return
        match message:
            case AppendEntries() if self._is_refused(message.to):
                is_sent = False
            case AppendEntries() | ProposeRequest() | ReadIndexRequest() | RequestVote() | TimeoutNow():
                client = self._clients.get(message.to)
                is_sent = client is not None and client.send(message)
            case AppendEntriesReply() | ProposeReply() | ReadIndexReply() | RequestVoteReply():
                is_sent = self.replies.send(message)
            case InstallSnapshot() | InstallSnapshotReply():
                raise TypeError("snapshot messages need open_snapshot")
        if not is_sent:
            self.dropped += 1

    def _is_refused(self, peer: NodeId) -> bool:
        return self.peer_check is not None and self.peer_check.is_refused(peer)

    def open_snapshot(self, peer: NodeId) -> SnapshotStream:
        if not (address := self._addresses.get(peer)) or peer in self._cut or self._is_refused(peer):
            raise StreamBroken(f"no connection to {peer}")
        channel = open_channel(address, self._certificate, CHANNEL_OPTIONS)
        return GrpcSnapshotStream(channel, self._metadata())

    def receive(self, message: Message) -> None:
        """Called by RaftServicer and PeerClient. Ignored before `start`."""
        if self._receive is not None and not (self._cut and message.from_ in self._cut):
            self._receive(message)

    def serve_snapshot(self, parts: AsyncIterator[SnapshotPart]) -> AsyncGenerator[SnapshotAnswer]:
        """Called by RaftServicer. Raises StreamRefused."""
        if self._serve_snapshot is None:
            raise StreamRefused("not running")
        return self._serve_snapshot(parts)

    async def close(self) -> None:
        self._receive = self._serve_snapshot = None
        for peer in list(self._clients):
            self._close_client(peer)
        await asyncio.gather(*self._closing)

    def _close_client(self, peer: NodeId) -> None:
        task = asyncio.create_task(self._clients.pop(peer).close())
        self._closing.add(task)
        task.add_done_callback(self._closing.discard)
