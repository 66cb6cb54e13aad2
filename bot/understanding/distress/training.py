"""The first stage of the training, which makes `model.npz`."""

import json
import string
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path
from random import Random

import torch
from huggingface_hub import hf_hub_download
from tokenizers import Tokenizer
from transformers import AutoModel, AutoTokenizer

from bot.understanding.distress import wording
from bot.understanding.distress.examples import Example, digest, examples
from bot.understanding.distress.model import FILE, as_read, save
from bot.understanding.encoder import LAYERS, TOKENS_MAX, Floats
from bot.understanding.examples.plain_text import plain_messages
from bot.understanding.intents import intents
from documents.language.words import folded

ENCODER = "sentence-transformers/paraphrase-multilingual-MiniLM-L12-v2"
WORD_LISTS = ("google-bert/bert-base-uncased", "google-bert/bert-base-german-cased")
"""Their vocabularies list English and German words, the frequent ones first."""
WORDS_OF_EACH = 14_000
EPOCHS = 3
BATCH = 32
RATE = 1e-4
SMOOTHING = 0.02
EVERYDAY_MESSAGES = 2_500
"""Each epoch has so many harmless messages from the example sentences of the commands."""
DOUBTFUL_COPIES = 5
_SPECIAL_TOKENS = 4

Batch = Sequence[tuple[list[int], Example]]


class Classifier(torch.nn.Module):
    """The first layers of the encoder, with the rows `pieces` of its word embeddings, which stay as they
    are."""

    def __init__(self, pieces: Sequence[int]) -> None:
        super().__init__()
        self.bert = AutoModel.from_pretrained(
            ENCODER, num_hidden_layers=LAYERS, hidden_act="quick_gelu", add_pooling_layer=False
        )
        embeddings = self.bert.embeddings
        for name, rows in (("word_embeddings", list(pieces)), ("position_embeddings", range(TOKENS_MAX))):
            kept = getattr(embeddings, name).weight[rows].detach()
            setattr(
                embeddings, name, torch.nn.Embedding(len(kept), kept.shape[1], _weight=kept, _freeze=True)
            )
        self.classifier = torch.nn.Linear(self.bert.config.hidden_size, 2)

    def states(self, rows: Sequence[Sequence[int]]) -> tuple[torch.Tensor, torch.Tensor]:
        """Returns the last layer's states, and a mask that is 0 for padding."""
        ids = torch.nn.utils.rnn.pad_sequence([torch.tensor(row) for row in rows], True, -1)
        mask = (ids >= 0).float()
        return self.bert(ids.clamp(min=0), attention_mask=mask).last_hidden_state, mask

    def forward(self, rows: Sequence[Sequence[int]]) -> torch.Tensor:
        states, mask = self.states(rows)
        outputs: torch.Tensor = self.classifier((states * mask[..., None]).sum(1) / mask.sum(1, keepdim=True))
        return outputs


def frequent_words() -> Iterator[str]:
    for name in WORD_LISTS:
        listed = Path(hf_hub_download(name, "vocab.txt")).read_text(encoding="utf-8").split("\n")
        words = [word for word in listed if word.isalpha() and len(word) > 1 and folded(word).isascii()]
        yield from words[:WORDS_OF_EACH]


def small_tokenizer(texts: Sequence[str]) -> tuple[Tokenizer, list[int]]:
    """The encoder's tokenizer with only the pieces of these texts and of frequent words, and their old
    ids."""
    whole = AutoTokenizer.from_pretrained(ENCODER).backend_tokenizer
    whole.no_padding()
    letters = string.printable + "äöüß"
    used = {piece for text in (*texts, *frequent_words()) for piece in whole.encode(as_read(text)).ids}
    used |= {whole.token_to_id(letter) for letter in letters} - {None}
    pieces = sorted({*range(_SPECIAL_TOKENS), *used})
    described = json.loads(whole.to_str())
    described["model"]["vocab"] = [described["model"]["vocab"][piece] for piece in pieces]
    described["added_tokens"] = []
    described["truncation"]["max_length"] = TOKENS_MAX
    return Tokenizer.from_str(json.dumps(described)), pieces


def everyday_messages(random: Random, count: int | None = None) -> Iterator[Example]:
    """Makes harmless messages from `count` of the example sentences of the commands, or from all."""
    lines = [line for intent in intents().values() for line in intent.examples]
    for message in plain_messages(random.sample(lines, count or len(lines)), random):
        yield Example(message, 0.0)


