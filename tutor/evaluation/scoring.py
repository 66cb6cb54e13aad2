"""Compares responses with the gold sentences, and computes the metrics of a system, with and without typos in
the questions, and the gates it must pass."""

import asyncio
import random
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Any

from tutor.evaluation.course import Course, correct_typos
from tutor.evaluation.dataset import Gold, GoldIndex, LabelledQuestion, matches_any, single_spaced
from tutor.evaluation.statistics import (
    auroc,
    bootstrap,
    mcnemar,
    percentile,
    risk_at,
    risk_coverage,
    risk_coverage_area,
    share,
    token_f1,
)
from tutor.evaluation.systems import Response, System
from tutor.keywords import terms
from tutor.text import sentences
from tutor.types import Passage, Question, Quote

FREE_F1_MIN = 0.5
"""Free text is right if its token F1 with a gold sentence reaches this."""
COVERAGES = (0.25, 0.5, 0.75, 1.0)
RETRIEVED_PARAGRAPHS = 5
TYPOS_PER_QUESTION = 3
"""One at a time, to reduce the variance."""
TYPO_SEED = 20260101
TYPO_LETTERS_MIN = 4
"""Shorter words stay as they are."""

_WORD = re.compile(r"[^\W\d_]+")
_KEYBOARD = ("qwertyuiop", "asdfghjkl", "zxcvbnm")

Figures = dict[str, Any]
"""Metrics by name, ready for JSON: shares from 0 to 1 and seconds; None if there is nothing to measure."""


@dataclass(frozen=True, slots=True)
class Gate:
    """A metric's limit: a minimum, or a maximum if `at_most`."""

    figure: str
    limit: float
    at_most: bool = False

    def passed(self, figures: Figures) -> bool:
        """False if the metric is None."""
        value = figures[self.figure]
        if value is None:
            return False
        return bool(value <= self.limit if self.at_most else value >= self.limit)

    def __str__(self) -> str:
        return f"{self.figure} {'<=' if self.at_most else '>='} {self.limit}"


GATES = (
    Gate("groundedness", 1.0),
    Gate("sentence_at_1", 0.65),
    Gate("heading_at_1", 0.85),
    Gate("sentence_at_3", 0.90),
    Gate("wrong_unanswerable", 0.20, at_most=True),
    Gate("answered_answerable", 0.80),
    Gate("lost_to_slips", 0.04, at_most=True),
    Gate("p95_seconds", 1.5, at_most=True),
    Gate("cold_start_seconds", 10.0, at_most=True),
    Gate("peak_megabytes", 1500.0, at_most=True),
)
"""What a model must reach on unseen courses before it becomes the default."""
LONG_ANSWER_GATES = (
    Gate("coverage", 0.7),
    Gate("beside_the_point", 0.2, at_most=True),
    Gate("groundedness", 1.0),
)
"""For questions that ask for more than one sentence."""


@dataclass(frozen=True, slots=True)
class Outcome:
    """A response compared with the gold."""

    question: LabelledQuestion
    response: Response
    answered: bool
    """Correcting a false premise does not count as an answer."""
    right: bool
    """The answer marks a gold sentence. If the system abstains: its best sentence is gold."""
    gold_ranks: tuple[int, ...]
    """The ranks of the gold sentences, from 0."""
    first_in_passage: bool
    """The best sentence is in a passage with a gold sentence."""
    first_in_section: bool
    """The best sentence is in a section with a gold sentence."""
    cited: int
    """Quotes."""
    cited_gold: int
    """Quotes from a passage with a gold sentence."""
    cited_grounded: int
    """Quotes that their page has at the given offsets."""
    corrected: bool | None
    """Whether a false premise was corrected; None if the course does not contradict the question."""

    def gold_within(self, count: int) -> bool:
        """Whether a gold sentence is among the first `count`."""
        return any(rank < count for rank in self.gold_ranks)

    @property
    def served(self) -> bool:
        """Answered rightly, or abstained from an unanswerable question."""
        return self.answered == self.question.answerable and self.right == self.answered


