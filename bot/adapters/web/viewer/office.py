"""Gives a job the pages of its office file, and starts conversions ahead of the reader."""

from __future__ import annotations

import asyncio
from contextlib import ExitStack, suppress
from dataclasses import replace

from bot.adapters.web.viewer.jobs import Job
from bot.chat import Chat
from bot.client import LmsError, Submission
from bot.content.files.office_pages import Converting, NoPages, OfficeFile, member_paths, pages_of
from bot.content.files.stored_content import stored_content
from bot.core.file_content import digest_of
from documents import libreoffice
from documents.formats import Format, format_of
from documents.libreoffice.sources import can_have_pages


async def with_pages(chat: Chat, job: Job, stack: ExitStack) -> Job:
    """The pages stay open until the stack ends. Raises Converting."""
    number = job.place.member if format_of(job.name) is Format.ZIP else None
    if job.place.as_text or (number is None and not can_have_pages(job.name, is_work=job.is_work)):
        return job
    if libreoffice.library() is None:
        return replace(job, pages=NoPages.NOT_INSTALLED)
    sha256 = job.version or await asyncio.to_thread(digest_of, job.content)
    file = OfficeFile(job.name, job.content, sha256, job.is_work)
    if number is not None and number < len(paths := await member_paths(job.name, job.content, sha256)):
        file = replace(file, member=paths[number])
    return replace(job, pages=pages_of(chat, file, stack))


async def convert_ahead(chat: Chat, work: Submission) -> None:
    """The desk asks for the parts of the next submission while the grader reads the present one."""
    for file in work.files:
        if can_have_pages(file.name, is_work=True) and libreoffice.library():
            with ExitStack() as stack, suppress(Converting, LmsError):
                content = await stored_content(chat.lms, work.id, file.sha256)
                pages_of(chat, OfficeFile(file.name, content, file.sha256, is_work=True), stack)
