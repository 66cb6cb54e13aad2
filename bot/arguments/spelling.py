"""Spelling correction of questions and searches, with a button that undoes it."""

import asyncio
import json
from collections.abc import Awaitable, Callable
from dataclasses import dataclass

from bot.chat import Chat
from bot.client import CorrectedWord, LmsClient, LmsError, Spelling
from bot.core.declarations.confirmation import PREPARED, Prepared
from bot.core.i18n import N_, _
from bot.core.messages import Button
from bot.core.richtext import Text, bold, join
from bot.core.turn import repeatable
from protos.limits import QUESTION_CHARACTERS_MAX
from protos.shared.logs import Logger

log = Logger(__name__)

_READ_AS = N_("Corrected spelling:")


SECONDS_MAX = 1.2
"""After this time the text is used as typed."""


async def corrected(lms: LmsClient, text: str) -> Spelling:
    """The corrected text, or the text as typed if it is long, and after any error."""
    if len(text) > QUESTION_CHARACTERS_MAX:
        return Spelling(text)
    try:
        async with asyncio.timeout(SECONDS_MAX):
            return await lms.correct_spelling(text)
    except LmsError as error:
        log.info("taken as typed", code=error.code, reason=error.reason)
    except TimeoutError:
        log.info("taken as typed: no answer in time")
    return Spelling(text)


def as_prepared(spelling: Spelling) -> str:
    """The correction as a Card.prepared, so that it stays the same until the user confirms."""
    return json.dumps([spelling.text, [(word.start, word.end, word.typed) for word in spelling.words]])


def from_prepared(prepared: str) -> Spelling:
    text, words = json.loads(prepared)
    return Spelling(
        text, tuple(CorrectedWord(start=start, end=end, typed=typed) for start, end, typed in words)
    )


def read_as(spelling: Spelling) -> list[Text]:
    """A line with the corrected words in bold; none without corrections."""
    if not spelling.words:
        return []
    parts: list[Text | str] = [f"{_READ_AS} "]
    end = 0
    for word in spelling.words:
        parts += [spelling.text[end : word.start], bold(spelling.text[word.start : word.end])]
        end = word.end
    return [join([part for part in (*parts, spelling.text[end:]) if part])]


@dataclass(frozen=True, slots=True)
class Found[T]:
    items: list[T]
    words: str
    """The words that were searched for."""
    read_as: list[Text]
    as_typed: list[Button]
    """The button that searches for the words as typed."""


async def search[T](
    chat: Chat, values: Prepared, words: str, find: Callable[[str], Awaitable[list[T]]]
) -> Found[T]:
    """The results for the words as typed, or for the corrected words if there are none."""
    items = await find(words)
    if items or not words or PREPARED in values:
        return Found(items, words, [], [])
    spelling = await corrected(chat.lms, words)
    items = await find(spelling.text) if spelling.words else []
    if not items:
        return Found(items, words, [], [])
    button = repeatable.again(chat, _("Search as typed"), as_prepared(Spelling(words)))
    return Found(items, spelling.text, read_as(spelling), [button])
