"""On which day each student was last active.

Questions and posts do not count, because that would show who wrote them. The time of day is dropped for the
same reason: a sign-in or an opened material often comes just before an anonymous question.
"""

from collections.abc import Collection
from typing import NamedTuple

from peewee import fn

from lms_cluster.classroom.context import without_index
from lms_cluster.classroom.polls.lectures import PRESENCE
from lms_cluster.classroom.times import DAY_MS
from protos import lms_pb2 as lms
from storage.state.models.materials import Reading
from storage.state.models.people import Session, User
from storage.state.models.polls import Attendance, Lecture
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.submissions import Submission, SubmissionReceipt
from storage.state.sets import among, tuples


class Activity(NamedTuple):
    inactive_days: int
    """The days in UTC since the last activity, or without any since the account was created."""
    was_active: bool


def activity_of(students: Collection[str], now_ms: int) -> dict[str, Activity]:
    active_ms = _last_active_ms(students)
    accounts = User.select(User.username, User.created_ms).where(among(User.username, students))
    activity = {}
    for student, created_ms in tuples(accounts):
        days = now_ms // DAY_MS - active_ms.get(student, created_ms) // DAY_MS
        activity[student] = Activity(max(0, days), was_active=student in active_ms)
    return activity


def _last_active_ms(students: Collection[str]) -> dict[str, int]:
    by_staff = SubmissionReceipt.select().where(
        SubmissionReceipt.submission == Submission.number, SubmissionReceipt.handed_in_by != ""
    )
    own_work = Submission.select().where(
        without_index(Submission.team_submission).is_null(), ~fn.EXISTS(by_staff)
    )
    attended = Attendance.select().join(Lecture).where(PRESENCE == lms.PRESENCE_PRESENT)
    latest: dict[str, int] = {}
    for query, person, time_column in (
        (Session.select(), Session.user, Session.started_ms),
        (Reading.select(), Reading.user, Reading.read_ms),
        (QuizAnswer.select(), QuizAnswer.student, QuizAnswer.answered_ms),
        (own_work, Submission.student, Submission.submitted_ms),
        (attended, Attendance.student, Lecture.started_ms),
    ):
        rows = query.select(person, fn.MAX(time_column)).where(among(person, students)).group_by(person)
        for student, time_ms in tuples(rows):
            # Scanned and recorded work has the time 0, which means that it has none.
            if time_ms > latest.get(student, 0):
                latest[student] = time_ms
    return latest
