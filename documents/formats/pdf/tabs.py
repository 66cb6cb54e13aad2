"""Tables that are made by alignment, with at most horizontal rules."""

from bisect import bisect
from collections.abc import Sequence
from itertools import pairwise

from documents.formats.pdf.columns import Flow
from documents.formats.pdf.layout import Line, Rule, Table, column_gaps, is_bold, joined, split_at

ROW_GAP_MAX = 3.2
LINE_GAP_MAX = 1.45
"""The widest gap between the lines of one cell, in font sizes."""
TAB_GAP = 0.45
ALIGNED = 3.0
"""Edges that differ by fewer points are aligned."""


def with_aligned_tables(flow: Flow, rules: Sequence[Rule]) -> Flow:
    """The flow, with tables in place of their lines."""
    items: Flow = []
    at = 0
    while at < len(flow):
        lines = _table_lines(flow, at)
        if not _is_table(lines):
            items.append(flow[at])
            at += 1
            continue
        at += len(lines)
        _cut_at_columns(lines)
        if items and isinstance(above := items[-1], Line) and _is_row_above(above, lines):
            lines.insert(0, above)
            items.pop()
        items.append(_table(lines, rules))
    return items


def _cut_at_columns(lines: list[Line]) -> None:
    """A narrow gap also separates cells if the other rows have a column there."""
    rows = [line for line in lines if len(line.cells) > 1]
    edges = {round(cell.left) for line in rows for cell in line.cells[1:]}
    shared = column_gaps([word for line in rows for word in line.words]) if len(rows) > 2 else []
    for line in lines:
        line.cells = _cells_at(line, edges, shared)


def _cells_at(line: Line, edges: set[int], gaps: list[float]) -> list[Line]:
    starts = {id(cell.words[0]) for cell in line.cells}
    cuts = [
        at
        for at, (before, word) in enumerate(pairwise(line.words), 1)
        if id(word) in starts
        or (
            word.left - before.right > TAB_GAP * line.size
            and not (at == 1 and line.marker)
            and (round(word.left) in edges or any(before.right < gap < word.left for gap in gaps))
        )
    ]
    return [Line(words) for words in split_at(line.words, cuts)]


def _is_row_above(line: Line, rows: list[Line]) -> bool:
    """Whether the line is a first row whose cells are too full to leave wide gaps."""
    first = rows[0]
    gaps = [cell.left - 1 for cell in first.cells[1:]]
    cells = _cells_at(line, {round(cell.left) for cell in first.cells[1:]}, gaps)
    if len(cells) != len(first.cells) or first.baseline - line.baseline > ROW_GAP_MAX * line.size:
        return False
    line.cells = cells
    return True


def _has_cells(item: Line | Table | None) -> bool:
    return isinstance(item, Line) and len(item.cells) > 1 and not all(w.style.fixed for w in item.words)


def _table_lines(flow: Flow, start: int) -> list[Line]:
    """The lines with cells from `start` on, and the lines that continue their cells."""
    first = flow[start]
    if not isinstance(first, Line) or not _has_cells(first):
        return []
    lines, row = [first], first
    for at in range(start + 1, len(flow)):
        line = flow[at]
        if not isinstance(line, Line) or line.baseline - lines[-1].baseline > ROW_GAP_MAX * line.size:
            break
        if line.size > 1.15 * max(first.size, row.size):
            break
        if _has_cells(line):
            if not (_are_aligned(row, line) or _are_aligned(first, line) or _fits(row, line)):
                break
            row = line if line.left < row.cells[0].right or len(line.cells) >= len(row.cells) else row
        elif line.left < row.cells[0].right:
            is_close = line.baseline - lines[-1].baseline <= LINE_GAP_MAX * line.size
            is_inside = at + 1 < len(flow) and _has_cells(flow[at + 1]) and line.style == row.cells[0].style
            if not (is_close and line.right < row.cells[1].left and (is_inside or line.text[0].islower())):
                break
        elif not _fits(row, line):
            break
        lines.append(line)
    return lines


