"""The vectors of passages and questions, for the search by meaning.

The index is a cache in memory. It has no text, and a search names the passages that it may find, so nothing
in it can be outdated. Nodes add what is missing.

A text has a vector from each embedding model that can read it. The English model is better for English, so
the multilingual one is used only if the question, or the passage closest to it, is not English.
"""

import threading
import uuid
from collections.abc import Callable, Sequence
from itertools import chain
from typing import NamedTuple, Protocol

import numpy as np
from cachetools import LRUCache
from numpy.typing import NDArray

from documents.language.languages import CHARACTERS_MAX, is_english
from protos.shared.text_caches import text_cache
from protos.tutor_index import INDEXED_CHARS_MAX, QUESTIONS_MAX, passage_key
from tutor.types import Passage
from tutor.units import under_heading, windows
from tutor.wording import queries_in

VECTORS_MAX = 120_000
"""About 15,000 pages, in 184 MB. Beyond that, those that were used least recently are dropped."""
UNINDEXED_WINDOWS_MAX = 12
"""So many are embedded while a question waits. With more, it is ranked by words."""
RELATED_MIN = 0.27
RELATED_GAP_MAX = 0.1
"""The least similarity of a related passage, and how far it may be behind the best. In held-out
syllabi and FAQs, three in four answers reach the first, and 3 % of the other windows."""
MULTILINGUAL_ZERO, MULTILINGUAL_SCALE = 0.49, 2.0
"""The multilingual model gives unrelated texts this similarity. What exceeds it is scaled, so that the same
thresholds serve both models."""

Vectors = NDArray[np.float32]
_Stored = NDArray[np.float16]
_is_english = text_cache(2 * QUESTIONS_MAX)(is_english)
"""Each question is compared with all of the FAQ."""


class Embedding(Protocol):
    """The interface of the embedding model."""

    def embed(self, text: str) -> Vectors: ...


class Match(NamedTuple):
    position: int
    """The passage's position among the keys of the search."""
    is_related: bool
    """Close enough to be shown as the result of a search."""


class Similarities(NamedTuple):
    windows: dict[tuple[int, int], float]
    """By the numbers of passage and window. Empty if too many passages are missing from the index."""
    is_multilingual: bool = False
    """The English models cannot read the question, or the passages that matter for it."""


class _Entry(NamedTuple):
    """The vectors of a passage's windows, or of a question. None where a model has not read it."""

    english: _Stored | None
    multilingual: _Stored | None

    @property
    def size(self) -> int:
        return max(len(each) for each in self if each is not None)


