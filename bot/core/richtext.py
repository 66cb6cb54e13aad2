"""Formatted text as a list of spans and blocks.

Each adapter renders them in its own way, so text from users can never become markup.
"""

import json
import re
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, fields, is_dataclass, replace
from datetime import datetime
from enum import Enum
from functools import cache
from itertools import accumulate, chain, groupby, pairwise
from operator import attrgetter, is_
from typing import Any, ClassVar

from bot.core.i18n import AnyText
from bot.core.sentences import CommandName, Sentence, TimeLeft
from documents.formulas import FORMULA
from documents.text_files import without_control_characters as without_control_characters  # noqa: PLC0414

Marks = tuple[tuple[int, int], ...]
"""The start and end of each highlighted part of a text, in order and without overlap."""

_CONTROL = re.compile(r"[\x00-\x1f\x7f-\x9f]")
_DIRECTION = re.compile(r"[\u202a-\u202e\u2066-\u2069\ud800-\udfff]")


class Style(Enum):
    PLAIN = "plain"
    """With a detail, it is the mark of a `formatted_quote`. The detail is the number of spans after it."""
    BOLD = "bold"
    ITALIC = "italic"
    CODE = "code"
    """The detail is its language, if that is known."""
    QUOTE = "quote"
    SPOILER = "spoiler"
    """Hidden until the reader taps it, if the chat service can do that."""
    LINK = "link"
    """The detail is the address. It also follows in brackets, as a link that a page leaves out."""
    FORMULA = "formula"
    """The detail is LaTeX between `$`, or between `$$` for a line of its own."""
    TABLE = "table"
    """The detail is the rows as JSON, first the header."""

    @property
    def basic(self) -> Style:
        """The style in which a service other than a page shows the text."""
        return _BASIC.get(self, self)


_BASIC = {Style.LINK: Style.PLAIN, Style.FORMULA: Style.ITALIC, Style.TABLE: Style.CODE}


@dataclass(frozen=True, slots=True)
class Span:
    text: str
    style: Style = Style.PLAIN
    detail: str = field(default="", compare=False)
    """What only a page shows. Other services show `text`."""
    marks: Marks = ()
    """Only a quote or code has marks."""
    is_command: bool = field(default=False, compare=False)
    """The text is a command that a sentence of the bot names. A page shows its title."""
    deadline: datetime | None = field(default=None, compare=False)
    """The text is the time until then. A page counts it down."""

    def part(self, start: int, end: int) -> Span:
        """The span with a piece of its text. A piece of a formula or a table is only text."""
        text = self.text[start:end]
        if text != self.text and self.style in {Style.FORMULA, Style.TABLE}:
            return Span(text, self.style.basic)
        marks = ((max(low, start) - start, min(high, end) - start) for low, high in self.marks)
        return replace(self, text=text, marks=tuple((low, high) for low, high in marks if low < high))

    def runs(self, unbroken: Iterable[tuple[int, int]] = ()) -> list[tuple[int, int, bool]]:
        """Cuts the text at its marks, and returns each piece's start, its end and whether it is marked. A
        mark that reaches into one of the `unbroken` ranges gets all of that range."""
        bounds = list(chain.from_iterable(self.marks))
        for low, high in unbroken:
            bounds = [
                (high if at % 2 else low) if low < each < high else each for at, each in enumerate(bounds)
            ]
        pieces = pairwise(accumulate((0, *bounds, len(self.text)), max))
        return [(start, end, at % 2 == 1) for at, (start, end) in enumerate(pieces) if start < end]


class Block(ABC):
    """A part of a text that a page draws itself, such as a list. It is a frozen dataclass, whose fields the
    page gets. `bot.core.blocks` has the common ones."""

    __slots__ = ()

    name_in_page: ClassVar[str] = ""
    """The `kind` by which the page chooses its component, if that is not the name of the class."""

    @property
    @abstractmethod
    def text(self) -> Text:
        """The same as spans, for other services and for programs."""

    @property
    def has_text(self) -> bool:
        return bool(self.text.parts)


