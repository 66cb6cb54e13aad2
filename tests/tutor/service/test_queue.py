"""The queue with many concurrent questions: order, sharing, positions, failures and deadlines."""

import asyncio
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING

import grpc
import pytest

from protos import tutor_pb2
from tests.solo.held_writer import HeldWriter
from tests.tutor.conftest import (
    COURSE,
    HeldBackend,
    WordBackend,
    WordEmbedder,
    context_of,
    request,
    serving,
)
from tests.waiting import eventually
from tutor.backends.base import Relevance
from tutor.cancellation import Stop
from tutor.generative import FreePipeline
from tutor.index import Index
from tutor.pipeline import Pipeline
from tutor.ranking import ROUNDS
from tutor.service.queue import AnswerQueue
from tutor.service.server import Running
from tutor.types import Answer, Basis, Question

pytestmark = pytest.mark.slow

if TYPE_CHECKING:
    from protos.tutor_pb2_grpc import TutorServiceAsyncStub

QUERIES = (
    "What is a Lamport clock?",
    "What is a leader?",
    "Which king reigned in medieval Hungary?",
    "When does a follower become a candidate?",
    "Which clocks tell concurrent events apart?",
    "Who votes for a candidate in a term?",
    "To whom does the leader send heartbeats?",
    "What handles client requests?",
)


class PickyBackend(WordBackend):
    """Fails for questions about clocks."""

    def rerank(self, query: str, texts: Sequence[str], stop: Stop) -> Sequence[Relevance]:
        if "clock" in query:
            raise RuntimeError("cannot read")
        return super().rerank(query, texts, stop)


def quoting(backend: WordBackend, concurrency: int = 1) -> Pipeline:
    pipeline = Pipeline(backend)
    pipeline.concurrency = concurrency
    return pipeline


def asked(number: int) -> tutor_pb2.StreamLLMAnswerRequest:
    query = QUERIES[number] if number < len(QUERIES) else f"What is term {number}?"
    return tutor_pb2.StreamLLMAnswerRequest(query_id=f"Q{number}", query=query, context=context_of(COURSE))


async def streamed(
    stub: TutorServiceAsyncStub, number: int, seconds: float = 60
) -> list[tutor_pb2.StreamLLMAnswerResponse]:
    return [part async for part in stub.StreamLLMAnswer(asked(number), timeout=seconds)]


def places(parts: Sequence[tutor_pb2.StreamLLMAnswerResponse]) -> list[int]:
    return [part.waiting.position for part in parts if part.WhichOneof("part") == "waiting"]


def reached(running: Running, waiting: int) -> bool:
    return running.queue.waiting == waiting


async def test_waiting_questions_are_answered_in_order_with_unchanged_answers(held: HeldBackend) -> None:
    pipeline = quoting(held)
    async with serving(pipeline, limit=32) as (stub, running):
        first = asyncio.create_task(streamed(stub, 0))
        await eventually(lambda: held.asked == 1)
        rest = []
        for number in range(1, len(QUERIES)):  # one after another, so that it is known who is older
            rest.append(asyncio.create_task(streamed(stub, number)))
            await eventually(partial(reached, running, number))
        held.release.set()
        answers = [parts[-1].answer for parts in await asyncio.gather(first, *rest)]
    begun, alone = list(dict.fromkeys(held.queries)), quoting(WordBackend())
    for number, (query, answer) in enumerate(zip(QUERIES, answers, strict=True)):
        assert begun.index(query) == number
        expected = alone.answer(Question(query, COURSE), Stop())
        assert (answer.query_id, answer.answer) == (f"Q{number}", expected.text)