class Index:
    """Has vectors for each window of a passage. Thread-safe; too slow for the event loop."""

    def __init__(self, embedder: Embedding) -> None:
        self.id = uuid.uuid4().hex
        self._english = embedder
        self._multilingual: Embedding | None = None
        self._entries: LRUCache[bytes, _Entry] = LRUCache(VECTORS_MAX, getsizeof=lambda each: each.size)
        self._lock = threading.Lock()

    def add_multilingual(self, embedder: Embedding) -> None:
        """All passages then count as missing, and the new id tells the nodes. English questions still find
        them meanwhile."""
        self._multilingual = embedder
        self.id = uuid.uuid4().hex

    def is_foreign(self, text: str) -> bool:
        """Whether the text needs the multilingual model, and that is loaded."""
        return self._multilingual is not None and not _is_english(text)

    def add(self, heading: str, text: str) -> bytes:
        """Returns the passage's key."""
        self._added(heading, text)
        return passage_key(heading, text)

    def keep_only(self, keys: Sequence[bytes]) -> None:
        """Drops the other passages, and all questions."""
        with self._lock:
            for key in self._entries.keys() - set(keys):
                del self._entries[key]

    def missing(self, keys: Sequence[bytes]) -> list[int]:
        """The positions of the keys that were not added."""
        return [at for at, key in enumerate(keys) if not self._is_complete(self._get(key))]

    def search(self, message: str, keys: Sequence[bytes], limit: int) -> list[Match]:
        """The passages among `keys` with the closest windows. The questions of the message take turns."""
        known = {at: entry for at, key in enumerate(keys) if (entry := self._get(key)) is not None}
        if not known or not limit:
            return []
        positions, entries = list(known), list(known.values())
        rankings = []
        for query in queries_in(message):
            closeness = _closest_windows(entries, self._compared(query.text, entries)[0])
            best = np.argsort(-closeness, kind="stable")[:limit]
            least = max(RELATED_MIN, closeness.max() - RELATED_GAP_MAX)
            rankings.append([Match(positions[at], bool(closeness[at] >= least)) for at in best])
        found: dict[int, Match] = {}
        for match in chain.from_iterable(zip(*rankings, strict=True)):
            found[match.position] = max(found.get(match.position, match), match)
        return list(found.values())[:limit]

    def similarities(self, query: str, passages: Sequence[Passage]) -> Similarities:
        """Compares the query with each window of the passages."""
        is_foreign = self.is_foreign(query)
        known = [self._get(passage_key(each.heading, each.text)) for each in passages]
        known = [each if self._is_complete(each) or not is_foreign else None for each in known]
        new = [each for each, entry in zip(passages, known, strict=True) if entry is None]
        is_too_long = any(len(each.text) > INDEXED_CHARS_MAX for each in new)
        if (
            not passages
            or is_too_long
            or sum(len(windows(each.text)) for each in new) > UNINDEXED_WINDOWS_MAX
        ):
            best = sorted(passages, key=lambda each: -each.score)[:1]
            return Similarities(
                {}, is_foreign or any(self.is_foreign(each.text[:CHARACTERS_MAX]) for each in best)
            )
        entries = [
            entry or self._added(each.heading, each.text) for each, entry in zip(passages, known, strict=True)
        ]
        values, is_multilingual = self._compared(query, entries)
        places = ((number, place) for number, entry in enumerate(entries) for place in range(entry.size))
        return Similarities(dict(zip(places, values.tolist(), strict=True)), is_multilingual)

    def question(self, text: str, *, multilingual: bool = False) -> Vectors:
        """Only vectors of the same model can be compared."""
        other = self._multilingual if multilingual else None
        key = b"?" + passage_key("", text)
        entry = self._get(key) or _Entry(None, None)
        stored = entry.multilingual if other else entry.english
        if stored is None:
            stored = _embedded(other or self._english, [text])
            self._put(key, entry._replace(multilingual=stored) if other else entry._replace(english=stored))
        vector: Vectors = stored[0].astype(np.float32)
        return vector

    def _compared(self, query: str, entries: Sequence[_Entry]) -> tuple[Vectors, bool]:
        """The similarity of each window, and whether it is that of the multilingual model."""
        if self.is_foreign(query):
            return self._across_languages(query, entries), True
        english = self._in_english(query, entries)
        if all(each.english is not None for each in entries):
            return english, False
        values = np.maximum(english, self._across_languages(query, entries))
        closest = entries[int(_closest_windows(entries, values).argmax())]
        return (values, True) if closest.english is None else (english, False)

    def _in_english(self, query: str, entries: Sequence[_Entry]) -> Vectors:
        return _products(entries, lambda each: each.english, self.question(query))

    def _across_languages(self, query: str, entries: Sequence[_Entry]) -> Vectors:
        """The English model compares the passages that the multilingual one has yet to read."""
        products = _products(entries, lambda each: each.multilingual, self.question(query, multilingual=True))
        values = (products - MULTILINGUAL_ZERO) * MULTILINGUAL_SCALE
        unread = np.repeat([each.multilingual is None for each in entries], [each.size for each in entries])
        return np.where(unread, self._in_english(query, entries), values) if unread.any() else values

    def _added(self, heading: str, text: str) -> _Entry:
        key, other = passage_key(heading, text), self._multilingual
        entry = self._get(key)
        if entry is None or not self._is_complete(entry):
            texts = [under_heading(heading, each.text) for each in windows(text)] or [heading]
            english = None
            if other is None or is_english(f"{heading}\n{text}"):
                english = entry.english if entry else _embedded(self._english, texts)
            entry = _Entry(english, _embedded(other, texts) if other else None)
            self._put(key, entry)
        return entry

    def _is_complete(self, entry: _Entry | None) -> bool:
        return entry is not None and (self._multilingual is None or entry.multilingual is not None)

    def _get(self, key: bytes) -> _Entry | None:
        with self._lock:
            return self._entries.get(key)

    def _put(self, key: bytes, entry: _Entry) -> None:
        with self._lock:
            self._entries[key] = entry


def _embedded(embedder: Embedding, texts: Sequence[str]) -> _Stored:
    return np.array([embedder.embed(each) for each in texts], np.float16)


def _products(entries: Sequence[_Entry], side: Callable[[_Entry], _Stored | None], asked: Vectors) -> Vectors:
    """The dot product for each window; 0 for those that the model has not read."""
    rows = [
        np.zeros((each.size, len(asked)), np.float16) if (stored := side(each)) is None else stored
        for each in entries
    ]
    # Unlike `@`, einsum makes no copy of the matrix with a higher precision.
    products: Vectors = np.einsum("wd,d->w", np.concatenate(rows), asked)
    return products


def _closest_windows(entries: Sequence[_Entry], values: Vectors) -> Vectors:
    """The highest value of each entry."""
    return np.maximum.reduceat(values, np.cumsum([0, *(each.size for each in entries)])[:-1])
