"""A classroom whose time has run ahead, and the command that sets it back."""

from pathlib import Path

import pytest

from lms_cluster.classroom.state_machine import apply_command
from protos.command_pb2 import AnnounceOpening, RemindOfDue, ResetTime
from protos.lms_pb2 import KIND_AUDIT, KIND_SUBMISSION, NewAssignment, NewSubmission
from storage.state.classroom import Classroom
from storage.state.columns import PastTimeField
from storage.state.models import all_columns
from tests.lms_cluster.course import Course, at
from tests.storage.copies import with_tables

pytestmark = pytest.mark.slow

HOUR_MS = 3_600_000
DAY_MS = 24 * HOUR_MS


def move_ahead(course: Course) -> None:
    """By a node of an earlier release whose clock is eight days ahead for one command."""
    course.now_ms += 8 * DAY_MS
    course.accepted("ann", submit=NewSubmission(assignment_id="A1", text="Ahead."))
    course.now_ms += HOUR_MS - 8 * DAY_MS


def test_after_a_reset_work_is_on_time_and_due_dates_are_accepted(course: Course) -> None:
    course.assignment(due_ms=course.now_ms + DAY_MS)
    move_ahead(course)
    late = course.accepted("bob", submit=NewSubmission(assignment_id="A1", text="One."))
    assert late.item.submission.late
    new = NewAssignment(title="Two", points=10, due=at(course.now_ms + DAY_MS))
    assert course.refused("grace", create_assignment=new).reason == "INVALID_FIELD"

    course.accepted("", reset_time=ResetTime())
    on_time = course.accepted("bob", submit=NewSubmission(assignment_id="A1", text="Two."))
    assert not on_time.item.submission.late
    assert on_time.item.submission.submitted_at == at(course.now_ms)
    course.accepted("grace", create_assignment=new)
    submissions = course.get("grace", KIND_SUBMISSION).items
    assert [item.submission.late for item in submissions] == [False] * 3
    assert {item.submission.submitted_at.seconds for item in submissions} == {course.now_ms // 1000}


def test_the_reset_is_in_the_audit_log(course: Course) -> None:
    course.accepted("", reset_time=ResetTime())
    record = course.get("root", KIND_AUDIT).items[0].audit
    assert (record.operator, record.deed) == (True, "reset the classroom's time")


def test_notifications_that_came_too_early_are_sent_again(course: Course) -> None:
    due = course.now_ms + 9 * DAY_MS
    opens = course.now_ms + 7 * DAY_MS
    new = NewAssignment(title="Essay", points=10, due=at(due), opens=at(opens))
    course.accepted("grace", create_assignment=new)
    opening, reminder = AnnounceOpening(assignment_id="A1"), RemindOfDue(assignment_id="A1")
    course.now_ms += 8 * DAY_MS + HOUR_MS
    course.accepted("", announce_opening=opening)
    course.accepted("", remind_of_due=reminder)
    course.now_ms -= 8 * DAY_MS
    course.accepted("", reset_time=ResetTime())
    course.now_ms = opens
    course.accepted("", announce_opening=opening)
    course.now_ms = due - HOUR_MS
    course.accepted("", remind_of_due=reminder)


def test_every_node_comes_to_the_same_state_and_time(course: Course, tmp_path: Path) -> None:
    course.assignment(due_ms=course.now_ms + DAY_MS)
    move_ahead(course)
    course.accepted("", reset_time=ResetTime())
    course.accepted("bob", submit=NewSubmission(assignment_id="A1", text="After."))
    other = Classroom(with_tables(tmp_path / "other.db"), apply_command)
    other.apply(course.log)  # in one batch
    assert other.state_hash() == course.classroom.state_hash()
    assert other.time_ms() == course.now_ms
    other.close()


def test_every_column_with_a_past_time_is_reset() -> None:
    """Such a column is named by a participle, as `graded_ms` is, and a planned time is not."""
    named_so = {column for column in all_columns() if column.name.endswith("ed_ms")}
    assert {column for column in named_so if not isinstance(column, PastTimeField)} == set()
