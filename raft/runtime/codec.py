"""Conversion of messages to and from protobuf. Input is not trusted: decoding raises Malformed, also for
numbers that the log cannot store."""

from collections.abc import Iterable
from typing import Any, Final, overload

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
    NodeId,
    Proposal,
    ProposalResult,
    ProposeReply,
    ProposeRequest,
    ReadIndexReply,
    ReadIndexRequest,
    RequestVote,
    RequestVoteReply,
    Snapshot,
    Term,
    TermSpan,
    TimeoutNow,
)
from raft.runtime.transport import (
    CHUNK_BYTES_MAX,
    ResumeAt,
    SnapshotAnswer,
    SnapshotChunk,
    SnapshotOffer,
    SnapshotPart,
)

NUMBER_MAX: Final = (1 << 63) - 1
NODE_ID_CHARACTERS_MAX: Final = 64

NonSnapshotMessage = (
    AppendEntries
    | AppendEntriesReply
    | ProposeRequest
    | ProposeReply
    | ReadIndexRequest
    | ReadIndexReply
    | RequestVote
    | RequestVoteReply
    | TimeoutNow
)
"""All messages except those for snapshots."""
WireMessage = (
    wire.RequestVoteRequest
    | wire.RequestVoteResponse
    | wire.AppendEntriesRequest
    | wire.AppendEntriesResponse
    | wire.ProposeRequest
    | wire.ProposeResponse
    | wire.ReadIndexRequest
    | wire.ReadIndexResponse
    | wire.TimeoutNowRequest
)

_KIND_TO_WIRE: Final = {
    EntryKind.COMMAND: wire.ENTRY_KIND_COMMAND,
    EntryKind.NOOP: wire.ENTRY_KIND_NOOP,
    EntryKind.MEMBERSHIP: wire.ENTRY_KIND_MEMBERSHIP,
}
_KIND_FROM_WIRE: Final = {number: kind for kind, number in _KIND_TO_WIRE.items()}
SHA256_BYTES: Final = 32


class Malformed(ValueError):
    """Valid protobuf, but not a valid message. The error names the field, never its content."""


@overload
def encode(message: RequestVote) -> wire.RequestVoteRequest: ...


@overload
def encode(message: RequestVoteReply) -> wire.RequestVoteResponse: ...


@overload
def encode(message: TimeoutNow) -> wire.TimeoutNowRequest: ...


@overload
def encode(message: NonSnapshotMessage) -> WireMessage: ...


def encode(message: NonSnapshotMessage) -> WireMessage:  # noqa: PLR0911 - one case per message
    fields = _encode_header(message)
    match message:
        case AppendEntries():
            return wire.AppendEntriesRequest(
                **fields,
                prev_index=message.prev_index,
                prev_term=message.prev_term,
                commit_index=message.commit_index,
                entries=[
                    wire.Entry(
                        term=each.term, index=each.index, kind=_KIND_TO_WIRE[each.kind], data=each.data
                    )
                    for each in message.entries
                ],
                read_round=message.read_round,
                sync_run=message.sync_run,
                acknowledgements=_encode_acknowledgements(message.acknowledgements),
                prev_checksum=message.prev_checksum,
                compacted_terms=[
                    wire.TermSpan(first=span.first, last=span.last, term=span.term)
                    for span in message.compacted_terms
                ],
            )
        case AppendEntriesReply():
            return wire.AppendEntriesResponse(
                **fields,
                entry_appended=message.entry_appended,
                match_index=message.match_index,
                conflict_term=message.conflict_term,
                conflict_index=message.conflict_index,
                read_round=message.read_round,
                prev_index=message.prev_index,
                unsynced_run=message.unsynced_run,
            )
        case ProposeRequest():
            proposals = [wire.Proposal(id=each.id, data=each.data) for each in message.proposals]
            return wire.ProposeRequest(**fields, proposals=proposals)
        case ProposeReply():
            results = [
                wire.ProposalResult(id=each.id, term=each.term, index=each.index, refusal=each.refusal)
                for each in message.results
            ]
            return wire.ProposeResponse(**fields, results=results)
        case ReadIndexRequest():
            return wire.ReadIndexRequest(**fields, id=message.id, synced=message.synced)
        case ReadIndexReply():
            return wire.ReadIndexResponse(
                **fields, id=message.id, index=message.index, refused=message.refused
            )
        case RequestVote():
            return wire.RequestVoteRequest(
                **fields,
                last_log_index=message.last_log_index,
                last_log_term=message.last_log_term,
                pre_vote=message.pre_vote,
                leadership_transfer=message.leadership_transfer,
                acknowledgements=_encode_acknowledgements(message.acknowledgements),
                committed=_encode_committed(message.committed),
            )
        case RequestVoteReply():
            return wire.RequestVoteResponse(
                **fields,
                vote_granted=message.vote_granted,
                pre_vote=message.pre_vote,
                acknowledgements=_encode_acknowledgements(message.acknowledgements),
                committed=_encode_committed(message.committed),
            )
        case TimeoutNow():
            return wire.TimeoutNowRequest(**fields)


