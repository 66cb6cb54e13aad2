"""The blocks that give a reply its structure: lists, facts and tables. A page draws them, and other services
show their `text`.

A new kind of block is a dataclass, and a component that `page/blocks.tsx` names. Charts
are in `bot.replies.figures`. A reply has at most one primary button.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from enum import Enum

from bot.core.i18n import AnyText
from bot.core.messages import Button
from bot.core.richtext import Block, Content, Text, bold, code, join, lines

BULLET = "• "
SEPARATOR = " · "
ALIGNED_CHARACTERS_MAX = 44
"""A wider table would wrap on a phone, so its text is a list."""


class Tone(Enum):
    """The colour of a badge. It shows a state, and never judges points. The words alone must be enough."""

    NEUTRAL = "neutral"
    SCORE = "score"
    """Points that count, however many they are. They have no colour."""
    DRAFT = "draft"
    """Students do not see it yet."""
    NEW = "new"
    GOOD = "good"
    WARNING = "warning"
    BAD = "bad"


@dataclass(frozen=True, slots=True)
class Badge:
    """The state of an item, in one to three words."""

    words: str
    tone: Tone = Tone.NEUTRAL


@dataclass(frozen=True, slots=True)
class When:
    """A short date, from Calendar.when or Calendar.day."""

    words: str
    zone: str = ""
    """Follows a time of day. A page leaves it out while the chat's time zone is `zone_key`."""
    zone_key: str = ""
    course_time: str = ""

    def __str__(self) -> str:
        own = f"{self.words} {self.zone}".rstrip()
        return f"{own} ({self.course_time})" if self.course_time else own


class Narrow(Enum):
    """Where a cell goes if the table has no room for its columns."""

    BELOW = "below"
    """Into one line below the row's title, where it must be clear without its column's label."""
    BESIDE = "beside"
    HIDDEN = "hidden"


@dataclass(frozen=True, slots=True)
class Column:
    label: str
    is_number: bool = False
    narrow: Narrow = Narrow.BELOW


@dataclass(frozen=True, slots=True)
class Cell:
    text: str = ""
    when: When | None = None
    badge: Badge | None = None
    share: float | None = None
    """From 0 to 1. It is drawn as a bar before the text."""


@dataclass(frozen=True, slots=True)
class Row:
    """An item of a list. In a page, a tap on it presses `button`."""

    title: str
    details: Sequence[str] = ()
    """A few words each. Empty ones are left out."""
    when: When | None = None
    badge: Badge | None = None
    body: Text | None = None
    """What somebody has written, such as feedback. It begins a new line."""
    button: Button | None = None
    actions: Sequence[Button] = ()
    """At most two further buttons."""
    action_label: str = ""
    """A page shows this instead of the label of the first action, which has to name the item elsewhere."""
    cells: Sequence[Cell] = ()
    """One for each column after the first. A page shows them instead of `details`, `when` and `badge`."""
    menu: Sequence[Button] = ()
    """Shortcuts that only the page of a place offers."""
    picture: str = ""
    """The name of an icon in `page/icons.tsx`, or "avatar" for the initials of the title."""

    @property
    def text(self) -> Text:
        after = (str(self.when or ""), self.badge.words if self.badge else "", *self.details)
        line = join((BULLET, bold(self.title), *(SEPARATOR + each for each in after if each)))
        return lines(line, self.body) if self.body else line


@dataclass(frozen=True, slots=True)
class Listing(Block):
    """A group of rows. `bot.replies.card` adds their buttons to the reply."""

    rows: Sequence[Row]
    heading: str = ""
    columns: Sequence[Column] = ()
    """With them, a page draws a table. The first one has the titles."""
    note: str = ""
    """A few words after the heading."""

    @property
    def text(self) -> Text:
        noted = join((bold(self.heading), SEPARATOR + self.note)) if self.note else bold(self.heading)
        heading = [noted] if self.heading and self.rows else []
        return lines(*heading, *(row.text for row in self.rows))

    @property
    def has_text(self) -> bool:
        return bool(self.rows)


