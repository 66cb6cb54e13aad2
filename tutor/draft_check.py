"""Decides whether a draft of a short answer is shown: a logistic model over measures of the draft."""

import json
import math
import re
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path
from statistics import fmean

from tutor.drafting import NO, YES, Span, term_probabilities, without_verdict, words
from tutor.keywords import terms
from tutor.question_type import is_choice, is_yes_no, parse_question
from tutor.ranking import LEAD_MAX, CalibrationUnreadable, log_odds, sigmoid
from tutor.types import QuestionType

CHECK_FILE = "check.json"
MEASURES = {
    "confidence": "log odds that the quotes answer",
    "found": "the same according to the answer finder alone",
    "contradicts": "its log odds that the quotes contradict the question",
    "lead": "log odds of the quoted sentence against the second best, up to LEAD_MAX",
    "choice": "1 if the question asks for one of several alternatives",
    "comparison": "1 if it asks for a difference",
    "per_token": "GPT-2's mean log probability of the draft's tokens",
    "complete": "1 if the draft has all marked words, except those of the question",
    "covered": "share of the answer that the draft has, by each word's probability to be part of the answer",
    "precision": "the mean of that probability for the draft's words",
    "joins": "pairs of words in the draft that are not in the quotes",
    "reordered": "words that come earlier in the quotes than the one before them in the draft",
    "repeated": "words that the draft has more often than the quotes",
    "negation_differs": "1 if either the draft or the marked words have a negation, but not both",
    "verdict": "1 if the draft begins with yes or no",
    "expected": "for such a draft: the answer finder's log odds of its yes or no",
    "expected_clipped": "the same, between -EXPECTED_MAX and EXPECTED_MAX",
}
"""The inputs of the check, as named in check.json."""
EXPECTED_MAX = 2.0

_NEGATION = re.compile(
    r"\b(?:not|no|never|none|nobody|neither|nor|cannot|only|without|unless|fails?|rather than|fewer|less"
    r"|hardly|rarely|useless)\b|n['’]t\b",
    re.IGNORECASE,
)


@dataclass(frozen=True, slots=True)
class CandidateAnswer:
    """A short answer that the tutor has written and not checked yet. `measures` are the check's inputs."""

    text: str
    measures: Mapping[str, float]


@dataclass(frozen=True, slots=True)
class Quoted:
    """The quote that drafts are compared with. `span`: the words of `text` that answer. `confidence`: the
    probability that `text` answers. `lead`: see MEASURES."""

    question: str
    text: str
    span: Span
    confidence: float
    lead: float

    def measure(self, draft: str, log_prob: float) -> CandidateAnswer:
        """`log_prob`: the mean of the draft's tokens."""
        verdict = draft.startswith(YES) - draft.startswith(NO)
        return CandidateAnswer(
            draft, self._of_quote(verdict, log_prob) | self._compare(without_verdict(draft))
        )

    def flawless(self) -> list[CandidateAnswer]:
        """The measures of the best drafts that GPT-2 could write: with a "no", a "yes", or neither."""
        verdicts = (-1, 0, 1) if is_yes_no(self.question) else (0,)
        faithful = dict.fromkeys(MEASURES, 0.0) | dict.fromkeys(("complete", "covered", "precision"), 1.0)
        return [CandidateAnswer("", faithful | self._of_quote(each, 0.0)) for each in verdicts]

    def _of_quote(self, verdict: int, log_prob: float) -> dict[str, float]:
        return {
            "confidence": log_odds(self.confidence),
            "found": self.span.score,
            # A question for yes or no has no premise to contradict: the answer may be "no".
            "contradicts": 0.0 if is_yes_no(self.question) else self.span.contradicts,
            "lead": min(self.lead, LEAD_MAX),
            "choice": float(is_choice(self.question)),
            "comparison": float(parse_question(self.question).type is QuestionType.COMPARISON),
            "per_token": log_prob,
            "verdict": abs(verdict),
            "expected": verdict * self.span.yes,
            "expected_clipped": max(-EXPECTED_MAX, min(verdict * self.span.yes, EXPECTED_MAX)),
        }

    def _compare(self, statement: str) -> dict[str, float]:
        """The measures of how faithful the statement is."""
        answer = self.text[self.span.start : self.span.end]
        asked, marked = set(terms(self.question)), set(terms(answer))
        used, available = Counter(terms(statement)), Counter(terms(self.text))
        ours, theirs = words(statement), words(self.text)
        known_pairs = set(pairwise(theirs))
        places = [theirs.index(word) for word in ours if theirs.count(word) == 1 and terms(word)]
        likely = term_probabilities(self.text, self.span)
        needed = {term: probability for term, probability in likely.items() if term not in asked}
        return {
            "complete": float(marked - asked <= used.keys()),
            "covered": sum(needed.get(term, 0.0) for term in used) / (sum(needed.values()) or 1.0),
            "precision": fmean([likely[term] for term in used if term in likely] or [0.0]),
            "joins": sum(pair not in known_pairs for pair in pairwise(ours[1:])),
            "reordered": sum(later < earlier for earlier, later in pairwise(places)),
            "repeated": sum(max(0, count - max(1, available[term])) for term, count in used.items()),
            "negation_differs": float(bool(_NEGATION.search(statement)) != bool(_NEGATION.search(answer))),
        }


@dataclass(frozen=True, slots=True)
class Check:
    """A logistic model over MEASURES, fitted to labelled drafts by `tutor drafts`.

    A draft is shown if the probability that it is right and useful reaches `threshold`.
    """

    weights: Mapping[str, float]
    bias: float
    threshold: float

    def probability(self, draft: CandidateAnswer) -> float:
        total = self.bias + math.fsum(self.weights[name] * draft.measures[name] for name in self.weights)
        return sigmoid(total)


def load_check(path: Path) -> Check:
    """Raises CalibrationUnreadable, naming the file."""
    try:
        stored = json.loads(path.read_text(encoding="utf-8"))
        weights = {name: float(stored["weights"][name]) for name in MEASURES}
        return Check(weights, float(stored["bias"]), float(stored["threshold"]))
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise CalibrationUnreadable(f"{path}: {error}") from error
