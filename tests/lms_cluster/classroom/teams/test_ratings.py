"""Teammates rate each other: the factors, the grades that follow, and what a student can learn."""

from contextlib import closing, suppress
from itertools import product
from pathlib import Path

import pytest

from lms_cluster.classroom.operations import COLLECTIONS
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.privacy.export import own_data
from lms_cluster.classroom.ratings.factors import factors_of
from lms_cluster.classroom.scheduled_work import scheduled_commands
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.privacy.conftest import erase
from tests.lms_cluster.classroom.teams.ratings import (
    DAY,
    FIVE,
    PROJECT,
    THREE,
    begin,
    grade_team,
    multiply,
    rate,
    rating,
    set_teams,
)
from tests.lms_cluster.course import START_MS, Course, token

pytestmark = pytest.mark.slow

WEBPA = {"ann": (4, 4, 3, 2, 1), "bob": (3, 5, 3, 2, 0), "cem": (4, 4, 4, 4, 4), "dora": (3, 5, 4, 3, 1)}
"""From https://webpaproject.lboro.ac.uk/academic-guidance/a-worked-example-of-the-scoring-algorithm/"""


def regrade(course: Course, student: str, points: int) -> None:
    (item,) = course.get("grace", lms.KIND_GRADE, filter={"student": student}).items
    course.grade(item.id, points, item.grade.version)


def members(course: Course) -> dict[str, lms.RatedMember]:
    teams = course.one("grace", lms.KIND_TEAM_RATINGS, "A1").team_ratings.teams
    return {member.username: member for team in teams for member in team.members}


def factors(course: Course) -> dict[str, int]:
    return {
        name: each.factor_percent for name, each in members(course).items() if each.HasField("factor_percent")
    }


def points(course: Course, assignment: str = "A1") -> list[float]:
    grades = [
        item.grade for item in course.get("grace", lms.KIND_GRADE, filter={"assignment_id": assignment}).items
    ]
    return [(100 * each.points + each.hundredths) / 100 for each in grades if not each.outdone]


@pytest.fixture
def rated(course: Course) -> Course:
    """The team has 80 points, and the factors 1.2, 1.2 and 0.6."""
    begin(course, THREE)
    rate(course, **dict.fromkeys(THREE, (4, 4, 2)))
    grade_team(course)
    return course


def test_the_factors_are_those_of_webpas_example(course: Course) -> None:
    """The expected values are from calculator/webpa/tests/calculator_test.php of Moodle's mod_peerwork, which
    does not round a factor before it multiplies."""
    begin(course, FIVE)
    rate(course, **WEBPA)
    assert factors(course) == {"ann": 113, "bob": 148, "cem": 112, "dora": 86, "eve": 42}
    assert [name for name, each in members(course).items() if not each.has_rated] == ["eve"]
    assert [name for name, each in members(course).items() if each.is_disputed] == ["bob", "eve"]
    grade_team(course)
    multiply(course, cap_percent=200)
    assert points(course) == pytest.approx([90.4, 100, 89.51, 68.42, 33.39], abs=80 * 0.005)
    multiply(course, weight_percent=50)
    assert points(course) == pytest.approx([85.2, 99.14, 84.75, 74.21, 56.7], abs=40 * 0.005)


def test_a_missing_rater_lowers_no_team_and_zeros_are_equal_ratings(course: Course) -> None:
    begin(course, THREE, FIVE[3:])
    rate(course, ann=(3, 3, 3), bob=(0, 0, 0))
    course.accepted("dora", rate_team=rating((2, 2), FIVE[3:]))
    assert factors(course) == dict.fromkeys(FIVE, 100)


@pytest.mark.parametrize(("score", "without", "with_own"), [(4, 120, 113), (2, 75, 83)])
def test_not_rating_can_raise_or_lower_a_members_factor(
    course: Course, score: int, without: int, with_own: int
) -> None:
    begin(course, THREE)
    rate(course, ann=(3, 3, score), bob=(3, 3, score))
    assert factors(course)["cem"] == without
    assert not members(course)["cem"].has_rated
    rate(course, cem=(3, 3, 3))
    assert factors(course)["cem"] == with_own


