"""A logistic regression on the words of a message. It takes a hundredth of the encoder's time, and makes
other mistakes."""

from collections.abc import Sequence
from zlib import crc32

import numpy as np
from numpy.typing import NDArray

from bot.understanding.distress.examples import Example
from bot.understanding.encoder import Floats
from documents.language.words import split

ROWS = 2**17
NEAR_WORDS = 4
EPOCHS = 3
RATE = 0.4


def log_odds(weights: Floats, text: str) -> float:
    rows, values = features(text)
    return float(weights[rows] @ values)


def train(examples: Sequence[Example]) -> Floats:
    """Fits the weights with AdaGrad."""
    cases = [(*features(each.text), each.target) for each in examples]
    weights, squares = np.zeros(ROWS, np.float32), np.full(ROWS, 0.01, np.float32)
    for _epoch in range(EPOCHS):
        for rows, values, target in cases:
            gradient = (1 / (1 + np.exp(-weights[rows] @ values)) - target) * values
            squares[rows] += gradient**2
            weights[rows] -= RATE * gradient / np.sqrt(squares[rows])
    return weights


def features(text: str) -> tuple[NDArray[np.int64], Floats]:
    """Hashed to rows of the weights: words, their parts, runs of words, and pairs of words that are near."""
    words = [word.text for word in split(text) if word.text.isalnum() or word.text in '"?:']
    found = {"": 2.0}
    for at, word in enumerate(words):
        marked = f"<{word[:24]}>"
        parts = [
            marked[start : start + size] for size in (3, 4, 5) for start in range(len(marked) - size + 1)
        ]
        found |= {f"~{part}": 1.3 * len(parts) ** -0.5 for part in parts}
        found |= {f"{other[:6]}..{word[:6]}": 0.3 for other in words[max(0, at - NEAR_WORDS) : at]}
        for count, value in enumerate((1.0, 0.8, 0.5)):
            found[" ".join(["^", "^", *words][at + 2 - count : at + 3])] = value
    by_row = {crc32(name.encode(errors="replace")) % ROWS: value for name, value in found.items()}
    values = np.fromiter(by_row.values(), np.float32)
    return np.array(list(by_row)), values / np.linalg.norm(values) ** 0.8
