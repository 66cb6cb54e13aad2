"""What students see of a report, and when."""

import json

import pytest
from google.protobuf.json_format import ParseDict

from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.privacy.export import own_data
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.autograding.lab import DAY_MS, HOUR_MS, Lab, passing
from tests.lms_cluster.course import Course, at, token

pytestmark = pytest.mark.slow


def report(passed: int = 4) -> lms.TestReport:
    """test_0 is visible, test_1 after the due date, test_2 after the release, and test_3 hidden."""
    full = passing(passed, of=4, score=passed * 1_000_000, stdout="printed", duration_ms=passed)
    for test, visibility in zip(full.tests, lms.TestVisibility.values()[1:], strict=True):
        test.visibility = visibility
    return full


def seen(lab: Lab) -> str:
    """The numbers of the tests that Ann sees, which are the same in every way of reading."""
    course, run = lab.course, lab.run("ann", "S1")
    with course.classroom.reading():
        (exported,) = json.loads(own_data(principal_of(token("ann")), course.now_ms))["test_run"]
    (listed,) = course.get("ann", lms.KIND_TEST_RUN).items
    (event,) = lab.events("ann", lms.EVENT_KIND_TEST_RUN_FINISHED)
    assert ParseDict(exported, lms.TestRun()) == listed.test_run == event.test_run == run
    assert run.report == lms.TestReport(tests=run.report.tests)
    assert not run.HasField("earned")
    return "".join(test.name[-1] for test in run.report.tests)


def test_each_test_appears_when_its_visibility_allows_it(course: Course) -> None:
    lab = Lab(course)
    lab.change(cutoff=at(lab.due_ms + DAY_MS))
    lab.set_tests()
    extension = {"assignment_id": "A1", "student": "bob", "due": at(lab.due_ms + 2 * DAY_MS)}
    course.accepted("grace", grant_extension=extension)
    lab.finish(lab.hand_in("ann").submission_id, report())
    assert lab.run("grace", "S1").report == report()
    assert course.refusal("bob", lms.KIND_TEST_RUN, id="S1").reason == "NO_SUCH_ITEM"
    course.now_ms = lab.due_ms + 2 * DAY_MS
    assert seen(lab) == "0"
    course.now_ms += HOUR_MS
    assert seen(lab) == "01"
    course.release("A1")
    assert seen(lab) == "012"
    lab.rerun()
    assert (seen(lab), lab.run("ann", "S1").state) == ("012", lms.TEST_RUN_STATE_FINISHED)
    lab.finish("S1", report(passed=2))
    assert seen(lab) == "01"
    course.release("A1")
    assert seen(lab) == "012"


def test_without_a_cutoff_the_due_date_shows_no_test_before_the_release(course: Course) -> None:
    lab = Lab(course)
    lab.set_tests()
    lab.finish(lab.hand_in("ann").submission_id, report())
    course.now_ms = lab.due_ms + DAY_MS
    assert seen(lab) == "0"
    course.release("A1")
    assert seen(lab) == "012"


def test_a_student_reads_the_same_whatever_the_hidden_tests_give(course: Course) -> None:
    lab = Lab(course)
    lab.set_tests(tried=False)
    lab.finish(lab.hand_in("ann").submission_id, report(passed=1))

    def everything() -> list[object]:
        kinds = (
            lms.KIND_TEST_RUN,
            lms.KIND_SUBMISSION,
            lms.KIND_GRADE,
            lms.KIND_ASSIGNMENT,
            lms.KIND_PROGRESS,
        )
        items = [item for kind in kinds for item in course.get("ann", kind).items]
        items[0].test_run.ClearField("finished_at")
        return [items, len(course.events("ann"))]

    before = everything()
    lab.rerun()
    lab.finish("S1", report(passed=4))
    assert (everything(), lab.points()) == (before, {"S1": 1000})


def test_a_trial_shows_its_author_what_a_student_would_see(course: Course) -> None:
    lab = Lab(course)
    settings = {"tests": course.upload("grace", b"tests"), "visibility": lms.TEST_VISIBILITY_HIDDEN}
    id_, result = lab.trial(settings=settings, points=20), passing(3, of=4, output="For all.")
    result.tests[1].visibility = lms.TEST_VISIBILITY_VISIBLE
    lab.finish(id_, result)
    (item,) = lab.events("grace", lms.EVENT_KIND_TRIAL_FINISHED)
    assert (item.trial.report, item.trial.earned, item.trial.earned_max) == (result, 1500, 2000)
    assert item.trial.student_report == lms.TestReport(tests=[result.tests[1]])
    assert course.ids("alan", lms.KIND_TRIAL) == []
    for _ in range(10):
        lab.trial(settings=settings)
    assert course.ids("grace", lms.KIND_TRIAL) == [f"V{number}" for number in range(2, 12)]


@pytest.mark.parametrize(
    ("level", "named"),
    [("VISIBLE", []), ("AFTER_DUE_DATE", ["S3"]), ("AFTER_PUBLISHED", ["S2", "S3"]), ("HIDDEN", [])],
)
def test_drafts_are_named_whose_work_follows_shown_tests(course: Course, level: str, named: list) -> None:
    lab = Lab(course)
    lab.set_tests(visibility=f"TEST_VISIBILITY_{level}")
    lab.hand_in("ann", 5)
    course.release("A1")
    course.now_ms += HOUR_MS
    lab.hand_in("bob", 10)
    course.now_ms = lab.due_ms + DAY_MS
    course.accepted("grace", allow_attempt={"assignment_id": "A1", "student": "ann"})
    lab.hand_in("ann", 10)
    assert lab.autograder().after_shown_ids == named
    course.release("A1")
    assert not lab.autograder().after_shown_ids


@pytest.mark.parametrize("level", ["VISIBLE", "AFTER_DUE_DATE", "AFTER_PUBLISHED", "HIDDEN"])
def test_shown_tests_stay_known_after_an_extension(course: Course, level: str) -> None:
    lab = Lab(course)
    lab.change(cutoff=at(lab.due_ms + DAY_MS))
    lab.set_tests(visibility=f"TEST_VISIBILITY_{level}")
    lab.hand_in("ann", 5)
    course.now_ms = lab.due_ms + HOUR_MS
    assert not lab.autograder().may_have_shown_tests
    course.now_ms += DAY_MS
    extension = {"assignment_id": "A1", "student": "bob", "due": at(lab.due_ms + 3 * DAY_MS)}
    course.accepted("grace", grant_extension=extension)
    assert lab.autograder().may_have_shown_tests == (level == "AFTER_DUE_DATE")
    course.release("A1")
    assert lab.autograder().may_have_shown_tests == level.startswith("AFTER")