def score(question: LabelledQuestion, response: Response, gold: Gold, texts: Mapping[str, str]) -> Outcome:
    """`texts`: the extracted pages by material id."""
    ranks = tuple(rank for rank, each in enumerate(response.ranking) if gold.matches(each.text))
    if not response.text:
        right = bool(ranks) and ranks[0] == 0
    elif response.quotes:
        right = any(gold.matches(text) for _, quote in response.quotes for text in quote.marked)
    else:
        right = any(token_f1(response.text, sentence) >= FREE_F1_MIN for sentence in gold.sentences)
    corrected = response.corrects and any(
        matches_any(single_spaced(quote.text), gold.contradicting) for _, quote in response.quotes
    )
    return Outcome(
        question,
        response,
        answered=bool(response.text),
        right=right,
        gold_ranks=ranks,
        first_in_passage=any(gold.in_passage(each.passage) for each in response.ranking[:1]),
        first_in_section=any(gold.in_section(each.passage) for each in response.ranking[:1]),
        cited=len(response.quotes),
        cited_gold=sum(gold.in_passage(passage) for passage, _ in response.quotes),
        cited_grounded=_grounded(response, texts),
        corrected=corrected if gold.contradicting else None,
    )


def _grounded(response: Response, texts: Mapping[str, str]) -> int:
    """The number of verbatim quotes; 0 if the answer has any other text."""
    rest = response.text
    for _, quote in response.quotes:
        rest = rest.lstrip().removeprefix(quote.text)
    if rest:
        return 0
    return sum(_is_verbatim(passage, quote, texts) for passage, quote in response.quotes)


def _is_verbatim(passage: Passage, quote: Quote, texts: Mapping[str, str]) -> bool:
    page = texts.get(passage.material_id, "")
    return bool(quote.text) and page[quote.start : quote.end] == quote.text


def measure_retrieval(questions: Sequence[tuple[Question, Gold]]) -> Figures:
    """For answerable questions: whether the first passage is from a gold page, and whether one of the first
    RETRIEVED_PARAGRAPHS has a gold sentence."""
    return {
        "document_at_1": share(
            [any(each.material_id in gold.materials for each in to.passages[:1]) for to, gold in questions]
        ),
        f"paragraph_at_{RETRIEVED_PARAGRAPHS}": share(
            [
                any(gold.in_passage(each) for each in to.passages[:RETRIEVED_PARAGRAPHS])
                for to, gold in questions
            ]
        ),
    }


def measure(outcomes: Sequence[Outcome]) -> Figures:
    """The metrics of one system."""
    ranks = any(each.response.ranking for each in outcomes)
    figures: Figures = {
        name: statistic(outcomes) if ranks or name not in _RANKING_STATISTICS else None
        for name, statistic in _STATISTICS.items()
    }
    figures["intervals"] = {
        name: bootstrap(outcomes, _STATISTICS[name]) for name in _WITH_INTERVALS if figures[name] is not None
    }
    figures["by_kind"] = {
        kind: {
            "auroc": _auroc(outcomes, kind),
            "wrong": share([each.answered for each in _unanswerable(outcomes, kind)]),
        }
        for kind in sorted({each.question.kind for each in outcomes if not each.question.answerable})
    }
    curve = risk_coverage(*_confidence(outcomes))
    points = ((at, risk_at(curve, at)) for at in COVERAGES)
    figures["risk_at_coverage"] = {f"{at:.2f}": point.risk for at, point in points if point is not None}
    return figures | _latency(outcomes)


def compare(ours: Sequence[Outcome], theirs: Sequence[Outcome]) -> Figures:
    """McNemar's test of two systems on the same questions: whether the question is served, and whether the
    right sentence comes first if both systems rank sentences."""
    tests = {"served": asdict(mcnemar([each.served for each in ours], [each.served for each in theirs]))}
    if all(any(each.response.ranking for each in outcomes) for outcomes in (ours, theirs)):
        first, second = (
            [each.gold_within(1) for each in _answerable(outcomes)] for outcomes in (ours, theirs)
        )
        tests["sentence_at_1"] = asdict(mcnemar(first, second))
    return tests


def _answerable(outcomes: Sequence[Outcome]) -> list[Outcome]:
    return [each for each in outcomes if each.question.answerable]


def _unanswerable(outcomes: Sequence[Outcome], kind: str | None = None) -> list[Outcome]:
    return [each for each in outcomes if not each.question.answerable and kind in (None, each.question.kind)]


def _share_of_answerable(holds: Callable[[Outcome], bool]) -> Callable[[Sequence[Outcome]], float | None]:
    return lambda outcomes: share([holds(each) for each in _answerable(outcomes)])


def _share_of_quotes(outcomes: Sequence[Outcome], count: Callable[[Outcome], int]) -> float | None:
    cited = sum(each.cited for each in outcomes)
    return sum(map(count, outcomes)) / cited if cited else None


