"""The scores of the whole class, and the table that shows them."""

import asyncio
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace

from bot.arguments import EXCUSED
from bot.arguments.pass_or_fail import result_word
from bot.chat import Chat
from bot.client import (
    Assignment,
    CourseRules,
    CourseTotal,
    Grade,
    Progress,
    Selection,
    StudentList,
    StudentRow,
    User,
)
from bot.core import phrases
from bot.core.call_options import long_work
from bot.core.i18n import ngettext
from bot.replies import minimum_lines
from bot.replies.grade_lines import total_and_letter
from bot.replies.people_lists import users_in_order

Place = tuple[str, str]
"""A student's username and an assignment's id."""
_NONE = "–"
"""Shown if there is no grade."""
_READS_AT_ONCE = 4


@dataclass(frozen=True, slots=True)
class Gradebook:
    students: Sequence[User]
    """Sorted by family name, without disabled ones."""
    assignments: Sequence[Assignment]
    grades: Mapping[Place, Grade]
    """The grade of the attempt that counts, drafts included."""
    attempts: Mapping[str, Grade] = field(default_factory=dict)
    """All grades, by submission id."""
    disabled: Mapping[str, User] = field(default_factory=dict)
    """Disabled students by user name. They can still be in exported files."""
    totals: Mapping[str, CourseTotal] = field(default_factory=dict)
    """The course totals with drafts, by username. Empty if the course total is not defined."""
    minimums: Mapping[str, tuple[str, str]] = field(default_factory=dict)
    """The worst state and what is still needed, by username. Only after `with_minimums`."""
    has_scale: bool = False
    """The course has letters or number grades. Only read if work is undecided."""
    has_undecided_work: bool = False

    @property
    def has_letters(self) -> bool:
        return self.has_scale or any(total.letter for total in self.totals.values())

    def grade_for(self, student: str, assignment_id: str, submission: str = "") -> Grade | None:
        """The student's grade for `submission`, or by default the one that counts."""
        if not submission:
            return self.grades.get((student, assignment_id))
        named = self.attempts.get(submission)
        theirs = named is not None and (named.student, named.assignment_id) == (student, assignment_id)
        return named if theirs else None

    def total_hundredths(self, student: str) -> tuple[int, int]:
        """Score and maximum over all graded assignments, in hundredths of a point."""
        grades = (self.grades.get((student, each.id)) for each in self.assignments)
        own = [grade for grade in grades if grade and not grade.excused]
        return sum(grade.score_hundredths for grade in own), sum(grade.maximum for grade in own)


def empty_gradebook(users: Iterable[User], assignments: Sequence[Assignment]) -> Gradebook:
    students = users_in_order(user for user in users if user.role == "student")
    disabled = {user.username: user for user in students if user.disabled}
    return Gradebook([user for user in students if not user.disabled], assignments, {}, disabled=disabled)


def with_grades(book: Gradebook, found: Sequence[Grade]) -> Gradebook:
    """`found` is sorted by submission: a later attempt overwrites an earlier one."""
    grades = {(grade.student, grade.assignment_id): grade for grade in found if not grade.outdone}
    return replace(book, grades=grades, attempts={grade.id: grade for grade in found})


def without_withdrawn(book: Gradebook) -> Gradebook:
    """Removes withdrawn assignments, which count in no total. Imports accept them in older files."""
    return replace(
        book,
        assignments=[each for each in book.assignments if not each.withdrawn],
        grades={place: grade for place, grade in book.grades.items() if not grade.withdrawn},
    )


async def read_gradebook(chat: Chat) -> Gradebook:
    assignments = await chat.lms.get_all(Assignment, without_counts=True)
    book = empty_gradebook(await chat.lms.get_all(User), assignments)
    book = without_withdrawn(with_grades(book, await chat.lms.get_all(Grade)))
    progress = await chat.lms.get_all(Progress)
    totals = {each.student: each.draft_total for each in progress if each.draft_total is not None}
    book = replace(book, totals=totals)
    if not any(total.undecided for total in totals.values()):
        return book
    rules = await chat.lms.get_only(CourseRules)
    has_scale = bool(rules.letters.letters or rules.number_grades)
    return replace(book, has_scale=has_scale, has_undecided_work=True)


async def read_released(chat: Chat, book: Gradebook) -> Gradebook:
    """The same gradebook with the grades and totals that the students see."""
    grades = await chat.lms.get_all(Grade, only_released=True)
    progress = await chat.lms.get_all(Progress) if book.totals else ()
    totals = {each.student: each.total for each in progress if each.total is not None}
    return without_withdrawn(with_grades(replace(book, totals=totals), grades))


async def _all_students(chat: Chat) -> StudentList:
    with long_work(chat.lms) as lms:  # a node calculates the whole list in one call
        return await lms.get_only(StudentList, selection=Selection())


async def with_point_totals(chat: Chat, *books: Gradebook) -> list[Gradebook]:
    """For a course without weights: each total is the share of the points for graded work."""
    rows = (await _all_students(chat)).rows
    return [replace(book, totals={row.username: _point_total(book, row) for row in rows}) for book in books]


def _point_total(book: Gradebook, row: StudentRow) -> CourseTotal:
    score, maximum = book.total_hundredths(row.username)
    percent = (20_000 * score + maximum) // (2 * maximum) if maximum else None
    return CourseTotal(percent_hundredths=percent, undecided=row.undecided, lacks_work=row.lacks_work)


async def with_minimums(chat: Chat, book: Gradebook) -> Gradebook:
    found = await _all_students(chat)
    minimums = {
        each.username: (minimum_lines.state_text(each), minimum_lines.shortfall(each, found))
        for each in found.rows
    }
    return replace(book, minimums=minimums)


async def read_scores(
    chat: Chat, assignments: Sequence[Assignment], students: Sequence[Progress]
) -> Gradebook:
    """Reads the grades of only these students, for one page. The result has no `students`."""
    names = [each.student for each in students]
    groups = (names[first::_READS_AT_ONCE] for first in range(_READS_AT_ONCE))
    grades = await asyncio.gather(*(chat.lms.get_for(Grade, group) for group in groups))
    totals = {each.student: each.draft_total for each in students if each.draft_total is not None}
    book = Gradebook((), assignments, {}, totals=totals)
    return without_withdrawn(with_grades(book, [each for group in grades for each in group]))


def score_text(grade: Grade | None) -> str:
    if grade is None:
        return _NONE
    if grade.pass_percent and not grade.excused:
        return result_word(grade.score_hundredths, grade.maximum, grade.pass_percent)
    return str(EXCUSED) if grade.excused else phrases.format_points(grade.score_hundredths)


def score_with_draft_mark(grade: Grade | None) -> str:
    return score_text(grade) if grade is None or grade.released else (f"{score_text(grade)}*")


def total_text(book: Gradebook, student: str) -> str:
    if book.totals:
        return total_and_letter(book.totals[student]) if student in book.totals else _NONE
    earned, most = book.total_hundredths(student)
    if not earned and not most:
        return _NONE
    return f"{phrases.format_points(earned)} / {phrases.format_points(most)}"


def total_with_draft_mark(book: Gradebook, student: str) -> str:
    grades = (book.grades.get((student, each.id)) for each in book.assignments)
    total = total_text(book, student)
    return f"{total}*" if total != _NONE and any(each and not each.released for each in grades) else total


def drafts_included(count: int) -> list[str]:
    if not count:
        return []
    return [
        ngettext(
            "{count} is a draft grade, marked with *: the student does not see it yet.",
            "{count} are draft grades, marked with *: students do not see them yet.",
            count,
        )
    ]
