"""The dates of the assignments in a new term: those of the term that ends, moved by whole weeks."""

from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

from peewee import ModelSelect

from lms_cluster.classroom import ids
from lms_cluster.classroom.times import utc
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from protos.rules.dates import moved, moved_cutoff
from storage.state.models.assignments import Assignment, AssignmentFile, RubricLine, is_published
from storage.state.models.course import CourseTerm


def move_dates(data: lms.NewTerm, zone: ZoneInfo) -> lms.PostResponse:
    """Replaces `move_weeks` by the dates of all copies, and returns these. Raises LmsError INVALID_FIELD."""
    response = lms.PostResponse()
    weeks, data.move_weeks = data.move_weeks, 0
    if not weeks:
        return response
    fields = Fields()
    fields.moment("starts", data.starts)
    if data.assignments:
        fields.wrong("assignments", "NOT_WITH_MOVE_WEEKS")
    if data.later_dates:
        fields.wrong("later_dates", "NOT_WITH_MOVE_WEEKS")
    fields.done()
    for row in _assignments_of(data.ended_term):
        try:
            dates = _moved_dates(row, data.starts.ToDatetime(UTC), timedelta(weeks=weeks), zone)
            if row.reviews_until_ms is not None or row.ratings_due_ms is not None:
                data.later_dates.append(_later_dates(row, dates.due.ToDatetime(UTC), zone))
        except OverflowError:
            raise invalid_field("move_weeks", "BEYOND_YEAR_9999") from None
        data.assignments.append(dates)
        response.term_effects.copies.add(title=row.title, dates=dates)
    response.term_effects.later_dates.extend(data.later_dates)
    return response


def _assignments_of(term: int) -> list[Assignment]:
    """The assignments of the term that is to end. In a retry it has ended already, and the first term then
    has the number 1 instead of 0."""
    number = term or 1
    ended = CourseTerm.select().where((CourseTerm.number == number) & CourseTerm.ended_ms.is_null(False))
    return list(assignments_in_term(number if ended.exists() else 0))


def assignments_in_term(past_term: int) -> ModelSelect[Assignment]:
    """Selects the assignments that are not withdrawn, in order."""
    rows = Assignment.select().where(Assignment.past_term == past_term, Assignment.withdrawn_ms.is_null())
    return rows.order_by(Assignment.number)


def _gets_opening_date(row: Assignment) -> bool:
    """A mere column, such as the one for attendance, has nothing to open. An exam on paper would give its
    files away, which students otherwise get with their grade."""
    if not row.on_paper or row.opens_ms is not None:
        return True
    if AssignmentFile.select().where(AssignmentFile.assignment == row.number).exists():
        return False
    return bool(row.instructions) or RubricLine.select().where(RubricLine.assignment == row.number).exists()


def _moved_dates(row: Assignment, starts: datetime, by: timedelta, zone: ZoneInfo) -> lms.CopiedAssignment:
    """Without an opening date, the copy opens in the same week in which the assignment was created. It opens
    before the term starts only if it is due before."""
    due = moved(utc(row.due_ms), by, zone)
    opened = utc(row.created_ms).replace(minute=0, second=0) if row.opens_ms is None else utc(row.opens_ms)
    opens = max(starts, moved(opened, by, zone))
    if not is_published(row) and row.opens_ms is None:
        opens = starts  # Its publication decides.
    dates = lms.CopiedAssignment(assignment_id=ids.ASSIGNMENT.id(row.number))
    dates.due.FromDatetime(due)
    if _gets_opening_date(row):
        dates.opens.FromDatetime(opens if opens < due else due - timedelta(weeks=1))
    if row.cutoff_ms is not None:
        dates.cutoff.FromDatetime(max(due, moved(utc(row.cutoff_ms), by, zone)))
    return dates


def _later_dates(row: Assignment, due: datetime, zone: ZoneInfo) -> lms.LaterDates:
    dates = lms.LaterDates(assignment_id=ids.ASSIGNMENT.id(row.number))
    for name, time_ms in (("reviews_until", row.reviews_until_ms), ("ratings_due", row.ratings_due_ms)):
        if time_ms is not None:
            getattr(dates, name).FromDatetime(moved_cutoff(utc(time_ms), utc(row.due_ms), due, zone))
    return dates
