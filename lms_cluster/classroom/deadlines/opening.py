"""What of an assignment has opened to students. Every read that has more than its title and dates asks here.

Time opens the task, and later a quiz's right answers. For an assignment, time stops when it is withdrawn or
its term ends: a copy of it may be the next exam.
"""

from lms_cluster.classroom.times import instant_ms
from protos import lms_pb2 as lms
from storage.state.connection import PARAMETER, CompiledStatement
from storage.state.models.assignments import Assignment, is_published
from storage.state.models.course import CourseTerm

_term_end = CompiledStatement(CourseTerm.select(CourseTerm.ended_ms).where(CourseTerm.number == PARAMETER))


def opening_clock_ms(assignment: Assignment, now_ms: int) -> int:
    """The time that decides what students read: now, or the earlier withdrawal or end of the term."""
    times = [now_ms]
    if assignment.withdrawn_ms is not None:
        times.append(assignment.withdrawn_ms)
    if assignment.past_term:
        times.extend(_term_end.first(assignment.past_term) or ())
    return min(times)


def has_opened(assignment: Assignment, now_ms: int) -> bool:
    """Whether students may read its instructions, rubric, files and questions."""
    if not is_published(assignment):
        return False
    return assignment.opens_ms is None or assignment.opens_ms <= opening_clock_ms(assignment, now_ms)


def was_open(version: lms.NewAssignment, changed_ms: int) -> bool:
    """Whether students could read this version when an instructor stored or replaced it."""
    return (instant_ms(version.opens) or 0) <= changed_ms
