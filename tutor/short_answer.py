"""The short answer: one sentence that GPT-2 writes from the highlight, shown above the quotes.

The answer finder marks the words that answer, and GPT-2 writes a draft, which is completed from the quote.
The quotes never depend on the short answer.
"""

import re
from collections import Counter
from collections.abc import Mapping
from itertools import pairwise
from typing import Protocol

from tutor.cancellation import Stop
from tutor.draft_rules import is_acceptable
from tutor.drafting import NO, YES, Evidence, Finder, Span, completed, first_sentence, without_verdict
from tutor.keywords import terms
from tutor.question_type import asks_meaning, asks_two_things, is_yes_no
from tutor.types import Basis

FOUND_MIN = 2.0
"""Below these log odds, the answer finder has found no answer."""
LOG_PROBABILITY_MIN = -1.0
"""The least mean log probability of a draft's tokens."""
VERDICT_ODDS_MIN = 2.0
"""A "yes" or "no" needs these log odds from the answer finder. GPT-2 often confuses the two."""
NEGATING_WORDS = 2
"""A negation among so many words before the marked ones belongs to them."""

_CONTRAST = re.compile(r"; |\b(?:whereas|while|otherwise)\b")
_NEGATION = re.compile(
    r"\b(?:not|no|never|none|nobody|neither|nor|cannot|only|without|unless|fails?|rather than|fewer|less"
    r"|hardly|rarely|useless)\b|n['’]t\b",
    re.IGNORECASE,
)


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

    def __init__(self, finder: Finder, writer: Writer) -> None:
        self.name = writer.name
        self.finder = finder
        self.writer = writer

    def write(self, basis: Basis, stop: Stop) -> str:
        """Empty if GPT-2 writes no faithful sentence. Raises Stopped."""
        question, evidence = basis.question, Evidence(basis.heading, basis.text, basis.rule)
        span = None if asks_two_things(question) else evidence.find_answer(self.finder, question)
        if span is None or span.score < FOUND_MIN or not _is_in_asked_clause(question, evidence.text, span):
            return ""
        with_qualifier = asks_meaning(question) or evidence.is_rule
        for draft, log_probability in self.writer.draft(question, evidence.marked(span), stop).items():
            if log_probability < LOG_PROBABILITY_MIN:
                continue
            for version in (completed(draft, evidence.text, span, with_qualifier=with_qualifier), draft):
                statement = without_verdict(first_sentence(version))
                if not _is_faithful(statement, question, evidence.text, span):
                    continue
                for line in _with_verdict(statement, question, span):
                    if is_acceptable(line, question, evidence):
                        return line
        return ""


def _is_in_asked_clause(question: str, text: str, span: Span) -> bool:
    """Of two clauses that contrast, the answer finder can mark the wrong one. So the marked one must have
    more of the question's terms than any other."""
    asked, marked, others = set(terms(question)), 0, [-1]
    bounds = [0, *(each.end() for each in _CONTRAST.finditer(text)), len(text)]
    for start, end in pairwise(bounds):
        count = len(asked.intersection(terms(text[start:end])))
        if start < span.end and span.start < end:
            marked = max(marked, count)
        else:
            others.append(count)
    return marked > max(others)


def _is_faithful(statement: str, question: str, text: str, span: Span) -> bool:
    """Whether it has all marked words, repeats no word, and neither drops nor adds a negation."""
    answer, used, available = text[span.start : span.end], Counter(terms(statement)), Counter(terms(text))
    before = "" if _NEGATION.search(question) else " ".join(text[: span.start].split()[-NEGATING_WORDS:])
    return (
        bool(statement)
        and set(terms(answer)) - set(terms(question)) <= used.keys()
        and all(count <= max(1, available[term]) for term, count in used.items())
        and bool(
            _NEGATION.search(text)
            if _NEGATION.search(statement)
            else not _NEGATION.search(f"{before} {answer}")
        )
    )


def _with_verdict(statement: str, question: str, span: Span) -> list[str]:
    """The statement after "Yes" or "No" if that is clear, and then alone."""
    alone = statement[0].upper() + statement[1:]
    if not is_yes_no(question) or abs(span.yes) < VERDICT_ODDS_MIN:
        return [alone]
    return [(YES if span.yes > 0 else NO) + statement, alone]
