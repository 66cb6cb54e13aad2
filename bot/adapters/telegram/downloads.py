"""Fetches the files that users have sent.

Telegram's own server offers them for download. A Bot API server that an operator runs does not: with
`--local` it names a path on its disk instead.
"""

import asyncio
from pathlib import Path

from telegram import Bot
from telegram.error import BadRequest, InvalidToken, TelegramError

from bot.adapters.telegram.api_calls import is_error, with_retry
from bot.core.files.file_content import content_at
from bot.core.i18n import _
from bot.core.messages import FileRef, FileUnavailable, file_too_large
from documents.large_files import Content
from protos.shared.logs import Logger

log = Logger(__name__)

DOWNLOAD_SECONDS = 60.0
BYTES_PER_SECOND_MIN = 1024 * 1024
"""Large files get more time."""


async def download(bot: Bot, file: FileRef, bytes_max: int) -> Content:
    """Raises FileUnavailable. Paths are not logged, because they contain the token."""
    if file.size > bytes_max:
        raise FileUnavailable(file_too_large(file.name, bytes_max))
    seconds = DOWNLOAD_SECONDS + max(file.size, 0) / BYTES_PER_SECOND_MIN
    try:
        async with asyncio.timeout(seconds):
            # The server answers only when it has the whole file itself.
            found = await with_retry(lambda: bot.get_file(file.handle, read_timeout=seconds))
            path = Path(found.file_path or "")
            if path.is_absolute():
                content = await asyncio.to_thread(content_at, path)
            elif found.file_path:
                content = bytes(await with_retry(lambda: found.download_as_bytearray(read_timeout=seconds)))
            else:
                raise FileUnavailable(_lost(file))
    except BadRequest as refusal:
        if is_error(refusal, "file is too big"):
            raise FileUnavailable(file_too_large(file.name, bytes_max)) from refusal
        raise FileUnavailable(_lost(file)) from refusal
    except (TelegramError, OSError) as failure:
        # The library raises InvalidToken for "not found".
        if not isinstance(failure, InvalidToken | PermissionError):
            raise FileUnavailable(_lost(file)) from failure
        log.error(
            "the Bot API server has a file that the bot cannot get. If you run that server, start it with "
            "--local, and let the bot read its --dir under the same path"
        )
        raise FileUnavailable(
            _(
                "I cannot get {name} from Telegram, because of a fault on our side. Please tell an "
                "administrator: the bot's log says more.",
                name=file.name,
            )
        ) from None
    if len(content) > bytes_max:
        raise FileUnavailable(file_too_large(file.name, bytes_max))
    return content


def _lost(file: FileRef) -> str:
    return _("I could not get {name} from Telegram. Please send it again.", name=file.name)
