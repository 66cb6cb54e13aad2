"""Uploaded files, stored by their SHA-256 in chunks of at most 256 KiB.

The rows are in classroom.db, and the contents in the folder of the enclosing `contents_in`. Without one, they
are inline.
"""

import hashlib
from collections.abc import Iterator, Sequence
from contextvars import ContextVar
from dataclasses import dataclass, field
from functools import reduce
from operator import and_

from peewee import SQL, Expression, chunked, fn

from protos.limits import CHUNK_BYTES, FILE_BYTES_MAX
from protos.shared.context_values import ContextValue
from storage.chunk_folder import ChunkFolder
from storage.errors import StateCorrupted
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect, CompiledStatement, insert_of
from storage.state.models import references_to
from storage.state.models.files import Chunk, FileChunk, FileOwner, StoredFile, UploadedChunk
from storage.state.sets import among, insert_rows, values

CHUNK_BYTES_MAX = CHUNK_BYTES
_KEYS_A_STATEMENT = 500

_USES = [column for column in references_to(StoredFile) if column.model not in {FileChunk, FileOwner}]
"""The columns by which items contain files."""
_IS_ON_NODES = Chunk.bucket_round == SQL("0")
_insert_chunk = CompiledStatement(
    insert_of(Chunk).on_conflict(
        conflict_target=[Chunk.sha256], preserve=[Chunk.data, Chunk.bucket_round], where=~_IS_ON_NODES
    )
)
_insert_owner = CompiledStatement(insert_of(FileOwner).on_conflict_ignore())
_IS_INLINE = fn.LENGTH(Chunk.data) > SQL("0")
CHUNK_SIZE = fn.MAX(Chunk.size, fn.LENGTH(Chunk.data))
_chunk_size = CompiledStatement(Chunk.select(CHUNK_SIZE).where(Chunk.sha256 == PARAMETER))
_chunk_data = CompiledStatement(Chunk.select(Chunk.data).where(Chunk.sha256 == PARAMETER, _IS_ON_NODES))
_chunks_of_file = CompiledSelect(
    FileChunk.select(FileChunk.chunk, CHUNK_SIZE)
    .join(Chunk)
    .where(FileChunk.file == PARAMETER, FileChunk.place.between(PARAMETER, PARAMETER))
    .order_by(FileChunk.place)
)
_chunks_between = CompiledSelect(
    Chunk.select(Chunk.sha256, Chunk.size).where(
        Chunk.sha256.between(PARAMETER, PARAMETER) & ~_IS_INLINE & _IS_ON_NODES
    )
)
_OF_UPLOAD = (UploadedChunk.user == PARAMETER) & (UploadedChunk.file_sha256 == PARAMETER)
_insert_uploaded = CompiledStatement(insert_of(UploadedChunk).on_conflict_replace())
_delete_uploaded = CompiledStatement(UploadedChunk.delete().where(_OF_UPLOAD))
_uploaded = CompiledSelect(
    UploadedChunk.select(UploadedChunk.place, UploadedChunk.chunk)
    .where(_OF_UPLOAD)
    .order_by(UploadedChunk.place)
)
_file_size = CompiledStatement(StoredFile.select(StoredFile.size).where(StoredFile.sha256 == PARAMETER))
_owned_size = CompiledSelect(
    StoredFile.select(StoredFile.size)
    .join(FileOwner)
    .where((FileOwner.file == PARAMETER) & (FileOwner.user == PARAMETER))
)
_owned_files = CompiledSelect(
    FileOwner.select(FileOwner.file).where(FileOwner.file.in_(LIST_PARAMETER) & (FileOwner.user == PARAMETER))
)
_owned_chunk = CompiledStatement(
    FileChunk.select(FileChunk.place)
    .join(FileOwner, on=FileOwner.file == FileChunk.file)
    .where((FileChunk.chunk == PARAMETER) & (FileOwner.user == PARAMETER))
)


@dataclass(slots=True)
class ChunkContents:
    folder: ChunkFolder
    new: dict[bytes, bytes] = field(default_factory=dict)
    """Whoever commits the transaction writes these to the folder first."""


_contents: ContextVar[ChunkContents | None] = ContextVar("chunk contents", default=None)


def contents_in(folder: ChunkFolder) -> ContextValue[ChunkContents]:
    return ContextValue(_contents, ChunkContents(folder))


def put_chunk(data: bytes) -> bytes:
    """Store a chunk on the nodes and return its SHA-256. Idempotent."""
    sha256 = hashlib.sha256(data).digest()
    if contents := _contents.get():
        contents.new[sha256] = data
    _insert_chunk.run(sha256, b"" if contents else data, len(data), 0)
    return sha256


def note_uploaded(username: str, sha256: str, place: int, key: bytes) -> None:
    _insert_uploaded.run(username, sha256, place, key)


def uploaded_chunks(username: str, sha256: str) -> list[bytes]:
    """The chunks of an unfinished upload, up to the first that has not arrived."""
    rows = enumerate(_uploaded.tuples(username, sha256))
    return [key for expected, (place, key) in rows if place == expected]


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
    _delete_uploaded.run(owner, sha256)


def unused_files() -> list[str]:
    """The SHA-256 of files that no item contains."""
    return values(StoredFile.select(StoredFile.sha256).where(is_unused()).order_by(StoredFile.sha256))


