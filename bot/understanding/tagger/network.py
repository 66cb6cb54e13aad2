"""Fine-tunes the tagger's encoder with PyTorch, on a GPU if there is one. It gets and returns only arrays."""

import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

import numpy as np
import torch
from numpy.typing import NDArray
from torch.nn.functional import binary_cross_entropy_with_logits, cross_entropy, dropout, one_hot, pad
from transformers import BertConfig, BertModel

from bot.understanding.encoder import HEADS, LAYERS, NEIGHBOURS, REACH, TOKENS_MAX, Floats

WIDTH = 384
STEPS_MAX, WARM_UP_STEPS = 4000, 40
GROUP_MIN = 24
GROUPS_IN_STEP, GROUPS_SORTED = 3, 100
"""A group has messages of about one length, which need little padding. A step has several lengths."""
ENCODER_RATE, FEATURES_RATE, OUTPUT_RATE = 1.2e-4, 1e-3, 2e-3
SMOOTHING = 0.03
TAGS_WEIGHT = 0.35
"""Of one word's tag, beside the intent of its request."""
DIVISION_WEIGHT = 4
"""Of the beginning of a second request, beside a tag. Only one word shows it."""
MISSED_URGENCY, FADING = 6, 0.8
"""Nine messages in ten soon teach nothing. So an example comes so many more times if it was misread. That
fades each time it comes."""
EXCLUDED = -1e4
NO_WORD = -1


@dataclass(frozen=True, slots=True)
class Cases:
    """The training messages with their right outputs."""

    pieces: NDArray[np.int32]
    """A row for each piece of all messages: its id, the bits of its features, its request within the message,
    its tag, and whether it begins a span. The request is `NO_WORD` unless the piece begins a word."""
    messages: NDArray[np.int32]
    """A row for each message: its number of pieces, its example, and the feature of the last command."""
    requests: NDArray[np.int32]
    """For both requests of each message: the intent, and its rows of `allowed_intents` and `allowed_tags`."""
    allowed_intents: NDArray[np.bool]
    allowed_tags: NDArray[np.bool]
    shared_rows: Floats
    """The weights of each output are this sum of trained rows."""
    known_outputs: NDArray[np.bool]
    """Those that a trained tagger already has."""


