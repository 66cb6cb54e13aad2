"""Fine-tunes GPT-2 on short answers, with a low-rank adapter (Hu et al., 2021) of a few megabytes.

The examples are the marked answers, and answers about books that are nearly as close to their sentence: a
model that paraphrases distorts. In most examples, the words that answer are marked, as they are when the
tutor answers. The answer finder's marks are sometimes wrong, so GPT-2 also learns when to write more or less
than they contain.
"""

import random
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import islice
from pathlib import Path
from typing import Any, NamedTuple

import torch
from tokenizers import Tokenizer
from transformers import GPT2LMHeadModel

from training import SEED
from training.data import ANSWERS, cached_rows, read_pairs
from training.loop import Schedule, begin_run, each_once, in_batches, sorted_batches, train
from training.low_rank import adapt_gpt2
from training.marked_answers import read_marked
from tutor.backends.gpt2_weights import ADAPTER
from tutor.drafting import END_OF_TEXT, Evidence, Finder, Span, permitted_words, prompt, words

FROZEN_LAYERS = 2
BATCH = 16
EPOCHS = 1
LEARNING_RATE = 7e-4
TOKENS_MAX = 140
UNMARKED_SHARE = 0.05
"""Of the examples, because free answers are written without the answer finder."""
TRUE_MARKS_SHARE = 0.55
"""Of the marked answers. The others get the marks of the answer finder."""
BOOK_EXAMPLES_MAX = 1_000
OWN_WORDS_MAX = 3
"""Of an answer about a book, before the words that it copies."""
RANGE_EXAMPLES = 64
"""Examples that determine the range of the activations."""
PROGRESS_EVERY = 1_000


class WrittenAnswer(NamedTuple):
    """An answer to learn. `span`: the words that it copies, if they are known."""

    question: str
    evidence: Evidence
    answer: str
    span: Span | None = None


@dataclass(frozen=True, slots=True)
class Example:
    """The token ids of a prompt and of its answer."""

    prompt: tuple[int, ...]
    answer: tuple[int, ...]

    def __len__(self) -> int:
        return len(self.prompt) + len(self.answer)


