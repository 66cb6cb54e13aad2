"""The time limits of quizzes: a student's extra time, and how far it and added minutes move their dates."""

from typing import NamedTuple

from peewee import fn

from lms_cluster.classroom.deadline_minutes import FOREVER_MS, first_ms, last_ms
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.attempts import OUTSIDE_LECTURES, Attempt, ExtraTime, LateAnswer
from storage.state.sets import grouped

MINUTE_MS = 60_000
IS_TIMED_AND_OPEN = (Attempt.ended_ms == 0) & (Attempt.deadline_ms > 0)

_extra = ExtraTime.select(ExtraTime.student, ExtraTime.set_ms, ExtraTime.percent).order_by(ExtraTime.number)
_extra_of_all = CompiledSelect(_extra)
_extra_of_one = CompiledSelect(_extra.where(ExtraTime.student == PARAMETER))
_moved = Attempt.select(
    Attempt.assignment,
    Attempt.student,
    Attempt.started_ms,
    Attempt.added_time_ms,
    Attempt.due_ms,
    Attempt.deadline_ms * (Attempt.ended_ms == 0),
).where((Attempt.added_time_ms > 0) | IS_TIMED_AND_OPEN)
_moved_of_all = CompiledSelect(_moved.where(Attempt.assignment.in_(LIST_PARAMETER)))
_moved_of_one = CompiledSelect(_moved.where(Attempt.student == PARAMETER, OUTSIDE_LECTURES))
_any_open = CompiledSelect(
    Attempt.select(Attempt.number).where(IS_TIMED_AND_OPEN, Attempt.assignment == PARAMETER).limit(1)
)
_overtime = CompiledSelect(
    LateAnswer.select(LateAnswer.submission, fn.MAX(LateAnswer.overtime_ms))
    .where(LateAnswer.submission.in_(LIST_PARAMETER))
    .group_by(LateAnswer.submission)
)


class _Clock(NamedTuple):
    started_ms: int
    added_ms: int
    due_ms: int
    deadline_ms: int
    """0 once the attempt has ended."""


class TimeLimits:
    """For these assignments, and all students or one."""

    def __init__(self, assignments: list[int], student: str | None) -> None:
        if student is None:
            extra, moved = _extra_of_all.tuples(), _moved_of_all.tuples(assignments)
        else:
            extra, moved = _extra_of_one.tuples(student), _moved_of_one.tuples(student)
        self._extra = grouped((name, (set_ms, percent)) for name, set_ms, percent in extra)
        self._moved = grouped((row[:2], _Clock(*row[2:])) for row in moved)

    def students(self) -> set[str]:
        """Those whose dates may have moved."""
        return {*self._extra, *(student for _, student in self._moved)}

    def limit_ms(self, assignment: Assignment, student: str, at_ms: int = FOREVER_MS) -> int:
        percents = [100, *(percent for set_ms, percent in self._extra.get(student, ()) if set_ms <= at_ms)]
        return int(assignment.limit_minutes * MINUTE_MS * percents[-1] // 100)

    def due_ms(self, assignment: Assignment, student: str, due_ms: int) -> int:
        """Using added minutes makes nobody late."""
        dates = [planned_ms := self.with_extra_time(assignment, student, due_ms)]
        limit_ms = self.limit_ms(assignment, student, last_ms(due_ms))
        for each in self._moved.get((assignment.number, student), ()):
            dates.append(each.due_ms)
            if each.added_ms and each.started_ms <= last_ms(planned_ms):
                dates.append(first_ms(end_with(each.started_ms, limit_ms, planned_ms, each.added_ms)))
        return max(dates)

    def cutoff_ms(self, assignment: Assignment, student: str, cutoff_ms: int) -> int:
        """The quiz never closes before the end of an open attempt."""
        planned_ms, limit_ms = (
            self.with_extra_time(assignment, student, cutoff_ms),
            self.limit_ms(assignment, student),
        )
        ends = (
            max(each.deadline_ms, end_with(each.started_ms, limit_ms, planned_ms, each.added_ms))
            for each in self._moved.get((assignment.number, student), ())
            if each.deadline_ms
        )
        return max([planned_ms, *map(first_ms, ends)])

    def with_extra_time(self, assignment: Assignment, student: str, date_ms: int) -> int:
        """Only what was set before the date counts, so a change reopens no quiz and changes no penalty."""
        minutes = -(-self.limit_ms(assignment, student, last_ms(date_ms)) // MINUTE_MS)
        return date_ms + (minutes - assignment.limit_minutes) * MINUTE_MS


def end_with(started_ms: int, limit_ms: int, close_ms: int | None, added_ms: int = 0) -> int:
    """Returns the end of an attempt. The close cuts its limit short, but not the time that staff add."""
    end_ms = min(started_ms + (limit_ms or FOREVER_MS), last_ms(close_ms or FOREVER_MS))
    return min(end_ms + added_ms, last_ms(FOREVER_MS))


def has_open_timed_attempt(assignment: Assignment) -> bool:
    return _any_open.row(assignment.number) is not None


def overtime_seconds(submissions: list[int]) -> dict[int, int]:
    """How long after its time limit the last late answer of each was given."""
    return {number: -(-ms // 1000) for number, ms in _overtime.tuples(submissions)} if submissions else {}
