"""Finds the pictures of a hand-in that graders could not see, and names them on its card and its receipt."""

import asyncio
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from cachetools import LRUCache

from bot.chat import Chat
from bot.client import LmsError
from bot.content.files.photos import is_picture, is_readable
from bot.core.files.file_content import spooled
from bot.core.i18n import _, ngettext
from bot.core.messages import FileRef, FileUnavailable, Reply
from bot.core.richtext import bold, lines
from documents.errors import ExtractionError
from protos.limits import FILE_BYTES_MAX

SECONDS_MAX = 8.0
"""Pictures that are not checked by then count as readable, because the hand-in matters more."""
RESULTS_MAX = 20_000

_results = LRUCache[tuple[str, str], bool](RESULTS_MAX)
"""Whether a file is readable, by its chat and handle. A draft's card is drawn again for each new part."""


async def unreadable_pictures(chat: Chat, files: Sequence[FileRef]) -> list[str]:
    """Returns their names. A photo has its number among the pictures, as on the sheet."""
    names = []
    with suppress(TimeoutError):
        async with asyncio.timeout(SECONDS_MAX):
            for number, file in enumerate(filter(is_picture, files), 1):
                if _needs_check(chat, file) and not await _is_readable(chat, file):
                    names.append(_("Photo {number}", number=number) if file.photo else file.name)
    return names


def _needs_check(chat: Chat, file: FileRef) -> bool:
    """Telegram has encoded its photos itself. A drawing that is added as a photo has no pixels to decode."""
    is_from_telegram = file.photo and not (file.is_elsewhere or chat.has_history)
    return not (is_from_telegram or file.name.lower().endswith(".svg"))


async def _is_readable(chat: Chat, file: FileRef) -> bool:
    key = chat.incoming.chat, file.handle
    if key in _results and not file.is_editable:
        return _results[key]
    try:
        async with chat.lms.room_for(min(file.size, FILE_BYTES_MAX)):
            content = await spooled(await chat.content_of(file))
        result = _results[key] = await is_readable(file, content)
    except FileUnavailable, LmsError, ExtractionError:
        return True  # the hand-in reports a file that it cannot get
    return result


def unreadable_warning(names: Sequence[str]) -> str:
    """The line before the hand-in; empty without names."""
    if not names:
        return ""
    return ngettext(
        "{names} cannot be read, so graders would not see it. Remove it, and add a new copy.",
        "{names} cannot be read, so graders would not see them. Remove them, and add new copies.",
        len(names),
        names=", ".join(names),
    )


def naming_unreadable(receipt: Reply, names: Sequence[str]) -> Reply:
    """Adds the pictures that were handed in all the same. Such a receipt has no green tick."""
    if not names:
        return receipt
    line = _("Graders cannot see {names}. Hand in again, or tell your instructor.", names=", ".join(names))
    return replace(receipt, text=lines(receipt.text, bold(line)), is_receipt=False)
