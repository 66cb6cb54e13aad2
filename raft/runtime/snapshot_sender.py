"""Sends snapshots to peers that need compacted entries, at a limited rate."""

import asyncio
import hashlib
from asyncio import Task, TimerHandle
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from typing import BinaryIO, Final

import google_crc32c

from protos.shared.logs import Logger
from raft import Index, InstallSnapshot, InstallSnapshotReply, NodeId, Snapshot, StateMachine, Term
from raft.runtime.disk import DaemonThread
from raft.runtime.metrics import Metrics
from raft.runtime.transport import (
    DAMAGED,
    ResumeAt,
    SnapshotAnswer,
    SnapshotChunk,
    SnapshotLimits,
    SnapshotOffer,
    SnapshotStream,
    StreamBroken,
    StreamRefused,
)

KEPT_SECONDS: Final = 60.0
"""A file is kept this long after its last use, so that interrupted transfers can resume."""
DELETE_SECONDS_MAX: Final = 5.0
"""How long a stopping node waits for its files to be deleted. If the disk hangs, the next start deletes
them."""

_PREFIX: Final = "outgoing-"
ANSWER_SECONDS_MAX: Final = 10.0
"""For the reply to an offer, and for sending one chunk."""
INSTALL_SECONDS_MIN: Final = 60.0
INSTALL_BYTES_PER_SECOND_MIN: Final = 8 << 20
"""The receiver verifies the whole file before it replies."""
RETRY_SECONDS_FIRST: Final = 0.25
RETRY_SECONDS_MAX: Final = 8.0

log = Logger(__name__)


@dataclass(slots=True, eq=False)
class SnapshotFile:
    """`sha256` is the digest of the whole file."""

    path: Path
    snapshot: Snapshot
    size: int
    sha256: bytes
    users: int = 0
    expiry: TimerHandle | None = None


class SnapshotFiles:
    """Creates copies of the state in `folder`, shares them between receivers, and deletes them when they are
    no longer used or left over from an earlier run."""

    def __init__(self, state_machine: StateMachine, folder: Path) -> None:
        self._state_machine = state_machine
        self._folder = folder
        self._thread = DaemonThread("raft-snapshot-copy")
        self._copy_lock = asyncio.Lock()
        self._copies = 0
        self._files: list[SnapshotFile] = []
        self._copying_from: Index | None = None
        self._last_deletion: asyncio.Future[None] | None = None
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        for left in folder.glob(f"{_PREFIX}*"):
            left.unlink()

    def pinned_index(self) -> Index | None:
        """Receivers of the current files will need the log after this index."""
        pinned = [file.snapshot.index for file in self._files]
        if self._copying_from is not None:
            pinned.append(self._copying_from)
        return min(pinned, default=None)

    @asynccontextmanager
    async def lease(self, index_min: Index) -> AsyncIterator[SnapshotFile]:
        """A copy of the state at `index_min` or later. Raises StorageFailed or OSError if it cannot be
        created."""
        async with self._copy_lock:  # later callers share the copy
            file = next((file for file in self._files if file.snapshot.index >= index_min), None)
            if file is None:
                file = await self._create()
            file.users += 1
            if file.expiry is not None:
                file.expiry.cancel()
        try:
            yield file
        finally:
            file.users -= 1
            if file.users == 0 and file in self._files:
                file.expiry = asyncio.get_running_loop().call_later(KEPT_SECONDS, self.retire, file)

    def retire(self, file: SnapshotFile) -> None:
        """Do not share the file any more. Transfers in progress continue with the open file."""
        if file in self._files:
            self._files.remove(file)
            self._last_deletion = self._thread.run(file.path.unlink)

    def retire_all(self) -> None:
        for file in self._files.copy():
            if file.expiry is not None:
                file.expiry.cancel()
            self.retire(file)

    async def close(self) -> None:
        """Waits until the files are deleted, because the process may exit next."""
        self.retire_all()
        self._thread.shutdown()
        if self._last_deletion is not None:  # the thread works in order
            await asyncio.wait([self._last_deletion], timeout=DELETE_SECONDS_MAX)

    async def _create(self) -> SnapshotFile:
        self._copies += 1
        path = self._folder / f"{_PREFIX}{self._copies}"
        self._copying_from = self._state_machine.applied().index
        try:
            file = await self._thread.run(_copy, self._state_machine, path)
        finally:
            self._copying_from = None
        self._files.append(file)
        return file


def _copy(state_machine: StateMachine, path: Path) -> SnapshotFile:
    try:
        snapshot = state_machine.write_snapshot(path)
        with path.open("rb") as file:
            sha256 = hashlib.file_digest(file, "sha256").digest()
        return SnapshotFile(path, snapshot, path.stat().st_size, sha256)
    except BaseException:
        path.unlink(missing_ok=True)
        raise


