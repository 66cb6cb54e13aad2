"""The training loop of all models: batches, learning rate, checkpoints and the loss curve.

A batch depends only on the seed and the step, so an interrupted run resumes exactly.
"""

import csv
import random
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path

import torch

from training import SEED

CHECKPOINT_FILE = "checkpoint.pt"
CURVE_DATA = "curve.csv"
CURVE_PICTURE = "curve.png"
REPORT_SECONDS = 15.0
CHECKPOINT_SECONDS = 120.0
WARMUP_STEPS = 60
SORTED_BATCHES = 16
"""Batches that are drawn together and sorted by length, to reduce padding."""

BERT_OPTIONS = {
    "attn_implementation": "eager",  # faster for short texts on a CPU
    "hidden_dropout_prob": 0.0,
    "attention_probs_dropout_prob": 0.0,
}


BatchLoss = Callable[[int], tuple[torch.Tensor, int]]
"""Returns the loss of a step's batch, and its number of tokens."""


def sorted_batches[T](
    draw: Callable[[random.Random, int], T], length: Callable[[T], int], size: int
) -> Callable[[int], list[T]]:
    """Returns each step's batch, whose examples have a similar length. `draw` returns an example, given a
    random source and the example's number in the whole run."""

    @lru_cache(maxsize=1)
    def draw_group(group: int) -> list[list[T]]:
        random_source = random.Random(f"{SEED}:{group}")  # noqa: S311
        count = size * SORTED_BATCHES
        examples = [draw(random_source, number) for number in range(group * count, (group + 1) * count)]
        batches = in_batches(sorted(examples, key=length), size)
        random_source.shuffle(batches)
        return batches

    return lambda step: draw_group(step // SORTED_BATCHES)[step % SORTED_BATCHES]


def in_batches[T](examples: list[T], size: int) -> list[list[T]]:
    return [examples[first : first + size] for first in range(0, len(examples), size)]


def each_once[T](examples: Sequence[T]) -> Callable[[random.Random, int], T]:
    """A `draw` for `sorted_batches` that shuffles all examples in each epoch."""

    @lru_cache(maxsize=2)
    def order(epoch: int) -> list[T]:
        return random.Random(f"{SEED}:{epoch}").sample(examples, len(examples))  # noqa: S311

    return lambda _, number: order(number // len(examples))[number % len(examples)]


def begin_run(out: Path) -> Path:
    """Seeds PyTorch. Returns the folder for checkpoints, the loss curve and cached examples."""
    torch.manual_seed(SEED)
    work = out / "training"
    work.mkdir(parents=True, exist_ok=True)
    return work


@dataclass(frozen=True, slots=True)
class Schedule:
    """The learning rate is constant until `decay_from`, a share of the run, and then falls linearly to zero.
    With a budget in minutes, the progress is that of steps or time, whichever is further, so that slow
    machines reach the decay too. `name` is for checkpoints and reports."""

    name: str
    steps: int
    minutes: float | None
    learning_rate: float
    decay_from: float

    def done(self, step: int, seconds: float) -> float:
        """The progress, 0 to 1."""
        if step >= self.steps:
            return 1.0
        by_time = seconds / (self.minutes * 60) if self.minutes else 0.0
        return min(1.0, max(step / self.steps, by_time))


def _optimizer_for(model: torch.nn.Module) -> torch.optim.AdamW:
    """AdamW with weight decay for matrices only."""
    matrices = [parameter for parameter in model.parameters() if parameter.dim() >= 2]
    vectors = [parameter for parameter in model.parameters() if parameter.dim() < 2]
    groups = [{"params": matrices, "weight_decay": 0.1}, {"params": vectors, "weight_decay": 0.0}]
    return torch.optim.AdamW(groups, lr=1e-3, betas=(0.9, 0.95), fused=True)


def train(model: torch.nn.Module, batch_loss: BatchLoss, schedule: Schedule, work: Path) -> None:
    """Trains until the schedule is done. Resumes from the checkpoint in `work`."""
    name, optimizer, checkpoint = schedule.name, _optimizer_for(model), work / CHECKPOINT_FILE
    step, seconds = 0, 0.0
    if checkpoint.exists():
        saved = torch.load(checkpoint, map_location="cpu", weights_only=True)
        model.load_state_dict(saved.pop("model"))
        optimizer.load_state_dict(saved.pop("optimizer"))
        step, seconds = saved["step"], saved["seconds"][name]
        print(f"resuming {name} at step {step}", flush=True)

    def save_atomically() -> None:
        progress = {"stage": name, "step": step, "seconds": {name: seconds}}
        partial = checkpoint.with_suffix(".partial")
        torch.save({**progress, "model": model.state_dict(), "optimizer": optimizer.state_dict()}, partial)
        partial.replace(checkpoint)

    device = next(model.parameters()).device
    started = time.monotonic() - seconds
    last_report = last_save = seconds
    losses: list[float] = []
    tokens = 0
    model.train()
    while (done := schedule.done(step, seconds)) < 1.0:
        rate = schedule.learning_rate * min(1.0, (step + 1) / WARMUP_STEPS)
        rate *= min(1.0, (1.0 - done) / (1.0 - schedule.decay_from))
        for group in optimizer.param_groups:
            group["lr"] = rate
        with torch.autocast(device.type, torch.bfloat16, enabled=device.type == "cuda"):
            loss, processed = batch_loss(step)
        loss.backward()  # type: ignore[no-untyped-call]
        torch.nn.utils.clip_grad_norm_(model.parameters(), 1.0)
        optimizer.step()
        optimizer.zero_grad(set_to_none=True)
        step += 1
        losses.append(loss.item())
        tokens += processed
        seconds = time.monotonic() - started
        if seconds - last_report >= REPORT_SECONDS:
            share = max(schedule.done(step, seconds), 1e-6)
            left = seconds * (1.0 - share) / share
            mean = sum(losses) / len(losses)
            with (work / CURVE_DATA).open("a", encoding="utf-8", newline="") as curve:
                csv.writer(curve).writerow((name, step, f"{mean:.4f}"))
            speed = tokens / (seconds - last_report)
            print(
                f"{name} step {step} loss {mean:.3f} {speed:,.0f} tokens/s ETA {left / 60:.1f} min",
                flush=True,
            )
            losses, tokens, last_report = [], 0, seconds
        if seconds - last_save >= CHECKPOINT_SECONDS:
            save_atomically()
            last_save = seconds
    save_atomically()


def draw_loss_curve(folder: Path) -> Path:
    """Draws the losses logged in `folder`. Returns the picture's path."""
    from matplotlib.figure import Figure  # noqa: PLC0415

    figure = Figure(figsize=(6.4, 3.6), layout="constrained")
    axes = figure.subplots()
    if (folder / CURVE_DATA).exists():
        rows = csv.reader((folder / CURVE_DATA).read_text(encoding="utf-8").splitlines())
        names, steps, losses = zip(*rows, strict=True)
        axes.plot([*map(int, steps)], [*map(float, losses)], label=names[0])
        axes.legend()
    axes.set(xlabel="step", ylabel="loss in nats")
    figure.savefig(folder / CURVE_PICTURE, dpi=100)
    return folder / CURVE_PICTURE
