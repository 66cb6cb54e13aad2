"""Selects the quotes for questions that ask for more than a sentence: to explain, list, give an
example or show code."""

import re
from collections import Counter
from collections.abc import Callable, Sequence
from itertools import takewhile
from typing import NamedTuple

from tutor.features import Candidate
from tutor.keywords import terms
from tutor.question_type import ParsedQuestion
from tutor.ranking import Ranked, Ranking
from tutor.selection import Selection, Span, joined, section_passages, spans_of
from tutor.types import Passage, QuestionType
from tutor.units import BLOCK_CHARS_MAX, Kind, Unit, under_heading, windows
from tutor.wording import Query

EXPLANATION_MIN = 3
EXPLANATION_MAX = 6
"""The length of an explanation, in sentences or list items."""
EXPLANATION_PROBABILITY_MIN = 0.25
"""A sentence adds to an explanation if the reranker finds it at least this likely to answer by itself."""
CONSIDERED = 5
"""The best candidates, among which a list, an example or code is looked for."""

_YEAR = re.compile(r"\b(?:1[5-9]|20)\d\d\b")
"""Sentences about who published something when are left out of explanations."""
_QUESTION_WORD = re.compile(r"(?:how|why|what|when|where|which|who)\b", re.IGNORECASE)
_EXAMPLE = re.compile(r"\bexamples?\b", re.IGNORECASE)
_GIVES_EXAMPLE = re.compile(
    r"\b(?:examples?|instance|e\.g|suppose|imagine|consider|such as)\b|=\s*\d", re.IGNORECASE
)


Read = Callable[[Sequence[str]], Sequence[float]]
"""Returns for each text the probability that it answers the question by itself."""


class _Block(NamedTuple):
    """A unit of a section; lists and tables count only as a whole."""

    passage: int
    unit: Unit
    size: int
    """The number of its sentences, items or rows."""


def select_long_answer(
    query: Query, kind: QuestionType, passages: Sequence[Passage], ranking: Ranking, read: Read
) -> Selection | None:
    """None if the passages have no answer of that kind."""
    likely = [each.candidate for each in ranking[:CONSIDERED] if is_likely(each)]
    if kind is not QuestionType.EXPLANATION:
        likely += [each.candidate for each in ranking if _is_in_named_section(each, kind, query)]
    spans = _SELECTORS[kind](passages, likely, read) if likely else ()
    return Selection(joined(passages, spans), ranking[0].probability) if spans else None


def about_subject(query: Query, parsed: ParsedQuestion) -> Query:
    """The query without words such as "can you explain", since the models are trained on plain questions."""
    subject = parsed.subjects[0]
    if parsed.type is QuestionType.LIST or len(query.text) > 2 * len(query.core):
        return query
    question = f"{subject}?" if _QUESTION_WORD.match(subject) else f"What is {subject}?"
    return Query(question, question, query.is_about_task)


def is_likely(ranked: Ranked) -> bool:
    """On the course's subject, a window with all words of the question is enough."""
    candidate = ranked.candidate
    return ranked.is_sure_alone or (not candidate.is_about_rules and candidate.features["context"] == 1.0)


def _is_in_named_section(ranked: Ranked, kind: QuestionType, query: Query) -> bool:
    """Whether the question has all words of the heading. No single item of a list answers, and no single
    step of an example, so the models find each of them unlikely."""
    candidate, heading = ranked.candidate, ranked.candidate.heading
    if kind is QuestionType.EXAMPLE:
        heading = heading.partition(":")[2] if _EXAMPLE.search(heading) else ""
    elif candidate.is_about_rules or not ranked.is_related:
        return False
    return not candidate.features["unnamed"] and set() < set(terms(heading)) <= set(terms(query.core))


def _explanation(passages: Sequence[Passage], likely: Sequence[Candidate], read: Read) -> list[Span]:
    """The consecutive sentences around the best one that explain most. A list counts as much as its steps,
    because a single step says little."""
    best = likely[0]
    section = _blocks(passages, best.passage)
    centre = _position(section, best)
    blocks = [
        each
        for each in section[max(0, centre - EXPLANATION_MAX + 1) : centre + EXPLANATION_MAX]
        if each.unit.kind is not Kind.SENTENCE or not _YEAR.search(each.unit.text)
    ]
    texts = [under_heading(best.heading, each.unit.in_context) for each in blocks]
    probabilities = dict(zip(blocks, read(texts), strict=True))
    every = (
        blocks[start : start + count + 1] for start in range(len(blocks)) for count in range(EXPLANATION_MAX)
    )
    runs = [run for run in every if sum(each.size for each in run) <= EXPLANATION_MAX]
    long_enough = [run for run in runs if sum(each.size for each in run) >= EXPLANATION_MIN]

    def value(run: Sequence[_Block]) -> float:
        """A new paragraph often begins another subject."""
        paragraphs = {_paragraph(each) for each in run if each.unit.kind is Kind.SENTENCE}
        gain = sum((probabilities[each] - EXPLANATION_PROBABILITY_MIN) * each.size for each in run)
        return gain + (section[centre] in run) - EXPLANATION_PROBABILITY_MIN * len(paragraphs)

    return _block_spans(max(long_enough or runs, key=value, default=()))


