"""What students and runners meet while the bucket hangs."""

import asyncio
from functools import partial

import pytest

from lms_cluster.api import runner_service
from lms_cluster.config import BucketConfig, ClusterConfig
from lms_cluster.operator_client import OperatorClient, operator_client
from protos import lms_pb2 as lms
from raft.runtime.secret import ClusterSecret
from tests.bot.web.client import text_of
from tests.bot.web.handing_in import SCAN, closing_soon, is_in_time, sent
from tests.bot.web.room import Room, handed_in
from tests.bot.web.timely_notes import (
    HOUR,
    room,  # noqa: F401 -- a fixture
)
from tests.lms_cluster.bucket.course import Course
from tests.lms_cluster.cluster import refusal
from tests.s3_server import S3Server
from tests.solo import classroom
from tests.solo.runner import TESTS, PlayedRunner
from tests.waiting import eventually, eventually_in_thread

# ruff: noqa: F811
pytestmark = pytest.mark.slow


@pytest.fixture
def with_bucket(settings: BucketConfig, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(classroom, "ClusterConfig", partial(ClusterConfig, bucket=settings))


@pytest.mark.usefixtures("with_bucket")
async def test_a_hand_in_keeps_its_time_until_after_the_cut_off(room: Room, server: S3Server) -> None:
    operator = OperatorClient({"solo": room.classroom.address}, ClusterSecret(room.classroom.secret))
    await asyncio.to_thread(operator.move_files, lms.MoveFilesRequest(to_bucket=True, start=True))
    await closing_soon(room)
    ada = await room.open("ada")
    with server.hanging():
        await ada.say("/submit A1", files=await sent(ada, "scan.pdf", SCAN))
        reply = text_of(await ada.press("Hand in"))
        assert "files is not available" in reply
        assert "It keeps its time" in reply
        assert "Scan" in text_of(await ada.say("/assignments"))
        room.ahead_seconds += 3 * HOUR
    await eventually_in_thread(lambda: (view := operator.status("solo")) and not view.alarms)
    await ada.press("Try again")
    assert await is_in_time(room)
    assert await handed_in(room.classroom.client) == [("", [SCAN])]


async def test_the_tests_of_a_program_wait(
    course: Course, server: S3Server, monkeypatch: pytest.MonkeyPatch
) -> None:
    await course.move("bucket")
    grace, ada = course.people["grace"], course.people["ada"]
    tests = await grace.upload(TESTS, name="tests.zip")
    await grace.post(autograder={"assignment_id": "A1", "settings": {"tests": tests}})
    await ada.post(submission={"assignment_id": "A1", "text": "sorted"})
    token = await asyncio.to_thread(operator_client(course.config).add_runner, "lab")

    async def runner() -> PlayedRunner:
        return PlayedRunner(course.config.node(await eventually(course.leader)).address, token)

    monkeypatch.setattr(runner_service, "WAIT_SECONDS", 1.0)
    with server.hanging():
        await course.alerts("bucket_down")
        await asyncio.gather(*(refusal(ada.upload(b"new", node_id)) for node_id in course.nodes))
        with pytest.raises(AssertionError, match="no run is waiting"):
            await (await runner()).claim()
    await course.alerts("bucket_down", expected=False)
    lab = await runner()
    assert await lab.download(await lab.claim(), tests.sha256) == TESTS
