"""The table of students, and the buttons for those who are ticked in it."""

import asyncio
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Annotated

from bot import arguments
from bot.arguments.letter_scales import exact_percent
from bot.arguments.pass_or_fail import score_or_result
from bot.chat import Chat
from bot.client import Selection, StudentList, StudentRow
from bot.commands.places import router
from bot.commands.places.people import class_buttons
from bot.commands.places.student_filters import ReadCondition, StudentFilter, applied_filter
from bot.commands.places.tabs import class_tabs
from bot.commands.places.views import SectionChoice, ViewOption, section_choices
from bot.commands.students.students import headline
from bot.core import phrases
from bot.core.declarations.roles import STAFF
from bot.core.i18n import _, ngettext
from bot.core.memory.listed_people import note_list
from bot.core.messages import Button
from bot.core.turn.conversation import ChatConversation, past_term_reminder
from bot.replies import button, minimum_lines, student_rows
from bot.replies.grade_lines import letter_text
from bot.replies.student_exports import list_buttons


@dataclass(frozen=True, slots=True)
class StudentColumn:
    title: str
    sort_by: str
    """Empty if the table cannot be sorted by it."""
    is_number: bool = True


@dataclass(frozen=True, slots=True)
class ListedStudent:
    username: str
    name: str
    reasons: str
    cells: Sequence[str]


@dataclass(frozen=True, slots=True)
class StudentTable:
    headline: str
    notes: Sequence[str]
    columns: Sequence[StudentColumn]
    """Those after the name."""
    rows: Sequence[ListedStudent]
    conditions: Sequence[ReadCondition]
    sections: Sequence[SectionChoice]
    actions: Sequence[Button]
    """For all rows."""
    buttons: Sequence[Button]
    """For the class."""
    past_term: str
    tabs: Sequence[ViewOption]
    class_size: int


@router.query("students", STAFF)
async def students(chat: ChatConversation, request: StudentFilter) -> StudentTable:
    applied = await applied_filter(chat, request)
    limited = chat.in_sections(applied.sections)
    found, sections, buttons = await asyncio.gather(
        limited.lms.get_only(StudentList, selection=applied.selection),
        section_choices(chat, applied.sections),
        class_buttons(limited),
    )
    note_list(found.rows)
    columns, reminder = _columns(found), past_term_reminder(chat.state)
    namesakes = Counter(student.name for student in found.rows)
    rows = [
        ListedStudent(
            student.username,
            _name(student, has_namesake=namesakes[student.name] > 1),
            _reasons(student, found, applied.selection),
            [cell_of(student) for cell_of in columns.values()],
        )
        for student in found.rows
    ]
    is_everybody = rows and len(rows) == found.class_size
    about_totals = (
        [] if found.average_total is None else [_("Totals count only graded work, released or not")]
    )
    return StudentTable(
        ngettext("{count} student", "{count} students", len(rows)) if is_everybody else headline(found),
        [*student_rows.averages(found), *about_totals, *student_rows.behind_notes(found)],
        list(columns),
        rows,
        applied.conditions,
        sections,
        list_buttons(chat, [row.username for row in rows], applied.selection),
        [button(_("Current term"), "term", "current")] if reminder else buttons,
        reminder,
        class_tabs(chat, "students"),
        found.class_size,
    )


def _reasons(student: StudentRow, found: StudentList, selection: Selection) -> str:
    shortfall = minimum_lines.shortfall(student, found) if selection.minimum_states else ""
    return "; ".join(filter(None, [*student_rows.reasons(student, found), shortfall]))


def _name(student: StudentRow, *, has_namesake: bool) -> str:
    return phrases.name_and_username(student.name, student.username) if has_namesake else student.name


def _columns(found: StudentList) -> dict[StudentColumn, Callable[[StudentRow], str]]:
    """Returns the columns in which somebody has a value, each with the function that writes its cells."""

    def score(student: StudentRow) -> str:
        if not found.assignment or not student.work or student.work.score is None:
            return ""
        return score_or_result(student.work.score, found.assignment.maximum, found.assignment.pass_percent)

    columns: dict[StudentColumn, Callable[[StudentRow], str]] = {
        StudentColumn(_("Section"), "section", is_number=False): lambda student: ", ".join(student.sections),
        StudentColumn(_("State"), "", is_number=False): _state,
        StudentColumn(_("Score"), "score"): score,
        StudentColumn(_("Total"), "total"): _total,
        StudentColumn(_("Minimums"), "", is_number=False): minimum_lines.state_text,
        StudentColumn(_("Missing work"), "missing"): lambda student: str(student.missing or ""),
        StudentColumn(_("Attendance"), "attendance"): _attendance,
        StudentColumn(_("Last active or present"), "inactive_days"): student_rows.last_active,
    }
    return {column: cell_of for column, cell_of in columns.items() if any(map(cell_of, found.rows))}


def _state(student: StudentRow) -> str:
    if not student.work:
        return ""
    state = student_rows.work_state(student.work)
    return f"{state}, {_('with an extension')}" if student.extension else state


def _total(student: StudentRow) -> str:
    percent = "" if student.total is None else exact_percent(student.total)
    return f"{percent} ({letter_text(student)})" if percent and student.letter else percent or student.letter


def _attendance(student: StudentRow) -> str:
    meetings = student.present + student.absences
    return f"{student.present} / {meetings}" if meetings else ""


@dataclass(frozen=True, slots=True)
class TickedStudents:
    students: tuple[Annotated[str, arguments.username], ...]
    filter: StudentFilter


@dataclass(frozen=True, slots=True)
class StudentActions:
    buttons: Sequence[Button]


@router.query("student_actions", STAFF)
async def student_actions(chat: Chat, request: TickedStudents) -> StudentActions:
    applied = await applied_filter(chat, request.filter)
    return StudentActions(list_buttons(chat, list(dict.fromkeys(request.students)), applied.selection))
