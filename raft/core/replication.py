"""Replication of the leader's log to its peers: entries, heartbeats and snapshots."""

from collections import deque
from collections.abc import Sequence
from enum import Enum
from typing import TYPE_CHECKING

from raft.core.messages import AppendEntries, AppendEntriesReply, InstallSnapshot
from raft.core.types import Entry, EntryKind, Index, NodeId

if TYPE_CHECKING:
    from raft.core.consensus import Core


class ProgressState(Enum):
    PROBE = "probe"
    REPLICATE = "replicate"
    SNAPSHOT = "snapshot"


class Progress:
    """The leader's view of one follower's log, and the flow control for it.

    probe      The point up to which the logs agree is unknown. One append is in flight at a time. A refusal
               moves `next_index` back, an acknowledgement switches to replicate. Heartbeats repeat a lost
               probe.
    replicate  Everything before `next_index` was sent, everything up to `match_index` is acknowledged, and
               appends are pipelined until the window is full. A refusal means that a message was lost: back
               to probe, from `match_index` + 1.
    snapshot   The follower needs compacted entries, so the runtime sends it a snapshot. Until that has
               arrived (probe, from its end) or failed (probe, from the end of the log), the follower only
               gets heartbeats, whose position matches any log. It acknowledges them with its commit index, so
               that a lost reply to the snapshot does no harm.

    `match_index` is less than `next_index` and never decreases, except while the follower is not synced: then
    it does not count and may refer to a lost disk. `active`: a reply arrived since the last quorum check.
    `replies`: their number in this term. `silent_ticks`: since the last reply, or since the leader started
    with it.
    `read_round`: the newest read round that the follower has acknowledged. `round_sent` and `commit_sent` are
    the last values sent to it. `commit_due`: commit indexes up to this one are not deferred. `resync` is set
    while the follower is not synced. `probed`: the index and checksum of the entry in the last probe.
    """

    __slots__ = (
        "_inflight",
        "_inflight_bytes",
        "_inflight_bytes_max",
        "_inflight_messages_max",
        "_probe_refused",
        "_probe_sent",
        "active",
        "commit_due",
        "commit_sent",
        "match_index",
        "next_index",
        "probed",
        "read_round",
        "replies",
        "resync",
        "round_sent",
        "silent_ticks",
        "state",
    )

    def __init__(
        self,
        next_index: Index,
        inflight_messages_max: int,
        inflight_bytes_max: int,
        resync: Resync | None = None,
    ) -> None:
        self.state = ProgressState.PROBE
        self.match_index: Index = 0
        self.next_index = next_index
        self.active = True
        self.replies = 0
        self.silent_ticks = 0
        self.read_round = 0
        self.round_sent = 0
        self.commit_sent: Index = 0
        self.commit_due: Index = 0
        self.resync = resync
        self.probed: tuple[Index, int] = (0, 0)
        self._probe_sent = False
        self._probe_refused = False
        self._inflight: deque[tuple[Index, int]] = deque()
        self._inflight_bytes = 0
        self._inflight_messages_max = inflight_messages_max
        self._inflight_bytes_max = inflight_bytes_max

    @property
    def prev_index(self) -> Index:
        """The position that the next append refers to. For a follower that waits for a snapshot it is 0,
        which matches any log."""
        return 0 if self.state is ProgressState.SNAPSHOT else self.next_index - 1

    def may_send(self) -> bool:
        """Whether another append with entries may be sent before a reply arrives."""
        if self.state is ProgressState.REPLICATE:
            return (
                len(self._inflight) < self._inflight_messages_max
                and self._inflight_bytes < self._inflight_bytes_max
            )
        return self.state is ProgressState.PROBE and not self._probe_sent

    def may_carry_entries(self) -> bool:
        """While searching for the matching position, probes are empty: entries would probably be refused
        (thesis §10.2.1)."""
        return not self._probe_refused or self.next_index == self.match_index + 1

    def sent(self, last_index: Index, size: int) -> None:
        """An append was sent that ends at `last_index` and contains `size` bytes of data."""
        if self.state is ProgressState.PROBE:
            self._probe_sent = True
            return
        self.next_index = last_index + 1
        self._inflight.append((last_index, size))
        self._inflight_bytes += size

    def acknowledged(self, match_index: Index) -> bool:
        """The follower's log matches up to `match_index`. Returns whether that is more than before."""
        is_news = match_index > self.match_index
        if is_news:
            self.match_index = match_index
        while self._inflight and self._inflight[0][0] <= match_index:
            self._inflight_bytes -= self._inflight.popleft()[1]
        if self.state is not ProgressState.REPLICATE and self.match_index >= self.next_index - 1:
            self.state = ProgressState.REPLICATE
            self._probe_refused = False
            self.next_index = self.match_index + 1
        return is_news

    def refused(self, prev_index: Index, retry_index: Index) -> None:
        """The follower refused an append after `prev_index`. `retry_index`, at most `prev_index`, is the next
        one to try. Delayed and duplicated refusals are ignored. So are those of a follower whose disk was
        rolled back: it learns of that from the next heartbeat, and then replies as not synced."""
        if prev_index <= self.match_index:
            if self.resync is None:
                return
            self.match_index = 0
        if self.state is ProgressState.REPLICATE:
            self._probe_from(self.match_index + 1)
            self._probe_refused = True
        elif self.state is ProgressState.PROBE and prev_index == self.next_index - 1:
            self._probe_from(max(retry_index, self.match_index + 1))
            self._probe_refused = True

    def start_snapshot(self, index: Index) -> None:
        """A snapshot that covers at least `index` is being sent."""
        self._probe_from(index + 1)
        self.state = ProgressState.SNAPSHOT

    def snapshot_arrived(self, index: Index) -> None:
        """The follower reports that it has everything up to `index`. The next probe verifies that."""
        if self.state is ProgressState.SNAPSHOT:
            self._probe_from(max(index, self.match_index) + 1)

    def probe_from_end(self, last_index: Index) -> None:
        """Let the next heartbeat probe from the end of the log."""
        self._probe_from(last_index + 1)
        self._probe_sent = True

    def _probe_from(self, next_index: Index) -> None:
        self.state = ProgressState.PROBE
        self.next_index = next_index
        self._probe_sent = False
        self._probe_refused = False
        self._inflight.clear()
        self._inflight_bytes = 0


