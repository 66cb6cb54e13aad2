"""A leader: appends proposals, replicates them, commits what a majority has made durable, and confirms reads.

Everything collected between two Readies is sent together: one AppendEntries per follower carries a whole
batch of proposals, the commit index and the read round.
"""

from collections import deque
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from raft.core.membership import MembershipChange
from raft.core.membership_change import MembershipChanges
from raft.core.messages import (
    AppendEntriesReply,
    InstallSnapshotReply,
    Message,
    ProposalResult,
    ProposeReply,
    ProposeRequest,
    ReadIndexReply,
    ReadIndexRequest,
    TimeoutNow,
)
from raft.core.replication import Progress, ProgressState, Replication
from raft.core.role import RoleState
from raft.core.types import Entry, EntryKind, Index, NodeId, PeerMistake, Proposal, Role

if TYPE_CHECKING:
    from raft.core.consensus import Core


WAITING_READS_MAX = 10_000
RECENT_REQUESTS_MAX = 10_000


@dataclass(frozen=True, slots=True)
class ReadRequest:
    """A read with the `id` that the node `requester` gave it."""

    requester: NodeId
    id: int


class ReadRounds:
    """ReadIndex (thesis §6.4): the leader confirms that it still leads before it returns the index for a
    read.

    A round collects all waiting reads and records the commit index. Every AppendEntries from then on carries
    the round's number. Once a majority has replied to that round or a later one, no other node was leader
    when the round began, so the recorded index covers all writes acknowledged before.

    Only one round is in progress at a time; new reads wait for the next one. They must not join the current
    round, because replies to earlier messages prove nothing about them. Rounds are numbered from 1 in each
    term.
    """

    __slots__ = ("_confirming", "_index", "_waiting", "round")

    def __init__(self) -> None:
        self.round = 0
        self._index: Index = 0
        self._waiting: list[ReadRequest] = []
        self._confirming: list[ReadRequest] = []

    def add(self, request: ReadRequest) -> bool:
        """Returns False if too many reads are waiting."""
        if len(self._waiting) >= WAITING_READS_MAX:
            return False
        self._waiting.append(request)
        return True

    @property
    def is_confirming(self) -> bool:
        return bool(self._confirming)

    def can_start(self) -> bool:
        return bool(self._waiting) and not self._confirming

    def start(self, commit_index: Index) -> None:
        self.round += 1
        self._index = commit_index
        self._confirming, self._waiting = self._waiting, []

    def confirm(self, round_reached: int) -> tuple[Index, list[ReadRequest]]:
        """The reads that are confirmed once a majority has reached `round_reached`, and their index."""
        if round_reached < self.round:
            return 0, []
        settled, self._confirming = self._confirming, []
        return self._index, settled

    def unfinished(self) -> list[ReadRequest]:
        return self._confirming + self._waiting


class RecentRequests:
    """The latest forwarded requests, identified by the wire id of their first proposal. A duplicate must not
    be answered: if it were refused, the sender would take its first copy for refused as well. Even older
    duplicates are appended again, which is harmless because the state machine recognises request ids."""

    __slots__ = ("_ids",)

    def __init__(self) -> None:
        self._ids: dict[tuple[NodeId, int], None] = {}

    def is_new(self, request: ProposeRequest) -> bool:
        """Whether this is the first copy of the request. Records it."""
        if not request.proposals:
            return False
        key = (request.from_, request.proposals[0].id)
        if key in self._ids:
            return False
        self._ids[key] = None
        if len(self._ids) > RECENT_REQUESTS_MAX:
            del self._ids[next(iter(self._ids))]
        return True


