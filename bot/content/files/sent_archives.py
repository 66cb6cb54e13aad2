"""Zip archives of the classroom's files: one stream of any size, or parts within Telegram's limit."""

import asyncio
import io
import struct
import zipfile
from collections.abc import AsyncGenerator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import batched
from typing import Any

from bot.chat import Chat
from bot.client import LmsClient
from bot.client.downloads import changed_meanwhile
from bot.content.files.archives import ArchiveWriter, zip_entry
from bot.core.messages import ArchiveMember, OutgoingFile, StoredFile, Stream
from documents.locations import is_archive

ARCHIVE_BYTES_MAX = 48 * 1024 * 1024
"""Telegram accepts files of 50 MB from bots."""
MEDIA_TYPE = "application/zip"
SIZES_AT_ONCE = 8

_LOCAL_HEADER, _DESCRIPTOR, _DIRECTORY_ENTRY, _END, _ZIP64_END = 30, 16, 46, 22, 76
"""The sizes of the format's records."""
_BLOCK_BYTES = 0xFFFF
_BLOCK_HEADER = struct.Struct("<?HH")


@dataclass(frozen=True, slots=True)
class Division:
    parts: list[list[ArchiveMember]]
    too_large: list[OutgoingFile]
    """They fit into no part. Attach them to the reply, which then links to them."""


def fits_in_part(member: ArchiveMember) -> bool:
    return isinstance(member.content, bytes) or member.size <= ARCHIVE_BYTES_MAX


async def divided(chat: Chat, members: Sequence[ArchiveMember]) -> Division:
    """Raises LmsError."""
    members = await _with_downloaded_sizes(chat.lms, members)
    if chat.streams_files:
        return Division([list(members)], [])
    division, used = Division([[]], []), 0
    for member in members:
        if isinstance(stored := member.content, StoredFile) and not fits_in_part(member):
            stream = Stream(member.size, partial(chat.lms.read, stored), stored.sha256)
            file = OutgoingFile(member.path, "application/octet-stream", b"", stored=stored, stream=stream)
            division.too_large.append(file)
            continue
        size = streamed_size([member])
        if used and used + size > ARCHIVE_BYTES_MAX:
            division.parts.append([])
            used = 0
        division.parts[-1].append(member)
        used += size
    return division


async def _with_downloaded_sizes(lms: LmsClient, members: Sequence[ArchiveMember]) -> list[ArchiveMember]:
    """The nodes repack an archive if a picture in it has a location, so they are asked for its size."""

    async def sized(member: ArchiveMember) -> ArchiveMember:
        if isinstance(member.content, bytes) or not is_archive(member.path):
            return member
        file, _start = await lms.read_range(member.content, 0, 1)
        return replace(member, stored_bytes=file.size)

    batches = batched(members, SIZES_AT_ONCE, strict=False)
    return [member for batch in batches for member in await asyncio.gather(*map(sized, batch))]


async def packed(chat: Chat, name: str, part: Sequence[ArchiveMember]) -> OutgoingFile:
    """Send it before the next part is packed: it can be in memory. Raises LmsError."""
    if chat.streams_files:
        return streamed_archive(chat.lms, name, part)
    writer = ArchiveWriter()
    for member in part:
        content = b"".join([piece async for piece in pieces_of(chat.lms, member)])
        writer.add(member.path, content, member.changed_at)
    return OutgoingFile(name, MEDIA_TYPE, writer.finish())


def streamed_archive(lms: LmsClient, name: str, members: Sequence[ArchiveMember]) -> OutgoingFile:
    stream = Stream(streamed_size(members), partial(_packing, lms, members), members=tuple(members))
    return OutgoingFile(name, MEDIA_TYPE, b"", stream=stream)


async def pieces_of(lms: LmsClient, member: ArchiveMember) -> AsyncGenerator[bytes]:
    if isinstance(member.content, bytes):
        yield member.content
        return
    async for piece in lms.read(member.content):
        yield piece


def streamed_size(members: Sequence[ArchiveMember]) -> int:
    """The exact size, with which a browser shows its progress and notices a missing end."""
    offset = directory = 0
    for member in members:
        name = len(member.path.encode())
        wide_numbers = 2 * _is_wide(member) + (offset > zipfile.ZIP64_LIMIT)
        directory += _DIRECTORY_ENTRY + name + (4 + 8 * wide_numbers if wide_numbers else 0)
        offset += _LOCAL_HEADER + name + _packed_size(member) + _DESCRIPTOR + (28 if _is_wide(member) else 0)
    is_wide = len(members) > zipfile.ZIP_FILECOUNT_LIMIT or max(offset, directory) > zipfile.ZIP64_LIMIT
    return offset + directory + _END + (_ZIP64_END if is_wide else 0)


def _is_wide(member: ArchiveMember) -> bool:
    """Whether its header and its descriptor need the numbers of Zip64."""
    return _packed_size(member) > zipfile.ZIP64_LIMIT


def _packed_size(member: ArchiveMember) -> int:
    return member.size + _BLOCK_HEADER.size * (member.size // _BLOCK_BYTES + 1)


async def _packing(lms: LmsClient, members: Sequence[ArchiveMember]) -> AsyncGenerator[bytes]:
    written = _Written()
    with zipfile.ZipFile(written, "w") as archive:  # noqa: TID251 (only writes)
        for member in members:
            entry = zip_entry(member.path, member.changed_at)
            entry.compress_type = zipfile.ZIP_DEFLATED
            with archive.open(entry, "w", force_zip64=_is_wide(member)) as target:
                vars(target)["_compressor"] = _PlainBlocks()
                async for piece in pieces_of(lms, member):
                    target.write(piece)
                    yield written.take()
            if entry.file_size != member.size:
                raise changed_meanwhile(member.path)
    yield written.take()


class _PlainBlocks:
    """Deflate without compression (RFC 1951, 3.2.4). A program that unpacks a stream cannot find the end of a
    stored entry, and the size of zlib's output is not known beforehand."""

    def __init__(self) -> None:
        self._rest = b""

    def compress(self, data: bytes) -> bytes:
        data = self._rest + data
        end = len(data) - len(data) % _BLOCK_BYTES
        self._rest, header = data[end:], _BLOCK_HEADER.pack(False, _BLOCK_BYTES, 0)
        return b"".join(header + data[at : at + _BLOCK_BYTES] for at in range(0, end, _BLOCK_BYTES))

    def flush(self) -> bytes:
        return _BLOCK_HEADER.pack(True, len(self._rest), _BLOCK_BYTES - len(self._rest)) + self._rest


class _Written(io.RawIOBase):
    def __init__(self) -> None:
        self._pieces: list[bytes] = []

    def write(self, data: Any, /) -> int:
        self._pieces.append(data)
        return len(data)

    def take(self) -> bytes:
        pieces, self._pieces = self._pieces, []
        return b"".join(pieces)
