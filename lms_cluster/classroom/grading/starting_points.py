"""The points with which the marking of a piece of work begins."""

from lms_cluster.classroom.autograding.points import missed_in_tests
from lms_cluster.classroom.standing.mark_points import Start
from lms_cluster.classroom.standing.markings import starts
from storage.state.models.assignments import Assignment


def start_of(assignment: Assignment, submission: int) -> Start:
    """Returns the points that the work has now before any comment."""
    start = starts({submission: assignment.number})[submission]
    if start.automatic is None:
        return start._replace(missed=missed_in_tests(assignment, submission))
    return start
