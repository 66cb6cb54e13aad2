"""A small DeBERTa (He et al., 2021) that says whether a sentence supports or contradicts a statement.

It was trained on SNLI and MultiNLI, is under Apache-2.0, and is used as it comes from the hub. CTranslate2
lacks its attention, and PyTorch would not fit into the tutor's memory, so NumPy computes it.
"""

import json
import math
from pathlib import Path
from shutil import copyfile

import numpy as np
from safetensors.numpy import load_file, save_file

from tutor.backends.base import Entailment, ModelUnusable
from tutor.backends.encoder_weights import Matrix, load_tokenizer
from tutor.backends.hub import CONFIG, TOKENIZER, WEIGHTS, HubModel

WORDS_FILE = "words.npy"
"""The embeddings are most of the model. They stay on the disk, because a sentence needs few of them."""
TOKENS_MAX = 128
"""Up to this distance, each relative position has its own embedding."""


class EntailmentModel:
    """Thread-safe."""

    def __init__(self, folder: Path) -> None:
        """Raises ModelUnusable."""
        try:
            self._config = json.loads((folder / CONFIG).read_text("utf-8"))
            self._tokenizer = load_tokenizer(folder)
            self._weights: dict[str, Matrix] = load_file(folder / WEIGHTS)
            self._words = np.load(folder / WORDS_FILE, mmap_mode="r")
        except Exception as error:  # the tokenizer raises plain Exception for a damaged file
            raise ModelUnusable(f"cannot load the model for beliefs from {folder}: {error}") from error

    def compare(self, sentence: str, statement: str) -> Entailment:
        """A pair that is too long gets no verdict, because its end may reverse it."""
        ids = self._tokenizer.encode(sentence, f"{statement[:1].upper()}{statement[1:].rstrip('.')}.").ids
        if len(ids) > TOKENS_MAX:
            return Entailment(0.0, 0.0)
        hidden = self._norm("embeddings", self._words[ids].astype(np.float32))
        relative = self._weights["encoder.rel_embeddings.weight"]
        middle = len(relative) // 2
        positions = self._norm("encoder", relative[middle - len(ids) : middle + len(ids)])
        for number in range(self._config["num_hidden_layers"]):
            layer = f"encoder.layer.{number}"
            attended = self._attention(f"{layer}.attention.self", hidden, positions)
            hidden = self._added(f"{layer}.attention.output", attended, hidden)
            widened = _gelu(self._linear(f"{layer}.intermediate.dense", hidden))
            hidden = self._added(f"{layer}.output", widened, hidden)
        pooled = _gelu(self._linear("pooler.dense", hidden[0]))
        contradicts, supports, _neutral = map(float, _softmax(self._linear("classifier", pooled)))
        return Entailment(supports, contradicts)

    def _attention(self, name: str, hidden: Matrix, positions: Matrix) -> Matrix:
        """Adds three scores: content to content, content to distance, and distance to content."""

        def heads(part: str, rows: Matrix) -> Matrix:
            projected = self._linear(f"{name}.{part}_proj", rows)
            return projected.reshape(len(rows), self._config["num_attention_heads"], -1).swapaxes(0, 1)

        queries, keys = heads("query", hidden), heads("key", hidden).swapaxes(1, 2)
        asking, asked = np.indices((len(hidden), len(hidden)))
        distance = asking - asked + len(hidden)
        scores = queries @ keys
        scores += (queries @ heads("key", positions).swapaxes(1, 2))[:, asking, distance]
        scores += (heads("query", positions) @ keys)[:, distance, asked]
        mixed: Matrix = _softmax(scores / math.sqrt(3 * queries.shape[-1])) @ heads("value", hidden)
        return mixed.swapaxes(0, 1).reshape(hidden.shape)

    def _added(self, name: str, rows: Matrix, residual: Matrix) -> Matrix:
        return self._norm(name, self._linear(f"{name}.dense", rows) + residual)

    def _linear(self, name: str, rows: Matrix) -> Matrix:
        return rows @ self._weights[f"{name}.weight"].T + self._weights[f"{name}.bias"]

    def _norm(self, name: str, rows: Matrix) -> Matrix:
        deviation = np.sqrt(rows.var(-1, keepdims=True) + self._config["layer_norm_eps"])
        scaled: Matrix = (rows - rows.mean(-1, keepdims=True)) / deviation
        return scaled * self._weights[f"{name}.LayerNorm.weight"] + self._weights[f"{name}.LayerNorm.bias"]


def _gelu(values: Matrix) -> Matrix:
    curve: Matrix = np.tanh(math.sqrt(2 / math.pi) * values * (1 + 0.044715 * values * values))
    return (values * (1 + curve) / 2).astype(np.float32, copy=False)


def _softmax(scores: Matrix) -> Matrix:
    powers: Matrix = np.exp(scores - scores.max(-1, keepdims=True))
    powers /= powers.sum(-1, keepdims=True)
    return powers


def _convert(base: Path, out: Path) -> None:
    weights = {name.removeprefix("deberta."): each for name, each in load_file(base / WEIGHTS).items()}
    np.save(out / WORDS_FILE, weights.pop("embeddings.word_embeddings.weight").astype(np.float16))
    save_file(weights, out / WEIGHTS)
    for name in (CONFIG, TOKENIZER):
        copyfile(base / name, out / name)


MODEL = HubModel(
    "cross-encoder/nli-deberta-v3-xsmall",
    "a150876415327c80daeff35ca6f68f5ed8cf5c24",
    (TOKENIZER,),
    292,
    "entailment",
    _convert,
)
