"""A page of a PDF as a picture, with quotes highlighted.

`python -m documents.formats.pdf.page_picture pdf CPU_SECONDS MEMORY_BYTES` reads a line with
[page, quotes] as JSON and then the file from stdin, and prints a JPEG.
"""

from __future__ import annotations

import io
import json
import sys
from collections.abc import Sequence
from difflib import SequenceMatcher
from operator import attrgetter

from PIL import Image, ImageChops, ImageDraw
from pypdfium2 import PdfDocument

from documents.formats.pdf.characters import read_page
from documents.formats.pdf.layout import Page, Word
from documents.text import clean
from documents.worker.limits import limit_resources

SIDE_PIXELS = 1_600
"""The length of the longer side of a page."""
YELLOW = (255, 240, 120)
MATCH_LETTERS_MIN = 10
"""A shorter piece of a quote can be anywhere."""


def page_picture(content: bytes, number: int, quotes: Sequence[str]) -> bytes:
    """A paragraph is cited with the page on which it starts, so the picture has the next page too, or only
    that one, if the quotes are there. Raises ValueError and PdfiumError."""
    document = PdfDocument(content)
    first = read_page(document, number - 1) if 1 <= number <= len(document) else None
    if first is None:
        raise ValueError("there is no such page")
    following = read_page(document, number) if number < len(document) else None
    pages = [first, following] if following else [first]
    words = [(page, word) for page in pages for word in _words(page)]
    texts = [_letters(word.text) for _page, word in words]
    quoted = [words[at] for quote in quotes for at in _places(quote, texts)]
    shown = [page for page in pages if any(owner is page for owner, _word in quoted)] or [first]
    pictures = [_drawn(document, page, [word for owner, word in quoted if owner is page]) for page in shown]
    whole = Image.new(
        "RGB", (max(each.width for each in pictures), sum(each.height for each in pictures)), "white"
    )
    for place, picture in enumerate(pictures):
        whole.paste(picture, (0, place * pictures[0].height))
    output = io.BytesIO()
    whole.save(output, "JPEG", quality=85)
    return output.getvalue()


def _words(page: Page) -> list[Word]:
    return sorted((word for line in page.lines for word in line.words), key=attrgetter("order"))


def _letters(text: str) -> str:
    return "".join(filter(str.isalnum, clean(text)))


def _places(quote: str, texts: Sequence[str]) -> list[int]:
    """The positions of the words that contain the quote. Footnotes and the cells of a table can interrupt
    it."""
    owners = [at for at, text in enumerate(texts) for _letter in text]
    letters, wanted = "".join(texts), _letters(quote)
    if wanted and wanted in letters:
        spans = [(letters.index(wanted), len(wanted))]
    else:
        blocks = SequenceMatcher(None, letters, wanted, autojunk=False).get_matching_blocks()
        spans = [(block.a, block.size) for block in blocks if block.size >= MATCH_LETTERS_MIN]
    if 2 * sum(size for _start, size in spans) < len(wanted):
        return []
    return [at for start, size in spans for at in range(owners[start], owners[start + size - 1] + 1)]


def _drawn(document: PdfDocument, page: Page, quoted: Sequence[Word]) -> Image.Image:
    scale = SIDE_PIXELS / max(page.width, page.height)
    source = document[page.number - 1]
    if page.lines:
        source.set_rotation(90 * page.turns)
    picture: Image.Image = source.render(scale=scale).to_pil().convert("RGB")
    marker = Image.new("RGB", picture.size, "white")
    for word in quoted:
        size = word.style.points
        box = (
            word.left - size / 4,
            word.baseline - 0.9 * size,
            max(word.left, word.right) + size / 4,
            word.baseline + 0.3 * size,
        )
        ImageDraw.Draw(marker).rectangle([side * scale for side in box], fill=YELLOW)
    return ImageChops.multiply(picture, marker)


def main() -> None:
    _format, cpu_seconds, memory_bytes = sys.argv[1:]
    limit_resources(int(cpu_seconds), int(memory_bytes))
    number, quotes = json.loads(sys.stdin.buffer.readline())
    sys.stdout.buffer.write(page_picture(sys.stdin.buffer.read(), number, quotes))


if __name__ == "__main__":
    main()
