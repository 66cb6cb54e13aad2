"""Copies of a classroom.db: to copy one is much faster than to run every migration, and to fill it."""

import sqlite3
from contextlib import closing
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest.mock import patch

from storage.chunk_folder import ChunkFolder
from storage.files import FILES_FOLDER, STATE_FILE, create_private
from storage.migrations.classroom_db import SCHEMA
from storage.sqlite import Schema
from storage.state import classroom
from storage.state.classroom import ApplyCommand, Classroom
from storage.state.connection import open_database


def with_tables(path: Path) -> Path:
    """Creates the file with empty tables, unless it exists."""
    if not path.exists():
        create_private(path)
        path.write_bytes(_empty_state())
    return path


def opened_copy(path: Path, apply_command: ApplyCommand, state: bytes = b"") -> Classroom:
    """A new file with this state, or with empty tables. It is not searched for corruption, which would take a
    third of the time of a short test."""
    create_private(path)
    path.write_bytes(state or _empty_state())
    with patch.object(Schema, "matches", _is_fine), patch.object(classroom, "verify_quickly", _is_fine):
        return Classroom(path, apply_command)


def whole_state(path: Path) -> bytes:
    """A copy of the database, with the contents of its files inline."""
    with closing(sqlite3.connect(path)) as database, closing(sqlite3.connect("")) as copy:
        database.backup(copy)
        copy.create_function("content", 1, ChunkFolder(path.with_name(FILES_FOLDER)).read)
        with copy:
            copy.execute("UPDATE chunk SET data = content(sha256) WHERE length(data) = 0")
        return copy.serialize()


def _is_fine(*_: object) -> bool:
    return True


@cache
def _empty_state() -> bytes:
    with TemporaryDirectory() as folder:
        path = Path(folder) / STATE_FILE
        with closing(open_database(path, read_only=False)) as database:
            SCHEMA.migrate(database)
        with closing(sqlite3.connect(path)) as connection:
            return connection.serialize()
