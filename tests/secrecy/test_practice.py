"""Practice gives away no right answer, and nothing about an exam."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.polls import ask, close
from tests.lms_cluster.classroom.quizzes.quizzing import CLOSES, ESSAY, HOUR, LEADER, TERM, like, quiz
from tests.lms_cluster.classroom.quizzes.timed import start
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow

BOTH = [LEADER.text, TERM.text]
OTHER = like(LEADER, text="Which side has to agree?")


@pytest.fixture
def course(tmp_path: Path) -> Iterator[Course]:
    course = Course(tmp_path / "classroom.db")
    with closing(course.classroom):
        yield course


def allow(course: Course, is_on: bool = True) -> None:
    course.accepted("grace", set_tutoring={"reuses_questions": is_on})


def publish(course: Course, *questions, opens=None, closes=0, late=0, attempts=0, **content) -> None:
    """The times are hours after CLOSES. Ann is excused from a graded quiz without a time limit, so she gets
    its key after the close."""
    new = quiz(*questions, attempts_max=attempts)
    new.quiz.MergeFrom(lms.NewQuiz(**content))
    new.points -= len(new.quiz.groups)
    new.due.CopyFrom(at(CLOSES + closes * HOUR))
    new.cutoff.CopyFrom(at(CLOSES + (closes + late) * HOUR))
    if opens is not None:
        new.opens.CopyFrom(at(CLOSES + opens * HOUR))
    id_ = course.accepted("grace", create_assignment=new).item.id
    if not (new.quiz.practice or new.quiz.settings.limit_minutes):
        excuse = {"assignment_id": id_, "student": "ann", "excused": True, "release": True}
        course.accepted("grace", grade=excuse)


def offered(course: Course, hours: int | None = None, student: str = "ann") -> list[str]:
    """Also checks that no id gives more than the list."""
    course.now_ms = course.now_ms if hours is None else CLOSES + hours * HOUR
    items = course.get(student, lms.KIND_PRACTICE_SET).items
    for id_ in {"A1", "A2", "L1"} - {item.id for item in items}:
        with pytest.raises(LmsError):
            course.one(student, lms.KIND_PRACTICE_SET, id_)
    return [question.text for item in items for question in item.practice_set.questions]


def test_a_closed_quiz_is_offered_only_while_an_instructor_allows_it(course: Course) -> None:
    publish(course, LEADER, TERM, ESSAY)
    assert offered(course, 1) == []
    assert course.outcome("ann", set_tutoring={"reuses_questions": True}).HasField("refused")
    allow(course)
    course.accepted("grace", set_tutoring={"policy": lms.TUTOR_POLICY_HINT})
    assert offered(course) == BOTH
    allow(course, False)
    assert offered(course) == []
    allow(course)
    course.accepted("grace", withdraw_assignment={"assignment_id": "A1"})
    assert offered(course) == []


@pytest.mark.parametrize("reason", ["extension", "section", "late window", "limited practice"])
def test_no_quiz_is_offered_while_anybody_can_take_it(course: Course, reason: str) -> None:
    allow(course)
    later, is_practice = {"assignment_id": "A1", "due": at(CLOSES + 2 * HOUR)}, reason == "limited practice"
    publish(course, LEADER, TERM, late=2 * (reason == "late window"), attempts=1, practice=is_practice)
    if reason == "section":
        course.accepted("grace", set_sections={"usernames": ["bob"], "sections": ["B"]})
        course.accepted("grace", set_section_due={**later, "sections": ["B"]})
    elif reason != "late window":
        course.accepted("grace", grant_extension={**later, "student": "bob"})
    assert [offered(course, hours) for hours in (None, 1, 2, 3)] == [[], [], [], BOTH]


def test_an_attempt_that_outlasts_the_close_keeps_its_quiz_out(course: Course) -> None:
    allow(course)
    publish(course, LEADER, settings={"limit_minutes": 10})
    assert not start(course, "bob")
    assert offered(course, 1) == []


def test_a_student_in_an_exam_gets_not_even_a_practice_quiz(course: Course) -> None:
    publish(course, OTHER, opens=1, closes=2, settings={"limit_minutes": 10})
    publish(course, LEADER, TERM, closes=5, practice=True)
    assert offered(course) == BOTH
    course.now_ms = CLOSES + HOUR
    assert not start(course)
    assert offered(course) == []


def test_a_reused_question_is_left_out_only_while_the_other_quiz_is_open(course: Course) -> None:
    allow(course)
    publish(course, LEADER, TERM)
    publish(course, copy := like(LEADER, text="who elects a new leader"), opens=2, closes=4)
    assert [offered(course, hours) for hours in (1, 3, 5)] == [BOTH, [TERM.text], [*BOTH, copy.text]]


@pytest.mark.parametrize("question", [LEADER, OTHER], ids=["copied", "new"])
@pytest.mark.parametrize("is_drawn", [True, False])
def test_practice_is_the_same_whatever_an_exam_with_secret_questions_has(course, question, is_drawn) -> None:
    allow(course)
    publish(course, LEADER, TERM)
    if is_drawn:
        pool = like(question, group="G"), like(OTHER, text="Why?", group="G")
        publish(course, *pool, opens=2, closes=4, groups=[{"name": "G", "draw": 1}])
    else:
        publish(course, question, opens=2, closes=4, settings={"limit_minutes": 10})
    assert [offered(course, hours) for hours in (1, 3)] == [BOTH, []]
    assert len(offered(course, 5)) == 2 + is_drawn, "only her own draw, and no exam that she never started"


def test_a_poll_is_offered_to_its_section_once_its_answer_was_shown(course: Course) -> None:
    allow(course)
    publish(course, LEADER, TERM, opens=5, closes=6, practice=True)
    course.accepted("grace", set_sections={"usernames": ["ann"], "sections": ["Lab"]})
    close(course, poll := ask(course, assignment_id="A1", question_number=1, sections=["Lab"]))
    assert offered(course) == []
    close(course, poll, show_answer=True)
    assert (offered(course), offered(course, student="bob")) == ([LEADER.text], [])
    again = ask(course, poll_id=poll)
    assert offered(course) == []
    close(course, again)
    allow(course, False)
    assert offered(course) == []
