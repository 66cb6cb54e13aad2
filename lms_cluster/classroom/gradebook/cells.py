"""A cell of the gradebook has one student's attempts at one assignment, each with its newest grade."""

from collections.abc import Iterable, Mapping, Sequence
from functools import cache
from typing import Final, NamedTuple

from peewee import JOIN, fn

from lms_cluster.classroom.standing.grade_versions import EARNED, counting_attempt, has_not_ended, is_newest
from lms_cluster.classroom.standing.stored_grades import StoredGrade
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.grading import GradeVersion
from storage.state.models.submissions import Submission
from storage.state.sets import grouped

NO_GRADE: Final = -1
EXCUSED: Final = -2
"""Any other value of a cell is its points before the late penalty, in hundredths."""


class CellAttempt(NamedTuple):
    number: int
    attempt: int = 0
    submitted_ms: int = 0
    team_submission: int | None = None
    earned: int = NO_GRADE
    deducted: int = 0
    excused: bool = False
    for_student: bool = False
    released_ms: int | None = None

    @property
    def score(self) -> int:
        return self.earned - self.deducted

    @property
    def is_graded(self) -> bool:
        return self.earned != NO_GRADE

    @property
    def is_settled(self) -> bool:
        """Whether it was handed in, is excused, or has points. `expectations.is_settled` says so in SQL."""
        return self.attempt > 0 or self.excused or self.earned > 0


@cache
def _attempts(with_drafts: bool) -> CompiledSelect[Submission]:
    is_grade = (GradeVersion.submission == Submission.number) & is_newest(released=not with_drafts)
    return CompiledSelect(
        Submission.select(
            Submission.assignment,
            Submission.student,
            Submission.number,
            Submission.attempt,
            Submission.submitted_ms,
            Submission.team_submission,
            fn.COALESCE(EARNED, NO_GRADE),
            fn.COALESCE(GradeVersion.deducted_hundredths, 0),
            GradeVersion.excused,
            GradeVersion.for_student,
            GradeVersion.released_ms,
        )
        .join(GradeVersion, JOIN.LEFT_OUTER, on=is_grade)
        .where(
            Submission.assignment.in_(LIST_PARAMETER), Submission.student.in_(LIST_PARAMETER), has_not_ended()
        )
        .order_by(Submission.assignment, Submission.student, Submission.attempt)
    )


def load_cells(
    assignments: Iterable[int], students: Iterable[str], *, with_drafts: bool = True
) -> Mapping[tuple[int, str], list[CellAttempt]]:
    """Returns the attempts, the oldest first, by assignment number and username. Other keys give none."""
    rows = _attempts(with_drafts).tuples(list(assignments), list(students))
    return grouped((row[:2], CellAttempt._make(row[2:])) for row in rows)


def counting(attempts: Sequence[CellAttempt], *, best: bool) -> CellAttempt | None:
    """Returns the attempt whose grade the cell shows."""
    if len(attempts) == 1:
        return attempts[0] if attempts[0].is_graded else None
    graded = [each for each in attempts if each.is_graded]
    return counting_attempt(graded, best=best) if graded else None


def value_of(grade: CellAttempt | StoredGrade | None) -> int:
    if grade is None:
        return NO_GRADE
    return EXCUSED if grade.excused else grade.earned
