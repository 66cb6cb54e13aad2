"""The client for the tutor servers. A call that one of them does not answer goes to the next."""

import asyncio
import copy
import time
from collections.abc import Awaitable, Callable, Iterable, Sequence
from contextlib import suppress
from operator import attrgetter
from typing import TYPE_CHECKING

import grpc

from documents.language.typed_text import question_key
from lms_cluster.tutor_client.servers import TutorServer, in_order
from protos.shared.tls import Certificate
from protos.tutor_index import abridged
from protos.tutor_pb2 import (
    ExplainRequest,
    FindSimilarQuestionsRequest,
    ForgetRequest,
    GetLLMAnswerRequest,
    GetLLMAnswerResponse,
    GetTutorStatusResponse,
    GroupQuestionsRequest,
    IndexPassagesRequest,
    Passage,
    ScoreTextsRequest,
    SearchPassagesRequest,
    SearchPassagesResponse,
    ShortAnswerBasis,
    WriteShortAnswersRequest,
    WriteShortAnswersResponse,
)

if TYPE_CHECKING:
    from protos.tutor_pb2_grpc import TutorServiceAsyncStub

type Call[T] = Callable[[TutorServiceAsyncStub, float], Awaitable[T]]
"""Gets a server, and the seconds that others have already taken."""

ANSWER_SECONDS = 60.0
EXPLAIN_SECONDS = 120.0
"""The model server may have to load its model first."""
REFUSALS = frozenset(
    {
        grpc.StatusCode.INVALID_ARGUMENT,
        grpc.StatusCode.FAILED_PRECONDITION,
        grpc.StatusCode.OUT_OF_RANGE,
    }
)
"""Retrying is useless after these codes."""
FAILURES = frozenset({grpc.StatusCode.INTERNAL, grpc.StatusCode.UNKNOWN, grpc.StatusCode.DATA_LOSS})


class TutorUnavailable(Exception):
    """There is no answer now. Retry later."""


class TutorFailed(TutorUnavailable):
    """The tutor failed on this request."""


class QuestionRejected(Exception):
    """The tutor never answers this question."""


