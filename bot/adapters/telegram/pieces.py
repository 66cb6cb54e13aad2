"""Cuts a text into messages that Telegram shows whole, with all their formatting."""

import re
from bisect import bisect_right
from collections.abc import Iterator

from telegram.constants import MessageLimit

from bot.adapters.telegram.api_calls import html, sendable
from bot.core.richtext import Style, Text, split, units

MESSAGE_UNITS_MAX = 4096
ENTITIES_MAX: int = MessageLimit.MESSAGE_ENTITIES
"""Telegram ignores further entities without an error, so a spoiler among them would be readable."""

_LINKED = re.compile(r"https?://|(?<![\w/])/[a-z]|@\w")
"""Addresses, commands and mentions. Telegram makes entities of them, and does not say whether these count."""


def fits(text: Text, units_max: int = MESSAGE_UNITS_MAX) -> bool:
    return units(text.plain) <= units_max and _count_entities(text) <= ENTITIES_MAX


def pieces_of(text: Text) -> list[Text]:
    """Leaves out pieces without a visible character, which Telegram rejects."""
    pieces = (piece for part in split(text, MESSAGE_UNITS_MAX) for piece in _split_by_entities(part))
    return [piece for piece in pieces if sendable(piece.plain).strip()]


def _count_entities(text: Text) -> int:
    linked = sum(len(_LINKED.findall(span.text)) for span in text.spans if span.style.basic is not Style.CODE)
    return html(text).count("</") + linked


def _split_by_entities(text: Text) -> Iterator[Text]:
    while _count_entities(text) > ENTITIES_MAX:
        cut = _cut(text)
        yield _part(text, 0, cut)
        text = _part(text, cut, len(text.plain))
    yield text


def _cut(text: Text) -> int:
    """The end of the last line within the limit of entities, or else of the last word or character."""
    words = text.plain
    end = bisect_right(range(1, len(words)), ENTITIES_MAX, key=lambda at: _count_entities(_part(text, 0, at)))
    return words.rfind("\n", 0, end) + 1 or words.rfind(" ", 0, end) + 1 or end


def _part(text: Text, start: int, end: int) -> Text:
    spans, at = [], 0
    for span in text.spans:
        if start < at + len(span.text) and at < end:
            spans.append(span.part(max(0, start - at), end - at))
        at += len(span.text)
    return Text(tuple(spans))
