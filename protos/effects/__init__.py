"""The effects of writes: their English sentences by reason, and how their digests add up.

Each module of this package has the sentences of one domain, in tables with the names below.
"""

from collections.abc import Iterable, Mapping

from protos.shared.discovery import merged_table

SHOWS_SOLUTION = "SHOWS_SOLUTION"
FAQ_QUESTION, FAQ_ANSWER, POST_FOR_CLASS = "FAQ_QUESTION", "FAQ_ANSWER", "POST_FOR_CLASS"
TEXTS_FOR_CLASS = frozenset({FAQ_QUESTION, FAQ_ANSWER, POST_FOR_CLASS})
"""Each of these effects has the whole `text` that the class would read."""

LISTED: Mapping[str, str] = merged_table(__name__, "LISTED")
"""A card lists these effects."""

DESCRIBED: Mapping[str, str] = merged_table(__name__, "DESCRIBED")
"""The card of the write describes these effects in its own words. The sentence says what is different if a
card has to be shown again."""

RESTORED: Mapping[str, str] = merged_table(__name__, "RESTORED")
"""What an undo restores."""

VALUES: Mapping[str, str] = merged_table(__name__, "VALUES")
"""Completes "Somebody has changed …", for each kind of value that an undo restores."""

FINAL: Mapping[str, str] = merged_table(__name__, "FINAL")
"""Why a write cannot be taken back."""


def digest_of(effects: Iterable[int]) -> int:
    """The digest of a write, from those of its effects. It depends on no order, a client can add up the
    previews of a write's parts, and a write without effects has 0."""
    return sum(set(effects)) % 2**64
