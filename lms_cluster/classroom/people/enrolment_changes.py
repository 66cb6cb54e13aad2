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


def before_enrolment_changes(usernames: Iterable[str], context: ApplyContext) -> None:
    """Call it before users change sections, are disabled or enabled, or return from a past term."""
    if context.version < EXPECTATIONS_VERSION or not (wanted := list(usernames)):
        return
    students = User.select(User.username, ~User.disabled & (User.left_term == 0)).order_by(User.username)
    in_class = dict(tuples(students.where(among(User.username, wanted), User.role == lms.ROLE_STUDENT)))
    sections = sections_by_user(in_class)
    insert_rows(
        (
            FormerEnrolment.student,
            FormerEnrolment.until_ms,
            FormerEnrolment.in_class,
            FormerEnrolment.sections,
        ),
        ((name, context.now_ms, was_in, ",".join(sections[name])) for name, was_in in in_class.items()),
    )
