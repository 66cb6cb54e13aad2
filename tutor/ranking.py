"""Orders the candidates in up to four steps, each with a costlier model for fewer of them.

words    all candidates, by their words and the similarity of their meaning
window   the reranker reads the best windows
unit     it reads the best units in these
found    the answer finder reads the best two or three

After each step, one linear model orders the candidates, and another estimates whether they answer. So the
ranking can end after any step, and does when the answer is clear. A model contributes only a number: an
answer is always a quote.

The answer finder is the costliest model, so it reads only rules and doubtful answers. Without it, more
unanswerable questions get a sure answer, and more true premises a correction.
"""

import json
import math
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from threading import Lock
from typing import Any, NamedTuple

from cachetools import LRUCache

from protos.shared.text_caches import clear_after_erasures
from tutor.backends.base import Relevance, Reranker
from tutor.cancellation import Stop
from tutor.drafting import Evidence, Finder
from tutor.errors import SetupError
from tutor.features import FEATURES, Candidate
from tutor.index import RELATED_MIN
from tutor.wording import Query

CALIBRATION_FILE = "calibration.json"
MULTILINGUAL_CALIBRATION_FILE = "multilingual.json"
STEPS = ("words", "window", "unit", "found")
CLEAR_MIN = 0.7
"""The ranking ends as soon as an answer is this likely."""
HOPE_SHARE_MIN = 0.5
"""The answer finder is not asked unless the best unit has this share of the probability of a sure answer."""
FINDER_GAP_MAX = 3.0
"""The answer finder reads only units whose log odds are this close to the best."""
UNCONFIRMED_PROBABILITY_MIN = 0.6
CONFIRMING_SHARE_MIN = 0.25
CONFIRMING_ODDS_MIN = 2.0
"""A less likely answer is sure only if its window has this share of the question's terms, or the reranker
gives the unit these log odds, as it does for an answer in other words."""
PARAGRAPH_SHARE_MIN, PARAGRAPH_ODDS_MIN = 0.75, 0.0
"""In lecture notes, the paragraph of a sure answer needs both. Otherwise the unit may have only the words of
the question. A rival does not count against one that clearly answers: notes often say a fact twice."""
SCORES_KEPT = 2_048
LEAD = "lead"
"""A feature of the second model: the candidate's score minus the best one in another window."""
LEAD_MAX = 4.0
FOUND_WEIGHT = 0.3
"""The weight of the answer finder's log odds that a unit answers, relative to those that it contradicts."""
CONTRADICTS = "contradicts"
"""Kept with the features, without a weight: the log odds that the unit contradicts the question."""


class Effort(NamedTuple):
    """How many windows and units the reranker reads, and how far behind the best these may be in log odds."""

    windows: int
    units: int
    gap: float = math.inf
    finder_units: int = 3
    """How many units the answer finder reads after that."""


GLANCE, QUICK, FOCUSED, THOROUGH = Effort(2, 3, 2.5), Effort(6, 5), Effort(7, 6, 6.0, 2), Effort(12, 10)
MARKING = Effort(3, 4, 5.0, 1)
"""Enough to find the best sentence once the paragraphs are ranked."""


class CalibrationUnreadable(SetupError):
    """A calibration file is missing, is not JSON, or has weights for unknown features."""


@dataclass(frozen=True, slots=True)
class Estimate:
    """A logistic model of whether a candidate answers."""

    weights: Mapping[str, float]
    bias: float
    sure: float
    """From this probability on, the best candidate is the answer."""
    related: float
    """Below this one, it is not worth showing, unless it is close in meaning."""
    support: float = 0.3
    """A unit with less `Ranked.support` is never related."""


@dataclass(frozen=True, slots=True)
class Step:
    """The linear models of a step, with weights by the names in FEATURES. The order has its own, because the
    features that distinguish the sentences of a course are not those that show whether it has an answer."""

    order: Mapping[str, float]
    subject: Estimate
    rules: Estimate
    """The estimate for how the course is run. It is stricter: near misses are common, and a wrong deadline
    does harm."""
    contradiction: float | None = None
    """From these log odds on, the best candidate contradicts a presupposition of the question."""


Calibration = Mapping[str, Step]
"""The models of each step, by the names in STEPS. The last is only for English."""


def load_calibration(path: Path) -> Calibration:
    """Raises CalibrationUnreadable, naming the file."""
    try:
        stored = json.loads(path.read_text(encoding="utf-8"))
        calibration = {name: _step(**stored[name]) for name in STEPS if name in stored or name != STEPS[-1]}
        known = all(
            {*each.order, *each.subject.weights, *each.rules.weights} <= {*FEATURES, LEAD}
            for each in calibration.values()
        )
    except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
        raise CalibrationUnreadable(f"{path}: {error}") from error
    if not known:
        raise CalibrationUnreadable(f"{path} has weights for features that this version does not know")
    return calibration


