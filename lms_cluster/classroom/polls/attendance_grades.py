"""Calculates the draft grades of an assignment on paper from a register of attendance."""

import json
from collections.abc import Collection, Iterator
from typing import NamedTuple

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import add_assignment, check_task
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.gradebook.calculated_drafts import CalculatedDrafts
from lms_cluster.classroom.gradebook.calculations import (
    Calculator,
    Updated,
    declare_calculator,
    follow_source,
)
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.polls.attendance_credit import records_at
from lms_cluster.classroom.polls.lectures import counting_lectures, students_of
from lms_cluster.classroom.polls.registers import all_registers, existing_register
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import FREE_ABSENCES_MAX
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.attempts import Entry
from storage.state.models.calculated_grades import Calculation, Source
from storage.state.models.polls import AttendanceGrading, Lecture, Poll, Register
from storage.state.sets import among, values


class Settings(NamedTuple):
    register: Register
    column: Assignment | None
    """None if it does not exist yet."""
    free_absences: int
    polls_percent: int


def _last_grading(register: int) -> AttendanceGrading | None:
    last: AttendanceGrading | None = (
        AttendanceGrading.select()
        .where(AttendanceGrading.register == register)
        .order_by(AttendanceGrading.number.desc())
        .first()
    )
    return last


def _column(register: int, last: AttendanceGrading | None, title: str = "") -> Assignment | None:
    """A new term has a copy of the last one's, with the same title."""
    of_others = AttendanceGrading.select(AttendanceGrading.assignment).where(
        AttendanceGrading.register != register
    )
    current = Assignment.select().where(Assignment.number.not_in(of_others)).order_by(Assignment.number)
    rows = list(
        current.where(
            Assignment.past_term == 0, Assignment.on_paper, Assignment.withdrawn_ms.is_null(), IS_PUBLISHED
        )
    )
    if last and last.assignment in rows:
        return last.assignment
    return next((row for row in rows if row.title in (title, last and last.assignment.title)), None)


def column_message(register: int) -> lms.AttendanceColumn | None:
    last = _last_grading(register)
    if last is None or (assignment := _column(register, last)) is None:
        return None
    return lms.AttendanceColumn(
        assignment_id=ids.ASSIGNMENT.id(assignment.number),
        points=assignment.points,
        free_absences=last.free_absences,
        polls_percent=last.polls_percent,
        graded_at=timestamp(last.graded_ms) if last.assignment == assignment else None,
    )


def checked_request(data: lms.NewAttendanceGrades) -> Settings:
    """Completes the request with the last settings. Raises LmsError."""
    register = existing_register(data.register_id)
    fields, last = Fields(), _last_grading(register.number)
    check_task(lms.NewAssignment(title=data.title, points=data.points), fields)
    fields.points("free_absences", data.free_absences, FREE_ABSENCES_MAX)
    fields.between("polls_percent", data.polls_percent, 0, 100)
    fields.done()
    if not counting_lectures(register=register.number):
        raise lms_error("NO_ATTENDANCE")
    assignment = _column(register.number, last, data.title)
    number = assignment.number if assignment else 0
    if assignment and assignment.points != data.points:
        raise lms_error("ATTENDANCE_POINTS", assignment=ids.ASSIGNMENT.id(number), points=assignment.points)
    free = last.free_absences if last and not data.HasField("free_absences") else data.free_absences
    percent = last.polls_percent if last and not data.HasField("polls_percent") else data.polls_percent
    return Settings(register, assignment, free, percent)


def _drafts(settings: Settings, maximum: int, students: Collection[str]) -> CalculatedDrafts:
    """A student who was expected at no meeting is excused."""
    drafts = CalculatedDrafts(settings.column, students)
    lectures = counting_lectures(register=settings.register.number)
    records = records_at(lectures, settings.polls_percent, settings.register.right_percent, students)
    for student in students:
        if not lectures:
            drafts.remove(student)
        elif records[student].expected:
            drafts.give(student, records[student].earned(maximum, settings.free_absences))
        else:
            drafts.give(student, 0, excused=True)
    return drafts


def _update(calculation: Calculation, students: Collection[str], context: ApplyContext) -> Updated:
    column = calculation.target
    gradings = AttendanceGrading.select().where(AttendanceGrading.assignment == column.number)
    last = gradings.order_by(AttendanceGrading.number.desc()).get()
    settings = Settings(all_registers()[calculation.origin], column, last.free_absences, last.polls_percent)
    return Updated(_drafts(settings, column.maximum, students).write(column, column.author_id, context))


def _meetings_and_polls(calculation: Calculation) -> str:
    """A meeting counts from its first visitor, and a poll from its first vote."""
    lectures = counting_lectures(register=calculation.origin)
    has_votes = fn.EXISTS(Entry.select(Entry.poll).where(Entry.poll == Poll.number))
    polls = Poll.select(Poll.number).where(among(Poll.lecture, lectures), has_votes)
    return json.dumps([lectures, sorted(values(polls))])


declare_calculator(Source.ATTENDANCE, Calculator(_update, _meetings_and_polls))


@command(
    "grade_attendance",
    posted="attendance_grades",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_ASSIGNMENTS,
    action="grade attendance",
    label="attendance is graded",
    correctable=True,
)
def grade_attendance(data: lms.NewAttendanceGrades, context: ApplyContext) -> lms.PostResponse:
    settings = checked_request(data)
    register, drafts = settings.register.number, _drafts(settings, 100 * data.points, students_of(""))
    began_ms = Lecture.get_by_id(counting_lectures(register=register)[0]).started_ms
    new = lms.NewAssignment(title=data.title, points=data.points, due=timestamp(began_ms), on_paper=True)
    assignment = settings.column or add_assignment(new, (), context)
    context.object = ids.ASSIGNMENT.id(assignment.number)
    AttendanceGrading.create(
        register=register,
        assignment=assignment,
        free_absences=settings.free_absences,
        polls_percent=settings.polls_percent,
        graded_ms=context.now_ms,
    )
    follow_source(assignment, Source.ATTENDANCE, register)
    drafts.write(assignment, context.author.username, context)
    return context.accepted(changed=len(drafts.drafts))


@effects_of("grade_attendance")
def _grade_attendance_effects(data: lms.NewAttendanceGrades, context: ApplyContext) -> Iterator[Effect]:
    settings = checked_request(data)
    drafts = _drafts(settings, 100 * data.points, students_of(""))
    yield drafts.count_effect(settings.free_absences, settings.polls_percent)
    if excused := sum(each.excused for each in drafts.drafts):
        yield Effect("EXCUSES_ATTENDANCE", count=excused)
    yield from drafts.kept_effects()
