"""Running headers, footers and page numbers."""

import re
from collections import defaultdict
from collections.abc import Hashable, Iterator

from documents.formats.pdf.layout import Line, Page, Style

MARGIN = 0.1
WIDE_MARGIN = 0.2
"""Shares of the page's height. In the wide margin, a line must be further from the text."""
LINES_MAX = 3
GAP = 1.5
WIDE_GAP = 2.1
SIZE_MAX = 1.12
"""The font size of a running line, relative to the body. A larger line is a title, even if it is repeated."""
REPEATS = 3

_NUMBER = re.compile(r"\b\d{1,4}\b")
_PAGE_NUMBER = re.compile(
    r"\W*(?:(?:page|p\.|seite)\W*)?(?:\d{1,4}|[ivx]{1,5})(?: ?(?:of|von|/) ?\d{1,4})?(?:\W*page)?\W*",
    re.IGNORECASE,
)


def remove_margins(pages: list[Page], body: Style) -> None:
    """A text that is always the same is kept once, since it may be the only line that names the course."""
    candidates = [(page, line) for page in pages for line in _outer_lines(page, body)]
    seen: dict[Hashable, set[int]] = defaultdict(set)
    for page, line in candidates:
        for key in _keys(page, line):
            seen[key].add(page.number)
    kept = set()
    for page, line in candidates:
        text_key, *number_keys = _keys(page, line)
        repeats = max(len(seen[key]) for key in (text_key, *number_keys))
        is_number = _PAGE_NUMBER.fullmatch(line.text) and len(line.cells) == 1
        if repeats >= max(2, min(REPEATS, len(pages) - 1)) or (is_number and _is_own_number(page, line)):
            page.lines.remove(line)
            if not is_number and text_key not in kept and len(seen[text_key]) == repeats:
                kept.add(text_key)
                page.asides.append(" ".join(c.text for c in line.cells if not _PAGE_NUMBER.fullmatch(c.text)))


def _is_own_number(page: Page, line: Line) -> bool:
    return str(page.number) in _NUMBER.findall(line.text) or not _NUMBER.search(line.text)


def _outer_lines(page: Page, body: Style) -> Iterator[Line]:
    """The lines at the top and bottom that stand apart from the text."""
    for lines in (
        [line for line in page.lines if line.baseline < page.height / 2],
        [line for line in reversed(page.lines) if line.baseline >= page.height / 2],
    ):
        waiting: list[Line] = []
        largest = body.size if page.width > page.height else SIZE_MAX * max(body.size, 11)
        for line, inner in zip(lines[:LINES_MAX], [*lines[1:], None], strict=False):
            share = min(line.baseline, page.height - line.baseline) / page.height
            if share > WIDE_MARGIN or line.size > largest + 0.2:
                break
            if share >= MARGIN and waiting and not _PAGE_NUMBER.fullmatch(line.text):
                break
            waiting.append(line)
            gap = abs(inner.baseline - line.baseline) if inner else page.height
            is_number = _PAGE_NUMBER.fullmatch(line.text)
            if is_number or gap > (GAP if share < MARGIN else WIDE_GAP) * line.size:
                yield from waiting
                waiting = []
                if share >= MARGIN:
                    break


def _keys(page: Page, line: Line) -> list[Hashable]:
    """What a running line shares with those of other pages: its text apart from a number that counts the
    pages. If that number stands alone, the text may change with the chapter."""
    height = round(line.baseline / 4)
    own = _NUMBER.sub(lambda number: "#" if int(number[0]) == page.number else number[0], line.text)
    keys: list[Hashable] = [(height, own), (height, line.text)]
    for cell in (line.cells[0], line.cells[-1]):
        if _PAGE_NUMBER.fullmatch(cell.text):
            number = _NUMBER.search(cell.text)
            keys.append((height, int(number[0]) - page.number if number else None))
            if "/" in cell.text:  # slides that are uncovered step by step share their number
                keys.append((height, _NUMBER.sub("#", line.text), cell.text.rpartition("/")[2]))
    return keys
