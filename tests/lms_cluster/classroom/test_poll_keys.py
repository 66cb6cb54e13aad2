"""A corrected key of a quiz counts in the polls that were asked from it."""

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.polls import ask, close, graded, practice, seen, vote
from tests.lms_cluster.classroom.quizzes.quizzing import HOUR, changed
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def right_answers_count(course: Course) -> None:
    course.accepted("grace", set_register={"register_id": "K1", "right_percent": 60})


def choice(text: str, right: str, choices: str = "xyz") -> lms.QuizQuestion:
    key = sorted(map(choices.index, right))
    return lms.QuizQuestion(text=text, points=1, choices=list(choices), right=key, opinion=not right)


def number(right: str, unit: str = "m") -> lms.QuizQuestion:
    return lms.QuizQuestion(text="How far?", points=1, number=right, unit=unit)


def word(*right: str) -> lms.QuizQuestion:
    return lms.QuizQuestion(text="Who?", points=1, short_text=True, texts=right)


def correct(course: Course, *questions: lms.QuizQuestion) -> None:
    change = changed(*questions)
    change.assignment.quiz.practice = True
    course.accepted("grace", change_assignment=change)


def poll(course: Course, question_number: int, **answers: str) -> str:
    poll_id = ask(course, assignment_id="A1", question_number=question_number)
    question = seen(course, "ann", poll_id).question
    for student, answer in answers.items():
        if question.choices:
            vote(course, student, poll_id, list(question.choices).index(answer))
        else:
            vote(course, student, poll_id, **{"text" if question.short_text else "number": answer})
    return poll_id


def test_the_grades_of_a_small_course_follow_the_corrected_keys(course: Course) -> None:
    course.add("cem", lms.ROLE_STUDENT)
    practice(course, choice("A", "x"), number("5"), word("leader"))
    close(course, poll(course, 1, ann="x", bob="y", cem="y"), show_answer=True)
    poll(course, 2, ann="5", bob="7", cem="6")
    course.now_ms += 24 * HOUR
    poll(course, 3, ann="leader", bob="chief")
    # Each of the two meetings has 2 points for coming, and 3 for its right answers.
    assert graded(course) == {"ann": 5 + 5, "bob": 2 + 2, "cem": 2 + 0}
    correct(course, word("leader", "chief"), choice("New", "z"), number("7"), choice("A", "y", "yzx"))
    assert graded(course) == {"ann": 2 + 5, "bob": 5 + 5, "cem": 3.5 + 0}
    bars = [(bar.answer, bar.votes, bar.right) for bar in seen(course, "bob").bars]
    assert bars == [("x", 1, False), ("y", 2, True), ("z", 0, False)]
    assert not seen(course, "bob", "L2").question.number


def test_a_question_that_is_asked_again_after_its_correction_counts_once(course: Course) -> None:
    practice(course, choice("A", "x"))
    poll(course, 1, ann="z", bob="y")
    correct(course, choice("A", "y"))
    poll(course, 1, ann="y", bob="z")
    assert graded(course) == {"ann": 10, "bob": 4}


def test_a_question_that_loses_its_key_costs_nobody_credit(course: Course) -> None:
    practice(course, choice("A", "x"))
    poll(course, 1, ann="x", bob="y")
    correct(course, choice("A", ""))
    assert graded(course) == {"ann": 10, "bob": 10}


def test_the_key_of_another_question_does_not_count(course: Course) -> None:
    practice(course, choice("2 + 3?", "x"), choice("B", "x"), number("5"))
    for question_number, answer in enumerate("xx5", start=1):
        poll(course, question_number, ann=answer)
    correct(course, choice("2 + 4?", "y"), choice("B", "w", "xyw"), number("500", "cm"))
    assert graded(course) == {"ann": 10, "bob": 0}
