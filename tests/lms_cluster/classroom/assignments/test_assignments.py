"""Assignments with all their dates and rules: what may be set, and who sees what of it when."""

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from lms_cluster.classroom.deadlines.due_dates import LatePolicy
from lms_cluster.classroom.rules_versions import CRITERION_NAMES_VERSION
from lms_cluster.errors import LmsError
from protos.command_pb2 import PublishMaterial
from protos.lms_pb2 import KIND_ASSIGNMENT, KIND_MATERIAL, Assignment, NewAssignment, NewMaterial, RubricLine
from protos.lms_pb2 import LatePolicy as LatePolicyMessage
from tests.lms_cluster.course import MINUTE_MS, Course, at

HOUR = 3_600_000
DAY = 24 * HOUR
TENTH_A_DAY = LatePolicy(10, DAY)


def new(course: Course, **data: Any) -> NewAssignment:
    due = data.pop("due", at(course.now_ms + 2 * DAY))
    return NewAssignment(title="Elections", instructions="Why odd?", points=20, due=due, **data)


def violations(refusal: LmsError) -> dict[str, str]:
    assert refusal.reason == "INVALID_FIELD", refusal
    return {violation.field: violation.description for violation in refusal.violations}


def seen(course: Course, username: str, id_: str = "A1") -> Assignment:
    return course.one(username, KIND_ASSIGNMENT, id_).assignment


def test_everything_that_was_set_is_shown(course: Course) -> None:
    start = course.now_ms
    rubric = [RubricLine(criterion="clarity", points=8), RubricLine(criterion="proof", points=12)]
    late = LatePolicyMessage(percent=10, interval_seconds=86_400, minimum_percent=40)
    file = course.upload("grace", b"the tables", "tables.csv")
    post = new(
        course,
        cutoff=at(start + 5 * DAY),
        attempts_max=3,
        late=late,
        rubric=rubric,
        files=[file],
        opens=at(start),
    )
    item = course.accepted("grace", create_assignment=post).item
    for assignment in (item.assignment, seen(course, "ann"), seen(course, "alan")):
        assert assignment.instructions == "Why odd?"
        assert (assignment.opens, assignment.cutoff) == (at(start), at(start + 5 * DAY))
        assert (assignment.attempts_max, assignment.late) == (3, late)
        assert list(assignment.rubric) == rubric
        assert list(assignment.files) == [file]


def test_before_it_opens_a_student_sees_the_dates_but_neither_the_task_nor_its_files(course: Course) -> None:
    opens = course.now_ms + DAY
    file = course.upload("grace", b"the tables", "tables.csv")
    rubric = [RubricLine(criterion="the answer is a majority", points=20)]
    course.accepted("grace", create_assignment=new(course, opens=at(opens), files=[file], rubric=rubric))
    hidden = seen(course, "ann")
    assert (hidden.title, hidden.points, hidden.opens) == ("Elections", 20, at(opens))
    assert not hidden.instructions and not hidden.files and not hidden.rubric
    listed = course.get("ann", KIND_ASSIGNMENT).items[0].assignment
    assert not listed.instructions and not listed.files
    assert seen(course, "grace").instructions and seen(course, "root").files

    course.now_ms = opens
    assert seen(course, "ann").instructions == "Why odd?"
    assert list(seen(course, "ann").files) == [file]


@pytest.mark.parametrize(
    ("data", "field", "why"),
    [
        ({"opens": 2 * DAY}, "opens", "must be before it is due (2027-01-17 08:00 UTC)"),
        ({"cutoff": 2 * DAY - 1000}, "cutoff", "must not be before it is due"),
        ({"attempts_max": 1001}, "attempts_max", "must be at most 1,000, you sent 1001"),
        (
            {"late": LatePolicyMessage(percent=101, interval_seconds=3600)},
            "late.percent",
            "must be 1 to 100, you sent 101",
        ),
        (
            {"late": LatePolicyMessage(percent=0, interval_seconds=3600)},
            "late.percent",
            "must be 1 to 100, you sent 0",
        ),
        (
            {"late": LatePolicyMessage(percent=5, interval_seconds=59)},
            "late.interval_seconds",
            "must be 60 to",
        ),
        (
            {"late": LatePolicyMessage(percent=5, interval_seconds=60, minimum_percent=101)},
            "late.minimum_percent",
            "must be 0 to 100, you sent 101",
        ),
        ({"rubric": {"clarity": 8, "proof": 11}}, "rubric", "must add up to 20 points, you sent 19"),
        ({"rubric": {"": 20}}, "rubric", "must not be empty"),
        ({"rubric": {"clarity": 20, "proof": 0}}, "rubric", "must give each criterion 1 to 1000 points"),
        ({"rubric": {str(n): 1 for n in range(21)}}, "rubric", "must be at most 20 lines, you sent 21"),
    ],
)
def test_what_does_not_fit_together_is_refused(
    course: Course, data: dict[str, Any], field: str, why: str
) -> None:
    for date in {"opens", "cutoff"} & data.keys():
        data = {**data, date: at(course.now_ms + data[date])}
    if "rubric" in data:
        lines = data["rubric"].items()
        data = {"rubric": [RubricLine(criterion=criterion, points=points) for criterion, points in lines]}
    assert why in violations(course.refused("grace", create_assignment=new(course, **data)))[field]


