"""Number grades, and how far a student is with a minimum."""

from fractions import Fraction

import pytest

from bot.arguments.number_scales import parse_numbers
from bot.client.types import to_message
from lms_cluster.classroom.gradebook.course_total import Calculation, Task
from lms_cluster.classroom.gradebook.minimums import MinimumCheck
from lms_cluster.classroom.gradebook.number_scales import number_for
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.gradebook.random_totals import SCALE
from tests.lms_cluster.classroom.gradebook.totals import results_of, rules_of, weights
from tests.lms_cluster.course import Course

MET, OPEN, UNMET = lms.MINIMUM_STATE_MET, lms.MINIMUM_STATE_OPEN, lms.MINIMUM_STATE_UNMET


def numbers(words: str) -> lms.NumberScale:
    return to_message(lms.NumberScale, parse_numbers(words))


@pytest.mark.parametrize(
    ("scale", "grades"),
    [
        ("1.0 to 7.0", {"0": "1.0", "395/700": "4.0", "394999/700000": "3.9", "1.2": "7.0"}),
        ("1-7 step 0,1 pass 4 at 60%", {"0.3": "2.5", "0.5999": "3.9", "0.6": "4.0", "0.8": "5.5"}),
        ("5 to 1, pass mark 4 at 50%", {"0.49": "5", "0.5": "4", "0.75": "2", "1": "1"}),
        ("6 to 1 in steps of 0.25", {"0": "6.00", "0.55": "3.25"}),
    ],
)
def test_the_exact_total_is_rounded_once(scale: str, grades: dict[str, str]) -> None:
    assert {total: number_for(Fraction(total), numbers(scale)) for total in grades} == grades


def test_a_scale_that_cannot_be_calculated_is_refused(course: Course) -> None:
    for scale, why in {
        "1 to 1": "do not lead",
        "1 to 7 step 0": "do not lead",
        "0 to 100 step 0.01": "larger step",
        "1 to 7 pass 8": "pass mark 8",
        "1 to 7 pass 1": "not the worst",
        "1 to 7 pass 4 at 100%": "below 100",
    }.items():
        assert why in course.refused("grace", set_course_rules={"numbers": numbers(scale)}).message
    both = {"numbers": numbers("1 to 7"), "letters": SCALE}
    assert "either" in course.refused("grace", set_course_rules=both).message


@pytest.mark.parametrize(
    ("rules", "points", "state", "needed"),
    [
        ("minimum Tests: 50%", "", OPEN, 2_000),
        ("minimum Tests: 50%", "6", OPEN, 1_400),
        ("minimum Tests: 50%", "- 20", MET, 0),
        ("minimum Tests: 50%", "- 9", UNMET, 0),
        ("minimum Tests: 50%", "x", OPEN, 1_500),
        ("minimum Tests: 50%", "x x", OPEN, 0),
        ("passed Tests: all", "x x", OPEN, 0),
        ("missed Tests: 1", "x x", MET, 0),
        ("minimum Tests: 50%; equal Tests", "6", OPEN, 1_200),
        ("minimum Tests: 50%; drop Tests: 50%", "4", OPEN, 1_500),
        ("minimum Final: 55%; resit A3: A4 max 60%", "- - 40", OPEN, 1_100),
        ("minimum Final: 65%; resit A3: A4 max 60%", "- - 40", UNMET, 0),
        ("minimum Tests: 50% for Final; replace lower Tests: Final", "0 0", UNMET, 0),
        ("passed Tests: all", "8", OPEN, 1),
        ("passed Tests: all", "7", UNMET, 2),
        ("passed Tests: all", "x 15", MET, 0),
        ("passed Tests: 1 at 60%", "6", MET, 0),
        ("passed Tests: 6", "0 30", OPEN, 5),
        ("passed Tests: 2 for Final", "10 - 90", UNMET, 1),
        ("passed Tests: 2 for Final", "10 x 90", OPEN, 1),
        ("passed A1: all; resit A1: A4", "0", OPEN, 1),
        ("missed Tests: 1", "0", OPEN, 1),
        ("missed Tests: 1", "1", MET, 0),
        ("missed Tests: 1", "0 0", UNMET, 0),
    ],
)
def test_a_minimum_says_what_is_still_needed(rules: str, points: str, state: int, needed: int) -> None:
    tasks = {1: Task(1_000, pass_percent=80), 2: Task(3_000), 3: Task(10_000), 4: Task(2_000)}
    course = Calculation(weights("").groups, rules_of(rules), {}, {}, tasks)
    minimum = MinimumCheck(course.rules[0], course).of(results_of(points))
    assert (minimum.state, minimum.needed) == (state, needed)


def test_a_draft_meets_a_minimum_only_for_staff(course: Course) -> None:
    course.accepted("grace", grade={"assignment_id": course.assignment(), "student": "ann", "points": 20})
    course.accepted("grace", set_grade_weights=weights("minimum Tests: 50%", "Tests 100: A1"))
    for reader, state in (("grace", MET), ("ann", OPEN)):
        rows = course.one(reader, lms.KIND_STUDENT_LIST, "students").student_list.rows
        assert [row.minimums[0].state for row in rows if row.username == "ann"] == [state]
    assert course.one("ann", lms.KIND_PROGRESS, "ann").progress.minimums[0].state == OPEN


def test_nobody_is_expected_to_take_a_capped_resit(course: Course) -> None:
    course.accepted(
        "grace", grade={"assignment_id": course.assignment(), "student": "ann", "points": 20, "release": True}
    )
    course.assignment()
    course.now_ms += 60 * 24 * 3_600_000
    for rule, missing in (("replace lower A1: A2", 1), ("resit A1: A2 max 60%", 0)):
        course.accepted("grace", set_grade_weights=weights(rule, "Tests 100: A1"))
        assert len(course.one("ann", lms.KIND_PROGRESS, "ann").progress.missing) == missing
