"""The gRPC server: its calls, health checks, metrics and graceful shutdown."""

import asyncio
import signal
import time
import traceback
from collections.abc import AsyncGenerator, AsyncIterator, Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import aclosing, asynccontextmanager
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any, NoReturn

import grpc
from google.protobuf.message import Message
from google.rpc import code_pb2, error_details_pb2, status_pb2
from grpc_health.v1 import health_pb2, health_pb2_grpc
from grpc_health.v1.health import aio as health_aio
from grpc_reflection.v1alpha import reflection
from grpc_status import rpc_status

from protos import tutor_pb2
from protos.shared.keepalive import SERVER_KEEPALIVE_OPTIONS
from protos.shared.logs import Logger
from protos.shared.metrics_endpoint import MetricsEndpoint
from protos.shared.text_caches import clear_text_caches
from protos.shared.tls import Certificate, Listening, start_server
from protos.shared.tls_roles import runner_fence
from protos.tutor_index import MODELS_LOADING
from protos.tutor_pb2_grpc import TutorServiceServicer, add_TutorServiceServicer_to_server
from tutor.answer import with_short_answers
from tutor.backends.base import GenerationFailed, ServerUnavailable
from tutor.cancellation import Stop, Stopped
from tutor.errors import SetupError
from tutor.index import Index
from tutor.pipeline import Pipeline, Sources, StreamedPart, Text
from tutor.service import codec
from tutor.service.explainer import Explainer
from tutor.service.loading import HubLoader, WriterState
from tutor.service.queue import AnswerQueue, QueueFull, QueuePosition
from tutor.short_answer import ShortAnswers
from tutor.similar_questions import find_related, find_similar, group_questions
from tutor.types import Answer, Basis, Mode, Question, Quote
from tutor.wording import expand_shorthand

SERVICE = tutor_pb2.DESCRIPTOR.services_by_name["TutorService"].full_name
DOMAIN = "homeroom"
MAX_MESSAGE_BYTES = 8 * 1024 * 1024
"""More than the limit for a context, so that the error message can name that limit."""
DEADLINE_SECONDS_MAX = 60.0
DEADLINE_MARGIN_SECONDS = 0.5
"""Reserved for an answer by lexical features; at most half of the time that the caller gives."""
GRACE_SECONDS = 5.0
"""For calls in progress when the server stops."""
_LOADING_RETRY_SECONDS = 2.0

Context = grpc.aio.ServicerContext[Any, Any]

log = Logger(__name__)