def _are_aligned(one: Line, other: Line) -> bool:
    """Whether cells after the first share their left, right or middle."""
    return any(
        min(abs(a.left - b.left), abs(a.right - b.right), abs(a.left + a.right - b.left - b.right) / 2)
        < ALIGNED
        for a in one.cells[1:]
        for b in other.cells[1:] or other.cells
    )


def _fits(row: Line, line: Line) -> bool:
    """Whether each cell of the line is below one cell of the row."""
    return all(sum(a.left < b.right and b.left < a.right for a in row.cells) == 1 for b in line.cells)


def _is_table(lines: list[Line]) -> bool:
    rows = [line for line in lines if len(line.cells) > 1]
    return len(rows) > 1 or (len(lines) > 1 and abs(lines[1].left - rows[0].cells[-1].left) < ALIGNED)


def _table(lines: list[Line], rules: Sequence[Rule]) -> Table:
    starts = _column_starts(lines)
    left, right = min(line.left for line in lines), max(line.right for line in lines)
    heights = sorted(
        {rule.at for rule in rules if rule.start < left + ALIGNED and rule.end > starts[-1] - 30}
    )
    rows: list[list[list[Line]]] = []
    for row in _rows(lines, starts, heights):
        rows.append([[] for _ in starts])
        for cell in (cell for line in row for cell in line.cells):
            rows[-1][_column(cell, starts)].append(cell)
    bold = [is_bold(line for cell in row for line in cell) for row in rows]
    texts = [[text for cell in row for text in _cell_texts(cell)] for row in rows]
    for row_texts, (first, *_) in zip(texts, rows, strict=True):
        if first and first[0].marker == "-":
            row_texts[0] = f"- {row_texts[0].partition(' ')[2]}"
    return Table(texts, bold[0] and not all(bold), left, right, lines[0].baseline, lines[0].order)


def _cell_texts(parts: list[Line]) -> list[str]:
    """Cells stay apart even if another row has one cell across both."""
    if len(parts) > 1 and all(abs(part.baseline - parts[0].baseline) < 1 for part in parts):
        return [part.text for part in parts]
    return [joined(part.text for part in parts)]


def _column_starts(lines: list[Line]) -> list[float]:
    most = max(len(line.cells) for line in lines)
    starts: list[float] = []
    end = float("-inf")
    cells = [cell for line in lines if len(line.cells) == most for cell in line.cells]
    for left, right in sorted((cell.left, cell.right) for cell in cells):
        if left > end:
            starts.append(left)
        end = max(end, right)
    return starts


def _column(cell: Line, starts: list[float]) -> int:
    return max(0, bisect(starts, min(cell.left + 2 * cell.size, (cell.left + cell.right) / 2)) - 1)


def _rows(lines: list[Line], starts: list[float], heights: list[float]) -> list[Sequence[Line]]:
    """Rules or wider gaps separate the rows. Without them, a row starts with its first cell."""
    pairs = list(pairwise(lines))
    begins = [_begins_row(line, starts) for _, line in pairs]
    ruled = [bisect(heights, above.baseline) != bisect(heights, line.baseline) for above, line in pairs]
    gaps = [(line.baseline - above.baseline) / line.size for above, line in pairs]
    narrowest = max(1.1, min(gaps))
    spaced = [gap > 1.2 * narrowest for gap in gaps]
    for borders in (ruled, spaced):
        if sum(borders) > 1 and sum(borders) >= 0.7 * sum(begins):
            begins = borders
            break
    return split_at(lines, (at for at, is_new in enumerate(begins, 1) if is_new))


def _begins_row(line: Line, starts: list[float]) -> bool:
    if _column(line.cells[0], starts) == 0:
        return len(line.cells) == max(2, len(starts)) or not line.text[0].islower()
    has_number = any(not any(map(str.isalpha, cell.text)) for cell in line.cells)
    return len(line.cells) > 1 and (has_number or not any(cell.text[0].islower() for cell in line.cells))
