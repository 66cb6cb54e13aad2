"""A student who changes sections in mid-week has to attend no more meetings in that week than one section.

The meetings of both sections list them, so that staff can tick them wherever they come. Which of these count
is derived on each read, because a list can be entered later, or be left out.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection
from functools import cache

from peewee import Expression

from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.people.enrolments import Enrolments
from lms_cluster.classroom.polls.lectures import PRESENCE
from lms_cluster.classroom.times import DAY_MS
from protos import lms_pb2 as lms
from storage.state.models.polls import Attendance, Lecture
from storage.state.models.sections import FormerEnrolment
from storage.state.sets import among, grouped, tuples, values

_WEEK_MS = 7 * DAY_MS
_A_SUNDAY_MS = 3 * DAY_MS
"""Apply knows no time zone. Sunday at 0:00 UTC lies between two teaching weeks nearly everywhere."""
_BEST_FIRST: list[int] = [lms.PRESENCE_PRESENT, lms.PRESENCE_EXCUSED, lms.PRESENCE_ABSENT]


def _week_of(time_ms: int) -> int:
    """Returns the time at which the week begins."""
    return time_ms - (time_ms - _A_SUNDAY_MS) % _WEEK_MS


def surplus_seats(counting: Collection[int], past_term: int = 0) -> set[tuple[int, str]]:
    """Returns the meetings, each with a username, that do not count for that student: their worst ones.
    `counting` has the numbers of all meetings that count, in one register or in several."""
    changed = FormerEnrolment.select(FormerEnrolment.student).distinct()
    students = values(changed.where(FormerEnrolment.past_term == past_term, FormerEnrolment.sections != ""))
    if not students:
        return set()
    enrolments = Enrolments(values(class_list(past_term)), past_term)
    sections_at = cache(enrolments.sections_at)
    moves = {(student, _week_of(time_ms)) for student, time_ms in enrolments.moves()}
    meetings = Lecture.select(Lecture.number, Lecture.register, Lecture.section, Lecture.started_ms)
    meetings = meetings.where(among(Lecture.number, counting), Lecture.section != "")
    places = {number: (register, _week_of(ms), section) for number, register, section, ms in tuples(meetings)}
    held = Counter(places.values())
    weeks = {week for _, week in moves}
    seats = Attendance.select(Attendance.student, Attendance.lecture, PRESENCE).join(Lecture)
    seats = seats.where(
        among(Attendance.lecture, [number for number, (_, week, _) in places.items() if week in weeks]),
        among(Attendance.student, students),
        ~Attendance.is_guest,
    )
    by_week = grouped(
        ((student, *places[number][:2]), (_BEST_FIRST.index(presence), number))
        for student, number, presence in tuples(seats)
    )
    surplus: set[tuple[int, str]] = set()
    for (student, register, week), own in by_week.items():
        if (student, week) in moves:
            had = enrolments.sections_between(student, week, week + _WEEK_MS - 1)
            needed = max(sum(held[register, week, section] for section in sections) for sections in had)
            left, entered = had[0] - had[-1], had[-1] - had[0]
            is_renamed = (
                left and entered and not (left & sections_at(week + _WEEK_MS) or entered & sections_at(week))
            )
            if len(set(had)) > 1 and not is_renamed:
                surplus.update((number, student) for _, number in sorted(own)[needed:])
    return surplus


def counting_seats(counting: Collection[int], past_term: int = 0) -> Expression:
    """A condition on Attendance: the row is of one of these meetings, and counts for its student."""
    condition = among(Attendance.lecture, counting)
    if surplus := surplus_seats(counting, past_term):
        key = Attendance.lecture.concat(" ").concat(Attendance.student)
        condition &= ~among(key, [f"{number} {student}" for number, student in sorted(surplus)])
    return condition
