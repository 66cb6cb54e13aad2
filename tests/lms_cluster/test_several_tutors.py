"""Several tutor servers: each has the index and a share of the questions, and any of them may fail."""

from collections.abc import AsyncIterator
from pathlib import Path

import pytest

from lms_cluster.dev_cluster.process import free_ports
from lms_cluster.lmsctl.cluster import status_table
from lms_cluster.tutor_client.client import TutorClient
from lms_cluster.tutor_client.servers import in_order
from protos.lms_pb2 import GetClusterStatusRequest, GetClusterStatusResponse, NewMaterial
from protos.problems import survey
from protos.tutor_pb2 import WRITER_STATE_READY
from tests.lms_cluster.asking import answered, ask
from tests.lms_cluster.cluster import RunningCluster
from tests.lms_cluster.tutor import SmallTutor
from tests.waiting import eventually

KEYS = [f"question {number}" for number in range(30)]


@pytest.fixture
async def client() -> AsyncIterator[TutorClient]:
    """Makes no calls."""
    client = TutorClient(*(f"127.0.0.1:{port}" for port in free_ports(3)))
    for server in client.servers:
        server.reachable = True
    yield client
    await client.close()


async def test_different_questions_are_spread_and_equal_ones_meet(client: TutorClient) -> None:
    chosen = {}
    for key in KEYS:
        chosen[key] = in_order(client.servers, key)[0]
        chosen[key].questions[key] += 1
    assert all(8 <= len(server.questions) <= 12 for server in client.servers)
    assert {key: in_order(client.servers, key)[0] for key in KEYS} == chosen


async def test_a_server_that_still_loads_is_only_a_substitute(client: TutorClient) -> None:
    ready, loading, down = client.servers
    ready.status.writer = down.status.writer = WRITER_STATE_READY
    down.reachable = False
    assert all(in_order(client.servers, key) == [ready, loading] for key in KEYS)


@pytest.mark.slow
async def test_each_gets_the_index_and_one_that_dies_loses_no_question(tmp_path: Path) -> None:
    tutors = [SmallTutor(f"127.0.0.1:{port}") for port in free_ports(2)]
    cluster = RunningCluster(tmp_path, " ".join(each.address for each in tutors))
    for each in tutors:
        each.load_embedder()
        each.may_answer.clear()
        await each.start()
    await cluster.start()
    try:
        people = await cluster.populate()
        file = await people["grace"].upload(b"# Quorums\nTwo majorities share a member.\n", name="q.md")
        await people["grace"].post(material=NewMaterial(title="Quorums", file=file))
        await eventually(lambda: all(each.index for each in tutors))
        query_id = await ask(people["ada"], "What do two majorities share?")
        await eventually(lambda: any(each.asked for each in tutors))
        other, dying = sorted(tutors, key=lambda each: each.asked)
        other.may_answer.set()
        await dying.stop()
        assert (await answered(people["ada"], query_id, "n2")).answers[0].citations
        assert other.asked == [query_id]

        async def status() -> GetClusterStatusResponse | None:
            leader = cluster.admin(await eventually(cluster.leader))
            view: GetClusterStatusResponse = await leader.GetClusterStatus(GetClusterStatusRequest())
            return None if all(each.reachable for each in view.tutors) else view

        view = await eventually(status)
    finally:
        await cluster.stop()
        for each in tutors:
            await each.stop()
    assert view is not None
    assert view.tutor_reachable
    assert [each.subject for each in view.problems if each.kind == "tutor_down"] == [f"tutor {dying.address}"]
    views = {view.node_id: view}
    shown = "\n".join(status_table({view.node_id: ""}, views, survey(views, {})))
    assert f"tutor {dying.address}: unreachable" in shown
    assert f"tutor {other.address}: model small; queue: 3 of 32" in shown
