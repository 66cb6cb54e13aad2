"""The durable Raft log: raft.db stores the term, the vote and the log entries.

Every write is one transaction that is on disk when the method returns (`synchronous=FULL`). Writes and reads
use separate connections, so that the event loop can read while another thread waits for an fsync.
"""

from bisect import bisect_left
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from dataclasses import replace
from itertools import accumulate
from pathlib import Path
from secrets import token_hex
from typing import Final

from raft import (
    BEGINS_WITH,
    RESTORED_AT,
    ClusterId,
    Entry,
    Evidence,
    HardState,
    Index,
    LocalMistake,
    LogGap,
    Membership,
    NodeId,
    Snapshot,
    StorageFailed,
    Term,
)
from storage.errors import explain, storage_errors
from storage.files import create_private, exists, remove, replace_durably, side_files
from storage.log.reader import LogBase, LogHead, LogReader, RowMissing
from storage.log.schema import (
    CHAIN_START,
    DELETE_ALL,
    DELETE_FROM,
    DELETE_UP_TO,
    INSERT_ENTRY,
    REPLACE_EVIDENCE,
    SELECT_SIZES,
    UPDATE_BASE,
    UPDATE_HEAD,
    encode_evidence,
    entry_crc,
)
from storage.log.wal_check import find_lost_frame
from storage.migrations.raft_db import SCHEMA
from storage.sqlite import connection, empty_wal, vacuum

TRIM_ENTRIES_MAX: Final = 512
TRIM_BYTES_MAX: Final = 4 << 20
"""One append deletes at most this much of the compacted entries."""
PURGE_WAIT_SECONDS: Final = 0.1
"""How long a purge waits for readers. Appends wait meanwhile."""

_PRAGMAS: Final = {
    "journal_mode": "wal",
    "synchronous": "full",
    "fullfsync": 1,  # on macOS, fsync alone does not flush the drive's cache
    "wal_autocheckpoint": 4000,  # pages: checkpoint about every 16 MB
    "journal_size_limit": 64 << 20,
    "secure_delete": "off",  # do not overwrite deleted entries with zeros
}


