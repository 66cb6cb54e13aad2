"""`python -m bot.understanding.study_kinds` trains the model for the kinds of messages. It needs the extra
`torch`, and takes about seven minutes on one core."""

import argparse
from collections.abc import Sequence
from random import Random

import numpy as np
import torch
from torch.nn.functional import binary_cross_entropy_with_logits, cross_entropy

from bot.understanding.distress.confusion import updatable_encoder
from bot.understanding.distress.model import load_distress_model
from bot.understanding.distress.training import BATCH, Classifier, fit
from bot.understanding.distress.wording import features
from bot.understanding.encoder import Floats, softmax
from bot.understanding.study_kinds.examples import Example, Writer, digest
from bot.understanding.study_kinds.model import FILE, KINDS, ROWS, pieces_of

WORDING_MESSAGES, ENCODER_MESSAGES = 60_000, 28_000
WORDING_RATE, ENCODER_RATE = 0.3, 2e-3
DROPOUT, SMOOTHING = 0.3, 0.02

Batch = Sequence[tuple[list[int], list[int], Example]]


def train_wording(examples: Sequence[Example]) -> Floats:
    """Fits a logistic regression with AdaGrad. Each message loses some features, so that no word decides."""
    random = np.random.default_rng(0)
    weights = np.zeros((ROWS, len(KINDS)), np.float32)
    squares = np.full_like(weights, 0.01)
    for each in examples:
        rows, values = features(each.text)
        kept = random.random(len(rows)) > DROPOUT
        rows, values = rows[kept] % ROWS, values[kept] / (1 - DROPOUT)
        errors = softmax(values @ weights[rows])
        errors[KINDS.index(each.kind)] -= 1
        gradient = np.outer(values, errors)
        squares[rows] += gradient**2
        weights[rows] -= WORDING_RATE * gradient / np.sqrt(squares[rows])
    return weights


def loss_of(model: Classifier, batch: Batch) -> torch.Tensor:
    """The last output of a word's first piece says whether the word is of the subject. The mean of the
    other outputs gives the kind."""
    states, mask = model.states([ids for ids, *_ in batch])
    outputs = model.classifier(states)
    means = (outputs[..., :-1] * mask[..., None]).sum(1) / mask.sum(1, keepdim=True)
    kinds = torch.tensor([KINDS.index(each.kind) for *_, each in batch])
    words = [outputs[at, starts[: len(each.in_subject)], -1] for at, (_, starts, each) in enumerate(batch)]
    marks = torch.tensor([float(mark) for *_, each in batch for mark in each.in_subject])
    of_words = binary_cross_entropy_with_logits(torch.cat(words), marks, reduction="sum") / max(1, len(marks))
    return cross_entropy(means, kinds, label_smoothing=SMOOTHING) + 2 * of_words


def main() -> None:
    argparse.ArgumentParser(prog="python -m bot.understanding.study_kinds", description=__doc__).parse_args()
    random = Random(0)  # noqa: S311
    torch.manual_seed(0)
    writer, trained_on = Writer(random), digest() + load_distress_model().digest
    examples = [writer.example() for _ in range(WORDING_MESSAGES)]
    tokenizer, model = updatable_encoder()
    model.classifier = torch.nn.Linear(model.classifier.in_features, len(KINDS) + 1)
    encoded = [(*pieces_of(tokenizer, each.text), each) for each in examples[:ENCODER_MESSAGES]]
    encoded.sort(key=lambda each: len(each[0]) + 4 * random.random())
    batches: list[Batch] = [encoded[start : start + BATCH] for start in range(0, len(encoded), BATCH)]
    fit(model, random.sample(batches, len(batches)), ENCODER_RATE, loss_of)
    weights = {
        name.removeprefix("bert."): each.detach().half().numpy()
        for name, each in model.named_parameters()
        if each.requires_grad
    }
    weights["wording"] = train_wording(examples).round(2).astype(np.float16)
    np.savez_compressed(
        FILE, digest=np.frombuffer(trained_on.encode(), np.uint8), allow_pickle=False, **weights
    )
    print(f"{FILE}: {FILE.stat().st_size // 1024} KB")


if __name__ == "__main__":
    main()
