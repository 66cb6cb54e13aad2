"""Orders the paragraphs for a question, and finds the best sentence of those that are related to it.

The search scores all paragraphs by words and meaning. The reranker then reads the best few.
"""

import math
from collections.abc import Sequence
from dataclasses import dataclass, replace
from threading import Lock

from cachetools import LRUCache

from protos.shared.text_caches import clear_after_erasures
from tutor.backends.base import Relevance, Reranker, with_earlier_turn
from tutor.cancellation import Stop
from tutor.follow_ups import FollowUp
from tutor.keywords import terms
from tutor.paragraphs import Paragraph, Placed
from tutor.search import Found
from tutor.selection import Span, spans_of
from tutor.units import Kind, Unit, under_heading
from tutor.wording import Query

ROUNDS = (4, 8)
"""How many paragraphs the reranker has read after each round."""
CLEAR_ODDS = 1.0
"""No further round follows a paragraph with these log odds."""
READ_GAP_MAX = 6.0
"""A paragraph whose score in the search is further behind the best is not read."""
ODDS_WEIGHT = 0.8
"""The weight of the reranker's log odds, which are added to the score of the search."""
COVERAGE_WEIGHT, SIMILARITY_WEIGHT = 3.0, 4.0
"""The reranker rejects a paragraph that is on the subject but does not answer. These two make up for that."""
GUESSED_SIMILARITY, GUESSED_PER_COVERAGE = 0.15, 0.4
"""Without the index, the similarity is guessed from the coverage."""
CLOSENESS_SUPPORT = 1.5
"""A follow-up seldom has the words of its answer, which is related by its place at the last quote."""
LENIENCE = 3.0
"""Added to the support of a rule, which students seldom ask for in the words of the syllabus, and in other
languages, whose reranker gives lower log odds."""
RIVAL_SUPPORT_MIN, RULE_RIVAL_SUPPORT_MIN, RIVAL_GAP_MAX = 3.0, 1.5, 4.0
"""A further paragraph needs this support, and a score that is at most so far behind the best."""
REJECTED_ODDS = -3.0
RELATED_MAX = 3
SENTENCES_READ = 4
"""The reranker reads so many sentences of a related paragraph: those with most of the question's terms."""
TIE_GAP_MAX, TIES_MAX = 1.5, 2
"""The reranker cannot tell a sentence from the best one if their log odds are this close."""
UNSURE_CODE_CHARS_MAX = 600
WORDS_SCALE, WORDS_NEEDED = 8.0, 0.65
"""Without a reranker, the log odds are WORDS_SCALE * (coverage - WORDS_NEEDED)."""
SCORES_KEPT = 2_048


@dataclass(frozen=True, slots=True)
class Highlight:
    """A sentence, item, row or block of code in passage number `passage`."""

    passage: int
    unit: Unit
    relevance: Relevance
    siblings: tuple[Placed, ...] = ()
    """All that is highlighted, if it is more than this unit: the items of its list, or its ties."""
    ties: tuple[Placed, ...] = ()
    """Other sentences of the paragraph that fit about as well."""

    @property
    def spans(self) -> list[Span]:
        placed = self.siblings or [(self.passage, self.unit)]
        return [span for number, unit in placed for span in spans_of(number, [unit])]

    def in_doubt(self) -> Highlight:
        """For a reply that is not sure: it highlights the ties too, and has no room for long code."""
        unit = self.unit
        if unit.kind is not Kind.CODE or len(unit.text) <= UNSURE_CODE_CHARS_MAX:
            return replace(self, siblings=self.siblings or ((self.passage, unit), *self.ties))
        text = unit.text[:UNSURE_CODE_CHARS_MAX].rpartition("\n")[0].rstrip() or unit.text
        return replace(self, unit=replace(unit, end=unit.start + len(text), text=text))


@dataclass(frozen=True, slots=True)
class Ranked:
    found: Found
    odds: float = -math.inf
    """The log odds that the paragraph answers or contradicts the question, if the reranker has read it."""
    support: float = -math.inf
    """How related it is. This depends on the paragraph alone, so the best of several bad ones has little."""
    is_delicate: bool = False
    """It is about a rule, or in a language in which rules are not recognised."""
    highlight: Highlight | None = None
    """Only the best related paragraphs have one, and only these may be shown."""

    @property
    def paragraph(self) -> Paragraph:
        return self.found.paragraph

    @property
    def score(self) -> float:
        return self.found.score + ODDS_WEIGHT * self.odds

    @property
    def is_related(self) -> bool:
        return self.support >= 0


Ranking = Sequence[Ranked]
"""Best first."""


