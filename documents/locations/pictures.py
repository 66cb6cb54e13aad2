"""Overwrites the location in a picture's metadata.

Nothing is decoded or moved. So the picture keeps its pixels, its orientation and its size, and the same
search works in every format that stores EXIF and XMP uncompressed, also in a PDF.
"""

import re
import struct
import zlib
from collections.abc import Iterator
from contextlib import suppress
from typing import Final, Literal

PROFILE_STEPS: Final = 1_000
VIDEO_HEADER_BYTES: Final = 256 * 1024
VALUE_BYTES_MAX: Final = 1024
PROFILE_BYTES_MAX: Final = 256 * 1024

_PICTURE_START = re.compile(
    rb"(?s)\xff\xd8\xff|\x89PNG|GIF8|II\*\0|MM\0\*|RIFF....WEBP|....JXL |....ftyp(?:hei|hev|mif|msf|avi|crx)"
)
_PNG_START = b"\x89PNG\r\n\x1a\n"
_PNG_TEXTS = (b"tEXt", b"zTXt", b"iTXt")
_PNG_UNUSED = b"unUs"
"""By the case of its letters, a private chunk that readers skip."""

_ByteOrder = Literal["little", "big"]
_TIFF_STARTS: dict[bytes, _ByteOrder] = {b"II*\0": "little", b"MM\0*": "big"}
_ENTRY_BYTES, _ENTRIES_MAX = 12, 500
_GPS_POINTER, _GPS_VERSION, _GPS_TAG_MAX = 0x8825, 0, 0x1F
_TYPE_BYTES = {3: 2, 4: 4, 5: 8, 8: 2, 9: 4, 10: 8, 11: 4, 12: 8}
"""The other types have one byte."""

_XMP_NAMES = (b":GPS", b":Gps", b":Location", b":City", b":State", b":Country")
_XMP_PREFIX = re.compile(rb"(?:exif|exifEX|drone-dji|photoshop|Iptc4xmpCore|Iptc4xmpExt)\Z")
_XMP_PREFIX_BYTES = 16
_XMP_ATTRIBUTE = re.compile(rb"""[\w:-]{1,80}\s?=\s?(?:"[^"<\0\xff]{0,1024}"|'[^'<\0\xff]{0,1024}')""")
_XMP_ELEMENT = re.compile(rb"<([\w:-]{1,80}+)(?:[^<>\0\xff]{0,2048}/>|[^\0\xff]{1,4096}?</\1>)")
_IPTC_START = b"8BIM\4\4"
_IPTC_PLACES = frozenset({26, 27, 90, 92, 95, 100, 101})
_VIDEO_POSITION = re.compile(rb"[+-]\d\d\.\d{2,12}[+-]\d{1,3}\.\d{2,12}(?:[+-][\d.]{1,16})?/")
"""ISO 6709, in the video that follows a motion photo."""


class Steps:
    """Bounds the work on one file, so that a hostile one takes little time. A photo takes about a hundred."""

    def __init__(self, count: int = 200_000) -> None:
        self._left = count

    def take(self, count: int = 1) -> None:
        self._left -= count
        if self._left < 0:
            raise ValueError("too much metadata")


def is_picture(start: bytes) -> bool:
    return bool(_PICTURE_START.match(start))


def without_location(data: bytes, steps: Steps) -> bytes:
    """Returns a picture or a PDF of the same size. Raises ValueError if it has too much metadata."""
    blanker = _Blanker(data, steps)
    if data.startswith(_PNG_START):
        blanker.blank_png()
    else:
        blanker.blank(0, len(data))
    return bytes(blanker.copy)


