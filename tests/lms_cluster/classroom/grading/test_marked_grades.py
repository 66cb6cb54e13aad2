"""A grade with marks adds up, whatever writes its next version."""

import json

import pytest

from lms_cluster.api.request_checks import check_request
from lms_cluster.classroom.standing.mark_lines import own_part
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.autograding import lab as labs
from tests.lms_cluster.classroom.grading.marking import DAY_MS, change, comment, mark, seen, summary, task
from tests.lms_cluster.classroom.privacy.conftest import erase
from tests.lms_cluster.classroom.privacy.traces import exported
from tests.lms_cluster.classroom.quizzes import quizzing as quizzes
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow

WHY = comment("Say why.", -200, "proof")


@pytest.fixture
def essay(course: Course) -> Course:
    course.accepted("grace", create_assignment=task())
    course.submission("ann", "A1")
    return course


def test_the_feedback_explains_a_floor_a_bonus_and_the_adjustment(essay: Course) -> None:
    comments = WHY, comment("Wrong.", -1200, "proof"), comment("Elegant.", 150, "clarity")
    grade = mark(essay, "S1", *comments, {"adjustment": -50}, {"own_feedback": "See me."})
    assert (grade.points, grade.waived, grade.adjustment, grade.own_feedback) == (9, 200, -50, "See me.")
    assert grade.feedback.split("\n") == [
        "Say why. (proof −2)",
        "Wrong. (proof −12)",
        "Elegant. (clarity +1.5)",
        "Deductions stop at 0 points (+2)",
        "Adjustment (−0.5)",
        "See me.",
    ]


@pytest.mark.parametrize(
    ("sent", "own"),
    [
        ("Say why. (proof −2)\nNice\nwork 🙂\nAdjustment (+1)", ""),
        ("Say why. (proof ?2)\r\nNice\r\nwork ??\r\nAdjustment (+1)\r\nSee me.", "See me."),
        ("Say why. (proof −2) Nice work 🙂 Adjustment (+1) See me.", "See me."),
        ("Hello.\nSay why. (proof −2) See page 3.", "Hello.\nSee page 3."),
        ("Say why. (proof -1)\nAdjustment (−3)", ""),
        ("Please say why. (proof −2)", "Please say why."),
        ("Say why.\nNice\nwork 🙂\nAdjustment (+1)\nSee me.", "See me."),
        ("Say why. It matters (pages 3-4)", "Say why. It matters (pages 3-4)"),
        ("Say why. (pages 3-4)", "Say why. (pages 3-4)"),
        ("Nice\nwork 🙂 on the proof.", "Nice\nwork 🙂 on the proof."),
    ],
)
def test_feedback_that_comes_back_keeps_only_new_words(sent: str, own: str) -> None:
    marks = [lms.Mark(comment=each) for each in (WHY, comment("Nice\nwork 🙂"))]
    assert own_part(sent, lms.Grade(marks=marks, adjustment=100)) == own


def test_the_lines_for_marks_do_not_count_for_the_length_of_imported_feedback(essay: Course) -> None:
    mark(essay, "S1", WHY)
    long = {"submission_id": "S1", "feedback_only": True, "feedback": "x" * 10_000}
    feedback = essay.accepted("grace", grade=long).item.grade.feedback
    row = {"assignment_id": "A1", "student": "ann", "points": 18, "version": 2}
    check_request(lms.NewGradeImport(grades=[row | {"feedback": feedback}]))
    assert essay.accepted("grace", import_grades={"grades": [row | {"feedback": feedback}]}).unchanged == 1
    longer = row | {"feedback": feedback + "x"}
    assert essay.refused("grace", import_grades={"grades": [longer]}).reason == "INVALID_FIELD"