class Ranker:
    """There is one for English, and one for all other languages. Without a reranker, shared words decide."""

    def __init__(self, reranker: Reranker | None, *, is_english: bool = True) -> None:
        self._reranker, self._is_english = reranker, is_english
        self._known = LRUCache[tuple[str, str], Relevance](SCORES_KEPT)
        self._lock = Lock()
        clear_after_erasures(self)

    def rank(self, query: Query, found: Sequence[Found], turn: FollowUp | None, stop: Stop) -> Ranking:
        """`found`: best first. The rest of a message may be a condition of a rule, so it is read too. Raises
        Stopped and Postponed."""
        asked = query.text if any(each.is_about_rules for each in found[:1]) else query.without_chat
        if turn and self._is_english:
            asked = with_earlier_turn(turn.earlier, turn.text)
        close = [each for each in found if found[0].score - each.score <= READ_GAP_MAX]
        read: list[Ranked] = []
        for count in ROUNDS:
            batch = close[len(read) : count]
            if read and batch:
                stop.give_way()
            texts = [(each.paragraph.with_heading, each.coverage) for each in batch]
            read += map(self._ranked, batch, self._read(asked, texts, stop), strict=True)
            if any(each.odds >= CLEAR_ODDS for each in read):
                break
        if turn and turn.is_open:  # all paragraphs have the subject, so only the reranker can judge them
            read = [replace(each, support=min(each.support, each.odds - REJECTED_ODDS)) for each in read]
        read.sort(key=lambda each: -each.score)
        shown = 0
        for place, each in enumerate(read[:RELATED_MAX]):
            needed = RULE_RIVAL_SUPPORT_MIN if each.is_delicate else RIVAL_SUPPORT_MIN
            is_rival = each.support >= needed and read[0].score - each.score <= RIVAL_GAP_MAX
            if is_rival or (each.is_related and not shown):
                read[place] = replace(each, highlight=self._highlight(query, each.found, turn, stop))
                shown += read[place].highlight is not None
        return read + [Ranked(each) for each in found[len(read) :]]

    def _ranked(self, found: Found, relevance: Relevance) -> Ranked:
        odds = max(relevance.of_paragraph, relevance.contradicts)
        coverage, is_delicate = found.coverage, found.is_about_rules or not self._is_english
        similarity = found.similarity or GUESSED_SIMILARITY + GUESSED_PER_COVERAGE * coverage
        support = odds + COVERAGE_WEIGHT * coverage + SIMILARITY_WEIGHT * similarity
        support += CLOSENESS_SUPPORT * found.closeness + LENIENCE * is_delicate
        return Ranked(found, odds, support, is_delicate)

    def _highlight(self, query: Query, found: Found, turn: FollowUp | None, stop: Stop) -> Highlight | None:
        """None if the student has had all of the paragraph's sentences as highlights."""
        paragraph = found.paragraph
        new = [
            (number, unit)
            for number, unit in _statements(paragraph)
            if not (turn and turn.repeats(Span(number, unit.start, unit.end)))
        ]
        if not new:
            return None
        best = sorted(new, key=lambda each: -found.coverage_of(each[1].in_context))[:SENTENCES_READ]
        texts = [
            (under_heading(paragraph.section.heading, unit.in_context), found.coverage_of(unit.in_context))
            for _, unit in best
        ]
        read = zip(best, self._read(query.core, texts, stop), strict=True)
        ((number, unit), relevance), *others = sorted(read, key=lambda each: -each[1].either)
        close = (placed for placed, each in others if relevance.either - each.either <= TIE_GAP_MAX)
        ties = tuple(placed for placed in close if placed[1].kind is not Kind.CODE)
        return Highlight(number, unit, relevance, _list_asked_for(unit, new, found), ties[:TIES_MAX])

    def _read(self, query: str, texts: Sequence[tuple[str, float]], stop: Stop) -> list[Relevance]:
        """Each text comes with its coverage. No text is read twice, even after a question has given way."""
        if self._reranker is None:
            return [Relevance(WORDS_SCALE * (coverage - WORDS_NEEDED)) for _, coverage in texts]
        with self._lock:
            scores = {text: self._known[query, text] for text, _ in texts if (query, text) in self._known}
        if new := [text for text, _ in texts if text not in scores]:
            scores.update(zip(new, self._reranker.rerank(query, new, stop), strict=True))
            with self._lock:
                self._known.update({(query, text): scores[text] for text in new})
        return [scores[text] for text, _ in texts]

    def cache_clear(self) -> None:
        with self._lock:
            self._known.clear()


def _list_asked_for(unit: Unit, among: Sequence[Placed], found: Found) -> tuple[Placed, ...]:
    """The items of the unit's list, if only the list's introduction fits the question."""
    if not (unit.kind is Kind.ITEM and unit.lead):
        return ()
    items = tuple(each for each in among if each[1].kind is Kind.ITEM and each[1].lead == unit.lead)
    is_asked = found.coverage_of(unit.lead.alone) == found.coverage_of(unit.in_context) > 0
    return items if is_asked and len(items) > 1 else ()


def _statements(paragraph: Paragraph) -> list[Placed]:
    """The units that can answer. A line of a slide that breaks off, as "A quorum is" does, leads the next."""
    statements: list[Placed] = []
    for number, unit in paragraph.units:
        if unit.kind is Kind.LEAD:
            continue
        if statements and statements[-1][0] == number and _breaks_off(before := statements[-1][1]):
            statements[-1] = number, replace(unit, lead=replace(before, lead=None))
        else:
            statements.append((number, unit))
    return statements


def _breaks_off(unit: Unit) -> bool:
    last = unit.text.split()[-1]
    return unit.kind is Kind.SENTENCE and last.isalpha() and not terms(last)
