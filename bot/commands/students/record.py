"""What staff see of one student, in the chat and on their page: work, attendance and named threads."""

import asyncio
from collections.abc import Sequence
from dataclasses import dataclass, replace

from bot.arguments.letter_scales import exact_percent
from bot.chat import Chat
from bot.client import (
    BehindLimits,
    Extension,
    Grade,
    GradeGrid,
    GridCell,
    GridColumn,
    ListSlice,
    Selection,
    StudentList,
    Thread,
)
from bot.commands.grading.grades import counting_grades
from bot.commands.grading.own_grades import grade_row
from bot.commands.polls import attendance
from bot.commands.questions.thread_lists import thread_row
from bot.core import phrases
from bot.core.blocks import Badge, Fact, Listing, Row, Tone, facts
from bot.core.i18n import _
from bot.replies import button, student_rows
from bot.replies.grade_lines import grade_points
from protos import lms_pb2 as lms


@dataclass(frozen=True, slots=True)
class Record:
    facts: Sequence[Fact]
    work: Listing
    attendance: Listing
    threads: Listing
    thread_count: int


async def record_of(chat: Chat, student: str, thread_part: ListSlice) -> Record:
    alone = Selection(usernames=(student,))
    found, behind, registers, threads = await asyncio.gather(
        chat.lms.get_only(StudentList, selection=alone),
        chat.lms.get_only(StudentList, selection=replace(alone, behind=BehindLimits())),
        attendance.student_rows(chat, student),
        chat.lms.get_part(Thread, thread_part, student=student),
    )
    summary, work = facts(), []
    if found.rows:
        (figures,) = found.rows
        reasons = student_rows.reasons(behind.rows[0], behind) if behind.rows else []
        summary = facts(
            (_("Total with draft grades"), None if figures.total is None else exact_percent(figures.total)),
            (_("Section"), ", ".join(figures.sections)),
            (_("Last active or present"), student_rows.last_active(figures)),
            (_("Falling behind"), "; ".join(reasons)),
        )
        work = await _work_rows(chat, student, figures.missing_ids)
    return Record(
        summary.facts,
        Listing(work, _("Work")),
        Listing(registers, _("Attendance")),
        Listing([thread_row(chat, thread) for thread in threads.items], _("Threads under their name")),
        threads.total,
    )


async def _work_rows(chat: Chat, student: str, missing_ids: tuple[str, ...]) -> list[Row]:
    """Returns a row for each assignment, by due date. Grades of withdrawn assignments come last."""
    grid, all_grades, extensions = await asyncio.gather(
        chat.lms.get_only(GradeGrid, people=[student]),
        chat.lms.get_all(Grade, student=student),
        chat.lms.get_all(Extension, student=student),
    )
    if not grid.rows:
        return []
    grades = counting_grades(all_grades)
    extended = {extension.assignment_id: extension.due for extension in extensions}
    rows = []
    for column, cell in zip(grid.columns, grid.rows[0].cells, strict=True):
        is_missing = bool(cell.states & lms.CELL_STATE_MISSING) or column.assignment_id in missing_ids
        row = _work_row(chat, column, cell, grades.pop(column.assignment_id, None), is_missing=is_missing)
        if due := extended.get(column.assignment_id):
            until = _("extended until {when}", when=chat.calendar.deadline(due))
            row = replace(row, details=[*row.details, until])
        rows.append(row)
    return [*rows, *(_graded_row(chat, grade) for grade in grades.values())]


def _work_row(
    chat: Chat, column: GridColumn, cell: GridCell, grade: Grade | None, *, is_missing: bool
) -> Row:
    label = phrases.item_label(column.assignment_id, column.title)
    late = [_("late")] if cell.states & lms.CELL_STATE_LATE else []
    if cell.states & lms.CELL_STATE_UNGRADED:
        earlier = [_("an earlier attempt graded {points}", points=grade_points(grade))] if grade else []
        to_work = button(label, "submissions", cell.submission_id)
        return Row(label, [*late, *earlier], badge=Badge(_("to grade"), Tone.WARNING), button=to_work)
    if grade:
        row = _graded_row(chat, grade)
        details = [*row.details, *([_("missing")] if is_missing else [])]
        return replace(row, details=details if grade.deducted_hundredths else [*late, *details])
    badge = Badge(_("missing"), Tone.BAD) if is_missing else Badge(_("nothing yet"))
    if cell.states & lms.CELL_STATE_JOINED_LATER:
        badge = Badge(_("due before they joined"))
    return Row(label, badge=badge, button=button(label, "assignments", column.assignment_id))


def _graded_row(chat: Chat, grade: Grade) -> Row:
    row = grade_row(chat, grade)
    return replace(
        row,
        details=[*row.details, *([] if grade.released else [_("draft")])],
        button=button(grade.assignment_label, "submissions", grade.submission_id),
    )
