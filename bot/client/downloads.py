"""Downloads of files. A large one takes many short calls: so any node can continue it, a slow reader holds
nothing on a node, and other calls do not wait behind its content."""

import hashlib
import time
from collections.abc import AsyncGenerator, Sequence
from functools import partial
from typing import TYPE_CHECKING

from bot.client.types import file_from
from bot.client.values import File
from bot.client.writing import Calls
from bot.core.errors import LmsError
from bot.core.i18n import _
from bot.core.messages import ATTACHMENT_BYTES_MAX, OutgoingFile, StoredFile, Stream, file_too_large
from protos import lms_pb2
from protos.limits import FILE_BYTES_MAX

if TYPE_CHECKING:
    from protos.lms_pb2_grpc import LmsServiceAsyncStub

CALL_SECONDS = 30.0
PICTURE_SECONDS = 20.0
"""The quote is shown without its page after this time."""
PREPARING_SECONDS = 300.0
"""A node that takes over a download may first have to make the students' copy."""
RANGE_BYTES_MIN = 512 * 1024
RANGE_BYTES_MAX = 4 * 1024 * 1024
RANGE_SECONDS = 0.25
"""A reader gets about as much at once as it takes in this time, so a slow one holds little memory."""


class DownloadCalls(Calls):
    async def download(
        self,
        item_id: str,
        sha256: str = "",
        *,
        as_student: bool = False,
        bytes_max: int = ATTACHMENT_BYTES_MAX,
    ) -> tuple[File, bytes]:
        """Reads a file into memory. Raises LmsError TOO_LARGE above `bytes_max`."""
        request = _request(StoredFile(item_id, sha256, as_student))
        return await self._download(request, bytes_max=bytes_max)

    async def page_picture(
        self, item_id: str, number: int, quotes: Sequence[str], sha256: str = "", *, excerpt: str = ""
    ) -> tuple[File, bytes]:
        """A page of a PDF with the quotes highlighted. `sha256` selects one of several files. For `excerpt`,
        see QuotedPage."""
        page = lms_pb2.QuotedPage(number=number, quotes=quotes, excerpt=excerpt)
        return await self._download(
            lms_pb2.DownloadRequest(item_id=item_id, sha256=sha256, page=page), PICTURE_SECONDS
        )

    async def describe_file(self, stored: StoredFile) -> File:
        """The digest and the size of what this user gets. Does not wait for the content."""

        async def attempt(stub: LmsServiceAsyncStub, seconds: float) -> File:
            call = stub.Download(_request(stored, 0, 1), timeout=seconds, metadata=self._bearer)
            try:
                return file_from((await anext(aiter(call))).file)
            finally:
                call.cancel()

        return await self._with_failover(attempt, CALL_SECONDS)

    async def streamed_file(self, stored: StoredFile) -> OutgoingFile:
        """A file whose content is read when it is sent."""
        file = await self.describe_file(stored)
        stream = Stream(file.size, partial(self.read, stored, sha256=file.sha256), file.sha256)
        return OutgoingFile(file.name, file.media_type, b"", stored=stored, stream=stream)

    async def read(
        self, stored: StoredFile, start: int = 0, end: int | None = None, *, sha256: str = ""
    ) -> AsyncGenerator[bytes]:
        """The content of a file of any size. The last piece of a whole file comes only if its digest is
        right. `sha256`: as in `read_range`. Raises LmsError."""
        digest, offset, length = hashlib.sha256(), start, RANGE_BYTES_MIN
        while end is None or offset < end:
            began = time.monotonic()
            wanted = min(length, end - offset) if end else length
            file, piece = await self.read_range(stored, offset, wanted, sha256)
            sha256, end = file.sha256, min(end or file.size, file.size)
            offset += len(piece)
            if (start, end) == (0, file.size):
                digest.update(piece)
                if offset == end and digest.hexdigest() != sha256:
                    raise _corrupted()
            yield piece
            del piece  # the next call may have to wait
            is_fast = time.monotonic() - began < RANGE_SECONDS
            length = min(2 * length, RANGE_BYTES_MAX) if is_fast else max(length // 2, RANGE_BYTES_MIN)

    async def read_range(
        self, stored: StoredFile, offset: int, length: int, sha256: str = ""
    ) -> tuple[File, bytes]:
        """Raises LmsError, also if the file no longer has the digest `sha256`."""
        request = _request(stored, offset, length)

        async def receive(stub: LmsServiceAsyncStub, seconds: float) -> tuple[File, bytes]:
            async with self._nodes.download_turn():
                # After a failure, `seconds` can be too short for a range.
                return await self._receive(FILE_BYTES_MAX, request, stub, max(seconds, CALL_SECONDS))

        deadline = time.monotonic() + PREPARING_SECONDS
        while True:
            try:
                file, content = await self._with_failover(receive, CALL_SECONDS)
                break
            except LmsError as error:
                if error.reason != "PREPARING_COPY" or time.monotonic() > deadline:
                    raise
        if sha256 not in {"", file.sha256}:
            raise changed_meanwhile(file.name)
        if len(content) != min(length, file.size - offset):
            raise _corrupted()
        return file, content

    async def _download(
        self,
        request: lms_pb2.DownloadRequest,
        seconds: float = CALL_SECONDS,
        bytes_max: int = ATTACHMENT_BYTES_MAX,
    ) -> tuple[File, bytes]:
        file, content = await self._with_failover(partial(self._receive, bytes_max, request), seconds)
        if hashlib.sha256(content).hexdigest() != file.sha256:
            raise _corrupted()
        return file, content

    async def _receive(
        self, bytes_max: int, request: lms_pb2.DownloadRequest, stub: LmsServiceAsyncStub, seconds: float
    ) -> tuple[File, bytes]:
        file, chunks, size = None, [], 0
        call = stub.Download(request, timeout=seconds, metadata=self._bearer)
        try:
            async for part in call:
                if part.WhichOneof("part") == "file":
                    file = file_from(part.file)
                    if (request.length or file.size) > bytes_max:
                        raise LmsError("INVALID_ARGUMENT", "TOO_LARGE", file_too_large(file.name, bytes_max))
                else:
                    chunks.append(part.chunk)
                    size += len(chunks[-1])
                if file is None or size > min(file.size, bytes_max):
                    raise _corrupted()
        finally:
            call.cancel()
        if file is None:
            raise _corrupted()
        return file, b"".join(chunks)


def _request(stored: StoredFile, offset: int = 0, length: int = 0) -> lms_pb2.DownloadRequest:
    return lms_pb2.DownloadRequest(
        item_id=stored.item,
        sha256=stored.sha256,
        as_student=stored.as_student,
        own_data=not stored.item,
        offset=offset,
        length=length,
    )


def changed_meanwhile(name: str) -> LmsError:
    why = _("{name} has changed during the download. Please ask for it again.", name=name)
    return LmsError("ABORTED", "FILE_CHANGED", why)


def _corrupted() -> LmsError:
    return LmsError("DATA_LOSS", "INTERNAL", "The downloaded file is corrupted.")
