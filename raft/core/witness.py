"""Detects a node that was started with an older copy of its own disk.

Such a node has forgotten votes and entries, like one that lost its disk, but cannot know that. Its peers do.
A leader records what each member has acknowledged, and sends all of it with its heartbeats. Every node keeps
it, and sends it with its vote requests and votes. A node that lacks what it has acknowledged is no longer
synced, and `replication.Resync` readmits it.

A candidate passes on in its vote requests what it has learned in the pre-vote. So if one node of that
quorum knows of the loss, the older copy casts no vote. If none does, histories can diverge: see `divergence`.

So writes are lost only if the older copy forms a quorum with nodes that know of no acknowledgement since the
copy was made. Such a node was down or cut off since then, or it crashed before it had stored the record,
which can take a second, or it crashed between its own pre-vote request and its answer to that of the older
copy. Once that quorum has committed an entry, it ignores the records of the other history, and gives no vote
to a candidate that carries them.
"""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING

from raft.core.divergence import contradicts, is_of_another_history, lacks
from raft.core.evidence import Acknowledgement
from raft.core.messages import AppendEntries, RequestVote, RequestVoteReply
from raft.core.types import Index, NodeId

if TYPE_CHECKING:
    from raft.core.consensus import Core


class Witness:
    __slots__ = ("_core", "_ticks_left", "_unheard")

    def __init__(self, core: Core) -> None:
        self._core = core
        # In term 0 nothing has happened, or the node has an empty disk and no vote.
        self._ticks_left = core.config.startup_ticks if core.term else 0
        self._unheard = set(core.membership.electors) - {core.node_id}

    @property
    def is_waiting(self) -> bool:
        """True after a start, until a leader or all other voters were heard, or `startup_ticks` are over.
        Otherwise the node could vote just before the only peer that knows of its loss reaches it."""
        return self._ticks_left > 0 and bool(self._unheard)

    def tick(self) -> None:
        self._ticks_left = max(self._ticks_left - 1, 0)

    def acknowledgements(self) -> tuple[Acknowledgement, ...]:
        """The acknowledgements to send to peers, without those of a history that this node has not
        followed."""
        known = self._core.evidence.acknowledgements
        return tuple([each for each in known if not contradicts(self._core, each.index, each.log_term)])

    def record(self, matches: Mapping[NodeId, Index]) -> None:
        """These nodes have the log of this leader on their disks, up to these indexes."""
        core = self._core
        committed = {node_id: min(index, core.commit_index) for node_id, index in matches.items()}
        self._merge(
            Acknowledgement(node_id, core.term, index, core.log.term(index))
            for node_id, index in committed.items()
            if index >= max(core.log.base.index, 1)
        )

    def hear(self, message: AppendEntries | RequestVote | RequestVoteReply) -> None:
        """Called before the message changes the term or the log."""
        core = self._core
        if isinstance(message, RequestVote) and message.pre_vote and lacks(core, message.committed):
            # This node is behind, or the sender has another history. Only the sender can tell. If the loss
            # is real, its answer to this node's own pre-vote shows it again, so wait for that.
            may_be_real = message.from_ in self._unheard and not is_of_another_history(core, message)
            if may_be_real and any(map(self._is_lost, message.acknowledgements)):
                self._ticks_left = core.config.startup_ticks
            return
        is_from_leader = isinstance(message, AppendEntries) and message.term >= core.term
        if is_from_leader:
            self._unheard.clear()
        else:
            self._unheard.discard(message.from_)
        if not message.acknowledgements:
            return
        # Once the others have gone on without the lost entries, it is too late. Giving up the vote then
        # could leave them without a quorum for good, because the node that has the entries has diverged.
        is_transfer = isinstance(message, RequestVote) and message.leadership_transfer
        follows_another = core.role_state.has_active_leader() and not (is_from_leader or is_transfer)
        if follows_another or is_of_another_history(core, message):
            return
        self._merge(message.acknowledgements)
        if core.is_synced and any(map(self._is_lost, message.acknowledgements)):
            core.become_unsynced()

    def _is_lost(self, acknowledgement: Acknowledgement) -> bool:
        core = self._core
        return acknowledgement.node_id == core.node_id and (
            core.term < acknowledgement.term
            or not core.log.matches(acknowledgement.index, acknowledgement.log_term)
        )

    def _merge(self, news: Iterable[Acknowledgement]) -> None:
        core = self._core
        known = {each.node_id: each for each in core.evidence.acknowledgements}
        for new in news:
            old = known.setdefault(new.node_id, new)
            if new.index > old.index or new.term > old.term:
                # A new leader's commit index can be lower than that of the leader before.
                further = new if new.index > old.index else old
                known[new.node_id] = replace(further, term=max(new.term, old.term))
        merged = tuple([known[member] for member in core.membership.members if member in known])
        if merged != core.evidence.acknowledgements:
            core.evidence = replace(core.evidence, acknowledgements=merged)
