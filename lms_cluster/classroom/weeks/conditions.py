"""The conditions for publishing a week."""

from collections.abc import Container

from lms_cluster.classroom import ids
from lms_cluster.classroom.course.assignment_publication import is_due_before
from lms_cluster.classroom.operations import COMMANDS
from lms_cluster.classroom.permissions import Principal, current_rights
from lms_cluster.classroom.week_members import has_unpublished_items, unpublished_assignments
from lms_cluster.errors import LmsError, lms_error
from storage.state.models.people import User
from storage.state.models.weeks import Week


def can_be_published(week: Week, time_ms: int) -> bool:
    """Whether the person who has scheduled the week could publish it at this time."""
    is_too_late = any(is_due_before(each, time_ms) for each in unpublished_assignments(week.number))
    return _author_may_publish(week) and not is_too_late


def is_on_hold(week: Week, impossible: Container[str]) -> bool:
    """Whether items of the week were not published at its time, or will not be. `impossible` are the
    `impossible_schedules`, which leave out an assignment that a time of its own publishes earlier."""
    will_stop = week.publish_ms is not None and (
        not _author_may_publish(week)
        or any(ids.ASSIGNMENT.id(each.number) in impossible for each in unpublished_assignments(week.number))
    )
    return (week.stopped or will_stop) and has_unpublished_items(week.number)


def _author_may_publish(week: Week) -> bool:
    try:
        require_right(week, current_rights(User.get_by_id(week.author_id)))
    except LmsError:
        return False
    return True


def require_right(week: Week, user: Principal) -> None:
    """Raises LmsError WRONG_ROLE, NOT_ALLOWED."""
    COMMANDS["publish_week"].require_role(user)
    if unpublished_assignments(week.number).exists():
        COMMANDS["create_assignment"].require_role(user)


def require_time_to_work(week: Week, time_ms: int) -> None:
    """Raises LmsError DUE_BEFORE_PUBLICATION, also during the minute in which work is due."""
    for assignment in unpublished_assignments(week.number):
        if is_due_before(assignment, time_ms):
            raise lms_error("DUE_BEFORE_PUBLICATION", assignment=ids.ASSIGNMENT.id(assignment.number))
