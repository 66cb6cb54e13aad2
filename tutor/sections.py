"""Groups passages into the sections of their materials, and finds the sections that fit a text."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby

from tutor.index import Index
from tutor.keywords import Bm25, terms
from tutor.selection import section_of
from tutor.types import Passage
from tutor.units import Unit, units

WORDS_WEIGHT = 0.25
"""What the best match by words adds to a section's similarity in meaning."""
SECTION_WEIGHT = 5.0
"""The log odds that a sentence loses for each point by which its section is behind the best."""
ASIDE_WEIGHT = 2.0
"""The log odds that it loses in an exercise or a worked example, which apply a rule and do not state it."""

_ASIDE = re.compile(r"\b(?:exercises?|examples?)\b", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class Section:
    """The text under one heading, or of one page, as far as it is among the passages."""

    numbers: tuple[int, ...]
    """The numbers of its passages, in reading order."""
    material_id: str
    heading: str
    units: tuple[tuple[int, Unit], ...]
    """Each with the number of its passage."""


def sections_in(passages: Sequence[Passage]) -> list[Section]:
    """Returns the sections of each material in reading order."""
    ordered = sorted(range(len(passages)), key=lambda at: (passages[at].material_id, passages[at].offset))
    return [_section(passages, list(run)) for _, run in groupby(ordered, lambda at: section_of(passages[at]))]


def closest_sections(
    text: str, passages: Sequence[Passage], index: Index | None
) -> list[tuple[Section, float]]:
    """Returns the sections with their scores, best first. A section's best window counts as much as the mean
    of all, so a section on the subject beats one that mentions it."""
    return _ranked(text, passages, index.similarities(text, passages).windows if index else {})


def section_preferences(
    text: str, passages: Sequence[Passage], similarities: Mapping[tuple[int, int], float], *, wants_rule: bool
) -> dict[int, float]:
    """Returns the log odds that each passage's section adds to its units, by the passage's number."""
    ranked = _ranked(text, passages, similarities)
    wants_rule = wants_rule and not _ASIDE.search(text)
    return {
        number: SECTION_WEIGHT * (score - ranked[0][1])
        - ASIDE_WEIGHT * bool(wants_rule and _ASIDE.search(section.heading))
        for section, score in ranked
        for number in section.numbers
    }


def _ranked(
    text: str, passages: Sequence[Passage], similarities: Mapping[tuple[int, int], float]
) -> list[tuple[Section, float]]:
    sections = sections_in(passages)
    similar: dict[int, list[float]] = {}
    for (number, _), value in similarities.items():
        similar.setdefault(number, []).append(value)
    texts = (" ".join([each.heading, *(passages[at].text for at in each.numbers)]) for each in sections)
    by_words = Bm25([terms(each) for each in texts]).scores(terms(text))
    best = max(by_words, default=0.0) or 1.0
    scored = []
    for section, words in zip(sections, by_words, strict=True):
        values = [value for number in section.numbers for value in similar.get(number, ())] or [0.0]
        scored.append((section, (max(values) + sum(values) / len(values)) / 2 + WORDS_WEIGHT * words / best))
    return sorted(scored, key=lambda each: -each[1])


def _section(passages: Sequence[Passage], numbers: Sequence[int]) -> Section:
    first = passages[numbers[0]]
    placed = tuple((number, unit) for number in numbers for unit in units(passages[number].text))
    return Section(tuple(numbers), first.material_id, first.heading, placed)