def test_a_rating_counts_when_it_has_every_criterion_and_then_fixes_their_number(course: Course) -> None:
    begin(course, THREE, rating_criteria="Effort, Care")
    rate(course, ann=(5, 3, 1))
    assert factors(course) == {}
    second = [{"student": name, "criterion": 1, "score": 2} for name in THREE]
    course.accepted("ann", rate_team={"assignment_id": "A1", "scores": second})
    assert factors(course) == {"ann": 140, "bob": 100, "cem": 60}
    change = {"assignment_id": "A1", "assignment": PROJECT}
    assert "must stay 2" in course.refused("grace", change_assignment=change).message


def test_invalid_and_late_ratings_are_refused(rated: Course) -> None:
    assert rated.refused("ann", rate_team=rating((6,))).reason == "INVALID_FIELD"
    assert rated.refused("ann", rate_team=rating((1,), ("dora",))).reason == "NOT_A_TEAMMATE"
    assert rated.refused("dora", rate_team=rating((1,))).reason == "NO_TEAMMATES"
    assert rated.refused("ann", grade_ratings={"assignment_id": "A1", "dry_run": True}).reason == "WRONG_ROLE"
    rated.now_ms = START_MS + 5 * DAY + 60_000
    assert rated.refused("ann", rate_team=rating((1,))).reason == "RATINGS_CLOSED"


def test_a_repetition_starts_from_the_teams_grade_and_keeps_a_grade_by_hand(rated: Course) -> None:
    assert [multiply(rated).changed for _press in range(2)] == [3, 0]
    assert points(rated) == [88, 88, 48]
    assert rated.one("grace", lms.KIND_GRADE, "S3").grade.feedback == "Firm."
    assert not rated.ids("cem", lms.KIND_GRADE)
    regrade(rated, "bob", 95)
    rate(rated, ann=(3, 3, 3), bob=(3, 3, 3))
    assert multiply(rated, dry_run=True).rating_grades.kept == ["bob"]
    assert multiply(rated).changed == 0
    assert points(rated) == [85.6, 95, 69.6]


@pytest.mark.parametrize(("alone", "expected"), [(False, [77, 77, 42]), (True, [78, 88, 48])])
def test_a_change_at_the_desk_is_multiplied_unless_it_is_for_one_member(
    rated: Course, alone: bool, expected: list[int]
) -> None:
    multiply(rated)
    gap = {"text": "Gap.", "deductions": [{"amount": 1000}]}
    piece = rated.accepted("grace", claim={"submission_id": "S1", "reopen": True, "new_comment": gap}).piece
    save = {"submission_id": "S1", "earned": piece.earned, "version": piece.version, "alone": alone}
    rated.accepted("grace", grade_piece=save)
    assert points(rated) == expected


def test_a_new_grade_of_the_whole_team_is_multiplied_once(rated: Course) -> None:
    multiply(rated)
    rated.now_ms += 1
    replaces = [
        {"submission_id": each.id, "version": each.grade.version}
        for each in rated.get("grace", lms.KIND_GRADE).items
    ]
    rated.accepted("grace", grade_team={"grade": {"submission_id": "S1", "points": 88}, "replaces": replaces})
    assert points(rated) == [96.8, 96.8, 52.8]
    assert multiply(rated).changed == 0
    for name in THREE:
        rated.now_ms += 1
        regrade(rated, name, 50)
    multiply(rated)
    assert points(rated) == [50, 50, 50]


@pytest.mark.parametrize(("team_points", "raised_to"), [(80, 88), (100, 100)])
def test_a_member_raised_to_the_others_points_is_no_new_grade_of_the_team(
    course: Course, team_points: int, raised_to: int
) -> None:
    begin(course, THREE)
    rate(course, **dict.fromkeys(THREE, (4, 4, 2)))
    grade_team(course, team_points)
    multiply(course)
    course.now_ms += 1
    regrade(course, "cem", raised_to)
    assert not any(each.is_outdated for each in members(course).values())
    assert multiply(course, dry_run=True).rating_grades.kept == ["cem"]
    multiply(course)
    assert points(course) == [raised_to] * 3


