"""A tutor server that speaks the protocol and answers from its first passage, without a model."""

import asyncio
import re
import secrets
from collections.abc import AsyncIterator, Callable
from typing import Any

import grpc

from protos.tutor_index import INDEXED_AT_ONCE_MAX, INDEXED_CHARS_MAX, passage_key
from protos.tutor_pb2 import (
    ANSWER_MODE_ABSTAINED,
    ANSWER_MODE_FREE,
    ANSWER_MODE_HINT,
    ANSWER_MODE_QUOTED,
    POLICY_HINT,
    FindSimilarQuestionsRequest,
    FindSimilarQuestionsResponse,
    ForgetRequest,
    ForgetResponse,
    GetLLMAnswerRequest,
    GetLLMAnswerResponse,
    GetTutorStatusRequest,
    GetTutorStatusResponse,
    GroupQuestionsRequest,
    GroupQuestionsResponse,
    IndexPassagesRequest,
    IndexPassagesResponse,
    PassageMatch,
    ScoreTextsRequest,
    ScoreTextsResponse,
    SearchPassagesRequest,
    SearchPassagesResponse,
    Source,
    StreamLLMAnswerRequest,
    StreamLLMAnswerResponse,
)
from protos.tutor_pb2_grpc import TutorServiceServicer, add_TutorServiceServicer_to_server

Context = grpc.aio.ServicerContext[Any, Any]

SUBJECTS = ("car automobile vehicle", "price cost fee", "exam test midterm", "ill sick unwell")
"""Its embedding model: texts are related if they have words of the same subject."""


def subjects(text: str) -> frozenset[str]:
    words = set(re.findall(r"\w+", text.lower()))
    return frozenset(subject for subject in SUBJECTS if words.intersection(subject.split()))