@dataclass(frozen=True, slots=True)
class Search(Block):
    """A field that searches a list. Other services have no text for it, because one types the words there."""

    call: str
    """The data of a button, to which the words are added as the last argument."""
    label: str
    words: str = ""
    """What the list was searched for."""
    option: str = ""
    """The name of the argument for the words, if that is not the last one."""

    @property
    def text(self) -> Text:
        return Text()


@dataclass(frozen=True, slots=True)
class Fact:
    label: str
    value: Text

    @property
    def text(self) -> Text:
        """A value of several lines begins below the label."""
        gap = "\n" if "\n" in self.value.plain else " "
        return join((f"{self.label}:{gap}", self.value))


@dataclass(frozen=True, slots=True)
class Facts(Block):
    facts: Sequence[Fact]

    @property
    def text(self) -> Text:
        return lines(*(each.text for each in self.facts))


@dataclass(frozen=True, slots=True)
class Table(Block):
    """The first column names the rows. A table with more than about five columns belongs into the panel."""

    head: Sequence[str]
    rows: Sequence[Sequence[str]]

    @property
    def text(self) -> Text:
        if not self.rows:
            return Text()
        widths = [max(map(len, column)) for column in zip(self.head, *self.rows, strict=True)]
        if sum(widths) + 2 * (len(widths) - 1) > ALIGNED_CHARACTERS_MAX:
            return Listing([Row(first, self._labelled(cells)) for first, *cells in self.rows]).text
        aligned = (
            "  ".join(map(str.ljust, row, widths, strict=False)).rstrip() for row in (self.head, *self.rows)
        )
        return code("\n".join(aligned))

    def _labelled(self, cells: Sequence[str]) -> list[str]:
        return [f"{label}: {cell}" for label, cell in zip(self.head[1:], cells, strict=True) if cell]


@dataclass(frozen=True, slots=True)
class InPanel(Block):
    """What the panel shows too (Reply.document). A page that has the panel beside the chat leaves it out."""

    content: Text
    opener: str = ""
    """With these words, a page has only a button that opens the panel, also on a phone."""
    buttons: Sequence[Button] = ()
    """Those of the reply that only move through the content. A page leaves them out."""

    @property
    def text(self) -> Text:
        return self.content


@dataclass(frozen=True, slots=True)
class Attached(Block):
    """The names of the reply's files. A page leaves them out, because it draws the files."""

    names: Sequence[str]

    @property
    def text(self) -> Text:
        return lines(*self.names)


@dataclass(frozen=True, slots=True)
class Rearranged(Block):
    """The same content in two layouts, where that of a page would make poor text."""

    elsewhere: Text
    in_page: Text

    @property
    def text(self) -> Text:
        return self.elsewhere


@dataclass(frozen=True, slots=True)
class Blocks:
    """A text in the result of a query. The page gets its blocks, and not only its spans."""

    content: Text


FactPair = tuple[AnyText, Content | None]


def facts(*pairs: FactPair) -> Facts:
    """Labels and their values. A pair without a value is left out."""
    values = ((str(label), join((value,))) for label, value in pairs if value is not None)
    return Facts([Fact(label, value) for label, value in values if value.plain])


def rearranged(*parts: Content, in_page: Sequence[Content]) -> Rearranged:
    return Rearranged(lines(*parts), lines(*in_page))


def in_panel(*parts: Content) -> InPanel:
    return InPanel(lines(*parts))


def only_in_panel(opener: str, *parts: Content, buttons: Sequence[Button] = ()) -> InPanel:
    return InPanel(lines(*parts), opener, buttons)


def row_buttons(parts: Iterable[object]) -> Iterator[tuple[Button, ...]]:
    """The buttons of each row of the lists among the parts of a text."""
    for part in parts:
        if isinstance(part, InPanel):
            yield from row_buttons(part.content.parts)
        elif isinstance(part, Listing):
            rows = (tuple(each.as_choice for each in (row.button, *row.actions) if each) for row in part.rows)
            yield from filter(None, rows)
