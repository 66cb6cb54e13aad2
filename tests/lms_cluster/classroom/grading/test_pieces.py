"""Grading in a row: shares, claims and comments."""

from typing import Any

import pytest

from protos import lms_pb2 as lms
from protos.limits import COMMENTS_MAX
from tests.lms_cluster.classroom.grading.graders import (
    LIFETIME_MS,
    claim,
    comment,
    five_pieces,
    grade_all,
    offered,
    save,
    scores,
)
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow

assignment = pytest.fixture(autouse=True)(five_pieces)


def put_into(course: Course, section: str, *usernames: str) -> None:
    course.accepted("grace", set_sections=lms.NewSections(usernames=usernames, sections=[section]))


def test_graders_never_have_the_same_piece_and_keep_theirs(course: Course) -> None:
    graders = ("tom", "uma", "grace", "tom")
    assert [claim(course, each).submission_id for each in graders] == ["S1", "S3", "S5", "S1"]
    assert course.refused("uma", claim=lms.NewClaim(submission_id="S1")).reason == "PIECE_CLAIMED"
    assert course.one("uma", lms.KIND_SUBMISSION, "S1").submission.claimed_by == "Tom"
    assert not course.one("ann", lms.KIND_SUBMISSION, "S1").submission.claimed_by
    assert grade_all(course, "uma") == ["S3", "S4", "S2"]
    assert claim(course, "uma") == lms.Piece(assignment_id="A1", claimed=2, part_names=["clarity", "proof"])


def test_a_claim_lapses_unless_the_grader_works_on_the_piece(course: Course) -> None:
    claim(course, "tom")
    course.now_ms += LIFETIME_MS - 10
    shown = claim(course, "tom", submission_id="S1", new_comment=comment("Why?", proof=200))
    course.now_ms += LIFETIME_MS - 10
    assert grade_all(course, "uma") == ["S3", "S4", "S5", "S2"]
    course.now_ms += 10
    taken = claim(course, "uma")
    assert (taken.submission_id, list(taken.comments)) == ("S1", list(shown.comments))
    late = lms.NewPieceGrade(submission_id="S1", earned=shown.earned)
    assert course.refused("tom", grade_piece=late).reason == "PIECE_CLAIMED"
    save(course, "uma", taken)
    assert course.refused("tom", grade_piece=late).reason == "PIECE_GRADED"


def test_a_grader_who_comes_back_finds_the_chosen_comments(course: Course) -> None:
    shown = claim(course, "tom", submission_id="S3", new_comment=comment("Why?", proof=200))
    course.now_ms += 3 * LIFETIME_MS
    assert claim(course, "tom") == shown


def test_a_skipped_piece_is_free_for_others_and_comes_last(course: Course) -> None:
    assert claim(course, "tom", submission_id="S1", skip=True).submission_id == "S2"
    assert claim(course, "uma").submission_id == "S1"
    assert not claim(course, "uma", submission_id="S1", stop=True).submission_id
    assert grade_all(course, "tom") == ["S2", "S3", "S4", "S5", "S1"]


def test_graders_get_their_sections_then_work_without_a_grader_and_help_on_request(course: Course) -> None:
    put_into(course, "A", "tom", "bob")
    put_into(course, "B", "uma", "cat", "dan", "eve")
    division = course.one("tom", lms.KIND_DIVISION, "A1").division
    assert ([(each.grader, each.left) for each in division.shares], division.unassigned) == (
        [("Tom", 1), ("Uma", 3)],
        1,
    )
    assert grade_all(course, "tom") == ["S2", "S1"]
    assert claim(course, "tom").left_of_others == 3
    assert claim(course, "uma").submission_id == "S3"
    assert grade_all(course, "tom", others=True) == ["S5", "S4"]


