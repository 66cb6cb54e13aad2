"""Builds the model from the example sentences, or teaches it new ones. The same sentences give the same
model."""

from __future__ import annotations

import hashlib
import re
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from random import Random
from zlib import crc32

import numpy as np
from numpy.typing import NDArray

from bot.core.messages import Role
from bot.understanding.features import ROWS, Floats, Rows, intent_features, text_features
from bot.understanding.intents import NONE, QUESTION, Intent, family
from bot.understanding.model import STEP, Model, softmax, span_scores
from bot.understanding.names import Names
from bot.understanding.sentence import read_sentence
from bot.understanding.variation import PLACEHOLDER, TEXT, Variation
from bot.understanding.vocabulary import Vocabulary, synonyms
from protos.shared.words import split

VERSION = 3
"""Raise it after a change of the features or of the training, so that the stored model counts as stale."""
COPIES = 2
"""Each example gives so many messages, and one more for each alternative in it."""
COPIES_MAX = 12
MESSAGES_MIN = 200
"""The examples are repeated to reach about so many messages for each intent, except variants such as
"gradebook.export"."""
QUESTION_WORDS = 100
RUNS = 6
"""The weights for intents are the mean of so many runs, each with its own random messages. With few runs, any
new example changes by chance which loosely worded messages reach the floor."""
EPOCHS = 3
BATCH = 32
RATE = 0.7
WEIGHT_MIN = 0.12
"""Smaller weights are dropped, which makes the file small."""
TEXT_SCALE = 4
"""Most weights for texts are small, and they count together."""
REPEATED = 2500
"""With new examples, so many similar old ones are repeated, and as many random ones."""
_ROLES = (Role.STUDENT, Role.INSTRUCTOR, Role.ADMINISTRATOR)
_WORD = re.compile(r"\w+")


@dataclass(frozen=True, slots=True)
class _Example:
    intent: Intent
    text: str
    copies: int


@dataclass(frozen=True, slots=True)
class _Message:
    intent: Intent
    tokens: Sequence[str]
    text: Sequence[int]
    """The indexes of the tokens of its text."""


def digest() -> str:
    return hashlib.sha256(ascii((VERSION, synonyms())).encode()).hexdigest()


def checksums(intents: Mapping[str, Intent]) -> NDArray[np.uint32]:
    found = [_checksum(intent, example) for intent in intents.values() for example in intent.examples]
    return np.sort(np.array(found, np.uint32))


def train(intents: Mapping[str, Intent]) -> Model:
    random = Random(0)  # noqa: S311
    vocabulary = _vocabulary(intents)
    variation = Variation(intents, vocabulary, random)
    intent_weights = np.zeros((ROWS, len(intents)), np.float32)
    text_weights = np.zeros(ROWS, np.float32)
    for _run in range(RUNS):
        messages = list(_messages(variation, _copies(intents)))
        weights = np.zeros_like(intent_weights)
        _learn_intents(weights, messages, intents, intents, vocabulary, random)
        intent_weights += weights / RUNS
    _learn_texts(text_weights, messages, vocabulary, random)
    return _model(intents, vocabulary, intent_weights, text_weights)


def retrain(model: Model, intents: Mapping[str, Intent]) -> Model:
    """Teaches the model the examples that it lacks, in seconds. Only the weights of their intents change, so
    all other intents keep their order for every message. The vocabulary stays as it is."""
    random = Random(0)  # noqa: S311
    learnt, copies = set(model.learnt.tolist()), _copies(intents)
    new = [each for each in copies if _checksum(each.intent, each.text) not in learnt]
    old = [each for each in copies if _checksum(each.intent, each.text) in learnt]
    changed = {each.intent.name for each in new}
    lessons = [*new, *_repeated(old, new, random)] if new else []
    messages = list(_messages(Variation(intents, model.vocabulary, random), lessons))
    intent_weights = np.zeros((ROWS, len(intents)), np.float32)
    for column, name in enumerate(intents):
        if name in model.intents:
            intent_weights[:, column] = model.intent_weights[:, model.intents.index(name)] * STEP
    _learn_intents(intent_weights, messages, intents, changed, model.vocabulary, random)
    text_weights = (model.text_weights * (STEP / TEXT_SCALE)).astype(np.float32)
    if any("[" in each.text or "{text}" in each.text for each in new):
        _learn_texts(text_weights, messages, model.vocabulary, random)
    return _model(intents, model.vocabulary, intent_weights, text_weights)


def _model(
    intents: Mapping[str, Intent], vocabulary: Vocabulary, intent_weights: Floats, text_weights: Floats
) -> Model:
    weights = _rounded(intent_weights), _rounded(text_weights * TEXT_SCALE)
    return Model(list(intents), vocabulary, *weights, digest(), checksums(intents))


def _checksum(intent: Intent, example: str) -> int:
    return crc32(f"{intent.name} {sorted(role.value for role in intent.roles)} {example}".encode())


def _repeated(old: Sequence[_Example], new: Sequence[_Example], random: Random) -> list[_Example]:
    """The old examples that the new ones are most easily confused with, and a sample of all."""
    words = [set(_WORD.findall(each.text)) for each in old]
    counts = Counter(word for each in words for word in each)
    new_counts = Counter(word for each in new for word in set(_WORD.findall(each.text)))
    likeness = [sum(new_counts[word] / counts[word] for word in sorted(each)) for each in words]
    similar = sorted(range(len(old)), key=lambda at: -likeness[at])[:REPEATED]
    sample = random.sample(range(len(old)), min(REPEATED, len(old)))
    return [replace(old[at], copies=1) for at in (*similar, *sample)]


