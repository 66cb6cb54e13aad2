"""Points from automatic tests are scaled exactly, and rounded together with the others."""

from fractions import Fraction
from math import floor

import pytest

from lms_cluster.classroom.points import hundredths_of
from tests.lms_cluster.classroom.autograding.lab import Lab, passing
from tests.lms_cluster.classroom.grading.graders import edit
from tests.lms_cluster.classroom.grading.marking import change, comment, mark, seen, task
from tests.lms_cluster.classroom.grading.rescaling import KEEP, SCALE, scale_to, type_points
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow

TESTS = 24


def lab_with_result(course: Course, rubric: dict[str, int], passed: int) -> Lab:
    lab = Lab(course, points=12, rubric=task(rubric).rubric)
    lab.set_tests(criterion="tests" if rubric else "")
    lab.finish(lab.hand_in("ann").submission_id, passing(passed, TESTS))
    return lab


def check(course: Course, exact: Fraction, reader: str = "grace") -> None:
    grade, piece = seen(course, reader), edit(course, "alan")
    assert hundredths_of(grade) == piece.earned == floor(100 * exact + Fraction(1, 2))
    assert not grade.rubric or sum(map(hundredths_of, grade.rubric)) == piece.earned
    assert "Adjustment" not in grade.feedback
    assert not piece.unsaved


@pytest.mark.parametrize("way", ["comment", "typed"])
@pytest.mark.parametrize(("passed", "tests", "style"), [(20, 4, 4), (20, 5, 5), (21, 5, 6), (13, 100, 7)])
def test_a_total_with_a_tested_criterion_is_rounded_once(
    course: Course, way: str, passed: int, tests: int, style: int
) -> None:
    lab_with_result(course, {"tests": 6, "style": 6}, passed)
    if way == "comment":
        mark(course, "S1", comment("Odd.", -100, "style"))
    else:
        type_points(course, "style", 500)
    course.release("A1")
    for version, most in enumerate((tests, 70)):
        scale_to(course, task({"tests": most, "style": style}), version)
        check(course, Fraction(passed, TESTS) * most + Fraction(5, 6) * style, "ann")
        assert seen(course).released


@pytest.mark.parametrize(("passed", "most"), [(22, 8), (22, 10), (21, 3)])
def test_a_total_with_tests_for_the_whole_is_rounded_once(course: Course, passed: int, most: int) -> None:
    lab_with_result(course, {}, passed)
    mark(course, "S1", comment("Odd.", -100))
    scale_to(course, task({}, points=most))
    check(course, (Fraction(passed, TESTS) - Fraction(1, 12)) * most)


def test_scaled_work_stays_exact_through_later_grading_and_new_results(course: Course) -> None:
    lab = lab_with_result(course, {"tests": 6, "style": 6}, 20)
    edit(course, "alan", new_comment=comment("Odd.", -100, "style"))
    scale_to(course, task({"tests": 4, "style": 4}))
    mark(course, "S1", comment("Slow.", -100, "style"))
    check(course, Fraction(17, 3))
    change(course, "C2", delete=True)
    check(course, Fraction(20, 3))
    for passed in (24, 14):
        lab.rerun()
        lab.finish("S1", passing(passed, TESTS))
        check(course, Fraction(passed + 20, 6))


@pytest.mark.parametrize("method", [KEEP, SCALE])
@pytest.mark.parametrize(("rules", "total"), [(13, 937), (14, 938)])
def test_a_released_grade_gets_the_points_of_the_tests(
    course: Course, method: int, rules: int, total: int
) -> None:
    lab_with_result(course, {"tests": 6, "style": 6}, 21)
    mark(course, "S1", comment("Odd.", -100, "style"))
    course.release("A1")
    new = {"assignment_id": "A1", "assignment": task({"tests": 5, "style": 6}), "rescoring": method}
    course.accepted("grace", change_assignment=new, version=rules)
    assert hundredths_of(seen(course, "ann")) == total


def scaled_with_typed_style(course: Course, *, has_comment: bool) -> Lab:
    """Both criteria have 3⅓ points, which are shown as 3.33 and 3.34."""
    lab = lab_with_result(course, {"tests": 6, "style": 6}, 20)
    if has_comment:
        mark(course, "S1", comment("Odd.", -300, "style"))
    type_points(course, "style", 500)
    scale_to(course, task({"tests": 4, "style": 4}))
    return lab


@pytest.mark.parametrize("has_comment", [False, True])
def test_a_new_result_is_added_to_the_exact_typed_points(course: Course, has_comment: bool) -> None:
    lab = scaled_with_typed_style(course, has_comment=has_comment)
    for passed in (24, 14, 22, 0, 20):
        lab.rerun()
        lab.finish("S1", passing(passed, TESTS))
        grade, piece = seen(course), edit(course, "alan")
        assert hundredths_of(grade) == piece.earned == round(100 * Fraction(passed + 20, 6))
        assert sum(map(hundredths_of, grade.rubric)) == piece.earned
        assert not piece.unsaved


@pytest.mark.parametrize(
    ("has_comment", "style", "passed"), [(False, 300, 14), (False, 333, 20), (True, 333, 14)]
)
def test_a_new_result_keeps_points_that_were_typed_after_scaling(
    course: Course, has_comment: bool, style: int, passed: int
) -> None:
    lab = scaled_with_typed_style(course, has_comment=has_comment)
    type_points(course, "style", style)
    lab.rerun()
    lab.finish("S1", passing(passed, TESTS))
    assert [*map(hundredths_of, seen(course).rubric)] == [100 * passed // 6, style]


def test_a_criterion_keeps_its_points_when_the_tests_move_to_another(course: Course) -> None:
    lab = lab_with_result(course, {"tests": 6, "style": 6}, 12)
    mark(course, "S1", comment("Odd.", -100, "style"))
    scale_to(course, task({"tests": 4, "style": 4}))
    lab.set_tests(criterion="style")
    lab.rerun()
    lab.finish("S1", passing(18, TESTS))
    assert hundredths_of(seen(course).rubric[0]) == 200
