"""Carries chunks into the bucket and out of it. All functions raise LmsError."""

import asyncio
import secrets
from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial
from hashlib import sha256

from lms_cluster.api.limits import Deadline
from lms_cluster.bucket.marks import Marks
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.errors import LmsError
from lms_cluster.node.replication import Proposer, Reader
from protos import lms_pb2 as lms
from protos.command_pb2 import BucketObject, Command, MoveFiles, PutChunk
from protos.limits import FILE_BYTES_MAX
from storage.state.blobs import own_copies, owned_file_size
from storage.state.bucket_chunks import ROOT, Use, bytes_to_move, current_use, objects_of_file


@dataclass(eq=False, repr=False)
class Moves:
    reader: Reader
    proposer: Proposer

    async def store(self, chunk: PutChunk, token_sha256: bytes, deadline: Deadline) -> lms.PostResponse:
        """Stores a chunk of an upload where the course has its files. A known chunk is stored again:
        otherwise the number of log entries would show whether somebody else has uploaded the same content."""

        def view() -> Use:
            if (use := current_use()).is_target:
                principal_of(token_sha256)  # so the round ends after an erasure of the uploader
            return use

        while (use := self.reader.read_now(view)).is_target:
            stored = BucketObject(sha256=sha256(chunk.data).digest(), size=len(chunk.data), round=use.round)
            if None in self.reader.read_now(partial(own_copies, [stored.sha256])).values():
                break  # it is damaged in the folders, where only the log can mend it
            await self.reader.contents.bucket.put(use.name_of(stored.sha256), chunk.data)
            record = PutChunk(object=stored, file_sha256=chunk.file_sha256, place=chunk.place)
            try:
                return await self.proposer.propose_new(Command(put_chunk=record), token_sha256, deadline)
            except LmsError as error:
                if error.reason != "FILE_INCOMPLETE":  # which says that the round has ended
                    raise
        return await self.proposer.propose_new(Command(put_chunk=chunk), token_sha256, deadline)

    async def to_bucket(self, keys: Sequence[bytes]) -> None:
        """Moves those of a few chunks that can be read."""
        use, contents = self.reader.read_now(current_use), self.reader.contents
        if use.is_target and (
            chunks := {key: data for key, data in (await contents.copies(keys)).items() if data}
        ):
            await asyncio.gather(*(contents.bucket.put(use.name_of(key), chunks[key]) for key in chunks))
            await self.propose(
                MoveFiles(stored=[BucketObject(sha256=key, round=use.round) for key in chunks])
            )

    async def to_folders(self, keys: Sequence[bytes]) -> None:
        """Moves those of a few chunks that can be read."""
        chunks = await self.reader.contents.copies(keys)
        await asyncio.gather(*(self.propose(MoveFiles(fetched=data)) for data in chunks.values() if data))

    async def fetch_import(self, file_sha256: str, token_sha256: bytes, deadline: Deadline) -> None:
        """Moves a staged import to the folders, and repairs it. If apply cannot read it, the node stops."""
        author = await self.reader.principal(token_sha256, deadline)
        size = self.reader.read_now(partial(owned_file_size, file_sha256, author.username))
        if author.is_staff and size and size <= FILE_BYTES_MAX:  # otherwise apply refuses it
            for key in self.reader.read_now(partial(objects_of_file, file_sha256)):
                await self.to_folders([key])
            await self.reader.contents.whole(file_sha256)

    async def serve(self, request: lms.MoveFilesRequest, deadline: Deadline) -> lms.MoveFilesResponse:
        bucket, to_bucket = self.reader.contents.bucket, request.to_bucket
        await self.reader.barrier(deadline)
        response = lms.MoveFilesResponse(bucket=bucket.name)
        if request.probe:
            response.failure = await bucket.probe()
        if request.start:
            if self.reader.read_now(current_use).is_shared:
                await Marks(self.reader, self.proposer).forget_copies()
            prefix = f"{ROOT}{secrets.token_hex(8)}/"
            await self.propose(MoveFiles(to_bucket=prefix) if to_bucket else MoveFiles(to_folders=True))
        use, response.bytes_left = await self.reader.read(
            lambda: (current_use(), bytes_to_move(to_bucket=to_bucket))
        )
        response.prefix, response.to_bucket, response.shared = use.prefix, use.is_target, use.is_shared
        return response

    async def propose(self, step: MoveFiles) -> None:
        await self.proposer.propose_own(Command(move_files=step))
