"""What a student sees and gets depends on the other members of the class, and only on them."""

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.quizzes.quizzing import CLOSES, HOUR, finish, publish, seen
from tests.lms_cluster.course import MINUTE_MS, Course, at

pytestmark = pytest.mark.slow


def test_the_extension_of_a_disabled_student_hides_no_answers(course: Course) -> None:
    quiz = publish(course)
    finish(course)
    extension = {"assignment_id": quiz, "student": "bob", "due": at(CLOSES + 9 * HOUR)}
    course.accepted("grace", grant_extension=extension)
    course.now_ms = CLOSES + HOUR
    assert (seen(course).right_answers, seen(course, "grace").answers_shown) == (False, False)
    course.accepted("root", set_disabled={"username": "bob", "disabled": True})
    assert (seen(course).right_answers, seen(course, "grace").answers_shown) == (True, True)


def test_marks_wait_for_the_last_section(course: Course) -> None:
    quiz = publish(course, attempts_max=2)
    course.accepted("grace", set_sections={"usernames": ["bob"], "sections": ["B"]})
    later = {"assignment_id": quiz, "sections": ["B"], "due": at(CLOSES + HOUR)}
    course.accepted("grace", set_section_due=later)
    finish(course)
    finish(course, "bob")
    assert seen(course).marks_wait
    assert not any(answer.HasField("right") for answer in seen(course).answers)
    assert [answer.right for answer in seen(course, "bob").answers] == [False, True, True]
    course.now_ms = CLOSES + HOUR + MINUTE_MS
    assert [answer.right for answer in seen(course).answers] == [False, True, True]


def test_the_release_for_a_section_includes_the_whole_team(course: Course) -> None:
    course.add("cy", lms.ROLE_STUDENT)
    task = course.assignment()
    course.accepted("grace", set_sections={"usernames": ["bob"], "sections": ["B"]})
    course.accepted("grace", set_teams={"assignment_id": task, "teams": [{"members": ["ann", "bob"]}]})
    course.accepted(
        "grace", grade_team={"grade": {"submission_id": course.submission("ann", task), "points": 9}}
    )
    course.grade(course.submission("cy", task))
    assert course.accepted("grace", release={"assignment_id": task, "sections": ["B"]}).released == 2
    assert [len(course.ids(student, lms.KIND_GRADE)) for student in ("ann", "bob", "cy")] == [1, 1, 0]