def test_under_rules_13_a_new_adjustment_replaces_those_of_the_criteria(essay: Course, monkeypatch) -> None:
    monkeypatch.setattr("tests.lms_cluster.course.RULES_VERSION", 13)
    scores = [{"criterion": "clarity", "points": 8}, {"criterion": "proof", "points": 1}]
    essay.accepted("grace", grade={"submission_id": "S1", "points": 9, "rubric": scores})
    grade = mark(essay, "S1", {"adjustment": -100}, WHY)
    assert summary(grade) == (17, [], "Say why. (proof −2)\nAdjustment (−1)")


def test_a_new_result_of_the_tests_is_no_adjustment_and_waits_for_its_release(course: Course) -> None:
    lab = labs.Lab(course, rubric=labs.RUBRIC)
    lab.set_tests(criterion="tests")
    lab.hand_in("ann", 5)
    mark(course, "S1", comment("Long.", -100, "style"))
    course.release("A1")
    change(course, replacement=comment("Long.", -200, "style"))
    lab.rerun()
    lab.finish("S1", labs.passing(10))
    assert summary(seen(course, "ann")) == (6, [3, 3], "Long. (style −1)\nGraded automatically (−3)")
    assert summary(seen(course)) == (8, [6, 2], "Long. (style −2)")
    change(course, replacement=comment("Long.", -200, "tests"))
    lab.rerun()
    lab.finish("S1", labs.passing(10))
    assert summary(seen(course)) == (8, [4, 4], "Long. (tests −2)")


def test_a_comment_on_a_grade_from_the_tests_begins_with_their_points(course: Course) -> None:
    lab = labs.Lab(course)
    lab.set_tests()
    lab.hand_in("ann", 5)
    mark(course, "S1", comment("Long."))
    lab.rerun()
    lab.finish("S1", labs.passing(7))
    lab.hand_in("ann")
    change(course, replacement=comment("Long.", -100))
    assert summary(seen(course)) == (6, [], "Long. (−1)\nGraded automatically (−3)")


def test_a_corrected_quiz_keeps_the_marks_of_each_version(course: Course) -> None:
    course.accepted("grace", create_assignment=quizzes.quiz(quizzes.LEADER, quizzes.ESSAY))
    quizzes.take(course, [1], quizzes.WORDS)
    grade = mark(course, "S1", comment("Vague.", -200, "Question 2"))
    assert summary(grade) == (3, [], "Vague. (Question 2 −2)\nGraded automatically (−1)")
    course.release("A1")
    change(course, replacement=comment("Wrong.", -600))
    both = quizzes.like(quizzes.LEADER, right=[0, 1])
    course.accepted("grace", change_assignment=quizzes.changed(both, quizzes.ESSAY))
    assert summary(seen(course, "ann")) == (4, [], "Vague. (Question 2 −2)")
    assert summary(seen(course)) == (1, [], "Wrong. (−6)\nDeductions stop at 0 points (+1)")


def test_the_card_of_a_release_is_outdated_by_other_words_of_a_mark(essay: Course) -> None:
    mark(essay, "S1", WHY)
    release = {"assignment_id": "A1"}
    shown = essay.classroom.preview(essay.command("grace", release=release, preview_effects=True)).accepted
    change(essay, replacement=comment("Lazy.", -200, "proof"))
    assert (
        essay.refused("grace", release=release, effects_digest=shown.preview.digest).reason
        == "EFFECTS_CHANGED"
    )


def test_released_marks_are_exported_and_go_with_an_erasure(essay: Course) -> None:
    place = {"first_line": 1, "last_line": 1}
    mark(essay, "S1", WHY, {"mark": {"comment": comment("Get well."), "only_here": True, "add_place": place}})
    essay.release("A1")
    change(essay, replacement=comment("Lazy.", -300))
    first, second = (row["content"] for row in json.loads(exported(essay, "ann"))["grade_mark"])
    assert first["comment"] == {
        "id": "C1",
        "text": "Say why.",
        "deductions": [{"criterion": "proof", "amount": 200}],
    }
    assert (second["comment"], second["places"]) == ({"text": "Get well."}, [place])
    erase(essay, "ann")
    assert (summary(seen(essay)), list(seen(essay).marks)) == ((17, [8, 12], ""), [])
    assert essay.ids("grace", lms.KIND_COMMENT) == []


