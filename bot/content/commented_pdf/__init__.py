"""Makes a PDF of a submission with its comments, on demand. The handed-in files are only read."""

import asyncio
from contextlib import ExitStack
from dataclasses import replace
from functools import partial

from bot.chat import Chat
from bot.client import File, Grade, Submission
from bot.content.commented_pdf.jobs import MEMBERS_MAX, Job, Written, write
from bot.content.files.archives import portable_name
from bot.content.files.office_pages import (
    NOT_READY,
    WAIT_SECONDS,
    Converting,
    NoPages,
    OfficeFile,
    member_paths,
    pages_of,
)
from bot.content.files.stored_content import stored_content
from bot.core.bad_values import BadValue
from bot.core.declarations.roles import STAFF
from bot.core.i18n import _, current_language
from bot.core.messages import OutgoingFile
from documents import libreoffice, worker
from documents.errors import ExtractionError
from documents.formats import Format, format_of
from documents.large_files import Content
from documents.worker.limits import Limits

LIMITS = Limits(wall_seconds=60)
TURN_SECONDS = 20.0

_turn = asyncio.Lock()
"""After a release a whole class asks at once. One PDF at a time leaves memory and a core for the chat."""


async def commented_pdf(chat: Chat, submission_id: str) -> tuple[OutgoingFile, list[str]]:
    """Returns the PDF for the grade that the nodes give this user, and notes about what it lacks. Raises
    LmsError and BadValue."""
    submission, grade = (
        await chat.lms.get(Submission, submission_id),
        await chat.lms.get(Grade, submission_id),
    )
    deadline = asyncio.get_running_loop().time() + WAIT_SECONDS
    while True:
        try:
            written = await _written_in_turn(chat, submission, grade)
            break
        except Converting as conversion:
            if not await conversion.ends_before(deadline):
                raise BadValue(str(NOT_READY)) from None
    title = grade.assignment_title + (f" {submission.id}" if chat.roles & STAFF else "")
    name = portable_name(_("{assignment} with comments", assignment=title) + ".pdf")
    return OutgoingFile(name, "application/pdf", written.content), written.notes


async def _written_in_turn(chat: Chat, submission: Submission, grade: Grade) -> Written:
    try:
        async with asyncio.timeout(TURN_SECONDS):
            await _turn.acquire()
    except TimeoutError:
        raise BadValue(_("Too many requests at once. Please try again in a moment.")) from None
    with ExitStack() as stack:
        stack.callback(_turn.release)
        contents: dict[str, Content] = {}
        pages: dict[tuple[str, str], Content] = {}
        for file in submission.files:
            content = contents[file.sha256] = await stored_content(chat.lms, submission.id, file.sha256)
            for member in await _written_members(file, content, grade):
                office = OfficeFile(file.name, content, file.sha256, is_work=True, member=member)
                if not isinstance(pdf := pages_of(chat, office, stack), NoPages):
                    pages[file.sha256, member] = pdf
        job = Job(current_language(), grade, submission.text, submission.files, contents, pages)
        return await _written(replace(job, lacks_math=bool(pages) and libreoffice.lacks_math()))


async def _written_members(file: File, content: Content, grade: Grade) -> list[str]:
    """An empty path stands for a file that is no archive."""
    if format_of(file.name) is not Format.ZIP:
        return [""]
    paths = await member_paths(file.name, content, file.sha256)
    marked = {place.member for mark in grade.marks for place in mark.places}
    return [path for path in paths if len(paths) <= MEMBERS_MAX or path in marked]


async def _written(job: Job) -> Written:
    """If a file ends the worker, the PDF is made without the files."""
    for each in (job, replace(job, contents={})):
        try:
            return await worker.run_async(partial(write, each), LIMITS, [f"{__name__}.document"])
        except ExtractionError:
            continue
    raise BadValue(_("I could not make the PDF. The grade in the chat has all comments."))
