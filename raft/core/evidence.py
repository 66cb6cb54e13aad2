"""What a node remembers in order to notice that a disk was rolled back: a peer's, or its own."""

from dataclasses import dataclass
from typing import Final, Protocol

from raft.core.types import Index, NodeId, Term


@dataclass(frozen=True, slots=True)
class Acknowledgement:
    """`node_id` has been in `term`, and had the committed entry (`index`, `log_term`) on its disk.

    Terms never decrease, and a committed entry is never removed from a log that a leader has verified. So
    this stays true for good, however late it arrives and whoever passes it on.
    """

    node_id: NodeId
    term: Term
    index: Index
    log_term: Term


@dataclass(frozen=True, slots=True)
class CommittedEntry:
    """Identifies the last entry that a node has committed. `checksum` is 0 if the entry is compacted."""

    index: Index
    term: Term
    checksum: int = 0


@dataclass(frozen=True, slots=True)
class TermSpan:
    """The committed entries from `first` to `last` have `term`."""

    first: Index
    last: Index
    term: Term


@dataclass(frozen=True, slots=True)
class Evidence:
    acknowledgements: tuple[Acknowledgement, ...] = ()
    """The newest acknowledgement that is known of each member."""
    compacted_terms: tuple[TermSpan, ...] = ()
    """The terms of the entries that were compacted last, oldest first."""
    diverged_at: Index = 0
    """If not 0, a leader's history differs from this node's at this index or before."""


NO_EVIDENCE: Final = Evidence()


class EvidenceStore(Protocol):
    """Keeps the evidence for as long as the log that it belongs to. An outdated copy is safe, but detects
    less. It is called by the thread that writes the log."""

    def evidence(self) -> Evidence: ...

    def save_evidence(self, evidence: Evidence) -> None:
        """One durable commit. Raises StorageFailed."""
        ...