class ProposalAppender:
    """Appends proposals to the log, and limits the bytes that are not yet committed."""

    __slots__ = ("_core", "_recent_requests", "_uncommitted", "_uncommitted_bytes")

    def __init__(self, core: Core) -> None:
        self._core = core
        self._recent_requests = RecentRequests()
        # (last index, bytes) of each uncommitted batch.
        self._uncommitted: deque[tuple[Index, int]] = deque()
        self._uncommitted_bytes = 0

    def append(self, proposals: Sequence[Proposal], refusal: str) -> list[ProposalResult]:
        """Append the proposals, or refuse all of them if there is a `refusal`."""
        if refusal:
            return [ProposalResult(proposal.id, refusal=refusal) for proposal in proposals]
        core = self._core
        term, index = core.term, core.log.last_index
        room = core.config.uncommitted_bytes_max - self._uncommitted_bytes
        size = 0
        entries: list[Entry] = []
        results: list[ProposalResult] = []
        for proposal in proposals:
            length = len(proposal.data)
            # A proposal above the limit is accepted if nothing else is pending.
            if size + length > room and (entries or self._uncommitted):
                results.append(ProposalResult(proposal.id, refusal="overloaded"))
                continue
            index += 1
            size += length
            entries.append(Entry(term, index, EntryKind.COMMAND, proposal.data))
            results.append(ProposalResult(proposal.id, term, index))
        if entries:
            core.log.append(entries)
            self._uncommitted.append((index, size))
            self._uncommitted_bytes += size
        return results

    def append_request(self, request: ProposeRequest, refusal: str) -> None:
        """Append the proposals that a follower has forwarded, and reply. Duplicates are ignored."""
        if self._recent_requests.is_new(request):
            core = self._core
            results = tuple(self.append(request.proposals, refusal))
            core.send(ProposeReply(core.node_id, request.from_, core.term, results))

    def committed(self, index: Index) -> None:
        """Everything up to `index` is committed."""
        while self._uncommitted and self._uncommitted[0][0] <= index:
            self._uncommitted_bytes -= self._uncommitted.popleft()[1]


class LeadershipTransfer:
    """The leadership transfers of one leader, one at a time (thesis §3.10). The leader refuses new proposals
    until the target has its whole log, then asks the target to start a campaign, without a pre-vote.

    `target` is None between transfers. A transfer is cancelled after an election timeout. A leader that is no
    longer a voter steps down after its last transfer, successful or not.
    """

    __slots__ = ("_core", "_is_leaving", "_is_sent", "_replication", "_ticks_left", "target")

    def __init__(self, core: Core, replication: Replication) -> None:
        self._core = core
        self._replication = replication
        self.target: NodeId | None = None
        self._is_leaving = False
        self._is_sent = False
        self._ticks_left = 0

    def start(self, target: NodeId | None) -> bool:
        """Start a transfer to `target`. None means the current target, or else the voter with the longest
        log. Returns False, without any effect, if there is no such synced voter. A transfer to another target
        is replaced."""
        candidates = self._candidates()
        if target is None and self.target in candidates:
            return True
        if target is None and candidates:
            peers = self._replication.peers
            target = max(candidates, key=lambda voter: (peers[voter].active, peers[voter].match_index))
        if target not in candidates:
            return False
        if target != self.target:
            self.target = target
            self._is_sent = False
            self._ticks_left = self._core.config.election_ticks
        return True

    def leave(self) -> None:
        """A committed membership excludes this node from the voters, so hand over and step down."""
        self._is_leaving = True
        if self.target is None and not self.start(None):
            self._end()

    def tick(self) -> None:
        if self.target is not None:
            self._ticks_left -= 1
            if self._ticks_left <= 0:
                self._end()

    def has_work(self) -> bool:
        return self._due() is not None

    def flush(self) -> None:
        """Send TimeoutNow if the target is ready."""
        target = self._due()
        if target is None:
            return
        core = self._core
        core.send(TimeoutNow(core.node_id, target, core.term))
        self._is_sent = True
        if self._is_leaving:
            # The target will not ask this node for its vote.
            self._end()

    def _due(self) -> NodeId | None:
        """The target, if it has the whole log and was not yet asked to campaign."""
        target = self.target
        if target is None or self._is_sent or target not in self._candidates():
            return None
        progress = self._replication.peers[target]
        return target if progress.match_index == self._core.log.last_index else None

    def _end(self) -> None:
        self.target = None
        if self._is_leaving:
            self._core.become_follower(self._core.term, None)

    def _candidates(self) -> list[NodeId]:
        """The other voters that are synced."""
        peers = self._replication.peers
        return [v for v in self._core.membership.voters if v in peers and peers[v].resync is None]