def _list(passages: Sequence[Passage], likely: Sequence[Candidate], read: Read) -> list[Span]:
    """The list or table that contains a likely unit, or follows its paragraph."""
    for candidate in likely:
        blocks = _blocks(passages, candidate.passage)
        at = _position(blocks, candidate)
        own = blocks[at]
        if not _is_listed(own):
            at = next((to for to in range(at, len(blocks)) if _paragraph(blocks[to]) != _paragraph(own)), at)
        if _is_listed(blocks[at]):
            # A long list is divided into paragraphs, which may be in different passages.
            run = [
                *reversed([*takewhile(_is_listed, reversed(blocks[:at]))]),
                *takewhile(_is_listed, blocks[at:]),
            ]
            run = run if sum(len(each.unit.text) for each in run) <= BLOCK_CHARS_MAX else [blocks[at]]
            if _is_listed(own) or run[0].unit.lead is None:  # a table has its header
                return _block_spans(run)
            return [
                *_block_spans([own]),
                *(Span(each.passage, each.unit.start, each.unit.end) for each in run),
            ]
    return []


def _is_listed(block: _Block) -> bool:
    return block.unit.kind is Kind.WHOLE or (
        block.unit.kind is Kind.ITEM and block.size == 1 and not block.unit.lead
    )


def _code(passages: Sequence[Passage], likely: Sequence[Candidate], read: Read) -> list[Span]:
    """The code that is a likely unit, closely follows one, or stands directly before one that explains it."""
    for candidate in likely:
        blocks = _blocks(passages, candidate.passage)
        at = _position(blocks, candidate)
        for block in [*blocks[at : at + EXPLANATION_MIN], *blocks[:at][-1:]]:
            if block.unit.kind is Kind.CODE:
                return _block_spans([block])
    return []


def _example(passages: Sequence[Passage], likely: Sequence[Candidate], read: Read) -> list[Span]:
    """The best paragraph of a section with "example" in its heading; otherwise the sentence that introduces
    an example nearest to the best one, with the rest of its paragraph."""
    headed = next((each for each in likely if _EXAMPLE.search(each.heading)), None)
    best = headed or likely[0]
    blocks = _blocks(passages, best.passage)
    centre = _position(blocks, best)
    if headed:
        return _block_spans([each for each in blocks if _paragraph(each) == _paragraph(blocks[centre])])
    introducing = [at for at, each in enumerate(blocks) if _GIVES_EXAMPLE.search(each.unit.text)]
    if not introducing:
        return []
    following = blocks[min(introducing, key=lambda at: abs(at - centre)) :][:EXPLANATION_MIN]
    return _block_spans([each for each in following if _paragraph(each) == _paragraph(following[0])])


_SELECTORS: dict[QuestionType, Callable[[Sequence[Passage], Sequence[Candidate], Read], list[Span]]] = {
    QuestionType.EXPLANATION: _explanation,
    QuestionType.LIST: _list,
    QuestionType.EXAMPLE: _example,
    QuestionType.CODE: _code,
}


def _blocks(passages: Sequence[Passage], number: int) -> list[_Block]:
    """The blocks of the section that passage `number` is in, in reading order."""
    blocks = []
    for at in section_passages(passages, number):
        found = windows(passages[at].text)
        wholes = {whole.block: whole for window in found for whole in window.wholes}
        every = (wholes.get(unit.block, unit) for window in found for unit in window.units)
        blocks += [
            _Block(at, unit, size) for unit, size in Counter(every).items() if unit.kind is not Kind.LEAD
        ]
    return blocks


def _position(blocks: Sequence[_Block], candidate: Candidate) -> int:
    """The position of the block that has the candidate."""
    return next(
        at
        for at, each in enumerate(blocks)
        if each.passage == candidate.passage and each.unit.end > candidate.unit.start
    )


def _paragraph(block: _Block) -> tuple[int, int]:
    return block.passage, block.unit.block


def _block_spans(blocks: Sequence[_Block]) -> list[Span]:
    return [span for each in blocks for span in spans_of(each.passage, [each.unit])]
