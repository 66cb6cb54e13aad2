"""/importfeedback: attaches the files in a zip archive to the grades of many students, and imports the points
in its CSV file: all of it or nothing."""

import json
import mimetypes
from collections.abc import Mapping, Sequence
from functools import partial
from typing import NamedTuple

from bot.arguments import number_of
from bot.chat import Chat
from bot.client import File, GradeImportOutcome, ImportedGrade, LmsError, Receipt
from bot.commands.gradebook.grade_import import (
    CheckedSheet,
    check_sheet,
    penalty_question,
    run_import,
)
from bot.commands.gradebook.grade_requests import stage
from bot.commands.gradebook.import_penalties import PenaltyQuestion, deduct_option
from bot.commands.grading import router
from bot.commands.grading.grading import release_buttons
from bot.content.submission_archives.returned_feedback import (
    Contents,
    FeedbackFile,
    Matched,
    ReturnedArchives,
    match,
)
from bot.content.submission_archives.submission_folders import Work
from bot.content.tables.late_scores import Deduct
from bot.core.bad_values import BadFiles, BadValue
from bot.core.blocks import Row
from bot.core.call_options import long_work
from bot.core.declarations.arg_kinds import FilesArg
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, Prepared
from bot.core.declarations.roles import STAFF
from bot.core.i18n import N_, _, duration, ngettext, unless_zero
from bot.core.messages import FileRef, Reply
from bot.core.richtext import Content, lines
from bot.replies import card, saved_card
from bot.replies.people_lists import first_rows, in_name_order

LINES_SHOWN = 10
ANNOUNCED_BYTES_MIN = 16 * 1024 * 1024

Feedback = Mapping[str, tuple[Work, Sequence[FeedbackFile]]]
"""The work and its new feedback files, by submission id."""


class _Chosen(NamedTuple):
    """The feedback for one submission, as the card has shown it."""

    submission_id: str
    name: str
    """The student's name."""
    folder: str
    """A key of Contents.folders."""
    places: Sequence[int]
    """The positions of the files in that folder."""


class ImportFeedbackArgs(Prepared):
    files: tuple[FileRef, ...]
    deduct: Deduct | None


async def _ask_about_penalty(chat: Chat, values: ImportFeedbackArgs) -> PenaltyQuestion:
    if values["deduct"] is not None or not values["files"]:
        return PenaltyQuestion()
    for sheet in await ReturnedArchives(chat, values["files"]).sheets():
        if (question := await penalty_question(chat, sheet, {})).part:
            return question
    return PenaltyQuestion()


async def preview_feedback(chat: Chat, values: ImportFeedbackArgs) -> Card:
    """It prepares a digest of the archive, the place and the rows of the sheet with new grades, the
    feedback, and its assignments."""
    archives = ReturnedArchives(chat, values["files"])
    contents = await archives.contents()
    place, sheet = await _check_sheets(chat, contents, deduct=values["deduct"])
    matched = await match(chat.lms, contents, sheet.graded)
    details = [*_feedback_rows(matched.feedback), *_left_out(matched)]
    if sheet.details:
        details += [_("Grades:"), *sheet.details]
    if matched.feedback:
        headline = _("Attach {files}?", files=_files_of_students(matched.feedback))
    elif sheet.prepared:
        headline = ngettext("Import {count} grade?", "Import {count} grades?", len(sheet.graded))
    else:
        raise BadFiles(lines(_("This archive contains no new feedback."), *details).plain)
    assignments = sorted({work.newest.assignment_id for work, _files in matched.feedback.values()})
    prepared = json.dumps(
        [archives.digest, place, sheet.prepared, _chosen(matched.feedback, contents), assignments]
    )
    return Card(card(headline, *details), prepared)


async def _check_sheets(chat: Chat, contents: Contents, *, deduct: Deduct | None) -> tuple[int, CheckedSheet]:
    """The position and the changes of the sheet with new grades. There can be several sheets, because
    somebody may have saved the CSV file as a workbook beside it."""
    sheets = [await check_sheet(chat, sheet, deduct=deduct) for sheet in contents.sheets]
    changed = [place for place, sheet in enumerate(sheets) if sheet.prepared]
    if len(changed) > 1:
        return 0, CheckedSheet(
            details=[_("Several files have new grades. Please send them one by one with /importgrades.")]
        )
    place = changed[0] if changed else 0
    return place, sheets[place] if sheets else CheckedSheet()


