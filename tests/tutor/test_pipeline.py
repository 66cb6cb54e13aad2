"""Quotes are verbatim, whatever the materials and the question contain."""

from collections.abc import Sequence

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.tutor.quotes.oracle import has_valid_marks, unquoted
from tests.tutor.samples import NASTY, SENTENCES, TEXTS
from tutor.backends.base import Relevance
from tutor.cancellation import Stop
from tutor.pipeline import Pipeline
from tutor.ranking import RELATED_MAX
from tutor.selection import section_of
from tutor.types import Mode, Passage, Policy, Question

pytestmark = pytest.mark.slow

PASSAGES = st.builds(
    Passage,
    st.text(max_size=4),
    st.text(max_size=8),
    st.text(max_size=8),
    NASTY,
    TEXTS,
    st.floats(-1e12, 1e12),
    st.integers(0, 1_000_000),
    st.booleans(),
)
NUMBERS = st.floats(-1e6, 1e6)


class Capricious:
    """Returns arbitrary log odds, which must not affect the correctness of quotes."""

    name = "capricious"

    def __init__(self, odds: list[float]) -> None:
        self._odds = odds

    def rerank(self, query: str, texts: Sequence[str], stop: Stop) -> Sequence[Relevance]:
        odds = self._odds
        return [Relevance(odds[at % len(odds)], odds[~(at % len(odds))]) for at in range(len(texts))]


REQUESTS = st.builds(
    "{} {}".format,
    st.sampled_from(
        [
            "Explain",
            "list all",
            "example of",
            "show me the code of",
            "what are the",
            "difference between a log and",
        ]
    ),
    st.sampled_from(["a leader", "the log", "followers", "the answer", "| a cell", "漢字"]),
)
SEVERAL = st.lists(
    st.sampled_from(["Who sends the log?", "When is an entry committed?", "Who votes?", "What is 漢字?"]),
    min_size=2,
    max_size=4,
).map(" ".join)
QUESTIONS = st.builds(
    Question,
    st.one_of(SENTENCES, NASTY, REQUESTS, SEVERAL),
    st.lists(PASSAGES, max_size=6).map(tuple),
    st.sampled_from(Policy),
)


@settings(max_examples=200, deadline=None)
@given(
    question=QUESTIONS,
    odds=st.lists(NUMBERS, min_size=1, max_size=5),
)
def test_quotes_are_verbatim_and_the_text_has_nothing_else(question: Question, odds: list[float]) -> None:
    answer = Pipeline(Capricious(odds)).answer(question, Stop())

    assert 0.0 <= answer.confidence <= 1.0
    assert not any(set(quote.text) & set("\u200b\u202e\x1b") for quote in answer.quotes)
    for quote in answer.quotes:
        passage = question.passages[quote.passage]
        meant = passage.text[quote.start - passage.offset : quote.end - passage.offset]
        assert meant == (quote.text or passage.text)
        assert has_valid_marks(quote)
        assert bool(quote.text) == (question.policy is Policy.QUOTE)
    if answer.mode is Mode.ABSTAINED:
        sections = {section_of(question.passages[quote.passage]) for quote in answer.quotes}
        assert len(sections) <= RELATED_MAX * max(1, len(answer.parts))
    else:
        assert answer.mode is (Mode.QUOTED if question.policy is Policy.QUOTE else Mode.HINT)
        assert answer.quotes
    if question.policy is Policy.QUOTE:
        assert unquoted(question, answer) == ""
