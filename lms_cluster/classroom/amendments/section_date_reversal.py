"""Undoes the due dates of sections."""

from collections.abc import Iterator, Mapping, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.amendments.assignment_changes import newest_attempts
from lms_cluster.classroom.amendments.section_dates import SectionDates, put_section_dues
from lms_cluster.classroom.assignments.assignments import editable_assignment, existing_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.due_dates import Extensions, extended_dates
from lms_cluster.classroom.deadlines.section_dues import section_dues
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.reversal import Keys, Restorable, reverse_of
from lms_cluster.classroom.section_members import SectionNames
from lms_cluster.classroom.standing.ended_zeros import zeros_that_may_end
from lms_cluster.classroom.times import utc
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.submissions import Submission
from storage.state.sets import grouped, rows_by_key, tuples

Place = tuple[int, str]
"""An assignment and a section."""


def _read(keys: Sequence[Place]) -> Mapping[Place, SectionDates]:
    dues = section_dues(sorted({number for number, _ in keys}))
    return {(due.assignment_id, due.section): (due.due_ms, due.cutoff_ms) for due in dues}


def _restore(earlier: Mapping[Place, SectionDates], context: ApplyContext) -> None:
    for number, sections in grouped(earlier).items():
        dates = {section: earlier[number, section] for section in sections}
        put_section_dues(editable_assignment(ids.ASSIGNMENT.id(number)), dates, context)


def _describe(earlier: Mapping[Place, SectionDates]) -> Iterator[Effect]:
    for (number, section), dates in earlier.items():
        id_ = ids.ASSIGNMENT.id(number)
        if dates:
            yield Effect("RESTORES_SECTION_DUE", section=section, assignment=id_, when=utc(dates[0]))
        else:
            yield Effect("REMOVES_SECTION_DUE", section=section, assignment=id_)


def work_in_time_by_section(assignment: Assignment) -> Iterator[tuple[str, str, int]]:
    """The student, the section and the time of each newest attempt that only a section's date makes
    punctual."""
    dates, extended = Extensions([assignment.number]), extended_dates([assignment.number])
    attempts = newest_attempts(assignment).select(Submission.student, Submission.submitted_ms)
    for student, time_ms in sorted(tuples(attempts)):
        own = dates.dates(assignment, student)
        other_ms = max(assignment.due_ms, extended.get((assignment.number, student), 0))
        if own.section and not own.is_late(time_ms) and has_passed_ms(other_ms, time_ms):
            yield student, own.section, time_ms


def _warn(earlier: Mapping[Place, SectionDates], context: ApplyContext) -> Iterator[Effect]:
    for number, assignment in rows_by_key(Assignment, {number for number, _ in earlier}).items():
        for student, section, time_ms in work_in_time_by_section(assignment):
            if (number, section) in earlier and has_passed_ms((earlier[number, section] or [0])[0], time_ms):
                yield Effect("UNDO_MAKES_LATE", number, student=student)


SECTION_DATES = Restorable("section_due", _read, _restore, _describe, _warn)


@reverse_of("set_section_due")
def _set_section_due_values(data: lms.NewSectionDue, context: ApplyContext) -> Iterator[Keys]:
    number = existing_assignment(data.assignment_id).number
    sections = SectionNames().existing(Fields(), "sections", data.sections)
    yield SECTION_DATES.at((number, section) for section in sections)
    yield zeros_that_may_end(number)
