"""Grading one criterion or essay for the whole class."""

from typing import Any

import pytest

from protos import lms_pb2 as lms
from storage.state.models.working_copies import GradedPart
from tests.lms_cluster.classroom.autograding.lab import RUBRIC, Lab, passing
from tests.lms_cluster.classroom.grading.graders import (
    claim,
    comment,
    edit,
    five_pieces,
    form_team,
    grade_all,
    note,
    refusal,
    save,
    saving,
    scores,
    words,
)
from tests.lms_cluster.classroom.grading.marking import task
from tests.lms_cluster.classroom.privacy.conftest import erase
from tests.lms_cluster.classroom.quizzes.quizzing import ESSAY, LEADER, changed, close, like, quiz, take
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow


@pytest.fixture
def begun(course: Course) -> Course:
    """Tom has saved the proof of S1 with 9 of 12 points."""
    five_pieces(course)
    assert not save(course, "tom", edit(course, part="proof", mark=note("Gap.", **{"": 300}))).items
    return course


def partly_graded(course: Course) -> int:
    return course.one("grace", lms.KIND_ASSIGNMENT, "A1").assignment.partly_graded


def test_two_graders_of_one_piece_do_not_disturb_each_other(course: Course) -> None:
    five_pieces(course)
    parts = {"tom": "PROOF", "uma": "#1"}
    for turn in (1, 2):
        shown = {}
        for grader, part in parts.items():
            edit(course, grader, part=part, new_comment=comment("Nice."))
            edit(course, grader, part=part, adjustment=-100 * turn)
            shown[grader] = edit(course, grader, part=part, own_feedback=f"{grader} {turn}")
        for part in ("", "proof"):
            assert refusal(course, "grace", part=part, reopen=True) == "PIECE_CLAIMED"
        assert "uma 2" not in save(course, "tom", shown["tom"]).item.grade.feedback
        grade = save(course, "uma", shown["uma"]).item.grade
        assert (list(grade.rubric), words(grade)) == (scores(8 - turn, 12 - turn), ["Nice."])
        assert grade.own_feedback == f"clarity: uma {turn}\n\nproof: tom {turn}"
    assert [part.grader for part in edit(course, "grace").parts] == ["Uma", "Tom"]
    assert refusal(course, part="proof", reopen=True) == "PIECE_CLAIMED"


def test_a_grader_changes_nothing_of_another_part(begun: Course) -> None:
    edit(begun, part="proof", new_comment=comment("Nice."))
    for change in ({"add": "C1"}, {"remove": "C1"}, {"remove": "N1"}):
        claim(begun, "uma", submission_id="S1", part="clarity", **change)
    assert refusal(begun, "uma", part="clarity", mark=note("No.", proof=100)) == "COMMENT_OF_OTHER_PART"
    assert refusal(begun, "uma", part="style") == "NO_SUCH_PART"
    assert words(save(begun, "uma", edit(begun, "uma", part="clarity", discard=True)).item.grade) == ["Gap."]
    assert words(edit(begun, part="proof")) == ["Gap.", "Nice."]


def test_only_the_last_part_makes_a_grade(begun: Course) -> None:
    assert grade_all(begun, "tom", part="proof") == ["S2", "S3", "S4", "S5"]
    assert (begun.release("A1").released, partly_graded(begun)) == (0, 5)
    assert save(begun, "uma", claim(begun, "uma")).item.grade.points == 17
    assert (begun.release("A1").released, partly_graded(begun)) == (1, 4)
    with begun.classroom.reading():
        rows = GradedPart.select().where(GradedPart.in_grade)
        assert {row.part: row.grader_id for row in rows} == {"proof": "tom", "clarity": "uma"}


