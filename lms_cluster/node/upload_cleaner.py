"""Deletes uploaded files that no item contains, chunks of unfinished uploads, and expired drafts."""

import asyncio
from collections.abc import Callable
from dataclasses import dataclass

from lms_cluster.classroom.files import expired_drafts, uploads_of_students, with_expired_drafts
from lms_cluster.errors import LmsError
from lms_cluster.node.replication import Proposer, Reader
from protos.command_pb2 import Command, DeleteUploads
from protos.shared.logs import Logger
from storage.state.blobs import unused_chunks, unused_files
from storage.state.bucket_chunks import files_with_objects, objects_of

KEPT_SECONDS = 6 * 3600.0
"""Longer than the upload of all files of one request."""
POLL_SECONDS = 300.0
CHUNKS_AT_ONCE = 64

_log = Logger(__name__)


@dataclass(eq=False, repr=False)
class UploadCleaner:
    """The leader proposes the deletion of what has been unused for KEPT_SECONDS.

    The state does not contain the time of an upload, so every node remembers when it first saw an unused
    file. After a restart, files are kept for longer.

    Students' uploads in the bucket stay until their erasure: this may be a copy of the course, whose original
    has given a receipt for one while the bucket took no mark. No copy can find that out.
    """

    reader: Reader
    proposer: Proposer
    clock: Callable[[], float]
    """Returns Unix time in seconds."""

    def __post_init__(self) -> None:
        self._files: dict[str, float] = {}
        self._chunks: dict[bytes, float] = {}
        """When each was first seen unused."""

    async def run(self) -> None:
        """Until cancelled."""
        while True:
            await self._look()
            if self.proposer.leads:
                await self._delete_old()
            await asyncio.sleep(POLL_SECONDS)

    async def _look(self) -> None:
        files, chunks = await self.reader.read(_deletable)
        now = self.clock()
        self._files = {key: self._files.get(key, now) for key in files}
        self._chunks = {key: self._chunks.get(key, now) for key in chunks}

    async def _delete_old(self) -> None:
        before = self.clock() - KEPT_SECONDS
        files = [key for key, since in self._files.items() if since <= before]
        chunks = [key for key, since in self._chunks.items() if since <= before]
        now_ms = self.reader.now_ms()
        has_drafts = await self.reader.read(
            lambda: bool(expired_drafts(now_ms) or with_expired_drafts(now_ms))
        )
        if not (files or chunks or has_drafts):
            return
        # One file at a time, so that no entry takes long to apply.
        batches = [DeleteUploads(files=[file]) for file in files]
        batches += [
            DeleteUploads(chunks=chunks[start : start + CHUNKS_AT_ONCE])
            for start in range(0, len(chunks), CHUNKS_AT_ONCE)
        ]
        batches += [DeleteUploads(expired_drafts=True)] if has_drafts else []
        for batch in batches:
            try:
                await self.proposer.propose_own(Command(delete_uploads=batch))
            except LmsError as error:
                _log.info("unused uploads not deleted", reason=error.reason)
                return
        _log.info("unused uploads deleted", files=len(files), chunks=len(chunks))


def _deletable() -> tuple[list[str], list[bytes]]:
    files, chunks = uploads_of_students()
    unused = unused_files()
    kept = {*files_with_objects(files.intersection(unused)), *objects_of(chunks)}
    return (
        [each for each in unused if each not in kept],
        [key for key in unused_chunks() if key not in kept],
    )
