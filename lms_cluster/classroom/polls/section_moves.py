"""In the week in which a student changes sections, as many meetings count for them as one section had.

They can come to the meetings of both sections, whichever list has them. Which ones count is derived on each
read, because a list can be entered later, or be left out.
"""

from collections import Counter, defaultdict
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
from storage.state.sets import among, tuples, values

_WEEK_MS = 7 * DAY_MS
_A_SUNDAY_MS = 3 * DAY_MS
"""Apply knows no time zone. Sunday at 0:00 UTC lies between two teaching weeks nearly everywhere."""
_BEST_FIRST: list[int] = [lms.PRESENCE_PRESENT, lms.PRESENCE_EXCUSED, lms.PRESENCE_ABSENT]


def _week_of(time_ms: int) -> int:
    """Returns the time at which the week begins."""
    return time_ms - (time_ms - _A_SUNDAY_MS) % _WEEK_MS


Seats = set[tuple[int, str]]
"""Each has the number of a meeting and a username."""


def _is_among(seats: Seats) -> Expression:
    key = Attendance.lecture.concat(" ").concat(Attendance.student)
    return among(key, [f"{number} {student}" for number, student in sorted(seats)])


class SectionMoves:
    def __init__(self, counting: Collection[int], past_term: int = 0) -> None:
        """`counting` has the numbers of all meetings that count, in one register or in several."""
        self._counting, self._past_term = counting, past_term
        self.surplus: Seats = set()
        """The meetings that do not count for a student who has moved: their worst ones of that week."""
        self.own_visits: Seats = set()
        """Where they were ticked as a guest of their old or new section. That makes up for no other week."""
        changed = FormerEnrolment.select(FormerEnrolment.student).distinct()
        changed = changed.where(FormerEnrolment.past_term == past_term, FormerEnrolment.sections != "")
        if students := values(changed):
            self._find(students)

    @property
    def counts(self) -> Expression:
        """A condition on Attendance: the meeting counts, also for this student."""
        condition = among(Attendance.lecture, self._counting)
        return condition & ~_is_among(self.surplus) if self.surplus else condition

    @property
    def is_guest(self) -> Expression:
        """A condition on Attendance: the student has visited another section."""
        condition: Expression = Attendance.is_guest == 1
        return condition & ~_is_among(self.own_visits) if self.own_visits else condition

    def _find(self, students: Collection[str]) -> None:
        moves = self._sections_by_week()
        meetings = Lecture.select(Lecture.number, Lecture.register, Lecture.section, Lecture.started_ms)
        rows = tuples(meetings.where(among(Lecture.number, self._counting), Lecture.section != ""))
        places = {number: (register, _week_of(ms), section) for number, register, section, ms in rows}
        held, weeks = Counter(places.values()), {week for _, week in moves}
        seats = Attendance.select(Attendance.student, Attendance.lecture, PRESENCE, Attendance.is_guest)
        seats = seats.join(Lecture).where(
            among(Attendance.lecture, [number for number, (_, week, _) in places.items() if week in weeks]),
            among(Attendance.student, students),
        )
        by_week = defaultdict(list)
        for student, number, presence, is_guest in tuples(seats):
            register, week, section = places[number]
            if any(section in sections for sections in moves.get((student, week), ())):
                by_week[student, register, week].append((_BEST_FIRST.index(presence), number))
                if is_guest:
                    self.own_visits.add((number, student))
        for (student, register, week), own in by_week.items():
            needed = max(sum(held[register, week, name] for name in names) for names in moves[student, week])
            self.surplus.update((number, student) for _, number in sorted(own)[needed:])

    def _sections_by_week(self) -> dict[tuple[str, int], list[frozenset[str]]]:
        """For each student and week with a move: the sets of sections that they had."""
        enrolments = Enrolments(values(class_list(self._past_term)), self._past_term)
        sections_at, moves = cache(enrolments.sections_at), {}
        for student, time_ms in enrolments.moves():
            week = _week_of(time_ms)
            had = enrolments.sections_between(student, week, week + _WEEK_MS - 1)
            left, entered = had[0] - had[-1], had[-1] - had[0]
            is_shared = left & sections_at(week + _WEEK_MS) or entered & sections_at(week)
            is_renamed = left and entered and not is_shared
            if len(set(had)) > 1 and not is_renamed:
                moves[student, week] = had
        return moves
