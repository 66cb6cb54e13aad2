"""The course total, as the instructors define it."""

from fractions import Fraction
from itertools import combinations
from math import floor
from random import Random
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from lms_cluster.classroom.gradebook.course_total import Result, course_total
from lms_cluster.classroom.scheduled_work import scheduled_commands
from protos.command_pb2 import Command, ReviewTotals
from protos.lms_pb2 import (
    EVENT_KIND_GRADE_WEIGHTS_CHANGED,
    EVENT_KIND_TOTALS_CORRECTED,
    KIND_GRADE_WEIGHTS,
    KIND_PROGRESS,
    GradeGroup,
    NewAssignmentWithdrawal,
    NewGrade,
    NewGradeWeights,
    NewTerm,
)
from tests.lms_cluster.course import Course, at, token


def group(name: str, weight: int, *assignments: str, drop: int = 0) -> GradeGroup:
    return GradeGroup(name=name, weight=weight, assignment_ids=assignments, drop_lowest=drop)


def result(score: int, points_max: int = 20, *, excused: bool = False) -> Result:
    return Result(score, 0, 100 * points_max, excused)


HOMEWORK, EXAM = group("Homework", 40, "A1", "A2", "A3", drop=1), group("Exam", 60, "A4")


def percent(*groups: GradeGroup, **results: Result) -> int | None:
    total = course_total(groups, {int(id_[1:]): each for id_, each in results.items()})
    return total.percent_hundredths if total.HasField("percent_hundredths") else None


def test_groups_count_by_their_weights_without_the_lowest_grades() -> None:
    graded = {"A1": result(1_000), "A2": result(400), "A3": result(1_500), "A4": result(1_700)}
    # 40 % of 25/40 and 60 % of 17/20.
    assert percent(HOMEWORK, EXAM, **graded) == 7_600
    (homework, _) = course_total((HOMEWORK, EXAM), {int(k[1:]): v for k, v in graded.items()}).groups
    assert (homework.score_hundredths, homework.points_max, homework.dropped) == (2_500, 40, ["A2"])


def test_a_group_without_grades_is_left_out() -> None:
    assert percent(HOMEWORK, EXAM) is None
    assert percent(HOMEWORK, EXAM, A1=result(1_000)) == 5_000
    assert percent(HOMEWORK, EXAM, A4=result(0)) == 0


def test_excused_work_does_not_count_and_a_bonus_does() -> None:
    assert percent(HOMEWORK, EXAM, A1=result(0, 0, excused=True), A2=result(2_200)) == 11_000


def test_one_grade_always_counts_and_what_has_no_points_is_extra() -> None:
    assert percent(group("All", 100, "A1", "A2", drop=1), A1=result(500), A2=result(200, 0)) == 3_500


def test_of_equal_percentages_the_one_with_more_points_is_dropped() -> None:
    total = course_total([HOMEWORK], {1: result(500, 10), 2: result(1_000, 20), 3: result(900, 10)})
    assert total.groups[0].dropped == ["A2"]


def test_the_total_is_rounded_once_and_halves_go_up() -> None:
    # 1/3 and 2/3 would become 33.33 and 66.67 if the groups were rounded.
    thirds = group("A", 50, "A1"), group("B", 50, "A2")
    assert percent(*thirds, A1=result(100, 3), A2=result(200, 3)) == 5_000
    assert percent(group("All", 100, "A1"), A1=result(1, 200)) == 1


@pytest.mark.slow
@given(
    st.lists(st.tuples(st.integers(0, 3_000), st.integers(1, 20)), min_size=1, max_size=6), st.integers(0, 5)
)
def test_dropping_never_leaves_nothing_and_the_total_is_exact(
    grades: list[tuple[int, int]], drop: int
) -> None:
    results = {number: result(*grade) for number, grade in enumerate(grades, start=1)}
    all_of_them = group("All", 100, *(f"A{number}" for number in results), drop=drop)
    total = course_total([all_of_them], results)
    (only,) = total.groups
    assert len(only.dropped) == min(drop, len(grades) - 1)
    exact = Fraction(100 * only.score_hundredths, only.points_max)
    assert abs(total.percent_hundredths - exact) <= Fraction(1, 2)


def test_the_grade_is_dropped_that_helps_most() -> None:
    for third in (1_900, 2_100):
        graded = {"A1": result(800), "A2": result(3_000, 30), "A3": result(third, 50)}
        assert percent(group("All", 100, "A1", "A2", "A3", drop=1), **graded) == 7_600


