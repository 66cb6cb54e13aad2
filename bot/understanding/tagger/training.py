"""Fine-tunes a sentence encoder on messages that are made from the examples."""

import json
import re
import time
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Sequence
from dataclasses import asdict, dataclass
from functools import cache
from itertools import cycle, islice, pairwise
from pathlib import Path
from random import Random

import numpy as np
import torch
from huggingface_hub import hf_hub_download
from safetensors.torch import load_file
from tokenizers import Tokenizer
from torch.nn.functional import binary_cross_entropy_with_logits, cross_entropy
from torch.nn.utils.rnn import pad_sequence
from transformers import BertConfig, BertModel

from bot.understanding.distress.model import load_distress_model
from bot.understanding.encoder import (
    HEADS,
    LAYERS,
    NEIGHBOURS,
    REACH,
    TOKENS_MAX,
    read_encoder,
    stored_encoder,
    stored_text,
)
from bot.understanding.examples.messages import Message, is_for
from bot.understanding.examples.slots import commands
from bot.understanding.intents import CORRECTION, family, intents
from bot.understanding.tagger.inputs import WORD_FEATURES, Inputs, inputs_for, spelling
from bot.understanding.tagger.model import BEGINS_REQUEST, BEGINS_SPAN, FIRST_INTENT, Labels, read_labels
from bot.understanding.tagger.phrase_training import PhraseCase, train_phrases
from bot.understanding.tagger.phrases import features_of, phrases_file
from bot.understanding.tags import EXCEPT, OLD, UNUSED
from documents.language.words import split

ENCODER = "ibm-granite/granite-embedding-107m-multilingual"
WIDTH = 384
GROUP, GROUPS_IN_STEP = 24, 3
"""A group has messages of one length, which need no padding. A step has several lengths."""
SORTED_TOGETHER = 2400
ENCODER_RATE, FEATURES_RATE, OUTPUT_RATE = 1.2e-4, 1e-3, 2e-3
CONTINUED_RATE_SHARE = 0.35
"""The encoder of a trained tagger moves more slowly, so that it keeps what it knows."""
WARM_UP_STEPS = 40
SMOOTHING = 0.03
TAGS_WEIGHT = 0.35
"""Of one word's tag, beside the intent of its request."""
DIVISION_WEIGHT = 4
"""Of the beginning of a second request, beside a tag. Only one word shows it."""
MISSED_LOSS = 1.0
REPETITIONS_MAX = 3
"""So that a wrongly marked example does not come for ever."""
MISSED_MAX = 10_000
UNFAMILIAR_SHARE = 0.15
"""Of the messages for a trained tagger, so many have an intent or a tag that it does not know."""
_SPECIAL_TOKENS = 4
EXCLUDED = -1e4

Again = Callable[[Message], Message]


@dataclass(frozen=True, slots=True)
class Case:
    """A message with the right outputs for its words."""

    message: Message
    inputs: Inputs
    parts: list[int]
    tags: list[str]
    begins_span: list[bool]


def case_of(message: Message, tokenizer: Tokenizer, labels: Labels) -> Case:
    inputs = inputs_for(message.text, message.situation, tokenizer, labels.commands)
    by_character = [
        (part_number, piece.tag, piece_number if piece.tag else -1)
        for part_number, part in enumerate(message.parts)
        for piece_number, piece in enumerate(part.pieces)
        for _character in piece.text
    ]
    by_word = [by_character[word.start] for word in inputs.words]
    begins = [True, *(before != this for before, this in pairwise(by_word))]
    return Case(message, inputs, [each[0] for each in by_word], [each[1] for each in by_word], begins)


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


def _shared_rows(labels: Labels) -> torch.Tensor:
    outputs = _outputs(labels)
    rows = sorted(set().union(*outputs))
    return torch.tensor(
        [[(row in names) / len(names) ** 0.5 for row in rows] for names in outputs]
    ).to_sparse()


