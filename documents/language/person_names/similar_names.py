"""Finds the people whose names resemble the one in a request to join: "Bob Miller" is Robert."""

import difflib
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from enum import IntEnum
from itertools import pairwise, product
from typing import NamedTuple

from documents.language.person_names.nicknames import is_nickname
from documents.language.person_names.words import NameWord, name_words
from protos.shared.text_caches import text_cache

WORDS_MAX = 8
"""Further words of a typed name are ignored."""
COMPARISONS_MAX = 400
"""Limits the work for one request. A name of two words is compared with 100 students, one of eight with 6."""
SIMILARITY_MIN = 0.75
"""From this ratio of difflib on, a word counts as a typing error of another."""


class Similarity(IntEnum):
    NONE = 0
    PARTIAL = 1
    """Some of the name, or a name and a number that disagree."""
    SIMILAR = 2
    """Two or more words agree, but for an initial, a nickname, a typing error or a further word."""
    EXACT = 3


class Resemblance(NamedTuple):
    """The people whose names resemble a typed one."""

    fit: Similarity
    closest: list[str]
    """The usernames of those with this fit."""
    sharing: set[str]
    """The usernames of all whose name has one of the words."""


class SimilarNames:
    """An index of people by the words of their names."""

    def __init__(self, names: Mapping[str, str]) -> None:
        """`names` are by username."""
        self._names = {username: name_words(name) for username, name in names.items()}
        self._by_word: defaultdict[str, set[str]] = defaultdict(set)
        for username, words in self._names.items():
            for spelling in frozenset().union(*words, *_joined_words(words)):
                self._by_word[spelling].add(username)

    def has_word(self, word: str) -> bool:
        """Whether somebody's name has this word, which must be in lower case."""
        return word in self._by_word

    def resembling(self, typed: str) -> Resemblance:
        words = name_words(typed)[:WORDS_MAX]
        shared: Counter[str] = Counter()
        for word in words:
            shared.update({name for spelling in word for name in self._by_word.get(spelling, ())})
        for spelling in frozenset().union(*_joined_words(words)):
            shared |= Counter(self._by_word.get(spelling, ()))
        if not shared:
            return Resemblance(Similarity.NONE, [], set())
        ordered = sorted(sorted(shared), key=shared.__getitem__, reverse=True)
        # Those with all the words fit best, so a common name is not compared with half of the class.
        likely = [name for name in ordered if shared[name] == len(words)] or ordered
        count = COMPARISONS_MAX // len(words) ** 2
        ranks = {username: _rank(words, self._names[username]) for username in sorted(likely[:count])}
        best = max(ranks.values())
        skips_equals = len(likely) > count and shared[likely[count]] == shared[likely[0]]
        fit = Similarity.PARTIAL if skips_equals else best[0]
        closest = [username for username, rank in ranks.items() if rank == best]
        return Resemblance(fit, closest, set(shared))


def _joined_words(words: Sequence[NameWord]) -> list[NameWord]:
    """Joins each word with the next one, as in "meiling" and "obrien"."""
    return [frozenset(map("".join, product(word, following))) for word, following in pairwise(words)]


def _joined_as(words: Sequence[NameWord], others: Sequence[NameWord]) -> list[NameWord]:
    """The words, with neighbours joined if `others` has them as one word."""
    spellings = frozenset().union(*others)
    for at, joined in enumerate(_joined_words(words)):
        if joined & spellings:
            return [*words[:at], joined, *_joined_as(words[at + 2 :], others)]
    return list(words)


def _rank(typed: Sequence[NameWord], name: Sequence[NameWord]) -> tuple[Similarity, int]:
    """How well a typed name fits, in any order, and the number of words that agree."""
    typed, left = _joined_as(typed, name), _joined_as(name, typed)
    length, others = len(left), []
    for word in typed:
        if same := next((each for each in left if each & word), None):
            left.remove(same)
        else:
            others.append(word)
    equal = agreeing = length - len(left)
    for word in others:
        if alike := next((each for each in left if _is_alike(min(word), min(each))), None):
            left.remove(alike)
            agreeing += 1
    if equal == len(typed) and (equal > 1 or not left):
        # Middle names are often left out.
        return Similarity.EXACT, equal
    if agreeing > 1 and (agreeing == len(typed) or not left):
        return Similarity.SIMILAR, agreeing
    return Similarity.PARTIAL, agreeing


@text_cache(65_536)
def _is_alike(typed: str, known: str) -> bool:
    """Whether `typed` is an initial, a short form, a nickname or a typing error of `known`. An initial on the
    roster does not count, because it fits too many names."""
    if known.startswith(typed) or (len(known) > 1 and typed.startswith(known)) or is_nickname(typed, known):
        return True
    # An upper bound of the ratio, which takes a fraction of its time.
    common = min(len(known), sum(map(known.__contains__, typed)))
    if 2 * common < SIMILARITY_MIN * (len(typed) + len(known)):
        return False
    return difflib.SequenceMatcher(None, typed, known).ratio() >= SIMILARITY_MIN
