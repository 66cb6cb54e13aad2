"""Fits calibration.json, step by step, to questions about courses that the reranker was not trained on."""

import json
import math
import random
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

import torch

from tutor.backends.base import Reranker
from tutor.cancellation import Stop
from tutor.drafting import Evidence, Finder
from tutor.evaluation.dataset import matches_any, single_spaced
from tutor.evaluation.statistics import auroc, share
from tutor.features import FEATURES, Candidate, find_candidates
from tutor.index import Index
from tutor.ranking import (
    CALIBRATION_FILE,
    CONTRADICTS,
    LEAD,
    MULTILINGUAL_CALIBRATION_FILE,
    STEPS,
    Estimate,
    Ranked,
    Ranking,
    Step,
    find_answers,
    rank,
    read_units,
    read_windows,
    save_calibration,
)
from tutor.text import sentences
from tutor.training import SEED
from tutor.training.courses import (
    LabelledCourse,
    LabelledQuery,
    book_courses,
    translated_courses,
    written_courses,
)
from tutor.training.data import HARD_NEGATIVES, read_pairs
from tutor.types import Passage
from tutor.wording import Query, as_one_query

QUESTIONS_PER_BOOK = 20
OTHER_COURSE_SHARE = 0.12
REMOVED_SHARE = 0.25
"""Shares of the questions about books that are about another course, and whose answer is removed."""
NEAR_MISSES_PER_BOOK = 5
"""Further questions, which a sentence of the book nearly answers."""
ANSWERED_SHARE = 0.84
"""Of the answerable questions on a course's subject: those that get a sure answer."""
SURE_MIN = 0.3
"""But no candidate that is less likely to be right does, as many are in the early steps."""
WRONG_SHARE = 0.07
"""Of the unanswerable questions on its rules: those that get one. For real documents it is about twice as
high."""
RULES_SURE_MIN = 0.8
"""So the last step needs at least this probability for a rule: a wrong sure answer hides the other
passages."""
PRIORS = {"unnamed": -3.0, "cell": 1.0}
"""Added to the fitted log odds that a candidate answers. The questions have too few names that the course
lacks, and too few tables, to fit these."""
CONTRADICTION_MIN = 0.0
"""A contradiction has to be more likely than not."""
FOUND_CONTRADICTION_MIN = 4.0
"""The last step adds the log odds of two models. Below this sum, a quote often agrees with the question."""
UNRELATED_SHARE = 0.01
"""Share of the right candidates that do not even count as related."""
FALSE_POSITIVE_RATE = 0.01
"""Share of the answerable questions, which have no false premise, in which one is detected."""
REGULARIZATION = 1e-2
ESTIMATE_REGULARIZATION = 0.1
SPREAD_MIN = 0.2
"""Features are scaled by their spread. Without a limit, one that is nearly always 0 could get any weight."""
MULTILINGUAL_FEATURES = ("context", "coverage", "length", "meaning", "window", "unit")
"""The others need English, or are relative to the best match by words, which across languages is chance."""
MULTILINGUAL_SURE_MIN = 0.8
"""Rules are recognised only in English. So in other languages, every sure answer needs as much as a rule."""
UNSUPPORTED_SHARE = 0.02
"""In other languages: the share of the right candidates whose support is too low to show them."""
OF_QUESTION = ("unnamed",)
"""These features are the same for all candidates."""


@dataclass(frozen=True, slots=True)
class Case:
    """A question with the passages that a node would send."""

    kind: str
    labelled: LabelledQuery
    query: Query
    passages: tuple[Passage, ...]

    def is_right(self, candidate: Candidate) -> bool:
        return self.labelled.is_answered_by(candidate.unit)


def calibrate(folder: Path, reranker: Reranker, index: Index, finder: Finder, out: Path, count: int) -> None:
    """Fits to `count` questions, and writes calibration.json into `out`. Prints progress, a table, and the
    metrics as one JSON line."""
    cases = held_out_cases(folder, index, count)
    calibration, report = fit_steps(cases, reranker, index, finder)
    save_calibration(out / CALIBRATION_FILE, calibration)
    print(json.dumps({"fitted_on": len(cases), **report}))