def test_only_earlier_rules_refuse_separators_in_a_criterion(course: Course) -> None:
    task = new(course, rubric=[RubricLine(criterion="a: b, c", points=20)])
    refused = course.refused("grace", create_assignment=task, version=CRITERION_NAMES_VERSION - 1)
    assert "without colons" in violations(refused)["rubric"]
    course.accepted("grace", create_assignment=task)


def test_a_criterion_stands_once_in_a_rubric(course: Course) -> None:
    rubric = [RubricLine(criterion="proof", points=10)] * 2
    found = violations(course.refused("grace", create_assignment=new(course, rubric=rubric)))
    assert found == {"rubric": "must name each criterion once"}


def test_only_files_of_the_one_who_sets_it_come_with_it(course: Course) -> None:
    file = course.upload("ann", b"an essay")
    found = violations(course.refused("grace", create_assignment=new(course, files=[file])))
    assert found == {"files[0]": "must be a file that you have uploaded"}


def test_a_material_may_be_published_without_telling_anybody(course: Course) -> None:
    file = course.upload("grace", b"pages", "pages.txt")
    for silent in (True, False):
        material = NewMaterial(title="Raft", file=file, silent=silent)
        course.accepted("grace", publish_material=PublishMaterial(material=material))
    assert course.ids("ann", KIND_MATERIAL) == ["M1", "M2"]
    assert [event.item.id for event in course.events("ann")] == ["M2"]


@pytest.mark.parametrize(
    ("late_ms", "percent"),
    [
        (-1, 0),
        (MINUTE_MS - 1, 0),
        (MINUTE_MS, 10),
        (DAY + MINUTE_MS - 1, 10),
        (DAY + MINUTE_MS, 20),
        (9 * DAY + MINUTE_MS, 100),
        (400 * DAY, 100),
    ],
)
def test_every_interval_that_has_begun_counts(late_ms: int, percent: int) -> None:
    assert TENTH_A_DAY.percent_lost(DAY + late_ms, DAY) == percent


def test_no_more_is_taken_than_the_minimum_leaves_to_take() -> None:
    assert LatePolicy(7, DAY, minimum_percent=50).percent_lost(30 * DAY, 0) == 50


def test_without_a_policy_late_work_loses_nothing() -> None:
    assert LatePolicy(0, 0).percent_lost(DAY, 0) == 0


def test_a_percentage_of_odd_points_is_exact() -> None:
    assert LatePolicy(7, DAY).deducted_hundredths(1_300, 1_300, 7) == 91


def test_a_grade_never_falls_below_the_minimum() -> None:
    policy = LatePolicy(10, DAY, minimum_percent=50)
    assert policy.deducted_hundredths(1_800, 2_000, 100) == 800


def test_what_earned_less_than_the_minimum_keeps_all_of_it() -> None:
    policy = LatePolicy(10, DAY, minimum_percent=50)
    assert policy.deducted_hundredths(900, 2_000, 30) == 0


@pytest.mark.slow
@given(st.integers(0, 100_000), st.integers(0, 1_000), st.integers(0, 100), st.integers(0, 100))
def test_a_score_is_never_negative_nor_above_what_was_earned(
    earned: int, points_max: int, percent: int, minimum: int
) -> None:
    deducted = LatePolicy(10, DAY, minimum).deducted_hundredths(earned, 100 * points_max, percent)
    assert 0 <= deducted <= earned


@pytest.mark.slow
@given(st.data(), st.integers(1, 1_000), st.integers(1, 100), st.integers(0, 100), st.integers(1, 99))
def test_the_minimum_bounds_what_is_told_and_changes_no_deduction(
    data: st.DataObject, points_max: int, percent: int, minimum: int, days: int
) -> None:
    earned = data.draw(st.integers(0, 100 * points_max))
    policy = LatePolicy(percent, DAY, minimum)
    unbounded = min(100, days * percent)
    told = policy.percent_lost(days * DAY, 0)
    assert policy.deducted_hundredths(earned, 100 * points_max, told) == policy.deducted_hundredths(
        earned, 100 * points_max, unbounded
    )


@pytest.mark.slow
@given(
    st.integers(0, 20),
    st.integers(0, 100),
    st.integers(0, 100),
    st.integers(0, 2_100),
    st.sampled_from([1, 100]),
)
def test_a_score_leads_back_to_the_fewest_points_that_leave_it(
    points_max: int, percent: int, minimum: int, score: int, step: int
) -> None:
    policy = LatePolicy(10, DAY, minimum)
    leaving = (
        earned
        for earned in range(0, score + percent * points_max + 1, step)
        if earned - policy.deducted_hundredths(earned, 100 * points_max, percent) == score
    )
    assert policy.earned_for_score(score, 100 * points_max, percent, whole_points=step == 100) == next(
        leaving, None
    )
