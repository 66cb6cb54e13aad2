"""The messages between nodes, the results for local callers, and the validation of received messages.

`from_` and `to` are node ids. `term` is the sender's current term; in a pre-vote request, and in a reply that
grants one, it is the term of the planned campaign.

Fields that are not compared only serve to detect a disk that was rolled back (see `witness` and
`divergence`). A sender may leave them out.
"""

from dataclasses import dataclass, field

from raft.core.evidence import Acknowledgement, CommittedEntry, TermSpan
from raft.core.membership import Membership
from raft.core.types import Entry, EntryKind, Index, NodeId, PeerMistake, Proposal, Snapshot, Term


@dataclass(frozen=True, slots=True)
class RequestVote:
    """`leadership_transfer`: the leader requested this campaign, so nodes vote although the leader is still
    active."""

    from_: NodeId
    to: NodeId
    term: Term
    last_log_index: Index
    last_log_term: Term
    pre_vote: bool = False
    leadership_transfer: bool = False
    acknowledgements: tuple[Acknowledgement, ...] = field(default=(), compare=False)
    committed: CommittedEntry | None = field(default=None, compare=False)


@dataclass(frozen=True, slots=True)
class RequestVoteReply:
    from_: NodeId
    to: NodeId
    term: Term
    vote_granted: bool
    pre_vote: bool = False
    acknowledgements: tuple[Acknowledgement, ...] = field(default=(), compare=False)
    committed: CommittedEntry | None = field(default=None, compare=False)


@dataclass(frozen=True, slots=True)
class AppendEntries:
    """A heartbeat if it has no entries. The receiver returns `read_round`. If `sync_run` equals the
    receiver's `unsynced_run`, the receiver is synced from now on. Probes have the checksum of the entry at
    `prev_index`, unless it is compacted, and the leader's `compacted_terms`."""

    from_: NodeId
    to: NodeId
    term: Term
    prev_index: Index
    prev_term: Term
    commit_index: Index
    entries: tuple[Entry, ...] = ()
    read_round: int = 0
    sync_run: int = 0
    acknowledgements: tuple[Acknowledgement, ...] = field(default=(), compare=False)
    prev_checksum: int = field(default=0, compare=False)
    compacted_terms: tuple[TermSpan, ...] = field(default=(), compare=False)


@dataclass(frozen=True, slots=True)
class AppendEntriesReply:
    """`match_index` is set if the entries were appended: the last of them or, for a heartbeat without a
    position, the sender's commit index. Otherwise `conflict_index` is the first index worth probing, and
    `conflict_term` the term there (0 if the follower's log ends before `prev_index`).
    `unsynced_run` is 0 if the sender is synced (see HardState), otherwise a random number that identifies the
    run of its process."""

    from_: NodeId
    to: NodeId
    term: Term
    entry_appended: bool
    prev_index: Index
    match_index: Index = 0
    conflict_term: Term = 0
    conflict_index: Index = 0
    read_round: int = 0
    unsynced_run: int = 0


@dataclass(frozen=True, slots=True)
class ProposeRequest:
    from_: NodeId
    to: NodeId
    term: Term
    proposals: tuple[Proposal, ...]


@dataclass(frozen=True, slots=True)
class ProposalResult:
    """The log position of a proposal (`index` ≥ 1), or the reason why it was refused. Refusals are
    "no_leader", "not_leader", "overloaded", "transferring", the reason given to `Node.refuse_proposals`, and
    for membership changes also "change_pending", "not_caught_up", "no_available_quorum" and "impossible".
    The refusal "unknown" means that the proposal may be in the log."""

    id: int
    term: Term = 0
    index: Index = 0
    refusal: str = ""


@dataclass(frozen=True, slots=True)
class ReadReady:
    """Read `id` is linearizable once the applied index reaches `index`. None means that it was refused."""

    id: int
    index: Index | None


@dataclass(frozen=True, slots=True)
class ProposeReply:
    from_: NodeId
    to: NodeId
    term: Term
    results: tuple[ProposalResult, ...]


@dataclass(frozen=True, slots=True)
class ReadIndexRequest:
    from_: NodeId
    to: NodeId
    term: Term
    id: int
    synced: bool = False
    """The sender has forgotten no term."""


@dataclass(frozen=True, slots=True)
class ReadIndexReply:
    from_: NodeId
    to: NodeId
    term: Term
    id: int
    index: Index = 0
    refused: bool = False


@dataclass(frozen=True, slots=True)
class InstallSnapshot:
    """The receiver needs entries that the leader has compacted.

    The leader's core names the oldest sufficient snapshot. The runtime transfers the state on a separate
    stream. When all of it has arrived and is verified, the runtime passes this message to the receiver's
    core, with the snapshot that was actually sent.
    """

    from_: NodeId
    to: NodeId
    term: Term
    snapshot: Snapshot


@dataclass(frozen=True, slots=True)
class InstallSnapshotReply:
    """The receiver's log equals the leader's up to `match_index`. 0 if the request was from an earlier
    term."""

    from_: NodeId
    to: NodeId
    term: Term
    match_index: Index


