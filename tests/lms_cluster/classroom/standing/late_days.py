"""Homework in a course with a budget of late days."""

from typing import Any

from lms_cluster.classroom.times import HOUR_MS
from protos import lms_pb2 as lms
from tests.lms_cluster.course import Course, at

POINTS = 100


def homework(due_ms: int, percent: int = 10, **more: Any) -> lms.NewAssignment:
    late = lms.LatePolicy(percent=percent, interval_seconds=86_400) if percent else None
    return lms.NewAssignment(title="Homework", points=POINTS, due=at(due_ms), late=late, **more)


def publish(course: Course, percent: int = 10, **more: Any) -> str:
    """Due in an hour."""
    return course.accepted(
        "grace", create_assignment=homework(course.now_ms + HOUR_MS, percent, **more)
    ).item.id


def set_budget(course: Course, days: int, per_assignment: int = 0, **more: Any) -> lms.PostResponse:
    budget = lms.LateDayBudget(days=days, per_assignment=per_assignment)
    return course.accepted("grace", set_course_rules=lms.NewCourseRules(late_days=budget, **more))
