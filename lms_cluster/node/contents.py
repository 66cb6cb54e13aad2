"""Reads the contents of files, and gets from other nodes what this one lacks."""

import asyncio
import hashlib
import time
from collections.abc import AsyncGenerator, Awaitable, Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Final

import grpc

from documents.large_files import Content, read_by_loop
from lms_cluster.bucket.access import Bucket
from lms_cluster.bucket.cache import ChunkCache
from lms_cluster.errors import lms_error, translatable
from lms_cluster.node.health import RESERVE_BYTES, Alarm, Alarms, free_bytes
from protos import lms_pb2 as lms
from protos.limits import FILE_BYTES_MAX
from protos.lms_pb2_grpc import AdminServiceStub
from protos.problems import DAY_SECONDS
from protos.shared.logs import Logger
from protos.shared.tls import Certificate, open_channel
from raft import Membership, NodeId, ReadUnavailable, SnapshotDamaged
from raft.runtime.grpc_transport import CHANNEL_OPTIONS
from raft.runtime.secret import ClusterSecret
from raft.runtime.transport import StreamRefused
from storage.integrity import load_verified_progress
from storage.snapshots import reading_snapshot
from storage.state import blobs
from storage.state.bucket_chunks import objects_of
from storage.state.classroom import Classroom

READ_AT_ONCE: Final = 4
FETCHED_AT_ONCE: Final = 16
FETCH_SECONDS: Final = 15.0
CATCH_UP_SECONDS: Final = 3.0
REPORT_SECONDS: Final = 10.0

_log = Logger(__name__)


@dataclass(slots=True)
class Fetched:
    chunks: dict[bytes, bytes] = field(default_factory=dict)
    """Verified."""
    damaged: set[bytes] = field(default_factory=set)
    """A node needs these too, and cannot read them."""


Fetch = Callable[[Sequence[bytes], Membership], Awaitable[Fetched]]
"""Asks this node's peers, and the members of a snapshot: a node without data has no peers yet."""


@dataclass(eq=False, repr=False)
class PeerChunks:
    """`peers` returns the addresses of the nodes, and `configured` has those of cluster.toml. Call
    `close` at the end."""

    node_id: NodeId
    peers: Callable[[], Mapping[NodeId, str]]
    configured: Mapping[NodeId, str]
    secret: ClusterSecret
    certificate: Certificate | None

    def __post_init__(self) -> None:
        self._channels: dict[str, grpc.aio.Channel] = {}
        self._failed_at: dict[str, float] = {}

    async def fetch(self, keys: Sequence[bytes], members: Membership) -> Fetched:
        """Asks one node after the other. Those that have failed come last."""
        fetched = Fetched()
        known = dict(members.addresses) | {
            node: address for node, address in self.configured.items() if node in members.members
        }
        known |= {node: address for node, address in self.peers().items() if address}
        others = [address for node, address in known.items() if node != self.node_id and address]
        for address in sorted(others, key=lambda each: self._failed_at.get(each, 0.0)):
            if wanted := [key for key in keys if key not in fetched.chunks]:
                try:
                    await self._ask(address, wanted, fetched)
                except grpc.aio.AioRpcError:
                    self._failed_at[address] = time.monotonic()
        return fetched

    async def close(self) -> None:
        await asyncio.gather(*(channel.close() for channel in self._channels.values()))

    async def _ask(self, address: str, keys: Sequence[bytes], fetched: Fetched) -> None:
        if address not in self._channels:
            self._channels[address] = open_channel(address, self.certificate, CHANNEL_OPTIONS)
        request = lms.ReadChunksRequest(sha256=keys, own_copies_only=True)
        stub, asked = AdminServiceStub(self._channels[address]), iter(keys)
        async for response in stub.ReadChunks(request, timeout=FETCH_SECONDS, metadata=self.secret.metadata):
            key, data = next(asked), response.data
            if hashlib.sha256(data).digest() == key:
                fetched.chunks[key] = data
            elif not response.unknown:
                fetched.damaged.add(key)


