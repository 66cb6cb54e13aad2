"""The pages of a PDF as pictures, with quotes highlighted."""

import ctypes
import io
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from difflib import SequenceMatcher
from itertools import islice
from operator import attrgetter
from statistics import median

from PIL import Image, ImageChops, ImageDraw
from pypdfium2 import PdfPage, raw

from documents.formats.pdf.characters import read_page
from documents.formats.pdf.layout import Page, Word
from documents.formats.pdf.paragraphs import SLIDE_WORDS_MAX
from documents.formats.pdf.reader import PAGES_MAX, opened_pdf
from documents.formats.pdf.text_layer import PAGE_CHARACTERS_MAX, TextLine, visible_lines
from documents.large_files import Content
from documents.text import clean
from documents.text_files import without_control_characters

SIDE_PIXELS = 1_600
"""The length of the longer side of a page."""
COMMENTS_MAX = 200
YELLOW = (255, 240, 120)
MATCH_LETTERS_MIN = 10
"""A shorter piece of a quote can be anywhere."""
SLIDE_TYPE_SHARE_MIN = 1 / 64
"""Of the page's width. On A4 that is 13 points."""
BAND_LINES = 2.0
EDGE_PIXELS = 24


@dataclass(frozen=True, slots=True)
class DrawnPage:
    number: int
    picture: Image.Image
    quote_top: float | None
    """Where the first quote begins, as a share of the height."""
    text: str
    comments: list[str]
    lines: list[TextLine]
    """Empty unless they were asked for."""


def drawn_pages(
    content: Content, number: int, quotes: Sequence[str], pixels: int, *, with_lines: bool = False
) -> tuple[list[DrawnPage], int]:
    """A paragraph is cited with the page on which it starts, so this has the next page too, or only that one,
    if the quotes are there. Too high a number gives the last page. Also returns the number of pages. Raises
    ExtractionError."""
    document = opened_pdf(content)
    document.init_forms()
    number = min(number, len(document))
    indexes = range(len(document))[number - 1 : number + 1] if quotes else ()
    pages = [page for index in indexes if (page := read_page(document, index))]
    words = [(page, word) for page in pages for word in _words(page)]
    texts = [_letters(word.text) for _page, word in words]
    quoted = [words[at] for quote in quotes for at in _places(quote, texts)]
    drawn = []
    for page in pages:
        if own := [word for owner, word in quoted if owner is page]:
            source = document[page.number - 1]
            source.set_rotation(90 * page.turns)
            drawn.append(_drawn(source, page.number, own, pixels, with_lines))
    return drawn or [_drawn(document[number - 1], number, [], pixels, with_lines)], len(document)


def page_shapes(content: Content) -> list[float]:
    """Returns the width of each page as it is drawn, divided by its height. Raises ExtractionError."""
    document, size = opened_pdf(content), raw.FS_SIZEF()
    return [
        round(size.width / size.height, 5)
        if raw.FPDF_GetPageSizeByIndexF(document, index, size) and size.height
        else 1.0
        for index in range(min(len(document), PAGES_MAX))
    ]


def page_texts(content: Content) -> list[str]:
    """Raises ExtractionError."""
    pages = islice(opened_pdf(content), PAGES_MAX)
    return [page.get_textpage().get_text_bounded()[:PAGE_CHARACTERS_MAX] for page in pages]


def page_picture(content: Content, number: int, quotes: Sequence[str]) -> bytes:
    """The `drawn_pages` as one JPEG. Raises ValueError and ExtractionError."""
    pages, count = drawn_pages(content, max(1, number), quotes, SIDE_PIXELS)
    if not 1 <= number <= count:
        raise ValueError("there is no such page")
    return as_jpeg(_stacked([page.picture for page in pages]))


def drawn_excerpt(content: Content, number: int, excerpt: str, quotes: Sequence[str]) -> Image.Image | None:
    """The slide with the excerpt, or its lines on a page if they have a formula. None for other text, which
    is easier to read as text, and if the page does not have the excerpt. Raises ExtractionError."""
    document = opened_pdf(content)
    document.init_forms()
    if not 1 <= number <= len(document) or (first := read_page(document, number - 1)) is None:
        return None
    pages = [first]
    is_slide = _is_slide(first)
    if not is_slide and number < len(document) and (following := read_page(document, number)):
        pages.append(following)
    words = [(page, word) for page in pages for word in _words(page)]
    texts = [_letters(word.text) for _page, word in words]
    found = [words[at] for at in _places(excerpt, texts)]
    quoted = [words[at] for quote in quotes for at in _places(quote, texts)]
    bands = [(page, _band(own)) for page in pages if (own := [word for at, word in found if at is page])]
    has_formula = any(
        word.is_formula and top <= word.baseline <= bottom
        for page, (top, bottom) in bands
        for word in _words(page)
    )
    if not (bands and (is_slide or has_formula)):
        return None
    parts = []
    for page, (top, bottom) in bands:
        source = document[page.number - 1]
        source.set_rotation(90 * page.turns)
        scale = SIDE_PIXELS / max(source.get_size())
        picture = _highlighted(
            rendered(source, SIDE_PIXELS), scale, [word for at, word in quoted if at is page]
        )
        box = 0, max(0, top) * scale, picture.width, min(bottom, page.height) * scale
        parts.append(picture if is_slide else picture.crop(box))
    return parts[0] if is_slide else _without_side_margins(_stacked(parts))


