"""The due date of each student, and what lateness costs.

A student has the latest of three dates: the assignment's, their section's, and their newest extension.
With a time limit, extra time and added minutes move it further.
Whether work is late depends on the current due date, so an extension can excuse work that was late.
"""

import json
from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import cache, cached_property
from typing import Any, NamedTuple

from peewee import IntegerField, fn

from lms_cluster.classroom.deadline_minutes import has_passed_ms, late_period_ms
from lms_cluster.classroom.deadlines.section_dues import cutoff_with, dues_by_student
from lms_cluster.classroom.deadlines.time_limits import TimeLimits
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.permissions import Principal
from lms_cluster.classroom.times import DAY_MS, days_between_ms
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment, Extension, ExtraAttempt
from storage.state.models.grading import IS_HIDING, FormerRelease, GradeVersion, HiddenFor
from storage.state.models.peer_review import ReviewerLimit
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.sets import among, tuples, values


class LatePolicy(NamedTuple):
    percent: int
    """Share of the maximum points that each interval costs; 0 for no deduction."""
    interval_ms: int
    minimum_percent: int = 0
    """Late penalties do not lower a grade below this share of the maximum points."""
    steps: Sequence[Sequence[int]] = ()
    """The minutes after which each step applies, and its percent. They replace the rate."""

    def percent_lost(self, submitted_ms: int, due_ms: int, late_days: int = 0) -> int:
        """The deduction from full marks, in percent of the maximum points. It begins after `late_days`."""
        start_ms, end_ms = late_period_ms(due_ms, submitted_ms)
        if end_ms <= start_ms or not self.percent or not self.interval_ms:
            return 0

        def late_ms(period_ms: int) -> int:
            """The lateness to compare with a period. Whole days follow the course's clock."""
            if late_days:
                return max(0, days_between_ms(start_ms, end_ms) - late_days * DAY_MS)
            if period_ms % DAY_MS == 0:
                return max(1, days_between_ms(start_ms, end_ms))
            return end_ms - start_ms

        if self.steps:
            steps = ((60_000 * minutes, percent) for minutes, percent in self.steps)
            lost = max((percent for after_ms, percent in steps if late_ms(after_ms) > after_ms), default=0)
        else:
            intervals_begun = -(-late_ms(self.interval_ms) // self.interval_ms)
            lost = self.percent * intervals_begun
        return min(100 - self.minimum_percent, lost)

    def deducted_hundredths(self, earned: int, maximum: int, percent_lost: int) -> int:
        """The deduction. Work below the minimum loses nothing. `earned`, `maximum` and the result are in
        hundredths of a point."""
        minimum = -(-self.minimum_percent * maximum // 100)
        return max(0, min(percent_lost * maximum // 100, earned - minimum, earned))

    def earned_for_score(
        self, score: int, maximum: int, percent_lost: int, *, whole_points: bool = False
    ) -> int | None:
        """The least that gives this score after the deduction, all in hundredths of a point. None if only a
        fraction does, but `whole_points` are needed."""
        step = 100 if whole_points else 1
        # The score itself if the minimum limits the deduction, or else the score before the full deduction.
        for earned in (-(-score // step) * step, score + percent_lost * maximum // 100):
            deducted = self.deducted_hundredths(earned, maximum, percent_lost)
            if earned % step == 0 and earned - deducted == score:
                return earned
        return None


class DueDates(NamedTuple):
    due_ms: int
    cutoff_ms: int | None
    extended: bool = False
    attempts_max: int = 0
    """How often the student can hand in. 0 means unlimited."""
    section: str = ""
    """The section whose due date this is."""
    has_final_grade: bool = False
    """A released grade has set `attempts_max`."""
    is_reviewing: bool = False
    """The student or a teammate has got work to review, which has set `attempts_max`."""

    def is_late(self, submitted_ms: int) -> bool:
        return has_passed_ms(self.due_ms, submitted_ms)

    def is_closed(self, time_ms: int) -> bool:
        return self.cutoff_ms is not None and has_passed_ms(self.cutoff_ms, time_ms)


class Extensions:
    """The due dates and the numbers of attempts for these assignments, of all students or one."""

    def __init__(self, assignments: Iterable[int], student: str | None = None) -> None:
        numbers = list(assignments)
        self._due_ms = extended_dates(numbers, student)
        self._attempts_max = _newest_of(ExtraAttempt, ExtraAttempt.attempts_max, numbers, student)
        self._section_dues = dues_by_student(numbers, student)
        self._whose = numbers, student
        self.hides_extra_time = False

    def seen_by(self, reader: Principal) -> Extensions:
        """The dates to show. Staff who may not read extra time get them without it. Lateness and penalties
        need the real ones."""
        if not reader.is_staff or reader.may(lms.PERMISSION_EXTENSIONS):
            return self
        seen = Extensions(*self._whose)
        seen.hides_extra_time = True
        return seen

    def assume(self, extended: Mapping[tuple[int, str], int]) -> None:
        """Replaces the dates of these extensions, by assignment and student."""
        self._due_ms |= extended

    @cached_property
    def limits(self) -> TimeLimits:
        return TimeLimits(*self._whose)

    @cached_property
    def _graded_attempts(self) -> dict[tuple[int, str], int]:
        """The last attempt that has a released grade, by assignment and student. The student may have read
        the feedback of a hidden one. After an undone release, it counts only if they are known to have."""
        numbers, student = self._whose
        rows = Submission.select(Submission.assignment, Submission.student, Submission.attempt).join(
            GradeVersion
        )
        is_seen = FormerRelease.was_seen & (FormerRelease.hidden_for == HiddenFor.NOBODY)
        former = FormerRelease.select().where(
            FormerRelease.submission == Submission.number, IS_HIDING | is_seen
        )
        is_released = GradeVersion.released_ms.is_null(False)
        rows = rows.where(among(Submission.assignment, numbers), is_released | fn.EXISTS(former))
        if student is not None:
            rows = rows.where(Submission.student == student)
        return {(number, name): attempt for number, name, attempt in sorted(tuples(rows)) if attempt > 0}

    @cached_property
    def _reviewer_limits(self) -> dict[tuple[int, str], int]:
        numbers, student = self._whose
        rows = ReviewerLimit.select().where(among(ReviewerLimit.assignment, numbers))
        if student is not None:
            rows = rows.where(ReviewerLimit.student == student)
        return {(number, name): attempts_max for number, name, attempts_max in tuples(rows)}

    @classmethod
    def of(cls, assignments: Iterable[int], students: Collection[str] | None) -> Extensions:
        """Loads the dates of one student if `students` names only one, and otherwise those of everybody."""
        return cls(assignments, next(iter(students)) if students is not None and len(students) == 1 else None)

    def due_ms(self, assignment: Assignment, student: str) -> int:
        """Returns `dates(...).due_ms`, but is faster, for loops over a class."""
        key = assignment.number, student
        of_section = self._section_dues.get(key)
        due_ms = max(
            assignment.due_ms, self._due_ms.get(key, 0), 0 if of_section is None else of_section.due_ms
        )
        if assignment.limit_minutes and not self.hides_extra_time:
            return self.limits.due_ms(assignment, student, due_ms)
        return due_ms

    def planned_cutoff_ms(self, assignment: Assignment, student: str) -> int | None:
        """The close of a timed quiz with extra time, before added minutes move it."""
        due_ms, cutoff_ms, _ = self._granted(assignment, student)
        if cutoff_ms is None and not assignment.limit_minutes:
            return None
        return self.limits.with_extra_time(assignment, student, max(cutoff_ms or 0, due_ms))

    def _granted(self, assignment: Assignment, student: str) -> tuple[int, int | None, str]:
        """The due date and the cut-off after extensions, and the section whose dates these are."""
        key = assignment.number, student
        due_ms, cutoff_ms, section = assignment.due_ms, assignment.cutoff_ms, ""
        if (of_section := self._section_dues.get(key)) and of_section.due_ms > due_ms:
            due_ms, section = of_section.due_ms, of_section.section
            cutoff_ms = cutoff_with(assignment, of_section)
        if self._due_ms.get(key, 0) > due_ms:
            due_ms, section = self._due_ms[key], ""
        return due_ms, cutoff_ms, section

    def dates(self, assignment: Assignment, student: str) -> DueDates:
        key = assignment.number, student
        due_ms, cutoff_ms, section = self._granted(assignment, student)
        if assignment.limit_minutes and not self.hides_extra_time:
            cutoff_ms = self.limits.cutoff_ms(assignment, student, max(cutoff_ms or 0, due_ms))
            due_ms = self.limits.due_ms(assignment, student, due_ms)
        graded = self._graded_attempts.get(key, 0) if assignment.final_grade else 0
        attempts_max = graded or assignment.attempts_max
        as_reviewer = self._reviewer_limits.get(key, 0) if assignment.reviews else 0
        return DueDates(
            due_ms,
            None if cutoff_ms is None else max(cutoff_ms, due_ms),
            extended=due_ms > assignment.due_ms,
            attempts_max=as_reviewer or (attempts_max and max(attempts_max, self._attempts_max.get(key, 0))),
            section=section,
            has_final_grade=bool(graded),
            is_reviewing=bool(as_reviewer),
        )

    def with_section_date(self) -> Iterable[tuple[int, str]]:
        """Returns the pairs of assignment number and username to which a section's due date applies."""
        return self._section_dues.keys()

    def of_class(self, assignment: Assignment) -> list[DueDates]:
        """Returns the assignment's own dates, and those of each member of the class who has a later one."""
        later = {name for number, name in (*self._due_ms, *self._section_dues) if number == assignment.number}
        if assignment.limit_minutes:
            later |= self.limits.students()
        members = values(class_list(assignment.past_term).where(among(User.username, later))) if later else []
        return [self.dates(assignment, name) for name in ("", *members)]

    def has_later_section(self, assignment: Assignment, student: str, now_ms: int) -> bool:
        """Whether a section with a later due date than the student's is still at work."""
        own_ms = self.due_ms(assignment, student)
        return bool(self._section_dues) and any(
            each.section and each.due_ms > own_ms and not has_passed_ms(each.cutoff_ms or each.due_ms, now_ms)
            for each in self.of_class(assignment)
        )


def extended_dates(assignments: list[int], student: str | None = None) -> dict[tuple[int, str], int]:
    """The due dates of the newest extensions, by assignment and student."""
    return _newest_of(Extension, Extension.due_ms, assignments, student)


def _newest_of(
    table: type[Extension | ExtraAttempt], column: IntegerField, assignments: list[int], student: str | None
) -> dict[tuple[int, str], int]:
    """The newest value by assignment and student."""
    wanted = [assignments] if student is None else [assignments, student]
    rows = _values_of(table, column, of_one=student is not None).tuples(*wanted)
    return {(number, name): value for number, name, value in rows}


@cache
def _values_of(
    table: type[Extension | ExtraAttempt], column: IntegerField, *, of_one: bool
) -> CompiledSelect[Any]:
    query = table.select(table.assignment, table.student, column).order_by(table.number)
    query = query.where(table.assignment.in_(LIST_PARAMETER))
    return CompiledSelect(query.where(table.student == PARAMETER) if of_one else query)


def due_dates(assignment: Assignment, student: str) -> DueDates:
    return Extensions([assignment.number], student).dates(assignment, student)


def due_ms_for(assignment: Assignment, student: str) -> int:
    return due_dates(assignment, student).due_ms


def late_policy(assignment: Assignment) -> LatePolicy:
    steps = json.loads(assignment.late_steps) if assignment.late_steps else ()
    return LatePolicy(
        assignment.late_percent, assignment.late_interval_ms, assignment.late_minimum_percent, steps
    )


def lateness_at(assignment: Assignment, dates: DueDates, time_ms: int) -> lms.Lateness:
    """Returns the lateness of work at `time_ms`, before any free late days are spent."""
    percent = late_policy(assignment).percent_lost(time_ms, dates.due_ms)
    return lms.Lateness(late=dates.is_late(time_ms), percent=percent)
