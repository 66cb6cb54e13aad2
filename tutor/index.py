"""The vectors of passages and questions, for the search by meaning.

The index is a cache in memory. It has no text, and a search names the passages that it may find, so nothing
in it can be outdated. Nodes add what is missing.
"""

from __future__ import annotations

import threading
import uuid
from collections.abc import Sequence
from itertools import chain
from typing import NamedTuple, Protocol

import numpy as np
from cachetools import LRUCache
from numpy.typing import NDArray

from protos.tutor_index import INDEXED_CHARS_MAX, passage_key
from tutor.types import Passage
from tutor.units import under_heading, windows
from tutor.wording import queries_in

VECTORS_MAX = 120_000
"""About 15,000 pages, in 92 MB. Beyond that, those that were used least recently are dropped."""
UNINDEXED_WINDOWS_MAX = 12
"""So many are embedded while a question waits. With more, it is ranked by words."""
RELATED_MIN = 0.27
RELATED_GAP_MAX = 0.1
"""The least similarity of a related passage, and how far it may be behind the best. In held-out
syllabi and FAQs, three in four answers reach the first, and 3 % of the other windows."""

Vectors = NDArray[np.float32]


class Embedding(Protocol):
    """The interface of the embedding model."""

    def embed(self, text: str) -> Vectors: ...


class Match(NamedTuple):
    position: int
    """The passage's position among the keys of the search."""
    is_related: bool
    """Close enough to be shown as the result of a search."""


class Index:
    """Has a vector for each window of a passage. Thread-safe; too slow for the event loop."""

    def __init__(self, embedder: Embedding) -> None:
        self.id = uuid.uuid4().hex
        self._embedder = embedder
        self._vectors: LRUCache[bytes, NDArray[np.float16]] = LRUCache(VECTORS_MAX, getsizeof=len)
        self._lock = threading.Lock()

    def add(self, heading: str, text: str) -> bytes:
        """Returns the passage's key."""
        key = passage_key(heading, text)
        if self._get(key) is None:
            texts = [under_heading(heading, each.text) for each in windows(text)] or [heading]
            self._put(key, [self._embedder.embed(each) for each in texts])
        return key

    def keep_only(self, keys: Sequence[bytes]) -> None:
        """Drops the other passages, and all questions."""
        with self._lock:
            for key in self._vectors.keys() - set(keys):
                del self._vectors[key]

    def missing(self, keys: Sequence[bytes]) -> list[int]:
        """The positions of the keys that were not added."""
        return [at for at, key in enumerate(keys) if self._get(key) is None]

    def search(self, message: str, keys: Sequence[bytes], limit: int) -> list[Match]:
        """The passages among `keys` with the closest windows. The questions of the message take turns."""
        known = {at: vectors for at, key in enumerate(keys) if (vectors := self._get(key)) is not None}
        if not known or not limit:
            return []
        positions = list(known)
        starts = np.cumsum([0, *map(len, known.values())])[:-1]
        matrix = np.concatenate(list(known.values()))
        rankings = []
        for query in queries_in(message):
            # Unlike `@`, einsum makes no copy of the matrix with a higher precision.
            closeness = np.maximum.reduceat(np.einsum("wd,d->w", matrix, self.question(query.text)), starts)
            best = np.argsort(-closeness, kind="stable")[:limit]
            least = max(RELATED_MIN, closeness.max() - RELATED_GAP_MAX)
            rankings.append([Match(positions[at], bool(closeness[at] >= least)) for at in best])
        found: dict[int, Match] = {}
        for match in chain.from_iterable(zip(*rankings, strict=True)):
            found[match.position] = max(found.get(match.position, match), match)
        return list(found.values())[:limit]

    def similarities(self, query: str, passages: Sequence[Passage]) -> dict[tuple[int, int], float]:
        """The similarity of the query and each window, by the numbers of passage and window. Empty if too
        many passages are missing."""
        new = [each for each in passages if self._get(passage_key(each.heading, each.text)) is None]
        is_too_long = any(len(each.text) > INDEXED_CHARS_MAX for each in new)
        if is_too_long or sum(len(windows(each.text)) for each in new) > UNINDEXED_WINDOWS_MAX:
            return {}
        asked = self.question(query)
        return {
            (number, place): float(similarity)
            for number, passage in enumerate(passages)
            if (vectors := self._get(self.add(passage.heading, passage.text))) is not None
            for place, similarity in enumerate(vectors @ asked)
        }

    def question(self, text: str) -> Vectors:
        key = b"?" + passage_key("", text)
        vectors = self._get(key)
        if vectors is None:
            vectors = self._put(key, [self._embedder.embed(text)])
        vector: Vectors = vectors[0].astype(np.float32)
        return vector

    def _get(self, key: bytes) -> NDArray[np.float16] | None:
        with self._lock:
            return self._vectors.get(key)

    def _put(self, key: bytes, vectors: Sequence[Vectors]) -> NDArray[np.float16]:
        stored = np.array(vectors, np.float16)
        with self._lock:
            self._vectors[key] = stored
        return stored
