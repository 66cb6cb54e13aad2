"""/importgrades: a dry run shows what would change; confirming imports exactly that."""

import asyncio
import hashlib
from collections.abc import Awaitable, Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from types import MappingProxyType

from bot.arguments import EXCUSED, number_of, yes_no_option
from bot.chat import Chat
from bot.client import (
    Assignment,
    Grade,
    GradeChange,
    GradeImportOutcome,
    ImportedGrade,
    LmsError,
    Receipt,
    User,
)
from bot.commands.gradebook import new_columns, router
from bot.commands.gradebook.grade_requests import import_all, preview_all
from bot.commands.gradebook.import_penalties import (
    PenaltyQuestion,
    deduct_option,
    not_deducted,
    question_about,
)
from bot.content.tables import csv_files
from bot.content.tables.csv_files import BadSheet, ImportedTable, row_problems
from bot.content.tables.grade_changes import Change, find_changes, parse_selected
from bot.content.tables.grade_columns import (
    NEW,
    NO_NEW_COLUMN,
    POINTS,
    GuessedColumns,
    guess_columns,
    has_row_per_grade,
    long_columns,
    parse_grade_columns,
    student_columns,
)
from bot.content.tables.grade_files import (
    FoundGrade,
    NoGrades,
    SinceExport,
    read_grades,
    students_by_assignment,
)
from bot.content.tables.gradebook import Gradebook, empty_gradebook, with_grades
from bot.content.tables.late_scores import Deduct, late_scores, to_deduct
from bot.content.tables.later_grades import (
    as_first_grade,
    may_replace_missing_work,
    overwriting,
    replaces_later_grade,
)
from bot.content.tables.student_rows import users_in_rows
from bot.content.tables.team_rows import changes_for_teammates
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Badge, Listing, Row, Tone
from bot.core.declarations.arg_kinds import FilesArg
from bot.core.declarations.args import Choice, Option, PartQuestion
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, NoCard, Prepared
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import MAY_ASSIGN, STAFF
from bot.core.i18n import N_, _, ngettext, unless_zero
from bot.core.messages import Button, FileRef, Reply
from bot.core.richtext import Content, Text, with_formulas
from bot.core.turn import repeatable
from bot.replies import button, card, saved_card
from bot.replies.grade_lines import excuse_warning, grade_points, points_after_lateness
from bot.replies.mark_lines import signed

_REPLACED_SHOWN = 200
"""Characters of the old feedback that are shown."""
_THEY_BECOME_DRAFTS = N_("Imported grades are drafts: students see them after you release them.")

_ONLY_CONFLICTS = "conflicts"
"""The prepared input of an import that would change nothing but later grades."""

CHANGES_SHOWN = 10
RELEASES_OFFERED = 4

Sending = Callable[[Sequence[ImportedGrade]], Awaitable[Receipt[GradeImportOutcome]]]


@dataclass(frozen=True, slots=True)
class CheckedSheet:
    """What the import of a CSV file would change."""

    graded: Sequence[str] = ()
    """The submissions whose grades change."""
    details: Sequence[Content] = ()
    """The content of the card."""
    prepared: str = ""
    nothing: BadValue | None = None
    """Why there is nothing to import."""
    conflicts: int = 0
    """The number of later grades that stay, although the file has other ones."""


class ImportGradesArgs(Prepared):
    file: tuple[FileRef, ...]
    columns: Mapping[str, str] | None
    deduct: Deduct | None
    overwrite: bool | None


async def _ask_for_columns(chat: Chat, values: ImportGradesArgs) -> PartQuestion | None:
    columns = values["columns"] or {}
    if NEW in columns and POINTS not in columns:
        with suppress(BadValue):  # the card reports it
            return new_columns.ask_for_points(await _new_titles(chat, values, columns[NEW]), columns[NEW])
    guessed = None if columns else await _guessed(chat, values)
    return None if guessed is None else guessed.question()


