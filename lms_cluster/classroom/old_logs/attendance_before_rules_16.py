"""Grades from attendance before rules 16: copies, which only a repeated request changed."""

from collections.abc import Iterator
from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import add_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import EARLIER_EFFECTS, Effect
from lms_cluster.classroom.gradebook.grade_import import import_rows
from lms_cluster.classroom.polls.attendance_credit import records_at
from lms_cluster.classroom.polls.attendance_grades import checked_request
from lms_cluster.classroom.polls.lectures import counting_lectures, students_of
from lms_cluster.classroom.rules_versions import CALCULATIONS_VERSION, REGISTERS_VERSION
from lms_cluster.classroom.standing.stored_grades import newest_grades
from lms_cluster.classroom.times import timestamp
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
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


def plan_grades(data: lms.NewAttendanceGrades) -> Plan:
    """Only reads. Raises LmsError."""
    register, assignment, free, percent = checked_request(data)
    number = assignment.number if assignment else 0
    records = records_at(
        counting_lectures(register=register.number), percent, register.right_percent, students_of("")
    )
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


EARLIER_EFFECTS["grade_attendance"] = CALCULATIONS_VERSION, _grade_attendance_effects