def decode(received: WireMessage) -> NonSnapshotMessage:  # noqa: PLR0911 - one case per message
    """Raises Malformed."""
    fields = _decode_header(received)
    match received:
        case wire.AppendEntriesRequest():
            return AppendEntries(
                *fields,
                _number(received.prev_index),
                _number(received.prev_term),
                _number(received.commit_index),
                tuple([_entry(entry) for entry in received.entries]),
                _number(received.read_round),
                _number(received.sync_run),
                _acknowledgements(received.acknowledgements),
                _number(received.prev_checksum),
                tuple([_term_span(span) for span in received.compacted_terms]),
            )
        case wire.AppendEntriesResponse():
            return AppendEntriesReply(
                *fields,
                received.entry_appended,
                _number(received.prev_index),
                _number(received.match_index),
                _number(received.conflict_term),
                _number(received.conflict_index),
                _number(received.read_round),
                _number(received.unsynced_run),
            )
        case wire.ProposeRequest():
            proposals = [Proposal(_number(proposal.id), proposal.data) for proposal in received.proposals]
            return ProposeRequest(*fields, tuple(proposals))
        case wire.ProposeResponse():
            results = [
                ProposalResult(_number(each.id), _number(each.term), _number(each.index), each.refusal)
                for each in received.results
            ]
            return ProposeReply(*fields, tuple(results))
        case wire.ReadIndexRequest():
            return ReadIndexRequest(*fields, _number(received.id), received.synced)
        case wire.ReadIndexResponse():
            return ReadIndexReply(*fields, _number(received.id), _number(received.index), received.refused)
        case wire.RequestVoteRequest():
            return RequestVote(
                *fields,
                _number(received.last_log_index),
                _number(received.last_log_term),
                received.pre_vote,
                received.leadership_transfer,
                _acknowledgements(received.acknowledgements),
                _committed(received),
            )
        case wire.RequestVoteResponse():
            return RequestVoteReply(
                *fields,
                received.vote_granted,
                received.pre_vote,
                _acknowledgements(received.acknowledgements),
                _committed(received),
            )
        case wire.TimeoutNowRequest():
            return TimeoutNow(*fields)


def _encode_header(message: NonSnapshotMessage | InstallSnapshot | InstallSnapshotReply) -> dict[str, Any]:
    """Returns keyword arguments, because `from` is a Python keyword."""
    return {"from": message.from_, "to": message.to, "term": message.term}


def _decode_header(
    received: WireMessage | wire.SnapshotOffer | wire.InstallSnapshotReply,
) -> tuple[NodeId, NodeId, Term]:
    """Returns from, to and term. Raises Malformed."""
    return (_node_id(getattr(received, "from")), _node_id(received.to), _number(received.term))


def _encode_acknowledgements(acknowledgements: Iterable[Acknowledgement]) -> list[wire.Acknowledgement]:
    return [
        wire.Acknowledgement(node_id=each.node_id, term=each.term, index=each.index, log_term=each.log_term)
        for each in acknowledgements
    ]


