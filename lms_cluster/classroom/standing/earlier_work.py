"""Releases up to 0.4.0 compared work with its due date to the millisecond. Such work stays as late as its
receipt says, until an instructor corrects it."""

from lms_cluster.classroom.deadline_minutes import FOREVER_MS, exact_until, has_passed_ms, move_exact_until
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.standing.late_days import late_days_by_term
from storage.state.connection import CompiledStatement
from storage.state.models.assignments import Assignment
from storage.state.models.grading import ExactDeadlines
from storage.state.models.submissions import Submission
from storage.state.sets import rows_by_key, tuples

_until = CompiledStatement(ExactDeadlines.select(ExactDeadlines.until_ms))


def exact_until_ms() -> int:
    """The argument of `exact_until` for reads, and for entries of the current rules."""
    row = _until.first()
    return FOREVER_MS if row is None else int(row[0])


def begin_whole_minutes() -> bool:
    """Lets deadlines last their minute from now on. True if this call leaves work to be corrected."""
    if _until.first() is not None:
        return False
    until_ms = max(times_of_affected_work(), default=0)
    ExactDeadlines.insert(id=1, until_ms=until_ms).execute()
    move_exact_until(until_ms)
    return until_ms > 0


def correct_earlier_work() -> None:
    ExactDeadlines.update(until_ms=0).execute()
    move_exact_until(0)


def times_of_affected_work() -> list[int]:
    """When each submission was handed in whose lateness `correct_earlier_work` would change."""
    until_ms = exact_until_ms()
    query = Submission.select(Submission.submitted_ms, Submission.assignment, Submission.student)
    is_late = (Submission.submitted_ms > Assignment.due_ms) & (Submission.submitted_ms <= until_ms)
    work = tuples(query.join(Assignment).where(is_late, Submission.attempt > 0))
    if not work:
        return []
    before, after = _lateness(work, until_ms), _lateness(work, 0)
    return [row[0] for row, old, new in zip(work, before, after, strict=True) if old != new]


def _lateness(work: list[tuple[int, int, str]], until_ms: int) -> list[tuple[bool, int, int]]:
    """For each submission: whether it is late, its penalty and its late days."""
    numbers = sorted({number for _time_ms, number, _student in work})
    assignments = rows_by_key(Assignment, numbers)
    extensions, late_days, found = Extensions.of(numbers, None), late_days_by_term(None), []
    with exact_until(until_ms):
        for time_ms, number, student in work:
            assignment = assignments[number]
            due_ms = extensions.due_ms(assignment, student)
            cost = late_days(assignment.past_term).cost(assignment, student, due_ms, time_ms)
            found.append((has_passed_ms(due_ms, time_ms), *cost))
    return found
