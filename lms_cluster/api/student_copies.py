"""Course files as students download them: without the parts that the author's tools hide. Reviewers get
the work of others without its metadata, and nobody gets the location in another's picture.

Copies are derived when they are needed, so they also exist for the files of earlier releases. A large one is
in a temporary file without a name, which is gone after an erasure, and when the node stops.
"""

import asyncio
import weakref
from collections.abc import AsyncGenerator, Awaitable, Callable
from contextlib import suppress
from functools import partial
from hashlib import sha256
from pathlib import Path, PurePath
from tempfile import SpooledTemporaryFile
from threading import Lock

from cachetools import LRUCache

from documents import locations, worker
from documents.errors import CannotCheck, ExtractionError
from documents.formats import format_of
from documents.large_files import MB, Content, LargeFile, Output
from documents.reviewed_files import is_named_as_text
from documents.student_copy import LARGE_LIMITS, can_hide_parts, needs_worker, write_filtered
from documents.worker.limits import USUAL_LIMITS
from lms_cluster.api.extractor import PROCESSES_MAX
from lms_cluster.api.limits import Admission
from lms_cluster.errors import lms_error
from lms_cluster.node.contents import Contents
from protos import lms_pb2 as lms
from protos.limits import FILE_BYTES_MAX
from storage.state.blobs import CHUNK_BYTES_MAX
lazy from documents import without_metadata
lazy from documents.without_metadata.projects import write_anonymous_project

IN_MEMORY_BYTES_MAX = MB
CACHE_BYTES_MAX, CACHE_FILES_MAX = 20 * MB, 2_000
DISK_BYTES_MAX, DISK_FILES_MAX = 4 * 1024 * MB, 100
WAITING_MAX = 1_000
RETRY_SECONDS = 2.0

_Key = tuple[object, ...]
"""The purpose of a copy, the digest of its original, and whatever else its content depends on."""


class StudentCopy:
    """Its file is deleted when neither the cache nor a download has it."""

    def __init__(self, folder: Path) -> None:
        self.size = 0
        self._digest = sha256()
        self._lock = Lock()
        self._file = SpooledTemporaryFile(IN_MEMORY_BYTES_MAX, dir=str(folder))  # noqa: SIM115
        weakref.finalize(self, self._file.close)

    @property
    def sha256(self) -> str:
        return self._digest.hexdigest()

    def append(self, part: bytes) -> None:
        self._file.write(part)
        self._file.flush()
        self._digest.update(part)
        self.size += len(part)

    async def read(self, offset: int, length: int) -> AsyncGenerator[bytes]:
        """The length 0 means all the rest."""
        end = min(self.size, offset + (length or self.size))
        for start in range(offset, end, CHUNK_BYTES_MAX):
            yield await asyncio.to_thread(self._piece, start, min(CHUNK_BYTES_MAX, end - start))

    def content(self) -> Content:
        return LargeFile(self.size, self._piece) if self.size > FILE_BYTES_MAX else self._piece(0, self.size)

    def _piece(self, offset: int, length: int) -> bytes:
        with self._lock:
            self._file.seek(offset)
            return self._file.read(length)


_Result = StudentCopy | type[CannotCheck] | None
_Maker = Callable[[Content], Awaitable[_Result]]
_Job = Callable[[Output], object]


