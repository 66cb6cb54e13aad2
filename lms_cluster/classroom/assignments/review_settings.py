"""The settings of peer review, and a student's time for it."""

from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.due_dates import DueDates
from lms_cluster.classroom.times import DAY_MS, instant_ms, utc
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import REVIEW_DAYS, REVIEWS_MAX
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.peer_review import PeerReview

DEFAULT_PERIOD_MS = REVIEW_DAYS * DAY_MS
_LATEST_MS = 253_402_000_000_000
"""A Timestamp ends with the year 9999."""
_own_reviews = CompiledSelect(
    PeerReview.select(PeerReview.is_sent, PeerReview.due_ms).where(
        PeerReview.assignment == PARAMETER, PeerReview.reviewer == PARAMETER
    )
)


def check_review_settings(data: lms.NewAssignment, due_ms: int | None, fields: Fields) -> None:
    fields.at_most("reviews", data.reviews, REVIEWS_MAX, "TOO_HIGH")
    if data.reviews and data.on_paper:
        fields.wrong("reviews", "NOT_ON_PAPER")
    if data.reviews and data.HasField("quiz"):
        fields.wrong("reviews", "REVIEWS_OF_QUIZ")
    until_ms = fields.moment("reviews_until", data.reviews_until) if data.HasField("reviews_until") else None
    if data.reviews and until_ms is not None and due_ms is not None and until_ms <= due_ms:
        fields.wrong("reviews_until", "REVIEWS_BEFORE_DUE", due=utc(due_ms))


def reviews_end_ms(assignment: Assignment, due_ms: int) -> int:
    """Returns the deadline of a reviewer with this due date. Everybody has the same period."""
    until_ms = assignment.reviews_until_ms
    period_ms = DEFAULT_PERIOD_MS if until_ms is None else until_ms - assignment.due_ms
    return max(0, min(due_ms + period_ms, _LATEST_MS))


def move_review_date(original: Assignment, copy: lms.NewAssignment) -> None:
    """Gives a copy with another due date the same period for reviews."""
    if copy.HasField("reviews_until"):
        copy.reviews_until.FromMilliseconds(reviews_end_ms(original, instant_ms(copy.due) or 0))


def describe_reviewing(
    item: lms.Assignment, row: Assignment, dates: DueDates, student: str, now_ms: int
) -> None:
    """Adds the deadline, and what the student has left to do. `item` has their access and attempts."""
    end_ms = reviews_end_ms(row, dates.due_ms)
    item.reviews_end.FromMilliseconds(end_ms)
    has_begun = item.past_due or item.closed_by_review
    if not (student and item.submissions and has_begun) or item.withdrawn or item.past_term:
        return
    own = _own_reviews.tuples(row.number, student).fetchall()
    if not has_passed_ms(end_ms, now_ms):
        item.reviews_left = max(0, row.reviews - sum(is_sent for is_sent, _ in own))
    requested = [
        due_ms for is_sent, due_ms in own if due_ms and not (is_sent or has_passed_ms(due_ms, now_ms))
    ]
    if len(requested) > item.reviews_left:
        item.reviews_left = len(requested)
        item.reviews_end.FromMilliseconds(max(end_ms, min(requested)))
