"""Who gets the right answers of a graded quiz after its close."""

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.quizzes.draws import change
from tests.lms_cluster.classroom.quizzes.quizzing import ESSAY, LEADER, like, points, quiz, take
from tests.lms_cluster.classroom.quizzes.timed import after_close
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow


def has_key(course: Course, student: str) -> bool:
    read = course.one(student, lms.KIND_QUIZ, "A1").quiz
    assert read.right_answers == bool(read.questions[0].right)
    assert read.right_answers == bool(course.ids(student, lms.KIND_PRACTICE_SET))
    return read.right_answers


def close_without_bob(course: Course, *questions: lms.QuizQuestion) -> None:
    course.accepted("grace", set_tutoring={"reuses_questions": True})
    course.accepted("grace", create_assignment=quiz(LEADER, *questions))
    take(course, (0,), *["Because." for _ in questions])
    after_close(course)


def test_the_zero_of_the_close_gives_no_key_so_an_extension_is_still_a_test(course: Course) -> None:
    close_without_bob(course)
    assert points(course, "bob") == [0]
    assert (has_key(course, "ann"), has_key(course, "bob")) == (True, False)

    due = at(course.now_ms + 3_600_000)
    course.accepted("grace", grant_extension={"assignment_id": "A1", "student": "bob", "due": due})
    assert not has_key(course, "bob")
    course.accepted("bob", answer_quiz={"assignment_id": "A1", "attempt": 1, "choices": [0]})
    after_close(course, hours=3)
    assert has_key(course, "bob")


def test_the_zero_of_a_release_gives_no_key(course: Course) -> None:
    close_without_bob(course, ESSAY)
    course.release("A1")
    assert (points(course, "bob"), has_key(course, "bob")) == ([0], False)


def test_an_automatic_zero_gives_no_key_after_the_points_have_changed(course: Course) -> None:
    close_without_bob(course)
    corrected = quiz(like(LEADER, points=7))
    assert change(course, corrected, 0).HasField("accepted")
    assert (points(course, "bob"), has_key(course, "bob")) == ([0], False)


@pytest.mark.parametrize("decision", [{"points": 0}, {"excused": True}, {"points": 1}])
def test_what_staff_enter_gives_the_key_once_it_is_released(course: Course, decision: dict) -> None:
    close_without_bob(course)
    (zero,) = course.ids("bob", lms.KIND_GRADE)
    course.accepted("grace", grade={"submission_id": zero, "version": 1, **decision})
    assert not has_key(course, "bob")
    course.release("A1")
    assert has_key(course, "bob")
