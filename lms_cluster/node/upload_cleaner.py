"""Deletes uploaded files that no item contains, chunks of unfinished uploads, and expired drafts."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from dataclasses import dataclass

import structlog

from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.files import expired_drafts, with_expired_drafts
from lms_cluster.errors import LmsError
from lms_cluster.node.replication import PROPOSE_SECONDS, Proposer, Reader
from protos.command_pb2 import Command, DeleteUploads
from storage.state.blobs import unused_chunks, unused_files
from storage.state.bucket_chunks import objects_of, objects_of_file, waiting_chunks

KEPT_SECONDS = 6 * 3600.0
"""Longer than the upload of all files of one request."""
POLL_SECONDS = 300.0
RETRY_SECONDS = 1.0
CHUNKS_AT_ONCE = 64

_log = structlog.get_logger(__name__)


@dataclass(eq=False, repr=False)
class UploadCleaner:
    """The leader proposes the deletion of what has been unused for KEPT_SECONDS.

    The state does not contain the time of an upload, so every node remembers when it first saw an unused
    file. After a restart, files are kept for longer.

    What waits in the bucket at the node's start is spared: this may be a copy of the course, whose original
    has given a receipt for it while the bucket took no mark.
    """

    reader: Reader
    proposer: Proposer
    clock: Callable[[], float]
    """Returns Unix time in seconds."""

    def __post_init__(self) -> None:
        self._files: dict[str, float] = {}
        self._chunks: dict[bytes, float] = {}
        """When each was first seen unused."""
        self._spared: set[bytes] = set()

    async def run(self) -> None:
        """Until cancelled."""
        await self._catch_up()
        self._spared = await self.reader.read(waiting_chunks)
        while True:
            await self._look()
            if self.proposer.leads:
                await self._delete_old()
            await asyncio.sleep(POLL_SECONDS)

    async def _catch_up(self) -> None:
        """With a bucket, waits for the uploads that were only in the log at the start."""
        while self.reader.contents.bucket.name:
            try:
                await self.reader.barrier(Deadline.after(PROPOSE_SECONDS))
            except LmsError:
                await asyncio.sleep(RETRY_SECONDS)
            else:
                return

    def _deletable(self) -> tuple[list[str], list[bytes]]:
        spared = objects_of(self._spared).keys()  # none after a move back to the nodes
        files = [each for each in unused_files() if not spared or spared.isdisjoint(objects_of_file(each))]
        return files, [key for key in unused_chunks() if key not in spared]

    async def _look(self) -> None:
        files, chunks = await self.reader.read(self._deletable)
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
        if not (files or chunks or has_drafts) or not self.proposer.all_nodes_know_the_rules():
            return  # nodes of an older release would refuse the command, and their history would differ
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
