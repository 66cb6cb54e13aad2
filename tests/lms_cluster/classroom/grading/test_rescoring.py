"""Graded work follows a changed maximum."""

from fractions import Fraction
from typing import Any

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.autograding.lab import RUBRIC, Lab
from tests.lms_cluster.classroom.grading.graders import edit, save
from tests.lms_cluster.classroom.grading.marking import DAY_MS, comment, mark, seen, summary, task
from tests.lms_cluster.classroom.grading.rescaling import KEEP, SCALE, STAY, scale_to
from tests.lms_cluster.classroom.quizzes.draws import paper
from tests.lms_cluster.classroom.quizzes.quizzing import ESSAY, LEADER, like, quiz, take
from tests.lms_cluster.classroom.quizzes.quizzing import new as new_quiz
from tests.lms_cluster.classroom.quizzes.timed import start
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow

GAP = comment("Gap.", -300, "proof")


@pytest.fixture
def handed_in(course: Course) -> Course:
    """Ann's S1 is in time, and Bob's S2 costs 10 %."""
    course.accepted("grace", create_assignment=task())
    course.submission("ann", "A1")
    course.now_ms += 3 * DAY_MS // 2
    course.submission("bob", "A1")
    return course


def change(course: Course, method: int, clarity: int, proof: int, **fields: Any) -> lms.PostResponse:
    new = task({"clarity": clarity, "proof": proof})
    return course.accepted(
        "grace", change_assignment={"assignment_id": "A1", "assignment": new, "rescoring": method}, **fields
    )


@pytest.mark.parametrize(
    ("method", "rubric", "expected"),
    [
        (0, (13, 12), (22, [13, 9], "Gap. (proof −3)")),
        (KEEP, (8, 6), (11, [8, 3], "Gap. (proof −3)")),
        (KEEP, (8, 2), (8, [8, 0], "Gap. (proof −3)\nDeductions stop at 0 points (+1)")),
        (SCALE, (8, 24), (26, [8, 18], "Gap. (proof −6)")),
        (SCALE, (16, 4), (19, [16, 3], "Gap. (proof −1)")),
        (STAY, (13, 12), (17, [8, 9], "Gap. (proof −3)\nAdjustment (−5)")),
    ],
)
def test_a_released_grade_follows_at_once(
    handed_in: Course, method: int, rubric: tuple[int, int], expected: Any
) -> None:
    mark(handed_in, "S1", GAP)
    handed_in.release("A1")
    (listed,) = change(handed_in, method, *rubric).score_changes.changes
    assert summary(seen(handed_in, "ann")) == expected
    assert (listed.score_before, listed.score, listed.released) == (1700, 100 * expected[0], True)
    assert not edit(handed_in, "alan").unsaved


def test_a_draft_stays_secret_and_a_late_penalty_follows(handed_in: Course) -> None:
    mark(handed_in, "S2", GAP)
    handed_in.release("A1")
    mark(handed_in, "S2", comment("Secret.", -200, "clarity"), {"adjustment": -100})
    listed = change(handed_in, SCALE, 16, 24).score_changes.changes
    assert [(each.score_before, each.score) for each in listed] == [(1500, 3000), (1200, 2400)]
    assert summary(seen(handed_in, "bob", "S2")) == (34, [16, 18], "Gap. (proof −6)")
    draft = seen(handed_in, "grace", "S2")
    assert (draft.points, draft.adjustment, draft.deducted_hundredths, draft.released) == (
        28,
        -200,
        400,
        False,
    )


@pytest.mark.parametrize(
    ("given", "points"), [({"points": 20}, 25), ({"points": 0}, 0), ({"excused": True}, 0)]
)
def test_work_without_comments_follows_too_but_a_zero_stays(
    handed_in: Course, given: Any, points: int
) -> None:
    mark(handed_in, "S2", GAP)
    handed_in.accepted("grace", grade={"submission_id": "S1", **given})
    change(handed_in, 0, 13, 12)
    assert seen(handed_in).points == points


