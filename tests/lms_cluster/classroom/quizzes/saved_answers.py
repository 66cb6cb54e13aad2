"""Saves the answers to a quiz, and hands them in."""

from typing import Any

from protos.command_pb2 import CloseQuiz, Outcome
from protos.lms_pb2 import KIND_GRADE, KIND_SUBMISSION, NewQuizAnswer, NewQuizHandIn, QuizQuestion
from tests.lms_cluster.classroom.quizzes.quizzing import CLOSES, HOUR, LEADER, PAIRS, QUORUM, TERM, seen
from tests.lms_cluster.course import Course

SHORT = QuizQuestion(text="Who sends heartbeats?", points=2, short_text=True, texts=["leader"])
ROLE = QuizQuestion(text="Who sends heartbeats?", points=4, short_text=True, texts=["leader"])
QUESTIONS = (LEADER, TERM, QUORUM, PAIRS, ROLE)
ANSWERS: tuple[list[tuple[dict[str, Any], int]], ...] = (
    [({"choices": [0]}, 1), ({"choices": [1]}, 0)],
    [({"choices": [0, 2]}, 2), ({"choices": [0]}, 0)],
    [({"number": "9.81"}, 1), ({"number": "3"}, 0)],
    [({"choices": [1, 3, 0]}, 3), ({"choices": [1, 0], "open_items": [1]}, 2), ({"choices": [2, 2, 2]}, 0)],
    [({"text": "Leader"}, 4), ({"text": "client"}, 0)],
)
"""For each of QUESTIONS: answers, and their points."""


def send(course, place, text, made_ms=0, **fields):
    new = NewQuizAnswer(
        assignment_id="A1", question=place, text=text, **{"attempt": 1, "draft": True} | fields
    )
    return course.outcome("ann", answer_quiz=new, made_ms=made_ms)


def work(course, id_="S1"):
    return course.one("grace", KIND_SUBMISSION, id_).submission


def held(course):
    return course.ids("grace", KIND_SUBMISSION, filter={"sent_earlier": True})


def accept(course):
    (id_,) = held(course)
    return course.accepted("grace", accept_sent_time={"submission_id": id_}).item.id


def revisions(course: Course, student: str = "ann") -> list[int]:
    own = seen(course, student)
    rows = [*own.answers, *own.drafts]
    places = range(len(own.questions))
    return [max((each.revision for each in rows if each.question == at), default=0) for at in places]


def save(course: Course, place: int, attempt: int = 1, **given: Any) -> Outcome:
    given = {"replaces": revisions(course)[place], **given}
    return course.outcome(
        "ann", answer_quiz=NewQuizAnswer(assignment_id="A1", attempt=attempt, question=place, **given)
    )


def hand_in(course: Course, attempt: int = 1, shown: list[int] | None = None) -> Outcome:
    request = NewQuizHandIn(assignment_id="A1", attempt=attempt, revisions=shown or revisions(course))
    return course.outcome("ann", hand_in_quiz=request)


def close(course: Course, time_ms: int = CLOSES + HOUR // 2) -> Outcome:
    course.now_ms = time_ms
    return course.outcome("", close_quiz=CloseQuiz(assignment_id="A1"))


def points(course: Course, submission: str = "S1") -> int:
    return course.one("ann", KIND_GRADE, submission).grade.points
