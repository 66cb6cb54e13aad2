"""Selects what to quote for a ranked question: the answer, or else passages that may help."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from itertools import groupby, islice

from documents.language.languages import is_english
from documents.language.scripts import word_count
from tutor.features import Candidate, ReadParagraph, is_abbreviation
from tutor.keywords import terms
from tutor.question_type import term_asked
from tutor.ranking import Ranked, Ranking
from tutor.text import visible
from tutor.types import Passage
from tutor.units import QUESTION_MARKS, Kind, Unit, units

ANSWER_UNITS_MAX = 3
NEAR_LOG_ODDS = 0.7
"""A further unit is quoted if its score is this close to the best."""
FURTHER_RULE_PROBABILITY_MIN = 0.5
"""A further rule of the course is also quoted if it is this likely to answer."""
ENTRY_TERMS_MIN = 3
"""A heading that shares so many terms with the question is that of an FAQ entry, such as an error message."""
SUGGESTIONS_MAX = 3
SUGGESTION_WORDS = 100
"""A reply that is not sure gets no further mark once its marks have so many words."""
REPLY_WORDS = 150
"""Its quotes are widened up to this length in all."""
PARAGRAPHS_WORDS = 260
"""In lecture notes it has whole paragraphs instead, and no further one beyond this length."""
RIVAL_SHARE_MIN = 0.04
"""A further paragraph needs this probability of being the best."""
SUGGESTED_CODE_WORDS_MAX = 40
"""A longer block of code is cut. A sentence is not, because its end may be a condition."""
FURTHER_SUPPORT_MIN = 0.25
"""If any unit is related, the others need only this much `Ranked.support`: an answer in other words is often
the second or third, and costs the student one sentence."""
REJECTED_ODDS, REJECTED_SUPPORT_MIN = -3.0, 0.75
"""If the reranker gives every window lower log odds, a unit needs this much support."""
JUDGED_TERMS = range(3, 9)
"""The reranker's no counts for a question with so many terms. It also rejects the answer to a bare name."""
PREFIX_LETTERS = 5
ERROR_EXAMPLE_WORDS_MAX = 60
"""An error message is quoted with the example that causes it, if that is no longer."""

_WORD = re.compile(r"\S+")
_ERROR_MESSAGE = re.compile(r"\w+(?:Error|Exception): ")


@dataclass(frozen=True, slots=True, order=True)
class Span:
    """Characters `start` to `end` of the text of passage number `passage`."""

    passage: int
    start: int
    end: int


@dataclass(frozen=True, slots=True)
class Selection:
    """The spans to mark, best first. `excerpts` adds what surrounds them."""

    spans: tuple[Span, ...]
    confidence: float
    """The probability of the best candidate."""
    is_sure: bool = True
    """Otherwise the spans only may help."""
    corrects: bool = False
    """The spans contradict a presupposition of the question instead of answering it."""
    share: float = 1.0
    """The share of REPLY_WORDS that passages which may help can take. Several questions divide them."""
    reads_on: bool = False
    """The words that are left go to the paragraphs around the first mark."""
    paragraphs: tuple[Span, ...] = ()
    """The paragraphs of the marks, if the reranker has read them. They are quoted whole."""


def select_answer(passages: Sequence[Passage], ranking: Ranking) -> Selection:
    """The best unit, and others that are nearly as likely."""
    best = ranking[0]
    near = [
        each.candidate
        for each in ranking[:ANSWER_UNITS_MAX]
        if (each.step is best.step and best.score - each.score <= NEAR_LOG_ODDS) or _is_likely_rule(each)
    ]
    spans = [
        span
        for each in near
        for span in spans_of(each.passage, _error_example(passages[each.passage], each) or [each.unit])
    ]
    return Selection(joined(passages, spans), best.probability, paragraphs=_whole(best.candidate.paragraph))


def _whole(paragraph: ReadParagraph | None) -> tuple[Span, ...]:
    return tuple(
        Span(number, unit.start, unit.end) for number, unit in (paragraph.units if paragraph else ())
    )