def any_unused(files: Sequence[str]) -> bool:
    return bool(StoredFile.select().where(among(StoredFile.sha256, files), is_unused()).exists())


def unused_chunks() -> list[bytes]:
    """The SHA-256 of chunks that are in no file."""
    return values(Chunk.select(Chunk.sha256).where(_is_in_no_file()).order_by(Chunk.sha256))


def delete_unused(files: Sequence[str], chunks: Sequence[bytes]) -> None:
    """Deletes those of the files that no item contains, with their chunks, and those of the chunks that are
    in no file."""
    unused = StoredFile.select(StoredFile.sha256).where(StoredFile.sha256.in_(list(files)) & is_unused())
    deleted = values(unused)
    orphans = FileChunk.select(FileChunk.chunk).where(FileChunk.file.in_(deleted)).distinct()
    candidates = [*chunks, *values(orphans)]
    FileOwner.delete().where(FileOwner.file.in_(deleted)).execute()
    FileChunk.delete().where(FileChunk.file.in_(deleted)).execute()
    StoredFile.delete().where(StoredFile.sha256.in_(deleted)).execute()
    for keys in chunked(candidates, _KEYS_A_STATEMENT):
        is_deleted = Chunk.sha256.in_(keys) & _is_in_no_file()
        UploadedChunk.delete().where(
            UploadedChunk.chunk.in_(Chunk.select(Chunk.sha256).where(is_deleted))
        ).execute()
        Chunk.delete().where(is_deleted).execute()


def is_unused() -> Expression:
    return reduce(
        and_, (StoredFile.sha256.not_in(use.model.select(use).where(use.is_null(False))) for use in _USES)
    )


def _is_in_no_file() -> Expression:
    return Chunk.sha256.not_in(FileChunk.select(FileChunk.chunk))


def file_exists(sha256: str) -> bool:
    return file_size(sha256) > 0


def file_size(sha256: str) -> int:
    """0 for an unknown file."""
    (size,) = _file_size.first(sha256) or (0,)
    return int(size)


def owned_file_size(sha256: str, username: str) -> int | None:
    """The size of the file, or None if `username` has not uploaded it."""
    return next((size for (size,) in list(_owned_size.tuples(sha256, username))), None)


def owned_files(sha256: Sequence[str], username: str) -> set[str]:
    """The digests among `sha256` of the files that `username` has uploaded."""
    return {digest for (digest,) in _owned_files.tuples(list(sha256), username)}


def owns_chunk(key: bytes, username: str) -> bool:
    """Whether the chunk is in a file that `username` has uploaded."""
    return _owned_chunk.first(key, username) is not None


def pieces(sha256: str, offset: int = 0, length: int = 0) -> list[tuple[bytes, slice]] | None:
    """The chunks of a range of a file, each with its part in the range. The length 0 means all the rest.
    None for an unknown file."""
    if not (whole := file_size(sha256)):
        return None
    end, first, last = min(whole, offset + (length or whole)), 0, whole
    if whole > FILE_BYTES_MAX:  # only smaller files can be so old that they have uneven chunks
        first, last = offset // CHUNK_BYTES_MAX, end // CHUNK_BYTES_MAX
    found, start = [], first * CHUNK_BYTES_MAX
    for key, size in _chunks_of_file.tuples(sha256, first, last):
        if (low := max(0, offset - start)) < (high := min(size, end - start)):
            found.append((key, slice(low, high)))
        start += size
    return found


def own_copies(keys: Sequence[bytes]) -> dict[bytes, bytes | None]:
    """Those of the chunks that the nodes must have, with None if the content is missing or damaged."""
    found: dict[bytes, bytes | None] = {}
    contents = _contents.get()
    for key in keys:
        if row := _chunk_data.first(key):
            if row[0] and hashlib.sha256(row[0]).digest() == key:
                found[key] = row[0]
            else:
                found[key] = (contents.new.get(key) or contents.folder.read(key)) if contents else None
    return found


def read_chunk(sha256: bytes) -> bytes:
    """Raises KeyError for an unknown chunk, StateCorrupted if its content is missing or damaged."""
    if (data := own_copies([sha256])[sha256]) is None:
        raise StateCorrupted(f"chunk {sha256.hex()} is damaged")
    return data


def read_file(sha256: str) -> Iterator[bytes]:
    """The chunks of a file, for apply, which cannot wait for a repair. Raises as `read_chunk` does."""
    if (found := pieces(sha256)) is None:
        raise KeyError(sha256)
    for key, _ in found:
        yield read_chunk(key)


def chunks_in_folder(shard: int) -> dict[bytes, int]:
    """The chunks that this subfolder must have, with their sizes."""
    first = bytes([shard])
    return dict(_chunks_between.tuples(first, first + b"\xff" * 31))


def inline_bytes() -> int:
    return int(Chunk.select(fn.TOTAL(fn.LENGTH(Chunk.data))).scalar())


def inline_chunks(after: bytes, count: int) -> dict[bytes, bytes]:
    """The next chunks whose contents are inline, in the order of their digests. They are not verified."""
    rows = Chunk.select(Chunk.sha256, Chunk.data).where((Chunk.sha256 > after) & _IS_INLINE)
    return dict(rows.order_by(Chunk.sha256).limit(count).tuples().iterator())


def drop_inline(keys: Sequence[bytes]) -> None:
    Chunk.update(size=CHUNK_SIZE, data=b"").where(Chunk.sha256.in_(keys)).execute()