def _step(subject: Mapping[str, Any], rules: Mapping[str, Any], **others: Any) -> Step:
    for estimate in (subject, rules):
        estimate["weights"].pop("background", None)  # a feature of release 0.3.0
    return Step(subject=Estimate(**subject), rules=Estimate(**rules), **others)


def save_calibration(path: Path, calibration: Calibration) -> None:
    stored = {name: asdict(step) for name, step in calibration.items()}
    path.write_text(json.dumps(stored, indent=2) + "\n", encoding="utf-8")


@dataclass(frozen=True, slots=True)
class Ranked:
    """A candidate after the last step that it reached."""

    candidate: Candidate
    step: Step
    score: float
    """Log odds against the other candidates of that step, up to a constant."""
    lead: float

    @property
    def estimate(self) -> Estimate:
        return self.step.rules if self.candidate.is_about_rules else self.step.subject

    @property
    def probability(self) -> float:
        """The probability that the candidate answers."""
        estimate = self.estimate
        return sigmoid(estimate.bias + _dot(estimate.weights, {**self.candidate.features, LEAD: self.lead}))

    @property
    def is_sure(self) -> bool:
        paragraph = self.candidate.paragraph
        if paragraph is None:
            return self.is_sure_alone
        is_ahead = paragraph.share >= PARAGRAPH_SHARE_MIN and paragraph.odds >= PARAGRAPH_ODDS_MIN
        is_beyond_doubt = paragraph.odds >= CONFIRMING_ODDS_MIN and self.probability >= CLEAR_MIN
        return self.is_sure_alone and (is_ahead or is_beyond_doubt)

    @property
    def is_sure_alone(self) -> bool:
        """Whether the unit seems to answer, whatever its paragraph says."""
        features = self.candidate.features
        is_confirmed = (
            features["context"] >= CONFIRMING_SHARE_MIN or features.get("unit", 0.0) >= CONFIRMING_ODDS_MIN
        )
        return self.probability >= max(
            self.estimate.sure, 0.0 if is_confirmed else UNCONFIRMED_PROBABILITY_MIN
        )

    @property
    def is_clear(self) -> bool:
        """Whether it is so likely that reading further would rarely change the answer. A rule never is:
        another place may have its exception."""
        is_likely = self.is_sure and self.probability >= CLEAR_MIN
        return is_likely and not (self.contradicts or self.candidate.is_about_rules)

    @property
    def support(self) -> float:
        """The sum of three signs that the unit is worth reading. The probability alone cannot tell a unit on
        the question's subject from an unrelated one, if neither answers. Words and meaning often can."""
        return self.probability + self.candidate.features["coverage"] + self.candidate.similarity

    @property
    def is_related(self) -> bool:
        features, is_close = self.candidate.features, self.candidate.similarity >= RELATED_MIN
        # Without a reranker or a shared word, the probability says nothing about the question.
        may_answer = (
            "window" in features or features["words"] > 0
        ) and self.probability >= self.estimate.related
        return (is_close or may_answer) and self.support >= self.estimate.support

    @property
    def contradicts(self) -> bool:
        """Whether it contradicts the question. The answer finder's doubt is no objection: it finds no answer
        to a question with a false premise."""
        limit, features = self.step.contradiction, self.candidate.features
        return (
            limit is not None
            and features[CONTRADICTS] >= limit
            and features["unit"] > 0
            and not features["unnamed"]
        )


Ranking = Sequence[Ranked]
"""Best first."""


class Ranker:
    """A reranker with its calibration. There is one for English, and one for all other languages."""

    def __init__(self, reranker: Reranker | None, calibration: Calibration) -> None:
        self.reranker = _Remembering(reranker) if reranker else None
        self.calibration = calibration

    def rank(
        self,
        query: Query,
        candidates: Sequence[Candidate],
        efforts: Sequence[Effort],
        finder: Finder | None,
        stop: Stop,
    ) -> Ranking:
        """Makes one effort after the other, until the answer is clear. Raises Stopped and Postponed."""
        steps = self.calibration
        ranking = by_words = rank(candidates, steps["words"])
        if (reranker := self.reranker) is None or not ranking:
            return ranking
        for effort in efforts:
            if effort is not GLANCE:
                stop.give_way()
            ranking = rank(read_windows(query, by_words, reranker, stop, effort), steps["window"], by_words)
            ranking = rank(read_units(query, ranking, reranker, stop, effort), steps["unit"], ranking)
            if ranking[0].is_clear:
                return ranking
        best = ranking[0]
        is_in_doubt = best.contradicts or best.probability >= HOPE_SHARE_MIN * best.estimate.sure
        if finder is None or "found" not in steps or not is_in_doubt:
            return ranking
        return rank(find_answers(query, ranking, finder, stop, efforts[-1]), steps["found"], ranking)


