"""Loads the models: the reranker before the tutor serves, those from the hub in the background, or a
remote model server."""

import multiprocessing
import os
import sys
import threading
from collections.abc import Sequence
from enum import Enum
from multiprocessing.connection import Connection
from pathlib import Path
from typing import TYPE_CHECKING

from protos.shared.logs import Logger
from tutor.backends import answer_finder, embedder, multilingual
from tutor.backends.answer_finder import AnswerFinder
from tutor.backends.base import (
    RETRY_SECONDS,
    TEST_PASSAGE,
    TEST_QUERY,
    GenerationFailed,
    ModelUnusable,
    ServerFailed,
)
from tutor.backends.cross_encoder import CrossEncoder, is_cross_encoder
from tutor.backends.embedder import Embedder
from tutor.backends.gpt2 import Writer, load_prepared, load_writer
from tutor.backends.gpt2_weights import ADAPTER, gpt2
from tutor.backends.hub import HubModel, HubUnreachable
from tutor.backends.refusals import KEY_VARIABLE
from tutor.cancellation import Stop, Stopped
from tutor.explaining import ExplainingPipeline
from tutor.generative import FreePipeline, GenerativePipeline
from tutor.index import Index
from tutor.pipeline import Pipeline
from tutor.ranking import Ranker
from tutor.short_answer import ShortAnswers
from tutor.types import Mode, Passage, Question

if TYPE_CHECKING:
    from tutor.backends.openai import Generation

READER = "reader"
EMBEDDER = "embedder"
WRITER = "writer"
"""The folders of the tutor's own models in `weights`."""
WRITER_NAME = "tutor-writer (GPT-2 and RoBERTa)"
SERVER_PAUSE_SECONDS = 1.0
"""The pause before the second attempt to reach a model server. Doubles up to RETRY_SECONDS."""
DOWNLOAD_RETRY_SECONDS_MIN = 15.0
DOWNLOAD_RETRY_SECONDS_MAX = 600.0
POLL_SECONDS = 0.5
_WARM_UP = Question(TEST_QUERY, (Passage("", "", "", "Replication", TEST_PASSAGE, 1.0),))

log = Logger(__name__)


def load_pipeline(model: str | None, weights: Path, mode: Mode) -> Pipeline:
    """Loads the models and answers a test question. Too slow for the event loop.

    `model`: the folder of a tuned reranker to replace the reranker in `weights`, or the folder or hub name
    of a GPT-2 to replace the writer. Raises ModelUnusable.
    """
    if mode is Mode.FREE:
        free = load_writer(model) if model else load_default_writer(weights / WRITER)
        return FreePipeline(free)
    writer = None if model is None or is_cross_encoder(model) else load_writer(model)
    reranker = weights / READER if writer or model is None else Path(model)
    pipeline = Pipeline(CrossEncoder(reranker))
    if writer:
        pipeline.short_answers = load_short_answers(weights / WRITER, writer)
    pipeline.answer(_WARM_UP, Stop())
    return pipeline


def embedding_model(weights: Path) -> HubModel:
    return embedder.embedder(weights / EMBEDDER / embedder.ADAPTER)


def load_index(weights: Path) -> Index:
    """Downloads the embedding model if necessary. Raises ModelUnusable."""
    return Index(Embedder(download(embedding_model(weights))))


def load_multilingual_models() -> tuple[Embedder, CrossEncoder]:
    """Downloads them if necessary. Raises ModelUnusable."""
    return multilingual.load(*map(download, multilingual.MODELS))


def add_multilingual(pipeline: Pipeline, index: Index) -> None:
    """Raises ModelUnusable."""
    embedding, reranker = load_multilingual_models()
    index.add_multilingual(embedding)
    pipeline.multilingual = Ranker(reranker, is_english=False)  # last: it ends the reuse of answers


