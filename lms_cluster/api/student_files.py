"""The course's files as students know them: by the content, digest and size of their own version.

The digest of an original would let a student find a short hidden answer by trial. So no item shows it to
them, and no download accepts it from them.

Each node caches the digests of the copies, and none replicates them. A client can list a file on one node and
download it from another, so all nodes must make the same copy.
"""

import asyncio
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from functools import cache
from hashlib import sha256
from typing import Any

from cachetools import LRUCache
from google.protobuf.message import Message

from documents.errors import CannotCheck
from documents.formats import Format, format_of
from documents.reviewed_files import is_closed_archive, is_project, may_keep_metadata
from documents.student_copy import IN_PROCESS_BYTES_MAX, can_hide_parts
from lms_cluster.api.student_copies import (
    WAITING_MAX,
    StudentCopies,
    StudentCopy,
)
from lms_cluster.errors import LmsError, lms_error
from lms_cluster.node.replication import Reader
from protos import lms_pb2 as lms

DIGESTS_KEPT = 20_000

_UNFILTERED_ITEMS = frozenset({"submission", "grade", "query", "thread", "audit", "peer_review"})
"""The files of every other kind of item are filtered, so a new kind is covered."""

_Key = tuple[str | None, str]
_Version = tuple[str, int]
"""The digest and the size."""


class StudentFiles:
    """Belongs to one event loop. Call `close` at the end."""

    def __init__(self, reader: Reader) -> None:
        self._copies = StudentCopies(reader.contents)
        self._versions = LRUCache[_Key, _Version | None](DIGESTS_KEPT)
        """None for a file that cannot be checked."""
        self._pending: dict[_Key, asyncio.Task[None]] = {}
        self._small, self._large = asyncio.Lock(), asyncio.Lock()
        """A long list must not keep downloads waiting, nor a large file the small ones."""

    async def describe(self, items: Iterable[lms.Item], seconds: float) -> None:
        """Replaces the digests and sizes in the items. A file that cannot be checked, or is still being
        filtered after this time, gets the size 0 and a digest that only names it."""
        files = [
            each
            for item in items
            if item.WhichOneof("data") not in _UNFILTERED_ITEMS
            for each in _with_names(item.id, files_in(item))
        ]
        if tasks := {task for file, _ in files if (task := self._filter_soon(file))}:
            await asyncio.wait(tasks, timeout=seconds)
        for file, name in files:
            file.sha256, file.size = self._versions.get(_key(file)) or (name, 0)

    async def find(self, item_id: str, files: Sequence[lms.File], digest: str, *, is_staff: bool) -> lms.File:
        """The original of the file that `describe` lists with this digest. Raises LmsError."""
        for file in files:
            if file.sha256 == digest and (is_staff or not _can_differ(file)):
                return file
        named = list(_with_names(item_id, files))
        for file, name in named:
            if digest in {name, self._digest(file)}:
                return file
        # Another node has listed it.
        for file, _ in named:
            if _key(file) not in self._versions:
                with suppress(CannotCheck):
                    await self._copy(file)
                if digest == self._digest(file):
                    return file
        raise lms_error("NO_SUCH_FILE", item=item_id)

    async def copy_of(self, file: lms.File) -> StudentCopy | None:
        """The file without its hidden parts and locations, or None if it has none. Raises LmsError."""
        try:
            return await self._copy(file)
        except CannotCheck:
            raise lms_error("FILE_NOT_CHECKED", file=file.name) from None

    async def without_location(self, file: lms.File) -> StudentCopy | None:
        """None if no picture in the file has one. Raises LmsError."""
        return await self._copies.without_location(file)

    async def for_reviewer(
        self, file: lms.File, hidden_authors: tuple[str, ...] | None
    ) -> StudentCopy | None:
        """The copy for a reviewer, or None for the original. The author's metadata stays only if the review
        shows names, or the hand-in card has warned of it. Raises LmsError."""
        if is_project(file.name) and hidden_authors is not None:
            copy = await self._copies.without_authors(file, hidden_authors)
        elif is_closed_archive(file.name):
            copy = None
        elif is_project(file.name) or format_of(file.name) is Format.CODE:
            return await self.without_location(file)
        else:
            copy = await self._copies.without_metadata(file)
        if copy or not file.size:
            return copy
        if hidden_authors is None or may_keep_metadata(file.name, file.size):
            return await self.without_location(file)
        raise lms_error("FILE_NOT_ANONYMOUS", file=file.name)

    def forget_copies(self) -> None:
        self._copies.forget()

    async def close(self) -> None:
        for task in self._pending.values():
            task.cancel()
        await asyncio.gather(*self._pending.values(), return_exceptions=True)
        await self._copies.close()

    def _digest(self, file: lms.File) -> str | None:
        version = self._versions.get(_key(file))
        return version[0] if version else None

    async def _copy(self, file: lms.File) -> StudentCopy | None:
        """Raises CannotCheck, and LmsError."""
        try:
            copy = await self._copies.copy_of(file)
        except CannotCheck:
            self._keep(file, None)
            raise
        self._keep(file, (copy.sha256, copy.size) if copy else (file.sha256, file.size))
        return copy

    def _keep(self, file: lms.File, version: _Version | None) -> None:
        if _can_differ(file):
            self._versions[_key(file)] = version

    def _filter_soon(self, file: lms.File) -> asyncio.Task[None] | None:
        """The task that finds the version of the file, unless it is known. It outlasts the read."""
        key = _key(file)
        if key not in self._versions and key not in self._pending and len(self._pending) < WAITING_MAX:
            original = lms.File(sha256=file.sha256, name=file.name, size=file.size)
            self._pending[key] = asyncio.create_task(self._filter(original))
            self._pending[key].add_done_callback(lambda _: self._pending.pop(key))
        return self._pending.get(key)

    async def _filter(self, file: lms.File) -> None:
        with suppress(CannotCheck, LmsError):
            async with self._small if file.size <= IN_PROCESS_BYTES_MAX else self._large:
                await self._copy(file)


def _key(file: lms.File) -> _Key:
    return format_of(file.name), file.sha256


def _can_differ(file: lms.File) -> bool:
    return can_hide_parts(format_of(file.name))


def _with_names(item_id: str, files: Iterable[lms.File]) -> Iterator[tuple[lms.File, str]]:
    """The files that can have hidden parts, each with a digest that does not depend on its content."""
    namesakes: Counter[str] = Counter()
    for file in filter(_can_differ, files):
        namesakes[file.name] += 1
        yield file, sha256(f"{item_id}/{file.name}/{namesakes[file.name]}".encode()).hexdigest()


def files_in(message: Message) -> Iterator[lms.File]:
    if isinstance(message, lms.File):
        yield message
        return
    for field, value in message.ListFields():
        if field.message_type and _has_files(field.message_type):
            for part in [value] if isinstance(value, Message) else value:
                yield from files_in(part)


@cache
def _has_files(descriptor: Any, around: frozenset[Any] = frozenset()) -> bool:
    inner = {field.message_type for field in descriptor.fields} - {None, descriptor, *around}
    return descriptor is lms.File.DESCRIPTOR or any(_has_files(each, around | {descriptor}) for each in inner)
