"""What became of each line of a quiz's file.

A reader claims lines for a question, or sets them aside. A line that it does not mention is left out and
named, so no reader can lose one by overlooking it.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import dropwhile, groupby
from typing import NamedTuple

from bot.client import QuizQuestion
from bot.core import phrases
from bot.core.i18n import _, ngettext

RANGES_MAX = 40
QUOTED_MAX = 10
"""So many places that are left out are quoted. The others are listed by their numbers."""


class Line(NamedTuple):
    """A line that is not blank. In a table, each cell is one, and in XML each line of a text."""

    number: int
    text: str
    place: int = 0
    """Tells the parts of one line apart."""
    file: str = ""
    """Its name, if an archive has several."""


@dataclass(frozen=True, slots=True)
class Aside:
    """Lines that are not in the quiz, or not in full."""

    lines: Sequence[Line]
    why: str = ""
    """Empty for comments, and for settings that do not change what is asked or what is right."""


@dataclass(frozen=True, slots=True)
class Imported:
    """A question of a file, or why a quiz cannot have it."""

    name: str
    """Its title or its text."""
    question: QuizQuestion | None
    lines: Sequence[Line]
    why_not: str = ""
    losses: Sequence[Aside] = ()
    """What the file has for this question, and the quiz does not."""
    remarks: Sequence[str] = ()
    """How its file was read. The same remark of several questions is shown once."""
    is_as_meant: bool = False
    """Its author has said that no line of it is a key."""
    draw: int = 0
    """How many questions of its group a student gets."""
    options: Mapping[str, int] = field(default_factory=dict)
    """The settings of the quiz that it comes from, by the names in `settings`."""

    @property
    def all_lines(self) -> list[Line]:
        return [*self.lines, *(line for loss in self.losses for line in loss.lines)]


class Reading(NamedTuple):
    """All lines of a file, and what a reader makes of them."""

    lines: Sequence[Line]
    parts: Iterable[Imported | Aside]
    title: str = ""


def lines_of(text: str) -> list[Line]:
    return [Line(number, line) for number, line in enumerate(text.splitlines(), start=1) if line.strip()]


class Ledger:
    """Records which lines are accounted for, and names lines by their numbers."""

    def __init__(self, lines: Sequence[Line]) -> None:
        self._lines = lines
        self._claimed: set[Line] = set()
        rows = dict.fromkeys((line.file, line.number) for line in lines)
        self._ranks = {row: rank for rank, row in enumerate(rows)}

    def claim(self, lines: Iterable[Line]) -> None:
        self._claimed.update(lines)

    def claim_rest(self, lines: Iterable[Line]) -> list[Line]:
        """Claims and returns all free lines from the first of these on."""
        given = set(lines)
        below = dropwhile(lambda line: line not in given, self._lines)
        rest = [line for line in below if line not in self._claimed]
        self.claim(rest)
        return rest

    def unclaimed(self, title: str = "") -> list[str]:
        """Sentences that name all lines without a claim, except one that is just the quiz's title."""
        runs = [
            list(run)
            for is_free, run in groupby(
                self._lines, lambda line: line not in self._claimed and line.text.strip("#* ") != title
            )
            if is_free
        ]
        named = [
            _(
                "Not part of a question, and left out: {lines} (“{text}”).",
                lines=self.numbers(run),
                text=phrases.shorten(run[0].text.strip()),
            )
            for run in runs[:QUOTED_MAX]
        ]
        if others := [line for run in runs[QUOTED_MAX:] for line in run]:
            named.append(_("Also left out: {lines}.", lines=self.numbers(others)))
        return named

    def numbers(self, lines: Iterable[Line]) -> str:
        """ "lines 3, 7–9". A range includes blank lines."""
        rows = sorted({(line.file, line.number) for line in lines}, key=self._ranks.__getitem__)
        named = []
        for file, of_file in groupby(rows, lambda row: row[0]):
            runs = groupby(enumerate(of_file), lambda each: self._ranks[each[1]] - each[0])
            ranges = [[number for _at, (_file, number) in run] for _key, run in runs]
            written = [f"{run[0]}–{run[-1]}" if run[1:] else str(run[0]) for run in ranges]
            if len(written) > RANGES_MAX:
                written[RANGES_MAX - 1 : -1] = ["…"]
            count = sum(map(len, ranges))
            words = ngettext("line {numbers}", "lines {numbers}", count, numbers=", ".join(written))
            named.append(f"{phrases.shorten(file)}, {words}" if file else words)
        return "; ".join(named)
