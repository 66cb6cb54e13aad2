"""A day before a due date, those who have not handed in are told, each once."""

import pytest

from lms_cluster.classroom.course.reminders import due_reminders
from protos.command_pb2 import RemindOfDue
from protos.lms_pb2 import EVENT_KIND_DUE_SOON, KIND_ASSIGNMENT, NewExtension, NewSubmission
from tests.lms_cluster.classroom.gradebook.totals import weights
from tests.lms_cluster.course import START_MS, Course, at

pytestmark = pytest.mark.slow

HOUR = 60 * 60 * 1000
DAY = 24 * HOUR
DUE = START_MS + 7 * DAY


def wanted(course: Course) -> list[tuple[str, str]]:
    with course.classroom.reading():
        return due_reminders(course.now_ms)


def remind(course: Course, assignment_id: str, student: str = "") -> None:
    course.accepted("", remind_of_due=RemindOfDue(assignment_id=assignment_id, student=student))


def reminded(course: Course) -> list[tuple[str, str]]:
    """(who, of what)."""
    return [
        (name, event.item.id)
        for name in ("ann", "bob", "grace")
        for event in course.events(name)
        if event.kind == EVENT_KIND_DUE_SOON
    ]


def test_nothing_is_wanted_until_a_day_before(course: Course) -> None:
    assignment_id = course.assignment(due_ms=DUE)
    course.now_ms = DUE - DAY - 1
    assert wanted(course) == []
    course.now_ms += 1
    assert wanted(course) == [(assignment_id, "")]
    course.now_ms = DUE
    assert wanted(course) == []


def test_who_has_not_handed_in_is_told_and_once(course: Course) -> None:
    assignment_id = course.assignment(due_ms=DUE)
    course.accepted("bob", submit=NewSubmission(assignment_id=assignment_id, text="Done."))
    course.now_ms = DUE - 20 * HOUR
    remind(course, assignment_id)
    assert reminded(course) == [("ann", assignment_id)]
    assert wanted(course) == []
    refusal = course.refused("", remind_of_due=RemindOfDue(assignment_id=assignment_id))
    assert refusal.reason == "NO_REMINDER"
    assert reminded(course) == [("ann", assignment_id)]


def test_a_date_set_less_than_a_day_ahead_is_news_already(course: Course) -> None:
    course.assignment(due_ms=START_MS + 20 * HOUR)
    assert wanted(course) == []


def test_whoever_has_an_extension_is_reminded_of_their_own_date(course: Course) -> None:
    assignment_id = course.assignment(due_ms=DUE)
    extension = NewExtension(assignment_id=assignment_id, student="ann", due=at(DUE + 3 * DAY))
    course.accepted("grace", grant_extension=extension)
    course.now_ms = DUE - HOUR
    remind(course, assignment_id)
    assert reminded(course) == [("bob", assignment_id)]
    course.now_ms = DUE + 2 * DAY + HOUR
    assert wanted(course) == [(assignment_id, "ann")]
    remind(course, assignment_id, "ann")
    assert reminded(course) == [("ann", assignment_id), ("bob", assignment_id)]
    assert wanted(course) == []


@pytest.mark.parametrize(
    ("rules", "grade", "needed"),
    [
        ("resit A1: A2 below 55% max 60%", {"points": 11}, False),
        ("resit A1: A2 below 55% max 60%", {"points": 10}, True),
        ("resit A1: A2 below 55%", {"points": 20, "release": False}, True),
        ("resit A1: A2 max 60%", {"points": 11}, True),
        ("resit A1: A2 max 60%; replace excused A1: A2", {"points": 12}, False),
        ("resit A1: A2 max 60%", {"excused": True}, True),
    ],
)
def test_a_resit_is_only_for_those_who_can_gain(
    course: Course, rules: str, grade: dict, needed: bool
) -> None:
    """Bob has no grade for the first try."""
    first, resit = course.assignment(), course.assignment(due_ms=DUE)
    course.accepted("grace", grade={"assignment_id": first, "student": "ann", "release": True, **grade})
    course.accepted("grace", set_grade_weights=weights(rules, "Tests 100: A1"))
    assert course.one("ann", KIND_ASSIGNMENT, resit).assignment.resit_needed == needed
    course.now_ms = DUE - HOUR
    remind(course, resit)
    assert [name for name, _ in reminded(course)] == (["ann", "bob"] if needed else ["bob"])


def test_everybody_may_need_a_resit_whose_first_try_is_still_to_be_set(course: Course) -> None:
    resit = course.assignment(due_ms=DUE)
    total = weights("resit Exam: A1 below 55%", "Exam 100: A2")
    total.groups[0].ClearField("assignment_ids")
    course.accepted("grace", set_grade_weights=total)
    assert course.one("ann", KIND_ASSIGNMENT, resit).assignment.resit_needed
