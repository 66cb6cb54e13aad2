"""Records a student's place in the class before it changes, so that `enrolments.py` can look back."""

from __future__ import annotations

from collections.abc import Iterable

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.rules_versions import EXPECTATIONS_VERSION
from lms_cluster.classroom.section_members import sections_by_user
from protos import lms_pb2 as lms
from storage.state.models.people import User
from storage.state.models.sections import FormerEnrolment
from storage.state.sets import among, insert_rows, tuples

_COLUMNS = (
    FormerEnrolment.student,
    FormerEnrolment.enrolled,
    FormerEnrolment.disabled,
    FormerEnrolment.sections,
    FormerEnrolment.until_ms,
)


def note_new_students(usernames: Iterable[str], context: ApplyContext) -> None:
    """Call it after their accounts are made."""
    if context.version >= EXPECTATIONS_VERSION:
        insert_rows(_COLUMNS, ((name, False, False, "", context.now_ms) for name in usernames))


def before_enrolment_changes(usernames: Iterable[str], context: ApplyContext) -> None:
    """Call it before users change sections, are disabled or enabled, or return from a past term."""
    if context.version < EXPECTATIONS_VERSION or not (wanted := list(usernames)):
        return
    students = User.select(User.username, User.left_term == 0, User.disabled).order_by(User.username)
    rows = tuples(students.where(among(User.username, wanted), User.role == lms.ROLE_STUDENT))
    sections = sections_by_user(row[0] for row in rows)
    insert_rows(_COLUMNS, ((*row, ",".join(sections[row[0]]), context.now_ms) for row in rows))
