"""An erasure reaches the backups, and leaves the course with one."""

import asyncio
from collections.abc import AsyncIterator
from pathlib import Path

import pytest

from lms_cluster.api.backups import Backups
from lms_cluster.backup_erasures import precedes
from lms_cluster.classroom.people.erased_users import LastErasure
from lms_cluster.errors import lms_error
from lms_cluster.node import purge
from lms_cluster.node.file_upkeep import FileUpkeep
from lms_cluster.operator_client import operator_client
from protos import lms_pb2 as lms
from tests.lms_cluster.backup_site import SLIDES, Site, new_site, running_course
from tests.markers import markers_below
from tests.waiting import eventually

pytestmark = pytest.mark.slow


@pytest.fixture
async def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Site]:
    for name in ("POLL_SECONDS", "SETTLE_SECONDS", "STRAGGLER_SECONDS", "COPY_RETRY_SECONDS"):
        monkeypatch.setattr(purge, name, 0.05)
    async with running_course(tmp_path) as (cluster, people):
        question = lms.NewQuery(text="zqxquestion " * 150, recipient=lms.RECIPIENT_INSTRUCTOR)
        await people["ada"].post(query=question)
        yield new_site(cluster, people, tmp_path, monkeypatch)


async def test_the_next_daily_backup_replaces_the_earlier_ones_even_before_the_purge(site: Site) -> None:
    async def no_room(_: FileUpkeep) -> bool:
        return False

    site.monkeypatch.setattr(FileUpkeep, "rewrite_database", no_room)
    daily = ("--incremental", "--keep", "14", "--node", "n1")
    await site.back_up("--node", "n1")
    await site.back_up(*daily)
    await site.erase_ada()
    await site.back_up("--incremental", "--node", "n1")
    assert len(site.backups) == 3 and markers_below(site.folder / "daily")
    newest = await site.back_up(*daily)
    assert len(site.backups) == 2 and markers_below(site.folder / "daily") == {}
    assert await site.files_in(newest) == {SLIDES}


async def test_without_room_the_last_copy_stays_until_there_is_a_remote_backup(site: Site) -> None:
    await site.save()
    newest, attempts = Path((await site.save()).path), []

    async def no_room(_: Backups) -> None:
        attempts.append(list(newest.parent.iterdir()))
        raise lms_error("NO_ROOM", node="n1")

    site.monkeypatch.setattr(Backups, "require_room", no_room)
    await site.erase_ada()
    await eventually(lambda: len(attempts) > 1)
    assert attempts[1] == [newest] and not (site.folder / "n1" / purge.PURGED_FILE).exists()
    await asyncio.to_thread(operator_client(site.cluster.config).confirm_backup)
    await eventually((site.folder / "n1" / purge.PURGED_FILE).exists)
    assert markers_below(site.folder / "n1") == {}


async def test_an_upgraded_node_replaces_the_copies_that_an_earlier_erasure_has_left(site: Site) -> None:
    copy = Path((await site.save()).path)
    content = await asyncio.to_thread(copy.read_bytes)
    await site.erase_ada()
    await eventually((site.folder / "n1" / purge.PURGED_FILE).exists)
    await site.cluster.stop_node("n1")
    await asyncio.to_thread(copy.write_bytes, content)
    await site.cluster.start_node("n1")
    await eventually(lambda: not copy.exists())
    (kept,) = copy.parent.iterdir()
    assert await site.files_in(kept) == {SLIDES}


def test_backups_are_compared_across_a_restore_and_a_reset_of_the_clock() -> None:
    first, undone = LastErasure(10, 1000), LastErasure(90, 2000)
    assert not precedes(undone, first) and not precedes(first, first)
    assert precedes(undone, LastErasure(20, 3000)) and precedes(undone, LastErasure(95, 1500))
