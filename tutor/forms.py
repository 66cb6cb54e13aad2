"""Weighs a unit of lecture notes by its form. The reranker reads each unit below its heading, so it rates
code, captions and remarks in the right section like the sentence that explains."""

import re
from collections.abc import Sequence

from tutor.features import Candidate
from tutor.keywords import terms
from tutor.question_type import term_asked
from tutor.text import prose_share
from tutor.types import Passage
from tutor.units import Kind
from tutor.wording import Query, brings_own_problem

CODE_WEIGHT, SCRAP_WEIGHT, INTRODUCTION_WEIGHT = -2.0, -1.5, 2.5
"""Log odds for code that nobody has asked for, for a caption or title, and for introducing the asked term."""
OPENING_WEIGHT = 1.5
CODE_WORDS_MIN, CODE_PROSE_MAX = 9, 0.6
SCRAP_WORDS_MAX = 4

_WANTS_CODE = re.compile(
    r"\b(?:how (?:do|to|can|would|is)|code|syntax|command|formula|equation|example)", re.IGNORECASE
)
_NAMING = re.compile(
    r"\b(?:called|known as|the terms?|we (?:call|define|say)|referred to as)((?: \S+){1,5})", re.I
)
_BRACKETS = re.compile(r"\(([^()]{2,80})\)")
_WORD = re.compile(r"[^\W_]+")
_DEFINING = re.compile(r"\b(?:(?:is|are) (?:an?|the|just|simply|defined)|refers? to|represents?|means)\b")


class Forms:
    def __init__(self, query: Query, passages: Sequence[Passage]) -> None:
        self._term = term_asked(query.core)
        named = (
            at
            for at, each in enumerate(passages)
            if self._term
            and (self._term == set(terms(each.heading)) or _spells_out(each.heading, self._term))
        )
        self._opening = min(named, key=lambda at: passages[at].offset, default=None)
        """The first passage below a heading that is the asked term, or spells it out."""
        self._wants_code = bool(_WANTS_CODE.search(query.core)) or brings_own_problem(query.text)

    def preference(self, candidate: Candidate) -> float:
        unit = candidate.unit
        if unit.kind is Kind.ROW:
            return 0.0
        is_code = (
            max(unit.words, len(unit.text.split())) >= CODE_WORDS_MIN
            and prose_share(unit.alone) < CODE_PROSE_MAX
        )
        is_scrap = unit.kind is Kind.SENTENCE and unit.words <= SCRAP_WORDS_MAX and unit.lead is None
        return (
            CODE_WEIGHT * (is_code and not self._wants_code and not unit.text.endswith("."))
            + OPENING_WEIGHT * (candidate.passage == self._opening)
            + SCRAP_WEIGHT * is_scrap
            + INTRODUCTION_WEIGHT * bool(self._term and introduces(unit.in_context, self._term))
        )


def introduces(text: str, term: frozenset[str]) -> bool:
    """Whether the text gives something this name, spells it out, or begins with it and says what it is."""
    if _spells_out(text, term):
        return True
    if any(term == set(terms(each)[: len(term)]) for each in _NAMING.findall(text)):
        return True
    verb = _DEFINING.search(text)
    named = terms(text[: verb.start()]) if verb else []
    return term == set(named[: len(term)] if verb and "defined" in verb[0] else named)


def _spells_out(text: str, term: frozenset[str]) -> bool:
    """Whether the term is an abbreviation in the text, as in "time to live (TTL)" or "TTL (time to live)"."""
    for found in _BRACKETS.finditer(text):
        before, inside = _WORD.findall(text[: found.start()]), _WORD.findall(found[1])
        for short, long in ((inside, before), (before[-1:], inside)):
            letters = "".join(filter(str.isupper, "".join(short))).lower()
            if len(short) == 1 and len(letters) > 1 and term & {letters, *terms(short[0])} == term:
                initials = iter(word[0].lower() for word in long[-2 * len(letters) :])
                if sum(each in initials for each in letters) >= max(2, len(letters) - 1):
                    return True
    return False
