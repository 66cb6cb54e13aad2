"""A model behind an OpenAI-compatible server, hosted or not: POST /v1/chat/completions.

The server is not trusted: its replies are limited in size and time.
"""

import asyncio
import math
import socket
import ssl
import threading
import time
from collections.abc import AsyncGenerator, Coroutine, Iterator, Sequence
from contextlib import AsyncExitStack, asynccontextmanager, suppress
from dataclasses import dataclass, replace
from typing import Any
from urllib.parse import urlsplit
from urllib.request import getproxies, proxy_bypass

import httpx

from protos.shared.logs import Logger
from protos.shared.model_server import CONTEXT_LENGTH, MAX_TOKENS
from protos.shared.tls_certificate import client_context
from protos.shared.web_addresses import is_loopback
from tutor.backends.base import TEST_PASSAGE, TEST_QUERY, GenerationFailed, ServerFailed, ServerUnavailable
from tutor.backends.chat_completion import (
    BYTES_PER_TOKEN,
    Reply,
    copying_task,
    events_in,
    prompts,
    read_reply,
)
from tutor.backends.refusals import (
    KEY_VARIABLE,
    Misconfigured,
    NoSuchModel,
    ParameterRefused,
    PromptRejected,
    refusal,
)
from tutor.cancellation import Stop, Stopped
from tutor.errors import SetupError

MAX_TOKEN_BYTES = 1024
"""Upper limit: each token is sent as an event of about 300 bytes."""
MAX_BODY_BYTES = 1024 * 1024
"""Of a response, in addition to its tokens."""
POLL_SECONDS = 0.1
"""How often cancellation is checked."""
PAUSES_SECONDS = (0.25, 1.0)
"""Before the second and third attempt."""
NAMED_MODELS_MAX = 10

_CAUSES: dict[type[BaseException], str] = {
    ConnectionRefusedError: "nothing listens at {}",
    socket.gaierror: "the host in {} is unknown",
    ssl.SSLCertVerificationError: "its certificate is not trusted; SSL_CERT_FILE can name the authority's",
    ssl.SSLError: "it does not speak https",
}

log = Logger(__name__)


class ServerUnusable(SetupError):
    """A configuration error: the address, the proxy, the key or a setting of the model is wrong."""


@dataclass(frozen=True, slots=True)
class Generation:
    """Options of each request."""

    context_length: int = CONTEXT_LENGTH
    """Tokens of prompt and reply together."""
    max_tokens: int = MAX_TOKENS
    """Tokens of the reply, including reasoning."""
    reasoning_effort: str | None = None
    """"none", "low" and so on. None: the server's default."""

    @property
    def prompt_tokens(self) -> int:
        return self.context_length - self.max_tokens


@dataclass(frozen=True, slots=True)
class Timeouts:
    """In seconds."""

    connect: float = 5.0
    reply: float = 55.0
    """For a question, including retries."""
    load: float = 600.0
    """For the first reply, while the server may be loading the model."""
    loaded: float = 240.0
    """A model used this recently is still loaded: Ollama keeps it for five minutes."""


