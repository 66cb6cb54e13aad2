"""Finds the fewest feeding mistakes that explain a stack, as a spelling checker does for a word."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

EXTRA = -1
"""Instead of a page of the exam."""

# A page that does not resemble its place at all costs 1.
GAP_COST = 0.6
MISSING_PAGE_COST = 0.1
REVERSAL_COST = 0.5
GAP_PAGES_MAX = 4
"""Within a paper. Its beginning and its end can lack any number."""


class _Path(NamedTuple):
    cost: float
    earlier: tuple[int, int] = (0, 0)
    """The number of scans before the last step, and the page that was expected then."""
    places: tuple[int, ...] = ()
    begins_paper: bool = False


def best_split(costs: Sequence[Sequence[float]], *, is_whole: bool) -> tuple[float, list[list[int]]]:
    """`costs` has a row for each scan: its cost as each page of the exam, and last as an extra page. Returns
    the total, and for each paper the places of its scans. Unless `is_whole`, the last paper may go on."""
    pages = len(costs[0]) - 1
    paths: list[dict[int, _Path]] = [{pages: _Path(0)}, *({} for _ in costs)]
    for at, row in enumerate(costs):
        steps = list(_steps(costs, at, pages))
        reached = paths[at]
        ended_cost, ended = min((path.cost + _gap(pages - page), page) for page, path in reached.items())
        options = [
            (page, _Path(path.cost + row[EXTRA], (at, page), (EXTRA,))) for page, path in reached.items()
        ]
        for places, cost in steps:
            first = min(places)
            # One gap can take the end of a paper and the beginning of the next.
            is_one_gap = 0 < first < ended < pages
            ways = [(ended_cost + _gap(first) - is_one_gap * GAP_COST / 2, ended, True)]
            before = range(max(1, first - GAP_PAGES_MAX), first + 1)
            ways += [
                (reached[page].cost + _gap(first - page), page, False) for page in before if page in reached
            ]
            so_far, page, begins = min(ways)
            options.append((max(places) + 1, _Path(so_far + cost, (at, page), places, begins)))
        for page, path in options:
            known = paths[at + len(path.places)]
            if page not in known or path.cost < known[page].cost:
                known[page] = path
    total, page = min((path.cost + is_whole * _gap(pages - page), page) for page, path in paths[-1].items())
    at, papers, paper = len(costs), [], list[int]()
    while at:
        path = paths[at][page]
        paper[:0] = path.places
        at, page = path.earlier
        if path.begins_paper or not at:
            papers.append(paper)
            paper = []
    return total, papers[::-1]


def _steps(costs: Sequence[Sequence[float]], at: int, pages: int) -> Iterator[tuple[tuple[int, ...], float]]:
    """One page; the two sides of a sheet in the wrong order; a whole paper from its end."""
    for length in sorted({1, 2, pages}):
        for first in range(pages - length + 1) if at + length <= len(costs) else ():
            places = tuple(reversed(range(first, first + length)))
            cost = sum(costs[scan][place] for scan, place in enumerate(places, at))
            yield places, cost + REVERSAL_COST * (length > 1)


def _gap(pages: int) -> float:
    return GAP_COST + MISSING_PAGE_COST * min(pages, GAP_PAGES_MAX) if pages else 0
