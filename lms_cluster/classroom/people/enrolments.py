"""When students joined the class, and in which sections they were at an earlier time.

A course can be older than its accounts: an instructor imports the roster in the third week, and then enters
the first weeks' work and lists. So the time before half of the class had joined makes nobody a late joiner.
"""

from collections.abc import Collection, Mapping
from functools import cached_property
from typing import NamedTuple

from peewee import fn

from lms_cluster.classroom.context import without_index
from lms_cluster.classroom.people.accounts import is_enrolled, is_person
from lms_cluster.classroom.section_members import sections_by_user
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.people import User
from storage.state.models.polls import Lecture
from storage.state.models.sections import FormerEnrolment
from storage.state.models.submissions import Submission
from storage.state.sets import values

_NEVER_MS = 2**62
_created = CompiledSelect(
    User.select(User.username, User.created_ms).where(User.username.in_(LIST_PARAMETER), is_person())
)
_former = CompiledSelect(
    FormerEnrolment.select(
        FormerEnrolment.student,
        FormerEnrolment.until_ms,
        FormerEnrolment.enrolled,
        FormerEnrolment.disabled,
        FormerEnrolment.sections,
    )
    .where(FormerEnrolment.student.in_(LIST_PARAMETER), without_index(FormerEnrolment.past_term) == PARAMETER)
    .order_by(FormerEnrolment.number)
)


class _Enrolment(NamedTuple):
    until_ms: int
    disabled: bool
    sections: frozenset[str]


class Enrolments:
    """The history of some students who are in the class now, or were at the end of the past term."""

    def __init__(self, students: Collection[str], past_term: int = 0) -> None:
        self._past_term = past_term
        self._joined_ms: dict[str, int] = dict(_created.tuples(sorted(students)))
        self._history: dict[str, list[_Enrolment]] = {name: [] for name in self._joined_ms}
        """By username, the oldest first. It lacks the present enrolment."""
        self._noted_joins: dict[str, int] = {}
        """Releases before 0.9.0 noted none. What their students owe must not change with an upgrade."""
        for name, until_ms, enrolled, disabled, sections in _former.tuples(list(self._history), past_term):
            if enrolled:
                names = frozenset(filter(None, sections.split(",")))
                self._history[name].append(_Enrolment(until_ms, bool(disabled), names))
            else:
                self._noted_joins[name] = until_ms
        self._joined_ms |= self._noted_joins
        self._last_joined_ms = max(self._noted_joins.values(), default=0)

    def has_joined_after(self, student: str, at_ms: int) -> bool:
        return self._noted_joins.get(student, 0) > at_ms >= self._half_joined_ms

    def joined_after(self, at_ms: int) -> list[str]:
        if at_ms >= self._last_joined_ms:
            return []
        return [student for student in self._history if self.has_joined_after(student, at_ms)]

    def class_at(self, at_ms: int) -> set[str]:
        """The students who had joined, and were not disabled."""
        at_ms = self._recorded(at_ms)
        return {
            student
            for student, history in self._history.items()
            if self._joined_ms[student] <= at_ms
            and not next((each.disabled for each in history if each.until_ms > at_ms), False)
        }

    def members_at(self, section: str, at_ms: int) -> set[str]:
        """A student who had no section yet is taken to be in their first one. If the section had nobody, it
        has got its name since, and its present members count."""
        at_ms = self._recorded(at_ms)
        members = {each for each in self._history if section in self.sections_between(each, at_ms, at_ms)[0]}
        return members or {each for each, sections in self._sections.items() if section in sections}

    def sections_between(self, student: str, first_ms: int, last_ms: int) -> list[frozenset[str]]:
        """Each set of sections that the student had in this time."""
        found = []
        for each in self._history[student]:
            if each.until_ms > first_ms and each.sections:
                found.append(each.sections)
                if each.until_ms > last_ms:
                    return found
        return [*found, frozenset(self._sections[student])]

    def sections_at(self, at_ms: int) -> set[str]:
        """The sections that had any of these students."""
        return {name for each in self._history for name in self.sections_between(each, at_ms, at_ms)[0]}

    def moves(self) -> list[tuple[str, int]]:
        """The username and the time of each change that may have taken a student out of a section."""
        return [(name, each.until_ms) for name, own in self._history.items() for each in own if each.sections]

    def _recorded(self, at_ms: int) -> int:
        """A meeting from before the class had accounts is for those who were there at the first use."""
        return at_ms if at_ms >= self._half_joined_ms else self._first_use_ms

    @cached_property
    def _sections(self) -> Mapping[str, list[str]]:
        return sections_by_user(self._history, self._past_term)

    @cached_property
    def _half_joined_ms(self) -> int:
        """Disabled students count, so that it does not move when somebody drops the course."""
        enrolled = User.select(User.username).where(is_enrolled(self._past_term))
        everybody = Enrolments(values(enrolled), self._past_term)
        times = sorted(everybody._joined_ms.values())
        return times[(len(times) - 1) // 2] if times else 0

    @cached_property
    def _first_use_ms(self) -> int:
        """The first hand-in or meeting after half of the class had joined."""
        work = Submission.select(fn.MIN(Submission.submitted_ms)).join(Assignment)
        work = work.where(
            Assignment.past_term == self._past_term, Submission.submitted_ms >= self._half_joined_ms
        )
        begun = fn.MAX(Lecture.started_ms, Lecture.entered_ms)
        meetings = Lecture.select(fn.MIN(begun))
        meetings = meetings.where(Lecture.past_term == self._past_term, begun >= self._half_joined_ms)
        return min(
            (each for each in (*values(work), *values(meetings)) if each is not None), default=_NEVER_MS
        )
