"""Refuses every command after which an assignment would be due before its scheduled publication.

The due date, the time of the publication and the assignment's week are set by different commands, in any
order. So the rule checks the assignments that a command has touched.
"""

from collections.abc import Collection

from lms_cluster.classroom import ids
from lms_cluster.classroom.course.assignment_publication import is_due_before
from lms_cluster.classroom.times import utc
from lms_cluster.errors import lms_error
from storage.state.connection import CompiledSelect
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.schedule import WITH_WEEK_MS, publication_times
from storage.state.models.weeks import Week
from storage.state.sets import tuples

_unpublished = CompiledSelect(
    Assignment.select()
    .where(~IS_PUBLISHED, Assignment.past_term == 0, Assignment.withdrawn_ms.is_null())
    .order_by(Assignment.number)
)


def impossible_schedules() -> dict[str, int]:
    """By the id of the assignment: the time of the publication that would be stopped."""
    assignments = {ids.ASSIGNMENT.id(each.number): each for each in _unpublished.rows()}
    if not assignments:
        return {}
    own_times = publication_times(list(assignments))
    weeks = Week.select(Week.number, Week.publish_ms).where(Week.publish_ms.is_null(False))
    week_times = {ids.WEEK.id(number): at_ms for number, at_ms in tuples(weeks)}
    found = {}
    for id_, assignment in assignments.items():
        # The earlier of the two times publishes it.
        at_ms = min(
            own_times.get(id_, WITH_WEEK_MS), week_times.get(assignment.awaited_week_id, WITH_WEEK_MS)
        )
        if at_ms != WITH_WEEK_MS and is_due_before(assignment, at_ms):
            found[id_] = at_ms
    return found


def require_possible_schedules(assignments: Collection[int]) -> None:
    """An earlier release may have left other impossible ones, which must not block a command. Raises
    LmsError DUE_BEFORE_SCHEDULE."""
    changed = {ids.ASSIGNMENT.id(number) for number in assignments}
    for id_, at_ms in impossible_schedules().items():
        if id_ in changed:
            raise lms_error("DUE_BEFORE_SCHEDULE", opens=utc(at_ms))
