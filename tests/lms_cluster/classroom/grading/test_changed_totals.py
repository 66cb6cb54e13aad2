"""A new total changes no part, and new points for a part change no other."""

from random import Random

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.grading.graders import edit, five_pieces, refusal, save
from tests.lms_cluster.classroom.grading.marking import task
from tests.lms_cluster.classroom.grading.rescaling import scale_to
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow


@pytest.fixture
def graded(course: Course) -> Course:
    """S1 has the typed points 7 of 8 and 0 of 12."""
    five_pieces(course)
    for part, adjustment in (("clarity", -100), ("proof", -1200)):
        save(course, "tom", edit(course, part=part, adjustment=adjustment))
    return course


def saved_points(course: Course, piece: lms.Piece) -> tuple[int, dict[str, int]]:
    grade = save(course, "tom", piece).item.grade
    return grade.points, {score.criterion: score.points for score in grade.rubric}


@pytest.mark.parametrize("total", [0, 9, 20])
def test_a_new_total_keeps_the_points_of_each_part(graded: Course, total: int) -> None:
    piece = edit(graded, adjustment=100 * (total - 20))
    assert saved_points(graded, piece) == (total, {"clarity": 7, "proof": 0})
    piece = edit(graded, score={"criterion": "proof", "points": 2})
    assert saved_points(graded, piece) == (min(20, total + 2), {"clarity": 7, "proof": 2})


def test_a_full_total_keeps_a_part_that_was_saved_before_the_grade(course: Course) -> None:
    five_pieces(course)
    save(course, "tom", edit(course, part="proof", adjustment=-1200))
    piece = edit(course, adjustment=0)
    assert {part.name: part.earned for part in piece.parts} == {"clarity": 800, "proof": 0}


def test_points_for_a_part_need_that_part_and_stay_within_its_maximum(graded: Course) -> None:
    assert refusal(graded, reopen=True, score={"criterion": "proof", "points": 13}) == "OUT_OF_RANGE"
    for name in ("", "style", "proof"):
        assert refusal(graded, reopen=True, part="clarity", score={"criterion": name}) == "PART_NOT_ANSWERED"


def test_a_new_total_keeps_scaled_parts(graded: Course) -> None:
    scaled = {"assignment": task({"clarity": 3, "proof": 4}), "rescoring": lms.RESCORING_SCALE}
    version = graded.one("grace", lms.KIND_ASSIGNMENT, "A1").assignment.version
    graded.accepted("grace", change_assignment={"assignment_id": "A1", "version": version, **scaled})
    before = edit(graded)
    grade = save(graded, "tom", edit(graded, adjustment=before.adjustment + 200)).item.grade
    assert len(grade.rubric) == 2
    assert grade.rubric == before.rubric
    after = edit(graded, score={"criterion": "proof", "points": 2})
    assert after.earned == before.earned + 400


def test_points_for_parts_explain_a_total_that_had_no_parts_and_do_not_lower_it_again(course: Course) -> None:
    five_pieces(course)
    save(course, "tom", edit(course, adjustment=-500))
    assert edit(course, score={"criterion": "clarity", "points": 6}).earned == 1500
    piece = edit(course, score={"criterion": "proof", "points": 8})
    assert saved_points(course, piece) == (14, {"clarity": 6, "proof": 8})


def test_points_for_a_part_of_a_first_grade_keep_its_adjustment(course: Course) -> None:
    five_pieces(course)
    assert edit(course, adjustment=-200).earned == 1800
    assert edit(course, score={"criterion": "clarity", "points": 7}).earned == 1700
    assert saved_points(course, edit(course, score={"criterion": "proof", "points": 9}))[0] == 14
    assert [part.earned for part in edit(course).parts] == [700, 900]


def test_the_parts_of_a_total_of_zero_are_scaled(graded: Course) -> None:
    save(graded, "tom", edit(graded, adjustment=-2000))
    save(graded, "tom", edit(graded, submission_id="S2"))
    scale_to(graded, task({"clarity": 16, "proof": 24}))
    assert saved_points(graded, edit(graded)) == (0, {"clarity": 14, "proof": 0})


@pytest.mark.parametrize("seed", range(10))
def test_a_scaled_total_moves_exactly_as_far_as_the_changed_part(graded: Course, seed: int) -> None:
    random = Random(seed)
    save(graded, "tom", edit(graded, adjustment=-random.randrange(1000, 1300)))
    scale_to(graded, task({"clarity": random.choice([3, 5, 7]), "proof": 4}))
    before = edit(graded)
    after = edit(graded, score={"criterion": "clarity", "points": 1})
    assert after.earned - before.earned == 100 - before.parts[0].earned
