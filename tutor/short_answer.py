"""The short answer: one sentence that GPT-2 writes from the quotes, shown above them if it passes a check.

A question-answering model marks the words that answer, and GPT-2 writes a draft. That also
competes in a version that is completed from the quotes. The quotes never depend on the short answer.
"""

from collections.abc import Iterator, Mapping, Sequence
from operator import itemgetter
from typing import Protocol

from tutor.cancellation import Stop
from tutor.draft_check import CandidateAnswer, Check, Quoted
from tutor.draft_rules import is_acceptable
from tutor.drafting import (
    NO,
    YES,
    Evidence,
    Finder,
    completed,
    first_sentence,
    without_verdict,
)
from tutor.question_type import asks_meaning, asks_two_things
from tutor.types import Basis


class Writer(Protocol):
    """The interface of GPT-2."""

    @property
    def name(self) -> str: ...

    def draft(self, question: str, evidence: str, stop: Stop) -> Mapping[str, float]:
        """Short answers, each with the mean log probability of its tokens. Raises Stopped."""
        ...

    def log_likelihood(self, text: str) -> float:
        """Too slow for the event loop."""
        ...


class ShortAnswers:
    """Writes short answers. Thread-safe."""

    def __init__(self, finder: Finder, writer: Writer, check: Check) -> None:
        self.name = writer.name
        self.finder = finder
        self.writer = writer
        self._check = check

    def write(self, basis: Basis, stop: Stop) -> str:
        """Empty if no draft passes the check. Raises Stopped."""
        evidence = Evidence(basis.heading, basis.text, basis.rule)
        if not self._has_a_chance(basis, evidence):
            return ""
        drafts = self.drafts(basis.question, evidence, basis.confidence, basis.lead, stop)
        rated = [(self._check.probability(draft), draft.text) for draft in drafts]
        best, text = max(rated, key=itemgetter(0), default=(0.0, ""))
        return text if best >= self._check.threshold else ""

    def _has_a_chance(self, basis: Basis, evidence: Evidence) -> bool:
        """Whether a flawless draft would be shown. GPT-2 costs ten times as much as the answer finder, which
        remembers its result."""
        span = None if asks_two_things(basis.question) else evidence.find_answer(self.finder, basis.question)
        if span is None:
            return False
        quoted = Quoted(basis.question, evidence.text, span, basis.confidence, basis.lead)
        return max(map(self._check.probability, quoted.flawless())) >= self._check.threshold

    def drafts(
        self, question: str, evidence: Evidence, confidence: float, lead: float, stop: Stop
    ) -> Sequence[CandidateAnswer]:
        """Raises Stopped."""
        span = evidence.find_answer(self.finder, question)
        if span is None:
            return ()
        written = self.writer.draft(question, evidence.marked(span), stop)
        with_qualifier = asks_meaning(question) or evidence.is_rule
        # A text that results from several drafts gets the highest log probability, which comes last.
        log_probs = {
            text: log_prob
            for whole, log_prob in sorted(written.items(), key=itemgetter(1))
            for version in (whole, completed(whole, evidence.text, span, with_qualifier=with_qualifier))
            for text in _with_each_verdict(first_sentence(version))
            if is_acceptable(text, question, evidence)
        }
        quoted = Quoted(question, evidence.text, span, confidence, lead)
        return [quoted.measure(text, log_prob) for text, log_prob in log_probs.items()]


def _with_each_verdict(text: str) -> Iterator[str]:
    """GPT-2 often confuses yes and no, so the check chooses between both, and the statement alone."""
    statement = without_verdict(text)
    if statement != text and statement:
        yield from (YES + statement, NO + statement, statement[0].upper() + statement[1:])
    else:
        yield text
