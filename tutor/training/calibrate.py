"""Fits calibration.json on students' questions, and reports what the reranker adds to the lexical features.

Half of the held-out courses are for fitting, the other half for the report.
"""

from __future__ import annotations

import json
import math
import random
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import NamedTuple

import torch

from tutor.backends.base import Backend, Relevance, RerankRequest
from tutor.backends.cross_encoder import CrossEncoder
from tutor.cancellation import Stop
from tutor.drafting import Finder
from tutor.evaluation.statistics import McNemar, auroc, mcnemar
from tutor.features import FEATURES, LEXICAL_FEATURES, RERANKER_FEATURES, Features, with_relevance
from tutor.pipeline import SHORTLIST_SIZE, Shortlist, contradiction, find_in_best, reread
from tutor.ranking import (
    CALIBRATION_FILE,
    Calibration,
    Calibrations,
    Ranking,
    log_odds,
    rank,
    save_calibrations,
)
from tutor.training import SEED, data, student_questions
from tutor.training.student_questions import Case, course_cases

ANSWERED_SHARE = 0.82
"""Share of the answerable questions above the threshold. The gate is 0.80; the margin is for other
courses."""
CONFIRMED_SHARE = 0.83
"""The same with the answer finder. With more, over a tenth of the demo courses' unanswerable questions get a
quote."""
FALSE_POSITIVE_RATE = 0.01
"""Share of students' questions, which rarely have a false premise, in which one is detected."""
SIGNIFICANCE = 0.05
"""The reranker gets no weight unless it is better than the lexical features at this level."""
REGULARIZATION = 1e-3

Column = tuple[float, ...]
"""A linear combination of the features, which gets one weight."""


@dataclass(frozen=True, slots=True)
class LabelledFeatures:
    """The features of a question's candidates; `gold` marks those that answer it."""

    features: tuple[Features, ...]
    gold: tuple[bool, ...]
    answerable: bool


def calibrate(
    folder: Path, reranker: Path, verifier: CrossEncoder, finder: Finder, out: Path, reranked: int
) -> None:
    """Writes calibration.json into `out`; prints progress, a table, and the metrics as one JSON line.

    `reranked`: the maximum number of questions for the reranker in each half. Raises DataMissing and
    ModelUnusable.
    """
    data.check(folder, (*data.FILES, data.ANSWERS[1], data.HARD_NEGATIVES[1]))
    backend = CrossEncoder(reranker)
    random_source = random.Random(SEED)  # noqa: S311
    halves = _split_cases(folder, random_source)
    print(f"{len(halves[0])} questions to fit, {len(halves[1])} to report on", flush=True)
    lexical_rows = [[_features_of(case, range(len(case.candidates))) for case in half] for half in halves]
    lexical = fit_calibration(lexical_rows[0], LEXICAL_FEATURES)
    samples = [random_source.sample(half, min(reranked, len(half))) for half in halves]
    print(f"reranking for {sum(map(len, samples))} questions", flush=True)
    shortlists = [[_shortlist(case, lexical) for case in half] for half in samples]
    rows = [
        [_rerank(case, shortlist, backend) for case, shortlist in zip(half, listed, strict=True)]
        for half, listed in zip(samples, shortlists, strict=True)
    ]
    combined = fit_reranker_calibration(lexical, rows[0], RERANKER_FEATURES)
    rankings = [
        (shortlist, rank(shortlist.candidates, row.features, combined))
        for shortlist, row in zip(shortlists[0], rows[0], strict=True)
        if shortlist.candidates
    ]
    combined = replace(
        combined,
        contradiction=contradiction_threshold(rankings, verifier, None),
        contradiction_with_finder=contradiction_threshold(rankings, verifier, finder),
    )
    labelled = [row for row in rows[0] if row.features]
    combined = fit_finder(
        combined,
        [_with_finder(*each, row.answerable, finder) for each, row in zip(rankings, labelled, strict=True)],
    )
    report = {"words": _report(lexical_rows[1], lexical), "relevance": _report(rows[1], combined)}
    test = _compare(rows[1], combined, lexical)
    print(f"the reranker finds {test.first_only} answers that words miss, and misses {test.second_only}")
    is_better = test.first_only > test.second_only and test.p < SIGNIFICANCE
    save_calibrations(out / CALIBRATION_FILE, Calibrations(lexical, combined if is_better else lexical))
    for name, figures in report.items():
        print(name.ljust(11), "  ".join(f"{figure} {value:.3f}" for figure, value in figures.items()))
    report["pairs"] = _report_on_pairs(folder, verifier, combined.contradiction)
    print("pairs".ljust(11), "  ".join(f"{figure} {value:.3f}" for figure, value in report["pairs"].items()))
    print(json.dumps({"fitted_on": len(halves[0]), "held_out": len(halves[1]), **report}))