def _auroc(outcomes: Sequence[Outcome], kind: str | None = None) -> float | None:
    return auroc(
        [each.response.confidence for each in _answerable(outcomes)],
        [each.response.confidence for each in _unanswerable(outcomes, kind)],
    )


def _confidence(outcomes: Sequence[Outcome]) -> tuple[list[float], list[bool]]:
    return [each.response.confidence for each in outcomes], [each.right for each in outcomes]


def _effective_accuracy(outcomes: Sequence[Outcome]) -> float | None:
    """Right minus wrong answers, as a share of all questions. Abstaining counts 0."""
    right = sum(each.answered and each.right for each in outcomes)
    wrong = sum(each.answered and not each.right for each in outcomes)
    return (right - wrong) / len(outcomes) if outcomes else None


def _latency(outcomes: Sequence[Outcome]) -> Figures:
    total = [each.response.seconds for each in outcomes]
    first = [each.response.first_seconds for each in outcomes]
    tokens = sum(each.response.tokens for each in outcomes)
    answering = sum(each.response.seconds for each in outcomes if each.answered)
    return {
        "p50_seconds": percentile(total, 50),
        "p95_seconds": percentile(total, 95),
        "first_token_p50_seconds": percentile(first, 50),
        "first_token_p95_seconds": percentile(first, 95),
        "tokens_per_second": tokens / answering if answering else None,
    }


_RANKING_STATISTICS = {
    "sentence_at_1": _share_of_answerable(lambda each: each.gold_within(1)),
    "sentence_at_3": _share_of_answerable(lambda each: each.gold_within(3)),
    "paragraph_at_1": _share_of_answerable(lambda each: each.first_in_passage),
    "heading_at_1": _share_of_answerable(lambda each: each.first_in_section),
}
_STATISTICS: dict[str, Callable[[Sequence[Outcome]], float | None]] = _RANKING_STATISTICS | {
    "groundedness": lambda outcomes: _share_of_quotes(outcomes, lambda each: each.cited_grounded),
    "citation_precision": lambda outcomes: _share_of_quotes(outcomes, lambda each: each.cited_gold),
    "auroc": _auroc,
    "risk_coverage_area": lambda outcomes: risk_coverage_area(*_confidence(outcomes)),
    "answered_answerable": _share_of_answerable(lambda each: each.answered),
    "right_answerable": _share_of_answerable(lambda each: each.answered and each.right),
    "corrected": lambda outcomes: share([each.corrected for each in outcomes if each.corrected is not None]),
    # Without false premises that the course contradicts: these are counted in `corrected`.
    "wrong_unanswerable": lambda outcomes: share(
        [each.answered for each in _unanswerable(outcomes) if each.corrected is None]
    ),
    "effective_accuracy": _effective_accuracy,
}
_WITH_INTERVALS = tuple(name for name in _STATISTICS if name not in {"groundedness", "risk_coverage_area"})


@dataclass(frozen=True, slots=True)
class QuoteCoverage:
    """How well a long answer covers the gold sentences."""

    coverage: float | None
    """Share of the gold sentences; None if there are none."""
    sentences: int
    irrelevant: int
    """Marked sentences that are neither gold nor fitting."""


def coverage_of(outcome: Outcome, gold: Gold) -> QuoteCoverage:
    quotes = [quote.text for _, quote in outcome.response.quotes]
    marked = [text for _, quote in outcome.response.quotes for text in quote.marked]
    quoted = [sentence for text in marked for sentence in _quoted_sentences(text)]
    texts = [single_spaced(text) for text in quotes]
    found = [any(sentence in text for text in texts) for sentence in gold.sentences]
    return QuoteCoverage(
        share(found),
        len(quoted),
        sum(not any(one in each or each in one for each in gold.sentences + gold.fitting) for one in quoted),
    )


def measure_long_answers(outcomes: Sequence[Outcome], gold: Sequence[Gold]) -> Figures:
    """Metrics for all questions that ask for more than one sentence, and by what they ask for."""
    pairs = list(zip(outcomes, gold, strict=True))
    by_form: dict[str, list[tuple[Outcome, Gold]]] = {}
    for outcome, its_gold in pairs:
        by_form.setdefault(outcome.question.asks_for, []).append((outcome, its_gold))
    return _measure(pairs) | {"by_form": {form: _measure(some) for form, some in by_form.items()}}


