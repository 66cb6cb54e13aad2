"""Upload and Download: files in chunks through the log, with bounded memory.

Writing an entry to the log costs more than applying it. So without a bucket, a file's last chunk travels in
the command that completes the file.
"""

import asyncio
from collections.abc import AsyncGenerator, AsyncIterator, Callable, Iterator
from contextlib import asynccontextmanager
from functools import partial
from hashlib import sha256
from itertools import chain

from documents.worker.limits import Limits
from lms_cluster.api.limits import Admission, Deadline, HourlyUse
from lms_cluster.api.page_pictures import PagePictures
from lms_cluster.api.student_copies import StudentCopy
from lms_cluster.api.student_files import StudentFiles
from lms_cluster.api.upload_pace import CHUNKS_OF_NODE_MAX, UploadPace
from lms_cluster.bucket.marks import Marks
from lms_cluster.bucket.moves import Moves
from lms_cluster.classroom import ids
from lms_cluster.classroom.peer_review.items import hidden_authors
from lms_cluster.classroom.permissions import Principal, principal_of
from lms_cluster.classroom.privacy.export import own_data, own_file
from lms_cluster.classroom.queries import file_of, visible_files
from lms_cluster.classroom.validation import Fields
from lms_cluster.config import ClusterConfig
from lms_cluster.errors import LmsError, invalid_field, lms_error, violation
from lms_cluster.node.contents import READ_AT_ONCE
from lms_cluster.node.replication import Proposer, Reader
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, PutChunk, PutFile
from protos.limits import UPLOADS_MAX
from storage.state.blobs import CHUNK_BYTES_MAX, file_size, owned_file_size, owns_chunk, uploaded_chunks
from storage.state.bucket_chunks import current_use

UPLOADS_PER_USER_MAX = 4
"""Concurrent uploads of one user, who must not block those of others."""
BUSY = "TOO_MANY_UPLOADS"
MB = 1024 * 1024
STUDENT_FILES_AN_HOUR = 5
STAFF_FILES_AN_HOUR = 20
"""Without the setting `uploads_per_hour`, a user can upload as much as so many of their largest files."""
SMALL_CHUNK_BYTES = 4 * 1024
SMALL_CHUNKS_MAX = 1_000
"""Each message costs the node time, however small it is."""
END_BYTES_MIN = 22
"""A copy can change so much of the end of a file: the last record of a zip archive."""
PART_SECONDS_MAX = 30.0
"""An upload without data for this long is cancelled."""


