"""A typed adjustment keeps its exact size when the maximum is scaled."""

from fractions import Fraction
from random import Random

import pytest

from tests.lms_cluster.classroom.grading.graders import edit, save
from tests.lms_cluster.classroom.grading.marking import change, comment, mark, seen, task
from tests.lms_cluster.classroom.grading.rescaling import SCALE, scale_to
from tests.lms_cluster.classroom.quizzes.quizzing import ESSAY, LEADER, like, quiz, take
from tests.lms_cluster.course import Course
from tests.seeds import seeds

pytestmark = pytest.mark.slow


def earned(course: Course, reader: str = "grace") -> int:
    grade = seen(course, reader)
    return 100 * grade.points + grade.hundredths


@pytest.fixture
def graded(course: Course) -> Course:
    """Ann has 28 of 30 points: C1 and an adjustment cost one each."""
    course.accepted("grace", create_assignment=task({}, points=30))
    course.submission("ann", "A1")
    mark(course, "S1", comment("Gap.", -100), {"adjustment": -100})
    return course


@pytest.mark.parametrize(("rules", "expected"), [(14, 967), (13, 966)])
def test_a_regrade_leaves_the_exact_adjustment(graded: Course, rules: int, expected: int) -> None:
    new = {"assignment_id": "A1", "assignment": task({}, points=10), "rescoring": SCALE}
    graded.accepted("grace", change_assignment=new, version=rules)
    assert earned(graded) == 933
    mark(graded, "S1", {"remove": "C1"})
    assert earned(graded) == expected


def test_a_released_grade_and_its_draft_are_scaled_back_to_their_points(graded: Course) -> None:
    graded.release("A1")
    mark(graded, "S1", {"adjustment": -400})
    for version, most in enumerate((10, 7, 30)):
        scale_to(graded, task({}, points=most), version)
    assert (earned(graded, "ann"), earned(graded)) == (2800, 2500)


@pytest.mark.parametrize("adjustment", [-35, -33, 33])
def test_points_that_are_typed_after_scaling_count_as_typed(graded: Course, adjustment: int) -> None:
    scale_to(graded, task({}, points=10))
    mark(graded, "S1", {"adjustment": adjustment})
    assert earned(graded) == 967 + adjustment
    scale_to(graded, task({}, points=100), 1)
    assert earned(graded) == 10 * (967 + adjustment)


def test_an_unsaved_comment_counts_after_scaling_and_a_deleted_comment(graded: Course) -> None:
    edit(graded, "alan", new_comment=comment("Odd.", -300))
    scale_to(graded, task({}, points=10))
    change(graded, delete=True)
    piece = edit(graded, "alan")
    assert (piece.earned, piece.outdated) == (867, False)


@pytest.mark.parametrize("seed", seeds(25, 2))
@pytest.mark.parametrize("is_saved", [True, False])
@pytest.mark.parametrize(
    ("kind", "part"), [("plain", ""), ("rubric", ""), ("rubric", "proof"), ("quiz", "2")]
)
def test_the_points_are_the_exact_share_after_any_scalings_and_regrades(
    course: Course, kind: str, part: str, is_saved: bool, seed: int
) -> None:
    random = Random(seed)
    maximums = [30, *random.sample([7, 10, 13, 17, 100], 3)]
    versions = [
        quiz(LEADER, like(ESSAY, points=most))
        if kind == "quiz"
        else task({"proof": most} if kind == "rubric" else {}, points=most)
        for most in maximums
    ]
    course.accepted("grace", create_assignment=versions[0])
    if kind == "quiz":
        take(course, [0], "Overlap.")
    else:
        course.submission("ann", "A1")
    automatic = 100 if kind == "quiz" else 0
    adjustment, *amounts = (-100 * random.randint(1, 7) for _ in range(4))
    for number, amount in enumerate(amounts):
        criterion = random.choice(["", "proof"]) if kind == "rubric" else ""
        edit(course, "alan", part=part, new_comment=comment(f"Step {number}.", amount, criterion))
    piece = edit(course, "alan", part=part, adjustment=adjustment)
    if is_saved:
        save(course, "alan", piece, stop=True)
    for step, most in enumerate(maximums[1:]):
        scale_to(course, versions[step + 1], step)
        piece = edit(course, "alan", part=part)
        assert piece.unsaved == (step == 0 and not is_saved)
        save(course, "alan", piece, stop=True)
        left = 3000 + adjustment + sum(amounts[step:])
        assert earned(course) == automatic + round(Fraction(left * most, 30))
        if random.random() < 0.5:
            change(course, f"C{step + 1}", delete=True)
        else:
            mark(course, "S1", {"remove": f"C{step + 1}"})
        assert earned(course) == automatic + round(Fraction((left - amounts[step]) * most, 30))