class Network(torch.nn.Module):
    """The word embeddings stay as they are, so words that no example has keep their neighbours."""

    def __init__(self, weights: Mapping[str, Floats], shared_rows: Floats) -> None:
        super().__init__()
        settings = {
            "vocab_size": len(weights["embeddings.word_embeddings.weight"]),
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
        self.features = torch.nn.Linear(weights["features.weight"].shape[1], WIDTH)
        self.neighbours = torch.nn.Linear(len(NEIGHBOURS) * WIDTH, WIDTH)
        self.classifier = torch.nn.Linear(WIDTH, len(shared_rows)).requires_grad_(False)
        self.load_state_dict(
            {name: torch.tensor(weights[name.removeprefix("bert.")]) for name in self.state_dict()}
        )
        self.bert.embeddings.word_embeddings.requires_grad_(False)
        self.sums = torch.nn.Buffer(torch.tensor(shared_rows), persistent=False)
        self.rows = torch.nn.Parameter(torch.zeros(shared_rows.shape[1], WIDTH + 1))

    def forward(self, ids: torch.Tensor, features: torch.Tensor, is_piece: torch.Tensor) -> torch.Tensor:
        embedded = self.bert.embeddings.word_embeddings(ids) + self.features(features)
        padded = pad(embedded * is_piece[..., None], (0, 0, REACH, REACH))
        around = [padded.narrow(1, REACH + step, ids.shape[1]) for step in NEIGHBOURS]
        embedded = dropout(embedded + self.neighbours(torch.cat(around, -1)), 0.1, self.training)
        states = self.bert(inputs_embeds=embedded, attention_mask=is_piece).last_hidden_state
        return torch.nn.functional.linear(states, *self._classifier())

    def freeze(self, known_outputs: torch.Tensor) -> None:
        """Only the other outputs learn from now on."""
        self.eval().requires_grad_(False).rows.requires_grad_()
        self.sums[:, self.sums[known_outputs].any(0)] = 0

    def weights(self) -> dict[str, Floats]:
        tensors = dict(zip(("classifier.weight", "classifier.bias"), self._classifier(), strict=True))
        return {
            name.removeprefix("bert."): each.detach().cpu().numpy()
            for name, each in (self.state_dict() | tensors).items()
            if name != "rows"
        }

    def _classifier(self) -> tuple[torch.Tensor, torch.Tensor]:
        learned = self.sums @ self.rows
        return self.classifier.weight + learned[:, :-1], self.classifier.bias + learned[:, -1]


class Lessons:
    """Draws groups of messages, and says how wrong the network is about them."""

    def __init__(self, cases: Cases, word_features: int) -> None:
        self._pieces, self._requests = torch.tensor(cases.pieces).long(), torch.tensor(cases.requests).long()
        self._lengths, self._examples, self._last_commands = torch.tensor(cases.messages).long().T
        self._starts = self._lengths.cumsum(0) - self._lengths
        self._allowed_intents = torch.tensor(cases.allowed_intents)
        self._allowed_tags = torch.tensor(cases.allowed_tags)
        self._bits = 1 << torch.arange(word_features)
        self._urgency = torch.zeros(int(self._examples.max()) + 1)

    def groups(self, size: int) -> Iterator[torch.Tensor]:
        while True:
            shares = 1 + self._urgency[self._examples]
            drawn = torch.multinomial(shares, GROUPS_SORTED * size, replacement=True)
            groups = drawn[self._lengths[drawn].argsort()].view(GROUPS_SORTED, size)
            yield from groups[torch.randperm(GROUPS_SORTED)]

    def loss(self, network: Network, group: torch.Tensor) -> torch.Tensor:
        places = self._places(group)
        losses = self._losses(self._outputs(network, group, places), group, places)
        examples, missed = self._examples[group], MISSED_URGENCY * (losses.detach() - 0.5).clamp(0, 1)
        self._urgency[examples] = torch.maximum(missed, FADING * self._urgency[examples])
        return losses.mean()

    def _places(self, group: torch.Tensor) -> torch.Tensor:
        """The rows of the messages' pieces, and -1 for padding."""
        steps = torch.arange(int(self._lengths[group].max()))
        return torch.where(steps < self._lengths[group, None], self._starts[group, None] + steps, -1)

    def _outputs(self, network: Network, group: torch.Tensor, places: torch.Tensor) -> torch.Tensor:
        ids, bits = self._pieces[places, :2].unbind(-1)
        features = one_hot(self._last_commands[group] + 1, network.features.in_features + 1)[:, None, 1:]
        features = features + pad(bits[..., None] & self._bits > 0, (0, features.shape[2] - len(self._bits)))
        outputs: torch.Tensor = network(ids, features.float(), places >= 0)
        return outputs

    def _losses(self, outputs: torch.Tensor, group: torch.Tensor, places: torch.Tensor) -> torch.Tensor:
        """As in the chat, only the intents of the writer's role compete, and only the tags of the intent."""
        request, tags, begins = self._pieces[places, 2:].unbind(-1)  # the last piece begins no word
        intents, intent_sets, tag_sets = self._requests[group].unbind(-1)
        begins_request, begins_span, of_intents, of_tags = torch.split(
            outputs, [1, 1, self._allowed_intents.shape[1], self._allowed_tags.shape[1]], -1
        )

        members = (request[:, None] == torch.arange(2)[:, None]).float()
        means = members @ of_intents / members.sum(-1, keepdim=True).clamp(min=1)
        allowed = self._allowed_intents[intent_sets]
        targets = SMOOTHING * allowed / allowed.sum(-1, keepdim=True)
        targets += (1 - SMOOTHING) * one_hot(intents, allowed.shape[-1])
        by_request = cross_entropy(means.masked_fill(~allowed, EXCLUDED).mT, targets.mT, reduction="none")

        allowed = self._allowed_tags[tag_sets.gather(1, request.clamp(min=0))]
        by_word = cross_entropy(of_tags.masked_fill(~allowed, EXCLUDED).mT, tags, reduction="none")
        by_word += binary_cross_entropy_with_logits(begins_span[..., 0], begins.float(), reduction="none")
        by_word += DIVISION_WEIGHT * binary_cross_entropy_with_logits(
            begins_request[..., 0], (members[:, 1].cumsum(1) == 1).float(), reduction="none"
        )

        return (by_request * members.any(-1)).sum(1) + TAGS_WEIGHT * (by_word * members.sum(1)).sum(1)


def fine_tuned(
    weights: Mapping[str, Floats], cases: Cases, word_features: int, lessons_count: int
) -> dict[str, Floats]:
    """Learns from so many messages, which are drawn from the cases."""
    size = max(GROUP_MIN, lessons_count // (STEPS_MAX * GROUPS_IN_STEP))
    steps = max(1, lessons_count // (size * GROUPS_IN_STEP))
    torch.manual_seed(0)
    torch.set_flush_denormal(True)
    torch.set_float32_matmul_precision("high")
    with torch.accelerator.current_accelerator(check_available=True) or torch.device("cpu"):
        network = Network(weights, cases.shared_rows).train()
        if cases.known_outputs.any():
            network.freeze(torch.tensor(cases.known_outputs))
        lessons = Lessons(cases, word_features)
        rates = [
            {"params": [*network.bert.parameters(), *network.neighbours.parameters()], "lr": ENCODER_RATE},
            {"params": network.features.parameters(), "lr": FEATURES_RATE},
            {"params": [network.rows], "lr": OUTPUT_RATE},
        ]
        optimiser = torch.optim.AdamW(rates, betas=(0.9, 0.99), fused=True)
        schedule = torch.optim.lr_scheduler.LambdaLR(
            optimiser, lambda step: min((step + 1) / WARM_UP_STEPS, 1, 1.2 * (1 - step / steps))
        )
        groups, began = lessons.groups(size), time.monotonic()
        for step in range(1, steps + 1):
            optimiser.zero_grad()
            loss = torch.stack([lessons.loss(network, next(groups)) for _number in range(GROUPS_IN_STEP)])
            torch.autograd.backward(loss.sum())
            torch.nn.utils.clip_grad_norm_(network.parameters(), 1.0)
            optimiser.step()
            schedule.step()
            if step % 200 == 0:
                minutes = (time.monotonic() - began) / 60 * (steps - step) / step
                print(f"step {step} of {steps}: loss {loss.mean():.2f}, {minutes:.1f} min left", flush=True)
    return network.weights()
