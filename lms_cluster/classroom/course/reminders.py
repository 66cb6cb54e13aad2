"""The automatic notifications when an assignment opens or is due soon."""

from collections.abc import Sequence

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadline_minutes import first_ms
from lms_cluster.classroom.deadlines.due_dates import Extensions, due_ms_for
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import class_list, is_in_class
from lms_cluster.classroom.people.groups import linked_groups
from lms_cluster.classroom.permissions import CLUSTER
from lms_cluster.classroom.rules_versions import (
    EXPECTATIONS_VERSION,
    RESIT_REMINDERS_VERSION,
    STANDING_VERSION,
)
from lms_cluster.classroom.scheduled_work import Stage, when_due
from lms_cluster.classroom.standing.expectations import Expectations, calculated_columns
from lms_cluster.classroom.standing.resits import resit_takers
from lms_cluster.classroom.times import REMIND_AHEAD_MS
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import AnnounceOpening, RemindOfDue
from storage.state.events import Audience
from storage.state.models.assignments import IS_PUBLISHED, Assignment, Extension, Reminder, is_published
from storage.state.models.people import User
from storage.state.models.sections import SectionDue
from storage.state.models.submissions import Submission
from storage.state.sets import values

declare_event(
    lms.EVENT_KIND_ASSIGNMENT_OPENED,
    of=lms.KIND_ASSIGNMENT,
    mail=MailText(en="An assignment is open", de="Eine Aufgabe ist geöffnet"),
)
declare_event(lms.EVENT_KIND_DUE_SOON, of=lms.KIND_ASSIGNMENT, mail=MailText(en="Due soon", de="Bald fällig"))


def assignments_to_announce(now_ms: int) -> list[str]:
    """Ids of assignments that have opened without a notification, also if they were open before. Apply uses
    this as well, with the entry's time, so that each is announced once."""
    opened = Assignment.select(Assignment.number).where(
        (Assignment.announced_ms.is_null() | (Assignment.announced_ms < Assignment.opens_ms))
        & Assignment.withdrawn_ms.is_null()
        & IS_PUBLISHED
        & (Assignment.opens_ms <= now_ms)
        & (Assignment.cutoff_ms.is_null() | (Assignment.cutoff_ms >= first_ms(now_ms)))
        & (Assignment.past_term == 0)
    )
    return [ids.ASSIGNMENT.id(number) for number in values(opened.order_by(Assignment.number))]


def due_reminders(now_ms: int) -> list[tuple[str, str]]:
    """The reminders to send now, as (assignment id, student). An empty student means everybody without a date
    of their own. Students who learnt the date less than a day before it get no reminder."""
    assignments = Assignment.select(Assignment.number, Assignment.due_ms).where(
        (Assignment.due_ms > now_ms)
        & (Assignment.due_ms <= now_ms + REMIND_AHEAD_MS)
        & (Assignment.announced_ms <= Assignment.due_ms - REMIND_AHEAD_MS)
        & (Assignment.opens_ms.is_null() | (Assignment.opens_ms <= now_ms))
        & Assignment.withdrawn_ms.is_null()
        & IS_PUBLISHED
        & (Assignment.past_term == 0)
    )
    dates = [(number, "", due_ms) for number, due_ms in assignments.tuples().iterator()]
    dates += _own_dates(now_ms)
    columns = calculated_columns() if dates else ()
    return [
        (ids.ASSIGNMENT.id(number), student)
        for number, student, due_ms in dates
        if number not in columns and not _is_reminded(number, student, due_ms)
    ]


def _own_dates(now_ms: int) -> list[tuple[int, str, int]]:
    """(assignment, student, due date) of those with an extension or a date of their section who are to be
    reminded now."""
    extended = _extended_dates(now_ms)
    soon = SectionDue.due_ms.between(now_ms + 1, now_ms + REMIND_AHEAD_MS)
    known = SectionDue.select(SectionDue.assignment).where(
        soon & (SectionDue.set_ms <= SectionDue.due_ms - REMIND_AHEAD_MS)
    )
    is_announced = (
        Assignment.withdrawn_ms.is_null()
        & (Assignment.past_term == 0)
        & IS_PUBLISHED
        & Assignment.announced_ms.is_null(False)
    )
    wanted = Assignment.number.in_(known) | Assignment.number.in_([number for number, _, _ in extended])
    assignments = {row.number: row for row in Assignment.select().where(wanted & is_announced)}
    extensions = Extensions(assignments)
    dates = {}
    for number, student, extended_ms in extended:
        # Extra time moves an extension too.
        due_ms = extensions.due_ms(assignments[number], student) if number in assignments else extended_ms
        if due_ms <= now_ms + REMIND_AHEAD_MS:
            dates[number, student] = due_ms
    students = set(values(class_list())) if assignments else set()
    for number, student in extensions.with_section_date():
        own = extensions.dates(assignments[number], student)
        if own.section:
            dates.pop((number, student), None)
            if student in students and now_ms < own.due_ms <= now_ms + REMIND_AHEAD_MS:
                dates[number, student] = own.due_ms
    return [(number, student, due_ms) for (number, student), due_ms in dates.items()]


