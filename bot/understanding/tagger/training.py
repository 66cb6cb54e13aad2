"""Turns messages that are made from the examples into the tagger's labels, vocabulary and training cases."""

import json
import re
from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import asdict
from itertools import pairwise
from pathlib import Path

import numpy as np
from huggingface_hub import hf_hub_download
from numpy.typing import NDArray
from safetensors.torch import load_file
from tokenizers import Tokenizer

from bot.understanding.distress.model import load_distress_model
from bot.understanding.encoder import (
    NEIGHBOURS,
    TOKENS_MAX,
    Floats,
    read_encoder,
    stored_encoder,
    stored_text,
)
from bot.understanding.examples.messages import Message, is_for
from bot.understanding.examples.slots import commands
from bot.understanding.intents import CORRECTION, family, intents
from bot.understanding.tagger.inputs import WORD_FEATURES, Inputs, inputs_for, spelling
from bot.understanding.tagger.model import Labels, read_labels
from bot.understanding.tagger.network import NO_WORD, WIDTH, Cases, fine_tuned
from bot.understanding.tagger.phrase_training import PhraseCase, train_phrases
from bot.understanding.tagger.phrases import features_of, phrases_file
from bot.understanding.tags import EXCEPT, OLD, UNUSED
from documents.language.words import split

ENCODER = "ibm-granite/granite-embedding-107m-multilingual"
_SPECIAL_TOKENS = 4
_SITUATIONS = [(is_staff, follows_request) for is_staff in (False, True) for follows_request in (False, True)]


def labels_of(messages: Sequence[Message]) -> Labels:
    """Intents share their tags if they have the same command, and both save or both only read."""
    seen: dict[str, set[str]] = defaultdict(lambda: {"", EXCEPT, OLD, UNUSED})
    for part in (part for message in messages for part in message.parts):
        seen[part.tags_key].update(piece.tag for piece in part.pieces)
    shared: dict[tuple[str, bool], set[str]] = defaultdict(set)
    for name, intent in intents().items():
        if intent.templates:
            command = intent.templates[0].command
            seen[f"/{command}"] |= seen[name]
            shared[command, intent.saves] |= seen[name]
            seen[name] = shared[command, intent.saves]
    tags = sorted(set().union(*seen.values()))
    numbers = {name: at for at, name in enumerate(sorted(commands()))}
    return Labels([*intents()], tags, numbers, {key: sorted(map(tags.index, seen[key])) for key in seen})


def small_tokenizer(messages: Sequence[Message]) -> tuple[Tokenizer, list[int]]:
    """The encoder's tokenizer with only the pieces of frequent words and of the messages, and their ids."""
    whole = Tokenizer.from_file(hf_hub_download(ENCODER, "tokenizer.json"))
    whole.no_truncation()
    whole.no_padding()
    texts = (message.text for message in messages)
    words = Counter(spelling(text, word) for text in texts for word in split(text))
    used = {piece for word, count in words.items() if count > 5 for piece in whole.encode(word).ids}
    used |= {whole.token_to_id(each) or 0 for each in load_distress_model().encoder.tokenizer.get_vocab()}
    pieces = sorted({*range(_SPECIAL_TOKENS), *used})
    described = json.loads(whole.to_str())
    described["model"]["vocab"] = [described["model"]["vocab"][piece] for piece in pieces]
    described["added_tokens"] = []
    return Tokenizer.from_str(json.dumps(described)), pieces


def _outputs(labels: Labels) -> list[set[str]]:
    """An output's weights are the sum of rows that it shares with related outputs. So "submission.student"
    learns from "student", and a variant from its intent."""
    return [
        {"begins request"},
        {"begins span"},
        *({f"intent {name}", f"family {family(name)}"} for name in labels.intents),
        *({f"tag {tag}", *re.split(r"\.|(?==)", tag)} for tag in labels.tags),
    ]


def _shared_rows(labels: Labels) -> Floats:
    outputs = _outputs(labels)
    rows = sorted(set().union(*outputs))
    return np.array([[(row in names) / len(names) ** 0.5 for row in rows] for names in outputs], np.float32)


def first_weights(pieces: list[int], labels: Labels) -> dict[str, Floats]:
    encoder = load_file(hf_hub_download(ENCODER, "model.safetensors"))
    # RoBERTa counts positions from 2.
    for kind, rows in (("word", pieces), ("position", list(range(2, TOKENS_MAX + 2)))):
        name = f"embeddings.{kind}_embeddings.weight"
        encoder[name] = encoder[name][rows]
    return {name: each.float().numpy() for name, each in encoder.items()} | _own_layers(labels)


def _own_layers(labels: Labels) -> dict[str, Floats]:
    shapes = {
        "features": (WIDTH, WORD_FEATURES + len(labels.commands)),
        "neighbours": (WIDTH, len(NEIGHBOURS) * WIDTH),
        "classifier": (len(_outputs(labels)), WIDTH),
    }
    weights = {f"{name}.weight": np.zeros(shape, np.float32) for name, shape in shapes.items()}
    return weights | {f"{name}.bias": np.zeros(shape[0], np.float32) for name, shape in shapes.items()}


