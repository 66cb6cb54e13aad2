"""/gradebook: all scores of the class, in the chat or as a CSV file."""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime

from bot.charts import Cell, heading_lines, table
from bot.client import Assignment, CourseTotal, Grade, GradeWeights, Progress, User
from bot.commands.common import csv_files, workbooks
from bot.commands.common.arguments import EXCUSED
from bot.commands.common.grade_lines import is_from_tests
from bot.commands.common.people import all_users
from bot.commands.common.replies import PAGE, ListPage, all_pages, button, card, menu_button, read_page
from bot.commands.common.sections import SECTION, by_section
from bot.commands.gradebook import router
from bot.commands.gradebook.course_total import not_counted, total_and_letter
from bot.commands.gradebook.gaps import table_files, without_gaps
from bot.commands.gradebook.grade_columns import column_name
from bot.commands.gradebook.moodle import moodle_advice, tables_without_gaps, whole_table
from bot.commands.routing import Chat
from bot.core import phrases
from bot.core.command import SECTIONS, STAFF, Arg, BadValue, Values
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import GRADEBOOK, Document, OutgoingFile, Reply

Place = tuple[str, str]
"""A student's username and an assignment's id."""
CANVAS_COLUMNS = ("Student", "ID", "SIS User ID", "SIS Login ID", "Section")
POINTS_POSSIBLE = "Points Possible"
CANVAS_EXCUSED = "EX"
"""Canvas uses these names in every language. "Points Possible" marks the row with the maximum points."""
CANVAS_TOTAL = "Current Score"
"""In percent. Canvas calculates this column itself and ignores it in imports."""
CANVAS_LETTER = "Current Grade"
TOTAL_COLUMN = "course_total"
LETTER_COLUMN = "letter"

_STUDENT_COLUMNS = ("username", "name", "sis_id")
GRADE_COLUMNS = (
    "assignment",
    "title",
    "submission",
    "points",
    "points_max",
    "late_percent",
    "deducted",
    "score",
    "state",
    "version",
    "grader",
    "graded_at",
    "rubric",
    "feedback",
    "files",
)
SUBMISSION_COLUMNS = ("folder", "attempt", "submitted_at", "late")
"""Columns that only the files of /download have."""
LONG_COLUMNS = (*_STUDENT_COLUMNS, *GRADE_COLUMNS)
_NONE = "–"
"""Shown if there is no grade."""

STUDENTS_SHOWN = 16
TITLE_CHARACTERS = 24
COLUMNS_SHOWN = 8
"""The newest assignments are in the chart; the text lists all."""
CSV, LONG, XLSX, MOODLE = "csv", "long", "xlsx", "moodle"
CANVAS, MOODLE_WHOLE = "canvas", "moodle-whole"


@dataclass(frozen=True, slots=True)
class Gradebook:
    students: Sequence[User]
    """Sorted by user name, without disabled ones."""
    assignments: Sequence[Assignment]
    grades: Mapping[Place, Grade]
    """The grade of the attempt that counts, drafts included."""
    attempts: Mapping[str, Grade] = field(default_factory=dict)
    """All grades, by submission id."""
    disabled: Mapping[str, User] = field(default_factory=dict)
    """Disabled students by user name. They can still be in exported files."""
    totals: Mapping[str, CourseTotal] = field(default_factory=dict)
    """The course totals with drafts, by username. Empty if the course total is not defined."""

    @property
    def has_letters(self) -> bool:
        return any(total.letter for total in self.totals.values())

    def grade_for(self, student: str, assignment_id: str, submission: str = "") -> Grade | None:
        """The student's grade for `submission`, or by default the one that counts."""
        if not submission:
            return self.grades.get((student, assignment_id))
        named = self.attempts.get(submission)
        theirs = named is not None and (named.student, named.assignment_id) == (student, assignment_id)
        return named if theirs else None

    def total_hundredths(self, student: str) -> tuple[int, int]:
        """Score and maximum over all graded assignments, in hundredths of a point."""
        own = [grade for (whose, _), grade in self.grades.items() if whose == student]
        return sum(grade.score_hundredths for grade in own), sum(grade.maximum for grade in own)


