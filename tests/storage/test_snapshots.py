"""Copies of the state: consistent while it changes, complete in themselves, verified before they are used."""

import os
import sqlite3
import threading
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest
from peewee import SqliteDatabase

import storage.state.classroom
from raft import Snapshot, SnapshotDamaged, StorageFailed
from storage import snapshots
from storage.migrations.classroom_db import SCHEMA
from storage.snapshots import copy_pages, has_valid_checksum, write_checksum
from storage.state.classroom import Classroom
from tests.storage.classrooms import MEMBERS, filled, joins, names, opened

pytestmark = pytest.mark.slow


@pytest.fixture
def classroom(tmp_path: Path) -> Iterator[Classroom]:
    with closing(filled(tmp_path / "classroom.db", "ann", "bob")) as made:
        yield made


@pytest.fixture
def copy(tmp_path: Path) -> Path:
    return tmp_path / "copies" / "one.snapshot"


@pytest.fixture(autouse=True)
def _folder(copy: Path) -> None:
    copy.parent.mkdir()


def edit(path: Path, statement: str) -> None:
    """As no disk would do it: with the seal put right."""
    with closing(sqlite3.connect(path)) as database, database:
        database.execute(statement)
    with closing(sqlite3.connect(path)) as database:
        database.execute("PRAGMA wal_checkpoint(TRUNCATE)")
    write_checksum(path)


def test_a_snapshot_holds_what_was_applied_and_says_up_to_where(classroom: Classroom, copy: Path) -> None:
    assert classroom.write_snapshot(copy) == Snapshot(3, 2, MEMBERS)
    assert classroom.read_snapshot(copy) == Snapshot(3, 2, MEMBERS)
    with closing(opened(copy)) as copied:
        assert (copied.applied(), names(copied)) == (classroom.applied(), ["ann", "bob"])
        assert copied.state_hash() == classroom.state_hash()


def test_a_snapshot_is_one_file_of_its_owners(classroom: Classroom, copy: Path) -> None:
    classroom.write_snapshot(copy)
    classroom.read_snapshot(copy)
    assert [(file.name, file.stat().st_mode & 0o777) for file in copy.parent.iterdir()] == [
        (copy.name, 0o600)
    ]


def test_an_existing_file_is_not_overwritten(classroom: Classroom, copy: Path) -> None:
    copy.write_text("precious")
    with pytest.raises(StorageFailed):
        classroom.write_snapshot(copy)
    assert copy.read_text() == "precious"


