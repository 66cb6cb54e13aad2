"""The log as seen by the core: a window of recent entries in memory, on top of the durable store.

The log starts after its base. Everything up to the base is committed, applied and compacted. The window
contains at least all entries that are not yet durable, plus a bounded number of recent ones, so that
replication to up-to-date followers never reads the store. The store is read only below the window, where
entries are durable and cannot be truncated before the window changes. So a write in progress never affects a
read.

    ... base.index | base.index + 1 ... prior_index | prior_index + 1 ... durable_index ... last_index
       compacted   | store only                     | window: also stored | window: not yet durable
"""

from bisect import bisect_left, bisect_right
from collections.abc import Sequence

from raft.core.membership import MembershipHistory
from raft.core.types import Entry, Index, LogGap, LogStore, Snapshot, Term

WINDOW_BYTES_MAX = 8 << 20
WINDOW_ENTRIES_MAX = 8192


class Log:
    __slots__ = (
        "_prior_index",
        "_prior_term",
        "_store",
        "_window",
        "_window_bytes",
        "base",
        "durable_index",
        "last_index",
        "last_term",
        "memberships",
    )

    def __init__(self, store: LogStore) -> None:
        self._store = store
        self.base: Snapshot = store.base()
        self.memberships = MembershipHistory(store)
        self.last_index: Index = store.last_index()
        self.last_term: Term = store.term(self.last_index)
        self.durable_index: Index = self.last_index
        self._window: list[Entry] = []
        self._window_bytes = 0
        self._prior_index: Index = self.last_index
        self._prior_term: Term = self.last_term

    def term(self, index: Index) -> Term:
        """The term of an entry or of the base; 0 for index 0. Raises LogGap outside the log."""
        offset = index - self._prior_index
        if offset > 0:
            if index > self.last_index:
                raise LogGap(f"index {index} is after the last index {self.last_index}")
            return self._window[offset - 1].term
        if offset == 0:
            return self._prior_term
        self._check_not_compacted(index)
        return self.base.term if index == self.base.index else self._store.term(index)

    def matches(self, index: Index, term: Term) -> bool:
        """Whether the log contains an entry of `term` at `index`. By Log Matching (paper §5.3), all earlier
        entries then match as well. Compacted entries were committed, so they match every leader's log."""
        return index <= self.last_index and (index <= self.base.index or self.term(index) == term)

    def is_behind_or_equal(self, last_term: Term, last_index: Index) -> bool:
        """Whether a log that ends with `last_term` and `last_index` is at least as up-to-date as this one
        (paper §5.4.1)."""
        return (last_term, last_index) >= (self.last_term, self.last_index)

    def entries(self, low: Index, high: Index, bytes_max: int) -> list[Entry]:
        """Entries with low ≤ index < high, up to `bytes_max` bytes of data, but at least one if low <
        high. The result may end early at the border between store and window. Raises LogGap for compacted
        entries."""
        if low <= self._prior_index:
            self._check_not_compacted(low - 1)
            return self._store.entries(low, min(high, self._prior_index + 1), bytes_max)
        start = low - self._prior_index - 1
        found = self._window[start : high - self._prior_index - 1]
        if self._window_bytes <= bytes_max:
            return found
        size = 0
        for count, entry in enumerate(found):
            size += len(entry.data)
            if size > bytes_max and count > 0:
                return found[:count]
        return found

    def entry(self, index: Index) -> Entry:
        """Raises LogGap for a compacted one."""
        return self.entries(index, index + 1, 0)[0]

    def unstable(self) -> list[Entry]:
        """Entries that are not yet durable."""
        return self._window[self.durable_index - self._prior_index :]

    def append(self, entries: Sequence[Entry]) -> None:
        """Append contiguous entries, at least one. A membership among them is in force from now on."""
        self.memberships.append(entries)
        self._window.extend(entries)
        self._window_bytes += sum([len(entry.data) for entry in entries])
        last = entries[-1]
        self.last_index = last.index
        self.last_term = last.term

    def truncate(self, index: Index) -> None:
        """Remove all entries from `index` on. The store follows with the next append, which starts at
        `index`."""
        self.memberships.truncate(index)
        keep = index - 1 - self._prior_index
        if keep >= 0:
            self._window_bytes -= sum([len(entry.data) for entry in self._window[keep:]])
            del self._window[keep:]
        else:
            self._begin_window(index - 1, self.term(index - 1))
        self.last_index = index - 1
        self.last_term = self.term(index - 1)
        self.durable_index = min(self.durable_index, index - 1)

    def compact(self, index: Index) -> Snapshot:
        """Let the log start after `index`, which is durable. Returns the new base for `LogStore.compact`."""
        self.base = Snapshot(index, self.term(index), self.memberships.at(index))
        self.memberships.compact(index)
        if index > self._prior_index:
            count = index - self._prior_index
            self._drop_oldest(count, sum([len(entry.data) for entry in self._window[:count]]))
        return self.base

    def restore(self, base: Snapshot) -> None:
        """Remove all entries and start after `base`. The store must follow before anything else is
        written."""
        self.base = base
        self.memberships.restore(base.index, base.membership)
        self._begin_window(base.index, base.term)
        self.last_index = self.durable_index = base.index
        self.last_term = base.term

    def first_conflict(self, entries: Sequence[Entry]) -> int:
        """The number of leading `entries` that the log already contains. The entry before them matches, so by
        Log Matching a binary search is enough; a plain duplicate takes one comparison."""
        overlap = min(len(entries), self.last_index - entries[0].index + 1)
        if overlap <= 0:
            return 0
        if self._holds(entries[overlap - 1]):
            return overlap
        return bisect_left(range(overlap), True, key=lambda i: not self._holds(entries[i]))

    def first_index_of_term_at(self, index: Index) -> Index:
        """The first index, not before the base, with the same term as `index`. Terms never decrease along a
        log, so this is a binary search."""
        first = self.base.index
        return first + bisect_left(range(first, index + 1), self.term(index), key=self.term)

    def last_index_of_term_up_to(self, term: Term, index: Index) -> Index:
        """The last index up to `index` whose term is at most `term`, or the index before the base if there is
        none."""
        first = self.base.index
        return first - 1 + bisect_right(range(first, index + 1), term, key=self.term)

    def mark_durable(self, index: Index, term: Term) -> None:
        """The entries up to (`index`, `term`) are durable. Ignored if that entry was truncated in the
        meantime: the entries that replaced it still have to be written."""
        if self.matches(index, term):
            self.durable_index = max(self.durable_index, index)
        if self._window_bytes > WINDOW_BYTES_MAX or len(self._window) > WINDOW_ENTRIES_MAX:
            self._evict()

    def _evict(self) -> None:
        """Drop the oldest durable entries until half of the bounds are free, so that the cost is spread over
        many appends. Entries that are not yet applied will be read from the store."""
        evictable = self.durable_index - self._prior_index
        entries_left, bytes_left, count = len(self._window), self._window_bytes, 0
        while count < evictable and (
            bytes_left > WINDOW_BYTES_MAX // 2 or entries_left - count > WINDOW_ENTRIES_MAX // 2
        ):
            bytes_left -= len(self._window[count].data)
            count += 1
        if count:
            self._drop_oldest(count, self._window_bytes - bytes_left)

    def _drop_oldest(self, count: int, size: int) -> None:
        """`size`: the bytes of data in these entries."""
        self._prior_index += count
        self._prior_term = self._window[count - 1].term
        self._window_bytes -= size
        del self._window[:count]

    def _begin_window(self, prior_index: Index, prior_term: Term) -> None:
        self._window.clear()
        self._window_bytes = 0
        self._prior_index = prior_index
        self._prior_term = prior_term

    def _holds(self, entry: Entry) -> bool:
        return self.matches(entry.index, entry.term)

    def _check_not_compacted(self, index: Index) -> None:
        if index < self.base.index:
            raise LogGap(f"index {index} is compacted: the log starts after {self.base.index}")
