"""Samples what a node does, for somebody who watches it.

An observer never delays the node. It keeps the newest messages, entries and changes of the state, so its size
does not depend on how often `take` is called. A few writes are kept completely, so that they can be explained
step by step. Of many, only the newest are.
"""

import asyncio
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import Final

from raft import (
    AppendEntries,
    AppendEntriesReply,
    ElectionState,
    Entry,
    Index,
    Message,
    Node,
    ProposeReply,
    ProposeRequest,
    ReadIndexReply,
    ReadIndexRequest,
    Ready,
    RequestVote,
    RequestVoteReply,
    TimeoutNow,
)

ENTRIES_MAX: Final = 20
FIRST_ENTRIES: Final = 50
STATES_MAX: Final = 50
PROGRESS_MAX: Final = 12
MESSAGES_MAX: Final = 200
SEPARATE_MESSAGES_MAX: Final = 30
"""Above this, messages that replicate entries are only counted."""
WRITES_MAX: Final = 200
VOTING: Final = frozenset({RequestVote, RequestVoteReply, TimeoutNow})
FORWARDING: Final = frozenset({ProposeRequest, ProposeReply, ReadIndexRequest, ReadIndexReply})
"""Requests of clients, which are not part of the algorithm."""


@dataclass(frozen=True, slots=True)
class ObservedState:
    """`at` is on the clock of the event loop, in seconds."""

    at: float
    election: ElectionState
    last_index: Index
    commit_index: Index
    applied_index: Index


@dataclass(slots=True)
class ObservedMessages:
    """The newest message of one type between two nodes, when it was sent or received, and how many there
    were."""

    newest: Message
    at: float
    count: int


@dataclass(frozen=True, slots=True)
class Observation:
    states: list[ObservedState]
    """In order, the current one last."""
    truncated_from: Index
    """Entries from this index on were removed before `entries` were appended; 0: none."""
    entries: list[tuple[float, Entry]]
    """With the time when they were appended."""
    messages: list[ObservedMessages]
    write_seconds: list[float]


class Observer:
    """Called by the node's task, on its event loop."""

    def __init__(self, node: Node, clock: Callable[[], float]) -> None:
        self._node = node
        self._clock = clock
        self._changed = asyncio.Event()
        self._role: object = None
        self._positions: tuple[Index, ...] = ()
        self._states: deque[ObservedState] = deque(maxlen=STATES_MAX)
        self._progress: list[ObservedState] = []
        """States that differ only in the positions. They must not displace the others."""
        newest = node.newest_entries(FIRST_ENTRIES)
        self._entries = deque([(clock(), entry) for entry in newest], maxlen=FIRST_ENTRIES)
        self._last_index = newest[-1].index if newest else 0
        self._truncated_from = 0
        self._messages: dict[tuple[object, ...], ObservedMessages] = {}
        self._write_seconds: deque[float] = deque(maxlen=WRITES_MAX)

    def processing(self, ready: Ready) -> None:
        """The node has returned `ready`, which is processed next."""
        self.changed()
        if ready.entries:
            self._append(ready.entries)

    def changed(self) -> None:
        """The role or a position in the log may have changed."""
        role, positions = self._node.role_state, self._node.positions()
        if role is not self._role:
            self._states.append(self._state())
            self._changed.set()
        elif positions != self._positions and len(self._progress) < PROGRESS_MAX:
            self._progress.append(self._state())
        self._role, self._positions = role, positions

    def message(self, message: Message) -> None:
        """Sent or received by this node."""
        kind = type(message)
        if kind in FORWARDING:
            return
        key: tuple[object, ...] = (kind, message.from_, message.to)
        if kind in VOTING:
            key = (*key, message.term, getattr(message, "pre_vote", False))
            self._changed.set()
        elif (index := _replicated_index(message)) is not None:
            key = (*key, index if len(self._messages) < SEPARATE_MESSAGES_MAX else "more")
        known = self._messages.get(key)
        if known is not None:
            known.newest, known.at = message, self._clock()
            known.count += 1
        elif len(self._messages) < MESSAGES_MAX:
            self._messages[key] = ObservedMessages(message, self._clock(), 1)

    def written(self, seconds: float) -> None:
        """A proposal of this node was applied after `seconds`."""
        self._write_seconds.append(seconds)

    async def wait(self, seconds: float) -> None:
        """Returns after `seconds`, or as soon as there is a vote or a change of the role."""
        with suppress(TimeoutError):
            await asyncio.wait_for(self._changed.wait(), seconds)

    def take(self) -> Observation:
        """What has happened since the last call."""
        self._changed.clear()
        taken = Observation(
            [*sorted([*self._states, *self._progress], key=lambda state: state.at), self._state()],
            self._truncated_from,
            list(self._entries),
            list(self._messages.values()),
            list(self._write_seconds),
        )
        self._states.clear()
        self._progress.clear()
        self._truncated_from = 0
        self._entries = deque(maxlen=ENTRIES_MAX)
        self._messages = {}
        self._write_seconds.clear()
        return taken

    def _append(self, entries: tuple[Entry, ...]) -> None:
        first = entries[0].index
        if first <= self._last_index:
            self._truncated_from = min(first, self._truncated_from or first)
            while self._entries and self._entries[-1][1].index >= first:
                self._entries.pop()
        now = self._clock()
        self._entries.extend([(now, entry) for entry in entries[-FIRST_ENTRIES:]])
        self._last_index = entries[-1].index

    def _state(self) -> ObservedState:
        return ObservedState(self._clock(), self._node.election_state(), *self._node.positions())


def _replicated_index(message: Message) -> Index | None:
    """The last entry that the message sends, confirms or refuses; None for a heartbeat and its reply."""
    if isinstance(message, AppendEntries):
        return message.entries[-1].index if message.entries else None
    if isinstance(message, AppendEntriesReply):
        before = message.prev_index
        if not message.entry_appended:
            return before
        return message.match_index if message.match_index > before else None
    return None
