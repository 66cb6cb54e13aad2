"""The words that the picture of a page shows, with their positions, for selecting, finding and reading aloud.

A word is left out if the picture is blank in its place. That covers white text, text under a box or beside
the page, and hidden layers. The recognised text of a scan stays, since it lies on its ink.
"""

import ctypes
import re
from collections.abc import Iterator, Sequence
from itertools import groupby, pairwise
from typing import NamedTuple

from PIL import Image, ImageChops
from pypdfium2 import PdfPage, PdfPosConv, raw

from documents.formats.pdf.invisible import EDGE_SHARE_MIN
from documents.formats.pdf.layout import DIVIDED
from documents.formats.pdf.runs import run_at, turned
from documents.formats.pdf.shapes import Box
from documents.hidden.colours import CONTRAST_MIN, POINTS_MIN
from documents.text_files import without_control_characters

PAGE_CHARACTERS_MAX = 50_000

_DIVIDING_HYPHENS = str.maketrans("\x02\ufffe", 2 * DIVIDED)
_LINE = re.compile(rf"[^\r\n{DIVIDED}]+{DIVIDED}?")
_WORD = re.compile(r"[^\s_]+|_+")


class TextLine(NamedTuple):
    """Lengths are pixels of the picture, after it is turned around its origin to make the line upright."""

    turns: int
    """Quarter turns to the left."""
    left: float
    top: float
    height: float
    words: list[tuple[str, float]]
    """Each word with the space after it, and the width of both."""


class _Word(NamedTuple):
    text: str
    box: Box


def visible_lines(page: PdfPage, picture: Image.Image) -> list[TextLine]:
    """`picture` shows the whole page."""
    return list(_Layer(page, picture).lines())


def joined(lines: Sequence[TextLine]) -> str:
    return "".join(word for line in lines for word, _width in line.words)


class _Layer:
    def __init__(self, page: PdfPage, picture: Image.Image) -> None:
        self._characters = page.get_textpage()
        count = min(self._characters.count_chars(), PAGE_CHARACTERS_MAX)
        codes = (raw.FPDFText_GetUnicode(self._characters.raw, at) for at in range(count))
        self._text = "".join(chr(code) if 0 < code < 0x110000 else " " for code in codes)
        self._text = self._text.translate(_DIVIDING_HYPHENS)
        self._picture = picture
        self._page_turns = page.get_rotation() // 90
        self._to_pixels = PdfPosConv(page, (0, 0, *picture.size, 0)).to_bitmap

    def lines(self) -> Iterator[TextLine]:
        for line in _LINE.finditer(self._text):
            words = list(_WORD.finditer(self._text, *line.span()))
            if not words:
                continue
            turns = (run_at(self._characters.raw, words[0].start()).turns - self._page_turns) % 4
            row: list[_Word] = []
            for word in (part for each in words for part in self._visible_parts(each, turns)):
                if row and _is_on_other_line(row[-1].box, word.box):
                    yield _line(row, turns)
                    row = []
                row.append(word)
            if row:
                yield _line(row, turns)

    def _visible_parts(self, word: re.Match[str], turns: int) -> Iterator[_Word]:
        """A white answer can follow its label without a space, so each colour is checked separately."""
        for _colour, group in groupby(range(*word.span()), self._colour):
            indexes = list(group)
            end = indexes[-1] + 1
            # PDFium gives the two halves of a rare character separately.
            text = self._text[indexes[0] : end].encode("utf-16", "surrogatepass").decode("utf-16", "replace")
            letters = sum(map(str.isalnum, text))
            x0, y0, x1, y1 = _around([self._characters.get_charbox(at) for at in indexes])
            if letters and min(x1 - x0, y1 - y0) < POINTS_MIN / 2 and max(x1 - x0, y1 - y0) < letters * 2:
                continue  # too small to read
            corners = self._to_pixels(x0, y0), self._to_pixels(x1, y1)
            left, top, right, bottom = box = _around([(x, y, x, y) for x, y in corners])
            if self._has_ink(box, letters):
                space = " " if self._text[end : end + 1].isspace() else ""
                upright = turned((left, -bottom, right, -top), turns)
                yield _Word(without_control_characters(text) + space, upright)

    def _colour(self, index: int) -> list[int]:
        parts = [ctypes.c_uint() for _ in range(4)]
        raw.FPDFText_GetFillColor(self._characters.raw, index, *parts)
        return [part.value for part in parts]

    def _has_ink(self, box: Box, letters: int) -> bool:
        """Only changes from left to right count, because a white answer often stands on a line."""
        left, right = max(box[0] - 2, 0), min(box[2] + 1, self._picture.width - 1)
        top, bottom = max(box[1] - 1, 0), min(box[3] + 1, self._picture.height)
        width, height = right - left, bottom - top
        if min(width, height) <= 0:
            return False
        one, shifted = (self._picture.crop((left + step, top, right + step, bottom)) for step in (0, 1))
        edges = sum(ImageChops.difference(one, shifted).convert("L").histogram()[CONTRAST_MIN // 2 :])
        # Large letters have few edges for their area.
        return edges > min(EDGE_SHARE_MIN * width * height, letters * min(width, height))


def _around(boxes: Sequence[Box]) -> Box:
    lefts, tops, rights, bottoms = zip(*boxes, strict=True)
    return min(lefts), min(tops), max(rights), max(bottoms)


def _is_on_other_line(one: Box, other: Box) -> bool:
    gap = max(one[1], other[1]) - min(one[3], other[3])
    return gap > max(one[3] - one[1], other[3] - other[1])


def _line(words: Sequence[_Word], turns: int) -> TextLine:
    left, top, right, bottom = _around([word.box for word in words])
    texts = [word.text for word in words]
    if not texts[-1].endswith((" ", DIVIDED)):
        texts[-1] += " "
    widths = [end - start for start, end in pairwise([*(word.box[0] for word in words), right])]
    if min(widths) < 0:  # written from right to left, or a formula
        texts, widths = ["".join(texts)], [right - left]
    return TextLine(turns, left, top, bottom - top, list(zip(texts, widths, strict=True)))
