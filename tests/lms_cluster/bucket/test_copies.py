"""Copies of a course's data folders have its prefix, and must not delete its files."""

import os
import shutil
from dataclasses import replace

import pytest

from lms_cluster.api.writes import Writes
from lms_cluster.bucket import marks
from lms_cluster.bucket.client import BucketClient, BucketFailed
from lms_cluster.bucket.upkeep import BucketUpkeep
from lms_cluster.errors import lms_error
from lms_cluster.node import upload_cleaner
from lms_cluster.node.data_dir import recover_alone
from protos import lms_pb2 as lms
from tests.lms_cluster.bucket.course import Course, digests
from tests.lms_cluster.cluster import NODES, refusal
from tests.waiting import eventually_in_thread

pytestmark = pytest.mark.slow


@pytest.fixture
def sweeps(monkeypatch):
    """Those that are running."""
    running, sweep = set(), BucketUpkeep._sweep

    async def noted(upkeep):
        running.add(upkeep)
        try:
            await sweep(upkeep)
        finally:
            running.remove(upkeep)

    monkeypatch.setattr(BucketUpkeep, "_sweep", noted)
    return running


def refuse(*_):
    raise BucketFailed("error SlowDown")


def copy_folders(source, target):
    for node_id in NODES:
        shutil.rmtree(target / node_id, ignore_errors=True)
        shutil.copytree(source / node_id, target / node_id)


async def restart(course, source, target):
    await course.stop()
    copy_folders(source, target)
    course._channels.clear()
    await course.start()


async def test_an_earlier_copy_keeps_the_files_of_a_course_that_is_down(
    course, bucket, tmp_path, sweeps, monkeypatch
):
    await course.move("bucket")
    earlier = await course.hand_in("ada")
    await restart(course, course.folder, tmp_path / "earlier")
    later = await course.hand_in("linus")
    before = course.marks(bucket)
    await course.new_assignment()
    await eventually_in_thread(lambda: course.marks(bucket) - before)
    assert not course.use().is_shared
    with monkeypatch.context() as patch:
        patch.setattr("lms_cluster.bucket.upkeep.SWEEP_SECONDS", 0)
        patch.setattr(BucketUpkeep, "mark", BucketUpkeep.watch)  # so that a sweep comes first
        await restart(course, tmp_path / "earlier", course.folder)
        await course.alerts("bucket_shared")
    await eventually_in_thread(lambda: not sweeps)
    assert set(course.in_bucket(bucket)) >= set(digests(earlier, later))
    assert "--only-copy" in await course.lmsctl("move-files", "--to", "nodes", status=1)

    await course.lmsctl("move-files", "--to", "nodes", "--only-copy")
    await course.alerts("bucket_shared", expected=False)
    assert bucket.page("homeroom/")[0] == {}


@pytest.mark.parametrize("has_upload", [False, True])
async def test_a_copy_that_lacks_only_the_last_receipt_deletes_nothing(
    course, bucket, tmp_path, sweeps, monkeypatch, has_upload
):
    await course.move("bucket")
    assignment, content = await course.new_assignment(), os.urandom(600_000)
    file = await course.people["ada"].upload(content) if has_upload else None
    with monkeypatch.context() as patch:  # the course stops before its leader stores another mark
        patch.setattr(BucketUpkeep, "mark", BucketUpkeep.watch)
        patch.setattr(BucketUpkeep, "lead", BucketUpkeep.watch)
        await restart(course, course.folder, tmp_path / "earlier")
        ada = course.people["ada"]
        await ada.post(submission={"assignment_id": assignment, "files": [file or await ada.upload(content)]})
    await restart(course, tmp_path / "earlier", course.folder)
    await course.alerts("bucket_shared")
    await eventually_in_thread(lambda: not sweeps)
    assert set(course.in_bucket(bucket)) >= set(digests(content))


async def test_the_bucket_may_fail_between_an_upload_and_its_hand_in(
    course, bucket, tmp_path, sweeps, monkeypatch
):
    await course.move("bucket")
    assignment, content = await course.new_assignment(), os.urandom(600_000)
    with monkeypatch.context() as patch:  # the course stops before the bucket is back
        patch.setattr(BucketUpkeep, "mark", BucketUpkeep.watch)
        patch.setattr(BucketUpkeep, "lead", BucketUpkeep.watch)
        await restart(course, course.folder, tmp_path / "earlier")
        ada = course.people["ada"]
        file = await ada.upload(content)
        patch.setattr(BucketClient, "put", refuse)
        await ada.post(submission={"assignment_id": assignment, "files": [file]})
        await course.stop()
    await restart(course, tmp_path / "earlier", course.folder)
    await eventually_in_thread(
        lambda: (course.use().is_shared and not sweeps) or not course.in_bucket(bucket)
    )
    assert set(course.in_bucket(bucket)) == set(digests(content))