def empty_gradebook(users: Iterable[User], assignments: Sequence[Assignment]) -> Gradebook:
    students = sorted((user for user in users if user.role == "student"), key=lambda user: user.username)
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


def canvas_rows(book: Gradebook) -> list[list[str]]:
    titles = [f"{each.title} ({each.id})" for each in book.assignments]
    possible = [phrases.plain_points(each.maximum) for each in book.assignments]
    last = _total_columns(book, CANVAS_TOTAL, CANVAS_LETTER)
    rows = [
        [*CANVAS_COLUMNS, *titles, *last],
        [f"    {POINTS_POSSIBLE}", "", "", "", "", *possible, *("" for _name in last)],
    ]
    for student in book.students:
        scores = [
            _canvas_score(book.grades.get((student.username, assignment.id)))
            for assignment in book.assignments
        ]
        totals = _total_cells(book, student.username)
        person = (student.display_name, "", student.sourced_id, student.username, ", ".join(student.sections))
        rows.append([*person, *scores, *totals])
    return rows


def canvas_tables(book: Gradebook) -> list[bytes]:
    """The CSV files for Canvas. They have the titles that it matches, and neither gaps nor totals."""
    head = [*CANVAS_COLUMNS, *(column_name(each, book.assignments) for each in book.assignments)]
    rows = [head, *(row[: len(head)] for row in canvas_rows(book)[1:])]
    return without_gaps(rows, head_rows=2, scores=len(book.assignments), gap="")


def workbook_rows(book: Gradebook) -> list[list[str | float]]:
    """The rows of the Canvas export, with numbers that spreadsheets can calculate with."""
    head, *rows = canvas_rows(book)
    first, end = len(CANVAS_COLUMNS), len(head) - book.has_letters
    return [[*head], *([*row[:first], *map(_number_or_text, row[first:end]), *row[end:]] for row in rows)]


def _number_or_text(cell: str) -> str | float:
    return cell if not cell or cell == CANVAS_EXCUSED else float(cell)


def long_rows(book: Gradebook) -> list[list[str]]:
    rows = [[*LONG_COLUMNS, *_total_columns(book, TOTAL_COLUMN, LETTER_COLUMN)]]
    for student in book.students:
        for assignment in book.assignments:
            grade = book.grades.get((student.username, assignment.id))
            if grade is not None:
                totals = _total_cells(book, student.username)
                person = (student.username, student.display_name, student.sourced_id)
                rows.append([*person, *grade_cells(grade), *totals])
    return rows


def _total_columns(book: Gradebook, total: str, letter: str) -> list[str]:
    """Returns `total` if the course has a total, and `letter` if it has letter grades."""
    return [*([total] if book.totals else []), *([letter] if book.has_letters else [])]


def _total_cells(book: Gradebook, student: str) -> list[str]:
    """The total in percent and its letter. They are empty if no grade counts yet."""
    total = book.totals.get(student)
    if total is None or total.percent_hundredths is None:
        return _total_columns(book, "", "")
    return _total_columns(book, phrases.plain_points(total.percent_hundredths), total.letter)


def _canvas_score(grade: Grade | None) -> str:
    if grade is None:
        return ""
    return CANVAS_EXCUSED if grade.excused else phrases.plain_points(grade.score_hundredths)