class Leader(RoleState):
    __slots__ = (
        "_appender",
        "_heartbeat_due",
        "_heartbeat_elapsed",
        "_membership_changes",
        "_noop_index",
        "_quorum_elapsed",
        "_reads",
        "_replication",
        "_transfer",
    )

    role = Role.LEADER

    def __init__(self, core: Core) -> None:
        super().__init__(core)
        self._noop_index: Index = core.log.last_index + 1
        self._replication = Replication(core)
        self._membership_changes = MembershipChanges(core, self._replication, self._noop_index)
        self._transfer = LeadershipTransfer(core, self._replication)
        self._appender = ProposalAppender(core)
        self._reads = ReadRounds()
        self._heartbeat_due = True
        self._heartbeat_elapsed = 0
        self._quorum_elapsed = 0

    @property
    def leader_id(self) -> NodeId | None:
        return self._core.node_id

    def has_active_leader(self) -> bool:
        # Otherwise CheckQuorum would have ended its leadership.
        return True

    @property
    def transferee(self) -> NodeId | None:
        return self._transfer.target

    @property
    def peers(self) -> Mapping[NodeId, Progress]:
        return self._replication.peers

    @property
    def available_peers(self) -> set[NodeId]:
        return self._replication.available()

    def start(self) -> None:
        # Entries of earlier terms can only be committed together with one of this term, and reads wait for it
        # (thesis §6.4).
        self._core.append(EntryKind.NOOP)

    def tick(self) -> None:
        config = self._core.config
        self._heartbeat_elapsed += 1
        if self._heartbeat_elapsed >= config.heartbeat_ticks:
            self._heartbeat_elapsed = 0
            self._heartbeat_due = True
        self._replication.tick()
        self._core.witness.record(self._matches())
        self._membership_changes.tick()
        self._quorum_elapsed += 1
        if self._quorum_elapsed >= config.election_ticks:
            self._quorum_elapsed = 0
            if not self._check_quorum():
                self._core.become_follower(self._core.term, None)
                return
        self._transfer.tick()

    def step(self, message: Message) -> None:
        match message:
            case AppendEntriesReply():
                self._handle_append_reply(message)
            case ProposeRequest():
                self._appender.append_request(message, self._refusal())
                self._replication.send_commit_at_once(message.from_, self._core.log.last_index)
            case ReadIndexRequest() if self._is_confirmed_by(message):
                self._replication.send_commit_at_once(message.from_, self._core.commit_index)
                self._finish_read(ReadRequest(message.from_, message.id), self._core.commit_index)
            case ReadIndexRequest():
                self._read(ReadRequest(message.from_, message.id))
            case InstallSnapshotReply():
                self._handle_snapshot_reply(message)
            case _:
                pass  # replies to requests from before this node became leader

    def propose(self, proposals: Sequence[Proposal]) -> None:
        self._core.proposal_results.extend(self._appender.append(proposals, self._refusal()))

    def read_index(self, read_id: int) -> None:
        self._read(ReadRequest(self._core.node_id, read_id))

    def change_membership(self, change_id: int, change: MembershipChange) -> None:
        if self._transfer.target is not None:
            result = ProposalResult(change_id, refusal="transferring")
        else:
            result = self._membership_changes.change(change_id, change)
        self._core.proposal_results.append(result)

    def transfer_leadership(self, target: NodeId | None) -> bool:
        return self._transfer.start(target)

    def snapshot_failed(self, peer: NodeId) -> None:
        progress = self._replication.peers.get(peer)
        if progress is not None and progress.state is ProgressState.SNAPSHOT:
            progress.probe_from_end(self._core.log.last_index)

    def persisted(self) -> None:
        self._advance_commit()

    def has_work(self) -> bool:
        return (
            self._heartbeat_due
            or self._can_start_round()
            or self._replication.has_work()
            or self._transfer.has_work()
        )

    def flush(self) -> None:
        if self._can_start_round():
            self._reads.start(self._core.commit_index)
            self._replication.read_round = self._reads.round
            self._confirm_reads()
        self._replication.flush(self._heartbeat_due)
        self._heartbeat_due = False
        self._transfer.flush()

    def close(self) -> None:
        for request in self._reads.unfinished():
            self._finish_read(request, None)

    def _refusal(self) -> str:
        """The reason to refuse proposals, or ""."""
        return "transferring" if self._transfer.target is not None else self._core.refusal

    def _read(self, request: ReadRequest) -> None:
        if not self._reads.add(request):
            self._finish_read(request, None)

    def _is_confirmed_by(self, request: ReadIndexRequest) -> bool:
        """The request was sent after its reads began, and has this term. So it proves as much about its
        sender as a reply to a round. It proves nothing for other reads."""
        core, progress = self._core, self._replication.peers.get(request.from_)
        return (
            core.config.requests_confirm_reads
            and request.synced
            and progress is not None
            and progress.resync is None
            and progress.state is ProgressState.REPLICATE
            and core.commit_index >= self._noop_index
            and core.quorum.agrees({core.node_id, request.from_})
        )

    def _can_start_round(self) -> bool:
        """Until an entry of this term is committed, the commit index may be behind acknowledged writes."""
        return self._reads.can_start() and self._core.commit_index >= self._noop_index

    def _confirm_reads(self) -> None:
        rounds = self._replication.read_rounds()
        rounds[self._core.node_id] = self._reads.round
        index, settled = self._reads.confirm(self._core.quorum.reached(rounds))
        for request in settled:
            self._finish_read(request, index)

    def _finish_read(self, request: ReadRequest, index: Index | None) -> None:
        core = self._core
        if request.requester == core.node_id:
            core.finish_read(request.id, index)
        else:
            core.send(
                ReadIndexReply(
                    core.node_id, request.requester, core.term, request.id, index or 0, refused=index is None
                )
            )

    def _handle_append_reply(self, reply: AppendEntriesReply) -> None:
        log = self._core.log
        if max(reply.match_index, reply.prev_index) > log.last_index or reply.read_round > self._reads.round:
            raise PeerMistake(f"{reply.from_} replied to a message that was never sent: {reply}")
        progress = self._replication.record_reply(reply)
        if progress is None:
            return
        if progress.resync is None:
            # Even a refusal shows that its sender knew no later term. A node that is not synced may have
            # forgotten one; once it is synced, it replies to the same round again.
            progress.read_round = max(progress.read_round, reply.read_round)
        if self._reads.is_confirming:  # also if this round is not new: the voters may have changed since
            self._confirm_reads()
        if reply.entry_appended:
            if progress.acknowledged(reply.match_index):
                self._advance_commit()
        else:
            progress.refused(reply.prev_index, self._replication.retry_index(reply))

    def _handle_snapshot_reply(self, reply: InstallSnapshotReply) -> None:
        if reply.match_index > self._core.log.last_index:
            raise PeerMistake(f"{reply.from_} replied to a message that was never sent: {reply}")
        progress = self._replication.peers.get(reply.from_)
        if progress is not None:
            progress.snapshot_arrived(reply.match_index)

    def _matches(self) -> dict[NodeId, Index]:
        """The index up to which each peer, and this node, has the log on its disk."""
        core = self._core
        matches = self._replication.matches()
        matches[core.node_id] = core.log.durable_index
        return matches

    def _advance_commit(self) -> None:
        core = self._core
        index = core.quorum.reached(self._matches())
        # Only entries of the current term are committed by counting replicas (paper §5.4.2, figure 8). All
        # entries from the no-op on are.
        if index >= self._noop_index and index > core.commit_index:
            core.commit_to(index)
            self._appender.committed(index)
            self._membership_changes.committed()
            if self._membership_changes.is_removed():
                self._transfer.leave()

    def _check_quorum(self) -> bool:
        """CheckQuorum (thesis §6.2): a leader steps down if no majority replies. Returns whether one did."""
        active = self._replication.active() | {self._core.node_id}
        self._replication.reset_activity()
        return self._core.quorum.agrees(active)
