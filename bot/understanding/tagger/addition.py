"""Adds intents and arguments to a trained tagger, and changes none of the weights that it has.

So every old score stays as it is. A message is read differently only if one of the new outputs takes it over.
"""

import json
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from random import Random

import numpy as np
import torch
from torch.nn.functional import binary_cross_entropy_with_logits, cross_entropy, dropout, embedding_bag

from bot.understanding.encoder import Encoder, Floats, read_encoder, stored_encoder, stored_text
from bot.understanding.examples.expansion import Piece
from bot.understanding.examples.messages import ExampleRequest, Message
from bot.understanding.examples.slots import commands
from bot.understanding.intents import NONE, intents
from bot.understanding.tagger.inputs import WORD_FEATURES
from bot.understanding.tagger.model import (
    BEGINS_SPAN,
    ENCODER_WEIGHT,
    FIRST_INTENT,
    PHRASES_WEIGHT,
    Labels,
    read_labels,
)
from bot.understanding.tagger.phrase_training import DROPOUT, PhraseCase
from bot.understanding.tagger.phrases import ROWS, Phrases, features_of, phrases_file
from bot.understanding.tagger.training import EXCLUDED, Case, allowed_intents, case_of
from bot.understanding.tags import EXCEPT, GENERAL_TAGS, OLD, UNUSED, Span

NEW_MESSAGES = 1500
"""For each new intent, and each intent with a new argument."""
SCRAPS, SCRAP_WORDS = 6000, (1, 1, 2, 2, 3, 4, 6)
SURENESS_MIN = 0.4
"""The old scores are surer of their own examples than of real messages. So the new ones must lose against
them even if they shrink to this share."""
BEGINS = "begins span"
"""Among the tags, it holds the place of an output for `Labels.begins_of`."""
STEPS, BATCH = 2000, 512
RATE, PHRASES_RATE = 0.01, 0.1
DECAY, STATE_DROPOUT = 0.02, 0.1
NEW_SHARE = 0.15
"""Of the requests in a batch, so many have a new intent."""
HANDICAP = 2.0
"""Real messages have it more seldom, so this is taken from its encoder's score afterwards."""
PHRASE_STEP = 0.25
"""The new weights of phrases are rounded to this."""


@dataclass(frozen=True, slots=True)
class Seen:
    case: Case
    states: Floats
    """What the encoder makes of each word. A last column of ones gives each output its bias."""


def labels_with_additions(earlier: Labels, messages: Sequence[Message]) -> Labels:
    """What is new gets outputs of its own for its tags, so a tag can have two."""
    said: dict[str, set[str]] = defaultdict(set)
    for part in (part for message in messages for part in message.parts):
        said[part.tags_key].update(piece.tag for piece in part.pieces if piece.tag)
    added = {key: tags | {EXCEPT, OLD, UNUSED} for key, tags in said.items() if key not in earlier.tags_of}
    new_keys = sorted(added)
    for key in said.keys() & earlier.tags_of.keys():
        known = GENERAL_TAGS | {Span(earlier.tags[tag], 0, 0).arg for tag in earlier.tags_of[key]}
        added[key] = {tag for tag in said[key] if Span(tag, 0, 0).arg not in known}
    names = [*sorted(set().union(*added.values())), BEGINS]
    numbers = {tag: at for at, tag in enumerate(names, len(earlier.tags))}
    tags_of = {
        key: [*earlier.tags_of.get(key, [0]), *sorted(numbers[tag] for tag in added.get(key, ()))]
        for key in sorted({*earlier.tags_of, *added})
    }
    ordered = [*sorted(earlier.commands, key=earlier.commands.__getitem__)]
    ordered += sorted(commands().keys() - earlier.commands.keys())
    return Labels(
        [*intents()],
        [*earlier.tags, *names],
        {name: at for at, name in enumerate(ordered)},
        tags_of,
        earlier.begins_of | dict.fromkeys(new_keys, numbers[BEGINS]),
    )