def _vocabulary(intents: Mapping[str, Intent]) -> Vocabulary:
    """The words that commands are asked for with, and the most frequent ones of questions."""
    counts: Counter[str] = Counter()
    asked: Counter[str] = Counter()
    for name, intent in intents.items():
        if name != QUESTION and family(name) in {QUESTION, NONE}:
            continue
        for example in intent.examples:
            words = split(PLACEHOLDER.sub(" ", TEXT.sub(" ", example)))
            # The alternatives of questions repeat the terms of one subject.
            if name != QUESTION or "|" not in example:
                counter = asked if name == QUESTION else counts
                counter.update(word.text for word in words if word.text.isalpha())
    frequent = [word for word, count in counts.most_common() if count > 1]
    of_questions = [word for word, _count in asked.most_common(QUESTION_WORDS)]
    return Vocabulary(dict.fromkeys([*frequent, *synonyms(), *of_questions]))


def _copies(intents: Mapping[str, Intent]) -> list[_Example]:
    found = []
    for intent in intents.values():
        wanted = [min(COPIES + example.count("|"), COPIES_MAX) for example in intent.examples]
        factor = 1 if "." in intent.name else max(1, round(MESSAGES_MIN / sum(wanted)))
        found += [
            _Example(intent, text, copies * factor)
            for text, copies in zip(intent.examples, wanted, strict=True)
        ]
    return found


def _messages(variation: Variation, examples: Sequence[_Example]) -> Iterator[_Message]:
    for example in examples:
        intent = example.intent
        for copy in range(example.copies):
            line, place = variation.message(intent, example.text, noisy=copy % 2 == 1)
            tokens = read_sentence(line, Names(), variation.vocabulary).tokens
            text = [at for at, token in enumerate(tokens) if token.start in place]
            yield _Message(intent, [token.text for token in tokens], text)
            if copy == 1 and (refusal := variation.negated(intent, line)):
                tokens = read_sentence(refusal, Names(), variation.vocabulary).tokens
                yield _Message(variation.intents[NONE], [token.text for token in tokens], ())


def _learn_intents(
    weights: Floats,
    messages: Sequence[_Message],
    intents: Mapping[str, Intent],
    changed: Collection[str],
    vocabulary: Vocabulary,
    random: Random,
) -> None:
    """Logistic regression by AdaGrad, for the weights of the changed intents. A message competes only with
    the intents of one of its roles."""
    names = list(intents)
    closed = {role: [0 if role in each.roles else -np.inf for each in intents.values()] for role in _ROLES}
    cases = [
        (*intent_features(each.tokens, vocabulary), names.index(each.intent.name), each.intent.roles)
        for each in messages
    ]
    columns = slice(None) if len(changed) == len(names) else [names.index(name) for name in sorted(changed)]
    squares = np.full(ROWS, 1e-3, np.float32)
    for _epoch in range(EPOCHS):
        random.shuffle(cases)
        for start in range(0, len(cases), BATCH):
            rows, values, right, roles = zip(*cases[start : start + BATCH], strict=True)
            used, inputs = _matrix(rows, values)
            masks = [closed[random.choice([role for role in _ROLES if role in each])] for each in roles]
            current = weights[used]
            errors = softmax(inputs @ current + np.array(masks, np.float32))
            errors[range(len(right)), right] -= 1
            gradient = inputs.T @ errors[:, columns]
            squares[used] += np.einsum("ij,ij->i", gradient, gradient) / 8
            current[:, columns] -= gradient * (RATE / np.sqrt(squares[used]))[:, None]
            weights[used] = current


def _matrix(rows: Sequence[Rows], values: Sequence[Floats]) -> tuple[Rows, Floats]:
    """The rows that a batch uses, and its values for them."""
    used, columns = np.unique(np.concatenate(rows), return_inverse=True)
    inputs = np.zeros((len(rows), len(used)), np.float32)
    inputs[np.repeat(range(len(rows)), [len(each) for each in rows]), columns] = np.concatenate(values)
    return used, inputs


def _learn_texts(
    weights: Floats, messages: Sequence[_Message], vocabulary: Vocabulary, random: Random
) -> None:
    """A softmax over all runs of tokens, and no text at all."""
    with_text = {each.intent.name for each in messages if each.text}
    cases = [
        (text_features(each.tokens, each.intent.name, vocabulary), each.text)
        for each in messages
        if each.intent.name in with_text
    ]
    for epoch in range(EPOCHS):
        random.shuffle(cases)
        for rows, text in cases:
            scores = span_scores(weights, rows)
            errors = softmax(np.append(scores, np.float32(0)))[:-1].reshape(scores.shape)
            if text:
                errors[text[0], text[-1]] -= 1
            start, end = errors.sum(1), errors.sum(0)
            gradient = np.stack([start, start.cumsum() - end.cumsum() + end, end], axis=1)
            np.subtract.at(weights, rows, gradient[:, :, None] * np.float32(0.05 / (1 + epoch)))


def _rounded(weights: Floats) -> NDArray[np.int8]:
    steps = np.where(abs(weights) < WEIGHT_MIN, 0, np.round(weights / STEP))
    return steps.clip(-127, 127).astype(np.int8)
