"""Runs the encoder once for a message, and reads its requests, their intents and their values from that."""

import json
from collections import defaultdict
from collections.abc import Container
from dataclasses import dataclass
from functools import cache
from itertools import pairwise
from pathlib import Path

import numpy as np

from bot.understanding.encoder import Encoder, Floats, read_encoder, softmax
from bot.understanding.intents import CORRECTION, NONE, QUESTION, family
from bot.understanding.tagger.inputs import Inputs, Situation, inputs_for, is_within_word
from bot.understanding.tagger.phrases import Phrases, phrases_file
from bot.understanding.tags import Request, Span

FILE = Path(__file__).with_name("model.npz")
BEGINS_REQUEST, BEGINS_SPAN, FIRST_INTENT = range(3)
"""The first outputs for a piece. The tags follow the intents."""
REQUESTS_MAX = 3
DIVISION_ODDS_MIN = -0.7
"""Log odds. A needless second card shows, whereas a second request within a text is easily overlooked."""
DOUBTFUL_ODDS_MIN, HALF_SURE_MIN = -4.5, 0.9
"""From these log odds, a message is divided if its halves so surely ask for different commands."""
ENCODER_WEIGHT, PHRASES_WEIGHT = 0.7, 0.6
"""Of their scores for an intent. They add up to more than 1, since two models that agree are surer."""


@dataclass(frozen=True, slots=True)
class Labels:
    intents: list[str]
    tags: list[str]
    """The first is "", for words that are no value."""
    commands: dict[str, int]
    tags_of: dict[str, list[int]]
    """The tags that each intent can have. Those for a correction are under its command, as "/extend"."""


@dataclass(frozen=True, slots=True)
class Tagged:
    """One message."""

    labels: Labels
    inputs: Inputs
    outputs: Floats
    phrases: Phrases

    def requests(self, allowed: Container[str]) -> list[Request]:
        """Divides the message, and ranks the `allowed` intents for each part."""
        odds = self.outputs[self.inputs.first_pieces, BEGINS_REQUEST]
        begins = odds > DIVISION_ODDS_MIN
        starts = [at for at in range(2, len(begins) - 1) if begins[at] and not begins[at - 1]]
        for start, end in pairwise([0, *starts, len(begins)]):
            middle = max(range(start + 2, end - 1), key=odds.tolist().__getitem__, default=0)
            if middle and odds[middle] > DOUBTFUL_ODDS_MIN and self._are_two([start, middle, end], allowed):
                starts.append(middle)
        bounds = [0, *sorted(starts[: REQUESTS_MAX - 1]), len(begins)]
        return [self._request(start, end, allowed) for start, end in pairwise(bounds)]

    def _are_two(self, bounds: list[int], allowed: Container[str]) -> bool:
        halves = (self._request(start, end, allowed).ranked[0] for start, end in pairwise(bounds))
        sure = {family(name) for name, share in halves if share >= HALF_SURE_MIN}
        return len(sure - {NONE, QUESTION, CORRECTION}) == 2

    def whole(self, allowed: Container[str]) -> Request:
        return self._request(0, len(self.inputs.words), allowed)

    def _request(self, start: int, end: int, allowed: Container[str]) -> Request:
        names, words = self.labels.intents, self.inputs.words
        places = [at for at, name in enumerate(names) if name in allowed]
        by_encoder = self.outputs[self.inputs.first_pieces[start:end], FIRST_INTENT:].mean(0)[places]
        by_phrases = self.phrases.scores(self.inputs, start, end)[places]
        shares = softmax(ENCODER_WEIGHT * by_encoder + PHRASES_WEIGHT * by_phrases)
        likeliest: dict[str, str] = {}
        totals: dict[str, float] = defaultdict(float)
        for at in np.argsort(-shares).tolist():
            name = names[places[at]]
            totals[likeliest.setdefault(family(name), name)] += float(shares[at])
        ranked = sorted(totals.items(), key=lambda each: -each[1])
        return Request(words[start].start, words[end - 1].end, ranked)

    def spans(self, request: Request, intent: str) -> list[Span]:
        """The values of the request if it has this intent, which is a key of `Labels.tags_of`."""
        words, tags = self.inputs.words, self.labels.tags_of.get(intent, [0])
        places = [at for at, word in enumerate(words) if request.start <= word.start < request.end]
        outputs = self.outputs[[self.inputs.first_pieces[at] for at in places]]
        shares = softmax(outputs[:, FIRST_INTENT + len(self.labels.intents) :][:, tags])
        begins = np.where([is_within_word(words, at) for at in places], -np.inf, outputs[:, BEGINS_SPAN])
        return [
            Span(
                self.labels.tags[tags[tag]],
                words[places[start]].start,
                words[places[end - 1]].end,
                float(shares[start:end, tag].mean()),
            )
            for tag, start, end in likeliest_runs(np.log(shares + 1e-12), begins)
            if tags[tag]
        ]


def likeliest_runs(scores: Floats, begins: Floats) -> list[tuple[int, int, int]]:
    """Divides words into runs with one tag each (Viterbi), and returns the tag, start and end of each.

    `scores` has each word's log probabilities of the tags, and `begins` the log odds that a run begins there.
    """
    best, steps = scores[0], []
    for of_word, odds in zip(scores[1:], begins[1:], strict=True):
        as_new = best.max() + odds
        steps.append((as_new > best, int(best.argmax())))
        best = np.maximum(best, as_new) + of_word
    runs, tag, end = [], int(best.argmax()), len(scores)
    for at, (is_new, tag_before) in reversed(list(enumerate(steps, 1))):
        if is_new[tag]:
            runs.append((tag, at, end))
            tag, end = tag_before, at
    return [(tag, 0, end), *reversed(runs)]


def read_labels(path: Path) -> Labels:
    with np.load(path) as stored:
        described = json.loads(stored["labels"].tobytes())
    return Labels(described["intents"], described["tags"], described["commands"], described["tags_of"])


class Tagger:
    def __init__(self, path: Path) -> None:
        self._encoder = Encoder(*read_encoder(path))
        self.labels = read_labels(path)
        self._phrases = Phrases(phrases_file(path), self.labels.intents)

    def read(self, text: str, situation: Situation) -> Tagged:
        """The text must not be blank."""
        inputs = inputs_for(text, situation, self._encoder.tokenizer, self.labels.commands)
        outputs = self._encoder.outputs_of_pieces(inputs.ids, inputs.features)
        if not situation.is_staff and len(inputs.words) > 1 and inputs.words[-1].text == "?":
            self._discount_question_mark(inputs, outputs)
        return Tagged(self.labels, inputs, outputs, self._phrases)

    def _discount_question_mark(self, inputs: Inputs, outputs: Floats) -> None:
        """Averages the intents' scores with those of the message without its last word, a question mark.

        Most example questions for the tutor end with that mark, and most example requests do not. So the mark
        alone would send "what materials are there?" to the tutor.
        """
        mark = inputs.first_pieces[-1]
        kept = [*range(mark), len(inputs.ids) - 1]
        without_mark = self._encoder.outputs_of_pieces([inputs.ids[at] for at in kept], inputs.features[kept])
        scores = slice(FIRST_INTENT, FIRST_INTENT + len(self.labels.intents))
        outputs[:mark, scores] = (outputs[:mark, scores] + without_mark[:mark, scores]) / 2


@cache
def load_tagger() -> Tagger:
    return Tagger(FILE)
