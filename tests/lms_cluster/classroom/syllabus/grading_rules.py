"""A scale of grades, and an exam with its points."""

from typing import Any

from protos import lms_pb2 as lms
from tests.lms_cluster.course import Course, at


def scale(*borders: tuple[str, int], rounded: bool = False) -> lms.LetterScale:
    return lms.LetterScale(
        letters=[lms.Letter(name=name, from_hundredths=low) for name, low in borders], rounded=rounded
    )


def exam(course: Course, due_ms: int, **more: Any) -> lms.NewAssignment:
    return lms.NewAssignment(
        title="Midterm", points=50, due=at(course.now_ms + due_ms), on_paper=True, **more
    )


def record(course: Course, task: str, student: str, **grade: Any) -> None:
    course.accepted("grace", grade=lms.NewGrade(assignment_id=task, student=student, **grade))
