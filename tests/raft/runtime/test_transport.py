"""The gRPC transport between two nodes keeps the order, has bounded queues, and may lose messages."""

from collections.abc import AsyncGenerator, AsyncIterator
from dataclasses import replace
from typing import Any

import grpc
import pytest

from protos import raft_pb2 as wire
from protos.raft_pb2_grpc import RaftServiceStub
from raft import (
    UNKNOWN_CLUSTER,
    AppendEntries,
    AppendEntriesReply,
    ClusterId,
    Entry,
    EntryKind,
    InstallSnapshot,
    InstallSnapshotReply,
    Membership,
    Message,
    ProposeReply,
    ProposeRequest,
    ReadIndexReply,
    ReadIndexRequest,
    RequestVote,
    RequestVoteReply,
    Snapshot,
    TimeoutNow,
)
from raft.runtime.codec import encode
from raft.runtime.grpc_transport import WAITING_REQUESTS_MAX
from raft.runtime.transport import (
    ResumeAt,
    SnapshotAnswer,
    SnapshotChunk,
    SnapshotOffer,
    SnapshotPart,
    StreamBroken,
    StreamRefused,
)
from tests.raft.runtime.cluster import SECRET
from tests.raft.runtime.faults import Endpoint
from tests.unreachable import UNREACHABLE
from tests.waiting import DEADLINE_SECONDS, eventually


@pytest.fixture
async def pair() -> AsyncIterator[tuple[Endpoint, Endpoint]]:
    n1, n2 = Endpoint("n1"), Endpoint("n2")
    await n1.start(n1=n1, n2=n2)
    await n2.start(n1=n1, n2=n2)
    yield n1, n2
    await n1.stop()
    await n2.stop()


def heartbeat(commit_index: int = 0, from_: str = "n1", to: str = "n2") -> AppendEntries:
    return AppendEntries(from_, to, 1, 0, 0, commit_index)


async def delivered(sender: Endpoint, receiver: Endpoint, message: Message) -> None:
    """Send until the message arrives: any may be lost while a stream opens."""

    def arrived() -> bool:
        if message in receiver.received:
            return True
        sender.transport.send(message)
        return False

    await eventually(arrived)


REQUESTS_AND_REPLIES: list[tuple[Message, Message]] = [
    (heartbeat(), AppendEntriesReply("n2", "n1", 1, True, 0)),
    (ProposeRequest("n1", "n2", 1, ()), ProposeReply("n2", "n1", 1, ())),
    (ReadIndexRequest("n1", "n2", 1, 5), ReadIndexReply("n2", "n1", 1, 5, index=9)),
    (RequestVote("n1", "n2", 1, 0, 0), RequestVoteReply("n2", "n1", 1, vote_granted=True)),
]


@pytest.mark.parametrize(
    ("request_", "reply"), REQUESTS_AND_REPLIES, ids=lambda message: type(message).__name__
)
async def test_a_request_arrives_and_its_reply_finds_the_way_back(
    pair: tuple[Endpoint, Endpoint], request_: Message, reply: Message
) -> None:
    n1, n2 = pair
    await delivered(n1, n2, request_)
    n2.transport.send(reply)
    await eventually(lambda: reply in n1.received)


async def test_timeout_now_arrives(pair: tuple[Endpoint, Endpoint]) -> None:
    await delivered(*pair, TimeoutNow("n1", "n2", 1))


async def test_a_peer_that_is_added_is_reached_and_one_that_is_removed_is_not(
    pair: tuple[Endpoint, Endpoint],
) -> None:
    n1, n2 = pair
    n3 = Endpoint("n3")
    await n3.start(n3=n3)
    n1.transport.set_peers({"n2": "", "n3": f"127.0.0.1:{n3.port}"})
    await delivered(n1, n3, heartbeat(1, to="n3"))
    n1.transport.set_peers({"n3": ""})
    n1.transport.send(heartbeat(2))
    assert n1.transport.dropped > 0
    await delivered(n1, n3, heartbeat(3, to="n3"))
    assert heartbeat(2) not in n2.received
    n1.transport.set_peers({"n2": "", "n3": ""})
    await delivered(n1, n2, heartbeat(4))
    await n3.stop()


async def test_a_peer_that_moves_is_found_at_its_new_address(pair: tuple[Endpoint, Endpoint]) -> None:
    n1, _ = pair
    before, after = Endpoint("n3"), Endpoint("n3")
    await before.start()
    await after.start()
    n1.transport.set_peers({"n3": f"127.0.0.1:{before.port}"})
    await delivered(n1, before, heartbeat(1, to="n3"))
    n1.transport.set_peers({"n3": f"127.0.0.1:{after.port}"})
    await delivered(n1, after, heartbeat(2, to="n3"))
    assert heartbeat(2, to="n3") not in before.received
    await before.stop()
    await after.stop()


