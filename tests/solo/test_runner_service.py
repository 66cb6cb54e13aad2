"""A runner's calls, from the tests' upload to the student's result."""

import asyncio
import hashlib
from collections.abc import AsyncIterator
from typing import Any
from uuid import uuid4

import grpc
import pytest

from lms_cluster.api.autograder_archives import archive_of
from lms_cluster.operator_client import OperationRefused, OperatorClient
from protos import lms_pb2 as lms
from protos import runner_pb2
from protos.lms_pb2_grpc import LmsServiceStub
from raft.runtime.secret import ClusterSecret
from tests.lms_cluster.cluster import SECONDS, refusal
from tests.solo.classroom import SoloClassroom
from tests.solo.runner import PASSED, TESTS, PlayedRunner, zipped

pytestmark = pytest.mark.slow


class Client:
    def __init__(self, channel: grpc.aio.Channel, token: str) -> None:
        self.stub: Any = LmsServiceStub(channel)
        self.options = {"timeout": SECONDS, "metadata": (("authorization", f"Bearer {token}"),)}

    async def post(self, **data: Any) -> lms.PostResponse:
        return await self.stub.Post(lms.PostRequest(request_id=uuid4().hex, **data), **self.options)

    async def get(self, kind: Any, id_: str = "") -> list[lms.Item]:
        return list((await self.stub.Get(lms.GetRequest(kind=kind, id=id_), **self.options)).items)

    async def upload(self, name: str, content: bytes) -> lms.File:
        header = lms.UploadHeader(name=name, size=len(content), sha256=hashlib.sha256(content).hexdigest())
        parts = [lms.UploadRequest(header=header), lms.UploadRequest(chunk=content)]
        return (await self.stub.Upload(iter(parts), **self.options)).file

    async def download(self, item_id: str, sha256: str) -> bytes:
        call = self.stub.Download(lms.DownloadRequest(item_id=item_id, sha256=sha256), **self.options)
        return b"".join([part.chunk async for part in call])

    async def hand_in(self, content: bytes) -> lms.PostResponse:
        return await self.post(
            submission={"assignment_id": "A1", "files": [await self.upload("sort.py", content)]}
        )


class Lab:
    """A classroom whose assignment A1 has tests."""

    classroom: SoloClassroom
    channel: grpc.aio.Channel
    grace: Client
    ann: Client
    bob: Client
    tests: lms.File
    runner: PlayedRunner


@pytest.fixture
async def lab() -> AsyncIterator[Lab]:
    lab = Lab()
    async with (
        SoloClassroom() as lab.classroom,
        grpc.aio.insecure_channel(lab.classroom.address) as lab.channel,
    ):
        roles = {"root": "administrator", "grace": "instructor", "ann": "student", "bob": "student"}
        for name, role in roles.items():
            lab.classroom.seat(name, name.title(), role, "password")
            login = lms.LoginRequest(username=name, password="password")
            setattr(lab, name, Client(lab.channel, (await LmsServiceStub(lab.channel).Login(login)).token))
        await lab.grace.post(assignment={"title": "Sort", "points": 10, "due": {"seconds": 4_000_000_000}})
        lab.tests = await lab.grace.upload("tests.zip", TESTS)
        await lab.grace.post(autograder={"assignment_id": "A1", "settings": {"tests": lab.tests}})
        lab.runner = await PlayedRunner.of(lab.classroom)
        yield lab


async def test_work_is_tested_and_only_the_result_enters_the_log(lab: Lab) -> None:
    claiming = asyncio.create_task(lab.runner.claim())
    receipt = await lab.ann.hand_in(b"sorted")
    assert receipt.test_run.state == lms.TEST_RUN_STATE_QUEUED
    run = await claiming
    entries = lab.classroom.kinds.total()
    assert (run.settings.layout, run.settings.limits.seconds, run.points) == (lms.TEST_LAYOUT_JUNIT, 60, 10)
    assert b"ann" not in run.SerializeToString().lower()
    assert await lab.runner.download(run, run.settings.tests.sha256) == TESTS
    assert await lab.runner.download(run, run.files[0].sha256) == b"sorted"
    await lab.runner.call("RenewClaim", runner_pb2.RenewClaimRequest(claim=run.claim))
    await lab.runner.report(run, PASSED)
    assert lab.classroom.kinds.total() == entries + 1
    assert (await lab.ann.get(lms.KIND_TEST_RUN, "S1"))[0].test_run.report == PASSED
    assert [item.grade.points for item in await lab.grace.get(lms.KIND_GRADE)] == [10]
    assert await lab.ann.get(lms.KIND_GRADE) == []
    (item,) = await lab.grace.get(lms.KIND_AUTOGRADER, "A1")
    assert item.autograder.has_setup_script and item.autograder.environment_exists
    assert [item.id for item in await lab.grace.get(lms.KIND_TEST_ENVIRONMENT)] == ["default"]
    assert await lab.grace.download("A1", lab.tests.sha256) == TESTS
    assert (await refusal(lab.ann.download("A1", lab.tests.sha256))).reason == "NO_SUCH_FILE"


