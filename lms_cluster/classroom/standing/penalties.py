"""What lateness costs a piece of work now, by the student's due date and late days."""

from collections.abc import Collection, Iterable
from typing import NamedTuple

from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.due_dates import Extensions, late_policy
from lms_cluster.classroom.standing.late_days import late_days_by_term
from lms_cluster.classroom.standing.stored_grades import StoredGrade
from storage.state.models.assignments import Assignment


class Penalty(NamedTuple):
    """The late penalty of a grade. The fields are in the same order as in Scoring."""

    percent: int = 0
    """The share of the maximum points."""
    deducted_hundredths: int = 0
    late_days: int = 0

    @classmethod
    def stored(cls, grade: StoredGrade) -> Penalty:
        return cls(grade.late_percent, grade.deducted_hundredths, grade.late_days)


NO_PENALTY = Penalty()


class Penalties:
    """Calculates late penalties for these assignments and students (by default, all students). It reads the
    late days once, for the first late work, so change no submissions and grades while it is in use."""

    def __init__(self, assignments: Iterable[int], students: Collection[str] | None = None) -> None:
        self.extensions = Extensions.of(assignments, students)
        self._late_days = late_days_by_term(students)

    def of_grade(self, assignment: Assignment, grade: StoredGrade) -> Penalty:
        if grade.excused:
            return NO_PENALTY
        return self.of(assignment, grade.student, grade.submitted_ms, grade.earned)

    def of(self, assignment: Assignment, student: str, submitted_ms: int, earned: int) -> Penalty:
        """`earned` is in hundredths of a point."""
        if not has_passed_ms(assignment.due_ms, submitted_ms) or not assignment.late_percent:
            return NO_PENALTY
        due_ms = self.extensions.due_ms(assignment, student)
        percent, days = self._late_days(assignment.past_term).cost(assignment, student, due_ms, submitted_ms)
        deducted = late_policy(assignment).deducted_hundredths(earned, assignment.maximum, percent)
        return Penalty(percent, deducted, days)
