"""A second opinion on the intent of a request, from a linear model of its words and phrases.

The encoder sees each example only a few times, and forgets rare wordings such as "log out". This model
remembers them, and makes other mistakes than the encoder.
"""

from collections.abc import Iterator
from itertools import combinations, groupby, pairwise
from pathlib import Path
from zlib import crc32

import numpy as np
from numpy.typing import NDArray

from bot.understanding.encoder import Floats
from bot.understanding.tagger.inputs import Inputs
from protos.shared.text_caches import text_cache

ROWS = 2**16
"""Features are hashed to so many rows of weights."""
PAIRED_WORDS = 9
HEAD_WORDS = 8
"""Later words count less and less, since they are often a text to send."""


def features_of(inputs: Inputs, start: int, end: int) -> tuple[NDArray[np.int32], Floats]:
    """The rows for the words from `start` to `end`, and how much each counts."""
    rows, values = zip(*_features(inputs, start, end), strict=True)
    amounts = np.array(values, np.float32)
    return np.array(rows, np.int32), amounts / np.float32(np.linalg.norm(amounts))


def _features(inputs: Inputs, start: int, end: int) -> Iterator[tuple[int, float]]:
    words = inputs.spellings[start:end]
    while len(words) > 1 and words[-1] in ".?!":
        words.pop()
    shapes = [shape for shape, _same in groupby(inputs.shapes[start : start + len(words)])]
    for name in (f"staff {inputs.situation.is_staff}", f"length {len(words).bit_length()}", f"all {shapes}"):
        yield _row(name), 1.0
    for at, word in enumerate(words):
        yield from ((row, amount * _fading(at)) for row, amount in _of_word(word))
    for sequence in (words, shapes):
        for at, pair in enumerate(pairwise(["^", *sequence, "$"])):
            yield _row(" ".join(pair)), 0.5 * _fading(at)
    for at, shape in enumerate(shapes):
        yield _row(f"{inputs.situation.is_staff} {shape}"), 0.6 * _fading(at)
    for pair in combinations(sorted(set(shapes[:PAIRED_WORDS])), 2):
        yield _row("&".join(pair)), 0.3


def _fading(place: int) -> float:
    return 1 / (1 + max(0, place - HEAD_WORDS) / 12)


@text_cache(20_000)
def _of_word(word: str) -> list[tuple[int, float]]:
    """Its parts help with typing mistakes, endings and German compounds."""
    marked = f"<{word[:24]}>"
    parts = [marked[at : at + size] for size in (3, 5) for at in range(len(marked) - size + 1)]
    return [(_row(word), 0.8), *((_row(f"~{part}"), len(parts) ** -0.5) for part in parts)]


def _row(name: str) -> int:
    return crc32(name.encode(errors="replace")) % ROWS


def phrases_file(encoder_file: Path) -> Path:
    return encoder_file.with_suffix(".phrases.npz")


class Phrases:
    def __init__(self, path: Path, intents: list[str]) -> None:
        with np.load(path) as stored:
            self._rows = stored["rows"]
            outputs = dict(zip(stored["intents"].tolist(), stored["outputs"], strict=True))
        self._outputs = np.array([outputs[name] for name in intents])

    def scores(self, inputs: Inputs, start: int, end: int) -> Floats:
        """The log odds of the intents."""
        rows, amounts = features_of(inputs, start, end)
        scores: Floats = self._outputs @ (amounts @ self._rows[rows])
        return scores
