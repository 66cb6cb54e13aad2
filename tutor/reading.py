"""Ranks the paragraphs of English lecture notes. A reason seldom stands in the sentence that has the words
of the question, so the reranker reads each paragraph whole, and a follow-up with its earlier turn.

One linear model chooses the paragraphs to read, and another orders these. `calibrate --notes` fits both.
"""

import json
import math
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from tutor.backends.base import Reranker, with_earlier_turn
from tutor.cancellation import Stop
from tutor.conversation import Conversation
from tutor.features import Candidate, ReadParagraph
from tutor.forms import introduces
from tutor.index import Index
from tutor.keywords import Bm25, terms
from tutor.question_type import term_asked
from tutor.ranking import CalibrationUnreadable
from tutor.study.paragraphs import paragraphs_in
from tutor.text import prose_share
from tutor.types import Passage
from tutor.units import under_heading, windows

WEIGHTS_FILE = "paragraphs.json"
FIRST_FEATURES = {
    "words": "BM25 of the paragraph with its heading, relative to the best",
    "meaning": "the similarity of its closest window to the message; 0 without the index",
    "section": "the highest such similarity in its section",
    "before": "that of the paragraph before it, which may state what this one explains",
    "prose": "the share of its text that is neither code nor a formula",
    "length": "logarithm of its length",
    "introduces": "1 if it introduces the term that the message asks for",
}
LATER_FEATURES = {
    **FIRST_FEATURES,
    "own words": "as words, for a follow-up without its earlier turn",
    "own meaning": "as meaning, for the same",
    "closeness": "how close it is to the last quote",
    "answered": "1 if the last reply began with it",
}
EXPLAINS = "explains"
"""The further feature of a paragraph that was read: the reranker's log odds."""
FIRST_ROUNDS, LATER_ROUNDS = (1, 4, 8), (10,)
"""How many paragraphs have been read after each round."""
CLEAR_ODDS = 2.0
"""No further round follows a paragraph with these log odds from the reranker."""
GAP_MAX = 6.0
"""A paragraph whose log odds are further behind the best is not read."""

Features = Mapping[str, float]


class Models(NamedTuple):
    """The weights before and after the reranker has read a paragraph."""

    unread: Features
    read: Features


class Weights(NamedTuple):
    """The models for first questions and for follow-ups."""

    first: Models
    later: Models


def load_weights(path: Path) -> Weights:
    """Raises CalibrationUnreadable, naming the file."""
    try:
        stored = json.loads(path.read_text(encoding="utf-8"))
        return Weights(**{name: Models(**each) for name, each in stored.items()})
    except (OSError, ValueError, TypeError, AttributeError) as error:
        raise CalibrationUnreadable(f"{path}: {error}") from error


