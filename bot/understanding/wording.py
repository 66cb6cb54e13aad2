"""The words with which people ask for a command, as opposed to its values."""

from __future__ import annotations

from functools import cache

from bot.understanding.intents import family, intents
from bot.understanding.variation import AFTER, BEFORE, FILLINGS, PLACEHOLDER, TEXT
from bot.understanding.vocabulary import synonyms
from protos.shared.words import split, words_of

FILLERS = words_of("""
    a an the my our his her their me us him them i im id ive we you u it its this that is are be to for of on
    in at by with and can could would will like want wanna need just do does have has let lets go ahead yes
    lemme thank thanks der die das den dem ein eine einen mein meine meinen ich mir mich du es ist fuer von zu
    ab auf bei mit und kann kannst moechte mal ja doch noch
""") | {word.text for word in split(f"{BEFORE} {AFTER}".replace("|", " "))}
"""These say nothing without other words."""
MARKS = words_of(", . ; : ! ? - ( )") | {"\n"}


@cache
def wording(name: str) -> frozenset[str]:
    """The words of the examples of this family of intents, and the groups of their synonyms."""
    lines = [
        TEXT.sub(" ", line)
        for each in intents().values()
        if family(each.name) == name
        for line in each.examples
    ]
    used = {placeholder for line in lines for placeholder in PLACEHOLDER.findall(line)}
    lines += [filling for placeholder in used for filling in FILLINGS.get(placeholder, ())]
    words = {word.text for line in lines for word in split(PLACEHOLDER.sub(" ", line)) if word.text.isalpha()}
    return frozenset(words | {synonyms()[word] for word in words if word in synonyms()})
