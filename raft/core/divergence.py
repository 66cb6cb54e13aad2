"""Detects that a leader's history differs from what this node has committed.

That happens only if a node with an older copy of its disk has helped to elect a leader that lacks committed
entries. This node may then have the only copy of them, so it leaves the protocol and keeps its log and its
state as they are.

It must not become leader either, although its log may end in the latest term: the majority would then leave
the protocol. So candidates and voters name their last committed entry, and a vote counts only if the
candidate's log has the voter's. With one history, no candidate that could win lacks a committed entry (paper
§5.4). With two, only the one that a majority shares gets a leader. If the node with the lost writes
has the latest term, that costs the majority one election.

A node does not notice that the leader lacks its writes in three cases:

- When it stopped, it had neither applied them nor recorded that they were committed.
- The leader no longer knows the terms at those indexes. It keeps TERM_SPANS_MAX spans of compacted entries.
- The leader has compacted other entries of the same term at those indexes.

In one case the majority leaves the protocol instead of the node with the lost writes: that node was only
paused, and still leads a later term. Both histories are kept then too.
"""

from typing import TYPE_CHECKING, Final

from raft.core.evidence import CommittedEntry, TermSpan
from raft.core.messages import AppendEntries, InstallSnapshot, Message, RequestVote, RequestVoteReply
from raft.core.role import RoleState
from raft.core.types import Index, Role, Term

if TYPE_CHECKING:
    from raft.core.consensus import Core
    from raft.core.log import Log

TERM_SPANS_MAX: Final = 64


class Diverged(RoleState):
    """The last role of a node: it neither replies, votes nor campaigns, also after a restart."""

    __slots__ = ()

    role = Role.FOLLOWER

    def tick(self) -> None:
        """It never starts a campaign."""

    def step(self, message: Message) -> None:
        """It ignores every message."""


def contradicts(core: Core, index: Index, term: Term) -> bool:
    """Whether a log with an entry of `term` at `index` lacks entries that this node has committed. Terms
    never decrease along a log, which says something about indexes outside of the committed log too."""
    log = core.log
    if index > core.commit_index:
        return term < log.term(core.commit_index)
    if index < log.base.index:
        return term > log.base.term
    return term != log.term(index)


def last_committed(core: Core) -> CommittedEntry | None:
    log, index = core.log, core.commit_index
    if not index:
        return None
    return CommittedEntry(index, log.term(index), log.entry(index).checksum if index > log.base.index else 0)


def lacks(core: Core, committed: CommittedEntry | None) -> bool:
    """Whether this node's log ends before the entry that a peer has committed, or has another one there."""
    if committed is None:
        return False
    log, index = core.log, committed.index
    if index < log.base.index:
        spans = core.evidence.compacted_terms
        return any(span.first <= index <= span.last and span.term != committed.term for span in spans)
    if index > log.last_index or log.term(index) != committed.term:
        return True
    return index > log.base.index and committed.checksum not in (0, log.entry(index).checksum)


def is_of_another_history(core: Core, message: AppendEntries | RequestVote | RequestVoteReply) -> bool:
    """Whether the sender knows of committed entries that contradict those of this node. Of two nodes, only
    the one that has committed more can be sure to notice it."""
    if any(contradicts(core, each.index, each.log_term) for each in message.acknowledgements):
        return True
    if isinstance(message, AppendEntries) or (committed := message.committed) is None:
        return False
    is_comparable = committed.index <= core.commit_index
    return contradicts(core, committed.index, committed.term) or (is_comparable and lacks(core, committed))


def find_divergence(core: Core, message: AppendEntries | InstallSnapshot) -> Index:
    """An index at or before which the history of this leader, of the current term or a later one, differs.
    0 if the message shows no difference."""
    if isinstance(message, InstallSnapshot):
        positions = [(message.snapshot.index, message.snapshot.term)]
    else:
        committed = core.commit_index
        positions = [(message.prev_index, message.prev_term)]
        positions += [(entry.index, entry.term) for entry in message.entries if entry.index <= committed]
        # Otherwise a snapshot would replace the state, and nothing would show that it was different.
        spans = message.compacted_terms
        positions += [(min(span.last, committed), span.term) for span in spans if span.first <= committed]
    differing = [min(index, core.commit_index) for index, term in positions if contradicts(core, index, term)]
    if differing:
        return min(differing)
    return _other_content(core.log, message) if isinstance(message, AppendEntries) else 0


def _other_content(log: Log, message: AppendEntries) -> Index:
    """The index of an entry that has the same term in both logs, but other data, or 0. A node that has
    forgotten its vote can elect a second leader in one term."""

    def has(index: Index, term: Term) -> bool:
        return index > log.base.index and log.matches(index, term)

    index = message.prev_index
    is_comparable = message.prev_checksum and has(index, message.prev_term)
    if is_comparable and log.entry(index).checksum != message.prev_checksum:
        return index
    for entry in message.entries[: max(log.last_index - index, 0)]:
        if has(entry.index, entry.term) and log.entry(entry.index) != entry:
            return entry.index
    return 0


def terms_after_compaction(known: tuple[TermSpan, ...], log: Log, index: Index) -> tuple[TermSpan, ...]:
    """`known`, and the terms of the entries from the base to `index`, which are about to be compacted."""
    spans = list(known)
    first = max(log.base.index, spans[-1].last + 1 if spans else 1)
    while first <= index:
        term = log.term(first)
        last = log.last_index_of_term_up_to(term, index)
        if spans and spans[-1].term == term:
            first = spans.pop().first
        spans.append(TermSpan(first, last, term))
        first = last + 1
    return tuple(spans[-TERM_SPANS_MAX:])
