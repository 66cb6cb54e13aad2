"""A grade keeps the scores of its criteria, also if they do not add up to its points."""

from typing import Any

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.grading.graders import edit, five_pieces, save, scores
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow

assignment = pytest.fixture(autouse=True)(five_pieces)
BONUS = {"text": "Neat.", "bonuses": [{"amount": 100}]}


def released(course: Course) -> tuple[int, list[int]]:
    course.release("A1")
    grade = course.one("ann", lms.KIND_GRADE, "S1").grade
    return grade.points, [each.points for each in grade.rubric]


@pytest.mark.parametrize(
    ("change", "typed"),
    [({"adjustment": -1200}, {}), ({"new_comment": BONUS}, {}), ({}, {"grade": {"points": 8}})],
)
def test_the_student_and_the_statistics_get_the_criteria(
    course: Course, change: dict[str, Any], typed: dict[str, Any]
) -> None:
    for score in scores(3, 4):
        edit(course, score=score)
    save(course, "tom", edit(course, **change), **typed)
    assert released(course) == (8, [3, 4])
    statistics = course.one("grace", lms.KIND_STATISTICS, "A1").statistics
    assert [each.mean_hundredths for each in statistics.parts] == [300, 400]


@pytest.mark.parametrize(("beside_criteria", "expected"), [(True, [8, 12]), (False, [])])
def test_a_total_alone_invents_no_full_criteria(
    course: Course, beside_criteria: bool, expected: list[int]
) -> None:
    edit(course, adjustment=-500, beside_criteria=beside_criteria)
    save(course, "tom", edit(course))
    assert released(course) == (15, expected)


def test_the_criteria_stay_when_a_comment_becomes_one_on_the_whole(course: Course) -> None:
    edit(course, score=scores(3, 4)[0])
    save(course, "tom", edit(course, new_comment={"text": "Neat."}))
    course.accepted("tom", change_comment={"comment_id": "C1", "replacement": BONUS})
    assert released(course) == (16, [3, 12])
