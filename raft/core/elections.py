"""Elections: the candidate, and the answer to vote requests in any role.

A candidate first asks in a pre-vote whether it could win (thesis §9.6), and only then increases its term. So
a node that was cut off from the majority does not disturb the cluster when it returns.
"""

from typing import TYPE_CHECKING

from raft.core.divergence import is_of_another_history, lacks, last_committed
from raft.core.messages import Message, RequestVote, RequestVoteReply
from raft.core.role import RoleState, refuse_request
from raft.core.types import HardState, NodeId, Role

if TYPE_CHECKING:
    from raft.core.consensus import Core


class Candidate(RoleState):
    """One campaign: the pre-vote or the vote. After a timeout it starts again with a pre-vote. A campaign
    requested by the leader (`leadership_transfer`) skips the pre-vote."""

    __slots__ = ("_elapsed", "_granted", "_leadership_transfer", "_pre_vote", "_timeout")

    role = Role.CANDIDATE

    def __init__(self, core: Core, pre_vote: bool, leadership_transfer: bool) -> None:
        super().__init__(core)
        self._pre_vote = pre_vote
        self._leadership_transfer = leadership_transfer
        self._granted: set[NodeId] = set()
        self._elapsed = 0
        self._timeout = core.draw_election_timeout()

    @property
    def election_timer(self) -> tuple[int, int]:
        return self._elapsed, self._timeout

    @property
    def is_pre_vote(self) -> bool:
        return self._pre_vote

    def start(self) -> None:
        core = self._core
        campaign_term = core.term + 1 if self._pre_vote else core.term
        for peer in core.membership.electors:
            if peer == core.node_id:
                continue
            # Sent only after the vote for itself is durable. Otherwise, after a crash, the node could
            # campaign in the same term with a shorter log and win with the votes for the longer one.
            core.send_after_durable(
                RequestVote(
                    core.node_id,
                    peer,
                    campaign_term,
                    last_log_index=core.log.last_index,
                    last_log_term=core.log.last_term,
                    pre_vote=self._pre_vote,
                    leadership_transfer=self._leadership_transfer,
                    acknowledgements=core.witness.acknowledgements(),
                    committed=last_committed(core),
                )
            )
        if self._pre_vote:
            # A pre-vote is no commitment, so it need not be durable.
            self._grant(core.node_id)

    def tick(self) -> None:
        self._elapsed += 1
        if self._elapsed >= self._timeout:
            self._core.become_candidate(pre_vote=True)

    def step(self, message: Message) -> None:
        if not isinstance(message, RequestVoteReply):
            refuse_request(self._core, message)
        elif message.vote_granted and message.pre_vote == self._pre_vote and self._has_entries_of(message):
            self._grant(message.from_)

    def persisted(self) -> None:
        core = self._core
        if not self._pre_vote and core.durable_hard_state == HardState(core.term, core.node_id):
            self._grant(core.node_id)

    def _has_entries_of(self, vote: RequestVoteReply) -> bool:
        """A later last term does not prove that, if there are two histories: see `divergence`."""
        return not lacks(self._core, vote.committed)

    def _grant(self, voter: NodeId) -> None:
        # A set, so that duplicated replies count once.
        self._granted.add(voter)
        if self._core.quorum.agrees(self._granted) and not self._core.witness.is_waiting:
            if self._pre_vote:
                self._core.become_candidate(pre_vote=False)
            else:
                self._core.become_leader()


def answer_vote_request(core: Core, request: RequestVote) -> None:
    """Paper §5.2 and §5.4.1. While a leader is active, requests are refused and their term is ignored (thesis
    §6.2, §9.6), unless the leader requested the campaign."""
    is_later = request.term > core.term
    if is_later and core.role_state.has_active_leader() and not request.leadership_transfer:
        _reply(core, request, is_granted=False)
        return
    if is_later and not request.pre_vote:
        core.become_follower(request.term, None)
    is_granted = _may_grant(core, request, is_later)
    if is_granted and not request.pre_vote:
        core.vote = request.from_
        # Restart the election timeout, to give the candidate time to win (paper figure 2, rules for
        # followers).
        core.become_follower(core.term, None)
    _reply(core, request, is_granted)


def _may_grant(core: Core, request: RequestVote, is_later: bool) -> bool:
    """A node that is not synced may already have voted in this term."""
    is_free = (
        request.term == core.term and core.role_state.leader_id is None and core.vote in (None, request.from_)
    )
    return (
        core.is_synced
        and (is_free or (is_later and request.pre_vote))
        and core.log.is_behind_or_equal(request.last_log_term, request.last_log_index)
        and not core.witness.is_waiting
        and not is_of_another_history(core, request)
    )


def _reply(core: Core, request: RequestVote, is_granted: bool) -> None:
    term = request.term if is_granted else core.term
    # The candidate may be unable to tell that they are of another history, and would give up its vote.
    known = () if is_of_another_history(core, request) else core.witness.acknowledgements()
    reply = RequestVoteReply(
        core.node_id, request.from_, term, is_granted, request.pre_vote, known, last_committed(core)
    )
    core.send_after_durable(reply)