class TutorServicer(TutorServiceServicer):
    """Logs the outcome of each question, never its text."""

    def __init__(
        self,
        queue: AnswerQueue,
        loader: HubLoader | None,
        certificate: Certificate | None,
        explainer: Explainer,
    ) -> None:
        self._explainer = explainer
        self._queue = queue
        self._certificate = certificate
        self._loader = loader
        self._indexing = ThreadPoolExecutor(1, "index")
        """One CPU, so that questions are answered meanwhile."""

    async def GetLLMAnswer(  # noqa: N802
        self,
        request: tutor_pb2.GetLLMAnswerRequest,
        context: Context,
    ) -> tutor_pb2.GetLLMAnswerResponse:
        pipeline = await self._loaded(context, codec.violations(request))
        async with aclosing(self._parts(request, context, pipeline, request.quotes_first)) as parts:
            async for part in parts:
                if isinstance(part, Answer):
                    return codec.response(
                        request.query_id, part, codec.question(request), self._model(pipeline)
                    )
        raise RuntimeError("a pipeline ended without its answer")

    async def StreamLLMAnswer(  # noqa: N802
        self,
        request: tutor_pb2.StreamLLMAnswerRequest,
        context: Context,
    ) -> AsyncIterator[tutor_pb2.StreamLLMAnswerResponse]:
        pipeline = await self._loaded(context, codec.violations(request))
        question = codec.question(request)
        async with aclosing(self._parts(request, context, pipeline)) as parts:
            async for part in parts:
                match part:
                    case QueuePosition(position, seconds):
                        waiting = tutor_pb2.Waiting(position=position, seconds=seconds)
                        yield tutor_pb2.StreamLLMAnswerResponse(waiting=waiting)
                    case Sources(quotes):
                        sources = tutor_pb2.Sources(sources=codec.sources(quotes, question))
                        yield tutor_pb2.StreamLLMAnswerResponse(sources=sources)
                    case Text(text):
                        yield tutor_pb2.StreamLLMAnswerResponse(text=text)
                    case Answer():
                        answer = codec.response(request.query_id, part, question, self._model(pipeline))
                        yield tutor_pb2.StreamLLMAnswerResponse(answer=answer)

    async def WriteShortAnswers(  # noqa: N802
        self, request: tutor_pb2.WriteShortAnswersRequest, context: Context
    ) -> tutor_pb2.WriteShortAnswersResponse:
        writer = await self._writer(context, codec.basis_violations(request))
        async with _reported(context, query_id=""):
            written = [await self._queue.write(writer, each) for each in codec.values(Basis, request.bases)]
        return tutor_pb2.WriteShortAnswersResponse(short_answers=written, model=writer.name)

    async def Explain(  # noqa: N802
        self, request: tutor_pb2.ExplainRequest, context: Context
    ) -> tutor_pb2.ExplainResponse:
        if violations := codec.explain_violations(request):
            await abort_invalid(context, violations)
        async with _reported(context, query_id=""):
            return tutor_pb2.ExplainResponse(text=await self._explainer.explain(request))

    async def GetTutorStatus(  # noqa: N802
        self,
        request: tutor_pb2.GetTutorStatusRequest,
        context: Context,
    ) -> tutor_pb2.GetTutorStatusResponse:
        pipeline = await self._loaded(context)
        writer = self._loader if self._loader and self._loader.writes else None
        return tutor_pb2.GetTutorStatusResponse(
            model=pipeline.models,
            mode=codec.MODES[pipeline.mode],
            queue_length=self._queue.waiting,
            queue_limit=self._queue.limit,
            answered=self._queue.answered,
            writer=codec.WRITER_STATES[WriterState.READY if pipeline.short_answers else writer.state]
            if writer
            else tutor_pb2.WRITER_STATE_UNSPECIFIED,
            writer_percent=writer.percent if writer else 0,
            index_id=pipeline.index.id if pipeline.index else "",
            certificate_expires=int(self._certificate.expiry.own) if self._certificate else 0,
            authority_expires=int(self._certificate.expiry.authority) if self._certificate else 0,
        )

    async def ScoreTexts(  # noqa: N802
        self,
        request: tutor_pb2.ScoreTextsRequest,
        context: Context,
    ) -> tutor_pb2.ScoreTextsResponse:
        score = (await self._writer(context, codec.text_violations(request))).writer.log_likelihood
        scores = await asyncio.to_thread(lambda: [score(text) for text in request.texts])
        return tutor_pb2.ScoreTextsResponse(log_likelihoods=scores)

    async def IndexPassages(  # noqa: N802
        self, request: tutor_pb2.IndexPassagesRequest, context: Context
    ) -> tutor_pb2.IndexPassagesResponse:
        index = await self._index(context, codec.index_violations(request))
        for passage in request.passages:
            await asyncio.wrap_future(self._indexing.submit(index.add, passage.heading, passage.text))
        return tutor_pb2.IndexPassagesResponse()

    async def SearchPassages(  # noqa: N802
        self, request: tutor_pb2.SearchPassagesRequest, context: Context
    ) -> tutor_pb2.SearchPassagesResponse:
        index = await self._index(context, codec.search_violations(request))
        found = await asyncio.to_thread(
            index.search, expand_shorthand(request.query), request.keys, request.limit
        )
        return tutor_pb2.SearchPassagesResponse(
            matches=[tutor_pb2.PassageMatch(number=each.position, related=each.is_related) for each in found],
            missing=await asyncio.to_thread(index.missing, request.keys),
        )

    async def FindSimilarQuestions(  # noqa: N802
        self, request: tutor_pb2.FindSimilarQuestionsRequest, context: Context
    ) -> tutor_pb2.FindSimilarQuestionsResponse:
        invalid = codec.list_violations("question", [request.question])
        index = await self._index(context, invalid | codec.list_violations("known", request.known))
        find = find_related if request.related else find_similar
        numbers = await _until_cancelled(partial(find, index, request.question, request.known))
        return tutor_pb2.FindSimilarQuestionsResponse(numbers=numbers)

    async def GroupQuestions(  # noqa: N802
        self, request: tutor_pb2.GroupQuestionsRequest, context: Context
    ) -> tutor_pb2.GroupQuestionsResponse:
        index = await self._index(context, codec.list_violations("questions", request.questions))
        groups = await _until_cancelled(partial(group_questions, index, request.questions))
        return tutor_pb2.GroupQuestionsResponse(groups=groups)

    async def Forget(  # noqa: N802
        self, request: tutor_pb2.ForgetRequest, context: Context
    ) -> tutor_pb2.ForgetResponse:
        self._queue.forget_answers()
        clear_text_caches()
        pipeline = self._queue.pipeline
        if pipeline is not None and pipeline.index is not None:
            await asyncio.to_thread(pipeline.index.keep_only, request.kept_keys)
        return tutor_pb2.ForgetResponse()

    async def _index(self, context: Context, violations: Mapping[str, str]) -> Index:
        index = (await self._loaded(context, violations)).index
        if index is None:
            await abort(
                context, code_pb2.FAILED_PRECONDITION, "NO_INDEX", "the embedding model is not loaded"
            )
        return index

    async def _writer(self, context: Context, violations: Mapping[str, str]) -> ShortAnswers:
        writer = (await self._loaded(context, violations)).short_answers
        if writer is None:
            await abort(context, code_pb2.FAILED_PRECONDITION, "NO_WRITER", "GPT-2 is not loaded")
        return writer

    async def _loaded(self, context: Context, violations: Mapping[str, str] | None = None) -> Pipeline:
        """Ends the call if the request has violations, or the model is still loading."""
        if violations:
            await abort_invalid(context, violations)
        pipeline = self._queue.pipeline
        if pipeline is None:
            await abort_retryable(
                context, code_pb2.UNAVAILABLE, "LOADING", "the model is still loading", _LOADING_RETRY_SECONDS
            )
        return pipeline

    def _model(self, pipeline: Pipeline) -> str:
        loader = self._loader
        is_loading = loader and loader.writes and loader.state is WriterState.LOADING
        return (
            f"{pipeline.model}, {MODELS_LOADING}"
            if is_loading and not pipeline.short_answers
            else pipeline.model
        )

    async def _parts(
        self, request: codec.Request, context: Context, pipeline: Pipeline, quotes_first: bool = False
    ) -> AsyncGenerator[StreamedPart | QueuePosition]:
        """Streams the answer within the caller's deadline. Errors end the call with their status."""
        started = time.monotonic()
        seconds = min(context.time_remaining() or DEADLINE_SECONDS_MAX, DEADLINE_SECONDS_MAX)
        question = codec.question(request)
        outcome = _Outcome()
        has_text = False
        metrics = self._queue.metrics
        asked = codec.cache_key(request) if pipeline.shares_answers else codec.retry_key(request)
        # An answer is better once a further model is loaded.
        key = (
            asked,
            pipeline.models,
            pipeline.index is None,
            pipeline.multilingual is None,
        )
        answer = self._queue.ask(key, pipeline, question)
        try:
            async with (
                _reported(context, request.query_id, outcome),
                aclosing(within_deadline(seconds, answer, pipeline, question)) as parts,
            ):
                async for part in parts:
                    made = [part]
                    if isinstance(part, Answer) and not (has_text or quotes_first):
                        left = started + seconds - _margin(seconds) - time.monotonic()
                        made = _with_text(await self._completed(part, pipeline.short_answers, left))
                    if not has_text and isinstance(made[0], Text | Answer):
                        has_text = True
                        metrics.first_text_seconds.observe(time.monotonic() - started)
                    if isinstance(part, Answer):
                        outcome.name = part.mode.value
                    for each in made:
                        yield each
        finally:
            metrics.questions.labels(outcome.name).inc()
            log.info(
                "question",
                query_id=request.query_id,
                outcome=outcome.name,
                passages=len(request.context.passages),
                seconds=round(time.monotonic() - started, 3),
                waiting=self._queue.waiting,
            )

    async def _completed(self, answer: Answer, writer: ShortAnswers | None, seconds: float) -> Answer:
        """The answer with its short answers, unless they take longer than `seconds`."""
        if not (answer.slots and writer):
            return answer
        try:
            async with asyncio.timeout(seconds):
                written = [await self._queue.write(writer, slot.basis) for slot in answer.slots]
        except TimeoutError, QueueFull:
            return replace(answer, slots=())
        return with_short_answers(answer, written, writer.name)


