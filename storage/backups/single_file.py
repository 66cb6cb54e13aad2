"""Writes a backup as one file: a snapshot with all contents inline."""

from contextlib import closing
from functools import partial
from pathlib import Path
from typing import Final

from peewee import chunked

from storage.backups.chunk_rows import external_chunks, in_fetching_order
from storage.backups.source import RequireRoom, Source, fetch, with_snapshot
from storage.errors import storage_errors
from storage.inspection import opened_unchanged
from storage.snapshots import write_checksum
from storage.sqlite import connection, execute_many

CHUNKS_A_COMMIT: Final = 32
"""A single fsync at the end would delay the commits of a node on the same disk."""


class FilesDamaged(Exception):
    """No node can read one of the files."""


def write_single_file(source: Source, path: Path, require_room: RequireRoom) -> None:
    """Raises FilesDamaged, FilesDeleted, StorageFailed. The caller then deletes `path`."""
    with_snapshot(source, path, partial(_add_contents, source, path, require_room))


def _add_contents(source: Source, path: Path, require_room: RequireRoom) -> None:
    with storage_errors(path), opened_unchanged(path) as snapshot:
        if not (sizes := external_chunks(snapshot)):
            return
        keys, left = in_fetching_order(snapshot, sizes), sum(sizes.values())
    pragmas = {"locking_mode": "exclusive", "journal_mode": "off", "synchronous": "full"}
    with storage_errors(path), closing(connection(path, pragmas)) as database:
        database.connect()
        for batch in chunked(keys, CHUNKS_A_COMMIT):
            require_room(left)
            if len(chunks := fetch(source, batch)) < len(batch):
                raise FilesDamaged
            rows = [(data, key) for key, data in chunks.items()]
            database.begin()
            execute_many(database, "UPDATE chunk SET data = ?, bucket_round = 0 WHERE sha256 = ?", rows)
            database.commit()
            left -= sum(map(len, chunks.values()))
    write_checksum(path)
