"""The effects of creating an assignment, and its last change as an effect of other writes."""

from collections.abc import Iterator

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.late_policies import takes_default
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.standing.stored_rules import course_rules
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment, AssignmentVersion
from storage.state.sets import tuples


@effects_of("create_assignment")
def _create_assignment_effects(data: lms.NewAssignment, context: ApplyContext) -> Iterator[Effect]:
    rules = course_rules(0)
    if rules.HasField("late") and takes_default(data):
        yield Effect("GETS_LATE_PENALTY", rules.late)


def last_change(assignment: Assignment) -> Iterator[Effect]:
    changes = AssignmentVersion.select(AssignmentVersion.version, AssignmentVersion.author)
    changes = changes.where(AssignmentVersion.assignment == assignment.number)
    for version, author in tuples(changes.order_by(AssignmentVersion.version.desc()).limit(1)):
        yield Effect(
            "CHANGED_ASSIGNMENT", version, assignment=ids.ASSIGNMENT.id(assignment.number), author=author
        )
