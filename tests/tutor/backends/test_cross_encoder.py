"""The reranker: accuracy, independence of the scores, and cancellation."""

from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
from tokenizers import Tokenizer

from tests.tutor.conftest import COURSE
from tutor.backends.base import ModelUnusable
from tutor.backends.cross_encoder import TOKENS_MAX, CrossEncoder, convert, encode_pair
from tutor.backends.encoder_weights import load_tokenizer
from tutor.cancellation import Stop, Stopped
from tutor.service.loading import load_pipeline
from tutor.types import Mode, Question

SENTENCES = tuple(sentence for passage in COURSE for sentence in passage.text.split(". "))
ASKED = "What is a leader?"


@pytest.fixture(scope="module")
def backend(cross_encoder: Path) -> CrossEncoder:
    return CrossEncoder(cross_encoder)


def answers(backend: CrossEncoder, query: str, texts: Sequence[str] = SENTENCES) -> list[float]:
    return [each.answers for each in backend.rerank(query, texts, Stop())]


def test_scores_are_close_to_those_of_pytorch(untrained: Path, backend: CrossEncoder, tmp_path: Path) -> None:
    """Packed after training, and converted from the hub's format. The weights have 8 bits."""
    import torch  # noqa: PLC0415 -- takes seconds
    from transformers import BertForSequenceClassification  # noqa: PLC0415 -- takes seconds

    model: Any = BertForSequenceClassification.from_pretrained(untrained)
    model.eval()
    tokenizer = Tokenizer.from_file(str(untrained / "tokenizer.json"))
    pairs = [tokenizer.encode(ASKED, text) for text in SENTENCES]
    with torch.inference_mode():
        expected = [
            model(torch.tensor([pair.ids]), token_type_ids=torch.tensor([pair.type_ids])).logits.item()
            for pair in pairs
        ]
    assert answers(backend, ASKED) == pytest.approx(expected, abs=0.02)
    convert(untrained, tmp_path)
    assert answers(CrossEncoder(tmp_path), ASKED) == pytest.approx(expected, abs=0.02)


def test_each_sentence_gets_its_own_score(backend: CrossEncoder) -> None:
    read = answers(backend, ASKED)
    assert len(set(read)) == len(SENTENCES)
    backwards = answers(backend, ASKED, SENTENCES[::-1])
    assert read == backwards[::-1]


def test_scores_do_not_depend_on_the_other_texts(backend: CrossEncoder) -> None:
    texts = [*SENTENCES, "clock " * 2_000, ""]
    assert answers(backend, ASKED, texts) == [answers(backend, ASKED, [each])[0] for each in texts]


def test_a_long_question_loses_its_middle(backend: CrossEncoder) -> None:
    told = "I have heard of servers and requests, and yet " * 20
    whole = answers(backend, f"clock {told} leader {told} candidate")
    assert whole == answers(backend, f"clock {told} follower {told} candidate")
    assert whole != answers(backend, f"term {told} leader {told} candidate")
    assert whole != answers(backend, f"clock {told} leader {told} term")


@pytest.mark.parametrize("words", [0, 5, 2_000])
def test_a_pair_fits_the_model_and_has_some_of_the_text(cross_encoder: Path, words: int) -> None:
    pair = encode_pair(load_tokenizer(cross_encoder), "clock " * words, "leader " * 2_000)
    assert len(pair.ids) == len(pair.type_ids) == TOKENS_MAX
    assert sum(pair.type_ids) > TOKENS_MAX / 2


def test_reranking_can_be_cancelled(backend: CrossEncoder) -> None:
    stop = Stop()
    stop.set()
    with pytest.raises(Stopped):
        backend.rerank(ASKED, SENTENCES, stop)


def test_serves_the_reranker_of_a_folder(cross_encoder: Path, tmp_path: Path) -> None:
    from training.reranker import PACKED_NAME  # noqa: PLC0415 -- takes seconds

    pipeline = load_pipeline(str(cross_encoder), tmp_path, Mode.QUOTED)
    assert pipeline.model == PACKED_NAME
    assert pipeline.answer(Question("What is a Lamport clock?", COURSE), Stop()).quotes


def test_a_reranker_cannot_generate(cross_encoder: Path, tmp_path: Path) -> None:
    with pytest.raises(ModelUnusable, match="only reads"):
        load_pipeline(str(cross_encoder), tmp_path, Mode.FREE)
