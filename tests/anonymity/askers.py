"""A classroom with the people who ask anonymously."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from protos.lms_pb2 import ROLE_ADMINISTRATOR, ROLE_STUDENT, NewReading, NewSubmission, NewTeaching
from tests.lms_cluster.course import Course

ASKERS = ("ann", "bob")


def classroom(course: Course) -> None:
    """What both have in common."""
    course.add("cid", ROLE_STUDENT)
    course.add("dean", ROLE_ADMINISTRATOR)
    course.add("tess", ROLE_ADMINISTRATOR)
    course.accepted("tess", start_teaching=NewTeaching())
    course.material("Raft", "A quorum is a majority. A leader is elected by a quorum.")
    course.material("Solutions", "A quorum is a majority.")
    assignment = course.assignment()
    for student in (*ASKERS, "cid"):
        course.accepted(student, read_material=NewReading(material_id="M1"))
        file = course.upload(student, student.encode())
        submission = NewSubmission(assignment_id=assignment, files=[file])
        course.grade(course.accepted(student, submit=submission).item.id)
    course.release(assignment)


@contextmanager
def opened(folder: Path, name: str) -> Iterator[Course]:
    course = Course(folder / f"{name}.db")
    try:
        classroom(course)
        yield course
    finally:
        course.classroom.close()
