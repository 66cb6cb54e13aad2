"""Detects corruption of SQLite's write-ahead log, which SQLite itself ignores.

SQLite reads the log up to the first frame with a wrong checksum and drops the rest. After a crash this is
right: the last transaction was not complete. But a frame that the disk has changed looks the same, and then
durable transactions are lost. With `synchronous=FULL` a transaction starts only after the previous one was
synced. So if a commit, at or after the first wrong frame, is followed by a frame that continues it, that
commit was durable.

SQLite documents the file format (fileformat2, section 4).
"""

import struct
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import BinaryIO, Final

from storage.files import exists

_HEADER: Final = struct.Struct(">8I")
"""Magic, version, page size, checkpoints, two salts, two checksums."""
_FRAME: Final = struct.Struct(">6I")
"""Page number, pages in the file after a commit (else 0), two salts, two checksums."""
_SUMMED_OF_FRAME: Final = 8
_MAGIC: Final = 0x377F0682
"""The lowest bit is set if checksums are computed over big-endian words."""

_Pair = tuple[int, int]


@dataclass(frozen=True, slots=True)
class _Frame:
    page: int
    is_commit: bool
    salts: _Pair
    sums: _Pair
    """As stored in the frame."""
    summed: bytes
    """The bytes that the checksums cover."""


def find_lost_frame(database: Path) -> int | None:
    """The number, from 1, of the first frame that SQLite would drop although it was durable. None if there is
    none. Takes about 50 µs for each frame. Raises OSError."""
    log = database.with_name(database.name + "-wal")
    if not exists(log):
        return None
    with log.open("rb") as file:
        header = file.read(_HEADER.size)
        if len(header) < _HEADER.size:
            return None
        magic, _, page_bytes, _, *rest = _HEADER.unpack(header)
        order = ">" if magic & 1 else "<"
        sums = (rest[2], rest[3])
        if magic & ~1 == _MAGIC and _checksum((0, 0), header[:24], order) == sums:
            return _first_lost(_frames(file, page_bytes), (rest[0], rest[1]), sums, order)
        # SQLite will not read any frame. This is normal after a checkpoint, if the power fails while the log
        # is restarted: then the database contains all frames.
        frames = list(_frames(file, _page_bytes(database)))
        if (
            frames
            and _first_lost(iter(frames), frames[0].salts, None, order)
            and not _is_copied(frames, database)
        ):
            return 1
    return None


def _first_lost(frames: Iterator[_Frame], salts: _Pair, sums: _Pair | None, order: str) -> int | None:
    first_wrong: int | None = None
    follows_commit = False
    for number, frame in enumerate(frames, start=1):
        is_of_this_log = frame.salts == salts
        is_valid = is_of_this_log and sums is not None and _checksum(sums, frame.summed, order) == frame.sums
        if first_wrong is None and not is_valid:
            first_wrong = number
        elif first_wrong is not None and is_valid and follows_commit:
            return first_wrong
        sums = frame.sums
        follows_commit = is_of_this_log and frame.is_commit
    return None


def _frames(file: BinaryIO, page_bytes: int) -> Iterator[_Frame]:
    size = _FRAME.size + page_bytes
    while len(data := file.read(size)) == size:
        page, pages_after, *rest = _FRAME.unpack_from(data)
        summed = data[:_SUMMED_OF_FRAME] + data[_FRAME.size :]
        yield _Frame(page, pages_after > 0, (rest[0], rest[1]), (rest[2], rest[3]), summed)


def _checksum(sums: _Pair, data: bytes, order: str) -> _Pair:
    s0, s1 = sums
    words = iter(struct.unpack(f"{order}{len(data) // 4}I", data))
    for even, odd in zip(words, words, strict=True):
        s0 = (s0 + even + s1) & 0xFFFFFFFF
        s1 = (s1 + odd + s0) & 0xFFFFFFFF
    return s0, s1


def _is_copied(frames: Sequence[_Frame], database: Path) -> bool:
    """Whether the database contains the newest version of every page in the log."""
    newest = {
        frame.page: frame.summed[_SUMMED_OF_FRAME:] for frame in frames if frame.salts == frames[0].salts
    }
    with database.open("rb") as file:
        for page, content in newest.items():
            file.seek((page - 1) * len(content))
            if file.read(len(content)) != content:
                return False
    return True


def _page_bytes(database: Path) -> int:
    """Reads the page size from the header of the database."""
    with database.open("rb") as file:
        (size,) = struct.unpack_from(">H", file.read(18).ljust(18, b"\0"), 16)
    return 65_536 if size == 1 else max(int(size), 512)
