"""Log compaction: entries that the state contains durably are removed, except for a tail, from which a
follower that is slightly behind catches up faster than from a snapshot."""

import asyncio
from collections import deque
from collections.abc import Awaitable, Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass
from typing import Final

from protos.shared.logs import Logger
from raft import Index, LogGap, LogStore, StateMachine
from raft.runtime.disk import DaemonThread
from raft.runtime.metrics import Metrics

SEGMENTS_PER_TAIL: Final = 64
PAUSE_SECONDS: Final = 0.5
"""The pause between two attempts to compact the log."""
PINNED_TAILS_MAX: Final = 16
"""While a snapshot is being sent, the log may grow to this many tails."""
MEASURED_ENTRIES_MAX: Final = 4096
MEASURED_BYTES_MAX: Final = 1 << 20

log = Logger(__name__)


@dataclass(frozen=True, slots=True)
class CompactionPolicy:
    """The log is cut to a tail of at most `tail_entries` applied entries and `tail_bytes` of their data, once
    it exceeds twice either limit."""

    tail_entries: int = 10_000
    tail_bytes: int = 64 << 20

    @property
    def segment_bytes(self) -> int:
        """The resolution of the size statistics."""
        return self.tail_bytes // SEGMENTS_PER_TAIL


class LogSizes:
    """The data size of the applied entries after `base_index`, in segments of 1/64 tail."""

    def __init__(self, policy: CompactionPolicy, base_index: Index, last_index: Index) -> None:
        self._policy = policy
        self.base_index = base_index
        self._last_index = last_index
        self._size = 0
        self._segments: deque[tuple[Index, int]] = deque()
        """(last index, bytes)."""

    def prepend(self, segments: Iterable[tuple[Index, int]]) -> None:
        """Add the segments that were in the log at start."""
        known = list(segments)
        self._segments.extendleft(reversed(known))
        self._size += sum(size for _, size in known)
        self.start_after(self.base_index)

    def add(self, last_index: Index, size: int) -> None:
        """The entries up to `last_index`, with `size` bytes of data, were applied."""
        self._last_index = last_index
        self._size += size
        if self._segments and self._segments[-1][1] + size <= self._policy.segment_bytes:
            size += self._segments.pop()[1]
        self._segments.append((last_index, size))

    def start_after(self, index: Index) -> None:
        """The log now starts after `index`."""
        self.base_index = max(index, self.base_index)
        self._last_index = max(index, self._last_index)
        while self._segments and self._segments[0][0] <= index:
            self._size -= self._segments.popleft()[1]

    def exceeds(self, tails: int) -> bool:
        entries = self._last_index - self.base_index
        return entries > tails * self._policy.tail_entries or self._size > tails * self._policy.tail_bytes

    def tail_begin(self) -> Index:
        """The log after this index is no longer than one tail."""
        begin = self._last_index - self._policy.tail_entries
        size = self._size
        for last_index, segment in self._segments:
            if size <= self._policy.tail_bytes:
                break
            size -= segment
            begin = max(begin, last_index)
        return begin


@dataclass(eq=False, repr=False)
class Compactor:
    """`pinned_index` returns the index after which receivers of snapshots still need the log. `compact`
    removes the log up to an index from the node and its store."""

    policy: CompactionPolicy
    store: LogStore
    state_machine: StateMachine
    metrics: Metrics
    applied_index: Index
    """At the start."""
    pinned_index: Callable[[], Index | None]
    compact: Callable[[Index], Awaitable[None]]

    def __post_init__(self) -> None:
        self._sizes = LogSizes(self.policy, self.store.base().index, self.applied_index)
        self._wake = asyncio.Event()
        self._stopping = asyncio.Event()

    def applied(self, last_index: Index, size: int) -> None:
        """The entries up to `last_index`, with `size` bytes of data, were applied."""
        self._sizes.add(last_index, size)
        if self._sizes.exceeds(2):
            self._wake.set()

    def installed(self, index: Index) -> None:
        """A snapshot was installed or the log was purged, and it now starts after `index`."""
        self._sizes.start_after(index)

    def stop(self) -> None:
        """Let `run` return after the current step."""
        self._stopping.set()
        self._wake.set()

    async def run(self) -> None:
        """Runs until stopped. Raises StorageFailed."""
        thread = DaemonThread("raft-checkpoint")
        try:
            await self._measure()
            while not self._stopping.is_set():
                if self._sizes.exceeds(2):
                    await self._compact_to_tail(thread)
                    await self._pause()
                else:
                    self._wake.clear()
                    await self._wake.wait()
        finally:
            thread.shutdown()

    async def _compact_to_tail(self, thread: DaemonThread) -> None:
        tail_begin = self._sizes.tail_begin()
        pinned = self.pinned_index()
        if pinned is not None and not self._sizes.exceeds(PINNED_TAILS_MAX):
            tail_begin = min(tail_begin, pinned)
        if tail_begin <= self._sizes.base_index:
            return
        durable_index = await thread.run(self.state_machine.checkpoint)
        index = min(tail_begin, durable_index)
        if index > self._sizes.base_index and not self._stopping.is_set():
            await self.compact(index)
            self._sizes.start_after(index)
            self.metrics.compactions.inc()
            log.info("log compacted", index=index)

    async def _pause(self) -> None:
        with suppress(TimeoutError):
            async with asyncio.timeout(PAUSE_SECONDS):
                await self._stopping.wait()

    async def _measure(self) -> None:
        """Measure the log as found at start, in small steps so as not to block the node."""
        segments: list[tuple[Index, int]] = []
        bytes_max = min(MEASURED_BYTES_MAX, self.policy.segment_bytes)
        low, end = self.store.base().index + 1, self.applied_index + 1
        while low < end and not self._stopping.is_set():
            try:
                entries = self.store.entries(low, min(end, low + MEASURED_ENTRIES_MAX), bytes_max)
            except LogGap:  # a snapshot was installed meanwhile
                break
            low = entries[-1].index + 1
            segments.append((low - 1, sum(len(entry.data) for entry in entries)))
            await asyncio.sleep(0)
        self._sizes.prepend(segments)
