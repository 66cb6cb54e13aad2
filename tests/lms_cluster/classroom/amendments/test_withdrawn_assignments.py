"""Assignments that are withdrawn after they were published."""

import pytest

from lms_cluster.classroom.course.reminders import assignments_to_announce, due_reminders
from lms_cluster.classroom.questions.logistics_answers import answer_logistics
from protos.lms_pb2 import (
    EVENT_KIND_ASSIGNMENT_WITHDRAWN,
    KIND_ASSIGNMENT,
    KIND_GRADE,
    KIND_PROGRESS,
    KIND_SUBMISSION,
    NewAssignment,
    NewAssignmentWithdrawal,
    NewSubmission,
)
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow

DAY = 24 * 3_600_000


def withdraw(course: Course) -> None:
    course.accepted("grace", withdraw_assignment=NewAssignmentWithdrawal(assignment_id="A1"))


def test_students_no_longer_see_it_in_lists_and_are_notified(course: Course) -> None:
    course.assignment()
    course.assignment()
    withdraw(course)
    assert course.ids("ann", KIND_ASSIGNMENT) == ["A2"]
    assert course.ids("grace", KIND_ASSIGNMENT) == ["A1", "A2"]
    event = course.notifications("ann")[-1]
    assert (event.kind, event.item.id) == (EVENT_KIND_ASSIGNMENT_WITHDRAWN, "A1")
    assert event.item.assignment.withdrawn


def test_nobody_can_hand_in_any_more(course: Course) -> None:
    course.assignment()
    withdraw(course)
    refused = course.refused("ann", submit=NewSubmission(assignment_id="A1", text="Because."))
    assert refused.reason == "WITHDRAWN"
    again = NewAssignmentWithdrawal(assignment_id="A1")
    assert course.refused("grace", withdraw_assignment=again).reason == "WITHDRAWN"


def test_work_and_grades_stay_readable_but_count_in_no_total(course: Course) -> None:
    for student in ("ann", "bob"):
        assignment = course.assignment()
        course.grade(course.submission(student, assignment))
        course.submission("ann", assignment, "Again.")
        course.release(assignment)
    progress = course.one("ann", KIND_PROGRESS, "ann").progress
    assert (progress.assignments, progress.assignments_submitted, progress.points_max) == (2, 2, 20)
    withdraw(course)
    progress = course.one("ann", KIND_PROGRESS, "ann").progress
    assert (progress.assignments, progress.assignments_submitted, progress.points_max) == (1, 1, 0)
    for reader in ("ann", "grace"):
        assert course.one(reader, KIND_SUBMISSION, "S1").submission.text == "Because."
        grade = course.one(reader, KIND_GRADE, "S1").grade
        assert (grade.points, grade.withdrawn) == (15, True)


def test_its_submissions_no_longer_wait_for_a_grade(course: Course) -> None:
    course.submission("ann", course.assignment())
    assert course.ids("grace", KIND_SUBMISSION, filter={"pending": True}) == ["S1"]
    withdraw(course)
    assert course.ids("grace", KIND_SUBMISSION, filter={"pending": True}) == []


def test_nobody_is_reminded_of_it(course: Course) -> None:
    due_ms = course.now_ms + 9 * DAY
    opening = NewAssignment(title="Later", points=10, due=at(due_ms), opens=at(course.now_ms + DAY))
    course.accepted("grace", create_assignment=opening)
    withdraw(course)
    assert not course.notifications("ann")
    with course.classroom.reading():
        assert assignments_to_announce(due_ms - 2 * DAY) == []
    course.assignment(due_ms=due_ms)
    with course.classroom.reading():
        assert due_reminders(due_ms - DAY // 2) == [("A2", "")]
    course.accepted("grace", withdraw_assignment=NewAssignmentWithdrawal(assignment_id="A2"))
    with course.classroom.reading():
        assert due_reminders(due_ms - DAY // 2) == []


def test_questions_about_due_dates_leave_it_out(course: Course) -> None:
    course.assignment()

    def answer() -> str:
        with course.classroom.reading():
            return str(answer_logistics("When is the next assignment due?", course.now_ms))

    assert '"A1"' in answer()
    withdraw(course)
    assert '"A1"' not in answer()
