"""A running course with files, and an operator who backs it up with the command line."""

import asyncio
import os
import random
import shutil
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager, closing
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import mkdtemp

import pytest

from lms_cluster.classroom.state_machine import apply_command
from lms_cluster.config import write_config
from lms_cluster.lmsctl.backups import receive
from lms_cluster.node.contents import Contents
from lms_cluster.operator_client import OperatorClient, operator_client
from protos import lms_pb2 as lms
from storage.files import STATE_FILE
from storage.state.blobs import read_file
from storage.state.classroom import Classroom
from storage.state.models.files import StoredFile
from tests.lms_cluster.cluster import Person, RunningCluster
from tests.lms_cluster.operating import run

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
        await publish(self.people["grace"], content)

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


@asynccontextmanager
async def running_course(folder: Path) -> AsyncIterator[tuple[RunningCluster, dict[str, Person]]]:
    """Ada has uploaded SCAN, and SLIDES are a material."""
    cluster = RunningCluster(folder)
    await cluster.start()
    try:
        people = await cluster.populate()
        await publish(people["grace"], SLIDES)
        await people["ada"].upload(SCAN)
        yield cluster, people
    finally:
        await cluster.stop()


async def publish(instructor: Person, content: bytes) -> None:
    file = await instructor.upload(content, name="data.bin")
    await instructor.post(material=lms.NewMaterial(title=file.sha256[:8], file=file))


def new_site(
    cluster: RunningCluster, people: dict[str, Person], folder: Path, monkeypatch: pytest.MonkeyPatch
) -> Site:
    """With an empty folder for backups."""
    site = Site(cluster, people, folder, monkeypatch)
    config, read_chunks = cluster.config, OperatorClient.read_chunks
    write_config(folder / "cluster.toml", "T", config.tutors, str(config.secret_file), config.addresses)
    (folder / "daily").mkdir()

    def counted(client: OperatorClient, node_id: str, keys: Sequence[bytes]) -> object:
        site.fetched += keys
        return read_chunks(client, node_id, keys)

    monkeypatch.setattr(OperatorClient, "read_chunks", counted)
    return site


def rot(path: Path) -> None:
    """Changes a byte as a bad disk does, which keeps the file's time."""
    before, data = path.stat(), bytearray(path.read_bytes())
    data[len(data) // 2] ^= 1
    path.write_bytes(data)
    os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))
