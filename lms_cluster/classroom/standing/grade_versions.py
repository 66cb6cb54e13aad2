"""Which version of a grade counts, and which attempt."""

from collections.abc import Sequence
from functools import lru_cache
from typing import Protocol

from peewee import SQL, Case, Expression, Function, NodeList, fn

from lms_cluster.classroom.context import without_index
from lms_cluster.classroom.people.accounts import class_list
from storage.state.cached_selects import CachedSelect
from storage.state.connection import LIST_PARAMETER
from storage.state.models.assignments import Assignment
from storage.state.models.grade_marks import GradeMark
from storage.state.models.grading import GradeVersion, RubricScore
from storage.state.models.submissions import Submission

_later, _graded, _assignment = Submission.alias(), GradeVersion.alias(), Assignment.alias()
_version = GradeVersion.alias()

EARNED = 100 * GradeVersion.points + GradeVersion.hundredths
LINE_SCORE = 100 * RubricScore.points + RubricScore.hundredths
IS_MARK_OF_GRADE = (GradeMark.submission == GradeVersion.submission) & (
    GradeMark.version == GradeVersion.version
)
IS_SCORE_OF_GRADE = (RubricScore.submission == GradeVersion.submission) & (
    RubricScore.version == GradeVersion.version
)


def has_not_ended() -> Expression:
    """A condition on a graded Submission: it is neither an ended zero for missing work nor set aside."""
    condition: Expression = without_index(Submission.attempt) >= 0
    return condition


def is_newest(*, released: bool = False, also_ended: bool = False) -> Expression:
    """A condition on GradeVersion joined with Submission: the newest version of its submission, or the newest
    released one."""
    newest = _version.select(fn.MAX(_version.version)).where(_version.submission == GradeVersion.submission)
    if released:
        newest = newest.where(_version.released_ms.is_null(False))
    condition: Expression = GradeVersion.version == newest
    return condition if also_ended else condition & has_not_ended()


def has_released_points() -> Function:
    """A condition on Submission: its student sees a grade for it that is no excuse."""
    shown = GradeVersion.select().where(
        GradeVersion.submission == Submission.number, is_newest(released=True)
    )
    return fn.EXISTS(shown.where(~GradeVersion.excused))


def is_superseded() -> Function:
    """A condition on GradeVersion joined with Submission: a later, graded attempt replaces it."""
    of_later = _later.select(_later.number).join(_graded, on=(_graded.submission == _later.number))
    of_later = of_later.where(
        (_later.assignment == Submission.assignment)
        & (_later.student == Submission.student)
        & (without_index(_later.number) > Submission.number)
        & (_later.set_aside_attempt == 0)
        & _later.assignment.not_in(_assignment.select(_assignment.number).where(_assignment.best_attempt))
    )
    return fn.EXISTS(of_later)


class Scored(Protocol):
    @property
    def score(self) -> int: ...
    @property
    def excused(self) -> bool: ...
    @property
    def for_student(self) -> bool: ...


def counting_attempt[ScoredT: Scored](attempts: Sequence[ScoredT], *, best: bool) -> ScoredT:
    """Picks the grade that counts from a student's graded attempts, the oldest first. Of equal scores, the
    newest is the best. An excuse counts if no later attempt is graded. A grade for the student replaces those
    of earlier attempts."""
    if not best or attempts[-1].excused:
        return attempts[-1]
    first = max((place for place, each in enumerate(attempts) if each.for_student), default=0)
    return max((each for each in reversed(attempts[first:]) if not each.excused), key=lambda each: each.score)


def count_grades(assignments: Sequence[Assignment]) -> dict[int, tuple[int, int, int]]:
    """By assignment number: how many students of the class have a grade that is no excuse, how many a draft,
    and how many see points."""
    counts: dict[int, tuple[int, int, int]] = {}
    for past_term in sorted({row.past_term for row in assignments}):
        of_term = [row.number for row in assignments if row.past_term == past_term]
        released = dict(_released_in(past_term).of(of_term))
        for number, graded, drafts in _counts_in(past_term).of(of_term):
            counts[number] = graded, drafts, released.get(number, 0)
    return counts


@lru_cache(maxsize=8)
def _released_in(past_term: int) -> CachedSelect[Submission]:
    return CachedSelect(
        Submission.select(Submission.assignment, fn.COUNT(Submission.student.distinct()))
        .where(Submission.assignment.in_(LIST_PARAMETER), Submission.student.in_(class_list(past_term)))
        .where(has_released_points())
        .group_by(Submission.assignment)
    )


def _students_with(condition: Expression) -> Function:
    return fn.COUNT(NodeList((SQL("DISTINCT"), Case(None, [(condition, Submission.student)]))))


@lru_cache(maxsize=8)
def _counts_in(past_term: int) -> CachedSelect[GradeVersion]:
    of_class = Submission.student.in_(class_list(past_term))
    return CachedSelect(
        GradeVersion.select(
            Submission.assignment,
            _students_with(GradeVersion.excused == 0),
            _students_with(GradeVersion.released_ms.is_null()),
        )
        .join(Submission)
        .where(Submission.assignment.in_(LIST_PARAMETER) & of_class)
        .where(is_newest() & ~is_superseded())
        .group_by(Submission.assignment)
    )
