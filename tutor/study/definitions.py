"""Recognises sentences that define a term, in English and German."""

import re

from tutor.keywords import terms

_TERM = r"[\"“]?(?P<term>[^\W\d_][\w-]{2,}(?: [^\W\d_][\w-]+){0,2}?)[\"”]?"
_DEFINITIONS = (
    re.compile(
        rf"^(?:(?:An?|The|Eine?|Der|Die|Das) )?{_TERM} (?:(?:is|are) (?:an?|the|defined) "
        r"|means |refers to |(?:ist|sind) (?:eine?|der|die|das) |bezeichnet )"
    ),
    re.compile(rf"\b(?:called|known as|said to be) (?:an? |the )?{_TERM}(?:[.,:;!]|$| (?:if|when|of|\())"),
    re.compile(rf"^(?:An?|Two) [\w -]{{3,30}} (?:is|are) {_TERM} if "),
)
_NAMING = re.compile(
    r"\b(?:called|known as|the terms?|we (?:call|define|say)|referred to as)((?: \S+){1,5})", re.I
)
_BRACKETS = re.compile(r"\(([^()]{2,80})\)")
_WORD = re.compile(r"[^\W_]+")
_DEFINING = re.compile(r"\b(?:(?:is|are) (?:an?|the|just|simply|defined)|refers? to|represents?|means)\b")
_NO_TERMS = frozenset(
    terms("another answer below example first following goal idea key last next point problem result second")
)


def defined_term(sentence: str) -> str:
    """Returns the term as the sentence has it; empty if it defines none."""
    for pattern in _DEFINITIONS:
        if found := pattern.search(sentence):
            words = [terms(word) for word in found["term"].split()]
            if all(each and _NO_TERMS.isdisjoint(each) for each in words):
                return found["term"]
    return ""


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
