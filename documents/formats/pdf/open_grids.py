"""Supplies the rules that a table does not draw. The gaps that all rows share are its vertical rules."""

from bisect import bisect
from collections import defaultdict
from collections.abc import Iterator
from itertools import groupby, pairwise
from operator import attrgetter
from typing import NamedTuple

from documents.formats.pdf.layout import TOUCH, Grid, Rule, Word, column_gaps, is_same_size

STACKED_ROWS_MIN = 3
ROW_WORDS_MAX = 150
SHORT_ROW_WORDS = 4
"""A row with so few words may have one cell only."""
ROW_HEIGHT_MAX = 12
LINE_GAP_MAX = 1.7
ROW_GAP_MAX = 3.2
"""In font sizes."""


class _Band(NamedTuple):
    top: float
    bottom: float
    words: list[Word]


def stacked_grids(horizontals: list[Rule], verticals: list[Rule], words: list[Word]) -> Iterator[Grid]:
    """Tables with rules only between their rows."""
    stacks = defaultdict(list)
    for rule in horizontals:
        stacks[round(rule.start / TOUCH), round(rule.end / TOUCH)].append(rule)
    for rules in (rules for rules in stacks.values() if len(rules) >= STACKED_ROWS_MIN):
        _, left, right = rules[0]
        inner = [rule for rule in verticals if left + TOUCH < rule.at < right - TOUCH]
        for run in _runs(_between(rules, words), left, right):
            drawn = sum(any(r.start < (top + bottom) / 2 < r.end for r in inner) for top, bottom, _ in run)
            if len(run) >= STACKED_ROWS_MIN and 2 * drawn < len(run):
                yield from _grid(run, left, right)


def _between(rules: list[Rule], words: list[Word]) -> list[_Band]:
    """The words between each two rules. The first and the last row may have a rule on one side only."""
    _, left, right = rules[0]
    inside = sorted(
        (word for word in words if word.right > left and word.left < right), key=attrgetter("height")
    )
    heights = [word.height for word in inside]
    row = min(below.at - above.at for above, below in pairwise(rules))
    places = [rules[0].at - row, *(rule.at for rule in rules), rules[-1].at + row]
    return [_Band(a, b, inside[bisect(heights, a) : bisect(heights, b)]) for a, b in pairwise(places)]


def _runs(bands: list[_Band], left: float, right: float) -> list[list[_Band]]:
    runs: list[list[_Band]] = [[]]
    for band in bands:
        words = band.words
        fits = all(word.left > left - 2 * TOUCH and word.right < right + 2 * TOUCH for word in words)
        is_short_row = (
            runs[-1]
            and band is not bands[-1]
            and 0 < len(words) <= SHORT_ROW_WORDS
            and is_same_size(words[0].style.size, runs[-1][-1].words[0].style.size)
        )
        if fits and (is_short_row or _has_cells(band)):
            runs[-1].append(band)
        else:
            runs.append([])
    return runs


def _has_cells(band: _Band) -> bool:
    is_code = all(word.style.fixed for word in band.words)
    return not is_code and len(band.words) <= ROW_WORDS_MAX and bool(column_gaps(band.words))


def _grid(rows: list[_Band], left: float, right: float) -> Iterator[Grid]:
    if gaps := column_gaps([word for row in rows if _has_cells(row) for word in row.words]):
        across = [Rule(row.top, left, right) for row in rows]
        yield across, [Rule(at, rows[0].top, rows[-1].bottom) for at in gaps]


def staggered_grids(words: list[Word]) -> Iterator[Grid]:
    """Tables without rules whose cells are centred vertically, so that their lines do not match."""
    for has_cells, group in groupby(_written_rows(words), key=_has_cells):
        runs: list[list[_Band]] = []
        for row in group if has_cells else ():
            if not runs or not -TOUCH < row.top - runs[-1][-1].bottom < ROW_GAP_MAX * row.words[0].style.size:
                runs.append([])
            runs[-1].append(row)
        for run in runs:
            if len(run) > 1 and any(map(_is_staggered, run)):
                inside = [word for row in run for word in row.words]
                yield from _grid(run, min(w.left for w in inside) - 1, max(w.right for w in inside) + 1)


def _written_rows(words: list[Word]) -> list[_Band]:
    """Programs write a table cell by cell, so a row ends where the text no longer returns upwards."""
    rows: list[_Band] = []
    before: Word | None = None
    for word in sorted(words, key=attrgetter("order")):
        size = word.style.size
        row = _Band(word.height - 0.4 * size, word.height + 0.4 * size, [word])
        is_near = before and abs(word.baseline - before.baseline) < ROW_HEIGHT_MAX * size
        wraps_in_cell = (
            before
            and 0.5 < (word.baseline - before.baseline) / size < LINE_GAP_MAX
            and any(gap < word.left for gap in column_gaps(rows[-1].words[:ROW_WORDS_MAX]))
        )
        while (
            is_near
            and rows
            and (wraps_in_cell or rows[-1].top - ROW_HEIGHT_MAX * size < row.top < rows[-1].bottom)
        ):
            last = rows.pop()
            last.words.extend(row.words)
            row = _Band(min(last.top, row.top), max(last.bottom, row.bottom), last.words)
            wraps_in_cell = False
        rows.append(row)
        before = word
    return rows


def _is_staggered(row: _Band) -> bool:
    """Whether a cell of several words starts higher than the first cell."""
    gaps = column_gaps(row.words)
    cells = defaultdict(list)
    for word in row.words:
        cells[bisect(gaps, word.left)].append(word)
    tops = {column: min(word.baseline for word in cell) for column, cell in cells.items()}
    size = row.words[0].style.size
    return any(tops[0] - tops[column] > 0.4 * size and len(cell) > 2 for column, cell in cells.items())
