"""The reading order of a page with several columns."""

from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import groupby, pairwise
from operator import attrgetter
from statistics import median

from documents.formats.pdf.layout import Line, Page, Table, lines_of

GUTTER = 0.7
"""The narrowest gap between columns, in font sizes."""
EDGES_MAX = 8
SPLITS_MAX = 4
PROSE_LINES = 6
PROSE_WORDS = 5

Flow = list[Line | Table]
"""Lines and tables that are read from top to bottom."""


def flows_of(page: Page) -> list[tuple[Flow, bool]]:
    """The parts of the page in reading order, and whether each is a column."""
    return list(_flows(_sorted([*page.lines, *page.tables]), SPLITS_MAX, is_column=False))


def _sorted(items: Sequence[Line | Table]) -> Flow:
    return sorted(items, key=attrgetter("baseline"))


def _flows(items: Flow, splits: int, *, is_column: bool) -> Iterator[tuple[Flow, bool]]:
    found = [part for edge in _edges(items) for part in _columns(items, edge)] if splits else []
    if not found:
        if items:
            yield items, is_column
        return
    start, end, edge = max(found, key=lambda part: (part[1] - part[0], -part[2]))
    yield from _flows(items[:start], splits - 1, is_column=is_column)
    for side in _sides(items[start:end], edge):
        yield from _flows(side, splits - 1, is_column=True)
    yield from _flows(items[end:], splits - 1, is_column=is_column)


def _edges(items: Flow) -> list[float]:
    """Where a second column may start."""
    lines = [item for item in items if isinstance(item, Line)]
    margin = min((line.left + 5 * line.size for line in lines), default=0)
    starts = Counter(
        int(word.left)
        for line in lines
        for before, word in zip([None, *line.words], line.words, strict=False)
        if word.left > margin and (before is None or word.left - before.right > GUTTER * line.size)
    )
    return [edge - 1.0 for edge, count in starts.most_common(EDGES_MAX) if count > 1]


def _crosses(item: Line | Table, edge: float) -> bool:
    if isinstance(item, Table):
        return item.left < edge - 10 < edge < item.right
    gutter = edge - (GUTTER - 0.3) * item.size
    return any(word.left < edge and word.right > gutter for word in item.words)


def _columns(items: Flow, edge: float) -> Iterator[tuple[int, int, float]]:
    """The ranges of items that are in columns on both sides of the edge."""
    for crosses, group in groupby(range(len(items)), key=lambda at: _crosses(items[at], edge)):
        places = list(group)
        on_right = [] if crosses else [at for at in places if items[at].right > edge]
        if len(on_right) < 2:
            continue
        start, end = on_right[0], on_right[-1] + 1
        first = min(item.order for item in _sides(items[start:end], edge)[1])
        while end <= places[-1] and items[end].order < first:  # the left column is longer
            end += 1
        while start > places[0] and items[start].baseline - items[start - 1].baseline < 30:
            start -= 1
        if _are_columns(*_sides(items[start:end], edge)):
            yield start, end, edge


def _sides(items: Flow, edge: float) -> tuple[Flow, Flow]:
    words = [word for item in items if isinstance(item, Line) for word in item.words]
    tables = [item for item in items if isinstance(item, Table)]
    return (
        _sorted([*lines_of(w for w in words if w.left < edge), *(t for t in tables if t.right <= edge)]),
        _sorted([*lines_of(w for w in words if w.left >= edge), *(t for t in tables if t.right > edge)]),
    )


def _are_columns(left: Flow, right: Flow) -> bool:
    """Programs write columns one after the other, and tables row by row. Two sides with long lines of equal
    width are columns in any case."""
    if len(left) < 2 or left[-1].baseline < right[0].baseline:
        return False
    sides = [[item for item in side if isinstance(item, Line)] for side in (left, right)]
    if not all(sides):
        return False
    words = [median(len(line.words) for line in side) for side in sides]
    orders = sorted([(item.order, side) for side, items in enumerate((left, right)) for item in items])
    changes = sum(before[1] != after[1] for before, after in pairwise(orders))
    if changes <= 1 + min(len(left), len(right)) // 10:
        return min(words) > 1 or len(left) != len(right)
    widths = [median(line.right - line.left for line in side) for side in sides]
    is_prose = min(map(len, sides)) >= PROSE_LINES and min(words) >= PROSE_WORDS
    run_on = min(sum(line.text[0].islower() for line in side) / len(side) for side in sides)
    return is_prose and min(widths) > 0.85 * max(widths) and run_on > 0.5
