"""Fine-tunes the embedding model with a low-rank adapter.

A step is about one course: each question has to pick the windows that answer it from the course's others, or
the questions that ask the same from those on the same topic. Each line of a file in same_questions/ has four
questions, separated by tabs, that ask the same; neighbouring lines share their topic.
"""

import random
from collections.abc import Sequence
from itertools import chain
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Final, NamedTuple

import numpy as np
import torch
from tokenizers import Tokenizer
from torch.nn.utils.rnn import pad_sequence
from transformers import BertModel

from training import SEED
from training.courses import LabelledCourse, book_courses, written_courses
from training.loop import BERT_OPTIONS, Schedule, begin_run, each_once, in_batches, train
from training.low_rank import adapt_encoder
from tutor.backends.embedder import ADAPTER, TOKENS_MAX, Embedder, convert
from tutor.backends.encoder_weights import load_tokenizer
from tutor.cancellation import Stop
from tutor.index import Index
from tutor.similar_questions import SIMILAR_MIN, similarities_of
from tutor.units import under_heading, windows
from tutor.wording import expand_shorthand

SAME_QUESTIONS: Final = Path(__file__).with_name("same_questions")
HELD_OUT: Final = SAME_QUESTIONS / "held-out.tsv"
EPOCHS = 3
BOOKS = 30
QUESTIONS_MAX = 48
WINDOWS_MAX = 40
"""The limits for one training step."""
LINES = 16
"""A step has this many lines of a file in SAME_QUESTIONS."""
LEARNING_RATE = 6e-4
TEMPERATURE = 0.05
FORWARD_TEXTS = 16
"""Texts of similar length in a forward pass."""


class Batch(NamedTuple):
    questions: Sequence[str]
    texts: Sequence[str]
    """Empty if the questions are compared with each other."""
    belong: Sequence[Sequence[bool]]
    """For each question, the texts that should be closest."""


def tune_embedder(folder: Path, base: Path, out: Path, minutes: float | None) -> None:
    """Fine-tunes the model in `base` and writes its adapter into `out`. Resumes from its checkpoint.
    `folder`: the training data."""
    work = begin_run(out)
    books = book_courses(folder, held_out=False)
    sources: list[LabelledCourse | Batch] = [
        *written_courses(held_out=False),
        *random.Random(SEED).sample(books, min(BOOKS, len(books))),  # noqa: S311
        *chain.from_iterable(
            _same_batches(each) for each in sorted(SAME_QUESTIONS.glob("*.tsv")) if each != HELD_OUT
        ),
    ]
    is_fast = torch.cpu._is_avx512_bf16_supported()  # then half precision is more than twice as fast
    model = BertModel.from_pretrained(
        base, dtype=torch.bfloat16 if is_fast else torch.float32, **BERT_OPTIONS
    ).requires_grad_(False)
    adapter = adapt_encoder(model.encoder.layer, 0)
    tokenizer = load_tokenizer(base)
    tokenizer.enable_truncation(TOKENS_MAX)
    draw = each_once(sources)

    def loss(step: int) -> tuple[torch.Tensor, int]:
        random_source = random.Random(f"{SEED}:{step}")  # noqa: S311
        source = draw(random_source, step)
        return _loss(
            model, tokenizer, source if isinstance(source, Batch) else _course_batch(source, random_source)
        )

    train(adapter, loss, Schedule("embedding", EPOCHS * len(sources), minutes, LEARNING_RATE, 0.25), work)
    print(f"wrote {out / ADAPTER} (sha256 {adapter.save(out / ADAPTER, {})})")
    with TemporaryDirectory() as converted:
        convert(out / ADAPTER, base, Path(converted))
        precision, recall = measure_similar(Index(Embedder(Path(converted))))
    print(f"similar questions: precision {precision:.2f}, recall {recall:.2f}")


def measure_similar(index: Index) -> tuple[float, float]:
    """For the pairs of held-out questions: the share of the similar ones that ask the same, and the
    reverse."""
    groups = read_same_questions(HELD_OUT)
    questions = [each for group in groups for each in group]
    lines = np.repeat(range(len(groups)), [*map(len, groups)])
    similar = np.triu(similarities_of(index, questions, questions, Stop()) >= SIMILAR_MIN, 1)
    same = np.triu(lines[:, None] == lines, 1)
    found = int((similar & same).sum())
    return found / max(1, int(similar.sum())), found / int(same.sum())


def read_same_questions(file: Path) -> list[list[str]]:
    return [line.split("\t") for line in file.read_text(encoding="utf-8").splitlines() if "\t" in line]


def _same_batches(file: Path) -> list[Batch]:
    batches = []
    for groups in in_batches(read_same_questions(file), LINES):
        asked = [(number, each) for number, group in enumerate(groups) for each in group]
        belong = [[one == other for other, _ in asked] for one, _ in asked]
        batches.append(Batch([expand_shorthand(each) for _, each in asked], (), belong))
    return batches


def _course_batch(course: LabelledCourse, random_source: random.Random) -> Batch:
    """Some questions, the windows that answer them, and others."""
    every = [(passage, window) for passage in course.passages for window in windows(passage.text)]
    questions: list[tuple[str, set[int]]] = []
    chosen: set[int] = set()
    for query in random_source.sample(course.queries, len(course.queries)):
        gold = {at for at, (_, window) in enumerate(every) if any(map(query.is_answered_by, window.units))}
        if gold and len(chosen | gold) <= WINDOWS_MAX:
            questions.append((query.text, gold))
            chosen |= gold
        if len(questions) == QUESTIONS_MAX or (len(chosen) == WINDOWS_MAX and course.kind == "book"):
            break
    others = random_source.sample(range(len(every)), len(every))
    numbers = list(dict.fromkeys([*sorted(chosen), *others]))[:WINDOWS_MAX]
    return Batch(
        [text for text, _ in questions],
        [under_heading(every[at][0].heading, every[at][1].text) for at in numbers],
        [[at in gold for at in numbers] for _, gold in questions],
    )


def _loss(model: Any, tokenizer: Tokenizer, batch: Batch) -> tuple[torch.Tensor, int]:
    """The cross-entropy of choosing each text that belongs to a question among those that do not."""
    encoded = [torch.tensor(each.ids) for each in tokenizer.encode_batch([*batch.questions, *batch.texts])]
    order = sorted(range(len(encoded)), key=lambda at: len(encoded[at]))
    sums = []
    for numbers in in_batches(order, FORWARD_TEXTS):
        ids = pad_sequence([encoded[at] for at in numbers], batch_first=True)
        mask = ids != model.config.pad_token_id
        sums.append(
            (model(input_ids=ids, attention_mask=mask).last_hidden_state.float() * mask[..., None]).sum(1)
        )
    vectors = torch.nn.functional.normalize(torch.cat(sums)[torch.tensor(order).argsort()])
    questions, belong = vectors[: len(batch.questions)], torch.tensor(batch.belong)
    scores = questions @ (vectors[len(batch.questions) :] if batch.texts else questions).T / TEMPERATURE
    wrong = scores.masked_fill(belong, -1e4).logsumexp(1, keepdim=True)
    counted = belong if batch.texts else belong.clone().fill_diagonal_(False)
    entropy = torch.nn.functional.softplus(wrong - scores) * counted
    return (entropy.sum(1) / counted.sum(1).clamp(min=1)).mean(), sum(map(len, encoded))