class SqliteLogStore:
    """Implements `raft.LogStore` and `raft.EvidenceStore` in the SQLite file `path`.

    A missing file is created, with `synced` False: the node then has no vote until the cluster has given it
    the log. Use `create` for the first members of a cluster. Opening verifies every entry, in constant
    memory, and raises LogCorrupted, UnsupportedSchema or StorageFailed.

    One thread may write while another reads. After a failed write or read, every write raises StorageFailed.
    """

    def __init__(self, path: Path) -> None:
        self._path = path
        self._failure: BaseException | None = None
        self._writer = connection(path, _PRAGMAS)
        self._read_connection = connection(path, {"query_only": 1})
        self._reader = LogReader(path, self._read_connection)
        """For the reading thread."""
        self._write_side_reader = LogReader(path, self._writer)
        """For the writing thread."""
        try:
            with self._reader.guarded(lambda: 0):
                if (frame := find_lost_frame(path)) is not None:
                    raise self._reader.corrupted(0, f"frame {frame} of the write-ahead log is corrupted")
                create_private(path)
                self._writer.connect()
                if not SCHEMA.matches(self._writer):
                    raise self._reader.corrupted(0, "wrong tables")
                SCHEMA.migrate(self._writer)
                self._read_connection.connect()
            self._head = self._reader.head()
            self._evidence = self._reader.evidence()
            self._cluster_id = self._head.cluster_id
            with self._reader.guarded(lambda: 0):
                self._sync_wal()
                self._is_trimmed = not self._compacted_sizes(1)
        except BaseException:
            self.close()
            raise

    @classmethod
    def create(cls, path: Path, membership: Membership, node_id: NodeId = "") -> SqliteLogStore:
        """Create the log of `node_id`, one of a cluster's first members. All of them must get the same
        `membership`. Without `node_id`, the log belongs to the first node that claims it.

        Atomic: a crash leaves the complete file or none. Raises FileExistsError, StorageFailed.
        """
        return cls.create_after(path, Snapshot(0, 0, membership), node_id)

    @classmethod
    def create_after(
        cls, path: Path, base: Snapshot, node_id: NodeId = "", digest: str = ""
    ) -> SqliteLogStore:
        """Create the log of a first member of a cluster that starts with the state of `base`. Members with
        another `digest` of that state are refused."""
        if exists(path):
            raise FileExistsError(f"{path} exists already: this node belongs to a cluster")
        unfinished = path.with_name(path.name + ".founding")
        try:
            remove([unfinished, *side_files(unfinished)])
            with closing(cls(unfinished)) as store:
                store._reset(HardState(base.term), base)
                if node_id:
                    origin = f"{BEGINS_WITH}{digest}{RESTORED_AT}{base.index}" if base.index else ""
                    store.claim(node_id, base.membership.voters, origin)
            replace_durably(unfinished, path)
        except OSError as error:
            raise StorageFailed(f"{path} could not be created: {error}") from error
        return cls(path)

    @property
    def node_id(self) -> NodeId:
        """The node that the log belongs to; empty if none has claimed it."""
        return self._head.node_id

    @property
    def cluster_id(self) -> ClusterId:
        return self._cluster_id

    def claim(self, node_id: NodeId, founders: tuple[NodeId, ...] = (), origin: str = "") -> None:
        """Record that this is the log of `node_id`. A new node learns the cluster's id from the leader; any
        other one contributes a number to it. Raises StorageFailed."""
        if self.hard_state().synced:
            self.set_cluster_id(new_cluster_id(node_id, founders, origin))
        self._head = replace(self._head, node_id=node_id)
        self.append(self.hard_state(), ())

    def set_cluster_id(self, cluster_id: ClusterId) -> None:
        """Written together with the next append, so that it does not block. Any thread may call this."""
        self._cluster_id = cluster_id

    def evidence(self) -> Evidence:
        return self._evidence

    def save_evidence(self, evidence: Evidence) -> None:
        """Raises StorageFailed."""
        with self._transaction():
            self._writer.execute_sql(REPLACE_EVIDENCE, encode_evidence(evidence))
        self._evidence = evidence

    def hard_state(self) -> HardState:
        return self._head.hard_state

    def base(self) -> Snapshot:
        return self._head.base.snapshot

    def last_index(self) -> Index:
        """The base's index if the log is empty."""
        return self._head.last_index

    def term(self, index: Index) -> Term:
        """The term of an entry or of the base, from memory. Raises LogGap for any other index."""
        return self._head.term(index)

    def membership_entries(self) -> list[Entry]:
        return list(self._head.membership_entries)

    def entries(self, low: Index, high: Index, bytes_max: int) -> list[Entry]:
        """The entries low ≤ index < high. Returns fewer if their data would exceed `bytes_max`, but at least
        one. Raises LogGap, LogCorrupted, StorageFailed."""
        if low >= high:
            return []
        head = self._head
        if low < head.first_index or high > head.last_index + 1:
            raise LogGap(f"no entries {low} to {high - 1}: the log holds {head.extent}")
        try:
            return self._reader.entries(low, high, self._crc(self._reader, low - 1), bytes_max)
        except RowMissing as missing:
            if low < self._head.first_index:
                raise LogGap(f"entry {low} has been compacted") from None
            raise self._reader.corrupted(missing.index, "missing") from None

    def append(self, hard_state: HardState | None, entries: Sequence[Entry]) -> None:
        """Write the hard state and the entries in one transaction. Entries replace those stored from the
        first one's index on.

        Raises StorageFailed; LocalMistake, with nothing changed, if the entries do not follow the log.
        """
        if hard_state is None and not entries:
            return
        head = self._head
        if head.cluster_id is not self._cluster_id:
            head = replace(head, cluster_id=self._cluster_id)
        with self._transaction():
            if entries:
                head = self._append_entries(head, entries)
            if hard_state is not None:
                head = replace(head, hard_state=hard_state)
            self._write_head(head)
            if not self._is_trimmed:
                self._trim()
        self._head = head

    def compact(self, base: Snapshot) -> None:
        """Drop the entries up to `base`, in one small transaction that only moves the base. Later appends
        delete the rows, a few at a time, so that no append waits for a large deletion.

        Raises StorageFailed; LocalMistake unless the log contains an entry with the index and term of `base`.
        """
        head = self._head
        if not head.first_index <= base.index <= head.last_index or head.term(base.index) != base.term:
            raise LocalMistake(
                f"a log that holds {head.extent} has no entry {base.index} of term {base.term}"
            )
        head = head.compacted(LogBase.of(base, self._crc(self._write_side_reader, base.index)))
        with self._transaction():
            self._write_base(head.base)
            self._write_head(head)
        self._head = head
        # Only after readers see the new head. Otherwise they would take deleted entries for corruption.
        self._is_trimmed = False

    def restore(self, base: Snapshot) -> None:
        """Replace the whole log by `base`, after a snapshot was installed. The hard state and the ids of
        the node and its cluster stay. Raises StorageFailed."""
        self._reset(self._head.hard_state, base)

    def purge(self) -> bool:
        """Leave nothing of compacted and replaced entries in the files. False if it must be repeated.
        Raises StorageFailed."""
        with self._transaction():
            self._writer.execute_sql(DELETE_UP_TO, (self._head.base.snapshot.index,))
        self._is_trimmed = True
        with storage_errors(self._path):
            return vacuum(self._writer) and empty_wal(self._writer, PURGE_WAIT_SECONDS)

    def close(self) -> None:
        """Idempotent. No write may be running."""
        self._read_connection.close()
        self._writer.close()

    def _sync_wal(self) -> None:
        """Make durable what the file contains. A killed process may have written it without an fsync, and
        this process will now promise it to other nodes."""
        is_busy, _, _ = self._writer.execute_sql("PRAGMA wal_checkpoint(TRUNCATE)").fetchone()
        if is_busy:
            raise StorageFailed(f"{self._path} is used by another process")

    def _append_entries(self, head: LogHead, entries: Sequence[Entry]) -> LogHead:
        first = entries[0].index
        if not head.first_index <= first <= head.last_index + 1:
            raise LocalMistake(f"entry {first} does not follow a log that holds {head.extent}")
        if first <= head.last_index:
            head = head.truncated(first - 1, self._crc(self._write_side_reader, first - 1))
            self._writer.execute_sql(DELETE_FROM, (first,))
        crc = head.last_crc
        rows: list[tuple[Index, Term, int, bytes, int]] = []
        for index, entry in enumerate(entries, start=first):
            if entry.index != index:
                raise LocalMistake(f"entry {entry.index} is at the place of {index}")
            kind = entry.kind.value
            crc = entry_crc(crc, entry.term, index, kind, entry.data)
            rows.append((index, entry.term, kind, entry.data, crc))
        self._writer.connection().executemany(INSERT_ENTRY, rows)
        return head.extended(entries, crc)

    def _reset(self, hard_state: HardState, base: Snapshot) -> None:
        head = replace(
            LogHead.empty(hard_state, LogBase.of(base, CHAIN_START)),
            node_id=self._head.node_id,
            cluster_id=self._cluster_id,
        )
        with self._transaction():
            self._writer.execute_sql(DELETE_ALL)
            self._write_base(head.base)
            self._write_head(head)
        self._head = head
        self._is_trimmed = True

    @contextmanager
    def _transaction(self) -> Iterator[None]:
        """One durable transaction. Raises StorageFailed for any error but LocalMistake."""
        if failure := self._failure or self._reader.failure or self._write_side_reader.failure:
            raise StorageFailed(f"{self._path} cannot be written after an earlier error") from failure
        try:
            with self._writer.atomic():
                yield
        except LocalMistake:
            raise
        except Exception as failure:
            self._failure = failure
            raise StorageFailed(f"{self._path} could not be written: {explain(failure)}") from failure

    def _write_head(self, head: LogHead) -> None:
        state = head.hard_state
        ids = (head.node_id, head.cluster_id.encode())
        row = (state.term, state.vote, state.synced, head.last_index, head.last_crc, head.crc, *ids)
        if self._writer.execute_sql(UPDATE_HEAD, row).rowcount != 1:
            raise self._write_side_reader.corrupted(0, "missing")

    def _write_base(self, base: LogBase) -> None:
        snapshot = base.snapshot
        row = (snapshot.index, snapshot.term, base.chain_crc, snapshot.membership.encode())
        self._writer.execute_sql(UPDATE_BASE, row)

    def _crc(self, reader: LogReader, index: Index) -> int:
        """The checksum of the base or of an entry. Raises RowMissing, StorageFailed."""
        base = self._head.base
        if index != base.snapshot.index:
            try:
                return reader.crc(index)
            except RowMissing:
                base = self._head.base  # a compaction may have moved it here
                if index != base.snapshot.index:
                    raise
        return base.chain_crc

    def _trim(self) -> None:
        """Delete some of the compacted entries, oldest first."""
        sizes = self._compacted_sizes(TRIM_ENTRIES_MAX)
        total = accumulate(length for _, length in sizes)
        count = bisect_left(list(total), TRIM_BYTES_MAX)
        last = sizes[min(count, len(sizes) - 1)][0]
        self._writer.execute_sql(DELETE_UP_TO, (last,))
        self._is_trimmed = last == self._head.base.snapshot.index

    def _compacted_sizes(self, count_max: int) -> list[tuple[Index, int]]:
        """Index and data size of the oldest compacted entries that are not deleted yet."""
        bounds = (self._head.base.snapshot.index, count_max)
        return list(self._writer.execute_sql(SELECT_SIZES, bounds).fetchall())


def new_cluster_id(node_id: NodeId, founders: tuple[NodeId, ...], origin: str = "") -> ClusterId:
    """What a founder knows of the id before it has met the others. `origin` describes its backup."""
    number = token_hex(8) + origin
    return ClusterId(founders, ((node_id, number),))
