"""Downloading and loading models while the tutor answers."""

import asyncio
import hashlib
import http.server
import os
import shutil
import threading
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

import numpy as np
import pytest
from safetensors.numpy import save_file

from tests.tutor.conftest import COURSE
from tests.waiting import eventually
from tutor.__main__ import WEIGHTS
from tutor.backends import answer_finder, embedder
from tutor.backends.gpt2_weights import ADAPTER
from tutor.cancellation import Stop
from tutor.pipeline import Pipeline
from tutor.service import loading
from tutor.service.loading import EMBEDDER, WRITER, HubLoader, WriterState, hub_models, load_short_answers
from tutor.short_answer import ShortAnswers
from tutor.types import Mode, Question

QUESTION = Question("What is a Lamport clock?", COURSE)
IN_GERMAN = Question("Wo ist die Mensa?", COURSE)
Prepare = Callable[[int], Path]


class Hub(http.server.BaseHTTPRequestHandler):
    """A fake of the model hub, sufficient for downloads."""

    folders: Mapping[str, Path]

    def do_HEAD(self) -> None:
        self._answer()

    def do_GET(self) -> None:
        self.wfile.write(self._answer())

    def _answer(self) -> bytes:
        name, _, file_name = self.path.strip("/").partition("/resolve/")
        file = self.folders[name] / file_name.partition("/")[2]
        if not file.is_file():
            self.send_error(404)
            return b""
        content = file.read_bytes()
        self.send_response(200)
        self.send_header("Content-Length", str(len(content)))
        self.send_header("ETag", f'"{hashlib.sha256(content).hexdigest()}"')
        self.send_header("X-Repo-Commit", file_name.partition("/")[0])
        self.end_headers()
        return content

    def log_message(self, format: str, *args: object) -> None:  # noqa: A002
        pass


@pytest.fixture
def originals(
    tiny_embedder: Path, tiny_model: Path, tiny_finder: Path, tiny_multilingual: tuple[Path, Path]
) -> list[Path]:
    """The five models in the order of their download."""
    return [tiny_embedder, tiny_model, tiny_finder, *tiny_multilingual]


