"""Sends files to the nodes in pieces, and continues on any node after an interruption."""

import asyncio
import time
from collections.abc import AsyncIterator, Iterator
from contextlib import AbstractAsyncContextManager, contextmanager, suppress
from typing import TYPE_CHECKING

from bot.client import failover
from bot.client.downloads import DownloadCalls
from bot.client.errors import NO_QUORUM, TOO_MANY_UPLOADS
from bot.client.failover import RunningUpload
from bot.client.values import File
from bot.core.bad_values import BadFiles
from bot.core.context import PROGRESS_LINE, using
from bot.core.errors import LmsError
from bot.core.files.file_content import BLOCK_BYTES, SMALL_BYTES_MAX, collected, digest_of, part_of
from bot.core.i18n import _
from bot.core.messages import MB, Role, StoredFile, file_too_large
from bot.core.phrases import format_size
from bot.core.previews.rehearsal import REHEARSING
from documents.large_files import Content
from protos import lms_pb2
from protos.limits import CHUNK_BYTES

if TYPE_CHECKING:
    from protos.lms_pb2_grpc import LmsServiceAsyncStub

CALL_SECONDS_MIN = 30.0
CALL_SECONDS_MAX = 600.0
"""Between these, a call has a second for each chunk."""
LIMIT_SECONDS = 1.0
LIMIT_KEPT_SECONDS = 30.0
STUDENT_BYTES_DEFAULT = 100 * MB
STAFF_BYTES_DEFAULT = 1024 * MB
PROGRESS_SECONDS = 1.0


