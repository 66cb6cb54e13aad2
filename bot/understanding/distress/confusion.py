"""The second stage of the training: the encoder learns to tell confusion about the subject from distress,
which is put in much the same words. It learns a low-rank update of each matrix (LoRA), a small file."""

from dataclasses import replace
from random import Random

import numpy as np
import torch
from tokenizers import Tokenizer

from bot.understanding.distress.examples import CONFUSION, Example, confusion_digest, examples
from bot.understanding.distress.model import CONFUSION_FILE, FILE, as_read
from bot.understanding.distress.training import Classifier, batches, fit, loss_of, varied
from bot.understanding.encoder import read_encoder
from bot.understanding.examples.expansion import CHOICE

RANK = 8
RATE = 1e-3
COPIES = 16
"""Each example with alternatives gives so many messages."""
SHORT_WORDS = 10
"""Short messages of distress are the most like confusion, so all of them are repeated."""
MIXED = 500
"""So many messages of distress are joined with a confused one, and stay distress."""


class Updated(torch.nn.Module):
    """A linear layer whose matrix is increased by `up @ down`."""

    def __init__(self, layer: torch.nn.Linear) -> None:
        super().__init__()
        self.layer = layer
        self.down = torch.nn.Parameter(torch.randn(RANK, layer.in_features) / layer.in_features**0.5)
        self.up = torch.nn.Parameter(torch.zeros(layer.out_features, RANK))

    def forward(self, inputs: torch.Tensor) -> torch.Tensor:
        outputs: torch.Tensor = self.layer(inputs) + inputs @ self.down.T @ self.up.T
        return outputs


def messages(random: Random) -> list[Example]:
    written = [
        replace(each, text=CHOICE.sub(lambda found: random.choice(found[1].split("|")), each.text))
        for each in examples(CONFUSION) * COPIES
    ]
    confused = [each for each in written if each.target == 0]
    short = [each for each in examples() if each.target == 1 and len(each.text.split()) <= SHORT_WORDS]
    mixed = [
        Example(" ".join(random.sample([each.text, random.choice(confused).text], 2)), 1.0)
        for each in random.sample(short, MIXED)
    ]
    changed = [*mixed, *(varied(each, confused, random) for each in (*written, *short))]
    return [replace(each, text=as_read(each.text)) for each in changed]


def updatable_encoder() -> tuple[Tokenizer, Classifier]:
    """Returns the first stage's encoder, in which only low-rank updates can be trained."""
    tokenizer, weights = read_encoder(FILE)
    model = Classifier(range(tokenizer.get_vocab_size())).train().requires_grad_(False)
    for name, values in model.state_dict().items():
        values.copy_(torch.from_numpy(weights[name.removeprefix("bert.")]))
    for name, layer in list(model.bert.named_modules()):
        if isinstance(layer, torch.nn.Linear):
            model.bert.set_submodule(name, Updated(layer))
    return tokenizer, model


def train() -> None:
    random = Random(0)  # noqa: S311
    torch.manual_seed(0)
    tokenizer, model = updatable_encoder()
    digest = np.frombuffer(confusion_digest().encode(), np.uint8)
    fit(model, batches(messages(random), tokenizer, random), RATE, loss_of)
    updates = {
        name: each.detach().half().numpy()
        for name, each in model.bert.named_parameters()
        if each.requires_grad
    }
    np.savez(CONFUSION_FILE, digest=digest, **updates)
    print(f"{CONFUSION_FILE}: {CONFUSION_FILE.stat().st_size // 1024} KB")