def _extended_dates(now_ms: int) -> list[tuple[int, str, int]]:
    """(assignment, student, due date) of those with an extension who are to be reminded now. The assignment's
    date applies if it has moved beyond the extension."""
    newest = Extension.select(fn.MAX(Extension.number)).group_by(Extension.assignment, Extension.student)
    extensions = (
        Extension.select(
            Extension.assignment,
            Extension.student,
            Extension.due_ms,
            Extension.granted_ms,
            Assignment.due_ms,
            Assignment.announced_ms,
        )
        .join(Assignment)
        .where(Extension.number.in_(newest) & Assignment.withdrawn_ms.is_null() & (Assignment.past_term == 0))
        .where(IS_PUBLISHED, (Extension.due_ms > now_ms) | (Assignment.due_ms > now_ms))
    )
    dates = []
    for number, student, extended_ms, granted_ms, due_ms, announced_ms in extensions.tuples().iterator():
        learnt_ms = granted_ms
        if due_ms > extended_ms:
            learnt_ms = now_ms if announced_ms is None else max(granted_ms, announced_ms)
        date_ms = max(extended_ms, due_ms)
        if now_ms < date_ms <= now_ms + REMIND_AHEAD_MS and learnt_ms <= date_ms - REMIND_AHEAD_MS:
            dates.append((number, student, date_ms))
    return dates


def _is_reminded(assignment: int, student: str, due_ms: int) -> bool:
    return Reminder.get_or_none(assignment=assignment, student=student, due_ms=due_ms) is not None


@when_due("announce_opening", Stage.NOTIFY)
def _due_openings(now_ms: int) -> list[AnnounceOpening]:
    return [AnnounceOpening(assignment_id=id_) for id_ in assignments_to_announce(now_ms)]


@command(
    "announce_opening",
    roles=CLUSTER,
    action="tell of an assignment that has opened",
    label="{assignment_id} opens",
    once=False,
)
def announce_opening(data: AnnounceOpening, context: ApplyContext) -> lms.PostResponse:
    assignment = existing_assignment(data.assignment_id)
    if data.assignment_id not in assignments_to_announce(context.now_ms):
        raise lms_error("NO_OPENING", assignment=data.assignment_id)
    Assignment.update(announced_ms=context.now_ms).where(Assignment.number == assignment.number).execute()
    context.notify(lms.EVENT_KIND_ASSIGNMENT_OPENED, data.assignment_id, Audience.STUDENTS, "")
    return context.accepted()


@when_due("remind_of_due", Stage.NOTIFY)
def _reminders_to_propose(now_ms: int) -> list[RemindOfDue]:
    return [RemindOfDue(assignment_id=id_, student=student) for id_, student in due_reminders(now_ms)]


@command(
    "remind_of_due",
    roles=CLUSTER,
    action="remind of a due date",
    label="{assignment_id} is due soon",
    once=False,
)
def remind_of_due(data: RemindOfDue, context: ApplyContext) -> lms.PostResponse:
    """Notifies each student who has handed in nothing, is not excused and has no points."""
    assignment = existing_assignment(data.assignment_id)
    due_ms = due_ms_for(assignment, data.student)
    soon = context.now_ms < due_ms <= context.now_ms + REMIND_AHEAD_MS and assignment.withdrawn_ms is None
    is_given = is_published(assignment) and not assignment.past_term
    if not (soon and is_given) or _is_reminded(assignment.number, data.student, due_ms):
        raise lms_error("NO_REMINDER", assignment=data.assignment_id)
    Reminder.create(assignment=assignment, student=data.student, due_ms=due_ms, reminded_ms=context.now_ms)
    reminded = [
        *_students_to_remind(assignment, data.student, context.version),
        *([] if data.student else linked_groups()),
    ]
    context.notify_each(lms.EVENT_KIND_DUE_SOON, [(data.assignment_id, each) for each in reminded])
    return context.accepted()


def _students_to_remind(assignment: Assignment, student: str, version: int) -> Sequence[str]:
    """The sorted usernames of those who still owe the work: `student`, or else all without a date of their
    own."""
    students = User.select(User.username).where(is_in_class()).order_by(User.username)
    if version < STANDING_VERSION:
        handed_in = Submission.select(Submission.student).where(Submission.assignment == assignment)
        students = students.where(User.username.not_in(handed_in))
    if student:
        students = students.where(User.username == student)
    else:
        extended = Extension.select(Extension.student).where(Extension.assignment == assignment)
        students = students.where(User.username.not_in(extended))
    dates = Extensions([assignment.number], student or None)
    names = [name for name in values(students) if student or not dates.dates(assignment, name).section]
    expectations = Expectations([assignment], names, with_drafts=True)
    if version >= EXPECTATIONS_VERSION:
        return [name for name in names if expectations.is_outstanding(assignment.number, name)]
    if version >= RESIT_REMINDERS_VERSION:
        names = sorted(resit_takers([assignment], names, version).get(assignment.number, names))
    return [name for name in names if (assignment.number, name) not in expectations.settled]
