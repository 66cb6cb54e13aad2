"""The tutor as a function of the question and the passages that the LMS found for it."""

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass

from bot.client import Answer
from lms_cluster.tutor_client.client import TutorClient, TutorUnavailable
from lms_cluster.tutor_client.servers import TutorServer
from protos.tutor_pb2 import (
    ANSWER_MODE_ABSTAINED,
    ANSWER_MODE_FREE,
    ANSWER_MODE_HINT,
    ANSWER_MODE_QUOTED,
    POLICY_HINT,
    AnswerMode,
    AnswerPart,
    ExplainRequest,
    GetLLMAnswerRequest,
    GetLLMAnswerResponse,
    GetTutorStatusResponse,
    Mark,
    Passage,
    ShortAnswerBasis,
    Source,
    WriteShortAnswersResponse,
)

QUEUE_LIMIT = 32


@dataclass(frozen=True, slots=True)
class WholeTutor:
    """Gets the whole request, with the conversation."""

    respond: Callable[[GetLLMAnswerRequest], GetLLMAnswerResponse]
    write: Callable[[Sequence[ShortAnswerBasis]], Awaitable[WriteShortAnswersResponse]] | None = None
    in_thread: bool = False
    """For a tutor that waits for a server in the event loop of the test."""
    explain: Callable[[ExplainRequest], Awaitable[str]] | None = None


Tutor = Callable[[str, Sequence[Passage]], Answer] | WholeTutor


class SoloServer(TutorServer):
    """Without a connection."""

    def __init__(self) -> None:
        self.address, self.failure, self.completed_index = "solo", "", ""
        self.status = GetTutorStatusResponse()


class SoloTutor(TutorClient):
    """Reachable while there is a function. For a plain one, "And ...?" is a later turn."""

    def __init__(self, tutor: Tutor | None) -> None:
        super().__init__()
        self.servers = [SoloServer()]
        self.become(tutor)

    def become(self, tutor: Tutor | None) -> None:
        """None is away."""
        self._tutor = tutor
        (server,) = self.servers
        server.reachable = tutor is not None
        if tutor is not None:
            server.status = GetTutorStatusResponse(
                model=getattr(tutor, "__name__", "whole"),
                mode=ANSWER_MODE_QUOTED,
                queue_length=0,
                queue_limit=QUEUE_LIMIT,
            )
        self._note_status()

    async def forget(self, kept: Sequence[bytes], seconds: float) -> None:
        """It keeps nothing."""

    async def answer(self, request: GetLLMAnswerRequest) -> GetLLMAnswerResponse:
        if self._tutor is None:
            raise TutorUnavailable("sent away")
        if isinstance(self._tutor, WholeTutor):
            if self._tutor.in_thread:
                return await asyncio.to_thread(self._tutor.respond, request)
            return self._tutor.respond(request)
        query_id, query, policy = request.query_id, request.query, request.policy
        passages = list(request.context.passages)
        answer = self._tutor(query, passages)
        if policy == POLICY_HINT and not answer.abstained:
            return _hint(query_id, answer, passages)
        return GetLLMAnswerResponse(
            query_id=query_id,
            answer=answer.text,
            sources=[
                Source(
                    material_id=citation.material_id,
                    material_title=citation.material_title,
                    place=citation.place,
                    quote="" if policy == POLICY_HINT else citation.quote,
                    heading=citation.heading,
                    start=citation.start,
                    end=citation.end,
                    marks=[Mark(start=each.start, end=each.end) for each in citation.marks],
                )
                for citation in answer.citations
            ],
            model=answer.model,
            mode=_mode(answer),
            continues=query.startswith("And ") and bool(request.conversation.turns),
            parts=[
                AnswerPart(
                    question=part.question,
                    mode=ANSWER_MODE_ABSTAINED if part.abstained else ANSWER_MODE_QUOTED,
                    short_answer=part.short_answer,
                    source_count=part.citation_count,
                )
                for part in answer.parts
            ],
        )

    async def short_answers(self, bases: Sequence[ShortAnswerBasis]) -> WriteShortAnswersResponse:
        if not (isinstance(self._tutor, WholeTutor) and self._tutor.write):
            raise TutorUnavailable("it has no GPT-2")
        return await self._tutor.write(bases)

    async def explain(self, request: ExplainRequest) -> str:
        if not (isinstance(self._tutor, WholeTutor) and self._tutor.explain):
            raise TutorUnavailable("it has no model server")
        return await self._tutor.explain(request)

    async def log_likelihoods(self, texts: Sequence[str], seconds: float) -> Sequence[float]:
        raise TutorUnavailable("it has no GPT-2")


def _hint(query_id: str, answer: Answer, passages: Sequence[Passage]) -> GetLLMAnswerResponse:
    """To the passages that the answer quotes."""
    cited = [
        Source(
            material_id=passage.material_id,
            material_title=passage.material_title,
            place=passage.place,
            heading=passage.heading,
            start=passage.offset,
            end=passage.offset + len(passage.text),
        )
        for passage in passages
        if any(
            passage.material_id == citation.material_id
            and passage.offset <= citation.start < passage.offset + len(passage.text)
            for citation in answer.citations
        )
    ]
    return GetLLMAnswerResponse(
        query_id=query_id,
        answer=f"This is answered in “{cited[0].heading}”.",
        sources=cited,
        model=answer.model,
        mode=ANSWER_MODE_HINT,
    )


def _mode(answer: Answer) -> AnswerMode.ValueType:
    if answer.abstained:
        return ANSWER_MODE_ABSTAINED
    return ANSWER_MODE_FREE if answer.generated else ANSWER_MODE_QUOTED
