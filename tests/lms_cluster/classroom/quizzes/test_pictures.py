"""Who can download the picture of a question, and how long it is kept."""

import pytest

from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.queries import visible_files
from protos import lms_pb2 as lms
from storage.state import blobs
from tests.lms_cluster.classroom.course.planning import start as start_term
from tests.lms_cluster.classroom.quizzes.quizzing import (
    LEADER,
    answer,
    changed,
    like,
    points,
    quiz,
    seen,
    take,
)
from tests.lms_cluster.classroom.quizzes.timed import start
from tests.lms_cluster.course import Course, at, token

pytestmark = pytest.mark.slow


def pictured(course: Course, name: str, owner: str = "grace", **more) -> lms.QuizQuestion:
    return like(LEADER, pictures=[course.upload(owner, name.encode(), name)], **more)


def readable(course: Course, username: str, item: str = "A1") -> list[str]:
    with course.classroom.reading():
        files = visible_files(principal_of(token(username)), item, course.now_ms)
    return [file.name for kind in files for file in kind]


def test_a_student_gets_only_drawn_pictures_after_start_and_a_new_term_has_all(course: Course) -> None:
    new = quiz(*(pictured(course, name, group="Pool") for name in ("a.png", "b.png")))
    new.points, new.quiz.settings.limit_minutes = LEADER.points, 10
    new.quiz.groups.add(name="Pool", draw=1)
    course.accepted("grace", create_assignment=new)
    assert readable(course, "ann") == []
    start(course)
    assert readable(course, "ann") == [seen(course).questions[0].pictures[0].name]
    assert readable(course, "bob") == []
    start_term(course, "A1")
    copy = course.one("grace", lms.KIND_QUIZ, "A2").quiz
    assert (copy.groups, copy.settings) == (new.quiz.groups, new.quiz.settings)
    assert readable(course, "grace", "A2") == ["a.png", "b.png"]


def test_a_picture_is_kept_but_hidden_before_the_quiz_opens_and_after_its_replacement(course: Course) -> None:
    course.accepted(
        "grace", create_assignment=quiz(pictured(course, "a.png"), opens=at(course.now_ms + 1000))
    )
    assert readable(course, "ann") == []
    course.accepted("grace", change_assignment=changed(pictured(course, "b.png")))
    assert readable(course, "ann") == ["b.png"]
    with course.classroom.reading():
        assert blobs.unused_files() == []


def test_the_upload_of_another_user_cannot_become_a_picture(course: Course) -> None:
    refusal = course.refused("grace", create_assignment=quiz(pictured(course, "draft.png", "ann")))
    assert "pictures" in str(refusal.violations)


@pytest.mark.parametrize("text", [LEADER.text, LEADER.text + "!"])
def test_answers_follow_questions_that_differ_only_in_their_pictures(course: Course, text: str) -> None:
    first, second = pictured(course, "a.png", right=[0]), pictured(course, "b.png", right=[1])
    course.accepted("grace", create_assignment=quiz(first, second))
    take(course, [0], [1])
    course.accepted("grace", change_assignment=changed(like(second, text=text), like(first, text=text)))
    assert points(course) == [2 * LEADER.points]
    delayed = answer(0, 0)
    delayed.version = 0
    course.outcome("bob", answer_quiz=delayed)
    assert 0 not in [each.question for each in seen(course, "bob").answers]