def test_chosen_sections_replace_the_share_until_the_grader_begins_again(course: Course) -> None:
    put_into(course, "A", "tom", "ann")
    put_into(course, "B", "uma", "cat", "eve")
    assert claim(course, "tom").submission_id == "S1"
    assert claim(course, "tom", sections=["b"]).submission_id == "S3"
    assert claim(course, "tom", part="proof").sections == ["B"]
    assert not claim(course, "tom", part="proof").sections
    assert grade_all(course, "tom", sections=["B"]) == ["S3", "S5"]
    assert grade_all(course, "tom") == ["S1", "S2", "S4"]
    unknown = lms.NewClaim(assignment_id="A1", sections=["C"])
    assert course.refused("tom", claim=unknown).reason == "INVALID_FIELD"


def test_an_even_share_stays_when_more_work_arrives(course: Course) -> None:
    course.accepted("grace", divide_grading=lms.NewDivision(assignment_id="A1", evenly=True))
    course.add("fay", lms.ROLE_STUDENT)
    assert [course.submission(student, "A1") for student in ("ann", "fay")] == ["S6", "S7"]
    share = lms.Filter(assignment_id="A1", own_share=True, pending=True)
    assert course.ids("uma", lms.KIND_SUBMISSION, filter=share) == ["S2", "S4", "S7"]
    assert grade_all(course, "grace") == []
    assert grade_all(course, "tom") == ["S3", "S5", "S6"]
    course.accepted("root", set_disabled=lms.NewDisabling(username="uma", disabled=True))
    assert grade_all(course, "tom") == ["S2", "S4", "S7"]


@pytest.mark.parametrize("fields", [{"evenly": True, "graders": ["ann"]}, {"graders": ["tom"]}])
def test_work_is_divided_among_staff_only(course: Course, fields: dict[str, Any]) -> None:
    refused = course.refused("grace", divide_grading=lms.NewDivision(assignment_id="A1", **fields))
    assert refused.reason == "INVALID_FIELD"


def test_a_team_across_sections_is_one_piece(course: Course) -> None:
    teams = lms.NewTeams(assignment_id="A1", teams=[lms.NewTeam(members=["ann", "bob"])])
    course.accepted("grace", set_teams=teams)
    put_into(course, "A", "tom", "bob")
    put_into(course, "B", "uma", "ann", "cat", "dan", "eve")
    assert course.submission("bob", "A1") == "S6"
    piece = claim(course, "tom")
    assert (piece.submission_id, piece.left) == ("S6", 1)
    assert course.refused("uma", claim=lms.NewClaim(submission_id="S7")).reason == "PIECE_CLAIMED"
    assert [item.grade.student for item in save(course, "tom", piece).items] == ["bob", "ann"]


def test_a_new_attempt_is_not_graded_unseen(course: Course) -> None:
    piece = claim(course, "tom")
    course.submission("ann", "A1")
    new = lms.NewPieceGrade(submission_id="S1", earned=piece.earned)
    assert course.refused("tom", grade_piece=new).reason == "EARLIER_ATTEMPT"


def test_comments_deduct_from_their_criterion_and_become_the_feedback(course: Course) -> None:
    claim(course, "tom", submission_id="S1", new_comment=comment("Unreadable.", clarity=650))
    piece = claim(course, "tom", submission_id="S1", new_comment=comment("Too long.", clarity=300))
    stale = lms.NewPieceGrade(submission_id="S1", earned=1350)
    assert course.refused("tom", grade_piece=stale).reason == "COMMENTS_CHANGED"
    grade = save(course, "tom", piece).item.grade
    assert (grade.points, list(grade.rubric), grade.released) == (12, scores(0, 12), False)
    assert (
        grade.feedback
        == "Unreadable. (clarity −6.5)\nToo long. (clarity −3)\nDeductions stop at 0 points (+1.5)"
    )
    assert claim(course, "uma", submission_id="S3", add="C2").earned == 1700