async def _column_choices(chat: Chat, values: ImportGradesArgs) -> list[Choice]:
    if columns := values["columns"]:
        return [Choice("100", "100")] if NEW in columns else []
    if (guessed := await _guessed(chat, values)) is None:
        return []
    create = ngettext("Create {count} assignment", "Create {count} assignments", len(guessed.new))
    return [
        *([Choice("yes", _("Yes"))] if guessed.is_complete else []),
        *([Choice(NEW, create)] if guessed.new else []),
    ]


async def _new_titles(chat: Chat, values: ImportGradesArgs, chosen: str) -> list[str]:
    if (guessed := await _guessed(chat, values)) is None:
        raise BadValue(str(NO_NEW_COLUMN))
    return guessed.new_titles(chosen)


async def _guessed(chat: Chat, values: ImportGradesArgs) -> GuessedColumns | None:
    if not values["file"]:
        return None
    sheet = await asyncio.to_thread(csv_files.read, await chat.fetch(values["file"][0]))
    assignments, users = await assignments_and_users(chat, sheet, {})
    return guess_columns(sheet, assignments, users, may_create=bool(chat.roles & MAY_ASSIGN))


async def _ask_about_penalty(chat: Chat, values: ImportGradesArgs) -> PenaltyQuestion:
    columns = values["columns"] or {}
    if values["deduct"] is not None or not values["file"] or NEW in columns:
        return PenaltyQuestion()
    return await penalty_question(chat, await chat.fetch(values["file"][0]), columns)


async def penalty_question(chat: Chat, content: bytes, columns: Mapping[str, str]) -> PenaltyQuestion:
    with suppress(BadValue):  # the card reports it
        sheet = await asyncio.to_thread(csv_files.read, content)
        is_wide = not has_row_per_grade(long_columns(sheet.columns))
        if is_wide and any(
            each.rules.late for each in await chat.lms.get_all(Assignment, without_counts=True)
        ):
            book = await _gradebook_for(chat, sheet, columns)
            late = await late_scores(chat.lms, read_grades(sheet, book, columns).grades, book)
            return question_about(late, book)
    return PenaltyQuestion()


async def assignments_and_users(
    chat: Chat, sheet: ImportedTable, columns: Mapping[str, str]
) -> tuple[list[Assignment], list[User]]:
    """The assignments and users that the sheet can refer to."""
    assignments = await chat.lms.get_all(Assignment, without_counts=True)
    return assignments, await users_in_rows(chat.lms, sheet.rows, student_columns(sheet, columns))


async def preview_import(chat: Chat, values: ImportGradesArgs) -> Card | NoCard:
    (file,) = values["file"]
    columns = values["columns"] or {}
    if NEW in columns:
        return await new_columns.preview(
            chat, await _new_titles(chat, values, columns[NEW]), columns.get(POINTS, "")
        )
    checked = await _check_file(chat, values)
    if checked.conflicts and not checked.prepared:
        return NoCard(_ONLY_CONFLICTS)
    if checked.nothing is not None:
        raise checked.nothing
    headline = ngettext(
        "Import {count} grade from {name}?",
        "Import {count} grades from {name}?",
        len(checked.graded),
        name=file.name,
    )
    return Card(card(headline, *checked.details, buttons=_overwrite_button(chat, checked)), checked.prepared)


async def _check_file(chat: Chat, values: ImportGradesArgs) -> CheckedSheet:
    content, columns = await chat.fetch(values["file"][0]), values["columns"] or {}
    return await check_sheet(
        chat, content, columns, deduct=values["deduct"], overwrites=bool(values["overwrite"])
    )


def _overwrite_button(chat: Chat, checked: CheckedSheet) -> list[Button]:
    """It leads to a card with these grades too."""
    if not checked.conflicts or chat.running is None:
        return []
    words = {name: word for name, word in chat.running.words.items() if name != PREPARED}
    label = ngettext("Overwrite {count} later grade…", "Overwrite {count} later grades…", checked.conflicts)
    return [repeatable.instead(chat, label, "importgrades", words | {"overwrite": "yes"})]


