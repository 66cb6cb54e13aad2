"""Staff hand in for a student."""

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.course import START_MS, Course, at

pytestmark = pytest.mark.slow

HOUR = 3_600_000
DUE, CUTOFF = START_MS + HOUR, START_MS + 5 * HOUR


@pytest.fixture(autouse=True)
def closed_assignment(course: Course) -> None:
    """Late work loses 10 % per hour. Ann and Bob are a team, and have used their only attempt."""
    late = lms.LatePolicy(percent=10, interval_seconds=3600)
    new = lms.NewAssignment(
        title="Elections", points=20, due=at(DUE), cutoff=at(CUTOFF), late=late, attempts_max=1
    )
    course.accepted("grace", create_assignment=new)
    course.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]})
    course.accepted("ann", submit={"assignment_id": "A1", "text": "The wrong file."})
    course.now_ms = CUTOFF + HOUR


def mailed(time_ms: int = DUE, **fields) -> dict:
    work = {"assignment_id": "A1", "student": "ann", "text": "By mail.", "received_at": at(time_ms)}
    return {"submit_for_student": work | fields}


@pytest.mark.parametrize(("time_ms", "percent"), [(DUE, 0), (DUE + 2 * HOUR, 20), (DUE + 99 * HOUR, 50)])
def test_it_counts_for_the_team_from_the_given_time_and_names_who_did_it(
    course: Course, time_ms: int, percent: int
) -> None:
    course.accepted("grace", **mailed(time_ms))
    for student, id_ in (("ann", "S3"), ("bob", "S4")):
        seen = course.one(student, lms.KIND_SUBMISSION, id_).submission
        assert (seen.attempt, seen.late_percent, seen.handed_in_by_name) == (2, percent, "Grace")
        assert lms.EVENT_KIND_SUBMITTED_BY_STAFF in [event.kind for event in course.events(student)]
    assert course.one("ann", lms.KIND_SUBMISSION, "S1").submission.handed_in_by_name == ""
    entry = course.get("root", lms.KIND_AUDIT).items[0].audit
    assert (entry.command, entry.username, entry.object) == ("submit_for_student", "grace", "S3")


def test_a_student_cannot_hand_in_for_another_and_work_cannot_be_empty(course: Course) -> None:
    assert course.refused("bob", **mailed()).reason == "WRONG_ROLE"
    assert course.refused("grace", **mailed(text="")).reason == "INVALID_FIELD"
