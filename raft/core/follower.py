"""A follower: appends the leader's entries, acknowledges them when they are durable, forwards requests to the
leader, and starts a campaign when the leader is silent."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from raft.core.messages import (
    AppendEntries,
    AppendEntriesReply,
    InstallSnapshot,
    InstallSnapshotReply,
    Message,
    ProposalResult,
    ProposeReply,
    ProposeRequest,
    ReadIndexReply,
    ReadIndexRequest,
    TimeoutNow,
)
from raft.core.role import RoleState, refuse_request
from raft.core.types import NodeId, Proposal, Role

if TYPE_CHECKING:
    from raft.core.consensus import Core


class Forwarding:
    """Proposals and reads that a follower forwards to its leader, in one term. Each gets exactly one result.

    The leader replies with a proposal's position in the log, or refuses it. If the leader changes or does not
    reply within two election timeouts, the result is "unknown", because the proposal may be in the log.
    Proposals that were never sent are refused.

    Each forwarded request gets a new wire id, from a random start per run of the node, so that replies to an
    earlier run or an earlier attempt are not mixed up.
    """

    __slots__ = ("_core", "_leader_id", "_now", "_proposals", "_reads", "_timeout_ticks", "_unsent")

    def __init__(self, core: Core, leader_id: NodeId) -> None:
        self._core = core
        self._leader_id = leader_id
        self._now = 0
        self._timeout_ticks = 2 * core.config.election_ticks
        self._unsent: list[Proposal] = []
        # Wire id → (caller's id, tick when sent), oldest first.
        self._proposals: dict[int, tuple[int, int]] = {}
        self._reads: dict[int, tuple[int, int]] = {}

    def propose(self, proposals: Sequence[Proposal]) -> None:
        room = self._core.config.forwarded_proposals_max - len(self._proposals) - len(self._unsent)
        self._unsent.extend(proposals[: max(room, 0)])
        self._core.refuse_proposals(proposals[max(room, 0) :], "overloaded")

    def read_index(self, read_id: int) -> None:
        core = self._core
        if len(self._reads) >= core.config.forwarded_proposals_max:
            core.finish_read(read_id, None)
            return
        wire_id = core.fresh_wire_id()
        self._reads[wire_id] = (read_id, self._now)
        core.send(ReadIndexRequest(core.node_id, self._leader_id, core.term, wire_id, core.is_synced))

    def handle_propose_reply(self, reply: ProposeReply) -> None:
        for result in reply.results:
            waiting = self._proposals.pop(result.id, None)
            if waiting is not None:
                self._core.proposal_results.append(
                    ProposalResult(waiting[0], result.term, result.index, result.refusal)
                )

    def handle_read_index_reply(self, reply: ReadIndexReply) -> None:
        waiting = self._reads.pop(reply.id, None)
        if waiting is not None:
            self._core.finish_read(waiting[0], None if reply.refused else reply.index)

    def tick(self) -> None:
        self._now += 1
        self._expire(sent_before=self._now - self._timeout_ticks)

    def has_work(self) -> bool:
        return bool(self._unsent)

    def flush(self) -> None:
        core = self._core
        batch: list[Proposal] = []
        size = 0
        for proposal in self._unsent:
            if batch and size + len(proposal.data) > core.config.entries_bytes_max:
                self._send(batch)
                batch, size = [], 0
            wire_id = core.fresh_wire_id()
            self._proposals[wire_id] = (proposal.id, self._now)
            batch.append(Proposal(wire_id, proposal.data))
            size += len(proposal.data)
        if batch:
            self._send(batch)
        self._unsent.clear()

    def close(self) -> None:
        self._core.refuse_proposals(self._unsent, "no_leader")
        self._unsent.clear()
        self._expire(sent_before=self._now + 1)

    def _send(self, batch: list[Proposal]) -> None:
        core = self._core
        core.send(ProposeRequest(core.node_id, self._leader_id, core.term, tuple(batch)))

    def _expire(self, sent_before: int) -> None:
        core = self._core
        for read_id in _remove_expired(self._reads, sent_before):
            core.finish_read(read_id, None)
        for proposal_id in _remove_expired(self._proposals, sent_before):
            core.proposal_results.append(ProposalResult(proposal_id, refusal="unknown"))


def _remove_expired(waiting: dict[int, tuple[int, int]], sent_before: int) -> list[int]:
    """Remove the requests that were sent before that tick, and return their callers' ids."""
    expired: list[int] = []
    while waiting:
        wire_id = next(iter(waiting))
        caller_id, sent_at = waiting[wire_id]
        if sent_at >= sent_before:
            break
        del waiting[wire_id]
        expired.append(caller_id)
    return expired


