"""What the filters have found in a file."""

from collections import Counter
from dataclasses import dataclass, field
from enum import Enum, auto

QUOTE_CHARACTERS_MAX = 200


class RemovedPart(Enum):
    """A kind of content that is removed from the students' copy of a file."""

    SOLUTION = auto()
    TEST = auto()
    CELL = auto()
    BLOCK = auto()
    COMMENT = auto()
    UNCLEAR = auto()
    """Removed because it is not certain that students may have it."""


class Unseen(Enum):
    """A part that its author may not see, and that stays in the students' copy."""

    NOTES = auto()
    SLIDES = auto()
    COMMENTS = auto()
    CHANGES = auto()
    TEXT = auto()
    SHEETS = auto()
    ROWS = auto()
    OBJECTS = auto()
    EMBEDDED = auto()
    DATA = auto()
    """A table of which a chart or a pivot table shows only a part."""
    STYLED = auto()
    """Visible text in a style named like "Solution", which its author may have forgotten to hide."""
    REVISIONS = auto()
    """Deleted text that an editor has left in the file."""


@dataclass(slots=True)
class Findings:
    removed: Counter[RemovedPart] = field(default_factory=Counter)
    unclear: str = ""
    """The beginning of the first unclear part."""
    marker: str = ""
    """The first sign of a solution that could not be removed. Students get what it marks."""
    shows_all: bool = False
    """Whether the author publishes the file with its hidden parts."""

    def count(self, part: RemovedPart, quote: str = "") -> None:
        self.removed[part] += 1
        if part is RemovedPart.UNCLEAR:
            self.unclear = self.unclear or quote.strip()[:QUOTE_CHARACTERS_MAX]

    def add_marker(self, quote: str) -> None:
        """An empty quote adds nothing."""
        self.marker = self.marker or quote.strip()[:QUOTE_CHARACTERS_MAX]

    def add(self, other: Findings) -> None:
        self.removed += other.removed
        self.unclear = self.unclear or other.unclear
        self.add_marker(other.marker)
