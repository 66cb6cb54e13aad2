"""When a belief gets a verdict. `python -m tests.tutor.beliefs` measures the real model."""

from dataclasses import dataclass

import pytest

from tutor.__main__ import WEIGHTS
from tutor.backends.base import Entailment
from tutor.cancellation import Stop
from tutor.pipeline import Pipeline
from tutor.service.loading import load_pipeline
from tutor.types import Mode, Passage, Policy, Question, Step, Study

SENTENCE = "A monotonic clock never goes backwards."
PASSAGES = (Passage("M1", "Time", "", "Clocks", f"Quartz crystals oscillate. {SENTENCE}", 1.0),)


@dataclass
class FixedJudge:
    result: Entailment

    def compare(self, sentence: str, statement: str) -> Entailment:
        return self.result


@pytest.fixture(scope="module")
def shipped() -> Pipeline:
    return load_pipeline(None, WEIGHTS, Mode.QUOTED)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("belief", "result", "expected"),
    [
        ("a monotonic clock goes backwards", Entailment(0.0, 0.99), Study.CONTRADICTED),
        ("a monotonic clock never goes backwards", Entailment(0.99, 0.0), Study.SUPPORTED),
        ("a monotonic clock goes backwards", Entailment(0.1, 0.7), Study.BELIEF),
        ("it goes backwards", Entailment(0.0, 0.99), Study.BELIEF),
    ],
)
def test_the_sentence_is_quoted_and_only_a_clear_case_gets_a_verdict(
    shipped: Pipeline, belief: str, result: Entailment, expected: Study
) -> None:
    shipped.judge = FixedJudge(result)
    answer = shipped.answer(Question(belief, PASSAGES, step=Step(Study.BELIEF)), Stop())
    assert (answer.study, SENTENCE in answer.text) == (expected, True)
    assert (answer.mode is Mode.QUOTED) == (expected is not Study.BELIEF)
    hint = shipped.answer(Question(belief, PASSAGES, Policy.HINT, step=Step(Study.BELIEF)), Stop())
    assert (hint.study, SENTENCE in hint.text) == (Study.BELIEF, False)