def contradiction_threshold(
    rankings: Sequence[tuple[Shortlist, Ranking]], verifier: Backend, finder: Finder | None
) -> float:
    """The log odds that FALSE_POSITIVE_RATE of the questions reach."""
    scores = sorted(contradiction(*each, verifier, finder, Stop()) for each in rankings)
    return round(scores[-1 - int(FALSE_POSITIVE_RATE * len(scores))], 4)


class BestSentence(NamedTuple):
    """Of a question, chosen with the answer finder's help."""

    log_odds: float
    """That it answers, without the finder."""
    found: float
    """The finder's score."""
    answerable: bool


def _with_finder(shortlist: Shortlist, ranking: Ranking, answerable: bool, finder: Finder) -> BestSentence:
    ranking = reread(shortlist, ranking, finder, Stop())
    found = find_in_best(shortlist, ranking, finder)
    return BestSentence(log_odds(ranking.best_probability), found.score if found else 0.0, answerable)


def fit_finder(fitted: Calibration, questions: Sequence[BestSentence]) -> Calibration:
    """Fits what the answer finder adds to the log odds that the best sentence answers. CONFIRMED_SHARE of the
    answerable questions reach the threshold."""
    scores = torch.tensor([(each.log_odds, each.found) for each in questions], dtype=torch.float64)
    answerable = torch.tensor([each.answerable for each in questions], dtype=torch.float64)
    scale, weight, _ = logistic_regression(scores, answerable, REGULARIZATION)
    fitted = replace(fitted, finder_weight=round(max(0.0, weight / scale), 4), finder_bias=0.0)
    total = sorted(each.log_odds + fitted.log_odds_of(each.found) for each in questions if each.answerable)
    lowest = total[math.floor((1.0 - CONFIRMED_SHARE) * len(total))]
    return replace(fitted, finder_bias=round(log_odds(fitted.threshold) - lowest, 4))


def _split_cases(folder: Path, random_source: random.Random) -> tuple[list[Case], list[Case]]:
    """The cases of the held-out courses: half for fitting, half for the report."""
    halves: tuple[list[Case], list[Case]] = ([], [])
    courses = student_questions.courses(folder, held_out=True)
    for number, course in enumerate(courses):
        # The other course is from the same half, so that no question is in both.
        halves[number % 2].extend(course_cases(course, courses[number - 2], random_source))
        if number % 10 == 9:
            print(f"{number + 1} of {len(courses)} courses asked", flush=True)
    return halves


def _features_of(case: Case, numbers: Sequence[int]) -> LabelledFeatures:
    features, gold = tuple(case.features[at] for at in numbers), tuple(case.gold[at] for at in numbers)
    return LabelledFeatures(features, gold, case.answerable)


def _shortlist(case: Case, lexical: Calibration) -> Shortlist:
    numbers = rank(case.candidates, case.features, lexical).order[:SHORTLIST_SIZE]
    candidates = tuple(case.candidates[at] for at in numbers)
    return Shortlist(case.question, candidates, tuple(case.features[at] for at in numbers))


def _rerank(case: Case, shortlist: Shortlist, backend: CrossEncoder) -> LabelledFeatures:
    """The shortlist with the reranker's scores."""
    rows = _features_of(case, [case.candidates.index(each) for each in shortlist.candidates])
    if not rows.features:
        return rows
    (relevance,) = backend.rerank([shortlist.request], Stop())
    return replace(rows, features=with_relevance(rows.features, relevance))


