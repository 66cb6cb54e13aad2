"""Photos of numbered pages, which a test can tell apart after any conversion."""

from __future__ import annotations

from io import BytesIO

from PIL import Image, ImageDraw
from pypdfium2 import PdfDocument


def photo(number: int, size: tuple[int, int] = (60, 80), kind: str = "JPEG", **options: object) -> bytes:
    """The shade of its paper is its number, up to 60."""
    page = Image.new("RGB", size, (255 - 4 * number,) * 3)
    ImageDraw.Draw(page).text(
        (size[0] / 2, size[1] / 2), str(number), "navy", font_size=size[0] / 3, anchor="mm"
    )
    page.save(content := BytesIO(), kind, **options)
    return content.getvalue()


def pages_of(pdf: bytes) -> list[tuple[int, int]]:
    """The number and the rotation of each page."""
    drawn = ((page.render(0.2).to_pil().convert("L"), page.get_rotation()) for page in PdfDocument(pdf))
    return [(round((255 - picture.getpixel((4, 4))) / 4), rotation) for picture, rotation in drawn]