def messages_to_learn(
    messages: Sequence[Message], again: Callable[[Message], Message], labels: Labels, earlier: Labels
) -> list[Message]:
    """Further messages for the intents that gain something. Half of them show it, and half do not."""
    changed = {key for key, tags in labels.tags_of.items() if tags != earlier.tags_of.get(key)}
    found: dict[tuple[str, bool], list[Message]] = defaultdict(list)
    for message in messages:
        part = message.parts[0]
        if message.origin and part.tags_key in changed:
            known = {earlier.tags[tag] for tag in earlier.tags_of.get(part.tags_key, ())}
            found[part.tags_key, all(piece.tag in known for piece in part.pieces)].append(message)
    random = Random(0)  # noqa: S311
    return [
        again(message)
        for (key, _is_familiar), some in found.items()
        for message in random.choices(some, k=NEW_MESSAGES // (1 if key in labels.begins_of else 4))
    ]


def scraps(messages: Sequence[Message], labels: Labels, earlier: Labels) -> list[Message]:
    """A few words of old requests. No old intent claims these, so a new one would get them too easily."""
    random, new = Random(0), {*labels.intents} - {*earlier.intents}  # noqa: S311
    old = [each for each in messages if new.isdisjoint(part.intent for part in each.parts)]
    found = []
    for message in random.choices(old, k=SCRAPS):
        words, count = message.text.split(), random.choice(SCRAP_WORDS)
        start = random.randint(0, max(0, len(words) - count))
        part = ExampleRequest(NONE, [Piece(" ".join(words[start : start + count]))])
        found.append(Message([part], replace(message.situation, is_staff=True)))
    return found


class Addition:
    def __init__(self, path: Path, labels: Labels) -> None:
        self._path, self._earlier, self._labels = path, read_labels(path), labels
        self._tokenizer, self._weights = read_encoder(path)
        # A new command before the message counts as an average one.
        features = self._weights["features.weight"]
        average = features[:, WORD_FEATURES:].mean(1, keepdims=True)
        count = len(labels.commands) - len(self._earlier.commands)
        self._weights["features.weight"] = np.hstack([features, *[average] * count])
        self._encoder = Encoder(self._tokenizer, self._weights)
        self._classifier = torch.from_numpy(
            np.column_stack([self._weights["classifier.weight"], self._weights["classifier.bias"]])
        )
        self._kept = [name for name in labels.intents if name in self._earlier.intents]
        self._new = [name for name in labels.intents if name not in self._earlier.intents]

    def seen(self, message: Message) -> Seen:
        case = case_of(message, self._tokenizer, self._labels)
        states = self._encoder.states_of_pieces(case.inputs.ids, case.inputs.features)
        return Seen(case, np.pad(states[case.inputs.first_pieces], ((0, 0), (0, 1)), constant_values=1))

    def learn(self, seen: Sequence[Seen], path: Path) -> None:
        torch.manual_seed(0)
        new_rows, phrase_rows = self._learn_intents(seen)
        rows = dict(zip(self._earlier.intents, self._classifier[FIRST_INTENT:], strict=False))
        rows |= zip(self._new, new_rows, strict=True)
        of_intents = torch.stack([rows[name] for name in self._labels.intents])
        classifier = torch.cat([self._classifier[:FIRST_INTENT], of_intents, self._learn_tags(seen)]).numpy()
        weights = {"classifier.weight": classifier[:, :-1], "classifier.bias": classifier[:, -1]}
        arrays = stored_encoder(self._tokenizer, self._weights | weights)
        np.savez(path, allow_pickle=False, labels=stored_text(json.dumps(asdict(self._labels))), **arrays)
        self._save_phrases(phrase_rows, phrases_file(path))

    def _requests(self, seen: Sequence[Seen]) -> Iterator[tuple[PhraseCase, Floats, Floats]]:
        """Each with its mean state, and the old scores of its phrases. The new intents count last."""
        names, phrases = [*self._kept, *self._new], Phrases(phrases_file(self._path), self._kept)
        order = torch.tensor([self._labels.intents.index(name) for name in names])
        for each in seen:
            message, inputs, start = each.case.message, each.case.inputs, 0
            allowed = allowed_intents(message.situation.is_staff, bool(message.situation.last_command))[order]
            for number, count in Counter(each.case.parts).items():
                intent, end = names.index(message.parts[number].intent), start + count
                case = PhraseCase(*features_of(inputs, start, end), intent, allowed)
                yield case, each.states[start:end].mean(0), phrases.scores(inputs, start, end)
                start = end

    def _learn_intents(self, seen: Sequence[Seen]) -> tuple[torch.Tensor, torch.Tensor]:
        """The encoder and the phrases must each be right alone, and together."""
        cases, means, scores = zip(*self._requests(seen), strict=True)
        states, old_phrases = torch.from_numpy(np.stack(means)), torch.from_numpy(np.stack(scores))
        kept = self._classifier[[FIRST_INTENT + self._earlier.intents.index(name) for name in self._kept]]
        old_encoder, truths = states @ kept.T, torch.tensor([case.intent for case in cases])
        masks = ~torch.stack([case.allowed for case in cases]) * EXCLUDED
        is_new = truths >= len(self._kept)
        chances = torch.where(is_new, NEW_SHARE / is_new.sum(), (1 - NEW_SHARE) / (~is_new).sum())
        rows = torch.zeros(len(self._new), states.shape[1], requires_grad=True)
        phrase_rows = torch.zeros(ROWS, len(self._new), requires_grad=True)

        def loss() -> torch.Tensor:
            batch = torch.multinomial(chances, BATCH, replacement=True)
            chosen = [cases[at] for at in batch.tolist()]
            amounts = torch.from_numpy(np.concatenate([case.amounts for case in chosen]))
            new_phrases = embedding_bag(
                torch.from_numpy(np.concatenate([case.rows for case in chosen])).long(),
                phrase_rows,
                torch.tensor([0, *(len(case.rows) for case in chosen[:-1])]).cumsum(0),
                mode="sum",
                per_sample_weights=dropout(amounts, DROPOUT),
            )
            sureness = torch.where(is_new[batch], 1, torch.empty(BATCH).uniform_(SURENESS_MIN, 1))[:, None]
            new_encoder = dropout(states[batch], STATE_DROPOUT) @ rows.T
            encoder = torch.cat([sureness * old_encoder[batch], new_encoder], 1)
            phrases = torch.cat([sureness * old_phrases[batch], new_phrases], 1)
            votes = (encoder, phrases, ENCODER_WEIGHT * encoder + PHRASES_WEIGHT * phrases)
            return torch.stack([cross_entropy(each + masks[batch], truths[batch]) for each in votes]).sum()

        _minimise(loss, {rows: RATE, phrase_rows: PHRASES_RATE})
        rows.detach()[:, -1] -= HANDICAP
        return rows.detach(), phrase_rows.detach()

    def _learn_tags(self, seen: Sequence[Seen]) -> torch.Tensor:
        """The rows of all tags. A new one starts from the old one of its name."""
        labels, count = self._labels, len(self._earlier.tags)
        old = self._classifier[FIRST_INTENT + len(self._earlier.intents) :]
        start = dict(zip(self._earlier.tags, old, strict=True)) | {BEGINS: self._classifier[BEGINS_SPAN]}
        rows = torch.stack([start.get(tag, torch.zeros(old.shape[1])) for tag in labels.tags[count:]])
        numbers = {
            key: {labels.tags[tag]: tag for tag in tags}
            for key, tags in labels.tags_of.items()
            if max(tags) >= count
        }
        words = [
            (state, key, numbers[key][tag], begins)
            for each in seen
            for state, part, tag, begins in zip(
                each.states, each.case.parts, each.case.tags, each.case.begins_span, strict=True
            )
            if tag in numbers.get(key := each.case.message.parts[part].tags_key, ())
        ]
        of_words, keys, tags, begins = zip(*words, strict=True)
        states, truths = torch.from_numpy(np.stack(of_words)), torch.tensor(tags)
        masks = {
            key: torch.full([len(labels.tags)], EXCLUDED).index_fill(0, torch.tensor(labels.tags_of[key]), 0)
            for key in numbers
        }
        has_own_begins = torch.tensor([key not in self._earlier.tags_of for key in keys])
        do_begin, changes = torch.tensor(begins).float(), torch.zeros_like(rows, requires_grad=True)

        def loss() -> torch.Tensor:
            batch = torch.randint(len(words), [BATCH])
            new = dropout(states[batch], STATE_DROPOUT) @ (rows + changes).T
            mask = torch.stack([masks[keys[at]] for at in batch.tolist()])
            of_tags = cross_entropy(torch.cat([states[batch] @ old.T, new], 1) + mask, truths[batch])
            weights = has_own_begins[batch].float()
            return of_tags + binary_cross_entropy_with_logits(new[:, -1], do_begin[batch], weights)

        _minimise(loss, {changes: RATE})
        return torch.cat([old, rows + changes.detach()])

    def _save_phrases(self, new_rows: torch.Tensor, path: Path) -> None:
        """Each new intent has a column of its own."""
        with np.load(phrases_file(self._path)) as stored:
            rows, outputs = stored["rows"], dict(zip(stored["intents"], stored["outputs"], strict=True))
        rounded = (new_rows / PHRASE_STEP).round().clamp(-127, 127).to(torch.int8).numpy()
        kept = np.pad([outputs[name] for name in self._kept], ((0, 0), (0, len(self._new))))
        new = PHRASE_STEP * np.eye(len(self._new), kept.shape[1], rows.shape[1], np.float32)
        names = [*self._kept, *self._new]
        np.savez_compressed(
            path, rows=np.hstack([rows, rounded]), outputs=np.vstack([kept, new]), intents=names
        )


def _minimise(loss: Callable[[], torch.Tensor], rates: Mapping[torch.Tensor, float]) -> None:
    groups = [{"params": [weights], "lr": rate} for weights, rate in rates.items()]
    optimiser = torch.optim.AdamW(groups, eps=3e-5, weight_decay=DECAY, fused=True)
    schedule = torch.optim.lr_scheduler.LinearLR(optimiser, 1, 0, STEPS)
    for _step in range(STEPS):
        optimiser.zero_grad()
        torch.autograd.backward(loss())
        optimiser.step()
        schedule.step()


def add(
    messages: Sequence[Message], again: Callable[[Message], Message], count: int, path: Path, earlier: Path
) -> None:
    """`count` of the messages show what must stay as it is. Students' are left out if they gain nothing."""
    before = read_labels(earlier)
    labels = labels_with_additions(before, messages)
    addition, lessons = Addition(earlier, labels), messages_to_learn(messages, again, labels, before)
    writers = {each.situation.is_staff for each in lessons}
    lessons += [each for each in messages if each.situation.is_staff in writers][:count]
    lessons += scraps(messages, labels, before)
    print(f"Reading {len(lessons)} messages.", flush=True)
    addition.learn([*map(addition.seen, lessons)], path)
