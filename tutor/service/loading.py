"""Loads the models: the reranker before the tutor serves, those for short answers in the background, or a
remote model server."""

from __future__ import annotations

import multiprocessing
import os
import threading
from collections.abc import Callable, Sequence
from enum import Enum
from multiprocessing.connection import Connection
from pathlib import Path
from typing import TYPE_CHECKING

import structlog

from tutor.backends import answer_finder
from tutor.backends.answer_finder import AnswerFinder
from tutor.backends.base import (
    RETRY_SECONDS,
    Backend,
    GenerationFailed,
    LexicalBackend,
    ModelUnusable,
    ServerFailed,
)
from tutor.backends.cross_encoder import CrossEncoder, is_cross_encoder
from tutor.backends.gpt2 import FreeBackend, Writer, load_prepared, load_writer
from tutor.backends.gpt2_weights import ADAPTER, gpt2
from tutor.backends.hub import HubModel, HubUnreachable
from tutor.cancellation import Stop, Stopped
from tutor.draft_check import CHECK_FILE, load_check
from tutor.generative import GenerativePipeline
from tutor.pipeline import Pipeline
from tutor.ranking import (
    CALIBRATION_FILE,
    CalibrationUnreadable,
    load_calibrations,
    load_calibrations_for,
)
from tutor.short_answer import ShortAnswers
from tutor.types import Mode, Passage, Question

if TYPE_CHECKING:
    from tutor.backends.openai import Generation

READER = "reader"
VERIFIER = "verifier"
WRITER = "writer"
"""The folders of the tutor's own models in `weights`."""
WRITER_NAME = "tutor-writer (GPT-2 and RoBERTa)"
SERVER_PAUSE_SECONDS = 1.0
"""Before the second attempt to reach a model server. Doubles up to RETRY_SECONDS."""
DOWNLOAD_RETRY_SECONDS_MIN = 15.0
DOWNLOAD_RETRY_SECONDS_MAX = 600.0
POLL_SECONDS = 0.5
_WARM_UP = Question(
    "What does a replicated log hold?",
    (
        Passage(
            "",
            "",
            "",
            "Replication",
            "A replicated log holds the same commands in the same order on every node.",
            1.0,
        ),
    ),
)

log = structlog.get_logger("tutor")


def load_pipeline(model: str | None, weights: Path, mode: Mode) -> Pipeline:
    """Loads the models and answers a test question. Too slow for the event loop.

    `model`: a folder written by `tutor tune` to replace the reranker in `weights`, or the folder or hub name
    of a GPT-2 to replace the writer. Raises ModelUnusable and CalibrationUnreadable.
    """
    if mode is Mode.FREE:
        free = FreeBackend(load_writer(model) if model else load_default_writer(weights / WRITER))
        return Pipeline(free, load_calibrations(weights / CALIBRATION_FILE), mode)
    writer = None if model is None or is_cross_encoder(model) else load_writer(model)
    reranker = None if writer else model
    calibrations = load_calibrations_for(reranker, weights)
    backend: Backend = CrossEncoder(Path(reranker or weights / READER))
    if calibrations.relevance == calibrations.words:
        log.warning(
            "only lexical features are used: the calibration gives this model no weight", model=backend.name
        )
        backend = LexicalBackend()
    verifier = load_verifier(weights) if (weights / VERIFIER).is_dir() else None
    pipeline = Pipeline(backend, calibrations, mode, verifier)
    if writer:
        pipeline.short_answers = ShortAnswers(
            load_finder(weights / WRITER), writer, load_check(weights / WRITER / CHECK_FILE)
        )
    pipeline.answer(_WARM_UP, Stop())
    return pipeline


def load_verifier(weights: Path) -> CrossEncoder:
    """Raises ModelUnusable."""
    return CrossEncoder(weights / VERIFIER, base=weights / READER)


def load_default_writer(folder: Path) -> Writer:
    """Downloads GPT-2 if necessary. Raises ModelUnusable."""
    return load_prepared(_download(gpt2(folder / ADAPTER)), WRITER_NAME)


def load_finder(folder: Path) -> AnswerFinder:
    """Downloads the answer finder if necessary. Raises ModelUnusable."""
    return AnswerFinder(_download(answer_finder.answer_finder(folder / answer_finder.ADAPTER)))


def load_short_answers(folder: Path) -> ShortAnswers:
    """Downloads the models if necessary. Raises ModelUnusable and CalibrationUnreadable."""
    check = load_check(folder / CHECK_FILE)
    return ShortAnswers(load_finder(folder), load_default_writer(folder), check)