@router.command(
    "importgrades",
    N_("import grades from a CSV file or workbook"),
    "/importgrades",
    STAFF,
    FilesArg(
        "file",
        N_(
            "Please send the grades, as a CSV file or Excel workbook. It needs a column "
            "with the students and one for each assignment, or the columns username, "
            "assignment and points."
        ),
        files_max=1,
    ),
    Option(
        "columns",
        N_("Which columns? For example student: Login, “Clocks”: Homework 1"),
        parse=parse_grade_columns,
        parts=_ask_for_columns,
        choices=_column_choices,
        meaning=Meaning(Sort.COLUMNS),
    ),
    deduct_option(_ask_about_penalty),
    yes_no_option("overwrite", N_("Overwrite grades that are newer than the file, yes or no?")),
    confirm=Confirmation(preview_import, label=N_("Import")),
    label=N_("Import grades"),
)
async def import_grades(chat: Chat, values: ImportGradesArgs) -> Reply:
    if NEW in (values["columns"] or {}):
        return await new_columns.create(chat, values[PREPARED])
    if values[PREPARED] == _ONLY_CONFLICTS:
        checked = await _check_file(chat, values)
        return card(_("Nothing was imported."), *checked.details, buttons=_overwrite_button(chat, checked))
    (file,) = values["file"]
    receipt, assignments = await run_import(
        chat, await chat.fetch(file), values[PREPARED], values["columns"] or {}
    )
    counts = receipt.item.counts
    return saved_card(
        receipt,
        ngettext("Imported {count} grade", "Imported {count} grades", counts.added + counts.changed),
        _import_counts(counts.added, counts.changed, counts.unchanged),
        _THEY_BECOME_DRAFTS,
        buttons=[*_releases(assignments), button(_("Gradebook"), "gradebook")],
    )


