"""Scores the paragraphs of a request by words and meaning, which is cheap enough for all of them."""

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass
from statistics import fmean

from tutor.follow_ups import FollowUp
from tutor.index import Index, Similarities
from tutor.keywords import Bm25, terms
from tutor.paragraphs import Paragraph
from tutor.question_type import compared, term_asked
from tutor.study.definitions import introduces
from tutor.types import Passage
from tutor.units import windows
from tutor.wording import RULE_TERMS, Query, are_about_rules, error_names, error_terms, refers_back

WORDS_WEIGHT, MEANING_WEIGHT, SECTION_WEIGHT = 3.0, 11.0, 6.0
"""For BM25 relative to the best, the similarity in meaning, and the highest one in the same section."""
INTRODUCTION_WEIGHT = 2.7
"""For a paragraph that defines or spells out the asked term."""
CLOSENESS_WEIGHT = 3.0
"""For a paragraph at the last quote of the conversation."""
ERROR_COVERAGE = 0.5
"""The least coverage of a text that names the error in the message."""


@dataclass(frozen=True, slots=True)
class Found:
    paragraph: Paragraph
    score: float
    """Log odds against the other paragraphs, up to a constant."""
    similarity: float | None
    """How close its best window is to the question in meaning, up to 1. None without the index."""
    closeness: float
    """How close it stands to the last quote of the conversation, up to 1."""
    is_about_rules: bool
    """The question or the paragraph is about how the course is run, rather than about its subject."""
    coverage_of: Callable[[str], float]
    """Returns the share of the question's terms in a text, weighted by their rarity."""

    @property
    def coverage(self) -> float:
        return self.coverage_of(self.paragraph.with_heading)


def search(
    query: Query,
    among: Sequence[Paragraph],
    passages: Sequence[Passage],
    index: Index | None,
    turn: FollowUp | None,
) -> list[Found]:
    """Returns the paragraphs, best first. A follow-up counts half alone, and half with the
    earlier message."""
    paragraphs = _distinct(among)
    words = Bm25([terms(each.with_heading) for each in paragraphs])
    texts = (
        [f"{turn.earlier} {turn.text}", query.text if turn.is_open else turn.text] if turn else [query.text]
    )
    meanings = [_similarities(text, paragraphs, passages, index) for text in texts]
    fits = [
        _fits(words.scores(terms(text)), meaning, paragraphs)
        for text, meaning in zip(texts, meanings, strict=True)
    ]
    asked, names, term = _asked_terms(query, turn), error_names(query.text), term_asked(query.core)
    rules = are_about_rules(passages) if RULE_TERMS.isdisjoint(terms(query.core)) else [True] * len(passages)

    def coverage_of(text: str) -> float:
        present = terms(text)
        return max(words.share(asked, present), 0.0 if names.isdisjoint(present) else ERROR_COVERAGE)

    found = []
    for at, each in enumerate(paragraphs):
        is_introduction = bool(term) and any(introduces(unit.in_context, term) for _, unit in each.units)
        closeness = turn.closeness(each) if turn else 0.0
        score = fmean(fit[at] for fit in fits)
        score += INTRODUCTION_WEIGHT * is_introduction + CLOSENESS_WEIGHT * closeness
        found.append(Found(each, score, meanings[0][at] or None, closeness, rules[each.passage], coverage_of))
    return sorted(found, key=lambda each: (-each.score, -passages[each.paragraph.passage].score))


def _asked_terms(query: Query, turn: FollowUp | None) -> Collection[str]:
    """The terms that an answer should have: none of "difference between" or "stand for"."""
    return (
        (turn.own_terms if turn else ())
        or error_terms(query.text)
        or term_asked(query.core)
        or terms(" ".join(compared(query.core)) or (query.text if refers_back(query.core) else query.core))
        or terms(query.text)
    )


def _distinct(paragraphs: Sequence[Paragraph]) -> list[Paragraph]:
    """A paragraph that stands in two materials counts once."""
    return list({each.with_heading: each for each in reversed(paragraphs)}.values())[::-1]


def _fits(
    by_words: Sequence[float], meaning: Sequence[float], paragraphs: Sequence[Paragraph]
) -> list[float]:
    best = max(by_words, default=0.0) or 1.0
    ascending = sorted(zip(meaning, paragraphs, strict=True), key=lambda each: each[0])
    of_section = {paragraph.section: similarity for similarity, paragraph in ascending}
    return [
        WORDS_WEIGHT * words / best + MEANING_WEIGHT * similarity + SECTION_WEIGHT * of_section[each.section]
        for words, similarity, each in zip(by_words, meaning, paragraphs, strict=True)
    ]


def _similarities(
    text: str, paragraphs: Sequence[Paragraph], passages: Sequence[Passage], index: Index | None
) -> list[float]:
    similar = (index.similarities(text, passages) if index else Similarities({})).windows
    of_unit = {
        (number, unit.start): similar.get((number, place), 0.0)
        for number, passage in enumerate(passages)
        for place, window in enumerate(windows(passage.text))
        for unit in window.units
    }
    return [max(of_unit[number, unit.start] for number, unit in each.units) for each in paragraphs]
