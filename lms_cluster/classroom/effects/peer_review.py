"""The effects of peer review."""

from __future__ import annotations

from collections.abc import Iterator

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.effects.registry import effects_of, without_effects
from lms_cluster.classroom.peer_review.dealing import plan_claim
from lms_cluster.classroom.peer_review.grades import plan_grades
from lms_cluster.classroom.peer_review.writing import own_review
from lms_cluster.classroom.points import points_text, rubric_of
from protos import lms_pb2 as lms

without_effects("hide_review")


@effects_of("write_review")
def _writing(data: lms.NewPeerReview, context: ApplyContext) -> Iterator[Effect]:
    assignment = own_review(data.id, context).assignment
    id_ = ids.ASSIGNMENT.id(assignment.number)
    yield Effect("GRADES_OUT_OF", assignment=id_, points_max=points_text(assignment.maximum))
    for place, line in enumerate(rubric_of(assignment)):
        yield Effect("CRITERION_OUT_OF", place, text=line.criterion, points_max=str(line.points))


@effects_of("claim_review")
def _claiming(data: lms.NewReviewClaim, context: ApplyContext) -> Iterator[Effect]:
    (pool, _), student = plan_claim(data, context), context.author.username
    if pool.can_change(student):
        yield Effect("ENDS_OWN_ATTEMPTS", pool.newest[student].attempt)
    if others := [
        member for member in pool.team_of(student) if member != student and pool.can_change(member)
    ]:
        yield Effect("ENDS_TEAM_ATTEMPTS", students=others)


@effects_of("grade_reviews")
def _grading(data: lms.NewReviewGrades, context: ApplyContext) -> Iterator[Effect]:
    """The sentences for attendance fit all calculated grades."""
    plan = plan_grades(data, context)
    yield Effect("GRADES_ATTENDANCE", plan.grades, count=len(plan.grades))
    if plan.kept:
        yield Effect("KEEPS_ATTENDANCE_GRADES", students=plan.kept)
