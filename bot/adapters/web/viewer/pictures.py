"""Pictures and the pages of PDFs, as `data:` addresses. A browser runs nothing that it shows from those."""

from __future__ import annotations

import base64
import ctypes
import io
from collections.abc import Iterator, Sequence
from itertools import groupby, islice
from typing import Any, cast

from PIL import Image, ImageChops, ImageDraw, ImageOps, UnidentifiedImageError
from pypdfium2 import PdfDocument, PdfPage, raw

from bot.adapters.web.viewer.elements import Element, element
from bot.adapters.web.viewer.quotes import quoted_characters
from bot.core.phrases import excerpt
from bot.core.richtext import without_control_characters

SIDE_PIXELS = 2_200
"""The length of the longer side of a page, and of a picture that is made smaller."""
UNCHANGED_BYTES_MAX = 1024 * 1024
DRAWING_BYTES_MAX = 4 * 1024 * 1024
PAGE_CHARACTERS_MAX = 50_000
COMMENTS_MAX = 200
YELLOW = (255, 240, 120)

_FOR_BROWSERS = ("PNG", "JPEG", "GIF", "WEBP")
_READABLE = (*_FOR_BROWSERS, "BMP", "TIFF")


def picture_data(name: str, content: bytes) -> str:
    """Empty if it is no picture."""
    if name.lower().endswith(".svg"):
        return _data("svg+xml", content) if len(content) <= DRAWING_BYTES_MAX else ""
    try:
        picture = Image.open(io.BytesIO(content), formats=_READABLE)
    except UnidentifiedImageError:
        return ""
    is_small = len(content) <= UNCHANGED_BYTES_MAX and max(picture.size) <= 2 * SIDE_PIXELS
    if is_small and picture.format in _FOR_BROWSERS:
        return _data(str(picture.format).lower(), content)
    if picture.mode.startswith(("I", "F")):  # Pillow would show every value above 255 as white
        deep = picture.convert("F")
        brightest = max(255.0, cast("float", deep.getextrema()[1]))
        return _shrunk(deep.point(lambda value: value * (255 / brightest)).convert("L"))
    return _shrunk(picture)


def _shrunk(picture: Image.Image) -> str:
    # Pillow would shrink these by dropping pixels, and with them the thin lines of a scan.
    smaller = picture.convert("RGBA") if picture.mode in {"1", "P"} else picture
    smaller.thumbnail((SIDE_PIXELS, SIDE_PIXELS), reducing_gap=1.5)
    upright = ImageOps.exif_transpose(smaller).convert("RGBA")
    return _as_jpeg(Image.alpha_composite(Image.new("RGBA", upright.size, "white"), upright))


def loses_frames(content: bytes, data: str) -> bool:
    """Whether `data`, from `picture_data`, lacks pages of a scan or frames of an animation."""
    if not data.startswith("data:image/jpeg"):
        return False
    picture = Image.open(io.BytesIO(content), formats=_READABLE)
    # A camera's MPO file has further versions of the same photo.
    return picture.format != "MPO" and bool(getattr(picture, "is_animated", False))


def page_element(content: bytes, number: int, quotes: Sequence[str]) -> Element:
    """A passage is cited with the page on which its paragraph starts, so it can be on the next one. Too
    high a number gives the last page. Raises PdfiumError."""
    document = PdfDocument(content)
    document.init_forms()
    number = min(number, len(document))
    page = document[number - 1]
    boxes = _quoted_boxes(page, quotes)
    if quotes and not boxes and number < len(document) and (boxes := _quoted_boxes(document[number], quotes)):
        page, number = document[number], number + 1
    bitmap = page.render(scale=SIDE_PIXELS / max(page.get_size()))
    picture, place = bitmap.to_pil(), bitmap.get_posconv(page)
    corners = [
        (*place.to_bitmap(left, top), *place.to_bitmap(right, bottom)) for left, bottom, right, top in boxes
    ]
    values: dict[str, Any] = {}
    if corners:
        marker = Image.new("RGB", picture.size, "white")
        for x1, y1, x2, y2 in corners:
            box = (min(x1, x2) - 4, min(y1, y2) - 4, max(x1, x2) + 4, max(y1, y2) + 4)
            ImageDraw.Draw(marker).rectangle(box, fill=YELLOW)
        picture = ImageChops.multiply(picture.convert("RGB"), marker)
        values["quoteTop"] = min(min(each[1], each[3]) for each in corners) / picture.height
    text = page.get_textpage().get_text_bounded()[:PAGE_CHARACTERS_MAX].replace("\x02", "-\n")
    return element(
        "page",
        without_control_characters(text.replace("\r", "")).strip(),
        number=number,
        pages=len(document),
        width=picture.width,
        height=picture.height,
        data=_as_jpeg(picture),
        comments=list(islice(_comments(page), COMMENTS_MAX)),
        **values,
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
            yield without_control_characters(excerpt(text, PAGE_CHARACTERS_MAX))


def _quoted_boxes(page: PdfPage, quotes: Sequence[str]) -> list[tuple[float, float, float, float]]:
    """A box for the quoted part of each line: left, bottom, right and top."""
    if not quotes:
        return []
    characters = page.get_textpage()
    count = min(characters.count_chars(), PAGE_CHARACTERS_MAX)
    text = "".join(chr(min(raw.FPDFText_GetUnicode(characters, at), 0x10FFFF)) for at in range(count))
    quoted = quoted_characters(text, quotes)
    boxes = []
    # \x02 is a hyphen at the end of a line.
    for is_quoted, run in groupby(range(count), lambda at: at in quoted and text[at] not in "\r\n\x02"):
        if is_quoted and (parts := [characters.get_charbox(at) for at in run if not text[at].isspace()]):
            lefts, bottoms, rights, tops = zip(*parts, strict=True)
            boxes.append((min(lefts), min(bottoms), max(rights), max(tops)))
    return boxes


def _as_jpeg(picture: Image.Image) -> str:
    output = io.BytesIO()
    picture.convert("RGB").save(output, "JPEG", quality=78)
    return _data("jpeg", output.getvalue())


def _data(kind: str, content: bytes) -> str:
    return f"data:image/{kind};base64,{base64.b64encode(content).decode()}"