class Network(torch.nn.Module):
    """The word embeddings stay as they are, so words that no example has keep their neighbours."""

    def __init__(self, pieces: list[int], labels: Labels) -> None:
        super().__init__()
        settings = {
            "vocab_size": len(pieces),
            "hidden_size": WIDTH,
            "intermediate_size": 4 * WIDTH,
            "num_hidden_layers": LAYERS,
            "num_attention_heads": HEADS,
            "max_position_embeddings": TOKENS_MAX,
            "hidden_act": "quick_gelu",
            "hidden_dropout_prob": 0.0,
            "attention_probs_dropout_prob": 0.0,
        }
        self.bert = BertModel(BertConfig.from_dict(settings), add_pooling_layer=False)
        weights = load_file(hf_hub_download(ENCODER, "model.safetensors"))
        # RoBERTa counts positions from 2.
        for name, rows in (("word", pieces), ("position", list(range(2, TOKENS_MAX + 2)))):
            key = f"embeddings.{name}_embeddings.weight"
            weights[key] = weights[key][rows]
        self.bert.load_state_dict({name: weights[name] for name in self.bert.state_dict()})
        self.bert.embeddings.word_embeddings.requires_grad_(False)
        self.features = torch.nn.Linear(WORD_FEATURES + len(labels.commands), WIDTH)
        self.neighbours = torch.nn.Linear(len(NEIGHBOURS) * WIDTH, WIDTH)
        for values in (*self.features.parameters(), *self.neighbours.parameters()):
            torch.nn.init.zeros_(values)
        self._sums = _shared_rows(labels)
        self.rows = torch.nn.Parameter(torch.zeros(self._sums.shape[1], WIDTH + 1))
        self._inherited = torch.zeros(self._sums.shape[0], WIDTH + 1)

    @torch.no_grad()
    def inherit(self, path: Path, labels: Labels) -> None:
        """Starts from a trained tagger, which may have had other commands, intents and tags."""
        weights = {name: torch.from_numpy(values) for name, values in read_encoder(path)[1].items()}
        for name, values in (*self.bert.named_parameters(), *self.neighbours.named_parameters("neighbours")):
            if values.requires_grad and name in weights:
                values.copy_(weights[name])
        earlier, features = read_labels(path), weights["features.weight"]
        self.features.bias.copy_(weights["features.bias"])
        self.features.weight[:, :WORD_FEATURES] = features[:, :WORD_FEATURES]
        for name in labels.commands.keys() & earlier.commands.keys():
            column = features[:, WORD_FEATURES + earlier.commands[name]]
            self.features.weight[:, WORD_FEATURES + labels.commands[name]] = column
        classifier = torch.column_stack([weights["classifier.weight"], weights["classifier.bias"]])
        # Of a tag with two outputs, the first has learned from more intents.
        rows = dict(reversed([*zip(map(frozenset, _outputs(earlier)), classifier, strict=True)]))
        for at, output in enumerate(_outputs(labels)):
            self._inherited[at] = rows.get(frozenset(output), 0)

    def forward(self, group: Sequence[Inputs]) -> torch.Tensor:
        """The outputs for the words of all messages, one after the other."""
        ids = pad_sequence([torch.tensor(each.ids) for each in group], True, -1)
        features = pad_sequence([torch.from_numpy(each.features) for each in group], True)
        embedded = self.bert.embeddings.word_embeddings(ids.clamp(min=0)) + self.features(features)
        padded = torch.nn.functional.pad(embedded * (ids >= 0)[..., None], (0, 0, REACH, REACH))
        around = [padded.narrow(1, REACH + step, ids.shape[1]) for step in NEIGHBOURS]
        embedded = embedded + self.neighbours(torch.cat(around, -1))
        embedded = torch.nn.functional.dropout(embedded, 0.1, self.training)
        states = self.bert(inputs_embeds=embedded, attention_mask=ids >= 0).last_hidden_state
        places = [row * ids.shape[1] + at for row, each in enumerate(group) for at in each.first_pieces]
        classifier = self._inherited + self._sums @ self.rows
        outputs: torch.Tensor = states.flatten(0, 1)[places] @ classifier[:, :-1].T + classifier[:, -1]
        return outputs

    def save(self, path: Path, tokenizer: Tokenizer, labels: Labels) -> None:
        classifier = self._inherited + self._sums @ self.rows.detach()
        weights = {
            name.removeprefix("bert."): each for name, each in self.state_dict().items() if name != "rows"
        }
        weights |= {"classifier.weight": classifier[:, :-1], "classifier.bias": classifier[:, -1]}
        arrays = stored_encoder(tokenizer, {name: each.numpy() for name, each in weights.items()})
        np.savez(path, allow_pickle=False, labels=stored_text(json.dumps(asdict(labels))), **arrays)


