"""Explanations on request, by the model server of cluster.toml. They have their own threads, so that quotes
never wait for that server."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from protos import tutor_pb2
from protos.shared.logs import Logger
from tutor.backends.base import GenerationFailed, ServerFailed, ServerUnavailable
from tutor.backends.openai import Generation, OpenAIBackend, ServerUnusable
from tutor.backends.refusals import KEY_VARIABLE
from tutor.cancellation import Stop, Stopped
from tutor.explaining import explain_quotes
from tutor.service import codec
from tutor.types import Passage
lazy from protos.shared.cluster_file import read_cluster_file

LOAD_SECONDS = 55.0
"""A request waits so long for the model to load. The loading continues without it."""
CALLS_MAX = 2 * OpenAIBackend.concurrency
_SETTING_NAMES = {
    KEY_VARIABLE: "the key in key_file",
    "--base-url": "its url",
    "--context-length": "context_length",
    "--max-tokens": "max_tokens",
    "--reasoning-effort": "reasoning_effort",
}
"""The backend's errors name the options of `serve`."""

log = Logger(__name__)


class Explainer:
    """Sends nothing to the server before the first request. Use it on one event loop, and `close` it."""

    def __init__(self, cluster_file: Path | None = None) -> None:
        """A faulty setting is logged, and is the error of each request."""
        self._problem = "the tutor has no model server: restart it with --config and the current cluster.toml"
        self._server_id = ""
        self._backend: OpenAIBackend | None = None
        self._closing = Stop()
        self._threads = ThreadPoolExecutor(OpenAIBackend.concurrency, "explain")
        self._loading: asyncio.Future[str] | None = None
        self._calls = 0
        try:
            if cluster_file and (table := read_cluster_file(cluster_file).model_server):
                server = table.config()
                generation = Generation(server.context_length, server.max_tokens, server.reasoning_effort)
                key = _read_key(server.key_file) if server.key_file else ""
                self._backend = OpenAIBackend(
                    server.url, server.model, key, generation, closing=self._closing
                )
                self._server_id = server.id
        except (OSError, ValueError, ServerUnusable) as error:
            self._problem = f"{_with_setting_names(error)}. Correct that, and restart the tutor"
            log.error("no model server", why=self._problem)

    async def explain(self, request: tutor_pb2.ExplainRequest) -> str:
        """Returns nothing if the passages do not help. Raises ServerUnavailable, GenerationFailed and
        TimeoutError."""
        if self._backend is None:
            raise ServerUnavailable(self._problem)
        if request.server_id != self._server_id:
            raise ServerUnavailable(
                "the tutor has another model server: restart it with the same cluster.toml"
            )
        if self._calls >= CALLS_MAX:
            raise ServerUnavailable("too many explanations wait for the model server")
        explaining, passages = (
            codec.explaining(request.explaining),
            codec.values(Passage, request.context.passages),
        )
        stop = Stop()
        self._calls += 1
        try:
            await self._wait_for_model(self._backend)
            work = self._threads.submit(explain_quotes, self._backend, explaining, passages, stop)
            return await asyncio.wrap_future(work)
        except ServerFailed as error:
            raise type(error)(_with_setting_names(error)) from None
        finally:
            self._calls -= 1
            stop.set()

    def close(self) -> None:
        self._closing.set()
        self._threads.shutdown(wait=False, cancel_futures=True)

    async def _wait_for_model(self, backend: OpenAIBackend) -> None:
        """Requests share one test question, which is repeated only after a failure."""
        if self._loading is None or (self._loading.done() and self._loading.result()):
            self._loading = asyncio.wrap_future(self._threads.submit(self._load, backend))
        loading = self._loading
        await asyncio.wait([loading], timeout=LOAD_SECONDS)
        if problem := loading.result() if loading.done() else "the model server may be loading the model":
            raise ServerUnavailable(problem)

    def _load(self, backend: OpenAIBackend) -> str:
        """Returns why the server cannot be used, if that is so."""
        try:
            backend.load(self._closing)
        except GenerationFailed as error:
            return str(error) if error.is_transient else ""
        except (ServerUnavailable, ServerUnusable) as error:
            return str(error)
        except Stopped:
            return "the tutor is shutting down"
        return ""


def _read_key(path: Path) -> str:
    """Raises ValueError. The name of a missing file is not repeated, because it may be the key itself."""
    try:
        key = path.read_text(encoding="utf-8-sig", errors="replace").strip()
    except OSError as error:
        raise ValueError(f"the key_file of the model server cannot be read ({error.strerror})") from None
    if path.stat().st_mode & 0o077:
        raise ValueError(f"{path}: other users can read the model server's key; run chmod 600 on it")
    if not key:
        raise ValueError(f"{path}: the model server's key is empty")
    return key


def _with_setting_names(error: Exception) -> str:
    message = str(error)
    for option, name in _SETTING_NAMES.items():
        message = message.replace(option, name)
    return message
