"""Snapshots of classroom.db: written while it is in use, verified, and installed atomically.

A snapshot contains its own checksum, so a backup can be verified years later without another file. SQLite's
header has four bytes for applications, the `application_id`: they contain the CRC-32C of all other bytes.

Installing takes two renames, because SQLite applies any write-ahead log that has the name of the database:

1. The new file is renamed to `classroom.db-installing`. From here on it will be installed, also after a
   crash.
2. The write-ahead log of the old file is deleted, and the new file is renamed to `classroom.db`.
"""

import os
import sqlite3
import time
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, nullcontext
from pathlib import Path
from typing import Final

import peewee
from google_crc32c import extend
from peewee import SqliteDatabase

from raft import Snapshot, SnapshotDamaged, StorageFailed
from storage.files import exists, remove, replace_durably, side_files, sync
from storage.integrity import load_verified_progress, verify_in_steps
from storage.migrations.classroom_db import SCHEMA
from storage.sqlite import connection, schema_version, vacuum
from storage.state.connection import bound_to, open_database

STEP_PAGES: Final = 256
"""Pages between two pauses: 1 MiB."""
SYNC_STEPS: Final = 4
"""Steps between two fsyncs. A single fsync at the end would delay all commits."""
PAUSE_SHARE: Final = 1.0
"""The length of a pause, as a share of the time that the step before took. With 1.0, a copy of 547 MB takes
4.5 s, and the 99th percentile of log writes rises from 1.3 to 4.4 ms."""


def write_snapshot(source: SqliteDatabase, path: Path) -> None:
    """Copy what `source` sees in its transaction to the new file `path`, durably and in constant memory.
    Raises OSError, PeeweeException."""
    os.close(os.open(path, os.O_CREAT | os.O_EXCL | os.O_WRONLY, 0o600))
    try:
        target = connection(path, {"journal_mode": "off", "synchronous": "off", "locking_mode": "exclusive"})
        with path.open("rb") as written, closing(target):
            target.connect()
            copy_pages(source, target, STEP_PAGES, _Pace(written.fileno()).step)
        write_checksum(path)
        sync(path)
        sync(path.parent)
    except BaseException:
        remove([path, *side_files(path)])
        raise


def drop_deleted_rows(path: Path) -> None:
    """Rewrite a snapshot without its free pages, if there is room. Raises OSError, PeeweeException."""
    with closing(connection(path, {"journal_mode": "delete", "locking_mode": "exclusive"})) as database:
        database.connect()
        vacuum(database)
    write_checksum(path)


def read_snapshot(path: Path) -> Snapshot:
    """Verify a snapshot and migrate it if an older release wrote it. Raises SnapshotDamaged."""
    try:
        if not has_valid_checksum(path):
            raise SnapshotDamaged(f"{path.name} is not a snapshot, or it is corrupted")
        _bring_up_to_date(path)
        with reading_snapshot(path):
            for _ in verify_in_steps(nullcontext):
                pass
            snapshot = load_verified_progress().as_snapshot()
        sync(path)
    except (OSError, StorageFailed, peewee.PeeweeException, sqlite3.Error) as error:
        raise SnapshotDamaged(f"{path.name} cannot be used: {error}") from error
    return snapshot


@contextmanager
def reading_snapshot(path: Path) -> Iterator[None]:
    """Run the queries inside on a verified snapshot."""
    with closing(_open_immutable(path)) as database, bound_to(database):
        yield


def _bring_up_to_date(path: Path) -> None:
    """Raises UnsupportedSchema for a snapshot of a newer release."""
    with closing(_open_immutable(path)) as database:
        version = schema_version(database)
        is_sound = SCHEMA.matches(database)
    if version == 0 or not is_sound:
        raise SnapshotDamaged(f"{path.name} contains no classroom")
    if version != SCHEMA.version:
        with closing(open_database(path, read_only=False)) as database:
            SCHEMA.migrate(database)
            database.execute_sql("PRAGMA wal_checkpoint(TRUNCATE)")
        write_checksum(path)


def _open_immutable(path: Path) -> SqliteDatabase:
    """A read-only connection that creates no side files."""
    database = connection(f"{path.absolute().as_uri()}?immutable=1", {"query_only": "on"}, uri=True)
    database.connect()
    return database


def copy_pages(
    source: SqliteDatabase, target: SqliteDatabase, step_pages: int, after_step: Callable[[], None]
) -> None:
    """Copy a database with SQLite's backup interface. Inside a transaction of `source`, commits of other
    connections are not copied and do not restart the copy. `after_step` runs after every `step_pages` pages,
    without a lock."""
    source.connection().backup(target.connection(), pages=step_pages, progress=lambda *_: after_step())


class _Pace:
    """Pauses the copy after each step, so that other work gets the processor and the disk first."""

    def __init__(self, descriptor: int) -> None:
        self._descriptor = descriptor
        self._steps = 0
        self._last = time.monotonic()

    def step(self) -> None:
        self._steps += 1
        if self._steps % SYNC_STEPS == 0:
            os.fsync(self._descriptor)
        time.sleep(PAUSE_SHARE * (time.monotonic() - self._last))
        self._last = time.monotonic()


_CHECKSUM_OFFSET: Final = 68
"""Where the header has the application id."""
_CHECKSUM_BYTES: Final = 4
_BLOCK_BYTES: Final = 1 << 20


def write_checksum(path: Path) -> None:
    """Raises OSError."""
    crc = _file_crc(path)
    with path.open("r+b") as file:
        file.seek(_CHECKSUM_OFFSET)
        file.write(crc)


def has_valid_checksum(path: Path) -> bool:
    """Whether the file is unchanged since `write_checksum`. Raises OSError."""
    with path.open("rb") as file:
        file.seek(_CHECKSUM_OFFSET)
        stored = file.read(_CHECKSUM_BYTES)
    return stored == _file_crc(path)


def _file_crc(path: Path) -> bytes:
    with path.open("rb") as file:
        crc: int = extend(0, file.read(_CHECKSUM_OFFSET))
        file.seek(_CHECKSUM_BYTES, 1)
        while block := file.read(_BLOCK_BYTES):
            crc = extend(crc, block)
    return crc.to_bytes(_CHECKSUM_BYTES, "big")


def stage_replacement(source: Path, database: Path) -> None:
    """Step 1: after this call `source` will replace `database`, also after a crash. Raises OSError."""
    source.chmod(0o600)
    replace_durably(source, _staged(database))


def finish_replacement(database: Path) -> None:
    """Step 2, if step 1 was done. Call this before opening the database. Raises OSError."""
    staged = _staged(database)
    if exists(staged):
        remove(side_files(database))
        # The deletion must be durable before the new file gets the name.
        sync(database.parent)
        replace_durably(staged, database)


def _staged(database: Path) -> Path:
    return database.with_name(database.name + "-installing")