@cache
def allowed_intents(is_staff: bool, follows_request: bool) -> torch.Tensor:
    return torch.tensor(
        [
            is_for(intent, is_staff=is_staff) and (follows_request or family(name) != CORRECTION)
            for name, intent in intents().items()
        ]
    )


class Loss:
    """As in the chat, only the intents of the writer's role compete, and only the tags of the intent."""

    def __init__(self, labels: Labels) -> None:
        self._labels = labels
        self._tag_numbers = {tag: at for at, tag in enumerate(labels.tags)}
        self._tag_masks = {
            key: torch.full([len(labels.tags)], EXCLUDED).index_fill(0, torch.tensor(tags), 0)
            for key, tags in labels.tags_of.items()
        }

    def of(self, outputs: torch.Tensor, group: Sequence[Case]) -> torch.Tensor:
        """The losses of the intents and of the words, for each message."""
        first_tag = FIRST_INTENT + len(self._labels.intents)
        masks = [self._tag_masks[case.message.parts[part].tags_key] for case in group for part in case.parts]
        tags = torch.tensor([self._tag_numbers[tag] for case in group for tag in case.tags])
        of_words = cross_entropy(outputs[:, first_tag:] + torch.stack(masks), tags, reduction="none")
        begins = {
            BEGINS_SPAN: [each for case in group for each in case.begins_span],
            BEGINS_REQUEST: [one != other for case in group for one, other in pairwise([0, *case.parts])],
        }
        for column, truths in begins.items():
            targets = torch.tensor(truths).float()
            loss = binary_cross_entropy_with_logits(outputs[:, column], targets, reduction="none")
            of_words = of_words + loss * (DIVISION_WEIGHT if column == BEGINS_REQUEST else 1)
        of_intents = self._of_intents(outputs[:, FIRST_INTENT:first_tag], group)
        of_intents = _sums(of_intents, [len(set(case.parts)) for case in group])
        return torch.stack([of_intents, TAGS_WEIGHT * _sums(of_words, [len(case.tags) for case in group])])

    def _of_intents(self, scores: torch.Tensor, group: Sequence[Case]) -> torch.Tensor:
        parts = [(case.message, *counted) for case in group for counted in Counter(case.parts).items()]
        of_parts = torch.split(scores, [count for *_part, count in parts])
        means = torch.stack([each.mean(0) for each in of_parts])
        situations = (message.situation for message, _number, _count in parts)
        allowed = torch.stack(
            [allowed_intents(each.is_staff, bool(each.last_command)) for each in situations]
        )
        targets = SMOOTHING * allowed / allowed.sum(1, keepdim=True)
        for row, (message, number, _count) in enumerate(parts):
            targets[row, self._labels.intents.index(message.parts[number].intent)] += 1 - SMOOTHING
        return cross_entropy(means.masked_fill(~allowed, EXCLUDED), targets, reduction="none")


def _sums(values: torch.Tensor, counts: list[int]) -> torch.Tensor:
    return torch.stack([each.sum() for each in torch.split(values, counts)])