async def test_the_configured_address_wins(pair: tuple[Endpoint, Endpoint]) -> None:
    n1, n2 = pair
    n1.transport.set_peers({"n2": UNREACHABLE})
    await delivered(n1, n2, heartbeat(1))


async def test_a_peer_that_left_and_comes_back_elsewhere_is_found_there(
    pair: tuple[Endpoint, Endpoint],
) -> None:
    n1, _ = pair
    moved = Endpoint("n2")
    await moved.start(n1=n1)
    n1.transport.set_peers({})
    n1.transport.set_peers({"n2": f"127.0.0.1:{moved.port}"})
    await delivered(n1, moved, heartbeat())
    await moved.stop()


async def test_whoever_shows_the_secret_is_heard_and_answered(pair: tuple[Endpoint, Endpoint]) -> None:
    _, n2 = pair
    stranger = Endpoint("n9")
    await stranger.start(n2=n2)
    await delivered(stranger, n2, heartbeat(1, from_="n9"))
    reply = AppendEntriesReply("n2", "n9", 1, True, 0)
    n2.transport.send(reply)
    await eventually(lambda: reply in stranger.received)
    await stranger.stop()


SNAPSHOT = InstallSnapshot("n1", "n2", 1, Snapshot(5, 1, Membership(("n1", "n2"))))
OFFER = SnapshotOffer(SNAPSHOT, 1000, bytes(32))
CHUNK = SnapshotChunk(0, bytes(1000), 7)


async def test_a_snapshot_has_a_stream_of_its_own_both_ways(pair: tuple[Endpoint, Endpoint]) -> None:
    n1, n2 = pair
    arrived: list[SnapshotPart] = []

    async def serve(parts: AsyncIterator[SnapshotPart]) -> AsyncGenerator[SnapshotAnswer]:
        arrived.append(await anext(parts))
        yield ResumeAt(0)
        arrived.append(await anext(parts))
        yield InstallSnapshotReply("n2", "n1", 1, 5)

    n2.transport.start(n2.received.append, serve)
    stream = n1.transport.open_snapshot("n2")
    await stream.send(OFFER)
    assert await stream.receive() == ResumeAt(0)
    await stream.send(CHUNK)
    assert await stream.receive() == InstallSnapshotReply("n2", "n1", 1, 5)
    assert arrived == [OFFER, CHUNK]
    with pytest.raises(StreamBroken):
        await stream.receive()
    await stream.close()


async def test_a_refused_snapshot_tells_the_sender_why(pair: tuple[Endpoint, Endpoint]) -> None:
    stream = pair[0].transport.open_snapshot("n2")
    with pytest.raises(StreamRefused, match="no snapshots here"):
        await stream.send(OFFER)
        await stream.receive()
    with pytest.raises((StreamRefused, StreamBroken)):
        while True:
            await stream.send(CHUNK)
    await stream.close()


async def test_a_snapshot_for_a_peer_that_is_away_or_unknown_is_a_broken_stream(
    pair: tuple[Endpoint, Endpoint],
) -> None:
    n1, n2 = pair
    with pytest.raises(StreamBroken):
        n1.transport.open_snapshot("n9")
    await n2.stop()
    stream = n1.transport.open_snapshot("n2")
    with pytest.raises(StreamBroken):
        await stream.send(OFFER)
        await stream.receive()
    await stream.close()


async def test_a_snapshot_for_another_node_is_refused(pair: tuple[Endpoint, Endpoint]) -> None:
    stream = pair[0].transport.open_snapshot("n2")
    with pytest.raises((StreamRefused, StreamBroken)):
        await stream.send(replace(OFFER, install=replace(SNAPSHOT, to="n3")))
        await stream.receive()
    await stream.close()


async def test_what_one_stream_carries_arrives_in_order(pair: tuple[Endpoint, Endpoint]) -> None:
    n1, n2 = pair
    await delivered(n1, n2, heartbeat())
    n2.received.clear()
    for number in range(1, 101):
        n1.transport.send(heartbeat(number))
    await eventually(lambda: heartbeat(100) in n2.received)
    numbers = [message.commit_index for message in n2.received if isinstance(message, AppendEntries)]
    assert [number for number in numbers if number] == list(range(1, 101))


async def test_a_message_of_nearly_eight_megabytes_passes(pair: tuple[Endpoint, Endpoint]) -> None:
    n1, n2 = pair
    large = Entry(1, 1, EntryKind.COMMAND, bytes(7 << 20))
    await delivered(n1, n2, AppendEntries("n1", "n2", 1, 0, 0, 0, (large,)))


