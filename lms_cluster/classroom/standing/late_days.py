"""Which work spends which of a student's free late days.

Nothing of this is stored. For each assignment, only the attempt that counts spends days, and these attempts
spend them in the order in which they were handed in. So new work takes no days from earlier work.
"""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Callable, Collection, Mapping
from contextvars import ContextVar
from functools import cache, partial
from math import inf
from typing import Any

from peewee import JOIN, Expression, Tuple

from lms_cluster.classroom.context import without_index
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.due_dates import DueDates, Extensions, late_policy
from lms_cluster.classroom.standing.grade_versions import EARNED, is_newest
from lms_cluster.classroom.standing.stored_rules import course_rules
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.grading import GradeVersion
from storage.state.models.submissions import Submission
from storage.state.models.syllabus import ExtraLateDays
from storage.state.sets import rows_by_key


def has_late_attempt(*work: Expression) -> Expression:
    """A condition on Submission: the student has an attempt after everybody's date. SQLite finds the late
    attempts once, among `work`: conditions that hold for all or none of a student's attempts."""
    late = Submission.select(Submission.assignment, Submission.student).join(Assignment)
    late = late.where(*work, without_index(Submission.submitted_ms) > without_index(Assignment.due_ms))
    condition: Expression = Tuple(
        without_index(Submission.assignment), without_index(Submission.student)
    ).in_(late)
    return condition


@cache
def _extra_days(*, of_all: bool) -> CompiledSelect[Any]:
    query = ExtraLateDays.select(ExtraLateDays.student, ExtraLateDays.days)
    query = query.where(ExtraLateDays.past_term == PARAMETER)
    return CompiledSelect(query if of_all else query.where(ExtraLateDays.student.in_(LIST_PARAMETER)))


@cache
def _attempts_at_late_work(*, of_all: bool) -> CompiledSelect[Any]:
    """Takes the term and the students twice. Reads only released grades: a draft must not show in the days
    that a student has left."""
    wanted = without_index(Assignment.past_term) == PARAMETER
    if not of_all:
        wanted &= Submission.student.in_(LIST_PARAMETER)
    work = Submission.submitted_ms, Submission.assignment, Submission.attempt, Submission.student
    is_released = (GradeVersion.submission == Submission.number) & is_newest(released=True)
    return CompiledSelect(
        Submission.select(*work, EARNED, GradeVersion.excused, GradeVersion.for_student)
        .join(Assignment)
        .join(GradeVersion, JOIN.LEFT_OUTER, on=is_released)
        .where(wanted, without_index(Submission.attempt) >= 0, has_late_attempt(wanted))
    )


