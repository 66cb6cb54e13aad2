"""Fits the check that decides which short answers are shown.

`write_drafts` writes drafts about held-out courses into a file. A person or a language model then sets
"right" and "misleading" in each line, and `fit_check` learns from these labels.
"""

import json
import random
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import groupby, islice
from operator import itemgetter
from pathlib import Path
from typing import Any

import torch

from tutor.cancellation import Stop
from tutor.draft_check import CHECK_FILE, MEASURES, CandidateAnswer, Check
from tutor.index import Index
from tutor.pipeline import Pipeline
from tutor.short_answer import ShortAnswers
from tutor.training import SEED
from tutor.training.calibrate import feature_matrix, held_out_cases, logistic_regression
from tutor.training.data import HARD_NEGATIVES, DataMissing, read_pairs
from tutor.types import Passage, Question

CASES = 2_000
CASES_PER_HARD_NEGATIVE = 4
PRECISION_MIN = 0.89
"""Share of right answers among those shown. It is about 0.03 higher for the demo courses, whose sentences are
easier."""
MISLEADING_WEIGHT = 2.0
"""The weight of a misleading draft, relative to one that is merely useless."""
CHECK_REGULARIZATION = 0.02
FOLDS = 10


def write_drafts(
    pipeline: Pipeline, short_answers: ShortAnswers, questions: Iterable[Question], count: int, file: Path
) -> None:
    """Writes a JSON line for each draft, until `count` questions had quotes as their answer."""
    asked = 0
    with file.open("w", encoding="utf-8") as lines:
        for question in questions:
            result, *_ = pipeline.results(question, Stop())
            if result.evidence is None:
                continue
            best = result.ranking[0]
            for draft in short_answers.drafts(
                result.query.core, result.evidence, best.probability, best.lead, Stop()
            ):
                line = {
                    "question": result.query.core,
                    "evidence": str(result.evidence),
                    "draft": draft.text,
                    "measures": {name: round(value, 4) for name, value in draft.measures.items()},
                    "right": None,
                    "misleading": False,
                }
                lines.write(json.dumps(line, ensure_ascii=False) + "\n")
            asked += 1
            print(f"\r{asked} of {count} questions", end="", flush=True)
            if asked == count:
                break
    print()


def held_out_questions(folder: Path, index: Index | None) -> Iterator[Question]:
    """Questions about the held-out courses, including unanswerable ones; and some with a text that nearly
    answers or contradicts them."""
    cases = held_out_cases(folder, index, CASES)
    random.Random(SEED).shuffle(cases)  # noqa: S311
    hard_negatives = read_pairs(folder / HARD_NEGATIVES[1])
    for number, case in enumerate(cases):
        yield Question(case.labelled.text, case.passages)
        for query, evidence, _ in islice(hard_negatives, int(number % CASES_PER_HARD_NEGATIVE == 0)):
            heading, _, text = evidence.partition(": ")
            yield Question(query, (Passage("", "", "", heading, text, 1.0),))


def fit_check(file: Path, out: Path) -> None:
    """Writes check.json into `out`, and prints how many short answers it would show.

    The threshold is the lowest at which PRECISION_MIN of the shown answers are right, estimated by
    cross-validation over the questions. Raises DataMissing.
    """
    drafts = [json.loads(line) for line in file.read_text(encoding="utf-8").splitlines()]
    drafts = [draft for draft in drafts if draft["right"] is not None]
    questions = sorted({draft["question"] for draft in drafts})
    if len(questions) < FOLDS:
        raise DataMissing(f"{file} has judged drafts for {len(questions)} questions; {FOLDS} are needed")
    random.Random(SEED).shuffle(questions)  # noqa: S311
    fold = {question: number % FOLDS for number, question in enumerate(questions)}
    best: dict[str, tuple[float, bool]] = {}
    for held_out in range(FOLDS):
        fitted = _fit([draft for draft in drafts if fold[draft["question"]] != held_out], 0.5)
        for draft in drafts:
            if fold[draft["question"]] == held_out:
                result = (
                    fitted.probability(CandidateAnswer(draft["draft"], draft["measures"])),
                    draft["right"],
                )
                best[draft["question"]] = max(best.get(draft["question"], result), result, key=itemgetter(0))
    threshold, shown = _threshold(sorted(best.values(), reverse=True))
    fitted = _fit(drafts, threshold)
    weights = {name: round(weight, 4) for name, weight in fitted.weights.items()}
    stored = {"weights": weights, "bias": round(fitted.bias, 4), "threshold": round(threshold, 4)}
    (out / CHECK_FILE).write_text(json.dumps(stored, indent=2) + "\n", encoding="utf-8")
    right = sum(is_right for _, is_right in best.values())
    print(f"{len(best)} questions: the best draft is right for {right}; {shown} short answers would be shown")


def _threshold(best: Sequence[tuple[float, bool]]) -> tuple[float, int]:
    """The threshold, and how many questions reach it. `best`: for each question the probability of its
    best draft and whether that is right, highest first."""
    result, count, right = (1.0, 0), 0, 0
    for probability, tied in groupby(best, key=itemgetter(0)):
        labels = [is_right for _, is_right in tied]
        count, right = count + len(labels), right + sum(labels)
        if right >= PRECISION_MIN * count:
            result = probability, count
    return result


def _fit(drafts: Sequence[Mapping[str, Any]], threshold: float) -> Check:
    features = feature_matrix([draft["measures"] for draft in drafts], list(MEASURES))
    labels = torch.tensor([float(draft["right"]) for draft in drafts], dtype=torch.float64)
    counts = Counter(draft["question"] for draft in drafts)  # so that all questions count alike
    shares = [
        (MISLEADING_WEIGHT if each.get("misleading") else 1.0) / counts[each["question"]] for each in drafts
    ]
    *weights, bias = logistic_regression(features, labels, CHECK_REGULARIZATION, torch.tensor(shares))
    return Check(dict(zip(MEASURES, weights, strict=True)), bias, threshold)
