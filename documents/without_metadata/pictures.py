"""Pictures with nothing but their pixels."""

from io import BytesIO

from PIL import Image

from documents.photo_pages import PIXELS_MAX, SIDE_MAX
from documents.pictures import opened_picture, readable_side, upright

_OF_CAMERAS = ("JPEG", "MPO", "HEIF")
_JPEG_QUALITY = 88
_JPEG_START, _JPEG_SCAN, _JPEG_END = b"\xff\xd8", b"\xff\xda", b"\xff\xd9"
_JPEG_NOTES = frozenset({*range(0xE1, 0xEE), 0xEF, 0xFE})
"""Comments, and the segments of applications except the two that say how the colours are encoded."""
_PNG_START = b"\x89PNG\r\n\x1a\n"
_PNG_PIXELS = (b"IHDR", b"PLTE", b"tRNS", b"pHYs", b"IDAT", b"acTL", b"fcTL", b"fdAT", b"IEND")


def encoded_again(data: bytes) -> tuple[str, bytes] | None:
    """Returns the media type and the content, or None unless it is a still picture or a PNG."""
    Image.MAX_IMAGE_PIXELS = PIXELS_MAX  # only for this job, whose memory is limited
    if (picture := opened_picture(data)) is None:
        return None
    is_photo = picture.format in _OF_CAMERAS
    if not is_photo and getattr(picture, "is_animated", False):
        return ("image/png", bare_embedded(data)) if picture.format == "PNG" else None
    shown = upright(picture, readable_side(picture, SIDE_MAX))
    pixels = Image.frombytes(shown.mode, shown.size, shown.tobytes())
    pixels.save(encoded := BytesIO(), "JPEG" if is_photo else "PNG", quality=_JPEG_QUALITY)
    return "image/jpeg" if is_photo else "image/png", encoded.getvalue()


def bare_embedded(data: bytes) -> bytes:
    """A picture in a document keeps its encoding, on which the document relies. Raises ValueError or
    IndexError unless it is a JPEG or a PNG."""
    if data.startswith(_JPEG_START):
        return _bare_jpeg(data)
    if not data.startswith(_PNG_START):
        raise ValueError("neither JPEG nor PNG")
    kept, at = [_PNG_START], len(_PNG_START)
    while at < len(data):
        end = at + 12 + int.from_bytes(data[at : at + 4])
        if data[at + 4 : at + 8] in _PNG_PIXELS:
            kept.append(data[at:end])
        at = end
    return b"".join(kept)


def _bare_jpeg(data: bytes) -> bytes:
    kept, at = [_JPEG_START], len(_JPEG_START)
    while not data.startswith(_JPEG_SCAN, at):
        end = at + 2 + int.from_bytes(data[at + 2 : at + 4])
        if data[at + 1] not in _JPEG_NOTES:
            kept.append(data[at:end])
        at = end
    return b"".join([*kept, data[at:].partition(_JPEG_END)[0], _JPEG_END])
