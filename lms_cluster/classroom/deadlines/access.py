"""Whether a student can hand in. Writes enforce this rule and reads report it, so no client needs a copy.

Responses to posts do not report it, because they are stored for retries and would become outdated.
"""

from lms_cluster.classroom import ids
from lms_cluster.classroom.deadline_minutes import has_passed_ms, last_ms
from lms_cluster.classroom.deadlines.due_dates import DueDates
from lms_cluster.classroom.deadlines.opening import has_opened
from lms_cluster.classroom.times import utc
from lms_cluster.errors import LmsError, lms_error
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment, is_published

_BY_DATES = (lms.ACCESS_OPEN, lms.ACCESS_CLOSED, lms.ACCESS_ATTEMPTS_USED)


def access_by_dates(
    assignment: Assignment, dates: DueDates, attempt: int, time_ms: int
) -> lms.Access.ValueType:
    """Whether the student's dates and number of attempts allow this attempt."""
    if time_ms < (assignment.opens_ms or 0):
        return lms.ACCESS_NOT_OPEN
    if dates.is_closed(time_ms):
        return lms.ACCESS_CLOSED
    return lms.ACCESS_ATTEMPTS_USED if 0 < dates.attempts_max < attempt else lms.ACCESS_OPEN


def _access(assignment: Assignment, dates: DueDates, attempt: int, time_ms: int) -> lms.Access.ValueType:
    if assignment.withdrawn_ms is not None:
        return lms.ACCESS_WITHDRAWN
    if assignment.past_term:
        return lms.ACCESS_PAST_TERM
    return (
        lms.ACCESS_ON_PAPER if assignment.on_paper else access_by_dates(assignment, dates, attempt, time_ms)
    )


def require_open(assignment: Assignment, dates: DueDates, attempt: int, time_ms: int) -> None:
    """Raises LmsError, whose reason is the name of the Access. The caller has checked that the assignment is
    published, or that the student may go on without that."""
    id_ = ids.ASSIGNMENT.id(assignment.number)
    match _access(assignment, dates, attempt, time_ms):
        case lms.ACCESS_WITHDRAWN:
            raise lms_error("WITHDRAWN", assignment=id_)
        case lms.ACCESS_PAST_TERM:
            raise lms_error("PAST_TERM", item=id_)
        case lms.ACCESS_ON_PAPER:
            raise lms_error("ON_PAPER", assignment=id_)
        case lms.ACCESS_NOT_OPEN:
            raise lms_error("NOT_OPEN", assignment=id_, opens=utc(assignment.opens_ms or 0))
        case lms.ACCESS_CLOSED:
            raise lms_error("CLOSED", assignment=id_, cutoff=utc(dates.cutoff_ms or 0))
        case lms.ACCESS_ATTEMPTS_USED:
            error = lms_error("ATTEMPTS_USED", assignment=id_, max=dates.attempts_max)
            if dates.attempts_max == 1:
                message = f"The one attempt at {id_} is used."
                error = LmsError(error.code, error.reason, message, error.metadata)
            raise error


def describe_access(item: lms.Assignment, row: Assignment, dates: DueDates, used: int, now_ms: int) -> None:
    """Adds the dates and the state for a student who has `used` so many attempts."""
    item.access, item.past_due = _access(row, dates, used + 1, now_ms), dates.is_late(now_ms)
    if not is_published(row) and item.access in _BY_DATES:
        item.access = lms.ACCESS_NOT_OPEN
    item.past_due_for_class = has_passed_ms(row.due_ms, now_ms)
    item.late_from.FromMilliseconds(last_ms(dates.due_ms) + 1)
    item.due_section, item.attempts_max = dates.section, dates.attempts_max
    if dates.extended:
        item.extended_due.FromMilliseconds(dates.due_ms)
    if dates.attempts_max:
        item.attempts_left = max(0, dates.attempts_max - used)
        item.closed_by_grade = dates.has_final_grade and not item.attempts_left
        item.closed_by_review = dates.is_reviewing and not item.attempts_left
    if is_published(row) and not has_opened(row, now_ms):
        item.opens_later.CopyFrom(item.opens)
    if dates.cutoff_ms is not None:
        item.closes.FromMilliseconds(dates.cutoff_ms)
        if dates.cutoff_ms > dates.due_ms:
            # The bot's line about late work shows `cutoff`.
            item.cutoff.CopyFrom(item.closes)
        if item.access == lms.ACCESS_CLOSED:
            item.closed_since.FromMilliseconds(last_ms(dates.cutoff_ms) + 1)
