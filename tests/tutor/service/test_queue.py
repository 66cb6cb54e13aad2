"""The queue with many concurrent questions: batches, positions, failures and deadlines."""

import asyncio
from collections.abc import Iterator, Sequence
from functools import partial
from typing import TYPE_CHECKING

import grpc
import pytest

from protos import tutor_pb2
from tests.tutor.conftest import (
    COURSE,
    LEXICAL,
    HeldBackend,
    WordBackend,
    context_of,
    request,
    serving,
    until,
)
from tutor.backends.base import Relevance
from tutor.cancellation import Stop, Stopped
from tutor.generative import FreePipeline
from tutor.pipeline import Pipeline
from tutor.service.queue import Job, answer_batch
from tutor.service.server import Running
from tutor.types import Question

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


def quoting(backend: WordBackend) -> Pipeline:
    return Pipeline(backend, LEXICAL)


def asked(number: int) -> tutor_pb2.StreamLLMAnswerRequest:
    return tutor_pb2.StreamLLMAnswerRequest(
        query_id=f"Q{number}", query=QUERIES[number % len(QUERIES)], context=context_of(COURSE)
    )


async def streamed(
    stub: "TutorServiceAsyncStub", number: int, seconds: float = 60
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
        await until(lambda: held.asked == 1)
        rest = []
        for number in range(1, len(QUERIES)):  # one after another, so that it is known who is older
            rest.append(asyncio.create_task(streamed(stub, number)))
            await until(partial(reached, running, number))
        held.release.set()
        answers = [parts[-1].answer for parts in await asyncio.gather(first, *rest)]
    begun, alone = list(dict.fromkeys(held.queries)), quoting(WordBackend())
    for number, (query, answer) in enumerate(zip(QUERIES, answers, strict=True)):
        assert abs(begun.index(query) - number) < pipeline.concurrency
        expected = alone.answer(Question(query, COURSE), Stop())
        assert (answer.query_id, answer.answer) == (f"Q{number}", expected.text)


async def test_streams_the_position_in_the_queue_and_its_changes(held: HeldBackend) -> None:
    async with serving(quoting(held), limit=4) as (stub, running):
        first = asyncio.create_task(streamed(stub, 0))
        await until(lambda: held.asked == 1)
        second = stub.StreamLLMAnswer(asked(1), timeout=60)
        await until(lambda: running.queue.waiting == 1)
        third = aiter(stub.StreamLLMAnswer(asked(2), timeout=60))
        told = [await anext(third)]
        second.cancel()
        told.append(await anext(third))
        held.release.set()
        told += [part async for part in third]
        parts = await first
    assert places(parts) == []
    assert places(told) == [2, 1, 0]
    assert [part.WhichOneof("part") for part in told[3:]] == ["sources", "text", "answer"]
    assert told[0].waiting.seconds > told[1].waiting.seconds > 0.0


async def test_each_of_a_hundred_calls_is_answered_or_rejected(held: HeldBackend) -> None:
    async with serving(quoting(held), limit=31) as (stub, running):
        first = asyncio.create_task(streamed(stub, 0))
        await until(lambda: held.asked == 1)
        rest = [asyncio.create_task(streamed(stub, number)) for number in range(1, 100)]
        await until(lambda: sum(each.done() for each in rest) == 68)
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
    backend, loop = Thoughtful(), asyncio.get_running_loop()
    slow, quick, left = (Job(Question(QUERIES[at], COURSE), loop) for at in (0, 1, 4))
    working = asyncio.create_task(asyncio.to_thread(answer_batch, quoting(backend), [slow, quick, left]))
    await until(lambda: quick.finished)
    left.stop.set()
    await until(lambda: left.finished)
    assert isinstance(left.failure, Stopped)
    assert not slow.finished
    backend.release.set()
    await working
    await until(lambda: slow.answer is not None)


async def run_together(
    pipeline: Pipeline, queries: Sequence[str], left: Sequence[int] = ()
) -> list[str | type[Exception]]:
    """The results of one batch. The questions with the numbers in `left` have been cancelled."""
    loop = asyncio.get_running_loop()
    jobs = [Job(Question(query, COURSE), loop) for query in queries]
    for number in left:
        jobs[number].stop.set()
    await asyncio.to_thread(answer_batch, pipeline, jobs)
    await until(lambda: all(job.finished for job in jobs))
    return [type(job.failure) if job.failure else job.answer.text if job.answer else "" for job in jobs]


async def test_a_failure_affects_only_its_own_question() -> None:
    clock, leader, king = QUERIES[:3]
    ends = await run_together(quoting(PickyBackend()), [leader, clock, king])
    alone = quoting(WordBackend())
    assert ends == [
        alone.answer(Question(leader, COURSE), Stop()).text,
        RuntimeError,
        alone.answer(Question(king, COURSE), Stop()).text,
    ]


async def test_a_cancelled_question_is_not_reranked(words: WordBackend) -> None:
    ends = await run_together(quoting(words), QUERIES[:3], left=[1])
    assert ends[1] is Stopped
    assert set(words.queries) == {QUERIES[0], QUERIES[2]}
    words.queries.clear()
    assert await run_together(quoting(words), QUERIES[:3], left=[0, 1, 2]) == [Stopped] * 3
    assert words.queries == []


@pytest.mark.parametrize("query", [QUERIES[0], QUERIES[2]])
async def test_the_deadline_brings_a_lexical_answer_and_cancels_the_work(
    held: HeldBackend, query: str
) -> None:
    async with serving(quoting(held)) as (stub, _):
        answer = await stub.GetLLMAnswer(request(query), timeout=3)
        await until(held.stopped.is_set)
        held.release.set()
        later = await stub.GetLLMAnswer(request(query), timeout=60)
    assert (answer.model, later.model) == ("words alone", "words")
    assert answer.mode == later.mode
    assert 0.0 < answer.confidence < 1.0
    assert [source.quote for source in answer.sources] == [source.quote for source in later.sources]


class SlowWriter(WordBackend):
    """Generates one word, then waits until it is cancelled."""

    def generate(self, query: str, passages: Sequence[str], stop: Stop) -> Iterator[str]:
        yield "Perhaps"
        while True:
            stop.check()


async def test_text_generated_before_the_deadline_is_the_answer() -> None:
    async with serving(FreePipeline(SlowWriter(), LEXICAL)) as (stub, running):
        answer = await stub.GetLLMAnswer(request(QUERIES[0]), timeout=3)
        await until(lambda: running.queue.in_progress == 0)
    assert (answer.answer, answer.mode) == ("Perhaps", tutor_pb2.ANSWER_MODE_FREE)
    assert answer.model == "words"
