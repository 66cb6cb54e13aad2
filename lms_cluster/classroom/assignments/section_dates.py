"""Gives sections a later due date, and keeps it for students who change their section."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC
from zoneinfo import ZoneInfo

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import (
    assignment_item,
    existing_assignment,
    require_changeable,
)
from lms_cluster.classroom.assignments.due_dates import Extensions
from lms_cluster.classroom.assignments.section_dues import due_messages, section_dues
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.grading.grade_recalculation import recalculate_grades_since
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.people.section_members import SectionNames
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.times import instant_ms, utc
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from protos.dates import moved_cutoff
from storage.state.events import Audience
from storage.state.models.assignments import Assignment, Extension
from storage.state.models.people import User
from storage.state.models.sections import SectionDue


def _move_cutoff(data: lms.NewSectionDue, zone: ZoneInfo) -> lms.PostResponse:
    """Apply refuses an unknown assignment and an invalid due date."""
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
    """The assignment may have changed before a retry."""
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
    moves_late_days=True,
    since=9,
)
def set_section_due(data: lms.NewSectionDue, context: ApplyContext) -> lms.PostResponse:
    """PostResponse.changed is the number of students whose date changes."""
    assignment = existing_assignment(data.assignment_id)
    require_changeable(assignment)
    sections, due_ms, cutoff_ms = _checked(data, assignment)
    before = Extensions([assignment.number])
    of_sections = (SectionDue.assignment == assignment.number) & SectionDue.section.in_(sections)
    SectionDue.delete().where(of_sections).execute()
    for section in sections if due_ms > assignment.due_ms else ():
        SectionDue.create(
            assignment=assignment, section=section, due_ms=due_ms, cutoff_ms=cutoff_ms, set_ms=context.now_ms
        )
    after = Extensions([assignment.number])
    response = context.accepted(assignment_item(assignment, submissions=0))
    response.item.assignment.section_dues.extend(due_messages(assignment, section_dues([assignment.number])))
    for (student,) in list(class_list().order_by(User.username).tuples().iterator()):
        if before.dates(assignment, student).due_ms != after.dates(assignment, student).due_ms:
            response.changed += 1
            if assignment.announced_ms is not None:
                context.notify(lms.EVENT_KIND_SECTION_DUE_CHANGED, response.item.id, Audience.PERSON, student)
    effects = response.effects
    effects.released_grades, effects.draft_grades = recalculate_grades_since(assignment, before, context)
    effects.notified = assignment.announced_ms is not None
    context.detail = ", ".join(sections)
    return response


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


@contextmanager
def keep_passed_dates(student: str, context: ApplyContext) -> Iterator[None]:
    """Around a change of the student's sections, so that it makes no work late: where the date of the
    assignment has passed, a later one that the student or their team loses becomes an extension."""
    passed = Assignment.select().where(
        Assignment.number.in_(SectionDue.select(SectionDue.assignment))
        & (Assignment.past_term == 0)
        & (Assignment.due_ms < context.now_ms)
    )
    assignments = {row.number: row for row in passed}
    if not assignments:
        yield
        return
    before = Extensions(assignments, student)
    yield
    after = Extensions(assignments)
    students = {username for (username,) in class_list().tuples().iterator()}
    for number, username in sorted(before.with_section_date()):
        due_ms = before.dates(assignments[number], username).due_ms
        if username in students and due_ms > after.dates(assignments[number], username).due_ms:
            Extension.create(
                assignment=number,
                student=username,
                due_ms=due_ms,
                author=context.author.username,
                granted_ms=context.now_ms,
            )