def test_typed_points_stay_by_default(handed_in: Course) -> None:
    handed_in.grade("S1", 15)
    effects = change(handed_in, 0, 13, 12).effects
    assert (seen(handed_in).points, effects.rescoring, list(effects.other_rescorings)) == (
        15,
        STAY,
        [KEEP, SCALE],
    )


@pytest.mark.parametrize(("method", "points"), [(KEEP, 26), (SCALE, 20)])
def test_a_saved_part_stays_saved(handed_in: Course, method: int, points: int) -> None:
    for each in (
        {"new_comment": GAP},
        {"mark": {"comment": comment("Odd.", -200), "only_here": True}},
        {"adjustment": -100},
    ):
        piece = edit(handed_in, "alan", part="proof", **each)
    save(handed_in, "alan", piece)
    change(handed_in, method, 8, 24)
    assert save(handed_in, "grace", edit(handed_in, "grace", part="clarity")).item.grade.points == points


@pytest.mark.parametrize(("method", "most", "lost"), [(0, 20, 2), (0, 5, 2), (SCALE, 20, 4)])
def test_an_essay_follows_its_maximum(course: Course, method: int, most: int, lost: int) -> None:
    course.accepted("grace", create_assignment=quiz(LEADER, like(ESSAY, points=10)))
    take(course, [0], "Overlap.")
    before = save(
        course, "alan", edit(course, "alan", part="2", new_comment=comment("Why?", -200))
    ).item.grade
    course.release("A1")
    new = quiz(LEADER, like(ESSAY, points=most))
    course.accepted(
        "grace", change_assignment={"assignment_id": "A1", "assignment": new, "rescoring": method}
    )
    grade = seen(course, "ann")
    assert (grade.points, grade.adjustment) == (before.points - 8 + most - lost, 0)


def test_an_entry_of_earlier_rules_keeps_the_points(handed_in: Course) -> None:
    mark(handed_in, "S1", GAP)
    change(handed_in, 0, 13, 12, version=12)
    assert seen(handed_in).points == 17


def test_points_from_tests_are_scaled_while_deductions_stay(course: Course) -> None:
    lab = Lab(course, rubric=RUBRIC)
    lab.set_tests(criterion="tests")
    for student, given in (("ann", [comment("Odd.", -100, "style")]), ("bob", [])):
        mark(course, lab.hand_in(student, 5).submission_id, *given)
    course.release("A1")
    lab.change(points=20, rubric=[{"criterion": "tests", "points": 12}, {"criterion": "style", "points": 8}])
    assert summary(seen(course, "ann")) == (13, [6, 7], "Odd. (style −1)\nGraded automatically (−6)")
    assert summary(seen(course, "bob", "S2")) == (14, [6, 8], "")
    assert seen(course).released


def change_quiz(course: Course, method: int, *questions: lms.QuizQuestion) -> lms.AssignmentEffects:
    new = {"assignment_id": "A1", "assignment": quiz(*questions), "rescoring": method}
    return course.accepted("grace", change_assignment=new).effects


@pytest.mark.parametrize(
    ("choice", "given", "questions", "points"),
    [
        (1, 0, (like(LEADER, right=[1]), like(ESSAY, points=10)), (1, 10)),
        (0, 5, (like(ESSAY, points=10), LEADER), (9, 11)),
    ],
)
def test_an_essay_is_scaled_while_the_key_or_the_order_changes(
    course: Course, choice: int, given: int, questions: Any, points: tuple[int, int]
) -> None:
    course.accepted("grace", create_assignment=quiz(LEADER, ESSAY))
    take(course, [choice], "Overlap.")
    take(course, [0], "Overlap.", student="bob")
    course.grade("S1", given)
    course.grade("S2", 6)
    change_quiz(course, SCALE, *questions)
    assert (seen(course).points, seen(course, id_="S2").points) == points


