"""For tests of what is stored in the classroom's tables."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from peewee import SqliteDatabase

from storage.state.connection import bound_to, open_database
from storage.state.models.files import StoredFile
from storage.state.models.people import User
from tests.storage.copies import with_tables


@pytest.fixture
def database(tmp_path: Path) -> Iterator[SqliteDatabase]:
    """Empty but for two people and one file without content; bound to the models."""
    database = open_database(with_tables(tmp_path / "classroom.db"), read_only=False)
    with bound_to(database):
        for username in ("ann", "grace"):
            User.create(username=username, display_name=username, role=1, password_hash="", created_ms=0)
        StoredFile.create(sha256="0" * 64, size=1)
        yield database
    database.close()
