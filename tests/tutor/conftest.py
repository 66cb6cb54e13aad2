"""Passages of a small course, fake models, tiny random models, and a running server.

Only the fixtures that need PyTorch import it, because that takes seconds.
"""

import threading
import zlib
from collections.abc import AsyncIterator, Iterator, Mapping, Sequence
from contextlib import asynccontextmanager
from pathlib import Path
from typing import TYPE_CHECKING

import grpc
import numpy as np
import pytest

from protos import tutor_pb2
from protos.tutor_pb2_grpc import TutorServiceStub
from tutor.__main__ import WEIGHTS, WRITER
from tutor.backends import embedder
from tutor.backends.answer_finder import ADAPTER, answer_finder, convert
from tutor.backends.base import Relevance
from tutor.cancellation import Stop
from tutor.index import Vectors
from tutor.keywords import terms
from tutor.pipeline import Pipeline
from tutor.service.loading import HubLoader, embedding_model
from tutor.service.server import Running, listen
from tutor.types import Answer, Passage

if TYPE_CHECKING:
    from protos.tutor_pb2_grpc import TutorServiceAsyncStub

ELECTION = Passage(
    "M1",
    "Raft",
    "section 2: Leader election",
    "Leader election",
    "A leader is the server that handles all client requests. "
    "It sends heartbeats to the other servers. "
    "A follower that hears no heartbeat within its election timeout becomes a candidate.\n\n"
    "Who votes for a candidate? Each server votes for at most one candidate in a term.",
    3.0,
)
CLOCKS = Passage(
    "M2",
    "Time",
    "page 4",
    "Logical clocks",
    "A Lamport clock is a counter that orders events without a physical clock. "
    "Vector clocks tell concurrent events apart.",
    1.0,
)
COURSE = (ELECTION, CLOCKS)


SURE = 0.5


class WordBackend:
    """Scores relevance by shared words, generates a fixed sentence, and records the queries of its calls."""

    name = "words"
    concurrency = 1

    def __init__(self) -> None:
        self.queries: list[str] = []

    @property
    def asked(self) -> int:
        """A question takes two calls: one for paragraphs and one for sentences."""
        return len(self.queries)

    def rerank(self, query: str, texts: Sequence[str], stop: Stop) -> Sequence[Relevance]:
        stop.check()
        self.queries.append(query)
        wanted = set(terms(query))
        return [Relevance(10 * len(wanted & set(terms(text))) / (len(wanted) or 1) - 6) for text in texts]

    def generate(self, query: str, passages: Sequence[str], stop: Stop) -> Iterator[str]:
        for piece in ("Perhaps ", "a leader."):
            stop.check()
            yield piece


class FixedScores:
    """A text gets the scores of the first key that it contains; without one, very low ones."""

    name = "fixed"

    def __init__(self, scores: Mapping[str, Relevance]) -> None:
        self._scores = scores

    def rerank(self, query: str, texts: Sequence[str], stop: Stop) -> Sequence[Relevance]:
        return [
            next((scores for key, scores in self._scores.items() if key in text), Relevance(-9.0))
            for text in texts
        ]


class HeldBackend(WordBackend):
    """Works until it is released or cancelled."""

    def __init__(self) -> None:
        super().__init__()
        self.release = threading.Event()
        self.stopped = threading.Event()

    def rerank(self, query: str, texts: Sequence[str], stop: Stop) -> Sequence[Relevance]:
        scores = super().rerank(query, texts, stop)
        try:
            while not self.release.wait(0.01):
                stop.check()
        except BaseException:
            self.stopped.set()
            raise
        return scores


class WordEmbedder:
    """A vector has a dimension for each term, and records its text. Of synonyms, it knows only that a "boss"
    is a leader and a "ticker" a clock."""

    def __init__(self) -> None:
        self.texts: list[str] = []

    def embed(self, text: str) -> Vectors:
        self.texts.append(text)
        vector = np.zeros(4096, np.float32)
        for term in terms(text.replace("boss", "leader").replace("ticker", "clock")) or [""]:
            vector[zlib.crc32(term.encode()) % len(vector)] = 1.0
        vector /= np.linalg.norm(vector)
        return vector


def marks(answer: Answer) -> list[str]:
    """Returns the marked parts of all quotes."""
    return [text for quote in answer.quotes for text in quote.marked]


def request(
    query: str, passages: Sequence[Passage] = COURSE, query_id: str = "Q1"
) -> tutor_pb2.GetLLMAnswerRequest:
    """A unary request with `passages` as its context."""
    return tutor_pb2.GetLLMAnswerRequest(query_id=query_id, query=query, context=context_of(passages))


