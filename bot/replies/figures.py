"""Blocks that a page draws as charts. Other services show their text."""

from collections.abc import Sequence
from dataclasses import dataclass

from bot.core.blocks import Listing, Row, Table, facts
from bot.core.i18n import _
from bot.core.messages import Button
from bot.core.richtext import Block, Text
from bot.replies.charts import Range, as_rows


@dataclass(frozen=True, slots=True)
class Figure:
    label: str
    value: str
    details: Sequence[str] = ()
    percent: int | None = None
    """The length of its bar."""
    about: Text | None = None
    """Only a page shows it, after the label."""


@dataclass(frozen=True, slots=True)
class KeyFigures(Block):
    """A few large numbers, side by side."""

    figures: Sequence[Figure]
    links: Sequence[Button] = ()
    """Buttons of the reply that explain the numbers. A page draws them beside these."""

    @property
    def text(self) -> Text:
        pairs = ((figure.label, ", ".join((figure.value, *figure.details))) for figure in self.figures)
        return facts(*pairs).text


@dataclass(frozen=True, slots=True)
class BarChart(Block):
    heading: str
    figures: Sequence[Figure]

    @property
    def text(self) -> Text:
        rows = [Row(figure.label, [figure.value, *figure.details]) for figure in self.figures]
        return Listing(rows, self.heading).text


@dataclass(frozen=True, slots=True)
class Histogram(Block):
    """How many students have a score in each range."""

    heading: str
    ranges: Sequence[Range]

    @property
    def text(self) -> Text:
        return Table((_("Score"), _("Students")), as_rows(self.ranges)).text
