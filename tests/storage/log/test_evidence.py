"""raft.db keeps what the node knows of its peers' disks."""

from contextlib import closing
from pathlib import Path

import pytest

from raft import NO_EVIDENCE, Acknowledgement, Evidence, Membership, Snapshot, TermSpan
from storage.errors import LogCorrupted
from storage.log.store import SqliteLogStore
from storage.recovery import force_membership
from tests.storage.log.editing import edit

MEMBERS = Membership(voters=("n1", "n2", "n3"))
EVIDENCE = Evidence((Acknowledgement("n2", 3, 70, 2),), (TermSpan(1, 40, 1),), diverged_at=9)


@pytest.fixture
def path(tmp_path: Path) -> Path:
    with closing(SqliteLogStore.create(tmp_path / "raft.db", MEMBERS, "n1")) as store:
        store.save_evidence(Evidence(diverged_at=1))
        store.save_evidence(EVIDENCE)
        store.restore(Snapshot(50, 0, MEMBERS))
    return tmp_path / "raft.db"


def test_the_newest_evidence_outlasts_a_snapshot_and_a_restart(path: Path) -> None:
    with closing(SqliteLogStore(path)) as store:
        assert store.evidence() == EVIDENCE


def test_a_forced_membership_clears_the_evidence(path: Path) -> None:
    force_membership(path, Membership(("n1",)))
    with closing(SqliteLogStore(path)) as store:
        assert store.evidence() == NO_EVIDENCE


def test_corrupted_evidence_is_not_used(path: Path) -> None:
    edit(path, "UPDATE evidence SET data = CAST(replace(data, '70', '79') AS BLOB)")
    with pytest.raises(LogCorrupted, match="evidence"):
        SqliteLogStore(path)
