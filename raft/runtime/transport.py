"""The interface between the Raft node and the network: messages, and one stream per snapshot.

    sender    SnapshotOffer ─►                     SnapshotChunk, SnapshotChunk, … ─►
    receiver                 ◄─ ResumeAt(offset)                                     ◄─ InstallSnapshotReply

Any error ends the stream. The next one resumes where it stopped.
"""

from collections.abc import AsyncGenerator, AsyncIterator, Callable, Mapping
from dataclasses import dataclass
from typing import Final, Protocol

from raft import InstallSnapshot, InstallSnapshotReply, Message, NodeId

CHUNK_BYTES_MAX: Final = 1 << 20

DAMAGED: Final = "damaged"
"""The StreamRefused reason for a corrupted file, which is not sent again."""


@dataclass(frozen=True, slots=True)
class SnapshotOffer:
    """`install` describes the snapshot in the file. `size` and `sha256` are of the whole file; the same
    digest means the same file."""

    install: InstallSnapshot
    size: int
    sha256: bytes


@dataclass(frozen=True, slots=True)
class SnapshotChunk:
    offset: int
    data: bytes
    crc32c: int


@dataclass(frozen=True, slots=True)
class ResumeAt:
    """The receiver has the first `offset` bytes of the file, or does not need it if `offset` is its size."""

    offset: int


SnapshotPart = SnapshotOffer | SnapshotChunk
SnapshotAnswer = ResumeAt | InstallSnapshotReply


class StreamBroken(Exception):
    """The connection was lost or the other side violated the protocol. Retry."""


class StreamRefused(Exception):
    """The receiver refuses the snapshot for `reason`."""

    def __init__(self, reason: str) -> None:
        super().__init__(reason)
        self.reason = reason


class SnapshotStream(Protocol):
    """The sender's end. The caller must set deadlines. All methods raise StreamBroken or StreamRefused after
    the stream has ended."""

    async def send(self, part: SnapshotPart) -> None:
        """Returns when there is room for the next part."""
        ...

    async def receive(self) -> SnapshotAnswer: ...

    async def close(self) -> None: ...


ServeSnapshot = Callable[[AsyncIterator[SnapshotPart]], AsyncGenerator[SnapshotAnswer]]
"""The receiver's end of one stream. Raises StreamRefused, which is passed on to the sender."""


@dataclass(frozen=True, slots=True)
class SnapshotLimits:
    """`bytes_per_second` and `sends_max` apply to all transfers of a node together. A receiver refuses
    snapshots of more than `size_max` bytes, and those that would leave less than `free_bytes_min` on its
    disk."""

    chunk_bytes: int = 256 << 10
    bytes_per_second: int = 32 << 20
    sends_max: int = 2
    size_max: int = 64 << 30
    free_bytes_min: int = 64 << 20


class Transport(Protocol):
    """Messages may be lost, duplicated, delayed and reordered."""

    @property
    def dropped(self) -> int:
        """Messages dropped because there was no connection or no room."""
        ...

    def start(self, receive: Callable[[Message], None], serve_snapshot: ServeSnapshot) -> None:
        """From now on, call `receive` with every message for this node, and `serve_snapshot` with every
        snapshot stream, on the running event loop."""
        ...

    def set_peers(self, peers: Mapping[NodeId, str]) -> None:
        """Set the ids and addresses of all peers; "" means unknown. Called after `start` and on every
        change."""
        ...

    def send(self, message: Message) -> None:
        """Never blocks. Not for snapshot messages."""
        ...

    def open_snapshot(self, peer: NodeId) -> SnapshotStream:
        """Raises StreamBroken if the peer's address is unknown."""
        ...

    async def close(self) -> None:
        """Stop sending and receiving. Idempotent."""
        ...
