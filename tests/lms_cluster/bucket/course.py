"""A course on three nodes with a bucket, and what its students have handed in."""

import asyncio
import hashlib
import os
import shutil
from dataclasses import replace
from pathlib import Path

from lms_cluster import lmsctl
from lms_cluster.bucket.client import BucketClient
from lms_cluster.config import BucketConfig, write_config
from lms_cluster.lmsctl.move_files import move_files
from protos import lms_pb2 as lms
from storage.state.bucket_chunks import IN_USE, Use, current_use
from tests import programs
from tests.lms_cluster.cluster import CHUNK, RunningCluster
from tests.s3_server import as_table
from tests.waiting import eventually


def digests(*contents: bytes) -> list[str]:
    """Those of their chunks, sorted."""
    chunks = {each[at : at + CHUNK] for each in contents for at in range(0, len(each), CHUNK)}
    return sorted(hashlib.sha256(each).hexdigest() for each in chunks)


class Course(RunningCluster):
    def __init__(self, folder: Path, settings: BucketConfig | None) -> None:
        folder.mkdir()
        super().__init__(folder)
        self.folder, self.file = folder, folder / "cluster.toml"
        self.config = replace(self.config, bucket=settings)
        self.work: dict[str, bytes] = {}
        write_config(self.file, "Course", self.config.tutors, "cluster.secret", self.config.addresses)
        self.file.write_text(self.file.read_text() + (as_table(settings) if settings else ""))

    async def open(self) -> None:
        await self.start()
        self.people = await self.populate()
        await self.new_assignment()

    async def new_assignment(self) -> str:
        new = {"title": os.urandom(4).hex(), "points": 10, "due": {"seconds": 4_000_000_000}}
        return (await self.people["grace"].post(assignment=new)).item.id

    async def hand_in(self, student: str, content: bytes = b"") -> bytes:
        content, person = content or os.urandom(2 * CHUNK + 7), self.people[student]
        work = {"assignment_id": await self.new_assignment(), "files": [await person.upload(content)]}
        self.work[(await person.post(submission=work)).item.id] = content
        return content

    async def check_downloads(self) -> None:
        grace = await self.login("grace")
        for node_id in self.nodes:
            for item_id, content in self.work.items():
                assert digests((await grace.download(item_id, node_id))[1]) == digests(content)

    async def erase(self, student: str) -> None:
        for item in (await self.people[student].get(kind=lms.KIND_SUBMISSION)).items:
            del self.work[item.id]
        (shown,) = (await self.people["root"].get(kind=lms.KIND_ERASURE, filter={"person": student})).items
        await self.people["root"].post(erasure=shown.erasure.request)

    async def move(self, to: str, **options: bool) -> None:
        await asyncio.to_thread(move_files, self.config, to_bucket=to == "bucket", **options)

    async def lmsctl(self, *words: str, status: int = 0) -> str:
        ended = await asyncio.to_thread(programs.run, lmsctl.main, "--config", str(self.file), *words)
        assert ended.returncode == status, ended.stderr
        return ended.stdout + ended.stderr

    async def restore(self, backup: Path, node_id: str, status: int = 0) -> str:
        shutil.rmtree(self.folder / node_id)
        return await self.lmsctl("restore", str(backup), "--node", node_id, status=status)

    async def alerts(self, kind: str, *, expected: bool = True) -> None:
        """Waits until a node reports this problem, or until none does."""

        async def is_so() -> bool:
            views = [await self.admin(n).GetClusterStatus(lms.GetClusterStatusRequest()) for n in self.nodes]
            return any(each.kind == kind for view in views for each in view.problems) == expected

        await eventually(is_so)

    def use(self) -> Use:
        return next(iter(self.nodes.values()))._services.reader.read_now(current_use)

    def objects(self, bucket: BucketClient) -> list[str]:
        return sorted(name for name in bucket.page(self.use().prefix)[0] if "." in name)

    def marks(self, bucket: BucketClient) -> set[str]:
        return set(bucket.page(self.use().prefix + IN_USE)[0])

    def in_bucket(self, bucket: BucketClient) -> list[str]:
        return [Path(name).stem for name in self.objects(bucket)]

    def on_disks(self) -> list[str]:
        return sorted(path.name for path in self.folder.glob("n*/files/*/*"))