class Verbatim:
    """A dataclass in a block that has neither references nor buttons, such as a question of a quiz.
    `rewritten` and `strings_in` do not look into it."""

    __slots__ = ()


@dataclass(frozen=True, slots=True)
class Text:
    """Line breaks are part of the spans' text."""

    parts: tuple[Span | Block, ...] = ()

    def __hash__(self) -> int:
        """A block can have lists, which have no hash."""
        return hash(self.spans)

    def __add__(self, other: Text) -> Text:
        return Text(self.parts + other.parts)

    def replace(self, old: Text, new: Text) -> Text:
        """Replaces the first run of the parts of `old` with `new`."""
        size = len(old.parts)
        for at in range(len(self.parts) - size + 1):
            if self.parts[at : at + size] == old.parts:
                return Text(self.parts[:at] + new.parts + self.parts[at + size :])
        return self

    @property
    def spans(self) -> tuple[Span, ...]:
        """With the text of each block in its place."""
        return tuple(
            span for part in self.parts for span in ((part,) if isinstance(part, Span) else part.text.spans)
        )

    @property
    def plain(self) -> str:
        return "".join(span.text for span in self.spans)


Content = Text | Block | AnyText


def plain(text: AnyText) -> Text:
    return Text(_spans(text, Style.PLAIN))


def bold(text: AnyText) -> Text:
    return Text(_spans(text, Style.BOLD))


def italic(text: AnyText) -> Text:
    return Text(_spans(text, Style.ITALIC))


def _spans(text: AnyText, style: Style) -> tuple[Span, ...]:
    """Returns one span for each command or time left in the text, and one for the words between them."""
    words = str(text)
    if not isinstance(words, Sentence):
        return (Span(words, style),)
    spans = []
    for (is_command, deadline), parts in groupby(words.parts, _beside_the_words):
        if run := "".join(parts):
            spans.append(Span(run, style, is_command=is_command, deadline=deadline))
    return tuple(spans)


def _beside_the_words(part: str) -> tuple[bool, datetime | None]:
    return isinstance(part, CommandName), part.deadline if isinstance(part, TimeLeft) else None


def code(text: AnyText, language: str = "", *, marks: Marks = ()) -> Text:
    return Text((Span(str(text), Style.CODE, language, marks),))


def link(words: AnyText, address: str) -> Text:
    return Text(tuple(Span(text, Style.LINK, address) for text in (str(words), f" ({address})")))


def with_formulas(text: str) -> Text:
    """A page typesets the formulas in the text, which must be by staff. Other services show them as typed."""
    spans, end = [], 0
    for found in FORMULA.finditer(text):
        spans += [Span(text[end : found.start()]), Span(found[0], Style.FORMULA, found[0])]
        end = found.end()
    return Text((*spans, Span(text[end:])))


def table(columns: str, rows: Sequence[Sequence[str]]) -> Text:
    """`columns` is the table as text with aligned columns."""
    return Text((Span(columns, Style.TABLE, json.dumps(rows, ensure_ascii=False)),))


def quote(text: AnyText, *, marks: Marks = ()) -> Text:
    """What somebody has written. A page typesets its formulas, and trusts none of them."""
    return Text((Span(str(text), Style.QUOTE, marks=marks),))


def formatted_quote(text: Text) -> Text:
    """`text` begins with white space. Services other than a page show ">" before it."""
    return Text((Span(">", detail=str(len(text.spans))), *text.spans))


def spoiler(text: AnyText) -> Text:
    return Text((Span(str(text), Style.SPOILER),))


def join(parts: Iterable[Content], separator: str = "") -> Text:
    """Join texts; strings become plain text. A block without text, such as an empty list, gets no
    separator."""
    joined: list[Span | Block] = []
    has_begun = False
    for part in parts:
        if isinstance(part, Block) and not part.has_text:
            joined.append(part)
            continue
        if has_begun and separator:
            joined.append(Span(separator))
        if isinstance(part, Text):
            joined += part.parts
        elif isinstance(part, Block):
            joined.append(part)
        else:
            joined += _spans(part, Style.PLAIN)
        has_begun = has_begun or not isinstance(part, Text) or bool(part.parts)
    return Text(tuple(joined))


