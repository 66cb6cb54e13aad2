"""An instructor can allow one student another attempt, also after the cut-off."""

from typing import Any

import pytest

from protos.lms_pb2 import (
    EVENT_KIND_ATTEMPT_ALLOWED,
    KIND_ASSIGNMENT,
    KIND_AUDIT,
    KIND_SUBMISSION,
    Assignment,
    ExtraAttempts,
    NewAssignment,
    NewExtraAttempt,
    NewSubmission,
    NewTeam,
    NewTeams,
)
from tests.lms_cluster.classroom.quizzes.quizzing import answer, finish, publish
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow

DAY = 24 * 3_600_000


@pytest.fixture
def a1(course: Course) -> str:
    """Due in a day, closes a day later, and can be handed in once. Ann has."""
    due = course.now_ms + DAY
    new = NewAssignment(title="Elections", points=20, due=at(due), cutoff=at(due + DAY), attempts_max=1)
    assignment = course.accepted("grace", create_assignment=new).item.id
    course.submission("ann", assignment)
    return assignment


def allow(course: Course, assignment: str, student: str = "ann", **data: Any) -> Assignment:
    new = NewExtraAttempt(assignment_id=assignment, student=student, **data)
    return course.accepted("grace", allow_attempt=new).item.assignment


def refusal(course: Course, student: str, assignment: str) -> str:
    new = NewSubmission(assignment_id=assignment, text="Because.")
    return course.refused(student, submit=new).reason


def seen(course: Course, username: str, assignment: str) -> Assignment:
    return course.one(username, KIND_ASSIGNMENT, assignment).assignment


def test_a_student_who_has_used_all_attempts_gets_one_more(course: Course, a1: str) -> None:
    assert refusal(course, "ann", a1) == "ATTEMPTS_USED"
    changed = allow(course, a1)
    ann = ExtraAttempts(student="ann", student_name="Ann", attempts_max=2)
    assert list(changed.extra_attempts) == list(seen(course, "grace", a1).extra_attempts) == [ann]
    assert [seen(course, each, a1).attempts_max for each in ("ann", "bob", "grace")] == [2, 1, 1]
    assert not seen(course, "ann", a1).extra_attempts
    assert course.submission("ann", a1) == "S2"
    assert refusal(course, "ann", a1) == "ATTEMPTS_USED"
    allow(course, a1)
    assert course.submission("ann", a1) == "S3"


def test_only_this_student_is_notified(course: Course, a1: str) -> None:
    allow(course, a1)
    event = course.events("ann")[-1]
    assert (event.kind, event.item.id) == (EVENT_KIND_ATTEMPT_ALLOWED, a1)
    assert (event.item.assignment.attempts_max, event.item.assignment.submissions) == (2, 1)
    assert EVENT_KIND_ATTEMPT_ALLOWED not in [event.kind for event in course.events("bob")]


def test_after_the_cut_off_a_new_date_is_needed(course: Course, a1: str) -> None:
    course.now_ms += 3 * DAY
    refused = course.refused("grace", allow_attempt=NewExtraAttempt(assignment_id=a1, student="ann"))
    assert "due: must be a later date, because A1 closed on 2027-01-17 08:00 UTC" in refused.message
    assert refusal(course, "ann", a1) == "CLOSED"
    allow(course, a1, due=at(course.now_ms + DAY))
    assert seen(course, "ann", a1).extended_due == at(course.now_ms + DAY)
    assert course.submission("ann", a1) == "S2"
    # Bob has missed the cut-off, and has his attempt left.
    allow(course, a1, student="bob", due=at(course.now_ms + DAY))
    assert seen(course, "bob", a1).attempts_max == 1
    assert course.submission("bob", a1) == "S3"


def test_a_student_with_attempts_left_needs_no_other(course: Course, a1: str) -> None:
    refused = course.refused("grace", allow_attempt=NewExtraAttempt(assignment_id=a1, student="bob"))
    assert refused.message == "Bob can still hand in A1. For more time, use /extend."


def test_the_audit_log_names_the_assignment_and_no_student(course: Course, a1: str) -> None:
    allow(course, a1)
    record = course.get("root", KIND_AUDIT).items[0].audit
    assert (record.deed, record.object, record.detail) == ("allow another attempt", a1, "")


def test_a_team_gets_another_attempt_together(course: Course) -> None:
    due = at(course.now_ms + DAY)
    new = NewAssignment(title="Elections", points=20, due=due, attempts_max=1)
    assignment = course.accepted("grace", create_assignment=new).item.id
    team = NewTeams(assignment_id=assignment, teams=[NewTeam(members=["ann", "bob"])])
    course.accepted("grace", set_teams=team)
    course.submission("ann", assignment)
    allow(course, assignment, student="bob")
    assert [course.events(each)[-1].kind for each in ("ann", "bob")] == [EVENT_KIND_ATTEMPT_ALLOWED] * 2
    course.submission("ann", assignment)
    assert [course.one("grace", KIND_SUBMISSION, id_).submission.attempt for id_ in ("S3", "S4")] == [2, 2]


def test_a_quiz_can_be_taken_again(course: Course) -> None:
    quiz = publish(course)
    finish(course)
    assert course.refused("ann", answer_quiz=answer(0, 0, attempt=2)).reason == "ATTEMPTS_USED"
    allow(course, quiz)
    finish(course, attempt=2)
    assert course.one("ann", KIND_SUBMISSION, "S2").submission.attempt == 2
