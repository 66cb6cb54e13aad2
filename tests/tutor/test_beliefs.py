"""The reply to a belief. `python -m tests.tutor.beliefs` measures the real models."""

import pytest

from tutor.__main__ import WEIGHTS
from tutor.cancellation import Stop
from tutor.pipeline import Pipeline
from tutor.service.loading import load_pipeline
from tutor.types import Mode, Passage, Policy, Question, Step, Study

SENTENCE = "A monotonic clock never goes backwards."
PASSAGES = (Passage("M1", "Time", "", "Clocks", f"Quartz crystals oscillate. {SENTENCE}", 1.0),)


@pytest.fixture(scope="module")
def shipped() -> Pipeline:
    return load_pipeline(None, WEIGHTS, Mode.QUOTED)


@pytest.mark.slow
@pytest.mark.parametrize(
    "belief",
    ["a monotonic clock goes backwards", "a monotonic clock never goes backwards", "it goes backwards"],
)
def test_the_sentence_is_quoted_without_a_verdict(shipped: Pipeline, belief: str) -> None:
    answer = shipped.answer(Question(belief, PASSAGES, step=Step(Study.BELIEF)), Stop())
    assert (answer.study, SENTENCE in answer.text) == (Study.BELIEF, True)
    assert answer.mode is Mode.ABSTAINED
    hint = shipped.answer(Question(belief, PASSAGES, Policy.HINT, step=Step(Study.BELIEF)), Stop())
    assert (hint.study, SENTENCE in hint.text) == (Study.BELIEF, False)
