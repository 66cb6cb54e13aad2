"""Quizzes with a time limit, and the passing of time."""

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.quizzes.quizzing import CLOSES, HOUR, LEADER, TERM, quiz, scheduled
from tests.lms_cluster.course import MINUTE_MS, Course

END = CLOSES + MINUTE_MS - 1
"""The last moment of the minute in which the quiz closes."""


def publish(course: Course, *questions: lms.QuizQuestion, **rules) -> None:
    new = quiz(*(questions or (LEADER, TERM)), **{"attempts_max": 1, **rules})
    new.quiz.settings.CopyFrom(lms.QuizSettings(limit_minutes=10, hold_scores=False))
    course.accepted("grace", create_assignment=new)


def start(course: Course, student: str = "ann", attempt: int = 1) -> str:
    return course.outcome(student, start_quiz={"assignment_id": "A1", "attempt": attempt}).details.reason


def tick(course: Course) -> None:
    """What the leader does every few seconds."""
    for due in scheduled(course):
        command = course.command("", "")
        command.MergeFrom(due)
        course.apply(command)


def wait(course: Course, minutes: float) -> None:
    """The cluster stays up. To set the clock ahead without this is an outage."""
    for _ in range(round(3 * minutes)):
        course.now_ms += 20_000
        tick(course)


def outage(course: Course, minutes: int) -> None:
    course.now_ms += minutes * MINUTE_MS
    tick(course)


def timed(*questions: lms.QuizQuestion, **settings) -> lms.NewAssignment:
    new = quiz(*(questions or [LEADER]), attempts_max=3, best_attempt=True)
    new.quiz.settings.CopyFrom(lms.QuizSettings(**{"limit_minutes": 1, **settings}))
    return new


def begin(course: Course, *questions: lms.QuizQuestion, **settings) -> None:
    course.accepted("grace", create_assignment=timed(*questions, **settings))
    start(course)


def after_close(course: Course, hours: int = 1) -> None:
    course.now_ms = CLOSES + hours * HOUR
    tick(course)
