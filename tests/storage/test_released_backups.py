"""A backup of an earlier release is its classroom.db with a checksum."""

import gzip
import hashlib
from contextlib import closing
from pathlib import Path

import pytest

from lms_cluster.classroom.state_machine import apply_command
from raft import SnapshotDamaged
from storage.backups.reading import Backup
from storage.inspection import inspect_state
from storage.recovery import restore_backup
from storage.snapshots import write_checksum
from storage.state.blobs import read_file
from storage.state.classroom import Classroom
from storage.state.models.files import StoredFile
from tests.storage.released_files import FIXTURES, FOUNDERS


@pytest.mark.slow
@pytest.mark.parametrize("release", sorted(FIXTURES.glob("rules_*")), ids=lambda each: each.name)
def test_it_is_verified_and_restored_without_being_changed(tmp_path: Path, release: Path) -> None:
    backup, state = tmp_path / "backup", tmp_path / "classroom.db"
    backup.write_bytes(gzip.decompress((release / "classroom.db.gz").read_bytes()))
    with pytest.raises(SnapshotDamaged):
        Backup(backup).verify()
    write_checksum(backup)
    before = backup.read_bytes()
    Backup(backup).verify()
    restore_backup(backup, tmp_path / "raft.db", state, FOUNDERS)
    assert backup.read_bytes() == before
    with closing(Classroom(state, apply_command)) as classroom, classroom.reading():
        digests = [each.sha256 for each in StoredFile.select()]
        assert [hashlib.sha256(b"".join(read_file(each))).hexdigest() for each in digests] == digests
    assert len(digests) == inspect_state(backup).rows["stored_file"]
