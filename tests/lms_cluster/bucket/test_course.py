"""A course with its files in a real bucket: moves, outages, erasures, damage and restores."""

import asyncio
import os
import shutil
from dataclasses import replace
from pathlib import Path

import pytest

from lms_cluster.bucket import upkeep
from lms_cluster.bucket.access import Bucket
from lms_cluster.bucket.client import BucketClient
from lms_cluster.lmsctl import move_files
from lms_cluster.lmsctl.errors import CommandFailed
from lms_cluster.node.data_dir import recover_alone
from protos import lms_pb2 as lms
from tests.lms_cluster.api.uploads import header
from tests.lms_cluster.bucket.course import Course, digests
from tests.lms_cluster.cluster import CHUNK, NODES, refusal
from tests.markers import markers_below
from tests.s3_server import S3Server
from tests.waiting import eventually, eventually_in_thread

pytestmark = pytest.mark.slow
sweeping = pytest.mark.usefixtures("frequent_sweeps")


class Held:
    """Holds up the next call of a method of Bucket that concerns a chunk, after the server has answered."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch, method: str) -> None:
        self.reached, self.released = asyncio.Event(), asyncio.Event()
        original = getattr(Bucket, method)

        async def call(bucket: Bucket, names: object, *more: object) -> object:
            result = await original(bucket, names, *more)
            if "." in str(names) and not self.reached.is_set():
                self.reached.set()
                await self.released.wait()
            return result

        monkeypatch.setattr(Bucket, method, call)


async def test_a_course_moves_there_and_back_through_new_leaders_while_students_hand_in(
    course: Course, bucket: BucketClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(upkeep, "MOVED_BETWEEN_SWEEPS", 10)
    await course.hand_in("ada", os.urandom(12 * CHUNK))

    async def move(to: str, held: Held) -> list[str]:
        moving = asyncio.create_task(course.move(to))
        await eventually_in_thread(held.reached.is_set)
        await course.hand_in("linus")
        await course.check_downloads()
        await course.stop_node(leader := await eventually(course.leader))
        await course.start_node(leader)
        await moving
        return digests(*course.work.values())

    chunks = await move("bucket", Held(monkeypatch, "put"))
    await eventually_in_thread(lambda: not course.on_disks() and course.in_bucket(bucket) == chunks)
    printed = await course.lmsctl("move-files", "--to", "bucket")
    assert f"below {course.use().prefix}\nEach node frees its disk within five minutes." in printed
    await course.hand_in("ada", b"zqxsmall ")
    assert markers_below(course.folder) == {}
    await course.check_downloads()

    chunks = await move("nodes", Held(monkeypatch, "read"))
    await course.check_downloads()
    assert (course.on_disks(), bucket.page("homeroom/")[0]) == (sorted(3 * chunks), {})


async def test_no_move_begins_before_every_node_is_ready(course: Course) -> None:
    config = course.config
    await course.stop_node("n3")
    with pytest.raises(CommandFailed, match="n3 does not answer"):
        await course.move("bucket")
    for cause, settings in (
        ("restart it", None),
        ("AccessDenied", replace(config.bucket, access_key="reader")),
    ):
        course.config = replace(config, bucket=settings)
        await course.start_node("n3")
        course.config = config
        with pytest.raises(CommandFailed, match=f"n3 .*{cause}"):
            await course.move("bucket")
        await course.stop_node("n3")
    assert not course.use().prefix
    await course.start_node("n3", lambda _: 1 << 30)
    await course.move("bucket")
    await course.hand_in("ada")
    with pytest.raises(CommandFailed, match="n3 needs 1 MiB more"):
        await course.move("nodes")


async def test_while_the_bucket_hangs_only_files_fail(
    course: Course, server: S3Server, bucket: BucketClient
) -> None:
    await course.move("bucket")
    ada, grace = course.people["ada"], course.people["grace"]
    await course.hand_in("ada")
    await course.hand_in("linus")
    notes = await grace.upload(b"# Notes\n", name="notes.md")
    await grace.post(material={"title": "Notes", "file": notes})
    with server.hanging():
        calls = [ada.upload(b"new"), *(grace.download("S1", node_id) for node_id in NODES * 10)]
        failing = asyncio.gather(*map(refusal, calls))
        await ada.post(submission={"assignment_id": "A1", "text": "In words."})
        assert len((await ada.get(kind=lms.KIND_MATERIAL)).items) == 1
        assert {(each.code, each.reason) for each in await failing} == {("UNAVAILABLE", "BUCKET_DOWN")}
        check = course.lms("n1").CheckUpload(
            lms.CheckUploadRequest(header={"size": 1}), metadata=ada.metadata
        )
        assert (await refusal(check)).reason == "BUCKET_DOWN"
        await grace.send([header(b"# Notes\n", offset=notes.size)])
        assert "n1, n2, n3: cannot use the bucket (no answer)" in await course.lmsctl("check", status=2)
        await course.erase("linus")
    await course.alerts("bucket_down", expected=False)
    await course.hand_in("ada", b"new")
    await course.check_downloads()
    assert (await ada.download("M1"))[1] == b"# Notes\n"
    await eventually_in_thread(
        lambda: set(course.in_bucket(bucket)) == set(digests(b"# Notes\n", *course.work.values()))
    )


@pytest.mark.parametrize("uploader", ["linus", "ada"])
async def test_an_erasure_deletes_the_objects_in_spite_of_an_upload_of_the_same_bytes(
    course: Course, bucket: BucketClient, monkeypatch: pytest.MonkeyPatch, uploader: str
) -> None:
    await course.move("bucket")
    await course.hand_in("ada", b"the same")
    await course.hand_in("ada", shared := await course.hand_in("linus"))
    held = Held(monkeypatch, "put")
    upload = asyncio.create_task(course.hand_in(uploader, b"the same"))
    await eventually_in_thread(held.reached.is_set)
    await course.erase("ada")
    await eventually_in_thread(lambda: course.in_bucket(bucket) == digests(shared))
    held.released.set()
    if uploader == "ada":
        assert (await refusal(upload)).reason == "SESSION_ENDED"
    else:
        await upload
    await course.check_downloads()
    assert set(course.in_bucket(bucket)) == set(digests(*course.work.values()))


@pytest.mark.parametrize(("to", "method"), [("bucket", "put"), ("nodes", "read")])
async def test_a_move_does_not_bring_back_what_is_erased_on_its_way(
    course: Course, bucket: BucketClient, monkeypatch: pytest.MonkeyPatch, to: str, method: str
) -> None:
    await course.move("nodes" if to == "bucket" else "bucket")
    await course.hand_in("ada")
    held = Held(monkeypatch, method)
    moving = asyncio.create_task(course.move(to))
    await eventually_in_thread(held.reached.is_set)
    await course.erase("ada")
    held.released.set()
    await moving
    await eventually_in_thread(lambda: not course.on_disks() and not course.in_bucket(bucket))


@sweeping
async def test_a_lost_object_is_reported_and_never_served(
    course: Course, bucket: BucketClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    await course.move("bucket")
    await course.hand_in("ada", b"right")
    await eventually_in_thread(lambda: len(course.objects(bucket)) == 1)
    (name,) = course.objects(bucket)
    bucket.put(name, b"wrong")
    assert (await refusal(course.people["ada"].download("S1"))).reason == "FILE_DAMAGED"
    await course.alerts("objects_lost")
    bucket.put(name, b"right")
    await course.alerts("objects_lost", expected=False)

    bucket.delete(name)
    await course.alerts("objects_lost")
    monkeypatch.setattr(move_files, "STALLED_SECONDS", 0)
    with pytest.raises(CommandFailed, match="objects in the bucket are missing"):
        await course.move("nodes")
    bucket.put(name, b"right")
    await eventually_in_thread(lambda: not course.use().prefix)
    await course.check_downloads()


async def test_an_upload_mends_what_was_lost_before_or_after_the_move(
    course: Course, bucket: BucketClient
) -> None:
    await course.hand_in("ada", b"lost")
    await course.check_downloads()
    for path in course.folder.glob("n*/files/*/*"):
        path.unlink()
    moving = asyncio.create_task(course.move("bucket"))
    await eventually_in_thread(lambda: course.use().is_target)
    await course.hand_in("ada", b"lost")
    await course.check_downloads()
    await moving
    for name in course.objects(bucket):
        bucket.delete(name)
    known = course.people["ada"].send([header(b"lost", offset=4)])
    assert (await refusal(known)).reason == "FILE_INCOMPLETE"
    await course.hand_in("ada", b"lost")
    await course.check_downloads()


async def test_apply_reads_a_large_import_without_the_bucket(course: Course) -> None:
    await course.move("bucket")
    grace = course.people["grace"]
    await course.hand_in("ada")
    rows = lms.StagedImport(grades=[{"assignment_id": "A2", "student": "ada", "points": 7}])
    staged = await grace.upload(rows.SerializeToString())
    for node_id, dry_run in (("n2", True), ("n3", False)):
        await grace.post(node_id, grade_import={"staged_sha256": staged.sha256, "dry_run": dry_run})
    for node_id in NODES:
        assert [each.grade.points for each in (await grace.get(node_id, kind=lms.KIND_GRADE)).items] == [7]


@sweeping
async def test_two_courses_in_one_bucket_delete_only_their_own_objects(
    course: Course, bucket: BucketClient, tmp_path: Path
) -> None:
    other = Course(tmp_path / "other", course.config.bucket)
    try:
        await other.open()
        for each in (course, other):
            await each.move("bucket")
            await each.hand_in("ada", b"the same")
        bucket.put(orphan := course.use().name_of(bytes(32)), b"of an upload whose node was killed")
        await eventually_in_thread(lambda: bucket.get(orphan) is None)
        await other.move("nodes")
        await course.check_downloads()
    finally:
        await other.stop()


@pytest.mark.parametrize(
    ("options", "has_bucket"),
    [
        (("--incremental",), True),
        ((), False),
        pytest.param(("--incremental",), False, marks=pytest.mark.long),
        pytest.param((), True, marks=pytest.mark.long),
    ],
)
async def test_a_backup_has_the_objects_and_is_restored_beside_the_running_course(
    course: Course, bucket: BucketClient, tmp_path: Path, options: tuple[str, ...], has_bucket: bool
) -> None:
    await course.move("bucket")
    kept, erased = await course.hand_in("ada"), await course.hand_in("linus")
    await course.lmsctl("backup", str(tmp_path), *options)
    (backup,) = tmp_path.glob("classroom-*")  # noqa: ASYNC240
    await course.lmsctl("verify", str(backup))
    trial = Course(tmp_path / "trial", course.config.bucket if has_bucket else None)
    trial.work = dict(course.work)
    later = await course.hand_in("ada")
    for node_id in NODES:
        await trial.restore(backup, node_id)
    try:
        await trial.start()
        await course.erase("linus")
        await eventually_in_thread(lambda: course.in_bucket(bucket) == digests(kept, later))
        if has_bucket:
            await eventually_in_thread(
                lambda: trial.use().round > 2 and trial.marks(bucket)
            )  # in its second sweep
            assert (trial.on_disks(), trial.in_bucket(bucket)) == ([], digests(kept, erased))
            await trial.stop_node("n3")
            assert "has already run" in await trial.restore(backup, "n3", status=1)
            await trial.start_node("n3")
            await trial.alerts("unsynced", expected=False)
        await trial.check_downloads()
        await course.check_downloads()
    finally:
        await trial.stop()


async def test_a_recovered_copy_deletes_nothing_until_it_is_the_only_one(
    course: Course, bucket: BucketClient, tmp_path: Path
) -> None:
    await course.move("bucket")
    earlier = await course.hand_in("ada")
    copy = Course(tmp_path / "copy", course.config.bucket)
    copy.work, copy.config = dict(course.work), replace(copy.config, nodes=copy.config.nodes[:1])
    await course.stop()
    await course.lmsctl("inspect", str(course.folder / "n1"))
    shutil.rmtree(copy.folder / "n1")
    shutil.copytree(course.folder / "n1", copy.folder / "n1")
    recover_alone(copy.config, "n1")
    await copy.start_node("n1")
    try:
        use = copy.use()
        bucket.put(of_old_cluster := use.name_of(bytes(32), 1), b"handed in there")
        await copy.alerts("bucket_shared")
        await copy.check_downloads()
        assert "--only-copy" in await copy.lmsctl("move-files", "--to", "nodes", status=1)
        assert (copy.use().round, bucket.get(of_old_cluster)) == (use.round, b"handed in there")
        await copy.lmsctl("move-files", "--to", "bucket", "--only-copy")
        await eventually_in_thread(lambda: copy.in_bucket(bucket) == digests(earlier))
        await copy.alerts("bucket_shared", expected=False)
    finally:
        await copy.stop()


async def test_an_anonymous_copy_is_the_same_on_every_node_and_is_erased_from_the_bucket(
    course: Course, bucket: BucketClient
) -> None:
    await course.move("bucket")
    ada, content = course.people["ada"], await course.hand_in("ada", b"%PDF" + os.urandom(2 * CHUNK + 3))
    new = {"text": "Why?", "audience": lms.THREAD_AUDIENCE_CLASS, "files": [await ada.upload(content)]}
    for node_id in NODES:
        assert (await ada.post(node_id, request_id="one request", thread=new)).item.id == "Q1"
    _file, copy = await course.people["linus"].download("Q1")
    assert copy.removeprefix(content).isspace()
    assert set(course.in_bucket(bucket)) == set(digests(content, copy))
    await course.check_downloads()
    await course.erase("ada")
    await eventually_in_thread(lambda: not course.in_bucket(bucket))