@dataclass(frozen=True, slots=True)
class TimeoutNow:
    """Start a campaign immediately, without a pre-vote (thesis §3.10)."""

    from_: NodeId
    to: NodeId
    term: Term


Message = (
    RequestVote
    | RequestVoteReply
    | AppendEntries
    | AppendEntriesReply
    | ProposeRequest
    | ProposeReply
    | ReadIndexRequest
    | ReadIndexReply
    | InstallSnapshot
    | InstallSnapshotReply
    | TimeoutNow
)


def validate(message: Message, node_id: NodeId) -> None:
    """Raises PeerMistake for a message that no correct peer sends. Needs no state, and accepts unknown
    senders: this node's membership may be outdated."""
    if message.to != node_id:
        raise PeerMistake(f"{node_id!r} received a message for {message.to!r}")
    if message.from_ in {node_id, ""}:
        raise PeerMistake(f"{node_id!r} received a message from {message.from_!r}")
    # Only a new node has term 0, and all it can send is a refused vote.
    refuses_vote = isinstance(message, RequestVoteReply) and not message.vote_granted
    if message.term < (0 if refuses_vote else 1):
        raise PeerMistake(f"invalid term {message.term} in a message from {message.from_!r}")
    match message:
        case AppendEntries():
            _validate_append(message)
        case AppendEntriesReply():
            _validate_append_reply(message)
        case RequestVote():
            _validate_vote_request(message)
        case RequestVoteReply():
            _validate_evidence(message)
        case ProposeReply():
            _validate_results(message)
        case InstallSnapshot():
            _validate_snapshot(message)
        case ReadIndexReply(index=index) | InstallSnapshotReply(match_index=index):
            if index < 0:
                raise PeerMistake(f"negative index in {message}")
        case ProposeRequest() | ReadIndexRequest() | TimeoutNow():
            pass  # all values are valid


def _validate_append(message: AppendEntries) -> None:
    index, term = message.prev_index, message.prev_term
    numbers = (index, term, message.commit_index, message.read_round, message.sync_run)
    if min(numbers) < 0 or (index == 0) != (term == 0):
        raise PeerMistake(f"invalid position {index}, term {term}, from {message.from_!r}")
    for entry in message.entries:
        index += 1
        if entry.index != index or entry.term < term:
            raise PeerMistake(f"entry {entry.index}, term {entry.term}, out of order from {message.from_!r}")
        term = entry.term
    if term > message.term:
        raise PeerMistake(f"{message.from_!r} sent an entry of a later term than its own: {term}")
    if not all(1 <= span.first <= span.last and span.term >= 1 for span in message.compacted_terms):
        raise PeerMistake(f"invalid terms of compacted entries from {message.from_!r}")
    _validate_acknowledgements(message)
    kind = EntryKind.MEMBERSHIP
    for entry in [entry for entry in message.entries if entry.kind is kind]:
        _validate_membership(entry, message.from_)


def _validate_append_reply(message: AppendEntriesReply) -> None:
    numbers = (
        message.prev_index,
        message.match_index,
        message.conflict_term,
        message.conflict_index,
        message.read_round,
        message.unsynced_run,
    )
    if min(numbers) < 0:
        raise PeerMistake(f"negative number in {message}")
    if message.conflict_term > 0 and not 1 <= message.conflict_index <= message.prev_index:
        raise PeerMistake(f"the conflict is after the refused position in {message}")


def _validate_vote_request(message: RequestVote) -> None:
    if message.last_log_index < 0 or not 0 <= message.last_log_term <= message.term:
        raise PeerMistake(f"invalid last log position in {message}")
    _validate_evidence(message)


def _validate_evidence(message: RequestVote | RequestVoteReply) -> None:
    committed = message.committed
    if committed is not None and (committed.index < 1 or not 1 <= committed.term <= message.term):
        raise PeerMistake(f"{message.from_!r} sent the invalid {committed}")
    _validate_acknowledgements(message)


def _validate_acknowledgements(message: AppendEntries | RequestVote | RequestVoteReply) -> None:
    for each in message.acknowledgements:
        if each.index < 1 or not 1 <= each.log_term <= each.term:
            raise PeerMistake(f"{message.from_!r} sent the invalid {each}")


def _validate_results(message: ProposeReply) -> None:
    if any((result.index < 1) == (not result.refusal) for result in message.results):
        raise PeerMistake(f"a proposal has neither an index nor a refusal in {message}")


def _validate_membership(entry: Entry, sender: NodeId) -> None:
    try:
        membership = Membership.decode(entry.data)
    except ValueError as error:
        raise PeerMistake(f"entry {entry.index} from {sender!r} is invalid: {error}") from error
    if not membership.voters:
        raise PeerMistake(f"entry {entry.index} from {sender!r} has a membership without voters")


def _validate_snapshot(message: InstallSnapshot) -> None:
    snapshot = message.snapshot
    if snapshot.index < 1 or not 1 <= snapshot.term <= message.term or not snapshot.membership.voters:
        raise PeerMistake(f"invalid snapshot in {message}")