def _with_text(answer: Answer) -> list[StreamedPart | QueuePosition]:
    """The end of the stream of an answer whose text was not generated piece by piece."""
    above = [Text(f"{answer.short_answer}\n\n")] if answer.short_answer else []
    return [*above, Text(answer.text), answer]


@dataclass(slots=True)
class _Outcome:
    """How a call has ended, for the metrics and the log."""

    name: str = "cancelled"


@asynccontextmanager
async def _reported(context: Context, query_id: str, outcome: _Outcome | None = None) -> AsyncIterator[None]:
    """Ends the call with the status for an error of the queue or of a model."""
    outcome = outcome or _Outcome()
    try:
        yield
    except QueueFull as error:
        outcome.name = "overloaded"
        await abort_retryable(
            context, code_pb2.RESOURCE_EXHAUSTED, "OVERLOADED", str(error), error.retry_seconds
        )
    except TimeoutError:
        outcome.name = "late"
        await abort(context, code_pb2.DEADLINE_EXCEEDED, "TOO_SLOW", "no answer within the deadline")
    except Stopped:
        outcome.name = "stopping"
        await abort_retryable(
            context, code_pb2.UNAVAILABLE, "STOPPING", "the tutor is shutting down", _LOADING_RETRY_SECONDS
        )
    except ServerUnavailable as error:
        outcome.name = "model away"
        log.warning(outcome.name, query_id=query_id, why=str(error))
        await abort_retryable(context, code_pb2.UNAVAILABLE, "MODEL_AWAY", str(error), error.retry_seconds)
    except GenerationFailed as error:
        outcome.name = "model stumbled"
        log.warning(outcome.name, query_id=query_id, why=str(error))
        await abort(context, code_pb2.INTERNAL, "MODEL_STUMBLED", str(error))
    except grpc.aio.AbortError:
        raise
    except Exception as error:
        outcome.name = "failed"
        # The exception's message could contain the question, so only its type and frames are logged.
        frames = traceback.format_tb(error.__traceback__)
        log.error("answer failed", query_id=query_id, error=type(error).__name__, frames=frames)
        await abort(context, code_pb2.INTERNAL, "INTERNAL", "the tutor failed on this question")


