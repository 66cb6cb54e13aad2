"""The gRPC server for calls from peers. Requests become messages to the node; its replies are sent on the
same calls."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import aclosing, suppress
from typing import Any, Final

import grpc

from protos import raft_pb2 as wire
from protos.raft_pb2_grpc import RaftServiceServicer
from protos.shared.logs import Logger
from raft import AppendEntriesReply, Message, NodeId, ProposeReply, ReadIndexReply
from raft.runtime.codec import (
    Malformed,
    NonSnapshotMessage,
    WireMessage,
    decode,
    decode_snapshot_part,
    encode,
    encode_snapshot_answer,
)
from raft.runtime.grpc_transport import ANOTHER_CLUSTER, PeerTransport, StreamedReply
from raft.runtime.transport import SnapshotOffer, SnapshotPart, StreamRefused

VOTE_SECONDS_MAX: Final = 2.0
Context = grpc.aio.ServicerContext[Any, Any]

log = Logger(__name__)


class RaftServicer(RaftServiceServicer):
    """Serves the node that owns `transport`.

    A call without the cluster secret fails with UNAUTHENTICATED, one from a node of another cluster with
    FAILED_PRECONDITION, and a message with a wrong sender or receiver with INVALID_ARGUMENT. Malformed
    messages on streams are dropped. Senders need not be members, because this node's membership may be
    outdated.
    """

    def __init__(self, transport: PeerTransport) -> None:
        self._transport = transport

    async def RequestVote(  # noqa: N802
        self, request: wire.RequestVoteRequest, context: Context
    ) -> wire.RequestVoteResponse:
        """Returns the node's vote when it is durable. Fails with DEADLINE_EXCEEDED if there is none in
        time."""
        message = await self._decode_request(request, context)
        vote = self._transport.replies.expect_vote(message.from_)
        self._transport.receive(message)
        try:
            return encode(await asyncio.wait_for(vote, VOTE_SECONDS_MAX))
        except TimeoutError:
            await context.abort(grpc.StatusCode.DEADLINE_EXCEEDED, "no vote within the deadline")

    async def TimeoutNow(  # noqa: N802
        self, request: wire.TimeoutNowRequest, context: Context
    ) -> wire.TimeoutNowResponse:
        """Returns immediately, before the campaign."""
        message = await self._decode_request(request, context)
        self._transport.receive(message)
        return wire.TimeoutNowResponse()

    async def AppendEntries(  # type: ignore[override]  # noqa: N802
        self, request_iterator: AsyncIterator[wire.AppendEntriesRequest], context: Context
    ) -> None:
        await self._serve_stream(request_iterator, context, AppendEntriesReply)

    async def Propose(  # type: ignore[override]  # noqa: N802
        self, request_iterator: AsyncIterator[wire.ProposeRequest], context: Context
    ) -> None:
        await self._serve_stream(request_iterator, context, ProposeReply)

    async def ReadIndex(  # type: ignore[override]  # noqa: N802
        self, request_iterator: AsyncIterator[wire.ReadIndexRequest], context: Context
    ) -> None:
        await self._serve_stream(request_iterator, context, ReadIndexReply)

    async def InstallSnapshot(  # type: ignore[override]  # noqa: N802
        self, request_iterator: AsyncIterator[wire.InstallSnapshotRequest], context: Context
    ) -> None:
        """Receives one snapshot. Fails with FAILED_PRECONDITION and the reason if the node refuses it."""
        await self._check_caller(context)
        try:
            async with aclosing(
                self._transport.serve_snapshot(self._parts(request_iterator, context))
            ) as answers:
                async for answer in answers:
                    await context.write(encode_snapshot_answer(answer))
        except Malformed as error:
            await context.abort(grpc.StatusCode.INVALID_ARGUMENT, str(error))
        except StreamRefused as refusal:
            await context.abort(grpc.StatusCode.FAILED_PRECONDITION, refusal.reason)

    async def _parts(
        self, requests: AsyncIterator[wire.InstallSnapshotRequest], context: Context
    ) -> AsyncIterator[SnapshotPart]:
        async for request in requests:
            part = decode_snapshot_part(request)
            if isinstance(part, SnapshotOffer):
                await self._check_route(part.install.from_, part.install.to, None, context)
            yield part

    async def _serve_stream(
        self,
        requests: AsyncIterator[WireMessage],
        context: Context,
        kind: type[StreamedReply],
    ) -> None:
        """The sender of the first message owns the stream."""
        await self._check_caller(context)
        messages = self._messages(requests, context)
        first = await anext(messages, None)
        if first is None:
            return
        # Again, because the stream may be older than what this node knows of its cluster's id.
        await self._check_cluster(context, is_leader=kind is AppendEntriesReply)
        peer, routes = first.from_, self._transport.replies
        queue = routes.open_stream(peer, kind)
        writer = asyncio.create_task(_write(context, queue), name=f"{kind.__name__} to {peer}")
        try:
            self._transport.receive(first)
            async for message in messages:
                self._transport.receive(message)
        finally:
            if routes.close_stream(peer, kind, queue) and kind is AppendEntriesReply:
                self._transport.on_disconnected(peer)
            writer.cancel()
            await asyncio.gather(writer, return_exceptions=True)

    async def _messages(
        self, requests: AsyncIterator[WireMessage], context: Context
    ) -> AsyncIterator[NonSnapshotMessage]:
        peer: NodeId | None = None
        async for request in requests:
            try:
                message = decode(request)
            except Malformed as error:
                log.warning("malformed message dropped", peer=peer, error=str(error))
                continue
            await self._check_route(message.from_, message.to, peer, context)
            peer = message.from_
            yield message

    async def _decode_request(self, request: WireMessage, context: Context) -> Message:
        """Decode the message of a unary call, or abort the call."""
        await self._check_caller(context)
        try:
            message = decode(request)
        except Malformed as error:
            await context.abort(grpc.StatusCode.INVALID_ARGUMENT, str(error))
        await self._check_route(message.from_, message.to, None, context)
        return message

    async def _check_caller(self, context: Context) -> None:
        """Abort the call if it does not have the cluster secret, or comes from a node of another cluster."""
        if not self._transport.secret.is_in(context.invocation_metadata() or ()):
            log.warning("refused a caller without the cluster secret", caller=context.peer())
            await context.abort(grpc.StatusCode.UNAUTHENTICATED, "missing or wrong cluster secret")
        await self._check_cluster(context)

    async def _check_cluster(self, context: Context, *, is_leader: bool = False) -> None:
        metadata = context.invocation_metadata() or ()
        if not self._transport.is_of_this_cluster(metadata, is_leader=is_leader):
            await context.abort(ANOTHER_CLUSTER, f"{self._transport.node_id} belongs to another cluster")

    async def _check_route(self, from_: NodeId, to: NodeId, peer: NodeId | None, context: Context) -> None:
        """Abort the call if the message has a wrong sender or receiver. `peer` is the owner of the stream, if
        known."""
        node_id = self._transport.node_id
        if to != node_id:
            await context.abort(grpc.StatusCode.INVALID_ARGUMENT, f"this is {node_id}, not {to}")
        if from_ == node_id or peer not in (None, from_):
            await context.abort(grpc.StatusCode.INVALID_ARGUMENT, f"unexpected sender {from_}")


async def _write(context: Context, queue: asyncio.Queue[StreamedReply]) -> None:
    """Returns when the stream ends. The reading side handles the error."""
    with suppress(grpc.aio.BaseError, asyncio.InvalidStateError):
        while True:
            await context.write(encode(await queue.get()))