def test_no_method_is_named_for_answers_that_are_marked_automatically(course: Course) -> None:
    short = lms.QuizQuestion(text="Who?", points=1, short_text=True, texts=["leader"])
    course.accepted("grace", create_assignment=quiz(short))
    take(course, "leader")
    assert (change_quiz(course, 0, like(short, points=3)).rescoring, seen(course).points) == (0, 3)


def test_no_method_is_named_for_drafts_that_follow_the_tests(course: Course) -> None:
    lab = Lab(course)
    lab.set_tests()
    lab.hand_in("ann", 5)
    assert (lab.change(points=20).effects.rescoring, lab.points()) == (0, {"S1": 1000})


@pytest.mark.parametrize(("most", "proof"), [(11, 9), (6, 4), (1, 0)])
def test_a_deduction_that_was_partly_given_back_costs_the_same(
    handed_in: Course, most: int, proof: int
) -> None:
    edit(handed_in, "alan", part="proof", new_comment=comment("Wrong.", -1000, "proof"))
    save(handed_in, "alan", edit(handed_in, "alan", part="proof", adjustment=800), stop=True)
    save(handed_in, "alan", edit(handed_in, "alan", part="clarity"), stop=True)
    change(handed_in, KEEP, 8, most)
    assert summary(seen(handed_in))[:2] == (8 + proof, [8, proof])
    assert edit(handed_in, "alan").earned == 100 * (8 + proof)


@pytest.mark.parametrize("method", [KEEP, SCALE])
def test_an_essay_that_loses_all_its_points_no_longer_counts(course: Course, method: int) -> None:
    other = like(ESSAY, text="Why terms?")
    course.accepted("grace", create_assignment=quiz(LEADER, ESSAY, other))
    take(course, [0], "Overlap.", "Order.")
    for part, lost in (("2", -300), ("3", -400)):
        save(course, "alan", edit(course, "alan", part=part, new_comment=comment("Why?", lost)))
    change_quiz(course, method, LEADER, like(ESSAY, points=0), other)
    assert summary(seen(course)) == (2, [], "Why? (Question 3 −4)\nQuestion 2: Why?")


@pytest.mark.parametrize(("most", "proof"), [(11, 9), (6, 4), (1, 0)])
def test_a_returned_deduction_costs_the_same_in_partly_graded_work(
    handed_in: Course, most: int, proof: int
) -> None:
    edit(handed_in, "alan", part="proof", new_comment=comment("Wrong.", -1000, "proof"))
    save(handed_in, "alan", edit(handed_in, "alan", part="proof", adjustment=800), stop=True)
    change(handed_in, KEEP, 8, most)
    save(handed_in, "alan", edit(handed_in, "alan", part="clarity"), stop=True)
    assert summary(seen(handed_in))[:2] == (8 + proof, [8, proof])


@pytest.mark.parametrize("method", [KEEP, SCALE, STAY])
def test_an_essay_without_points_costs_nothing_in_partly_graded_work(course: Course, method: int) -> None:
    other = like(ESSAY, text="Why terms?")
    course.accepted("grace", create_assignment=quiz(LEADER, ESSAY, other))
    take(course, [0], "Overlap.", "Order.")
    save(course, "alan", edit(course, "alan", part="2", new_comment=comment("Vague.", -300)))
    change_quiz(course, method, LEADER, like(ESSAY, points=0), other)
    save(course, "alan", edit(course, "alan", part="3", new_comment=comment("Why?", -100)))
    points, _, feedback = summary(seen(course))
    assert points == 5 and "Vague." in feedback