class OpenAIBackend:
    """Thread-safe; each question uses its own connection.

    Some servers load a model at the first request, unload it when idle, and stop loading if the request is
    cancelled. Therefore `load` sends one request and waits for minutes. If the server does not react to a
    question, `load` runs again in the background, and further questions are rejected until it ends.
    """

    concurrency = 8

    def __init__(
        self,
        base_url: str,
        model: str,
        key: str = "",
        generation: Generation = Generation(),
        timeouts: Timeouts = Timeouts(),
        closing: Stop | None = None,
    ) -> None:
        """`base_url`: with or without /v1. `closing`: cancels background work. Raises ServerUnusable."""
        self._server = _Server(_checked_url(base_url), model, _checked_key(key), timeouts.connect)
        self.name = model
        self._generation = generation
        self._timeouts = timeouts
        self._closing = closing or Stop()
        self._loading = threading.Lock()
        self._retrying = threading.Lock()
        self._reasons_untagged = False
        """Text without any tag is reasoning, too."""

    @property
    def prompt_bytes(self) -> int:
        return self._generation.prompt_tokens * BYTES_PER_TOKEN

    def generate(self, query: str, passages: Sequence[str], stop: Stop) -> Iterator[str]:
        """Yields the whole answer at once, without the model's reasoning.

        Raises ServerUnavailable, GenerationFailed, TimeoutError if the model is loaded but too slow, and
        Stopped, after closing the connection.
        """
        yield self._answer(self._reply(copying_task(query), passages, stop))

    def explain(self, task: str, passages: Sequence[str], stop: Stop) -> str:
        """An explanation that reaches the token limit ends with an ellipsis. Raises as `generate`."""
        reply = self._reply(task, passages, stop)
        text = self._answer(replace(reply, finished=True) if reply.answer or reply.reasoned else reply)
        return text if reply.finished else f"{text}…"

    def _reply(self, task: str, passages: Sequence[str], stop: Stop) -> Reply:
        if self._loading.locked():
            raise ServerUnavailable("the model server is loading the model")
        started = time.monotonic()
        try:
            return _run(self._ask(task, passages), self._timeouts.reply, stop)
        except (TimeoutError, Stopped) as error:
            if self._server.last_reaction > started - self._timeouts.loaded:
                raise
            self._load_in_background()
            if isinstance(error, Stopped):
                raise
            raise ServerUnavailable("the model server does not react: it may be loading the model") from None

    def load(self, stop: Stop) -> None:
        """Sends a test question and waits while the server loads the model. Raises ServerUnusable,
        ServerUnavailable, GenerationFailed and Stopped."""
        try:
            _run(self._test(), self._timeouts.load, stop)
        except (Misconfigured, PromptRejected) as refused:
            raise ServerUnusable(str(refused)) from None
        except TimeoutError:
            raise ServerUnavailable(f"the model did not answer within {self._timeouts.load:g} s") from None

    def _load_in_background(self) -> None:
        if self._loading.acquire(blocking=False):
            threading.Thread(target=self._load_again, name="tutor-model-loading", daemon=True).start()

    def _load_again(self) -> None:
        log.warning("the model server does not react: questions wait while it may be loading the model")
        try:
            self.load(self._closing)
        except (ServerUnusable, ServerFailed) as error:
            log.warning("the model server failed on a test question", why=str(error))
        except Stopped:
            pass
        else:
            log.info("the model server answers again")
        finally:
            self._loading.release()

    async def _ask(self, task: str, passages: Sequence[str]) -> Reply:
        """Retries with fewer passages if the prompt may have been too long."""
        *longer, shortest = prompts(task, passages, self._generation.prompt_tokens)
        for prompt in longer:
            try:
                return await self._retried(prompt)
            except PromptRejected as refused:
                log.warning("trying again with fewer passages", why=str(refused))
        return await self._retried(shortest)

    async def _test(self) -> None:
        prompt = next(prompts(copying_task(TEST_QUERY), [f"Replication\n{TEST_PASSAGE}"], 0))
        try:
            reply = await self._server.reply(prompt, self._generation)
        except NoSuchModel as refused:
            if names := await self._server.model_names():
                raise ServerUnusable(f"{refused}; its models: {', '.join(names)}") from None
            raise
        length = await self._server.context_length()
        if length is not None and length < self._generation.context_length:
            hint = "prompts are limited to the server's context length, which OLLAMA_CONTEXT_LENGTH sets"
            log.warning(hint, context_length=length)
            self._generation = replace(self._generation, context_length=length)
        self._reasons_untagged = reply.lacks_opening_tag
        self._answer(reply)

    async def _retried(self, prompt: str) -> Reply:
        """Retries transient errors, for one question at a time: llama.cpp's requests can share a context,
        and all of them fail when it is full."""
        async with AsyncExitStack() as stack:
            for attempt, pause in enumerate(PAUSES_SECONDS):
                try:
                    return await self._server.reply(prompt, self._generation)
                except ServerFailed as failed:
                    if not failed.is_transient:
                        raise
                if attempt == 0:
                    await stack.enter_async_context(_hold(self._retrying))
                await asyncio.sleep(pause)
            return await self._server.reply(prompt, self._generation)

    def _answer(self, reply: Reply) -> str:
        """Raises GenerationFailed if there is no answer. An unfinished reply may be reasoning without any
        tag, if the chat template contains the opening one."""
        only_reasoning = not reply.answer if reply.reasoned else self._reasons_untagged
        if not reply.finished:
            what = "the reply was cut off at the token limit"
        elif only_reasoning:
            what = "the model returned only its reasoning"
        elif not reply.answer:
            what = "the model returned an empty reply"
        else:
            return reply.answer
        raise GenerationFailed(f"{what}: lower --reasoning-effort, or raise --max-tokens")


