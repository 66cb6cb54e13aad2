"""Pictures and the pages of PDFs, as `data:` addresses. A browser runs nothing that it shows from those."""

import base64
import io
from collections.abc import Sequence
from contextlib import suppress

from PIL import Image

from bot.adapters.web.viewer.jobs import Place
from documents.formats.pdf.finding import pages_with
from documents.formats.pdf.page_picture import drawn_excerpt, drawn_pages, page_shapes
from documents.large_files import Content
from documents.model import Element, element
from documents.pictures import is_turned, opened_picture, readable_side, upright

SIDE_PIXELS = 2_200
"""The length of the longer side of a page, and of a picture that is made smaller."""
PACKED_PIXELS = 1_400
UNCHANGED_BYTES_MAX = 1024 * 1024
DRAWING_BYTES_MAX = 4 * 1024 * 1024

_FOR_BROWSERS = ("PNG", "JPEG", "GIF", "WEBP")


def picture_data(name: str, content: bytes, pixels: int = 0) -> str:
    """Empty if it is no picture."""
    if name.lower().endswith(".svg"):
        return _data("svg+xml", content) if len(content) <= DRAWING_BYTES_MAX else ""
    if (picture := opened_picture(content)) is None:
        return ""
    is_small = len(content) <= UNCHANGED_BYTES_MAX and max(picture.size) <= min(
        2 * SIDE_PIXELS, 3 * (pixels or SIDE_PIXELS)
    )
    # Browsers differ in which notes of a rotation they follow, and the place of a comment must not.
    if is_small and picture.format in _FOR_BROWSERS and not is_turned(picture):
        return _data(str(picture.format).lower(), content)
    return _as_jpeg(upright(picture, readable_side(picture, pixels) if pixels else SIDE_PIXELS))


def packed_picture_data(content: bytes, crop: Sequence[float]) -> str:
    """Shows a picture of a Word file without the edges that its author has cut off. Empty if it cannot."""
    with suppress(OSError, ValueError, Image.DecompressionBombError):
        if picture := opened_picture(content):
            if any(crop):
                (left, top, right, bottom), (width, height) = crop, picture.size
                picture = picture.crop(
                    (left * width, top * height, (1 - right) * width, (1 - bottom) * height)
                )
            return _as_jpeg(upright(picture, PACKED_PIXELS)) if min(picture.size) else ""
    return ""


def loses_frames(content: bytes, data: str) -> bool:
    """Whether `data`, from `picture_data`, lacks pages of a scan or frames of an animation."""
    if not data.startswith("data:image/jpeg") or (picture := opened_picture(content)) is None:
        return False
    # A camera's MPO file has further versions of the same photo.
    return picture.format != "MPO" and bool(getattr(picture, "is_animated", False))


def page_element(content: Content, place: Place) -> Element:
    """Raises ExtractionError."""
    (page, *_next), count = drawn_pages(
        content, place.page, place.quotes, place.pixels or SIDE_PIXELS, with_lines=place.layer
    )
    return element(
        "page",
        "" if place.layer else page.text,
        number=page.number,
        pages=count,
        width=page.picture.width,
        height=page.picture.height,
        data=_as_jpeg(page.picture),
        comments=page.comments,
        **({"shapes": page_shapes(content)} if place.pixels and page.number == 1 and not place.layer else {}),
        **({"lines": page.lines} if place.layer else {}),
        **({} if page.quote_top is None else {"quoteTop": page.quote_top}),
    )


def excerpt_element(content: Content, place: Place) -> Element:
    """Raises ExtractionError."""
    if (picture := drawn_excerpt(content, place.page, place.excerpt, place.quotes)) is None:
        return element("excerpt")
    return element("excerpt", width=picture.width, height=picture.height, data=_as_jpeg(picture))


def matches_element(content: Content, place: Place) -> Element:
    """Raises ExtractionError."""
    texts, last = pages_with(content, place.find, place.page)
    return element("matches", texts=texts, number=last)


def _as_jpeg(picture: Image.Image) -> str:
    output = io.BytesIO()
    picture.save(output, "JPEG", quality=78)
    return _data("jpeg", output.getvalue())


def _data(kind: str, content: bytes) -> str:
    return f"data:image/{kind};base64,{base64.b64encode(content).decode()}"