class Follower(RoleState):
    __slots__ = ("_elapsed", "_forwarding", "_leader_id", "_timeout")

    role = Role.FOLLOWER

    def __init__(self, core: Core, leader_id: NodeId | None) -> None:
        super().__init__(core)
        self._leader_id = leader_id
        self._forwarding = Forwarding(core, leader_id) if leader_id is not None else None
        self._elapsed = 0
        self._timeout = core.draw_election_timeout()

    @property
    def leader_id(self) -> NodeId | None:
        return self._leader_id

    @property
    def election_timer(self) -> tuple[int, int]:
        return self._elapsed, self._timeout

    def has_active_leader(self) -> bool:
        return self._leader_id is not None and self._elapsed < self._core.config.election_ticks

    def tick(self) -> None:
        self._elapsed += 1
        if self._elapsed >= self._timeout:
            self._leader_timed_out()
        elif self._forwarding is not None:
            self._forwarding.tick()

    def peer_disconnected(self, peer: NodeId) -> None:
        """Skips most of the fixed part of the election timeout. A leader that has only reconnected has two
        heartbeats to restart the timer. The random part stays, because all followers notice a crash at the
        same time."""
        if peer == self._leader_id:
            config = self._core.config
            self._elapsed = max(self._elapsed, config.election_ticks - 2 * config.heartbeat_ticks)

    def step(self, message: Message) -> None:
        match message:
            case AppendEntries():
                self._elapsed = 0
                self._append(message)
            case InstallSnapshot():
                self._elapsed = 0
                self._install(message)
            case TimeoutNow():
                # The sender is the leader and is waiting, so no pre-vote is needed (thesis §3.10).
                if self._core.may_campaign:
                    self._core.become_candidate(pre_vote=False, leadership_transfer=True)
            case ProposeReply() if self._forwarding is not None:
                self._forwarding.handle_propose_reply(message)
            case ReadIndexReply() if self._forwarding is not None:
                self._forwarding.handle_read_index_reply(message)
            case _:
                refuse_request(self._core, message)

    def propose(self, proposals: Sequence[Proposal]) -> None:
        if self._forwarding is None:
            super().propose(proposals)
        else:
            self._forwarding.propose(proposals)

    def read_index(self, read_id: int) -> None:
        if self._forwarding is None:
            super().read_index(read_id)
        else:
            self._forwarding.read_index(read_id)

    def has_work(self) -> bool:
        return self._forwarding is not None and self._forwarding.has_work()

    def flush(self) -> None:
        if self._forwarding is not None:
            self._forwarding.flush()

    def close(self) -> None:
        if self._forwarding is not None:
            self._forwarding.close()

    def _leader_timed_out(self) -> None:
        core = self._core
        if core.may_campaign:
            core.become_candidate(pre_vote=True)
        elif self._leader_id is not None:
            # Requests forwarded to that leader must not wait forever.
            core.become_follower(core.term, None)

    def _append(self, message: AppendEntries) -> None:
        """Paper figure 2, AppendEntries, receiver steps 2 to 5. The core has checked that the message agrees
        with the committed entries."""
        core = self._core
        log = core.log
        if not log.matches(message.prev_index, message.prev_term):
            self._refuse(message)
            return
        entries = message.entries
        if entries:
            known = log.first_conflict(entries)
            if known < len(entries):
                first_new = entries[known].index
                # Only truncate on a real conflict: entries missing from a delayed duplicate may already be
                # acknowledged.
                if first_new <= log.last_index:
                    log.truncate(first_new)
                log.append(entries[known:] if known else entries)
        # Entries after the last verified one may differ from the leader's, so its commit index does not cover
        # them.
        verified_index = message.prev_index + len(entries)
        core.commit_to(min(message.commit_index, verified_index))
        if not verified_index:
            # The leader waits for the result of a snapshot, and learns it here if the reply to that was lost.
            # Every leader has all committed entries.
            verified_index = core.commit_index
        if message.sync_run and message.sync_run == core.unsynced_run:
            core.is_synced = True
        core.acknowledge(
            AppendEntriesReply(
                core.node_id,
                message.from_,
                core.term,
                entry_appended=True,
                prev_index=message.prev_index,
                match_index=verified_index,
                read_round=message.read_round,
                unsynced_run=core.unsynced_run,
            )
        )

    def _refuse(self, message: AppendEntries) -> None:
        """Return the conflicting term and its first index, so that one refusal skips a whole term (paper
        §5.3)."""
        core = self._core
        log = core.log
        if message.prev_index > log.last_index:
            conflict_term, conflict_index = 0, log.last_index + 1
        else:
            conflict_term = log.term(message.prev_index)
            # Committed entries never conflict.
            conflict_index = max(log.first_index_of_term_at(message.prev_index), core.commit_index + 1)
        core.send_after_durable(
            AppendEntriesReply(
                core.node_id,
                message.from_,
                core.term,
                entry_appended=False,
                prev_index=message.prev_index,
                conflict_term=conflict_term,
                conflict_index=conflict_index,
                read_round=message.read_round,
                unsynced_run=core.unsynced_run,
            )
        )

    def _install(self, message: InstallSnapshot) -> None:
        """Paper figure 13. The snapshot is ignored if its end is committed or matches an entry. Otherwise the
        whole log is replaced, because nothing after a mismatch can match."""
        core = self._core
        snapshot = message.snapshot
        if snapshot.index > core.commit_index:
            if core.log.matches(snapshot.index, snapshot.term):
                core.commit_to(snapshot.index)
            else:
                core.restore(snapshot)
        core.send_after_durable(
            InstallSnapshotReply(core.node_id, message.from_, core.term, match_index=core.commit_index)
        )
