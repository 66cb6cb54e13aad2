"""Verified reads from raft.db, and what the store keeps of the log in memory."""

import struct
from bisect import bisect_right
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import closing, contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from sqlite3 import DatabaseError as RawDatabaseError
from sqlite3 import OperationalError as RawOperationalError
from typing import Final

from peewee import DatabaseError, OperationalError, PeeweeException, SqliteDatabase

from raft import (
    NO_EVIDENCE,
    UNKNOWN_CLUSTER,
    ClusterId,
    Entry,
    EntryKind,
    Evidence,
    HardState,
    Index,
    LogGap,
    Membership,
    NodeId,
    Snapshot,
    StorageFailed,
    Term,
)
from storage.errors import LogCorrupted, is_corruption
from storage.log.schema import (
    SELECT_CRC,
    SELECT_ENTRIES,
    SELECT_EVIDENCE,
    SELECT_HEAD,
    base_crc,
    decode_evidence,
    entry_crc,
    head_crc,
)

_INDEX_MAX: Final = (1 << 63) - 1
_MEMBERSHIP: Final = EntryKind.MEMBERSHIP.value
_WRONG_VALUE: Final = (struct.error, TypeError, KeyError, UnicodeDecodeError)
_KINDS: Final = {kind.value: kind for kind in EntryKind}


@dataclass(frozen=True, slots=True)
class LogBase:
    """What precedes the first entry: the snapshot up to which the log was compacted, or the first
    membership."""

    snapshot: Snapshot
    chain_crc: int
    """The checksum that the first entry continues."""
    crc: int
    """The checksum of the snapshot and `chain_crc`."""

    @classmethod
    def of(cls, snapshot: Snapshot, chain_crc: int) -> LogBase:
        membership = snapshot.membership.encode()
        return cls(snapshot, chain_crc, base_crc(snapshot.index, snapshot.term, chain_crc, membership))


@dataclass(frozen=True, slots=True)
class LogHead:
    hard_state: HardState
    base: LogBase
    last_index: Index
    last_crc: int
    """The checksum of the last entry."""
    terms: tuple[Term, ...] = ()
    """The term of each run of entries with the same term."""
    term_starts: tuple[Index, ...] = ()
    """The first index of each run."""
    membership_entries: tuple[Entry, ...] = ()
    node_id: NodeId = ""
    """The node that the log belongs to; empty if it has never started."""
    cluster_id: ClusterId = UNKNOWN_CLUSTER

    @classmethod
    def empty(cls, hard_state: HardState, base: LogBase) -> LogHead:
        return cls(hard_state, base, base.snapshot.index, base.chain_crc)

    @property
    def crc(self) -> int:
        return head_crc(
            self.base.crc, self.hard_state, self.last_index, self.last_crc, self.node_id, self.cluster_id
        )

    @property
    def first_index(self) -> Index:
        """The index of the first entry, also if there is none yet."""
        return self.base.snapshot.index + 1

    @property
    def extent(self) -> str:
        """The range of the entries in words, for error messages."""
        if self.last_index < self.first_index:
            return f"nothing after {self.last_index}"
        return f"{self.first_index} to {self.last_index}"

    def term(self, index: Index) -> Term:
        """The term of an entry or of the base. Raises LogGap for any other index."""
        if index == self.base.snapshot.index:
            return self.base.snapshot.term
        if not self.first_index <= index <= self.last_index:
            raise LogGap(f"no entry {index}: the log holds {self.extent}")
        return self.terms[bisect_right(self.term_starts, index) - 1]

    def truncated(self, last_index: Index, last_crc: int) -> LogHead:
        runs = bisect_right(self.term_starts, last_index)
        kept = tuple(entry for entry in self.membership_entries if entry.index <= last_index)
        return replace(
            self,
            last_index=last_index,
            last_crc=last_crc,
            terms=self.terms[:runs],
            term_starts=self.term_starts[:runs],
            membership_entries=kept,
        )

    def extended(self, entries: Sequence[Entry], last_crc: int) -> LogHead:
        """`entries` must not be empty."""
        terms, starts = self.terms, self.term_starts
        for entry in entries:
            if not terms or terms[-1] != entry.term:
                terms += (entry.term,)
                starts += (entry.index,)
        memberships = tuple(entry for entry in entries if entry.kind is EntryKind.MEMBERSHIP)
        return replace(
            self,
            last_index=entries[-1].index,
            last_crc=last_crc,
            terms=terms,
            term_starts=starts,
            membership_entries=self.membership_entries + memberships,
        )

    def compacted(self, base: LogBase) -> LogHead:
        """The base's index must be that of an entry."""
        index = base.snapshot.index
        gone = bisect_right(self.term_starts, index)
        terms, starts = self.terms[gone:], self.term_starts[gone:]
        first = index + 1
        if first <= self.last_index and (not starts or starts[0] != first):
            terms, starts = (self.terms[gone - 1], *terms), (first, *starts)
        kept = tuple(entry for entry in self.membership_entries if entry.index > index)
        return replace(self, base=base, terms=terms, term_starts=starts, membership_entries=kept)


class RowMissing(Exception):
    """An entry is missing from the file. Either the file is corrupted, or a compaction has just deleted the
    entry."""

    def __init__(self, index: Index) -> None:
        super().__init__(index)
        self.index = index


