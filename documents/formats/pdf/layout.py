"""What is on a page. Positions are in points from the top left corner."""

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from itertools import pairwise
from operator import attrgetter
from statistics import median_low
from typing import NamedTuple

from documents.language.scripts import gap_between
from documents.layout import BULLETS

SAME_LINE = 0.45
"""The most that baselines on one line differ. Like all distances between words and lines, in font sizes."""
CELL_GAP = 1.6
NARROW_CELL_GAP = 0.85
"""Separates cells if the other spaces of the line are much narrower, unlike in justified text."""
COLUMN_GAP = 0.7
"""Separates columns if all rows have it."""
TOUCH = 3.0
"""Rules that are this many points apart touch."""
SAME_SIZE = 0.06
"""Font sizes that differ by at most this share count as equal."""
DIVIDED = "\u00ad"
"""Ends the first part of a word that continues on the next line."""

NUMBER = re.compile(r"\(?(?:\d{1,2}|[a-zA-Z]|[ivx]{2,4}|[IVX]{2,4})[.)]|\[\d{1,3}\]")
SECTION_NUMBER = re.compile(r"(?:[A-Z]|\d{1,2})(?:\.\d{1,2})*\.?")
RELATIONS = frozenset("=≠<>≤≥≈≡∼∝")
DASHES = frozenset("-–—−")
SENTENCE_END = re.compile(r"[.!?:。！？：।؟][\"'”’)\]]*$")
_RIGHT_TO_LEFT = re.compile("[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]")
_OPEN_ADDRESS = re.compile(r"(?:://|www\.)\S*$")
_REST_OF_ADDRESS = re.compile(r"(?!\W*(?:http|www\.))\S*(?:[\w-][/_=%&?#.-]\S*\w|\w/)")


class Style(NamedTuple):
    size: float
    bold: bool = False
    italic: bool = False
    fixed: bool = False
    """Of fixed width, as code is."""
    coloured: bool = False
    underlined: bool = False

    @property
    def points(self) -> float:
        """The size, or a usual one for a bitmap font, which has the size 1."""
        return self.size if self.size > 1 else 10


@dataclass(slots=True)
class Word:
    text: str
    left: float
    right: float
    baseline: float
    style: Style
    order: int
    """The position in the file, which is mostly the reading order."""
    is_formula: bool = False

    @property
    def middle(self) -> float:
        return (self.left + self.right) / 2

    @property
    def height(self) -> float:
        """The vertical position of the middle of its small letters."""
        return self.baseline - 0.3 * self.style.size


class Rule(NamedTuple):
    """A horizontal or vertical line."""

    at: float
    start: float
    end: float


Grid = tuple[list[Rule], list[Rule]]
"""Horizontal and vertical rules."""


class Line:
    """Words on one baseline, from left to right."""

    def __init__(self, words: Sequence[Word]) -> None:
        self.words = words
        self.left = words[0].left
        self.right = words[-1].right
        self.order = words[0].order
        styles: dict[Style, int] = {}
        for word in words:
            styles[word.style] = styles.get(word.style, 0) + len(word.text)
        self.style = max(styles, key=styles.__getitem__)
        self.size = self.style.size
        self.baseline = next(word.baseline for word in words if word.style == self.style)

    @cached_property
    def text(self) -> str:
        text = " ".join([word.text for word in self.words])
        if 2 * len(_RIGHT_TO_LEFT.findall(text)) > len(text):
            return " ".join(word.text for word in reversed(self.words))
        return text

    @cached_property
    def marker(self) -> str:
        """The bullet or number, if the line looks like the start of a list item."""
        first = self.words[0]
        if len(self.words) == 1:
            return ""
        is_letter_as_bullet = first.text == "o" and first.style.fixed and not self.words[1].style.fixed
        if first.text in BULLETS or first.text in DASHES or is_letter_as_bullet:
            return "-"
        return first.text if NUMBER.fullmatch(first.text) else ""

    @cached_property
    def cells(self) -> list[Line]:
        """The parts between wide gaps."""
        gaps = [after.left - before.right for before, after in pairwise(self.words)]
        if not gaps or max(gaps) < NARROW_CELL_GAP * self.size:
            return [self]
        wide = min(CELL_GAP * self.size, max(NARROW_CELL_GAP * self.size, 2.6 * median_low(gaps)))
        is_numbered = SECTION_NUMBER.fullmatch(self.words[0].text) and gaps[0] < CELL_GAP * self.size
        cuts = [
            at
            for at, gap in enumerate(gaps, 1)
            if gap >= (CELL_GAP * self.size if SENTENCE_END.search(self.words[at - 1].text) else wide)
            and not (at == 1 and (self.marker or (is_numbered and self.style.bold)))
        ]
        return [Line(words) for words in split_at(self.words, cuts)]


@dataclass
class Table:
    rows: list[list[str]]
    has_header: bool
    """Whether the first row is set off from the others."""
    left: float
    right: float
    baseline: float
    order: int


@dataclass
class Page:
    number: int
    width: float
    height: float
    lines: list[Line]
    horizontals: list[Rule]
    verticals: list[Rule]
    asides: list[str]
    """Texts outside the reading order, such as turned labels."""
    tables: list[Table] = field(default_factory=list)
    turns: int = 0
    """The quarter turns to the right that have made its text upright."""


def split_at[T](items: Sequence[T], cuts: Iterable[int]) -> list[Sequence[T]]:
    return [items[start:end] for start, end in pairwise([0, *cuts, len(items)])]


def lines_of(words: Iterable[Word]) -> list[Line]:
    """Groups words into lines, from top to bottom."""
    rows: list[list[Word]] = []
    baseline = size = 0.0
    for word in sorted(words, key=attrgetter("baseline")):
        tolerance = SAME_LINE * max(min(size, 2 * word.style.size), word.style.size)
        if not rows or word.baseline - baseline > tolerance:
            rows.append([])
            size = 0.0
        if word.style.size > size:
            baseline, size = word.baseline, word.style.size
        rows[-1].append(word)
    return [Line(sorted(row, key=attrgetter("left"))) for row in rows]


def column_gaps(words: list[Word]) -> list[float]:
    """The middles of the gaps between columns."""
    found = []
    end = None
    for word in sorted(words, key=lambda word: word.left):
        if end is not None and word.left - end > COLUMN_GAP * word.style.size:
            found.append((word.left + end) / 2)
        end = word.right if end is None else max(end, word.right)
    return found


def is_same_size(one: float, other: float) -> bool:
    return abs(one - other) <= SAME_SIZE * max(one, other)


def is_bold(lines: Iterable[Line]) -> bool:
    weights = Counter(word.style.bold for line in lines for word in line.words)
    return weights[True] > 4 * weights[False]


def joined(texts: Iterable[str]) -> str:
    """Lines as one line, with divided words and addresses put together."""
    parts: list[str] = []
    for text in filter(None, texts):
        last = parts[-1].rpartition(" ")[2] if parts else ""
        first = text.partition(" ")[0]
        if _OPEN_ADDRESS.search(last) and (last.endswith(("-", DIVIDED)) or _REST_OF_ADDRESS.match(first)):
            parts[-1] = parts[-1].replace(DIVIDED, "-") + text
        elif last.endswith(DIVIDED):
            parts[-1] = parts[-1] + text if text[0].islower() else f"{parts[-1][:-1]}-{text}"
        elif (last.endswith("-") and last[-2:-1].isalnum()) or not gap_between(last, text):
            parts[-1] += text
        else:
            parts.append(text)
    return " ".join(parts)
