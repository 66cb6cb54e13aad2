"""A student's draw on three real nodes."""

import time

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.quizzes.draws import COUNT, drawn
from tests.lms_cluster.cluster import Person, RunningCluster

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]


async def test_a_second_device_gets_the_same_quiz_from_a_new_leader(
    cluster: RunningCluster, grace: Person, ada: Person
) -> None:
    new, leader = drawn(limit_minutes=30), await cluster.leader()
    new.due.seconds = new.cutoff.seconds = int(time.time()) + 3600
    await grace.post(quiz=new)
    attempt = {"assignment_id": "A1", "attempt": 1}
    await ada.post(leader, quiz_start=attempt)
    before = (await ada.get(leader, kind=lms.KIND_QUIZ)).items[0].quiz
    place = next(at for at, each in enumerate(before.questions) if each.choices)
    await ada.post(leader, quiz_answer={**attempt, "question": place, "choices": [2]})
    await cluster.stop_node(leader)
    leader = await cluster.leader()
    phone = await cluster.login("ada", leader)
    await phone.post(leader, quiz_start=attempt)
    after = (await phone.get(leader, kind=lms.KIND_QUIZ)).items[0].quiz
    assert (len(after.questions), after.questions) == (COUNT, before.questions)
    assert [(each.question, each.choices) for each in after.answers] == [(place, [2])]
