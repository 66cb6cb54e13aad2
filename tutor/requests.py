"""Tells "any code for that?" from "may we share code?", by naive Bayes on the messages in requests.toml."""

import math
import tomllib
from collections import Counter
from collections.abc import Sequence
from functools import cache
from itertools import pairwise
from pathlib import Path

from tutor.keywords import terms

WANTED = "X"
"""Stands for the word that names what is wanted."""
SMOOTHING = 0.3
FRAME_WORDS_MAX = 3


def is_request(words: Sequence[str]) -> bool:
    """A term that no request has names a subject. Otherwise the pairs of words decide."""
    requests, others = _counts()
    if any(terms(word) and word not in requests for word in words):
        return False
    known = [each for each in _features(words) if " " in each and (each in requests or each in others)]
    size = SMOOTHING * len(requests | others)
    for_request, against = (
        sum(math.log((counts[each] + SMOOTHING) / (counts.total() + size)) for each in known)
        + math.log(counts[WANTED])
        for counts in (requests, others)
    )
    return for_request > against


def is_frame(words: Sequence[str]) -> bool:
    """Whether requests have all these words around what they want."""
    return len(words) <= FRAME_WORDS_MAX and all(word in _counts()[0] for word in words)


def _features(words: Sequence[str]) -> list[str]:
    words = ["a" if each == "an" else each for each in words]
    return [*words, *map(" ".join, pairwise(["^", *words, "$"]))]


@cache
def _counts() -> list[Counter[str]]:
    written = tomllib.loads(Path(__file__).with_name("requests.toml").read_text(encoding="utf-8"))
    return [
        Counter(each for text in written[kind] for each in _features(text.split()))
        for kind in ("requests", "others")
    ]
