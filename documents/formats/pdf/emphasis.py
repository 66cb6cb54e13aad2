"""The lines of a PDF, with the formats of those that are items of a list."""

import re
from collections.abc import Iterator, Sequence

from pypdfium2 import PdfTextPage

from documents.formats.pdf.invisible import pages_of, text_by_index
from documents.formats.pdf.runs import run_at
from documents.formats.pdf.shapes import Box, marks_on
from documents.formats.pdf.tex_fonts import Family
from documents.model import Styled

INDENT_POINTS = 4
_MARKER = re.compile(r"\s*(?:\(?[a-fA-F][.)]\s|(?P<bullet>[•◦○●▪■□☐–o-]\s|[\ue000-\uf8ff]))\s*")
_WORD = re.compile(r"\w+")


def styled_lines(content: bytes) -> Iterator[Styled]:
    for _, page in pages_of(content):
        characters, marks, item_left = page.get_textpage(), None, None
        text = text_by_index(characters)
        for line in re.finditer(r"\S[^\r\n]*", text):
            left = characters.get_charbox(line.start())[0]
            if marker := _MARKER.match(text, *line.span()):
                marks, item_left = list(marks_on(page)) if marks is None else marks, left
                words = _WORD.finditer(text, marker.end(), line.end())
                formats = [_formats(characters, word.start(), marks) for word in words]
                shared = frozenset.intersection(*formats) if formats else frozenset()
                yield Styled([(line[0], shared)], is_item=bool(marker["bullet"]))
            elif item_left is None or left < item_left + INDENT_POINTS or "?" in line[0]:
                item_left = None  # the line does not continue an item
                yield Styled([(line[0], frozenset())], is_item=False)


def _formats(characters: PdfTextPage, at: int, marks: Sequence[Box]) -> frozenset[str]:
    run, (left, bottom, right, top) = run_at(characters.raw, at), characters.get_charbox(at)
    x, size = (left + right) / 2, run.style.size
    formats = {
        "bold": run.style.bold,
        "italic": run.style.italic and run.family is Family.TEXT,
        "coloured": run.style.coloured,
        "marked": any(
            x0 < x < x1 and y1 - y0 < 3 * size and bottom - size / 3 < (y0 + y1) / 2 < top
            for x0, y0, x1, y1 in marks
        ),
    }
    return frozenset(name for name, is_set in formats.items() if is_set)