def _is_likely_rule(ranked: Ranked) -> bool:
    is_read = "unit" in ranked.candidate.features
    return is_read and ranked.candidate.is_about_rules and ranked.probability >= FURTHER_RULE_PROBABILITY_MIN


def select_correction(passages: Sequence[Passage], ranking: Ranking) -> Selection:
    best = ranking[0]
    spans = spans_of(best.candidate.passage, [best.candidate.unit])
    return Selection(joined(passages, spans), best.probability, corrects=True)


def select_suggestions(
    query: str, passages: Sequence[Passage], ranking: Ranking, count: int = SUGGESTIONS_MAX
) -> Selection:
    """The best unit of each of up to `count` windows that may answer. An FAQ entry counts as one window."""
    best: dict[object, Candidate] = {}
    worth = _worth_showing(query, ranking)
    if worth and has_paragraphs(ranking):
        if _is_unknown_term(query, passages, ranking):
            return Selection((), ranking[0].probability, is_sure=False)
        return select_paragraphs(passages, ranking, count)
    for candidate in (each.candidate for each in worth):
        passage = passages[candidate.passage]
        window = candidate.passage, candidate.window.units[0].start
        best.setdefault(section_of(passage) if is_entry(query, passage) else window, candidate)
    spans: list[Span] = []
    for each in islice(best.values(), count):
        shown = sum(word_count(passages[span.passage].text[span.start : span.end]) for span in spans)
        if shown < SUGGESTION_WORDS:
            spans += spans_of(each.passage, _error_example(passages[each.passage], each) or [_cut(each.unit)])
    confidence = ranking[0].probability if ranking else 0.0
    return Selection(joined(passages, spans), confidence, is_sure=False, share=count / SUGGESTIONS_MAX)


def has_paragraphs(ranking: Ranking) -> bool:
    """Whether the best unit is in lecture notes whose paragraphs were ranked."""
    return any(each.candidate.paragraph for each in ranking[:1])


def select_paragraphs(
    passages: Sequence[Passage], ranking: Ranking, count: int = SUGGESTIONS_MAX
) -> Selection:
    """Up to `count` whole paragraphs that may help, each with its best unit marked."""
    best: dict[ReadParagraph, Candidate] = {}
    for candidate in (each.candidate for each in ranking):
        if candidate.paragraph:
            best.setdefault(candidate.paragraph, candidate)
    leading = sorted(best, key=lambda each: -each.share)[:count]
    kept, words, share = list[ReadParagraph](), 0, count / SUGGESTIONS_MAX
    # The shares favour long paragraphs, and one of these can leave no room for the other rival.
    for paragraph in (*leading[:1], *sorted(leading[1:], key=lambda each: -each.odds)):
        length = sum(word_count(unit.text) for _, unit in paragraph.units)
        if not kept or (paragraph.share >= RIVAL_SHARE_MIN and words + length <= share * PARAGRAPHS_WORDS):
            kept.append(paragraph)
            words += length
    shown = [each for each in leading if each in kept]
    marks = [span for each in shown for span in spans_of(best[each].passage, [_cut(best[each].unit)])]
    return Selection(
        joined(passages, marks),
        ranking[0].probability,
        is_sure=False,
        share=share,
        reads_on=True,
        paragraphs=tuple(span for each in shown for span in _whole(each)),
    )


def _worth_showing(query: str, ranking: Ranking) -> Ranking:
    read = [each for each in ranking if "window" in each.candidate.features]
    if not read:
        return [each for each in ranking if each.is_related]
    if not any(each.is_related for each in read) or _is_uncovered(query, read):
        return []
    return [each for each in read if each.support >= FURTHER_SUPPORT_MIN]