@router.command(
    "importfeedback",
    N_("return feedback files to many students in a zip archive"),
    "/importfeedback",
    STAFF,
    FilesArg(
        "files",
        N_(
            "Please send your feedback as a zip archive, in the folders that you got from "
            "/download. You can leave out the submissions. If it is too large, send "
            "several archives in one message."
        ),
        unpacked=True,
        sent_together=True,
    ),
    deduct_option(_ask_about_penalty),
    confirm=Confirmation(preview_feedback, label=N_("Import")),
    label=N_("Return feedback"),
)
async def import_feedback(chat: Chat, values: ImportFeedbackArgs) -> Reply:
    """Imports what the card has shown, so that a retry sends the same request."""
    archives = ReturnedArchives(chat, values["files"])
    contents = await archives.contents()
    digest, place, sheet_prepared, shown, assignment_ids = json.loads(values[PREPARED])
    if archives.digest != digest:
        raise BadValue(_("The file has changed since I checked it. Please start again with /importfeedback."))
    feedback = {
        chosen.submission_id: (chosen.name, [contents.folders[chosen.folder][at] for at in chosen.places])
        for chosen in map(_Chosen._make, shown)
    }
    send = partial(_import, chat, archives, feedback) if feedback else None
    done = [_("Attached {files}", files=_files_of_students(feedback))] if feedback else []
    assignments = set(assignment_ids)
    if sheet_prepared:
        receipt, graded = await run_import(chat, contents.sheets[place], sheet_prepared, send=send)
        counts = receipt.item.counts
        done.append(
            ngettext("Imported {count} grade", "Imported {count} grades", counts.added + counts.changed)
        )
        assignments.update(graded)
    else:
        receipt = await _import(chat, archives, feedback, ())
    return saved_card(
        receipt,
        *done,
        _("Students see grades and feedback after you release them."),
        buttons=await release_buttons(chat, sorted(assignments, key=number_of)),
    )


async def _import(
    chat: Chat,
    archives: ReturnedArchives,
    feedback: Mapping[str, tuple[str, Sequence[FeedbackFile]]],
    grades: Sequence[ImportedGrade],
) -> Receipt[GradeImportOutcome]:
    """Uploads the files that the classroom does not have yet. Then one request imports everything."""
    described = {id_: [_as_file(file) for file in files] for id_, (_name, files) in feedback.items()}
    staged = await stage(chat, grades, described)
    previewed = await chat.lms.previewing.import_staged(chat.request_id, staged)
    wanted = set(previewed.item.missing_files)
    missing = {
        file.sha256: (name, file)
        for name, files in feedback.values()
        for file in files
        if file.sha256 in wanted
    }
    if sum(file.packed.size for _name, file in missing.values()) >= ANNOUNCED_BYTES_MIN:
        attaching = _("Attaching {files}. This can take a minute.", files=_files_of_students(feedback))
        await chat.send(card(attaching))
    with long_work(chat.lms) as lms:
        for name, file in missing.values():
            try:
                content = await archives.read(file)
                await lms.upload(file.name, _as_file(file).media_type, content)
            except LmsError as error:
                raise _interrupted(error, name) from error
        return await lms.import_staged(chat.request_id, staged)


def _as_file(file: FeedbackFile) -> File:
    media_type = mimetypes.guess_type(file.name)[0] or "application/octet-stream"
    return File(sha256=file.sha256, name=file.name, media_type=media_type, size=file.packed.size)


def _chosen(feedback: Feedback, contents: Contents) -> list[_Chosen]:
    places = {
        file: (folder, place)
        for folder, files in contents.folders.items()
        for place, file in enumerate(files)
    }
    return [
        _Chosen(id_, work.name, places[files[0]][0], [places[file][1] for file in files])
        for id_, (work, files) in feedback.items()
    ]


def _interrupted(error: LmsError, name: str) -> LmsError:
    """An error with a button that repeats the command. `name` is the student whose file is missing."""
    if error.code == "UNAUTHENTICATED":
        return error
    wait = [_("Try again in {span}.", span=duration(error.retry_after))] if error.retry_after else []
    message = [
        _("I stopped before the feedback for {student}: {reason}", student=name, reason=error.message),
        *wait,
        _("Nothing is imported until all files are uploaded. “Try again” continues with this one."),
    ]
    return LmsError("UNAVAILABLE", "INTERRUPTED", "\n".join(message))


def _files_of_students(feedback: Mapping[str, tuple[object, Sequence[FeedbackFile]]]) -> str:
    """ "3 files for 2 students"."""
    # The members of a team get the same files.
    files = {file for _work, files in feedback.values() for file in files}
    return _(
        "{files} for {students}",
        files=ngettext("{count} feedback file", "{count} feedback files", len(files)),
        students=ngettext("{count} student", "{count} students", len(feedback)),
    )


def _feedback_rows(feedback: Feedback) -> list[Content]:
    ordered = in_name_order(feedback.values(), lambda each: (each[0].name, each[0].newest.student))
    return first_rows([Row(work.name, [file.name for file in files]) for work, files in ordered], LINES_SHOWN)


def _left_out(matched: Matched) -> list[Content]:
    """The files that are not attached, and why."""
    return [
        *first_rows(
            [*map(Row, matched.ungraded)], LINES_SHOWN, _("No grade yet, so the feedback has to wait:")
        ),
        *(
            [_("Enter the points in the CSV file, or use /grade. Then send the archive again.")]
            if matched.ungraded
            else []
        ),
        *first_rows([*map(Row, matched.skipped)], LINES_SHOWN, _("Skipped:")),
        *unless_zero(
            "{count} file is attached already.", "{count} files are attached already.", matched.attached
        ),
        *unless_zero(
            "{count} unchanged file of a student is ignored.",
            "{count} unchanged files of students are ignored.",
            matched.submitted,
        ),
    ]