def extended_weights(earlier: Path, labels: Labels) -> dict[str, Floats]:
    """Those of a trained tagger, which may have had other commands, intents and tags."""
    weights, trained, old = _own_layers(labels), dict(read_encoder(earlier)[1]), read_labels(earlier)
    features, old_features = weights["features.weight"], trained.pop("features.weight")
    features[:, :WORD_FEATURES] = old_features[:, :WORD_FEATURES]
    for name in labels.commands.keys() & old.commands.keys():
        features[:, WORD_FEATURES + labels.commands[name]] = old_features[
            :, WORD_FEATURES + old.commands[name]
        ]
    for name in ("classifier.weight", "classifier.bias"):
        old_rows = dict(zip(map(frozenset, _outputs(old)), trained.pop(name), strict=True))
        # A trained tagger gives most outputs a score far below 0, so a new one that began there would win.
        usual = np.mean([*old_rows.values()], axis=0)
        for at, output in enumerate(_outputs(labels)):
            weights[name][at] = old_rows.get(frozenset(output), usual)
    return weights | trained


def _piece_rows(message: Message, inputs: Inputs, tag_numbers: dict[str, int]) -> NDArray[np.int32]:
    by_character = [
        (part_number, tag_numbers[piece.tag], piece_number if piece.tag else -1)
        for part_number, part in enumerate(message.parts)
        for piece_number, piece in enumerate(part.pieces)
        for _character in piece.text
    ]
    by_word = [None, *(by_character[word.start] for word in inputs.words)]
    rows = np.zeros((len(inputs.ids), 5), np.int32)
    rows[:, 0] = inputs.ids
    rows[:, 1] = (inputs.features[:, :WORD_FEATURES] > 0) @ (1 << np.arange(WORD_FEATURES))
    rows[:, 2] = NO_WORD
    rows[inputs.first_pieces, 2:] = [
        (*this[:2], this != before) for before, this in pairwise(by_word) if this
    ]
    return rows


def cases_of(
    messages: Sequence[Message], tokenizer: Tokenizer, labels: Labels, earlier: Path | None
) -> tuple[Cases, list[PhraseCase]]:
    """For the encoder, and for the model of phrases."""
    allowed_intents = np.array(
        [
            [
                is_for(each, is_staff=is_staff) and (follows or family(name) != CORRECTION)
                for name, each in intents().items()
            ]
            for is_staff, follows in _SITUATIONS
        ]
    )
    allowed_tags = np.array([np.isin(range(len(labels.tags)), tags) for tags in labels.tags_of.values()])
    intent_numbers, tag_numbers, tag_sets = (
        {name: at for at, name in enumerate(names)} for names in (labels.intents, labels.tags, labels.tags_of)
    )
    pieces, rows, requests, phrases = [], [], [], []
    examples: dict[str, int] = {}
    for message in messages:
        situation = message.situation
        inputs = inputs_for(message.text, situation, tokenizer, labels.commands)
        pieces.append(_piece_rows(message, inputs, tag_numbers))
        example = examples.setdefault(message.example or message.text, len(examples))
        command = labels.commands.get(situation.last_command)
        rows.append((len(inputs.ids), example, -1 if command is None else WORD_FEATURES + command))
        allowed = _SITUATIONS.index((situation.is_staff, bool(situation.last_command)))
        parts = [(intent_numbers[part.intent], allowed, tag_sets[part.tags_key]) for part in message.parts]
        requests.append((parts[0], parts[-1]))
        start = 0
        for number, count in Counter(pieces[-1][inputs.first_pieces, 2].tolist()).items():
            features = features_of(inputs, start, start + count)
            phrases.append(PhraseCase(*features, parts[number][0], allowed_intents[allowed]))
            start += count
    arrays = (np.concatenate(pieces), np.array(rows, np.int32), np.array(requests, np.int32))
    old_outputs = _outputs(read_labels(earlier)) if earlier else []
    known = np.array([output in old_outputs for output in _outputs(labels)])
    return Cases(*arrays, allowed_intents, allowed_tags, _shared_rows(labels), known), phrases


def save(path: Path, tokenizer: Tokenizer, labels: Labels, weights: dict[str, Floats]) -> None:
    described = stored_text(json.dumps(asdict(labels)))
    np.savez(path, allow_pickle=False, labels=described, **stored_encoder(tokenizer, weights))
    print(f"{path}: {len(labels.intents)} intents, {len(labels.tags)} tags, {path.stat().st_size // 1024} KB")


def train(messages: Sequence[Message], lessons: int, path: Path, earlier: Path | None) -> None:
    """The encoder learns from `lessons` messages, which are drawn from these."""
    labels = labels_of(messages)
    if earlier:
        tokenizer, weights = read_encoder(earlier)[0], extended_weights(earlier, labels)
    else:
        tokenizer, pieces = small_tokenizer(messages)
        weights = first_weights(pieces, labels)
    cases, phrases = cases_of(messages, tokenizer, labels, earlier)
    weights = fine_tuned(weights, cases, WORD_FEATURES, lessons)
    train_phrases(phrases, labels.intents, phrases_file(path), phrases_file(earlier) if earlier else None)
    save(path, tokenizer, labels, weights)