def test_another_attempt_does_not_undo_the_factor_where_the_best_counts(course: Course) -> None:
    begin(course, THREE, best_attempt=True)
    rate(course, **dict.fromkeys(THREE, (4, 4, 2)))
    grade_team(course, 80)
    grade_team(course, 70)
    assert [multiply(course).changed for _press in range(2)] == [3, 0]
    assert points(course) == [88, 88, 48]


def test_members_without_a_grade_are_named(rated: Course) -> None:
    rated.grade(rated.submission("cem", "A1"), 50)
    plan = multiply(rated, dry_run=True).rating_grades
    assert (plan.ungraded, [each.earned for each in plan.changes]) == (["ann", "bob"], [3000])


def test_a_column_is_made_once_and_leaves_the_teams_grade_alone(rated: Course) -> None:
    multiply(rated, column_points=10, title="Teamwork")
    rate(rated, ann=(3, 3, 3))
    assert multiply(rated, column_points=10, title="Teamarbeit").changed == 0
    assert (points(rated), points(rated, "A2")[:3]) == ([80] * 3, [10, 10, 7.3])
    rated.release("A2")
    assert rated.refused("ann", rate_team=rating((1,))).reason == "RATINGS_CLOSED"


def test_only_the_release_of_a_factor_closes_the_ratings(rated: Course) -> None:
    rated.release("A1")
    multiply(rated)
    rate(rated, ann=(3, 3, 3))
    rated.accepted("grace", release={"submission_id": "S3"})
    assert rated.refused("ann", rate_team=rating((1,))).reason == "RATINGS_CLOSED"


@pytest.mark.parametrize("is_undone", [True, False])
def test_ratings_stay_closed_when_a_released_factor_is_taken_back(rated: Course, is_undone: bool) -> None:
    """Otherwise two grades would differ by the one rating that has changed."""
    multiply(rated)
    undo_ids = [rated.release("A1").report.undo_id]
    back = {"undo": {"undo_ids": undo_ids}} if is_undone else {"hide_grades": {"assignment_id": "A1"}}
    rated.accepted("grace", None, **back)
    assert not rated.ids("cem", lms.KIND_GRADE)
    grade_team_again = {"grade": {"submission_id": "S1", "points": 60}}
    replaces = [{"submission_id": f"S{number}", "version": 2} for number in (1, 2, 3)]
    rated.accepted("grace", grade_team=grade_team_again | {"replaces": replaces})
    multiply(rated)
    assert rated.refused("ann", rate_team=rating((1,))).reason == "RATINGS_CLOSED"
    assert not rated.one("ann", lms.KIND_TEAM_RATINGS, "A1").team_ratings.is_open


def test_a_hidden_grade_without_a_factor_leaves_the_ratings_open(course: Course) -> None:
    begin(course, THREE)
    rate(course, ann=(4, 4, 2), bob=(3, 3, 4), cem=(3, 4, 3))
    grade_team(course)
    course.release("A1")
    course.accepted("grace", hide_grades={"assignment_id": "A1"})
    multiply(course)
    assert points(course) == [80, 88, 72]
    rate(course, ann=(3, 3, 3))


def test_a_changed_team_keeps_the_ratings_among_those_who_stay(course: Course) -> None:
    begin(course, THREE)
    rate(course, ann=(3, 1, 5), cem=(0, 0, 5))
    before = factors(course)
    set_teams(course, ("ann", "bob", "dora"), ("cem", "eve"))
    assert factors(course) == {"ann": 150, "bob": 50}
    assert not members(course)["ann"].has_rated
    course.accepted("ann", rate_team=rating((2,), ("dora",)))
    course.accepted("cem", rate_team=rating((5,), ("eve",)))
    assert factors(course) == {"ann": 150, "bob": 50, "dora": 100, "cem": 100, "eve": 100}
    set_teams(course, THREE)
    assert factors(course) == before


