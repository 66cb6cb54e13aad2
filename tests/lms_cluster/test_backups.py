"""Backups of a running cluster with files: made, verified and restored with the command line."""

from __future__ import annotations

import asyncio
import errno
import hashlib
import os
import random
import shutil
import signal
import sys
from collections.abc import AsyncIterator, Sequence
from contextlib import closing
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import mkdtemp

import pytest

from lms_cluster.classroom.state_machine import apply_command
from lms_cluster.config import write_config
from lms_cluster.lmsctl.backups import receive
from lms_cluster.node.contents import Contents
from lms_cluster.node.health import RESERVE_BYTES, RESUME_BYTES
from lms_cluster.operator_client import OperationRefused, OperatorClient, operator_client
from protos import lms_pb2 as lms
from storage.backups import incremental
from storage.backups.packs import INDEX_FILE
from storage.backups.workspace import workspace
from storage.files import LOG_FILE, STATE_FILE
from storage.state.blobs import read_file
from storage.state.classroom import Classroom
from storage.state.models.files import StoredFile
from tests.lms_cluster.cluster import Person, RunningCluster, refusal
from tests.lms_cluster.test_lmsctl import run
from tests.waiting import eventually_in_thread

pytestmark = pytest.mark.slow
both_kinds = pytest.mark.parametrize("kind", [(), ("--incremental",)], ids=["file", "incremental"])

SCAN, SLIDES, LATER = (random.Random(seed).randbytes(600_000) for seed in range(3))


@dataclass
class Site:
    cluster: RunningCluster
    people: dict[str, Person]
    folder: Path
    monkeypatch: pytest.MonkeyPatch
    fetched: list[bytes] = field(default_factory=list)

    @property
    def backups(self) -> list[Path]:
        return sorted((self.folder / "daily").iterdir())

    async def lmsctl(self, *words: str | Path) -> None:
        await run(self.monkeypatch, self.folder / "cluster.toml", *map(str, words))

    async def back_up(self, *options: str) -> Path:
        self.fetched.clear()
        await self.lmsctl("backup", self.folder / "daily", *options)
        return self.backups[-1]

    async def restore(self, backup: Path, *options: str) -> Path:
        """Restores a copy, away from all other backups. Returns the data folder."""
        drill = Path(mkdtemp(prefix="drill", dir=self.folder))
        (shutil.copytree if await asyncio.to_thread(backup.is_dir) else shutil.copy)(backup, drill / "copy")
        write_config(config := drill / "cluster.toml", "T", ["127.0.0.1:1"], "secret", {"n1": "127.0.0.1:2"})
        await run(self.monkeypatch, config, "restore", str(drill / "copy"), "--node", "n1", *options)
        return drill / "n1"

    async def files_in(self, backup: Path) -> set[bytes]:
        await self.lmsctl("verify", backup)
        state = await self.restore(backup) / STATE_FILE
        with closing(Classroom(state, apply_command)) as classroom, classroom.reading():
            return {b"".join(read_file(each.sha256)) for each in StoredFile.select()}

    def copies_of(self, content: bytes) -> int:
        files = self.folder.glob("daily/*/*")
        return len({each.stat().st_ino for each in files if content[:100] in each.read_bytes()})

    async def publish(self, content: bytes) -> None:
        file = await self.people["grace"].upload(content, name="data.bin")
        await self.people["grace"].post(material=lms.NewMaterial(title=file.sha256[:8], file=file))

    async def erase_ada(self) -> None:
        root = self.people["root"]
        (shown,) = (await root.get(kind=lms.KIND_ERASURE, filter=lms.Filter(person="ada"))).items
        await root.post(erasure=shown.erasure.request)

    async def save(self, seconds: float = 60) -> lms.SaveBackupResponse:
        metadata = self.people["root"].metadata
        return await self.cluster.admin("n1").SaveBackup(
            lms.SaveBackupRequest(), metadata=metadata, timeout=seconds
        )

    async def stream(self, *, database_only: bool = False) -> Path:
        parts = operator_client(self.cluster.config).backup("n1", 60, database_only=database_only)
        await asyncio.to_thread(receive, parts, self.folder / "streamed")
        return self.folder / "streamed"

    def stall_reads(self) -> asyncio.Event:
        """The event is set when a node has begun to read contents."""
        began = asyncio.Event()

        async def stall(*_: object) -> None:
            began.set()
            await asyncio.Event().wait()

        self.monkeypatch.setattr(Contents, "copies", stall)
        return began


@pytest.fixture
async def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Site]:
    """Ada has uploaded SCAN, and SLIDES are a material."""
    cluster, read_chunks = RunningCluster(tmp_path), OperatorClient.read_chunks
    config = cluster.config
    write_config(tmp_path / "cluster.toml", "T", config.tutors, "cluster.secret", config.addresses)
    (tmp_path / "daily").mkdir()

    def counted(client: OperatorClient, node_id: str, keys: Sequence[bytes]) -> object:
        site.fetched += keys
        return read_chunks(client, node_id, keys)

    monkeypatch.setattr(OperatorClient, "read_chunks", counted)
    await cluster.start()
    try:
        site = Site(cluster, await cluster.populate(), tmp_path, monkeypatch)
        await site.publish(SLIDES)
        await site.people["ada"].upload(SCAN)
        yield site
    finally:
        await cluster.stop()


def rot(path: Path) -> None:
    """Changes a byte as a bad disk does, which keeps the file's time."""
    before, data = path.stat(), bytearray(path.read_bytes())
    data[len(data) // 2] ^= 1
    path.write_bytes(data)
    os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))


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


async def test_backups_share_files_and_an_erased_one_leaves_with_the_last(site: Site) -> None:
    daily = ("--incremental", "--keep", "2")
    await site.back_up()
    first = await site.back_up(*daily)
    assert site.fetched[0] == hashlib.sha256(SCAN[: 256 << 10]).digest()  # the unused upload
    await site.publish(LATER)
    second = await site.back_up(*daily)
    assert (site.backups, len(site.fetched), site.copies_of(SLIDES)) == ([first, second], 3, 1)
    assert await site.files_in(first) == {SCAN, SLIDES}
    await site.erase_ada()
    await site.back_up(*daily)
    assert not site.fetched
    assert await site.files_in(second) == {SCAN, SLIDES, LATER}
    assert await site.files_in(await site.back_up(*daily)) == {SLIDES, LATER}
    assert [site.copies_of(each) for each in (SCAN, SLIDES, LATER)] == [0, 1, 1]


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
