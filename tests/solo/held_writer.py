"""The tutor's own pipeline, with short answers that are written only when a test allows it."""

import asyncio
import threading
from collections.abc import Sequence

from protos.tutor_pb2 import (
    GetLLMAnswerRequest,
    GetLLMAnswerResponse,
    ShortAnswerBasis,
    WriteShortAnswersResponse,
)
from tests.solo.real_tutor import pipeline_of_words
from tests.solo.tutor import WholeTutor
from tutor.cancellation import Stop
from tutor.drafting import Span
from tutor.service import codec
from tutor.short_answer import ShortAnswers
from tutor.types import Basis

SOURDOUGH = "What is sourdough?"
CRUST = "What is the crust?"


class _FindingAll:
    def find(self, question: str, text: str, start: int = 0) -> Span:
        return Span(start, len(text), 10.0)


class HeldWriter(ShortAnswers):
    """In the place of GPT-2: it names the heading of the quote. `begun` has the questions."""

    def __init__(self) -> None:
        self.name = "held"
        self.finder = _FindingAll()
        self.release = threading.Event()
        self.begun: list[str] = []
        self.pipeline = pipeline_of_words()
        self.pipeline.short_answers = self
        self.tutor = WholeTutor(self._respond, self._write_all)
        """The same pipeline as the tutor of a SoloClassroom."""

    def write(self, basis: Basis, stop: Stop) -> str:
        self.begun.append(basis.question)
        while not self.release.wait(0.01):
            stop.check()
        return f"See {basis.heading}."

    def _respond(self, request: GetLLMAnswerRequest) -> GetLLMAnswerResponse:
        question = codec.question(request)
        asking = self.pipeline.asking(Stop())
        answer = asking.reply(question, asking.results(question))
        return codec.response(request.query_id, answer, question, self.pipeline.model)

    async def _write_all(self, bases: Sequence[ShortAnswerBasis]) -> WriteShortAnswersResponse:
        stop = Stop()
        try:
            written = [await asyncio.to_thread(self.write, each, stop) for each in codec.values(Basis, bases)]
        finally:
            stop.set()
        return WriteShortAnswersResponse(short_answers=written, model=self.name)
