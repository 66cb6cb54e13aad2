"""Helpers for tests of grades with marks."""

from typing import Any

from protos import lms_pb2 as lms
from tests.lms_cluster.course import START_MS, Course, at

DAY_MS = 86_400_000
DUE_MS = START_MS + DAY_MS
RUBRIC = {"clarity": 8, "proof": 12}


def task(rubric: dict[str, int] = RUBRIC, **fields: Any) -> lms.NewAssignment:
    """Returns an assignment that costs 10 % for each late day."""
    lines = [{"criterion": name, "points": points} for name, points in rubric.items()]
    usual = {"title": "Elections", "points": sum(rubric.values()) or 20, "due": at(DUE_MS), "rubric": lines}
    return lms.NewAssignment(**usual | {"late": {"percent": 10, "interval_seconds": 86_400}} | fields)


def comment(text: str, amount: int = 0, criterion: str = "") -> lms.Comment:
    """`amount` is in hundredths of a point, and negative for a deduction."""
    points = [lms.Deduction(criterion=criterion, amount=abs(amount))] if amount else []
    return lms.Comment(text=text, bonuses=points) if amount > 0 else lms.Comment(text=text, deductions=points)


def mark(course: Course, id_: str, *changes: lms.Comment | dict[str, Any]) -> lms.Grade:
    """Alan opens the work, adds the comments or makes the changes of NewClaim, and saves it."""
    for each in ({}, *changes):
        change = each if isinstance(each, dict) else {"mark": {"comment": each}}
        piece = course.accepted("alan", claim={"submission_id": id_, "reopen": True, **change}).piece
    saved = {"submission_id": id_, "earned": piece.earned, "version": piece.version}
    return course.accepted("alan", grade_piece=saved).item.grade


def change(course: Course, id_: str = "C1", **fields: Any) -> lms.PostResponse:
    return course.accepted("grace", change_comment={"comment_id": id_, **fields})


def seen(course: Course, reader: str = "grace", id_: str = "S1") -> lms.Grade:
    return course.one(reader, lms.KIND_GRADE, id_).grade


def summary(grade: lms.Grade) -> tuple[float, list[int], str]:
    """Returns the points, the whole points of each criterion, and the feedback."""
    return grade.points + grade.hundredths / 100, [each.points for each in grade.rubric], grade.feedback
