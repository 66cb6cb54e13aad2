"""Files without metadata, such as an author, a device or a location. Call these in a worker."""

from __future__ import annotations

from io import BytesIO

from PIL import Image

from documents.large_files import Content
from documents.photo_pages import PIXELS_MAX, SIDE_MAX, UNREADABLE, whole
from documents.pictures import opened_picture, readable_side, upright
from documents.text_files import decode

TEXT = "text/plain"
_OF_CAMERAS = ("JPEG", "MPO", "HEIF")
_JPEG_QUALITY = 88
_DOCUMENT_STARTS = ("%PDF", "%!", "{\\rtf", "<")
"""PDF, PostScript, RTF, and XML such as SVG can be text, but their programs do not show all of it."""


def without_metadata(content: Content) -> tuple[str, bytes]:
    """Returns the media type, and for a picture its new content. Plain text has no metadata. The media type
    is empty for any other file. The result is deterministic, so that a retry is the same request."""
    data = whole(content)
    if _is_plain_text(data):
        return TEXT, b""
    Image.MAX_IMAGE_PIXELS = PIXELS_MAX  # only for this job, whose memory is limited
    try:
        picture = opened_picture(data)
        if picture is None:
            return "", b""
        is_photo = picture.format in _OF_CAMERAS
        if not is_photo and getattr(picture, "is_animated", False):
            return "", b""
        shown = upright(picture, readable_side(picture, SIDE_MAX))
    except UNREADABLE:
        return "", b""
    pixels = Image.frombytes(shown.mode, shown.size, shown.tobytes())
    pixels.save(encoded := BytesIO(), "JPEG" if is_photo else "PNG", quality=_JPEG_QUALITY)
    return "image/jpeg" if is_photo else "image/png", encoded.getvalue()


def _is_plain_text(data: bytes) -> bool:
    try:
        text = decode(data).text.lstrip()
    except UnicodeDecodeError:
        return False
    is_notebook = text.startswith("{") and '"nbformat"' in text
    return not ("\0" in text or is_notebook or text.startswith(_DOCUMENT_STARTS))
