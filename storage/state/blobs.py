"""Uploaded files, stored by their SHA-256 in chunks of at most 256 KiB."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Sequence
from functools import reduce
from operator import and_

from peewee import Expression, fn

from storage.errors import StateCorrupted
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect, CompiledStatement, insert_of
from storage.state.models import references_to
from storage.state.models.files import Chunk, FileChunk, FileOwner, StoredFile
from storage.state.sets import insert_rows, values

CHUNK_BYTES_MAX = 256 * 1024
CHUNKS_MAX = 4096
"""For each file, so that nobody uploads a file byte by byte."""

_USES = [column for column in references_to(StoredFile) if column.model not in {FileChunk, FileOwner}]
"""The columns by which items contain files."""
_insert_chunk = CompiledStatement(insert_of(Chunk).on_conflict_ignore())
_insert_owner = CompiledStatement(insert_of(FileOwner).on_conflict_ignore())
_chunk_size = CompiledStatement(Chunk.select(fn.LENGTH(Chunk.data)).where(Chunk.sha256 == PARAMETER))
_file_size = CompiledStatement(StoredFile.select(StoredFile.size).where(StoredFile.sha256 == PARAMETER))
_owned_size = CompiledSelect(
    StoredFile.select(StoredFile.size)
    .join(FileOwner)
    .where((FileOwner.file == PARAMETER) & (FileOwner.user == PARAMETER))
)
_owned_files = CompiledSelect(
    FileOwner.select(FileOwner.file).where(FileOwner.file.in_(LIST_PARAMETER) & (FileOwner.user == PARAMETER))
)
_public_digests = CompiledSelect(
    StoredFile.select(StoredFile.sha256).where(
        StoredFile.sha256.in_(LIST_PARAMETER) & ~StoredFile.has_private_digest
    )
)


def put_chunk(data: bytes) -> bytes:
    """Store a chunk and return its SHA-256. Idempotent."""
    sha256 = hashlib.sha256(data).digest()
    _insert_chunk.run(sha256, data)
    return sha256


def chunk_sizes(chunk_sha256: Sequence[bytes]) -> dict[bytes, int]:
    """The sizes of those chunks that are stored."""
    return {key: row[0] for key in chunk_sha256 if (row := _chunk_size.first(key))}


def put_file(
    sha256: str, size: int, chunk_sha256: Sequence[bytes], owner: str, *, has_private_digest: bool = True
) -> None:
    """Combine stored chunks into a file unless it exists, and add `owner` to those who uploaded it."""
    if not file_exists(sha256):
        StoredFile.create(sha256=sha256, size=size, has_private_digest=has_private_digest)
        places = [(sha256, place, chunk) for place, chunk in enumerate(chunk_sha256)]
        insert_rows([FileChunk.file, FileChunk.place, FileChunk.chunk], places)
    _insert_owner.run(sha256, owner)


def unused_files() -> list[str]:
    """The SHA-256 of files that no item contains."""
    return values(StoredFile.select(StoredFile.sha256).where(_is_unused()).order_by(StoredFile.sha256))


def unused_chunks() -> list[bytes]:
    """The SHA-256 of chunks that are in no file."""
    return values(Chunk.select(Chunk.sha256).where(_is_in_no_file()).order_by(Chunk.sha256))


def delete_unused(files: Sequence[str], chunks: Sequence[bytes]) -> None:
    """Deletes those of the files that no item contains, with their chunks, and those of the chunks that are
    in no file."""
    unused = StoredFile.select(StoredFile.sha256).where(StoredFile.sha256.in_(list(files)) & _is_unused())
    deleted = values(unused)
    orphans = FileChunk.select(FileChunk.chunk).where(FileChunk.file.in_(deleted)).distinct()
    candidates = [*chunks, *values(orphans)]
    FileOwner.delete().where(FileOwner.file.in_(deleted)).execute()
    FileChunk.delete().where(FileChunk.file.in_(deleted)).execute()
    StoredFile.delete().where(StoredFile.sha256.in_(deleted)).execute()
    Chunk.delete().where(Chunk.sha256.in_(candidates) & _is_in_no_file()).execute()


def _is_unused() -> Expression:
    return reduce(
        and_, (StoredFile.sha256.not_in(use.model.select(use).where(use.is_null(False))) for use in _USES)
    )


def _is_in_no_file() -> Expression:
    return Chunk.sha256.not_in(FileChunk.select(FileChunk.chunk))


def file_exists(sha256: str) -> bool:
    return _file_size.first(sha256) is not None


def owned_file_size(sha256: str, username: str) -> int | None:
    """The size of the file, or None if `username` has not uploaded it."""
    return next((size for (size,) in list(_owned_size.tuples(sha256, username))), None)


def owned_files(sha256: Sequence[str], username: str) -> set[str]:
    """The digests among `sha256` of the files that `username` has uploaded."""
    return {digest for (digest,) in _owned_files.tuples(list(sha256), username)}


def public_digests(sha256: Sequence[str]) -> set[str]:
    """The digests among `sha256` of the stored files that have no private digest."""
    return {digest for (digest,) in _public_digests.tuples(list(sha256))}


def chunk_keys(sha256: str) -> list[bytes]:
    """The SHA-256 of each chunk, in order. Raises KeyError for an unknown file."""
    query = FileChunk.select(FileChunk.chunk).where(FileChunk.file == sha256).order_by(FileChunk.place)
    keys: list[bytes] = values(query)
    if not keys:
        raise KeyError(sha256)
    return keys


def read_chunk(sha256: bytes) -> bytes:
    """Raises KeyError for an unknown chunk, StateCorrupted if the data does not match its SHA-256."""
    data: bytes | None = Chunk.select(Chunk.data).where(Chunk.sha256 == sha256).scalar()
    if data is None:
        raise KeyError(sha256.hex())
    if hashlib.sha256(data).digest() != sha256:
        raise StateCorrupted(f"chunk {sha256.hex()} is damaged")
    return data


def read_file(sha256: str) -> Iterator[bytes]:
    """The chunks of a file, in order. Raises KeyError for an unknown file.

    Read all of them inside one `reading()`. To send a file over the network, get `chunk_keys` first and read
    each chunk in its own `reading()`: otherwise a slow receiver keeps a snapshot open.
    """
    for key in chunk_keys(sha256):
        yield read_chunk(key)
