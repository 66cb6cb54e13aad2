"""Work of which graders have saved some parts. It has no grade, so no release includes it."""

from collections.abc import Sequence
from functools import lru_cache

from peewee import ModelSelect, fn

from lms_cluster.classroom.context import without_index
from lms_cluster.classroom.people.accounts import class_list
from storage.state.cached_selects import CachedSelect
from storage.state.connection import LIST_PARAMETER
from storage.state.models.assignments import Assignment
from storage.state.models.grading import GradeVersion
from storage.state.models.submissions import Submission
from storage.state.models.working_copies import GradedPart
from storage.state.sets import values


def _saved_parts(past_term: int) -> ModelSelect[GradedPart]:
    later = Submission.alias()
    is_later = (later.assignment == Submission.assignment) & (later.student == Submission.student)
    is_later &= without_index(later.attempt) > Submission.attempt
    return (
        GradedPart.select(GradedPart.part)
        .join(Submission)
        .join(Assignment)
        .where(~GradedPart.in_grade, Submission.student.in_(class_list(past_term)))
        .where(~fn.EXISTS(GradeVersion.select().where(GradeVersion.submission == GradedPart.submission)))
        .where(Assignment.best_attempt | ~fn.EXISTS(later.select().where(is_later)))
    )


@lru_cache(maxsize=8)
def _counts_in(past_term: int) -> CachedSelect[GradedPart]:
    pieces = fn.COUNT(fn.COALESCE(Submission.team_submission, Submission.number).distinct())
    rows = _saved_parts(past_term).select(Submission.assignment, pieces).group_by(Submission.assignment)
    waiting = GradedPart.alias()
    begun = Submission.number.in_(waiting.select(waiting.submission).where(~waiting.in_grade))
    return CachedSelect(rows.where(begun, without_index(Submission.assignment).in_(LIST_PARAMETER)))


def count_partly_graded(assignments: Sequence[Assignment]) -> dict[int, int]:
    """Returns the number of such pieces by the number of their assignment."""
    counts: dict[int, int] = {}
    for term in sorted({row.past_term for row in assignments}):
        counts.update(_counts_in(term).of([row.number for row in assignments if row.past_term == term]))
    return counts


def saved_part_names(assignment: Assignment) -> set[str]:
    return set(values(_saved_parts(assignment.past_term).where(Submission.assignment == assignment)))
