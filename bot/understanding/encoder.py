"""A small BERT that NumPy runs in the bot's own process."""

from collections.abc import Iterator, Mapping, MutableMapping
from copy import copy
from pathlib import Path

import numpy as np
from numpy.typing import NDArray
from tokenizers import Tokenizer

LAYERS = 6
HEADS = 12
TOKENS_MAX = 96
NEIGHBOURS, REACH = (-2, -1, 1), 2
"""The tagger mixes these pieces into each one. An encoder that was made for search hardly heeds the order of
words, and would give both sections of "from A to B" the same tag."""
FACTORS = ".factors"

Floats = NDArray[np.float32]


class StoredWeights(MutableMapping[str, Floats]):
    """For training, it is a dict of floats. `Encoder` uses its `arrays`, which need a quarter of the memory:
    each matrix is bytes, with a factor for each row."""

    def __init__(self, arrays: dict[str, Floats]) -> None:
        self.arrays = arrays
        """Those of matrices are `np.int8`, and become floats in any product with floats."""

    def __getitem__(self, name: str) -> Floats:
        floats: Floats = self.arrays[name].astype(np.float32) * self.arrays[name + FACTORS]
        return floats

    def __setitem__(self, name: str, values: Floats) -> None:
        self.arrays |= {name: values, name + FACTORS: np.ones_like(values[..., :1])}

    def __delitem__(self, name: str) -> None:
        del self.arrays[name], self.arrays[name + FACTORS]

    def __ror__(self, other: Mapping[str, Floats]) -> dict[str, Floats]:
        return {**other, **self}

    def __iter__(self) -> Iterator[str]:
        return (name for name in self.arrays if not name.endswith(FACTORS))

    def __len__(self) -> int:
        return len(self.arrays) // 2


class Encoder:
    """`weights` have the names of `transformers.BertModel`, and a last layer "classifier". A dense layer can
    have a low-rank update, "up" and "down"."""

    def __init__(self, tokenizer: Tokenizer, weights: Mapping[str, Floats]) -> None:
        self.tokenizer = tokenizer
        self._weights: Mapping[str, Floats] = (
            weights.arrays if isinstance(weights, StoredWeights) else weights
        )

    def updated(self, updates: Mapping[str, Floats]) -> Encoder:
        """An encoder with low-rank updates, which shares the weights of this one."""
        updated = copy(self)
        replaced = {name + FACTORS for name in updates}
        kept = {name: each for name, each in self._weights.items() if name not in replaced}
        updated._weights = {**kept, **updates}
        return updated

    def outputs(self, text: str) -> Floats:
        """The log odds of distress, and of German."""
        mean: Floats = self.outputs_of_pieces(self.tokenizer.encode(text).ids).mean(0)
        return mean

    def outputs_of_pieces(self, ids: list[int], features: Floats | None = None) -> Floats:
        return self._dense("classifier", self.states_of_pieces(ids, features))

    def states_of_pieces(self, ids: list[int], features: Floats | None = None) -> Floats:
        """`features` has a row for each piece, for an encoder with the dense layer of that name."""
        states = self._rows("embeddings.word_embeddings.weight", ids)
        if features is not None:
            states += self._dense("features", features)
        if "neighbours.weight" in self._weights:
            padded = np.pad(states, ((REACH, REACH), (0, 0)))
            around = [padded[REACH + step :][: len(ids)] for step in NEIGHBOURS]
            states += self._dense("neighbours", np.hstack(around))
        states += self._rows("embeddings.position_embeddings.weight", slice(len(ids)))
        states += self._rows("embeddings.token_type_embeddings.weight", [0])
        states = self._normalised("embeddings", states)
        for number in range(LAYERS):
            states = self._layer(f"encoder.layer.{number}", states)
        return states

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

    def _rows(self, name: str, rows: list[int] | slice) -> Floats:
        values: Floats = self._weights[name][rows].astype(np.float32)
        if (factors := self._weights.get(name + FACTORS)) is not None:
            values *= factors[rows]
        return values

    def _dense(self, name: str, inputs: Floats) -> Floats:
        products: Floats = self._weights[f"{name}.weight"].astype(np.float32, copy=False) @ inputs.T
        products *= self._weights.get(f"{name}.weight{FACTORS}", 1)
        outputs: Floats = products.T + self._weights[f"{name}.bias"]
        if f"{name}.up" in self._weights:
            outputs += inputs @ self._weights[f"{name}.down"].T @ self._weights[f"{name}.up"].T
        return outputs

    def _normalised(self, name: str, states: Floats) -> Floats:
        centred = states - states.mean(-1, keepdims=True)
        scaled = centred / np.sqrt(centred.var(-1, keepdims=True) + 1e-12)
        gain, bias = (self._weights[f"{name}.LayerNorm.{part}"] for part in ("weight", "bias"))
        normalised: Floats = scaled * gain + bias
        return normalised


def softmax(scores: Floats) -> Floats:
    shares: Floats = np.exp(scores - scores.max(-1, keepdims=True))
    shares /= shares.sum(-1, keepdims=True)
    return shares


def read_encoder(path: Path) -> tuple[Tokenizer, StoredWeights]:
    with np.load(path) as stored:
        arrays = {name: stored[name] for name in stored if f"{name.removesuffix(FACTORS)}{FACTORS}" in stored}
        return Tokenizer.from_str(stored["tokenizer"].tobytes().decode()), StoredWeights(arrays)


def stored_text(text: str) -> NDArray[np.uint8]:
    return np.frombuffer(text.encode(), np.uint8)


def stored_encoder(tokenizer: Tokenizer, weights: Mapping[str, Floats]) -> dict[str, NDArray[np.generic]]:
    """The arrays for `read_encoder`. Each row of a matrix is stored as bytes, with a factor."""
    arrays: dict[str, NDArray[np.generic]] = {"tokenizer": stored_text(tokenizer.to_str())}
    for name, values in weights.items():
        factors = abs(values).max(-1, keepdims=True).clip(1e-9) / 127
        is_matrix = values.ndim == 2
        arrays[name] = np.round(values / factors).astype(np.int8) if is_matrix else values
        arrays[name + FACTORS] = factors if is_matrix else np.ones(1, np.float32)
    return arrays