async def test_streams_the_position_in_the_queue_and_its_changes(held: HeldBackend) -> None:
    async with serving(quoting(held), limit=4) as (stub, running):
        first = asyncio.create_task(streamed(stub, 0))
        await eventually(lambda: held.asked == 1)
        second = stub.StreamLLMAnswer(asked(1), timeout=60)
        await eventually(lambda: running.queue.waiting == 1)
        third = aiter(stub.StreamLLMAnswer(asked(2), timeout=60))
        told = [await anext(third)]
        second.cancel()
        told.append(await anext(third))
        # The third is held too: an answer that is ready takes the place of the last position.
        first.cancel()
        told.append(await anext(third))
        held.release.set()
        told += [part async for part in third]
        parts = await streamed(stub, 0)
    assert places(parts) == []
    assert places(told) == [2, 1, 0]
    assert [part.WhichOneof("part") for part in told[3:]] == ["sources", "text", "answer"]
    assert told[0].waiting.seconds > told[1].waiting.seconds > 0.0


async def test_a_question_is_counted_and_its_worker_is_free_when_its_answer_arrives(
    pipeline: Pipeline,
) -> None:
    queue = AnswerQueue(8)
    await queue.start(lambda: pipeline)
    seen = []
    for number in range(20):
        async for part in queue.ask(number, pipeline, Question("Lamport clock?", COURSE)):
            if isinstance(part, Answer):
                seen.append((queue.answered, queue.in_progress))
    await queue.close()
    assert seen == [(number + 1, 0) for number in range(20)]


async def test_each_of_a_hundred_calls_is_answered_or_rejected(held: HeldBackend) -> None:
    async with serving(quoting(held), limit=31) as (stub, running):
        first = asyncio.create_task(streamed(stub, 0))
        await eventually(lambda: held.asked == 1)
        rest = [asyncio.create_task(streamed(stub, number)) for number in range(1, 100)]
        await eventually(lambda: sum(each.done() for each in rest) == 68)
        assert running.queue.waiting == 31
        held.release.set()
        ended = await asyncio.gather(first, *rest, return_exceptions=True)
    refused = [each for each in ended if isinstance(each, grpc.aio.AioRpcError)]
    assert {each.code() for each in refused} == {grpc.StatusCode.RESOURCE_EXHAUSTED}
    assert all("in about" in str(each.details()) for each in refused)
    answered = [each for each in ended[1:] if isinstance(each, list)]
    assert len(answered) == 31
    assert sorted(places(each)[0] for each in answered) == list(range(1, 32))


class Thoughtful(HeldBackend):
    """Holds questions about clocks until it is released, and answers others."""

    def rerank(self, query: str, texts: Sequence[str], stop: Stop) -> Sequence[Relevance]:
        if "clock" in query:
            return super().rerank(query, texts, stop)
        return WordBackend.rerank(self, query, texts, stop)


async def test_concurrent_questions_do_not_wait_for_each_other() -> None:
    backend = Thoughtful()
    async with serving(quoting(backend, 2)) as (stub, _):
        slow = asyncio.create_task(streamed(stub, 0))
        await eventually(lambda: backend.asked == 1)
        for number in (1, 2, 3):
            await streamed(stub, number)
        assert not slow.done()
        backend.release.set()
        await slow


async def test_a_failure_affects_only_its_own_question() -> None:
    async with serving(quoting(PickyBackend(), 3)) as (stub, _):
        ends = await asyncio.gather(*(streamed(stub, number) for number in (1, 0, 2)), return_exceptions=True)
    assert [type(end) for end in ends] == [list, grpc.aio.AioRpcError, list]


async def test_short_answers_wait_for_all_questions_and_none_is_dropped(held: HeldBackend) -> None:
    pipeline, writer = quoting(held), HeldWriter()
    writer.release.set()
    async with serving(pipeline, limit=8) as (stub, running):
        questions = asyncio.gather(*(streamed(stub, number) for number in range(4)))
        await eventually(lambda: running.queue.waiting == 3)
        bases = [Basis(f"Why {number % 5}?", f"H{number % 5}", "", False, 1.0) for number in range(10)]
        lines = asyncio.gather(*(running.queue.write(writer, basis) for basis in bases))
        await stub.GetTutorStatus(tutor_pb2.GetTutorStatusRequest())
        assert writer.begun == []
        held.release.set()
        assert await lines == [f"See {basis.heading}." for basis in bases]
        assert running.queue.answered == 4
        await questions
    assert len(writer.begun) == 5, "equal ones are written once"


