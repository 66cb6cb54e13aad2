"""/download: the submissions of an assignment as a zip archive, with a folder for each student."""

from collections.abc import Sequence
from typing import TypedDict

from bot import arguments
from bot.arguments import people
from bot.arguments.sections import SECTION, by_section
from bot.arguments.timely_work import on_grades
from bot.chat import Chat
from bot.client import Assignment, Grade, Submission, User
from bot.commands.assignments.assignments import (
    CHOSEN_ASSIGNMENT,
    find_assignment,
)
from bot.commands.submissions import router
from bot.content.files.archives import numbered
from bot.content.files.sent_archives import divided, fits_in_part, packed
from bot.content.submission_archives.submission_folders import (
    Folder,
    SubmittedFile,
    folders_of,
    sheet_rows,
    works_of,
)
from bot.content.tables import csv_files
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.args import Arg
from bot.core.declarations.roles import STAFF
from bot.core.i18n import N_, _, megabytes, ngettext, unless_zero
from bot.core.messages import ArchiveMember, Button, OutgoingFile, Reply, StoredFile
from bot.replies import button, card

DOWNLOAD_BYTES_MAX = 1024 * 1024 * 1024
"""The limit for one command in Telegram. A button downloads the rest."""
ANNOUNCED_BYTES_MIN = 16 * 1024 * 1024
"""Larger downloads take a while in Telegram, so the bot first says what will come."""
ALL = "all"


class DownloadArgs(TypedDict):
    assignment: str
    attempts: str | None
    after: str | None
    mine: bool | None
    section: str | None


@router.command(
    "download",
    N_("download all submissions of an assignment as a zip archive"),
    "/download A1",
    STAFF,
    CHOSEN_ASSIGNMENT,
    Arg(
        "attempts",
        N_("Which attempts? Type all for earlier ones too; the default is the newest."),
        parse=arguments.one_of(ALL),
        required=False,
    ),
    ButtonOption("after", people.person_name),
    arguments.yes_no_option("mine", N_("Only your share of the grading: yes or no?")),
    SECTION,
    lists=("assignments",),
    title=N_("Download submissions"),
    sentence_fit=on_grades,
)
@by_section("download", unless=("mine",))
async def download(chat: Chat, values: DownloadArgs) -> Reply:
    """Sends several messages if there are several archives."""
    assignment = await find_assignment(chat, values["assignment"])
    mine = bool(values["mine"])
    work = works_of(await chat.lms.get_all(Submission, assignment_id=assignment.id, own_share=mine))
    headline = assignment.label
    if not work and mine:
        raise BadValue(_("Your share of {assignment} is empty.", assignment=headline))
    if not work:
        raise BadValue(_("Nobody has handed in {assignment} yet.", assignment=headline))
    folders = _after(folders_of(work), values["after"])
    files = [
        [_member(chat, file) for file in folder.files(all_attempts=bool(values["attempts"]))]
        for folder in folders
    ]
    chosen = len(files) if chat.streams_files else _count_within_limit(files)
    students, left = _count_students(folders[:chosen]), _count_students(folders[chosen:])
    missing = []
    if not (left or mine or assignment.past_term):
        missing = await people.students_except(chat, {each.student for each in work})
    sheets = await _sheets(chat, assignment, folders[:chosen], missing)
    members = [file for each in files[:chosen] for file in each]
    division = await divided(chat, [*sheets, *members])
    archives, size = division.parts, sum(file.size for file in members)
    summary = ngettext(
        "{count} student, {size}",
        "{count} students, {size}",
        students,
        size=phrases.format_size(size),
    )
    if size >= ANNOUNCED_BYTES_MIN and not chat.streams_files:
        coming = ngettext(
            "The zip archive comes in a moment.",
            "{count} zip archives come in a moment, one after the other.",
            len(archives),
        )
        await chat.send(card(headline, summary, coming))
    last = await _send_all_but_last(chat, assignment.id, archives)
    return card(
        headline,
        summary,
        *unless_zero(
            "One download has at most {size}. {count} student is left: choose Continue.",
            "One download has at most {size}. {count} students are left: choose Continue.",
            left,
            size=megabytes(DOWNLOAD_BYTES_MAX),
        ),
        _(
            "To return feedback, put your files into the students' folders, or enter points in {sheet}. "
            "Then zip the folders, and send the archive with /importfeedback.",
            sheet=sheets[0].path,
        ),
        buttons=[_continue(assignment.id, folders[chosen - 1], values)] if left else [],
        files=[last, *division.too_large],
    )


async def _send_all_but_last(
    chat: Chat, assignment_id: str, archives: Sequence[Sequence[ArchiveMember]]
) -> OutgoingFile:
    """Returns the last archive, for the reply. Only one is in memory at a time."""
    for number, files in enumerate(archives, start=1):
        name = numbered(f"{assignment_id}-submissions", ".zip", number, len(archives))
        archive = await packed(chat, name, files)
        if number < len(archives):
            await chat.send(card(name, files=[archive]))
    return archive


async def _sheets(
    chat: Chat, assignment: Assignment, folders: Sequence[Folder], missing: Sequence[User]
) -> list[ArchiveMember]:
    grades = await chat.lms.get_all(Grade, assignment_id=assignment.id)
    by_submission = {grade.id: grade for grade in grades}
    rows = sheet_rows(assignment, folders, missing, by_submission, chat.calendar)
    sheets = csv_files.write_in_parts(rows)
    now = chat.calendar.now().astimezone(chat.calendar.zone)
    return [
        ArchiveMember(numbered(f"{assignment.id}-grades", ".csv", number, len(sheets)), now, sheet)
        for number, sheet in enumerate(sheets, start=1)
    ]


def _member(chat: Chat, submitted: SubmittedFile) -> ArchiveMember:
    work, file = submitted.submission, submitted.file
    changed_at = work.submitted_at.astimezone(chat.calendar.zone)
    if file is None:
        return ArchiveMember(submitted.path, changed_at, work.text.encode())
    return ArchiveMember(submitted.path, changed_at, StoredFile(work.id, file.sha256), file.size)


def _after(folders: Sequence[Folder], student: str | None) -> Sequence[Folder]:
    """The folders after that of this student. Raises BadValue if there are none."""
    if student is None:
        return folders
    places = [
        place
        for place, folder in enumerate(folders, start=1)
        if any(work.student == student for work in folder.works)
    ]
    if not places or places[0] == len(folders):
        raise BadValue(_("There are no submissions after {student}.", student=phrases.shorten(student)))
    return folders[places[0] :]


def _count_students(folders: Sequence[Folder]) -> int:
    return sum(len(folder.works) for folder in folders)


def _count_within_limit(files: Sequence[Sequence[ArchiveMember]]) -> int:
    """How many folders are not larger than DOWNLOAD_BYTES_MAX together; at least one. `files` are those of
    each folder."""
    size = 0
    for count, each in enumerate(files):
        size += sum(file.size for file in each if fits_in_part(file))
        if size > DOWNLOAD_BYTES_MAX and count:
            return count
    return len(files)


def _continue(assignment_id: str, last: Folder, values: DownloadArgs) -> Button:
    options = [*([ALL] if values["attempts"] else []), *(["mine=yes"] if values["mine"] else [])]
    return button(_("Continue"), "download", assignment_id, *options, f"after={last.works[0].student}")