@pytest.mark.parametrize("is_graded", [True, False])
@pytest.mark.parametrize(
    ("amounts", "most", "left"),
    [
        ((-400, -400, -400), 10, 0),
        ((-200, -200, -200), 10, 500),
        ((-100, -100, 200), 10, 1000),
        ((-100, -100, -100), 13, 975),
        ((-900, -900), 7, 0),
    ],
)
def test_scaled_points_do_not_depend_on_how_their_comments_are_rounded(
    handed_in: Course, is_graded: bool, amounts: tuple[int, ...], most: int, left: int
) -> None:
    for at, amount in enumerate(amounts):
        piece = edit(handed_in, "alan", part="proof", new_comment=comment(f"Step {at}.", amount, "proof"))
    save(handed_in, "alan", piece, stop=True)
    if not is_graded:
        change(handed_in, SCALE, 8, most)
    save(handed_in, "alan", edit(handed_in, "alan", part="clarity"), stop=True)
    if is_graded:
        change(handed_in, SCALE, 8, most)
    assert [100 * each.points + each.hundredths for each in seen(handed_in).rubric] == [800, left]
    assert edit(handed_in, "alan").earned == 800 + left


@pytest.mark.parametrize(("lost", "left"), [(400, 0), (200, 5)])
@pytest.mark.parametrize("is_quiz", [True, False])
def test_work_without_a_rubric_is_scaled_exactly(course: Course, is_quiz: bool, lost: int, left: int) -> None:
    old, new = (
        quiz(LEADER, like(ESSAY, points=most)) if is_quiz else task({}, points=most) for most in (12, 10)
    )
    course.accepted("grace", create_assignment=old)
    if is_quiz:
        take(course, [0], "Overlap.")
    else:
        course.submission("ann", "A1")
    for text in "abc":
        piece = edit(course, "alan", part="2" * is_quiz, new_comment=comment(text, -lost))
    save(course, "alan", piece)
    course.accepted("grace", change_assignment={"assignment_id": "A1", "assignment": new, "rescoring": SCALE})
    assert summary(seen(course))[0] == left + is_quiz
    assert [each.earned for each in edit(course, "alan").parts] == [100 * left] * is_quiz


@pytest.mark.parametrize("is_graded", [True, False])
def test_a_typed_zero_for_one_question_stays(handed_in: Course, is_graded: bool) -> None:
    save(handed_in, "alan", edit(handed_in, "alan", part="proof", adjustment=-1200), stop=True)
    if not is_graded:
        change(handed_in, KEEP, 8, 17)
    save(handed_in, "alan", edit(handed_in, "alan", part="clarity"), stop=True)
    if is_graded:
        change(handed_in, KEEP, 8, 17)
    assert summary(seen(handed_in))[:2] == (8, [8, 0])


@pytest.mark.parametrize("way", ["regrade", "only here", "delete", "graded later"])
@pytest.mark.parametrize("part", ["", "proof"])
@pytest.mark.parametrize(
    ("amounts", "maximums"),
    [((-400, -400, -400), [10]), ((-200, -200, 100), [10]), ((-100, -100, -700), [7, 17, 100])],
)
def test_scaled_work_has_the_exact_share_of_the_comments_that_remain(
    course: Course, way: str, part: str, amounts: tuple[int, ...], maximums: list[int]
) -> None:
    first, *later = (task({part: most} if part else {}, points=most) for most in (12, *maximums))
    course.accepted("grace", create_assignment=first)
    for student in ("ann", "bob"):
        course.submission(student, "A1")
    given = [comment(f"Step {at}.", each, part) for at, each in enumerate(amounts)]
    mark(course, "S1", *({"mark": {"comment": each, "only_here": way == "only here"}} for each in given))
    for version, each in enumerate(later):
        scale_to(course, each, version)
    marks, work = seen(course).marks, "S2" if way == "graded later" else "S1"
    shown = [-each.amount for one in marks for each in one.comment.deductions]
    shown += [each.amount for one in marks for each in one.comment.bonuses]
    for each, amount in zip(marks, shown, strict=True):
        reworded = comment(f"See {each.id}.", amount, part)
        if way == "only here":
            mark(course, work, {"mark": {"id": each.id, "comment": reworded}})
        else:
            course.accepted("grace", change_comment={"comment_id": each.id, "replacement": reworded})
            mark(course, work, {"add": each.id})
    for at, each in enumerate(marks):
        grade = seen(course, id_=work)
        earned = 100 * grade.points + grade.hundredths
        assert earned == round(Fraction(1200 + sum(amounts[at:]), 12) * maximums[-1])
        assert earned == 100 * maximums[-1] + sum(shown[at:]) + grade.waived + grade.adjustment
        assert "Adjustment" not in grade.feedback
        if way == "delete":
            course.accepted("grace", change_comment={"comment_id": each.id, "delete": True})
        else:
            mark(course, work, {"remove": each.id})
    assert summary(seen(course, id_=work))[::2] == (maximums[-1], "")