@pytest.mark.parametrize(
    ("one", "other", "is_shared"),
    [
        ("What is a leader?", " what  is a\nLEADER ?!", True),
        ("What is a leader?", "what is a leader", True),
        ("What is a leader?", "What is the leader?", False),
        ("What is n!", "What is n?", False),
        ("x = 1\nif x:\n  y = 2", "X = 1\nif x:\ny = 2", False),
        ("Who votes? What is a leader?", "WHO VOTES? What is a leader?", False),
    ],
)
async def test_equal_questions_are_answered_once(
    words: WordBackend, one: str, other: str, is_shared: bool
) -> None:
    async with serving(quoting(words)) as (stub, running):
        await stub.GetLLMAnswer(request(one))
        assert (await stub.GetLLMAnswer(request(other, query_id="Q2"))).query_id == "Q2"
    assert running.queue.answered == (1 if is_shared else 2)


async def test_an_answer_is_not_reused_for_other_passages_conversations_or_models(words: WordBackend) -> None:
    pipeline, continued = quoting(words), request(QUERIES[1])
    continued.conversation.turns.add(query=QUERIES[0])
    async with serving(pipeline) as (stub, running):
        for each in (request(QUERIES[1]), request(QUERIES[1], COURSE[:1]), continued):
            await stub.GetLLMAnswer(each)
        pipeline.index = Index(WordEmbedder())
        await stub.GetLLMAnswer(request(QUERIES[1]))
    assert running.queue.answered == 4


@pytest.mark.parametrize("query", [QUERIES[0], QUERIES[2]])
async def test_the_deadline_brings_a_lexical_answer_and_cancels_the_work(
    held: HeldBackend, query: str
) -> None:
    async with serving(quoting(held)) as (stub, _):
        answer = await stub.GetLLMAnswer(request(query), timeout=3)
        await eventually(held.stopped.is_set)
        held.release.set()
        later = await stub.GetLLMAnswer(request(query), timeout=60)
    assert (answer.model, later.model) == ("words alone", "words")
    assert answer.mode == later.mode
    assert (0.0 < answer.confidence < 1.0) == bool(answer.sources)
    assert [source.quote for source in answer.sources] == [source.quote for source in later.sources]


class SlowWriter(WordBackend):
    """Generates one word, then waits until it is cancelled."""

    def generate(self, query: str, passages: Sequence[str], stop: Stop) -> Iterator[str]:
        yield "Perhaps"
        stop.wait()
        stop.check()


async def test_text_generated_before_the_deadline_is_the_answer() -> None:
    async with serving(FreePipeline(SlowWriter())) as (stub, running):
        answer = await stub.GetLLMAnswer(request(QUERIES[0]), timeout=3)
        await eventually(lambda: running.queue.in_progress == 0)
    assert (answer.answer, answer.mode) == ("Perhaps", tutor_pb2.ANSWER_MODE_FREE)
    assert answer.model == "words"


@pytest.mark.parametrize(("overtaking", "order"), [(24, [0, 2, 3, 4, 1]), (1, [0, 2, 1, 3, 4])])
async def test_an_unclear_question_lets_a_limited_number_go_first_and_gets_the_same_answer(
    pipeline: Pipeline, monkeypatch: pytest.MonkeyPatch, overtaking: int, order: list[int]
) -> None:
    monkeypatch.setattr("tutor.service.queue.OVERTAKING_MAX", overtaking)
    pipeline.concurrency = 1
    queue, finished = AnswerQueue(8), []
    passages = (*COURSE, *(replace(COURSE[0], heading=f"Term {at}") for at in range(ROUNDS[0])))
    await queue.start(lambda: pipeline)

    async def answer(number: int) -> None:
        question = Question("Does a leader bake rye bread?" if number == 1 else "Lamport clock?", passages)
        parts = [part async for part in queue.ask(number, pipeline, question)]
        finished.append(number)
        assert parts[-1] == pipeline.answer(question, Stop())

    try:
        await asyncio.gather(*map(answer, range(5)))
    finally:
        await queue.close()
    assert finished == order
