"""Plays a runner of a SoloClassroom: it runs no code, and reports what the test says."""

import asyncio
import io
import zipfile

import grpc

from lms_cluster.operator_client import OperatorClient
from protos import lms_pb2 as lms
from protos import runner_pb2
from protos.runner_pb2_grpc import RunnerServiceStub
from raft.runtime.secret import ClusterSecret
from tests.solo.classroom import SoloClassroom

PASSED = lms.TestReport(
    tests=[{"name": "test_sort", "status": "TEST_STATUS_PASSED", "score": 1, "max_score": 1}]
)
SECONDS = 60.0


class PlayedRunner:
    """Create it with `await PlayedRunner.of(classroom)`."""

    def __init__(self, address: str, token: str, environments: tuple[str, ...] = ("default",)) -> None:
        self.address = address
        self.token = token
        self._environments = [runner_pb2.Environment(name=name) for name in environments]

    @classmethod
    async def of(cls, classroom: SoloClassroom, *environments: str, name: str = "played") -> PlayedRunner:
        operator = OperatorClient({"solo": classroom.address}, ClusterSecret(classroom.secret))
        token = await asyncio.to_thread(operator.add_runner, name)
        return cls(classroom.address, token, environments or ("default",))

    async def claim(self) -> runner_pb2.Run:
        """Waits for the next run."""
        request = runner_pb2.ClaimRunRequest(environments=self._environments, knows_exercises=True)
        (response,) = await self.call("ClaimRun", request)
        assert response.HasField("run"), "no run is waiting"
        return response.run

    async def download(self, run: runner_pb2.Run, sha256: str) -> bytes:
        request = runner_pb2.DownloadRunFileRequest(claim=run.claim, sha256=sha256)
        return b"".join(part.chunk for part in await self.call("DownloadRunFile", request))

    async def report(self, run: runner_pb2.Run, report: lms.TestReport) -> None:
        await self.call("ReportRun", runner_pb2.ReportRunRequest(claim=run.claim, report=report))

    async def call(self, method: str, request: object) -> list:
        """Returns all responses."""
        metadata = (("authorization", f"Bearer {self.token}"),)
        async with grpc.aio.insecure_channel(self.address) as channel:
            call = getattr(RunnerServiceStub(channel), method)(request, timeout=SECONDS, metadata=metadata)
            return [part async for part in call] if method == "DownloadRunFile" else [await call]


def zipped(*paths: str) -> bytes:
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        for path in paths:
            archive.writestr(zipfile.ZipInfo(path), "pass")
    return packed.getvalue()


TESTS = zipped("test_sort.py", "setup.sh")