def grade_cells(grade: Grade) -> list[str]:
    """The grade's cell for each of GRADE_COLUMNS."""
    return [
        grade.assignment_id,
        grade.assignment_title,
        grade.id,
        "excused" if grade.excused else phrases.plain_points(grade.earned),
        phrases.plain_points(grade.maximum),
        str(grade.late_percent),
        phrases.plain_points(grade.deducted_hundredths),
        "" if grade.excused else phrases.plain_points(grade.score_hundredths),
        "released" if grade.released else "draft",
        str(grade.version),
        "(tests)" if is_from_tests(grade) else grade.grader,
        grade.graded_at.strftime("%Y-%m-%dT%H:%M:%SZ"),
        ", ".join(f"{score.criterion}:{phrases.plain_points(score.earned)}" for score in grade.rubric),
        grade.feedback,
        ", ".join(file.name for file in grade.files),
    ]


def _form(word: str) -> str:
    form = word.strip().lower().removeprefix(".")
    if form in {"excel", "xls", "spreadsheet"}:
        return XLSX
    if form not in {CSV, LONG, XLSX, CANVAS, MOODLE, MOODLE_WHOLE}:
        raise BadValue(
            _(
                "“{word}” is not a format. Choose xlsx, csv, canvas, moodle or long.",
                word=phrases.shorten(word),
            )
        )
    return form


@router.command(
    "gradebook",
    N_("show all grades, or export them as a spreadsheet"),
    "/gradebook csv",
    STAFF,
    Arg(
        "form",
        N_("Type xlsx or csv for a spreadsheet, canvas, moodle, or long for one row per grade."),
        parse=_form,
        required=False,
    ),
    PAGE,
    SECTION,
    aside=True,
)
@by_section("gradebook")
async def show_gradebook(chat: Chat, values: Values) -> Reply:
    if values["form"] is None:
        return await _in_the_chat(chat, values["page"])
    book = await read_gradebook(chat)
    if not book.students:
        return card(_("There are no students yet."), buttons=[menu_button("assignments")])
    if values["form"] == CANVAS:
        return _for_canvas(book, chat.calendar.now())
    if values["form"] in {MOODLE, MOODLE_WHOLE}:
        return _for_moodle(book, chat.calendar.now(), whole=values["form"] == MOODLE_WHOLE)
    return _as_file(book, values["form"])


async def read_gradebook(chat: Chat) -> Gradebook:
    assignments = await all_pages(lambda page: chat.lms.assignments(counts=False, page=page))
    book = empty_gradebook(await all_users(chat.lms), assignments)
    book = without_withdrawn(with_grades(book, await all_pages(lambda page: chat.lms.grades(page=page))))
    progress = await all_pages(lambda page: chat.lms.progress(page=page))
    totals = {each.student: each.draft_total for each in progress if each.draft_total is not None}
    return replace(book, totals=totals)


def grades_table(book: Gradebook) -> tuple[list[list[str]], list[str]]:
    """The header and a row for each student, and the notes on them."""
    titles = [f"{each.title} ({phrases.format_points(each.maximum)})" for each in book.assignments]
    rows = [[_("Student"), *titles, _("Total")]]
    for student in sorted(book.students, key=lambda each: each.display_name.casefold()):
        grades = [book.grades.get((student.username, each.id)) for each in book.assignments]
        name = f"{student.display_name} ({student.username})"
        rows.append([name, *map(_score_with_draft_mark, grades), _total(book, student.username)])
    return rows, _drafts_included(sum(not grade.released for grade in book.grades.values()))


async def _in_the_chat(chat: Chat, page: int | None) -> Reply:
    """Reads only the grades of the students on the page."""
    shown = await read_page(chat.lms.progress_part, page, "gradebook", size=STUDENTS_SHOWN)
    if not shown.total:
        return card(_("There are no students yet."), buttons=[menu_button("assignments")])
    found = await all_pages(lambda page: chat.lms.assignments(page=page))
    assignments = [each for each in found if not each.withdrawn]
    if not assignments:
        return card(_("There are no assignments yet."), buttons=[menu_button("newassignment")])
    grades = await asyncio.gather(*(_grades_of(chat, each.student) for each in shown.items))
    totals = {each.student: each.draft_total for each in shown.items if each.draft_total is not None}
    book = Gradebook((), assignments, {}, totals=totals)
    weights = await chat.lms.grade_weights() if totals else None
    book = without_withdrawn(with_grades(book, [each for own in grades for each in own]))
    # Any grade can have changed since the last request.
    document = Document(GRADEBOOK, secrets.token_hex(4), sections=SECTIONS.get())
    return replace(await _chat_card(book, shown, weights), document=document)


