"""What the nodes have found in the files of a write."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class DoubtfulFile:
    name: str
    """Empty for the instructions of an assignment."""
    sha256: str
    line: str
    """Names the file and its findings."""
    on_hold: bool
    """Its week is published without it."""
    is_attachment: bool
