"""A student presses Hand in before the files are uploaded. The page gets a stamp: the time of that press,
signed for the hashes of the files. The nodes decide for how long that time counts."""

import asyncio
import hmac
import json
import re
from collections.abc import Sequence
from dataclasses import astuple, dataclass
from typing import Annotated, NamedTuple

from bot.chat import Chat
from bot.core.files.file_content import SMALL_BYTES_MAX, digest_of
from bot.core.messages import FileRef

_STAMP = re.compile(r"([0-9]{1,15})\.([0-9]{1,15})\.[0-9a-f]{64}")


@dataclass(frozen=True, slots=True)
class SheetAnswer:
    criterion: str
    page: Annotated[int, range(1, 10_000)]


@dataclass(frozen=True, slots=True)
class ChosenFile:
    name: str
    sha256: str
    """Of the bytes that the page uploads. Those of the submission differ for a photo."""
    photo: bool = False
    turns: Annotated[int, range(4)] = 0
    answers: tuple[SheetAnswer, ...] = ()


@dataclass(frozen=True, slots=True)
class ChosenWork:
    assignment: str
    text: str
    files: tuple[ChosenFile, ...]


class Press(NamedTuple):
    at: float
    """When the web chat got it, in seconds since the epoch."""
    claimed_at: float
    """When the page says that it was made. That counts only if an instructor accepts it."""


def stamp_for(chat: Chat, work: ChosenWork, at_ms: int, claimed_ms: int) -> str:
    """The key is the session's token. Every process of the web chat can get it, and no page."""
    signed = json.dumps(["press", at_ms, claimed_ms, astuple(work)]).encode()
    return f"{at_ms}.{claimed_ms}.{hmac.digest(chat.token.encode(), signed, 'sha256').hex()}"


async def press_of(chat: Chat, work: ChosenWork, stamp: str, files: Sequence[FileRef]) -> Press | None:
    """None unless this session has pressed for exactly this work, and the files have the named bytes. Raises
    FileUnavailable."""
    if not (parts := _STAMP.fullmatch(stamp)) or len(files) != len(work.files):
        return None
    at_ms, claimed_ms = int(parts[1]), int(parts[2])
    if not hmac.compare_digest(stamp_for(chat, work, at_ms, claimed_ms), stamp):
        return None
    for file, named in zip(files, work.files, strict=True):
        content = await chat.content_of(file)
        is_small = len(content) <= SMALL_BYTES_MAX
        if named.sha256 != (digest_of(content) if is_small else await asyncio.to_thread(digest_of, content)):
            return None
    return Press(at_ms / 1000, claimed_ms / 1000)
