"""Which work is tested when, and what happens if that fails."""

from pathlib import Path
from typing import Any

import pytest

from lms_cluster.classroom.autograding.runners import runner_name
from lms_cluster.classroom.state_machine import apply_command
from protos import lms_pb2 as lms
from raft import Membership
from storage.recovery import restore_backup
from storage.state import blobs
from storage.state.classroom import Classroom
from tests.lms_cluster.classroom.autograding.lab import DAY_MS, HOUR_MS, PYTEST, Lab, passing
from tests.lms_cluster.classroom.privacy.conftest import erase
from tests.lms_cluster.course import Course, at, token

pytestmark = pytest.mark.slow

RUNNER_FAILED = lms.TestReport(failure=lms.RUN_FAILURE_RUNNER, failure_detail="No sandbox.")


def test_work_beyond_the_daily_limit_is_accepted_and_the_last_is_tested_later(course: Course) -> None:
    lab = Lab(course)
    lab.set_tests(runs_per_day=2)
    start_ms = course.now_ms
    assert [lab.hand_in("ann", 1).runs_left for _ in range(2)] == [1, 0]
    for _ in range(2):
        run = lab.hand_in("ann")
        assert (run.state, run.starts_at) == (lms.TEST_RUN_STATE_DEFERRED, at(start_ms + DAY_MS))
    assert (lab.waiting(), lab.run("ann", "S3").state) == ({}, lms.TEST_RUN_STATE_SKIPPED)
    assert lab.hand_in("bob", 1).runs_left == 1
    course.now_ms = start_ms + DAY_MS
    assert list(lab.waiting()) == ["S4"]


def test_a_team_shares_the_limit_and_waits_at_most_until_the_cut_off(course: Course) -> None:
    lab = Lab(course, best_attempt=True)
    lab.change(cutoff=at(lab.due_ms))
    lab.set_tests(runs_per_day=1)
    course.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]})
    course.now_ms = lab.due_ms - HOUR_MS
    lab.hand_in("ann", 1)
    assert [lab.hand_in(student).state for student in ("bob", "ann")] == [lms.TEST_RUN_STATE_DEFERRED] * 2
    course.now_ms = lab.due_ms + 300_000
    assert lab.waiting() == {}
    course.now_ms = lab.due_ms + HOUR_MS
    assert list(lab.waiting()) == ["S3", "S5"]


@pytest.mark.parametrize(
    "report",
    [lms.TestReport(stdout="Traceback"), passing(0, failure=lms.RUN_FAILURE_TESTS)],
    ids=["empty", "failed"],
)
def test_work_waits_for_new_tests_if_they_fail(course: Course, report: lms.TestReport) -> None:
    lab = Lab(course)
    lab.set_tests(runs_per_day=1)
    for student in ("ann", "ann", "bob"):
        lab.finish(lab.hand_in(student).submission_id, report)
    (alert,) = lab.events("alan", lms.EVENT_KIND_TESTS_BLOCKED)
    assert (alert.autograder.failed_ids, lab.points(), lab.waiting()) == (["S2", "S3"], {}, {})
    (told,) = lab.events("bob", lms.EVENT_KIND_TEST_RUN_FINISHED)
    assert (told.test_run.state, told.test_run.HasField("report")) == (lms.TEST_RUN_STATE_FAILED, False)
    lab.set_tests(b"mended")
    lab.finish("S3", passing(9))
    assert (lab.points(), len(lab.events("bob", lms.EVENT_KIND_TEST_RUN_FINISHED))) == ({"S3": 900}, 2)


def test_a_run_is_repeated_after_failures_of_runners_with_growing_pauses(course: Course) -> None:
    lab = Lab(course)
    lab.set_tests()
    lab.hand_in("ann")
    for _ in range(2):
        lab.finish("S1", RUNNER_FAILED)
    assert not lab.events("grace", lms.EVENT_KIND_TESTS_BLOCKED)
    for minutes in (1, 2, 4):
        lab.finish("S1", RUNNER_FAILED)
        course.now_ms += minutes * 60_000 - 1
        assert lab.waiting() == {}
        course.now_ms += 1
    assert len(lab.events("grace", lms.EVENT_KIND_TESTS_BLOCKED)) == 1
    assert (lab.run("grace", "S1").report, lab.points()) == (RUNNER_FAILED, {})
    lab.finish("S1", passing(9))
    assert (lab.points(), lab.autograder().failed) == ({"S1": 900}, 0)


@pytest.mark.parametrize("fields", [{"exceeded": lms.RUN_LIMIT_TIME}, {"tests": [{"name": "skipped"}]}])
def test_work_without_a_score_waits_for_a_person(course: Course, fields: dict[str, Any]) -> None:
    lab = Lab(course)
    lab.set_tests()
    lab.finish(lab.hand_in("ann").submission_id, lms.TestReport(**fields))
    (alert,) = lab.events("grace", lms.EVENT_KIND_TESTS_BLOCKED)
    assert (
        alert.autograder.stopped_ids
        == course.ids("grace", lms.KIND_SUBMISSION, filter={"pending": True})
        == ["S1"]
    )
    assert lab.run("ann", "S1").report == lms.TestReport(**fields)


