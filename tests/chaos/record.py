"""The clients' operations and results, which are the only evidence about the cluster."""

import hashlib
import time
from collections import Counter
from dataclasses import dataclass, field
from datetime import UTC, datetime

from bot.client import LmsError
from tests.chaos.clocks import WrongClocks
from tests.simulation.linearizability import Operation
from tests.storage.faults.own_copies import chunks_of

OUTCOME_UNKNOWN = "OUTCOME_UNKNOWN"
NO_ANSWER = frozenset({"NO_QUORUM", OUTCOME_UNKNOWN, "OVERLOADED"})
"""Errors that are allowed at any time during faults."""


@dataclass(slots=True)
class Record:
    acknowledged_texts: dict[str, str] = field(default_factory=dict)
    """Text → id of its submission."""
    unknown_texts: set[str] = field(default_factory=set)
    denied_texts: set[str] = field(default_factory=set)
    """Texts whose clients were told that nothing was saved."""
    files: dict[str, str] = field(default_factory=dict)
    """Id of an acknowledged submission → SHA-256 of its file, in hexadecimal."""
    chunks: set[str] = field(default_factory=set)
    """Of these files."""
    erased_chunks: set[str] = field(default_factory=set)
    history: list[Operation] = field(default_factory=list)
    """The operations on grades."""
    acknowledged: Counter[str] = field(default_factory=Counter)
    """By kind of operation."""
    unknown: Counter[str] = field(default_factory=Counter)
    """Writes with an unknown outcome, by kind."""
    unanswered: Counter[str] = field(default_factory=Counter)
    """Operations that certainly had no effect, by kind."""
    violations: list[str] = field(default_factory=list)
    """Results that no fault can explain."""
    last_write_at: float = 0.0
    """The time of the last acknowledged write, in seconds of the monotonic clock."""
    wrong_clocks: WrongClocks = field(default_factory=WrongClocks)

    def accuse(self, violation: str) -> None:
        """Record a violation with the current time."""
        self.violations.append(f"{datetime.now(UTC):%H:%M:%S.%f} {violation}")

    def done(self, kind: str, *, writes: bool) -> None:
        self.acknowledged[kind] += 1
        if writes:
            self.last_write_at = time.monotonic()

    def handed_in(self, submission: str, content: bytes) -> None:
        self.files[submission] = hashlib.sha256(content).hexdigest()
        self.chunks |= chunks_of(content)
        self.done("file", writes=True)

    def is_explained(self, error: LmsError, since: float) -> bool:
        """Whether faults explain the error of a call that began at `since`, by the monotonic clock."""
        return error.reason in NO_ANSWER or self.wrong_clocks.explain(error, since)

    def failed(self, kind: str, error: LmsError, since: float, *, writes: bool) -> None:
        """Record a failed call."""
        if not self.is_explained(error, since):
            self.accuse(f"{kind}: refused with {error.code} {error.reason}: {error}")
        elif writes and error.reason == OUTCOME_UNKNOWN:
            self.unknown[kind] += 1
        else:
            self.unanswered[kind] += 1
