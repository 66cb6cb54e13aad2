"""Finds the tutor's quotes in a document. They come from the extracted text, which can differ from it in
punctuation, formulas and footnotes, so only letters and digits are compared."""

import re
import unicodedata
from bisect import bisect_right
from collections.abc import Iterator, Sequence
from difflib import SequenceMatcher
from itertools import accumulate, groupby

from documents.model import Element, Node, element, text_of

MATCH_LETTERS_MIN = 10
"""A shorter piece of a quote can be anywhere."""
PLACES_MAX = 50
"""So many occurrences of one piece are compared."""


def quoted_characters(text: str, quotes: Sequence[str], position: float = 0.0) -> set[int]:
    """The indexes in `text` that belong to a quote. Of equal passages, the nearest to `position` counts."""
    if not quotes:
        return set()
    letters, owners = _letters(text)
    found: set[int] = set()
    for quote in quotes:
        if span := _find(letters, _letters(quote)[0], round(position * len(letters))):
            found.update(range(owners[span[0]], owners[span[1] - 1] + 1))
    return found


def quoted_page(texts: Sequence[str], quotes: Sequence[str], position: float) -> int:
    """Returns the number of the page on which the quotes begin, or 0."""
    quoted = quoted_characters("".join(texts), quotes, position)
    return 1 + bisect_right(list(accumulate(map(len, texts))), min(quoted)) if quoted else 0


def mark(root: Element, quotes: Sequence[str], position: float) -> bool:
    """Puts the quoted text into elements of the kind "mark". Returns whether there is any."""
    quoted = quoted_characters(text_of(root), quotes, position)
    offset = 0

    def marked(node: Node) -> Iterator[Node]:
        nonlocal offset
        if isinstance(node, Element) and node.kind != "formula":
            node.children = [each for child in node.children for each in marked(child)]
            yield node
            return
        start, offset = offset, offset + len(text_of(node))
        if quoted.isdisjoint(range(start, offset)):
            yield node
        elif isinstance(node, Element):
            yield element("mark", node)
        else:
            for is_quoted, run in groupby(enumerate(node, start), lambda each: each[0] in quoted):
                words = "".join(character for _at, character in run)
                yield element("mark", words) if is_quoted else words

    if quoted:
        next(marked(root))
    return bool(quoted)


def _letters(text: str) -> tuple[str, list[int]]:
    """The letters and digits, and the index of each in the text. A ligature has several."""
    pairs = [
        (letter, at)
        for at, character in enumerate(text)
        for letter in unicodedata.normalize("NFKD", character)
        if letter.isalnum()
    ]
    return "".join(letter for letter, _at in pairs), [at for _letter, at in pairs]


def _find(letters: str, wanted: str, near: int) -> tuple[int, int] | None:
    """Where the quote starts and ends. At least half of it must be there."""
    if exact := _places(letters, wanted, near):
        return exact[0], exact[0] + len(wanted)
    size = MATCH_LETTERS_MIN
    # Each piece of the quote says where the quote would start.
    starts = [
        place - at
        for at in range(0, len(wanted) - size + 1, size)
        for place in _places(letters, wanted[at : at + size], near)
    ]
    if not starts:
        return None
    slack = len(wanted) // 2
    best = max(
        starts[: 10 * PLACES_MAX], key=lambda start: sum(abs(each - start) <= slack for each in starts)
    )
    begin = max(0, best - slack)
    window = letters[begin : best + len(wanted) + slack]
    blocks = SequenceMatcher(None, window, wanted, autojunk=False).get_matching_blocks()
    long = [block for block in blocks if block.size >= size]
    if 2 * sum(block.size for block in long) < len(wanted):
        return None
    return begin + long[0].a, begin + long[-1].a + long[-1].size


def _places(letters: str, piece: str, near: int) -> list[int]:
    places = [found.start() for found in re.finditer(re.escape(piece), letters)] if piece else []
    return sorted(places, key=lambda place: abs(place - near))[:PLACES_MAX]