class UploadCalls(DownloadCalls):
    def room_for(self, size: int) -> AbstractAsyncContextManager[None]:
        """Hold whole files only in this block. Otherwise those of a whole class wait in memory. Blocks must
        not be nested. Raises LmsError."""
        return self._nodes.room_for(size)

    async def file_bytes_max(self, role: Role) -> int:
        """The nodes' limit for this user, who has `role`. A draft needs no nodes, so without them it is the
        last known limit, or the default."""
        default = STUDENT_BYTES_DEFAULT if role is Role.STUDENT else STAFF_BYTES_DEFAULT
        limit, known_until = self._nodes.file_limits.get(role, (default, 0.0))
        if time.monotonic() < known_until:
            return limit
        with suppress(LmsError, TimeoutError), using(REHEARSING, False):
            async with asyncio.timeout(LIMIT_SECONDS):
                limit = (await self._with_failover(self._check, LIMIT_SECONDS)).bytes_max
            self._nodes.file_limits[role] = limit, time.monotonic() + LIMIT_KEPT_SECONDS
        return limit

    async def upload(self, name: str, media_type: str, content: Content) -> File:
        """Needs no request id: files are stored by their digest. Raises LmsError."""
        if REHEARSING.get():
            return File(name=name, media_type=media_type)
        file = await described(name, media_type, content)
        # A hand-in can begin while the same file is still being sent for its draft.
        running = self._nodes.running_uploads.setdefault((self._token, file.sha256), RunningUpload())
        with _showing_progress(file, running):
            async with running.lock:
                if not running.is_complete:
                    async with self._nodes.upload_turn():
                        await self._transfer(file, content, running)
                    running.is_complete = True
                    self._nodes.running_uploads.pop((self._token, file.sha256), None)
        return file

    async def upload_again(self, item_id: str, file: File) -> File:
        """Makes a file of the item this user's own, so that their posts can have it. The digest changes if
        it is a teammate's picture with a location. Raises LmsError."""
        if REHEARSING.get():
            return file
        return await self.upload(file.name, file.media_type, await self.content_of(item_id, file))

    async def content_of(self, item_id: str, file: File) -> Content:
        return await collected(self.read(StoredFile(item_id, file.sha256)))

    async def _transfer(self, file: File, content: Content, running: RunningUpload) -> None:
        """Goes on as long as the nodes get more of the file, or are busy with other uploads."""
        header = lms_pb2.UploadHeader(
            name=file.name, media_type=file.media_type, size=file.size, sha256=file.sha256
        )
        resumes, has_restarted, furthest = file.size > CHUNK_BYTES, False, 0
        busy_until = time.monotonic() + failover.UPLOAD_TURN_SECONDS

        async def attempt(stub: LmsServiceAsyncStub, seconds: float) -> None:
            nonlocal resumes
            header.offset = 0
            if resumes:
                checked = await self._check(stub, seconds, header)
                if file.size > checked.bytes_max:
                    raise _invalid(file_too_large(file.name, checked.bytes_max), "FILE_TOO_LARGE")
                header.offset = checked.offset
            resumes = file.size > CHUNK_BYTES
            await self._send_rest(stub, header, content, running)

        while True:
            try:
                return await self._with_failover(attempt, CALL_SECONDS_MIN)
            except LmsError as error:
                # An erasure deletes the unfinished uploads of staff.
                is_spoilt = error.reason == "FILE_INCOMPLETE" or "sha256" in error.violations
                if is_spoilt and not has_restarted:
                    resumes, has_restarted, furthest = False, True, 0
                elif error.violations.keys() & {"sha256", "size"}:
                    raise _changed(file.name) from error
                elif error.reason == "FILE_TOO_LARGE":  # its message is clearer than that about the field
                    raise _invalid(str(error.message), error.reason) from error
                elif error.reason == NO_QUORUM and header.offset > furthest:
                    furthest = header.offset
                elif error.reason == TOO_MANY_UPLOADS and time.monotonic() < busy_until:
                    await asyncio.sleep(failover.BACKOFF_SECONDS_MAX)
                else:
                    raise

    async def _check(
        self, stub: LmsServiceAsyncStub, seconds: float, header: lms_pb2.UploadHeader | None = None
    ) -> lms_pb2.CheckUploadResponse:
        request = lms_pb2.CheckUploadRequest(header=header)
        return await stub.CheckUpload(request, timeout=seconds, metadata=self._bearer)

    async def _send_rest(
        self,
        stub: LmsServiceAsyncStub,
        header: lms_pb2.UploadHeader,
        content: Content,
        running: RunningUpload,
    ) -> None:
        async def parts() -> AsyncIterator[lms_pb2.UploadRequest]:
            yield lms_pb2.UploadRequest(header=header)
            running.sent = header.offset
            # gRPC would turn an exception into a cancellation. The node refuses content that ends early.
            with suppress(OSError, BadFiles):
                async for block in _blocks(content, header.offset):
                    for start in range(0, len(block), CHUNK_BYTES):
                        yield lms_pb2.UploadRequest(chunk=block[start : start + CHUNK_BYTES])
                    running.sent += len(block)

        seconds = min(CALL_SECONDS_MAX, CALL_SECONDS_MIN + header.size // CHUNK_BYTES)
        await stub.Upload(parts(), timeout=seconds, metadata=self._bearer)


async def described(name: str, media_type: str, content: Content) -> File:
    """The file as it is after its upload. Raises LmsError if it is empty or cannot be read."""
    if not content:
        raise _invalid(_("{file} is empty.", file=name))
    try:
        is_small = len(content) <= SMALL_BYTES_MAX
        sha256 = digest_of(content) if is_small else await asyncio.to_thread(digest_of, content)
    except OSError as error:
        raise _changed(name) from error
    return File(sha256=sha256, name=name, media_type=media_type, size=len(content))


async def _blocks(content: Content, offset: int) -> AsyncIterator[bytes]:
    for start in range(offset, len(content), BLOCK_BYTES):
        if isinstance(content, bytes):
            yield part_of(content, start, BLOCK_BYTES)
        else:
            yield await asyncio.to_thread(part_of, content, start, BLOCK_BYTES)


@contextmanager
def _showing_progress(file: File, running: RunningUpload) -> Iterator[None]:
    if (show := PROGRESS_LINE.get()) is None:
        yield
        return
    timer: asyncio.TimerHandle

    def tick() -> None:
        nonlocal timer
        sent, size = format_size(running.sent), format_size(file.size)
        show(_("Storing {name}: {sent} of {size}", name=file.name, sent=sent, size=size))
        timer = loop.call_later(PROGRESS_SECONDS, tick)

    loop = asyncio.get_running_loop()
    first = timer = loop.call_later(PROGRESS_SECONDS, tick)
    try:
        yield
    finally:
        timer.cancel()
        if timer is not first:
            show("")


def _changed(name: str) -> LmsError:
    return _invalid(_("{name} has changed during its upload. Please send it again.", name=name))


def _invalid(why: str, reason: str = "INVALID_FIELD") -> LmsError:
    return LmsError("INVALID_ARGUMENT", reason, why, {"file": why})
