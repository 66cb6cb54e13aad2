"""While a student's time limit runs, they neither write to the class nor read what the class writes."""

from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.quizzes.attempt_rows import running_attempts
from lms_cluster.classroom.rules_versions import PAUSED_FORUM_VERSION
from lms_cluster.errors import lms_error


class Pause(NamedTuple):
    quiz_id: str
    since_ms: int


def forum_pause(username: str, now_ms: int) -> Pause | None:
    """Returns the pause of the user's earliest attempt whose time runs, if there is one."""
    running = min(running_attempts(username, now_ms), key=lambda each: each.started_ms, default=None)
    return Pause(ids.ASSIGNMENT.id(running.assignment_id), running.started_ms) if running else None


def authors_pause(context: ApplyContext) -> Pause | None:
    if context.version < PAUSED_FORUM_VERSION:
        return None
    return forum_pause(context.author.username, context.now_ms)


def require_no_pause(context: ApplyContext) -> None:
    """Call it before a write that the class reads. Raises LmsError FORUM_PAUSED."""
    if pause := authors_pause(context):
        raise lms_error("FORUM_PAUSED", assignment=pause.quiz_id)
