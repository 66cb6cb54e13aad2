"""The pages of office files, for the panel, the desk and the PDF with comments.

Stored pages are found only with the digest that the nodes have just given to this user.
"""

import asyncio
import hashlib
import time
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from enum import Enum, auto
from functools import partial
from pathlib import Path

from bot.chat import Chat
from bot.client import File, LmsClient, LmsError, Submission
from bot.content.files.previews import by_path, own_work_in
from bot.content.files.stored_content import stored_content
from bot.core.i18n import N_
from documents import libreoffice, worker
from documents.errors import ExtractionError
from documents.large_files import Content, LargeFile, Output, on_disk
from documents.libreoffice.sources import can_have_pages, ending_of, source_of
from protos.shared.logs import Logger
from protos.shared.text_caches import text_cache

log = Logger(__name__)

WAIT_SECONDS = 20.0
NOT_READY = N_("The pages are still being prepared. Please try again in a moment.")


class NoPages(Enum):
    NOT_NEEDED = auto()
    NOT_INSTALLED = auto()
    FAILED = auto()


class Converting(Exception):
    """The pages are not ready. Wait without holding a turn, and ask again."""

    def __init__(self, task: asyncio.Task[None]) -> None:
        self._task = task

    async def ends_before(self, deadline: float) -> bool:
        """`deadline` is a time of the event loop."""
        seconds = deadline - asyncio.get_running_loop().time()
        return seconds > 0 and bool((await asyncio.wait([self._task], timeout=seconds))[0])


@dataclass(frozen=True, slots=True)
class OfficeFile:
    name: str
    content: Content
    sha256: str
    is_work: bool
    member: str = ""
    """Its path, if the other fields describe the archive that has it."""


def pages_of(chat: Chat, file: OfficeFile, stack: ExitStack) -> LargeFile | NoPages:
    """Returns the PDF, which stays open until the stack ends. Raises Converting."""
    name = file.member or file.name
    if not can_have_pages(name, is_work=file.is_work):
        return NoPages.NOT_NEEDED
    if chat.host.converted is None or libreoffice.library() is None:
        return NoPages.NOT_INSTALLED
    key = _key(file.sha256, name, file.member, is_work=file.is_work)
    if stored := chat.host.converted.open(key):
        return on_disk(stack.enter_context(stored)) or NoPages.FAILED
    if task := chat.host.converted.start(key, chat.username, partial(_convert, file)):
        raise Converting(task)
    return NoPages.FAILED


def convert_if_idle(chat: Chat, handed_in: Submission) -> None:
    if chat.host.converted and chat.host.converted.note_hand_in(time.monotonic()):
        convert_ahead(chat, handed_in)


def convert_ahead(chat: Chat, work: Submission, reader: str = "") -> None:
    """Starts the conversions, and waits for nothing. `reader` is the user who is about to open the work."""
    if chat.incoming.adapter in {"console", "script"}:  # its process may end at once
        return
    for file in work.files:
        if can_have_pages(file.name, is_work=True) and libreoffice.library() and chat.host.converted:
            key = _key(file.sha256, file.name, "", is_work=True)
            if stored := chat.host.converted.open(key):
                stored.close()
            else:
                chat.host.converted.start(key, reader, partial(_fetch_and_convert, chat.lms, work.id, file))


def _key(sha256: str, name: str, member: str, *, is_work: bool) -> str:
    key = hashlib.sha256(repr((sha256, member, ending_of(name), is_work)).encode()).hexdigest()
    return f"{key}-without-math" if libreoffice.lacks_math() else key


async def member_paths(name: str, content: Content, sha256: str) -> list[str]:
    """Returns the paths in an archive in the order of `by_path`; none if it cannot be read."""
    if not (kept := _kept_paths(sha256)):
        with suppress(ExtractionError):
            paths = await worker.run_async(partial(_paths_in, name, content))
            kept[:] = paths
    return kept


@text_cache(32)
def _kept_paths(_sha256: str) -> list[str]:
    """The caller fills it."""
    return []


def _paths_in(name: str, content: Content) -> list[str]:
    return list(by_path(own_work_in(name, content)[0]))


async def _fetch_and_convert(lms: LmsClient, submission_id: str, file: File, folder: Path) -> Path:
    try:
        content = await stored_content(lms, submission_id, file.sha256)
    except LmsError as error:
        raise FileNotFoundError from error
    return await _convert(OfficeFile(file.name, content, file.sha256, is_work=True), folder)


async def _convert(file: OfficeFile, folder: Path) -> Path:
    # The document can print its file's name, which may have the student's.
    source = folder / f"document{ending_of(file.member or file.name)}"
    try:
        with source.open("wb") as output:
            job = partial(_write_source, file, Output(output.write), lacks_math=libreoffice.lacks_math())
            await worker.run_async(job)
        return await libreoffice.convert(source)
    except (ExtractionError, OSError) as error:
        log.warning("an office file has no pages", reason=getattr(error, "reason", type(error).__name__))
    except LmsError as error:
        raise FileNotFoundError from error  # it says nothing about the file, so the next reader tries again
    (result := folder / "failure").touch(exist_ok=False)
    return result


def _write_source(file: OfficeFile, output: Output, *, lacks_math: bool) -> None:
    content = file.content
    if file.member:
        archive, _notes = own_work_in(file.name, content)
        content = archive.read(by_path(archive)[file.member])
    output.write(source_of(file.member or file.name, content, is_work=file.is_work, lacks_math=lacks_math))
