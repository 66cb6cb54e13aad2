"""What the state remembers of its history: its place in the log, who the members were, and the chain."""

import sqlite3
from collections.abc import Iterator, Sequence
from contextlib import closing
from pathlib import Path

import pytest

from protos.command_pb2 import Command, Outcome
from protos.lms_pb2 import PostResponse
from raft import Entry, EntryKind, Membership, Snapshot
from storage.errors import StateCorrupted
from storage.log.store import SqliteLogStore
from storage.state import history
from storage.state.classroom import Classroom
from storage.state.history import HISTORY_HASH_INTERVAL, history_hash_at
from storage.state.models.log import ChainCheckpoint
from tests.storage.copies import with_tables

pytestmark = pytest.mark.slow

FOUNDERS = Membership(voters=("n1", "n2", "n3"))
GROWN = Membership(voters=("n1", "n2", "n3"), learners=("n4",))


def accept(command: Command, index: int, term: int) -> Outcome:
    return Outcome(accepted=PostResponse(index=index, term=term))


def noops(low: int, high: int, term: int = 1) -> list[Entry]:
    return [Entry(term, index, EntryKind.NOOP) for index in range(low, high)]


def chains(classroom: Classroom, limit: int = 10) -> list[tuple[int, bytes]]:
    with classroom.reading():
        newest = ChainCheckpoint.select().order_by(ChainCheckpoint.log_index.desc()).limit(limit)
        return [(kept.log_index, kept.chain) for kept in newest]


def apply_in_batches(classroom: Classroom, entries: Sequence[Entry], size: int) -> None:
    for low in range(0, len(entries), size):
        classroom.apply(entries[low : low + size])


@pytest.fixture
def path(tmp_path: Path) -> Path:
    return with_tables(tmp_path / "classroom.db")


@pytest.fixture
def classroom(path: Path) -> Iterator[Classroom]:
    with closing(Classroom(path, accept)) as opened:
        yield opened


def test_index_term_and_membership_of_what_is_applied_survive_a_restart(
    path: Path, classroom: Classroom
) -> None:
    assert classroom.applied() == Snapshot(0, 0, Membership())
    change = Entry(3, 2, EntryKind.MEMBERSHIP, GROWN.encode())
    assert classroom.apply([*noops(1, 2), change, *noops(3, 4, term=4)]) == [b"", b"", b""]
    assert classroom.applied() == Snapshot(3, 4, GROWN)
    classroom.close()
    with closing(Classroom(path, accept)) as again:
        assert again.applied() == Snapshot(3, 4, GROWN)


def test_a_membership_entry_without_a_membership_changes_none(classroom: Classroom) -> None:
    classroom.apply([Entry(1, 1, EntryKind.MEMBERSHIP, GROWN.encode())])
    assert classroom.apply([Entry(1, 2, EntryKind.MEMBERSHIP, b"\xff nothing")]) == [b""]
    assert classroom.applied() == Snapshot(2, 1, GROWN)


def test_the_state_learns_from_the_log_who_founded_the_cluster(tmp_path: Path, classroom: Classroom) -> None:
    with closing(SqliteLogStore.create(tmp_path / "raft.db", FOUNDERS)) as log:
        classroom.initialize_membership(log.base().membership)
        assert classroom.applied() == Snapshot(0, 0, FOUNDERS)
        classroom.apply([Entry(1, 1, EntryKind.MEMBERSHIP, GROWN.encode())])
        classroom.initialize_membership(log.base().membership)
        assert classroom.applied().membership == GROWN, "an entry knows better"


def test_who_was_told_the_founders_and_who_was_not_have_equal_states(
    tmp_path: Path, classroom: Classroom
) -> None:
    with (
        closing(SqliteLogStore.create(tmp_path / "raft.db", FOUNDERS)) as log,
        closing(Classroom(with_tables(tmp_path / "other.db"), accept)) as other,
    ):
        classroom.initialize_membership(log.base().membership)
        for one in (classroom, other):
            one.apply(noops(1, 4))
        assert classroom.state_hash() == other.state_hash()


@pytest.mark.parametrize(
    "damage",
    [
        "DELETE FROM applied",
        "UPDATE applied SET membership = x'00'",
        "UPDATE applied SET log_index = 3",  # and the term is still 0
    ],
)
def test_a_state_that_does_not_say_where_it_stands_is_damaged(path: Path, damage: str) -> None:
    Classroom(path, accept).close()
    with closing(sqlite3.connect(path)) as database, database:
        database.execute(damage)
    with pytest.raises(StateCorrupted):
        Classroom(path, accept)


def test_checkpoints_of_the_chain_do_not_depend_on_how_the_log_was_cut(
    tmp_path: Path, classroom: Classroom
) -> None:
    log = noops(1, 2 * HISTORY_HASH_INTERVAL + 50)
    apply_in_batches(classroom, log, 7)
    with closing(Classroom(with_tables(tmp_path / "other.db"), accept)) as other:
        apply_in_batches(other, log, 333)
        assert chains(classroom) == chains(other)
    assert [index for index, _ in chains(classroom)] == [2 * HISTORY_HASH_INTERVAL, HISTORY_HASH_INTERVAL]
    with classroom.reading():
        assert history_hash_at(HISTORY_HASH_INTERVAL) == chains(classroom)[1][1]
        assert history_hash_at(log[-1].index) not in (None, *dict(chains(classroom)).values())
        assert history_hash_at(HISTORY_HASH_INTERVAL + 1) is None


def test_checkpoints_differ_from_the_first_entry_that_differs_on(
    tmp_path: Path, classroom: Classroom
) -> None:
    log = noops(1, 3 * HISTORY_HASH_INTERVAL + 1)
    apply_in_batches(classroom, log, 500)
    log[HISTORY_HASH_INTERVAL] = Entry(1, HISTORY_HASH_INTERVAL + 1, EntryKind.MEMBERSHIP, GROWN.encode())
    with closing(Classroom(with_tables(tmp_path / "other.db"), accept)) as other:
        apply_in_batches(other, log, 500)
        equal = [here == there for here, there in zip(chains(classroom), chains(other), strict=True)]
        assert equal == [False, False, True], "newest first"


def test_only_the_newest_checkpoints_are_kept(classroom: Classroom, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(history, "HISTORY_HASHES_KEPT", 2)
    apply_in_batches(classroom, noops(1, 4 * HISTORY_HASH_INTERVAL + 1), 800)
    assert [index for index, _ in chains(classroom)] == [4 * HISTORY_HASH_INTERVAL, 3 * HISTORY_HASH_INTERVAL]
    assert [index for index, _ in chains(classroom, limit=1)] == [4 * HISTORY_HASH_INTERVAL]


@pytest.mark.parametrize(
    "statement",
    [
        "INSERT INTO assignment_version VALUES (1, 0, x'', 'grace', 0, 1)",
        "INSERT INTO assignment_version_file VALUES (1, 0, 0, 'digest')",
    ],
)
def test_the_state_hash_covers_a_table_of_this_release_as_soon_as_it_has_rows(
    path: Path, statement: str
) -> None:
    with closing(Classroom(path, accept)) as classroom:
        before = classroom.state_hash()
    with closing(sqlite3.connect(path)) as database:
        database.execute(statement)
        database.commit()
    with closing(Classroom(path, accept)) as classroom:
        assert classroom.state_hash() != before
