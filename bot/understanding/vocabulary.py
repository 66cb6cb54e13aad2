"""The words that the example sentences use, and what other words resemble."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable
from functools import cache, lru_cache
from pathlib import Path
from string import ascii_lowercase

import numpy as np

from bot.understanding.word_vectors import word_vectors
from protos.shared.words import folded, is_typo, one_edit_away

SIMILARITY_MIN = 0.6
SIMILAR_MAX = 3
WORDS_CACHED = 20_000
PART_LETTERS_MIN = 4
RESPELLED_LETTERS = range(3, 20)


@cache
def synonyms() -> dict[str, str]:
    """The first word of its group, by word."""
    lines = Path(__file__).with_name("synonyms.txt").read_text(encoding="utf-8").splitlines()
    groups = [folded(line).split() for line in lines if not line.startswith("#")]
    return {word: group[0] for group in groups for word in group}


def parts_of(word: str) -> list[str]:
    """The groups of the words that a German compound begins and ends with."""
    cuts = range(PART_LETTERS_MIN, min(len(word), 40) - PART_LETTERS_MIN + 1)
    return [synonyms()[part] for cut in cuts for part in (word[:cut], word[cut:]) if part in synonyms()]


class Vocabulary:
    """`words` are those with which people ask for commands, the most frequent first. They include hardly any
    terms of a subject."""

    def __init__(self, words: Iterable[str]) -> None:
        self.words = list(words)
        self._known = frozenset(self.words)
        self._by_initial = defaultdict(list)
        for word in self.words:
            self._by_initial[word[0]].append(word)
        self._vectors = np.array([word_vectors().of(word) for word in self.words])
        self.corrected = lru_cache(WORDS_CACHED)(self._corrected)
        self.similar = lru_cache(WORDS_CACHED)(self._similar)

    def __contains__(self, word: str) -> bool:
        return word in self._known

    def is_word(self, word: str) -> bool:
        """Whether it is spelled correctly, as far as the model knows."""
        return word in self._known or word in word_vectors()

    def _corrected(self, word: str) -> str:
        if not word.isalpha() or self.is_word(word):
            return word
        if (short := re.sub(r"(.)\1+$|(.)\2\2+", r"\1\2", word)) in self._known:  # "heyyy"
            return short
        return next((each for each in self._by_initial.get(word[0], ()) if is_typo(word, each)), word)

    def respellings(self, word: str) -> list[str]:
        """The known words that are one edit away, the most frequent first. Unlike `corrected`, it includes
        short words ("quzi") and those that look like a stem with an ending ("graes")."""
        if not word.isalpha() or len(word) not in RESPELLED_LETTERS or word in self._known:
            return []
        near = set() if word_vectors().has_exactly(word) else set(one_edit_away(word, ascii_lowercase))
        return [each for each in self._by_initial.get(word[0], ()) if each in near and len(each) >= len(word)]

    def _similar(self, word: str) -> list[tuple[str, float]]:
        """The nearest other words, with weights of at most 1."""
        similarities = self._vectors @ word_vectors().of(word)
        near = np.flatnonzero(similarities > SIMILARITY_MIN)
        nearest = [row for row in near[np.argsort(-similarities[near])] if self.words[row] != word]
        return [(self.words[row], float(similarities[row])) for row in nearest[:SIMILAR_MAX]]