def test_typed_feedback_becomes_a_comment_with_the_points_that_it_cost(course: Course) -> None:
    for id_, text in (("S1", "No tie."), ("S2", "no  tie.")):
        claim(course, "tom", submission_id=id_, new_comment=comment("Typos.", clarity=100))
        typed = lms.NewGrade(points=16, rubric=scores(7, 9), feedback=text)
        course.accepted("tom", grade_piece=lms.NewPieceGrade(submission_id=id_, grade=typed))
    assert [(each.text, each.uses) for each in offered(course)] == [("Typos.", 2), ("No tie.", 2)]
    assert list(claim(course, "uma", submission_id="S5", add="C2").rubric) == scores(8, 9)


def test_a_mistyped_comment_goes_and_its_id_is_not_used_again(course: Course) -> None:
    claim(course, "tom", submission_id="S1", new_comment=comment("Tpyo"))
    claim(course, "tom", submission_id="S1", remove="C1")
    claim(course, "tom", submission_id="S1", new_comment=comment("Typo"))
    assert [each.id for each in offered(course)] == ["C2"]
    assert course.refused("uma", claim=lms.NewClaim(submission_id="S2", add="C1")).reason == "NO_SUCH_ITEM"


@pytest.mark.parametrize("wrong", [comment(" "), comment("x", style=100), comment("x", clarity=801)])
def test_a_comment_must_fit_the_rubric(course: Course, wrong: lms.Comment) -> None:
    refused = course.refused("tom", claim=lms.NewClaim(submission_id="S1", new_comment=wrong))
    assert refused.reason == "INVALID_FIELD"


@pytest.mark.long
def test_the_least_used_comment_makes_room(course: Course) -> None:
    save(course, "tom", claim(course, "tom", submission_id="S1", new_comment=comment("Used.")))
    for number in range(COMMENTS_MAX):
        claim(course, "tom", submission_id="S2", new_comment=comment(f"Number {number}"))
    assert [each.text for each in offered(course)[:2]] == ["Used.", "Number 1"]


def test_four_graders_get_the_pieces_that_were_announced_and_none_is_left(course: Course) -> None:
    for number in range(9):
        course.add(f"student{number}", lms.ROLE_STUDENT)
        course.submission(f"student{number}", "A1")
    pieces = {grader: claim(course, grader) for grader in ("tom", "uma", "grace", "alan")}
    for grader in ("alan", "alan", "tom", "grace", "uma", "tom"):
        announced = pieces[grader].next_submission_id
        pieces[grader] = save(course, grader, pieces[grader]).piece
        assert pieces[grader].submission_id == announced
        assert len({each.next_submission_id for each in pieces.values()} - {""}) == 4
    assert len(grade_all(course, "tom")) == 5


def test_after_going_back_the_grader_gets_the_piece_that_they_left(course: Course) -> None:
    save(course, "tom", claim(course, "tom"))
    claim(course, "tom", submission_id="S4")
    back = claim(course, "tom", submission_id="S1", reopen=True)
    assert (back.next_submission_id, save(course, "tom", back).piece.submission_id) == ("S4", "S4")


def test_entries_with_earlier_rules_drop_comments_and_save_them_as_text(course: Course) -> None:
    def old(grader: str, **fields: Any) -> lms.Piece:
        return course.accepted(grader, version=11, claim=fields).piece

    old("tom", submission_id="S1", new_comment=comment("Why?", proof=200))
    assert old("uma", assignment_id="A1").submission_id == "S2"
    old("tom", submission_id="S1", skip=True)
    assert not old("tom", submission_id="S1").comments
    old("tom", submission_id="S1", add="C1")
    old("uma", submission_id="S2", add="C1")
    grade = course.accepted("tom", version=11, grade_piece={"submission_id": "S1", "earned": 1800}).item.grade
    assert (grade.feedback, list(grade.marks)) == ("Why? (proof −2)", [])
    assert [mark.id for mark in save(course, "uma", claim(course, "uma")).item.grade.marks] == ["C1"]
