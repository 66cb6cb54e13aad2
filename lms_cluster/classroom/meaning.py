"""What the tutor has found by meaning, for a query of the classroom."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field


@dataclass(frozen=True, slots=True)
class Meaning:
    """The classroom can change while the tutor searches. So everything here names a text by its content, and
    a query finds it only if its own snapshot has this text and the reader may see it."""

    passages: Mapping[int, bytes] = field(default_factory=dict)
    """The keys of passages of materials by their numbers, best first."""
    announced: frozenset[bytes] = frozenset()
    """The keys of passages of announcements."""
    questions: tuple[str, ...] = ()
    """Questions that ask nearly the same, the most similar first."""
    groups: Mapping[str, str] = field(default_factory=dict)
    """For each question, the most typical one of its group."""


WORDS_ALONE = Meaning()
"""Without the tutor."""