def best_percent(groups: list[GradeGroup], results: dict[int, Result]) -> int | None:
    """Tries every way to drop grades."""
    shares = {}
    for each in groups:
        own = [results[int(id_[1:])] for id_ in each.assignment_ids if not results[int(id_[1:])].excused]
        extra, graded = sum(one.score for one in own if not one.maximum), [one for one in own if one.maximum]
        if graded:
            shares[each.name] = max(
                Fraction(extra + sum(one.score for one in kept), sum(one.maximum for one in kept))
                for kept in combinations(graded, max(1, len(graded) - each.drop_lowest))
            )
    weights = {each.name: each.weight + Fraction(each.weight_hundredths, 100) for each in groups}
    if not shares:
        return None
    total = sum(weights[name] * shares[name] for name in shares) / sum(weights[name] for name in shares)
    return floor(10_000 * total + Fraction(1, 2))


def test_the_total_is_the_best_possible_and_never_falls_when_points_rise() -> None:
    for seed in range(400):
        random = Random(seed)
        results = {}
        for number in range(1, 10):
            maximum = random.choice([0, 250, 1_000, 2_000, 5_000, 10_000])
            earned = random.randint(0, maximum + 200)
            deducted = random.choice([0, random.randint(0, earned)])
            results[number] = Result(earned, deducted, maximum, random.random() < 0.1)
        ids, split = [f"A{number}" for number in results], random.randint(1, 8)
        groups = [
            group(name, random.randint(0, 99), *part, drop=random.randrange(len(part)))
            for name, part in (("Homework", ids[:split]), ("Exams", ids[split:]))
        ]
        for each in groups:
            each.weight_hundredths = random.randint(1, 99)
        before = course_total(groups, results).percent_hundredths
        assert before == (best_percent(groups, results) or 0), seed
        raised = random.randint(1, 9)
        results[raised] = results[raised]._replace(earned=results[raised].earned + random.randint(1, 500))
        assert course_total(groups, results).percent_hundredths >= before, seed


def defined(course: Course, *groups: GradeGroup, dry_run: bool = False) -> None:
    course.accepted("grace", set_grade_weights=NewGradeWeights(groups=groups, dry_run=dry_run))


@pytest.fixture
def with_grades(course: Course) -> Course:
    """Ann has 15 of 20 in A1, released, and a draft of 5 in A2."""
    for points in (15, 5):
        assignment = course.assignment()
        course.accepted(
            "grace",
            grade=NewGrade(assignment_id=assignment, student="ann", points=points, release=points == 15),
        )
    return course


def test_students_see_their_total_and_instructors_also_that_with_drafts(with_grades: Course) -> None:
    assert not with_grades.one("ann", KIND_PROGRESS, "ann").progress.HasField("total")
    defined(with_grades, group("Homework", 50, "A1"), group("Project", 50, "A2"))
    own = with_grades.one("ann", KIND_PROGRESS, "ann").progress
    assert (own.total.percent_hundredths, own.HasField("draft_total")) == (7_500, False)
    seen = with_grades.one("grace", KIND_PROGRESS, "ann").progress
    assert (seen.total.percent_hundredths, seen.draft_total.percent_hundredths) == (7_500, 5_000)
    (event,) = [each for each in with_grades.events("bob") if each.kind == EVENT_KIND_GRADE_WEIGHTS_CHANGED]
    assert [each.name for each in event.item.grade_weights.groups] == ["Homework", "Project"]


def test_what_is_in_no_group_is_named_and_withdrawn_work_does_not_count(with_grades: Course) -> None:
    defined(with_grades, group("Homework", 100, "A1"), dry_run=True)
    assert with_grades.ids("ann", KIND_GRADE_WEIGHTS) == []
    defined(with_grades, group("Homework", 100, "A1"))
    assert with_grades.one("ann", KIND_GRADE_WEIGHTS, "weights").grade_weights.ungrouped == ["A2"]
    with_grades.accepted("grace", withdraw_assignment=NewAssignmentWithdrawal(assignment_id="A1"))
    weights = with_grades.one("ann", KIND_GRADE_WEIGHTS, "weights").grade_weights
    assert [(each.name, each.assignment_ids) for each in weights.groups] == [("Homework", [])]
    total = with_grades.one("ann", KIND_PROGRESS, "ann").progress.total
    assert not total.HasField("percent_hundredths")
    defined(with_grades)
    assert not with_grades.one("ann", KIND_PROGRESS, "ann").progress.HasField("total")


