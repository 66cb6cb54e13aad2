"""No row is without its chunk, whenever the power goes and whatever runs beside a deletion."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from protos import lms_pb2 as lms
from raft import Index
from tests.lms_cluster.course import Course
from tests.storage.faults.classroom_files import opened
from tests.storage.faults.disk import Disk, FolderSynced, Loss, RandomLoss, Written
from tests.storage.faults.mount import SELDOM, mounted
from tests.storage.faults.own_copies import chunk_rows, chunks_of, intact_chunks, lost_chunks
from tests.storage.faults.recovery import empty_state, written

pytestmark = pytest.mark.slow

SCAN = b"A scan. " * 200


@pytest.fixture
def source(tmp_path: Path) -> Iterator[Course]:
    """Ann has handed in SCAN."""
    course = Course(written({}, tmp_path / "source") / "classroom.db")
    with closing(course.classroom):
        work = {"assignment_id": course.assignment(), "files": [course.upload("ann", SCAN)]}
        course.accepted("ann", submit=work)
        yield course


def erase_ann(course: Course) -> None:
    (preview,) = course.get("root", lms.KIND_ERASURE, filter={"person": "ann"}).items
    course.accepted("root", erase=preview.erasure.request)


def test_a_chunk_is_durable_before_its_row_and_for_as_long(source: Course, tmp_path: Path) -> None:
    erase_ann(source)
    disk = Disk(written(empty_state(), tmp_path / "disk"))
    with mounted(disk, SELDOM), opened(disk.folder) as classroom:
        classroom.apply(source.log[:-1])
        classroom.checkpoint()
        classroom.apply(source.log[-1:])
        assert classroom.delete_unneeded_chunks()
        assert not any(SCAN in content for content in disk.power_loss(len(disk)).files(Loss()).values())
    with_row = 0
    for at, (call, moment) in enumerate(zip(disk.journal[-len(disk) :], disk.power_losses(), strict=False)):
        for loss in () if isinstance(call, Written) else (Loss(), RandomLoss(at)):
            with opened(written(moment.files(loss), tmp_path / "after")) as classroom:
                assert not lost_chunks(classroom), call
                with_row += len(chunk_rows(classroom))
    assert with_row


def test_a_chunk_whose_writer_was_killed_is_durable_before_a_snapshot_relies_on_it(
    source: Course, tmp_path: Path
) -> None:
    disk, (name,) = Disk(written(empty_state(), tmp_path / "disk")), chunks_of(SCAN)
    with mounted(disk), opened(disk.folder) as classroom:
        classroom.files.write({bytes.fromhex(name): SCAN})
    calls = disk.journal[-len(disk) :].index(FolderSynced(f"files/{name[:2]}/"))
    disk = disk.after_kill(calls, written({}, tmp_path / "killed"))
    source.classroom.write_snapshot(tmp_path / "snapshot")
    with mounted(disk), opened(disk.folder) as classroom:
        assert not classroom.expect_snapshot(tmp_path / "snapshot")
    assert SCAN in disk.power_loss(len(disk)).files(Loss()).values()


def test_the_chunks_of_a_snapshot_in_transit_are_not_deleted(source: Course, tmp_path: Path) -> None:
    source.classroom.write_snapshot(tmp_path / "snapshot")
    with opened(written(empty_state(), tmp_path / "follower")) as follower:
        (key,) = follower.expect_snapshot(tmp_path / "snapshot")
        follower.files.write({key: SCAN})
        follower.delete_unneeded_chunks()
        follower.install(tmp_path / "snapshot")
        assert not lost_chunks(follower)


def test_a_chunk_that_is_uploaded_again_during_its_deletion_stays(
    source: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    erase_ann(source)
    checkpoint = source.classroom.checkpoint

    def upload_meanwhile() -> Index:
        source.upload("bob", SCAN)
        return checkpoint()

    monkeypatch.setattr(source.classroom, "checkpoint", upload_meanwhile)
    assert source.classroom.delete_unneeded_chunks()
    assert chunk_rows(source.classroom) == intact_chunks(source.classroom.files.path) == chunks_of(SCAN)


def test_an_erasure_leaves_another_student_their_upload_of_the_same_bytes(source: Course) -> None:
    file = source.upload("bob", SCAN)
    erase_ann(source)
    assert source.classroom.delete_unneeded_chunks()
    source.accepted("bob", submit={"assignment_id": "A1", "files": [file]})
    assert intact_chunks(source.classroom.files.path) == chunks_of(SCAN)
