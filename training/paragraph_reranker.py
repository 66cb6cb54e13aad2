"""Teaches the reranker its third output: whether a whole paragraph answers a message, also a follow-up.

The other two outputs are trained to stay as they are, so that their calibration still holds.
"""

import copy
import random
import re
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

import torch

from training import SEED
from training.courses import written_courses
from training.data import ANSWERS, HARD_NEGATIVES, read_pairs
from training.lecture_questions import Message, Notes, book_notes, lecture_notes
from training.loop import Schedule, begin_run, train
from training.reranker import load_trainable, outputs_for, pack, unpack
from training.reranker_data import Pair
from tutor.backends.base import with_earlier_turn
from tutor.backends.encoder_weights import load_tokenizer
from tutor.keywords import Bm25, terms
from tutor.units import under_heading, windows

STEPS = 640
LEARNING_RATE = 6e-5
NEGATIVES = 3
SIMILAR_TEXTS = 4
"""Wrong answers are drawn from the neighbours, and from so many of the best matches by words."""
POINTWISE_WEIGHT, DRIFT_WEIGHT = 0.5, 0.5
"""Relative to the loss of the choice among a message's paragraphs."""
KEPT_OF_COURSES, KEPT_OF_BOOKS = 16, 8
"""Pairs in each step whose first two outputs must not drift."""

_WHY = re.compile(r"\b(?:why|how come|if|what happens)\b", re.IGNORECASE)


class Example(NamedTuple):
    notes: Notes
    message: Message
    earlier: Message | None

    def pairs(self, source: random.Random) -> list[Pair]:
        """A paragraph that answers, then others: a neighbour, similar ones, and the earlier answer."""
        notes, (text, answers), earlier = self
        right = source.choice(sorted(answers))
        scores = notes.words.scores(terms(f"{earlier.text} {text}" if earlier else text))
        wrong = [at for at in range(len(scores)) if at not in answers]
        beside = source.choice(sorted(wrong, key=lambda at: abs(at - right))[:2] or [right])
        similar = sorted(wrong, key=lambda at: -scores[at])[:SIMILAR_TEXTS]
        source.shuffle(similar)
        before = sorted(earlier.answers - answers)[:1] if earlier else []
        drawn = list(dict.fromkeys([right, *before, beside, *similar]))[: 1 + NEGATIVES]
        query = with_earlier_turn(earlier.text if earlier else "", text)
        return [Pair(query, notes.texts[at], at == right) for at in drawn]


def tune_on_paragraphs(
    data: Path, notes: Path, base: Path, start: Path, out: Path, minutes: float | None
) -> None:
    """Continues from the packed model in `start`, and writes the result into `out`. Raises DataMissing."""
    work = begin_run(out)
    lectures, books = _examples(lecture_notes(notes, held_out=False)), _examples(book_notes(data))
    reasons = [each for each in books if not each.earlier and _WHY.search(each.message.text)]
    follow_ups = [each for each in books if each.earlier]
    in_each_step = (lectures, 2), (reasons, 3), (follow_ups, 2), (books, 1)
    print("lecture notes, reasons, follow-ups, books:", *(len(each) for each, _ in in_each_step), flush=True)
    of_courses = list(_course_pairs())
    rows = (row for name in (ANSWERS[0], HARD_NEGATIVES[0]) for row in read_pairs(data / name))
    of_books = [Pair(question, text, None) for question, text, _ in rows]
    model, tokenizer = load_trainable(base), load_tokenizer(base)
    unpack(start, model)
    original = copy.deepcopy(model).requires_grad_(False)
    model.classifier = torch.nn.Linear(model.config.hidden_size, 3)
    model.classifier.load_state_dict(
        {name: rows[[0, 1, 0]] for name, rows in original.classifier.state_dict().items()}
    )

    def loss(step: int) -> tuple[torch.Tensor, int]:
        source = random.Random(f"{SEED}:{step}")  # noqa: S311

        def drawn[T](some: Sequence[T], count: int) -> list[T]:
            return source.sample(some, min(count, len(some)))

        groups = [each.pairs(source) for some, count in in_each_step for each in drawn(some, count)]
        kept = drawn(of_courses, KEPT_OF_COURSES) + drawn(of_books, KEPT_OF_BOOKS)
        outputs, tokens = outputs_for(model, tokenizer, [*kept, *(pair for each in groups for pair in each)])
        before, _ = outputs_for(original, tokenizer, kept)
        drift = torch.nn.functional.mse_loss(outputs[:2, : len(kept)], before)
        return _choice_loss(outputs[2, len(kept) :], groups) + DRIFT_WEIGHT * drift, tokens

    train(model, loss, Schedule("paragraphs", STEPS, minutes, LEARNING_RATE, 0.3), work)
    for name, digest in pack(model, base, out).items():
        print(f"wrote {out / name} (sha256 {digest})", flush=True)


def _choice_loss(log_odds: torch.Tensor, groups: Sequence[Sequence[Pair]]) -> torch.Tensor:
    labels = torch.tensor([float(bool(pair.answers)) for each in groups for pair in each])
    choices = [-each.log_softmax(0)[0] for each in torch.split(log_odds, [*map(len, groups)])]
    pointwise = torch.nn.functional.binary_cross_entropy_with_logits(log_odds, labels)
    return torch.stack(choices).mean() + POINTWISE_WEIGHT * pointwise


def _examples(courses: Iterable[Notes]) -> list[Example]:
    return [
        Example(notes, message, messages[0] if at else None)
        for notes in courses
        for messages in notes.conversations
        for at, message in enumerate(messages)
    ]


def _course_pairs() -> Iterator[Pair]:
    """The questions about syllabi and FAQs, with the windows and units that match their words best."""
    for course in written_courses(held_out=False):
        found = [(each.heading, window) for each in course.passages for window in windows(each.text)]
        for texts in (
            [under_heading(heading, window.text) for heading, window in found],
            [under_heading(heading, unit.in_context) for heading, window in found for unit in window.units],
        ):
            words = Bm25([terms(each) for each in texts])
            for query in course.queries:
                best = sorted(zip(words.scores(terms(query.text)), texts, strict=True))[-SIMILAR_TEXTS:]
                yield from (Pair(query.text, text, None) for _, text in best)
