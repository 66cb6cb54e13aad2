"""How often each student was present."""

from __future__ import annotations

from typing import NamedTuple

from peewee import fn

from lms_cluster.classroom.polls.lectures import PRESENCE, counting_lectures
from protos import lms_pb2 as lms
from storage.state.models.polls import Attendance, Lecture
from storage.state.sets import among, tuples


class Counts(NamedTuple):
    present: int
    absent: int
    excused: int


def attendance_counts(past_term: int = 0, register: int | None = None) -> dict[str, Counts]:
    states = lms.PRESENCE_PRESENT, lms.PRESENCE_ABSENT, lms.PRESENCE_EXCUSED
    sums = Attendance.select(Attendance.student, *(fn.SUM(PRESENCE.in_([state])) for state in states))
    sums = sums.join(Lecture).where(among(Attendance.lecture, counting_lectures(past_term)))
    return {student: Counts(*counts) for student, *counts in tuples(sums.group_by(Attendance.student))}
