"""Merges the tutor's adapter into GPT-2, and converts the result for CTranslate2 with 8-bit weights."""

import json
import shutil
from collections.abc import Callable, Mapping
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np
from safetensors import safe_open

from tutor.backends.encoder_weights import Matrix, read_adapter, set_norm
from tutor.backends.hub import CONFIG, TOKENIZER, WEIGHTS, HubModel
from tutor.drafting import END_OF_TEXT

NAME = "openai-community/gpt2"
REVISION = "607a30d783dfa663caf39e06633721c8d4cfcd7e"
ADAPTER = "adapter.safetensors"


def gpt2(adapter: Path | None) -> HubModel:
    """GPT-2 with `adapter` merged into it. The conversion needs 1.3 GB of memory."""
    return HubModel(
        NAME,
        REVISION,
        (TOKENIZER,),
        548,
        "gpt2",
        partial(convert, adapter),
        adapter.read_bytes() if adapter else b"",
    )


def convert(adapter: Path | None, base: Path, out: Path) -> None:
    """Converts the original GPT-2 in the folder `base`, with `adapter` merged, and writes it into `out`."""
    from ctranslate2.specs import TransformerDecoderModelSpec, common_spec  # noqa: PLC0415  (imports PyTorch)

    config = json.loads((base / CONFIG).read_text(encoding="utf-8"))
    spec = TransformerDecoderModelSpec.from_config(
        config["n_layer"], config["n_head"], pre_norm=True, activation=common_spec.Activation.GELUTanh
    )
    with safe_open(base / WEIGHTS, "numpy") as weights:
        prefix = "" if "wte.weight" in weights.keys() else "transformer."  # noqa: SIM118  (no dictionary)
        _fill(spec.decoder, lambda name: weights.get_tensor(prefix + name), read_adapter(adapter))
    vocabulary = json.loads((base / TOKENIZER).read_text(encoding="utf-8"))["model"]["vocab"]
    spec.register_vocabulary(sorted(vocabulary, key=vocabulary.__getitem__))
    spec.config.bos_token = spec.config.eos_token = spec.config.unk_token = END_OF_TEXT
    spec.validate()
    spec.optimize(quantization="int8")
    out.mkdir(parents=True, exist_ok=True)
    spec.save(str(out))
    shutil.copy(base / TOKENIZER, out)


def _fill(decoder: Any, weight: Callable[[str], Matrix], factors: Mapping[str, Matrix]) -> None:
    decoder.scale_embeddings = False
    embeddings = weight("wte.weight")
    decoder.embeddings.weight = embeddings
    decoder.position_encodings.encodings = weight("wpe.weight")
    set_norm(decoder.layer_norm, weight, "ln_f")
    # The mean shifts all logits alike, so it can be removed. It would take up most of the 8-bit range.
    decoder.projection.weight = embeddings - embeddings.mean(axis=0)
    _smooth(decoder.layer_norm, decoder.projection, factors.get("ln_f.range"))
    for number, layer in enumerate(decoder.layer):
        set_norm(layer.self_attention.layer_norm, weight, f"h.{number}.ln_1")
        set_norm(layer.ffn.layer_norm, weight, f"h.{number}.ln_2")
        parts = {
            "attn.c_attn": layer.self_attention.linear[0],
            "attn.c_proj": layer.self_attention.linear[1],
            "mlp.c_fc": layer.ffn.linear_0,
            "mlp.c_proj": layer.ffn.linear_1,
        }
        for name, part in parts.items():
            matrix = weight(f"h.{number}.{name}.weight")
            factor = f"h_{number}_{name.replace('.', '_')}"
            if f"{factor}.down" in factors:
                matrix = matrix + factors[f"{factor}.down"] @ factors[f"{factor}.up"]
            part.weight = np.ascontiguousarray(matrix.T)
            part.bias = weight(f"h.{number}.{name}.bias")


def _smooth(norm: Any, linear: Any, ranges: Matrix | None) -> None:
    """Moves scale from the activations after `norm` into the weights of `linear`; their product stays the
    same (Xiao et al., SmoothQuant, 2022). A few of GPT-2's activations are a hundred times larger than the
    others, which 8 bits could not distinguish next to them.

    `ranges`: the largest absolute value of each activation, if known.
    """
    if ranges is None:
        return
    scale = np.sqrt(ranges / np.abs(linear.weight).max(axis=0))
    norm.gamma, norm.beta = norm.gamma / scale, norm.beta / scale
    linear.weight = np.ascontiguousarray(linear.weight * scale)
