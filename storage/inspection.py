"""Read-only reports on the files of a stopped node. They skip corrupted parts and repair nothing."""

import sqlite3
import struct
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final

from peewee import DatabaseError, SqliteDatabase

from raft import ClusterId, EntryKind, HardState, Index, Membership, NodeId, Snapshot, Term
from storage.backups.chunk_rows import external_chunks
from storage.chunk_folder import ChunkFolder
from storage.files import FILES_FOLDER, exists, side_files
from storage.log.reader import LogBase, LogHead
from storage.log.schema import SELECT_ENTRIES, entry_crc
from storage.sqlite import connection, schema_version

_UNREADABLE: Final = (DatabaseError, sqlite3.DatabaseError)
_WRONG_TYPE: Final = (TypeError, ValueError, KeyError, OverflowError, AttributeError)
_INDEX_MAX: Final = (1 << 63) - 1

_Row = tuple[Index, Term, int, bytes, int]


@dataclass(frozen=True, slots=True)
class FoundEntry:
    index: Index
    term: Term
    kind: int
    """The value of an EntryKind, unless it is corrupted."""
    data: bytes
    is_sound: bool | None
    """Whether the checksum continues the previous one. None if the previous entry is lost."""


@dataclass(frozen=True, slots=True)
class LostEntries:
    """Entries that should exist but cannot be read."""

    first: Index
    last: Index
    why: str


@dataclass(frozen=True, slots=True)
class LogReport:
    schema_version: int
    node_id: NodeId
    """Whose log it is; empty if that is not recorded or cannot be read."""
    file_bytes: dict[str, int]
    hard_state: HardState | None
    """None, like `base`, if the row cannot be read."""
    base: Snapshot | None
    is_head_sound: bool
    """Whether the checksum of the hard state and the base is right."""
    entries: int
    first_index: Index | None
    last_index: Index | None
    """The first and the last index are those of the entries that were found."""
    memberships: tuple[tuple[Index, Membership], ...]
    """The membership at the base and all later ones."""
    lost: tuple[LostEntries, ...]
    first_damaged: Index | None
    """The first entry that is lost or has a wrong checksum."""


def inspect_log(path: Path) -> LogReport:
    """Takes time in proportion to the log. Raises OSError if the file is missing, DatabaseError if not even
    its tables can be listed."""
    with opened_unchanged(path) as database:
        version = schema_version(database)
        head, is_sound = _log_head(database)
    base = None if head is None else head.base.snapshot
    memberships = [] if base is None else [(base.index, base.membership)]
    indexes: list[Index] = []
    lost: list[LostEntries] = []
    damaged: list[Index] = []
    entries = 0
    for record in log_records(path):
        match record:
            case LostEntries(first):
                lost.append(record)
                damaged.append(first)
            case FoundEntry(index, _, kind, data, is_right):
                entries += 1
                indexes = [indexes[0] if indexes else index, index]
                if is_right is False:
                    damaged.append(index)
                if kind == EntryKind.MEMBERSHIP.value and (members := decoded_membership(data)):
                    memberships.append((index, members))
    return LogReport(
        schema_version=version,
        node_id="" if head is None else head.node_id,
        file_bytes=file_sizes(path),
        hard_state=None if head is None else head.hard_state,
        base=base,
        is_head_sound=is_sound,
        entries=entries,
        first_index=indexes[0] if indexes else None,
        last_index=indexes[-1] if indexes else None,
        memberships=tuple(memberships),
        lost=tuple(lost),
        first_damaged=damaged[0] if damaged else None,
    )


def log_records(path: Path) -> Iterator[FoundEntry | LostEntries]:
    """Every entry of the log in order, one at a time. Raises the same errors as `inspect_log`."""
    with opened_unchanged(path) as database:
        head, is_sound = _log_head(database)
        expected = 1 if head is None else head.first_index
        crc = None if head is None else head.base.chain_crc
        # The last index of a corrupted head may be any number.
        last = None if head is None or not is_sound else head.last_index
        for row in _log_rows(database, expected, last):
            if isinstance(row, LostEntries):
                yield row
                expected, crc = row.last + 1, None
                continue
            index, term, kind, data, stored = row
            if index > expected:
                yield LostEntries(expected, index - 1, "missing")
                crc = None
            yield FoundEntry(index, term, kind, data, _continues(crc, row))
            expected, crc = index + 1, stored
        if last is not None and expected <= last:
            yield LostEntries(expected, last, "missing")


def _log_rows(database: SqliteDatabase, low: Index, last: Index | None) -> Iterator[_Row | LostEntries]:
    """The rows from `low` on. If a page cannot be read, the rows up to `last` are tried one by one."""
    while True:
        try:
            with closing(database.execute_sql(SELECT_ENTRIES, (low, _INDEX_MAX))) as rows:
                for row in rows:
                    yield row
                    low = row[0] + 1
            return
        except _UNREADABLE as error:
            why = str(error)
        first = low
        found: _Row | None = None
        while found is None:
            if last is None or low > last:
                yield LostEntries(first, max(first, low - 1), why)
                return
            with suppress(*_UNREADABLE):
                found = database.execute_sql(SELECT_ENTRIES, (low, low + 1)).fetchone()
            low += 1
        if found[0] > first:
            yield LostEntries(first, found[0] - 1, why)
        yield found


