"""Statistics for the evaluation. Deterministic functions without I/O."""

import math
import random
import re
from bisect import bisect_left, bisect_right
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from itertools import groupby

RESAMPLES = 1_000
SEED = 20260101

_WORD = re.compile(r"\w+")
_ARTICLES = frozenset({"a", "an", "the"})


@dataclass(frozen=True, slots=True)
class Risk:
    """`coverage`: the share of answered questions. `risk`: the share of wrong answers among them."""

    coverage: float
    risk: float


@dataclass(frozen=True, slots=True)
class McNemar:
    """How often only the first or only the second system was right, and the exact two-sided p-value."""

    first_only: int
    second_only: int
    p: float


def share(flags: Sequence[bool]) -> float | None:
    """None if `flags` is empty."""
    return sum(flags) / len(flags) if flags else None


def percentile(samples: Sequence[float], percent: float) -> float | None:
    """The nearest-rank percentile; None without samples."""
    if not samples:
        return None
    return sorted(samples)[max(0, math.ceil(len(samples) * percent / 100) - 1)]


def auroc(positives: Sequence[float], negatives: Sequence[float]) -> float | None:
    """The probability that a positive scores higher than a negative; ties count half (Mann and Whitney,
    1947).

    None if either is empty.
    """
    if not positives or not negatives:
        return None
    ordered = sorted(negatives)
    won = sum(bisect_left(ordered, each) + bisect_right(ordered, each) for each in positives) / 2
    return won / (len(positives) * len(negatives))


def risk_coverage(confidences: Sequence[float], right: Sequence[bool]) -> list[Risk]:
    """The risk-coverage curve (El-Yaniv and Wiener, 2010), with a point for each distinct confidence,
    highest first."""
    points, answered, wrong = [], 0, 0
    for count, errors in _ties(confidences, right):
        answered, wrong = answered + count, wrong + errors
        points.append(Risk(answered / len(right), wrong / answered))
    return points


def risk_coverage_area(confidences: Sequence[float], right: Sequence[bool]) -> float | None:
    """The area under the risk-coverage curve (AURC; Geifman, Uziel and El-Yaniv, 2019); lower is better.

    The errors of equal confidences are spread evenly over them. None without samples.
    """
    risks: list[float] = []
    wrong = 0.0
    for count, errors in _ties(confidences, right):
        for taken in range(1, count + 1):
            risks.append((wrong + errors * taken / count) / (len(risks) + 1))
        wrong += errors
    return math.fsum(risks) / len(risks) if risks else None


def risk_at(curve: Sequence[Risk], coverage: float) -> Risk | None:
    """The first point of the curve with at least `coverage`, if any."""
    return next((point for point in curve if point.coverage >= coverage - 1e-9), None)


def bootstrap[T](
    samples: Sequence[T], statistic: Callable[[Sequence[T]], float | None]
) -> tuple[float, float] | None:
    """The 95 % percentile bootstrap interval of `statistic` (Efron, 1979), with a fixed seed.

    Ignores resamples without a value; None if none has one.
    """
    chance = random.Random(SEED)  # noqa: S311
    drawn = (statistic(chance.choices(samples, k=len(samples))) for _ in range(RESAMPLES if samples else 0))
    values = [value for value in drawn if value is not None]
    low, high = percentile(values, 2.5), percentile(values, 97.5)
    return None if low is None or high is None else (low, high)


def mcnemar(first: Sequence[bool], second: Sequence[bool]) -> McNemar:
    """McNemar's exact test (1947): a two-sided sign test on the questions where the systems differ."""
    pairs = Counter(zip(first, second, strict=True))
    better, worse = pairs[True, False], pairs[False, True]
    differ = better + worse
    tail = sum(math.comb(differ, count) for count in range(min(better, worse) + 1)) / 2**differ
    return McNemar(better, worse, min(1.0, 2 * tail))


def token_f1(text: str, reference: str) -> float:
    """The F1 of the words without articles, as for SQuAD (Rajpurkar et al., 2016)."""
    given, wanted = (_words(each) for each in (text, reference))
    common = (given & wanted).total()
    return 2 * common / (given.total() + wanted.total()) if common else 0.0


def _words(text: str) -> Counter[str]:
    return Counter(word for word in _WORD.findall(text.lower()) if word not in _ARTICLES)


def _ties(confidences: Sequence[float], right: Sequence[bool]) -> list[tuple[int, int]]:
    """For each distinct confidence, highest first: the number of samples, and of the wrong ones."""
    ranked = sorted(zip(confidences, right, strict=True), key=lambda pair: -pair[0])
    tied = ([pair[1] for pair in group] for _, group in groupby(ranked, key=lambda pair: pair[0]))
    return [(len(group), group.count(False)) for group in tied]
