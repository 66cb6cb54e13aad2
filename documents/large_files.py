"""Files that are too large for a server's memory. A worker asks its caller for the parts that it needs."""

import asyncio
import io
import os
from collections import deque
from collections.abc import Callable, Coroutine
from dataclasses import dataclass
from typing import IO, Any

from documents.errors import ExtractionError

MB = 1024 * 1024
BLOCK_BYTES = 32 * 1024
"""It is small, because the way to a page of a PDF leads through a few bytes of every page before it."""
PARTS_KEPT = 8
PART_BYTES_MAX = 4 * MB
PART_SECONDS = 60.0
TEXT_FILE_BYTES_MAX = 64 * MB
PDF_BYTES_MAX = 256 * MB
"""Larger files are neither read for their text nor checked for hidden parts."""


@dataclass(frozen=True, slots=True)
class LargeFile:
    """It can stand for the content in a worker's job. Read it only there, or in a thread."""

    size: int
    read: Callable[[int, int], bytes]
    """Takes an offset and a length that are within the file."""

    def __len__(self) -> int:
        return self.size

    def startswith(self, prefix: bytes) -> bool:
        return self.size >= len(prefix) and self.read(0, len(prefix)) == prefix


@dataclass(frozen=True, slots=True)
class Output:
    """A job writes a large result to it."""

    write: Callable[[bytes], object]


Content = bytes | LargeFile


def on_disk(file: IO[bytes]) -> LargeFile:
    """The file must be flushed, and stay open."""
    size = os.fstat(file.fileno()).st_size
    return LargeFile(size, lambda offset, length: os.pread(file.fileno(), length, offset))


def read_by_loop(size: int, read: Callable[[int, int], Coroutine[Any, Any, bytes]]) -> LargeFile:
    """A file whose parts the running event loop fetches."""
    loop = asyncio.get_running_loop()

    def wait(offset: int, length: int) -> bytes:
        part = asyncio.run_coroutine_threadsafe(read(offset, length), loop)
        try:
            return part.result(PART_SECONDS)
        finally:
            part.cancel()

    return LargeFile(size, wait)


def opened(content: Content) -> IO[bytes]:
    return io.BytesIO(content) if isinstance(content, bytes) else io.BufferedReader(_Blocks(content))


def require_at_most(content: Content, bytes_max: int) -> None:
    if len(content) > bytes_max:
        raise ExtractionError("TOO_LARGE_TO_READ", max=bytes_max // MB)


def whole(content: Content, bytes_max: int) -> bytes:
    """Raises ExtractionError if more than `bytes_max` would have to be read."""
    if isinstance(content, bytes):
        return content
    require_at_most(content, bytes_max)
    return opened(content).read(content.size)


class _Blocks(io.RawIOBase):
    """Reads whole blocks and keeps the latest, because parsers jump back and forth in small steps.
    It reads further ahead while they go straight on."""

    def __init__(self, file: LargeFile) -> None:
        self._file = file
        self._position = 0
        self._parts: deque[tuple[int, bytes]] = deque(maxlen=PARTS_KEPT)
        self._end, self._ahead = -1, BLOCK_BYTES

    def readable(self) -> bool:
        return True

    def seekable(self) -> bool:
        return True

    def seek(self, offset: int, whence: int = os.SEEK_SET, /) -> int:
        self._position = max(0, offset + (0, self._position, self._file.size)[whence])
        return self._position

    def readinto(self, buffer: Any, /) -> int:
        if self._position >= self._file.size:
            return 0
        start, part = self._part(len(buffer))
        piece = memoryview(part)[self._position - start :][: len(buffer)]
        buffer[: len(piece)] = piece
        self._position += len(piece)
        return len(piece)

    def _part(self, wanted: int) -> tuple[int, bytes]:
        """The part that has the position, with its offset."""
        for start, part in self._parts:
            if start <= self._position < start + len(part):
                return start, part
        start = self._position - self._position % BLOCK_BYTES
        self._ahead = min(2 * self._ahead, PART_BYTES_MAX) if start == self._end else BLOCK_BYTES
        length = min(
            max(self._ahead, wanted + -wanted % BLOCK_BYTES), PART_BYTES_MAX, self._file.size - start
        )
        self._parts.appendleft((start, self._file.read(start, length)))
        self._end = start + length
        return self._parts[0]
