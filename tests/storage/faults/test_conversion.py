"""The contents of files leave the classroom.db of every release whole, however that is interrupted."""

import gzip
import hashlib
import sqlite3
from contextlib import closing
from pathlib import Path

import pytest

from storage.recovery import restore_backup
from storage.snapshots import write_checksum
from storage.state import blobs
from storage.state.classroom import Classroom
from tests.storage import released_files as released
from tests.storage.faults.classroom_files import opened
from tests.storage.faults.disk import Disk, Loss, NoLoss, RandomLoss, Written
from tests.storage.faults.mount import SELDOM, mounted
from tests.storage.faults.recovery import written

pytestmark = pytest.mark.slow

HASHES = {
    "rules_5": released.STATE_HASH,
    "rules_8": released.SECOND_STATE_HASH,
    "rules_9": released.THIRD_STATE_HASH,
    "rules_10": released.FOURTH_STATE_HASH,
    "rules_11": released.FIFTH_STATE_HASH,
    "rules_12": released.SIXTH_STATE_HASH,
}
PAGE_WRITES = 50
"""Of a row of writes to the pages of a database, one in so many is interrupted."""


class Release:
    """Its classroom.db in `folder`, and what that holds according to SQLite alone."""

    def __init__(self, name: str, folder: Path) -> None:
        packed = (released.FIXTURES / name / "classroom.db.gz").read_bytes()
        self.folder = written({"classroom.db": gzip.decompress(packed)}, folder)
        self._state_hash = HASHES[name]
        with closing(sqlite3.connect(folder / "classroom.db")) as database:
            self._chunks = dict(database.execute("SELECT lower(hex(sha256)), data FROM chunk"))
            self._sizes = dict(database.execute("SELECT sha256, size FROM stored_file"))
        assert self._sizes

    def assert_converts(self, folder: Path) -> None:
        with opened(folder) as classroom:
            self._assert_readable(classroom)
            convert(classroom)
            self._assert_readable(classroom)
            assert classroom.state_hash() == self._state_hash
            with classroom.reading():
                assert blobs.inline_bytes() == 0
        assert {path.name: path.read_bytes() for path in folder.glob("files/*/*")} == self._chunks
        assert b"Page 01 of scan" not in (folder / "classroom.db").read_bytes()

    def _assert_readable(self, classroom: Classroom) -> None:
        with classroom.reading():
            for sha256, size in self._sizes.items():
                content = b"".join(blobs.read_file(sha256))
                assert (hashlib.sha256(content).hexdigest(), len(content)) == (sha256, size)


def convert(classroom: Classroom) -> None:
    """The steps of a node, which deletes unneeded chunks at the same time."""
    while classroom.may_have_contents:
        assert classroom.delete_unneeded_chunks()
        classroom.move_some_contents()
    assert classroom.empty_wal() and classroom.vacuum() and classroom.empty_wal()


@pytest.mark.parametrize("name", HASHES)
def test_the_data_and_the_backup_of_a_release_convert_whole(name: str, tmp_path: Path) -> None:
    release = Release(name, tmp_path / "node")
    new = written({"backup": (release.folder / "classroom.db").read_bytes()}, tmp_path / "restored")
    release.assert_converts(release.folder)
    write_checksum(new / "backup")
    restore_backup(new / "backup", new / "raft.db", new / "classroom.db", released.FOUNDERS)
    release.assert_converts(new)


@pytest.mark.parametrize(
    ("name", "every"), [("rules_12", 13), *(pytest.param(name, 1, marks=pytest.mark.long) for name in HASHES)]
)
@pytest.mark.parametrize("end", ["kill -9", "power loss"])
def test_an_interrupted_conversion_goes_on(name: str, every: int, end: str, tmp_path: Path) -> None:
    """From the migration of the tables to the last rewrite of the database."""
    release = Release(name, tmp_path / "disk")
    disk = Disk(release.folder)
    with mounted(disk, SELDOM), opened(disk.folder) as classroom:
        convert(classroom)
    calls = enumerate(disk.journal[-len(disk) :])
    points = [
        at for at, call in calls if not (isinstance(call, Written) and call.offset and at % PAGE_WRITES)
    ]
    chosen, before = set(points[::every]), None
    assert len(chosen) > 10
    for at, moment in enumerate(disk.power_losses()):
        loss = NoLoss() if end == "kill -9" else RandomLoss(at) if at % 2 else Loss()
        if at in chosen and (files := moment.files(loss)) != before:
            release.assert_converts(written(files, tmp_path / "after"))
            before = files
