"""Tables whose cells have borders."""

from __future__ import annotations

from bisect import bisect
from collections import defaultdict
from collections.abc import Iterator
from itertools import pairwise

from lms_cluster.text_extraction.pdf.layout import (
    NARROW_CELL_GAP,
    Line,
    Page,
    Rule,
    Table,
    Word,
    is_bold,
    joined,
    lines_of,
)

TOUCH = 3.0
"""Rules that are this many points apart touch."""
PADDING = 14.0
"""On both sides of the text of a cell together."""
RULES_MAX = 400
"""In each direction. More are a drawing."""
STACKED_ROWS_MIN = 3
CELL_WORDS_MAX = 150
"""A box with more words is a frame around ordinary text."""
REPEATED_WORDS_MAX = 10
"""A short cell that spans several rows is repeated in each."""

_Grid = tuple[list[Rule], list[Rule]]
"""Horizontal and vertical rules."""
_Cell = tuple[float, float, float]
"""Left, right and top."""


def take_ruled_tables(page: Page) -> None:
    """Moves the words of ruled tables from the page's lines to its tables."""
    horizontals, verticals = _merged(page.horizontals), _merged(page.verticals)
    if not horizontals or max(len(horizontals), len(verticals)) > RULES_MAX:
        return
    words = [word for line in page.lines for word in line.words]
    for across, down in [*_stacks(horizontals, verticals, words), *_grids(horizontals, verticals)]:
        left, right = min(rule.start for rule in across), max(rule.end for rule in across)
        top, bottom = min(rule.start for rule in down), max(rule.end for rule in down)
        inside = [word for word in words if left < _middle(word) < right and top < _height(word) < bottom]
        borders = _merged([Rule(left, top, bottom), *down, Rule(right, top, bottom)])
        roofs = _merged([Rule(top, left, right), *across, Rule(bottom, left, right)])
        if inside and (rows := _rows(inside, roofs, borders, is_open=down[0] not in verticals)):
            texts = [[_cell_text(cell, borders) for cell in row] for row in rows]
            bold = [is_bold(line for cell in row for line in cell) for row in rows]
            order = min(word.order for word in inside)
            page.tables.append(Table(texts, bold[0] and not all(bold), left, right, top, order))
            taken = set(map(id, inside))
            words = [word for word in words if id(word) not in taken]
    if page.tables:
        page.lines = lines_of(words)


def _stacks(horizontals: list[Rule], verticals: list[Rule], words: list[Word]) -> Iterator[_Grid]:
    """Tables with rules only between their rows. The gaps that all rows share become vertical rules."""
    stacks = defaultdict(list)
    for rule in horizontals:
        stacks[round(rule.start / TOUCH), round(rule.end / TOUCH)].append(rule)
    for rules in (rules for rules in stacks.values() if len(rules) >= STACKED_ROWS_MIN):
        _, left, right = rules[0]
        inside = sorted((w for w in words if w.right > left and w.left < right), key=_height)
        heights = [_height(word) for word in inside]
        # The first and the last row may have a rule on one side only.
        row = min(below.at - above.at for above, below in pairwise(rules))
        places = [rules[0].at - row, *(rule.at for rule in rules), rules[-1].at + row]
        bands = [(a, b, inside[bisect(heights, a) : bisect(heights, b)]) for a, b in pairwise(places)]
        run: list[tuple[float, float, list[Word]]] = []
        for band in [*bands, None]:
            is_row = band is not None and (
                _is_row(band[2], left, right) or (run and band is not bands[-1] and 0 < len(band[2]) <= 4)
            )
            if band and is_row:
                run.append(band)
                continue
            if len(run) >= STACKED_ROWS_MIN:
                top, bottom = run[0][0], run[-1][1]
                drawn = sum(
                    any(
                        left + TOUCH < v.at < right - TOUCH and v.start < (a + b) / 2 < v.end
                        for v in verticals
                    )
                    for a, b, _ in run
                )
                gaps = _gaps([word for _, _, own in run if _gaps(own) for word in own])
                if gaps and 2 * drawn < len(run):
                    yield [Rule(a, left, right) for a, _, _ in run], [Rule(at, top, bottom) for at in gaps]
            run = []


def _is_row(words: list[Word], left: float, right: float) -> bool:
    fits = all(word.left > left - 2 * TOUCH and word.right < right + 2 * TOUCH for word in words)
    is_code = all(word.style.fixed for word in words)
    return fits and not is_code and len(words) <= CELL_WORDS_MAX and bool(_gaps(words))


def _gaps(words: list[Word]) -> list[float]:
    """The middles of the gaps between columns."""
    found = []
    end = None
    for word in sorted(words, key=lambda word: word.left):
        if end is not None and word.left - end > NARROW_CELL_GAP * word.style.size:
            found.append((word.left + end) / 2)
        end = word.right if end is None else max(end, word.right)
    return found


