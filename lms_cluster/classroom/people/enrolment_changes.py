"""Records a student's place in the class before it changes, so that `enrolments.py` can look back."""

from collections.abc import Iterable

from peewee import fn

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.rules_versions import EXPECTATIONS_VERSION
from lms_cluster.classroom.section_members import sections_by_user
from protos import lms_pb2 as lms
from storage.state.models.people import User
from storage.state.models.sections import FormerEnrolment
from storage.state.sets import among, delete_rows, insert_rows, tuples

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


def take_back_enrolment_changes(usernames: Iterable[str]) -> None:
    """Call it after an undo. It deletes the newest record of each student who has that place again, so the
    mistake counts for no meeting."""
    wanted = list(usernames)
    sections = sections_by_user(wanted)
    newest = FormerEnrolment.select(fn.MAX(FormerEnrolment.number)).group_by(FormerEnrolment.student)
    newest = newest.where(among(FormerEnrolment.student, wanted), FormerEnrolment.past_term == 0)
    rows = FormerEnrolment.select(FormerEnrolment.number, User.username, FormerEnrolment.sections).join(User)
    rows = rows.where(
        FormerEnrolment.number.in_(newest),
        FormerEnrolment.enrolled,
        FormerEnrolment.disabled == User.disabled,
    )
    same = [(number,) for number, name, names in tuples(rows) if names == ",".join(sections[name])]
    delete_rows([FormerEnrolment.number], same)