@pytest.mark.parametrize("command", ["grade", "import_grades"])
def test_points_from_elsewhere_name_the_saved_parts_that_they_leave_out(begun: Course, command: str) -> None:
    row = {"assignment_id": "A1", "student": "ann", "points": 11}
    data: dict[str, Any] = {command: row if command == "grade" else {"grades": [row]}}
    effects = begun.accepted("grace", preview_effects=True, **data).preview.effects
    assert [each.text.reason for each in effects if each.listed] == ["LEAVES_OUT_MARKS"]
    assert (partly_graded(begun), words(begun.one("tom", lms.KIND_GRADE, "S1").grade)) == (0, [])
    assert (edit(begun).earned, words(edit(begun))) == (1100, ["Gap."])


def test_a_new_attempt_starts_empty_and_shows_the_earlier_words(begun: Course) -> None:
    piece = edit(begun, "tom", begun.submission("ann", "A1"), part="proof")
    assert (piece.earned, piece.earlier_feedback, partly_graded(begun)) == (1200, "Gap. (proof −3)", 0)


def test_graded_work_has_the_grader_and_the_points_of_each_saved_part(begun: Course) -> None:
    save(begun, "uma", edit(begun, "uma", "S3", new_comment=comment("Odd.", clarity=100)), stop=True)
    begun.grade("S4")
    begun.submission("dan", "A1")
    found = begun.get("grace", lms.KIND_GRADED_WORK, filter={"assignment_id": "A1"}).items
    assert {
        item.id: [(each.name, each.earned, each.grader) for each in item.graded_work.parts] for item in found
    } == {
        "S1": [("proof", 900, "Tom")],
        "S3": [("", 1900, "Uma"), ("clarity", 700, "Uma"), ("proof", 1200, "Uma")],
    }
    assert claim(begun, "grace").submission_id == "S1"


def test_saved_parts_stay_when_members_come_and_go(begun: Course) -> None:
    begun.add("fay", lms.ROLE_STUDENT)
    form_team(begun, "ann", "fay")
    assert list(edit(begun, "uma", part="clarity").submission_ids) == ["S1", "S6"]
    erase(begun, "ann")
    (item,) = save(begun, "uma", edit(begun, "uma", "S6", part="clarity")).items
    assert (item.grade.student, item.grade.points) == ("fay", 17)


def test_a_changed_rubric_loses_no_words_and_changes_no_saved_points_unseen(begun: Course) -> None:
    def rubric(**points: int) -> dict[str, Any]:
        old = begun.one("grace", lms.KIND_ASSIGNMENT, "A1").assignment
        lines = [{"criterion": name, "points": each} for name, each in points.items()]
        new = {"title": old.title, "instructions": "Why?", "points": 20, "due": old.due, "rubric": lines}
        return {"assignment_id": "A1", "assignment": new}

    edit(begun, part="clarity", own_feedback="Terse.")
    renamed = begun.refused("grace", change_assignment=rubric(clarity=8, logic=12))
    assert renamed.violations[0].reason == "PARTS_IN_USE"
    begun.accepted(
        "grace", change_assignment=rubric(style=10, proof=10) | {"rescoring": lms.RESCORING_KEEP_POINTS}
    )
    assert not save(begun, "uma", claim(begun, "uma", part="style")).items
    grade = save(begun, "tom", claim(begun, "tom", part="proof")).item.grade
    assert (grade.points, grade.feedback) == (17, "Gap. (proof −3)\nclarity: Terse.")


def test_the_essays_that_a_student_has_written_are_parts(course: Course) -> None:
    second = like(ESSAY, text="Which log wins?")
    course.accepted("grace", create_assignment=quiz(LEADER, ESSAY, second))
    take(course, [0], "Overlap.", "The newer.")
    take(course, [0], student="bob")  # his first essay is open at the close, so staff look at it
    close(course)
    piece = claim(course, "grace", part="q3")
    assert (piece.part, piece.left, [each.answer for each in piece.parts]) == (
        "Question 3",
        1,
        ["", "The newer."],
    )
    assert refusal(course, "alan", "S2", part="3") == "PART_NOT_ANSWERED"
    assert not save(course, "grace", piece, grade={"points": 2}).items
    moved = course.refused("grace", change_assignment=changed(LEADER, second, ESSAY))
    assert moved.violations[0].reason == "ESSAYS_IN_USE"
    assert grade_all(course, "alan", part="question 2") == ["S1", "S2"]
    assert [item.grade.points - LEADER.points for item in course.get("alan", lms.KIND_GRADE).items] == [7, 5]
    assert edit(course, "grace", part="3").earned == 200


