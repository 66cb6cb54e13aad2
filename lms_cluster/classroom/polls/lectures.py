"""How a meeting begins, and who was present at it. The contract calls every meeting a lecture."""

import hashlib
from typing import NamedTuple

from peewee import Case, ModelSelect, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.people.enrolments import Enrolments
from lms_cluster.classroom.permissions import Principal
from lms_cluster.classroom.rules_versions import EXPECTATIONS_VERSION, REGISTERS_VERSION
from lms_cluster.classroom.section_members import members, sections_of
from lms_cluster.classroom.times import DAY_MS, HOUR_MS
from protos import lms_pb2 as lms
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.attempts import Attempt, Entry
from storage.state.models.people import User
from storage.state.models.polls import AdvanceExcuse, Attendance, Lecture, Poll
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


def may_begin(author: Principal, section: str) -> bool:
    """Assistants can begin a meeting of those to whom they can send an announcement."""
    return author.may(lms.PERMISSION_ANNOUNCEMENTS) or section in sections_of(author.username)


def lectures_of(register: int, section: str, context: ApplyContext) -> ModelSelect[Lecture]:
    """Selects this term's meetings of the same students in a register, the latest first."""
    query = Lecture.select().where(
        Lecture.past_term == 0, Lecture.register == register, Lecture.section == section
    )
    if context.version < REGISTERS_VERSION:
        return query.order_by(Lecture.number.desc())
    return query.order_by(Lecture.started_ms.desc(), Lecture.number.desc())


def running_lecture(register: int, section: str, context: ApplyContext) -> Lecture:
    """Begins one if there is none."""
    last: Lecture | None = lectures_of(register, section, context).first()
    if last and context.now_ms < (last.day_ends_ms or last.started_ms + LECTURE_MS):
        return last
    return begin_lecture(register, section, context.now_ms, context)


def begin_lecture(
    register: int, section: str, started_ms: int, context: ApplyContext, day_ends_ms: int = 0
) -> Lecture:
    last: Lecture | None = lectures_of(register, section, context).first()
    # Apply has no random numbers, but no student knows the author's session.
    digest = hashlib.sha256(context.token_sha256 + str(context.index).encode()).digest()
    lecture = Lecture.create(
        section=section,
        register=register,
        started_ms=started_ms,
        day_ends_ms=day_ends_ms,
        code=str(1000 + int.from_bytes(digest) % 9000),
        has_code=bool(last and last.has_code),
        entered_ms=context.now_ms
        if started_ms < context.now_ms and context.version >= EXPECTATIONS_VERSION
        else 0,
    )
    expect(lecture, _expected_at(lecture) if lecture.entered_ms else students_of(section))
    excuse_as_planned(lecture)
    return lecture


def _expected_at(lecture: Lecture) -> list[str]:
    """The students of today's class who were in it, and in the meeting's section, when it took place."""
    enrolments = Enrolments(values(class_list()))
    expected = enrolments.class_at(lecture.started_ms)
    if lecture.section:
        expected &= enrolments.members_at(lecture.section, lecture.started_ms)
    return sorted(expected)


def expect(lecture: Lecture, students: list[str]) -> None:
    insert_rows((Attendance.lecture, Attendance.student), [(lecture.number, each) for each in students])


def excuse_as_planned(lecture: Lecture) -> None:
    """Excuses the students who were excused for the meeting's day in advance, unless they have a status."""
    planned = AdvanceExcuse.select(AdvanceExcuse.student).where(
        AdvanceExcuse.past_term == lecture.past_term,
        AdvanceExcuse.register == lecture.register,
        AdvanceExcuse.day_ms.between(lecture.started_ms - DAY_MS + 1, lecture.started_ms),
    )
    Attendance.update(correction=lms.PRESENCE_EXCUSED).where(
        Attendance.lecture == lecture.number, Attendance.correction == 0, Attendance.student.in_(planned)
    ).execute()


class Seat(NamedTuple):
    """A student's row of Attendance."""

    presence: int = lms.PRESENCE_ABSENT
    knows_code: bool = False
    wrong_codes: int = 0
    correction: int = 0


def seat_of(lecture: Lecture, student: str) -> Seat | None:
    return next(map(Seat._make, _seat.tuples(lecture.number, student).fetchall()), None)


def counting_lectures(past_term: int = 0, register: int | None = None) -> list[int]:
    """One without anybody present does not count, so trying a poll out harms nobody."""
    present = Attendance.select(Attendance.student).where(
        Attendance.lecture == Lecture.number, PRESENCE == lms.PRESENCE_PRESENT
    )
    query = Lecture.select(Lecture.number).order_by(Lecture.number)
    if register is not None:
        query = query.where(Lecture.register == register)
    return values(query.where(Lecture.past_term == past_term, ~Lecture.is_left_out, fn.EXISTS(present)))