async def test_the_end_of_a_leaders_stream_is_reported(pair: tuple[Endpoint, Endpoint]) -> None:
    n1, n2 = pair
    disconnected: list[str] = []
    n2.transport.on_disconnected = disconnected.append
    await delivered(n1, n2, heartbeat())
    await delivered(n1, n2, ReadIndexRequest("n1", "n2", 1, 5))
    assert disconnected == []
    await n1.transport.close()
    assert await eventually(lambda: disconnected) == ["n1"]


async def test_a_restarted_peer_is_found_again(pair: tuple[Endpoint, Endpoint]) -> None:
    n1, n2 = pair
    await delivered(n1, n2, heartbeat(1))
    await n2.stop()
    again = Endpoint("n2", n2.port)
    await again.start(n1=n1, n2=again)
    await delivered(n1, again, heartbeat(2))
    await again.stop()


async def test_a_peer_that_is_away_costs_a_bounded_queue(pair: tuple[Endpoint, Endpoint]) -> None:
    n1, n2 = pair
    await n2.stop()
    for number in range(10 * WAITING_REQUESTS_MAX):
        n1.transport.send(heartbeat(number))
        n1.transport.send(RequestVote("n1", "n2", 1, 0, 0))
    (link,) = n1.transport._clients.values()
    assert all(queue.qsize() <= WAITING_REQUESTS_MAX for queue in link._queues.values())
    assert len(link._calls) <= 4


async def test_after_close_nothing_is_received(pair: tuple[Endpoint, Endpoint]) -> None:
    n1, n2 = pair
    await delivered(n1, n2, heartbeat(1))
    await n2.transport.close()
    n2.received.clear()
    n2.transport.receive(heartbeat(2))
    assert n2.received == []


@pytest.fixture
async def stub(pair: tuple[Endpoint, Endpoint]) -> AsyncIterator[Any]:
    """A client that can reach the port of n2."""
    async with grpc.aio.insecure_channel(f"127.0.0.1:{pair[1].port}") as channel:
        yield RaftServiceStub(channel)


STRANGE: list[tuple[str, AppendEntries]] = [
    ("for another node", heartbeat(to="n3")),
    ("from the node itself", heartbeat(from_="n2")),
]


@pytest.mark.parametrize(("what", "message"), STRANGE)
async def test_a_message_that_does_not_belong_here_is_refused(
    pair: tuple[Endpoint, Endpoint], stub: Any, what: str, message: AppendEntries
) -> None:
    with pytest.raises(grpc.aio.AioRpcError) as streamed:
        await anext(aiter(stub.AppendEntries(iter([encode(message)]), metadata=SECRET.metadata)))
    assert streamed.value.code() is grpc.StatusCode.INVALID_ARGUMENT, what
    with pytest.raises(grpc.aio.AioRpcError) as single:
        await stub.RequestVote(
            encode(RequestVote(message.from_, message.to, 1, 0, 0)),
            timeout=DEADLINE_SECONDS,
            metadata=SECRET.metadata,
        )
    assert single.value.code() is grpc.StatusCode.INVALID_ARGUMENT, what
    assert pair[1].received == []


async def test_a_stream_cannot_change_its_sender(pair: tuple[Endpoint, Endpoint]) -> None:
    n3 = Endpoint("n3")
    await n3.start(n1=pair[0], n2=pair[1], n3=n3)
    async with grpc.aio.insecure_channel(f"127.0.0.1:{n3.port}") as channel:
        stub: Any = RaftServiceStub(channel)
        messages = [heartbeat(to="n3"), heartbeat(from_="n2", to="n3")]
        with pytest.raises(grpc.aio.AioRpcError) as refused:
            wire = [encode(message) for message in messages]
            await anext(aiter(stub.AppendEntries(iter(wire), metadata=SECRET.metadata)))
    assert refused.value.code() is grpc.StatusCode.INVALID_ARGUMENT
    assert n3.received == messages[:1]
    await n3.stop()


async def test_a_malformed_message_is_dropped_and_the_stream_goes_on(
    pair: tuple[Endpoint, Endpoint], stub: Any
) -> None:
    n2 = pair[1]
    header: dict[str, Any] = {"from": "n1", "to": "n2", "term": 1}
    stream = stub.AppendEntries(metadata=SECRET.metadata)
    await stream.write(encode(heartbeat(1)))
    await stream.write(wire.AppendEntriesRequest(**header, entries=[wire.Entry(term=1, index=1)]))
    await stream.write(encode(heartbeat(2)))
    await eventually(lambda: heartbeat(2) in n2.received)
    assert n2.received == [heartbeat(1), heartbeat(2)]
    stream.cancel()