@pytest.mark.parametrize(("rubric", "points"), [((10, 10), 0), ((24, 12), 4)])
def test_comments_on_the_whole_and_on_parts_leave_nothing_behind(
    course: Course, rubric: tuple[int, int], points: int
) -> None:
    course.accepted("grace", create_assignment=task({"clarity": 12, "proof": 12}))
    course.submission("ann", "A1")
    mark(course, "S1", comment("a", -100, "clarity"), comment("b", -900, "proof"), comment("c", -1400))
    change(course, SCALE, *rubric)
    assert summary(seen(course))[0] == points
    assert summary(mark(course, "S1", *({"remove": f"C{each}"} for each in "123")))[0] == sum(rubric)


@pytest.mark.parametrize(
    ("maximums", "lost", "points"), [((10, 5), 2, 12), ((10, 5), 5, 6), ((5, 10), 2, 14)]
)
def test_a_comment_on_a_whole_quiz_is_scaled_with_the_answers_that_staff_have_graded(
    course: Course, maximums: tuple[int, int], lost: int, points: int
) -> None:
    other = lms.QuizQuestion(text="Who?", points=5, short_text=True, texts=["leader"])
    course.accepted("grace", create_assignment=quiz(LEADER, ESSAY, other))
    for student in ("ann", "bob"):
        take(course, [0], "Overlap.", "leader", student=student)
    mark(course, "S1", comment("Untidy.", -100 * lost))
    scale_to(course, quiz(LEADER, like(ESSAY, points=maximums[0]), like(other, points=maximums[1])))
    assert summary(seen(course))[0] == summary(mark(course, "S2", {"add": "C1"}))[0] == points
    assert summary(mark(course, "S1", {"remove": "C1"}))[0] == 16


def test_attempts_with_different_drawn_essays_each_keep_their_share(course: Course) -> None:
    def drawn(most: int) -> lms.NewAssignment:
        pool = [like(each, text=f"And: {each.text}", points=most, group="g") for each in (ESSAY, LEADER)]
        content = lms.NewQuiz(
            questions=[ESSAY, *pool], groups=[{"name": "g", "draw": 1}], settings={"limit_minutes": 10}
        )
        return new_quiz(quiz=content, points=5 + most, attempts_max=6, best_attempt=True)

    course.accepted("grace", create_assignment=drawn(5))
    expected = {}
    for attempt in range(1, 7):
        start(course, attempt=attempt)
        _, choices = paper(course)[1]
        take(course, "Overlap.", [0] if choices else "Order.", attempt=attempt)
        mark(course, f"S{attempt}", comment("Untidy.", -200))
        expected[f"S{attempt}"] = 3 + 15 if choices else 16
    scale_to(course, drawn(15))
    assert set(expected.values()) == {16, 18}
    assert {work: summary(seen(course, id_=work))[0] for work in expected} == expected


def test_a_request_cannot_hide_points_in_a_remainder(handed_in: Course) -> None:
    sent = lms.Comment(text="Gap.", deductions=[{"amount": 100, "remainder": 500, "divisor": 1}])
    assert mark(handed_in, "S1", sent).points == 19
    sent.text = "A gap."
    handed_in.accepted("grace", change_comment={"comment_id": "C1", "replacement": sent})
    assert seen(handed_in).points == 19