def _is_uncovered(query: str, read: Ranking) -> bool:
    """Whether the question is only from the same field as the course, which makes many passages close in
    meaning. Rules of the course are often asked in other words, and other languages have another reranker."""
    best = read[0].candidate
    return (
        not best.is_about_rules
        and len(terms(query)) in JUDGED_TERMS
        and max(each.candidate.features["window"] for each in read) < REJECTED_ODDS
        and max(each.support for each in read) < REJECTED_SUPPORT_MIN
        and all(map(is_english, (query, best.window_text)))
    )


def _is_unknown_term(query: str, passages: Sequence[Passage], ranking: Ranking) -> bool:
    """Whether the question asks for a term of which no unit has a word, nor its beginning. If the reranker
    rejects every paragraph, one missing word is enough."""
    asked = term_asked(query)
    found = [each.candidate for each in ranking]
    said = groupby(sorted(found, key=lambda each: (each.passage, each.unit.start)), lambda each: each.passage)
    texts = [
        " ".join(
            [passages[at].material_title, passages[at].heading, *(each.unit.in_context for each in run)]
        ).lower()
        for at, run in said
    ]
    is_rejected = all(each.paragraph.odds < REJECTED_ODDS for each in found if each.paragraph)
    return bool(asked) and not (all if is_rejected else any)(
        any(term[:PREFIX_LETTERS] in each or term in terms(each) for each in texts)
        or is_abbreviation(term, texts)
        for term in asked
    )


def _cut(unit: Unit) -> Unit:
    if unit.kind is not Kind.CODE:
        return unit
    *_, last = islice(_WORD.finditer(unit.text), SUGGESTED_CODE_WORDS_MAX)
    return replace(unit, end=unit.start + last.end(), text=unit.text[: last.end()])


def _error_example(passage: Passage, candidate: Candidate) -> list[Unit]:
    """If the unit is an error message, its paragraph up to there and the sentence before that. Alone, it
    would only repeat the student's error."""
    error = candidate.unit
    if not _ERROR_MESSAGE.match(error.text):
        return []
    earlier = [each for each in units(passage.text) if each.start <= error.start]
    example = earlier[-sum(each.block == error.block for each in earlier) - 1 :]
    example = [each for each in example if each.start not in candidate.exercises]
    return example if sum(each.words for each in example) <= ERROR_EXAMPLE_WORDS_MAX else []


def is_entry(query: str, passage: Passage) -> bool:
    """Whether the heading is a question, so that the whole section is its answer."""
    heading = set(terms(passage.heading))
    shared = len(heading.intersection(terms(query)))
    asks = any(each in passage.heading for each in QUESTION_MARKS)
    return passage.endorsed or asks or shared >= max(ENTRY_TERMS_MIN, len(heading) / 2)


def section_of(passage: Passage) -> tuple[str, str, str]:
    return passage.material_id, passage.place, passage.heading


def section_passages(passages: Sequence[Passage], number: int) -> list[int]:
    """The numbers of the passages in the same section, in reading order."""
    same = (at for at, each in enumerate(passages) if section_of(each) == section_of(passages[number]))
    return sorted(same, key=lambda at: passages[at].offset)


def spans_of(passage: int, quoted: Iterable[Unit]) -> list[Span]:
    """The spans of the units and their leads."""
    return [Span(passage, each.start, each.end) for unit in quoted for each in (unit.lead, unit) if each]


def joined(passages: Sequence[Passage], spans: Sequence[Span]) -> tuple[Span, ...]:
    """Spans that overlap or have no word between them become one. Passages keep the order in which they first
    occur, and the spans of a passage are in reading order."""
    order = list(dict.fromkeys(span.passage for span in spans))
    result: list[Span] = []
    for span in sorted(spans, key=lambda each: (order.index(each.passage), each)):
        if result and result[-1].passage == span.passage:
            between = passages[span.passage].text[result[-1].end : span.start]
            if not any(map(str.isalnum, between)) and visible(between) == between:
                result[-1] = replace(result[-1], end=max(span.end, result[-1].end))
                continue
        result.append(span)
    return tuple(result)
