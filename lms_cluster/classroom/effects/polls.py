"""The effects of polls and attendance."""

from __future__ import annotations

from collections.abc import Iterator

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.effects.registry import effects_of, without_effects
from lms_cluster.classroom.polls.attendance_grades import plan_grades
from lms_cluster.classroom.rules_versions import REGISTERS_VERSION
from protos import lms_pb2 as lms

without_effects("prepare_poll", "open_poll", "change_poll", "vote", "correct_attendance")
without_effects("set_register", "take_attendance")


@effects_of("grade_attendance")
def _grading(data: lms.NewAttendanceGrades, context: ApplyContext) -> Iterator[Effect]:
    plan = plan_grades(data)
    yield Effect(
        "GRADES_ATTENDANCE", plan.grades, plan.free_absences, plan.polls_percent, count=len(plan.grades)
    )
    excused = sum(grade.excused for grade in plan.grades)
    if excused and context.version >= REGISTERS_VERSION:
        yield Effect("EXCUSES_ATTENDANCE", count=excused)
    if plan.kept:
        yield Effect("KEEPS_ATTENDANCE_GRADES", students=plan.kept)
