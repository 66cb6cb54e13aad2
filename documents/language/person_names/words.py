"""Divides a person's name into the words that are compared."""

from documents.language.name_search import plain_words, word_spellings
from documents.language.words import words_of
from protos.shared.text_caches import text_cache

TITLES = words_of("dr prof professor mr mrs ms miss frau herr herrn")

NameWord = frozenset[str]
"""The spellings of one word of a name: "muller" and "mueller". Two words match if they share a spelling."""


@text_cache(16_384)
def name_words(name: str) -> tuple[NameWord, ...]:
    """The words of the name, without titles such as "Dr."."""
    return tuple(word for word in word_spellings(name) if not word & TITLES)


def spellings(name: str) -> frozenset[str]:
    """Returns the spellings of all words of the name."""
    return frozenset[str]().union(*name_words(name))


def name_key(name: str) -> tuple[str, ...]:
    """A key that is equal for namesakes, whatever the case, the accents and the order of the words."""
    return tuple(sorted(plain_words(name)))