class Contents:
    """Every read verifies the hashes, and replaces a missing or damaged chunk. It raises LmsError:
    FILE_DELETED, BUCKET_DOWN, or FILE_DAMAGED if no sound copy of a chunk can be reached."""

    def __init__(
        self,
        classroom: Classroom,
        alarms: Alarms | None = None,
        fetch: Fetch | None = None,
        bucket: Bucket | None = None,
        read_index: Callable[[float], Awaitable[object]] | None = None,
    ) -> None:
        self._classroom = classroom
        self._alarms = alarms or Alarms()
        self._fetch = fetch
        self.bucket = bucket or Bucket(None, self._alarms)
        self.cache = ChunkCache(self.folder, self.bucket.read)
        self._read_index = read_index
        self._unreadable: set[bytes] = set()
        self._repaired_at = 0.0

    async def read(
        self, sha256: str, offset: int = 0, length: int = 0, *, uses_cache: bool = True
    ) -> AsyncGenerator[bytes]:
        """A file or a part of it, in pieces of at most a chunk. The length 0 means all the rest."""
        pieces = await self._view(partial(blobs.pieces, sha256, offset, length))
        if pieces is None:
            raise lms_error("FILE_DELETED")
        for start in range(0, len(pieces), READ_AT_ONCE):
            batch = pieces[start : start + READ_AT_ONCE]
            found = await self.copies([key for key, _ in batch], uses_cache=uses_cache)
            for key, part in batch:
                if (data := found.get(key)) is None:
                    raise lms_error("FILE_DAMAGED" if key in found else "FILE_DELETED")
                yield data[part]

    async def whole(self, sha256: str) -> bytes:
        """Only for a file whose size the caller has checked."""
        return b"".join([piece async for piece in self.read(sha256)])

    async def for_worker(self, sha256: str) -> Content:
        """Of a large file, only the parts that the worker asks for are read."""

        async def part(offset: int, length: int) -> bytes:
            return b"".join([piece async for piece in self.read(sha256, offset, length)])

        size = await self._view(partial(blobs.file_size, sha256))
        return read_by_loop(size, part) if size > FILE_BYTES_MAX else await self.whole(sha256)

    @property
    def folder(self) -> Path:
        """The node's data folder."""
        return self._classroom.files.path.parent

    async def copies(self, keys: Sequence[bytes], *, uses_cache: bool = False) -> dict[bytes, bytes | None]:
        """Those of a few chunks that the state has, with None for one that cannot be read anywhere.
        Checks and backups do not use the cache, which would hide a lost object from them."""
        found, objects = await self._view(lambda: (blobs.own_copies(keys), objects_of(keys)))
        if lacking := [key for key, data in found.items() if data is None]:
            found.update(await self._repair(lacking))
        self._note_unreadable(keys, {key for key, data in found.items() if data is None})
        found |= await (self.cache if uses_cache else self.bucket).read(objects)
        lost = {key: name for key, name in objects.items() if found[key] is None}
        if lost and await self._current_objects(list(lost)) != lost:
            return await self.copies(keys)
        self.bucket.note_lost(() if uses_cache else keys, lost)
        return found

    async def serve(self, request: lms.ReadChunksRequest) -> AsyncGenerator[lms.ReadChunksResponse]:
        for start in range(0, len(request.sha256), READ_AT_ONCE):
            keys = request.sha256[start : start + READ_AT_ONCE]
            if request.own_copies_only:
                found = await self._view(partial(blobs.own_copies, keys))
            else:
                found = await self.copies(keys)
            for key in keys:
                yield lms.ReadChunksResponse(data=found.get(key) or b"", unknown=key not in found)

    async def restore_missing(self) -> None:
        """Fetches the chunks that have vanished, and tries again those that could not be read."""
        keys = sorted({*await asyncio.to_thread(self._classroom.missing_chunks), *self._unreadable})
        for start in range(0, len(keys), FETCHED_AT_ONCE):
            await self.copies(keys[start : start + FETCHED_AT_ONCE])
        if time.monotonic() - self._repaired_at > DAY_SECONDS:
            self._alarms.end(Alarm.FILES_REPAIRED)

    async def complete_snapshot(self, path: Path) -> AsyncGenerator[None]:
        """Fetches the chunks of a snapshot that this node lacks: see `RaftNode.complete_snapshot`. It goes on
        without a chunk that the others have lost too, which must not keep a node out for good."""
        lacking = await asyncio.to_thread(self._classroom.expect_snapshot, path)
        members = await asyncio.to_thread(_members_of, path)
        keys, left, report_at = sorted(lacking), sum(lacking.values()), 0.0
        for start in range(0, len(keys), FETCHED_AT_ONCE):
            if not self.has_room(left):
                raise StreamRefused(f"not enough disk space for {left >> 20} MiB of files")
            if time.monotonic() >= report_at:
                report_at = time.monotonic() + REPORT_SECONDS
                _log.info("copying files from the other nodes", mib_left=left >> 20)
            batch = keys[start : start + FETCHED_AT_ONCE]
            fetched = await self._fetch(batch, members) if self._fetch else Fetched()
            await asyncio.to_thread(self._classroom.files.write, fetched.chunks)
            if not fetched.damaged.issuperset(batch - fetched.chunks.keys()):
                raise SnapshotDamaged("no node has one of its files any more")
            left -= sum(lacking[key] for key in batch)
            yield

    async def _current_objects(self, keys: Sequence[bytes]) -> dict[bytes, str]:
        """The leader may have deleted an object before this node has applied the reason."""
        if self._read_index:
            with suppress(ReadUnavailable):
                await self._read_index(CATCH_UP_SECONDS)
        return await self._view(partial(objects_of, keys))

    async def _repair(self, keys: Sequence[bytes]) -> dict[bytes, bytes]:
        chunks = (await self._fetch(keys, Membership())).chunks if self._fetch else {}
        if chunks and self.has_room(0):
            try:
                await asyncio.to_thread(self._classroom.files.write, chunks)
            except OSError as error:
                _log.error("damaged parts of files cannot be replaced", why=str(error))
            self._repaired_at = time.monotonic()
            self._alarms.start(Alarm.FILES_REPAIRED, translatable("FILES_REPAIRED"))
        return chunks

    def _note_unreadable(self, tried: Sequence[bytes], failed: set[bytes]) -> None:
        for key in failed - self._unreadable:
            _log.error("a part of a file is missing or damaged", path=str(self._classroom.files.path_of(key)))
        self._unreadable.difference_update(tried)
        self._unreadable |= failed
        if self._unreadable:
            self._alarms.start(Alarm.FILES_DAMAGED, translatable("FILES_DAMAGED"))
        else:
            self._alarms.end(Alarm.FILES_DAMAGED)

    def has_room(self, size: int) -> bool:
        return free_bytes(self.folder) - size >= RESERVE_BYTES

    async def _view[T](self, view: Callable[[], T]) -> T:
        """Not in the reader's threads, so that downloads delay no list."""

        def read() -> T:
            with self._classroom.reading():
                return view()

        return await asyncio.to_thread(read)


def _members_of(snapshot: Path) -> Membership:
    with reading_snapshot(snapshot):
        return load_verified_progress().as_snapshot().membership
