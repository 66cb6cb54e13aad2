"""Which version of a grade counts."""

from __future__ import annotations

from collections.abc import Sequence
from functools import lru_cache
from typing import NamedTuple

from peewee import Expression, Function, fn

from lms_cluster.classroom.context import without_index
from lms_cluster.classroom.people.accounts import class_list
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.grading import GradeVersion
from storage.state.models.submissions import Submission


def is_newest(*, released: bool = False) -> Expression:
    """A condition on GradeVersion: the newest version of its submission, or the newest released one."""
    version = GradeVersion.alias()
    newest = version.select(fn.MAX(version.version)).where(version.submission == GradeVersion.submission)
    if released:
        newest = newest.where(version.released_ms.is_null(False))
    condition: Expression = GradeVersion.version == newest
    return condition


def is_superseded() -> Function:
    """A condition on GradeVersion joined with Submission: a later attempt is graded."""
    later, graded = Submission.alias(), GradeVersion.alias()
    of_later = later.select(later.number).join(graded, on=(graded.submission == later.number))
    of_later = of_later.where(
        (later.assignment == Submission.assignment)
        & (later.student == Submission.student)
        & (without_index(later.number) > Submission.number)
    )
    return fn.EXISTS(of_later)


class GradeCounts(NamedTuple):
    """Of the students of the class, by their newest grades."""

    graded: int = 0
    """Without those who are excused."""
    drafts: int = 0


def count_grades(assignments: Sequence[Assignment]) -> dict[int, GradeCounts]:
    """By assignment number."""
    counts: dict[int, GradeCounts] = {}
    for past_term in sorted({row.past_term for row in assignments}):
        of_term = [row.number for row in assignments if row.past_term == past_term]
        found = _counts_in(past_term).tuples(of_term)
        counts |= {number: GradeCounts(graded, drafts) for number, graded, drafts in found}
    return counts


@lru_cache(maxsize=8)
def _counts_in(past_term: int) -> CompiledSelect[GradeVersion]:
    """By the numbers of assignments."""
    of_class = Submission.student.in_(class_list(past_term))
    return CompiledSelect(
        GradeVersion.select(
            Submission.assignment,
            fn.SUM(GradeVersion.excused == 0),
            fn.SUM(GradeVersion.released_ms.is_null()),
        )
        .join(Submission)
        .where(Submission.assignment.in_(LIST_PARAMETER) & of_class)
        .where(is_newest() & ~is_superseded())
        .group_by(Submission.assignment)
    )