async def _grades_of(chat: Chat, student: str) -> list[Grade]:
    return await all_pages(lambda page: chat.lms.grades(student=student, page=page))


async def _chat_card(book: Gradebook, shown: ListPage[Progress], weights: GradeWeights | None) -> Reply:
    """`book` has the grades of the students shown."""
    drafts = sum(each.drafts for each in book.assignments)
    lines = []
    for student in shown.items:
        scores = [
            f"{_short_label(each)} {_score_with_draft_mark(book.grades.get((student.student, each.id)))}"
            for each in book.assignments
        ]
        name, total = student.student_name, _total(book, student.student)
        lines.append(
            _("{student}: {scores}; total {total}", student=name, scores=", ".join(scores), total=total)
        )
    headline = _(
        "Gradebook: {students}, {assignments}",
        students=ngettext("{count} student", "{count} students", shown.total),
        assignments=ngettext("{count} assignment", "{count} assignments", len(book.assignments)),
    )
    newest = book.assignments[-COLUMNS_SHOWN:]
    columns = [_("Student"), *_column_titles(newest), _("Total")]
    rows = [
        [
            Cell(student.student_name),
            *(_cell(book.grades.get((student.student, each.id))) for each in newest),
            Cell(_total(book, student.student)),
        ]
        for student in shown.items
    ]
    return card(
        headline,
        *map(_assignment_line, book.assignments),
        *lines,
        *shown.place,
        *_drafts_included(drafts),
        *(not_counted(weights) if weights is not None else []),
        buttons=[
            button(_("Excel workbook"), "gradebook", XLSX),
            button(_("CSV file for Canvas"), "gradebook", CANVAS),
            button(_("CSV file for Moodle"), "gradebook", MOODLE),
            button(_("CSV file, one row per grade"), "gradebook", LONG),
        ],
        pager=shown.pager,
        files=await table("gradebook.png", headline, columns, rows),
    )


def _for_canvas(book: Gradebook, now: datetime) -> Reply:
    buttons = [button(_("One file, with gaps"), "gradebook", CSV), button(_("Gradebook"), "gradebook")]
    tables = canvas_tables(book)
    if not tables:
        return card(_("There are no scores yet."), buttons=buttons)
    return card(
        ngettext("{count} file for Canvas", "{count} files for Canvas", len(tables)),
        _("Scores include the late penalty. Drafts are included."),
        _("Each file has only students with a score in all its columns, so no grade in Canvas is cleared."),
        buttons=buttons,
        files=table_files("gradebook-canvas", tables, now),
    )


def _for_moodle(book: Gradebook, now: datetime, *, whole: bool) -> Reply:
    buttons = [button(_("Gradebook"), "gradebook")]
    if whole:
        tables = [whole_table(book.students, book.assignments, book.grades)]
        effect = _("Work without a score here has a dash, which clears the grade that Moodle has for it.")
    else:
        tables = tables_without_gaps(book.students, book.assignments, book.grades)
        effect = _(
            "Each file has only students with a score in all its columns, so no grade in Moodle is cleared."
        )
    if not tables:
        return card(_("There are no scores yet."), buttons=buttons)
    if len(tables) > 1:
        buttons.insert(0, button(_("One file, with gaps"), "gradebook", MOODLE_WHOLE))
    return card(
        ngettext("{count} file for Moodle", "{count} files for Moodle", len(tables)),
        _("Scores include the late penalty. Drafts are included."),
        effect,
        *moodle_advice(book.assignments),
        buttons=buttons,
        files=table_files("gradebook-moodle", tables, now),
    )