def test_the_criterion_of_the_tests_needs_no_grader(course: Course) -> None:
    lab = Lab(course, rubric=RUBRIC)
    lab.set_tests(criterion="tests")
    lab.hand_in("ann")
    piece = edit(course, "grace", part="style", adjustment=-100)
    assert (list(piece.part_names), course.refused("grace", **saving(piece)).reason) == (
        ["style"],
        "NOT_TESTED",
    )
    lab.finish("S1", passing(5))
    grade = save(course, "grace", piece).item.grade
    assert (grade.points, grade.by_tests) == (6, True)


def test_a_later_total_keeps_the_points_of_the_parts(begun: Course) -> None:
    save(begun, "uma", edit(begun, "uma", part="clarity", adjustment=-500))
    begun.grade("S1", 16, 1)
    piece = edit(begun)
    assert ([part.earned for part in piece.parts], piece.adjustment) == ([300, 900], -100)


def test_a_member_who_was_away_does_not_undo_a_saved_part(course: Course) -> None:
    course.accepted("grace", create_assignment=task({"a": 5, "b": 5, "c": 5}))
    form_team(course, "ann", "bob")
    course.submission("ann", "A1")
    for part in "abc":
        items = save(
            course, "alan", edit(course, "alan", "S2", part=part, mark=note("No.", **{part: 100}))
        ).items
        if not items:
            course.accepted("root", set_disabled={"username": "ann", "disabled": part == "a"})
    assert [item.grade.points for item in items] == [12, 12]


def test_discarding_a_part_keeps_what_its_grader_does_not_see(begun: Course) -> None:
    for change in ({"own_feedback": "See me."}, {"adjustment": -100}, {"stop": True}):
        edit(begun, **change)
    assert not edit(begun, "uma", part="clarity", discard=True).unsaved
    piece = edit(begun, "uma")
    assert (piece.own_feedback, piece.earned) == ("See me.", 1600)


def test_changes_to_comments_without_points_outlast_the_last_part(begun: Course) -> None:
    edit(begun, part="proof", mark=note("Lazy."))
    save(begun, "tom", edit(begun, part="proof", mark=note("Copied?")))
    edit(begun, part="proof", mark={"id": "N2", "comment": comment("Brief.")})
    edit(begun, part="proof", remove="N3")
    save(begun, "uma", edit(begun, "uma", part="clarity"))
    assert words(save(begun, "tom", edit(begun, part="proof")).item.grade) == ["Gap.", "Brief."]


def test_a_withdrawn_grade_of_the_tests_leaves_no_part_graded(course: Course) -> None:
    lab = Lab(course, points=12, rubric=[*RUBRIC, {"criterion": "report", "points": 2}])
    lab.set_tests()
    lab.hand_in("ann", 5)
    save(course, "grace", edit(course, "grace"))
    lab.set_tests(criterion="tests")
    assert not save(course, "grace", edit(course, "grace", part="style")).items
    assert grade_all(course, "grace", part="report") == ["S1"]


SHORT_ESSAY = like(ESSAY, text="Which log wins?", points=2)


