"""Compares texts by their words: stop words, stemming and BM25."""

import math
import re
from collections import Counter
from collections.abc import Iterable, Sequence

from documents.language.scripts import UNSPACED, letter_pairs
from documents.language.words import stem
from protos.shared.text_caches import text_cache

WORDS_CACHED = 20_000
TEXTS_CACHED, CACHED_CHARS_MAX = 4_096, 2_000
EMPTY_TEXTS = 20
_K1 = 1.2
_B = 0.5
_WORD = re.compile(
    r"[\w\u0300-\u036f\u064b-\u065f\u0900-\u0963\u0966-\u0edf\u102b-\u103e\u17b6-\u17d3]+(?:['’]\w+)?"
)
"""The ranges have the accents and vowel signs that do not count as letters, as in Arabic, Hindi and Thai."""
_STOP_WORDS = frozenset(
    _WORD.findall(
        """
        a about after all also am an and any are as at be because been before being between both but by
        can could define defined describe did do does doing done down during each explain few for from
        further give given had has have having he her here hers him his how i if in into is it its itself
        just like many me mean meaning means meant more most much must my name need needed no nor not
        now of off on one only or other our out over own please same say she should so some such tell
        than that the their them then there these they this those through to too under up us used using very
        was we were what when where which while who whom whose why will with word work works would you
        your
        cant didnt doesnt dont hows im isnt ive thats theres whats whens wheres whos whys wont
        """
    )
)
_SMALL_NUMBERS = ("two", "three", "four", "five", "six", "seven", "eight", "nine", "ten", "eleven", "twelve")
_DIGITS = {word: str(number) for number, word in enumerate(_SMALL_NUMBERS, start=2)}
_GREEK = dict(
    zip(
        "αβγδϵεθλμπρστω",
        _WORD.findall("alpha beta gamma delta epsilon epsilon theta lambda mu pi rho sigma tau omega"),
        strict=True,
    )
)
"""Students type the names of the letters in formulas."""


def terms(text: str) -> list[str]:
    """The lower-cased, lightly stemmed content words of `text`, in order, with repetitions. In a script
    without spaces, each pair of letters is a term."""
    return list(_cached_terms(text) if len(text) <= CACHED_CHARS_MAX else _terms(text))


def _terms(text: str) -> tuple[str, ...]:
    if not text.isascii():
        text = UNSPACED.sub(lambda run: f" {' '.join(letter_pairs(run[0]))} ", text)
    return tuple(filter(None, map(_term, _WORD.findall(text.lower()))))


_cached_terms = text_cache(TEXTS_CACHED)(_terms)


@text_cache(WORDS_CACHED)
def _term(word: str) -> str:
    """Without "'s", and with small numbers in digits. Empty for a stop word."""
    word = word.removesuffix("'s").removesuffix("’s")
    word = _DIGITS.get(word) or _GREEK.get(word, word)
    return "" if word in _STOP_WORDS else stem(word)


class Bm25:
    """Scores short texts, given as lists of terms, against a query.

    Robertson and Zaragoza, "The Probabilistic Relevance Framework: BM25 and Beyond", 2009, section 3.
    """

    def __init__(self, texts: Sequence[Sequence[str]]) -> None:
        self._counts = [Counter(text) for text in texts]
        self._lengths = [len(text) for text in texts]
        self._mean_length = max(1.0, sum(self._lengths) / max(1, len(self._lengths)))
        self._document_frequency = Counter(term for counts in self._counts for term in counts)

    def idf(self, term: str) -> float:
        """Inverse document frequency: positive, and highest for a term that occurs in no text."""
        frequency = self._document_frequency[term]
        return math.log(1.0 + (len(self._counts) - frequency + 0.5) / (frequency + 0.5))

    def share(self, query: Iterable[str], text: Iterable[str]) -> float:
        """The share of the query's terms that the text has, weighted by their rarity. Among few texts, an
        unknown term would outweigh all others, so some empty texts are counted too."""
        count = len(self._counts) + EMPTY_TEXTS
        weights = {each: math.log(1.0 + count / (self._document_frequency[each] + 0.5)) for each in query}
        return math.fsum(weights[each] for each in weights.keys() & text) / (
            math.fsum(weights.values()) or 1.0
        )

    def has(self, term: str) -> bool:
        return term in self._document_frequency

    def scores(self, query: Sequence[str]) -> list[float]:
        """One score for each text; 0 if it has no term of `query`."""
        known = sorted(term for term in set(query) if term in self._document_frequency)
        return [
            sum(self.idf(term) * self._saturated(counts[term], length) for term in known if term in counts)
            for counts, length in zip(self._counts, self._lengths, strict=True)
        ]

    def _saturated(self, count: int, length: int) -> float:
        return count * (_K1 + 1.0) / (count + _K1 * (1.0 - _B + _B * length / self._mean_length))
