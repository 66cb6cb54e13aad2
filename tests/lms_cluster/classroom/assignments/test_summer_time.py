"""Days of 25 hours: how they are found, and how late penalties count them."""

from zoneinfo import ZoneInfo

from lms_cluster.classroom.times import changes_in
from protos.command_pb2 import UtcOffsetChange
from protos.lms_pb2 import LatePolicy, NewAssignment, NewSubmission
from tests.lms_cluster.classroom.assignments.summer_time import BERLIN, SUMMER_ENDS_MS
from tests.lms_cluster.course import Course, at

HOUR_MS = 3_600_000


def test_entries_of_earlier_releases_are_applied_as_before(course: Course) -> None:
    due_ms = SUMMER_ENDS_MS - HOUR_MS
    late = LatePolicy(percent=10, interval_seconds=24 * 3600)
    course.accepted(
        "grace", create_assignment=NewAssignment(title="One", points=10, due=at(due_ms), late=late)
    )
    course.now_ms = due_ms + 25 * HOUR_MS
    new = NewSubmission(assignment_id="A1", text="Text")
    assert course.accepted("ann", submit=new).item.submission.late_percent == 20
    changes = changes_in(BERLIN, course.now_ms)
    assert course.accepted("ann", submit=new, utc_offset_changes=changes).item.submission.late_percent == 10


def test_the_changes_of_a_time_zone_are_found_to_the_second() -> None:
    changes = changes_in(BERLIN, SUMMER_ENDS_MS)
    assert changes[-1] == UtcOffsetChange(time_ms=SUMMER_ENDS_MS, difference_ms=-HOUR_MS)
    assert [change.difference_ms for change in changes[-4:]] == [HOUR_MS, -HOUR_MS] * 2
    assert not changes_in(ZoneInfo("UTC"), SUMMER_ENDS_MS)


def test_summer_time_can_begin_at_midnight_in_utc() -> None:
    begins_ms = 1_711_670_400_000  # 29 March 2024
    last = changes_in(ZoneInfo("Asia/Jerusalem"), begins_ms)[-1]
    assert (last.time_ms, last.difference_ms) == (begins_ms, 3_600_000)
