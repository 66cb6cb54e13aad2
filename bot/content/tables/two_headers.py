"""Tables whose column names take two rows: headings that span several columns, and a name below each.

A row that is wrongly taken for names would lose a student, so the second row needs evidence.
"""

from collections import Counter
from collections.abc import Sequence
from itertools import zip_longest

from bot.content.tables.columns import PERSON_COLUMNS, find_columns, plain
from documents.tables import COLUMNS_MAX, Row

_ROLES = frozenset({"student", "user"})
"""These name a column, but are also values in a column of roles."""


def first_of_two(rows: Sequence[Row], header: int) -> int | None:
    """The place of the upper row of names, or None if the row at `header` has them alone."""
    used = sorted({place for row in rows[header:] for place, cell in enumerate(row.cells) if cell})
    if len(used) > COLUMNS_MAX:
        return None

    def cells(at: int) -> list[str]:
        own = rows[at].cells
        return [own[place] if place < len(own) else "" for place in used]

    if header + 2 < len(rows) and _continues(cells(header), cells(header + 1)):
        return header
    if 0 < header < len(rows) - 1 and _completes(cells(header - 1), cells(header)):
        return header - 1
    return None


def joined_names(upper: Sequence[str], lower: Sequence[str]) -> tuple[str, ...]:
    """A column has its lower name. One that says too little alone gets its heading too: "Homework 2"."""
    pairs = list(zip_longest(upper, lower, fillvalue=""))
    headings: list[str] = []
    for top, _below in pairs:
        headings.append(top or (headings[-1] if headings else ""))
    spans, uses = Counter(headings), Counter(map(str.casefold, lower))
    names = []
    for heading, (top, below) in zip(headings, pairs, strict=True):
        if below in ("", top):
            names.append(top)
        elif _has_letters(below) and uses[below.casefold()] == 1:
            names.append(below)
        else:
            names.append(top if top and spans[heading] == 1 else f"{heading} {below}".strip())
    return tuple(names)


def _continues(upper: Sequence[str], lower: Sequence[str]) -> bool:
    """Whether the row below the names has names too."""
    is_continued = False
    for place, (top, below, beside) in enumerate(zip(upper, lower, [*upper[1:], None], strict=True)):
        if _meaning(below) and (place == 0 or plain(below) not in _ROLES):
            is_continued |= below != top or not _are_names(upper)
        elif _meaning(top) and not below:  # one cell that is merged across both rows
            is_continued |= not _are_names(upper)
        elif _meaning(top) and not (_meaning(top) == "name" and beside in ("", top)):
            return False  # this is a person
    if _are_names(upper) and not all(map(_has_letters, filter(None, lower))):
        return False
    return is_continued and _are_names(joined_names(upper, lower))


def _completes(upper: Sequence[str], lower: Sequence[str]) -> bool:
    """Whether the names need the row above, and that is no title such as "Course: Biology"."""
    needs_headings = not (_are_names(lower) and all(map(_has_letters, lower)))
    is_title = not any(map(_has_letters, upper[1:])) or any(cell.endswith(":") for cell in upper)
    return needs_headings and not is_title and _are_names(joined_names(upper, lower))


def _meaning(cell: str) -> str:
    return next(iter(find_columns([cell], PERSON_COLUMNS)), "")


def _are_names(cells: Sequence[str]) -> bool:
    return all(cells) and len({*map(str.casefold, cells)}) == len(cells)


def _has_letters(cell: str) -> bool:
    return any(map(str.isalpha, cell))
