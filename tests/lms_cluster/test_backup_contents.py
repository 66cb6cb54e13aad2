"""What backups contain, and how damaged ones are repaired. No test changes the course, so all share one."""

import errno
import os
from collections.abc import AsyncIterator
from pathlib import Path

import pytest
import pytest_asyncio

from storage.backups import incremental
from storage.backups.packs import INDEX_FILE
from storage.files import LOG_FILE, STATE_FILE
from tests.lms_cluster.backup_site import SCAN, SLIDES, Site, new_site, rot, running_course
from tests.lms_cluster.cluster import Person, RunningCluster

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

RunningCourse = tuple[RunningCluster, dict[str, Person]]


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def shared_course(tmp_path_factory: pytest.TempPathFactory) -> AsyncIterator[RunningCourse]:
    async with running_course(tmp_path_factory.mktemp("course")) as course:
        yield course


@pytest.fixture
def site(shared_course: RunningCourse, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Site:
    return new_site(*shared_course, tmp_path, monkeypatch)


async def test_every_single_file_has_all_contents(site: Site) -> None:
    for backup in (await site.back_up(), Path((await site.save()).path), await site.stream()):
        assert await site.files_in(backup) == {SCAN, SLIDES}


async def test_missing_contents_are_restored_only_on_request(site: Site) -> None:
    database = await site.stream(database_only=True)
    with pytest.raises(SystemExit, match="contents of 2 of its files are missing"):
        await site.restore(database)
    assert not list(site.folder.glob("drill*/n1/*.db*"))
    data = await site.restore(database, "--accept-missing-files")
    assert (data / LOG_FILE).exists()
    with pytest.raises(SystemExit, match="files/ is damaged"):
        await site.lmsctl("inspect", data)
    await site.lmsctl("inspect", await site.restore(await site.back_up("--incremental")))


async def test_without_hard_links_each_backup_is_a_full_copy(site: Site) -> None:
    def refuse(*_: object) -> None:
        raise OSError(errno.EPERM, "not permitted")

    site.monkeypatch.setattr(Path, "hardlink_to", refuse)
    await site.back_up("--incremental")
    assert await site.files_in(await site.back_up("--incremental")) == {SCAN, SLIDES}


@pytest.mark.parametrize("found_by", ["its turn", "its age", "verify", "its size", "its absence"])
async def test_a_damaged_pack_is_repaired_in_all_backups(
    site: Site, found_by: str, capsys: pytest.CaptureFixture[str]
) -> None:
    await site.back_up("--incremental")
    (pack,) = (await site.back_up("--incremental")).glob("*.pack")
    rot(pack)
    site.monkeypatch.setattr(incremental, "REREAD_BYTES", int(found_by == "its turn"))
    match found_by:
        case "its age":
            site.monkeypatch.setattr(incremental, "REREAD_SECONDS", 0)
        case "verify":
            with pytest.raises(SystemExit, match="1 of its files"):
                await site.lmsctl("verify", site.backups[0])
        case "its size":
            os.truncate(pack, 10)
        case "its absence":
            pack.unlink()
    await site.back_up("--incremental")
    assert "repaired 1 of the shared files" in capsys.readouterr().err
    for backup in site.backups:
        assert await site.files_in(backup) == {SCAN, SLIDES}


@pytest.mark.parametrize("name", [INDEX_FILE, STATE_FILE])
async def test_other_damage_stays_in_its_backup(site: Site, name: str) -> None:
    rot((first := await site.back_up("--incremental")) / name)
    assert await site.files_in(await site.back_up("--incremental")) == {SCAN, SLIDES}
    with pytest.raises(SystemExit, match="cannot be restored"):
        await site.lmsctl("verify", first)