def varied(example: Example, everyday: Sequence[Example], random: Random) -> Example:
    """Sometimes drops the punctuation, adds a typo, or joins the example with an everyday message."""
    text = example.text
    if random.random() < 0.3:
        text = text.translate(dict.fromkeys(map(ord, ".,?!'")))
    if random.random() < 0.15 and len(text) > 15:
        cut = random.randrange(len(text) - 1)
        text = (
            text[:cut] + random.choice(("", text[cut + 1] + text[cut])) + text[cut + random.choice((1, 2)) :]
        )
    if random.random() < 0.12 and example.target in {0, 1}:
        parts = random.sample([text, random.choice(everyday).text], 2)
        return Example(random.choice((" ", ". ", ", ")).join(parts), example.target)
    return replace(example, text=text)


def epoch(random: Random) -> list[Example]:
    everyday = list(everyday_messages(random, EVERYDAY_MESSAGES))
    doubtful = [each for each in examples() if 0 < each.target < 1] * (DOUBTFUL_COPIES - 1)
    messages = [varied(each, everyday, random) for each in (*examples(), *doubtful, *everyday)]
    return [replace(each, text=as_read(each.text)) for each in random.sample(messages, len(messages))]


def batches(messages: Sequence[Example], tokenizer: Tokenizer, random: Random) -> list[Batch]:
    """Messages of similar length are together."""
    encoded = [(tokenizer.encode(each.text).ids, each) for each in messages]
    encoded.sort(key=lambda each: len(each[0]) + 3 * random.random())
    found: list[Batch] = [encoded[start : start + BATCH] for start in range(0, len(encoded), BATCH)]
    return random.sample(found, len(found))


def train_wording(epochs: Sequence[Sequence[Example]]) -> Floats:
    """The linear model trains quickly, so it gets all everyday messages as well."""
    random = Random(1)  # noqa: S311
    everyday = [replace(each, text=as_read(each.text)) for each in everyday_messages(random)]
    messages = [*everyday, *(each for one_epoch in epochs for each in one_epoch)]
    return wording.train(random.sample(messages, len(messages)))


def loss_of(model: Classifier, batch: Batch) -> torch.Tensor:
    targets = torch.tensor([(each.target, float(each.language == "de")) for _ids, each in batch])
    counts = torch.tensor([(1.0, 0.2 * bool(each.language)) for _ids, each in batch])
    smoothed = targets * (1 - 2 * SMOOTHING) + SMOOTHING
    outputs = model([ids for ids, _example in batch])
    return torch.nn.functional.binary_cross_entropy_with_logits(outputs, smoothed, counts)


def fit[Step](
    model: Classifier,
    steps: Sequence[Step],
    rate: float,
    loss_of: Callable[[Classifier, Step], torch.Tensor],
) -> None:
    optimiser = torch.optim.AdamW([each for each in model.parameters() if each.requires_grad], fused=True)
    for step, batch in enumerate(steps):
        optimiser.param_groups[0]["lr"] = rate * min((step + 1) / 60, 1 - step / len(steps))
        optimiser.zero_grad()
        loss = loss_of(model, batch)
        torch.autograd.backward(loss)
        torch.nn.utils.clip_grad_norm_(model.parameters(), 1.0)
        optimiser.step()
        if step % 50 == 0:
            print(f"step {step} of {len(steps)}: loss {loss.item():.3f}", flush=True)


def train() -> None:
    random = Random(0)  # noqa: S311
    torch.manual_seed(0)
    everyday = [each.text for each in everyday_messages(random)]
    tokenizer, pieces = small_tokenizer([*(each.text for each in examples()), *everyday])
    model = Classifier(pieces).train()
    epochs, trained_on = [epoch(random) for _epoch in range(EPOCHS)], digest()
    by_wording = train_wording(epochs)
    steps = [batch for messages in epochs for batch in batches(messages, tokenizer, random)]
    fit(model, steps, RATE, loss_of)
    weights = {name.removeprefix("bert."): each.numpy() for name, each in model.state_dict().items()}
    save(by_wording, tokenizer, weights, trained_on)
    print(f"{FILE}: {len(pieces)} pieces, {FILE.stat().st_size // 1024} KB")
