"""The model for beliefs, compared with its implementation in `transformers`."""

from pathlib import Path

import pytest
import torch
from transformers import DebertaV2ForSequenceClassification

from tutor.backends.encoder_weights import load_tokenizer
from tutor.backends.entailment import MODEL, EntailmentModel


def test_it_computes_the_same_as_transformers_and_judges_no_cut_text(
    tiny_entailment: Path, tmp_path: Path
) -> None:
    MODEL.convert(tiny_entailment, tmp_path)
    model, pair = (
        EntailmentModel(tmp_path),
        ("A Lamport clock is a counter of events.", "A leader has the log."),
    )
    original = DebertaV2ForSequenceClassification.from_pretrained(tiny_entailment)
    logits = original(torch.tensor([load_tokenizer(tmp_path).encode(*pair).ids])).logits
    contradicts, supports, _ = logits[0].softmax(0).tolist()
    assert model.compare(*pair) == pytest.approx((supports, contradicts), abs=0.005)
    assert model.compare(pair[0] * 20, pair[1]) == (0.0, 0.0)
