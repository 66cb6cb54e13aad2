"""Files that are too large for a server's memory. A worker asks its caller for the parts that it needs."""

from __future__ import annotations

import asyncio
import io
import os
from collections.abc import Callable, Coroutine
from dataclasses import dataclass
from functools import lru_cache
from typing import IO, Any

from documents.errors import ExtractionError

MB = 1024 * 1024
BLOCK_BYTES = 256 * 1024
BLOCKS_KEPT = 16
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
    """Reads whole blocks and keeps the latest, because parsers jump back and forth in small steps."""

    def __init__(self, file: LargeFile) -> None:
        self._file = file
        self._position = 0
        self._block = lru_cache(BLOCKS_KEPT)(lambda at: file.read(at, min(BLOCK_BYTES, file.size - at)))

    def readable(self) -> bool:
        return True

    def seekable(self) -> bool:
        return True

    def seek(self, offset: int, whence: int = os.SEEK_SET, /) -> int:
        self._position = max(0, offset + (0, self._position, self._file.size)[whence])
        return self._position

    def readinto(self, buffer: Any, /) -> int:
        length, within = min(len(buffer), self._file.size - self._position), self._position % BLOCK_BYTES
        if length <= 0:
            return 0
        if within or length < BLOCK_BYTES:
            part = self._block(self._position - within)[within : within + length]
        else:
            part = self._file.read(self._position, min(PART_BYTES_MAX, length - length % BLOCK_BYTES))
        buffer[: len(part)] = part
        self._position += len(part)
        return len(part)
