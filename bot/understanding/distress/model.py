"""The model for distress: a small BERT, which NumPy runs in the bot's own process."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import cache
from pathlib import Path

import numpy as np
from numpy.typing import NDArray
from tokenizers import Tokenizer

FILE = Path(__file__).with_name("model.npz")
LANGUAGES = ("en", "de")
LAYERS = 6
HEADS = 12
TOKENS_MAX = 96
THRESHOLD = 0.5
THRESHOLD_AFTER_DISTRESS = 0.1
"""For "please help me" directly after a message of distress."""
PASSAGE_CHARACTERS = 300
"""Of a longer text, only so much of its beginning and of its end is read."""

Floats = NDArray[np.float32]


def as_read(text: str) -> str:
    """Capitals and line breaks make no difference."""
    return re.sub(r"\s+", " ", text.encode(errors="replace").decode().lower().replace("’", "'")).strip()


class DistressModel:
    """`weights` have the names of `transformers.BertModel`. The outputs of "classifier" are distress and
    German."""

    def __init__(self, tokenizer: Tokenizer, weights: Mapping[str, Floats], digest: str) -> None:
        self._tokenizer = tokenizer
        self._weights = weights
        self.digest = digest
        """Of the examples that it was trained on."""

    def language_of_distress(self, text: str, *, after_distress: bool = False) -> str | None:
        """None if the text shows no distress."""
        probability, language = self.read(text)
        return (
            language if probability >= (THRESHOLD_AFTER_DISTRESS if after_distress else THRESHOLD) else None
        )

    def read(self, text: str) -> tuple[float, str]:
        """The probability of distress, and the language."""
        passages = {text[:PASSAGE_CHARACTERS], text[-PASSAGE_CHARACTERS:]}
        distress, german = max(tuple(self._outputs(as_read(passage))) for passage in passages)
        return float(1 / (1 + np.exp(-distress))), LANGUAGES[bool(german > 0)]

    def _outputs(self, text: str) -> Floats:
        ids = self._tokenizer.encode(text).ids
        states = self._weights["embeddings.word_embeddings.weight"][ids]
        states += self._weights["embeddings.position_embeddings.weight"][: len(ids)]
        states += self._weights["embeddings.token_type_embeddings.weight"][0]
        states = self._normalised("embeddings", states)
        for number in range(LAYERS):
            states = self._layer(f"encoder.layer.{number}", states)
        return self._dense("classifier", states.mean(0))

    def _layer(self, name: str, states: Floats) -> Floats:
        query, key, value = (
            self._dense(f"{name}.attention.self.{part}", states)
            .reshape(len(states), HEADS, -1)
            .swapaxes(0, 1)
            for part in ("query", "key", "value")
        )
        scores = query @ key.swapaxes(1, 2) / query.shape[-1] ** 0.5
        shares = np.exp(scores - scores.max(-1, keepdims=True))
        attended = (shares @ value / shares.sum(-1, keepdims=True)).swapaxes(0, 1).reshape(states.shape)
        states = states + self._dense(f"{name}.attention.output.dense", attended)
        states = self._normalised(f"{name}.attention.output", states)
        inner = np.maximum(self._dense(f"{name}.intermediate.dense", states), -10)
        inner /= 1 + np.exp(-1.702 * inner)  # "quick GELU"
        return self._normalised(f"{name}.output", states + self._dense(f"{name}.output.dense", inner))

    def _dense(self, name: str, inputs: Floats) -> Floats:
        outputs: Floats = inputs @ self._weights[f"{name}.weight"].T + self._weights[f"{name}.bias"]
        return outputs

    def _normalised(self, name: str, states: Floats) -> Floats:
        centred = states - states.mean(-1, keepdims=True)
        scaled = centred / np.sqrt(centred.var(-1, keepdims=True) + 1e-12)
        return scaled * self._weights[f"{name}.LayerNorm.weight"] + self._weights[f"{name}.LayerNorm.bias"]


def save(path: Path, tokenizer: Tokenizer, weights: Mapping[str, Floats], digest: str) -> None:
    """Each row of a matrix is stored as bytes, with a factor."""
    arrays: dict[str, NDArray[np.generic]] = {
        "tokenizer": np.frombuffer(tokenizer.to_str().encode(), np.uint8),
        "digest": np.frombuffer(digest.encode(), np.uint8),
    }
    for name, values in weights.items():
        factors = abs(values).max(-1, keepdims=True).clip(1e-9) / 127
        is_matrix = values.ndim == 2
        arrays[name] = np.round(values / factors).astype(np.int8) if is_matrix else values
        arrays[f"{name}.factors"] = factors if is_matrix else np.ones(1, np.float32)
    np.savez(path, allow_pickle=False, **arrays)


@cache
def load_distress_model(path: Path = FILE) -> DistressModel:
    with np.load(path) as stored:
        names = (name.removesuffix(".factors") for name in stored if name.endswith(".factors"))
        weights = {name: stored[name] * stored[f"{name}.factors"] for name in names}
        tokenizer = Tokenizer.from_str(stored["tokenizer"].tobytes().decode())
        return DistressModel(tokenizer, weights, stored["digest"].tobytes().decode())
