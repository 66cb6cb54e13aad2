"""The gradebook's grid. protos/lms/class_lists.proto describes the values and the states of its cells."""

import asyncio
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Annotated, Literal

from bot.arguments import item_id
from bot.arguments.all_assignments import release_all_button
from bot.arguments.sections import chosen_sections, with_section_in_buttons
from bot.chat import Chat
from bot.client import (
    Assignment,
    CellVersion,
    GradeGrid,
    GridCell,
    GridColumn,
    GridFilter,
    GridRow,
    GridStudent,
    NewScores,
    ScoreEdit,
)
from bot.commands.assignments.staff_tasks import release_assignment_button, to_release
from bot.commands.gradebook.gradebook import export_buttons
from bot.commands.gradebook.open_work import open_work
from bot.commands.places import router
from bot.commands.places.student_filters import ReadCondition, StudentFilter, applied_filter
from bot.commands.places.views import SectionChoice, section_choices
from bot.core.declarations.actions import SignedInt
from bot.core.declarations.roles import INSTRUCTORS, MAY_RELEASE, STAFF
from bot.core.i18n import _, ngettext
from bot.core.memory.listed_people import note_list
from bot.core.messages import Button
from bot.core.turn.conversation import ChatConversation, past_term_reminder
from bot.replies import button
from bot.replies.grade_lines import out_of, total_and_letter, why_no_total

AssignmentId = Annotated[str, item_id("A")]


@dataclass(frozen=True, slots=True)
class GridRequest(StudentFilter):
    row_count: int = 0


@dataclass(frozen=True, slots=True)
class StudentScores:
    student: str
    total: str
    total_notes: Sequence[str]
    states: int
    cells: Sequence[GridCell]


@dataclass(frozen=True, slots=True)
class GridRows:
    columns: Sequence[GridColumn]
    rows: Sequence[StudentScores]


@dataclass(frozen=True, slots=True)
class GridView(GridRows):
    students: Sequence[GridStudent]
    sections: Sequence[SectionChoice]
    past_term: str
    """The reminder that lists show a past term."""
    may_set_total: bool
    may_release: bool
    may_hide: bool
    conditions: Sequence[ReadCondition]
    assignment: str
    """The only column, if the filter names one."""


@router.query("gradebook", STAFF)
async def gradebook(chat: ChatConversation, request: GridRequest) -> GridView:
    applied = await applied_filter(chat, request)
    assignment_id = applied.selection.assignment_id
    reading = chat.lms.in_sections(applied.sections).get_only(
        GradeGrid,
        assignment_id=assignment_id,
        selection=applied.selection,
        grid=GridFilter(row_count=request.row_count),
    )
    grid, sections = await asyncio.gather(reading, section_choices(chat, applied.sections))
    note_list(grid.students)
    return GridView(
        grid.columns,
        [*map(_scores, grid.rows)],
        grid.students,
        sections,
        past_term_reminder(chat.state),
        bool(chat.roles & INSTRUCTORS),
        bool(chat.roles & MAY_RELEASE),
        bool(chat.roles & MAY_RELEASE) and grid.has_released_grades,
        applied.conditions,
        assignment_id,
    )


@dataclass(frozen=True, slots=True)
class WhichRows:
    students: tuple[str, ...]
    assignment: str = ""


@router.query("gradebook_rows", STAFF)
async def gradebook_rows(chat: Chat, request: WhichRows) -> GridRows:
    grid = await chat.lms.get_only(GradeGrid, assignment_id=request.assignment, people=request.students)
    return GridRows(grid.columns, [*map(_scores, grid.rows)])


def _scores(row: GridRow) -> StudentScores:
    total, notes = out_of(row.score, row.maximum) if row.score or row.maximum else "–", []
    if row.total:
        total = total_and_letter(row.total)
        if row.total.final_grade:
            notes.append(_("set by hand"))
        elif count := len(row.total.undecided):
            notes.append(ngettext("waits for {count} grade", "waits for {count} grades", count))
        elif why := why_no_total(row.total):
            notes.append(why)
        elif any(each.unmet for each in row.total.applied):
            notes.append(_("a minimum is not met"))
    return StudentScores(row.student, total, notes, row.states, row.cells)


