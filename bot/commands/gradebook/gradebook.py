"""/gradebook: all scores of the class, in the chat or as a CSV file."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from typing import TypedDict

from bot import arguments
from bot.arguments.all_assignments import release_all_button
from bot.arguments.sections import SECTION, by_section
from bot.chat import Chat
from bot.client import Assignment, Grade, Progress
from bot.commands.gradebook import router
from bot.commands.gradebook.campus_exports import CANVAS, MOODLE, REGISTRAR, export_for_campus
from bot.commands.gradebook.export_sentences import with_shown_list
from bot.commands.gradebook.open_work import with_open_work
from bot.commands.routing import menu_button
from bot.content.tables import csv_files, workbooks
from bot.content.tables.grade_export import canvas_rows, long_rows, with_exported_scores, workbook_rows
from bot.content.tables.gradebook import (
    Gradebook,
    drafts_included,
    read_gradebook,
    read_scores,
    score_text,
    score_with_draft_mark,
    total_text,
    total_with_draft_mark,
    with_minimums,
)
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import SEPARATOR, Badge, Listing, Row, facts, only_in_panel
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.args import Arg
from bot.core.declarations.roles import MAY_ASSIGN, STAFF
from bot.core.i18n import N_, _, ngettext, unless_zero
from bot.core.messages import GRADEBOOK, Button, Document, OutgoingFile, PlaceLink, Reply
from bot.core.richtext import Content, plain
from bot.replies import NAME_SEARCH, PAGE, button, card, read_page, searched
from bot.replies.charts import Cell, heading_lines, table
from bot.replies.grade_lines import total_or_reason
from bot.replies.people_lists import nobody_matches
from bot.replies.rule_lines import MINIMUMS
from bot.replies.setting_buttons import change_button

STUDENTS_SHOWN = 16
TITLE_CHARACTERS = 24
COLUMNS_SHOWN = 8
"""The newest assignments are in the chart; the text lists all."""
CSV, LONG, XLSX = "csv", "long", "xlsx"


def _form(word: str) -> str:
    form = word.strip().lower().removeprefix(".")
    if form in {"excel", "xls", "spreadsheet"}:
        return XLSX
    if form not in {CSV, LONG, XLSX, CANVAS, MOODLE, REGISTRAR}:
        raise BadValue(
            _(
                "“{word}” is not a format. Choose xlsx, csv, canvas, moodle, registrar or long.",
                word=phrases.shorten(word),
            )
        )
    return form


class GradebookArgs(TypedDict):
    form: str | None
    page: int | None
    section: str | None
    search: str | None
    drafts: bool | None
    minimums: bool | None
    column: str | None


@router.command(
    "gradebook",
    N_("show all grades, or export them as a spreadsheet"),
    "/gradebook csv",
    STAFF,
    Arg(
        "form",
        N_("Type xlsx or csv for a spreadsheet, canvas, moodle, registrar, or long for one row per grade."),
        parse=_form,
        required=False,
    ),
    PAGE,
    SECTION,
    NAME_SEARCH,
    arguments.yes_no_option("drafts", N_("For Canvas or Moodle: include draft grades, yes or no?")),
    arguments.yes_no_option("minimums", N_("Add columns for minimums and admission, yes or no?")),
    ButtonOption("column", arguments.item_id("A")),
    aside=True,
    title=N_("Gradebook"),
    sentence_tags=with_shown_list,
)
@by_section("gradebook")
async def show_gradebook(chat: Chat, values: GradebookArgs) -> Reply:
    form, with_drafts = values["form"], values["drafts"]
    is_for_campus = form in {CANVAS, MOODLE, REGISTRAR}
    if with_drafts is False and not is_for_campus:
        raise BadValue(_("Only the files for Canvas, Moodle and the registrar can leave out draft grades."))
    if form is None:
        reply = await _in_the_chat(chat, values["page"], values["search"] or "")
        if reply.place and values["column"]:
            return replace(
                reply, place=PlaceLink("gradebook", conditions=(("assignment", values["column"]),))
            )
        return reply
    book = await read_gradebook(chat)
    if not book.students:
        return card(_("There are no students yet."), buttons=[menu_button("assignments")])
    drafts = sum(not grade.released for grade in book.grades.values())
    if form in {CANVAS, MOODLE} and drafts and with_drafts is None:
        if not chat.incoming.cannot_be_asked:
            return _whether_drafts(form, drafts, assignments_with_drafts(book))
        with_drafts = True
    if is_for_campus:
        reply = await export_for_campus(chat, book, form, with_drafts=bool(with_drafts))
    else:
        reply = await _for_staff(chat, book, form, wants_minimums=values["minimums"])
    return await with_open_work(chat, reply, assignments_with_drafts(book))


def assignments_with_drafts(book: Gradebook) -> int:
    return sum(each.drafts > 0 for each in book.assignments)


async def _for_staff(chat: Chat, book: Gradebook, form: str, *, wants_minimums: bool | None) -> Reply:
    """Programs read the CSV files, so these have the minimums only on request."""
    weights = await chat.lms.grade_weights()
    has_minimums = weights is not None and any(rule.kind in MINIMUMS for rule in weights.rules)
    if has_minimums and (form == XLSX if wants_minimums is None else wants_minimums):
        book = await with_minimums(chat, book)
    reply = _as_file(book, form)
    if has_minimums and not book.minimums:
        offer = button(_("With the minimums"), "gradebook", form, "minimums=yes")
        reply = replace(reply, buttons=(*reply.buttons, (offer,)))
    return reply


def _whether_drafts(form: str, count: int, assignments: int) -> Reply:
    return card(
        ngettext("Include {count} draft grade?", "Include {count} draft grades?", count),
        _("Students may see the grades as soon as you import the file."),
        buttons=[
            button(_("Only released grades"), "gradebook", form, "drafts=no").primary,
            button(_("Include draft grades"), "gradebook", form, "drafts=yes"),
            *release_all_button(assignments),
        ],
    )


async def _in_the_chat(chat: Chat, page: int | None, words: str) -> Reply:
    """Reads only the grades of the students on the page."""
    fetch = partial(chat.lms.get_part, Progress, words=words)
    shown = await read_page(
        fetch, page, "gradebook", *searched(words), size=STUDENTS_SHOWN, by_family_name=True
    )
    if words and not shown.total:
        return card(nobody_matches(words), buttons=[button(_("Gradebook"), "gradebook")])
    if not shown.total:
        return card(_("There are no students yet."), buttons=[menu_button("assignments")])
    found = await chat.lms.get_all(Assignment)
    assignments = [each for each in found if not each.withdrawn]
    if not assignments:
        return card(_("There are no assignments yet."), buttons=[menu_button("newassignment")])
    book = await read_scores(chat, assignments, shown.items)
    headline = _(
        "Gradebook: {students}, {assignments}",
        students=ngettext("{count} student", "{count} students", shown.total),
        assignments=ngettext("{count} assignment", "{count} assignments", len(book.assignments)),
    )
    drafts = sum(each.drafts for each in book.assignments)
    scores: list[Content] = [
        Listing([*map(_assignment_row, book.assignments)], _("Assignments")),
        Listing([_student_row(book, each) for each in shown.items], _("Students")),
        *shown.place,
        *drafts_included(drafts),
    ]
    # The page opens the grid, which has its own search.
    document = None if words else Document(GRADEBOOK)
    summary = facts(
        (_("Graded"), str(sum(each.graded for each in book.assignments))),
        (_("Not released yet"), str(drafts) if drafts else None),
    )
    reply = card(
        headline,
        *([] if words or chat.options.sections else [summary]),  # It counts the whole class.
        *([only_in_panel(_("Open the gradebook"), *scores, buttons=shown.pager)] if document else scores),
        buttons=export_buttons(chat),
        pager=shown.pager,
        document=document,
    )
    reply = replace(reply, chart=partial(_picture, headline, book, shown.items))
    return await with_open_work(chat, reply.at("gradebook", words=words), assignments_with_drafts(book))


def export_buttons(chat: Chat) -> list[Button]:
    weights = change_button(_("Weights"), "weights", "groups")
    total = [weights.in_page, menu_button("letters").in_page, menu_button("scale").in_page]
    return [
        button(_("Excel workbook"), "gradebook", XLSX),
        button(_("CSV file for Canvas"), "gradebook", CANVAS),
        button(_("CSV file for Moodle"), "gradebook", MOODLE),
        button(_("Final grades for the registrar"), "gradebook", REGISTRAR),
        button(_("CSV file, one row per grade"), "gradebook", LONG),
        *(total if chat.roles & MAY_ASSIGN else []),
    ]


def _student_row(book: Gradebook, student: Progress) -> Row:
    """Names only the assignments with a grade."""
    scores = [
        f"{_short_label(each)} {score_with_draft_mark(grade)}"
        for each in book.assignments
        if (grade := book.grades.get((student.student, each.id)))
    ]
    if not scores:
        return Row(student.student_name, badge=Badge(_("no grades yet")))
    total = Badge(_("total {percent}", percent=total_with_draft_mark(book, student.student)))
    if (own := book.totals.get(student.student)) and own.why_missing and not own.letter:
        total = Badge(total_or_reason(own))
    return Row(student.student_name, badge=total, body=plain(SEPARATOR.join(scores)))


async def _picture(headline: str, book: Gradebook, students: Sequence[Progress]) -> tuple[OutgoingFile, ...]:
    newest = book.assignments[-COLUMNS_SHOWN:]
    rows = [
        [
            Cell(student.student_name),
            *(_cell(book.grades.get((student.student, each.id))) for each in newest),
            Cell(total_text(book, student.student)),
        ]
        for student in students
    ]
    return await table("gradebook.png", headline, [_("Student"), *_column_titles(newest), _("Total")], rows)


def _as_file(book: Gradebook, form: str) -> Reply:
    rows = long_rows(book) if form == LONG else with_exported_scores(canvas_rows(book), book)
    name = "gradebook-long" if form == LONG else "gradebook"
    suffix, media_type = ("xlsx", workbooks.MEDIA_TYPE) if form == XLSX else ("csv", "text/csv")
    if form == XLSX:
        parts = [workbooks.write_workbook(_("Gradebook"), with_exported_scores(workbook_rows(book), book))]
    else:
        parts = csv_files.write_in_parts(rows)
    names, notes = [f"{name}.{suffix}"], []
    if (count := len(parts)) > 1:
        names = [f"{name}-{number}.{suffix}" for number in range(1, count + 1)]
        notes = [_("Split into {count} files. To import them again, send each one separately.", count=count)]
    if form == LONG:
        notes += [
            _("The column score includes the late penalty, points does not. Draft grades are marked."),
            _(
                "To change grades, edit points or feedback and send the file with /importgrades. Changes "
                "become draft grades."
            ),
        ]
    else:
        notes += [
            _("Scores include the late penalty. Draft grades are included."),
            _(
                "To change grades, edit the scores and send the file with /importgrades. Changes "
                "become draft grades."
            ),
        ]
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


def _assignment_row(assignment: Assignment) -> Row:
    details = [
        _("{count} graded", count=assignment.graded),
        *unless_zero("{count} draft grade", "{count} draft grades", assignment.drafts),
        _("maximum {points}", points=phrases.format_points(assignment.maximum)),
    ]
    return Row(assignment.label, details)


def _cell(grade: Grade | None) -> Cell:
    return Cell(score_text(grade), faint=grade is not None and not grade.released)