def _as_file(book: Gradebook, form: str) -> Reply:
    rows = long_rows(book) if form == LONG else canvas_rows(book)
    name = "gradebook-long" if form == LONG else "gradebook"
    suffix, media_type = ("xlsx", workbooks.MEDIA_TYPE) if form == XLSX else ("csv", "text/csv")
    if form == XLSX:
        parts = [workbooks.write_workbook(_("Gradebook"), workbook_rows(book))]
    else:
        parts = csv_files.write_in_parts(rows)
    names, notes = [f"{name}.{suffix}"], []
    if (count := len(parts)) > 1:
        names = [f"{name}-{number}.{suffix}" for number in range(1, count + 1)]
        notes = [_("Split into {count} files. To import them again, send each one separately.", count=count)]
    if form == LONG:
        notes += [
            _("The column score includes the late penalty, points does not. Drafts are marked."),
            _(
                "To change grades, edit points or feedback and send the file with /importgrades. Changes "
                "become drafts."
            ),
        ]
    else:
        notes += [
            _("Scores include the late penalty. Drafts are included."),
            _(
                "To change grades, edit the scores and send the file with /importgrades. Changes "
                "become drafts."
            ),
        ]
    places = ((student.username, each.id) for student in book.students for each in book.assignments)
    if form == CSV and any(place not in book.grades for place in places):
        notes.append(_("In Canvas, an empty cell clears a grade. The files of /gradebook canvas have none."))
    return card(
        ngettext("{name}: {count} row", "{name}: {count} rows", len(rows) - 1, name=f"{name}.{suffix}"),
        *notes,
        buttons=[button(_("Gradebook"), "gradebook")],
        files=[OutgoingFile(name, media_type, content) for name, content in zip(names, parts, strict=True)],
    )


def _short_label(assignment: Assignment) -> str:
    return phrases.item_label(assignment.id, phrases.shorten(assignment.title, TITLE_CHARACTERS))


def _column_titles(assignments: Sequence[Assignment]) -> list[str]:
    """The titles for the picture. Those that look the same get their ids."""
    titles = [" ".join(heading_lines(each.title)) for each in assignments]
    return [
        phrases.title_among(each.id, title, titles) for title, each in zip(titles, assignments, strict=True)
    ]


def _assignment_line(assignment: Assignment) -> str:
    values = {
        "label": phrases.item_label(assignment.id, assignment.title),
        "graded": assignment.graded,
        "points_max": phrases.format_points(assignment.maximum),
    }
    if assignment.drafts:
        return _(
            "{label}: {graded} graded (drafts: {drafts}), maximum {points_max}",
            drafts=assignment.drafts,
            **values,
        )
    return _("{label}: {graded} graded, maximum {points_max}", **values)


def _score(grade: Grade | None) -> str:
    if grade is None:
        return _NONE
    return str(EXCUSED) if grade.excused else phrases.format_points(grade.score_hundredths)


def _score_with_draft_mark(grade: Grade | None) -> str:
    return _score(grade) if grade is None or grade.released else (f"{_score(grade)}*")


def _cell(grade: Grade | None) -> Cell:
    return Cell(_score(grade), faint=grade is not None and not grade.released)


def _total(book: Gradebook, student: str) -> str:
    if book.totals:
        return total_and_letter(book.totals[student]) if student in book.totals else _NONE
    earned, most = book.total_hundredths(student)
    if not earned and not most:
        return _NONE
    return f"{phrases.format_points(earned)} / {phrases.format_points(most)}"


def _drafts_included(count: int) -> list[str]:
    if not count:
        return []
    return [
        ngettext(
            "{count} is a draft, marked with *: the student does not see it yet.",
            "{count} are drafts, marked with *: students do not see them yet.",
            count,
        )
    ]
