"""Which chunks are in the course's S3 bucket. Nothing here calls it."""

import re
from collections.abc import Iterable
from typing import Final, NamedTuple

from peewee import Expression, fn

from storage.state.blobs import CHUNK_SIZE, is_unused
from storage.state.connection import PARAMETER, CompiledStatement
from storage.state.models.files import BucketUse, Chunk, FileChunk, StoredFile
from storage.state.sets import among, tuples, values

ROOT: Final = "homeroom/"
"""The names of all objects begin with it."""
IN_USE: Final = "in-use-"
"""Begins the name of a mark, which shows that a course has run with its prefix."""
_NAME: Final = re.compile(r"([0-9a-f]{64})\.([1-9][0-9]{0,17})")
_use = CompiledStatement(
    BucketUse.select(
        BucketUse.prefix, BucketUse.round, BucketUse.is_target, BucketUse.is_shared, BucketUse.marks
    )
)
_round = CompiledStatement(Chunk.select(Chunk.bucket_round).where(Chunk.sha256 == PARAMETER))


class Use(NamedTuple):
    """The row of BucketUse."""

    prefix: str = ""
    round: int = 0
    is_target: bool = False
    is_shared: bool = False
    marks: str = ""

    def name_of(self, key: bytes, round_: int = 0) -> str:
        """The chunk's object, by default in the current round."""
        return f"{self.prefix}{key.hex()}.{round_ or self.round}"

    def earlier_chunk(self, name: str) -> bytes | None:
        """The chunk of this object, if it is from a round that has ended."""
        match = _NAME.fullmatch(name.removeprefix(self.prefix))
        return bytes.fromhex(match[1]) if match and int(match[2]) < self.round else None


def current_use() -> Use:
    prefix, round_, is_target, is_shared, marks = _use.first() or Use()
    return Use(prefix, round_, bool(is_target), bool(is_shared), marks)


def save_use(use: Use) -> None:
    BucketUse.insert(id=1, **use._asdict()).on_conflict_replace().execute()


def put_object(key: bytes, size: int, round_: int) -> None:
    """The new object replaces an earlier one, which may be lost. A chunk in the folders stays there."""
    Chunk.insert(sha256=key, data=b"", size=size, bucket_round=round_).on_conflict(
        conflict_target=[Chunk.sha256], preserve=[Chunk.bucket_round], where=Chunk.bucket_round > 0
    ).execute()


def set_moved(keys: Iterable[bytes], round_: int) -> None:
    """Those of the chunks that still exist are in the bucket."""
    Chunk.update(size=CHUNK_SIZE, data=b"", bucket_round=round_).where(Chunk.sha256.in_(list(keys))).execute()


def objects_of(keys: Iterable[bytes]) -> dict[bytes, str]:
    """The names of those of the chunks that are in the bucket."""
    if not (use := current_use()).prefix:
        return {}
    return {key: use.name_of(key, row[0]) for key in keys if (row := _round.first(key)) and row[0]}


def objects_of_file(sha256: str) -> dict[bytes, str]:
    return objects_of(values(FileChunk.select(FileChunk.chunk).where(FileChunk.file == sha256)))


def files_with_objects(files: Iterable[str]) -> set[str]:
    """Those of the files that have a chunk in the bucket."""
    objects = (
        FileChunk.select().join(Chunk).where(FileChunk.file == StoredFile.sha256, Chunk.bucket_round > 0)
    )
    rows = StoredFile.select(StoredFile.sha256).where(among(StoredFile.sha256, files), fn.EXISTS(objects))
    return set(values(rows))


def objects_from(digit: str) -> dict[str, tuple[bytes, int]]:
    """The chunks in the bucket whose digest begins with this hexadecimal digit, and their sizes, by name."""
    use, (first, last) = current_use(), (bytes.fromhex(digit + each * 63) for each in "0f")
    rows = Chunk.select(Chunk.sha256, Chunk.bucket_round, Chunk.size)
    rows = rows.where(Chunk.sha256.between(first, last), Chunk.bucket_round > 0)
    return {use.name_of(key, round_): (key, size) for key, round_, size in tuples(rows)}


def all_sizes() -> dict[bytes, int]:
    return dict(tuples(Chunk.select(Chunk.sha256, CHUNK_SIZE)))


def forget_bucket() -> None:
    """For a restored course: the objects belong to the course that made the backup."""
    Chunk.update(bucket_round=0).where(Chunk.bucket_round > 0).execute()
    BucketUse.delete().execute()


def chunks_to_move(after: bytes, count: int, *, to_bucket: bool) -> list[bytes]:
    rows = Chunk.select(Chunk.sha256).where(Chunk.sha256 > after, _must_move(to_bucket))
    return values(rows.order_by(Chunk.sha256).limit(count))


def bytes_to_move(*, to_bucket: bool) -> int:
    return int(Chunk.select(fn.SUM(CHUNK_SIZE)).where(_must_move(to_bucket)).scalar() or 0)


def _must_move(to_bucket: bool) -> Expression:
    """A file that no item contains stays in the folders: it may be an import, which apply reads."""
    if not to_bucket:
        return Chunk.bucket_round > 0
    unused = FileChunk.file.in_(StoredFile.select(StoredFile.sha256).where(is_unused()))
    return (Chunk.bucket_round == 0) & Chunk.sha256.not_in(FileChunk.select(FileChunk.chunk).where(unused))
