"""What the filters have found in a file."""

from __future__ import annotations

from collections import Counter
from enum import Enum, auto

QUOTE_CHARACTERS_MAX = 200


class Part(Enum):
    SOLUTION = auto()
    TEST = auto()
    CELL = auto()
    BLOCK = auto()
    COMMENT = auto()
    UNCLEAR = auto()
    """Removed because it is not certain that students may have it."""


class Findings:
    def __init__(self) -> None:
        self.removed: Counter[Part] = Counter()
        self.unclear = ""
        """The beginning of the first unclear part."""
        self.marker = ""
        """The first sign of a solution that could not be removed. Students get what it marks."""
        self.shows_all = False
        """Whether the author publishes the file with its hidden parts."""

    def count(self, part: Part, quote: str = "") -> None:
        self.removed[part] += 1
        if part is Part.UNCLEAR:
            self.unclear = self.unclear or quote.strip()[:QUOTE_CHARACTERS_MAX]

    def add_marker(self, quote: str) -> None:
        """An empty quote adds nothing."""
        self.marker = self.marker or quote.strip()[:QUOTE_CHARACTERS_MAX]

    def add(self, other: Findings) -> None:
        self.removed += other.removed
        self.unclear = self.unclear or other.unclear
        self.add_marker(other.marker)