@dataclass(frozen=True, slots=True)
class WhichCell:
    assignment: AssignmentId
    student: str


@dataclass(frozen=True, slots=True)
class CellHistory:
    versions: Sequence[CellVersion]


@router.query("cell_history", STAFF)
async def cell_history(chat: Chat, request: WhichCell) -> CellHistory:
    cell = await chat.lms.get_only(GradeGrid, assignment_id=request.assignment, student=request.student)
    return CellHistory(cell.history)


@dataclass(frozen=True, slots=True)
class WhichMenu:
    menu: Literal["release", "hide", "export"]
    section: str = ""


@dataclass(frozen=True, slots=True)
class GridMenu:
    notes: Sequence[str]
    buttons: Sequence[Button]


@router.query("gradebook_menu", STAFF)
async def gradebook_menu(chat: Chat, request: WhichMenu) -> GridMenu:
    """It counts the work of the whole class, so the page reads it only on request."""
    chosen = await chosen_sections(chat, request.section or None)
    chat = chat.in_sections(chosen)
    if request.menu == "release":
        waiting = await to_release(chat, await chat.lms.get_all(Assignment))
        notes = [] if waiting else [_("There are no draft grades.")]
        if any(each.drafts for each in waiting):
            notes.append(_("* marks draft grades, which students do not see yet."))
        buttons = [button(each.label, "release", each.id) for each in waiting]
        menu = GridMenu(notes, [*(each.primary for each in release_all_button(len(waiting))), *buttons])
    elif request.menu == "hide":
        released = [each for each in await chat.lms.get_all(Assignment) if each.released_grades]
        note = (
            _("Hidden grades are drafts again.") if released else _("There are no released grades to hide.")
        )
        menu = GridMenu([note], [button(each.label, "hidegrades", each.id) for each in released])
    else:
        notes, buttons = await open_work(chat)
        if with_drafts := [
            each for each in await to_release(chat, await chat.lms.get_all(Assignment)) if each.drafts
        ]:
            notes.append(_("Students do not see the draft grades yet, so their totals can differ."))
            release = release_all_button(len(with_drafts)) or [release_assignment_button(with_drafts[0])]
            buttons += [each for each in release if each not in buttons and chat.roles & MAY_RELEASE]
        if await chat.lms.grade_weights():
            final = _("Final grades need no release: students see the total of their released grades.")
            notes.append(final)
        menu = GridMenu(notes, [*export_buttons(chat), *buttons])
    return with_section_in_buttons(menu, chosen) if request.section else menu


@dataclass(frozen=True, slots=True)
class CellEdit:
    """The names are short, so that a column of 1,000 students fits into a request."""

    student: str
    value: SignedInt
    seen: SignedInt
    attempt: int
    undo: int | None = None
    """ScoreEdit.restores_attempt."""
    undo_version: int = 0


@dataclass(frozen=True, slots=True)
class ColumnEdit:
    assignment: AssignmentId
    maximum: int
    cells: tuple[CellEdit, ...]


@dataclass(frozen=True, slots=True)
class GridEdit:
    columns: tuple[ColumnEdit, ...]
    bonus: bool = False


@router.action("enter_scores", STAFF)
async def enter_scores(chat: Chat, request: GridEdit) -> GridEdit:
    """Returns the edit that undoes this one."""
    edits = [
        ScoreEdit(
            assignment_id=column.assignment,
            student=each.student,
            value=each.value,
            seen_value=each.seen,
            seen_attempt=each.attempt,
            seen_maximum=column.maximum,
            restores_attempt=each.undo,
            restores_version=each.undo_version,
        )
        for column in request.columns
        for each in column.cells
    ]
    undo: dict[tuple[str, int], list[CellEdit]] = {}
    for each in (await chat.lms.post(chat.request_id, NewScores(edits=edits, bonus=request.bonus))).item:
        cell = CellEdit(
            each.student,
            each.value,
            each.seen_value,
            each.seen_attempt,
            each.restores_attempt,
            each.restores_version,
        )
        undo.setdefault((each.assignment_id, each.seen_maximum), []).append(cell)
    return GridEdit(tuple(ColumnEdit(*column, tuple(cells)) for column, cells in undo.items()), bonus=True)
