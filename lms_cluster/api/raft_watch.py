"""WatchRaft: streams what this node does in Raft, for the live view."""

import asyncio
from collections import deque
from collections.abc import AsyncGenerator

from lms_cluster.api.entry_labels import label_of
from lms_cluster.api.limits import Admission
from lms_cluster.node.replication import Reader
from protos import lms_pb2 as lms
from raft import (
    AppendEntries,
    AppendEntriesReply,
    Index,
    InstallSnapshot,
    InstallSnapshotReply,
    RequestVote,
    RequestVoteReply,
    Role,
    TimeoutNow,
)
from raft.runtime.observer import Observation, ObservedMessages, ObservedState
from raft.runtime.raft_node import RaftNode
from storage.state.idempotency import refused_entries

SAMPLE_SECONDS = 0.25
WATCHERS_MAX = 8
UNAPPLIED_MAX = 1_000

ROLES = {
    Role.FOLLOWER: lms.NODE_ROLE_FOLLOWER,
    Role.CANDIDATE: lms.NODE_ROLE_CANDIDATE,
    Role.LEADER: lms.NODE_ROLE_LEADER,
}


class RaftWatch:
    def __init__(self, raft_node: RaftNode, reader: Reader) -> None:
        self._raft_node = raft_node
        self._reader = reader
        self._admission = Admission(WATCHERS_MAX, "TOO_MANY_WATCHERS", retry_seconds=5.0)

    async def watch(self) -> AsyncGenerator[lms.WatchRaftResponse]:
        """Raises LmsError TOO_MANY_WATCHERS."""
        clock = asyncio.get_running_loop().time
        unapplied: deque[Index] = deque(maxlen=UNAPPLIED_MAX)
        with self._admission.admitted(), self._raft_node.observed() as observer:
            while True:
                seen = observer.take()
                response = self._response(seen, clock())
                unapplied.extend(entry.index for _, entry in seen.entries)
                response.refused.extend(self._refused(unapplied, seen.states[-1].applied_index))
                yield response
                await observer.wait(SAMPLE_SECONDS)

    def _refused(self, unapplied: deque[Index], applied_index: Index) -> list[Index]:
        """Removes the applied entries from `unapplied`, and returns those that the classroom refused."""
        applied = []
        while unapplied and unapplied[0] <= applied_index:
            applied.append(unapplied.popleft())
        return self._reader.read_now(lambda: refused_entries(applied)) if applied else []

    def _response(self, seen: Observation, now: float) -> lms.WatchRaftResponse:
        status = self._raft_node.status()
        is_learner = status.node_id in status.membership.learners
        tick_ms = self._raft_node.tick_seconds * 1000
        return lms.WatchRaftResponse(
            states=[_state(state, now, tick_ms, is_learner) for state in seen.states],
            truncated_from=seen.truncated_from,
            entries=[
                lms.RaftLogEntry(
                    index=entry.index,
                    term=entry.term,
                    label=label_of(entry, self._reader),
                    age_microseconds=_age(at, now),
                )
                for at, entry in seen.entries
            ],
            messages=[message for each in seen.messages if (message := _message(each, now))],
            clock_seconds=now,
            write_microseconds=[int(seconds * 1e6) for seconds in seen.write_seconds],
        )


def _state(state: ObservedState, now: float, tick_ms: float, is_learner: bool) -> lms.RaftState:
    election = state.election
    elapsed, timeout = election.timer
    return lms.RaftState(
        role=ROLES[election.role],
        term=election.term,
        vote=election.vote or "",
        leader_id=election.leader_id or "",
        pre_vote=election.pre_vote,
        learner=is_learner,
        last_index=state.last_index,
        commit_index=state.commit_index,
        applied_index=state.applied_index,
        election_elapsed_ms=int(elapsed * tick_ms),
        election_timeout_ms=int(timeout * tick_ms),
        age_microseconds=_age(state.at, now),
    )


def _message(seen: ObservedMessages, now: float) -> lms.RaftMessage | None:
    """None for a message that is not part of the algorithm, such as a client's request for the leader."""
    match message := seen.newest:
        case RequestVote(pre_vote=pre_vote):
            kind = lms.RAFT_MESSAGE_TYPE_PRE_VOTE_REQUEST if pre_vote else lms.RAFT_MESSAGE_TYPE_VOTE_REQUEST
            shown = lms.RaftMessage(type=kind, index=message.last_log_index)
        case RequestVoteReply(pre_vote=pre_vote):
            kind = lms.RAFT_MESSAGE_TYPE_PRE_VOTE if pre_vote else lms.RAFT_MESSAGE_TYPE_VOTE
            shown = lms.RaftMessage(type=kind, accepted=message.vote_granted)
        case AppendEntries(entries=()):
            shown = lms.RaftMessage(type=lms.RAFT_MESSAGE_TYPE_HEARTBEAT, index=message.commit_index)
        case AppendEntries(entries=new):
            shown = lms.RaftMessage(type=lms.RAFT_MESSAGE_TYPE_APPEND, entries=len(new), index=new[-1].index)
        case AppendEntriesReply(entry_appended=accepted, match_index=index):
            # A reply to a heartbeat confirms no more than the request did.
            is_heartbeat = accepted and index <= message.prev_index
            kind = (
                lms.RAFT_MESSAGE_TYPE_HEARTBEAT_REPLY if is_heartbeat else lms.RAFT_MESSAGE_TYPE_APPEND_REPLY
            )
            shown = lms.RaftMessage(type=kind, accepted=accepted, index=index)
        case InstallSnapshot():
            shown = lms.RaftMessage(type=lms.RAFT_MESSAGE_TYPE_SNAPSHOT, index=message.snapshot.index)
        case InstallSnapshotReply(match_index=index):
            shown = lms.RaftMessage(type=lms.RAFT_MESSAGE_TYPE_APPEND_REPLY, accepted=True, index=index)
        case TimeoutNow():
            shown = lms.RaftMessage(type=lms.RAFT_MESSAGE_TYPE_TIMEOUT_NOW)
        case _:
            return None
    shown.sender, shown.receiver, shown.term = message.from_, message.to, message.term
    shown.count, shown.age_microseconds = seen.count, _age(seen.at, now)
    return shown


def _age(at: float, now: float) -> int:
    return max(0, int((now - at) * 1e6))
