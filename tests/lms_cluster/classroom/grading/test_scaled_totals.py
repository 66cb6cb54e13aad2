"""After scaling, a total is the exact sum of its parts, rounded once. The shown parts add up to it."""

from collections.abc import Mapping, Sequence
from fractions import Fraction
from math import floor
from random import Random

import pytest

from lms_cluster.classroom.points import hundredths_of
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.grading.graders import edit, save
from tests.lms_cluster.classroom.grading.marking import change, comment, mark, seen, task
from tests.lms_cluster.classroom.grading.rescaling import SCALE, scale_to, type_points
from tests.lms_cluster.classroom.quizzes.quizzing import ESSAY, like, quiz, take
from tests.lms_cluster.course import Course
from tests.seeds import seeds

pytestmark = pytest.mark.slow

LONG = {f"Q{number}": 8 if number < 7 else 14 for number in range(1, 10)}
SHORT = {name: 3 if most == 8 else 4 for name, most in LONG.items()}
EXAMS = {
    2582: [6, 8, 8, 8, 8, 8, 4, 14, 12],
    2470: [8, 6, 7, 8, 6, 8, 12, 14, 4],
    2158: [8, 8, 3.5, 6, 6, 7, 0, 12, 13],
    2557: [5, 7, 8, 8, 6, 6, 13, 12, 12],
    2859: [6, 7, 8, 8, 8, 8, 13, 14, 14],
    2025: [5, 8, 4, 6, 3.5, 3.5, 3.5, 14, 14],
    2709: [6, 8, 6, 6, 7, 8, 13, 14, 14],
    2427: [7, 8, 6, 8, 0, 6, 13, 13, 13],
}
"""The points for the questions of LONG, by the total in hundredths that they give in SHORT."""


def deduct(course: Course, part: str, hundredths: int) -> None:
    piece = edit(course, "alan", part=part, new_comment=comment(f"Gap in {part}.", -hundredths))
    save(course, "alan", piece, stop=True)


def grade_exam(course: Course, scores: Sequence[float], deducted_max: int) -> None:
    """A loss of up to `deducted_max` points is a comment. All other points are typed."""
    course.accepted("grace", create_assignment=task(LONG))
    course.submission("ann", "A1")
    for (part, most), points in zip(LONG.items(), scores, strict=True):
        if 0 < most - points <= deducted_max:
            deduct(course, part, int(100 * (most - points)))
        else:
            type_points(course, part, int(100 * points))


def check(course: Course, exact: Mapping[str, Fraction]) -> None:
    grade, piece = seen(course), edit(course, "alan")
    parts = {part.name: part.earned for part in piece.parts}
    total = floor(sum(exact.values()) + Fraction(1, 2))
    assert hundredths_of(grade) == piece.earned == sum(parts.values()) == total
    assert all(abs(shown - points) < 1 for shown, points in zip(parts.values(), exact.values(), strict=True))
    assert {score.criterion: hundredths_of(score) for score in grade.rubric} in (parts, {})
    assert not piece.unsaved


@pytest.mark.parametrize("deducted_max", [0, 3, 14])
@pytest.mark.parametrize("total", EXAMS)
def test_an_exam_has_its_exact_total_also_after_a_regrade(
    course: Course, total: int, deducted_max: int
) -> None:
    grade_exam(course, EXAMS[total], deducted_max)
    course.release("A1")
    scale_to(course, task(SHORT))
    grade = seen(course, "ann")
    assert hundredths_of(grade) == sum(map(hundredths_of, grade.rubric)) == total
    type_points(course, "Q7", 200)
    scores = zip(LONG, EXAMS[total], strict=True)
    exact = {name: 100 * Fraction(points) * SHORT[name] / LONG[name] for name, points in scores}
    check(course, exact | {"Q7": Fraction(200)})


@pytest.mark.parametrize(("rules", "total"), [(13, 2425), (14, 2427)])
def test_rounding_is_no_adjustment_and_an_earlier_scaling_keeps_its_total(
    course: Course, rules: int, total: int
) -> None:
    grade_exam(course, EXAMS[2427], 14)
    new = {"assignment_id": "A1", "assignment": task(SHORT), "rescoring": SCALE}
    course.accepted("grace", change_assignment=new, version=rules)
    grade = mark(course, "S1", comment("Neat."))
    assert (hundredths_of(grade), grade.adjustment) == (total, grade.rounding)
    assert not any(edit(course, "alan", part=part).adjustment for part in ("", *SHORT))