def test_a_snapshot_that_cannot_be_written_leaves_no_file_and_a_usable_classroom(
    classroom: Classroom, copy: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def full(_: Path) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(snapshots, "write_checksum", full)
    with pytest.raises(StorageFailed, match="the disk is full"):
        classroom.write_snapshot(copy)
    assert list(copy.parent.iterdir()) == []
    classroom.apply([joins(4, "cleo")])
    assert names(classroom) == ["ann", "bob", "cleo"]


def test_what_is_applied_while_a_snapshot_is_written_is_not_in_it_and_does_not_wait_for_it(
    classroom: Classroom, copy: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(snapshots, "STEP_PAGES", 1)
    before = classroom.state_hash()
    steps = 0

    def apply_meanwhile(
        source: SqliteDatabase, target: SqliteDatabase, pages: int, after_step: object
    ) -> None:
        def step() -> None:
            nonlocal steps
            steps += 1
            if steps <= 20:
                applier = threading.Thread(
                    target=classroom.apply, args=([joins(3 + steps, f"user {steps:02}")],)
                )
                applier.start()
                applier.join(timeout=60)

        copy_pages(source, target, pages, step)

    monkeypatch.setattr(snapshots, "copy_pages", apply_meanwhile)
    assert classroom.write_snapshot(copy) == Snapshot(3, 2, MEMBERS)
    pages = copy.stat().st_size // 4096
    assert 20 < steps < 2 * pages, "it did not begin again"
    assert classroom.applied().index == 23
    with closing(opened(copy)) as copied:
        assert copied.state_hash() == before


@pytest.mark.parametrize(
    "damage", ["a bit flipped", "cut short", "grown", "empty", "another file", "missing"]
)
def test_a_file_that_is_not_what_was_written_is_refused(
    classroom: Classroom, copy: Path, damage: str
) -> None:
    classroom.write_snapshot(copy)
    whole = copy.read_bytes()
    middle = len(whole) // 2
    match damage:
        case "a bit flipped":
            copy.write_bytes(whole[:middle] + bytes([whole[middle] ^ 1]) + whole[middle + 1 :])
        case "cut short":
            copy.write_bytes(whole[:-4096])
        case "grown":
            copy.write_bytes(whole + bytes(4096))
        case "empty":
            copy.write_bytes(b"")
        case "another file":
            copy.write_text("What I did on my holidays\n" * 1000)
        case "missing":
            copy.unlink()
    with pytest.raises(SnapshotDamaged, match=copy.name):
        classroom.read_snapshot(copy)


def test_any_bit_flipped_anywhere_breaks_the_seal(classroom: Classroom, copy: Path) -> None:
    classroom.write_snapshot(copy)
    whole = copy.read_bytes()
    with copy.open("r+b") as file:
        for offset in [*range(120), *range(120, len(whole), 997)]:
            os.pwrite(file.fileno(), bytes([whole[offset] ^ 0x20]), offset)
            assert not has_valid_checksum(copy), offset
            os.pwrite(file.fileno(), whole[offset : offset + 1], offset)
    assert has_valid_checksum(copy)


@pytest.mark.parametrize(
    "damage",
    [
        "UPDATE chunk SET data = zeroblob(100)",
        "UPDATE passage SET text = replace(text, 'sentence', 'sentience')",
        "UPDATE applied SET membership = x'7b7d'",
        "UPDATE applied SET term = 0",
        "DELETE FROM applied",
        "DELETE FROM user",
        "DROP TABLE event",
    ],
)
def test_damage_that_was_there_before_the_copy_was_made_is_refused_too(
    classroom: Classroom, copy: Path, damage: str
) -> None:
    classroom.write_snapshot(copy)
    edit(copy, damage)
    with pytest.raises(SnapshotDamaged):
        classroom.read_snapshot(copy)


def test_a_newer_releases_snapshot_is_refused_by_that_name(classroom: Classroom, copy: Path) -> None:
    classroom.write_snapshot(copy)
    edit(copy, "PRAGMA user_version = 99")
    with pytest.raises(SnapshotDamaged, match="schema version 99"):
        classroom.read_snapshot(copy)


def test_an_older_releases_snapshot_is_brought_up_to_date(
    classroom: Classroom, copy: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    classroom.write_snapshot(copy)
    migrations = (*SCHEMA.migrations, lambda database: database.execute_sql("CREATE TABLE shelf (name)"))
    newer = replace(SCHEMA, migrations=migrations)
    for module in (snapshots, storage.state.classroom):
        monkeypatch.setattr(module, "SCHEMA", newer)
    assert classroom.read_snapshot(copy) == classroom.applied()
    assert has_valid_checksum(copy)
    assert list(copy.parent.iterdir()) == [copy]
    classroom.install(copy)
    with closing(sqlite3.connect(copy.parent.parent / "classroom.db")) as database:
        assert database.execute("SELECT * FROM shelf").fetchall() == []


def test_a_sealed_file_that_is_no_classroom_is_refused(classroom: Classroom, copy: Path) -> None:
    with closing(sqlite3.connect(copy)) as database, database:
        database.execute("CREATE TABLE shelf (name TEXT)")
    write_checksum(copy)
    with pytest.raises(SnapshotDamaged, match="contains no classroom"):
        classroom.read_snapshot(copy)
