"""Grades follow a comment that is reworded, repriced, merged or deleted."""

from typing import Any

import pytest

from lms_cluster.classroom.grading import comments
from lms_cluster.classroom.rules_versions import MARKS_VERSION
from protos import lms_pb2 as lms
from protos.effects import LISTED
from protos.limits import FEEDBACK_CHARACTERS_MAX
from tests.lms_cluster.classroom.grading.marking import DAY_MS, change, comment, mark, seen, summary, task
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow

WHY, MILDER = comment("Say why.", -200, "proof"), comment("Say why.", -100, "proof")


@pytest.fixture(autouse=True)
def assignment(course: Course) -> None:
    """Ann's S1 is on time, and Bob's S2 a day late."""
    course.accepted("grace", create_assignment=task())
    course.submission("ann", "A1")
    course.now_ms += 2 * DAY_MS
    course.submission("bob", "A1")


def preview(course: Course, **fields: Any) -> lms.Preview:
    asked = course.command("grace", change_comment={"comment_id": "C1", **fields}, preview_effects=True)
    return course.classroom.preview(asked).accepted.preview


def card(course: Course, **fields: Any) -> list[str]:
    texts = [each.text for each in preview(course, **fields).effects if each.listed]
    return [LISTED[each.reason].sentence.format(**each.metadata) for each in texts]


def test_repricing_lists_the_scores_and_students_see_it_only_after_a_release(course: Course) -> None:
    mark(course, "S1", WHY)
    file = course.upload("grace", b"remarks")
    course.accepted("grace", grade={"submission_id": "S1", "feedback_only": True, "files": [file]})
    course.release("A1")
    mark(course, "S2", WHY, {"adjustment": -300})
    before = seen(course, "ann"), course.events("ann")
    assert card(course, replacement=MILDER) == [
        "These grades also have an adjustment, so please check them: Bob.",
        "Ann: 18 → 19 / 20, once you release it again.",
        "Bob: 13 → 14 / 20.",
    ]
    response = change(course, replacement=MILDER)
    assert (response.effects.released_grades, response.effects.draft_grades, response.item.comment.uses) == (
        1,
        1,
        2,
    )
    assert (seen(course, "ann"), course.events("ann")) == before
    course.release("A1")
    grade = seen(course, "ann")
    assert (summary(grade), grade.grader, len(grade.files)) == (
        (19, [8, 11], "Say why. (proof −1)"),
        "Alan",
        1,
    )


def test_a_card_is_outdated_once_more_work_has_the_comment(course: Course) -> None:
    mark(course, "S1", WHY)
    digest = preview(course, delete=True).digest
    mark(course, "S2", WHY)
    refusal = course.refused(
        "grace", change_comment={"comment_id": "C1", "delete": True}, effects_digest=digest
    )
    assert refusal.reason == "EFFECTS_CHANGED"


def test_merged_comments_count_once_and_keep_their_places(course: Course) -> None:
    id_ = course.submission("ann", "A1", "One.\nTwo.")
    first, second = (lms.MarkPlace(first_line=line, last_line=line) for line in (1, 2))
    other = comment("No reason.", -300, "proof")
    places = (WHY, first), (other, first), (other, second)
    mark(course, id_, *({"mark": {"comment": each, "add_place": place}} for each, place in places))
    assert card(course, replacement=other)[0].startswith("C2 has the same words")
    change(course, merge_into="C2")
    grade = seen(course, id_=id_)
    assert summary(grade) == (17, [8, 9], "No reason. (proof −3)")
    assert [(each.id, list(each.places)) for each in grade.marks] == [("C2", [first, second])]
    assert course.ids("grace", lms.KIND_COMMENT) == ["C2"]


@pytest.mark.parametrize(
    ("typed", "after"),
    [
        ({"points": 20}, (20, [8, 12])),
        ({"points": 21, "bonus": True}, (21, [8, 12])),
        (
            {
                "points": 15,
                "rubric": [{"criterion": "clarity", "points": 5}, {"criterion": "proof", "points": 10}],
            },
            (17, [5, 12]),
        ),
        (
            {
                "points": 17,
                "rubric": [{"criterion": "clarity", "points": 5}, {"criterion": "proof", "points": 12}],
            },
            (17, [5, 12]),
        ),
    ],
)
def test_typed_points_move_with_a_deleted_deduction_without_new_extra_credit(
    course: Course, typed: dict[str, Any], after: tuple[int, list[int]]
) -> None:
    mark(course, "S1", WHY)
    course.accepted("grace", grade={"submission_id": "S1", "version": 1, **typed})
    change(course, delete=True)
    assert summary(seen(course))[:2] == after


