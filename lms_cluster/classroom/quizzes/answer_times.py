"""The times of an answer. Those of an attempt's last answer become the times of its submission."""

from collections.abc import Sequence
from datetime import timedelta
from typing import NamedTuple

from peewee import fn

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadline_minutes import last_ms
from lms_cluster.classroom.deadlines.due_dates import DueDates, Extensions
from lms_cluster.classroom.deadlines.opening import opening_clock_ms
from lms_cluster.classroom.deadlines.time_limits import has_open_timed_attempt
from lms_cluster.classroom.rules_versions import QUIZ_DRAFTS_VERSION
from lms_cluster.classroom.submissions.counted_time import last_disclosure_ms, time_of_work
from lms_cluster.classroom.times import instant_ms
from protos import lms_pb2 as lms
from protos.limits import ANSWER_DELAY_MAX_MS, SENT_AGO_MAX
from storage.state.models.assignments import Assignment
from storage.state.models.quizzes import QuizAnswer

SENT_AGO_MAX_MS = SENT_AGO_MAX // timedelta(milliseconds=1)
TIME_COLUMNS = (QuizAnswer.answered_ms, QuizAnswer.received_ms, QuizAnswer.sent_ms, QuizAnswer.disclosed_ms)
CLAIMED_MS = fn.COALESCE(fn.NULLIF(QuizAnswer.sent_ms, 0), QuizAnswer.answered_ms)


class Times(NamedTuple):
    """The values of TIME_COLUMNS."""

    answered_ms: int
    received_ms: int
    sent_ms: int = 0
    disclosed_ms: int = 0

    @property
    def claimed_ms(self) -> int:
        """The time that counts if an instructor believes the client."""
        return self.sent_ms or self.answered_ms


def possible_made_ms(assignment: Assignment, context: ApplyContext) -> int | None:
    """When the client says that the student has made the request, unless that is too long ago."""
    earliest_ms = max(assignment.created_ms, assignment.opens_ms or 0, context.now_ms - SENT_AGO_MAX_MS)
    return context.made_ms if earliest_ms <= context.made_ms else None


def time_of_typing(assignment: Assignment, data: lms.NewQuizAnswer, context: ApplyContext) -> int:
    """Returns when the student's device says that a field was last changed, or 0 for other answers. A wrong
    clock must not cost a text, so an impossible time becomes the nearest possible one."""
    if data.draft or not (data.HasField("typed_at") and data.HasField("replaces")):
        return 0
    typed_ms = max(instant_ms(data.typed_at) or 0, assignment.created_ms, assignment.opens_ms or 0)
    return min(typed_ms, context.now_ms)


def times_of_answer(
    assignment: Assignment,
    dates: DueDates,
    earlier: Sequence[QuizAnswer],
    context: ApplyContext,
    typed_ms: int = 0,
) -> Times:
    """No answer counts from before an earlier one of its attempt."""
    time = time_of_work(context, assignment, dates, earlier[-1].answered_ms if earlier else 0)
    made_ms = typed_ms or possible_made_ms(assignment, context) or time.counted_ms
    sent_ms = max([made_ms, *(row.claimed_ms for row in earlier)])
    if (
        context.version < QUIZ_DRAFTS_VERSION
        or sent_ms >= time.counted_ms
        or not dates.is_late(time.counted_ms)
    ):
        return Times(time.counted_ms, time.received_ms)
    disclosed_ms = time.disclosed_ms if sent_ms < time.disclosed_ms else 0
    return Times(time.counted_ms, time.received_ms, sent_ms, disclosed_ms)


def has_closed(assignment: Assignment, dates: Sequence[DueDates], now_ms: int) -> bool:
    """Whether no answer can count any more, not even one that is on its way. After an outage, staff can
    still give an open attempt more time."""
    time_ms = opening_clock_ms(assignment, now_ms)
    is_over = all(each.is_closed(time_ms - ANSWER_DELAY_MAX_MS) for each in dates)
    return is_over and not has_open_timed_attempt(assignment)


def with_disclosure(assignment: Assignment, student: str, times: Times, arrival_ms: int) -> Times:
    """Adds when the author of held work got the right answers, or else something that can contain them."""
    dates = Extensions([assignment.number]).of_class(assignment)
    if has_closed(assignment, dates, arrival_ms):
        cutoff_ms = max(each.cutoff_ms or 0 for each in dates)
        return times._replace(disclosed_ms=last_ms(cutoff_ms) + ANSWER_DELAY_MAX_MS)
    disclosed_ms = last_disclosure_ms(assignment, student, is_quiz=True)
    return times._replace(disclosed_ms=disclosed_ms if times.claimed_ms < disclosed_ms else 0)


def latest_times(rows: Sequence[QuizAnswer]) -> Times:
    last = max(rows, key=lambda row: row.answered_ms)
    sent_ms = max(row.claimed_ms for row in rows)
    if sent_ms == last.answered_ms:
        return Times(last.answered_ms, last.received_ms)
    return Times(last.answered_ms, last.received_ms, sent_ms, last.disclosed_ms)