async def test_a_runner_gets_nothing_but_the_files_of_its_own_claim(lab: Lab) -> None:
    await lab.ann.hand_in(b"of ann")
    of_bob = (await lab.bob.hand_in(b"of bob")).item.submission.files[0].sha256
    run, other = await lab.runner.claim(), await PlayedRunner.of(lab.classroom, name="other")
    assert (await refusal(lab.runner.download(run, of_bob))).reason == "NO_SUCH_FILE"
    assert (await refusal(other.download(run, run.files[0].sha256))).reason == "CLAIM_LOST"
    assert (await refusal(other.report(run, PASSED))).reason == "CLAIM_LOST"
    assert (
        await refusal(Client(lab.channel, other.token).get(lms.KIND_SUBMISSION))
    ).reason == "SESSION_ENDED"
    session = dict(lab.grace.options["metadata"])["authorization"].removeprefix("Bearer ")
    assert (await refusal(PlayedRunner(lab.classroom.address, session).claim())).reason == "UNKNOWN_RUNNER"
    too_large = lms.TestReport(tests=[{"output": "x" * 10_000}] * 14)
    assert (await refusal(lab.runner.report(run, too_large))).reason == "INVALID_FIELD"
    await lab.runner.report(run, PASSED)
    assert (await refusal(lab.runner.download(run, run.files[0].sha256))).reason == "CLAIM_LOST"


async def test_a_runner_that_knows_no_exercises_gets_no_run(lab: Lab) -> None:
    await lab.ann.hand_in(b"sorted")
    request = runner_pb2.ClaimRunRequest(environments=[{"name": "default"}])
    assert "this runner is too old" in str(await refusal(lab.runner.call("ClaimRun", request)))
    await lab.runner.claim()


async def test_only_an_operator_revokes_a_token_and_its_claims_end_at_once(lab: Lab) -> None:
    await lab.ann.hand_in(b"sorted")
    run, nodes = await lab.runner.claim(), {"solo": lab.classroom.address}
    with pytest.raises(OperationRefused, match="secret"):
        await asyncio.to_thread(OperatorClient(nodes, None).remove_runner, "played")
    operator = OperatorClient(nodes, ClusterSecret(lab.classroom.secret))
    listed = lms.RegisteredRunner(name="played", environments=["default"])
    assert await asyncio.to_thread(operator.runners) == [listed]
    await asyncio.to_thread(operator.remove_runner, "played")
    for call in (
        lab.runner.download(run, run.files[0].sha256),
        lab.runner.report(run, PASSED),
        lab.runner.claim(),
    ):
        assert (await refusal(call)).reason == "UNKNOWN_RUNNER"
    assert await lab.grace.get(lms.KIND_TEST_ENVIRONMENT) == []


async def test_a_preview_names_the_layout_and_students_cannot_have_an_archive_opened(lab: Lab) -> None:
    tests = await lab.grace.upload("gradescope.zip", zipped("lab/run_autograder"))
    new = {"assignment_id": "A1", "settings": {"tests": tests}}
    shown = (await lab.grace.post(autograder=new, preview=True)).item.autograder
    assert (shown.settings.layout, shown.has_setup_script) == (lms.TEST_LAYOUT_GRADESCOPE, False)
    assert (await lab.grace.get(lms.KIND_AUTOGRADER))[0].autograder.settings.tests == lab.tests
    assert (await refusal(lab.ann.post(autograder=new))).reason == "WRONG_ROLE"
    assert lab.classroom.kinds["set_autograder"] == 1


@pytest.mark.parametrize(
    ("content", "found"),
    [
        (b"no archive", set()),
        (zipped(), {"is_readable"}),
        (
            zipped("a/run_autograder", "a/setup.sh", "__MACOSX/a/._x"),
            {"is_readable", "has_run_autograder", "has_setup_script"},
        ),
        (zipped("a/run_autograder", "b/sort_test.py"), {"is_readable", "has_pytest_files"}),
        (zipped("run_autograder"), {"is_readable", "has_run_autograder"}),
    ],
    ids=range(5),
)
def test_the_content_of_an_archive_is_found_below_a_single_folder(content: bytes, found: set[str]) -> None:
    assert {field.name for field, _ in archive_of(content).ListFields()} == found
