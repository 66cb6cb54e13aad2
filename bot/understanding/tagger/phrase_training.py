"""Trains the linear model of words and phrases. Its weights are the product of two small matrices."""

from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from random import Random

import numpy as np
import torch
from numpy.typing import NDArray
from torch.nn.functional import cross_entropy, dropout, embedding_bag

from bot.understanding.encoder import Floats
from bot.understanding.tagger.phrases import ROWS

WIDTH, ADDED_WIDTH = 64, 16
PASSES, BATCH = 4, 1024
RATE, DROPOUT = 0.02, 0.3
LEVELS = 15
"""Weights are rounded to so many steps on each side of zero, so that they compress well."""


@dataclass(frozen=True, slots=True)
class PhraseCase:
    rows: NDArray[np.int32]
    amounts: Floats
    intent: int
    allowed: NDArray[np.bool]


def train_phrases(cases: list[PhraseCase], intents: list[str], path: Path, earlier: Path | None) -> None:
    """An `earlier` model keeps its scores. It gets further columns, which only the new intents use."""
    torch.manual_seed(0)
    random = Random(0)  # noqa: S311
    old_rows, old_outputs = _stored(earlier, intents)
    width, is_new = ADDED_WIDTH if earlier else WIDTH, ~old_outputs.any(1, keepdim=True)
    rows = torch.nn.Parameter(torch.zeros(ROWS, width))
    outputs = torch.nn.Parameter(torch.randn(len(intents), width) * 0.3)
    rates = [{"params": [rows], "lr": RATE}, {"params": [outputs], "lr": RATE / 4}]
    # With this `eps`, rare features learn more slowly than frequent ones.
    optimiser = torch.optim.AdamW(rates, eps=3e-5, weight_decay=0.05, fused=True)
    starts = range(0, len(cases), BATCH)
    schedule = torch.optim.lr_scheduler.LinearLR(optimiser, 1, 0, PASSES * len(starts))
    for number in range(1, PASSES + 1):
        random.shuffle(cases)
        for start in starts:
            optimiser.zero_grad()
            layers = (old_rows, old_outputs), (rows, outputs * is_new)
            loss = _loss(layers, cases[start : start + BATCH])
            torch.autograd.backward(loss)
            optimiser.step()
            schedule.step()
        print(f"phrases, pass {number} of {PASSES}: loss {loss.item():.2f}", flush=True)
    step = float(rows.detach().abs().max()) / LEVELS
    rounded = torch.cat([old_rows, (rows.detach() / step).round()], 1).to(torch.int8).numpy()
    scaled = torch.cat([old_outputs, outputs.detach() * is_new * step], 1).numpy()
    np.savez_compressed(path, rows=rounded, outputs=scaled, intents=intents)


def _stored(path: Path | None, intents: list[str]) -> tuple[torch.Tensor, torch.Tensor]:
    """The rows, and the outputs for these intents. Without a file they have no columns."""
    if path is None:
        return torch.zeros(ROWS, 0), torch.zeros(len(intents), 0)
    with np.load(path) as stored:
        rows, outputs = stored["rows"], dict(zip(stored["intents"].tolist(), stored["outputs"], strict=True))
    in_order = np.array([outputs.get(name, np.zeros(rows.shape[1])) for name in intents])
    return torch.from_numpy(rows).float(), torch.from_numpy(in_order).float()


def _loss(layers: Iterable[tuple[torch.Tensor, torch.Tensor]], batch: list[PhraseCase]) -> torch.Tensor:
    features = torch.from_numpy(np.concatenate([case.rows for case in batch])).long()
    starts = torch.tensor([0, *(len(case.rows) for case in batch[:-1])]).cumsum(0)
    amounts = dropout(torch.from_numpy(np.concatenate([case.amounts for case in batch])), DROPOUT)
    allowed = torch.from_numpy(np.stack([case.allowed for case in batch]))
    scores = torch.zeros(allowed.shape).masked_fill(~allowed, -torch.inf)
    for rows, outputs in layers:
        if rows.numel():
            scores += (
                embedding_bag(features, rows, starts, mode="sum", per_sample_weights=amounts) @ outputs.T
            )
    return cross_entropy(scores, torch.tensor([case.intent for case in batch]))