def test_a_comment_for_a_criterion_that_is_gone_still_counts_and_can_change(course: Course) -> None:
    # Earlier rules stored no scores for this grade, so its criteria can still be renamed.
    for step in ({"new_comment": WHY}, {"adjustment": 100}):
        course.accepted("alan", version=15, claim={"submission_id": "S1", **step})
    course.accepted("alan", version=15, grade_piece={"submission_id": "S1", "earned": 1900})
    renamed = task({"clarity": 8, "logic": 12})
    course.accepted("grace", change_assignment={"assignment_id": "A1", "assignment": renamed})
    change(course, replacement=comment("Why?", -200, "proof"))
    assert summary(seen(course)) == (19, [], "Why? (proof −2)\nAdjustment (+1)")
    change(course, replacement=comment("Why?", -300, "logic"))
    assert summary(seen(course)) == (18, [], "Why? (logic −3)\nAdjustment (+1)")


def test_a_grade_from_before_the_upgrade_keeps_its_points_and_words(course: Course) -> None:
    old = MARKS_VERSION - 1
    course.accepted("alan", version=old, claim={"submission_id": "S1", "new_comment": WHY})
    before = course.accepted(
        "alan", version=old, grade_piece={"submission_id": "S1", "earned": 1800}
    ).item.grade
    assert (summary(before), list(before.marks)) == ((18, [8, 10], "Say why. (proof −2)"), [])
    mark(course, "S2", {"add": "C1"})
    warning, *scores = card(course, replacement=MILDER)
    assert ("only as text (1)" in warning, scores) == (True, ["Bob: 16 → 17 / 20."])
    change(course, replacement=MILDER)
    assert seen(course) == before


def test_a_full_list_takes_a_new_comment_and_work_keeps_the_dropped_one(
    course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(comments, "COMMENTS_MAX", 2)
    mark(course, "S1", WHY)
    grade = mark(course, "S2", comment("Typo.", -100), {"new_comment": comment("Nice.")})
    assert (grade.feedback, course.ids("grace", lms.KIND_COMMENT)) == ("Typo. (−1)\nNice.", ["C1", "C3"])
    change(course, "C2", delete=True)
    assert seen(course, id_="S2").points == 20


def test_invalid_changes_are_refused(course: Course) -> None:
    mark(course, "S1", WHY)
    mark(course, course.submission("ann", course.assignment()), comment("Of another assignment."))
    both = lms.Comment(text="Both.", deductions=WHY.deductions, bonuses=WHY.deductions)
    invalid = comment(" "), comment("Much.", 1300, "proof"), comment("Where?", -100, "style"), both
    cases: list[tuple[dict[str, Any], str]] = [
        *(({"replacement": each}, "INVALID_FIELD") for each in invalid),
        ({"delete": False}, "INVALID_FIELD"),
        ({"replacement": WHY}, "COMMENT_UNCHANGED"),
        ({"merge_into": "c1"}, "COMMENT_UNCHANGED"),
        ({"merge_into": "C2"}, "NO_SUCH_ITEM"),
        ({"comment_id": "C9", "delete": True}, "NO_SUCH_ITEM"),
    ]
    for fields, reason in cases:
        assert course.refused("grace", change_comment={"comment_id": "C1"} | fields).reason == reason
    assert course.refused("ann", change_comment={"comment_id": "C1", "delete": True}).reason == "WRONG_ROLE"


def test_a_grade_counts_as_released_while_the_student_sees_an_earlier_version(course: Course) -> None:
    mark(course, "S1", WHY)
    course.release("A1")
    assert not seen(course, "ann").HasField("previous_score")
    change(course, replacement=MILDER)
    assert card(course, delete=True) == ["Ann: 19 → 20 / 20, once you release it again."]
    assert card(course, replacement=comment("Why?", -100, "proof"))[0].endswith("released until now: 1.")
    change(course, replacement=lms.Comment(text="Why?"))
    course.release("A1")
    grade = seen(course, "ann")
    assert (grade.previous_score, grade.marks[0].parts) == (1800, ["proof"])


def test_a_piece_can_be_saved_but_not_grow_after_a_rewording_has_made_it_too_long(course: Course) -> None:
    own = "x" * (FEEDBACK_CHARACTERS_MAX - 100)
    mark(course, "S1", WHY, {"own_feedback": own})
    change(course, replacement=comment("y" * 500, -200, "proof"))
    grade = mark(course, "S1", {"adjustment": -100})
    assert (grade.points, grade.own_feedback, grade.marks[0].comment.text) == (17, own, "y" * 500)
    longer = {"submission_id": "S1", "reopen": True, "own_feedback": f"{own}x"}
    assert course.refused("alan", claim=longer).violations[0].reason == "TOO_LONG"