class LateDays:
    """The late days of one term, of these students or of all. Get them from `load_late_days`."""

    def __init__(self, past_term: int, students: Collection[str] | None = None) -> None:
        self.budget = course_rules(past_term).late_days
        self._extra: dict[str, int] = {}
        self._counting_attempts: dict[str, dict[int, tuple[int, int, Assignment]]] = defaultdict(dict)
        """By student and assignment number, the oldest first: the time, due date and assignment of the
        attempt that counts."""
        if self.budget.days:
            wanted = [past_term] if students is None else [past_term, list(students)]
            self._extra = dict(_extra_days(of_all=students is None).tuples(*wanted))
            self._load(past_term, students)

    def extra_of(self, student: str) -> int:
        return self._extra.get(student, 0)

    def total(self, student: str) -> int:
        return self.budget.days + self.extra_of(student)

    def left(self, student: str) -> int:
        return self.total(student) - sum(self.spent(student).values())

    def assume(self, assignment: Assignment, student: str, due_ms: int, time_ms: int) -> None:
        """Lets an attempt at this time count, in place of the student's other attempts at the assignment."""
        attempts = self._counting_attempts[student] | {assignment.number: (time_ms, due_ms, assignment)}
        oldest_first = sorted(attempts, key=lambda number: (attempts[number][0], number))
        self._counting_attempts[student] = {number: attempts[number] for number in oldest_first}

    def spent(self, student: str, without: int = 0, before_ms: float = inf) -> Mapping[int, int]:
        """The days spent on each assignment, by its number and in the order of spending. Leaves out the
        assignment numbered `without`, and work that was handed in after `before_ms`."""
        spent, left = {}, self.total(student)
        for number, (time_ms, due_ms, assignment) in self._counting_attempts[student].items():
            if number != without and (time_ms, number) < (before_ms, without):
                _, days = _cost(assignment, due_ms, time_ms, self._within_limit(assignment, left))
                if days:
                    spent[number], left = days, left - days
        return spent

    def limit(self, assignment: Assignment) -> int | None:
        """The most days that anybody can spend on the assignment, or None if there is no limit."""
        if not self.budget.days or not assignment.late_percent or assignment.withdrawn_ms is not None:
            return 0
        if assignment.late_days_max is None:
            return self.budget.per_assignment or None
        return int(assignment.late_days_max)

    def days_available(self, assignment: Assignment, student: str, time_ms: float = inf) -> int:
        """The days that an attempt at this time can spend, in place of the student's other attempts."""
        spent = sum(self.spent(student, assignment.number, time_ms).values())
        return self._within_limit(assignment, self.total(student) - spent)

    def lateness(self, assignment: Assignment, student: str, dates: DueDates, time_ms: int) -> lms.Lateness:
        """How late an attempt at this time is, and what that costs. The attempt need not exist."""
        percent, days = self.cost(assignment, student, dates.due_ms, time_ms)
        return lms.Lateness(late=dates.is_late(time_ms), percent=percent, late_days=days)

    def cost(self, assignment: Assignment, student: str, due_ms: int, time_ms: int) -> tuple[int, int]:
        """The penalty in percent and the late days of an attempt, if it counts."""
        is_late = has_passed_ms(due_ms, time_ms)
        days_available = self.days_available(assignment, student, time_ms) if is_late else 0
        return _cost(assignment, due_ms, time_ms, days_available)

    def _within_limit(self, assignment: Assignment, days: int) -> int:
        limit = self.limit(assignment)
        return days if limit is None else min(days, limit)

    def _load(self, past_term: int, students: Collection[str] | None) -> None:
        wanted = [past_term] if students is None else [past_term, list(students)]
        attempts = sorted(_attempts_at_late_work(of_all=students is None).tuples(*wanted, *wanted))
        if not attempts:
            return
        numbers = sorted({row[1] for row in attempts})
        assignments = rows_by_key(Assignment, numbers)
        extensions, newest, is_excused = Extensions.of(numbers, students), {}, {}
        best: dict[tuple[int, str], tuple[int, int]] = {}
        for _, number, attempt, student, earned, excused, _ in sorted(attempts, key=lambda row: row[2]):
            newest[number, student] = attempt
            if earned is not None:
                is_excused[number, student] = excused
        for time_ms, number, attempt, student, earned, excused, for_student in attempts:
            key, assignment = (number, student), assignments[number]
            if is_excused.get(key) or not (assignment.best_attempt or attempt == newest[key]):
                continue
            due_ms = extensions.due_ms(assignment, student)
            if assignment.best_attempt and earned is not None and not excused:
                percent, days = self.cost(assignment, student, due_ms, time_ms)
                deducted = late_policy(assignment).deducted_hundredths(earned, assignment.maximum, percent)
                # Of equal scores, the one with fewer days spends them.
                rank = earned - deducted, -days
                if key in best and rank < best[key] and not for_student:
                    continue
                best[key] = rank
            self._counting_attempts[student].pop(number, None)
            self._counting_attempts[student][number] = time_ms, due_ms, assignment


def _cost(assignment: Assignment, due_ms: int, time_ms: int, days_available: int) -> tuple[int, int]:
    """The lowest penalty in percent, and the fewest late days that give it."""
    percent_lost = partial(late_policy(assignment).percent_lost, time_ms, due_ms)
    lowest = percent_lost(days_available)
    return lowest, bisect_left(range(days_available), True, key=lambda days: percent_lost(days) == lowest)


LATE_DAYS_RULE: ContextVar[type[LateDays]] = ContextVar("late days", default=LateDays)
"""Entries of earlier rules are applied with another class."""


def load_late_days(past_term: int, students: Collection[str] | None = None) -> LateDays:
    return LATE_DAYS_RULE.get()(past_term, students)


def late_days_by_term(students: Collection[str] | None) -> Callable[[int], LateDays]:
    """Returns a function that loads the late days of a term when they are first needed."""
    return cache(partial(load_late_days, students=students))
