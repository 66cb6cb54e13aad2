"""Tables whose cells have borders, drawn or implied."""

from bisect import bisect
from collections import defaultdict
from collections.abc import Iterator
from itertools import pairwise

from documents.formats.pdf.layout import (
    TOUCH,
    Grid,
    Line,
    Page,
    Rule,
    Table,
    Word,
    is_bold,
    joined,
    lines_of,
)
from documents.formats.pdf.open_grids import stacked_grids, staggered_grids

PADDING = 14.0
"""The space on both sides of the text of a cell together, in points."""
RULES_MAX = 400
"""More rules in one direction are a drawing, not a table."""
CELL_WORDS_MAX = 150
"""A box with more words, and most words of its grid, is a frame around ordinary text."""
REPEATED_WORDS_MAX = 10
"""A short cell that spans several rows is repeated in each."""

_Cell = tuple[float, float, float]
"""Left, right and top."""


def take_ruled_tables(page: Page) -> None:
    """Moves the words of ruled tables from the page's lines to its tables."""
    horizontals, verticals = _merged(page.horizontals), _merged(page.verticals)
    if max(len(horizontals), len(verticals)) > RULES_MAX:
        return
    words = [word for line in page.lines for word in line.words]
    ends: list[float] = []
    for across, down in [
        *stacked_grids(horizontals, verticals, words),
        *_grids(horizontals, verticals),
        *staggered_grids(words),
    ]:
        left, right = min(rule.start for rule in across), max(rule.end for rule in across)
        top = min(across[0].at, *(rule.start for rule in down))
        bottom = max(across[-1].at, *(rule.end for rule in down))
        inside = [word for word in words if left < word.middle < right and top < word.height < bottom]
        borders = _merged([Rule(left, top, bottom), *down, Rule(right, top, bottom)])
        roofs = _merged([Rule(top, left, right), *across, Rule(bottom, left, right)])
        is_free = not any(
            table.baseline < bottom and top < end and table.left < right and left < table.right
            for table, end in zip(page.tables, ends, strict=True)
        )
        is_drawn = down[0] in verticals
        if inside and (is_free or is_drawn) and (rows := _rows(inside, roofs, borders, is_open=not is_drawn)):
            texts = [[_cell_text(cell, borders) for cell in row] for row in rows]
            bold = [is_bold(line for cell in row for line in cell) for row in rows]
            order = min(word.order for word in inside)
            page.tables.append(Table(texts, bold[0] and not all(bold), left, right, top, order))
            ends.append(bottom)
            in_table = set(map(id, inside))
            words = [word for word in words if id(word) not in in_table]
    if page.tables:
        page.lines = lines_of(words)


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


def _grids(horizontals: list[Rule], verticals: list[Rule]) -> list[Grid]:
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
            has_roof = any(
                rule.start < left + PADDING / 2 and right - PADDING / 2 < rule.end for rule in roofs
            )
            bands[-1].append((left, right, top) if has_roof else above.get((left, right), (left, right, top)))
    if not bands or not all(bands):
        return []
    content: dict[_Cell, list[Word]] = defaultdict(list)
    for word in words:
        band = bands[max(0, bisect(heights, word.height, hi=len(bands)) - 1)]
        content[band[max(0, bisect(band, (word.middle,)) - 1)]].append(word)
    if max(map(len, content.values())) > max(CELL_WORDS_MAX, len(words) / 2):
        return []
    rows: list[list[list[Line]]] = []
    for top, band in zip(heights, bands, strict=False):
        if any(cell[2] == top and cell in content for cell in band):
            shown = [
                (cell, content.get(cell, []))
                for cell in band
                if cell in content or cell[1] - cell[0] > PADDING
            ]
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
