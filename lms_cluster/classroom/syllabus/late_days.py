"""Which work has taken which of a student's free late days.

Nothing of this is stored. It follows from the budget, the student's current due dates, and their attempts in
the order of arrival. So new work never takes days from earlier work, and days come back when a due date
moves, an assignment is withdrawn, or the student is excused.
"""

from __future__ import annotations

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Collection, Mapping

from peewee import Expression

from lms_cluster.classroom.assignments.due_dates import DueDates, Extensions, late_policy, lateness_at
from lms_cluster.classroom.grading.grade_versions import is_newest
from lms_cluster.classroom.syllabus.stored_rules import course_rules
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.grading import GradeVersion
from storage.state.models.submissions import Submission
from storage.state.models.syllabus import ExtraLateDays


class LateDays:
    """The late days of one term, of these students or of all."""

    def __init__(self, past_term: int, students: Collection[str] | None = None) -> None:
        self.budget = course_rules(past_term).late_days
        self._extra: dict[str, int] = {}
        self._spent: dict[str, dict[int, int]] = defaultdict(dict)
        self._excused: set[tuple[int, str]] = set()
        if self.budget.days:
            self._load(past_term, students)

    def extra_of(self, student: str) -> int:
        return self._extra.get(student, 0)

    def left(self, student: str) -> int:
        return self.budget.days + self.extra_of(student) - sum(self._spent[student].values())

    def spent(self, student: str) -> Mapping[int, int]:
        """By assignment number, in the order in which they were first spent."""
        return self._spent[student]

    def limit(self, assignment: Assignment) -> int | None:
        """The most days that anybody can spend on it. None: all that they have."""
        if not self.budget.days or not assignment.late_percent or assignment.withdrawn_ms is not None:
            return 0
        if assignment.late_days_max is None:
            return self.budget.per_assignment or None
        return int(assignment.late_days_max)

    def usable(self, assignment: Assignment, student: str) -> int:
        """With those that the assignment has taken already."""
        if (assignment.number, student) in self._excused:
            return 0
        days, limit = (
            self._spent[student].get(assignment.number, 0) + self.left(student),
            self.limit(assignment),
        )
        return days if limit is None else min(days, limit)

    def lateness(self, assignment: Assignment, student: str, dates: DueDates, time_ms: int) -> lms.Lateness:
        """Of an attempt at this time, whether it exists or not. It takes as few days as give the lowest
        penalty: none if all that are left would not help."""
        lateness = lateness_at(assignment, dates, time_ms)
        usable = self.usable(assignment, student) if lateness.percent else 0
        if usable:
            policy = late_policy(assignment)
            lowest = lateness.percent = policy.percent_lost(time_ms, dates.due_ms, usable)
            lateness.late_days = bisect_left(
                range(usable),
                True,
                key=lambda days: policy.percent_lost(time_ms, dates.due_ms, days) == lowest,
            )
        return lateness

    def _load(self, past_term: int, students: Collection[str] | None) -> None:
        extra = ExtraLateDays.select(ExtraLateDays.student, ExtraLateDays.days)
        self._extra = dict(extra.where(ExtraLateDays.past_term == past_term).tuples().iterator())
        wanted = (Assignment.past_term == past_term) & (Submission.attempt > 0)
        if students is not None:
            wanted &= Submission.student.in_(list(students))
        attempts = list(
            Submission.select(Submission.assignment, Submission.student, Submission.submitted_ms)
            .join(Assignment)
            .where(wanted & (Submission.submitted_ms > Assignment.due_ms))
            .order_by(Submission.number)
            .tuples()
            .iterator()
        )
        if not attempts:
            return
        self._excused = _excused(wanted)
        numbers = sorted({number for number, _, _ in attempts})
        assignments = {row.number: row for row in Assignment.select().where(Assignment.number.in_(numbers))}
        only = next(iter(students)) if students is not None and len(students) == 1 else None
        extensions = Extensions(numbers, only)
        for number, student, submitted_ms in attempts:
            dates = extensions.dates(assignments[number], student)
            days = self.lateness(assignments[number], student, dates, submitted_ms).late_days
            if days > self._spent[student].get(number, 0):
                self._spent[student][number] = days


def _excused(condition: Expression) -> set[tuple[int, str]]:
    """(assignment, student) whose newest released grade is an excuse. A draft must not show in the days
    that a student has left. `condition`: on Submission joined with Assignment."""
    ever = GradeVersion.select(Submission.student).join(Submission).where(GradeVersion.excused)
    grades = (
        GradeVersion.select(Submission.assignment, Submission.student, GradeVersion.excused)
        .join(Submission)
        .join(Assignment)
        .where(condition & Submission.student.in_(ever) & is_newest(released=True))
        .order_by(Submission.attempt)
    )
    newest = {(number, student): excused for number, student, excused in grades.tuples().iterator()}
    return {key for key, excused in newest.items() if excused}


def lateness_of(assignment: Assignment, student: str, dates: DueDates, time_ms: int) -> lms.Lateness:
    """LateDays.lateness for one attempt."""
    if not dates.is_late(time_ms):
        return lms.Lateness()
    return LateDays(assignment.past_term, [student]).lateness(assignment, student, dates, time_ms)


class LateDaysByTerm(dict[int, LateDays]):
    """Loads those of a term when they are first needed."""

    def __init__(self, students: Collection[str]) -> None:
        super().__init__()
        self._students = students

    def __missing__(self, past_term: int) -> LateDays:
        self[past_term] = LateDays(past_term, self._students)
        return self[past_term]
