"""The words with which people ask for a command, as opposed to its values."""

from __future__ import annotations

import re
from collections.abc import Sequence
from functools import cache

from bot.understanding.intents import family, intents
from bot.understanding.variation import AFTER, BEFORE, FILLINGS, PLACEHOLDER, TEXT
from bot.understanding.vocabulary import synonyms
from protos.shared.words import folded, split, words_of

FILLERS = words_of("""
    a an the my our his her their me us him them i im id ive we you u it its this that is are be to for of on
    in at by with and can could would will like want wanna need just do does have has let lets go ahead yes
    lemme thank thanks der die das den dem ein eine einen mein meine meinen ich mir mich du es ist fuer von zu
    ab auf bei mit und kann kannst moechte mal ja doch noch
""") | {word.text for word in split(f"{BEFORE} {AFTER}".replace("|", " "))}
"""These say nothing without other words."""
MARKS = words_of(", . ; : ! ? - ( )") | {"\n"}
_QUALIFIERS = words_of("""
    first last old older oldest new best worst top lowest highest other final previous earlier later past
    closed graded answered released failed half some not back
    erste ersten letzte letzten alte alten neue neuen beste besten andere anderen spaeter nicht zurueck
""")
"""Many examples have these words, but they can also narrow or reverse a request."""
_UNIT = r"(?:(?:minute|hour|day|night|week|weekend|month|year)s?|stunden?|wochen?|(?:tag|monat|jahr)(?:en?)?)"
_OTHER = r"(?:last|past|previous|next|coming|(?:letzt|vorig|vergangen|naechst|kommend)e\w?)"
_TIME_SPAN = re.compile(
    rf"(?<!\S)(?:(?:{_OTHER}|this|diese\w?) (?:few |paar )?(?:{_UNIT}|morning|afternoon|evening|wochenende)"
    rf"|{_UNIT} ago|recently|lately|kuerzlich|neulich|(?P<term>{_OTHER} (?:term|semester)s?))(?!\S)"
)
_ABOUT_TERMS = frozenset({"term", "newterm"})


def is_in_time_span(words: Sequence[str], at: int, name: str) -> bool:
    """Whether the word belongs to a span such as "last week". That is a value, also where an example of the
    family `name` has it."""
    start = sum(len(each) + 1 for each in words[:at])
    spans = (each for each in _TIME_SPAN.finditer(" ".join(words)) if each.start() <= start < each.end())
    return any(not (each["term"] and name in _ABOUT_TERMS) for each in spans)


def is_qualifier(words: Sequence[str], at: int, name: str) -> bool:
    """Whether the word changes the request: no example of the family `name` has it before the same word."""
    if words[at] not in _QUALIFIERS:
        return False
    following = next((each for each in words[at + 1 : at + 2] if each.isalpha() and each not in FILLERS), "")
    known = _words_after(name, words[at])
    return synonyms().get(following, following) not in known


def _examples(name: str) -> list[str]:
    return [line for each in intents().values() if family(each.name) == name for line in each.examples]


@cache
def _words_after(name: str, qualifier: str) -> frozenset[str]:
    """The words that follow the qualifier in examples. It includes the empty text if any example has it."""
    pattern = re.compile(rf"\b{qualifier}\b(?:(?:\|[^()]*)?\))? ?(\([^()]*\)|\w*)")
    found = [after for line in _examples(name) for after in pattern.findall(folded(line))]
    words = {word for after in found for word in ("", *re.findall(r"\w+", after))}
    return frozenset(synonyms().get(each, each) for each in words)


@cache
def wording(name: str) -> frozenset[str]:
    """The words of the examples of this family of intents, and the groups of their synonyms."""
    lines = [TEXT.sub(" ", line) for line in _examples(name)]
    used = {placeholder for line in lines for placeholder in PLACEHOLDER.findall(line)}
    lines += [filling for placeholder in used for filling in FILLINGS.get(placeholder, ())]
    words = {word.text for line in lines for word in split(PLACEHOLDER.sub(" ", line)) if word.text.isalpha()}
    return frozenset(words | {synonyms()[word] for word in words if word in synonyms()})
