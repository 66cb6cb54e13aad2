"""Recordings without their tags: Ogg, MP4, WAV and MP3. Sound and pictures are not encoded again."""

import zlib

_MP4_CONTAINERS = (b"moov", b"trak", b"mdia", b"minf", b"moof", b"traf")
_MP4_DATED = (b"mvhd", b"tkhd", b"mdhd")
_MP4_NEEDED = b"ftyp mdat edts tref hdlr smhd vmhd dinf stbl mvex sidx mfra mfhd tfhd tfdt trun".split()
_OGG_HEADER_BYTES = 27
_OGG_COMMENTS = {b"OpusTag": b"OpusTags" + bytes(8), b"\3vorbis": b"\3vorbis" + bytes(8) + b"\1"}
"""An empty list of comments, by how it begins."""
_OGG_SEGMENT_MAX = 255
_MIRRORED = bytes(int(f"{byte:08b}"[::-1], 2) for byte in range(256))
_MPEG_1 = (0, 32, 40, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320)
_MPEG_2 = (0, 8, 16, 24, 32, 40, 48, 56, 64, 80, 96, 112, 128, 144, 160)
_MP3_FRAMES = {
    bytes([0xFF, version | checked, rate << 4 | place << 2 | bits]): factor * kbits // hertz + (bits >> 1)
    for version, factor, rates in (
        (0xFA, 144_000, _MPEG_1),
        (0xF2, 144_000, _MPEG_2),
        (0xE2, 288_000, _MPEG_2),
    )
    for rate, kbits in enumerate(rates[1:], 1)
    for place, hertz in enumerate((44_100, 48_000, 32_000))
    for checked in range(2)
    for bits in range(4)
}
"""The length of a frame, by its first three bytes."""


def bare_recording(data: bytes) -> bytes:
    """Raises ValueError or LookupError for any other file."""
    if data.startswith(b"OggS"):
        return _bare_ogg(data)
    if data.startswith(b"WAVE", 8):
        return _bare_wav(data)
    if not data.startswith(b"ftyp", 4):
        return _bare_mp3(data)
    if not _clear_boxes(copy := bytearray(data), 0, len(data)):
        raise ValueError("no track")
    return bytes(copy)


def _clear_boxes(data: bytearray, at: int, end: int) -> int:
    """Returns the number of tracks. Boxes keep their sizes, as a track has the offsets of its samples."""
    tracks = 0
    while at < end:
        size, kind, body = int.from_bytes(data[at : at + 4]) or end - at, data[at + 4 : at + 8], at + 8
        if size == 1:
            size, body = int.from_bytes(data[body : body + 8]), body + 8
        if not body <= at + size <= end:
            raise ValueError("damaged box")
        if kind == b"hdlr" and bytes(data[body + 8 : body + 12]) not in (b"soun", b"vide", b"alis", b"url "):
            raise ValueError("a track can have text or locations")
        if kind in _MP4_CONTAINERS:
            tracks += (kind == b"trak") + _clear_boxes(data, body, at + size)
        elif kind in _MP4_DATED:
            dates = bytes(16 if data[body] else 8)
            data[body + 4 : body + 4 + len(dates)] = dates
        elif kind not in _MP4_NEEDED:
            data[at + 4 : at + 8], data[body : at + size] = b"free", bytes(at + size - body)
        at += size
    return tracks


def _bare_ogg(data: bytes) -> bytes:
    """The comments are the packet that begins on the second page. Zeros fill its place."""
    pages: list[bytearray] = []
    at = 0
    while data.startswith(b"OggS", at):
        body = at + _OGG_HEADER_BYTES + data[at + _OGG_HEADER_BYTES - 1]
        pages.append(bytearray(data[at : body + sum(data[at + _OGG_HEADER_BYTES : body])]))
        at += len(pages[-1])
    if any(page[5] & 2 for page in pages[1:]):
        raise ValueError("a further stream has its own comments")
    for page in pages[1:]:
        body = _OGG_HEADER_BYTES + page[_OGG_HEADER_BYTES - 1]
        segments = page[_OGG_HEADER_BYTES:body]
        after_full = segments.lstrip(bytes([_OGG_SEGMENT_MAX]))
        size = sum(segments) - sum(after_full[1:])
        empty = _OGG_COMMENTS[bytes(page[body : body + 7])] if page is pages[1] else b""
        page[body : body + size], page[22:26] = empty.ljust(size, b"\0"), bytes(4)
        # Ogg's checksum is that of zlib with the bits in the opposite order.
        checksum = zlib.crc32(page.translate(_MIRRORED), 0xFFFFFFFF) ^ 0xFFFFFFFF
        page[22:26] = checksum.to_bytes(4).translate(_MIRRORED)
        if after_full:
            return b"".join(pages)
    raise ValueError("no comments")


def _bare_wav(data: bytes) -> bytes:
    kept, at = bytearray(b"WAVE"), 12
    while at < len(data):
        size = int.from_bytes(data[at + 4 : at + 8], "little")
        if data.startswith(b"data", at) and not (size and data.startswith(b"RIFF")):
            raise ValueError("the length of the sound is unknown")
        end = at + 8 + size + size % 2
        if data.startswith((b"fmt ", b"fact", b"data"), at):
            kept += data[at:end]
        at = end
    return b"RIFF" + len(kept).to_bytes(4, "little") + kept


def _bare_mp3(data: bytes) -> bytes:
    start = 0
    while data.startswith(b"ID3", start):
        start += 10 + sum(byte << 7 * place for place, byte in enumerate(data[start + 9 : start + 5 : -1]))
    sound, at = data[start:].lstrip(b"\0"), 0
    if sound.startswith(b"TAG", -128):  # it can be within an unfinished frame
        sound = sound[:-128]
    while (size := _MP3_FRAMES.get(sound[at : at + 3])) and at + size <= len(sound):
        at += size
    if not size and at < len(sound) and not sound.startswith((b"TAG", b"APETAGEX", b"LYRICS", b"ID3"), at):
        raise ValueError("more sound may follow")
    return sound[:at]
