"""Joins photos as 0.6.0 did, byte for byte. The nodes know a press of that release by this PDF's digest."""

from io import BytesIO

from PIL import ImageOps

from documents.large_files import Content
from documents.photo_pages import SIDE_MAX, UNREADABLE, fits_on_page, whole
from documents.pictures import opened_picture

PIXELS_MAX = 50_000_000
QUALITY = 90
PAGE_INCHES = 11.7


def with_page(content: Content, earlier: bytes, resolution: float) -> tuple[bytes, float]:
    """Appends the photo to a PDF. Also returns the resolution, which the first page sets. There are no bytes
    if 0.6.0 could not use the photo."""
    try:
        photo = opened_picture(whole(content))
        if photo is None or photo.format == "HEIF":
            return b"", 0.0
        if photo.width * photo.height > PIXELS_MAX or not fits_on_page(photo):
            return b"", 0.0
        ImageOps.exif_transpose(photo, in_place=True)
        page = photo.convert("RGB")
    except UNREADABLE:
        return b"", 0.0
    page.thumbnail((SIDE_MAX, SIDE_MAX))
    pdf, resolution = BytesIO(earlier), resolution or max(page.size) / PAGE_INCHES
    page.save(
        pdf,
        "PDF",
        append=bool(earlier),
        quality=QUALITY,
        resolution=resolution,
        creationDate=None,
        modDate=None,
    )
    return pdf.getvalue(), resolution
