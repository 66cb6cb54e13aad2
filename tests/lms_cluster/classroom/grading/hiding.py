"""Hides grades, and reads the notifications about them."""

from typing import Any

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.chats import save
from tests.lms_cluster.course import Course


def hide(course: Course, *students: str, **more: Any) -> lms.PostResponse:
    return course.accepted("grace", hide_grades={"assignment_id": "A1", "students": students, **more})


def undo(course: Course, write: lms.PostResponse, author: str = "grace") -> lms.PostResponse:
    return course.accepted(author, undo={"undo_ids": [write.report.undo_id]})


def notifications(course: Course, student: str) -> int:
    return sum(each.kind == lms.EVENT_KIND_GRADE_RELEASED for each in course.events(student))


def read_notifications(course: Course, student: str) -> None:
    save(course, student, cursor=course.events(student)[-1].cursor)
