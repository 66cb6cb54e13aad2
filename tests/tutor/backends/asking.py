"""Asks a tutor that uses a model server."""

from contextlib import AbstractAsyncContextManager
from typing import TYPE_CHECKING

from protos import tutor_pb2
from tests.tutor.chat_server import ChatServer
from tests.tutor.conftest import serving
from tutor.backends.openai import OpenAIBackend, Timeouts
from tutor.generative import GenerativePipeline
from tutor.service.server import Running

if TYPE_CHECKING:
    from protos.tutor_pb2_grpc import TutorServiceAsyncStub

QUERY = "What is a Lamport clock?"
KEY = "sk-secret"
LAMPORT = "A Lamport clock is a counter that orders events without a physical clock."
PATIENT = Timeouts()


def tutoring(
    url: str, timeouts: Timeouts = PATIENT
) -> AbstractAsyncContextManager[tuple[TutorServiceAsyncStub, Running]]:
    backend = OpenAIBackend(url, "large", KEY, timeouts=timeouts)
    return serving(GenerativePipeline(backend))


async def answered(chat: ChatServer, asked: tutor_pb2.GetLLMAnswerRequest) -> tutor_pb2.GetLLMAnswerResponse:
    async with tutoring(chat.url) as (stub, _):
        return await stub.GetLLMAnswer(asked, timeout=30)
