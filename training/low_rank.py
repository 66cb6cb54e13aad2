"""Low-rank adapters (Hu et al., 2021): a small trainable change of a frozen matrix."""

import hashlib
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import torch
from safetensors.torch import load_file, save_file

RANK = 16
SCALE = 2.0


class LowRank(torch.nn.Module):
    """A frozen linear layer plus a trainable product of two narrow matrices."""

    def __init__(self, frozen: Any, inputs: int, outputs: int) -> None:
        super().__init__()
        self.frozen = frozen
        self.down = torch.nn.Parameter(torch.randn(inputs, RANK) / inputs**0.5)
        self.up = torch.nn.Parameter(torch.zeros(RANK, outputs))

    def forward(self, hidden: torch.Tensor) -> torch.Tensor:
        rows = hidden.flatten(0, -2)
        narrow = rows @ self.down.to(rows.dtype)
        result = torch.addmm(self.frozen(rows), narrow, self.up.to(narrow.dtype), alpha=SCALE)
        return result.unflatten(0, hidden.shape[:-1])  # type: ignore[no-any-return,no-untyped-call]


class Adapter(torch.nn.ModuleList):
    """The narrow matrices of the adapted layers. The frozen ones are left out, for small checkpoints."""

    def __init__(self, layers: Mapping[str, LowRank]) -> None:
        super().__init__(
            torch.nn.ParameterDict({"down": each.down, "up": each.up}) for each in layers.values()
        )
        self._layers = layers

    def save(self, file: Path, others: Mapping[str, torch.Tensor]) -> str:
        """Writes the factors in half precision, including the scale, and `others`. Returns the SHA-256."""
        tensors = dict(others)
        for name, layer in self._layers.items():
            tensors[f"{name}.down"] = layer.down.detach().half()
            tensors[f"{name}.up"] = (layer.up.detach() * SCALE).half()
        save_file(tensors, file)
        return hashlib.sha256(file.read_bytes()).hexdigest()

    @torch.no_grad()
    def load(self, file: Path) -> dict[str, torch.Tensor]:
        """Loads what `save` wrote, and returns all of it. A layer that the file lacks stays as it is."""
        stored = load_file(file)
        for name, layer in self._layers.items():
            if f"{name}.down" in stored:
                layer.down.copy_(stored[f"{name}.down"])
                layer.up.copy_(stored[f"{name}.up"].float() / SCALE)
        return stored


def adapt_encoder(layers: Any, first: int) -> Adapter:
    """Adapts every linear layer of a BERT's `layers`, from number `first` on."""
    by_name = {}
    for number, layer in enumerate(layers[first:], start=first):
        for name, part in [each for each in layer.named_modules() if isinstance(each[1], torch.nn.Linear)]:
            adapted = LowRank(part, part.in_features, part.out_features)
            layer.set_submodule(name, adapted)
            by_name[f"encoder.layer.{number}.{name}.weight"] = adapted
    return Adapter(by_name)


def adapt_gpt2(layers: Any, first: int) -> Adapter:
    """Adapts every matrix of a GPT-2's `layers`, from number `first` on."""
    by_name = {}
    for number, layer in enumerate(layers[first:], start=first):
        for name in ("attn.c_attn", "attn.c_proj", "mlp.c_fc", "mlp.c_proj"):
            frozen = layer.get_submodule(name)
            adapted = LowRank(frozen, *frozen.weight.shape)
            layer.set_submodule(name, adapted)
            by_name[f"h_{number}_{name.replace('.', '_')}"] = adapted
    return Adapter(by_name)
