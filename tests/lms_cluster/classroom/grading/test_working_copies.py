"""The marks that a grader is choosing, on new and on reopened work."""

from typing import Any

import pytest

from lms_cluster.classroom.grading import piece_changes
from lms_cluster.classroom.standing.sheets import joined_feedback, split_feedback
from protos import lms_pb2 as lms
from protos.limits import FEEDBACK_CHARACTERS_MAX
from tests.lms_cluster.classroom.grading.graders import (
    LIFETIME_MS,
    comment,
    edit,
    five_pieces,
    note,
    offered,
    refusal,
    save,
    saving,
    scores,
    words,
)
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow

assignment = pytest.fixture(autouse=True)(five_pieces)


@pytest.mark.parametrize("leave", [{"skip": True}, {"stop": True}, {"submission_id": "S2"}, {}])
def test_everything_stays_with_the_piece_when_its_grader_leaves(
    course: Course, leave: dict[str, Any]
) -> None:
    for _ in range(2):
        edit(course, mark={"comment": comment("Why?", proof=200), "add_place": {"first_line": 1}})
        edit(course, mark=note("See me."))
        edit(course, adjustment=50)
        shown = edit(course, own_feedback="Go on.")
    edit(course, **leave)
    course.now_ms += 0 if leave else LIFETIME_MS
    assert edit(course, "uma").effects_digest == shown.effects_digest
    grade = save(course, "uma", shown).item.grade
    assert grade.feedback == "Why? (proof −2)\nSee me.\nAdjustment (+0.5)\nGo on."
    assert list(grade.marks[0].places) == [lms.MarkPlace(first_line=1, last_line=1)]
    assert [each.text for each in offered(course)] == ["Why?"]


def test_the_digest_covers_changes_that_leave_the_points_alone(course: Course) -> None:
    shown = edit(course, mark=note("See me."))
    changes: list[dict[str, Any]] = [
        {"mark": {"id": "N1", "add_place": {"first_line": 1}}},
        {"mark": {"id": "N1", "comment": comment("Call me.")}},
        {"mark": {"id": "N1", "remove_place": {"first_line": 1}}},
        {"own_feedback": "Fine."},
        {"discard": True},
    ]
    for change in changes:
        stale, shown = shown, edit(course, **change)
        assert course.refused("tom", **saving(stale)).reason == "EFFECTS_CHANGED"
    assert [mark.id for mark in edit(course, mark=note("Other words.")).marks] == ["N2"]


def test_a_place_must_be_in_the_work(course: Course, monkeypatch: pytest.MonkeyPatch) -> None:
    own, other = course.upload("ann", b"own", "own.pdf"), course.upload("bob", b"other")
    course.accepted("ann", submit={"assignment_id": "A1", "text": "One\nTwo", "files": [own]})
    file = {"sha256": own.sha256}
    for place, reason in (
        ({"sha256": other.sha256, "name": "own.pdf", "page": 1}, "NOT_IN_WORK"),
        ({"page": 1}, "NOT_IN_WORK"),
        ({"first_line": 3}, "OUT_OF_RANGE"),
        ({"first_line": 2, "last_line": 1}, "OUT_OF_RANGE"),
        (file, "NOT_A_PLACE"),
        ({**file, "page": 1, "cell": 1}, "NOT_A_PLACE"),
        ({**file, "page": 2**31}, "TOO_HIGH"),
        ({**file, "page": 1, "x": 9000, "width": 1001}, "OUTSIDE_OF_PAGE"),
    ):
        assert refusal(course, "tom", "S6", mark={"comment": comment("Here."), "add_place": place}) == reason
    piece = edit(course, "tom", "S6", mark={"comment": comment("Here."), "add_place": {**file, "page": 2}})
    assert piece.marks[0].places[0].name == "own.pdf"
    monkeypatch.setattr(piece_changes, "PLACES_MAX", 1)
    assert refusal(course, "tom", "S6", mark={"id": "C1", "add_place": {"first_line": 1}}) == "TOO_MANY"
    assert refusal(course, "tom", "S6", own_feedback="x" * FEEDBACK_CHARACTERS_MAX) == "TOO_LONG"


def test_the_same_words_get_no_second_price_in_the_list(course: Course) -> None:
    edit(course, new_comment=comment("Why?", proof=200))
    assert (
        refusal(course, "tom", "S2", mark={"comment": comment("why?", proof=100)})
        == "COMMENT_HAS_OTHER_POINTS"
    )
    typed = {"points": 19, "rubric": scores(8, 11), "feedback": "Why?"}
    assert save(course, "tom", edit(course, "tom", "S2"), grade=typed).item.grade.marks[0].id == "N1"


