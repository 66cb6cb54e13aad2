"""Trains the linear model of words and phrases. Its weights are the product of two small matrices."""

from dataclasses import dataclass
from pathlib import Path
from random import Random

import numpy as np
import torch
from numpy.typing import NDArray
from torch.nn.functional import cross_entropy, embedding_bag

from bot.understanding.encoder import Floats
from bot.understanding.tagger.phrases import ROWS

WIDTH = 64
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


def train_phrases(cases: list[PhraseCase], intents: list[str], path: Path) -> None:
    torch.manual_seed(0)
    random = Random(0)  # noqa: S311
    rows = torch.nn.Parameter(torch.zeros(ROWS, WIDTH))
    outputs = torch.nn.Parameter(torch.randn(len(intents), WIDTH) * 0.3)
    rates = [{"params": [rows], "lr": RATE}, {"params": [outputs], "lr": RATE / 4}]
    # With this `eps`, rare features learn more slowly than frequent ones.
    optimiser = torch.optim.AdamW(rates, eps=3e-5, weight_decay=0.05, fused=True)
    starts = range(0, len(cases), BATCH)
    schedule = torch.optim.lr_scheduler.LinearLR(optimiser, 1, 0, PASSES * len(starts))
    for number in range(1, PASSES + 1):
        random.shuffle(cases)
        for start in starts:
            optimiser.zero_grad()
            loss = _loss(rows, outputs, cases[start : start + BATCH])
            torch.autograd.backward(loss)
            optimiser.step()
            schedule.step()
        print(f"phrases, pass {number} of {PASSES}: loss {loss.item():.2f}", flush=True)
    step = float(rows.detach().abs().max()) / LEVELS
    rounded = (rows.detach() / step).round().to(torch.int8).numpy()
    np.savez_compressed(path, rows=rounded, outputs=outputs.detach().numpy() * step, intents=intents)


def _loss(rows: torch.Tensor, outputs: torch.Tensor, batch: list[PhraseCase]) -> torch.Tensor:
    amounts = torch.from_numpy(np.concatenate([case.amounts for case in batch]))
    sums = embedding_bag(
        torch.from_numpy(np.concatenate([case.rows for case in batch])).long(),
        rows,
        torch.tensor([0, *(len(case.rows) for case in batch[:-1])]).cumsum(0),
        mode="sum",
        per_sample_weights=torch.nn.functional.dropout(amounts, DROPOUT),
    )
    allowed = torch.from_numpy(np.stack([case.allowed for case in batch]))
    scores = (sums @ outputs.T).masked_fill(~allowed, -torch.inf)
    return cross_entropy(scores, torch.tensor([case.intent for case in batch]))
