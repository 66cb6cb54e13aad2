"""Tells instructors which parts of a file or of instructions the nodes remove for students."""

import asyncio
from collections.abc import Callable

from bot.chat import Chat
from bot.client import Assignment, File, LmsError
from bot.client.doubtful_parts import counted_part
from bot.content.files.code_pages import encoding_remarks, is_text_format
from bot.content.files.stored_content import stored_content
from bot.core.i18n import _, megabytes
from documents.errors import CannotCheck
from documents.formats import Format, format_of
from documents.hidden.findings import RemovedPart
from documents.large_files import TEXT_FILE_BYTES_MAX, Content
from documents.student_copy import can_hide_parts, findings_in
from protos.shared.logs import Logger

log = Logger(__name__)


def removed_from_file(name: str, content: Content) -> str:
    """A line that names the hidden parts of the file, empty if it has none. Call it in a thread."""
    try:
        removed = findings_in(format_of(name), content).removed
    except CannotCheck:
        if len(content) > TEXT_FILE_BYTES_MAX and format_of(name) is not Format.ZIP:
            return _(
                "Students cannot download it: a text of more than {size} cannot be checked for solutions. "
                "Split it, or remove its outputs",
                size=megabytes(TEXT_FILE_BYTES_MAX),
            )
        return _("Students cannot download it: it is broken or too large to check for solutions")
    parts = [counted_part(part, removed[part]) for part in RemovedPart if removed[part]]
    return _("Removed from the students' copy: {parts}", parts=", ".join(parts)) if parts else ""


def removed_from_text(instructions: str) -> str:
    """A line that names the hidden parts of the instructions, if they have any. Call it in a thread."""
    return removed_from_file("instructions.md", instructions.encode())


async def removed_from_stored(chat: Chat, item_id: str, file: File) -> list[str]:
    """Reads the file, and returns a line about its hidden parts if it has any."""
    if not can_hide_parts(format_of(file.name)):
        return []
    return await _about_stored(chat, item_id, file, lambda name, content: [removed_from_file(name, content)])


async def _about_stored(
    chat: Chat, item_id: str, file: File, lines_about: Callable[[str, Content], list[str]]
) -> list[str]:
    try:
        content = await stored_content(chat.lms, item_id, file.sha256)
        lines = await asyncio.to_thread(lines_about, file.name, content)
    except LmsError as error:
        # The reply may confirm a write, which has succeeded.
        log.info("an item was not checked for hidden parts", item=item_id, reason=error.reason)
        return []
    return [line for line in lines if line]


async def removed_from_assignment(chat: Chat, assignment: Assignment) -> list[str]:
    """A line for the instructions and for each file, if they have hidden parts or a guessed encoding."""
    lines = [await asyncio.to_thread(removed_from_text, assignment.instructions)]
    for file in assignment.rules.files:
        lines += [f"{line} ({file.name})" for line in await removed_from_stored(chat, assignment.id, file)]
        if is_text_format(file.name):
            remarks = await _about_stored(chat, assignment.id, file, encoding_remarks)
            lines += [f"{file.name}: {remark}" for remark in remarks]
    return [line for line in lines if line]
