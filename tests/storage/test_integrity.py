"""What a disk does to classroom.db is found out, and never served."""

import shutil
import sqlite3
from collections.abc import Callable
from contextlib import closing
from pathlib import Path

import pytest

from raft import StorageFailed
from storage import integrity
from storage.errors import StateCorrupted, is_corruption, is_local_failure
from storage.state import blobs
from storage.state.classroom import Classroom
from storage.state.models.files import Chunk
from storage.state.models.people import User
from tests.storage.classrooms import filled, joins, names, opened

pytestmark = pytest.mark.slow

PAGE = 4096


@pytest.fixture(scope="module")
def at_rest(tmp_path_factory: pytest.TempPathFactory) -> bytes:
    """The file of a classroom whose write-ahead log is empty."""
    path = tmp_path_factory.mktemp("at-rest") / "classroom.db"
    filled(path, *(f"user {number:02}" for number in range(24))).close()
    return path.read_bytes()


@pytest.fixture
def path(tmp_path: Path, at_rest: bytes) -> Path:
    path = tmp_path / "classroom.db"
    path.write_bytes(at_rest)
    return path


def edit(path: Path, statement: str) -> None:
    with closing(sqlite3.connect(path)) as database, database:
        database.execute(statement)


def has_no_rows(page: bytes) -> bool:
    """Whether it is a leaf of an index or a table, with no cells."""
    return page[0] in (0x0A, 0x0D) and page[3:5] == bytes(2)


def zeroed(pages: list[bytes], at: int) -> bytes:
    return bytes(PAGE)


def misplaced(pages: list[bytes], at: int) -> bytes:
    """What belongs to the page before it, or after."""
    return pages[at - 1] if at else pages[1]


def swapped_with_one_far_away(pages: list[bytes], at: int) -> bytes:
    return pages[(at + len(pages) // 2) % len(pages)]


@pytest.mark.long
@pytest.mark.parametrize(("first", "damage"), [(0, zeroed), (1, misplaced), (2, swapped_with_one_far_away)])
def test_a_zeroed_or_misplaced_page_is_detected_and_not_served(
    tmp_path: Path, path: Path, first: int, damage: Callable[[list[bytes], int], bytes]
) -> None:
    """Each page has one of the damages. In a full-text index, nothing contradicts another valid page."""
    whole = path.read_bytes()
    pages = [whole[at : at + PAGE] for at in range(0, len(whole), PAGE)]
    with closing(opened(path)) as classroom:
        before = classroom.state_hash()
    with closing(sqlite3.connect(path)) as database:
        roots = database.execute("SELECT rootpage FROM sqlite_master WHERE name GLOB '*_index_*'")
        for_search = {page - 1 for (page,) in roots}
    copy = tmp_path / "damaged.db"
    for at in range(first, len(pages), 3):
        copy.write_bytes(b"".join([*pages[:at], damage(pages, at), *pages[at + 1 :]]))
        try:
            with closing(opened(copy)) as classroom:
                list(classroom.verification())
                assert classroom.state_hash() == before, f"page {at} was served"
                loses_nothing = damage(pages, at) == pages[at] or has_no_rows(pages[at])
                assert damage is not zeroed or not any(pages[at]), f"the zeros of page {at} were not detected"
                assert loses_nothing or at in for_search, f"the loss of page {at} was not detected"
        except StorageFailed:
            pass
        for file in tmp_path.glob("damaged.db*"):
            file.unlink()


def test_damage_met_while_reading_ends_all_reading_and_applying(path: Path) -> None:
    with closing(opened(path)) as classroom:
        with path.open("r+b") as file:
            file.seek(PAGE)
            file.write(b"\x55" * (path.stat().st_size - PAGE))
        with pytest.raises(StateCorrupted), classroom.reading():
            list(User.select())
        with pytest.raises(StateCorrupted), classroom.reading():
            pytest.fail("a damaged state was read")
        with pytest.raises(StorageFailed):
            classroom.apply([joins(26, "one more")])


def test_damage_met_while_applying_is_not_taken_for_a_bad_entry(path: Path) -> None:
    with closing(opened(path)) as classroom:
        with path.open("r+b") as file:
            file.seek(PAGE)
            file.write(b"\x55" * (path.stat().st_size - PAGE))
        classroom._writer.execute_sql("PRAGMA shrink_memory")  # forget the pages read before
        with pytest.raises(StateCorrupted):
            classroom.apply([joins(26, "one more")])
        with pytest.raises(StateCorrupted), classroom.reading():
            pass


def test_a_chunk_that_is_not_what_its_digest_says_is_not_served(path: Path) -> None:
    edit(path, "UPDATE chunk SET data = zeroblob(length(data))")
    with (
        closing(opened(path)) as classroom,
        pytest.raises(StateCorrupted, match="chunk"),
        classroom.reading(),
    ):
        blobs.read_chunk(Chunk.select(Chunk.sha256).scalar())


@pytest.mark.parametrize(
    "statement",
    [
        "UPDATE chunk SET data = x'00' WHERE rowid = (SELECT max(rowid) FROM chunk)",
        "UPDATE passage SET offset = offset + 1 WHERE number = (SELECT max(number) FROM passage)",
        "UPDATE material_text SET text = 'gone' WHERE material = 20",
        "DELETE FROM file_owner WHERE 1",
        "UPDATE file_chunk SET chunk_sha256 = x'00' WHERE place = 3",
    ],
)
def test_verification_reads_what_nobody_asks_for(path: Path, statement: str) -> None:
    edit(path, statement)
    with closing(opened(path)) as classroom:
        if "file_owner" in statement:
            list(classroom.verification())
            return
        with pytest.raises(StateCorrupted):
            list(classroom.verification())


def test_verification_of_a_sound_state_finds_nothing_while_it_changes(path: Path) -> None:
    with closing(opened(path)) as classroom:
        for step, _ in enumerate(classroom.verification()):
            if step < 20:
                classroom.apply([joins(26 + step, f"more {step}")])
        assert len(names(classroom)) == 44


def test_opening_looks_for_a_bounded_time(path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    looked: list[str] = []
    monkeypatch.setattr(integrity, "_verify_structure", looked.append)
    opened(path).close()
    assert "stored_file" in looked
    assert not {"chunk", "file_chunk"} & set(looked), "they grow with the files"
    looked.clear()
    monkeypatch.setattr(integrity, "OPENING_SECONDS", -1)
    opened(path).close()
    assert not looked


def test_an_error_of_the_driver_that_only_damage_explains_is_this_nodes_own(path: Path) -> None:
    edit(path, "UPDATE user SET display_name = CAST(x'ff' AS TEXT)")
    with closing(opened(path)) as classroom, pytest.raises(StateCorrupted), classroom.reading():
        list(User.select())
    error = sqlite3.OperationalError("Could not decode to UTF-8 column 'text' with text 'x'")
    assert is_corruption(error)
    assert is_local_failure(error)
    assert not is_corruption(sqlite3.IntegrityError("UNIQUE constraint failed"))


def test_a_damaged_state_can_still_be_replaced_by_a_snapshot_under_another_handle(
    tmp_path: Path, path: Path
) -> None:
    snapshot = tmp_path / "sent.snapshot"
    with closing(filled(tmp_path / "leader.db", "ann")) as leader:
        leader.write_snapshot(snapshot)
    path.write_bytes(b"\x55" * path.stat().st_size)
    with pytest.raises(StateCorrupted):
        opened(path)
    shutil.move(snapshot, path.with_name("classroom.db-installing"))
    with closing(opened(path)) as classroom:
        assert isinstance(classroom, Classroom)
        assert names(classroom) == ["ann"]
