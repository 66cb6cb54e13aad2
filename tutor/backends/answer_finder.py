"""Finds the words of a text that answer a question.

The model is a RoBERTa (Liu et al., 2019) that deepset trained on SQuAD 2.0, with an adapter for students'
questions. It gives each token a score for being the first and one for being the last of the answer. The
scores of the start token `<s>` stand for "the text does not answer". The adapter adds two outputs, which
estimate from that token whether the text contradicts the question, and whether the answer is yes or no.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from functools import lru_cache, partial
from pathlib import Path
from typing import Any

import ctranslate2
import numpy as np
from numpy.typing import NDArray
from safetensors import safe_open
from tokenizers import AddedToken, Tokenizer, decoders, models, pre_tokenizers, processors

from tutor.backends.base import ModelUnusable, usable_threads
from tutor.backends.hub import CONFIG, WEIGHTS, HubModel
from tutor.drafting import Span, Token

NAME = "deepset/roberta-base-squad2"
ANSWER_TOKENS_MAX = 60
TEXT_TOKENS_MAX = 320
QUESTION_TOKENS_MAX = 96
RESULTS_KEPT = 64
TOKENIZER = "tokenizer.json"
OUTPUT = "output.npy"
"""Weights and bias of the four outputs."""
ADAPTER = "answer_finder.safetensors"
OUTPUTS = "outputs"
"""The name of the outputs in the adapter. The other names are those of the changed matrices, with FACTORS."""
FACTORS = (".down", ".up")

_VOCABULARY = ("vocab.json", "merges.txt")

Matrix = NDArray[np.float32]


class AnswerFinder:
    """Thread-safe."""

    def __init__(self, folder: Path) -> None:
        """`folder`: the converted model. Raises ModelUnusable."""
        try:
            self._output: Matrix = np.load(folder / OUTPUT)
            self._tokenizer = Tokenizer.from_file(str(folder / TOKENIZER))
            self._encoder = ctranslate2.Encoder(
                str(folder), compute_type="int8", inter_threads=1, intra_threads=usable_threads()
            )
        except Exception as error:  # the tokenizer raises plain Exception for a damaged file
            raise ModelUnusable(f"cannot load the answer finder from {folder}: {error}") from error
        self._tokenizer.no_padding()
        self._tokenizer.no_truncation()
        self.find = lru_cache(RESULTS_KEPT)(self._find)
        """The same quote is read for the correction, the order and the short answer."""

    def _find(self, question: str, text: str, start: int = 0) -> Span | None:
        """The part of `text`, from character `start` on, that most likely answers; None if that is empty."""
        asked, given = self._tokenizer.encode_batch([question, text], add_special_tokens=False)
        asked.truncate(QUESTION_TOKENS_MAX, direction="left")
        given.truncate(TEXT_TOKENS_MAX)
        offsets = given.offsets
        pair = self._tokenizer.post_process(asked, given)
        first = pair.sequence_ids.index(1) if len(given) else 0
        first += sum(end <= start for _, end in offsets)
        last = len(pair) - 1
        if not len(given) or first == last:
            return None
        result = self._encoder.forward_batch([pair.ids])
        hidden = np.array(result.last_hidden_state)[0]
        starts, ends, contradicts, yes = self._output[:, :-1] @ hidden.T + self._output[:, -1:]
        scores = np.add.outer(starts[first:last], ends[first:last])
        possible = np.triu(np.ones_like(scores, dtype=bool)) & ~np.triu(
            np.ones_like(scores, dtype=bool), ANSWER_TOKENS_MAX
        )
        scores = np.where(possible, scores, -np.inf)
        at, to = np.unravel_index(scores.argmax(), scores.shape)
        skipped = len(offsets) - len(scores)
        (begin, _), (_, stop) = offsets[skipped + int(at)], offsets[skipped + int(to)]
        # All tokens count, because the borders of a long answer are uncertain.
        score = sum(np.logaddexp.reduce(each[first:last]) - each[0] for each in (starts, ends))
        inside = zip(offsets[skipped:], _inside_probabilities(scores), strict=True)
        tokens = tuple(Token(*offset, probability) for offset, probability in inside)
        return Span(begin, stop, float(score), float(contradicts[0]), float(yes[0]), tokens)


def _inside_probabilities(scores: Matrix) -> list[float]:
    """For each token, the probability that it is part of the answer. `scores`: by first and last token."""
    spans = np.exp(scores - scores.max())
    spans /= spans.sum()
    started, ended = spans.sum(1).cumsum(), spans.sum(0).cumsum() - spans.sum(0)
    return [float(each) for each in np.clip(started - ended, 0.0, 1.0)]


def convert(adapter: Path | None, base: Path, out: Path) -> None:
    """Converts the original model in the folder `base`, with `adapter` merged, and writes it into `out`."""
    from ctranslate2.specs import (  # noqa: PLC0415  (imports PyTorch)
        TransformerEncoderModelSpec,
        TransformerEncoderSpec,
        common_spec,
    )

    config = json.loads((base / CONFIG).read_text(encoding="utf-8"))
    encoder = TransformerEncoderSpec(
        config["num_hidden_layers"],
        config["num_attention_heads"],
        pre_norm=False,
        activation=common_spec.Activation.GELU,
        layernorm_embedding=True,
    )
    spec = TransformerEncoderModelSpec(encoder, pooling_layer=False)
    changes = _changes(adapter)
    with safe_open(base / WEIGHTS, "numpy") as weights:
        _fill(
            encoder,
            lambda name: weights.get_tensor(f"roberta.{name}") + changes.get(name, np.float32(0)),
            config["pad_token_id"],
        )
        span = np.hstack(
            [weights.get_tensor("qa_outputs.weight"), weights.get_tensor("qa_outputs.bias")[:, None]]
        )
    output = changes.get(OUTPUTS, np.vstack([span, np.zeros_like(span)]))
    tokenizer = read_tokenizer(base)
    spec.register_vocabulary([str(tokenizer.id_to_token(number)) for number in range(config["vocab_size"])])
    spec.config.unk_token = "<unk>"  # noqa: S105
    spec.config.layer_norm_epsilon = config["layer_norm_eps"]
    spec.validate()
    spec.optimize(quantization="int8")
    spec.save(str(out))
    np.save(out / OUTPUT, output)
    tokenizer.save(str(out / TOKENIZER))


def _changes(adapter: Path | None) -> Mapping[str, Matrix]:
    """What to add to each adapted matrix, by its name, and the new OUTPUTS."""
    if adapter is None:
        return {}
    down, up = FACTORS
    with safe_open(adapter, "numpy") as stored:
        factors = {name: stored.get_tensor(name).astype(np.float32) for name in stored.keys()}  # noqa: SIM118
    names = [name.removesuffix(down) for name in factors if name.endswith(down)]
    changes = {name: (factors[name + down] @ factors[name + up]).T for name in names}
    return changes | {OUTPUTS: factors[OUTPUTS]} if OUTPUTS in factors else changes


def read_tokenizer(base: Path) -> Tokenizer:
    """The byte-level tokenizer that RoBERTa shares with GPT-2."""
    vocabulary_file, merges_file = (base / name for name in _VOCABULARY)
    vocabulary = json.loads(vocabulary_file.read_text(encoding="utf-8"))
    tokenizer = Tokenizer(models.BPE.from_file(str(vocabulary_file), str(merges_file)))
    tokenizer.pre_tokenizer = pre_tokenizers.ByteLevel(add_prefix_space=False)
    tokenizer.decoder = decoders.ByteLevel()
    start, end = ((name, vocabulary[name]) for name in ("<s>", "</s>"))
    tokenizer.add_special_tokens([AddedToken(name, special=True) for name, _ in (start, end)])
    tokenizer.post_processor = processors.RobertaProcessing(end, start)
    return tokenizer


def _fill(encoder: Any, weight: Callable[[str], Matrix], padding: int) -> None:
    from ctranslate2.converters.utils import fuse_linear  # noqa: PLC0415  (imports PyTorch)
    from ctranslate2.specs.common_spec import LinearSpec  # noqa: PLC0415

    def linear(part: Any, name: str) -> None:
        part.weight, part.bias = weight(f"{name}.weight"), weight(f"{name}.bias")

    def norm(part: Any, name: str) -> None:
        part.gamma, part.beta = weight(f"{name}.weight"), weight(f"{name}.bias")

    encoder.scale_embeddings = False
    encoder.embeddings[0].weight = weight("embeddings.word_embeddings.weight")
    # All tokens have the same type, so its embedding can be added to those of the positions. The first
    # positions are reserved for padding.
    positions = weight("embeddings.position_embeddings.weight")[padding + 1 :]
    encoder.position_encodings.encodings = positions + weight("embeddings.token_type_embeddings.weight")[0]
    norm(encoder.layernorm_embedding, "embeddings.LayerNorm")
    for number, layer in enumerate(encoder.layer):
        name = f"encoder.layer.{number}"
        parts = [LinearSpec() for _ in range(3)]
        for part, each in zip(parts, ("query", "key", "value"), strict=True):
            linear(part, f"{name}.attention.self.{each}")
        fuse_linear(layer.self_attention.linear[0], parts)
        linear(layer.self_attention.linear[1], f"{name}.attention.output.dense")
        norm(layer.self_attention.layer_norm, f"{name}.attention.output.LayerNorm")
        linear(layer.ffn.linear_0, f"{name}.intermediate.dense")
        linear(layer.ffn.linear_1, f"{name}.output.dense")
        norm(layer.ffn.layer_norm, f"{name}.output.LayerNorm")


def answer_finder(adapter: Path | None) -> HubModel:
    """The answer finder with `adapter` merged into it."""
    return HubModel(
        NAME,
        "adc3b06f79f797d1c575d5479d6f5efe54a9e3b4",
        _VOCABULARY,
        496,
        "answer-finder",
        partial(convert, adapter),
        adapter.read_bytes() if adapter else b"",
    )
