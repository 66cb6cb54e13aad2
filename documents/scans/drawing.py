"""Draws scanned pages: sketches to recognise them, and pictures for people. It runs in a worker."""

from collections.abc import Sequence
from contextlib import closing
from dataclasses import dataclass
from io import BytesIO
from itertools import islice
from math import dist

from PIL import Image, ImageOps
from pypdfium2 import PdfImage, PdfiumError, PdfPage, raw

from documents.formats.pdf.reader import opened_pdf
from documents.large_files import MB, Content
from documents.photo_pages import UNREADABLE

WIDTH, HEIGHT = 144, 192
"""Of a sketch. Words are still apart."""
SKEW_DEGREES_MAX = 4
BYTES_AT_ONCE = 64 * MB
"""pdfium keeps all that it has read until the document is closed. Reopening passes all earlier pages."""


@dataclass(frozen=True, slots=True)
class Sketch:
    ink: bytes
    """A byte for each pixel of the straightened page; 0 is the colour of the paper."""
    is_wide: bool = False
    """The page was turned clockwise for the sketch."""
    is_damaged: bool = False


def page_count(content: Content) -> int:
    """Raises ExtractionError."""
    return len(opened_pdf(content))


def sketches(content: Content, start: int, end: int) -> list[Sketch]:
    """Raises ExtractionError."""
    found, at_once = [], max(1, page_count(content) * BYTES_AT_ONCE // len(content))
    for first in range(start, end, at_once):
        with closing(opened_pdf(content)) as document:
            for index in range(first, min(end, first + at_once)):
                try:
                    with closing(document[index]) as page:
                        found.append(_sketch(_drawn(page, 2 * HEIGHT, "L")))
                except (PdfiumError, *UNREADABLE):
                    found.append(Sketch(bytes(WIDTH * HEIGHT), is_damaged=True))
    return found


def pictures(content: Content, indexes: Sequence[int], pixels: int) -> list[bytes]:
    """JPEGs whose longer side has at most `pixels`. A damaged page is grey. Raises ExtractionError."""
    found = []
    with closing(opened_pdf(content)) as document:
        for index in indexes:
            try:
                with closing(document[index]) as page:
                    picture = _drawn(page, pixels, "RGB")
            except (PdfiumError, *UNREADABLE):
                picture = Image.new("RGB", (WIDTH, HEIGHT), "grey")
            picture.thumbnail((pixels, pixels))
            picture.save(jpeg := BytesIO(), "JPEG", quality=80)
            found.append(jpeg.getvalue())
    return found


def _drawn(page: PdfPage, pixels: int, mode: str) -> Image.Image:
    """Pillow can decode a JPEG at a fraction of its size, which is several times faster than pdfium."""
    if jpeg := _only_jpeg(page):
        photo = Image.open(BytesIO(jpeg), formats=["JPEG"])
        photo.draft(mode, (pixels // 2, pixels // 2))
        return photo.convert(mode).rotate(-page.get_rotation(), expand=True)
    drawn: Image.Image = page.render(scale=pixels / max(page.get_size())).to_pil()
    return drawn.convert(mode)


def _only_jpeg(page: PdfPage) -> bytes:
    """Empty unless the page is one upright JPEG that fills it."""
    match list(islice(page.get_objects(), 2)):
        case [PdfImage() as image] if image.get_filters() == ["DCTDecode"]:
            left, bottom, right, top = page.get_bbox()
            filling = right - left, 0, 0, top - bottom, left, bottom
            fills = all(abs(a - b) < 2 for a, b in zip(image.get_matrix().get(), filling, strict=True))
            if fills and not raw.FPDFPage_GetAnnotCount(page):
                return bytes(image.get_data())
    return b""


def _sketch(page: Image.Image) -> Sketch:
    is_wide = page.width > page.height
    paper = max(range(256), key=page.histogram().__getitem__)
    ink = page.point([max(0, paper - value) for value in range(256)])
    edge = min(page.size) // 30  # it has the shadows of the sheet
    ink = ImageOps.expand(ImageOps.crop(ink, edge), edge)
    if is_wide:
        ink = ink.rotate(-90, expand=True)
    ink = ink.resize((WIDTH, HEIGHT), Image.Resampling.HAMMING)
    return Sketch(ink.rotate(_skew(ink), Image.Resampling.BILINEAR).tobytes(), is_wide)


def _skew(ink: Image.Image) -> float:
    """The angle at which lines and the gaps between them differ most."""

    def contrast(degrees: float) -> float:
        rows = ink.rotate(degrees).reduce((WIDTH, 1)).tobytes()
        return dist(rows[1:], rows[:-1])

    rough = max(sorted(range(-SKEW_DEGREES_MAX, SKEW_DEGREES_MAX + 1), key=abs), key=contrast)
    return max((rough, rough - 0.5, rough + 0.5), key=contrast)