@pytest.mark.parametrize("is_saved", [False, True])
@pytest.mark.parametrize(
    "change",
    [{"new_comment": comment("Vague.", **{"": 400})}, {"adjustment": -400}, {"own_feedback": "Thin."}],
)
def test_an_essay_keeps_the_number_that_graders_have_used(
    course: Course, change: dict[str, Any], is_saved: bool
) -> None:
    course.accepted("grace", create_assignment=quiz(ESSAY, SHORT_ESSAY, LEADER))
    take(course, "Overlap.", "The newer.", [0])
    edit(course, "grace", part="1", **change)
    if is_saved:
        grade_all(course, "grace")
    moved = course.refused("grace", change_assignment=changed(SHORT_ESSAY, ESSAY, LEADER))
    assert moved.violations[0].reason == "ESSAYS_IN_USE"
    course.accepted("grace", change_assignment=changed(ESSAY, LEADER, SHORT_ESSAY))


def test_the_comments_of_an_earlier_term_move_with_their_essay(course: Course) -> None:
    course.accepted("grace", create_assignment=quiz(ESSAY))
    take(course, "Overlap.")
    save(course, "grace", edit(course, "grace", part="1", new_comment=comment("Vague.", **{"": 400})))
    change = changed(SHORT_ESSAY, ESSAY)
    change.assignment_id = "A2"
    copy = {"assignment_id": "A1", "due": change.assignment.due, "cutoff": change.assignment.cutoff}
    course.accepted("grace", start_term={"name": "Fall", "starts": at(course.now_ms), "assignments": [copy]})
    course.accepted("grace", change_assignment=change)
    both = [course.one("grace", lms.KIND_COMMENT, id_).comment for id_ in ("C1", "C2")]
    assert [each.deductions[0].criterion for each in both] == ["Question 1", "Question 2"]


@pytest.mark.parametrize("is_quiz", [False, True])
@pytest.mark.parametrize(("adjustment", "price", "points"), [(-400, 300, 1), (100, 50, 6), (-100, 300, 2)])
def test_a_new_price_changes_only_the_points_of_its_part(
    course: Course, is_quiz: bool, adjustment: int, price: int, points: int
) -> None:
    first, second = "Question 1", "Question 2"
    course.accepted(
        "grace", create_assignment=quiz(ESSAY, SHORT_ESSAY) if is_quiz else task({first: 5, second: 2})
    )
    take(course, "Overlap.", "The newer.") if is_quiz else course.submission("ann", "A1")
    edit(course, "grace", part=first, new_comment=comment("Vague.", **{first: 100}))
    save(course, "grace", edit(course, "grace", part=first, adjustment=adjustment))
    save(course, "grace", edit(course, "grace", part=second, adjustment=-100))
    new = comment("Vague.", **{first: price})
    course.accepted("grace", change_comment={"comment_id": "C1", "replacement": new})
    piece = edit(course, "grace")
    assert (piece.earned, [part.earned for part in piece.parts]) == (100 * points, [100 * points - 100, 100])


def test_a_comment_without_points_keeps_its_parts_in_later_versions(course: Course) -> None:
    five_pieces(course)
    edit(course, part="proof", mark=note("Neat."))
    for part in ("proof", "clarity"):
        first = save(course, "tom", edit(course, part=part, new_comment=comment("Nice."))).item.grade
    second = save(course, "tom", edit(course, mark=note("Thanks."))).item.grade
    parts = {"Neat.": ["proof"], "Nice.": ["clarity", "proof"]}
    assert {each.comment.text: each.parts for each in first.marks} == parts
    assert {each.comment.text: each.parts for each in second.marks} == parts | {"Thanks.": []}


def test_a_grade_names_the_graders_of_its_parts_and_not_that_of_a_draft(begun: Course) -> None:
    def named() -> list[str]:
        grade = begun.one("ann", lms.KIND_GRADE, "S1").grade
        return [*grade.other_graders, grade.grader]

    save(begun, "uma", edit(begun, "uma", part="clarity"))
    begun.release("A1")
    save(begun, "grace", edit(begun, "grace", part="proof", adjustment=-100))
    assert named() == ["Tom", "Uma"]
    begun.release("A1")
    assert named() == ["Tom", "Uma", "Grace"]
