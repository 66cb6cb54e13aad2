"""Opens polls, votes in them, and closes them."""

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.quizzes.quizzing import HOUR, quiz
from tests.lms_cluster.course import Course

CLEAR = {"text": "Is it clear?", "choices": ["Yes", "No"]}


def ask(course: Course, **new) -> str:
    return course.accepted("grace", open_poll=new or CLEAR).item.id


def vote(course: Course, student: str, poll: str, *choices: int, **more):
    outcome = course.outcome(student, vote={"poll_id": poll, "choices": choices, **more})
    return outcome.details.reason or outcome.accepted.item.live_poll.own


def seen(course: Course, reader: str, poll: str = "L1") -> lms.LivePoll:
    return course.one(reader, lms.KIND_LIVE_POLL, poll).live_poll


def close(course: Course, poll: str, **more):
    return course.accepted("grace", change_poll={"poll_id": poll, "close": True, **more}).item.live_poll.bars


def lecture(course: Course, *present: str) -> None:
    course.now_ms += 24 * HOUR
    poll = ask(course)
    for student in present:
        vote(course, student, poll, 0)


def graded(course: Course, **more) -> dict[str, float | None]:
    course.now_ms += 1
    course.accepted("grace", grade_attendance={"title": "Attendance", "points": 10, **more})
    course.now_ms += 1
    grades = (each.grade for each in course.get("grace", lms.KIND_GRADE).items)
    return {
        each.student: None if each.excused else (100 * each.points + each.hundredths) / 100 for each in grades
    }


def practice(course: Course, *questions: lms.QuizQuestion) -> None:
    new = quiz(*questions)
    new.quiz.practice = True
    course.accepted("grace", create_assignment=new)
