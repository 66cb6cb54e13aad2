"""How far each part is graded, and its mean."""

from math import floor
from random import Random

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.autograding import lab as labs
from tests.lms_cluster.classroom.gradebook.totals import statistics
from tests.lms_cluster.classroom.grading.graders import edit, five_pieces, form_team, save, scores
from tests.lms_cluster.classroom.grading.marking import comment, mark, task
from tests.lms_cluster.classroom.quizzes.quizzing import ESSAY, LEADER, like, quiz, take
from tests.lms_cluster.course import Course
from tests.seeds import seeds

pytestmark = pytest.mark.slow


def parts(course: Course) -> dict[str, tuple[int, int, int | None]]:
    """Returns the number of graded pieces, that of all pieces, and the mean."""
    return {
        part.name: (part.graded, part.pieces, part.mean_hundredths if part.in_mean else None)
        for part in statistics(course).parts
    }


@pytest.mark.parametrize("seed", seeds(10, 1))
@pytest.mark.parametrize("is_quiz", [False, True])
def test_the_parts_agree_with_a_plain_calculation_after_each_save(
    course: Course, is_quiz: bool, seed: int
) -> None:
    random, given = Random(seed), {"Question 2": list[int](), "Question 3": list[int]()}
    new = quiz(LEADER, ESSAY, like(ESSAY, text="Why terms?")) if is_quiz else task(dict.fromkeys(given, 5))
    course.accepted("grace", create_assignment=new)
    course.add("cat", lms.ROLE_STUDENT)
    for student in ("ann", "bob", "cat"):
        if is_quiz:
            take(course, [0], "Overlap.", "Order.", student=student)
        else:
            course.submission(student, "A1")
    waiting = [(work, part) for work in ("S1", "S2", "S3") for part in given]
    random.shuffle(waiting)
    while waiting:
        (work, part), deducted, adjusted = waiting.pop(), random.randint(1, 300), random.choice([0, 25, 200])
        edit(course, "alan", work, part=part, new_comment=comment(f"Gap in {work}.", -deducted))
        save(course, "alan", edit(course, "alan", work, part=part, adjustment=-adjusted), stop=True)
        given[part].append(500 - deducted - adjusted)
        assert parts(course) == {
            name: (len(points), 3, floor(sum(points) / len(points) + 0.5) if points else None)
            for name, points in given.items()
        }
        assert statistics(course).ungraded_pieces == len(dict(waiting))


def test_a_team_counts_once_and_neither_a_replaced_attempt_nor_an_unsaved_part_counts(course: Course) -> None:
    course.accepted("grace", create_assignment=task())
    course.add("cat", lms.ROLE_STUDENT)
    form_team(course, "ann", "bob")
    for student, work, lost in ("ann", "S1", 200), ("cat", "S3", 500):
        course.submission(student, "A1")
        save(course, "alan", edit(course, "alan", work, part="proof", adjustment=-lost), stop=True)
    edit(course, "alan", part="clarity", adjustment=-100)
    assert parts(course) == {"clarity": (0, 2, None), "proof": (2, 2, 850)}
    course.accepted("cat", submit={"assignment_id": "A1", "text": "A better proof."})
    assert parts(course)["proof"] == (1, 2, 1000)


def test_typed_totals_give_no_mean_of_a_part(course: Course) -> None:
    five_pieces(course)
    course.grade("S1", 20)
    course.grade("S2", 5)
    assert parts(course)["proof"] == (2, 5, None)
    course.accepted("grace", grade={"submission_id": "S3", "points": 10, "rubric": scores(4, 6)})
    assert parts(course)["proof"] == (3, 5, 900)


def test_the_only_essay_has_the_points_that_are_not_automatic(course: Course) -> None:
    course.accepted("grace", create_assignment=quiz(LEADER, ESSAY))
    take(course, [0], "Overlap.")
    mark(course, "S1", {"adjustment": -200})
    assert parts(course) == {"Question 2": (1, 1, 300)}


def test_the_tests_grade_their_criterion(course: Course) -> None:
    lab = labs.Lab(course, rubric=labs.RUBRIC)
    lab.set_tests(criterion="tests")
    lab.hand_in("ann", 5)
    lab.hand_in("bob", 10)
    mark(course, "S1", comment("Odd.", -100, "style"))
    assert parts(course) == {"tests": (2, 2, 450), "style": (1, 2, 300)}