def load_default_writer(folder: Path) -> Writer:
    """Downloads GPT-2 if necessary. Raises ModelUnusable."""
    return load_prepared(download(gpt2(folder / ADAPTER)), WRITER_NAME)


def load_finder(folder: Path) -> AnswerFinder:
    """Downloads the answer finder if necessary. Raises ModelUnusable."""
    return AnswerFinder(download(answer_finder.answer_finder(folder / answer_finder.ADAPTER)))


def load_short_answers(folder: Path, writer: Writer | None = None) -> ShortAnswers:
    """Downloads the models if necessary. Raises ModelUnusable."""
    return ShortAnswers(load_finder(folder), writer or load_default_writer(folder))


def hub_models(weights: Path, *, writes: bool = True) -> Sequence[HubModel]:
    """The models in the order of their download. `writes`: with those for short answers."""
    writer = weights / WRITER
    for_short_answers = gpt2(writer / ADAPTER), answer_finder.answer_finder(writer / answer_finder.ADAPTER)
    return embedding_model(weights), *(for_short_answers if writes else ()), *multilingual.MODELS


def total_percent(models: Sequence[HubModel], current: HubModel, percent: int) -> int:
    """The progress of all downloads together, when `percent` of the current one is done."""
    done = sum(model.megabytes for model in models if model.name != current.name and model.is_prepared())
    return (100 * done + percent * current.megabytes) // sum(model.megabytes for model in models)


def download(model: HubModel) -> Path:
    """The folder of the converted model. Raises ModelUnusable."""
    logged = 0

    def progress(percent: int) -> None:
        nonlocal logged
        if percent >= logged + 10:
            logged = percent
            log.info("downloading", model=model.name, percent=percent)

    try:
        return model.prepare(progress)
    except (HubUnreachable, OSError) as error:
        raise ModelUnusable(str(error)) from error


def load_remote(
    base_url: str, model: str, generation: Generation, stop: Stop, *, explains: bool
) -> GenerativePipeline:
    """Waits until the model server answers a test question, and logs why it does not. Too slow for the event
    loop.

    The API key comes from the environment. Raises ServerUnusable and Stopped.
    """
    from tutor.backends.openai import OpenAIBackend  # noqa: PLC0415  (imports an HTTP client)

    key = os.environ.get(KEY_VARIABLE, "")
    backend = OpenAIBackend(base_url, model, key, generation, closing=stop)
    kind = ExplainingPipeline if explains else GenerativePipeline
    pipeline = kind(backend)
    log.info("waiting for the model server to answer a test question", server=base_url, model=model)
    logged, pause = "", SERVER_PAUSE_SECONDS
    while True:
        try:
            backend.load(stop)
        except ServerFailed as error:
            if isinstance(error, GenerationFailed) and not error.is_transient:
                log.warning("the model server failed on a test question", why=str(error))
                return pipeline
            if str(error) != logged:
                logged = str(error)
                log.warning("waiting for the model server", why=logged)
            stop.sleep(pause)
            pause = min(2 * pause, RETRY_SECONDS)
        else:
            return pipeline


class WriterState(Enum):
    LOADING = "loading"
    """The models are being downloaded, converted or loaded."""
    READY = "ready"
    UNREACHABLE = "unreachable"
    """The model hub cannot be reached; the download is retried."""
    FAILED = "failed"
    """A model cannot be loaded; see the log."""