async def check_sheet(
    chat: Chat,
    content: bytes,
    columns: Mapping[str, str] = MappingProxyType({}),
    *,
    deduct: Deduct | None = None,
    overwrites: bool = False,
) -> CheckedSheet:
    """What an import would change. `columns`: as in `read_grades`. Raises BadSheet with all errors."""
    sheet = await asyncio.to_thread(csv_files.read, content)
    try:
        book = await _gradebook_for(chat, sheet, columns)
    except NoGrades as nothing:
        return CheckedSheet(nothing=nothing)
    found = read_grades(sheet, book, columns)
    names = ", ".join(map(phrases.shorten, found.left_out))
    left_out = [_("Skipped: {columns}.", columns=names)] if found.left_out else []
    left_out += _skipped_summaries(found.summaries)
    late = await late_scores(chat.lms, found.grades, book)
    kept = not_deducted(late, deduct, book)
    left_out += kept
    found = replace(found, grades=to_deduct(found.grades, late, deduct or Deduct.NONE, book))
    changed_rows = await find_changes(chat.lms, found.grades, book)
    reasons = [each.skip_reason(each.chosen.submission) for each in changed_rows]
    skipped = [reason for reason in reasons if reason is not None]
    differing = [each for each, reason in zip(changed_rows, reasons, strict=True) if reason is None]
    user = await chat.lms.get(User, chat.username)
    differing, conflicts = await _without_later_grades(chat, differing, user, overwrites=overwrites)
    for_teammates = await changes_for_teammates(chat.lms, differing, found.grades)
    differing += [change for change, _user in for_teammates]
    book = replace(book, students=[*book.students, *(each for _change, each in for_teammates)])
    rows, lines = (
        [each.chosen.row(found.grades) for each in differing],
        [each.found.line for each in differing],
    )
    result = await preview_all(chat, rows, lines)
    conflicts += [differing[row] for row in result.conflicts]
    unedited = _unedited_cells(found.grades)
    left_out += unedited
    reasons_shown = [
        *_kept_grades(chat, conflicts, book),
        *([_("Skipped, because the file is out of date:")] if skipped else []),
        *phrases.first_lines(skipped, CHANGES_SHOWN),
    ]
    if conflicts and not result.changes:
        return CheckedSheet(details=reasons_shown, conflicts=len(conflicts))
    if skipped and not result.changes:
        return CheckedSheet(details=reasons_shown, nothing=BadSheet(skipped))
    if not result.changes:
        up_to_date = ngettext(
            "Nothing to import: the grade in the file is up to date.",
            "Nothing to import: all {count} grades are up to date.",
            len(found.grades),
        )
        if unedited:
            up_to_date = _("Nothing to import.")
        return CheckedSheet(details=kept, nothing=BadValue("\n".join([up_to_date, *left_out])))
    changed = [differing[each.row] for each in result.changes]
    unchanged = len(found.grades) + len(for_teammates) - len(skipped) - len(conflicts) - len(changed)

    def is_of_other(change: Change) -> bool:
        return change.before is not None and change.before.grader != user.name

    # First what may be a mistake: changed grades of others, points above the maximum, replaced feedback.
    shown = sorted(
        zip(changed, result.changes, strict=True),
        key=lambda each: (not is_of_other(each[0]), not each[0].found.bonus, not _replaced_text(*each)),
    )
    details: list[Content] = [
        _import_counts(result.counts.added, result.counts.changed, unchanged),
        *(
            _(
                "The file gives {assignment} a maximum of {stated} points, but it has {points_max}. "
                "The scores are not converted.",
                assignment=each.label,
                stated=found.other_maxima[each.id],
                points_max=phrases.format_points(each.maximum),
            )
            for each in book.assignments
            if each.id in found.other_maxima
        ),
        *reasons_shown,
        *([_("Scores are rounded to two decimals.")] if found.has_rounded else []),
        *_warnings(changed, book, sum(map(is_of_other, changed))),
        *([_("These grades are imported:")] if reasons_shown else []),
        Listing([_change_row(chat, change, outcome, book) for change, outcome in shown[:CHANGES_SHOWN]]),
        *phrases.and_more(len(shown) - CHANGES_SHOWN),
        *left_out,
        *([sheet.remark] if sheet.remark else []),
        str(_THEY_BECOME_DRAFTS),
    ]
    prepared = f"{_fingerprint(content, found.grades)}:{','.join(str(each.chosen) for each in changed)}"
    return CheckedSheet(
        tuple(each.chosen.submission for each in changed), details, prepared, conflicts=len(conflicts)
    )


async def _without_later_grades(
    chat: Chat, changes: Sequence[Change], user: User, *, overwrites: bool
) -> tuple[list[Change], list[Change]]:
    """Returns the changes to import, and those that would replace a later grade."""
    if overwrites:
        return [*map(overwriting, changes)], []
    imported, conflicts = list[Change](), list[Change]()
    for each in changes:
        if not await replaces_later_grade(chat.lms, each, user.name):
            imported.append(each)
        elif may_replace_missing_work(each):
            imported.append(as_first_grade(each))
        else:
            conflicts.append(each)
    return imported, conflicts


def _kept_grades(chat: Chat, conflicts: Sequence[Change], book: Gradebook) -> list[Content]:
    if not conflicts:
        return []
    rows = []
    for each in conflicts[:CHANGES_SHOWN]:
        found, details = each.found, []
        if before := each.before:
            details.append(
                f"{grade_points(before)} ({before.grader}, {chat.calendar.absolute(before.graded_at)})"
            )
        points = (
            EXCUSED if found.excused else phrases.format_points(found.earned or found.score_hundredths or 0)
        )
        details.append(_("the file has {points}", points=points))
        rows.append(Row(_cell_label(found, book), details, badge=Badge(_("Kept"))))
    heading = _("These grades are newer than the file, so they stay:")
    return [heading, Listing(rows), *phrases.and_more(len(conflicts) - CHANGES_SHOWN)]


