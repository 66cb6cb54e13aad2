"""Restores the text that a person typed from the text and the entities of their messages.

Telegram's apps take `**`, `__`, `||`, `~~` and backticks out of a message, and send entities instead. So
`x**2 + y**2` arrives as `x2 + y2` with a bold part. Formatting from an app's menu gives the same entities,
and gets the same markers.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import accumulate

from telegram import Message, MessageEntity

from bot.adapters.telegram.pieces import MESSAGE_UNITS_MAX
from bot.core.richtext import units
from documents import fences

_MARKERS: dict[str, str] = {
    MessageEntity.SPOILER: "||",
    MessageEntity.STRIKETHROUGH: "~~",
    MessageEntity.BOLD: "**",
    MessageEntity.ITALIC: "__",
    MessageEntity.TEXT_LINK: "",
    MessageEntity.CODE: "`",
    MessageEntity.PRE: fences.BACKTICKS,
}
"""If several have the same extent, the first one is the outermost."""
_CODE = frozenset({MessageEntity.CODE, MessageEntity.PRE})
_STYLES = frozenset(_MARKERS) - _CODE - {MessageEntity.TEXT_LINK}
_LANGUAGE_LINE = re.compile(r"[\w+#-]*\n")
_COMMAND = re.compile(r"/\w+(@\w+)?(\s|$)", re.ASCII)


@dataclass(frozen=True, slots=True)
class _Range:
    """An entity, counted in characters."""

    kind: str
    start: int
    end: int
    detail: str
    """The language of a block of code, or the URL of a link."""


def typed_text(pieces: Sequence[Message]) -> str:
    """The text or caption with its markers, and with the URLs of links after their labels.

    `pieces` are one message, or those into which an app has split a long text.
    """
    text, ranges = _joined(pieces)
    ranges = [each for each in _whole_styles(text, ranges) if not _is_pasted_command(text, each)]
    text = _with_indented_blocks(text, ranges)
    order = list(_MARKERS)
    ranges.sort(key=lambda each: (each.start, -each.end, order.index(each.kind)))
    markers: list[tuple[int, int, str]] = []
    for depth, each in enumerate(ranges, start=1):
        opening, closing = _markers(text, each)
        # At one place, closing markers come first, and the inner one of them.
        markers += [(each.start, depth, opening), (each.end, -depth, closing)]
    parts, done = [], 0
    for at, _depth, marker in sorted(markers):
        parts += [text[done:at], marker]
        done = at
    return "".join([*parts, text[done:]])


def shown_text(pieces: Sequence[Message]) -> str:
    """The text or caption without markers, as the chat shows it."""
    return _joined(pieces)[0]


def _joined(pieces: Sequence[Message]) -> tuple[str, list[_Range]]:
    """The app removes white space where it splits a text, so this adds a line break. Only a piece of the
    maximum length can end within a word. An entity across the split is one again."""
    text, before = "", ""
    ranges: list[_Range] = []
    for piece in pieces:
        cut = len(text)
        if before and not (units(before) == MESSAGE_UNITS_MAX and before[-1].isalnum()):
            text += "\n"
        unfinished = {(each.kind, each.detail): each for each in ranges if each.end == cut}
        for each in _ranges(piece):
            start = len(text) + each.start
            if each.start == 0 and (first := unfinished.pop((each.kind, each.detail), None)):
                ranges.remove(first)
                start = first.start
            ranges.append(replace(each, start=start, end=len(text) + each.end))
        before = piece.text or piece.caption or ""
        text += before
    return text, ranges


def _ranges(message: Message) -> Iterator[_Range]:
    """Telegram counts in UTF-16 units. Entities outside of the text or within a character are invalid."""
    text = message.text or message.caption or ""
    places = {offset: at for at, offset in enumerate(accumulate(map(units, text), initial=0))}
    for entity in message.entities if message.text else message.caption_entities:
        start, end = places.get(entity.offset), places.get(entity.offset + entity.length)
        if entity.type in _MARKERS and start is not None and end is not None and start < end:
            yield _Range(entity.type, start, end, entity.language or entity.url or "")


def _whole_styles(text: str, ranges: Sequence[_Range]) -> list[_Range]:
    """Telegram cuts a style into pieces at the ends of other entities, and takes it off code. This joins the
    pieces, and puts it on the code again: between two pieces, or next to a piece that ends in a space."""
    code = [each for each in ranges if each.kind in _CODE]
    code_from, code_until = {each.start: each.end for each in code}, {each.end: each.start for each in code}
    whole = [each for each in ranges if each.kind not in _STYLES]
    for kind in _STYLES:
        joined: list[_Range] = []
        for piece in sorted((each for each in ranges if each.kind == kind), key=lambda each: each.start):
            if joined and piece.start <= code_from.get(joined[-1].end, joined[-1].end):
                joined[-1] = replace(joined[-1], end=max(joined[-1].end, piece.end))
            else:
                joined.append(piece)
        for each in joined:
            start = code_until.get(each.start, each.start) if text[each.start].isspace() else each.start
            end = code_from.get(each.end, each.end) if text[each.end - 1].isspace() else each.end
            whole.append(replace(each, start=start, end=end))
    return whole


def _with_indented_blocks(text: str, ranges: Sequence[_Range]) -> str:
    """The Android app turns the space before a block of code into a line break. That was a space if it leaves
    only indentation or the mark of a list on its line, and the code is indented as far."""
    for block in ranges:
        if block.kind == MessageEntity.PRE and text[: block.start].endswith("\n"):
            before = text[: block.start - 1].rpartition("\n")[2]
            is_indented = text.startswith(" " * (len(before) + 1), block.start)
            if before and before.strip() in {"", "-", "*"} and is_indented:
                text = f"{text[: block.start - 1]} {text[block.start :]}"
    return text


def _is_pasted_command(text: str, formatted: _Range) -> bool:
    """A command that was copied from another message keeps its formatting, and is still a command. In
    "`/submit` fails" it is only mentioned."""
    if formatted.start or formatted.detail or not _COMMAND.match(text):
        return False
    return formatted.kind in _STYLES or formatted.end == len(text)


def _markers(text: str, formatted: _Range) -> tuple[str, str]:
    """What precedes and follows the entity."""
    if formatted.kind == MessageEntity.TEXT_LINK:
        return "", f" ({formatted.detail})" if formatted.detail else ""
    marker = _MARKERS[formatted.kind]
    code = text[formatted.start : formatted.end]
    starts_line = text[formatted.start - 1 : formatted.start] in {"", "\n"}
    ends_line = text[formatted.end : formatted.end + 1] in {"", "\n"}
    end_of_block = (
        f"\n{fences.BACKTICKS}" if ends_line and not code.rstrip(" ").endswith("\n") else fences.BACKTICKS
    )
    starts_word = not text[formatted.start - 1 : formatted.start].strip()
    if formatted.kind == MessageEntity.CODE and starts_word and ends_line and _LANGUAGE_LINE.match(code):
        # On iOS three backticks give this entity, with all that was between them.
        return fences.BACKTICKS, end_of_block
    if formatted.kind != MessageEntity.PRE:
        return marker, marker
    # The apps remove the line breaks next to the markers, but not all of them the same ones.
    if not (formatted.detail or "\n" in code or (starts_line and ends_line)):
        return marker, marker
    has_break = code.startswith("\n") and not (starts_line or formatted.detail)
    opening = f"{marker}{formatted.detail}" + ("" if has_break else "\n")
    return opening, end_of_block