class TutorClient:
    """Create it on the event loop, and call `close` at the end."""

    def __init__(self, *addresses: str, certificate: Certificate | None = None) -> None:
        self.servers: Sequence[TutorServer] = [TutorServer(each, certificate) for each in addresses]
        self._reached = asyncio.Event()

    def only(self, server: TutorServer) -> TutorClient:
        """A client that calls only this server."""
        client = copy.copy(self)
        client.servers = [server]
        return client

    @property
    def reachable(self) -> bool:
        return any(each.reachable for each in self.servers)

    @property
    def status(self) -> GetTutorStatusResponse:
        """The last known status of the server that is most ready."""
        return max(self.servers, key=attrgetter("readiness")).status

    async def wait_reachable(self, seconds: float) -> None:
        """Returns when a server is reachable, or after `seconds`."""
        with suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await self._reached.wait()

    async def watch(self) -> None:
        """Polls the status of each server."""
        await asyncio.gather(*(each.watch(self._note_status) for each in self.servers))

    def _note_status(self) -> None:
        if self.reachable:
            self._reached.set()
        else:
            self._reached.clear()

    async def answer(self, request: GetLLMAnswerRequest) -> GetLLMAnswerResponse:
        """Raises TutorUnavailable, TutorFailed and QuestionRejected."""
        try:
            return await self._first(
                lambda stub, _: stub.GetLLMAnswer(request, timeout=ANSWER_SECONDS), request.query
            )
        except grpc.aio.AioRpcError as error:
            why = f"{error.code().name}: {error.details()}"
            if error.code() in REFUSALS:
                raise QuestionRejected(why) from error
            raise (TutorFailed if error.code() in FAILURES else TutorUnavailable)(why) from error

    async def short_answers(self, bases: Sequence[ShortAnswerBasis]) -> WriteShortAnswersResponse:
        """Raises TutorUnavailable and TutorFailed."""
        request = WriteShortAnswersRequest(bases=bases)
        return await self._call(
            lambda stub, _: stub.WriteShortAnswers(request, timeout=ANSWER_SECONDS), bases[0].question
        )

    async def explain(self, request: ExplainRequest) -> str:
        """Raises TutorFailed if the model has failed or was too slow, else TutorUnavailable."""
        try:
            # Without the question as its key, a slow call does not draw questions away from their server.
            response = await self._first(
                lambda stub, spent: stub.Explain(request, timeout=EXPLAIN_SECONDS - spent), ""
            )
        except grpc.aio.AioRpcError as error:
            if error.code() in {*FAILURES, grpc.StatusCode.DEADLINE_EXCEEDED}:
                raise TutorFailed(error.details()) from error
            is_from_tutor = "grpc-status-details-bin" in dict(tuple(error.trailing_metadata() or ()))
            away = f"the tutor does not answer ({error.code().name}): start it, or upgrade it"
            raise TutorUnavailable(error.details() if is_from_tutor else away) from error
        return response.text

    async def log_likelihoods(self, texts: Sequence[str], seconds: float) -> Sequence[float]:
        """The log-likelihood of each text by GPT-2. Raises TutorUnavailable."""
        request = ScoreTextsRequest(texts=texts)
        response = await self._call(
            lambda stub, spent: stub.ScoreTexts(request, timeout=seconds - spent), "".join(texts)
        )
        if len(response.log_likelihoods) != len(texts):
            raise TutorUnavailable(f"{len(response.log_likelihoods)} scores for {len(texts)} texts")
        return response.log_likelihoods

    async def index(self, passages: Sequence[Passage], seconds: float) -> None:
        """Adds the passages to the index of one server: see `only`. Raises TutorUnavailable."""
        request = IndexPassagesRequest(passages=passages)
        if passages:
            await self._call(lambda stub, spent: stub.IndexPassages(request, timeout=seconds - spent))

    async def search(
        self, query: str, keys: Sequence[bytes], limit: int, seconds: float
    ) -> SearchPassagesResponse:
        """Raises TutorUnavailable."""
        request = SearchPassagesRequest(query=abridged(query), keys=keys, limit=limit)
        response = await self._call(
            lambda stub, spent: stub.SearchPassages(request, timeout=seconds - spent), query
        )
        _require_positions([*(match.number for match in response.matches), *response.missing], keys)
        return response

    async def similar(
        self, question: str, known: Sequence[str], seconds: float, *, related: bool = False
    ) -> tuple[str, ...]:
        """The known questions that ask nearly the same, the most similar first. Raises TutorUnavailable."""
        request = FindSimilarQuestionsRequest(
            question=abridged(question), known=map(abridged, known), related=related
        )
        response = await self._call(
            lambda stub, spent: stub.FindSimilarQuestions(request, timeout=seconds - spent), question
        )
        _require_positions(response.numbers, known)
        return tuple(known[number] for number in response.numbers)

    async def group(self, questions: Sequence[str], seconds: float) -> list[str]:
        """For each question, the most typical one of its group. Raises TutorUnavailable."""
        request = GroupQuestionsRequest(questions=map(abridged, questions))
        response = await self._call(lambda stub, spent: stub.GroupQuestions(request, timeout=seconds - spent))
        _require_positions(response.groups, questions)
        if len(response.groups) != len(questions):
            raise TutorFailed(f"{len(response.groups)} groups for {len(questions)} questions")
        return [questions[number] for number in response.groups]

    async def forget(self, kept: Sequence[bytes], seconds: float) -> None:
        """Every server drops its cached answers, and all other keys of its index. Raises TutorUnavailable if
        one has not."""
        request = ForgetRequest(kept_keys=kept)
        calls = (each.stub.Forget(request, timeout=seconds) for each in self.servers)
        for result in await asyncio.gather(*calls, return_exceptions=True):
            if isinstance(result, grpc.aio.AioRpcError):
                raise TutorUnavailable(result.code().name) from result

    async def close(self) -> None:
        await asyncio.gather(*(each.close() for each in self.servers))

    async def _call[T](self, call: Call[T], question: str = "") -> T:
        """Raises TutorFailed if the cause is in the request, and TutorUnavailable otherwise."""
        try:
            return await self._first(call, question)
        except grpc.aio.AioRpcError as error:
            failed = error.code() in {*FAILURES, grpc.StatusCode.INVALID_ARGUMENT}
            raise (TutorFailed if failed else TutorUnavailable)(error.code().name) from error

    async def _first[T](self, call: Call[T], question: str) -> T:
        """The first response of a server. Without one, raises the AioRpcError of the first server."""
        key, began = question_key(question), time.monotonic()
        errors = []
        for server in in_order(self.servers, key):
            try:
                with server.working_on(key):
                    return await call(server.stub, time.monotonic() - began)
            except grpc.aio.AioRpcError as error:
                errors.append(error)
        raise errors[0]


def _require_positions(positions: Iterable[int], sent: Sequence[object]) -> None:
    if any(position >= len(sent) for position in positions):
        raise TutorFailed(f"a position beyond the {len(sent)} that were sent")
