"""Selects the quotes for a comparison: the sentence that tells two things apart, and what each of them is."""

import re
from collections.abc import Sequence
from dataclasses import replace

from documents.language.words import stem
from tutor.features import Candidate
from tutor.keywords import terms
from tutor.long_answers import is_likely
from tutor.ranking import Ranking
from tutor.selection import Selection, Span, joined, spans_of
from tutor.types import Passage
from tutor.units import Kind

CONTRAST_WEIGHT = 3.0
"""The log odds that are added for a sentence that contrasts the two."""

_CONTRAST = re.compile(
    r"\b(?:whereas|while|unlike|but|than|however|other hand|contrast|opposed|differ(?:s|ences?)?)\b",
    re.IGNORECASE,
)


class Comparison:
    def __init__(self, sides: Sequence[str], passages: Sequence[Passage]) -> None:
        self._passages = passages
        self.names = _complete_names(sides, passages)
        one, other = (set(terms(each)) for each in self.names)
        self._sides = one - other or one, other - one or other
        self._known = [set(terms(f"{each.heading} {each.text}")) for each in passages]

    @property
    def is_covered(self) -> bool:
        """Whether the passages mention both."""
        return all(any(side & known for known in self._known) for side in self._sides)

    def preference(self, candidate: Candidate) -> float:
        return CONTRAST_WEIGHT * self._contrasts(candidate)

    def select(self, definitions: Sequence[Ranking], whole: Ranking) -> Selection | None:
        """`definitions`: a ranking for each name. Returns None without a contrast or both definitions."""
        defining = [each[0] for each in definitions if each and is_likely(each[0])]
        best = whole[0]
        # In another material, a name such as "type" may mean something else.
        home = self._passages[best.candidate.passage].material_id
        defining = [
            each
            for each in defining
            if each.is_sure or self._passages[each.candidate.passage].material_id == home
        ]
        is_defined = len(defining) == len(definitions)
        has_contrast = self._contrasts(best.candidate) and best.is_related
        if not (is_defined or (has_contrast and best.is_sure)):
            return None
        chosen = [*([best] if has_contrast or best.is_sure else []), *defining]
        spans = [span for each in chosen for span in _without_introduction(each.candidate)]
        confidence = min(each.probability for each in defining) if is_defined else best.probability
        return Selection(joined(self._passages, spans), confidence)

    def _contrasts(self, candidate: Candidate) -> bool:
        """Whether the unit sets one side against something, in a passage that has both."""
        named = set(terms(candidate.unit.in_context))
        return (
            all(side <= self._known[candidate.passage] for side in self._sides)
            and any(side <= named for side in self._sides)
            and _CONTRAST.search(candidate.unit.text) is not None
        )


def _without_introduction(candidate: Candidate) -> list[Span]:
    """The introduction of a list is left out, because it is about other things, too."""
    unit = candidate.unit
    return spans_of(candidate.passage, [replace(unit, lead=None) if unit.kind is Kind.ITEM else unit])


def _complete_names(sides: Sequence[str], passages: Sequence[Passage]) -> list[str]:
    """The names of both sides of a comparison. "Physical and chemical weathering" omits a word of the first,
    if "physical weathering" is in a passage."""
    one, other = sides
    if " " in one or " " not in other:
        return [one, other]
    shared = stem(other.lower().split()[-1])
    full = re.compile(rf"\b{re.escape(one)}\s+{re.escape(shared)}", re.IGNORECASE)
    is_shortened = any(full.search(passage.text) for passage in passages)
    return [f"{one} {shared}" if is_shortened else one, other]
