"""Vectors of frequent English and German words. Words of similar meaning are near, across both languages.

They let the model read words that no example sentence contains. `distill` makes the table.
"""

from __future__ import annotations

from functools import cache
from pathlib import Path

import numpy as np
from numpy.typing import NDArray

FILE = Path(__file__).with_name("word_vectors.npz")
_ENDINGS = ("", "s", "e", "n", "en", "es", "ed", "er", "ing", "t", "st")


class WordVectors:
    def __init__(self, words: list[str], table: NDArray[np.int8]) -> None:
        self._rows = {word: row for row, word in enumerate(words)}
        self._table = table
        self.dimensions: int = table.shape[1]

    def __contains__(self, word: str) -> bool:
        return self._row(word) is not None

    def has_exactly(self, word: str) -> bool:
        """Whether the table has the word itself, not only a stem of it."""
        return word in self._rows

    def of(self, word: str) -> NDArray[np.float32]:
        """Returns a vector of unit length, or zeros for an unknown word."""
        row = self._row(word)
        if row is None:
            return np.zeros(self.dimensions, np.float32)
        vector: NDArray[np.float32] = self._table[row].astype(np.float32) / 127
        return vector

    def _row(self, word: str) -> int | None:
        stems = (word.removesuffix(ending) for ending in (_ENDINGS if len(word) > 4 else _ENDINGS[:1]))
        return next((self._rows[stem] for stem in stems if stem in self._rows), None)


@cache
def word_vectors() -> WordVectors:
    with np.load(FILE) as stored:
        return WordVectors(stored["words"].tobytes().decode().split(), stored["vectors"])
