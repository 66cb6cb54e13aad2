"""An encoder that keeps its weights as bytes calculates what one with their floats does."""

import numpy as np
import pytest

from bot.understanding.distress.model import FILE
from bot.understanding.encoder import Encoder, read_encoder

pytestmark = pytest.mark.slow


def test_the_outputs_are_those_of_the_floats_also_with_a_replaced_layer() -> None:
    tokenizer, stored = read_encoder(FILE)
    floats, text = {} | stored, "When is the second essay due?"
    assert {each.dtype for each in floats.values()} == {np.dtype(np.float32)}
    for updates in ({}, {"classifier.weight": 2 * floats["classifier.weight"]}):
        small, large = (Encoder(tokenizer, weights).updated(updates) for weights in (stored, floats))
        assert small.outputs(text) == pytest.approx(large.outputs(text), abs=1e-4)
