"""Removes everything but the picture from a JPEG, without decoding it."""

import re
import struct
from collections.abc import Iterator
from dataclasses import dataclass

SEGMENTS_MAX = 1_000
START = b"\xff\xd8"
_SCAN, _END, _JFIF, _EXIF, _COLOUR_PROFILE, _ADOBE = 0xDA, 0xD9, 0xE0, 0xE1, 0xE2, 0xEE
_FRAMES = frozenset({0xC0, 0xC1, 0xC2})
"""Baseline, extended and progressive. Hardly any viewer reads the other kinds."""
_JFIF_BYTES = 18
"""A longer segment has a thumbnail."""
_ORIENTATION = 0x0112
_TURNS = {1: 0, 6: 1, 3: 2, 8: 3}
_MIRRORED = frozenset({2, 4, 5, 7})
_MARKER = re.compile(rb"\xff{1,64}([^\x00\xff])")
_END_OF_SCAN = re.compile(rb"\xff[^\x00\xd0-\xd7]")


@dataclass(frozen=True, slots=True)
class BareJpeg:
    content: bytes
    """It has no orientation either."""
    width: int
    height: int
    is_grey: bool
    turns: int
    """The quarter turns, clockwise, that make it upright."""


def bare_jpeg(data: bytes) -> BareJpeg | None:
    """Drops EXIF, XMP, IPTC, comments, thumbnails, and what follows the picture, such as the video of a
    motion photo. Returns None if the file is incomplete or unusual, or has to be mirrored."""
    try:
        found = list(_segments(data))
    except ValueError:
        return None
    frames = [each for marker, each in found if marker in _FRAMES and len(each) >= 10]
    markers = {marker for marker, _each in found}
    if len(frames) != 1 or _SCAN not in markers or _ADOBE in markers:
        return None
    bits, height, width, colours = struct.unpack_from(">BHHB", frames[0], 4)
    notes = (each[10:] for marker, each in found if marker == _EXIF and bytes(each[4:10]) == b"Exif\0\0")
    orientation = _orientation(next(notes, memoryview(b"")))
    if bits != 8 or colours not in {1, 3} or not (width and height) or orientation in _MIRRORED:
        return None
    content = b"".join([START, *(each for marker, each in found if _is_of_picture(marker, each))])
    return BareJpeg(content, width, height, colours == 1, _TURNS.get(orientation, 0))


def orientation_note(turns: int) -> bytes:
    """An EXIF segment with nothing else, to follow START. An upright picture needs none."""
    if not turns:
        return b""
    (orientation,) = (each for each, its_turns in _TURNS.items() if its_turns == turns)
    note = b"Exif\0\0MM" + struct.pack(">HIHHHIHHI", 42, 8, 1, _ORIENTATION, 3, 1, orientation, 0, 0)
    return struct.pack(">BBH", 0xFF, _EXIF, 2 + len(note)) + note


def _segments(data: bytes) -> Iterator[tuple[int, memoryview]]:
    """The markers and segments up to the end of the first picture. A scan includes its data. Raises
    ValueError."""
    view, at = memoryview(data), len(START)
    for _count in range(SEGMENTS_MAX if data.startswith(START) else 0):
        if (found := _MARKER.match(data, at)) is None:
            break
        marker, start = found[1][0], found.end() - 2
        if marker == _END:
            yield marker, view[start : start + 2]
            return
        at = start + 2 + int.from_bytes(data[start + 2 : start + 4])
        if marker == _SCAN:
            at = end.start() if (end := _END_OF_SCAN.search(data, at)) else len(data)
        yield marker, view[start:at]
    raise ValueError("not a complete JPEG")


def _is_of_picture(marker: int, segment: memoryview) -> bool:
    if marker == _JFIF:
        return len(segment) == _JFIF_BYTES and bytes(segment[4:9]) == b"JFIF\0"
    if marker == _COLOUR_PROFILE:
        return bytes(segment[4:16]) == b"ICC_PROFILE\0"
    return marker < _JFIF


def _orientation(tiff: memoryview) -> int:
    """A damaged note must not hide the picture, so it means upright."""
    order = "<" if bytes(tiff[:2]) == b"II" else ">"
    try:
        (first,) = struct.unpack_from(f"{order}I", tiff, 4)
        (count,) = struct.unpack_from(f"{order}H", tiff, first)
        for at in range(first + 2, first + 2 + 12 * count, 12):
            tag, value = struct.unpack_from(f"{order}H6xH", tiff, at)
            if tag == _ORIENTATION:
                return int(value)
    except struct.error:
        pass
    return 1
