"""Decides what may be quoted for a message about code. The models cannot read code: they match its names, and
nearly every passage on programming has an `x` or a `print`."""

import re
from collections.abc import Sequence, Set

from documents.language.code_in_prose import constructs, read_code_in_prose
from documents.language.typed_text import has_code
from tutor.keywords import terms
from tutor.ranking import Ranked, Ranking
from tutor.selection import Selection
from tutor.types import Passage

CERTAIN_PROBABILITY_MIN = 0.97
"""Such an answer stands in any case. It may be an instructor's answer to the same message."""
SIMILARITY_MIN = 0.4
"""A passage that explains none of the code in a sentence must be this close to it in meaning, and have one
of its other words."""


def ranking_for_code(
    message: str, passages: Sequence[Passage], ranking: Ranking, selection: Selection
) -> Ranking | None:
    """Returns the units that may help instead of the selection, or None if the selection stands."""
    if selection.is_sure and selection.confidence >= CERTAIN_PROBABILITY_MIN:
        return None
    code = read_code_in_prose(message)
    if code is None:
        return ranking if has_code(message) else None
    if not code.is_searchable:
        return ()
    explaining = {at for at, each in enumerate(passages) if _explains(each.text, code.constructs)}
    words = set(terms(code.prose))

    def fits(ranked: Ranked) -> bool:
        candidate = ranked.candidate
        is_close = ranked.is_clear or candidate.similarity >= SIMILARITY_MIN
        return candidate.passage in explaining or (
            is_close and not words.isdisjoint(terms(candidate.window_text))
        )

    fitting = list(filter(fits, ranking))
    stands = selection.is_sure and fitting and fitting[0] is ranking[0] and not has_code(message)
    return None if stands else fitting


def _explains(text: str, names: Set[str]) -> bool:
    """Whether the text uses one of these constructs as code, or calls it a function, a loop or the like."""
    if not names:
        return False
    listed = "|".join(map(re.escape, sorted(names)))
    named = re.search(
        rf"(?<!\w)(?:{listed})(?:\(|\W{{1,2}}(?:function|method|loop|statement|operator))", text
    )
    return named is not None or not names.isdisjoint(constructs(text))