async def _until_cancelled(work: Callable[[Stop], list[int]]) -> list[int]:
    """Runs `work` in a thread, and stops it if the caller leaves."""
    stop = Stop()
    try:
        return await asyncio.to_thread(work, stop)
    finally:
        stop.set()


async def abort(context: Context, code: int, reason: str, message: str, *details: Message) -> NoReturn:
    """Ends the call with a google.rpc.Status that has an ErrorInfo and `details`."""
    status = status_pb2.Status(code=code, message=message)
    for detail in (error_details_pb2.ErrorInfo(reason=reason, domain=DOMAIN), *details):
        status.details.add().Pack(detail)
    error = rpc_status.to_status(status)
    await context.abort(error.code, error.details, error.trailing_metadata)


async def abort_invalid(context: Context, violations: Mapping[str, str]) -> NoReturn:
    """INVALID_ARGUMENT with the problem of each field."""
    bad = error_details_pb2.BadRequest()
    for field, description in violations.items():
        bad.field_violations.add(field=field, description=description)
    message = "; ".join(f"{field} {description}" for field, description in violations.items())
    await abort(context, code_pb2.INVALID_ARGUMENT, "INVALID_FIELD", message, bad)


async def abort_retryable(context: Context, code: int, reason: str, message: str, seconds: float) -> NoReturn:
    """An error with RetryInfo: the caller may retry after `seconds`."""
    retry = error_details_pb2.RetryInfo()
    retry.retry_delay.FromMilliseconds(round(seconds * 1000))
    await abort(context, code, reason, message, retry)


async def within_deadline(
    seconds: float,
    parts: AsyncGenerator[StreamedPart | QueuePosition],
    pipeline: Pipeline,
    question: Question,
) -> AsyncGenerator[StreamedPart | QueuePosition]:
    """Streams `parts`. If they are incomplete shortly before the deadline, the answer is the text generated
    so far, or else what the lexical features find. Closes `parts`.

    Raises TimeoutError if there is no time even for that, and what `parts` raises.
    """
    deadline = asyncio.get_running_loop().time() + seconds
    sources: tuple[Quote, ...] = ()
    pieces: list[str] = []
    try:
        while True:
            async with asyncio.timeout_at(deadline - _margin(seconds)):
                part = await anext(parts, None)
            if part is None:
                return
            yield part
            match part:
                case Sources(quotes):
                    sources = quotes
                case Text(text):
                    pieces.append(text)
                case Answer():
                    return
    except TimeoutError:
        pass
    finally:
        await parts.aclose()
    if pieces:
        yield Answer(Mode.FREE, "".join(pieces).strip(), sources, 0.0)
        return
    async with asyncio.timeout_at(deadline):
        answer = await asyncio.to_thread(pipeline.answer_lexically, question)
    yield Sources(answer.quotes)
    yield answer