async def test_bytes_that_are_no_message_harm_nothing(pair: tuple[Endpoint, Endpoint]) -> None:
    n1, n2 = pair
    async with grpc.aio.insecure_channel(f"127.0.0.1:{n2.port}") as channel:
        raw: Any = channel.unary_unary("/raft.v1.RaftService/RequestVote")
        with pytest.raises(grpc.aio.AioRpcError):
            await raw(b"\xff" * 100, timeout=DEADLINE_SECONDS)
    await delivered(n1, n2, heartbeat(3))


async def test_a_vote_that_never_comes_ends_at_the_deadline(
    pair: tuple[Endpoint, Endpoint], stub: Any
) -> None:
    with pytest.raises(grpc.aio.AioRpcError) as late:
        await stub.RequestVote(encode(RequestVote("n1", "n2", 1, 0, 0)), timeout=2, metadata=SECRET.metadata)
    assert late.value.code() is grpc.StatusCode.DEADLINE_EXCEEDED
    assert pair[1].received == [RequestVote("n1", "n2", 1, 0, 0)]


async def test_a_reply_in_anothers_name_is_dropped(pair: tuple[Endpoint, Endpoint]) -> None:
    n1, n2 = pair
    await delivered(n1, n2, heartbeat(1))
    queue = n2.transport.replies._streams["n1", AppendEntriesReply]
    queue.put_nowait(AppendEntriesReply("n3", "n1", 1, True, 0))
    queue.put_nowait(AppendEntriesReply("n2", "n1", 1, True, 0))
    await eventually(lambda: n1.received)
    assert n1.received == [AppendEntriesReply("n2", "n1", 1, True, 0)]


CLUSTER = ClusterId(("n1", "n2"), (("n1", "a"),))
ANOTHER = ClusterId(("n1", "n2"), (("n1", "b"), ("n2", "c")))


async def connected(n1: ClusterId, n2: ClusterId) -> tuple[Endpoint, Endpoint]:
    pair = Endpoint("n1"), Endpoint("n2")
    for endpoint, cluster_id in zip(pair, (n1, n2), strict=True):
        await endpoint.start(cluster_id, n1=pair[0], n2=pair[1])
    return pair


@pytest.mark.parametrize(("message", "_"), REQUESTS_AND_REPLIES, ids=lambda message: type(message).__name__)
async def test_nodes_of_different_clusters_refuse_each_other(message: Message, _: Message) -> None:
    n1, n2 = await connected(CLUSTER, ANOTHER)
    n1.transport.send(message)
    await eventually(lambda: n1.transport.peers_of_another_cluster == ["n2"])
    await eventually(lambda: n2.transport.peers_of_another_cluster == ["n1"])
    with pytest.raises(StreamRefused, match="n2 belongs to another cluster"):
        await n1.transport.open_snapshot("n2").receive()
    assert (n1.received, n2.received, n1.saved, n2.saved) == ([], [], [], [])
    await n1.stop()
    await n2.stop()


async def test_founders_learn_from_every_peer() -> None:
    n1, n2 = await connected(CLUSTER, ClusterId(CLUSTER.founders, (("n2", "c"),)))
    whole = ClusterId(CLUSTER.founders, (("n1", "a"), ("n2", "c")))
    await eventually(lambda: n1.saved[-1:] == n2.saved[-1:] == [whole])
    await n1.stop()
    await n2.stop()


async def test_a_node_without_an_id_learns_it_from_the_leader_only() -> None:
    n1, n2 = await connected(CLUSTER, UNKNOWN_CLUSTER)
    await delivered(n1, n2, RequestVote("n1", "n2", 1, 0, 0))
    await delivered(n1, n2, ReadIndexRequest("n1", "n2", 1, 5))
    assert n2.saved == []
    await delivered(n1, n2, heartbeat())
    assert n2.saved == [CLUSTER]
    await delivered(n2, n1, heartbeat(from_="n2", to="n1"))
    await n1.stop()
    await n2.stop()


async def test_a_node_of_the_first_release_sends_no_id_and_is_accepted() -> None:
    n1, n2 = await connected(CLUSTER, CLUSTER)
    request = RequestVote("n1", "n2", 1, 0, 0)
    async with grpc.aio.insecure_channel(f"127.0.0.1:{n2.port}") as channel:
        call = RaftServiceStub(channel).RequestVote(encode(request), metadata=SECRET.metadata)
        await eventually(lambda: n2.received == [request])
        call.cancel()
    await n1.stop()
    await n2.stop()