def test_typed_points_keep_the_marks(course: Course) -> None:
    piece = edit(course, new_comment=comment("Why?", proof=200))
    assert refusal(course, adjustment=-1801) == "OUT_OF_RANGE"
    grade = save(course, "tom", piece, grade={"points": 19, "feedback": "Bold."}).item.grade
    assert (words(grade), grade.adjustment, grade.own_feedback) == (["Why?"], 100, "Bold.")


@pytest.mark.parametrize(
    "given",
    [
        {"points": 15},
        {"points": 20},
        {"points": 15, "rubric": scores(5, 10)},
        {"points": 22, "bonus": True},
        {"excused": True},
    ],
)
def test_a_reopened_grade_keeps_all_that_the_grader_does_not_change(
    course: Course, given: dict[str, Any]
) -> None:
    text, file = "Why? (proof −2)\n\nproof: thin \n", course.upload("grace", b"notes")
    new = {"submission_id": "S1", "feedback": text, "files": [file], "release": True, **given}
    old = course.accepted("grace", version=11, grade=new).item.grade
    piece = edit(course)
    assert (piece.earned, piece.own_feedback, piece.unsaved) == (100 * old.points, text, False)
    assert save(course, "tom", piece).item.grade == old
    grade = save(course, "tom", edit(course, mark=note("See me."))).item.grade
    for name in ("points", "rubric", "files", "excused", "grader"):
        assert getattr(grade, name) == getattr(old, name)
    assert (grade.own_feedback, grade.released) == (text, False)
    edit(course, remove="N1")
    assert not save(course, "tom", edit(course, own_feedback="")).item.grade.feedback


def test_a_deduction_on_a_reopened_grade_changes_only_its_score(course: Course) -> None:
    course.accepted("grace", grade={"submission_id": "S1", "points": 15, "rubric": scores(5, 10)})
    assert list(save(course, "tom", edit(course, mark=note("Gap.", proof=100))).item.grade.rubric) == scores(
        5, 9
    )


@pytest.mark.parametrize("text", ["", "b: x", "\n\nb: x", "b: x\n\na: y", "z\n\na: \n\nb: x\n\nb: y\n"])
def test_splitting_feedback_by_part_loses_nothing(text: str) -> None:
    assert joined_feedback(split_feedback(text, "ab"), "ab") == text


@pytest.mark.parametrize("version", [0, 1])
def test_newer_points_stand_and_the_words_of_both_graders_stay(course: Course, version: int) -> None:
    if version:
        save(course, "tom", edit(course))
    edit(course, mark=note("Gap.", proof=300))
    stale = edit(course, own_feedback="Mine.")
    course.grade("S1", 12, version)
    assert course.refused("tom", **saving(stale)).reason == ("GRADE_CHANGED" if version else "PIECE_GRADED")
    piece = edit(course)
    assert (piece.earned, piece.outdated, words(piece)) == (1200, True, ["Gap."])
    grade = save(course, "tom", piece).item.grade
    assert (grade.points, grade.own_feedback) == (12, "Well argued.\nMine.")


def test_unsaved_marks_follow_their_comments(course: Course) -> None:
    save(course, "tom", edit(course, new_comment=comment("Why?", proof=200)))
    edit(course, mark={"comment": comment("How?", proof=100), "add_place": {"first_line": 1}})
    course.accepted("uma", change_comment={"comment_id": "C1", "replacement": comment("Why?", clarity=400)})
    assert list(edit(course).rubric) == scores(4, 11)
    course.accepted("uma", change_comment={"comment_id": "C2", "merge_into": "C1"})
    piece = edit(course)
    assert (piece.earned, [len(mark.places) for mark in piece.marks]) == (1600, [1])
    course.accepted("uma", change_comment={"comment_id": "C1", "delete": True})
    assert (edit(course).earned, edit(course).unsaved) == (2000, False)


def test_typed_words_do_not_repeat_a_chosen_comment(course: Course) -> None:
    piece = edit(course, new_comment=comment("Why?", proof=200))
    grade = save(course, "tom", piece, grade={"points": 18, "feedback": "Why?"}).item.grade
    assert (grade.feedback, len(offered(course))) == ("Why? (proof −2)", 1)


@pytest.mark.parametrize("part", ["", "proof"])
@pytest.mark.parametrize(
    ("second", "both"), [("Office.", "Laptop.\nOffice."), ("", "Laptop."), ("Laptop. More.", "Laptop. More.")]
)
def test_feedback_replaces_only_what_its_writer_has_seen(
    course: Course, part: str, second: str, both: str
) -> None:
    seen = edit(course, part=part, own_feedback="Old.").effects_digest
    for text in ("Laptop.", second, second):
        piece = edit(course, part=part, own_feedback=text, shown_digest=seen)
    assert piece.own_feedback == both
    assert (
        edit(course, part=part, own_feedback=second, shown_digest=piece.effects_digest).own_feedback == second
    )
