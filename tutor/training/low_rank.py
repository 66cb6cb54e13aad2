"""Low-rank adapters (Hu et al., 2021): a small trainable change of a frozen matrix."""

from collections.abc import Mapping
from typing import Any

import torch


class LowRank(torch.nn.Module):
    """A frozen linear layer plus a trainable product of two narrow matrices."""

    def __init__(self, frozen: Any, inputs: int, outputs: int, rank: int, scale: float) -> None:
        super().__init__()
        self.frozen = frozen
        self.down = torch.nn.Parameter(torch.randn(inputs, rank) / inputs**0.5)
        self.up = torch.nn.Parameter(torch.zeros(rank, outputs))
        self.scale = scale

    def forward(self, hidden: torch.Tensor) -> torch.Tensor:
        rows = hidden.flatten(0, -2)
        narrow = rows @ self.down.to(rows.dtype)
        result = torch.addmm(self.frozen(rows), narrow, self.up.to(narrow.dtype), alpha=self.scale)
        return result.unflatten(0, hidden.shape[:-1])  # type: ignore[no-any-return,no-untyped-call]


class Factors(torch.nn.Module):
    """The narrow matrices without the frozen layer, for small checkpoints."""

    def __init__(self, adapted: LowRank) -> None:
        super().__init__()
        self.down, self.up = adapted.down, adapted.up
        self._scale = adapted.scale

    def stored(self, name: str) -> dict[str, torch.Tensor]:
        """The factors for an adapter's file: in half precision, including the scale."""
        return {
            f"{name}.down": self.down.detach().half(),
            f"{name}.up": (self.up.detach() * self._scale).half(),
        }

    @torch.no_grad()
    def restore(self, name: str, stored: Mapping[str, torch.Tensor]) -> None:
        """Does nothing if the file has no factors for this matrix."""
        if f"{name}.down" in stored:
            self.down.copy_(stored[f"{name}.down"])
            self.up.copy_(stored[f"{name}.up"].float() / self._scale)


def adapt_encoder(layers: Any, first: int, rank: int, scale: float) -> dict[str, Factors]:
    """Adapts every linear layer of a BERT's `layers`, from number `first` on. Returns the factors by the name
    of the adapted matrix."""
    factors = {}
    for number, layer in enumerate(layers[first:], start=first):
        for name, part in [each for each in layer.named_modules() if isinstance(each[1], torch.nn.Linear)]:
            adapted = LowRank(part, part.in_features, part.out_features, rank, scale)
            layer.set_submodule(name, adapted)
            factors[f"encoder.layer.{number}.{name}.weight"] = Factors(adapted)
    return factors
