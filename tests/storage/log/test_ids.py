"""raft.db records which node and which cluster it belongs to."""

import gzip
from contextlib import closing
from pathlib import Path

import pytest

from raft import UNKNOWN_CLUSTER, ClusterId, Entry, EntryKind, HardState, Membership, Snapshot
from storage.errors import LogCorrupted
from storage.inspection import inspect_log
from storage.log.store import SqliteLogStore
from storage.recovery import force_membership
from tests.storage.log.editing import edit
from tests.storage.released_files import FIXTURES

MEMBERS = Membership(voters=("n1", "n2", "n3"))


@pytest.fixture
def path(tmp_path: Path) -> Path:
    return tmp_path / "raft.db"


def test_a_founder_knows_its_own_part_of_the_clusters_id(path: Path) -> None:
    with closing(SqliteLogStore.create(path, MEMBERS, "n1")) as store:
        assert (store.node_id, store.cluster_id.founders) == ("n1", MEMBERS.voters)
        assert [node for node, _ in store.cluster_id.numbers] == ["n1"]
    again = path.with_name("again.db")
    with closing(SqliteLogStore.create(again, MEMBERS, "n1")) as other:
        assert other.cluster_id.contradicts(store.cluster_id)


def test_a_new_node_waits_for_the_clusters_id(path: Path) -> None:
    with closing(SqliteLogStore(path)) as store:
        assert store.node_id == ""
        store.claim("n4")
    with closing(SqliteLogStore(path)) as store:
        assert (store.node_id, store.cluster_id) == ("n4", UNKNOWN_CLUSTER)
        assert store.hard_state() == HardState(synced=False)


def test_what_is_learned_is_stored_with_the_next_write_and_kept(path: Path) -> None:
    learned = ClusterId(MEMBERS.voters, (("n1", "a"), ("n2", "b")))
    with closing(SqliteLogStore(path)) as store:
        store.claim("n4")
        store.set_cluster_id(learned)
        store.append(None, [Entry(1, index, EntryKind.COMMAND, b"x") for index in (1, 2, 3)])
        store.compact(Snapshot(2, 1, MEMBERS))
        assert store.cluster_id == learned
    with closing(SqliteLogStore(path)) as store:
        assert (store.node_id, store.cluster_id) == ("n4", learned)
        store.restore(Snapshot(9, 2, MEMBERS))
    with closing(SqliteLogStore(path)) as store:
        assert (store.node_id, store.cluster_id) == ("n4", learned)


def test_a_recovery_without_a_quorum_gives_the_cluster_another_id(path: Path) -> None:
    with closing(SqliteLogStore.create(path, MEMBERS, "n1")) as store:
        before = store.cluster_id
    force_membership(path, Membership(voters=("n1",)))
    with closing(SqliteLogStore(path)) as store:
        assert store.node_id == "n1"
        assert store.cluster_id.contradicts(before)


def test_a_released_file_records_the_ids_and_keeps_everything_else(path: Path) -> None:
    path.write_bytes(gzip.decompress((FIXTURES / "rules_5" / "raft.db.gz").read_bytes()))
    before = inspect_log(path)
    assert (before.schema_version, before.node_id, before.is_head_sound) == (2, "", True)
    with closing(SqliteLogStore(path)) as store:
        assert (store.node_id, store.cluster_id) == ("", UNKNOWN_CLUSTER)
        entries = store.entries(1, store.last_index() + 1, 1 << 30)
        store.claim("n2")
    with closing(SqliteLogStore(path)) as store:
        assert store.node_id == "n2"
        assert [node for node, _ in store.cluster_id.numbers] == ["n2"]
        assert store.entries(1, store.last_index() + 1, 1 << 30) == entries
        assert (store.hard_state(), store.base()) == (before.hard_state, before.base)
    after = inspect_log(path)
    assert (after.schema_version, after.node_id, after.is_head_sound) == (4, "n2", True)
    assert (after.entries, after.memberships) == (before.entries, before.memberships)


@pytest.mark.parametrize(
    "damage", ["node_id = 'n2'", "node_id = ''", "cluster_id = ''", "cluster_id = '7'", "cluster_id = x'00'"]
)
def test_damaged_ids_are_found_on_opening(path: Path, damage: str) -> None:
    SqliteLogStore.create(path, MEMBERS, "n1").close()
    edit(path, f"UPDATE head SET {damage}")
    with pytest.raises(LogCorrupted):
        SqliteLogStore(path)
    assert not inspect_log(path).is_head_sound
