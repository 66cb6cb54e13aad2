"""Ranks candidates with calibrated linear models, and decides which sentences to quote, or to abstain.

Works on numbers and offsets only. A model contributes one feature at most, so an answer is always a quote.
"""

import json
import math
from collections.abc import Sequence
from dataclasses import dataclass, fields, replace
from pathlib import Path
from typing import Any

from tutor.features import FEATURES, Features
from tutor.retrieval import Candidate
from tutor.types import QuestionType

CALIBRATION_FILE = "calibration.json"
ANSWER_SENTENCES_MAX = 3
ANSWER_CHARS_MAX = 600
KEEP_RATIO = 0.9
"""A further sentence is quoted if its odds reach this share of the best one's. Most answers are one
sentence."""
UNNAMED_LOG_ODDS = -3.0
"""For a question with a name that no passage has. On held-out courses, this is true of 15 % of the questions
without an answer, and of 0.5 % of the others."""
REQUESTED_LOG_ODDS = 2.0
"""Bonus for a table row or code that the question asks for. The calibration was fitted to sentences only."""
CLOSEST_PROBABILITY_MIN = 0.05
"""Below this probability, the best sentence's section is not worth mentioning."""


class CalibrationUnreadable(Exception):
    """A calibration file is missing, is not JSON, or has weights for unknown features."""


_OPTIONAL = ("contradiction", "contradiction_with_finder", "finder_weight", "finder_bias")


@dataclass(frozen=True, slots=True)
class Calibration:
    """Two linear models over `Features`. One ranks the sentences, the other estimates whether the best one
    answers. There are two because the features that distinguish the sentences of a course are not those that
    show whether the course has an answer.

    `order` are the weights of the first; `weights` and `bias` give the second one's log odds. The tutor
    abstains below a probability of `threshold`. From log odds of `contradiction`, according to the verifier,
    the best sentence contradicts a presupposition of the query; of `contradiction_with_finder`, according to
    the verifier and the answer finder.

    Once the answer finder is loaded, its score times `finder_weight`, plus `finder_bias`, is added to the log
    odds that the best sentence answers.
    """

    order: tuple[float, ...]
    weights: tuple[float, ...]
    bias: float
    threshold: float
    contradiction: float = math.inf
    contradiction_with_finder: float = math.inf
    finder_weight: float = 0.0
    finder_bias: float = 0.0

    def score(self, features: Features) -> float:
        """Log odds against the question's other candidates, up to a constant."""
        return _dot(self.order, features)

    def probability(self, features: Features) -> float:
        """The estimated probability that the sentence answers the query, if it is the best one."""
        odds = self.bias + _dot(self.weights, features)
        return 1.0 / (1.0 + math.exp(-odds)) if odds >= 0 else math.exp(odds) / (1.0 + math.exp(odds))

    def log_odds_of(self, found: float) -> float:
        """What the answer finder's score `found` adds to the log odds that the best sentence answers."""
        return self.finder_weight * found + self.finder_bias


@dataclass(frozen=True, slots=True)
class Calibrations:
    """`words` is for lexical features alone, which also select the shortlist; `relevance` adds the
    reranker."""

    words: Calibration
    relevance: Calibration


def load_calibrations(path: Path) -> Calibrations:
    """Raises CalibrationUnreadable, naming the file."""
    try:
        stored = json.loads(path.read_text(encoding="utf-8"))
        return Calibrations(
            **{each.name: _from_json(path, stored[each.name]) for each in fields(Calibrations)}
        )
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise CalibrationUnreadable(f"{path}: {error}") from error


def load_calibrations_for(model: str | None, weights: Path) -> Calibrations:
    """From the folder `model` if it has a calibration, otherwise from `weights`. Raises
    CalibrationUnreadable."""
    own = Path(model or weights) / CALIBRATION_FILE
    return load_calibrations(own if own.exists() else weights / CALIBRATION_FILE)


def save_calibrations(path: Path, calibrations: Calibrations) -> None:
    """Features without weight are omitted."""
    stored = {each.name: _to_json(getattr(calibrations, each.name)) for each in fields(Calibrations)}
    path.write_text(json.dumps(stored, indent=2) + "\n", encoding="utf-8")


def _dot(weights: Sequence[float], features: Features) -> float:
    return math.fsum(weight * getattr(features, name) for name, weight in zip(FEATURES, weights, strict=True))


def _from_json(path: Path, stored: dict[str, Any]) -> Calibration:
    order, weights = stored["order"], stored["weights"]
    if not {*order, *weights} <= set(FEATURES):
        raise CalibrationUnreadable(f"{path} has weights for features that this version does not know")
    return Calibration(
        tuple(float(order.get(name, 0.0)) for name in FEATURES),
        tuple(float(weights.get(name, 0.0)) for name in FEATURES),
        float(stored["bias"]),
        float(stored["threshold"]),
        **{name: float(stored[name]) for name in _OPTIONAL if name in stored},
    )


def _to_json(calibration: Calibration) -> dict[str, Any]:
    stored = {
        "order": _nonzero(calibration.order),
        "weights": _nonzero(calibration.weights),
        "bias": calibration.bias,
        "threshold": calibration.threshold,
    }
    optional = {name: getattr(calibration, name) for name in _OPTIONAL}
    return stored | {name: value for name, value in optional.items() if value and math.isfinite(value)}


def _nonzero(weights: Sequence[float]) -> dict[str, float]:
    return {name: weight for name, weight in zip(FEATURES, weights, strict=True) if weight}


