"""Questions can be worth a fraction of a point, and so can the quiz."""

import pytest

from protos.lms_pb2 import (
    KIND_ASSIGNMENT,
    KIND_GRADE,
    KIND_PROGRESS,
    KIND_STATISTICS,
    GradeGroup,
    NewAssignment,
    NewAssignmentChange,
    NewGrade,
    NewGradeWeights,
    NewQuiz,
    QuizQuestion,
)
from tests.lms_cluster.classroom.quizzes.quizzing import answer, new
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow


def worth(*hundredths: int) -> NewAssignment:
    questions = [
        QuizQuestion(text="Which?", points=each // 100, hundredths=each % 100, choices=["a", "b"], right=[0])
        for each in hundredths
    ]
    points, rest = divmod(sum(hundredths), 100)
    return new(quiz=NewQuiz(questions=questions), points=points, hundredths=rest)


def grade(course: Course) -> tuple[int, int]:
    found = course.one("ann", KIND_GRADE, "S1").grade
    return 100 * found.points + found.hundredths, 100 * found.points_max + found.hundredths_max


@pytest.fixture
def answered(course: Course) -> Course:
    """Half a point of 2.5."""
    course.accepted("grace", create_assignment=worth(50, 200))
    course.accepted("ann", answer_quiz=answer(0, 0))
    course.accepted("ann", answer_quiz=answer(1, 1))
    return course


def test_fractions_count_in_the_grade_the_statistics_and_the_total(answered: Course) -> None:
    groups = [GradeGroup(name="Quizzes", weight=100, assignment_ids=["A1"])]
    answered.accepted("grace", set_grade_weights=NewGradeWeights(groups=groups))
    assert grade(answered) == (50, 250)
    statistics = answered.one("grace", KIND_STATISTICS, "A1").statistics
    progress = answered.one("ann", KIND_PROGRESS, "ann").progress
    for each in (statistics, progress, progress.total.groups[0]):
        assert (each.points_max, each.hundredths_max) == (2, 50)
    assert progress.total.percent_hundredths == 2_000


def test_a_changed_fraction_changes_the_grades_and_is_a_change_of_the_points(answered: Course) -> None:
    change = NewAssignmentChange(assignment_id="A1", assignment=worth(25, 200))
    answered.accepted("grace", change_assignment=change)
    assert grade(answered) == (25, 225)
    (seen,) = answered.one("ann", KIND_ASSIGNMENT, "A1").assignment.changes
    assert (list(seen.fields), seen.before.hundredths, seen.after.hundredths) == (["points", "quiz"], 50, 25)


def test_a_change_of_the_title_keeps_the_fraction(answered: Course) -> None:
    change = NewAssignmentChange(assignment_id="A1", assignment=new(quiz=None, points=2, title="Trees"))
    answered.accepted("grace", change_assignment=change)
    assert grade(answered) == (50, 250)


def test_an_instructor_can_give_the_maximum_and_no_more(answered: Course) -> None:
    answered.refused("grace", grade=NewGrade(submission_id="S1", points=2, hundredths=51, version=1))
    answered.accepted("grace", grade=NewGrade(submission_id="S1", points=2, hundredths=50, version=1))


def test_the_fraction_of_an_assignment_is_that_of_its_questions(course: Course) -> None:
    for wrong in (new(hundredths=50), new(quiz=None, hundredths=50)):
        assert course.refused("grace", create_assignment=wrong).reason == "INVALID_FIELD"
