"""Gives sections a later due date, and keeps it for students who change their section.

A section's date is never before the assignment's, so clients that know no sections show it as an extension.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from datetime import UTC
from zoneinfo import ZoneInfo

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import assignment_item, editable_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadline_minutes import first_ms
from lms_cluster.classroom.deadlines.due_dates import Extensions, extended_dates
from lms_cluster.classroom.deadlines.section_dues import due_messages, partner_groups, section_dues
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import class_list, is_enrolled, is_in_class
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.rules_versions import STANDING_VERSION
from lms_cluster.classroom.section_members import SectionNames, sections_by_user
from lms_cluster.classroom.times import instant_ms, utc
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from protos.rules.dates import moved_cutoff
from storage.state.models.assignments import IS_PUBLISHED, Assignment, Extension
from storage.state.models.people import User
from storage.state.models.sections import SectionDue
from storage.state.sets import insert_rows, values

SectionDates = tuple[int, int | None] | None
"""A section's due date and cut-off, if it has its own."""

declare_event(
    lms.EVENT_KIND_SECTION_DUE_CHANGED,
    of=lms.KIND_ASSIGNMENT,
    mail=MailText(en="Your due date has changed", de="Deine Frist hat sich geändert"),
)


def _move_cutoff(data: lms.NewSectionDue, zone: ZoneInfo) -> lms.PostResponse:
    """Gives the request a cut-off at the same distance from its due date as the assignment's. An unknown
    assignment and an invalid due date are left for apply to refuse."""
    row = Assignment.get_or_none(Assignment.number == ids.ASSIGNMENT.number(data.assignment_id))
    moves = not data.HasField("cutoff") and instant_ms(data.due) is not None
    if moves and row is not None and row.cutoff_ms is not None:
        try:
            cutoff = moved_cutoff(utc(row.cutoff_ms), utc(row.due_ms), data.due.ToDatetime(UTC), zone)
        except OverflowError:
            raise invalid_field("cutoff", "NOT_A_TIME") from None
        data.cutoff.FromDatetime(cutoff)
    return lms.PostResponse()


def _without_cutoff(data: lms.NewSectionDue) -> lms.NewSectionDue:
    """Omits the computed cut-off, which differs in a retry if the assignment has changed since."""
    return lms.NewSectionDue(assignment_id=data.assignment_id, sections=data.sections, due=data.due)


@command(
    "set_section_due",
    posted="section_due",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_EXTENSIONS,
    action="give sections their own due date",
    label="a section gets its own due date for {assignment_id}",
    fingerprint=_without_cutoff,
    prepare=_move_cutoff,
)
def set_section_due(data: lms.NewSectionDue, context: ApplyContext) -> lms.PostResponse:
    """PostResponse.changed is the number of students whose date changes."""
    assignment = editable_assignment(data.assignment_id)
    sections, due_ms, cutoff_ms = _checked(data, assignment)
    dates = (due_ms, cutoff_ms) if due_ms > assignment.due_ms else None
    moved = put_section_dues(assignment, dict.fromkeys(sections, dates), context)
    response = context.accepted(assignment_item(assignment, submissions=0), changed=len(moved))
    response.item.assignment.section_dues.extend(due_messages(assignment, section_dues([assignment.number])))
    response.effects.notified = assignment.is_announced
    context.detail = ", ".join(sections)
    return response


def put_section_dues(
    assignment: Assignment, dates: Mapping[str, SectionDates], context: ApplyContext
) -> list[str]:
    """Returns the students whose date changes, and notifies them."""
    before = Extensions([assignment.number])
    of_sections = (SectionDue.assignment == assignment.number) & SectionDue.section.in_(list(dates))
    SectionDue.delete().where(of_sections).execute()
    rows = [(assignment.number, section, *own, context.now_ms) for section, own in dates.items() if own]
    insert_rows(SectionDue._meta.sorted_fields, rows)
    after = Extensions([assignment.number])
    students = values(class_list().order_by(User.username))
    moved = [each for each in students if before.due_ms(assignment, each) != after.due_ms(assignment, each)]
    if assignment.is_announced:
        id_ = ids.ASSIGNMENT.id(assignment.number)
        context.notify_each(lms.EVENT_KIND_SECTION_DUE_CHANGED, [(id_, each) for each in moved])
    return moved


