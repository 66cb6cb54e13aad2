"""A real runner and real nodes: a run that is interrupted is repeated, and has one result."""

import os
import signal
from collections.abc import Iterator
from contextlib import suppress
from datetime import UTC, datetime, timedelta

import pytest

from bot import client as values
from bot.client import LmsClient, NewAutograder
from lms_cluster.dev_cluster.cluster import LocalCluster
from tests.lms_cluster.course_files import zipped
from tests.sandboxes import own_sleep, processes_of, require_sandbox
from tests.waiting import eventually, wait_until
from tests.world import sign_in


@pytest.fixture(autouse=True)
def sandbox_works() -> None:
    require_sandbox()


@pytest.fixture
def runner(cluster: LocalCluster) -> Iterator[None]:
    cluster.start_runner()
    yield
    cluster.runner.process.kill()


@pytest.mark.parametrize("killed", ["leader", pytest.param("runner", marks=pytest.mark.long)])
async def test_an_interrupted_run_is_repeated(
    cluster: LocalCluster, client: LmsClient, runner: None, killed: str
) -> None:
    sleep = own_sleep(200)
    script = f"""{sleep}; echo "{{\\"score\\": $(<submission/a)}}" >results/results.json"""
    instructor, student = [client.as_user(await sign_in(client, each)) for each in ("grace", "ada")]
    due = datetime.now(UTC) + timedelta(days=1)
    assignment = (await instructor.add_assignment("assignment", "Sum", "Add.", 10, due)).item.id
    tests = await instructor.upload("tests.zip", "application/zip", zipped({"run_autograder": script}))
    settings = values.AutograderSettings(tests=tests, limits=values.RunLimits(seconds=300))
    await instructor.post("the-tests", NewAutograder(assignment_id=assignment, settings=settings))
    work = await student.upload("a", "text/plain", b"7")
    submission = (await student.submit("the-work", assignment, "", (work,))).item.id

    first = wait_until(lambda: processes_of(sleep))[0]
    cluster.process(cluster.wait_for_leader() if killed == "leader" else killed).kill()
    cluster.start_runner()
    wait_until(lambda: first not in processes_of(sleep))

    async def ended_run() -> values.TestRun | None:
        for pid in processes_of(sleep):
            with suppress(ProcessLookupError):
                os.kill(pid, signal.SIGTERM)  # the script of the repeated run goes on
        run = await instructor.test_run(submission)
        return None if run.state is values.TestRunState.QUEUED else run

    run = await eventually(ended_run, 120)
    assert (run.state, run.earned) == (values.TestRunState.FINISHED, 700)

    cluster.operator().remove_runner("local")
    assert cluster.runner.process.wait(60)
    assert "does not know this token" in cluster.runner.process.last_lines(1)