def _report_on_pairs(folder: Path, backend: CrossEncoder, threshold: float) -> dict[str, float]:
    """How well the verifier distinguishes answers from near misses, and contradictions from answers; and the
    share of false premises above `threshold`. The texts are from held-out courses."""

    def rerank(pairs: Sequence[tuple[str, str]]) -> list[Relevance]:
        return list(
            backend.rerank([RerankRequest(question, (("", text),)) for question, text in pairs], Stop())
        )

    answers = rerank([(question, text) for question, text, _ in data.read_pairs(folder / data.ANSWERS[1])])
    negatives = list(data.read_pairs(folder / data.HARD_NEGATIVES[1]))
    near_misses, false_premises = (
        rerank([(question, text) for question, text, kind in negatives if kind == wanted])
        for wanted in ("near miss", "false premise")
    )
    contradicting = [each.contradicts[0] for each in false_premises]
    return {
        "near_miss_auroc": auroc(
            [each.answers[0] for each in answers], [each.answers[0] for each in near_misses]
        )
        or 0.5,
        "false_premise_auroc": auroc(contradicting, [each.contradicts[0] for each in answers]) or 0.5,
        "contradictions_found": sum(each >= threshold for each in contradicting) / max(1, len(contradicting)),
    }


def _compare(questions: Sequence[LabelledFeatures], combined: Calibration, lexical: Calibration) -> McNemar:
    """Tests which calibration puts the right sentence first more often."""
    answerable = [each for each in questions if each.answerable]
    first, second = (
        [_is_gold_in_top(each, fitted, 1) for each in answerable] for fitted in (combined, lexical)
    )
    return mcnemar(first, second)


def _report(questions: Sequence[LabelledFeatures], fitted: Calibration) -> dict[str, float]:
    """Includes questions whose answer was not retrieved."""
    confidences = [(best_probability(each, fitted), each.answerable) for each in questions]
    of_answerable = [value for value, answerable in confidences if answerable]
    of_others = [value for value, answerable in confidences if not answerable]
    answerable = [each for each in questions if each.answerable]
    return {
        "sentence_at_1": sum(_is_gold_in_top(each, fitted, 1) for each in answerable)
        / max(1, len(answerable)),
        "sentence_at_3": sum(_is_gold_in_top(each, fitted, 3) for each in answerable)
        / max(1, len(answerable)),
        "answered": sum(value >= fitted.threshold for value in of_answerable) / max(1, len(of_answerable)),
        "wrong": sum(value >= fitted.threshold for value in of_others) / max(1, len(of_others)),
        "auroc": auroc(of_answerable, of_others) or 0.5,
    }


def _is_gold_in_top(rows: LabelledFeatures, fitted: Calibration, count: int) -> bool:
    order = sorted(range(len(rows.gold)), key=lambda at: (-fitted.score(rows.features[at]), at))
    return any(rows.gold[at] for at in order[:count])


def fit_calibration(questions: Sequence[LabelledFeatures], names: Sequence[str]) -> Calibration:
    """Fits weights for the features `names`.

    The order is a conditional logit (McFadden, 1974): it maximises the likelihood of a gold sentence among
    the question's candidates. A logistic regression on the best candidate's features then estimates
    whether the question is answerable. ANSWERED_SHARE of the answerable questions reach the threshold.
    """
    columns = [_one_feature(name) for name in names]
    return _fit_models(questions, columns, columns)


def fit_reranker_calibration(
    lexical: Calibration, questions: Sequence[LabelledFeatures], names: Sequence[str]
) -> Calibration:
    """Fits weights for `names` and one for the lexical score as a whole, so that few questions suffice."""
    columns = [_one_feature(name) for name in names]
    return _fit_models(questions, [lexical.order, *columns], [lexical.weights, *columns])


def best_features(rows: LabelledFeatures, fitted: Calibration) -> Features:
    return max(rows.features, key=fitted.score)


def best_probability(rows: LabelledFeatures, fitted: Calibration) -> float:
    """The probability that the best candidate answers; 0 without candidates."""
    return fitted.probability(best_features(rows, fitted)) if rows.features else 0.0