def _measure(pairs: Sequence[tuple[Outcome, Gold]]) -> Figures:
    outcomes = [outcome for outcome, _ in pairs]
    coverages = [coverage_of(*pair) for pair in pairs]
    covered = [each.coverage for each in coverages if each.coverage is not None]
    quoted = sum(each.sentences for each in coverages)
    answered = [each for each in outcomes if each.answered]
    unanswerable = [each.answered for each in outcomes if not each.question.answerable]
    return {
        "coverage": sum(covered) / len(covered) if covered else None,
        "beside_the_point": sum(each.irrelevant for each in coverages) / quoted if quoted else None,
        "sentences": quoted / len(answered) if answered else None,
        "wrong_unanswerable": share(unanswerable),
        "groundedness": _STATISTICS["groundedness"](outcomes),
        "p95_seconds": percentile([each.response.seconds for each in outcomes], 95),
    }


def _quoted_sentences(quote: str) -> list[str]:
    """The rows of a table, the sentences of a text, or code as a whole."""
    if " | " in quote.partition("\n")[0]:
        return [single_spaced(line) for line in quote.splitlines() if any(map(str.isalnum, line))]
    return [single_spaced(each.text) for each in sentences(quote)] or [single_spaced(quote)]


def with_typo(text: str, random_source: random.Random) -> str:
    """Adds a typo to one content word: a letter is omitted, doubled, replaced by its neighbour on the
    keyboard, or swapped with the next. Returns `text` unchanged if it has no such word."""
    words = [word for word in _WORD.finditer(text) if len(word[0]) >= TYPO_LETTERS_MIN and terms(word[0])]
    if not words:
        return text
    word = random_source.choice(words)
    changed = word[0]
    while changed == word[0]:
        changed = random_source.choice(_TYPOS)(word[0], random_source.randrange(len(word[0])), random_source)
    return text[: word.start()] + changed + text[word.end() :]


def measure_typos(course: Course, outcomes: Sequence[Outcome], system: System, tutor: str) -> Figures:
    """The metrics after one typo in each question, which is corrected as in a node.

    `outcomes`: of `system` for the questions without typos. `tutor`: address of the server that helps to
    correct them.
    """
    random_source = random.Random(TYPO_SEED)  # noqa: S311
    answerable = [
        outcome for outcome in outcomes if outcome.question.answerable for _ in range(TYPOS_PER_QUESTION)
    ]
    texts = [outcome.question.text for outcome in answerable]
    clean = [outcome.question.text for outcome in outcomes]
    mistyped = [with_typo(text, random_source) for text in texts]
    corrected = asyncio.run(correct_typos([*clean, *mistyped], tutor))
    clean_after, mistyped_after = corrected[: len(clean)], corrected[len(clean) :]
    index = GoldIndex(course)

    def is_right(question: LabelledQuestion, text: str) -> bool:
        response = system.respond(course.ask(text))
        return score(question, response, index.find(question), course.texts).gold_within(1)

    clean_share = share([outcome.gold_within(1) for outcome in answerable])
    mistyped_share = share(
        [
            outcome.gold_within(1) if text == outcome.question.text else is_right(outcome.question, text)
            for outcome, text in zip(answerable, mistyped_after, strict=True)
        ]
    )
    return {
        "slips": len(mistyped),
        "sentence_at_1_without_slip": clean_share,
        "sentence_at_1_with_slip": mistyped_share,
        "lost_to_slips": None
        if clean_share is None or mistyped_share is None
        else clean_share - mistyped_share,
        "slips_put_right": share([text == typed for text, typed in zip(mistyped_after, texts, strict=True)]),
        "changed_without_slip": share(
            [text != typed for text, typed in zip(clean_after, clean, strict=True)]
        ),
    }


def _omit(word: str, at: int, random_source: random.Random) -> str:
    return word[:at] + word[at + 1 :]


def _double(word: str, at: int, random_source: random.Random) -> str:
    return word[: at + 1] + word[at:]


def _replace(word: str, at: int, random_source: random.Random) -> str:
    for row in _KEYBOARD:
        key = row.find(word[at].lower())
        if key >= 0:
            neighbour = random_source.choice(row[max(0, key - 1) : key] + row[key + 1 : key + 2])
            return word[:at] + (neighbour.upper() if word[at].isupper() else neighbour) + word[at + 1 :]
    return word


def _swap(word: str, at: int, random_source: random.Random) -> str:
    return word[:at] + word[at + 1 : at + 2] + word[at] + word[at + 2 :]


_TYPOS = (_omit, _double, _replace, _swap)
