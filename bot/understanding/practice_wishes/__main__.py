"""Trains the model from examples.txt, and from the other models' examples of requests and questions."""

import re
from collections.abc import Iterator
from hashlib import sha256
from pathlib import Path
from random import Random

import numpy as np

from bot.core.declarations.understanding import PracticeWish, StudyKind
from bot.understanding.distress.model import load_distress_model
from bot.understanding.encoder import softmax, stored_text
from bot.understanding.practice_wishes.model import FILE, WISHES, inputs_of
from bot.understanding.study_kinds.examples import Writer, sections

EXAMPLES = Path(__file__).with_name("examples.txt")
BORROWED_EXAMPLES = 1_200
JOINED_SHARE = 0.3
STEPS, RATE, MOMENTUM, DECAY = 500, 1.0, 0.97, 4e-5

_MAY_WANT_HINT = (StudyKind.UNCLEAR, StudyKind.OTHER_WORDS, StudyKind.EXAMPLE, StudyKind.TASK)


def digest() -> str:
    return sha256(EXAMPLES.read_text("utf-8").encode()).hexdigest() + load_distress_model().digest


def _examples(random: Random) -> Iterator[tuple[str, PracticeWish]]:
    written, writer = sections(EXAMPLES), Writer(random)
    for wish in WISHES:
        for line in written[wish.value]:
            for _count in range(3 + line.count("|")):
                text = line
                if wish is PracticeWish.HINT and random.random() < JOINED_SHARE:
                    text += random.choice((", ", ". ", " ")) + random.choice(written[wish.value])
                padding = random.choice(("*", random.choice(written["padding"])))
                yield re.sub("[<>]", "", writer.filled(padding.replace("*", text))), wish
    for _count in range(BORROWED_EXAMPLES):
        example = writer.example()
        if example.kind not in _MAY_WANT_HINT and len(example.text.split()) > 3:
            yield example.text, PracticeWish.OTHER


def main() -> None:
    examples = list(_examples(Random(0)))  # noqa: S311
    inputs = np.stack([inputs_of(text) for text, _wish in examples])
    targets = np.eye(len(WISHES), dtype=np.float32)[[WISHES.index(wish) for _text, wish in examples]]
    weights, velocity = np.zeros((2, inputs.shape[1], len(WISHES)), np.float32)
    for _step in range(STEPS):
        gradient = ((softmax(inputs @ weights) - targets).T @ inputs).T / len(inputs) + DECAY * weights
        velocity[:] = MOMENTUM * velocity - RATE * gradient
        weights += velocity
    np.savez_compressed(FILE, weights=weights.astype(np.float16), digest=stored_text(digest()))


if __name__ == "__main__":
    main()