class Resync:
    """Readmits a node that lost its disk, has a new one, or has an older copy of it.

    Such a node may have cast votes and acknowledged entries that it no longer knows. Until a leader has
    proved that none of them matters, the node is not synced: it does not vote, and its leader counts it as
    absent, with unchanged quorum sizes.

    When a leader first receives a reply from an unsynced run of a peer, it appends an entry (`index`). Once
    that entry is committed without the peer, and the same run has acknowledged it, the leader declares the
    peer synced. This is safe, because a majority M without the peer acknowledged the entry after the run
    began:

        forgotten entries   An entry that the peer helped to commit, in this term or an earlier one, precedes
                            the new entry in the leader's log, so the peer has it again. It cannot be from a
                            later term: a majority that shares a node with M would have elected its leader,
                            and that node would have refused the new entry.
        forgotten votes     A candidate of a later term that holds the forgotten vote lacks the new entry. It
                            also needs a vote from M, whose nodes have the entry and refuse.

    Messages of earlier runs may still arrive. `run`, a random number per run, identifies them; replies from
    before the disk was lost have an index below `index`.
    """

    __slots__ = ("_holds_entry", "index", "indexes", "run")

    def __init__(self, run: int, indexes: dict[int, Index]) -> None:
        """`indexes`: the entry of each run that has replied since the peer was last synced."""
        self.run = run
        self.index = indexes[run]
        self.indexes = indexes
        self._holds_entry = False

    def is_completed_by(self, reply: AppendEntriesReply) -> bool:
        """Whether a reply with `unsynced_run` 0 was sent after this run was synced, not before the disk was
        lost."""
        return reply.entry_appended and reply.match_index >= self.index

    def record(self, reply: AppendEntriesReply) -> None:
        """Record a reply of this run."""
        if reply.entry_appended and reply.match_index >= self.index:
            self._holds_entry = True

    def run_to_confirm(self, commit_index: Index) -> int:
        """The run to declare synced, or 0 if it is too early."""
        return self.run if self._holds_entry and commit_index >= self.index else 0