def as_jpeg(picture: Image.Image) -> bytes:
    output = io.BytesIO()
    picture.save(output, "JPEG", quality=85)
    return output.getvalue()


def _is_slide(page: Page) -> bool:
    """A table or formulas give a slide many words, but its type is still larger than that of a handout."""
    sizes = [word.style.points for word in _words(page)]
    return page.width > page.height and (
        len(sizes) < SLIDE_WORDS_MAX or median(sizes) >= SLIDE_TYPE_SHARE_MIN * page.width
    )


def _band(words: Sequence[Word]) -> tuple[float, float]:
    """The top and the bottom of their lines. A fraction or a sum reaches beyond its line."""
    return (
        min(word.baseline - BAND_LINES * word.style.points for word in words),
        max(word.baseline + BAND_LINES * word.style.points for word in words),
    )


def _stacked(pictures: Sequence[Image.Image]) -> Image.Image:
    size = max(each.width for each in pictures), sum(each.height for each in pictures)
    whole, top = Image.new("RGB", size, "white"), 0
    for picture in pictures:
        whole.paste(picture, (0, top))
        top += picture.height
    return whole


def _without_side_margins(picture: Image.Image) -> Image.Image:
    left, _, right, _ = ImageChops.invert(picture).getbbox() or (0, 0, picture.width, 0)
    return picture.crop(
        (max(0, left - EDGE_PIXELS), 0, min(picture.width, right + EDGE_PIXELS), picture.height)
    )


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


def rendered(page: PdfPage, pixels: int) -> Image.Image:
    picture: Image.Image = page.render(scale=pixels / max(page.get_size())).to_pil()
    return picture.convert("RGB")


def _highlighted(picture: Image.Image, scale: float, quoted: Sequence[Word]) -> Image.Image:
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
    return ImageChops.multiply(picture, marker) if quoted else picture


def _drawn(source: PdfPage, number: int, quoted: Sequence[Word], pixels: int, with_lines: bool) -> DrawnPage:
    scale = pixels / max(source.get_size())
    picture = rendered(source, pixels)
    tops = [(word.baseline - word.style.points) * scale / picture.height for word in quoted]
    text = source.get_textpage().get_text_bounded()[:PAGE_CHARACTERS_MAX].replace("\x02", "-\n")
    return DrawnPage(
        number,
        _highlighted(picture, scale, quoted),
        min(tops, default=None),
        without_control_characters(text.replace("\r", "")).strip(),
        list(islice(_comments(source), COMMENTS_MAX)),
        visible_lines(source, picture) if with_lines else [],
    )


def _comments(page: PdfPage) -> Iterator[str]:
    """The texts of notes and highlights, for which the picture of the page has only an icon or a colour."""
    others = {raw.FPDF_ANNOT_LINK, raw.FPDF_ANNOT_POPUP, raw.FPDF_ANNOT_WIDGET}
    unseen = raw.FPDF_ANNOT_FLAG_HIDDEN | raw.FPDF_ANNOT_FLAG_NOVIEW
    for at in range(raw.FPDFPage_GetAnnotCount(page)):
        comment = raw.FPDFPage_GetAnnot(page, at)
        size = raw.FPDFAnnot_GetStringValue(comment, b"Contents", None, 0)
        units = (ctypes.c_ushort * (size // 2))()
        if raw.FPDFAnnot_GetSubtype(comment) not in others and not raw.FPDFAnnot_GetFlags(comment) & unseen:
            raw.FPDFAnnot_GetStringValue(comment, b"Contents", units, size)
        raw.FPDFPage_CloseAnnot(comment)
        if text := " ".join(bytes(units).decode("utf-16-le", "replace").rstrip("\0").split()):
            yield without_control_characters(text[:PAGE_CHARACTERS_MAX])
