"""The effects of the ratings of teammates."""

from __future__ import annotations

from collections.abc import Iterator

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.effects.registry import effects_of, without_effects
from lms_cluster.classroom.ratings.rated_grades import lacking_factors, plan_for
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment

without_effects("rate_team")


def left_out_ratings(assignment: Assignment, students: set[str], version: int) -> Iterator[Effect]:
    """For the release of these students' grades."""
    if count := len(students & lacking_factors(assignment, version)):
        yield Effect("LEAVES_OUT_RATINGS", count=count)


@effects_of("grade_ratings")
def _grading(data: lms.NewRatingGrades, context: ApplyContext) -> Iterator[Effect]:
    plan = plan_for(data, context.version)
    if points := [(each.student, each.base, each.earned) for each in plan.changes]:
        count = len({student for student, *_ in points})
        yield Effect("GRADES_RATINGS", points, plan.cap_percent, plan.weight_percent, count=count)
