"""The basic values and errors of consensus, and the two interfaces that a node needs: a log store and a state
machine."""

from collections.abc import Sequence
from dataclasses import dataclass
from enum import Enum
from typing import TYPE_CHECKING, Protocol
from zlib import crc32

if TYPE_CHECKING:
    from pathlib import Path

    from raft.core.membership import Membership


NodeId = str
Term = int
Index = int


class EntryKind(Enum):
    COMMAND = 1
    NOOP = 2
    MEMBERSHIP = 3
    """`data` is an encoded Membership."""


@dataclass(frozen=True, slots=True)
class Entry:
    """One entry of the replicated log. The first index is 1."""

    term: Term
    index: Index
    kind: EntryKind
    data: bytes = b""

    @property
    def checksum(self) -> int:
        """A checksum of the kind and the data, which is never 0."""
        return crc32(self.data, self.kind.value) + 1


@dataclass(frozen=True, slots=True)
class HardState:
    """The persistent state of paper figure 2. It must be durable before any message that depends on it is
    sent.

    `synced` is False on a disk that is new, wiped or damaged, unless the node founded the cluster: the node
    may have cast votes and acknowledged entries that it no longer knows. It also becomes False when a peer
    shows that the disk is an older copy (see `witness`). Until a leader sets it again (see
    `replication.Resync`), the node does not vote and does not count in any quorum.
    """

    term: Term = 0
    vote: NodeId | None = None
    synced: bool = True


@dataclass(frozen=True, slots=True)
class Snapshot:
    """The state after applying the log up to `index`, whose last entry has `term`, with the membership in
    force there. Index 0 is the state before any entry."""

    index: Index
    term: Term
    membership: Membership


@dataclass(frozen=True, slots=True)
class Proposal:
    """A command to append to the log. `id` is unique within one run of the node that proposes it."""

    id: int
    data: bytes


class Role(Enum):
    FOLLOWER = "follower"
    CANDIDATE = "candidate"
    LEADER = "leader"


class RaftError(Exception): ...


class LocalMistake(RaftError):
    """A bug in this process: the caller broke the node's contract."""


class PeerMistake(RaftError):
    """A message that no correct peer sends. It is dropped and changes nothing."""


class LogGap(RaftError):
    """The log does not contain the requested index."""


class StorageFailed(RaftError):
    """A durable read or write failed. Do not use the handle again."""


class SnapshotDamaged(RaftError):
    """The file is corrupted, or is not a snapshot of this state machine."""


class NotProposed(RaftError):
    """The proposal is not in the log and never will be, so it is safe to retry. `reason` is a refusal from
    ProposalResult, "lost" (an entry of another term was committed at its index), "diverged" or "stopping"."""

    def __init__(self, reason: str) -> None:
        super().__init__(reason)
        self.reason = reason


class OutcomeUnknown(RaftError):
    """The proposal may or may not be applied, now or later. Retry with the same request id to find out."""


class ReadUnavailable(RaftError):
    """No leader confirmed a read index in time."""


class LogStore(Protocol):
    """The durable log: contiguous entries after `base`. Reads see every write that has returned. Writes
    come from one thread at a time, reads from any. After a write has raised StorageFailed, the store is
    unusable."""

    def hard_state(self) -> HardState: ...

    def base(self) -> Snapshot:
        """The position before the first entry. Everything up to it was compacted or replaced by a
        snapshot."""
        ...

    def last_index(self) -> Index:
        """The index of the last entry, or of the base if the log has no entries."""
        ...

    def term(self, index: Index) -> Term:
        """The term of an entry or of the base. Raises LogGap for any other index."""
        ...

    def entries(self, low: Index, high: Index, bytes_max: int) -> list[Entry]:
        """Entries with low ≤ index < high, up to `bytes_max` bytes of data, but at least one if low < high.
        Raises LogGap."""
        ...

    def membership_entries(self) -> list[Entry]:
        """All entries of kind MEMBERSHIP, in order."""
        ...

    def append(self, hard_state: HardState | None, entries: Sequence[Entry]) -> None:
        """Write the hard state and the entries in one durable commit. Stored entries from the first new index
        on are removed."""
        ...

    def compact(self, base: Snapshot) -> None:
        """Remove the entries up to `base.index`, which is in the log, in one durable commit."""
        ...

    def restore(self, base: Snapshot) -> None:
        """Remove all entries and continue after `base`, in one durable commit, because a snapshot was
        installed. The hard state stays."""
        ...

    def close(self) -> None: ...


class StateMachine(Protocol):
    """The state that committed entries are applied to. `applied` is updated in the same transaction as the
    state. `apply` and `install` are called by one thread at a time, the other methods from any thread."""

    def applied(self) -> Snapshot:
        """The last applied position, and the membership in force there."""
        ...

    def apply(self, entries: Sequence[Entry]) -> list[bytes]:
        """Apply contiguous entries in one transaction. Returns one response per entry, empty unless it is a
        COMMAND. Raises StorageFailed if the disk fails, but never because of an entry's content."""
        ...

    def checkpoint(self) -> Index:
        """Make the applied state survive a power failure, and return the index up to which it does. The log
        may be compacted up to there. Raises StorageFailed."""
        ...

    def write_snapshot(self, path: Path) -> Snapshot:
        """Write a consistent, durable copy of the state to the new file `path`, while `apply` continues.
        Raises StorageFailed."""
        ...

    def read_snapshot(self, path: Path) -> Snapshot:
        """Verify the whole file and return the position of its state. Raises SnapshotDamaged."""
        ...

    def install(self, path: Path) -> None:
        """Replace the state with the verified file, atomically and durably. The file is consumed. Takes
        constant time. Raises StorageFailed."""
        ...

    def close(self) -> None: ...


@dataclass(frozen=True, slots=True)
class Config:
    """Limits and timeouts of one node, in ticks and bytes. `RaftNode` decides how long a tick lasts. Each
    election timeout is drawn from [election_ticks, 2 · election_ticks)."""

    node_id: NodeId
    election_ticks: int = 10
    heartbeat_ticks: int = 2
    entries_bytes_max: int = 1 << 20
    """Maximum data in one AppendEntries. A single larger entry is still sent."""
    inflight_messages_max: int = 64
    inflight_bytes_max: int = 16 << 20
    uncommitted_bytes_max: int = 64 << 20
    """Above this a leader refuses proposals as "overloaded"."""
    forwarded_proposals_max: int = 10_000
    """Proposals that a follower has forwarded and that the leader has not answered."""
    applying_bytes_max: int = 4 << 20
    """Committed entries in one Ready."""
    unapplied_bytes_max: int = 64 << 20
    """Committed entries handed out but not yet applied. Above this, `ready` hands out no more."""
    defer_commit_index: bool = False
    """Whether a leader sends a new commit index with its next message, after one tick at most, rather than
    at once. This halves the messages of a single write. Followers that wait for a proposal or a membership
    change still get it at once."""
    requests_confirm_reads: bool = False
    """Whether a leader answers a follower's read without a round, if the two are a quorum. With three nodes,
    such a read needs two messages instead of six."""
    startup_ticks: int = 0
    """How long after its start a node waits to hear from a leader or from all other voters, before it takes
    part in an election without them. They may know that its disk is an older copy."""