def train_short_answers(
    data: Path,
    base: Path,
    finder: Finder,
    out: Path,
    minutes: float | None,
    device: str = "cpu",
    start: Path | None = None,
) -> None:
    """Writes the adapter into `out`. Resumes from its checkpoint.

    `start`: the adapter of an earlier run, to continue from.
    """
    work = begin_run(out)
    tokenizer = Tokenizer.from_file(str(base / "tokenizer.json"))
    examples, held_out = (
        _examples(_written(data, is_held_out), finder, tokenizer, work / name)
        for name, is_held_out in (("training.jsonl", False), ("held_out.jsonl", True))
    )
    print(f"{len(examples):,} examples, {len(held_out):,} held out", flush=True)
    model = _load(base).requires_grad_(False)
    adapter = adapt_gpt2(model.transformer.h, FROZEN_LAYERS)
    if start is not None:
        adapter.load(start)
    model.to(device)
    batch = sorted_batches(each_once(examples), len, BATCH)
    schedule = Schedule("answers", EPOCHS * len(examples) // BATCH, minutes, LEARNING_RATE, 0.2)
    train(torch.nn.ModuleDict({"parts": adapter}), lambda step: _loss(model, batch(step)), schedule, work)
    ranges = _activation_ranges(model, held_out[:RANGE_EXAMPLES])  # the last matrix needs them for 8 bits
    digest = adapter.save(out / ADAPTER, {"ln_f.range": ranges.half()})
    print(f"wrote {out} (sha256 {digest}), held-out loss {held_out_loss(model, held_out):.3f}", flush=True)


def _load(base: Path) -> Any:
    """Loads GPT-2 in half precision, which is more than twice as fast on CPUs that support it."""
    model: Any = GPT2LMHeadModel.from_pretrained(
        base,
        dtype=torch.float32,
        activation_function="gelu_pytorch_tanh",  # the same function, but faster
        attn_implementation="eager",  # faster for short texts on a CPU
        resid_pdrop=0.0,
        embd_pdrop=0.0,
        attn_pdrop=0.0,
        use_cache=False,
    )
    # The mean shifts all logits alike, by about 100, where half precision has steps of 0.5.
    embeddings = model.lm_head.weight.detach()
    model.lm_head.weight = torch.nn.Parameter(embeddings - embeddings.mean(0))
    return model.bfloat16()


def _written(data: Path, held_out: bool) -> Iterator[WrittenAnswer]:
    for sentence in read_marked(held_out=held_out):
        for each in sentence.answers:
            yield WrittenAnswer(each.question, sentence.evidence, each.answer, each.span)
    about_books = (
        WrittenAnswer(question, Evidence.parse(text), answer)
        for question, text, answer in read_pairs(data / ANSWERS[held_out])
        if _is_copied(answer, text)
    )
    yield from islice(about_books, BOOK_EXAMPLES_MAX)


def _is_copied(answer: str, text: str) -> bool:
    """Whether `text` has all words of `answer` in a row, except the first OWN_WORDS_MAX."""
    copied = " ".join(words(answer)[OWN_WORDS_MAX:])
    return not copied or f" {copied} " in f" {' '.join(words(text))} "


def _examples(
    written: Iterable[WrittenAnswer], finder: Finder, tokenizer: Tokenizer, cache: Path
) -> list[Example]:
    """Marking takes minutes, so the prompts are cached."""
    pairs = cached_rows(cache, lambda: _prompts(written, finder))
    end = int(tokenizer.token_to_id(END_OF_TEXT) or 0)
    prompts = tokenizer.encode_batch([text for text, _ in pairs])
    answers = tokenizer.encode_batch([f" {answer}" for _, answer in pairs])
    encoded = (Example(tuple(p.ids), (*a.ids, end)) for p, a in zip(prompts, answers, strict=True))
    return [each for each in encoded if len(each) <= TOKENS_MAX]


def _prompts(written: Iterable[WrittenAnswer], finder: Finder) -> Iterator[tuple[str, str]]:
    """Each with its answer. Skips answers with words that the tutor would not permit."""
    random_source = random.Random(SEED)  # noqa: S311
    for number, (question, evidence, answer, true_span) in enumerate(written, start=1):
        if number % PROGRESS_EVERY == 0:
            print(f"{number:,} examples marked", flush=True)
        if not permitted_words(question, str(evidence)).issuperset(words(answer)):
            continue
        if random_source.random() < UNMARKED_SHARE:
            span = None
        elif true_span and random_source.random() < TRUE_MARKS_SHARE:
            span = true_span
        else:
            span = evidence.find_answer(finder, question)
        yield prompt(question, evidence.marked(span) if span else str(evidence)), answer


def _loss(model: Any, batch: Sequence[Example]) -> tuple[torch.Tensor, int]:
    width = max(map(len, batch)) - 1
    ids = torch.tensor([[*e.prompt, *e.answer[:-1], *[0] * (width + 1 - len(e))] for e in batch])
    rows = torch.tensor([row for row, e in enumerate(batch) for _ in e.answer])
    positions = torch.tensor([len(e.prompt) - 1 + at for e in batch for at in range(len(e.answer))])
    targets = torch.tensor([token for e in batch for token in e.answer])
    ids, rows, positions, targets = (each.to(model.device) for each in (ids, rows, positions, targets))
    hidden = model.transformer(input_ids=ids).last_hidden_state  # needs no mask: padding is on the right
    logits = model.lm_head(hidden[rows, positions])
    return torch.nn.functional.cross_entropy(logits.float(), targets), ids.numel()


@torch.inference_mode()
def _activation_ranges(model: Any, batch: Sequence[Example]) -> torch.Tensor:
    """The largest absolute value of each activation. Skips the first token, whose activations are extreme."""
    sizes = []
    for each in batch:
        ids = torch.tensor([[*each.prompt, *each.answer]], device=model.device)
        sizes.append(model.transformer(input_ids=ids).last_hidden_state[0, 1:].abs())
    return torch.cat(sizes).amax(0)


@torch.inference_mode()
def held_out_loss(model: Any, held_out: Sequence[Example]) -> float:
    batches = in_batches(sorted(held_out, key=len), BATCH)
    return sum(_loss(model, batch)[0].item() for batch in batches) / len(batches)
