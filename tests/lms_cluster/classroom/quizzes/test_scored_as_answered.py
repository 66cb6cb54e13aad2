"""A quiz scores what was answered: no replaced question inherits answers, and a rounded fraction is right."""

import pytest

from bot.client.quizzes import new_quiz
from bot.content.quiz_formats.quiz_text import parse_questions
from lms_cluster.classroom.rules_versions import RULES_VERSION
from protos.lms_pb2 import KIND_GRADE, NewAssignmentChange, NewQuiz, NewQuizAnswer, PartialCredit
from tests.lms_cluster.classroom.quizzes.quizzing import answer, new, publish, seen
from tests.lms_cluster.course import Course

DIVES = "Which bird dives?\n- lark\n* grebe\n- swift"
CAPITAL = "What is the capital of Iran?\n= Tehran"
ESSAY = "Explain the French Revolution.\n[essay]"
WADE = "Which birds wade?\n[credit: 50%, 50%, -50%]\n[x] heron\n[x] stork\n[ ] swift"


def quiz(text: str) -> NewQuiz:
    return new_quiz(parse_questions(text), practice=False)


def change(text: str) -> NewAssignmentChange:
    changed = quiz(text)
    return NewAssignmentChange(
        assignment_id="A1", assignment=new(quiz=changed, points=len(changed.questions))
    )


def publish_and_answer(course: Course, text: str) -> None:
    publish(course, quiz=quiz(text), points=1)
    question, given = quiz(text).questions[0], NewQuizAnswer(assignment_id="A1", attempt=1)
    if question.choices:
        given.choices.append(0)
    elif question.number:
        given.number = question.number
    else:
        given.text = "Tehran"
    course.accepted("ann", answer_quiz=given)


def hundredths(course: Course, student: str = "ann", submission: str = "S1") -> int:
    grade = course.one(student, KIND_GRADE, submission).grade
    return 100 * grade.points + grade.hundredths


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (DIVES, "What is glass made of?\n- timber\n* sand\n- wool"),
        (DIVES, "Which bird sings?\n* lark\n- grebe\n- swift"),
        (DIVES, DIVES.replace("lark", "crow")),
        (DIVES, DIVES.replace("grebe", "loon")),
        (CAPITAL, "What is the capital of Iraq?\n= Baghdad"),
        ("What is 2 + 3?\n= 5", "What is 2 + 4?\n= 6"),
        ("What is 2 + 3?\n- 4\n* 5", "What is 2 + 3?\n- 6\n* 5"),
        ("The sky is blue.\n* True\n- False", "The earth is round.\n* True\n- False"),
        (ESSAY, ESSAY.replace("French", "Russian")),
        ("What is 2 + 4?\n= 5", "What is 2 + 3?\n= 5"),
        ("Does TCP guarantee the order?\n* yes\n- no", "Does QUIC guarantee the order?\n* yes\n- no"),
        ("Mass causes gravity.\n* True\n- False", "Gravity causes mass.\n* True\n- False"),
    ],
)
def test_an_answered_question_cannot_be_replaced(course: Course, before: str, after: str) -> None:
    publish_and_answer(course, before)
    error = course.refused("grace", change_assignment=change(after))
    assert [each.reason for each in error.violations] == ["QUIZ_QUESTION_REPLACED"]
    course.accepted("grace", change_assignment=change(after), version=15)


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (DIVES, "Which bird dives?\n* lark\n- grebe\n- swift"),
        (DIVES, "Which bird dives?\n- Swift\n- Lark\n* Grebe"),
        (DIVES, "Which of these birds dives for fish?\n- lark\n* grebe\n- swift"),
        (DIVES, "Which bird can dive?\n* lark\n* grebe\n- swift"),
        ("Whcih bird divs?\n* lrak\n- grebe\n- swift", DIVES),
        ("Which bird dives?\n- lark\n* grebe\n- swaft", DIVES),
        (CAPITAL, "What is the capital of Iran?\n= Teheran"),
        ("What is 2 + 3?\n= 6", "What is `2+3`?\n= 5"),
        (ESSAY, "Explain the French Revolution in 100 words.\n[essay]"),
    ],
)
def test_a_correction_keeps_the_answer(course: Course, before: str, after: str) -> None:
    publish_and_answer(course, before)
    course.accepted("grace", change_assignment=change(after))
    own = seen(course)
    (given,) = own.answers
    assert [own.questions[0].choices[at].lower() for at in given.choices] in ([], ["lark"])


def test_a_question_that_nobody_has_reached_can_be_replaced(course: Course) -> None:
    publish(course, quiz=quiz(f"{DIVES}\n\n{CAPITAL}"), points=2)
    course.accepted("ann", answer_quiz=answer(0, 1))
    course.accepted("grace", change_assignment=change(f"{DIVES}\n\nWhere is Rome?\n= Italy"))
    assert [(each.question, list(each.choices)) for each in seen(course).answers] == [(0, [1])]


@pytest.mark.parametrize(("first_version", "earned"), [(15, 0), (RULES_VERSION, 100)])
def test_a_rounded_fraction_is_right_unless_the_quiz_has_older_answers(
    course: Course, first_version: int, earned: int
) -> None:
    publish(course, quiz=quiz("What share?\n= 1/3"), points=1)
    course.accepted("ann", answer_quiz=answer(0, number="0.3333"), version=first_version)
    course.accepted("bob", answer_quiz=answer(0, number="0.3333"))
    assert [hundredths(course), hundredths(course, "bob", "S2")] == [earned, earned]


def test_partial_credit_is_secret_and_follows_a_correction(course: Course) -> None:
    publish_and_answer(course, WADE)
    assert hundredths(course) == 50
    assert not (seen(course).questions[0].partial_credit or seen(course).answers[0].percent)
    moved = "Which birds wade?\n[credit: -50%, 25%, 75%]\n[ ] swift\n[x] stork\n[x] heron"
    course.accepted("grace", change_assignment=change(moved))
    assert hundredths(course) == 75


@pytest.mark.parametrize(
    ("text", "credit"),
    [
        (DIVES, {"answer": "crow", "percent": "50"}),
        (DIVES, {"answer": "grebe", "percent": "50"}),
        (DIVES, {"answer": "lark", "percent": "150"}),
        (DIVES, {"answer": "lark", "percent": "half"}),
        (WADE, {"answer": "heron", "percent": "50"}),
        (ESSAY, {"answer": "Bastille", "percent": "50"}),
        ("What share?\n= 1/3", {"answer": "a third", "percent": "50"}),
    ],
)
def test_credit_that_does_not_fit_is_refused(course: Course, text: str, credit: dict[str, str]) -> None:
    wrong = quiz(text)
    wrong.questions[0].partial_credit.append(PartialCredit(**credit))
    error = course.refused("grace", create_assignment=new(quiz=wrong, points=1))
    assert [each.field for each in error.violations] == ["quiz.questions[0].partial_credit"]
