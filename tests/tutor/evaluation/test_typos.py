"""Adding typos, and measuring what they cost."""

import random
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import grpc
import pytest

from tests.tutor.evaluation.tides import TIDES
from tutor.evaluation.course import Course
from tutor.evaluation.dataset import GoldIndex
from tutor.evaluation.scoring import TYPOS_PER_QUESTION, measure_typos, score, with_typo
from tutor.evaluation.systems import Bm25Baseline

pytestmark = pytest.mark.slow

TEXT = "When do the spring tides come?"


@pytest.fixture
def no_tutor() -> Iterator[str]:
    """The address of a server without the ScoreTexts call."""
    server = grpc.server(ThreadPoolExecutor(1))
    port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    yield f"127.0.0.1:{port}"
    server.stop(None)


def test_a_typo_changes_one_content_word_and_is_deterministic() -> None:
    drawn = [with_typo(TEXT, random.Random(seed)) for seed in range(1000)]
    assert drawn == [with_typo(TEXT, random.Random(seed)) for seed in range(1000)]
    for text in drawn:
        changed = [pair for pair in zip(TEXT.split(), text.split(), strict=True) if pair[0] != pair[1]]
        assert len(changed) == 1
        assert changed[0][0] in {"spring", "tides", "come?"}
    assert {"sprign", "spirng", "sprng", "sprring", "sprimg"} <= {text.split()[3] for text in drawn}


def test_a_text_without_a_content_word_gets_no_typo() -> None:
    assert with_typo("Why is it so?", random.Random(1)) == "Why is it so?"


def test_measures_corrected_typos_and_lost_answers(sea: Course, no_tutor: str) -> None:
    system = Bm25Baseline(sea.passages)
    response = system.respond(sea.ask(TIDES.text))
    outcome = score(TIDES, response, GoldIndex(sea).find(TIDES), sea.texts)
    made = measure_typos(sea, [outcome], system, no_tutor)
    assert made["slips"] == TYPOS_PER_QUESTION
    assert made["changed_without_slip"] == 0.0
    assert made["sentence_at_1_without_slip"] == 1.0
    assert made["slips_put_right"] > 0
    assert made["lost_to_slips"] == 1.0 - made["sentence_at_1_with_slip"]
