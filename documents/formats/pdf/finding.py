"""Finds the pages of a PDF that show certain words."""

import re
import time
import unicodedata
from contextlib import closing, suppress

from pypdfium2 import PdfiumError

from documents.formats.pdf.page_picture import SIDE_PIXELS, rendered
from documents.formats.pdf.reader import opened_pdf
from documents.formats.pdf.text_layer import joined, visible_lines
from documents.large_files import Content

STEP_SECONDS = 0.5

_IGNORED = re.compile(r"[\s\x00-\x1f\u00ad\u0300-\u036f\ufffe-]+")


def pages_with(content: Content, words: str, first: int) -> tuple[list[tuple[int, str]], int]:
    """Searches from the page `first` for a short time. Returns the number and visible text of each page with
    the words, and the last page that it has searched. Raises ExtractionError."""
    document = opened_pdf(content)
    document.init_forms()
    wanted, deadline = _folded(words), time.monotonic() + STEP_SECONDS
    found = []
    for number in range(first, len(document) + 1):
        with suppress(PdfiumError), closing(document[number - 1]) as page:
            if wanted in _folded(page.get_textpage().get_text_range()):
                text = joined(visible_lines(page, rendered(page, SIDE_PIXELS)))
                if wanted in _folded(text):
                    found.append((number, text))
        if time.monotonic() >= deadline:
            return found, number
    return found, len(document)


def _folded(text: str) -> str:
    return _IGNORED.sub("", unicodedata.normalize("NFKD", text).casefold())
