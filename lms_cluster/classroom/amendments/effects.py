"""The effects of changing an assignment or a due date."""

from collections.abc import Iterator, Sequence

from google.protobuf.timestamp_pb2 import Timestamp

from lms_cluster.classroom import ids
from lms_cluster.classroom.amendments.assignment_changes import late_with_due, newest_attempts
from lms_cluster.classroom.amendments.extensions import extended_members
from lms_cluster.classroom.amendments.list_extensions import students_to_extend
from lms_cluster.classroom.assignments.assignments import existing_assignment, existing_student
from lms_cluster.classroom.assignments.effects import last_change
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.due_dates import Extensions, due_dates, due_ms_for, extended_dates
from lms_cluster.classroom.deadlines.section_dues import dues_by_student, section_dues
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.quiz_content.quiz_order import answered_in_other_units
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.rules_versions import EXTENSION_OUTCOME_VERSION
from lms_cluster.classroom.section_members import SectionNames
from lms_cluster.classroom.submissions.submissions import attempt_count
from lms_cluster.classroom.teams.team_submissions import joined_members, team_of
from lms_cluster.classroom.times import instant_ms, utc
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment


@effects_of("change_assignment")
def _change_assignment_effects(data: lms.NewAssignmentChange, context: ApplyContext) -> Iterator[Effect]:
    assignment = existing_assignment(data.assignment_id)
    yield from last_change(assignment)
    for quiz in quizzes_of([assignment.number]).values():
        for place in answered_in_other_units(assignment, quiz, data.assignment.quiz, context.version):
            yield Effect("CHANGES_UNIT", assignment.number, number=place + 1)
    due_ms = instant_ms(data.assignment.due) or 0
    if due_ms < assignment.due_ms:
        for student in sorted(
            late_with_due(assignment, due_ms) - late_with_due(assignment, assignment.due_ms)
        ):
            yield Effect("MAKES_LATE", assignment.number, student=student)


@effects_of("withdraw_assignment")
def _withdraw_assignment_effects(
    data: lms.NewAssignmentWithdrawal, context: ApplyContext
) -> Iterator[Effect]:
    assignment = existing_assignment(data.assignment_id)
    yield from last_change(assignment)
    if newest_attempts(assignment).exists():
        yield Effect("HAS_WORK", assignment=ids.ASSIGNMENT.id(assignment.number))


@effects_of("grant_extension")
def _grant_extension_effects(data: lms.NewExtension, context: ApplyContext) -> Iterator[Effect]:
    assignment, student = existing_assignment(data.assignment_id), existing_student(data.student).username
    due_ms = instant_ms(data.due) or 0
    students = extended_students(assignment, student, due_ms)
    yield from team_effects(students)
    yield from later_date_effects(assignment, students, due_ms, context)
    yield from _replaced_dates(assignment, students, data.due)


@effects_of("grant_extensions")
def _grant_extensions_effects(data: lms.NewExtensionList, context: ApplyContext) -> Iterator[Effect]:
    assignment = existing_assignment(data.assignment_id)
    students = students_to_extend(assignment, data)
    yield Effect("EXTENDS_FOR", students, count=len(students)).with_values(students=students)
    if instant_ms(data.due) == assignment.due_ms:
        yield from _revoked_extensions(assignment, students, context)
    yield from _replaced_dates(assignment, [], data.due)


def _revoked_extensions(
    assignment: Assignment, students: Sequence[str], context: ApplyContext
) -> Iterator[Effect]:
    """Names the date that each student loses. A student whose section has that date or a later one loses
    no time."""
    extended, of_sections = extended_dates([assignment.number]), dues_by_student([assignment.number])
    for student in students:
        due_ms = extended[assignment.number, student]
        of_section = of_sections.get((assignment.number, student))
        keeps_time = of_section is not None and of_section.due_ms >= due_ms
        if not keeps_time or context.version < EXTENSION_OUTCOME_VERSION:
            yield Effect("SHORTENS_EXTENSION", student=student, when=utc(due_ms))


@effects_of("allow_attempt")
def _allow_attempt_effects(data: lms.NewExtraAttempt, context: ApplyContext) -> Iterator[Effect]:
    assignment, student = existing_assignment(data.assignment_id), existing_student(data.student).username
    team = team_of(assignment, student)
    yield from team_effects(joined_members(team) if team else [])
    yield Effect("USED_ATTEMPTS", student=student, count=attempt_count(assignment, student))
    if due_dates(assignment, student).is_reviewing:
        yield Effect("HAS_SEEN_PEER_WORK", student=student)
    if data.HasField("due"):
        yield from later_date_effects(assignment, [student], instant_ms(data.due) or 0, context)
        yield from _replaced_dates(assignment, [student], data.due)


@effects_of("set_section_due")
def _set_section_due_effects(data: lms.NewSectionDue, context: ApplyContext) -> Iterator[Effect]:
    assignment = existing_assignment(data.assignment_id)
    sections = SectionNames().existing(Fields(), "sections", data.sections)
    for due in section_dues([assignment.number]):
        if due.section in sections:
            yield Effect("REPLACES_SECTION_DUE", due.cutoff_ms, section=due.section, when=utc(due.due_ms))
    yield from _replaced_dates(assignment, [], data.due)


def extended_students(assignment: Assignment, student: str, due_ms: int) -> list[str]:
    return sorted({student, *extended_members(assignment, student, due_ms_for(assignment, student), due_ms)})


def team_effects(students: Sequence[str]) -> Iterator[Effect]:
    if len(students) > 1:
        yield Effect("FOR_TEAM", students=students)


def later_date_effects(
    assignment: Assignment, extended: Sequence[str], due_ms: int, context: ApplyContext
) -> Iterator[Effect]:
    """Names those who keep a date after `due_ms`: any of the `extended` students whose section has one, and
    their teammates with a later extension."""
    if context.version < EXTENSION_OUTCOME_VERSION:
        return
    team = team_of(assignment, extended[0])
    for student in extended if team is None else joined_members(team):
        dates = Extensions([assignment.number], student)
        if student in extended:
            dates.assume({(assignment.number, student): due_ms})
            dates.hides_extra_time = True  # extra time is added to the new date too
        if (kept_ms := dates.due_ms(assignment, student)) > due_ms:
            yield Effect("KEEPS_LATER_DATE", student=student, when=utc(kept_ms))


def _replaced_dates(assignment: Assignment, students: Sequence[str], new: Timestamp) -> Iterator[Effect]:
    for student in students:
        if (due_ms := due_ms_for(assignment, student)) > assignment.due_ms:
            reason = "SHORTENS_EXTENSION" if (instant_ms(new) or 0) < due_ms else "REPLACES_EXTENSION"
            yield Effect(reason, student=student, when=utc(due_ms))
    yield Effect("CLASS_DUE", assignment=ids.ASSIGNMENT.id(assignment.number), when=utc(assignment.due_ms))
