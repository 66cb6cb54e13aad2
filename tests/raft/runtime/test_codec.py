"""All messages can be encoded and decoded, and invalid ones are refused."""

from dataclasses import astuple
from typing import Any

import pytest

from protos import raft_pb2 as wire
from raft import (
    Acknowledgement,
    AppendEntries,
    AppendEntriesReply,
    CommittedEntry,
    Entry,
    EntryKind,
    InstallSnapshot,
    InstallSnapshotReply,
    Membership,
    Proposal,
    ProposalResult,
    ProposeReply,
    ProposeRequest,
    ReadIndexReply,
    ReadIndexRequest,
    RequestVote,
    RequestVoteReply,
    Snapshot,
    TermSpan,
    TimeoutNow,
)
from raft.runtime.codec import (
    Malformed,
    NonSnapshotMessage,
    WireMessage,
    decode,
    decode_snapshot_answer,
    decode_snapshot_part,
    encode,
    encode_snapshot_answer,
    encode_snapshot_part,
)
from raft.runtime.transport import (
    CHUNK_BYTES_MAX,
    ResumeAt,
    SnapshotAnswer,
    SnapshotChunk,
    SnapshotOffer,
    SnapshotPart,
)

BIG = (1 << 63) - 1
KNOWN = (Acknowledgement("n2", 7, 29, 6), Acknowledgement("n3", 5, 12, 4))

MESSAGES: list[NonSnapshotMessage] = [
    RequestVote("n1", "n2", 7, 30, 6, pre_vote=True),
    RequestVote("n1", "n2", 7, 30, 6, acknowledgements=KNOWN, committed=CommittedEntry(29, 6, 1 << 32)),
    RequestVote("n1", "n2", 7, 30, 6, leadership_transfer=True),
    RequestVoteReply("n2", "n1", 7, vote_granted=True, pre_vote=True),
    RequestVoteReply(
        "n2", "n1", BIG, vote_granted=False, acknowledgements=KNOWN, committed=CommittedEntry(9, 4)
    ),
    AppendEntries("n1", "n2", 7, 30, 6, 29),
    AppendEntries(
        "n1",
        "n2",
        7,
        30,
        6,
        29,
        (
            Entry(7, 31, EntryKind.NOOP),
            Entry(7, 32, EntryKind.COMMAND, bytes(range(256))),
            Entry(7, 33, EntryKind.MEMBERSHIP, b"{}"),
        ),
        read_round=5,
    ),
    AppendEntries("n1", "n2", 7, 30, 6, 29, sync_run=31),
    AppendEntries("n1", "n2", 7, 30, 6, 29, (), 0, 0, KNOWN, 1 << 32, (TermSpan(1, 20, 4),)),
    AppendEntriesReply("n2", "n1", 7, True, 30, match_index=32, read_round=5),
    AppendEntriesReply("n2", "n1", 7, False, 30, conflict_term=4, conflict_index=12),
    AppendEntriesReply("n2", "n1", 7, True, 30, match_index=32, unsynced_run=9),
    ProposeRequest("n2", "n1", 7, (Proposal(1, b"one"), Proposal(BIG, b""))),
    ProposeReply("n1", "n2", 7, (ProposalResult(1, 7, 33), ProposalResult(2, refusal="overloaded"))),
    ReadIndexRequest("n2", "n1", 7, 99),
    ReadIndexRequest("n2", "n1", 7, 99, synced=True),
    ReadIndexReply("n1", "n2", 7, 99, index=33),
    ReadIndexReply("n1", "n2", 7, 99, refused=True),
    TimeoutNow("n1", "n2", 7),
]


@pytest.mark.parametrize("message", MESSAGES, ids=lambda message: type(message).__name__)
def test_a_message_comes_out_as_it_went_in(message: NonSnapshotMessage) -> None:
    sent = encode(message)
    received = decode(type(sent).FromString(sent.SerializeToString()))
    assert (type(received), astuple(received)) == (type(message), astuple(message))


def header(from_: str = "n1", to: str = "n2", term: int = 7) -> dict[str, Any]:
    return {"from": from_, "to": to, "term": term}


@pytest.mark.parametrize(
    "received",
    [
        wire.RequestVoteRequest(),
        wire.RequestVoteRequest(**header(from_="")),
        wire.RequestVoteRequest(**header(to="n" * 65)),
        wire.RequestVoteRequest(**header(term=1 << 63)),
        wire.RequestVoteRequest(**header(), last_log_index=1 << 63),
        wire.AppendEntriesRequest(**header(), commit_index=1 << 63),
        wire.AppendEntriesRequest(**header(), sync_run=1 << 63),
        wire.AppendEntriesRequest(**header(), entries=[wire.Entry(term=7, index=1)]),
        wire.AppendEntriesRequest(
            **header(), entries=[wire.Entry(term=1 << 63, index=1, kind=wire.ENTRY_KIND_NOOP)]
        ),
        wire.AppendEntriesResponse(**header(), match_index=1 << 63),
        wire.ProposeRequest(**header(), proposals=[wire.Proposal(id=1 << 63)]),
        wire.ProposeResponse(**header(), results=[wire.ProposalResult(id=1, index=1 << 63)]),
        wire.ReadIndexRequest(**header(), id=1 << 63),
        wire.ReadIndexResponse(**header(), id=1, index=1 << 63),
        wire.TimeoutNowRequest(**header(from_="")),
    ],
    ids=str,
)
def test_what_no_node_sends_is_malformed(received: WireMessage) -> None:
    with pytest.raises(Malformed):
        decode(received)


