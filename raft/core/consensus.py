"""The consensus state of one node and the rules common to all roles: terms, role changes, dispatch of
messages, and the invariants."""

from collections.abc import Sequence
from dataclasses import replace
from random import Random

from raft.core.divergence import Diverged, find_divergence
from raft.core.elections import Candidate, answer_vote_request
from raft.core.evidence import Evidence
from raft.core.follower import Follower
from raft.core.leader import Leader
from raft.core.log import Log
from raft.core.membership import Joint, Majority, Membership
from raft.core.messages import (
    AppendEntries,
    AppendEntriesReply,
    InstallSnapshot,
    Message,
    ProposalResult,
    ProposeReply,
    ReadIndexReply,
    ReadReady,
    RequestVote,
    RequestVoteReply,
    TimeoutNow,
    validate,
)
from raft.core.role import RoleState, refuse_earlier_term
from raft.core.types import (
    Config,
    Entry,
    EntryKind,
    HardState,
    Index,
    LocalMistake,
    LogStore,
    NodeId,
    PeerMistake,
    Proposal,
    Role,
    Snapshot,
    Term,
)
from raft.core.witness import Witness


class Core:
    """Has no side effects: messages and results are collected in lists until the node returns them in a
    Ready."""

    def __init__(
        self, config: Config, store: LogStore, applied_index: Index, random: Random, evidence: Evidence
    ) -> None:
        """Raises LocalMistake if the configuration, the log and the applied state do not fit together."""
        self.config = config
        self.node_id = config.node_id
        self.log = Log(store)
        self.durable_hard_state = store.hard_state()
        self.term: Term = self.durable_hard_state.term
        self.vote: NodeId | None = self.durable_hard_state.vote
        self.is_synced: bool = self.durable_hard_state.synced
        if self.log.last_term > self.term:
            if self.log.last_index > self.log.base.index:
                raise LocalMistake(
                    f"the log ends in term {self.log.last_term}, after the stored term {self.term}"
                )
            # The node crashed after it had installed a snapshot, but before it had stored the snapshot's
            # term. It cannot have voted in that term.
            self.term, self.vote = self.log.last_term, None
        if not self.log.base.index <= applied_index <= self.log.last_index:
            raise LocalMistake(f"applied index {applied_index} is not in the log")
        # After a power failure the state may lack entries that the evidence shows as committed.
        held = [
            each.index for each in evidence.acknowledgements if self.log.matches(each.index, each.log_term)
        ]
        self.commit_index: Index = max([applied_index, *held])
        self.evidence = evidence
        self.witness = Witness(self)

        self.messages: list[Message] = []
        self.messages_after_durable: list[Message] = []
        self.proposal_results: list[ProposalResult] = []
        self.reads: list[ReadReady] = []
        self.snapshot: Snapshot | None = None
        """A snapshot that the log now starts after, and that the state machine has yet to install."""

        self.refusal = ""
        """The reason to refuse proposals while this node leads, or ""."""
        self.campaigns_by_timeout = 0
        self.campaigns_by_transfer = 0

        self._random = random
        self._run = self._wire_id = 1 + random.getrandbits(62)
        self._previous = (self.term, self.vote, self.commit_index)
        self.role_state: RoleState = Diverged(self) if evidence.diverged_at else Follower(self, None)

    @property
    def membership(self) -> Membership:
        """The latest membership in the log, committed or not."""
        return self.log.memberships.latest

    @property
    def quorum(self) -> Majority | Joint:
        return self.log.memberships.quorum

    @property
    def may_campaign(self) -> bool:
        """A removed node may campaign until its removal is committed: the other nodes may lack that entry,
        and then cannot win against the longer log (thesis §4.2.2)."""
        memberships = (self.membership, self.log.memberships.at(self.commit_index))
        return self.is_synced and any(self.node_id in each.electors for each in memberships)

    @property
    def unsynced_run(self) -> int:
        """0 if the node is synced, else a random number that identifies this run of it."""
        return 0 if self.is_synced else self._run

    def hard_state_to_write(self) -> HardState | None:
        """Returns None if the durable hard state is up to date."""
        durable = self.durable_hard_state
        if self.term == durable.term and self.vote == durable.vote and self.is_synced == durable.synced:
            return None
        return HardState(self.term, self.vote, self.is_synced)

    # Called by the node

    def tick(self) -> None:
        self.witness.tick()
        self.role_state.tick()
        self._check_invariants()

    def step(self, message: Message) -> None:
        """Raises PeerMistake for a message that no correct peer sends; it then has no effect."""
        validate(message, self.node_id)
        self._check_history(message)
        if self.evidence.diverged_at:
            return
        if isinstance(message, (AppendEntries, RequestVote, RequestVoteReply)):
            self.witness.hear(message)
        match message:
            case RequestVote():
                answer_vote_request(self, message)
            case ProposeReply() | ReadIndexReply():
                # These replies are valid in any term. Handle them before a new term ends the requests that
                # wait for them.
                self.role_state.step(message)
                if message.term > self.term:
                    self.become_follower(message.term, None)
            case _:
                self._step_in_term(message)
        self._check_invariants()

    def persisted(self, hard_state: HardState | None, last_index: Index, last_term: Term) -> None:
        """The hard state, if given, and the entries up to (`last_index`, `last_term`) are durable."""
        if hard_state is not None:
            self.durable_hard_state = hard_state
        self.log.mark_durable(last_index, last_term)
        self.role_state.persisted()
        self._check_invariants()

    # Called by the roles

    def become_follower(self, term: Term, leader_id: NodeId | None) -> None:
        self._enter_term(term)
        self._change_role(Follower(self, leader_id))

    def become_candidate(self, *, pre_vote: bool, leadership_transfer: bool = False) -> None:
        if not pre_vote:
            self._enter_term(self.term + 1)
            self.vote = self.node_id
            if leadership_transfer:
                self.campaigns_by_transfer += 1
            else:
                self.campaigns_by_timeout += 1
        self._change_role(Candidate(self, pre_vote, leadership_transfer))

    def become_leader(self) -> None:
        self._change_role(Leader(self))

    def become_unsynced(self) -> None:
        """The node has forgotten what it once acknowledged, so it goes on as after a lost disk."""
        self.is_synced = False
        self._run = 1 + self._random.getrandbits(62)
        self.messages_after_durable.clear()
        self.become_follower(self.term, None)

    def commit_to(self, index: Index) -> None:
        self.commit_index = max(self.commit_index, index)

    def append(self, kind: EntryKind, data: bytes = b"") -> Index:
        """Append an entry of the current term, as the leader."""
        entry = Entry(self.term, self.log.last_index + 1, kind, data)
        self.log.append([entry])
        return entry.index

    def restore(self, snapshot: Snapshot) -> None:
        """Replace the log by `snapshot`, which is committed and ahead of this node's commit index."""
        self.log.restore(snapshot)
        self.commit_to(snapshot.index)
        self.snapshot = snapshot

    def send(self, message: Message) -> None:
        self.messages.append(message)

    def send_after_durable(self, message: Message) -> None:
        self.messages_after_durable.append(message)

    def acknowledge(self, reply: AppendEntriesReply) -> None:
        """Send `reply` after the next write. It replaces the acknowledgement before it if it includes
        that."""
        waiting = self.messages_after_durable
        if waiting:
            last = waiting[-1]
            if (
                isinstance(last, AppendEntriesReply)
                and last.entry_appended
                and last.to == reply.to
                and last.match_index <= reply.match_index
                and last.read_round <= reply.read_round
            ):
                waiting[-1] = reply
                return
        waiting.append(reply)

    def refuse_proposals(self, proposals: Sequence[Proposal], reason: str) -> None:
        self.proposal_results.extend([ProposalResult(proposal.id, refusal=reason) for proposal in proposals])

    def finish_read(self, read_id: int, index: Index | None) -> None:
        self.reads.append(ReadReady(read_id, index))

    def draw_election_timeout(self) -> int:
        """In ticks, from [election_ticks, 2 · election_ticks), so that split votes rarely repeat (paper
        §5.2)."""
        return self._random.randrange(self.config.election_ticks, 2 * self.config.election_ticks)

    def fresh_wire_id(self) -> int:
        self._wire_id += 1
        return self._wire_id

    # History

    def _check_history(self, message: Message) -> None:
        """Leaders of earlier terms may rightly lack what this node has committed."""
        if not isinstance(message, (AppendEntries, InstallSnapshot)) or message.term < self.term:
            return
        if not self.evidence.diverged_at and (index := find_divergence(self, message)):
            self.evidence = replace(self.evidence, diverged_at=index)
            self._change_role(Diverged(self))

    # Terms

    def _step_in_term(self, message: Message) -> None:
        """Paper §5.1: a later term ends the current one; a message of an earlier term has no effect."""
        if message.term < self.term:
            refuse_earlier_term(self, message)
            return
        match message:
            case AppendEntries() | InstallSnapshot() | TimeoutNow():
                self._follow(message.from_, message.term)
            case RequestVoteReply() if message.pre_vote and message.vote_granted:
                # A granted pre-vote has the term of the planned campaign, one above the current term.
                if message.term != self.term + 1:
                    return
            case _ if message.term > self.term:
                self.become_follower(message.term, None)
        self.role_state.step(message)

    def _follow(self, sender: NodeId, term: Term) -> None:
        """Only the leader of a term sends these messages."""
        if term > self.term or self.role_state.leader_id is None:
            self.become_follower(term, sender)
        elif self.role_state.leader_id != sender:
            raise PeerMistake(f"{sender} and {self.role_state.leader_id} both claim to lead term {term}")

    # Roles

    def _enter_term(self, term: Term) -> None:
        if term > self.term:
            self.term = term
            self.vote = None
            # Replies of an earlier term that are not sent yet are dropped: the entries that they acknowledge
            # may be truncated before they are durable.
            self.messages_after_durable.clear()

    def _change_role(self, role_state: RoleState) -> None:
        self.role_state.close()
        self.role_state = role_state
        role_state.start()

    # Invariants

    def _check_invariants(self) -> None:
        """Runs after every step, also in production: a node that violates an invariant must stop before it
        replies."""
        term, vote, commit_index = self._previous
        log = self.log
        holds = (
            self.term >= term
            and (self.term > term or vote is None or self.vote == vote)
            and commit_index <= self.commit_index <= log.last_index
            and log.base.index <= self.commit_index
            and log.durable_index <= log.last_index
            and log.last_term <= self.term
            and (self.role_state.role is not Role.LEADER or (self.vote == self.node_id and self.is_synced))
        )
        if not holds:
            raise AssertionError(
                f"{self.role_state.role} {self.node_id}: term {term}, vote {vote}, commit {commit_index} "
                f"became term {self.term}, vote {self.vote}, commit {self.commit_index} "
                f"on a log durable to {log.durable_index}, ending at {log.last_index} in term {log.last_term}"
            )
        self._previous = (self.term, self.vote, self.commit_index)
