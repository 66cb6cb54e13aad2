"""One due date for several students, with a number of statements that does not grow with the list."""

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import (
    add_section_dues,
    assignment_to_prepare,
    extended_due_ms,
    extension_item,
)
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.due_dates import Extensions, extended_dates
from lms_cluster.classroom.deadlines.time_requests import grant_fulfilled_requests
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.people.chosen_students import chosen_students
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.rules_versions import EXTENSION_OUTCOME_VERSION
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment, Extension
from storage.state.models.teams import Team, TeamMember
from storage.state.sets import insert_rows, next_number, records, tuples, values


@command(
    "grant_extensions",
    posted="extension_list",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_EXTENSIONS,
    action="grant extensions to several students",
    label="extensions are granted",
)
def grant_extensions(data: lms.NewExtensionList, context: ApplyContext) -> lms.PostResponse:
    assignment = assignment_to_prepare(data.assignment_id, context)
    due_ms, students = extended_due_ms(assignment, data.due), students_to_extend(assignment, data)
    first, author = next_number(Extension), context.author.username
    insert_rows(
        (Extension.assignment, Extension.student, Extension.due_ms, Extension.author, Extension.granted_ms),
        [(assignment.number, student, due_ms, author, context.now_ms) for student in students],
    )
    names = shown_names([author, *students])
    rows = records(Extension.select().where(Extension.number >= first).order_by(Extension.number))
    grant_fulfilled_requests(assignment.number, students, due_ms, author)
    items = [extension_item(row, names[row.student_id], names[author]) for row in rows]
    if context.version >= EXTENSION_OUTCOME_VERSION:
        add_section_dues(rows, items)
    context.notify_each(
        lms.EVENT_KIND_EXTENSION_GRANTED, [(item.id, item.extension.student) for item in items]
    )
    context.object = ids.ASSIGNMENT.id(assignment.number)
    return context.accepted(items=items)


def students_to_extend(assignment: Assignment, data: lms.NewExtensionList) -> list[str]:
    """The chosen students and their teams, without those who already have the date or a later one. Only the
    assignment's own date shortens extensions: it revokes them. Raises LmsError INVALID_FIELD."""
    chosen, due_ms = chosen_students(data.usernames), extended_due_ms(assignment, data.due)
    students = sorted(_with_teams(assignment, set(chosen)))
    if due_ms == assignment.due_ms:
        extended = extended_dates([assignment.number])
        return [student for student in students if extended.get((assignment.number, student), 0) > due_ms]
    dates = Extensions([assignment.number])
    dates.hides_extra_time = True  # extra time is added to the new date too
    return [student for student in students if dates.due_ms(assignment, student) < due_ms]


def _with_teams(assignment: Assignment, students: set[str]) -> set[str]:
    rows = TeamMember.select(TeamMember.team, TeamMember.student).join(Team)
    members = tuples(rows.where(Team.assignment == assignment.number, TeamMember.joined))
    teams = {team for team, student in members if student in students}
    partners = {student for team, student in members if team in teams}
    return students | partners.intersection(values(class_list()))