def _continues(crc: int | None, row: _Row) -> bool | None:
    if crc is None:
        return None
    index, term, kind, data, stored = row
    try:
        return entry_crc(crc, term, index, kind, data) == stored
    except (*_WRONG_TYPE, struct.error):
        return False


def _log_head(database: SqliteDatabase) -> tuple[LogHead | None, bool]:
    """The head row, and whether its checksum is right."""
    try:
        row = single_row(database, "head") or {}
        snapshot = Snapshot(row["base_index"], row["base_term"], Membership.decode(row["base_membership"]))
        base = LogBase.of(snapshot, row["base_chain_crc"])
        state = HardState(row["term"], row["vote"], bool(row["synced"]))
        head = LogHead(
            state,
            base,
            row["last_index"],
            row["last_crc"],
            node_id=row.get("node_id", ""),  # missing in files of version 0.1.0
            cluster_id=ClusterId.decode(row.get("cluster_id", "")),
        )
        return head, head.crc == row["crc"]
    except (*_UNREADABLE, *_WRONG_TYPE, struct.error):
        return None, False


@dataclass(frozen=True, slots=True)
class StateReport:
    schema_version: int
    file_bytes: dict[str, int]
    applied: Snapshot | None
    """None if it cannot be read."""
    chain: bytes
    """The history hash; empty if it cannot be read."""
    rows: dict[str, int | None]
    """The number of rows of each table; None if they cannot be counted."""
    problems: tuple[str, ...]
    """At most one for each table."""


def inspect_state(path: Path) -> StateReport:
    """Takes time in proportion to the file. Raises OSError if the file is missing, DatabaseError if not even
    its tables can be listed."""
    rows: dict[str, int | None] = {}
    problems: list[str] = []
    snapshot, chain = None, b""
    with opened_unchanged(path) as database:
        version = schema_version(database)
        for table in sorted(database.get_tables()):
            rows[table], problem = _inspect_table(database, table)
            if problem is not None:
                problems.append(f"{table}: {problem}")
        with suppress(*_UNREADABLE):
            if applied := single_row(database, "applied"):
                membership = decoded_membership(applied["membership"]) or Membership()
                snapshot = Snapshot(applied["log_index"], applied["term"], membership)
                chain = applied["chain"]
    return StateReport(version, file_sizes(path), snapshot, chain, rows, tuple(problems))


def stored_rules_version(path: Path) -> int:
    """The version of the rules in use, in a classroom of any release. 0 if it has none or cannot be read."""
    with suppress(OSError, *_UNREADABLE, *_WRONG_TYPE), opened_unchanged(path) as database:
        return int((single_row(database, "applied") or {})["rules_version"])
    return 0


def _inspect_table(database: SqliteDatabase, table: str) -> tuple[int | None, str | None]:
    """The number of rows, and the problem if there is one."""
    count = None
    try:
        (count,) = database.execute_sql(f'SELECT count(*) FROM "{table}"').fetchone()  # noqa: S608
        (found,) = database.execute_sql(f'PRAGMA integrity_check("{table}")').fetchone()
    except _UNREADABLE as error:
        return count, str(error)
    return count, None if found == "ok" else found


@dataclass(frozen=True, slots=True)
class FilesReport:
    chunks: int
    size: int
    damaged: tuple[Path, ...]
    """Also the missing chunks."""


def inspect_files(state: Path) -> FilesReport:
    """Reads all contents that this sound classroom.db needs in the folder beside it."""
    with opened_unchanged(state) as database:
        sizes = external_chunks(database, with_bucket=False)
    folder = ChunkFolder(state.with_name(FILES_FOLDER))
    damaged = tuple(folder.path_of(key) for key in sorted(sizes) if folder.read(key) is None)
    return FilesReport(len(sizes), sum(sizes.values()), damaged)


@contextmanager
def opened_unchanged(path: Path) -> Iterator[SqliteDatabase]:
    """A connection that changes neither the database nor its write-ahead log, but reads both. Raises OSError
    if the file is missing."""
    path.stat()
    log, shared_memory, _ = side_files(path)
    is_at_rest = not exists(log) or log.stat().st_size == 0
    had_shared_memory = exists(shared_memory)
    flags = "immutable=1" if is_at_rest else "mode=ro"
    database = connection(f"{path.absolute().as_uri()}?{flags}", {}, uri=True)
    try:
        database.connect()
        yield database
    finally:
        database.close()
        if not had_shared_memory:
            shared_memory.unlink(missing_ok=True)


def file_sizes(path: Path) -> dict[str, int]:
    """The sizes of the database and its side files, by name."""
    return {file.name: file.stat().st_size for file in (path, *side_files(path)) if exists(file)}


def single_row(database: SqliteDatabase, table: str) -> dict[str, Any] | None:
    """The first row of a table, by column name. Raises DatabaseError."""
    with closing(database.execute_sql(f"SELECT * FROM {table}")) as cursor:  # noqa: S608 - our own names
        row = cursor.fetchone()
        names = [column[0] for column in cursor.description]
    return None if row is None else dict(zip(names, row, strict=True))


def decoded_membership(data: object) -> Membership | None:
    """None if it cannot be decoded."""
    try:
        return Membership.decode(data) if isinstance(data, bytes) else None
    except ValueError:
        return None
