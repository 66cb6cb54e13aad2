"""The effects of writes: their English sentences by reason, and how their digests add up.

Each module of this package has the sentences of one domain, in tables with the names below.
"""

from collections.abc import Iterable, Mapping

from protos.effects.kind import EffectKind
from protos.shared.discovery import merged_table

SHOWS_SOLUTION = "SHOWS_SOLUTION"
FAQ_QUESTION, FAQ_ANSWER, POST_FOR_CLASS = "FAQ_QUESTION", "FAQ_ANSWER", "POST_FOR_CLASS"


def _kinds(table: str) -> Mapping[str, EffectKind]:
    kinds = {}
    for reason, declared in merged_table(__name__, table).items():
        kinds[reason] = EffectKind(declared) if isinstance(declared, str) else declared
    return kinds


LISTED = _kinds("LISTED")
"""A card lists these effects."""

DESCRIBED = _kinds("DESCRIBED")
"""The card of the write describes these effects in its own words. The sentence says what is different if a
card has to be shown again."""

RESTORED = _kinds("RESTORED")
"""What an undo restores."""

KINDS: Mapping[str, EffectKind] = {**LISTED, **DESCRIBED, **RESTORED}

VALUES: Mapping[str, str] = merged_table(__name__, "VALUES")
"""Completes "Somebody has changed …", for each kind of value that an undo restores."""

FINAL: Mapping[str, str] = merged_table(__name__, "FINAL")
"""Why a write cannot be taken back."""


def digest_of(effects: Iterable[int]) -> int:
    """The digest of a write, from those of its effects. It depends on no order, a client can add up the
    previews of a write's parts, and a write without effects has 0."""
    return sum(set(effects)) % 2**64