def context_of(passages: Sequence[Passage]) -> tutor_pb2.Context:
    return tutor_pb2.Context(
        passages=[
            tutor_pb2.Passage(
                material_id=passage.material_id,
                material_title=passage.material_title,
                place=passage.place,
                heading=passage.heading,
                text=passage.text,
                score=passage.score,
                offset=passage.offset,
                endorsed=passage.endorsed,
            )
            for passage in passages
        ]
    )


@asynccontextmanager
async def serving(
    pipeline: Pipeline, limit: int = 4, loader: HubLoader | None = None
) -> AsyncIterator[tuple[TutorServiceAsyncStub, Running]]:
    """A running server on a free port, and a stub for it."""
    running = await listen("127.0.0.1", 0, limit, loader)
    try:
        await running.load(lambda: pipeline)
        async with grpc.aio.insecure_channel(f"127.0.0.1:{running.port}") as channel:
            yield TutorServiceStub(channel), running
    finally:
        await running.stop()


@pytest.fixture(autouse=True)
def _no_downloads(tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch) -> None:
    """No test reaches the hub, or finds models that were downloaded on this machine."""
    empty = tmp_path_factory.getbasetemp() / "no-models"
    monkeypatch.setenv("HF_HUB_OFFLINE", "1")
    monkeypatch.setenv("HF_HOME", str(empty))
    monkeypatch.setenv("HOMEROOM_CACHE", str(empty))


@pytest.fixture(scope="session")
def tiny_model(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A random GPT-2 with two small layers, in the format of the model hub."""
    from tests.tutor.untrained import write_untrained_gpt2  # noqa: PLC0415

    return write_untrained_gpt2([each.text for each in COURSE], tmp_path_factory.mktemp("tiny") / "tiny")


@pytest.fixture(scope="session")
def tiny_finder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A random model that finds answers, in the format of the model hub."""
    from tests.tutor.untrained import write_untrained_finder  # noqa: PLC0415

    return write_untrained_finder([each.text for each in COURSE], tmp_path_factory.mktemp("finder"))


@pytest.fixture
def prepared_finder(tiny_finder: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The same model in the cache, as if it had been downloaded."""
    monkeypatch.setenv("HOMEROOM_CACHE", str(tmp_path / "cache"))
    folder = answer_finder(WRITER / ADAPTER).folder
    folder.mkdir(parents=True)
    convert(None, tiny_finder, folder)
    return folder


@pytest.fixture(scope="session")
def untrained(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The folder of a random cross-encoder, as `transformers` saves it."""
    from tests.tutor.untrained import write_untrained  # noqa: PLC0415

    return write_untrained([passage.text for passage in COURSE], tmp_path_factory.mktemp("untrained"))


@pytest.fixture(scope="session")
def tiny_embedder(untrained: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A random embedding model, in the format of the model hub."""
    from tests.tutor.untrained import write_untrained_embedder  # noqa: PLC0415

    return write_untrained_embedder(untrained, tmp_path_factory.mktemp("embedder"))


@pytest.fixture(scope="session")
def tiny_multilingual(tmp_path_factory: pytest.TempPathFactory) -> tuple[Path, Path]:
    """A random multilingual embedding model and reranker, in the format of the model hub."""
    from tests.tutor.untrained import write_untrained_multilingual  # noqa: PLC0415

    return write_untrained_multilingual([each.text for each in COURSE], tmp_path_factory.mktemp("xlm"))


@pytest.fixture
def prepared_embedder(tiny_embedder: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The same model in the cache, as if it had been downloaded."""
    monkeypatch.setenv("HOMEROOM_CACHE", str(tmp_path / "cache"))
    folder = embedding_model(WEIGHTS).folder
    folder.mkdir(parents=True)
    embedder.convert(None, tiny_embedder, folder)
    return folder


@pytest.fixture(scope="session")
def cross_encoder(untrained: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The random cross-encoder, packed for the tutor."""
    from transformers import BertForSequenceClassification  # noqa: PLC0415

    from training.reranker import pack  # noqa: PLC0415

    folder = tmp_path_factory.mktemp("cross-encoder")
    pack(BertForSequenceClassification.from_pretrained(untrained), untrained, folder)
    return folder


@pytest.fixture
def words() -> WordBackend:
    return WordBackend()


@pytest.fixture
def held() -> Iterator[HeldBackend]:
    backend = HeldBackend()
    yield backend
    backend.release.set()


@pytest.fixture
def pipeline(words: WordBackend) -> Pipeline:
    return Pipeline(words)