def _unedited_cells(found: Sequence[FoundGrade]) -> list[str]:
    return [
        *unless_zero(
            "{count} grade has changed since the export. It stays, because its cell was not edited.",
            "{count} grades have changed since the export. They stay, because their cells were not edited.",
            sum(each.since_export is SinceExport.ONLY_GRADE_CHANGED for each in found),
        )
    ]


def _cell_label(found: FoundGrade, book: Gradebook) -> str:
    name = next(each.name for each in book.students if each.username == found.student)
    return f"{name}, {next(each.label for each in book.assignments if each.id == found.assignment_id)}"


def _skipped_summaries(labels: Mapping[int, str]) -> list[str]:
    rows = [
        _("“{label}” (line {line})", label=phrases.shorten(label), line=line)
        if label
        else _("line {line}", line=line)
        for line, label in sorted(labels.items())
    ]
    return [_("Skipped as totals or averages: {rows}.", rows=", ".join(rows))] if rows else []


async def run_import(
    chat: Chat,
    content: bytes,
    prepared: str,
    columns: Mapping[str, str] = MappingProxyType({}),
    send: Sending | None = None,
) -> tuple[Receipt[GradeImportOutcome], list[str]]:
    """Imports what `check_sheet` has found, and also returns the ids of the assignments. `send` replaces the
    request, to import more with it."""
    fingerprint, places = prepared.split(":", 1)
    sheet = await asyncio.to_thread(csv_files.read, content)
    book = await _gradebook_for(chat, sheet, columns)
    found = read_grades(sheet, book, columns).grades
    if fingerprint != _fingerprint(content, found):
        raise BadValue(_("The file has changed since I checked it. Please start again with /importgrades."))
    # Import what the card has shown, so that a retry sends the same request.
    selected = [parse_selected(each) for each in places.split(",")]
    grades = [found[each.place] for each in selected]
    send = send or partial(import_all, chat)
    try:
        receipt = await send([each.row(found) for each in selected])
    except LmsError as error:
        problems = row_problems(error, [grade.line for grade in grades])
        # An edit conflict: the core shows a new card.
        if error.code == "ABORTED" or not problems:
            raise
        submissions = {each.place: each.submission for each in selected if not each.teammate}
        changed_rows = await find_changes(chat.lms, found, book)
        reasons = [
            each.skip_reason(submissions[each.chosen.place])
            for each in changed_rows
            if each.chosen.place in submissions
        ]
        raise BadSheet([reason for reason in reasons if reason is not None] or problems) from error
    return receipt, sorted({grade.assignment_id for grade in grades}, key=number_of)


async def _gradebook_for(chat: Chat, sheet: ImportedTable, columns: Mapping[str, str]) -> Gradebook:
    """Loads only the grades that the sheet can change. Raises BadSheet and NoGrades."""
    assignments, users = await assignments_and_users(chat, sheet, columns)
    book = empty_gradebook(users, assignments)
    grades: list[Grade] = []
    for id_, students in students_by_assignment(read_grades(sheet, book, columns).grades).items():
        grades += await chat.lms.get_for(Grade, students, assignment_id=id_)
    return with_grades(book, grades)