def _margin(seconds: float) -> float:
    return min(DEADLINE_MARGIN_SECONDS, seconds / 2)


class CannotListen(SetupError):
    """The address is in use or belongs to another machine."""


@dataclass(frozen=True, slots=True)
class Running:
    """A listening server. It serves after `load`."""

    server: grpc.aio.Server
    health: health_aio.HealthServicer
    queue: AnswerQueue
    listening: Listening
    explainer: Explainer

    @property
    def port(self) -> int:
        return self.listening.port

    async def load(self, load: Callable[[], Pipeline]) -> Pipeline:
        """Loads the model, then reports SERVING. Raises what `load` raises."""
        pipeline = await self.queue.start(load)
        await _report(self.health, health_pb2.HealthCheckResponse.SERVING)
        return pipeline

    async def stop(self) -> None:
        """Reports NOT_SERVING, rejects new calls, waits GRACE_SECONDS for the others, and ends the worker."""
        await self.health.enter_graceful_shutdown()
        await self.server.stop(GRACE_SECONDS)
        self.explainer.close()
        await self.listening.close()
        await self.queue.close()


async def listen(
    host: str,
    port: int,
    queue_limit: int,
    loader: HubLoader | None = None,
    certificate: Certificate | None = None,
    *,
    accepts_plaintext: bool = False,
    cluster_file: Path | None = None,
) -> Running:
    """Listens and reports NOT_SERVING. Port 0 lets the system choose. Raises CannotListen."""
    server = grpc.aio.server(
        options=[
            ("grpc.max_receive_message_length", MAX_MESSAGE_BYTES),
            ("grpc.so_reuseport", 0),
            *SERVER_KEEPALIVE_OPTIONS,
        ],
        interceptors=runner_fence(certificate),
    )
    queue, explainer = AnswerQueue(queue_limit), Explainer(cluster_file)
    add_TutorServiceServicer_to_server(TutorServicer(queue, loader, certificate, explainer), server)
    health = health_aio.HealthServicer()
    health_pb2_grpc.add_HealthServicer_to_server(health, server)
    reflection.enable_server_reflection((SERVICE, "grpc.health.v1.Health", reflection.SERVICE_NAME), server)
    await _report(health, health_pb2.HealthCheckResponse.NOT_SERVING)
    try:
        listening = await start_server(
            server, f"{host}:{port}", certificate, accepts_plaintext=accepts_plaintext
        )
    except OSError as error:
        raise CannotListen(f"cannot listen on {host}:{port}") from error
    return Running(server, health, queue, listening, explainer)


async def serve(
    host: str,
    port: int,
    queue_limit: int,
    load: Callable[[Stop], Pipeline],
    metrics: str | None = None,
    loader: HubLoader | None = None,
    certificate: Certificate | None = None,
    *,
    accepts_plaintext: bool = False,
    cluster_file: Path | None = None,
) -> None:
    """Serves until SIGTERM or SIGINT, and prints a line when ready; then `loader` starts.

    `metrics`: "host:port" for Prometheus, or None. Raises CannotListen, OSError, and what `load` raises.
    `load` may raise Stopped when its flag is set.
    """
    running = await listen(
        host,
        port,
        queue_limit,
        loader,
        certificate,
        accepts_plaintext=accepts_plaintext,
        cluster_file=cluster_file,
    )
    endpoint: MetricsEndpoint | None = None
    stopping, stop = asyncio.Event(), Stop()
    loop = asyncio.get_running_loop()

    def shut_down() -> None:
        stop.set()
        stopping.set()

    for number in (signal.SIGTERM, signal.SIGINT):
        loop.add_signal_handler(number, shut_down)
    watching = asyncio.create_task(certificate.watch()) if certificate else None
    try:
        if metrics:
            endpoint = MetricsEndpoint(metrics, running.queue.metrics.registry)
        pipeline = await running.load(lambda: load(stop))
        print(
            f"tutor ready on {host}:{running.port} (model {pipeline.model}, {pipeline.mode_name})",
            flush=True,
        )
        if loader is not None:
            loader.start(pipeline, stop)
        await stopping.wait()
        log.info("stopping", waiting=running.queue.waiting)
    except Stopped:
        log.info("stopping before the model was loaded")
    finally:
        if watching:
            watching.cancel()
        await running.stop()
        if endpoint:
            await asyncio.to_thread(endpoint.close)


async def _report(health: health_aio.HealthServicer, status: int) -> None:
    for name in ("", SERVICE):
        await health.set(name, status)
