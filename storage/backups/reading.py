"""Reads and verifies a backup of either kind, without a cluster."""

import hashlib
import sqlite3
from collections.abc import Collection, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from peewee import PeeweeException, SqliteDatabase

from raft import SnapshotDamaged
from storage.backups.chunk_rows import external_chunks, files_with
from storage.backups.packs import DAMAGE_MARK, PackReader, read_index
from storage.files import STATE_FILE
from storage.inspection import opened_unchanged
from storage.migrations.classroom_db import SCHEMA
from storage.snapshots import has_valid_checksum, read_snapshot
from storage.sqlite import schema_version


class ContentsMissing(SnapshotDamaged):
    """The database of a backup is sound, but some of its files are not."""


class Backup:
    """`path` is a single file, or the folder of an incremental backup. Methods raise SnapshotDamaged, and
    OSError."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self.database = path / STATE_FILE if path.is_dir() else path
        self._packs = PackReader(self.database.parent, read_index(self.database.parent))

    def external_chunks(self) -> dict[bytes, int]:
        """The sizes of the chunks that are not inline, in the order in which to read them."""
        with self._opened() as database:
            sizes = external_chunks(database)
        return {key: sizes[key] for key in self._packs.in_order(sizes)}

    def read(self, key: bytes) -> bytes | None:
        """One of the `external_chunks`, verified. None if it is missing or damaged."""
        return self._packs.read(key)

    def verify(self) -> None:
        """Reads everything."""
        with self._opened() as database:
            if schema_version(database) == SCHEMA.version:
                read_snapshot(self.database)
            else:
                self._verify_unmigrated(database)
        self.refuse_missing([key for key in self.external_chunks() if self.read(key) is None])

    def refuse_missing(self, keys: Collection[bytes]) -> None:
        """Raises ContentsMissing if there are any."""
        if not keys:
            return
        with suppress(OSError):  # a single file, or a read-only disk
            (self.path / DAMAGE_MARK).touch(mode=0o600)
        with self._opened() as database:
            count = len(files_with(database, keys)) or 1  # an unfinished upload has no file yet
        raise ContentsMissing(f"the contents of {count} of its files are missing or damaged")

    def _verify_unmigrated(self, database: SqliteDatabase) -> None:
        if not has_valid_checksum(self.database):
            raise SnapshotDamaged(f"{self.database.name} is not a backup, or it is corrupted")
        if schema_version(database) > SCHEMA.version:
            raise SnapshotDamaged("a newer release has written it. Use that release")
        inline = database.execute_sql("SELECT sha256, data FROM chunk WHERE length(data) > 0")
        if not (
            SCHEMA.matches(database)
            and database.execute_sql("PRAGMA integrity_check").fetchone() == ("ok",)
            and all(hashlib.sha256(data).digest() == key for key, data in inline)
        ):
            raise SnapshotDamaged("it is a copy of corrupted data")

    @contextmanager
    def _opened(self) -> Iterator[SqliteDatabase]:
        try:
            with opened_unchanged(self.database) as database:
                yield database
        except (PeeweeException, sqlite3.Error) as error:
            raise SnapshotDamaged(f"it is not a backup, or it is corrupted ({error})") from error
