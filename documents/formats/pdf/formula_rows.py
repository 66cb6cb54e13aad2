"""Puts the signs of formulas into rows, with their exponents, indices and limits.

TeX draws a formula in reading order. Whatever is neither on the line of its row nor an index, such as a
matrix, gets the mark DOUBTFUL.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from documents.formats.pdf.layout import Style, split_at
from documents.formulas.markup import index_text, is_ordinal
from documents.model import DOUBTFUL

AXIS = 0.25
"""The height of a minus and of a fraction bar. Like all distances here, in font sizes."""
ON_LINE = 0.09
SPACE = 0.13
SMALLER = 0.88
PARTS_MAX = 400
"""The most signs in an index, a matrix or one side of a fraction."""
OPENING = frozenset("([{⟨⌊⌈")
OPERATORS = frozenset("∑∏∐∫∮⋃⋂⨄⋀⋁⨆⨀⨁⨂")

_TAKES_LIMITS = re.compile(r"(?:lim|max|min|sup|inf|imize)$")
_SINGLE = re.compile(r"\d+(?:\.\d+)?|.[\u0300-\u036f]?|\([^()]*\)")


@dataclass(slots=True)
class Sign:
    """A character, or several that are read already. Positions grow to the right and downwards."""

    text: str
    left: float
    right: float
    top: float
    bottom: float
    baseline: float
    style: Style
    characters: tuple[int, ...]
    """The numbers of its characters on the page."""
    is_formula: bool = False
    is_centred: bool = False
    """Placed by its axis, not by its baseline, as fractions and large signs are."""
    is_doubtful: bool = False
    follows_space: bool = False
    ends_open: bool = False
    """Whether the next sign needs a space: x^a b is not x^(ab)."""

    @property
    def size(self) -> float:
        return self.style.size

    @property
    def axis(self) -> float:
        return self.baseline - AXIS * self.size

    @property
    def middle(self) -> float:
        return (self.left + self.right) / 2


def merged(main: Sign, others: Sequence[Sign], text: str, *, is_doubtful: bool = False) -> Sign:
    """Joins signs into one, on the line of `main`."""
    parts = [main, *others]
    return replace(
        main,
        text=text,
        left=min(each.left for each in parts),
        right=max(each.right for each in parts),
        top=min(each.top for each in parts),
        bottom=max(each.bottom for each in parts),
        characters=tuple(number for each in parts for number in each.characters),
        is_formula=True,
        is_doubtful=is_doubtful or any(each.is_doubtful for each in parts),
    )


def as_one(signs: Sequence[Sign]) -> Sign:
    """Reads a part of a formula, such as a numerator. It is doubtful if it has several rows."""
    rows = list(_rows(signs))
    first, *others = (sign for row in rows for sign in row)
    text = "; ".join(map(_text, rows))
    return merged(first, others, text, is_doubtful=len(rows) > 1)


def enclosed(text: str) -> str:
    """Puts the text in parentheses unless it is one number or letter: 1/2a could be (1/2)a."""
    return text if _SINGLE.fullmatch(text) else f"({text})"


def words_of(row: Sequence[Sign]) -> list[Sequence[Sign]]:
    return split_at(row, (at for at in range(1, len(row)) if _has_space(row[at - 1], row[at])))


def word_text(word: Sequence[Sign]) -> str:
    mark = DOUBTFUL if any(sign.is_doubtful for sign in word) else ""
    return mark + "".join(sign.text for sign in word)


def _text(row: Sequence[Sign]) -> str:
    return " ".join("".join(sign.text for sign in word) for word in words_of(row))


def _has_space(before: Sign, sign: Sign) -> bool:
    gap = (sign.left - before.right) / max(before.size, sign.size)
    if not (before.is_formula or sign.is_formula):
        return sign.follows_space or (gap > SPACE and sign.size > 1)  # Bitmap fonts have the size 1.
    if sign.text[0] in ")],.;’" and gap < 2 * SPACE:
        return False
    follows_word = sign.follows_space and not before.is_formula and before.text.isalpha()
    return gap > SPACE or before.ends_open or follows_word


def rows_of(signs: Sequence[Sign]) -> Iterator[list[Sign]]:
    """The lines of a page. Rows that are stacked within a line become one doubtful sign."""
    line: list[Sign] = []
    stacked: list[list[Sign]] = []
    for row in _rows(signs):
        if stacked and _is_on_line(line[-1], row[0]) and _is_right_of(stacked, row[0]):
            line += [_stack(line.pop(), stacked), *row]
            stacked = []
        elif line and len(stacked) < PARTS_MAX and _is_stacked(line, stacked, row):
            stacked.append(row)
        else:
            if line:
                yield [*line[:-1], _stack(line[-1], stacked)]
            line, stacked = row, []
    if line:
        yield [*line[:-1], _stack(line[-1], stacked)]


def _is_right_of(rows: Sequence[Sequence[Sign]], sign: Sign) -> bool:
    return sign.middle > max(row[-1].right for row in rows)


def _is_stacked(line: Sequence[Sign], stacked: Sequence[Sequence[Sign]], row: Sequence[Sign]) -> bool:
    """Whether the row is beside the end of the line, or too close to be the next line."""
    end, first = line[-1], row[0]
    if not any(sign.is_formula for sign in (*line[-3:], *row[:3])):
        return False
    size = max(end.size, first.size)
    is_tall = end.bottom - end.top > 1.5 * size
    top, bottom = min(end.top, end.axis - 0.85 * size), max(end.bottom, end.axis + 0.85 * size)
    if stacked:
        # A stack is centred on the axis.
        bottom = max(bottom, 2 * end.axis - stacked[0][0].top)
        return top < first.axis < bottom and first.left > min(end.left, stacked[0][0].left) - size
    reach = (12 if is_tall else 2) * size
    return top < first.axis < bottom and line[0].left - size < first.left < end.right + reach


def _stack(before: Sign, rows: Sequence[Sequence[Sign]]) -> Sign:
    if not rows:
        return before
    text = f"{before.text} {'; '.join(map(_text, rows))}"
    return merged(before, [sign for row in rows for sign in row], text, is_doubtful=True)


def _rows(signs: Sequence[Sign]) -> Iterator[list[Sign]]:
    row: list[Sign] = []
    at, right = 0, 0.0
    while at < len(signs):
        sign = signs[at]
        if row and not _is_on_line(row[-1], sign):
            yield row
            row = []
        if row and sign.middle < right - SPACE * sign.size and (sign.is_formula or row[-1].is_formula):
            # Ligatures share one box. Other signs on top of each other make a new one.
            sign = replace(sign, is_doubtful=True)
        row.append(sign)
        indices = _indices(row, signs, at + 1)
        if indices:
            row[-1] = _with_indices(row, indices)
        at, right = at + 1 + len(indices), row[-1].right
    if row:
        yield row


def _is_on_line(one: Sign, other: Sign) -> bool:
    size = max(one.size, other.size)
    if one.is_centred and other.is_centred:
        return abs(one.axis - other.axis) < ON_LINE * size
    if (one.is_centred or other.is_centred) and abs(one.axis - other.axis) < ON_LINE * size:
        return True
    return abs(one.baseline - other.baseline) < ON_LINE * size


def _takes_limits(row: Sequence[Sign]) -> bool:
    return row[-1].text in OPERATORS or bool(_TAKES_LIMITS.search("".join(sign.text for sign in row[-5:])))


def _indices(row: Sequence[Sign], signs: Sequence[Sign], start: int) -> list[Sign]:
    """The small signs from `start` on that belong to the last sign of the row."""
    base, found = row[-1], list[Sign]()
    right = base.right
    for at in range(start, min(len(signs), start + PARTS_MAX)):
        sign = signs[at]
        if not 1 < sign.size < SMALLER * base.size:
            break
        reach = base.size * (10 if _takes_limits(row) else 0.2)
        is_near = base.left - reach < sign.left < right + 0.6 * base.size
        is_level = base.top - 1.2 * base.size < sign.axis < base.bottom + 1.5 * base.size
        is_next = _is_on_line(base, sign) and (
            not found or (sign.size >= found[0].size and not _is_on_line(found[-1], sign))
        )
        if is_next or not (is_near and is_level):
            break
        found.append(sign)
        right = max(right, sign.right)
    return found


def _with_indices(row: Sequence[Sign], indices: Sequence[Sign]) -> Sign:
    base, groups = row[-1], [[indices[0]]]
    for sign in indices[1:]:
        first = groups[-1][0]
        if not _is_on_line(first, sign) and (sign.size > SMALLER * first.size or sign.left < first.middle):
            groups.append([])
        groups[-1].append(sign)
    parts = [as_one(group) for group in groups]
    lower = [part.text for part in parts if part.axis > base.axis]
    upper = [part.text for part in parts if part.axis <= base.axis]
    written = [_index(text, base.text, is_raised=False) for text in lower]
    written += [_index(text, base.text, is_raised=True) for text in upper]
    # An index that stands apart belongs to the next sign, or is written above it.
    is_apart = min(part.left for part in parts) - base.right > 0.22 * base.size
    is_below = not _takes_limits(row) and any(part.left < base.middle - SPACE * base.size for part in parts)
    is_stack = base.text in OPENING  # as in a binomial coefficient
    is_doubtful = is_stack or is_apart or is_below or len(lower) > 1 or len(upper) > 1
    written.sort(key=lambda text: not text.startswith("′"))
    whole = merged(base, parts, base.text + "".join(written), is_doubtful=is_doubtful)
    return replace(whole, ends_open=written[-1][0] in "^_")


def _index(text: str, base: str, *, is_raised: bool) -> str:
    if is_raised and (not text.strip("′∼†‡®™") or is_ordinal(base, text)):
        return text
    if re.fullmatch(r"[−+]?[0-9]+", text):
        return index_text(text, base, is_raised=is_raised)
    # The parentheses of x^(i) would be taken for ours.
    return ("^" if is_raised else "_") + (text if re.fullmatch(r".[\u0300-\u036f]?", text) else f"{{{text}}}")
