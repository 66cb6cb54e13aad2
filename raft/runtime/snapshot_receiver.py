"""Receives snapshots from the leader into a file, verifies them, and passes them to the node."""

import asyncio
import hashlib
import os
import shutil
from asyncio import Future, TimerHandle
from collections.abc import AsyncGenerator, AsyncIterator, Callable
from contextlib import aclosing
from dataclasses import dataclass
from pathlib import Path
from typing import Final

import google_crc32c

from protos.shared.logs import Logger
from raft import (
    Index,
    InstallSnapshot,
    InstallSnapshotReply,
    PeerMistake,
    Snapshot,
    SnapshotDamaged,
    StateMachine,
    Term,
)
from raft.runtime.disk import DaemonThread
from raft.runtime.metrics import Metrics
from raft.runtime.transport import (
    DAMAGED,
    ResumeAt,
    SnapshotAnswer,
    SnapshotChunk,
    SnapshotLimits,
    SnapshotOffer,
    SnapshotPart,
    StreamRefused,
)

SYNC_BYTES: Final = 8 << 20
"""Sync this often, so that no large write at the end delays the log's disk."""

_PREFIX: Final = "incoming-"
PART_SECONDS_MAX: Final = 30.0
"""The longest wait between two parts of a stream."""
KEPT_SECONDS: Final = 600.0
"""A partly received snapshot is kept this long."""

CompleteSnapshot = Callable[[Path], AsyncGenerator[None]]

log = Logger(__name__)


class IncomingFile:
    """A partly received snapshot. The file name contains the digest, so that a transfer can resume after a
    broken stream or a restart.

    All methods block, and must be called by one thread. They raise StreamRefused with a reason for the
    sender, or OSError.
    """

    def __init__(self, folder: Path, offer: SnapshotOffer, limits: SnapshotLimits) -> None:
        """Resume the file of this offer, and delete those of other offers."""
        self.path = folder / f"{_PREFIX}{offer.sha256.hex()}"
        self._offer = offer
        self._unsynced = 0
        for other in folder.glob(f"{_PREFIX}*"):
            if other != self.path:
                other.unlink()
        self.path.touch(mode=0o600)
        self._file = self.path.open("ab", buffering=0)
        if self._file.tell() > offer.size:
            self._file.truncate(0)
            self._file.seek(0)
        self.offset = self._file.tell()
        """The number of bytes received."""
        self._free_bytes_min = limits.free_bytes_min
        self._check_room(offer.size - self.offset)

    def write(self, chunk: SnapshotChunk) -> None:
        end = chunk.offset + len(chunk.data)
        if end <= self.offset:
            return  # duplicate
        if chunk.offset != self.offset or end > self._offer.size:
            raise StreamRefused("unexpected chunk offset")
        if google_crc32c.value(chunk.data) != chunk.crc32c:
            raise StreamRefused("chunk checksum does not match")
        try:
            left = memoryview(chunk.data)
            while left:
                left = left[self._file.write(left) :]
        except OSError:
            self.delete()  # the log needs the space
            raise
        self.offset = end
        self._unsynced += len(chunk.data)
        if self._unsynced >= SYNC_BYTES:
            self._sync()
            self._check_room(0)

    def verify(self, state_machine: StateMachine) -> Snapshot:
        """Sync the file and check that it contains the offered snapshot. Otherwise delete it and raise
        StreamRefused."""
        self._sync()
        offered = self._offer
        try:
            with self.path.open("rb") as file:
                if hashlib.file_digest(file, "sha256").digest() != offered.sha256:
                    raise SnapshotDamaged("not the offered file")
            snapshot = state_machine.read_snapshot(self.path)
            if snapshot != offered.install.snapshot:
                raise SnapshotDamaged("not the offered snapshot")
        except SnapshotDamaged:
            self.delete()
            raise StreamRefused(DAMAGED) from None
        return snapshot

    def close(self) -> None:
        self._file.close()

    def delete(self) -> None:
        self._file.close()
        self.path.unlink(missing_ok=True)

    def _check_room(self, size: int) -> None:
        """Delete the file and raise StreamRefused if `size` more bytes would leave too little disk space."""
        if shutil.disk_usage(self.path.parent).free - size < self._free_bytes_min:
            self.delete()
            raise StreamRefused("not enough disk space")

    def _sync(self) -> None:
        os.fsync(self._file.fileno())
        self._unsynced = 0


def delete_incoming(folder: Path) -> None:
    """Delete all partly received snapshots."""
    for path in folder.glob(f"{_PREFIX}*"):
        path.unlink()


@dataclass(frozen=True, slots=True, eq=False)
class PendingInstall:
    """An InstallSnapshot that the node is processing. `file` is None if the node already has the state."""

    install: InstallSnapshot
    file: IncomingFile | None
    answer: Future[InstallSnapshotReply]


