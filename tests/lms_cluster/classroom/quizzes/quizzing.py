"""Questions of each kind, and what people do with a quiz."""

from typing import Any

from lms_cluster.classroom.scheduled_work import scheduled_commands
from protos import lms_pb2 as lms
from protos.command_pb2 import CloseQuiz, Command
from protos.lms_pb2 import (
    KIND_GRADE,
    KIND_QUIZ,
    KIND_SUBMISSION,
    NewAssignment,
    NewAssignmentChange,
    NewQuiz,
    NewQuizAnswer,
    PostResponse,
    Quiz,
    QuizQuestion,
)
from tests.lms_cluster.course import START_MS, Course, at

HOUR = 3_600_000
CLOSES = START_MS + HOUR
LEADER = QuizQuestion(text="Who elects a leader?", points=1, choices=["A majority", "The client"], right=[0])
TERM = QuizQuestion(
    text="What does every term have?",
    points=2,
    choices=["At most one leader", "Two leaders", "A number"],
    right=[0, 2],
    choose_all=True,
)
QUORUM = QuizQuestion(
    text="g in m/s²?", points=1, number="9.81", tolerance="0.01", explanation="M1, section 2"
)
ESSAY = QuizQuestion(text="Why a majority?", points=5, essay=True, explanation="They overlap.")
PAIRS = QuizQuestion(
    text="Who does what?",
    points=3,
    items=["leader", "follower", "client"],
    choices=["asks", "leads", "sleeps", "votes"],
    right=[1, 3, 0],
)
PACE = QuizQuestion(text="The pace?", points=1, choices=["slow", "fast"], opinion=True)
WORDS = "Two majorities\n\noverlap."


def new(**changes: Any) -> NewAssignment:
    quiz = NewQuiz(questions=[LEADER, TERM, QUORUM])
    rules = {"title": "Raft", "points": 4, "due": at(CLOSES), "cutoff": at(CLOSES), "attempts_max": 1}
    return NewAssignment(**{"quiz": quiz, **rules, **changes})


def publish(course: Course, **changes: Any) -> str:
    return course.accepted("grace", create_assignment=new(**changes)).item.id


def answer(question: int, *choices: int, number: str = "", attempt: int = 1) -> NewQuizAnswer:
    return NewQuizAnswer(
        assignment_id="A1", attempt=attempt, question=question, choices=choices, number=number
    )


def finish(course: Course, student: str = "ann", attempt: int = 1) -> PostResponse:
    """3 of 4 points."""
    course.accepted(student, answer_quiz=answer(0, 1, attempt=attempt))
    course.accepted(student, answer_quiz=answer(1, 2, 0, attempt=attempt))
    return course.accepted(student, answer_quiz=answer(2, number="9.82", attempt=attempt))


def seen(course: Course, username: str = "ann") -> Quiz:
    return course.one(username, KIND_QUIZ, "A1").quiz


def scheduled(course: Course) -> list[Command]:
    with course.classroom.reading():
        return scheduled_commands(course.now_ms)


def like(question, **changes):
    fields = {field.name: value for field, value in question.ListFields()}
    return QuizQuestion(**fields | changes)


def quiz(*questions, **rules):
    return new(quiz=NewQuiz(questions=questions), points=sum(each.points for each in questions), **rules)


def take(course, *answers, student="ann", attempt=1):
    for place, given in enumerate(answers):
        field = {"text": given} if isinstance(given, str) else {"choices": given}
        new = NewQuizAnswer(assignment_id="A1", attempt=attempt, question=place, **field)
        response = course.accepted(student, answer_quiz=new)
    return response


def changed(*questions, version=0):
    return NewAssignmentChange(assignment_id="A1", version=version, assignment=quiz(*questions))


def points(course, reader="ann"):
    return [item.grade.points + item.grade.hundredths / 100 for item in course.get(reader, KIND_GRADE).items]


def pending(course):
    return course.ids("grace", KIND_SUBMISSION, filter={"pending": True})


def close(course):
    course.now_ms = CLOSES + 600_000
    course.accepted("", close_quiz=CloseQuiz(assignment_id="A1"))
    assert not any(each.HasField("close_quiz") for each in scheduled(course))


def notices(course: Course, user: str = "grace", kind: int = lms.EVENT_KIND_SUBMISSION_RECEIVED) -> int:
    return sum(event.kind == kind for event in course.events(user))


def extend(course: Course) -> None:
    extension = {"assignment_id": "A1", "student": "ann", "due": at(CLOSES + 2 * HOUR)}
    course.accepted("grace", grant_extension=extension)
