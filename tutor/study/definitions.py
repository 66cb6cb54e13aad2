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
