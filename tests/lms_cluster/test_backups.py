"""Backups of a running cluster whose files, disks or calls change meanwhile."""

import asyncio
import hashlib
import os
import random
import shutil
import signal
import sys
from collections.abc import AsyncIterator, Sequence
from pathlib import Path

import pytest

from lms_cluster.node.contents import Contents
from lms_cluster.node.health import RESERVE_BYTES, RESUME_BYTES
from lms_cluster.operator_client import OperationRefused
from protos import lms_pb2 as lms
from storage.backups import incremental
from storage.backups.workspace import workspace
from tests.lms_cluster.backup_site import LATER, SCAN, SLIDES, Site, new_site, rot, running_course
from tests.lms_cluster.cluster import refusal
from tests.waiting import eventually_in_thread

pytestmark = pytest.mark.slow
both_kinds = pytest.mark.parametrize("kind", [(), ("--incremental",)], ids=["file", "incremental"])


@pytest.fixture
async def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Site]:
    async with running_course(tmp_path) as (cluster, people):
        yield new_site(cluster, people, tmp_path, monkeypatch)


async def test_backups_share_files_and_an_erased_one_leaves_with_the_next(site: Site) -> None:
    daily = ("--incremental", "--keep", "2")
    await site.back_up()
    first = await site.back_up(*daily)
    assert site.fetched[0] == hashlib.sha256(SCAN[: 256 << 10]).digest()  # the unused upload
    await site.publish(LATER)
    second = await site.back_up(*daily)
    assert (site.backups, len(site.fetched), site.copies_of(SLIDES)) == ([first, second], 3, 1)
    assert await site.files_in(first) == {SCAN, SLIDES}
    await site.erase_ada()
    await site.back_up("--incremental", "--node", "n1")
    assert not site.fetched
    assert await site.files_in(second) == {SCAN, SLIDES, LATER}
    assert await site.files_in(await site.back_up(*daily, "--node", "n1")) == {SLIDES, LATER}
    assert [site.copies_of(each) for each in (SCAN, SLIDES, LATER)] == [0, 1, 1]


@both_kinds
async def test_an_erasure_during_a_backup_is_part_of_it(site: Site, kind: tuple[str, ...]) -> None:
    copies = Contents.copies

    async def erase_first(contents: Contents, keys: Sequence[bytes]) -> object:
        if not kind or len(site.fetched) > 1:  # a pack has the start of the scan
            site.monkeypatch.setattr(Contents, "copies", copies)
            await site.erase_ada()
        return await copies(contents, keys)

    site.monkeypatch.setattr(incremental, "PACK_CHUNKS", 1)
    site.monkeypatch.setattr(Contents, "copies", erase_first)
    assert await site.files_in(await site.back_up("--node", "n1", *kind)) == {SLIDES}
    assert not site.copies_of(SCAN)


async def test_a_file_that_all_nodes_have_lost_costs_no_older_backup(site: Site) -> None:
    whole = await site.back_up()
    for node_id in site.cluster.nodes:
        await site.people["ada"].get(node_id, kind=lms.KIND_MATERIAL)
    for chunk in site.folder.glob(f"n?/files/*/{site.fetched[0].hex()}"):
        rot(chunk)
    assert (await refusal(site.save())).reason == "BACKUP_INCOMPLETE"
    with pytest.raises(SystemExit, match="no backup was saved"):
        await site.back_up("--keep", "1")
    with pytest.raises(SystemExit, match="saved without some files"):
        await site.back_up("--keep", "1", "--incremental")
    assert whole in site.backups and site.copies_of(SLIDES) == 1


@both_kinds
async def test_a_backup_leaves_the_reserve_of_a_node(site: Site, kind: tuple[str, ...]) -> None:
    first = await site.back_up(*kind)
    await site.publish(random.Random(9).randbytes(5 << 20))
    disk = shutil.disk_usage(site.folder)._replace(free=RESUME_BYTES + (4 << 20))
    site.monkeypatch.setattr(shutil, "disk_usage", lambda _: disk)
    with pytest.raises(SystemExit, match="no room for the backup"):
        await site.back_up("--keep", "1", *kind)
    assert (site.backups, site.fetched) == ([first], [])


async def test_a_node_without_room_for_its_files_can_be_backed_up_elsewhere(site: Site) -> None:
    await site.publish(large := random.Random(9).randbytes(12 << 20))
    await site.cluster.stop_node("n1")
    await site.cluster.start_node("n1", measure_disk=lambda _: RESERVE_BYTES + (10 << 20))
    with pytest.raises(OperationRefused, match="no room"):
        await site.stream()
    assert await site.files_in(await site.back_up("--node", "n1")) == {SCAN, SLIDES, large}


@both_kinds
async def test_a_killed_backup_leaves_nothing(site: Site, kind: tuple[str, ...]) -> None:
    began = site.stall_reads()
    command = (sys.executable, "-m", "lms_cluster.lmsctl", "backup", "daily", *kind)
    process = await asyncio.create_subprocess_exec(*command, cwd=site.folder, start_new_session=True)
    try:
        await asyncio.wait_for(began.wait(), 120)
        assert site.backups
    finally:
        os.killpg(process.pid, signal.SIGKILL)
        await process.wait()
    await eventually_in_thread(lambda: not site.backups)


async def test_a_backup_that_takes_too_long_leaves_nothing_on_the_node(site: Site) -> None:
    site.stall_reads()
    refused = await refusal(site.save(seconds=3))
    assert refused.code == "DEADLINE_EXCEEDED" or refused.reason == "BACKUP_TOO_SLOW"
    await eventually_in_thread(lambda: not list(site.folder.glob("n1/backup*")))


def test_the_remains_of_a_power_failure_are_deleted_but_no_running_backup(tmp_path: Path) -> None:
    with workspace(tmp_path) as running:
        shutil.copytree(running, f"{running}-before")
        (tmp_path / "classroom-20260101-000000.db.unfinished").touch()
        with workspace(tmp_path) as second:
            assert set(tmp_path.iterdir()) == {running, second}
    assert not list(tmp_path.iterdir())
