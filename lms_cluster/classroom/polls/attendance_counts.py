"""Counts the meetings that each student has attended and missed."""

from typing import NamedTuple

from peewee import fn

from lms_cluster.classroom.polls.lectures import PRESENCE, counting_lectures
from lms_cluster.classroom.polls.section_moves import SectionMoves
from protos import lms_pb2 as lms
from storage.state.models.polls import Attendance, Lecture
from storage.state.sets import tuples


class Counts(NamedTuple):
    present: int = 0
    absent: int = 0
    excused: int = 0


def attendance_counts(past_term: int = 0, register: int | None = None) -> dict[str, Counts]:
    """Returns the counts by username, in one register or in all. Students who were expected nowhere are left
    out. A visit to another section makes up for one absence in the same register."""
    moves = SectionMoves(counting_lectures(past_term, register), past_term)
    is_expected = ~moves.is_guest
    sums = Attendance.select(
        Attendance.student,
        fn.SUM(is_expected),
        fn.SUM(is_expected & (Attendance.correction == lms.PRESENCE_EXCUSED)),
        fn.SUM(PRESENCE == lms.PRESENCE_PRESENT),
    )
    sums = sums.join(Lecture).where(moves.counts)
    counts: dict[str, Counts] = {}
    for student, expected, excused, attended in tuples(sums.group_by(Attendance.student, Lecture.register)):
        if expected:
            present, before = min(attended, expected - excused), counts.get(student, Counts())
            absent = expected - excused - present
            counts[student] = Counts(
                before.present + present, before.absent + absent, before.excused + excused
            )
    return counts