def short_answer_models(folder: Path) -> Sequence[HubModel]:
    """`folder`: has the adapters."""
    return gpt2(folder / ADAPTER), answer_finder.answer_finder(folder / answer_finder.ADAPTER)


def prepare_all(models: Sequence[HubModel], progress: Callable[[int], None]) -> None:
    """`progress` gets the percentage of all downloads together. Raises HubUnreachable and OSError."""
    total = sum(model.megabytes for model in models)
    done = 0
    for model in models:
        model.prepare(lambda percent: progress((100 * done + percent * model.megabytes) // total))  # noqa: B023
        done += model.megabytes


def _download(model: HubModel) -> Path:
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
    base_url: str, model: str, generation: Generation, weights: Path, stop: Stop
) -> GenerativePipeline:
    """Waits until the model server answers a test question, and logs why it does not. Too slow for the event
    loop.

    The API key comes from the environment. Raises ServerUnusable, CalibrationUnreadable and Stopped.
    """
    from tutor.backends.openai import KEY_VARIABLE, OpenAIBackend  # noqa: PLC0415  (imports an HTTP client)

    key = os.environ.get(KEY_VARIABLE, "")
    backend = OpenAIBackend(base_url, model, key, generation, closing=stop)
    pipeline = GenerativePipeline(backend, load_calibrations(weights / CALIBRATION_FILE))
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
            stop.wait(pause)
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


class WriterLoader:
    """Loads the models for short answers in a background thread while the tutor already answers. `state` and
    `percent` are thread-safe."""

    def __init__(self, folder: Path) -> None:
        """`folder`: has the adapters and the check."""
        self.state = WriterState.LOADING
        self.percent = 0
        """Of the download; 100 if the models only have to be loaded."""
        self._folder = folder

    def start(self, pipeline: Pipeline, stop: Stop) -> None:
        """Returns at once. `pipeline` adds short answers as soon as the models are loaded."""
        threading.Thread(target=self.load, args=(pipeline, stop), name="load-writer", daemon=True).start()

    def load(self, pipeline: Pipeline, stop: Stop) -> None:
        """Returns when the models are loaded, cannot be loaded, or `stop` is set."""
        try:
            self._prepare(stop)
            self.state, self.percent = WriterState.LOADING, 100
            short_answers = load_short_answers(self._folder)
        except Stopped:
            return
        except (ModelUnusable, CalibrationUnreadable, OSError, RuntimeError) as error:
            self.state = WriterState.FAILED
            log.error("no short answers", why=str(error))
            return
        pipeline.short_answers = short_answers
        self.state, self.percent = WriterState.READY, 100
        log.info("short answers", model=short_answers.name)

    def _prepare(self, stop: Stop) -> None:
        """Retries while the hub is unreachable. Raises Stopped, OSError and RuntimeError."""
        pause = DOWNLOAD_RETRY_SECONDS_MIN
        while not all(model.is_prepared() for model in short_answer_models(self._folder)):
            try:
                self._prepare_in_child(stop)
            except HubUnreachable as error:
                self.state = WriterState.UNREACHABLE
                log.warning("no short answers yet", why=str(error), retry_seconds=pause)
                stop.wait(pause)
                pause = min(2 * pause, DOWNLOAD_RETRY_SECONDS_MAX)

    def _prepare_in_child(self, stop: Stop) -> None:
        """A child process returns its memory to the system. Raises what `_prepare` raises, and
        HubUnreachable."""
        context = multiprocessing.get_context("spawn")
        receiver, sender = context.Pipe()
        process = context.Process(target=_prepare_and_report, args=(self._folder, sender), daemon=True)
        process.start()
        sender.close()
        try:
            while True:
                stop.check()
                if not receiver.poll(POLL_SECONDS):
                    continue
                match receiver.recv():
                    case int(percent):
                        self.state, self.percent = WriterState.LOADING, percent
                    case Exception() as error:
                        raise error
                    case None:
                        return
        except EOFError as error:
            raise RuntimeError("preparing a model was cut short; GPT-2 needs 1.3 GB of memory") from error
        finally:
            process.terminate()
            process.join()
            receiver.close()


def _prepare_and_report(folder: Path, parent: Connection) -> None:
    """Runs in the child. Sends percentages, and finally None or an exception."""
    try:
        prepare_all(short_answer_models(folder), parent.send)
    except HubUnreachable as error:
        parent.send(error)
    except Exception as error:
        parent.send(RuntimeError(f"cannot prepare the models for short answers: {error}"))
    else:
        parent.send(None)