def test_the_upgrade_keeps_ungrouped_work_with_grades_out_of_the_total(course: Course) -> None:
    def send(**data: Any) -> None:
        course.accepted("grace", version=15, **data)

    def percent_of_ann() -> int:
        return course.one("ann", KIND_PROGRESS, "ann").progress.total.percent_hundredths

    for _each in range(3):
        course.assignment()
    send(set_grade_weights=NewGradeWeights(groups=[group("Homework", 100, "A1")]))
    for assignment, points in (("A1", 15), ("A2", 5)):
        send(grade=NewGrade(assignment_id=assignment, student="ann", points=points, release=True))
    assert percent_of_ann() == 7_500
    course.assignment()
    assert percent_of_ann() == 7_500
    assert course.one("grace", KIND_GRADE_WEIGHTS, "weights").grade_weights.need_group == ["A3", "A4"]


def test_a_wrong_definition_is_refused_with_all_its_faults(with_grades: Course) -> None:
    groups = [group("Homework", 40, "A1", "A9"), group("homework", 50, "A1", drop=100)]
    refusal = with_grades.refused("grace", set_grade_weights=NewGradeWeights(groups=groups))
    assert {each.field: each.description for each in refusal.violations} == {
        "groups[0].assignment_ids": "there is no assignment A9",
        "groups[1].assignment_ids": "A1 is already in a group",
        "groups[1].drop_lowest": "must be at most 99, you sent 100",
        "groups": "the groups must have different names",
    }
    assert "must add up to 100 %, you sent 90 %" in refusal.message


def test_a_new_term_has_the_same_total_with_the_copies_of_the_assignments(with_grades: Course) -> None:
    defined(with_grades, group("Homework", 100, "A2"))
    term = NewTerm(name="Spring", ended_name="Autumn", starts=at(with_grades.now_ms))
    for id_ in ("A1", "A2"):
        term.assignments.add(assignment_id=id_, due=at(with_grades.now_ms + 1_000))
    with_grades.accepted("grace", start_term=term)
    assert with_grades.one("grace", KIND_GRADE_WEIGHTS, "weights").grade_weights.groups[0].assignment_ids == [
        "A4"
    ]
    past = with_grades.get("grace", KIND_GRADE_WEIGHTS, filter={"past_term": 1}).items
    assert past[0].grade_weights.groups[0].assignment_ids == ["A2"]


def test_weights_can_have_fractions_and_miss_100_by_rounding(with_grades: Course) -> None:
    groups = [group("Homework", 12, "A1"), group("Exam", 87, "A2")]
    groups[0].weight_hundredths, groups[1].weight_hundredths = 50, 25
    refusal = with_grades.refused("grace", set_grade_weights=NewGradeWeights(groups=groups))
    assert "you sent 99.75 %" in refusal.message
    for hundredths in (40, 50):
        groups[1].weight_hundredths = hundredths
        defined(with_grades, *groups)
    total = with_grades.one("grace", KIND_PROGRESS, "ann").progress.draft_total
    assert (total.percent_hundredths, total.groups[0].weight_hundredths) == (3_125, 50)


@pytest.mark.parametrize(
    ("version", "third", "told"), [(8, 21, [("Ann", 6_375, 7_600)]), (8, 19, []), (9, 21, [])]
)
def test_instructors_are_told_once_of_totals_that_an_earlier_release_had_lower(
    course: Course, version: int, third: int, told: list[tuple[str, int, int]]
) -> None:
    for points, maximum in ((8, 20), (30, 30), (third, 50)):
        grade = NewGrade(assignment_id=course.assignment(maximum), student="ann", points=points)
        course.accepted("grace", grade=grade)
    weights = NewGradeWeights(groups=[group("All", 100, "A1", "A2", "A3", drop=1)])
    course.accepted("grace", set_grade_weights=weights, version=version)
    for needed in (version == 8, False):
        with course.classroom.reading():
            assert (Command(review_totals=ReviewTotals()) in scheduled_commands(course.now_ms)) == needed
        course.accepted("", review_totals=ReviewTotals())
    events = [each for each in course.events("alan") if each.kind == EVENT_KIND_TOTALS_CORRECTED]
    totals = [total for event in events for total in event.item.corrected_totals.totals]
    assert (len(events), [(each.student_name, each.before, each.after) for each in totals]) == (
        len(told),
        told,
    )
    assert EVENT_KIND_TOTALS_CORRECTED not in [
        each.kind for who in ("ann", "root") for each in course.events(who)
    ]
    course.now_ms += 1
    key = token("first chat")
    cursor = f"{course.accepted('', create_session={'username': 'alan', 'token_sha256': key}).index + 1}.0"
    first_chat = {"token_sha256": key, "record": {"service": "web", "cursor": cursor}}
    course.accepted("", save_chats={"chats": [first_chat]})
    assert [each.item for each in course.events("alan", cursor)] == [each.item for each in events]