class SmallTutor(TutorServiceServicer):
    """`asked` lists query ids as they came. It refuses an "impossible" query; a "strange" one breaks it."""

    def __init__(self, address: str) -> None:
        self.address = address
        self.asked: list[str] = []
        self.may_answer = asyncio.Event()
        self.may_answer.set()
        self.obeys = True
        """False: it quotes whatever the policy is, as one of an earlier release does."""
        self.likely: Callable[[str], float] | None = None
        """The log-likelihood of a text; None: ScoreTexts is not known here, as to an earlier release."""
        self.scoring = 0
        self.may_score = asyncio.Event()
        self.may_score.set()
        self.reply: GetLLMAnswerResponse | None = None
        """If set, it is the answer to every question."""
        self.index_id = ""
        """Empty: the embedding model is not loaded."""
        self.index: dict[bytes, str] = {}
        self.indexed: list[str] = []
        """Every text that was sent to the index."""
        self.compared: list[str] = []
        """Every known question that was sent."""
        self.failure: grpc.StatusCode | None = None
        """If set, the calls that compare by meaning fail with it."""
        self.searching = 0
        self.may_search = asyncio.Event()
        """A search has its result before it waits for this."""
        self.may_search.set()
        self._server: grpc.aio.Server | None = None

    def load_embedder(self) -> None:
        """Starts an empty index, as a restarted tutor does."""
        self.index_id, self.index = secrets.token_hex(4), {}

    async def start(self) -> None:
        self._server = grpc.aio.server()
        add_TutorServiceServicer_to_server(self, self._server)
        self._server.add_insecure_port(self.address)
        await self._server.start()

    async def stop(self) -> None:
        if self._server is not None:
            await self._server.stop(None)
            self._server = None

    async def GetLLMAnswer(  # noqa: N802
        self, request: GetLLMAnswerRequest, context: Context
    ) -> GetLLMAnswerResponse:
        self.asked.append(request.query_id)
        await self.may_answer.wait()
        if self.reply is not None:
            return self.reply
        if "impossible" in request.query:
            await context.abort(grpc.StatusCode.INVALID_ARGUMENT, "no")
        if "strange" in request.query:
            raise RuntimeError(request.query)
        answer = GetLLMAnswerResponse(query_id=request.query_id, model="small", mode=ANSWER_MODE_ABSTAINED)
        for passage in request.context.passages[:1]:
            if request.policy == POLICY_HINT and self.obeys:
                answer.mode, answer.answer = ANSWER_MODE_HINT, f"See {passage.material_id}."
                answer.sources.append(Source(material_id=passage.material_id))
                continue
            answer.mode, answer.answer = ANSWER_MODE_QUOTED, passage.text
            answer.sources.append(
                Source(
                    material_id=passage.material_id,
                    material_title=passage.material_title,
                    place=passage.place,
                    quote=passage.text,
                    heading=passage.heading,
                    start=passage.offset,
                    end=passage.offset + len(passage.text),
                )
            )
        return answer

    async def StreamLLMAnswer(  # noqa: N802
        self, request: StreamLLMAnswerRequest, context: Context
    ) -> AsyncIterator[StreamLLMAnswerResponse]:
        whole = GetLLMAnswerRequest(query_id=request.query_id, query=request.query, context=request.context)
        yield StreamLLMAnswerResponse(answer=await self.GetLLMAnswer(whole, context))

    async def ScoreTexts(  # noqa: N802
        self, request: ScoreTextsRequest, context: Context
    ) -> ScoreTextsResponse:
        if self.likely is None:
            await context.abort(grpc.StatusCode.UNIMPLEMENTED, "Method not found!")
        self.scoring += 1
        await self.may_score.wait()
        self.scoring -= 1
        return ScoreTextsResponse(log_likelihoods=map(self.likely, request.texts))

    async def GetTutorStatus(  # noqa: N802
        self, request: GetTutorStatusRequest, context: Context
    ) -> GetTutorStatusResponse:
        return GetTutorStatusResponse(
            model="small", mode=ANSWER_MODE_FREE, queue_length=3, queue_limit=32, index_id=self.index_id
        )

    async def IndexPassages(  # noqa: N802
        self, request: IndexPassagesRequest, context: Context
    ) -> IndexPassagesResponse:
        await self._require_embedder(context)
        assert len(request.passages) <= INDEXED_AT_ONCE_MAX
        for passage in request.passages:
            assert len(passage.heading) + len(passage.text) <= INDEXED_CHARS_MAX
            self.index[passage_key(passage.heading, passage.text)] = f"{passage.heading} {passage.text}"
            self.indexed.append(passage.text)
        return IndexPassagesResponse()

    async def SearchPassages(  # noqa: N802
        self, request: SearchPassagesRequest, context: Context
    ) -> SearchPassagesResponse:
        await self._require_embedder(context)
        matches = [
            PassageMatch(number=number, related=bool(subjects(self.index[key]) & subjects(request.query)))
            for number, key in enumerate(request.keys)
            if key in self.index
        ]
        missing = [number for number, key in enumerate(request.keys) if key not in self.index]
        if request.limit:
            self.searching += 1
            await self.may_search.wait()
        best = sorted(matches, key=lambda match: not match.related)[: request.limit]
        return SearchPassagesResponse(matches=best, missing=missing)

    async def FindSimilarQuestions(  # noqa: N802
        self, request: FindSimilarQuestionsRequest, context: Context
    ) -> FindSimilarQuestionsResponse:
        await self._require_embedder(context)
        self.compared += request.known
        asked = subjects(request.question)
        numbers = [number for number, each in enumerate(request.known) if asked and subjects(each) == asked]
        return FindSimilarQuestionsResponse(numbers=numbers)

    async def GroupQuestions(  # noqa: N802
        self, request: GroupQuestionsRequest, context: Context
    ) -> GroupQuestionsResponse:
        await self._require_embedder(context)
        meanings = [subjects(each) or each for each in request.questions]
        return GroupQuestionsResponse(groups=[meanings.index(each) for each in meanings])

    async def Forget(self, request: ForgetRequest, context: Context) -> ForgetResponse:  # noqa: N802
        self.index = {key: text for key, text in self.index.items() if key in request.kept_keys}
        return ForgetResponse()

    async def _require_embedder(self, context: Context) -> None:
        if self.failure is not None or not self.index_id:
            await context.abort(self.failure or grpc.StatusCode.FAILED_PRECONDITION, "no embedding model")