class Replication:
    """The replication state of one leader in one term. `peers` contains all other members, and for a while
    the removed ones. `read_round` is sent with every append."""

    __slots__ = ("_core", "_is_heartbeat_due", "peers", "read_round")

    def __init__(self, core: Core) -> None:
        self._core = core
        self.peers: dict[NodeId, Progress] = {}
        self.read_round = 0
        self._is_heartbeat_due = False

    def add(self, peer: NodeId, resync: Resync | None = None) -> None:
        """Start with `peer`, or start over: nothing is known about its log."""
        config = self._core.config
        self.peers[peer] = Progress(
            self._core.log.last_index + 1, config.inflight_messages_max, config.inflight_bytes_max, resync
        )

    def tick(self) -> None:
        for progress in self.peers.values():
            progress.silent_ticks += 1
            progress.commit_due = max(progress.commit_due, self._core.commit_index)

    def send_commit_at_once(self, peer: NodeId, index: Index) -> None:
        """`peer` answers its clients only when it has applied `index`."""
        if (progress := self.peers.get(peer)) is not None:
            progress.commit_due = max(progress.commit_due, index)

    def matches(self) -> dict[NodeId, Index]:
        """The index up to which each log is known to be durable, or 0 for peers that are not synced."""
        return {
            peer: progress.match_index if progress.resync is None else 0
            for peer, progress in self.peers.items()
        }

    def read_rounds(self) -> dict[NodeId, int]:
        """The newest read round that each peer has acknowledged, or 0 for peers that are not synced."""
        return {
            peer: progress.read_round if progress.resync is None else 0
            for peer, progress in self.peers.items()
        }

    def active(self) -> set[NodeId]:
        """The synced peers that have replied since the last `reset_activity`."""
        return {peer for peer, progress in self.peers.items() if progress.active and progress.resync is None}

    def available(self) -> set[NodeId]:
        """The synced peers that were not silent for two election timeouts. A new leader includes those that
        have not replied yet."""
        silent_ticks_max = 2 * self._core.config.election_ticks
        return {
            peer
            for peer, progress in self.peers.items()
            if progress.resync is None and progress.silent_ticks < silent_ticks_max
        }

    def reset_activity(self) -> None:
        for progress in self.peers.values():
            progress.active = False

    def record_reply(self, reply: AppendEntriesReply) -> Progress | None:
        """Returns the sender's progress, or None if it was removed. Updates whether the sender is synced; if
        it has lost its log, its progress starts over."""
        progress = self.peers.get(reply.from_)
        if progress is None:
            return None
        progress.active = True
        progress.replies += 1
        progress.silent_ticks = 0
        resync = progress.resync
        if not reply.unsynced_run:
            if resync is not None and resync.is_completed_by(reply):
                progress.resync = None
        elif resync is not None and resync.run == reply.unsynced_run:
            resync.record(reply)
        else:
            self._start_resync(reply.from_, reply.unsynced_run, resync.indexes if resync else {})
            return self.peers[reply.from_]
        return progress

    def _start_resync(self, peer: NodeId, run: int, indexes: dict[int, Index]) -> None:
        """Each run gets one entry. Delayed replies of two runs can alternate, and an entry for each reply
        would cause ever more replies."""
        is_new = run not in indexes
        indexes.setdefault(run, self._core.log.last_index + 1)
        self.add(peer, Resync(run, indexes))
        if is_new:
            # Any entry would do. A membership also lets a founder that lost its disk know the other members.
            self._core.append(EntryKind.MEMBERSHIP, self._core.membership.encode())

    def retry_index(self, reply: AppendEntriesReply) -> Index:
        """The next position to probe: the one after the highest index, below `prev_index`, at which the logs
        may match.

        Terms never decrease along a log. From `conflict_index` to `prev_index` all of the follower's entries
        have `conflict_term`, so only leader entries of that term can match there. Each refusal thus rules out
        one of the follower's terms, and the search takes at most one probe per term.

            index            1 2 3 4 5 6 7 8
            leader's terms   1 1 1 4 4 6 6 6    prev_index 7: refused, conflict_term 3, conflict_index 4
            follower's       1 1 1 3 3 3 3      last term ≤ 3 ends at 3 → probe after 3, next_index 4
        """
        if reply.conflict_term == 0:
            return min(reply.conflict_index, reply.prev_index)
        log = self._core.log
        matching_index = log.last_index_of_term_up_to(reply.conflict_term, reply.prev_index - 1)
        if matching_index >= log.base.index and log.term(matching_index) == reply.conflict_term:
            return matching_index + 1
        return min(matching_index + 1, reply.conflict_index)

    def has_work(self) -> bool:
        return any(
            self._lacks_entries(progress) or self._needs_heartbeat(progress)
            for progress in self.peers.values()
        )

    def flush(self, is_heartbeat_due: bool) -> None:
        self._is_heartbeat_due = is_heartbeat_due
        base_index = self._core.log.base.index
        for peer, progress in self.peers.items():
            if progress.next_index <= base_index and progress.state is not ProgressState.SNAPSHOT:
                self._send_snapshot(peer, progress)
            if not self._send_entries(peer, progress) and (
                is_heartbeat_due or self._needs_heartbeat(progress)
            ):
                # This heartbeat refers to the last entry sent, not the last one acknowledged. If an append
                # was lost, the follower refuses the heartbeat and the gap becomes visible.
                self._send(peer, progress, ())

    def _lacks_entries(self, progress: Progress) -> bool:
        return progress.next_index <= self._core.log.last_index and progress.may_send()

    def _needs_heartbeat(self, progress: Progress) -> bool:
        core = self._core
        if progress.round_sent < self.read_round:
            return True
        if progress.state is not ProgressState.REPLICATE or progress.commit_sent >= core.commit_index:
            return False
        due = max(progress.commit_due, core.log.memberships.latest_index)
        return not core.config.defer_commit_index or progress.commit_sent < due

    def _send_snapshot(self, peer: NodeId, progress: Progress) -> None:
        """The next entry for `peer` is compacted."""
        core = self._core
        if progress.active:
            progress.start_snapshot(core.log.base.index)
            core.send(InstallSnapshot(core.node_id, peer, core.term, core.log.base))
        else:
            # The peer is probably down: send a heartbeat first, because a snapshot is expensive.
            progress.probe_from_end(core.log.last_index)

    def _send_entries(self, peer: NodeId, progress: Progress) -> bool:
        """Send missing entries until the peer's window is full. Returns whether anything was sent."""
        log = self._core.log
        bytes_max = self._core.config.entries_bytes_max
        is_sent = False
        while self._lacks_entries(progress):
            entries: Sequence[Entry] = ()
            if progress.may_carry_entries():
                entries = log.entries(progress.next_index, log.last_index + 1, bytes_max)
            self._send(peer, progress, tuple(entries))
            last_index = progress.next_index - 1 + len(entries)
            progress.sent(last_index, sum([len(entry.data) for entry in entries]))
            is_sent = True
        return is_sent

    def _send(self, peer: NodeId, progress: Progress, entries: tuple[Entry, ...]) -> None:
        core = self._core
        prev_index = progress.prev_index
        progress.commit_sent = core.commit_index
        progress.round_sent = self.read_round
        is_probe = progress.state is not ProgressState.REPLICATE
        core.send(
            AppendEntries(
                core.node_id,
                peer,
                core.term,
                prev_index,
                core.log.term(prev_index) if prev_index else 0,
                core.commit_index,
                entries,
                self.read_round,
                progress.resync.run_to_confirm(core.commit_index) if progress.resync is not None else 0,
                core.witness.acknowledgements() if is_probe or self._is_heartbeat_due else (),
                self._prev_checksum(progress) if is_probe else 0,
                core.evidence.compacted_terms if is_probe else (),
            )
        )

    def _prev_checksum(self, progress: Progress) -> int:
        """The entry is read only once, although a peer that is down gets the same probe again and again."""
        log, index = self._core.log, progress.prev_index
        if index <= log.base.index:
            return 0
        if progress.probed[0] != index:
            progress.probed = (index, log.entry(index).checksum)
        return progress.probed[1]