def _acknowledgements(received: Iterable[wire.Acknowledgement]) -> tuple[Acknowledgement, ...]:
    return tuple(
        Acknowledgement(
            _node_id(each.node_id), _number(each.term), _number(each.index), _number(each.log_term)
        )
        for each in received
    )


def _encode_committed(entry: CommittedEntry | None) -> wire.CommittedEntry | None:
    if entry is None:
        return None
    return wire.CommittedEntry(index=entry.index, term=entry.term, checksum=entry.checksum)


def _committed(received: wire.RequestVoteRequest | wire.RequestVoteResponse) -> CommittedEntry | None:
    if not received.HasField("committed"):
        return None
    entry = received.committed
    return CommittedEntry(_number(entry.index), _number(entry.term), _number(entry.checksum))


def _term_span(received: wire.TermSpan) -> TermSpan:
    return TermSpan(_number(received.first), _number(received.last), _number(received.term))


def _entry(received: wire.Entry) -> Entry:
    kind = _KIND_FROM_WIRE.get(received.kind)
    if kind is None:
        raise Malformed("unknown kind of entry")
    return Entry(_number(received.term), _number(received.index), kind, received.data)


def _number(value: int) -> int:
    """Raises Malformed if the log cannot store `value`."""
    if value > NUMBER_MAX:
        raise Malformed("number exceeds 63 bits")
    return value


def _node_id(value: str) -> str:
    if not 0 < len(value) <= NODE_ID_CHARACTERS_MAX:
        raise Malformed("node id is empty or too long")
    return value


def encode_snapshot_part(part: SnapshotPart) -> wire.InstallSnapshotRequest:
    match part:
        case SnapshotOffer(install=install):
            snapshot = install.snapshot
            return wire.InstallSnapshotRequest(
                offer=wire.SnapshotOffer(
                    **_encode_header(install),
                    snapshot=wire.Snapshot(
                        index=snapshot.index, term=snapshot.term, membership=snapshot.membership.encode()
                    ),
                    size=part.size,
                    sha256=part.sha256,
                )
            )
        case SnapshotChunk():
            return wire.InstallSnapshotRequest(
                chunk=wire.SnapshotChunk(offset=part.offset, data=part.data, crc32c=part.crc32c)
            )


def decode_snapshot_part(received: wire.InstallSnapshotRequest) -> SnapshotPart:
    """Raises Malformed."""
    match received.WhichOneof("part"):
        case "offer":
            offer = received.offer
            if len(offer.sha256) != SHA256_BYTES:
                raise Malformed("digest is not a SHA-256")
            install = InstallSnapshot(*_decode_header(offer), _snapshot(offer.snapshot))
            return SnapshotOffer(install, _number(offer.size), offer.sha256)
        case "chunk":
            chunk = received.chunk
            if not 0 < len(chunk.data) <= CHUNK_BYTES_MAX:
                raise Malformed("chunk is empty or too large")
            return SnapshotChunk(_number(chunk.offset), chunk.data, chunk.crc32c)
        case _:
            raise Malformed("message contains neither an offer nor a chunk")


def encode_snapshot_answer(answer: SnapshotAnswer) -> wire.InstallSnapshotResponse:
    match answer:
        case ResumeAt():
            return wire.InstallSnapshotResponse(resume_offset=answer.offset)
        case InstallSnapshotReply():
            return wire.InstallSnapshotResponse(
                reply=wire.InstallSnapshotReply(**_encode_header(answer), match_index=answer.match_index)
            )


def decode_snapshot_answer(received: wire.InstallSnapshotResponse) -> SnapshotAnswer:
    """Raises Malformed."""
    match received.WhichOneof("part"):
        case "resume_offset":
            return ResumeAt(_number(received.resume_offset))
        case "reply":
            return InstallSnapshotReply(*_decode_header(received.reply), _number(received.reply.match_index))
        case _:
            raise Malformed("message contains neither an offset nor a reply")


def _snapshot(received: wire.Snapshot) -> Snapshot:
    try:
        membership = Membership.decode(received.membership)
    except ValueError, RecursionError:
        raise Malformed("snapshot has no valid membership") from None
    return Snapshot(_number(received.index), _number(received.term), membership)