class _Server:
    """The part of the server's HTTP API that the tutor uses."""

    def __init__(self, url: str, model: str, key: str, connect_seconds: float) -> None:
        self.model = model
        self.last_reaction = -math.inf
        """When the server last responded to a prompt, even with an error; in monotonic seconds."""
        self._url = url
        self._key = key
        self._connect_seconds = connect_seconds
        self._proxy = _proxy_for(url)
        self._tls = client_context()
        self._refused: frozenset[str] = frozenset()
        """The parameters that the model has refused."""

    async def reply(self, prompt: str, generation: Generation) -> Reply:
        """Hosted models refuse some parameters, and other servers may not know their replacement. So the
        first refusal decides. Raises ServerUnavailable and GenerationFailed."""
        while True:
            try:
                return await self._attempt(self._request(prompt, generation), generation.max_tokens)
            except ParameterRefused as refused:
                self._refused |= {str(refused)}

    def _request(self, prompt: str, generation: Generation) -> dict[str, object]:
        """It asks for a stream, whose beginning shows that the model is loaded."""
        request = {
            "model": self.model,
            "messages": [{"role": "user", "content": prompt}],
            "max_completion_tokens" if "max_tokens" in self._refused else "max_tokens": generation.max_tokens,
            "stream": True,
            "temperature": 0,
            "reasoning_effort": generation.reasoning_effort,
        }
        return {
            name: value for name, value in request.items() if name not in self._refused and value is not None
        }

    async def _attempt(self, request: dict[str, object], max_tokens: int) -> Reply:
        async with self._response("POST", "/v1/chat/completions", request) as response:
            self.last_reaction = time.monotonic()
            events = await _events(response, MAX_BODY_BYTES + max_tokens * MAX_TOKEN_BYTES)
        error = next((each for each in events if isinstance(each, dict) and each.get("error")), None)
        if error or not response.is_success:
            retry_after = response.headers.get("Retry-After", "")
            raise refusal(response.status_code, error or events[0], request, bool(self._key), retry_after)
        return read_reply(events)

    async def context_length(self) -> int | None:
        """The loaded model's context length, if the server is Ollama, which truncates longer prompts
        silently. Other servers reject them."""
        for model in await self._listed("/api/ps", "models"):
            length = model.get("context_length")
            if model.get("name") in (self.model, f"{self.model}:latest") and isinstance(length, int):
                return length if length > 0 else None
        return None

    async def model_names(self) -> list[str]:
        """The names of some of its models, as far as they are printable."""
        names = [str(model.get("id")) for model in await self._listed("/v1/models", "data")]
        printable = [name for name in names if name.isprintable() and len(name) < 100]
        return [name for name in printable if not self._key or self._key not in name][:NAMED_MODELS_MAX]

    async def _listed(self, path: str, field: str) -> list[dict[str, Any]]:
        """The objects in a list of the API; empty if the server lacks it."""
        with suppress(ServerFailed, TimeoutError, LookupError, TypeError):
            async with asyncio.timeout(self._connect_seconds), self._response("GET", path) as response:
                events: list[Any] = await _events(response, MAX_BODY_BYTES)
                return [each for each in events[0][field] if isinstance(each, dict)]
        return []

    @asynccontextmanager
    async def _response(self, method: str, path: str, body: object = None) -> AsyncGenerator[httpx.Response]:
        """Uses a new connection, and follows no redirects. Raises ServerUnavailable."""
        headers = {"Accept-Encoding": "identity"}
        if self._key:
            headers["Authorization"] = f"Bearer {self._key}"
        timeout = httpx.Timeout(None, connect=self._connect_seconds)
        try:
            async with (
                httpx.AsyncClient(
                    timeout=timeout, verify=self._tls, proxy=self._proxy, trust_env=False
                ) as client,
                client.stream(method, self._url + path, headers=headers, json=body) as response,
            ):
                yield response
        except (httpx.HTTPError, ssl.SSLError) as error:
            problem = _connection_problem(error, "https_proxy" if self._proxy else "--base-url")
            raise ServerUnavailable(problem, is_transient=True) from None