def test_leaving_the_team_after_its_hand_in_escapes_no_rating(rated: Course) -> None:
    set_teams(rated, ("cem", "dora"))
    assert factors(rated) == {"ann": 120, "bob": 120, "cem": 60}


def test_an_erasure_deletes_the_comment_and_changes_no_factor(rated: Course) -> None:
    rated.accepted("cem", rate_team=rating((0, 5, 5), comment="zqxcomment"))
    before = factors(rated)
    multiply(rated)
    erase(rated, "cem")
    assert factors(rated) == {name: before[name] for name in ("ann", "bob")}
    assert multiply(rated).changed == 0
    assert "zqx" not in str(rated.get("grace", lms.KIND_TEAM_RATINGS, filter={"student": "ann"}))


def test_those_who_have_not_rated_are_asked_twice(course: Course) -> None:
    begin(course, THREE)
    rate(course, ann=(3, 3, 3))
    for half_day in range(13):
        course.now_ms = START_MS + half_day * DAY // 2
        with course.classroom.reading():
            due = [each for each in scheduled_commands(course.now_ms) if each.HasField("request_ratings")]
        for each in due:
            course.accepted("", request_ratings=each.request_ratings)
            course.refused("", request_ratings=each.request_ratings)
            rate(course, bob=(3, 3, 3))
    asked = [
        sum(each.kind == lms.EVENT_KIND_RATINGS_REQUESTED for each in course.events(name)) for name in FIVE
    ]
    assert asked == [0, 1, 2, 0, 0]


def all_that_ann_gets(path: Path, team: tuple[str, ...], others: dict[str, tuple[int, ...]]) -> list[object]:
    """Every list, her notifications and her export, after both kinds of grades were released."""
    course = Course(path)
    with closing(course.classroom):
        begin(course, team)
        rate(course, ann=(3,) * len(team))
        for rater, scores in others.items():
            course.accepted(rater, rate_team=rating(scores, comment=str(scores)))
        grade_team(course)
        multiply(course)
        multiply(course, column_points=10, title="Teamwork")
        course.release("A1")
        course.release("A2")
        seen: list[object] = [*course.events("ann")]
        for kind, request in product(COLLECTIONS, ({}, {"id": "A1"}, {"filter": {"student": "bob"}})):
            with suppress(LmsError):
                seen += course.get("ann", kind, **request).items
        with course.classroom.reading():
            return [*seen, own_data(principal_of(token("ann")), course.now_ms)]


@pytest.mark.parametrize(
    ("team", "one", "other", "is_same"),
    [
        (FIVE[:2], {"bob": (0, 5)}, {"bob": (5, 1)}, True),
        (THREE, {"bob": (0, 5, 4)}, {"bob": (5, 0, 4)}, True),
        (THREE, {"bob": (0, 5, 4), "cem": (4, 2, 3)}, {"bob": (4, 2, 3), "cem": (0, 5, 4)}, True),
        (THREE, {"bob": (0, 5, 4), "cem": (4, 2, 3)}, {"bob": (2, 5, 2), "cem": (2, 5, 2)}, True),
        (THREE, {"bob": (0, 5, 4), "cem": (4, 2, 3)}, {"bob": (3, 3, 3), "cem": (4, 2, 3)}, False),
    ],
    ids=["a pair", "one other rater", "swapped raters", "the same mean", "another mean"],
)
def test_a_student_learns_only_the_mean_of_several_others(tmp_path: Path, team, one, other, is_same) -> None:
    first, second = (
        all_that_ann_gets(tmp_path / name, team, each) for name, each in (("a", one), ("b", other))
    )
    assert (first == second) is is_same


def test_a_members_own_rating_does_not_make_a_factor_count() -> None:
    found = factors_of({rater: dict.fromkeys(THREE, 3) for rater in ("ann", "bob")})
    assert [name for name in THREE if found[name].counts] == ["cem"]