class StudentCopies:
    """Belongs to one event loop. Keeps the latest copies, since a class downloads the same file."""

    def __init__(self, contents: Contents) -> None:
        self._contents = contents
        self._slots = asyncio.Semaphore(PROCESSES_MAX)
        self._waiting = Admission(WAITING_MAX, "NODE_BUSY", RETRY_SECONDS)
        self._large_slot = asyncio.Semaphore(1)
        self._large: dict[_Key, asyncio.Task[_Result]] = {}
        """They outlast the calls that have started them. One that has failed stays for the next caller."""
        self.forget()

    def forget(self) -> None:
        self._large = {key: task for key, task in self._large.items() if not task.done()}
        self._in_memory = _cache(CACHE_BYTES_MAX, CACHE_FILES_MAX)
        self._on_disk = _cache(DISK_BYTES_MAX, DISK_FILES_MAX)

    async def copy_of(self, file: lms.File) -> StudentCopy | None:
        """The filtered file, or None if it has no hidden parts or locations. Raises CannotCheck, and
        LmsError, which is PREPARING_COPY while a large file is being filtered."""
        format_ = format_of(file.name)
        if format_ is None or not can_hide_parts(format_):
            return await self.without_location(file)
        key = "student", file.sha256, format_
        result = await self._result(key, file, partial(self._filtered, format_, file.name))
        if isinstance(result, type):
            raise CannotCheck
        return result

    async def without_location(self, file: lms.File) -> StudentCopy | None:
        """None if no picture in the file has one. Raises LmsError."""
        key = "location", file.sha256, PurePath(file.name.lower()).suffix
        if key not in self._in_memory and key not in self._on_disk and key not in self._large:
            start = b"".join(
                [piece async for piece in self._contents.read(file.sha256, 0, locations.START_BYTES)]
            )
            if not locations.may_have_location(file.name, start):
                self._in_memory[key] = None
        return _copy_in(await self._result(key, file, partial(self._without_location, file.name)))

    async def without_metadata(self, file: lms.File) -> StudentCopy | None:
        """None if the content or the size of the file does not allow it. Raises LmsError."""
        if file.size > FILE_BYTES_MAX:
            return None
        is_text = is_named_as_text(file.name)

        async def make(original: Content) -> _Result:
            job: _Job = partial(without_metadata.write_text_for_review, original)
            if not is_text:
                job = partial(without_metadata.write_without_metadata, original, for_review=True)
            return await self._cleaned(file.name, original, job)

        return _copy_in(await self._result(("metadata", file.sha256, is_text), file, make))

    async def without_authors(self, archive: lms.File, authors: tuple[str, ...]) -> StudentCopy | None:
        """None if the archive cannot be opened. Raises LmsError."""

        async def make(original: Content) -> _Result:
            job = partial(write_anonymous_project, archive.name, original, authors)
            return await self._cleaned(archive.name, original, job)

        return _copy_in(await self._result(("authors", archive.sha256, authors), archive, make))

    async def close(self) -> None:
        for task in self._large.values():
            task.cancel()
        await asyncio.gather(*self._large.values(), return_exceptions=True)
        self.forget()

    def _kept(self, key: _Key) -> _Result:
        return self._on_disk[key] if key in self._on_disk else self._in_memory[key]

    async def _result(self, key: _Key, file: lms.File, make: _Maker) -> _Result:
        with suppress(KeyError):
            return self._kept(key)
        with self._waiting.admitted():
            return await (self._in_background if file.size > FILE_BYTES_MAX else self._now)(key, file, make)

    async def _now(self, key: _Key, file: lms.File, make: _Maker) -> _Result:
        try:
            async with asyncio.timeout(USUAL_LIMITS.wall_seconds):
                return await self._add(key, file, make, self._slots)
        except TimeoutError:
            raise lms_error("NODE_BUSY", retry_seconds=RETRY_SECONDS) from None

    async def _in_background(self, key: _Key, file: lms.File, make: _Maker) -> _Result:
        def end(task: asyncio.Task[_Result]) -> None:
            if task.cancelled() or not task.exception():
                self._large.pop(key, None)

        if (task := self._large.get(key)) is None:
            task = self._large[key] = asyncio.create_task(self._add(key, file, make, self._large_slot))
            task.add_done_callback(end)
            await asyncio.wait([task], timeout=RETRY_SECONDS)  # most files have nothing to remove
        if not task.done():
            raise lms_error("PREPARING_COPY", file=file.name, retry_seconds=RETRY_SECONDS)
        self._large.pop(key, None)
        return task.result()

    async def _add(self, key: _Key, file: lms.File, make: _Maker, slots: asyncio.Semaphore) -> _Result:
        async with slots:
            with suppress(KeyError):
                return self._kept(key)
            in_memory, on_disk = self._in_memory, self._on_disk  # an erasure may replace them meanwhile
            result = await make(await self._contents.for_worker(file.sha256))
            (on_disk if _size(result) > IN_MEMORY_BYTES_MAX else in_memory)[key] = result
            return result

    async def _filtered(self, format_: str, name: str, original: Content) -> _Result:
        job = partial(write_filtered, format_, original)
        try:
            copy = await self._written(name, original, job, in_worker=needs_worker(format_, original))
        except ExtractionError:
            return CannotCheck
        filtered = await asyncio.to_thread(copy.content) if copy else original
        return await self._without_location(name, filtered) or copy

    async def _without_location(self, name: str, original: Content) -> StudentCopy | None:
        job = partial(locations.write_without_location, name, original)
        in_worker = locations.needs_worker(name, original)
        return await self._cleaned(name, original, job, in_worker=in_worker)

    async def _cleaned(
        self, name: str, original: Content, job: _Job, *, in_worker: bool = True
    ) -> StudentCopy | None:
        """None if the file itself is the obstacle. A busy server must not lead to the original."""
        try:
            return await self._written(name, original, job, in_worker=in_worker)
        except ExtractionError as error:
            if error.may_be_temporary:
                raise lms_error("FILE_NOT_PREPARED", file=name) from None
            return None

    async def _written(
        self, name: str, original: Content, job: _Job, *, in_worker: bool
    ) -> StudentCopy | None:
        """What the job writes, or None if that is nothing. Raises ExtractionError and LmsError."""
        copy, is_large = StudentCopy(self._contents.folder), len(original) > FILE_BYTES_MAX

        def write(part: bytes) -> None:
            with suppress(OSError):
                if copy.size or not is_large or self._contents.has_room(len(original)):
                    return copy.append(part)
            raise lms_error("NO_ROOM_FOR_COPY", file=name)

        if in_worker:
            await worker.run_async(partial(job, Output(write)), LARGE_LIMITS if is_large else USUAL_LIMITS)
        else:
            await asyncio.to_thread(job, Output(write))
        return copy if copy.size else None


def _copy_in(result: _Result) -> StudentCopy | None:
    return None if isinstance(result, type) else result


def _cache(bytes_max: int, files_max: int) -> LRUCache[_Key, _Result]:
    return LRUCache(bytes_max, lambda result: min(max(_size(result), bytes_max // files_max), bytes_max))


def _size(result: _Result) -> int:
    return result.size if isinstance(result, StudentCopy) else 0