def _fit_models(
    questions: Sequence[LabelledFeatures],
    order_columns: Sequence[Column],
    probability_columns: Sequence[Column],
) -> Calibration:
    order = _combined(order_columns, _fit_order(questions, order_columns))
    ordered = Calibration(order, (0.0,) * len(FEATURES), 0.0, 0.5)
    *weights, bias = _fit_probability(
        [each for each in questions if each.features], probability_columns, ordered
    )
    fitted = replace(ordered, weights=_combined(probability_columns, weights), bias=round(bias, 4))
    confidences = sorted(best_probability(each, fitted) for each in questions if each.answerable)
    threshold = confidences[math.floor((1.0 - ANSWERED_SHARE) * len(confidences))]
    return replace(fitted, threshold=round(threshold, 4))


def _one_feature(name: str) -> Column:
    return tuple(float(each == name) for each in FEATURES)


def _combined(columns: Sequence[Column], weights: Sequence[float]) -> tuple[float, ...]:
    """The weight of each feature."""
    return tuple(
        round(math.fsum(weight * part for weight, part in zip(weights, parts, strict=True)), 4)
        for parts in zip(*columns, strict=True)
    )


def _fit_order(questions: Sequence[LabelledFeatures], columns: Sequence[Column]) -> list[float]:
    informative = [each for each in questions if any(each.gold) and not all(each.gold)]
    rows = torch.cat([_matrix(each.features, columns) for each in informative])
    spread = rows.std(0).clamp(min=1e-6)
    scaled = rows / spread
    owner = torch.cat([torch.full((len(each.gold),), at) for at, each in enumerate(informative)])
    gold = torch.tensor([float(right) for each in informative for right in each.gold], dtype=torch.float64)
    weights = torch.zeros(len(columns), dtype=torch.float64, requires_grad=True)

    def loss() -> torch.Tensor:
        scores = scaled @ weights
        highest = torch.full((len(informative),), -math.inf, dtype=torch.float64)
        highest = highest.scatter_reduce(0, owner, scores.detach(), "amax")
        shares = (scores - highest[owner]).exp()
        zeros = torch.zeros(len(informative), dtype=torch.float64)
        total, right = zeros.index_add(0, owner, shares), zeros.index_add(0, owner, shares * gold)
        return (total.log() - right.log()).mean() + REGULARIZATION * weights.square().mean()

    fitted: list[float] = (_minimise(loss, weights) / spread).tolist()
    return fitted


def _fit_probability(
    questions: Sequence[LabelledFeatures], columns: Sequence[Column], ordered: Calibration
) -> list[float]:
    """A weight for each column, and a bias."""
    rows = _matrix([best_features(each, ordered) for each in questions], columns)
    labels = torch.tensor([float(each.answerable) for each in questions], dtype=torch.float64)
    return logistic_regression(rows, labels, REGULARIZATION)


def logistic_regression(
    rows: torch.Tensor, labels: torch.Tensor, regularization: float, shares: torch.Tensor | None = None
) -> list[float]:
    """A weight for each column of `rows`, and a bias. `shares`: how much each row counts."""
    shares = None if shares is None else shares / shares.mean()
    spread = rows.std(0).clamp(min=1e-6)
    scaled = rows / spread
    parameters = torch.zeros(rows.shape[1] + 1, dtype=torch.float64, requires_grad=True)

    def loss() -> torch.Tensor:
        logits = scaled @ parameters[:-1] + parameters[-1]
        entropy = torch.nn.functional.binary_cross_entropy_with_logits(logits, labels, shares)
        return entropy + regularization * parameters[:-1].square().mean()

    fitted = _minimise(loss, parameters)
    result: list[float] = [*(fitted[:-1] / spread).tolist(), float(fitted[-1])]
    return result


def _minimise(loss: Callable[[], torch.Tensor], weights: torch.Tensor) -> torch.Tensor:
    optimizer = torch.optim.LBFGS([weights], max_iter=300, line_search_fn="strong_wolfe")

    def step() -> torch.Tensor:
        optimizer.zero_grad()
        value = loss()
        value.backward()  # type: ignore[no-untyped-call]
        return value

    optimizer.step(step)  # type: ignore[no-untyped-call]
    return weights.detach()


def _matrix(rows: Sequence[Features], columns: Sequence[Column]) -> torch.Tensor:
    values = torch.tensor([[getattr(row, name) for name in FEATURES] for row in rows], dtype=torch.float64)
    return values @ torch.tensor(columns, dtype=torch.float64).T
