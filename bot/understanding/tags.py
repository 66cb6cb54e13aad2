"""What the tagger says about a message: its requests, and which words are which value."""

from collections.abc import Sequence
from dataclasses import dataclass

EXCEPT, OLD, NEW, UNUSED, ORDER = "except", "old", "new", "unused", "order"
GENERAL_TAGS = frozenset({EXCEPT, OLD, NEW, UNUSED, ORDER})
"""They belong to no argument."""
REFERENCES = frozenset({"that", "other", "latest", "next", "all", "me"})
"""Fixed values that the conversation or the course resolves."""


@dataclass(frozen=True, slots=True)
class Span:
    tag: str
    """An argument, then its parts and a fixed value if it has them: "due", "late.per=day"."""
    start: int
    end: int
    """Indexes of characters in the message."""
    probability: float = 1.0

    @property
    def slot(self) -> str:
        return self.tag.partition("=")[0]

    @property
    def arg(self) -> str:
        return self.slot.partition(".")[0]

    @property
    def part(self) -> str:
        return self.slot.partition(".")[2]

    @property
    def fixed(self) -> str:
        return self.tag.partition("=")[2]


@dataclass(frozen=True, slots=True)
class Request:
    """A part of a message that asks for one thing."""

    start: int
    end: int
    ranked: Sequence[tuple[str, float]]
    """The likeliest variant of each intent, with the probability of all its variants. The likeliest first."""