def test_without_a_runner_work_waits_and_everybody_is_told_once(course: Course) -> None:
    lab = Lab(course)
    assert not lab.set_tests(environment="java").environment_exists
    lab.hand_in("ann")
    trial = lab.trial(assignment_id="A1")
    for environment in ("default", "java", "java"):
        assert lab.autograder().no_runner == (trial not in lab.waiting())
        course.accepted("", report_missing_runner={"environment": environment})
    assert len(lab.events("ann", lms.EVENT_KIND_TEST_RUN_DELAYED)) == 1
    assert len(lab.events("grace", lms.EVENT_KIND_TESTS_BLOCKED)) == 1
    assert course.one("grace", lms.KIND_TRIAL, trial).trial.state == lms.TEST_RUN_STATE_FAILED
    lab.finish("S1", passing(9))
    assert (lab.points(), lab.autograder().no_runner) == ({"S1": 900}, False)


def test_a_rerun_ends_when_an_erasure_deletes_its_last_run(course: Course) -> None:
    lab = Lab(course)
    lab.set_tests()
    lab.hand_in("ann", 5)
    lab.hand_in("bob", 5)
    lab.rerun()
    lab.finish("S1", passing(9))
    erase(course, "bob")
    (item,) = lab.events("grace", lms.EVENT_KIND_RERUN_FINISHED)
    assert [each.student for each in item.autograder.rerun.changes] == ["ann"]


def test_a_restored_backup_has_the_tests_the_results_and_the_queue(course: Course, tmp_path: Path) -> None:
    lab = Lab(course)
    lab.set_tests(runs_per_day=1)
    course.accepted("", change_runner={"name": "lab", "token_sha256": token("lab")})
    course.accepted("", record_environments={"token_sha256": token("lab"), "environments": [{"name": "c"}]})
    lab.hand_in("ann", 5)
    lab.rerun()
    lab.hand_in("bob")
    lab.trial(assignment_id="A1")

    def everything() -> list[object]:
        kinds = lms.KIND_AUTOGRADER, lms.KIND_TEST_RUN, lms.KIND_TRIAL, lms.KIND_TEST_ENVIRONMENT
        runs = [lab.for_runner(id_) for id_ in ("V2", "S1", "S2")]
        with course.classroom.reading():
            tests = b"".join(blobs.read_file(runs[0].settings.tests.sha256))
            runner = runner_name(token("lab"))
        return [*(course.get("grace", kind).items for kind in kinds), lab.waiting(), runs, tests, runner]

    before, backup, state = everything(), tmp_path / "backup", tmp_path / "restored.db"
    course.classroom.write_snapshot(backup)
    course.classroom.close()
    restore_backup(backup, tmp_path / "raft.db", state, Membership(voters=("n2",)))
    course.classroom = Classroom(state, apply_command)
    assert all(before) and everything() == before
    lab.finish("S1", passing(9))
    lab.finish("S2", passing(3))
    assert lab.points() == {"S1": 900, "S2": 300}
    assert len(lab.events("grace", lms.EVENT_KIND_RERUN_FINISHED)) == 1


@pytest.mark.parametrize(
    ("settings", "archive", "reason"),
    [
        ({}, {}, "NOT_A_TEST_ARCHIVE"),
        ({}, {"is_readable": True}, "NO_TESTS_FOUND"),
        ({"layout": lms.TEST_LAYOUT_GRADESCOPE}, PYTEST, "NO_RUN_AUTOGRADER"),
        (
            {"layout": 1, "command": "make"},
            {"is_readable": True, "has_run_autograder": True},
            "COMMAND_WITH_GRADESCOPE",
        ),
        ({"environment": "../bin"}, PYTEST, "NOT_A_SHORT_NAME"),
        ({"limits": {"seconds": 601}}, PYTEST, "OUT_OF_RANGE"),
        ({"visibility": 9}, PYTEST, "NOT_A_KNOWN_VALUE"),
        ({"criterion": "tests"}, PYTEST, "NO_SUCH_CRITERION"),
        ({"tests": {"sha256": "f" * 64, "name": "tests.zip"}}, PYTEST, "NOT_UPLOADED"),
    ],
)
def test_settings_that_cannot_work_are_refused(
    course: Course, settings: dict[str, Any], archive: dict[str, bool], reason: str
) -> None:
    request = {
        "assignment_id": course.assignment(),
        "settings": {"tests": course.upload("grace", b"x"), **settings},
    }
    refused = course.refused("grace", set_autograder={"request": request, "archive": archive})
    assert [each.reason for each in refused.violations] == [reason]
