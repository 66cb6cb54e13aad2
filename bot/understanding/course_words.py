"""Marks the words of a message that may be names of the course. So the tagger need not have seen them."""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from enum import IntEnum
from itertools import pairwise

from documents.language.words import Word, is_typo, split

BEGINNING_LETTERS_MIN = 3


class NameKind(IntEnum):
    PERSON = 0
    SECTION = 1
    TEAM = 2
    """No name has this kind, but the weights count on its place among the features."""
    GROUP = 3
    WEEK = 4
    ASSIGNMENT = 5
    QUIZ = 6
    MATERIAL = 7


class Likeness(IntEnum):
    LOOSE = 0
    """The word is the beginning of a word of a name, its plural, or that word with a typing mistake."""
    WORD = 1
    PHRASE = 2
    """The word is a whole name, or has the same neighbour as in a name."""


class CourseWords:
    def __init__(self, names: Mapping[NameKind, Iterable[str]]) -> None:
        self._by_initial: dict[str, dict[str, set[NameKind]]] = defaultdict(lambda: defaultdict(set))
        self._phrases: dict[tuple[str, ...], set[NameKind]] = defaultdict(set)
        for kind, texts in names.items():
            for text in texts:
                words = [word.text for word in split(text) if word.text[0].isalnum()]
                for phrase in pairwise(words) if len(words) > 1 else [tuple(words)]:
                    self._phrases[phrase].add(kind)
                for word in words:
                    self._by_initial[word[0]][word].add(kind)

    def matches(self, words: Sequence[Word]) -> list[dict[NameKind, Likeness]]:
        """Returns for each word how much it is like the names of each kind."""
        found = [self._matches_of(word.text) for word in words]
        places = [at for at, word in enumerate(words) if word.text[0].isalnum()]
        for phrase in (*((at,) for at in places), *pairwise(places)):
            for kind in self._phrases.get(tuple(words[at].text for at in phrase), ()):
                for at in phrase:
                    found[at][kind] = Likeness.PHRASE
        return found

    def _matches_of(self, typed: str) -> dict[NameKind, Likeness]:
        """A number or a single letter counts only in a phrase."""
        if len(typed) < 2 or not typed.isalpha():
            return {}
        known = self._by_initial.get(typed[0], {})
        found: dict[NameKind, Likeness] = {}
        if len(typed) >= BEGINNING_LETTERS_MIN:
            for word, kinds in known.items():
                if word.startswith(typed) or word == typed.removesuffix("s") or is_typo(typed, word):
                    found |= dict.fromkeys(kinds, Likeness.LOOSE)
        return found | dict.fromkeys(known.get(typed, ()), Likeness.WORD)
