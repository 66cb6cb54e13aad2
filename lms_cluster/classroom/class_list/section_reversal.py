"""Undoes a move between sections, as if the students had never left their earlier ones."""

from collections.abc import Iterator, Mapping, Sequence

from lms_cluster.classroom.amendments.extension_reversal import KEPT_DATES
from lms_cluster.classroom.amendments.section_date_reversal import work_in_time_by_section
from lms_cluster.classroom.class_list.sections import notify_moved, store_sections
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.section_dues import partner_groups, section_dues
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.people.enrolment_changes import take_back_enrolment_changes
from lms_cluster.classroom.reversal import Keys, Restorable, reverse_of
from lms_cluster.classroom.section_members import sections_by_user
from lms_cluster.classroom.standing.ended_zeros import zeros_that_may_end
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.sections import SectionDue

Sections = Mapping[str, tuple[str, ...]]
"""By username."""


def _read(usernames: Sequence[str]) -> Sections:
    return {username: tuple(sections) for username, sections in sections_by_user(usernames).items()}


def _restore(earlier: Sections, context: ApplyContext) -> None:
    store_sections(earlier)
    take_back_enrolment_changes(earlier)
    notify_moved(earlier, context)


def _describe(earlier: Sections) -> Iterator[Effect]:
    for username, sections in earlier.items():
        if sections:
            yield Effect("RESTORES_SECTIONS", student=username, sections=", ".join(sections))
        else:
            yield Effect("REMOVES_SECTIONS", student=username)


def _with_section_dates() -> list[Assignment]:
    rows = Assignment.select().where(
        Assignment.number.in_(SectionDue.select(SectionDue.assignment)), Assignment.past_term == 0
    )
    return list(rows.order_by(Assignment.number))


def _warn(earlier: Sections, context: ApplyContext) -> Iterator[Effect]:
    for assignment in _with_section_dates():
        dates = {due.section: due.due_ms for due in section_dues([assignment.number])}
        for student, _, time_ms in work_in_time_by_section(assignment):
            due_ms = max((dates.get(section, 0) for section in earlier.get(student, ())), default=0)
            if student in earlier and has_passed_ms(due_ms, time_ms):
                yield Effect("UNDO_MAKES_LATE", assignment.number, student=student)


SECTIONS = Restorable("sections", _read, _restore, _describe, _warn)


@reverse_of("set_sections")
def _set_sections_values(data: lms.NewSections, context: ApplyContext) -> Iterator[Keys]:
    moving, numbers = set(data.usernames), [each.number for each in _with_section_dates()]
    yield SECTIONS.at(moving)
    yield KEPT_DATES.at(
        (number, student)
        for number in numbers
        for student in moving.union(*(each for each in partner_groups(number) if moving.intersection(each)))
    )
    yield zeros_that_may_end(*numbers)
