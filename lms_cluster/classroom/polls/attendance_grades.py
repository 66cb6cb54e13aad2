"""Writes attendance as the draft grades of an ordinary assignment on paper."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import add_assignment, check_task
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.gradebook.grade_import import import_rows
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.polls.attendance_credit import records_at
from lms_cluster.classroom.polls.lectures import counting_lectures, students_of
from lms_cluster.classroom.polls.registers import existing_register
from lms_cluster.classroom.rules_versions import REGISTERS_VERSION
from lms_cluster.classroom.standing.stored_grades import newest_grades
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import FREE_ABSENCES_MAX
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.polls import AttendanceGrading, Lecture
from storage.state.models.submissions import Submission
from storage.state.sets import values


class Plan(NamedTuple):
    register: int
    assignment: Assignment | None
    free_absences: int
    polls_percent: int
    grades: list[lms.ImportedGrade]
    """Those that change, without the assignment's id."""
    kept: list[str]
    """The students whose grade staff have entered."""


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


def plan_grades(data: lms.NewAttendanceGrades) -> Plan:
    """Only reads. Raises LmsError."""
    register = existing_register(data.register_id)
    fields, last = Fields(), _last_grading(register.number)
    check_task(lms.NewAssignment(title=data.title, points=data.points), fields)
    fields.points("free_absences", data.free_absences, FREE_ABSENCES_MAX)
    fields.between("polls_percent", data.polls_percent, 0, 100)
    fields.done()
    if not (lectures := counting_lectures(register=register.number)):
        raise lms_error("NO_ATTENDANCE")
    assignment = _column(register.number, last, data.title)
    number = assignment.number if assignment else 0
    if assignment and assignment.points != data.points:
        raise lms_error("ATTENDANCE_POINTS", assignment=ids.ASSIGNMENT.id(number), points=assignment.points)
    free = last.free_absences if last and not data.HasField("free_absences") else data.free_absences
    percent = last.polls_percent if last and not data.HasField("polls_percent") else data.polls_percent
    records = records_at(lectures, percent, register.right_percent)
    stored = {each.student: each for each in newest_grades(Submission.assignment == number).values()}
    own_times = set(values(AttendanceGrading.select(AttendanceGrading.graded_ms)))
    plan = Plan(register.number, assignment, free, percent, [], [])
    for student in students_of(""):
        expected, old = records[student].expected, stored.get(student)
        earned = records[student].earned(100 * data.points, free) if expected else 0
        if old and (old.earned, old.excused) == (earned, not expected):
            continue
        if old and old.graded_ms not in own_times:
            plan.kept.append(student)
            continue
        grade = lms.ImportedGrade(student=student, excused=not expected, recorded=not old)
        grade.points, grade.hundredths = divmod(earned, 100)
        grade.version = old.version if old else 0
        plan.grades.append(grade)
    return plan


@command(
    "grade_attendance",
    posted="attendance_grades",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_ASSIGNMENTS,
    action="grade attendance",
    label="attendance is graded",
    correctable=True,
    since=13,
    new_fields={"NewAttendanceGrades.register_id": 14},
)
def grade_attendance(data: lms.NewAttendanceGrades, context: ApplyContext) -> lms.PostResponse:
    plan = plan_grades(data)
    began_ms = Lecture.get_by_id(counting_lectures(register=plan.register)[0]).started_ms
    new = lms.NewAssignment(title=data.title, points=data.points, due=timestamp(began_ms), on_paper=True)
    assignment = plan.assignment or add_assignment(new, (), context)
    context.object = ids.ASSIGNMENT.id(assignment.number)
    for grade in plan.grades:
        grade.assignment_id = context.object
    AttendanceGrading.create(
        register=plan.register,
        assignment=assignment,
        free_absences=plan.free_absences,
        polls_percent=plan.polls_percent,
        graded_ms=context.now_ms,
    )
    import_rows(plan.grades, lms.NewGradeImport(), context)
    return context.accepted(changed=len(plan.grades))


@effects_of("grade_attendance")
def _grade_attendance_effects(data: lms.NewAttendanceGrades, context: ApplyContext) -> Iterator[Effect]:
    plan = plan_grades(data)
    yield Effect(
        "GRADES_ATTENDANCE", plan.grades, plan.free_absences, plan.polls_percent, count=len(plan.grades)
    )
    excused = sum(grade.excused for grade in plan.grades)
    if excused and context.version >= REGISTERS_VERSION:
        yield Effect("EXCUSES_ATTENDANCE", count=excused)
    if plan.kept:
        yield Effect("KEEPS_ATTENDANCE_GRADES", students=plan.kept)