@dataclass(eq=False, repr=False)
class SnapshotSender:
    """`is_leader_in` returns whether this node leads in a term. `on_reply` is called with the receiver's
    reply. `on_failure` is called after a failed transfer and a pause that grows with each attempt, because
    the node retries immediately."""

    state_machine: StateMachine
    folder: Path
    limits: SnapshotLimits
    metrics: Metrics
    open_stream: Callable[[NodeId], SnapshotStream]
    is_leader_in: Callable[[Term], bool]
    on_reply: Callable[[InstallSnapshotReply], None]
    on_failure: Callable[[NodeId], None]

    def __post_init__(self) -> None:
        self._files = SnapshotFiles(self.state_machine, self.folder)
        self._thread = DaemonThread("raft-snapshot-read")
        self._slots = asyncio.Semaphore(self.limits.sends_max)
        self._next_chunk_at = 0.0
        self._sends: dict[NodeId, tuple[InstallSnapshot, Task[None]]] = {}
        self._pauses: dict[NodeId, float] = {}

    def start(self, message: InstallSnapshot) -> None:
        """Send a snapshot to `message.to`, unless that is already in progress in this term."""
        peer = message.to
        if peer in self._sends:
            current, task = self._sends[peer]
            if current.term == message.term:
                return
            task.cancel()
        task = asyncio.create_task(self._send_and_report(message), name=f"snapshot to {peer}")
        self._sends[peer] = message, task

    def pinned_index(self) -> Index | None:
        """Receivers of the current snapshots will need the log after this index."""
        return self._files.pinned_index()

    def delete_files(self) -> None:
        """Delete the copies of the state. Transfers in progress continue with their open files."""
        self._files.retire_all()

    async def close(self) -> None:
        tasks = [task for _, task in self._sends.values()]
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
        self._thread.shutdown()
        await self._files.close()

    async def _send_and_report(self, message: InstallSnapshot) -> None:
        peer = message.to
        reply = await self._send(message)
        del self._sends[peer]  # before the callback, after which the node may start the next one
        if reply is None:
            self.on_failure(peer)
        else:
            self.on_reply(reply)

    async def _send(self, message: InstallSnapshot) -> InstallSnapshotReply | None:
        """Returns the receiver's reply, or None after a failure and a pause."""
        peer = message.to
        try:
            async with self._slots, self._files.lease(message.snapshot.index) as file:
                reply = await self._stream_file(message, file)
        except Exception as error:  # any failure must be reported to the node
            self.metrics.snapshots.labels("sent", "failed").inc()
            log.warning("snapshot not sent", peer=peer, error=str(error) or type(error).__name__)
            pause = self._pauses.get(peer, RETRY_SECONDS_FIRST)
            self._pauses[peer] = min(2 * pause, RETRY_SECONDS_MAX)
            await asyncio.sleep(pause)
            return None
        self.metrics.snapshots.labels("sent", "done").inc()
        self._pauses.pop(peer, None)
        return reply

    async def _stream_file(self, message: InstallSnapshot, file: SnapshotFile) -> InstallSnapshotReply:
        stream = self.open_stream(message.to)
        try:
            offer = SnapshotOffer(replace(message, snapshot=file.snapshot), file.size, file.sha256)
            offset = await self._offer(stream, offer)
            log.info(
                "snapshot started", peer=message.to, index=file.snapshot.index, size=file.size, at=offset
            )
            await self._send_chunks(stream, offer, file.path, offset)
            verifying = file.size / INSTALL_BYTES_PER_SECOND_MIN
            reply: SnapshotAnswer = ResumeAt(file.size)
            while reply == ResumeAt(file.size):  # the receiver still fetches what the snapshot refers to
                async with asyncio.timeout(INSTALL_SECONDS_MIN + verifying):
                    reply = await stream.receive()
        except StreamRefused as refusal:
            if refusal.reason == DAMAGED:
                self._files.retire(file)
            raise
        finally:
            await stream.close()
        expected = message.to, message.from_
        if not isinstance(reply, InstallSnapshotReply) or (reply.from_, reply.to) != expected:
            raise StreamBroken("unexpected reply")
        return reply

    async def _offer(self, stream: SnapshotStream, offer: SnapshotOffer) -> int:
        """Returns the offset from which the receiver needs the file."""
        async with asyncio.timeout(ANSWER_SECONDS_MAX):
            await stream.send(offer)
            answer = await stream.receive()
        if not isinstance(answer, ResumeAt) or answer.offset > offer.size:
            raise StreamBroken("unexpected reply")
        return answer.offset

    async def _send_chunks(
        self, stream: SnapshotStream, offer: SnapshotOffer, path: Path, offset: int
    ) -> None:
        file = await self._thread.run(path.open, "rb")
        try:
            while offset < offer.size:
                chunk = await self._thread.run(_read_chunk, file, offset, self.limits.chunk_bytes)
                await self._keep_pace(len(chunk.data))
                if not self.is_leader_in(offer.install.term):
                    raise StreamBroken("this node is no longer the leader")
                async with asyncio.timeout(ANSWER_SECONDS_MAX):
                    await stream.send(chunk)
                self._pauses.pop(offer.install.to, None)  # progress was made, so retry soon
                offset += len(chunk.data)
                self.metrics.snapshot_bytes.labels("sent").inc(len(chunk.data))
        finally:
            file.close()

    async def _keep_pace(self, size: int) -> None:
        """Wait until `size` more bytes may be sent."""
        now = asyncio.get_running_loop().time()
        start = max(now, self._next_chunk_at)
        self._next_chunk_at = start + size / self.limits.bytes_per_second
        await asyncio.sleep(start - now)


def _read_chunk(file: BinaryIO, offset: int, size: int) -> SnapshotChunk:
    file.seek(offset)
    data = file.read(size)
    if not data:
        raise OSError("snapshot file is truncated")
    return SnapshotChunk(offset, data, google_crc32c.value(data))