def calibrate_multilingual(reranker: Reranker, index: Index, out: Path) -> None:
    """The same for the multilingual models, with the translated courses."""
    cases = [_case(course, each, index) for course in translated_courses() for each in course.queries]
    calibration, report = fit_steps(cases, reranker, index, None)
    save_calibration(out / MULTILINGUAL_CALIBRATION_FILE, calibration)
    print(json.dumps({"fitted_on": len(cases), **report}))


def held_out_cases(folder: Path, index: Index | None, count: int) -> list[Case]:
    """Half of `count` are about books, and near misses are added to these."""
    random_source = random.Random(SEED)  # noqa: S311
    books = book_courses(folder, held_out=True)
    random_source.shuffle(books)
    used = books[: math.ceil(count / 2 / QUESTIONS_PER_BOOK)]
    cases = [
        case
        for number, course in enumerate(used)
        for case in _book_cases(course, books[number - 1], index, random_source)
    ][: count // 2]
    near_misses = [each for each in read_pairs(folder / HARD_NEGATIVES[1]) if each[2] == "near miss"]
    cases += [case for course in used for case in _near_miss_cases(course, near_misses, index)][: count // 8]
    written = [(course, each) for course in written_courses(held_out=True) for each in course.queries]
    chosen = random_source.sample(written, min(len(written), count - count // 2))
    return cases + [_case(course, labelled, index) for course, labelled in chosen]


def _case(course: LabelledCourse, labelled: LabelledQuery, index: Index | None) -> Case:
    return Case(course.kind, labelled, as_one_query(labelled.text), course.search(labelled.text, index))


def _book_cases(
    course: LabelledCourse, other: LabelledCourse, index: Index | None, random_source: random.Random
) -> Iterator[Case]:
    for labelled in random_source.sample(course.queries, min(len(course.queries), QUESTIONS_PER_BOOK)):
        draw = random_source.random()
        if draw < OTHER_COURSE_SHARE:
            yield _case(course, LabelledQuery(random_source.choice(other.queries).text, ()), index)
        elif draw < OTHER_COURSE_SHARE + REMOVED_SHARE:
            case = _case(course, replace(labelled, answers=()), index)
            yield replace(case, passages=tuple(_without(each, labelled.answers) for each in case.passages))
        else:
            yield _case(course, labelled, index)


def _near_miss_cases(
    course: LabelledCourse, pairs: Sequence[tuple[str, str, str]], index: Index | None
) -> list[Case]:
    text = single_spaced(" ".join(each.text for each in course.passages))
    questions = [question for question, evidence, _ in pairs if Evidence.parse(evidence).text[-60:] in text]
    return [_case(course, LabelledQuery(each, ()), index) for each in questions[:NEAR_MISSES_PER_BOOK]]


def _without(passage: Passage, removed: Sequence[str]) -> Passage:
    text = passage.text
    for sentence in reversed(sentences(text)):
        if matches_any(single_spaced(sentence.text), removed):
            text = text[: sentence.start] + text[sentence.end :].lstrip(" ")
    return replace(passage, text=text)


def fit_steps(
    cases: Sequence[Case], reranker: Reranker, index: Index, finder: Finder | None
) -> tuple[dict[str, Step], dict[str, dict[str, dict[str, float | None]]]]:
    """The calibration, and the metrics after each step by the kind of course. Without an answer finder, the
    models are the multilingual ones."""
    reads: dict[str, Callable[[Case, Ranking], Sequence[Candidate]]] = {
        "words": lambda case, _: find_candidates(
            case.query, case.passages, index.similarities(case.query.text, case.passages).windows
        ),
        "window": lambda case, ranking: read_windows(case.query, ranking, reranker, Stop()),
        "unit": lambda case, ranking: read_units(case.query, ranking, reranker, Stop()),
    }
    if finder is not None:
        reads["found"] = lambda case, ranking: find_answers(case.query, ranking, finder, Stop())
    features = tuple(FEATURES) if finder else MULTILINGUAL_FEATURES
    rankings: Sequence[Ranking] = [()] * len(cases)
    calibration, report = {}, {}
    for number, name in enumerate(reads):
        print(f"step {name}: {len(cases)} questions", flush=True)
        candidates = [reads[name](*each) for each in zip(cases, rankings, strict=True)]
        names = [each for each in features if each not in STEPS[number + 1 :]]
        step = calibration[name] = fit_step(cases, candidates, names, is_english=finder is not None)
        rankings = [rank(found, step, before) for found, before in zip(candidates, rankings, strict=True)]
        report[name] = {
            kind: _report([each for each in zip(cases, rankings, strict=True) if each[0].kind == kind])
            for kind in sorted({case.kind for case in cases})
        }
        for kind, figures in report[name].items():
            print(f"  {kind:9}", "  ".join(f"{figure} {value or 0:.3f}" for figure, value in figures.items()))
    return calibration, report


def fit_step(
    cases: Sequence[Case],
    candidates: Sequence[Sequence[Candidate]],
    names: Sequence[str],
    *,
    is_english: bool = True,
) -> Step:
    """Fits weights for the features `names`.

    The order is a conditional logit (McFadden, 1974): it maximises the likelihood of a right candidate among
    those of the question. A logistic regression on the best candidate's features then estimates whether it is
    right.
    """
    asked = [(case, found) for case, found in zip(cases, candidates, strict=True) if found]
    ordering = [name for name in names if name not in OF_QUESTION]
    unfitted = Estimate({}, 0.0, 0.5, 0.0)
    step = Step(_named(ordering, _fit_order(asked, ordering)), unfitted, unfitted)
    best = [(case, rank(found, step)[0]) for case, found in asked]
    if not is_english:
        estimate = _fit_estimate(best, [*names, LEAD], True)
        step = replace(step, subject=estimate, rules=estimate)
        supports = [replace(each, step=step).support for case, each in best if case.is_right(each.candidate)]
        sure, support = max(estimate.sure, MULTILINGUAL_SURE_MIN), _quantile(supports, UNSUPPORTED_SHARE)
        estimate = replace(estimate, sure=sure, support=support)
        return replace(step, subject=estimate, rules=estimate)
    subject, rules = (
        _fit_estimate(
            [each for each in best if each[1].candidate.is_about_rules == side] or best, [*names, LEAD], side
        )
        for side in (False, True)
    )
    step = replace(step, subject=subject, rules=rules)
    if "unit" not in names:
        return step
    contradicting = [each.candidate.features[CONTRADICTS] for case, each in best if case.labelled.answers]
    least = FOUND_CONTRADICTION_MIN if "found" in names else CONTRADICTION_MIN
    limit = max(least, _quantile(contradicting, 1.0 - FALSE_POSITIVE_RATE))
    return replace(step, contradiction=limit)


def _fit_estimate(
    best: Sequence[tuple[Case, Ranked]], names: Sequence[str], is_about_rules: bool
) -> Estimate:
    rows = feature_matrix([{**each.candidate.features, LEAD: each.lead} for _, each in best], names)
    right = torch.tensor([case.is_right(each.candidate) for case, each in best], dtype=torch.float64)
    *fitted, bias = logistic_regression(rows, right, ESTIMATE_REGULARIZATION)
    weights = [weight + PRIORS.get(name, 0.0) for name, weight in zip(names, fitted, strict=True)]
    probabilities = torch.sigmoid(rows @ torch.tensor(weights, dtype=torch.float64) + bias)
    has_answer = torch.tensor([bool(case.labelled.answers) for case, _ in best])
    answerable, others = probabilities[has_answer].tolist(), probabilities[~has_answer].tolist()
    sure = (
        max(RULES_SURE_MIN if "found" in names else 0.0, _quantile(others, 1.0 - WRONG_SHARE))
        if is_about_rules
        else max(SURE_MIN, _quantile(answerable, 1.0 - ANSWERED_SHARE))
    )
    return Estimate(
        _named(names, weights),
        round(bias, 4),
        sure,
        min(sure, _quantile(probabilities[right > 0].tolist(), UNRELATED_SHARE)),
    )


def _quantile(values: Sequence[float], share: float) -> float:
    return round(sorted(values)[int(share * len(values))], 4) if values else 0.5


def _report(results: Sequence[tuple[Case, Ranking]]) -> dict[str, float | None]:
    """Includes questions whose answer was not retrieved."""
    answerable = [(case, ranking) for case, ranking in results if case.labelled.answers]
    others = [ranking[:1] for case, ranking in results if not case.labelled.answers]

    def within(count: int) -> list[bool]:
        return [
            any(case.is_right(each.candidate) for each in ranking[:count]) for case, ranking in answerable
        ]

    sure = [any(each.is_sure for each in ranking[:1]) for _, ranking in answerable]
    return {
        "sentence_at_1": share(within(1)),
        "sentence_at_3": share(within(3)),
        "answered": share(sure),
        "right_of_answered": share(
            [right for right, is_sure in zip(within(1), sure, strict=True) if is_sure]
        ),
        "wrong": share([any(each.is_sure for each in best) for best in others]),
        "auroc": auroc(
            [each.probability for _, ranking in answerable for each in ranking[:1]],
            [each.probability for best in others for each in best],
        ),
    }


def _named(names: Sequence[str], weights: Sequence[float]) -> dict[str, float]:
    return {name: round(weight, 4) for name, weight in zip(names, weights, strict=True)}


def _fit_order(asked: Sequence[tuple[Case, Sequence[Candidate]]], names: Sequence[str]) -> list[float]:
    labelled = [([each.features for each in found], [*map(case.is_right, found)]) for case, found in asked]
    return fit_choice(labelled, names)


def fit_choice(
    labelled: Sequence[tuple[Sequence[Mapping[str, float]], Sequence[bool]]], names: Sequence[str]
) -> list[float]:
    """The weights of a softmax over each question's candidates, from their features and which are right."""
    informative = [(found, right) for found, right in labelled if any(right) and not all(right)]
    rows = feature_matrix([each for found, _ in informative for each in found], names)
    spread = rows.std(0).clamp(min=SPREAD_MIN)
    scaled = rows / spread
    owner = torch.tensor([at for at, (found, _) in enumerate(informative) for _ in found])
    gold = torch.tensor([each for _, right in informative for each in right], dtype=torch.float64)
    weights = torch.zeros(len(names), dtype=torch.float64, requires_grad=True)

    def loss() -> torch.Tensor:
        scores = scaled @ weights
        highest = torch.full((len(informative),), -math.inf, dtype=torch.float64)
        highest = highest.scatter_reduce(0, owner, scores.detach(), "amax")
        shares = (scores - highest[owner]).exp()
        zeros = torch.zeros(len(informative), dtype=torch.float64)
        total, right = zeros.index_add(0, owner, shares), zeros.index_add(0, owner, shares * gold)
        return (total.log() - right.log()).mean() + REGULARIZATION * weights.square().mean()

    return (_minimise(loss, weights) / spread).tolist()


def logistic_regression(
    rows: torch.Tensor, labels: torch.Tensor, regularization: float, shares: torch.Tensor | None = None
) -> list[float]:
    """A weight for each column of `rows`, and a bias. `shares`: how much each row counts."""
    shares = None if shares is None else shares / shares.mean()
    spread = rows.std(0).clamp(min=SPREAD_MIN)
    mean = rows.mean(0)
    scaled = (rows - mean) / spread
    parameters = torch.zeros(rows.shape[1] + 1, dtype=torch.float64, requires_grad=True)

    def loss() -> torch.Tensor:
        logits = scaled @ parameters[:-1] + parameters[-1]
        entropy = torch.nn.functional.binary_cross_entropy_with_logits(logits, labels, shares)
        return entropy + regularization * parameters[:-1].square().mean()

    fitted = _minimise(loss, parameters)
    weights = fitted[:-1] / spread
    return [*weights.tolist(), float(fitted[-1] - weights @ mean)]


def _minimise(loss: Callable[[], torch.Tensor], weights: torch.Tensor) -> torch.Tensor:
    optimizer = torch.optim.LBFGS([weights], max_iter=300, line_search_fn="strong_wolfe")

    def step() -> torch.Tensor:
        optimizer.zero_grad()
        value = loss()
        value.backward()  # type: ignore[no-untyped-call]
        return value

    optimizer.step(step)  # type: ignore[no-untyped-call]
    return weights.detach()


def feature_matrix(rows: Sequence[Mapping[str, float]], names: Sequence[str]) -> torch.Tensor:
    return torch.tensor([[row[name] for name in names] for row in rows], dtype=torch.float64)