def test_a_new_term_has_its_own_copies_of_the_comments_for_all_work(essay: Course) -> None:
    personal = {"mark": {"comment": comment("Get well."), "only_here": True}}
    mark(essay, "S1", WHY, comment("Elegant.", 100), comment("Typo."), personal)
    change(essay, "C3", delete=True)
    copy = {"assignment_id": "A1", "due": at(essay.now_ms + 9 * DAY_MS)}
    essay.accepted("grace", start_term={"name": "Fall", "starts": at(essay.now_ms), "assignments": [copy]})
    essay.add("dee", lms.ROLE_STUDENT)
    mark(essay, essay.submission("dee", "A2"), {"add": "C4"}, {"remove": "C4"})
    assert [item.comment for item in essay.get("grace", lms.KIND_COMMENT).items] == [
        lms.Comment(id="C4", assignment_id="A2", text="Say why.", deductions=WHY.deductions),
        lms.Comment(id="C5", assignment_id="A2", text="Elegant.", bonuses=[{"amount": 100}]),
    ]
    change(essay, "C4", delete=True)
    assert seen(essay).points == 19


@pytest.mark.parametrize("criterion", ["", "tests"])
def test_a_deduction_from_0_points_counts_once_the_tests_give_some(course: Course, criterion: str) -> None:
    lab = labs.Lab(course, rubric=labs.RUBRIC)
    lab.set_tests(criterion=criterion)
    lab.hand_in("ann", 0)
    mark(course, "S1", comment("Forbidden import.", -200, criterion))
    for passed, points in ((1, 4 if criterion else 0), (10, 8), (10, 8)):
        lab.rerun()
        lab.finish("S1", labs.passing(passed))
        assert (summary(seen(course))[0], seen(course).adjustment) == (points, 0)


def test_a_deduction_that_was_chosen_before_the_result_of_the_tests_counts(course: Course) -> None:
    lab = labs.Lab(course)
    course.submission("ann", "A1")
    course.accepted("alan", claim={"submission_id": "S1", "new_comment": comment("Long.", -200)})
    lab.set_tests()
    lab.rerun()
    lab.finish("S1", labs.passing(7))
    assert summary(mark(course, "S1")) == (5, [], "Long. (−2)\nGraded automatically (−3)")


@pytest.mark.parametrize("is_repriced", [False, True])
def test_no_comment_takes_automatic_points_from_an_adjusted_quiz(course: Course, is_repriced: bool) -> None:
    course.accepted("grace", create_assignment=quizzes.quiz(quizzes.LEADER, quizzes.ESSAY))
    quizzes.take(course, [0], quizzes.WORDS)
    mark(course, "S1", comment("Vague.", -100), {"adjustment": -400})
    if is_repriced:
        change(course, replacement=comment("Vague.", -300))
    else:
        mark(course, "S1", comment("Short.", -200))
    assert seen(course).points == 1


def test_a_reusable_comment_that_only_one_student_got_is_erased_with_them_in_every_term(essay) -> None:
    mark(essay, "S1", WHY, comment("Get well.", -100))
    mark(essay, essay.submission("bob", "A1"), WHY, comment("Typo."))
    copy = {"assignment_id": "A1", "due": at(essay.now_ms + 9 * DAY_MS)}
    essay.accepted("grace", start_term={"name": "Fall", "starts": at(essay.now_ms), "assignments": [copy]})
    erase(essay, "ann")
    for assignment in ("A1", "A2"):
        listed = essay.get("grace", lms.KIND_COMMENT, filter={"assignment_id": assignment}).items
        assert [item.comment.text for item in listed] == ["Say why.", "Typo."]
