"""Test runs in a cluster whose leader changes."""

import asyncio

import grpc
import pytest

from lms_cluster.operator_client import operator_client
from protos import lms_pb2 as lms
from tests.lms_cluster.cluster import Person, RunningCluster, refusal, transferred
from tests.solo.runner import PASSED, TESTS, PlayedRunner
from tests.waiting import eventually

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]


async def test_a_new_leader_repeats_an_interrupted_run_and_it_counts_once(
    cluster: RunningCluster, grace: Person, ada: Person
) -> None:
    operator = operator_client(cluster.config)
    token = await asyncio.to_thread(operator.add_runner, "lab")
    await grace.post(assignment={"title": "Sort", "points": 10, "due": {"seconds": 4_000_000_000}})
    tests = await grace.upload(TESTS, name="tests.zip")
    await grace.post(autograder={"assignment_id": "A1", "settings": {"tests": tests}})
    await ada.post(submission={"assignment_id": "A1", "text": "sorted"})

    async def take(*, reports: bool) -> tuple[PlayedRunner, object] | None:
        """None if an election has come between."""
        runner = PlayedRunner(cluster.config.node(await eventually(cluster.leader)).address, token)
        try:
            run = await runner.claim()
            if reports:
                await runner.report(run, PASSED)
        except grpc.RpcError:
            return None
        return runner, run

    first, interrupted = await eventually(lambda: take(reports=False))
    other = next(node.id for node in cluster.config.nodes if node.address != first.address)
    await transferred(lambda: asyncio.to_thread(operator.transfer_leadership, other))
    assert (await refusal(first.report(interrupted, lms.TestReport()))).reason in {"NOT_LEADER", "CLAIM_LOST"}

    async def grades() -> list[lms.Item]:
        if not (found := (await grace.get(kind=lms.KIND_GRADE)).items):
            await take(reports=True)
        return list(found)

    assert [(item.grade.points, item.grade.version) for item in await eventually(grades)] == [(10, 1)]
