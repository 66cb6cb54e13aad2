"""The model in the repository: its files, its size and some answers."""

import hashlib
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

import pytest

from tests.tutor.conftest import COURSE
from tutor.__main__ import WEIGHTS
from tutor.cancellation import Stop
from tutor.pipeline import Pipeline
from tutor.service.loading import load_pipeline
from tutor.types import Mode, Passage, Question

pytestmark = pytest.mark.slow

LARGEST_FILE = 15_000_000


@pytest.fixture(scope="module")
def shipped() -> Pipeline:
    return load_pipeline(None, WEIGHTS, Mode.QUOTED)


def test_the_model_cards_have_the_digests_of_the_weights() -> None:
    files = [*WEIGHTS.glob("*/*.safetensors"), *WEIGHTS.glob("*/model.bin.*")]
    assert files
    for weights in files:
        card = (weights.parent / "MODEL_CARD.md").read_text(encoding="utf-8")
        assert hashlib.sha256(weights.read_bytes()).hexdigest() in card


@pytest.mark.skipif(sys.platform != "linux", reason="reads /proc")
def test_the_weights_are_in_memory_only_once() -> None:
    script = """
from pathlib import Path
from tutor.__main__ import WEIGHTS, _save_memory
_save_memory()
from tutor.backends.base import usable_threads
from tutor.backends.cross_encoder import CrossEncoder, _load_encoder
from tutor.service.loading import READER
def peak():
    return 1024 * int(Path("/proc/self/status").read_text().split("VmHWM:")[1].split()[0])
reranker = CrossEncoder(WEIGHTS / READER)
before = peak()
second = _load_encoder(WEIGHTS / READER, usable_threads())
print((peak() - before) / sum(file.stat().st_size for file in (WEIGHTS / READER).glob("model.bin.*")))
"""
    run = subprocess.run(
        [sys.executable, "-c", script], capture_output=True, text=True, check=True, timeout=120
    )
    assert 0.5 < float(run.stdout) < 1.25


def test_no_file_is_large() -> None:
    assert {path.name for path in Path(WEIGHTS).rglob("*") if path.stat().st_size > LARGEST_FILE} == set()


@pytest.mark.parametrize(
    ("query", "answer"),
    [
        ("What is a Lamport clock?", "A Lamport clock is a counter"),
        ("When does a follower become a candidate?", "A follower that hears no heartbeat"),
    ],
)
def test_answers_simple_questions(shipped: Pipeline, query: str, answer: str) -> None:
    found = tuple(replace(passage, score=1.0) for passage in COURSE)
    made = shipped.answer(Question(query, found), Stop())
    assert made.mode is Mode.QUOTED
    assert made.quotes[0].marked[0].startswith(answer)


@pytest.mark.parametrize(
    "query", ["How many servers are a quorum of five?", "how big is a quorum with five servers"]
)
def test_quotes_an_endorsed_answer_to_the_same_question(shipped: Pipeline, query: str) -> None:
    asked = "How many servers are a quorum of five?"
    known = Passage("Q7", "FAQ", "", asked, "Three.", 3.0, endorsed=True)
    assert shipped.answer(Question(query, (known, *COURSE)), Stop()).text == "Three."


ERRORS = {
    "ModuleNotFoundError: No module named 'yaml'": "Activate the environment. Then install the requirements.",
    "docker: permission denied while trying to connect": "Add your user to the group. Log in again.",
    "psql: connection refused on port 5432": "Start the database first. It takes a minute.",
}


@pytest.mark.parametrize("error", ERRORS)
@pytest.mark.parametrize("is_heading", [True, False])
def test_a_pasted_error_finds_the_passage_that_names_it(
    shipped: Pipeline, error: str, is_heading: bool
) -> None:
    passages = tuple(
        Passage(
            "M1",
            "Setup",
            "",
            *((named, fix) if is_heading else ("", f"If you see {named}, do this: {fix}")),
            1.0,
        )
        for named, fix in ERRORS.items()
    )
    message = f"Hi all, I followed the guide, but I get:\n$ ./load.sh\n{error}\nAny ideas? Thanks!"
    made = shipped.answer(Question(message, (*passages, *COURSE)), Stop())
    assert [quote.passage for quote in made.quotes[:1]] == [list(ERRORS).index(error)]


@pytest.mark.parametrize("query", ["Who wrote Hamlet?", "How do I bake bread with yeast?"])
def test_abstains_from_unrelated_questions(shipped: Pipeline, query: str) -> None:
    assert shipped.answer(Question(query, COURSE), Stop()).mode is Mode.ABSTAINED


def test_the_model_is_deterministic(shipped: Pipeline) -> None:
    question = Question("What is a leader?", COURSE)
    assert shipped.answer(question, Stop()) == shipped.answer(question, Stop())


def test_concurrent_questions_get_the_same_answers(shipped: Pipeline) -> None:
    subjects = (
        "a leader",
        "a follower",
        "a Lamport clock",
        "a vector clock",
        "a term",
        "a heartbeat",
        "Hamlet",
    )
    forms = ("What is {}?", "Why would one want {}, and what does it cost?")
    passages = [COURSE, COURSE[:1], COURSE[1:], COURSE[::-1], ()]
    texts = [form.format(subject) for form in forms for subject in subjects]
    questions = [Question(text, passages[number % 5]) for number, text in enumerate(texts)]
    with ThreadPoolExecutor(shipped.concurrency) as pool:
        together = list(pool.map(lambda question: shipped.answer(question, Stop()), questions))
    assert together == [shipped.answer(question, Stop()) for question in questions]


def test_shared_words_bring_no_passage_that_the_reranker_rejects(shipped: Pipeline) -> None:
    text = "A list holds values of one type. The length of a list is the number of its values."
    passages = (Passage("M1", "Notes", "", "Lists", text, 1.0),)
    assert not shipped.answer(Question("how do i read a text file into a list", passages), Stop()).quotes
    assert shipped.answer(Question("lists", passages), Stop()).quotes
