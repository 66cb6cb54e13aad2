"""Fine-tunes the reranker, a cross-encoder that was trained on web searches, and packs it for CTranslate2.

The embeddings and the first layers are frozen: the model already knows the words, and learns what answers a
student.
"""

import hashlib
import json
import shutil
import struct
from collections.abc import Iterator, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import numpy as np
import torch
from ctranslate2.converters import TransformersConverter
from numpy.typing import NDArray
from tokenizers import Tokenizer
from torch.nn.utils.rnn import pad_sequence
from transformers import AutoModelForSequenceClassification

from training.loop import (
    BERT_OPTIONS,
    Schedule,
    begin_run,
    draw_loss_curve,
    in_batches,
    sorted_batches,
    train,
)
from training.reranker_data import Pair, PairGroup, draw_group, read_reranker_data
from tutor.backends.cross_encoder import CONTRADICTS, EXPLAINS, OUTPUT_FILE, encode_pair
from tutor.backends.encoder_weights import load_tokenizer
from tutor.index import Index

FROZEN_LAYERS = 2
GROUPS = 40_000
BATCH = 8
"""Groups in a step."""
LENGTH_STEP = 16
FORWARD_PAIRS = 8
"""Pairs of similar length in a forward pass."""
LEARNING_RATE = 7e-5
INITIAL_BIAS = -2.0
"""The initial log odds of the output `contradicts`."""
LISTWISE_WEIGHT = 0.5
"""Weight of the choice among a question's texts, relative to the loss of each pair."""
PACKED_NAME = "tutor-reader"
SHARD_BYTES = 12_000_000
_DTYPES = (np.float32, np.int8, np.int16, np.int32, np.float16)
"""By their number in CTranslate2."""