def _cell_text(lines: list[Line], borders: list[Rule]) -> str:
    """A semicolon stands for a line break that was typed."""
    texts = [line.text for line in lines]
    for at, (above, line) in enumerate(pairwise(lines)):
        places = [rule.at for rule in borders if rule.start <= above.baseline <= rule.end + TOUCH]
        left = max((place for place in places if place <= above.left), default=above.left)
        right = min((place for place in places if place >= above.right), default=above.right)
        first = line.words[0]
        room = (right - left) - (above.right - above.left) - (first.right - first.left)
        ends_phrase = above.text[-1].isalnum() or above.text[-1] in ")”"
        if room > PADDING + line.size and ends_phrase and (first.text[0].isupper() or line.marker):
            texts[at] += ";"
    return joined(texts)


def _middle(word: Word) -> float:
    return (word.left + word.right) / 2


def _height(word: Word) -> float:
    return word.baseline - 0.3 * word.style.size


def _merged(rules: list[Rule]) -> list[Rule]:
    """Joins the pieces of each rule, and double rules."""
    aligned: list[Rule] = []
    for rule in sorted(rules):
        is_near = aligned and rule.at - aligned[-1].at <= TOUCH
        aligned.append(rule._replace(at=aligned[-1].at) if is_near else rule)
    merged: list[Rule] = []
    for rule in sorted(aligned):
        if merged and merged[-1].at == rule.at and rule.start <= merged[-1].end + TOUCH:
            merged[-1] = merged[-1]._replace(end=max(rule.end, merged[-1].end))
        else:
            merged.append(rule)
    return merged


def _grids(horizontals: list[Rule], verticals: list[Rule]) -> list[_Grid]:
    """The groups of rules that touch each other, small ones first, since a frame may surround a table."""
    groups: list[tuple[set[Rule], list[Rule]]] = []
    for down in verticals:
        crossed = {
            rule
            for rule in horizontals
            if rule.start - TOUCH <= down.at <= rule.end + TOUCH
            and down.start - TOUCH <= rule.at <= down.end + TOUCH
        }
        if crossed:
            linked = [group for group in groups if group[0] & crossed]
            groups = [group for group in groups if not group[0] & crossed]
            groups.append(
                (crossed.union(*(g[0] for g in linked)), [down, *(r for g in linked for r in g[1])])
            )
    grids = [(sorted(across), down) for across, down in groups]
    return sorted(grids, key=lambda grid: grid[0][-1].at - grid[0][0].at)


def _rows(
    words: list[Word], across: list[Rule], down: list[Rule], *, is_open: bool
) -> list[list[list[Line]]]:
    """The lines of each cell of each row. Empty if the rules do not make a table. `is_open`: the vertical
    rules are not drawn."""
    heights = sorted({rule.at for rule in across})
    bands: list[list[_Cell]] = []
    for top, bottom in pairwise(heights):
        borders = [rule.at for rule in down if rule.start <= (top + bottom) / 2 <= rule.end]
        above = {cell[:2]: cell for cell in bands[-1]} if bands else {}
        roofs = [rule for rule in across if rule.at == top]
        bands.append([])
        for left, right in pairwise(borders):
            has_roof = any(rule.start < (left + right) / 2 < rule.end for rule in roofs)
            bands[-1].append((left, right, top) if has_roof else above.get((left, right), (left, right, top)))
    if not bands or not all(bands):
        return []
    content: dict[_Cell, list[Word]] = defaultdict(list)
    for word in words:
        band = bands[max(0, bisect(heights, _height(word), hi=len(bands)) - 1)]
        content[band[max(0, bisect(band, (_middle(word),)) - 1)]].append(word)
    if max(map(len, content.values())) > CELL_WORDS_MAX:
        return []
    used = {cell[0] for cell in content}
    rows: list[list[list[Line]]] = []
    for top, band in zip(heights, bands, strict=False):
        if any(cell[2] == top and cell in content for cell in band):
            shown = [(cell, content.get(cell, [])) for cell in band if cell[0] in used]
            row = [
                lines_of(own if cell[2] == top or len(own) <= REPEATED_WORDS_MAX else [])
                for cell, own in shown
            ]
            rows += _unruled_rows(row) if (is_open or len(bands) <= 4) and rows else [row]
    return rows if any(sum(map(bool, row)) > 1 for row in rows) else []


def _unruled_rows(row: list[list[Line]]) -> Iterator[list[list[Line]]]:
    """Splits the body of a table that has no rules between its rows."""
    starts = [line.baseline - line.size / 2 for line in row[0] if not line.text[0].islower()]
    parts: list[list[list[Line]]] = [[[] for _ in row] for _ in starts]
    for column, cell in enumerate(row if len(starts) > 2 else []):
        for line in cell:
            parts[max(0, bisect(starts, line.baseline) - 1)][column].append(line)
    rest = [[cell[0].text for cell in part[1:] if cell] for part in parts]
    if parts and all(rest) and sum(texts[0][0].islower() for texts in rest) in (0, len(rest)):
        yield from parts
    else:
        yield row