class FileTransfers:
    def __init__(
        self, proposer: Proposer, reader: Reader, student_files: StudentFiles, config: ClusterConfig
    ) -> None:
        self._proposer = proposer
        self._file_mb = sizes = config.file_mb
        self._of_students = HourlyUse((config.hourly.upload_mb or STUDENT_FILES_AN_HOUR * sizes.student) * MB)
        self._of_staff = HourlyUse((config.hourly.upload_mb or STAFF_FILES_AN_HOUR * sizes.staff) * MB)
        self._copies = HourlyUse(self._of_students.limit)
        """The shared chunks of copies, which need a row each. They take no room from hand-ins."""
        self._reader = reader
        self._moves = Moves(reader, proposer)
        self._student_files = student_files
        self._pictures = PagePictures(Limits())
        self._slots = asyncio.Semaphore(CHUNKS_OF_NODE_MAX)
        self._uploads = Admission(UPLOADS_MAX, BUSY)
        self._uploads_per_user = Admission(UPLOADS_PER_USER_MAX, BUSY)

    async def check(
        self, header: lms.UploadHeader, token_sha256: bytes, deadline: Deadline
    ) -> lms.CheckUploadResponse:
        """Raises the LmsError with which `upload` would refuse this header."""
        principal = await self._reader.principal(token_sha256, deadline)
        response = lms.CheckUploadResponse(bytes_max=self._bytes_max(principal))
        if header.size:
            require_size(header.name, header.size, response.bytes_max)
            response.offset, _ = self._reader.read_now(partial(_arrived, header, principal.username))
            if response.offset < header.size:
                self._require_bucket()
                self._require_room(self._recent(principal), principal.username, header.size - response.offset)
        return response

    async def upload(
        self, requests: AsyncIterator[lms.UploadRequest], token_sha256: bytes, deadline: Deadline
    ) -> lms.UploadResponse:
        """Returns when the whole file is durable on a majority. Raises LmsError."""
        with self._uploads.admitted():
            principal = await self._reader.author(token_sha256, "put_file", deadline)
            with self._uploads_per_user.admitted(principal.username):
                header = _checked_header(await _next_part(requests, deadline), self._bytes_max(principal))
                earlier = await self._earlier_chunks(header, principal.username, deadline)
                if header.offset < header.size:
                    self._require_bucket()
                    self._require_room(
                        self._recent(principal), principal.username, header.size - header.offset
                    )
                    chunks = _equal_chunks(header, requests, deadline)
                    command = await self._store_chunks(
                        header, earlier, chunks, principal, token_sha256, deadline
                    )
                    await self._complete(command, token_sha256, deadline)
                else:
                    await self._require_intact(header.sha256)
        file = lms.File(
            sha256=header.sha256, name=header.name, media_type=header.media_type, size=header.size
        )
        return lms.UploadResponse(file=file)

    async def copy_with_end(
        self,
        file_sha256: str,
        changed_end: Callable[[bytes, bytes], bytes],
        owner: Principal,
        token_sha256: bytes,
        deadline: Deadline,
    ) -> tuple[str, int]:
        """Stores a copy that shares all chunks but the last, and returns its digest and size. `changed_end`
        gets the start and the end of the file. Raises LmsError."""
        with self._uploads.admitted(), self._uploads_per_user.admitted(owner.username):
            size = self._reader.read_now(partial(file_size, file_sha256))
            whole, start, end, shared = sha256(), b"", b"", []
            async for piece in self._reader.contents.read(file_sha256):
                start, size = start or piece, size - len(piece)
                if end or len(piece) < CHUNK_BYTES_MAX or size < END_BYTES_MIN:
                    end += piece
                else:
                    whole.update(piece)
                    shared.append(sha256(piece).digest())
            whole.update(end := changed_end(start, end))
            offset = len(shared) * CHUNK_BYTES_MAX
            header = lms.UploadHeader(sha256=whole.hexdigest(), size=offset + len(end), offset=offset)
            if not self._reader.read_now(partial(owned_file_size, header.sha256, owner.username)):
                self._require_bucket()
                self._require_room(self._recent(owner), owner.username, len(end))
                self._require_room(self._copies, owner.username, offset)
                command = await self._store_chunks(
                    header, shared, _chunks_of(end), owner, token_sha256, deadline
                )
                await self._complete(command, token_sha256, deadline)
                self._copies.add(owner.username, offset)
        return header.sha256, header.size

    async def _complete(self, command: Command, token_sha256: bytes, deadline: Deadline) -> None:
        if self._uses_bucket():  # or an earlier copy of the course could delete these objects
            await Marks(self._reader, self._proposer).add()
        await self._proposer.propose_new(command, token_sha256, deadline)

    async def download(
        self, request: lms.DownloadRequest, token_sha256: bytes, deadline: Deadline
    ) -> AsyncGenerator[lms.DownloadResponse]:
        """Streams the file's description, then its content. Raises LmsError."""
        await self._reader.barrier(deadline)
        if request.HasField("page"):
            for response in _responses(request, *await self._page_picture(request, token_sha256)):
                yield response
            return
        if request.own_data and not request.sha256:
            data = await self._reader.read(
                lambda: own_data(principal_of(token_sha256), self._reader.now_ms())
            )
            document = lms.File(sha256=sha256(data).hexdigest(), name="data.json", size=len(data))
            for response in _responses(request, document, data):
                yield response
            return
        file, principal = await self._find(request, token_sha256)
        pieces = self._reader.contents.read(file.sha256, request.offset, request.length)
        if copy := await self._copy_for(principal, request, file):
            file.sha256, file.size, pieces = copy.sha256, copy.size, copy.read(request.offset, request.length)
        yield lms.DownloadResponse(file=file)
        async for piece in pieces:
            yield lms.DownloadResponse(chunk=piece)

    async def _copy_for(
        self, principal: Principal, request: lms.DownloadRequest, file: lms.File
    ) -> StudentCopy | None:
        """What this user gets instead of the stored file, if anything. Raises LmsError."""
        if (review := ids.REVIEW.number(request.item_id)) is not None:
            authors = self._reader.read_now(partial(hidden_authors, review))
            return await self._student_files.for_reviewer(file, authors)
        if not _gets_hidden_parts(request, principal):
            return await self._student_files.copy_of(file)
        if not _is_personal(request):
            return None  # staff edit, copy and sync the course's files
        if self._reader.read_now(partial(owned_file_size, file.sha256, principal.username)):
            return None
        return await self._student_files.without_location(file)

    async def _find(self, request: lms.DownloadRequest, token_sha256: bytes) -> tuple[lms.File, Principal]:
        """The stored file that the request names, and who asks. Raises LmsError."""
        item_id, digest, now_ms = request.item_id, request.sha256, self._reader.now_ms()

        def view() -> tuple[lms.File | list[lms.File], Principal]:
            principal = principal_of(token_sha256)
            if request.own_data:
                return own_file(principal, digest), principal
            if not digest or _gets_hidden_parts(request, principal):
                return file_of(principal, item_id, digest, now_ms), principal
            return list(chain(*visible_files(principal, item_id, now_ms))), principal

        found, principal = await self._reader.read(view)
        if isinstance(found, list):
            found = await self._student_files.find(item_id, found, digest, is_staff=principal.is_staff)
        return found, principal

    async def _page_picture(
        self, request: lms.DownloadRequest, token_sha256: bytes
    ) -> tuple[lms.File, bytes]:
        """Draws a page of a material or a sheet for anybody who may download it. Raises LmsError."""
        if not (ids.MATERIAL.number(request.item_id) or ids.ASSIGNMENT.number(request.item_id)):
            raise ids.MATERIAL.unknown(request.item_id)
        file, principal = await self._find(request, token_sha256)
        content = partial(self._reader.contents.for_worker, file.sha256)
        data = await self._pictures.picture(file, request.page, principal.username, content)
        digest = sha256(data).hexdigest()
        return lms.File(sha256=digest, name="page.jpg", media_type="image/jpeg", size=len(data)), data

    def count_small_file(self, username: str) -> None:
        """Counts a file of one chunk that comes with another call. Raises LmsError UPLOADS_PER_HOUR."""
        self._require_room(self._of_students, username, CHUNK_BYTES_MAX)
        self._of_students.add(username, CHUNK_BYTES_MAX)

    def _recent(self, principal: Principal) -> HourlyUse:
        return self._of_staff if principal.is_staff else self._of_students

    def _bytes_max(self, principal: Principal) -> int:
        return (self._file_mb.staff if principal.is_staff else self._file_mb.student) * MB

    def _require_room(self, recent: HourlyUse, username: str, size: int) -> None:
        """Raises LmsError UPLOADS_PER_HOUR and DISK_ALMOST_FULL, before the content is sent."""
        if wait := recent.seconds_until(username, max(size, CHUNK_BYTES_MAX)):
            left = recent.left(username) // MB
            raise lms_error("UPLOADS_PER_HOUR", max=recent.limit // MB, left=left, retry_seconds=wait)
        self._proposer.disk.require_room(0 if self._uses_bucket() else size)

    def _require_bucket(self) -> None:
        """Raises LmsError BUCKET_DOWN before the content is sent, so that retries use up no hourly limit."""
        if self._uses_bucket():
            self._reader.contents.bucket.require_no_failure()

    def _uses_bucket(self) -> bool:
        return self._reader.read_now(current_use).is_target

    async def _require_intact(self, file_sha256: str) -> None:
        """Raises LmsError FILE_INCOMPLETE if an earlier upload was lost, so that its sender mends it. A
        bucket that is down has confirmed the file before."""
        try:
            async for _ in self._reader.contents.read(file_sha256, uses_cache=False):
                pass
        except LmsError as error:
            if error.reason != "BUCKET_DOWN":
                raise lms_error("FILE_INCOMPLETE") from None

    async def _earlier_chunks(
        self, header: lms.UploadHeader, username: str, deadline: Deadline
    ) -> list[bytes]:
        """The chunks before the header's offset. Raises LmsError FILE_INCOMPLETE."""
        if not header.offset:
            return []
        await self._reader.barrier(deadline)
        arrived, keys = self._reader.read_now(partial(_arrived, header, username))
        keys = keys[: header.offset // CHUNK_BYTES_MAX]
        if header.offset not in {arrived, len(keys) * CHUNK_BYTES_MAX}:
            raise lms_error("FILE_INCOMPLETE")
        return keys

    async def _store_chunks(
        self,
        header: lms.UploadHeader,
        earlier: list[bytes],
        chunks: AsyncIterator[bytes],
        principal: Principal,
        token_sha256: bytes,
        deadline: Deadline,
    ) -> Command:
        """Proposes chunks as they arrive. Returns the command that completes the file."""
        whole, left = sha256(), header.size - header.offset
        for start in range(0, len(earlier), READ_AT_ONCE):
            batch = earlier[start : start + READ_AT_ONCE]
            found = await self._reader.contents.copies(batch)
            for key in batch:
                if (data := found.get(key)) is None:
                    raise lms_error("FILE_INCOMPLETE")
                whole.update(data)
        file = PutFile(sha256=header.sha256, size=header.size, chunk_sha256=earlier)
        uses_bucket = self._uses_bucket()
        pace = UploadPace(0 if uses_bucket else header.size, self._slots)  # its bytes in the log
        async with _tasks() as stored:
            async for piece in chunks:
                whole.update(piece)
                # Every chunk counts fully, since each one is a log entry.
                self._recent(principal).add(principal.username, CHUNK_BYTES_MAX)
                left -= len(piece)
                if not left and not self._uses_bucket():
                    file.last_chunk = piece
                    continue
                chunk = PutChunk(data=piece, file_sha256=header.sha256, place=len(file.chunk_sha256))
                file.chunk_sha256.append(key := sha256(piece).digest())
                if uses_bucket or not await self._has_from(principal.username, key):
                    await pace.send(stored, partial(self._moves.store, chunk, token_sha256, deadline))
        if whole.hexdigest() != header.sha256:
            raise invalid_field("sha256", "CONTENT_DIFFERS")
        return Command(put_file=file)

    async def _has_from(self, username: str, key: bytes) -> bool:
        """Whether the nodes have the chunk intact in another file of this user, such as a photo of a draft
        that is now a page. Another user's chunk is sent again, or the speed would reveal that it exists."""
        if not self._reader.read_now(partial(owns_chunk, key, username)):
            return False
        return (await self._reader.contents.copies([key])).get(key) is not None


def _arrived(header: lms.UploadHeader, username: str) -> tuple[int, list[bytes]]:
    """The bytes of the file that this user has sent, and their chunks if the file is unfinished."""
    if owned_file_size(header.sha256, username) == header.size:
        return header.size, []
    keys = uploaded_chunks(username, header.sha256)[: (header.size - 1) // CHUNK_BYTES_MAX]
    return len(keys) * CHUNK_BYTES_MAX, keys


def require_size(name: str, size: int, bytes_max: int) -> None:
    """Raises LmsError FILE_TOO_LARGE."""
    if size > bytes_max:
        wrong = violation("file", "FILE_TOO_LARGE", max=bytes_max)
        raise lms_error("FILE_TOO_LARGE", file=name, mb=bytes_max // MB, violations=[wrong])


def _gets_hidden_parts(request: lms.DownloadRequest, principal: Principal) -> bool:
    return _is_personal(request) or (principal.is_staff and not request.as_student)


def _is_personal(request: lms.DownloadRequest) -> bool:
    """Whether it asks for somebody's work, feedback or post. Every other kind of file is the course's, and
    filtered for students."""
    kinds = ids.SUBMISSION, ids.QUERY, ids.REVIEW
    return request.own_data or any(kind.number(request.item_id) is not None for kind in kinds)


def _responses(
    request: lms.DownloadRequest, file: lms.File, content: bytes
) -> Iterator[lms.DownloadResponse]:
    content = content[request.offset : request.offset + (request.length or len(content))]
    yield lms.DownloadResponse(file=file)
    for start in range(0, len(content), CHUNK_BYTES_MAX):
        yield lms.DownloadResponse(chunk=content[start : start + CHUNK_BYTES_MAX])


@asynccontextmanager
async def _tasks() -> AsyncIterator[asyncio.TaskGroup]:
    """A task group that raises its first exception instead of a group."""
    try:
        async with asyncio.TaskGroup() as group:
            yield group
    except BaseExceptionGroup as failures:
        raise failures.exceptions[0] from None


async def _next_part(
    requests: AsyncIterator[lms.UploadRequest], deadline: Deadline
) -> lms.UploadRequest | None:
    """The next message, or None at the end of the stream. Raises LmsError UPLOAD_STALLED."""
    try:
        async with asyncio.timeout(min(PART_SECONDS_MAX, deadline.remaining())):
            return await anext(requests, None)
    except TimeoutError:
        raise lms_error("UPLOAD_STALLED") from None


def _checked_header(first: lms.UploadRequest | None, bytes_max: int) -> lms.UploadHeader:
    """Raises LmsError INVALID_FIELD, or FILE_TOO_LARGE."""
    if first is None or first.WhichOneof("part") != "header":
        raise invalid_field("header", "NO_HEADER")
    header = first.header
    require_size(header.name, header.size, bytes_max)
    fields = Fields()
    fields.sha256("sha256", header.sha256)
    if not header.size:
        fields.wrong("file", "EMPTY")
    fields.done()
    return header


async def _chunks_of(content: bytes) -> AsyncIterator[bytes]:
    for start in range(0, len(content), CHUNK_BYTES_MAX):
        yield content[start : start + CHUNK_BYTES_MAX]


async def _equal_chunks(
    header: lms.UploadHeader, requests: AsyncIterator[lms.UploadRequest], deadline: Deadline
) -> AsyncIterator[bytes]:
    """The content in chunks of the largest size, so that small chunks do not fill the log. Raises
    LmsError."""
    pending = bytearray()
    received, small = header.offset, 0
    while part := await _next_part(requests, deadline):
        if part.WhichOneof("part") != "chunk":
            raise invalid_field("part", "NOT_A_CHUNK")
        if len(part.chunk) > CHUNK_BYTES_MAX:
            raise invalid_field("chunk", "CHUNK_TOO_LARGE", max=CHUNK_BYTES_MAX)
        small += len(part.chunk) < SMALL_CHUNK_BYTES
        if small > SMALL_CHUNKS_MAX:
            raise invalid_field("chunk", "TOO_MANY_SMALL_CHUNKS", min=SMALL_CHUNK_BYTES, max=SMALL_CHUNKS_MAX)
        received += len(part.chunk)
        if received > header.size:
            break
        pending += part.chunk
        if len(pending) >= CHUNK_BYTES_MAX:
            yield bytes(pending[:CHUNK_BYTES_MAX])
            del pending[:CHUNK_BYTES_MAX]
    if received > header.size:
        raise invalid_field("size", "CONTENT_TOO_LONG", size=header.size)
    if received < header.size:
        raise invalid_field("size", "CONTENT_TOO_SHORT", size=header.size, received=received)
    if pending:
        yield bytes(pending)
