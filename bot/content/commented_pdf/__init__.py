"""Makes a PDF of a submission with its comments, on demand. The handed-in files are only read."""

from __future__ import annotations

import asyncio
from dataclasses import replace
from functools import partial

from bot.chat import Chat
from bot.content.commented_pdf.jobs import Job, Written, write
from bot.content.files.archives import portable_name
from bot.content.files.stored_content import stored_content
from bot.core.command import STAFF, BadValue
from bot.core.i18n import _, current_language
from bot.core.messages import OutgoingFile
from documents import worker
from documents.errors import ExtractionError
from documents.worker.limits import Limits

LIMITS = Limits(wall_seconds=60)
TURN_SECONDS = 20.0

_turn = asyncio.Lock()
"""After a release a whole class asks at once. One PDF at a time leaves memory and a core for the chat."""


async def commented_pdf(chat: Chat, submission_id: str) -> tuple[OutgoingFile, list[str]]:
    """Returns the PDF for the grade that the nodes give this user, and notes about what it lacks. Raises
    LmsError and BadValue."""
    submission, grade = await chat.lms.submission(submission_id), await chat.lms.grade(submission_id)
    try:
        async with asyncio.timeout(TURN_SECONDS):
            await _turn.acquire()
    except TimeoutError:
        raise BadValue(_("Too many requests at once. Please try again in a moment.")) from None
    try:
        contents = {
            file.sha256: await stored_content(chat.lms, submission.id, file.sha256)
            for file in submission.files
        }
        written = await _written(Job(current_language(), grade, submission.text, submission.files, contents))
    finally:
        _turn.release()
    title = grade.assignment_title + (f" {submission.id}" if chat.roles & STAFF else "")
    name = portable_name(_("{assignment} with comments", assignment=title) + ".pdf")
    return OutgoingFile(name, "application/pdf", written.content), written.notes


async def _written(job: Job) -> Written:
    """If a file ends the worker, the PDF is made without the files."""
    for each in (job, replace(job, contents={})):
        try:
            return await worker.run_async(partial(write, each), LIMITS, [f"{__name__}.document"])
        except ExtractionError:
            continue
    raise BadValue(_("I could not make the PDF. The grade in the chat has all comments."))