class _Remembering:
    """A reranker that reads no text twice: not in a further effort, nor after a question has given way."""

    def __init__(self, reranker: Reranker) -> None:
        self.name, self._reranker = reranker.name, reranker
        self._known = LRUCache[tuple[str, str], Relevance](SCORES_KEPT)
        self._lock = Lock()
        clear_after_erasures(self)

    def rerank(self, query: str, texts: Sequence[str], stop: Stop) -> Sequence[Relevance]:
        with self._lock:
            scores = {each: self._known[query, each] for each in texts if (query, each) in self._known}
        if new := [each for each in texts if each not in scores]:
            scores.update(zip(new, self._reranker.rerank(query, new, stop), strict=True))
            with self._lock:
                self._known.update({(query, each): scores[each] for each in new})
        return [scores[each] for each in texts]

    def cache_clear(self) -> None:
        with self._lock:
            self._known.clear()


def _contenders(ranking: Ranking, gap: float) -> list[Candidate]:
    """The candidates of the last step whose log odds are at most `gap` behind the best."""
    return [
        each.candidate
        for each in ranking
        if each.step is ranking[0].step and ranking[0].score - each.score <= gap
    ]


def rank(candidates: Sequence[Candidate], step: Step, before: Ranking = ()) -> Ranking:
    """Orders `candidates`; ties keep their order. The others of the step `before` follow them."""
    scored = sorted(
        ((_dot(step.order, each.features) + each.preference, each) for each in candidates),
        key=lambda each: -each[0],
    )
    ranking = []
    for score, candidate in scored:
        place = candidate.passage, candidate.window.units[0].start
        rivals = (value for value, each in scored if (each.passage, each.window.units[0].start) != place)
        other = next(rivals, -math.inf)
        lead = max(-LEAD_MAX, min(score - other, LEAD_MAX))
        ranking.append(Ranked(candidate, step, score, lead))
    reranked = {(each.passage, id(each.unit)) for each in candidates}
    return ranking + [
        each for each in before if (each.candidate.passage, id(each.candidate.unit)) not in reranked
    ]


def read_windows(
    query: Query, ranking: Ranking, reranker: Reranker, stop: Stop, effort: Effort = THOROUGH
) -> list[Candidate]:
    """The candidates in the best windows, with the feature "window". Raises Stopped."""
    texts = list(dict.fromkeys(each.window_text for each in _contenders(ranking, effort.gap)))[
        : effort.windows
    ]
    relevance = dict(zip(texts, reranker.rerank(query.text, texts, stop), strict=True))
    return [
        _with(each.candidate, window=_either(relevance[text]))
        for each in ranking
        if (text := each.candidate.window_text) in relevance
    ]


def read_units(
    query: Query, ranking: Ranking, reranker: Reranker, stop: Stop, effort: Effort = THOROUGH
) -> list[Candidate]:
    """The best candidates, with the feature "unit". Raises Stopped."""
    best = _contenders(ranking[: effort.units], effort.gap)
    relevance = reranker.rerank(query.text, [each.unit_text for each in best], stop)
    return [
        _with(candidate, unit=_either(each), **{CONTRADICTS: each.contradicts})
        for candidate, each in zip(best, relevance, strict=True)
    ]


def find_answers(
    query: Query, ranking: Ranking, finder: Finder, stop: Stop, effort: Effort = THOROUGH
) -> list[Candidate]:
    """The best candidates, with the feature "found". Raises Stopped."""
    candidates = []
    for each in _contenders(ranking[: effort.finder_units], FINDER_GAP_MAX):
        stop.check()
        if span := Evidence(each.heading, each.unit.in_context).find_answer(finder, query.core):
            contradicts = each.features[CONTRADICTS] + span.contradicts - FOUND_WEIGHT * span.score
            candidates.append(_with(each, found=span.score, **{CONTRADICTS: contradicts}))
    return candidates


def sigmoid(odds: float) -> float:
    return 1.0 / (1.0 + math.exp(-odds)) if odds >= 0 else math.exp(odds) / (1.0 + math.exp(odds))


def log_odds(probability: float) -> float:
    """Finite, even for 0 and 1."""
    bounded = min(max(probability, 1e-6), 1.0 - 1e-6)
    return math.log(bounded / (1.0 - bounded))


def _either(relevance: Relevance) -> float:
    """The log odds that a text answers or contradicts, which exclude each other."""
    one, other = relevance.answers, relevance.contradicts
    return max(one, other) + math.log1p(math.exp(-abs(one - other)))


def _with(candidate: Candidate, **features: float) -> Candidate:
    return replace(candidate, features={**candidate.features, **features})


def _dot(weights: Mapping[str, float], features: Mapping[str, float]) -> float:
    return sum(weight * features[name] for name, weight in weights.items())
