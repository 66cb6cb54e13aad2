"""Stacks of scanned papers, and their matches with students."""

from protos import lms_pb2 as lms
from tests.lms_cluster.course import Course


def stack(course: Course, digit: str, *contents: bytes) -> dict:
    pages = [{"scan": 1}, {"scan": 2}]
    return {
        "assignment_id": "A1",
        "stack": {"sha256": 64 * digit, "name": "a.pdf", "page_count": 2 * len(contents), "exam_pages": 2},
        "papers": [{"sha256": course.upload("grace", each).sha256, "pages": pages} for each in contents],
    }


def paper(course: Course, id_: str) -> lms.Paper:
    return course.one("grace", lms.KIND_PAPER, id_).paper


def matching(course: Course, id_: str, student: str) -> dict:
    seen = paper(course, id_)
    return {"id": id_, "seen_sha256": seen.file.sha256, "seen_student": seen.student, "student": student}


def match(course: Course, id_: str, student: str) -> str:
    course.accepted("grace", match_paper=matching(course, id_, student))
    (submission,) = course.ids("grace", lms.KIND_SUBMISSION, filter={"student": student})
    return submission