def lines(*parts: Content) -> Text:
    return join(parts, "\n")


def compacted(text: Text) -> Text:
    """The same text with one span for each run of plain ones. It must have no `formatted_quote`."""
    parts: list[Span] = []
    for is_plain, run in groupby(text.spans, lambda span: span.style is Style.PLAIN):
        spans = list(run)
        parts += [Span("".join(span.text for span in spans))] if is_plain else spans
    return Text(tuple(parts))


def rewritten[T](value: T, changes: Mapping[type, Callable[[Any], Any]]) -> T:
    """The text or block with changes at any depth. A value of a type in `changes` is replaced by the result
    of that function. A None in a sequence is left out. What has no change is not copied."""
    kind: type = str if isinstance(value, str) else type(value)
    new: Any = value
    if change := changes.get(kind):
        new = change(value)
    elif (read_parts := _parts_reader(kind)) and (before := read_parts(value)):
        after = [rewritten(each, changes) for each in before]
        if not all(map(is_, before, after, strict=False)):
            new = tuple(each for each in after if each is not None) if before is value else kind(*after)
    return new  # type: ignore[no-any-return]


def strings_in(value: object) -> list[str]:
    """The strings of a text or block, at any depth. Of a span, that is only its text."""
    found, unread = [], [value]
    while unread:
        each = unread.pop()
        if isinstance(each, str):
            found.append(each)
        elif isinstance(each, Span):
            found.append(each.text)
        elif each is not None:
            kind: type = type(each)
            if read_parts := _parts_reader(kind):
                unread += reversed(read_parts(each))
    return found


@cache
def _parts_reader(kind: type) -> Callable[[Any], Sequence[object]] | None:
    """The function that returns the items of a sequence or the fields of a dataclass. None for other
    types."""
    if issubclass(kind, tuple | list):
        return lambda items: items
    if not is_dataclass(kind) or issubclass(kind, Verbatim) or not fields(kind):
        return None
    read = attrgetter(*(each.name for each in fields(kind)))
    return read if len(fields(kind)) > 1 else lambda value: (read(value),)


def label(words: str) -> str:
    """A label for a button: one line, without characters that reverse the direction of text."""
    return " ".join(_CONTROL.sub(" ", _DIRECTION.sub("", words)).split()) or "…"


def changes_direction(character: str) -> bool:
    """Whether the character changes the direction of text, or is a lone surrogate."""
    return _DIRECTION.match(character) is not None


def units(text: str) -> int:
    """The length in UTF-16 code units, as Telegram counts it."""
    return len(text) + sum(ord(character) > 0xFFFF for character in text)


def split(text: Text, units_max: int) -> list[Text]:
    """Split `text` into pieces of at most `units_max` UTF-16 code units (at least 2), after a line or word if
    possible.

    The joined pieces are the text.
    """
    pieces: list[Text] = []
    piece: list[Span] = []
    room = units_max
    for span in text.spans:
        rest, start = span.text, 0
        while units(rest) > room:
            cut = _cut(rest, room, must=not piece)
            if cut:
                piece.append(span.part(start, start + cut))
            pieces.append(Text(tuple(piece)))
            piece, room, rest, start = [], units_max, rest[cut:], start + cut
        if rest:
            piece.append(span.part(start, len(span.text)))
            room -= units(rest)
    if piece or not pieces:
        pieces.append(Text(tuple(piece)))
    return pieces


def _cut(text: str, room: int, must: bool) -> int:
    """The number of characters of `text` that fit into `room` units; at least one if `must`."""
    fits = sum(used <= room for used in accumulate(map(units, text[:room])))
    for mark in ("\n\n", "\n", " "):
        at = text.rfind(mark, 0, fits)
        # Not in the first half: a short piece is worse than a split word.
        if at >= fits // 2:
            return min(at + len(mark), fits)
    return fits if must or fits > 16 else 0