def test_a_reply_of_an_older_release_counts_as_synced() -> None:
    reply = decode(wire.AppendEntriesResponse(**header(), entry_appended=True))
    assert isinstance(reply, AppendEntriesReply) and not reply.unsynced_run


def test_an_entry_of_an_unknown_kind_is_malformed() -> None:
    newer = wire.Entry.FromString(bytes([0x08, 7, 0x10, 1, 0x18, 77]))
    with pytest.raises(Malformed, match="unknown kind"):
        decode(wire.AppendEntriesRequest(**header(), entries=[newer]))


def test_an_error_never_repeats_what_was_received() -> None:
    with pytest.raises(Malformed) as error:
        decode(wire.AppendEntriesRequest(**header(), entries=[wire.Entry(data=b"secret")]))
    assert "secret" not in str(error.value)


MEMBERSHIP = Membership(("n1", "n2"), ("n1", "n3"), ("n4",), (("n4", "host:1"),))
OFFER = SnapshotOffer(InstallSnapshot("n1", "n2", 7, Snapshot(30, 6, MEMBERSHIP)), 1 << 40, bytes(range(32)))
CHUNK = SnapshotChunk(1 << 39, b"data", (1 << 32) - 1)


@pytest.mark.parametrize("part", [OFFER, CHUNK], ids=lambda part: type(part).__name__)
def test_a_part_comes_out_as_it_went_in(part: SnapshotPart) -> None:
    assert (
        decode_snapshot_part(
            wire.InstallSnapshotRequest.FromString(encode_snapshot_part(part).SerializeToString())
        )
        == part
    )


@pytest.mark.parametrize(
    "answer",
    [ResumeAt(0), ResumeAt(1 << 40), InstallSnapshotReply("n2", "n1", 7, 30)],
    ids=lambda answer: type(answer).__name__,
)
def test_an_answer_comes_out_as_it_went_in(answer: SnapshotAnswer) -> None:
    sent = encode_snapshot_answer(answer).SerializeToString()
    assert decode_snapshot_answer(wire.InstallSnapshotResponse.FromString(sent)) == answer


def offer(**changed: Any) -> wire.InstallSnapshotRequest:
    sent = encode_snapshot_part(OFFER).offer
    fields = {field.name: value for field, value in sent.ListFields()}
    return wire.InstallSnapshotRequest(offer=wire.SnapshotOffer(**{**fields, **changed}))


@pytest.mark.parametrize(
    "received",
    [
        wire.InstallSnapshotRequest(),
        offer(sha256=b"short"),
        offer(size=1 << 63),
        offer(term=1 << 63),
        offer(to=""),
        offer(snapshot=wire.Snapshot(index=1 << 63, membership=MEMBERSHIP.encode())),
        offer(snapshot=wire.Snapshot(membership=b"no JSON")),
        offer(snapshot=wire.Snapshot(membership=b'{"voters":[1]}')),
        offer(snapshot=wire.Snapshot(membership=b"[" * 100_000)),
        wire.InstallSnapshotRequest(chunk=wire.SnapshotChunk(offset=1)),
        wire.InstallSnapshotRequest(chunk=wire.SnapshotChunk(offset=1 << 63, data=b"data")),
        wire.InstallSnapshotRequest(chunk=wire.SnapshotChunk(data=bytes(CHUNK_BYTES_MAX + 1))),
    ],
    ids=lambda received: received.WhichOneof("part"),
)
def test_a_part_that_no_peer_sends_is_malformed(received: wire.InstallSnapshotRequest) -> None:
    with pytest.raises(Malformed):
        decode_snapshot_part(received)


@pytest.mark.parametrize(
    "received",
    [
        wire.InstallSnapshotResponse(),
        wire.InstallSnapshotResponse(resume_offset=1 << 63),
        wire.InstallSnapshotResponse(reply=wire.InstallSnapshotReply(to="n1")),
    ],
    ids=lambda received: received.WhichOneof("part"),
)
def test_an_answer_that_no_peer_sends_is_malformed(received: wire.InstallSnapshotResponse) -> None:
    with pytest.raises(Malformed):
        decode_snapshot_answer(received)