def _change_row(chat: Chat, change: Change, outcome: GradeChange, book: Gradebook) -> Row:
    found, before = change.found, change.before
    assignment = next(each for each in book.assignments if each.id == found.assignment_id)
    points = points_after_lateness(
        outcome.earned,
        assignment.maximum,
        outcome.late_percent,
        outcome.deducted_hundredths,
        assignment.rules.pass_percent,
    )
    if found.excused:
        points = str(EXCUSED)
    badge, details = Badge(_("New"), Tone.NEW), [points]
    if before is not None:
        badge = Badge(_("Changed"), Tone.WARNING)
        if points != grade_points(before):
            when = chat.calendar.absolute(before.graded_at)
            details = [f"{grade_points(before)} ({before.grader}, {when}) → {points}"]
    if found.rubric:
        details[0] += f" ({' + '.join(phrases.format_points(each.earned) for each in found.rubric)})"
        if adjustment := outcome.earned - sum(each.earned for each in found.rubric):
            details.append(_("Adjustment: {points}", points=signed(adjustment)))
    if change.chosen.teammate:
        details.append(_("the team's grade"))
    if change.chosen.for_student:
        details.append(_("replaces the grades of all attempts"))
    rival = change.rival
    if rival and not found.excused and rival.score_hundredths > outcome.earned - outcome.deducted_hundredths:
        details.append(_("another attempt has {points}, and the best one counts", points=grade_points(rival)))
    feedback = (
        _new_feedback(_written_text(change), _replaced_text(change, outcome))
        if outcome.new_feedback
        else None
    )
    return Row(_cell_label(found, book), details, badge=badge, body=feedback)


def _written_text(change: Change) -> str:
    """Leaves out the exported lines of the marks, which the import does not change."""
    before = change.before
    of_marks = before.feedback.removesuffix(before.written_feedback).splitlines() if before else []
    return "\n".join(line for line in change.found.feedback.splitlines() if line not in of_marks)


def _replaced_text(change: Change, outcome: GradeChange) -> str:
    """The feedback that is overwritten, else empty."""
    return change.before.written_feedback if change.before is not None and outcome.new_feedback else ""


def _releases(assignments: Sequence[str]) -> list[Button]:
    buttons = [
        button(_("Release the grades of {assignment}", assignment=phrases.item_label(each)), "release", each)
        for each in assignments[:RELEASES_OFFERED]
    ]
    return [buttons[0].primary] if len(buttons) == 1 else buttons


def _fingerprint(content: bytes, found: Sequence[FoundGrade]) -> str:
    """Identifies the file and the number of its grades, which changes if a student was disabled meanwhile."""
    return f"{hashlib.sha256(content).hexdigest()[:16]}.{len(found)}"


def _import_counts(added: int, changed: int, unchanged: int) -> str:
    return _(
        "{added} new, {changed} changed, {unchanged} unchanged",
        added=added,
        changed=changed,
        unchanged=unchanged,
    )


def _new_feedback(feedback: str, replaced: str) -> Text:
    """`replaced` is the old feedback, shown in full because the user may not know it; it can be empty."""
    new, old = phrases.shorten(feedback), phrases.excerpt(" ".join(replaced.split()), _REPLACED_SHOWN)
    if not replaced:
        return with_formulas(_("Feedback: “{feedback}”", feedback=new))
    return with_formulas(_("Feedback: “{feedback}” instead of “{replaced}”", feedback=new, replaced=old))


def _warnings(changes: Sequence[Change], book: Gradebook, of_others: int) -> Iterator[str]:
    """`of_others` is the number of changes that replace the grade of another grader."""
    yield from unless_zero(
        "{count} of them replaces another grader's grade; it is listed first.",
        "{count} of them replace other graders' grades; they are listed first.",
        of_others,
    )
    with_points = (each.found for each in changes if not each.found.excused)
    current = (book.grade_for(each.student, each.assignment_id) for each in with_points)
    excuses = [each for each in current if each and each.excused]
    yield from map(excuse_warning, excuses[:CHANGES_SHOWN])
    yield from phrases.and_more(len(excuses) - CHANGES_SHOWN)
    yield from unless_zero(
        "{count} grade has more than the maximum points, as a bonus.",
        "{count} grades have more than the maximum points, as a bonus.",
        sum(each.found.bonus for each in changes),
    )
    yield from unless_zero(
        "{count} grade is for work that was not handed in here.",
        "{count} grades are for work that was not handed in here.",
        sum(not each.newest for each in changes),
    )
