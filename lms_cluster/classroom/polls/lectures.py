"""Which polls make a lecture, and who was present at it."""

from __future__ import annotations

import hashlib
from typing import NamedTuple

from peewee import Case, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.section_members import members
from lms_cluster.classroom.times import HOUR_MS
from protos import lms_pb2 as lms
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.attempts import Attempt, Entry
from storage.state.models.people import User
from storage.state.models.polls import Attendance, Lecture, Poll
from storage.state.sets import insert_rows, values

LECTURE = ids.IdKind("D", "lecture")
LECTURE_MS = 10 * HOUR_MS
"""Covers a day of teaching, but not the night between two."""

_attempt = Attempt.select(Attempt.number).where(
    Attempt.student == Attendance.student, Attempt.lecture == Attendance.lecture
)
_TOOK_PART = Attendance.knows_code | (~Lecture.has_code & fn.EXISTS(_attempt))
PRESENCE = Case(
    None,
    [(Attendance.correction > 0, Attendance.correction), (_TOOK_PART, lms.PRESENCE_PRESENT)],
    lms.PRESENCE_ABSENT,
)
"""For a query that joins Attendance and Lecture."""
_polls = Poll.select(fn.COUNT(Poll.number)).where(Poll.lecture == Attendance.lecture)
_votes = Entry.select(Entry.poll).where(Entry.poll == Poll.number)
POLLS = fn.COALESCE(_polls.where(fn.EXISTS(_votes)), 0)
"""For a query of Attendance, like ANSWERED. A poll without votes was opened by mistake."""
ANSWERED = fn.COALESCE(_attempt.select(fn.COUNT(Entry.number)).join(Entry), 0)
_seat = CompiledSelect(
    Attendance.select(PRESENCE, Attendance.knows_code, Attendance.wrong_codes, Attendance.correction)
    .join(Lecture)
    .where(Attendance.lecture == PARAMETER, Attendance.student == PARAMETER)
)


def students_of(section: str) -> list[str]:
    """Returns the whole class if the section is empty."""
    query = class_list().order_by(User.username)
    return values(query.where(User.username.in_(members([section]))) if section else query)


def running_lecture(section: str, context: ApplyContext) -> Lecture:
    """Begins one if there is none."""
    earlier = Lecture.select().where(Lecture.past_term == 0, Lecture.section == section)
    last: Lecture | None = earlier.order_by(Lecture.number.desc()).first()
    if last and context.now_ms < last.started_ms + LECTURE_MS:
        return last
    # Apply has no random numbers, but no student knows the author's session.
    digest = hashlib.sha256(context.token_sha256 + str(context.index).encode()).digest()
    lecture = Lecture.create(
        section=section,
        started_ms=context.now_ms,
        code=str(1000 + int.from_bytes(digest) % 9000),
        has_code=bool(last and last.has_code),
    )
    expect(lecture, students_of(section))
    return lecture


def expect(lecture: Lecture, students: list[str]) -> None:
    insert_rows((Attendance.lecture, Attendance.student), [(lecture.number, each) for each in students])


class Seat(NamedTuple):
    """A student's row of Attendance."""

    presence: int = lms.PRESENCE_ABSENT
    knows_code: bool = False
    wrong_codes: int = 0
    correction: int = 0


def seat_of(lecture: Lecture, student: str) -> Seat | None:
    return next(map(Seat._make, _seat.tuples(lecture.number, student).fetchall()), None)


def counting_lectures(past_term: int = 0) -> list[int]:
    """One without anybody present does not count, so trying a poll out harms nobody."""
    present = Attendance.select(Attendance.student).where(
        Attendance.lecture == Lecture.number, PRESENCE == lms.PRESENCE_PRESENT
    )
    query = Lecture.select(Lecture.number).order_by(Lecture.number)
    return values(query.where(Lecture.past_term == past_term, ~Lecture.is_left_out, fn.EXISTS(present)))
