"""Real nodes, each with its own clock, of which one is wrong."""

import asyncio
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from bot.client import Assignment, AssignmentRules, LmsClient, LmsError, Submission
from lms_cluster.config import CLUSTER_FILE
from lms_cluster.dev_cluster.process import Process
from lms_cluster.lmsctl import main
from protos.lms_pb2 import GetClusterStatusResponse
from tests.system.conftest import connect, status_of
from tests.system.forked import ForkedCluster, ForkedNode
from tests.waiting import eventually
from tests.world import sign_in

WEEK_AND_DAY = timedelta(days=8)
NO_ANSWER = GetClusterStatusResponse()


class ClusterWithClocks(ForkedCluster):
    def set_clock(self, node_id: str, ahead: timedelta) -> None:
        """By how much the node's clock is ahead of this machine's."""
        file = self._clock_file(node_id)
        new = file.with_suffix(".new")
        new.write_text(f"{ahead.total_seconds()}")
        new.replace(file)

    def _clock_file(self, node_id: str) -> Path:
        return self.folder / f"{node_id}.clock"

    def _node_process(self, node_id: str, *more: str) -> Process:
        clock = str(self._clock_file(node_id))
        arguments = (clock, "--config", str(self.folder / CLUSTER_FILE), "--node", node_id, *more)
        return ForkedNode(node_id, "tests.classday.node", arguments, self.folder / "run")


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[ClusterWithClocks]:
    cluster = ClusterWithClocks.with_people(tmp_path / "classroom")
    try:
        cluster.start(with_tutor=False)
        yield cluster
    finally:
        cluster.kill()


@pytest.mark.parametrize(
    ("ahead", "is_leader"), [(WEEK_AND_DAY, True), (-WEEK_AND_DAY, False)], ids=["leader", "follower"]
)
async def test_work_is_on_time_whichever_clock_is_wrong(
    cluster: ClusterWithClocks, client: LmsClient, ahead: timedelta, is_leader: bool
) -> None:
    leader = cluster.wait_for_leader()
    wrong = leader if is_leader else next(node_id for node_id in cluster.nodes if node_id != leader)
    grace, ada = await sign_in(client, "grace"), await sign_in(client, "ada")
    due = datetime.now(UTC) + timedelta(days=1)
    assignment = (await client.as_user(grace).add_assignment("the-assignment", "Essay", "", 10, due)).item.id
    opens = AssignmentRules(opens=datetime.now(UTC) + timedelta(hours=1))
    exam = (await client.as_user(grace).add_assignment("the-exam", "Exam", "Not yet", 10, due, opens)).item.id

    cluster.set_clock(wrong, ahead)
    through_wrong = connect(cluster, wrong)
    with pytest.raises(LmsError, match=f"clock of the course server {wrong} is wrong") as caught:
        await through_wrong.as_user(ada).submit("through-wrong", assignment, "Text", ())
    assert caught.value.reason == "CLOCK_WRONG"
    assert (await through_wrong.as_user(ada).get(Assignment, exam)).instructions == ""
    await through_wrong.close()
    through_all = connect(cluster)
    while (first := through_all._nodes.preferred) != wrong:
        through_all._nodes.avoid(first)
    submission = (await through_all.as_user(ada).submit("through-all", assignment, "Text", ())).item
    await through_all.close()
    assert not submission.late
    assert abs(submission.submitted_at - datetime.now(UTC)) < timedelta(minutes=1)

    view = status_of(cluster, wrong)
    assert "s ahead of" in view.alarms[0] if ahead > timedelta() else "s behind" in view.alarms[0]

    async def another_leads() -> bool:
        return cluster.leader() not in (None, wrong)

    await eventually(another_leads)


async def test_an_operator_resets_a_time_that_has_run_ahead(
    cluster: ClusterWithClocks,
    client: LmsClient,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    grace, ada = await sign_in(client, "grace"), await sign_in(client, "ada")
    due = datetime.now(UTC) + timedelta(days=1)
    assignment = (await client.as_user(grace).add_assignment("the-assignment", "Essay", "", 10, due)).item.id
    for ahead in (WEEK_AND_DAY, timedelta()):  # no majority notices that
        for node_id in cluster.nodes:
            cluster.set_clock(node_id, ahead)
        submission = (
            await client.as_user(ada).submit(f"work-{ahead.days}-days", assignment, "Text", ())
        ).item
        assert submission.late

    async def all_notice() -> bool:
        alarms = [
            alarm for node_id in cluster.nodes for alarm in (cluster.status(node_id) or NO_ANSWER).alarms
        ]
        return sum("lmsctl reset-time" in alarm for alarm in alarms) == len(cluster.nodes)

    await eventually(all_notice)
    monkeypatch.setattr("sys.argv", ["lmsctl", "--config", str(cluster.folder / CLUSTER_FILE), "reset-time"])
    await asyncio.to_thread(main)
    assert "time is that of the clocks again" in capsys.readouterr().out
    submission = (await client.as_user(ada).submit("work-afterwards", assignment, "Text", ())).item
    assert not submission.late
    assert not any(submission.late for submission in await client.as_user(ada).get_all(Submission))
    cluster.wait_equal_state()