@dataclass(eq=False, repr=False)
class SnapshotReceiver:
    """`position` returns the node's term and commit index. `step` passes a message to the node, and may raise
    PeerMistake. Only the newest offered snapshot is received."""

    state_machine: StateMachine
    folder: Path
    limits: SnapshotLimits
    metrics: Metrics
    position: Callable[[], tuple[Term, Index]]
    step: Callable[[InstallSnapshot], None]

    def __post_init__(self) -> None:
        self._thread = DaemonThread("raft-snapshot-write")
        self._is_closed = False
        self.complete: CompleteSnapshot | None = None
        self._receiving: SnapshotOffer | None = None
        self.pending_install: PendingInstall | None = None
        """Its file must be kept until `finish`."""
        self._expiry = self._expire_later()

    async def serve(self, parts: AsyncIterator[SnapshotPart]) -> AsyncGenerator[SnapshotAnswer]:
        """Serve one stream. Raises StreamRefused."""
        offer = await _next_part(parts)
        if not isinstance(offer, SnapshotOffer):
            raise StreamRefused("the stream must start with an offer")
        if not self._needs_state(offer.install):
            yield ResumeAt(offer.size)
            yield await self._pass_to_node(offer.install, None)
            return
        self._accept(offer)
        file = None
        try:
            file = await self._run(IncomingFile, self.folder, offer, self.limits)
            yield ResumeAt(file.offset)
            while file.offset < offer.size:
                chunk = await _next_part(parts)
                self._check_current(offer)
                if not isinstance(chunk, SnapshotChunk):
                    raise StreamRefused("more than one offer on the stream")
                await self._run(file.write, chunk)
                self.metrics.snapshot_bytes.labels("received").inc(len(chunk.data))
            await self._run(file.verify, self.state_machine)
            async with aclosing(self._completion(file)) as steps:
                async for _ in steps:
                    self._check_current(offer)
                    yield ResumeAt(offer.size)  # the sender keeps waiting
            self._check_current(offer)
            yield await self._pass_to_node(offer.install, file)
        except StreamRefused as refusal:
            self.metrics.snapshots.labels("received", "failed").inc()
            log.warning("snapshot refused", sender=offer.install.from_, reason=refusal.reason)
            raise
        finally:
            if self._receiving is offer:
                self._receiving = None
            if file is not None:
                file.close()

    def handle_reply(self, reply: InstallSnapshotReply) -> None:
        """The node's reply to the pending installation can be sent."""
        if self.pending_install is not None and not self.pending_install.answer.done():
            self.pending_install.answer.set_result(reply)

    def finish(self, pending_install: PendingInstall) -> None:
        """The node has processed the message. Delete the file if it was not installed."""
        self.pending_install = None
        if pending_install.file is not None:
            self._thread.run(pending_install.file.delete)
            self.metrics.snapshots.labels("received", "done").inc()
        if not pending_install.answer.done():
            pending_install.answer.set_exception(StreamRefused("the node did not reply"))

    def delete_files(self) -> None:
        """Delete partly received snapshots, unless one is being received."""
        if self._receiving is None and self.pending_install is None:
            self._thread.run(delete_incoming, self.folder)

    def close(self) -> None:
        """End all streams. Partly received files are kept for the next run."""
        self._is_closed = True
        self._expiry.cancel()
        self._thread.shutdown()
        if self.pending_install is not None:
            self.pending_install.answer.cancel()

    async def _completion(self, file: IncomingFile) -> AsyncGenerator[None]:
        if self.complete is None:
            return
        try:
            async with aclosing(self.complete(file.path)) as steps:
                async for _ in steps:
                    yield
        except SnapshotDamaged:
            raise StreamRefused(DAMAGED) from None  # the sender makes a newer one
        except OSError as error:
            raise StreamRefused(f"write failed: {error.strerror}") from error

    def _accept(self, offer: SnapshotOffer) -> None:
        """Make this the snapshot to receive. Raises StreamRefused."""
        if offer.size > self.limits.size_max:
            raise StreamRefused("snapshot too large")
        if self.pending_install is not None:
            raise StreamRefused("another snapshot is being installed")
        if self._receiving is not None and _offered_position(offer) < _offered_position(self._receiving):
            raise StreamRefused("a newer snapshot was offered")
        self._receiving = offer
        self._expiry.cancel()
        self._expiry = self._expire_later()

    def _needs_state(self, install: InstallSnapshot) -> bool:
        """Whether the node needs the state. Otherwise it replies without it."""
        term, commit_index = self.position()
        return install.term >= term and install.snapshot.index > commit_index

    def _check_current(self, offer: SnapshotOffer) -> None:
        """Raises StreamRefused."""
        if self._is_closed:
            raise StreamRefused("stopping")
        if self._receiving is not offer:
            raise StreamRefused("a newer snapshot was offered")
        if offer.install.term < self.position()[0]:
            raise StreamRefused("the offer is from an earlier term")

    async def _pass_to_node(
        self, install: InstallSnapshot, file: IncomingFile | None
    ) -> InstallSnapshotReply:
        if self.pending_install is not None or self._is_closed:
            raise StreamRefused("another snapshot is being installed")
        pending_install = PendingInstall(install, file, asyncio.get_running_loop().create_future())
        self.pending_install = pending_install
        try:
            self.step(install)
        except PeerMistake as mistake:
            self.finish(pending_install)
            raise StreamRefused(str(mistake)) from None
        return await pending_install.answer

    async def _run[Result](self, work: Callable[..., Result], *arguments: object) -> Result:
        """Run `work` in the file thread, one task at a time."""
        if self._is_closed:
            raise StreamRefused("stopping")
        try:
            return await self._thread.run(work, *arguments)
        except OSError as error:
            raise StreamRefused(f"write failed: {error.strerror}") from error

    def _expire_later(self) -> TimerHandle:
        return asyncio.get_running_loop().call_later(KEPT_SECONDS, self._expire)

    def _expire(self) -> None:
        self.delete_files()
        self._expiry = self._expire_later()


async def _next_part(parts: AsyncIterator[SnapshotPart]) -> SnapshotPart:
    try:
        async with asyncio.timeout(PART_SECONDS_MAX):
            return await anext(parts)
    except StopAsyncIteration, TimeoutError:
        raise StreamRefused("timeout or end of stream") from None


def _offered_position(offer: SnapshotOffer) -> tuple[Term, Index]:
    return offer.install.term, offer.install.snapshot.index