class Reading:
    """The paragraphs of the passages, measured against one message."""

    def __init__(
        self,
        message: str,
        passages: Sequence[Passage],
        index: Index | None,
        earlier: str = "",
        conversation: Conversation | None = None,
    ) -> None:
        """A follow-up has its conversation, and the `earlier` message that named the subject."""
        self.passages, self._index, self._is_later = passages, index, conversation is not None
        self._query = with_earlier_turn(earlier, message)
        self.paragraphs = paragraphs_in(passages)
        self._texts = [under_heading(each.section.heading, each.text) for each in self.paragraphs]
        self._bm25 = Bm25([terms(each) for each in self._texts])
        self._numbers = {
            (number, unit.start): at for at, each in enumerate(self.paragraphs) for number, unit in each.units
        }
        columns = self._measured(f"{earlier} {message}".strip(), term_asked(message))
        if conversation:
            columns |= self._in_conversation(message, conversation)
        self.features = [dict(zip(columns, row, strict=True)) for row in zip(*columns.values(), strict=True)]

    def number_of(self, candidate: Candidate) -> int | None:
        """None for what is in no paragraph, such as an exercise, an announcement or an entry of the FAQ."""
        return self._numbers.get((candidate.passage, candidate.unit.start))

    def worth_reading(self, unread: Features) -> list[int]:
        """The numbers of the paragraphs, best first."""
        scores = [score(unread, each) for each in self.features]
        order = sorted(range(len(scores)), key=lambda at: -scores[at])
        return [at for at in order if scores[order[0]] - scores[at] <= GAP_MAX]

    def read(self, numbers: Sequence[int], reranker: Reranker, stop: Stop) -> dict[int, Features]:
        """The features of these paragraphs, with EXPLAINS. Raises Stopped."""
        found = reranker.rerank(self._query, [self._texts[at] for at in numbers], stop)
        return {
            at: {**self.features[at], EXPLAINS: each.of_paragraph}
            for at, each in zip(numbers, found, strict=True)
        }

    def in_best_paragraphs(
        self, candidates: Sequence[Candidate], weights: Weights, reranker: Reranker, stop: Stop
    ) -> list[Candidate]:
        """Gives each candidate its paragraph, and prefers it by that. Raises Stopped and Postponed."""
        models, rounds = (weights.later, LATER_ROUNDS) if self._is_later else (weights.first, FIRST_ROUNDS)
        order, read = self.worth_reading(models.unread), dict[int, Features]()
        for count in rounds:
            if count > 1:
                stop.give_way()
            read |= self.read(order[len(read) : count], reranker, stop)
            if any(each[EXPLAINS] >= CLEAR_ODDS for each in read.values()):
                break
        scores = {at: score(models.read, each) for at, each in read.items()}
        best = max(scores.values())
        total = sum(math.exp(each - best) for each in scores.values())
        paragraphs = {
            at: ReadParagraph(self.paragraphs[at].units, math.exp(each - best) / total, read[at][EXPLAINS])
            for at, each in scores.items()
        }

        def placed(each: Candidate) -> Candidate:
            if (at := self.number_of(each)) is None:
                return each
            behind = best - scores[at] if at in scores else GAP_MAX
            preference = each.preference - min(behind, GAP_MAX)
            return replace(each, preference=preference, paragraph=paragraphs.get(at, ReadParagraph()))

        return [placed(each) for each in candidates]

    def _measured(self, text: str, term: frozenset[str]) -> dict[str, list[float]]:
        paragraphs, meaning = self.paragraphs, self._meaning(text)
        sections = [each.section.numbers for each in paragraphs]
        highest = dict(sorted(zip(sections, meaning, strict=True)))
        return {
            "words": self._words(text),
            "meaning": meaning,
            "section": [highest[each] for each in sections],
            "before": [
                meaning[at - (at > 0 and sections[at - 1] == each)] for at, each in enumerate(sections)
            ],
            "prose": [prose_share(each.text) for each in paragraphs],
            "length": [math.log1p(len(each.text)) for each in paragraphs],
            "introduces": [
                float(bool(term) and any(introduces(unit.in_context, term) for _, unit in each.units))
                for each in paragraphs
            ],
        }

    def _in_conversation(self, message: str, conversation: Conversation) -> dict[str, list[float]]:
        answered = {self._numbers.get((each.passage, each.start)) for each in conversation.focus[:1]}
        return {
            "own words": self._words(message),
            "own meaning": self._meaning(message),
            "closeness": [max(conversation.closeness(*at) for at in each.units) for each in self.paragraphs],
            "answered": [float(at in answered) for at in range(len(self.paragraphs))],
        }

    def _words(self, text: str) -> list[float]:
        scores = self._bm25.scores(terms(text))
        best = max(scores, default=0.0) or 1.0
        return [each / best for each in scores]

    def _meaning(self, text: str) -> list[float]:
        similar = self._index.similarities(text, self.passages).windows if self._index else {}
        values = [0.0] * len(self.paragraphs)
        for number, passage in enumerate(self.passages):
            for place, window in enumerate(windows(passage.text)):
                for unit in window.units:
                    if (at := self._numbers.get((number, unit.start))) is not None:
                        values[at] = max(values[at], similar.get((number, place), 0.0))
        return values


def score(weights: Features, features: Features) -> float:
    return sum(weights.get(name, 0.0) * value for name, value in features.items())
