"""A new total changes no part, and new points for a part change no other."""

from __future__ import annotations

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.grading.graders import edit, five_pieces, refusal, save
from tests.lms_cluster.classroom.grading.marking import task
from tests.lms_cluster.course import Course


@pytest.fixture
def graded(course: Course) -> Course:
    """S1 has the typed points 7 of 8 and 0 of 12."""
    five_pieces(course)
    for part, adjustment in (("clarity", -100), ("proof", -1200)):
        save(course, "tom", edit(course, part=part, adjustment=adjustment))
    return course


def saved_points(course: Course, piece: lms.Piece) -> tuple[int, dict[str, int]]:
    grade = save(course, "tom", piece).item.grade
    return grade.points, {score.criterion: score.points for score in grade.rubric}


@pytest.mark.parametrize("total", [0, 9, 20])
def test_a_new_total_keeps_the_points_of_each_part(graded: Course, total: int) -> None:
    piece = edit(graded, adjustment=100 * (total - 20))
    assert saved_points(graded, piece) == (total, {"clarity": 7, "proof": 0})
    piece = edit(graded, score={"criterion": "proof", "points": 2})
    assert saved_points(graded, piece) == (total + 2, {"clarity": 7, "proof": 2})


def test_a_full_total_keeps_a_part_that_was_saved_before_the_grade(course: Course) -> None:
    five_pieces(course)
    save(course, "tom", edit(course, part="proof", adjustment=-1200))
    piece = edit(course, adjustment=0)
    assert {part.name: part.earned for part in piece.parts} == {"clarity": 800, "proof": 0}


def test_points_for_a_part_need_that_part_and_stay_within_its_maximum(graded: Course) -> None:
    assert refusal(graded, reopen=True, score={"criterion": "proof", "points": 13}) == "OUT_OF_RANGE"
    for name in ("", "style", "proof"):
        assert refusal(graded, reopen=True, part="clarity", score={"criterion": name}) == "PART_NOT_ANSWERED"


def test_a_new_total_keeps_scaled_parts(graded: Course) -> None:
    scaled = {"assignment": task({"clarity": 3, "proof": 4}), "rescoring": lms.RESCORING_SCALE}
    version = graded.one("grace", lms.KIND_ASSIGNMENT, "A1").assignment.version
    graded.accepted("grace", change_assignment={"assignment_id": "A1", "version": version, **scaled})
    before = edit(graded)
    grade = save(graded, "tom", edit(graded, adjustment=before.adjustment + 200)).item.grade
    assert len(grade.rubric) == 2
    assert grade.rubric == before.rubric
    after = edit(graded, score={"criterion": "proof", "points": 2})
    assert after.earned == before.earned + 400