@pytest.mark.parametrize("amount", [-100, -1, 1])
def test_an_adjustment_moves_a_rounded_part_by_its_amount(course: Course, amount: int) -> None:
    grade_exam(course, EXAMS[2427], 14)
    scale_to(course, task(SHORT))
    for part in ("Q1", "Q7", "Q8", "Q9"):
        before = edit(course, "alan", part=part).earned
        piece = edit(course, "alan", part=part, adjustment=amount)
        assert (piece.earned, piece.adjustment) == (before + amount, amount)
        save(course, "alan", piece, stop=True)
        assert edit(course, "alan", part=part).earned == before + amount


@pytest.mark.parametrize("seed", seeds(40, 3))
@pytest.mark.parametrize("is_quiz", [False, True])
def test_any_scalings_and_regrades_agree_with_fractions(course: Course, is_quiz: bool, seed: int) -> None:
    random, names = Random(seed), list(LONG)[:5]

    def exam(maximums: dict[str, int]) -> lms.NewAssignment:
        essays = (like(ESSAY, text=f"Why {name}?", points=most) for name, most in maximums.items())
        return quiz(*essays) if is_quiz else task(maximums)

    maximums = {name: random.choice([8, 9, 14]) for name in names}
    course.accepted("grace", create_assignment=exam(maximums))
    if is_quiz:
        take(course, *["Overlap."] * len(names))
    else:
        course.submission("ann", "A1")
    shares, comments = dict.fromkeys(names, Fraction(1)), list[tuple[str, str, Fraction]]()
    graded_later = names[: random.randint(0, 1)]
    for name in names[len(graded_later) :]:
        most, deducted = 100 * maximums[name], random.choice([0, 100, 150, 300])
        if deducted:
            deduct(course, name, deducted)
            comments.append((f"C{len(comments) + 1}", name, Fraction(deducted, most)))
        points = most - deducted - random.choice([0, 0, 50, 100, 450])
        type_points(course, name, points)
        shares[name] = Fraction(points, most)
    random.shuffle(comments)
    for version, choices in enumerate(([3, 4], [5, 7, 100], [2, 11, 13])):
        maximums = {name: random.choice(choices) for name in names}
        scale_to(course, exam(maximums), version)
        for name in graded_later:
            type_points(course, name, 100)
            shares[name] = Fraction(1, maximums[name])
        check(course, {name: 100 * most * shares[name] for name, most in maximums.items()})
        if comments:
            comment_id, name, share = comments.pop()
            shares[name] += share
            if random.random() < 0.5:
                change(course, comment_id, delete=True)
            else:
                mark(course, "S1", {"remove": comment_id})
            check(course, {name: 100 * most * shares[name] for name, most in maximums.items()})


@pytest.mark.parametrize(("rules", "expected"), [(13, [6, 9]), (14, [3, 3])])
def test_parts_are_scaled_although_every_total_is_zero(
    course: Course, rules: int, expected: list[int]
) -> None:
    course.accepted("grace", create_assignment=task())
    course.submission("ann", "A1")
    type_points(course, "clarity", 600)
    type_points(course, "proof", 900)
    type_points(course, "", 0)
    new = {"assignment_id": "A1", "assignment": task({"clarity": 4, "proof": 4}), "rescoring": SCALE}
    course.accepted("grace", change_assignment=new, version=rules)
    assert (seen(course).points, [score.points for score in seen(course).rubric]) == (0, expected)


def test_essays_without_points_get_none_from_scaling(course: Course) -> None:
    old, new = (quiz(like(ESSAY, points=most), like(ESSAY, text="Why terms?")) for most in (5, 10))
    course.accepted("grace", create_assignment=old)
    take(course, "Overlap.", "Order.")
    for part in "12":
        type_points(course, part, 0)
    scale_to(course, new)
    check(course, {"1": Fraction(0), "2": Fraction(0)})