class HubLoader:
    """Loads the models from the hub in a background thread while the tutor already answers: the embedding
    model, those for short answers, then the multilingual ones. `state` and `percent` are thread-safe, and
    describe the wait for short answers."""

    def __init__(self, weights: Path, *, writes: bool = True) -> None:
        """`weights`: has the adapters. `writes`: with the models for short answers."""
        self.writes = writes
        self._weights = weights
        self._models: Sequence[HubModel] = ()
        self.state = WriterState.LOADING
        self.percent = 0
        """The progress of the download; 100 if the models only have to be loaded."""

    def start(self, pipeline: Pipeline, stop: Stop) -> None:
        """Returns at once. `pipeline` uses each model as soon as it is loaded."""
        threading.Thread(target=self.load, args=(pipeline, stop), name="load-models", daemon=True).start()

    def load(self, pipeline: Pipeline, stop: Stop) -> None:
        """Returns when the models are loaded, cannot be loaded, or `stop` is set. What is in the cache does
        not wait for a download."""
        pause = DOWNLOAD_RETRY_SECONDS_MIN
        try:
            self._models = hub_models(self._weights, writes=self.writes)
            while missing := self._load_prepared(pipeline):
                try:
                    self._prepare_in_child(missing[0], stop)
                except HubUnreachable as error:
                    self.state = WriterState.UNREACHABLE
                    log.warning("a model is missing", why=str(error), retry_seconds=pause)
                    stop.sleep(pause)
                    pause = min(2 * pause, DOWNLOAD_RETRY_SECONDS_MAX)
        except Stopped:
            return
        except (ModelUnusable, OSError, RuntimeError) as error:
            self.state = WriterState.FAILED
            log.error("a model cannot be loaded", why=str(error))
            return
        self.state, self.percent = WriterState.READY, 100

    def _load_prepared(self, pipeline: Pipeline) -> list[HubModel]:
        """Returns the models that have yet to be downloaded."""
        missing = [model for model in self._models if not model.is_prepared()]
        english = [each for each in missing if each not in multilingual.MODELS]
        if not english:
            self.state, self.percent = WriterState.LOADING, 100
        if pipeline.index is None and self._models[0] not in missing:
            try:
                pipeline.index = load_index(self._weights)
                log.info("search by meaning", model=self._models[0].name)
            except ModelUnusable as error:  # the short answers do not need it
                log.error("no search by meaning", why=str(error))
        if pipeline.index and pipeline.multilingual is None and missing == english:
            try:
                add_multilingual(pipeline, pipeline.index)
                log.info("other languages", models=[each.name for each in multilingual.MODELS])
            except ModelUnusable as error:
                log.error("no other languages", why=str(error))
        if self.writes and pipeline.short_answers is None and english in ([], [self._models[0]]):
            pipeline.short_answers = load_short_answers(self._weights / WRITER)
            log.info("short answers", model=pipeline.short_answers.name)
        return missing

    def _prepare_in_child(self, model: HubModel, stop: Stop) -> None:
        """A child process returns its memory to the system. Raises HubUnreachable, Stopped, OSError and
        RuntimeError."""
        english = [each for each in self._models if each not in multilingual.MODELS]
        context = multiprocessing.get_context("spawn")
        receiver, sender = context.Pipe()
        process = context.Process(target=_prepare_and_report, args=(model, sender), daemon=True)
        process.start()
        sender.close()
        try:
            while True:
                stop.check()
                if not receiver.poll(POLL_SECONDS):
                    continue
                match receiver.recv():
                    case int(percent) if model in english:
                        self.state = WriterState.LOADING
                        self.percent = total_percent(english, model, percent)
                    case Exception() as error:
                        raise error
                    case None:
                        return
        except EOFError as error:
            raise RuntimeError(
                f"preparing {model.name} was cut short; it may need 1.3 GB of memory"
            ) from error
        finally:
            process.terminate()
            process.join()
            receiver.close()


def _prepare_and_report(model: HubModel, parent: Connection) -> None:
    """Runs in the child. Sends percentages, and finally None or an exception."""
    # CTranslate2 would import PyTorch if it is installed, which takes longer than to convert a small model.
    sys.modules["torch"] = None  # type: ignore[assignment]
    try:
        model.prepare(parent.send)
    except HubUnreachable as error:
        parent.send(error)
    except Exception as error:
        parent.send(RuntimeError(f"cannot prepare {model.name}: {error}"))
    else:
        parent.send(None)
