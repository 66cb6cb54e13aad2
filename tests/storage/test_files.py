"""A file that cannot be looked at is not a missing file."""

import errno
import os
from pathlib import Path

import pytest

from storage import files

ROOT = Path(__file__).parents[2]


@pytest.mark.parametrize("failure", [errno.EIO, errno.EACCES])
def test_the_log_of_a_database_stays_if_the_disk_fails(tmp_path, monkeypatch, failure):
    database, log, stat = tmp_path / "raft.db", tmp_path / "raft.db-wal", os.stat
    database.touch()
    log.write_text("acknowledged")

    def failing(path, **options):
        if path == database:
            raise OSError(failure, os.strerror(failure))
        return stat(path, **options)

    monkeypatch.setattr(os, "stat", failing)
    with pytest.raises(OSError, match=os.strerror(failure)):
        files.create_private(database)
    assert log.read_text() == "acknowledged"


def test_a_node_never_asks_with_path_exists():
    """It takes every error for a missing file. In storage/state, `exists` is the method of a query."""
    sources = [
        path for name in ("raft", "storage", "lms_cluster/node") for path in (ROOT / name).rglob("*.py")
    ]
    assert sources
    assert not [path for path in sources if path.parent.name != "state" and ".exists()" in path.read_text()]
