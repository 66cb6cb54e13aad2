"""/exportstudents: a list of students as a workbook."""

from dataclasses import replace

from bot.arguments.pass_or_fail import result_word
from bot.arguments.sections import SECTION, by_section, keep_section_in_buttons
from bot.arguments.selection import CONDITIONS, Conditions, selection_of
from bot.chat import Chat
from bot.client import CourseRules, Selection, StudentList, StudentRow
from bot.commands.gradebook.export_sentences import with_shown_list
from bot.commands.students import router
from bot.commands.students.list_sentences import complete_conditions
from bot.content.tables import workbooks
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.call_options import long_work
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.roles import STAFF
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import OutgoingFile, Reply
from bot.replies import button, card, minimum_lines, student_rows
from bot.replies.student_exports import exported_selection

FILE_NAME = "students.xlsx"


class ExportArgs(Conditions):
    section: str | None
    rows: str | None


@router.command(
    "exportstudents",
    N_("export a list of students as a spreadsheet"),
    "/exportstudents totalbelow=60",
    STAFF,
    *(replace(option, label=None) for option in CONDITIONS),
    SECTION,
    ButtonOption("rows"),
    aside=True,
    title=N_("Export students"),
    sentence_row=complete_conditions,
    sentence_tags=with_shown_list,
)
@by_section("exportstudents", unless=("rows",))
async def export_students(chat: Chat, values: ExportArgs) -> Reply:
    notes = []
    with long_work(chat) as patient:  # a node calculates the whole list in one call
        if values["rows"]:
            found = await _listed(patient, exported_selection(chat, values["rows"]))
        else:
            chosen = await selection_of(chat, values)
            found = await patient.lms.get_only(StudentList, selection=chosen.selection)
            if chosen.words:
                notes.append(_("Conditions: {conditions}", conditions=" · ".join(chosen.words.values())))
    if not found.rows:
        raise BadValue(_("No student meets these conditions."))
    has_numbers = (await chat.lms.get_only(CourseRules)).number_grades is not None
    has_reasons = any(student.concerns for student in found.rows)
    rows = [
        _cells(student, found, with_reasons=has_reasons, has_numbers=has_numbers) for student in found.rows
    ]
    if any(student.undecided for student in found.rows):
        for row, student in zip(rows, found.rows, strict=True):
            awaited = (each.title for each in found.assignments if each.assignment_id in student.undecided)
            row[_("Waits for")] = ", ".join(awaited)
    content = workbooks.write_workbook(_("Students"), [list(rows[0]), *(list(row.values()) for row in rows)])
    return card(
        ngettext("{name}: {count} row", "{name}: {count} rows", len(rows), name=FILE_NAME),
        *notes,
        _("Scores include the late penalty. Draft grades are included."),
        buttons=[button(_("Students"), "students").outside_page],
        files=[OutgoingFile(FILE_NAME, workbooks.MEDIA_TYPE, content)],
    )


keep_section_in_buttons("exportstudents", unless=("rows=",))


async def _listed(chat: Chat, listed: Selection) -> StudentList:
    """Returns today's figures of the listed students in their order, also if one is no longer behind."""
    everybody = replace(listed, usernames=())
    found = await chat.lms.get_only(StudentList, selection=replace(everybody, behind=None))
    behind = (await chat.lms.get_only(StudentList, selection=everybody)).rows if listed.behind else ()
    rows = {student.username: student for student in (*found.rows, *behind)}
    return replace(found, rows=tuple(rows[username] for username in listed.usernames if username in rows))


def _cells(
    student: StudentRow, found: StudentList, *, with_reasons: bool, has_numbers: bool
) -> dict[str, str | float | None]:
    """Returns the student's row by the titles of the columns."""
    cells: dict[str, str | float | None] = {
        _("Name"): student.name,
        _("User name"): student.username,
        _("Section"): ", ".join(student.sections),
    }
    if found.assignment and student.work:
        title, maximum = found.assignment.title, phrases.format_points(found.assignment.maximum)
        cells[f"{title}: {_('State')}"] = student_rows.work_state(student.work)
        cells[f"{title} ({maximum})"] = _number(student.work.score)
    cells |= {
        f"{_('Total')} (%)": None if student.lacks_work else _number(student.total),
        _("Final grade") if has_numbers else _("Letter"): student.letter,
        _("Missing work"): student.missing,
        _("Extension"): _("yes") if student.extension else _("no"),
        f"{_('Attendance')} (%)": _number(student.attendance),
        _("Absences"): student.absences,
        _("Days without activity"): student.inactive_days if student.was_active else None,
    }
    if with_reasons:
        cells[_("Falling behind")] = "; ".join(student_rows.reasons(student, found))
    if student.minimums:
        cells[_("Minimums")] = minimum_lines.state_text(student)
        cells[_("Still needed")] = minimum_lines.shortfall(student, found)
    if (column := found.assignment) and column.pass_percent:
        score = student.work.score if student.work else None
        cells[_("Pass or fail")] = (
            "" if score is None else result_word(score, column.maximum, column.pass_percent)
        )
    return cells


def _number(hundredths: int | None) -> float | None:
    return None if hundredths is None else hundredths / 100