class LogReader:
    """Reads entries and verifies their checksums, over one connection. `failure` is the first error."""

    def __init__(self, path: Path, database: SqliteDatabase) -> None:
        self._path = path
        self._database = database
        self.failure: BaseException | None = None

    def head(self) -> LogHead:
        """Read the whole log once and verify it. Raises LogCorrupted, StorageFailed."""
        with self.guarded(lambda: 0):
            stored = self._stored_head()
        head = LogHead.empty(stored.hard_state, stored.base)
        reached = head.last_index
        terms: list[Term] = []
        starts: list[Index] = []
        memberships: list[Entry] = []
        crc = head.last_crc
        try:
            with self.guarded(lambda: reached + 1):
                for row in self._rows(head.first_index, _INDEX_MAX, crc):
                    reached, term, kind, data, crc = row
                    if not terms or terms[-1] != term:
                        terms.append(term)
                        starts.append(reached)
                    if kind == _MEMBERSHIP:
                        memberships.append(Entry(term, reached, EntryKind.MEMBERSHIP, data))
        except RowMissing as missing:
            raise self.corrupted(missing.index, "missing") from None
        if (reached, crc) != (stored.last_index, stored.last_crc):
            problem = f"the log ends at {reached}, not {stored.last_index}"
            raise self.corrupted(min(reached, stored.last_index) + 1, problem)
        return replace(
            stored, terms=tuple(terms), term_starts=tuple(starts), membership_entries=tuple(memberships)
        )

    def entries(self, low: Index, high: Index, crc: int, bytes_max: int) -> list[Entry]:
        """The entries low ≤ index < high, of which the first must continue `crc`. Returns fewer if their data
        would exceed `bytes_max`, but at least one. Raises RowMissing, LogCorrupted, StorageFailed."""
        found: list[Entry] = []
        size = 0
        with self.guarded(lambda: low + len(found)):
            for index, term, kind, data, _ in self._rows(low, high, crc):
                size += len(data)
                if found and size > bytes_max:
                    return found
                found.append(Entry(term, index, _KINDS[kind], data))
        if len(found) < high - low:
            raise RowMissing(low + len(found))
        return found

    def crc(self, index: Index) -> int:
        """The stored checksum of an entry. Raises RowMissing, LogCorrupted, StorageFailed."""
        with self.guarded(lambda: index):
            row = self._database.execute_sql(SELECT_CRC, (index,)).fetchone()
        if row is None:
            raise RowMissing(index)
        return int(row[0])

    def evidence(self) -> Evidence:
        """Raises LogCorrupted, StorageFailed."""
        with self.guarded(lambda: 0):
            row = self._database.execute_sql(SELECT_EVIDENCE).fetchone()
            evidence = NO_EVIDENCE if row is None else decode_evidence(*row)
        if evidence is None:
            raise self.corrupted(0, "checksum mismatch of the evidence")
        return evidence

    def corrupted(self, index: Index, problem: str) -> LogCorrupted:
        corrupted = LogCorrupted(self._path, index, problem)
        self.failure = self.failure or corrupted
        return corrupted

    @contextmanager
    def guarded(self, at: Callable[[], Index]) -> Iterator[None]:
        """Turn errors of SQLite, and those of values of a wrong type, into StorageFailed or LogCorrupted.
        `at` returns the index that was being read."""
        try:
            yield
        except (OperationalError, RawOperationalError, OSError) as failure:
            if is_corruption(failure):
                raise self.corrupted(at(), str(failure)) from failure
            raise self._unreadable(failure) from failure
        except (DatabaseError, RawDatabaseError, *_WRONG_VALUE) as failure:
            raise self.corrupted(at(), str(failure)) from failure
        except PeeweeException as failure:
            raise self._unreadable(failure) from failure

    def _unreadable(self, failure: Exception) -> StorageFailed:
        self.failure = self.failure or failure
        return StorageFailed(f"{self._path} could not be read: {failure}")

    def _stored_head(self) -> LogHead:
        """Only what is in the head row: the runs of terms and the memberships are missing."""
        rows = self._database.execute_sql(SELECT_HEAD).fetchall()
        if len(rows) != 1:
            raise self.corrupted(0, "missing")
        term, vote, synced, last_index, last_crc, crc, node_id, cluster_id, *base = rows[0]
        base_index, base_term, chain_crc, membership = base
        try:
            snapshot = Snapshot(base_index, base_term, Membership.decode(membership))
        except ValueError:
            raise self.corrupted(0, "unreadable membership") from None
        try:
            cluster = ClusterId.decode(cluster_id)
        except ValueError:
            raise self.corrupted(0, "unreadable cluster id") from None
        head = LogHead(
            HardState(term, vote, bool(synced)),
            LogBase.of(snapshot, chain_crc),
            last_index,
            last_crc,
            node_id=node_id,
            cluster_id=cluster,
        )
        if head.crc != crc:
            raise self.corrupted(0, "checksum mismatch")
        return head

    def _rows(self, low: Index, high: Index, crc: int) -> Iterator[tuple[int, int, int, bytes, int]]:
        """Index, term, kind, data and checksum of the entries low ≤ index < high. Raises RowMissing for a
        gap, LogCorrupted for a checksum that does not continue `crc`."""
        expected = low
        rows: Iterable[tuple[int, int, int, bytes, int]]
        with closing(self._database.execute_sql(SELECT_ENTRIES, (low, high))) as rows:
            for row in rows:
                index, term, kind, data, stored = row
                if index != expected:
                    raise RowMissing(expected)
                crc = entry_crc(crc, term, index, kind, data)
                if crc != stored:
                    raise self.corrupted(index, "checksum mismatch")
                yield row
                expected += 1
