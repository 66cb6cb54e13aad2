"""The content of a file on its way to the nodes. Only a small one is in memory.

The functions that read or write raise OSError, and belong in a thread.
"""

import asyncio
import hashlib
import os
import weakref
from collections.abc import AsyncIterable
from dataclasses import dataclass, field
from functools import lru_cache
from pathlib import Path
from tempfile import TemporaryFile

from documents.large_files import Content, LargeFile
from protos.limits import FILE_BYTES_MAX

SMALL_BYTES_MAX = 256 * 1024
BLOCK_BYTES = 1024 * 1024
FILES_CACHED = 1_000


@dataclass(frozen=True, slots=True)
class _HashedOnce(LargeFile):
    """A card, the draft's entry and the hand-in all need the digest of the same file."""

    digests: list[str] = field(default_factory=list, compare=False)


def content_at(path: Path) -> Content:
    with path.open("rb") as file:
        status = os.fstat(file.fileno())
        if status.st_size <= SMALL_BYTES_MAX:
            return file.read(SMALL_BYTES_MAX)
    return _version_at(path, status.st_size, status.st_ino, status.st_ctime_ns)


@lru_cache(FILES_CACHED)
def _version_at(path: Path, size: int, *_version: int) -> LargeFile:
    def read(offset: int, length: int) -> bytes:
        with path.open("rb") as file:
            return os.pread(file.fileno(), length, offset)

    return _HashedOnce(size, read)


def part_of(content: Content, offset: int, length: int) -> bytes:
    """It is shorter at the end of the file."""
    if isinstance(content, bytes):
        return content[offset : offset + length]
    return content.read(offset, min(length, content.size - offset))


def for_screening(content: Content) -> Content:
    """The bytes, if they may be held in memory: several checks read them."""
    return part_of(content, 0, FILE_BYTES_MAX) if len(content) <= FILE_BYTES_MAX else content


def digest_of(content: Content) -> str:
    known = content.digests if isinstance(content, _HashedOnce) else []
    if not known:
        digest = hashlib.sha256()
        for offset in range(0, len(content), BLOCK_BYTES):
            digest.update(part_of(content, offset, BLOCK_BYTES))
        known.append(digest.hexdigest())
    return known[0]


class Spool:
    """A temporary file without a name. It is deleted when nothing refers to its content."""

    def __init__(self) -> None:
        self.file = TemporaryFile()  # noqa: SIM115
        weakref.finalize(self, self.file.close)

    def finish(self) -> LargeFile:
        self.file.flush()
        size = self.file.seek(0, os.SEEK_END)
        return _HashedOnce(size, lambda offset, length: os.pread(self.file.fileno(), length, offset))


async def spooled(content: Content) -> Content:
    """Moves the content out of the memory, unless it is small."""
    if isinstance(content, LargeFile) or len(content) <= SMALL_BYTES_MAX:
        return content
    spool = Spool()
    await asyncio.to_thread(spool.file.write, content)
    return spool.finish()


async def collected(pieces: AsyncIterable[bytes]) -> LargeFile:
    spool = Spool()
    async for piece in pieces:
        await asyncio.to_thread(spool.file.write, piece)
    return spool.finish()