@dataclass(frozen=True, slots=True)
class Span:
    """Characters `start` to `end` of the text of passage number `passage`."""

    passage: int
    start: int
    end: int


@dataclass(frozen=True, slots=True)
class Ranking:
    """The candidates of a question with their scores, in the order of the candidates."""

    candidates: tuple[Candidate, ...]
    scores: tuple[float, ...]
    """Log odds against the other candidates."""
    probabilities: tuple[float, ...]
    """That the candidate answers, if it is the best one."""
    threshold: float
    """The tutor abstains if the best candidate's probability is lower."""
    question_type: QuestionType = QuestionType.SENTENCE
    sides: tuple["Ranking", ...] = ()
    """For a comparison: the rankings of "What is A?" and "What is B?"."""
    contradiction: float | None = None
    """The probability that the best candidate contradicts a presupposition of the question; None if it is
    low."""
    query: str = ""
    """The part of the question that was ranked; empty if that is all of it."""

    @property
    def best(self) -> Candidate:
        return self.candidates[self.order[0]]

    @property
    def best_probability(self) -> float:
        return self.probabilities[self.order[0]]

    @property
    def lead(self) -> float:
        """The log odds of the best candidate against the second best."""
        best, second = sorted((*self.scores, -math.inf), reverse=True)[:2]
        return best - second

    def positions(self, count: int) -> list[tuple[int, int]]:
        """Of the `count` best candidates."""
        return [self.candidates[number].position for number in self.order[:count]]

    @property
    def order(self) -> tuple[int, ...]:
        """The candidates' numbers, best first; ties keep the order of the candidates."""
        return tuple(sorted(range(len(self.candidates)), key=lambda at: (-self.scores[at], at)))


@dataclass(frozen=True, slots=True)
class Decision:
    """The spans to quote, best first. None means to abstain."""

    spans: tuple[Span, ...]
    confidence: float
    """The probability of the best candidate."""
    closest: int | None
    """The passage of the best candidate; None if it is unrelated."""
    corrects: bool = False
    """The spans contradict a presupposition of the question instead of answering it."""


def rank(candidates: Sequence[Candidate], features: Sequence[Features], calibration: Calibration) -> Ranking:
    bonuses = [REQUESTED_LOG_ODDS * candidate.is_requested for candidate in candidates]
    return Ranking(
        tuple(candidates),
        tuple(calibration.score(row) + bonus for row, bonus in zip(features, bonuses, strict=True)),
        tuple(
            _add_log_odds(calibration.probability(row), bonus + UNNAMED_LOG_ODDS * row.unnamed)
            for row, bonus in zip(features, bonuses, strict=True)
        ),
        calibration.threshold,
    )


def adjust_best(ranking: Ranking, change: float) -> Ranking:
    """Adds `change` to the log odds that the best candidate answers."""
    best = ranking.order[0]
    probabilities = list(ranking.probabilities)
    probabilities[best] = _add_log_odds(probabilities[best], change)
    return replace(ranking, probabilities=tuple(probabilities))


def log_odds(probability: float) -> float:
    """Finite, even for 0 and 1."""
    bounded = min(max(probability, 1e-6), 1.0 - 1e-6)
    return math.log(bounded / (1.0 - bounded))


def _add_log_odds(probability: float, change: float) -> float:
    odds = probability * math.exp(change)
    return min(1.0, odds / (odds + 1.0 - probability))


def decide(ranking: Ranking) -> Decision:
    """Chooses the best sentence, the previous one if needed to understand it, and further ones that are
    nearly as likely, within the limits. Deterministic.

    If the previous sentence is already quoted, a sentence that needs it is added only directly after it.
    """
    candidates, scores, order = ranking.candidates, ranking.scores, ranking.order
    if not candidates:
        return Decision((), 0.0, None)
    best = order[0]
    confidence = ranking.probabilities[best]
    if confidence < ranking.threshold:
        is_close = confidence >= CLOSEST_PROBABILITY_MIN
        return Decision((), confidence, candidates[best].passage if is_close else None)
    if ranking.contradiction is not None:
        spans = _spans_that_fit(candidates[best])
        return Decision(spans, ranking.contradiction, candidates[best].passage, corrects=True)
    minimum = scores[best] + math.log(KEEP_RATIO)
    chosen: list[Span] = []
    for number in order:
        if scores[number] < minimum:
            break
        spans = _spans(candidates[number]) if chosen else _spans_that_fit(candidates[number])
        if chosen and chosen[-1] == spans[0]:
            spans = spans[1:]
        if (not chosen or _fits([*chosen, *spans])) and not set(spans).intersection(chosen):
            chosen += spans
    return Decision(tuple(chosen), confidence, candidates[best].passage)


def _spans_that_fit(candidate: Candidate) -> tuple[Span, ...]:
    """The sentence, after the previous one if that is needed and both fit."""
    spans = _spans(candidate)
    return spans if _fits(spans) else spans[-1:]


def _spans(candidate: Candidate) -> tuple[Span, ...]:
    parts = (candidate.previous, candidate.sentence)
    return tuple(Span(candidate.passage, part.start, part.end) for part in parts if part is not None)


def _fits(spans: Sequence[Span]) -> bool:
    return (
        len(spans) <= ANSWER_SENTENCES_MAX
        and sum(span.end - span.start for span in spans) <= ANSWER_CHARS_MAX
    )
