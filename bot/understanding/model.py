"""The model: one linear classifier for the intent of a sentence, and one for the place of its text."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from pathlib import Path

import numpy as np
from numpy.typing import NDArray

from bot.understanding.features import Floats, Rows, intent_features, text_features
from bot.understanding.sentence import Sentence
from bot.understanding.vocabulary import Vocabulary

STEP = 0.06
"""Weights are stored as multiples of it."""


@dataclass(frozen=True, slots=True)
class Model:
    intents: Sequence[str]
    vocabulary: Vocabulary
    intent_weights: NDArray[np.int8]
    """A row for each feature, a column for each intent."""
    text_weights: NDArray[np.int8]
    digest: str
    """The hash of the settings that the model was built with."""
    learnt: NDArray[np.uint32]
    """The sorted checksums of its examples."""

    def ranked(self, sentence: Sentence, allowed: Collection[str]) -> list[tuple[str, float]]:
        """The allowed intents with their probabilities, the most likely first."""
        rows, values = intent_features([token.text for token in sentence.tokens], self.vocabulary)
        columns = [column for column, name in enumerate(self.intents) if name in allowed]
        found = softmax((values @ self.intent_weights[rows])[columns] * STEP)
        return [(self.intents[columns[at]], float(found[at])) for at in np.argsort(-found)]

    def text_place(self, sentence: Sentence, intent: str) -> range:
        """The characters of the text to send, as in "tell everybody that ..."; empty if there is none."""
        tokens = sentence.tokens
        rows = text_features([token.text for token in tokens], intent, self.vocabulary)
        scores = span_scores(self.text_weights, rows) * STEP
        first, last = divmod(int(scores.argmax()), len(tokens))
        has_text = softmax(np.append(scores, 0))[-1] < 0.5
        return range(tokens[first].start, tokens[last].end) if has_text else range(0)

    def save(self, path: Path) -> None:
        texts = "\n".join((self.digest, " ".join(self.intents), " ".join(self.vocabulary.words)))
        np.savez_compressed(
            path,
            texts=np.frombuffer(texts.encode(), np.uint8),
            intent_weights=np.ascontiguousarray(self.intent_weights.T),
            text_weights=self.text_weights,
            learnt=self.learnt,
        )


def read_model(path: Path) -> Model:
    with np.load(path) as stored:
        digest, intents, words = stored["texts"].tobytes().decode().split("\n")
        weights = np.ascontiguousarray(stored["intent_weights"].T)
        vocabulary = Vocabulary(words.split())
        return Model(intents.split(), vocabulary, weights, stored["text_weights"], digest, stored["learnt"])


def span_scores(weights: NDArray[np.int8] | Floats, rows: Rows) -> Floats:
    """The score of each text, by its first and its last token. That of no text is 0."""
    start, inside, end = weights[rows].sum(2, dtype=np.float32).T
    sums = inside.cumsum()
    scores = (start - sums + inside)[:, None] + (end + sums)[None, :]
    return np.where(np.tri(len(rows), dtype=bool).T, scores, np.float32(-np.inf))


def softmax(scores: Floats) -> Floats:
    powers = np.exp(scores - scores.max(-1, keepdims=True))
    shares: Floats = powers / powers.sum(-1, keepdims=True)
    return shares