def _checked(data: lms.NewSectionDue, assignment: Assignment) -> tuple[list[str], int, int | None]:
    """The sections, the due date and the cut-off. Raises LmsError INVALID_FIELD."""
    fields = Fields()
    sections = SectionNames().existing(fields, "sections", data.sections)
    if not data.sections:
        fields.wrong("sections", "EMPTY")
    due_ms = fields.moment("due", data.due)
    cutoff_ms = fields.moment("cutoff", data.cutoff) if data.HasField("cutoff") else None
    if due_ms is not None and due_ms < assignment.due_ms:
        fields.wrong("due", "SECTION_DUE_EARLIER", due=utc(assignment.due_ms))
    if due_ms is not None and cutoff_ms is not None and cutoff_ms < due_ms:
        fields.wrong("cutoff", "CUTOFF_BEFORE_DUE", due=utc(due_ms), sent=utc(cutoff_ms))
    fields.done()
    return sections, due_ms or 0, cutoff_ms


def keep_passed_dates(moves: Mapping[str, Sequence[str]], context: ApplyContext) -> None:
    """Prevents a change of sections from making work late. Call it before the users in `moves` get their new
    sections, in that order. If an assignment's own date has passed, a later section date that a student or
    their team loses becomes an extension."""
    passed = Assignment.select().where(
        Assignment.number.in_(SectionDue.select(SectionDue.assignment))
        & (Assignment.past_term == 0)
        & (IS_PUBLISHED | Assignment.announced_ms.is_null(False))
        & (Assignment.due_ms < first_ms(context.now_ms))
    )
    assignments = [_PassedDates(row, moves) for row in passed.order_by(Assignment.number)]
    keeps_date = is_enrolled() if context.version >= STANDING_VERSION else is_in_class()
    students = set(values(User.select(User.username).where(keeps_date))) if assignments else set()
    insert_rows(
        (Extension.assignment, Extension.student, Extension.due_ms, Extension.author, Extension.granted_ms),
        [
            (dates.number, student, due_ms, context.author.username, context.now_ms)
            for username, sections in moves.items()
            for dates in assignments
            for student, due_ms in dates.move(username, sections)
            if student in students
        ],
    )


class _PassedDates:
    """The due dates for one assignment, while users change their sections."""

    def __init__(self, assignment: Assignment, moving: Iterable[str]) -> None:
        self.number = assignment.number
        self._due_ms = assignment.due_ms
        self._sections = {due.section: due.due_ms for due in section_dues([self.number])}
        self._extended = {student: due_ms for (_, student), due_ms in extended_dates([self.number]).items()}
        self._partners: dict[str, set[str]] = defaultdict(set)
        for group in partner_groups(self.number):
            for username in group:
                self._partners[username].update(group)
        sections = sections_by_user({*moving, *self._partners})
        self._own = {username: self._latest(names) for username, names in sections.items()}

    def move(self, username: str, sections: Sequence[str]) -> list[tuple[str, int]]:
        """Returns the extensions that keep the earlier date: (username, due date)."""
        before_ms, self._own[username] = self._own[username], self._latest(sections)
        if before_ms <= self._own[username]:
            return []
        affected = sorted({username, *self._partners[username]})
        extensions = [(each, before_ms) for each in affected if not self._has_time_until(each, before_ms)]
        self._extended.update(extensions)
        return extensions

    def _latest(self, sections: Sequence[str]) -> int:
        return max([self._due_ms, *(self._sections.get(section, 0) for section in sections)])

    def _has_time_until(self, username: str, due_ms: int) -> bool:
        return self._extended.get(username, 0) >= due_ms or any(
            self._own[each] >= due_ms for each in (username, *self._partners[username])
        )