@pytest.mark.usefixtures("frequent_sweeps")
@pytest.mark.parametrize("has_memory", [False, True])
async def test_a_copy_keeps_the_uploads_and_drafts_that_were_handed_in_during_an_outage(
    course, bucket, tmp_path, monkeypatch, has_memory
):
    """A clone with its memory just goes on, and hears nothing of its original."""

    async def swept():
        ended = course.use().round + 2
        await eventually_in_thread(lambda: course.use().round >= ended)
        return set(course.in_bucket(bucket))

    async def interrupted(_):
        raise lms_error("FILE_INCOMPLETE")

    async def change_draft(**change):
        request = lms.ChangeDraftRequest(change={"key": "draft", **change})
        await course.lms("n1").ChangeDraft(request, metadata=ada.metadata)

    await course.move("bucket")
    monkeypatch.setattr(upload_cleaner, "POLL_SECONDS", 0.5)
    await restart(course, course.folder, tmp_path / "earlier")
    ada, contents = course.people["ada"], (b"unused", b"in a draft", os.urandom(600_000))
    files = [await ada.upload(each, name=each.decode()) for each in contents[:2]]
    await change_draft(entries=[{"key": "a", "file": files[1]}])
    with monkeypatch.context() as patch:  # the copy lacks only the last step of this upload
        patch.setattr(marks.Marks, "add", interrupted)
        await refusal(ada.upload(contents[2]))
    if not has_memory:
        with monkeypatch.context() as patch:
            patch.setattr(BucketClient, "put", refuse)
            await restart(course, course.folder, tmp_path / "earlier")
            await ada.post(submission={"assignment_id": "A1", "files": files})
            await course.stop()
        await restart(course, tmp_path / "earlier", course.folder)

    await change_draft(removed=["a"])
    await course.people["grace"].upload(b"abandoned")
    monkeypatch.setattr(upload_cleaner, "KEPT_SECONDS", 0)
    await eventually_in_thread(lambda: digests(b"abandoned")[0] not in course.in_bucket(bucket))
    await course.erase("linus")
    assert await swept() == set(digests(*contents))
    await course.erase("ada")
    await eventually_in_thread(lambda: not course.in_bucket(bucket))


async def test_the_first_use_of_an_upload_by_staff_needs_its_mark(course, monkeypatch):
    """Any erasure in a copy that lacks this write would delete the file."""
    await course.move("bucket")
    grace, post = course.people["grace"], Writes._post
    file = await grace.upload(b"# Notes\n", name="notes.md")
    notes = {"request_id": "the-first-notes", "material": {"title": "Notes", "file": file}}
    scans = {"papers": [{"sha256": file.sha256}]}
    with monkeypatch.context() as patch:
        patch.setattr(BucketClient, "put", refuse)
        for request in (notes, {"papers": scans}, {"paper_change": scans}):
            assert (await refusal(grace.post(**request))).reason == "BUCKET_DOWN"
        assert not (await grace.get(kind=lms.KIND_MATERIAL)).items
    await course.alerts("bucket_down", expected=False)

    with monkeypatch.context() as patch:  # the outage begins during the write
        patch.setattr(
            Writes, "_post", lambda *args: patch.setattr(BucketClient, "put", refuse) or post(*args)
        )
        for _ in range(2):
            assert (await refusal(grace.post(**notes))).reason == "BUCKET_DOWN"
        await grace.post(material={"title": "The same file", "file": file})
    await course.alerts("bucket_down", expected=False)
    assert (await grace.post(**notes)).item.id == "M1"


async def test_a_copy_that_believes_it_is_alone_keeps_the_files_of_an_idle_course(
    course, bucket, tmp_path, sweeps, monkeypatch
):
    await course.move("bucket")
    await course.hand_in("ada")
    copy = Course(tmp_path / "copy", course.config.bucket)
    copy.work, copy.config = dict(course.work), replace(copy.config, nodes=copy.config.nodes[:1])
    await restart(course, course.folder, copy.folder)
    await course.hand_in("linus")
    monkeypatch.setattr(marks, "ANSWER_SECONDS", 600)
    recover_alone(copy.config, "n1")  # gives it another address
    await copy.start_node("n1")
    try:
        await course.alerts("bucket_shared")
        await copy.admin("n1").MoveFiles(lms.MoveFilesRequest(start=True), metadata=copy.secret)
        await eventually_in_thread(lambda: copy.use().is_shared and not sweeps)
        await course.hand_in("linus")
        await course.check_downloads()
        await copy.check_downloads()
    finally:
        await copy.stop()