def _run[T](work: Coroutine[Any, Any, T], seconds: float, stop: Stop) -> T:
    """Runs `work` in an event loop. Cancels it before raising TimeoutError or Stopped."""

    async def watched() -> T:
        async with asyncio.timeout(seconds):
            task = asyncio.ensure_future(work)
            try:
                while not task.done():
                    stop.check()
                    await asyncio.wait({task}, timeout=POLL_SECONDS)
            finally:
                task.cancel()
                await asyncio.wait({task})
            return task.result()

    return asyncio.run(watched())


@asynccontextmanager
async def _hold(lock: threading.Lock) -> AsyncGenerator[None]:
    """Holds a lock that is shared with the event loops of other threads."""
    while not lock.acquire(blocking=False):  # noqa: ASYNC110  (asyncio events do not work across threads)
        await asyncio.sleep(POLL_SECONDS)
    try:
        yield
    finally:
        lock.release()


async def _events(response: httpx.Response, max_bytes: int) -> list[object]:
    body = bytearray()
    async for chunk in response.aiter_raw():
        body += chunk
        if len(body) > max_bytes:
            raise GenerationFailed("the model server's reply is too long")
    is_streamed = response.headers.get("Content-Type", "").startswith("text/event-stream")
    return events_in(bytes(body), is_streamed and response.is_success)


def _connection_problem(error: Exception, setting: str) -> str:
    """`setting` names the machine that the tutor connects to."""
    if isinstance(error, httpx.ProxyError):
        why = (
            "needs a correct user name and password" if str(error).startswith("407") else "refuses to connect"
        )
        return f"the model server cannot be reached: the proxy in https_proxy {why}"
    if not isinstance(error, httpx.ConnectError | httpx.ConnectTimeout):
        return f"the connection to the model server broke: {type(error).__name__}"
    link: BaseException | None = error
    while link is not None:
        for kind, cause in _CAUSES.items():
            if isinstance(link, kind):
                return f"the model server cannot be reached: {cause.format(setting)}"
        link = link.__cause__ or link.__context__
    return f"the model server cannot be reached: no connection to {setting}"


def _proxy_for(url: str) -> str | None:
    """Without https, a proxy would read the key and the questions."""
    server, proxy = urlsplit(url), getproxies().get("https")
    if (
        not proxy
        or server.scheme != "https"
        or is_loopback(server.hostname or "")
        or proxy_bypass(server.netloc)
    ):
        return None
    proxy = proxy if "://" in proxy else f"http://{proxy}"
    if not _is_http_url(proxy):
        raise ServerUnusable("https_proxy must be like http://HOST:PORT")
    return proxy


def _is_http_url(url: str) -> bool:
    with suppress(ValueError):
        parts = urlsplit(url)
        is_plain = not (parts.query or parts.fragment)
        return parts.scheme in ("http", "https") and bool(parts.hostname) and parts.port != 0 and is_plain
    return False


def _checked_url(base_url: str) -> str:
    if not _is_http_url(base_url):
        raise ServerUnusable("--base-url must be like http://127.0.0.1:8000")
    if "@" in urlsplit(base_url).netloc:
        raise ServerUnusable(
            f"--base-url must not contain a user name or password; set {KEY_VARIABLE} instead"
        )
    return base_url.rstrip("/").removesuffix("/v1")


def _checked_key(key: str) -> str:
    if not (key.isascii() and key.isprintable()) or " " in key:
        raise ServerUnusable(f"{KEY_VARIABLE} must be printable ASCII without spaces")
    return key