@pytest.fixture
def hub(originals: list[Path], tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    folders = {model.name: folder for model, folder in zip(hub_models(WEIGHTS), originals, strict=True)}
    handler = type("TinyHub", (Hub,), {"folders": folders})
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    for name in [name for name in os.environ if name.startswith("HF_HUB_")]:  # they are for the real hub
        monkeypatch.delenv(name)
    monkeypatch.setenv("HF_ENDPOINT", f"http://127.0.0.1:{server.server_port}")
    monkeypatch.setenv("HF_HOME", str(tmp_path / "hub"))
    yield
    server.shutdown()
    server.server_close()


@pytest.fixture
def weights(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A folder with a check and adapters that change nothing. The cache is empty."""
    monkeypatch.setenv("HOMEROOM_CACHE", str(tmp_path / "cache"))
    for folder, name in ((WRITER, ADAPTER), (WRITER, answer_finder.ADAPTER), (EMBEDDER, embedder.ADAPTER)):
        (tmp_path / folder).mkdir(exist_ok=True)
        save_file({"nothing": np.zeros(1, np.float32)}, tmp_path / folder / name)
    return tmp_path


@pytest.fixture
def prepare(weights: Path, originals: list[Path]) -> Prepare:
    """Puts one of the five models into the cache, by its number, and returns its folder."""

    def prepared(number: int) -> Path:
        model = hub_models(weights)[number]
        model.folder.mkdir(parents=True)
        model.convert(originals[number], model.folder)
        return model.folder

    return prepared


@pytest.mark.usefixtures("hub")
def test_the_models_are_downloaded_once_and_named_in_the_status(
    weights: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    downloads = weights / "cache/hub"
    for is_first in (True, False):
        pipeline, loader = Pipeline(None), HubLoader(weights)
        assert (pipeline.answer(QUESTION, Stop()).mode, loader.state) == (Mode.QUOTED, WriterState.LOADING)
        seen: list[tuple[WriterState, int, int]] = []

        def load(folder: Path, loader: HubLoader = loader, seen: list[Any] = seen) -> ShortAnswers:
            seen.append(
                (loader.state, loader.percent, sum(each.is_prepared() for each in hub_models(weights)))
            )
            return load_short_answers(folder)

        monkeypatch.setattr(loading, "load_short_answers", load)
        loader.load(pipeline, Stop())
        assert seen == [(WriterState.LOADING, 100, 3 if is_first else 5)], "it waits for no further download"
        assert (loader.state, loader.percent) == (WriterState.READY, 100)
        assert pipeline.models == "words alone, tutor-writer (GPT-2 and RoBERTa)"
        assert pipeline.index is not None
        assert pipeline.multilingual is not None
        assert downloads.exists() == is_first
        assert not list(downloads.rglob("*.safetensors")), "the originals are deleted"
        shutil.rmtree(downloads, ignore_errors=True)


@pytest.mark.parametrize(
    "cached",
    [(), (0,), (1, 2), (0, 1, 2, 3), (0, 3, 4)],
    ids=["nothing", "embedder", "writer", "no multilingual reranker", "multilingual"],
)
async def test_without_the_hub_words_and_the_cached_models_work_and_the_download_is_retried(
    weights: Path, prepare: Prepare, pipeline: Pipeline, cached: tuple[int, ...]
) -> None:
    for number in cached:
        prepare(number)
    loader, stop = HubLoader(weights), Stop()
    working = asyncio.create_task(asyncio.to_thread(loader.load, pipeline, stop))
    try:
        await eventually(lambda: loader.state is not WriterState.LOADING, 300)
        assert (loader.state, working.done()) == (WriterState.UNREACHABLE, False)
    finally:
        stop.set()
        await working
    assert (pipeline.index is not None, pipeline.short_answers is not None) == (0 in cached, 1 in cached)
    assert pipeline.answer(IN_GERMAN, Stop()).wrong_language == (4 not in cached)
    assert pipeline.answer(QUESTION, Stop()).mode is Mode.QUOTED


def test_a_tutor_without_short_answers_does_not_need_their_models(
    weights: Path, prepare: Prepare, pipeline: Pipeline
) -> None:
    for number in (0, 3, 4):
        prepare(number)
    loader = HubLoader(weights, writes=False)
    loader.load(pipeline, Stop())
    assert (loader.state, pipeline.index is not None, pipeline.short_answers) == (
        WriterState.READY,
        True,
        None,
    )


@pytest.mark.parametrize(
    "damaged", [0, 1, 3, 4], ids=["embedder", "gpt2", "multilingual embedder", "reranker"]
)
def test_a_damaged_model_affects_only_its_own_task(
    weights: Path, prepare: Prepare, pipeline: Pipeline, damaged: int
) -> None:
    files = [prepare(number) / "model.bin" for number in range(5)]
    files[damaged].write_bytes(b"")
    HubLoader(weights).load(pipeline, Stop())
    assert (pipeline.index is None, pipeline.short_answers is None) == (damaged == 0, damaged == 1)
    assert pipeline.answer(IN_GERMAN, Stop()).wrong_language == (damaged != 1)
    assert bool(pipeline.index and pipeline.index.is_foreign(IN_GERMAN.query)) == (damaged == 1)
    assert pipeline.answer(QUESTION, Stop()).mode is Mode.QUOTED


def test_missing_adapters_do_not_affect_quotes(tmp_path: Path, pipeline: Pipeline) -> None:
    loader = HubLoader(tmp_path / "nowhere")
    loader.load(pipeline, Stop())
    assert loader.state is WriterState.FAILED
    assert pipeline.answer(QUESTION, Stop()).mode is Mode.QUOTED
