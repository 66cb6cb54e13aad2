"""A later due date, or another attempt, for a student and their team."""

from collections.abc import Iterator, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import (
    add_section_dues,
    assignment_item,
    assignment_to_prepare,
    existing_student,
    extend_due_date,
    extension_item,
    extra_attempts,
)
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.due_dates import due_dates, due_ms_for
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.names import named_people, shown_name
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.rules_versions import (
    EXTENSION_OUTCOME_VERSION,
    LATE_HOLD_VERSION,
    TEAM_RULES_VERSION,
)
from lms_cluster.classroom.submissions.submissions import attempt_count, can_submit
from lms_cluster.classroom.teams.team_submissions import joined_members, team_of
from lms_cluster.classroom.times import timestamp, utc
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from storage.state.events import Audience
from storage.state.models.assignments import Assignment, ExtraAttempt
from storage.state.models.peer_review import ReviewerLimit

declare_event(
    lms.EVENT_KIND_ATTEMPT_ALLOWED,
    of=lms.KIND_ASSIGNMENT,
    mail=MailText(en="You can hand in again", de="Du kannst noch einmal abgeben"),
)
declare_event(
    lms.EVENT_KIND_EXTENSION_GRANTED,
    of=lms.KIND_EXTENSION,
    mail=MailText(en="Your due date has changed", de="Deine Frist hat sich geändert"),
)


@command(
    "grant_extension",
    posted="extension",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_EXTENSIONS,
    action="grant extensions",
    label="an extension is granted",
)
def grant_extension(data: lms.NewExtension, context: ApplyContext) -> lms.PostResponse:
    """A date in the past excuses late work. The assignment's own date revokes an extension. The other members
    of a team get the same date, unless they have a later one of their own."""
    assignment = assignment_to_prepare(data.assignment_id, context)
    student = existing_student(data.student)
    before_ms = due_ms_for(assignment, student.username)
    extensions = [extend_due_date(assignment, student, data.due, context)]
    if context.version >= TEAM_RULES_VERSION:
        for member in extended_members(assignment, student.username, before_ms, extensions[0].due_ms):
            extensions.append(extend_due_date(assignment, existing_student(member), data.due, context))
    context.detail = ids.ASSIGNMENT.id(assignment.number)
    if not context.has_private_audit:
        context.detail += f" for {student.username}"
    for extension in extensions:
        id_ = ids.EXTENSION.id(extension.number)
        context.notify(lms.EVENT_KIND_EXTENSION_GRANTED, id_, Audience.PERSON, extension.student_id)
    item = extension_item(extensions[0], shown_name(student), shown_name(context.author))
    if context.version >= EXTENSION_OUTCOME_VERSION:
        add_section_dues(extensions[:1], [item])
    members = [extension.student_id for extension in extensions]
    return context.accepted(item, teammates=_teammates(student.username, members, context))


def _teammates(student: str, members: Sequence[str], context: ApplyContext) -> list[lms.Person]:
    """Names the other members, for the response."""
    if context.version < EXTENSION_OUTCOME_VERSION:
        return []
    return named_people([member for member in members if member != student])


def extended_members(assignment: Assignment, student: str, before_ms: int, new_ms: int) -> Iterator[str]:
    """The members of the student's team whose due date follows if the student's moves."""
    team = team_of(assignment, student)
    for member in [] if team is None else joined_members(team):
        own_ms = due_ms_for(assignment, member)
        if own_ms != new_ms and (own_ms < new_ms or own_ms == before_ms):
            yield member


@command(
    "allow_attempt",
    posted="extra_attempt",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_EXTENSIONS,
    action="allow another attempt",
    label="another attempt is allowed",
    final="FINAL_CHANGE",
)
def allow_attempt(data: lms.NewExtraAttempt, context: ApplyContext) -> lms.PostResponse:
    """The other members of a team also get one, because they would keep the earlier work otherwise. A new due
    date applies to earlier attempts as well."""
    assignment = assignment_to_prepare(data.assignment_id, context)
    student = existing_student(data.student)
    id_ = ids.ASSIGNMENT.id(assignment.number)
    is_open = can_submit(assignment, student.username, context.now_ms)
    if is_open and not (data.HasField("due") or _may_be_held(assignment, student.username, context)):
        raise lms_error("ATTEMPTS_LEFT", assignment=id_, student=shown_name(student))
    if data.HasField("due"):
        extend_due_date(assignment, student, data.due, context)
    due_ms = due_ms_for(assignment, student.username)
    team = team_of(assignment, student.username)
    members = [student.username] if team is None else joined_members(team)
    for member in members:
        if data.HasField("due") and due_ms_for(assignment, member) < due_ms:
            extend_due_date(assignment, existing_student(member), timestamp(due_ms), context)
        _allow(assignment, member, context)
        context.notify(lms.EVENT_KIND_ATTEMPT_ALLOWED, id_, Audience.PERSON, member)
    item = assignment_item(assignment, submissions=0)
    item.assignment.extra_attempts.extend(extra_attempts(assignment))
    return context.accepted(item, teammates=_teammates(student.username, members, context))


def _may_be_held(assignment: Assignment, student: str, context: ApplyContext) -> bool:
    """Whether the student's next attempt is late, so that it may wait for staff unless they allow it."""
    if context.version < LATE_HOLD_VERSION or quizzes_of([assignment.number]):
        return False
    return due_dates(assignment, student).is_late(context.now_ms)


def _allow(assignment: Assignment, student: str, context: ApplyContext) -> None:
    """Raises LmsError INVALID_FIELD if the cut-off has passed."""
    dates = due_dates(assignment, student)
    if dates.cutoff_ms is not None and dates.is_closed(context.now_ms):
        id_ = ids.ASSIGNMENT.id(assignment.number)
        raise invalid_field("due", "NEEDED_AFTER_CUTOFF", assignment=id_, cutoff=utc(dates.cutoff_ms))
    used = attempt_count(assignment, student)
    if dates.is_reviewing:
        limit = ReviewerLimit.insert(assignment=assignment, student=student, attempts_max=used + 1)
        limit.on_conflict_replace().execute()
    if 0 < dates.attempts_max <= used or _may_be_held(assignment, student, context):
        ExtraAttempt.create(
            assignment=assignment,
            student=student,
            attempts_max=used + 1,
            author=context.author.username,
            allowed_ms=context.now_ms,
        )
