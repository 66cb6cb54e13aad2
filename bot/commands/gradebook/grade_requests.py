"""Sends imported grades to the classroom. A whole gradebook is checked in parts, and imported as one file."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from bot.arguments import number_of
from bot.chat import Chat
from bot.client import (
    File,
    GradeChange,
    GradeImportOutcome,
    ImportCounts,
    ImportedGrade,
    LmsError,
    Receipt,
    staged_import,
)
from bot.content.tables.csv_files import BadSheet, Problem, row_problems
from bot.core.bad_values import BadFiles
from bot.core.i18n import _
from bot.replies import card
from protos.limits import GRADES_MAX, STAGED_GRADES_MAX

FEEDBACK_BYTES_MAX = 300_000
"""The limit for all feedback in one request."""
REQUESTS_UNANNOUNCED = 3
"""More requests take so long that the user gets a message first."""


async def preview_all(chat: Chat, rows: Sequence[ImportedGrade], lines: Sequence[int]) -> GradeImportOutcome:
    """What an import would change. `lines` are the line numbers of the rows.

    Raises BadSheet with the errors of all requests, otherwise LmsError or BadFiles.
    """
    if len(rows) > STAGED_GRADES_MAX:
        raise BadFiles(
            _(
                "The file changes {count} grades; the limit is {limit}. Split it.",
                count=len(rows),
                limit=STAGED_GRADES_MAX,
            )
        )
    requests = list(_requests(rows))
    if len(requests) > REQUESTS_UNANNOUNCED:
        await chat.send(card(_("Checking {count} grades. This can take a few minutes.", count=len(rows))))
    counts = ImportCounts(0, 0, 0)
    changes: list[GradeChange] = []
    problems: list[Problem] = []
    conflicts: list[int] = []
    for places in requests:
        sent = [rows[place] for place in places]
        try:
            receipt = await chat.lms.previewing.import_grades(chat.request_id, sent, skip_conflicts=True)
        except LmsError as error:
            found = row_problems(error, [lines[place] for place in places])
            if not found:
                raise
            problems += found
        else:
            counts = _sum(counts, receipt.item.counts)
            changes += (replace(each, row=places[each.row]) for each in receipt.item.changes)
            conflicts += (places[row] for row in receipt.item.conflicts)
    if problems:
        raise BadSheet(sorted(problems, key=lambda problem: problem.line))
    changes.sort(key=lambda change: change.row)
    return GradeImportOutcome(counts, tuple(changes), conflicts=tuple(sorted(conflicts)))


async def import_all(
    chat: Chat, rows: Sequence[ImportedGrade], *, missing_work: bool = False
) -> Receipt[GradeImportOutcome]:
    """Imports all rows as drafts, or none. Raises LmsError."""
    requests = len(list(_requests(rows)))
    if requests == 1:
        return await chat.lms.import_grades(chat.request_id, rows, missing_work=missing_work)
    if requests > REQUESTS_UNANNOUNCED:
        await chat.send(card(_("Importing {count} grades. This can take a minute.", count=len(rows))))
    staged = await stage(chat, rows, {})
    return await chat.lms.import_staged(chat.request_id, staged, missing_work=missing_work)


async def import_zeros(chat: Chat, zeros: Sequence[ImportedGrade]) -> Receipt[GradeImportOutcome]:
    try:
        return await import_all(chat, zeros, missing_work=True)
    except LmsError as error:
        if error.code != "ABORTED":
            raise
        changed = _(
            "Nothing was saved: one of these students has just handed in, or got a grade or an extension."
        )
        raise LmsError(error.code, error.reason, changed) from error


async def stage(chat: Chat, rows: Sequence[ImportedGrade], feedback: Mapping[str, Sequence[File]]) -> File:
    """Uploads the content of an import, which changes no grade yet."""
    content = staged_import(rows, feedback)
    return await chat.lms.upload("import", "application/x-protobuf", content)


def _requests(rows: Sequence[ImportedGrade]) -> Iterator[list[int]]:
    """The places of the rows for each request.

    Ordered by assignment, because a node loads all grades of the assignments in a request.
    """
    places = list(range(len(rows)))
    if len(rows) > GRADES_MAX:
        places.sort(key=lambda place: number_of(rows[place].assignment_id))
    request: list[int] = []
    feedback_bytes = 0
    for place in places:
        size = len(rows[place].feedback.encode())
        if request and (len(request) == GRADES_MAX or feedback_bytes + size > FEEDBACK_BYTES_MAX):
            yield request
            request, feedback_bytes = [], 0
        request.append(place)
        feedback_bytes += size
    if request:
        yield request


def _sum(one: ImportCounts, other: ImportCounts) -> ImportCounts:
    return ImportCounts(one.added + other.added, one.changed + other.changed, one.unchanged + other.unchanged)