class Lessons:
    """Chooses what is learned next. Nine messages in ten soon teach nothing, so an example that the tagger
    got wrong comes again with other values."""

    def __init__(
        self, messages: Sequence[Message], again: Again, labels: Labels, unfamiliar: Sequence[Message] = ()
    ) -> None:
        self._new, self._again, self._labels = cycle(messages), again, labels
        self._unfamiliar = cycle(unfamiliar)
        self._missed: list[Message] = []

    def groups(self, tokenizer: Tokenizer) -> Iterator[list[Case]]:
        random = Random(0)  # noqa: S311
        while True:
            random.shuffle(self._missed)
            count = min(len(self._missed) // 3, SORTED_TOGETHER // 2)
            due, self._missed = self._missed[:count], self._missed[count:MISSED_MAX]
            messages = [*filter(self._has_known_tags, map(self._again, due))]
            messages += islice(self._unfamiliar, int(SORTED_TOGETHER * UNFAMILIAR_SHARE))
            messages += islice(self._new, SORTED_TOGETHER - len(messages))
            cases = [case_of(each, tokenizer, self._labels) for each in messages]
            cases.sort(key=lambda each: len(each.inputs.ids))
            found = [cases[at : at + GROUP] for at in range(0, len(cases), GROUP)]
            yield from random.sample(found, len(found))

    def note(self, group: Sequence[Case], losses: Sequence[float]) -> None:
        for case, loss in zip(group, losses, strict=True):
            if loss > MISSED_LOSS and case.message.repetition < REPETITIONS_MAX:
                self._missed += [case.message] * 2

    def _has_known_tags(self, message: Message) -> bool:
        """A rare alternative of an example can be in none of the messages that gave the labels."""
        return all(
            piece.tag in map(self._labels.tags.__getitem__, self._labels.tags_of.get(part.tags_key, ()))
            for part in message.parts
            for piece in part.pieces
        )


def unfamiliar_messages(messages: Sequence[Message], earlier: Labels) -> list[Message]:
    """The messages with an intent or a tag that an earlier tagger did not have."""
    intents_before, tags_before = set(earlier.intents), set(earlier.tags)
    return [
        message
        for message in messages
        if any(
            part.intent not in intents_before or any(piece.tag not in tags_before for piece in part.pieces)
            for part in message.parts
        )
    ]


def phrase_cases(messages: Sequence[Message], tokenizer: Tokenizer, labels: Labels) -> Iterator[PhraseCase]:
    for message in messages:
        case, start = case_of(message, tokenizer, labels), 0
        allowed = allowed_intents(message.situation.is_staff, bool(message.situation.last_command))
        for number, count in Counter(case.parts).items():
            intent = labels.intents.index(message.parts[number].intent)
            yield PhraseCase(*features_of(case.inputs, start, start + count), intent, allowed)
            start += count


def train(
    messages: Sequence[Message], again: Again, for_encoder: int, path: Path, earlier: Path | None
) -> None:
    """The encoder learns from `for_encoder` messages, and the much faster phrases from all."""
    torch.manual_seed(0)
    torch.set_flush_denormal(True)
    labels, (tokenizer, pieces) = labels_of(messages), small_tokenizer(messages)
    network, loss = Network(pieces, labels).train(), Loss(labels)
    encoder_rate, unfamiliar = ENCODER_RATE, []
    if earlier:
        network.inherit(earlier, labels)
        encoder_rate *= CONTINUED_RATE_SHARE
        unfamiliar = unfamiliar_messages(messages, read_labels(earlier))
    rates = [
        {"params": [each for each in network.bert.parameters() if each.requires_grad], "lr": encoder_rate},
        {"params": network.neighbours.parameters(), "lr": encoder_rate},
        {"params": network.features.parameters(), "lr": FEATURES_RATE},
        {"params": [network.rows], "lr": OUTPUT_RATE},
    ]
    optimiser = torch.optim.AdamW(rates, betas=(0.9, 0.99), fused=True)
    steps = max(1, for_encoder // (GROUP * GROUPS_IN_STEP))
    schedule = torch.optim.lr_scheduler.LambdaLR(
        optimiser, lambda step: min((step + 1) / WARM_UP_STEPS, 1, 1.2 * (1 - step / steps))
    )
    lessons = Lessons(messages, again, labels, unfamiliar)
    remaining, recent, began = lessons.groups(tokenizer), [], time.monotonic()
    for step in range(1, steps + 1):
        optimiser.zero_grad()
        for _number in range(GROUPS_IN_STEP):
            group = next(remaining)
            losses = loss.of(network([case.inputs for case in group]), group)
            torch.autograd.backward(losses.mean(1).sum())
            recent.append(losses.detach().mean(1))
            lessons.note(group, losses.detach().sum(0).tolist())
        torch.nn.utils.clip_grad_norm_(network.parameters(), 1.0)
        optimiser.step()
        schedule.step()
        if step % 50 == 0:
            of_intents, of_words = torch.stack(recent[-100:]).mean(0).tolist()
            minutes = (time.monotonic() - began) / 60 * (steps - step) / step
            print(
                f"step {step} of {steps}: loss {of_intents:.2f} + {of_words:.2f}, {minutes:.0f} min left",
                flush=True,
            )
    train_phrases(phrase_cases(messages, tokenizer, labels), labels.intents, phrases_file(path))
    network.save(path, tokenizer, labels)
    print(f"{path}: {len(labels.intents)} intents, {len(labels.tags)} tags, {path.stat().st_size // 1024} KB")
