"""Metrics of long answers, compared with manual counts."""

from dataclasses import replace

import pytest

from tests.tutor.evaluation.tides import NEAP, NOTHING, SPRING, TIDES, gold, quoting
from tutor.evaluation.course import Course
from tutor.evaluation.run import format_long_answers
from tutor.evaluation.scoring import (
    LONG_ANSWER_GATES,
    coverage_of,
    measure_long_answers,
    score,
)
from tutor.evaluation.systems import Response

pytestmark = pytest.mark.slow

BOTH = replace(TIDES, text="spring vs neap tides", asks_for="comparison", gold_sentences=(SPRING, NEAP))
SILENCE = Response((), 0.1, "", (), 0.1, 0.2)


def quoting_all(course: Course, *texts: str) -> Response:
    responses = [quoting(course, text) for text in texts]
    quotes = tuple(quote for response in responses for quote in response.quotes)
    return replace(responses[0], text="\n\n".join(texts), quotes=quotes)


def test_counts_quoted_gold_and_irrelevant_sentences(sea: Course) -> None:
    beside = "The difference raises bulges."
    key = gold(sea, BOTH)
    for texts, coverage, count, wrong in (
        ((SPRING, NEAP), 1.0, 2, 0),
        ((SPRING,), 0.5, 1, 0),
        ((SPRING, beside), 0.5, 2, 1),
        ((f"{SPRING}\n- {NEAP}",), 1.0, 2, 0),
    ):
        made = coverage_of(score(BOTH, quoting_all(sea, *texts), key, sea.texts), key)
        assert (made.coverage, made.sentences, made.irrelevant) == (coverage, count, wrong), texts


def test_a_fitting_sentence_is_neither_required_nor_irrelevant(sea: Course) -> None:
    asked = replace(BOTH, gold_sentences=(SPRING,), fitting_sentences=(NEAP,))
    key = gold(sea, asked)
    for texts in ((SPRING,), (SPRING, NEAP)):
        made = coverage_of(score(asked, quoting_all(sea, *texts), key, sea.texts), key)
        assert (made.coverage, made.irrelevant) == (1.0, 0)


def test_an_abstention_covers_nothing_and_is_right_for_unanswerable_questions(sea: Course) -> None:
    nothing = replace(NOTHING, asks_for="list")
    keys = [gold(sea, each) for each in (BOTH, nothing, nothing)]
    responses = [SILENCE, SILENCE, quoting(sea, NEAP)]
    outcomes = [
        score(asked, response, key, sea.texts)
        for asked, response, key in zip((BOTH, nothing, nothing), responses, keys, strict=True)
    ]
    made = measure_long_answers(outcomes, keys)
    assert made["coverage"] == 0.0
    assert made["wrong_unanswerable"] == 0.5
    assert made["beside_the_point"] == 1.0, "every sentence is, where nothing answers"
    assert made["by_form"]["list"]["coverage"] is None
    table = "\n".join(format_long_answers(made))
    assert table.count("FAILED") == 2
    assert "comparison" in table


@pytest.mark.parametrize(
    ("figure", "value", "passes"), [("coverage", 0.7, True), ("beside_the_point", 0.21, False)]
)
def test_the_gates_for_long_answers(figure: str, value: float, passes: bool) -> None:
    (gate,) = [gate for gate in LONG_ANSWER_GATES if gate.figure == figure]
    assert gate.passed({figure: value}) == passes