class _Blanker:
    def __init__(self, data: bytes, steps: Steps) -> None:
        self._data = data
        self.copy = bytearray(data)
        self._steps = steps

    def blank(self, start: int, end: int) -> None:
        for signature, order in _TIFF_STARTS.items():
            for at in self._find(signature, start, end):
                self._blank_exif(at, min(end, self._end_of_exif(at)), order)
        if self._data.find(b"rdf:Description", start, end) >= 0:
            for name in _XMP_NAMES:
                for at in self._find(name, start, end):
                    self._blank_xmp(at, end)
        for at in self._find(_IPTC_START, start, end):
            self._blank_iptc(at, end)
        if (video := self._data.find(b"mvhd", start, end)) >= 0:
            for found in _VIDEO_POSITION.finditer(self._data, video, min(end, video + VIDEO_HEADER_BYTES)):
                self._steps.take()
                self._overwrite(*found.span(), b" ")

    def blank_png(self) -> None:
        at = len(_PNG_START)
        while (end := at + 8 + int.from_bytes(self._data[at : at + 4])) + 4 <= len(self._data):
            self._steps.take()
            kind = self._data[at + 4 : at + 8]
            if kind in {b"eXIf", b"exIf", *_PNG_TEXTS}:
                self.blank(at + 8, end)
                if kind in _PNG_TEXTS and self._has_encoded_location(kind, self._data[at + 8 : end]):
                    self.copy[at + 4 : end] = _PNG_UNUSED + bytes(end - at - 8)
                if self.copy[at:end] != self._data[at:end]:
                    self.copy[end : end + 4] = zlib.crc32(self.copy[at + 4 : end]).to_bytes(4)
            at = end + 4

    def _has_encoded_location(self, kind: bytes, chunk: bytes) -> bool:
        """ImageMagick and GIMP store metadata as compressed or hexadecimal text."""
        keyword, _, text = chunk.partition(b"\0")
        if keyword.startswith(b"exif:GPS"):
            return True
        is_compressed = kind == b"zTXt" or (kind == b"iTXt" and text.startswith(b"\1"))
        is_hexadecimal = keyword.startswith(b"Raw profile type")
        if not (is_hexadecimal or (is_compressed and keyword == b"XML:com.adobe.xmp")):
            return False
        self._steps.take(PROFILE_STEPS)
        if kind != b"tEXt":
            text = text[1:] if kind == b"zTXt" else text[2:].split(b"\0", 2)[-1]
        with suppress(zlib.error, ValueError):
            if is_compressed:
                text = zlib.decompressobj().decompress(text, PROFILE_BYTES_MAX)
            if is_hexadecimal:  # it follows a name and a length
                text = bytes.fromhex(b"".join(text[:PROFILE_BYTES_MAX].split()[2:]).decode())
            decoded = _Blanker(text, self._steps)
            decoded.blank(0, len(text))
            return decoded.copy != text
        return True

    def _end_of_exif(self, at: int) -> int:
        """The end of a JPEG's segment, so that a wrong offset in it cannot damage the picture."""
        before = self._data[max(0, at - 10) : at]
        if before.startswith(b"\xff\xe1") and before.endswith(b"Exif\0\0"):
            return at - 8 + int.from_bytes(before[2:4])
        return len(self._data)

    def _blank_exif(self, start: int, end: int, order: _ByteOrder) -> None:
        """Empties the GPS directory of each page. Offsets count from `start`."""

        def number(at: int, size: int) -> int:
            return int.from_bytes(self._data[at : min(end, at + size)], order)

        def entries(offset: int) -> range:
            first, count = start + offset + 2, number(start + offset, 2)
            is_sound = offset >= 8 and count <= _ENTRIES_MAX and first + count * _ENTRY_BYTES <= end
            self._steps.take(count if is_sound else 1)
            return range(first, first + count * _ENTRY_BYTES if is_sound else first, _ENTRY_BYTES)

        def blank_gps(directory: range) -> None:
            tags = {number(entry, 2) for entry in directory}
            if not any(_GPS_VERSION < tag <= _GPS_TAG_MAX for tag in tags):
                return
            for entry in directory:
                size = number(entry + 4, 4) * _TYPE_BYTES.get(number(entry + 2, 2), 1)
                value = start + number(entry + 8, 4)
                if 4 < size <= VALUE_BYTES_MAX and start + 8 <= value <= end - size:
                    self._overwrite(value, value + size, b"\0")
            self._overwrite(directory.start - 2, directory.stop, b"\0")

        offset, seen = number(start + 4, 4), set()
        while offset not in seen and (page := entries(offset)):
            seen.add(offset)
            for entry in page:
                if number(entry, 2) == _GPS_POINTER and number(entry + 4, 4) == 1:
                    blank_gps(entries(number(entry + 8, 4)))
            offset = number(page.stop, 4)

    def _blank_xmp(self, colon: int, end: int) -> None:
        """Replaces the attribute or the element with spaces."""
        if prefix := _XMP_PREFIX.search(self._data, max(0, colon - _XMP_PREFIX_BYTES), colon):
            self._steps.take(10)
            found = _XMP_ATTRIBUTE.match(self._data, prefix.start(), end)
            if found := found or _XMP_ELEMENT.match(self._data, prefix.start() - 1, end):
                self._overwrite(*found.span(), b" ")

    def _blank_iptc(self, start: int, end: int) -> None:
        at = start + len(_IPTC_START) + 6  # after an empty name and the length
        while at + 5 <= end and self._data[at] == 0x1C:
            self._steps.take()
            record, tag, size = struct.unpack_from(">BBH", self._data, at + 1)
            at += 5 + size
            if record == 2 and tag in _IPTC_PLACES and size <= VALUE_BYTES_MAX and at <= end:
                self._overwrite(at - size, at, b" ")

    def _find(self, signature: bytes, start: int, end: int) -> Iterator[int]:
        while (start := self._data.find(signature, start, end)) >= 0:
            self._steps.take()
            yield start
            start += len(signature)

    def _overwrite(self, start: int, end: int, byte: bytes) -> None:
        self.copy[start:end] = byte * (end - start)