def tune(
    folder: Path,
    base: Path,
    out: Path,
    minutes: float | None,
    index: Index | None,
    start: Path | None = None,
) -> None:
    """Fine-tunes the model in `base` and writes the result into `out`. Resumes from its checkpoint.

    `folder`: the training data. `index`: see `read_reranker_data`. `start`: a
    packed model of an earlier run, to continue from.
    """
    work = begin_run(out)
    examples = read_reranker_data(folder, work, index)
    model = load_trainable(base)
    if start is not None:
        unpack(start, model)
    batch = sorted_batches(
        lambda source, _: draw_group(examples, source), lambda each: each.characters, BATCH
    )
    tokenizer = load_tokenizer(base)
    schedule = Schedule("reading", GROUPS // BATCH, minutes, LEARNING_RATE, 0.2)
    train(model, lambda step: _loss(model, tokenizer, batch(step)), schedule, work)
    shutil.copy(draw_loss_curve(work), out)
    for name, digest in pack(model, base, out).items():
        print(f"wrote {out / name} (sha256 {digest})", flush=True)


def load_trainable(base: Path) -> Any:
    """Loads the model in `base` and adds the output `contradicts`."""
    model = AutoModelForSequenceClassification.from_pretrained(base, dtype=torch.float32, **BERT_OPTIONS)
    answers, outputs = model.classifier, torch.nn.Linear(model.config.hidden_size, 2)
    with torch.no_grad():
        outputs.weight.zero_()[0] = answers.weight[0]
        outputs.bias.copy_(torch.tensor([answers.bias.item(), INITIAL_BIAS]))
    model.classifier = outputs
    for part in (model.bert.embeddings, *model.bert.encoder.layer[:FROZEN_LAYERS]):
        part.requires_grad_(False)
    return model


def _loss(model: Any, tokenizer: Tokenizer, groups: Sequence[PairGroup]) -> tuple[torch.Tensor, int]:
    """The cross-entropy of each output, and of the choice among the texts of a question that one of them
    answers."""
    pairs = [pair for group in groups for pair in group.pairs]
    outputs, tokens = outputs_for(model, tokenizer, pairs)
    labels = zip(*((pair.answers, pair.contradicts) for pair in pairs), strict=True)
    pointwise = torch.stack(
        [_cross_entropy(log_odds, each) for log_odds, each in zip(outputs, labels, strict=True)]
    ).sum()
    by_group = torch.split(outputs[0], [len(group.pairs) for group in groups])
    listwise = [
        -torch.log_softmax(log_odds[: group.listwise], 0)[0]
        for group, log_odds in zip(groups, by_group, strict=True)
        if group.listwise
    ]
    return pointwise + LISTWISE_WEIGHT * sum(listwise) / len(groups), tokens


def _cross_entropy(log_odds: torch.Tensor, labels: Sequence[bool | None]) -> torch.Tensor:
    """The mean over the known labels; 0 without any."""
    known = [at for at, each in enumerate(labels) if each is not None]
    if not known:
        return log_odds.sum() * 0.0
    return torch.nn.functional.binary_cross_entropy_with_logits(
        log_odds[known], torch.tensor([float(bool(labels[at])) for at in known])
    )


def outputs_for(model: Any, tokenizer: Tokenizer, pairs: Sequence[Pair]) -> tuple[torch.Tensor, int]:
    """A row for each output with a column for each pair, and the number of tokens."""
    encoded = [encode_pair(tokenizer, pair.question, pair.text) for pair in pairs]
    order = sorted(range(len(encoded)), key=lambda at: len(encoded[at].ids))
    logits = []
    for numbers in in_batches(order, FORWARD_PAIRS):
        ids, type_ids = (
            pad_sequence([torch.tensor(getattr(encoded[at], name)) for at in numbers], batch_first=True)
            for name in ("ids", "type_ids")
        )
        # Each new shape compiles its own kernels.
        padding = 0, -ids.shape[1] % LENGTH_STEP
        ids, type_ids = (torch.nn.functional.pad(each, padding) for each in (ids, type_ids))
        # Half precision is more than twice as fast on CPUs that support it.
        with torch.autocast("cpu", torch.bfloat16, enabled=torch.cpu._is_avx512_bf16_supported()):
            result = model(
                input_ids=ids, token_type_ids=type_ids, attention_mask=ids != model.config.pad_token_id
            )
        logits.append(result.logits.float())
    original_order = torch.tensor(order).argsort()
    return torch.cat(logits)[original_order].T, sum(len(each.ids) for each in encoded)


def pack(model: Any, base: Path, folder: Path) -> dict[str, str]:
    """Writes `model`, a BertForSequenceClassification, with 8-bit weights into `folder`, with the
    tokenizer of `base`. Its outputs are those of `Relevance`, or the first ones. Returns the SHA-256 of
    each shard."""
    folder.mkdir(parents=True, exist_ok=True)
    with TemporaryDirectory() as scratch:
        original, converted = Path(scratch) / "original", Path(scratch) / "converted"
        model.bert.save_pretrained(original)
        for file in base.glob("tokenizer*.json"):
            shutil.copy(file, original)
        TransformersConverter(str(original)).convert(str(converted), quantization="int8")
        shutil.copy(converted / "config.json", folder)
        weights = (converted / "model.bin").read_bytes()
    shutil.copy(base / "tokenizer.json", folder)
    answers, *others = (
        {"weights": weights.tolist(), "bias": bias.item()}
        for weights, bias in zip(model.classifier.weight, model.classifier.bias, strict=True)
    )
    output = {"name": PACKED_NAME, **answers, **dict(zip([CONTRADICTS, EXPLAINS], others, strict=False))}
    (folder / OUTPUT_FILE).write_text(json.dumps(output) + "\n", encoding="utf-8")
    digests = {}
    for number, first in enumerate(range(0, len(weights), SHARD_BYTES)):
        shard = weights[first : first + SHARD_BYTES]
        name = f"model.bin.{number}"
        (folder / name).write_bytes(shard)
        digests[name] = hashlib.sha256(shard).hexdigest()
    return digests


def unpack(folder: Path, model: Any) -> None:
    """Loads into `model` what `pack` wrote into `folder`."""
    stored = _read_model_bin(b"".join(shard.read_bytes() for shard in sorted(folder.glob("model.bin.*"))))
    state = dict(model.state_dict())
    for names, packed_name in _weight_names(model.config.num_hidden_layers):
        parts = torch.from_numpy(stored[packed_name]).chunk(len(names))
        state.update(zip(names, parts, strict=True))
    output = json.loads((folder / OUTPUT_FILE).read_text(encoding="utf-8"))
    for row, each in enumerate([output, output[CONTRADICTS]] if CONTRADICTS in output else [output]):
        state["classifier.weight"][row] = torch.tensor(each["weights"])
        state["classifier.bias"][row] = each["bias"]
    model.load_state_dict(state)


def _weight_names(layers: int) -> Iterator[tuple[Sequence[str], str]]:
    """The names of a BERT's weights in `transformers`, with the name of their concatenation in
    CTranslate2."""
    yield ["bert.embeddings.word_embeddings.weight"], "encoder/embeddings_0/weight"
    yield ["bert.embeddings.token_type_embeddings.weight"], "encoder/embeddings_1/weight"
    yield ["bert.embeddings.position_embeddings.weight"], "encoder/position_encodings/encodings"
    norms = {"bert.embeddings.LayerNorm": "encoder/layernorm_embedding"}
    matrices: dict[tuple[str, ...], str] = {("bert.pooler.dense",): "pooler_dense"}
    for number in range(layers):
        layer, packed_layer = f"bert.encoder.layer.{number}", f"encoder/layer_{number}"
        norms[f"{layer}.attention.output.LayerNorm"] = f"{packed_layer}/self_attention/layer_norm"
        norms[f"{layer}.output.LayerNorm"] = f"{packed_layer}/ffn/layer_norm"
        attention = tuple(f"{layer}.attention.self.{name}" for name in ("query", "key", "value"))
        matrices[attention] = f"{packed_layer}/self_attention/linear_0"
        matrices[f"{layer}.attention.output.dense",] = f"{packed_layer}/self_attention/linear_1"
        matrices[f"{layer}.intermediate.dense",] = f"{packed_layer}/ffn/linear_0"
        matrices[f"{layer}.output.dense",] = f"{packed_layer}/ffn/linear_1"
    for norm, packed_norm in norms.items():
        yield [f"{norm}.weight"], f"{packed_norm}/gamma"
        yield [f"{norm}.bias"], f"{packed_norm}/beta"
    for parts, packed_part in matrices.items():
        for name in ("weight", "bias"):
            yield [f"{part}.{name}" for part in parts], f"{packed_part}/{name}"


def _read_model_bin(stored: bytes) -> dict[str, NDArray[Any]]:
    """Parses a model.bin of CTranslate2, version 6: each array has its name, shape and type before its
    values. Quantized arrays are multiplied by the scale of their rows."""
    position = 0

    def take(form: str) -> Any:
        nonlocal position
        (value,) = struct.unpack_from(f"<{form}", stored, position)
        position += struct.calcsize(f"<{form}")
        return value

    def text() -> str:
        return bytes(take(f"{take('H')}s")).rstrip(b"\0").decode()

    take("I"), text(), take("I")
    arrays = {}
    for _ in range(take("I")):
        name, shape = text(), [take("I") for _ in range(take("B"))]
        dtype = _DTYPES[take("B")]
        arrays[name] = np.frombuffer(take(f"{take('I')}s"), dtype).reshape(shape)
    for _ in range(take("I")):
        alias, name = text(), text()
        arrays[alias] = arrays[name]
    return {
        name: values / arrays[scale][:, None] if (scale := f"{name}_scale") in arrays else values.copy()
        for name, values in arrays.items()
        if values.ndim
    }
