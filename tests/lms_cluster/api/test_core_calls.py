"""A course works with the core of the API alone: Login, Logout, Post and Get on the nodes, and GetLLMAnswer
on the tutor. Only the file of a material needs another call, Upload."""

import hashlib
import time
from collections.abc import AsyncIterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from uuid import uuid4

import grpc
import pytest

from lms_cluster.dev_cluster.process import free_ports
from protos import lms_pb2 as lms
from protos.lms_pb2_grpc import LmsServiceStub
from tests.lms_cluster.cluster import SECONDS, RunningCluster
from tests.lms_cluster.tutor import SmallTutor
from tests.waiting import eventually

pytestmark = pytest.mark.slow

NOTES = "Two majorities always share a member."


@dataclass(frozen=True)
class Session:
    stub: Any
    bearer: tuple[tuple[str, str]]

    async def call(self, name: str, request: object) -> Any:
        return await getattr(self.stub, name)(request, metadata=self.bearer, timeout=SECONDS)

    async def post(self, **data: Any) -> str:
        return (await self.call("Post", lms.PostRequest(request_id=uuid4().hex, **data))).item.id

    async def get(self, kind: lms.Kind.ValueType, **more: Any) -> list[lms.Item]:
        return list((await self.call("Get", lms.GetRequest(kind=kind, **more))).items)

    async def answers(self, query_id: str) -> list[str]:
        (item,) = await self.get(lms.KIND_QUERY, id=query_id)
        return [each.text for each in item.query.answers]


async def login(channel: grpc.aio.Channel, username: str) -> Session:
    stub, request = LmsServiceStub(channel), lms.LoginRequest(username=username)
    request.password = f"password of {username}"
    response = await stub.Login(request, timeout=SECONDS)
    return Session(stub, (("authorization", f"Bearer {response.token}"),))


@pytest.fixture
async def tutor() -> AsyncIterator[SmallTutor]:
    tutor = SmallTutor(f"127.0.0.1:{free_ports(1)[0]}")
    await tutor.start()
    yield tutor
    await tutor.stop()


@pytest.fixture
async def cluster(tmp_path: Path, tutor: SmallTutor) -> AsyncIterator[RunningCluster]:
    cluster = RunningCluster(tmp_path, tutor.address)
    await cluster.start()
    await cluster.bootstrap()
    yield cluster
    await cluster.stop()


async def test_a_course_needs_only_the_core_calls(cluster: RunningCluster, tutor: SmallTutor) -> None:
    root = await login(cluster.channel("n1"), "root")
    for name, role in ("grace", lms.ROLE_INSTRUCTOR), ("ada", lms.ROLE_STUDENT), ("linus", lms.ROLE_STUDENT):
        user = lms.NewUser(
            username=name, display_name=name.title(), role=role, password=f"password of {name}"
        )
        await root.post(user=user)
    grace, ada = await login(cluster.channel("n2"), "grace"), await login(cluster.channel("n3"), "ada")
    linus = await login(cluster.channel("n1"), "linus")
    users = await grace.get(lms.KIND_USER)
    assert [each.id for each in users if each.user.role == lms.ROLE_STUDENT] == ["ada", "linus"]

    content = NOTES.encode()
    header = lms.UploadHeader(name="notes.txt", size=len(content), sha256=hashlib.sha256(content).hexdigest())
    parts = [lms.UploadRequest(header=header), lms.UploadRequest(chunk=content)]
    file = (await grace.call("Upload", iter(parts))).file
    await grace.post(material=lms.NewMaterial(title="Quorums", file=file))
    assert [each.material.title for each in await ada.get(lms.KIND_MATERIAL)] == ["Quorums"]

    essay = await grace.post(
        assignment={"title": "Essay", "points": 10, "due": {"seconds": int(time.time()) + 86_400}}
    )
    assert [each.assignment.title for each in await ada.get(lms.KIND_ASSIGNMENT)] == ["Essay"]
    work = await ada.post(submission=lms.NewSubmission(assignment_id=essay, text="They overlap."))
    assert [each.id for each in await grace.get(lms.KIND_SUBMISSION)] == [work]

    asked = await ada.post(
        query=lms.NewQuery(text="May I write in German?", recipient=lms.RECIPIENT_INSTRUCTOR)
    )
    assert [each.id for each in await grace.get(lms.KIND_QUERY, filter={"pending": True})] == [asked]
    await grace.post(answer=lms.NewAnswer(query_id=asked, text="Yes."))
    assert await ada.answers(asked) == ["Yes."]
    assert await linus.get(lms.KIND_QUERY) == []

    asked = await ada.post(
        query=lms.NewQuery(text="What do majorities share?", recipient=lms.RECIPIENT_TUTOR)
    )
    assert await eventually(lambda: ada.answers(asked)) == [NOTES]
    assert tutor.asked == [asked], "the node has called GetLLMAnswer"

    await ada.call("Logout", lms.LogoutRequest())
    with pytest.raises(grpc.aio.AioRpcError) as refused:
        await ada.get(lms.KIND_QUERY)
    assert refused.value.code() == grpc.StatusCode.UNAUTHENTICATED


async def test_a_removed_write_is_refused_with_its_field(cluster: RunningCluster) -> None:
    root = await login(cluster.channel("n1"), "root")
    follow_up = lms.PostRequest.FromString(b"\x82\x01\x04\x0a\x02Q1")  # field 16, with the id Q1
    follow_up.request_id = uuid4().hex
    with pytest.raises(grpc.aio.AioRpcError, match="field 16: is unknown in PostRequest"):
        await root.call("Post", follow_up)
