"""A change of a graded piece is for the team's members, whatever points each of them has."""

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.grading.graders import (
    edit,
    five_pieces,
    form_team,
    note,
    save,
    saving,
    words,
)
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow

TEAM = ("S6", "S7", "S8", "S9")
REPLY = {"regrade_id": "R1", "text": "You are right.", "resolve": True}


@pytest.fixture(autouse=True)
def team(course: Course) -> None:
    """Each member has 17 of 20 points."""
    five_pieces(course)
    form_team(course, "ann", "bob", "cat", "dan")
    save(course, "tom", edit(course, "tom", course.submission("ann", "A1"), mark=note("Gap.", proof=300)))


def give(course: Course, *points: int) -> None:
    for id_, each in zip(TEAM, points, strict=True):
        if each != 17:
            course.grade(id_, each, 1)


def grades(course: Course) -> list[lms.Grade]:
    return [course.one("grace", lms.KIND_GRADE, each).grade for each in TEAM]


def points(course: Course) -> list[int]:
    return [each.points for each in grades(course)]


@pytest.mark.parametrize(
    ("choice", "expected"),
    [({}, [18, 18, 20, 13]), ({"alone": False}, [18, 18, 20, 13]), ({"alone": True}, [18, 15, 19, 10])],
)
def test_a_regrade_is_for_the_team_or_one_member(course: Course, choice: dict, expected: list[int]) -> None:
    give(course, 15, 15, 19, 10)
    course.release("A1")
    course.accepted("ann", request_regrade={"assignment_id": "A1", "reason": "Page 2."})
    piece = edit(course, "grace", "S6", remove="N1")
    new = saving(piece, regrade_reply=REPLY, **choice)["grade_piece"]
    done = course.accepted("grace", grade_piece=new, preview_effects=True)
    assert points(course) == expected
    assert all(each.released for each in grades(course))
    released = [each.text for each in done.preview.effects if each.text.reason == "RELEASES_GRADE"]
    assert len(released) == (1 if choice.get("alone") else 4)
    assert [each.points for each in grades(course)[0].rubric] == [8, 12]


@pytest.mark.parametrize("typed", [False, True])
def test_a_new_total_moves_each_member_by_as_much(course: Course, typed: bool) -> None:
    give(course, 15, 15, 19, 0)
    piece = edit(course, "tom", "S6", **{} if typed else {"adjustment": 0})
    save(course, "tom", piece, **{"grade": {"points": 17}} if typed else {})
    assert points(course) == [17, 17, 20, 0]


def test_points_for_the_one_member_who_differs_are_for_that_member(course: Course) -> None:
    give(course, 5, 17, 17, 17)
    piece = edit(course, "tom", "S6", adjustment=-100)
    assert piece.alone
    save(course, "tom", piece)
    assert points(course) == [16, 17, 17, 17]
    save(course, "tom", edit(course, "tom", "S6", remove="N1"))
    assert points(course) == [19, 20, 20, 20]


@pytest.mark.parametrize("before", [(0, 0, 17, 17), (5, 15, 17, 17)])
def test_points_for_a_member_who_differs_like_another_raise_nobody_else(
    course: Course, before: tuple[int, ...]
) -> None:
    give(course, *before)
    save(course, "tom", edit(course, "tom", "S6"), grade={"points": 17})
    assert points(course) == [17, *before[1:]]


def test_words_for_one_member_reach_no_other(course: Course) -> None:
    edit(course, "tom", "S7", own_feedback="You were ill.")
    save(course, "tom", edit(course, "tom", "S7", mark=note("Absent.", clarity=200)), alone=True)
    save(course, "tom", edit(course, "tom", "S6", mark=note("Typo.", clarity=100)))
    edit(course, "tom", "S7", own_feedback="You were ill for long.")
    save(course, "tom", edit(course, "tom", "S7", remove="N2"))
    assert points(course) == [16] * 4
    assert [words(each) for each in grades(course)] == [["Gap.", "Typo."]] * 4
    assert [each.own_feedback for each in grades(course)] == ["", "You were ill for long.", "", ""]


def test_an_excused_member_stays_excused(course: Course) -> None:
    course.accepted("grace", grade={"submission_id": "S9", "excused": True, "version": 1})
    save(course, "tom", edit(course, "tom", "S6"), grade={"points": 12})
    assert (points(course), grades(course)[3].excused) == ([12, 12, 12, 0], True)


def test_a_teammates_new_grade_is_noticed_before_saving(course: Course) -> None:
    piece = edit(course, "tom", "S6", remove="N1")
    course.grade("S9", 3, 1)
    assert course.refused("tom", **saving(piece)).reason == "EFFECTS_CHANGED"
