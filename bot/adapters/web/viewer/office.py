"""Gives a job the pages of its office file."""

import asyncio
from contextlib import ExitStack
from dataclasses import replace

from bot.adapters.web.viewer.jobs import Job
from bot.chat import Chat
from bot.content.files.office_pages import NoPages, OfficeFile, member_paths, pages_of
from bot.core.files.file_content import digest_of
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
    return replace(job, pages=pages_of(chat, file, stack), lacks_math=libreoffice.lacks_math())
