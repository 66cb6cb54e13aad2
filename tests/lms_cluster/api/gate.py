"""The API of a classroom, and files with solutions for its gate."""

import secrets
from collections.abc import AsyncIterator
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Any

import grpc
import pytest
import pytest_asyncio

from lms_cluster.node import scheduler
from protos import lms_pb2 as lms
from protos.lms_pb2_grpc import LmsServiceStub
from protos.shared.tls import open_channel
from tests.solo.classroom import SoloClassroom, seated

SOLVED = b"Some text.\n\n" * 30 + b"## Answer key\n\n42"
MARKED = b"Why?\n\n::: solution\n42\n:::"
PUBLISHED = lms.PUBLICATION_STATE_PUBLISHED


@dataclass
class Api:
    classroom: SoloClassroom
    stub: Any
    times: list[datetime]

    def later(self, days: int) -> datetime:
        return self.times[-1] + timedelta(days)

    def _as(self, username: str) -> dict[str, Any]:
        return {"metadata": [("authorization", f"Bearer {self.classroom.open_session(username)}")]}

    async def upload(self, name: str, content: bytes, username: str = "grace") -> lms.File:
        client = self.classroom.client.as_user(self.classroom.open_session(username))
        return lms.File(name=name, sha256=(await client.upload(name, "", content)).sha256)

    async def post(self, username: str = "grace", seconds: float = 60, **fields: Any) -> lms.PostResponse:
        request = lms.PostRequest(**{"request_id": secrets.token_hex(8)} | fields)
        return await self.stub.Post(request, timeout=seconds, **self._as(username))

    async def refusal(self, **fields: Any) -> str:
        with pytest.raises(grpc.aio.AioRpcError) as refused:
            await self.post(**fields)
        return str(refused.value.details())

    async def read(self, kind: int, username: str = "grace") -> list[lms.Item]:
        return list((await self.stub.Get(lms.GetRequest(kind=kind), **self._as(username))).items)

    async def titles_for_students(self) -> list[str]:
        materials, tasks = [await self.read(kind, "ada") for kind in (lms.KIND_MATERIAL, lms.KIND_ASSIGNMENT)]
        return [each.material.title for each in materials] + [each.assignment.title for each in tasks]

    async def keep_private(self, file: lms.File) -> None:
        """It also ends an earlier yes."""
        decision = {"path": f"secret/{file.name}", "content": file.sha256, "publish": False}
        await self.post(sync_records={"decisions": [decision]})


@pytest_asyncio.fixture
async def api(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Api]:
    monkeypatch.setattr(scheduler, "POLL_SECONDS", 0.02)
    times = [datetime(2026, 11, 3, 12, tzinfo=UTC)]
    async with seated(lambda: times[-1]) as classroom, open_channel(classroom.address, None) as channel:
        yield Api(classroom, LmsServiceStub(channel), times)
