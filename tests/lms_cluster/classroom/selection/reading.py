"""Reads selections from a test's course."""

from typing import Any

from protos import lms_pb2 as lms
from tests.lms_cluster.course import Course


def selected(course: Course, reader: str = "grace", sections: Any = (), **selection: Any) -> lms.StudentList:
    wanted = {"selection": selection, "sections": sections}
    return course.get(reader, lms.KIND_STUDENT_LIST, filter=wanted).items[0].student_list


def usernames(found: lms.StudentList) -> list[str]:
    return [row.username for row in found.rows]
