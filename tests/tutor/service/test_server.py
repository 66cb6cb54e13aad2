"""The gRPC service: answers, streams, errors, limits and cancellation."""

import asyncio
import logging
import threading
from collections.abc import AsyncIterator, Sequence
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

import grpc
import pytest
from google.rpc import error_details_pb2
from grpc_health.v1 import health_pb2, health_pb2_grpc
from grpc_reflection.v1alpha import reflection_pb2, reflection_pb2_grpc

from protos import tutor_pb2
from protos.tutor_index import MODELS_LOADING
from protos.tutor_pb2_grpc import TutorServiceStub
from tests.tutor.conftest import COURSE, SURE, HeldBackend, WordBackend, context_of, request, serving
from tests.tutor.service.inspecting import detail
from tests.waiting import DEADLINE_SECONDS, eventually
from tutor.backends.base import Relevance
from tutor.cancellation import Stop
from tutor.generative import FreePipeline
from tutor.pipeline import Pipeline
from tutor.service.loading import HubLoader, WriterState
from tutor.service.server import SERVICE, listen

if TYPE_CHECKING:
    from protos.tutor_pb2_grpc import TutorServiceAsyncStub

QUERY = "What is a Lamport clock?"


class FailingBackend(WordBackend):
    def rerank(self, query: str, texts: Sequence[str], stop: Stop) -> Sequence[Relevance]:
        raise RuntimeError(f"could not read {query}")


@pytest.fixture
async def stub(pipeline: Pipeline) -> AsyncIterator[TutorServiceAsyncStub]:
    async with serving(pipeline) as (stub, _):
        yield stub


async def test_an_answer_has_quote_source_model_and_confidence(
    stub: TutorServiceAsyncStub,
) -> None:
    response = await stub.GetLLMAnswer(request(QUERY, query_id="Q7"), timeout=60)
    assert response.query_id == "Q7"
    assert response.mode == tutor_pb2.ANSWER_MODE_QUOTED
    assert response.model == "words"
    assert SURE <= response.confidence <= 1.0
    source = response.sources[0]
    assert (source.material_id, source.material_title, source.place) == ("M2", "Time", "page 4")
    assert source.quote in COURSE[1].text
    assert response.answer.startswith(source.quote)


async def test_streams_sources_then_text_then_the_complete_answer(stub: TutorServiceAsyncStub) -> None:
    asked = tutor_pb2.StreamLLMAnswerRequest(query_id="Q1", query=QUERY, context=context_of(COURSE))
    parts = [part async for part in stub.StreamLLMAnswer(asked, timeout=60)]
    kinds = [part.WhichOneof("part") for part in parts]
    assert kinds[0] == "sources"
    assert set(kinds[1:-1]) == {"text"}
    assert kinds[-1] == "answer"
    whole = await stub.GetLLMAnswer(request(QUERY), timeout=60)
    assert parts[-1].answer == whole
    assert "".join(part.text for part in parts[1:-1]) == whole.answer
    assert list(parts[0].sources.sources) == list(whole.sources)


async def test_abstains_if_the_context_has_no_answer(stub: TutorServiceAsyncStub) -> None:
    response = await stub.GetLLMAnswer(request("Which king reigned in the middle ages?"), timeout=60)
    assert (response.mode, list(response.sources)) == (tutor_pb2.ANSWER_MODE_ABSTAINED, [])


async def test_passages_that_may_help_are_sources_with_quotes(stub: TutorServiceAsyncStub) -> None:
    response = await stub.GetLLMAnswer(request("Which king invented the Lamport clock?"), timeout=60)
    assert response.mode == tutor_pb2.ANSWER_MODE_ABSTAINED
    first = response.sources[0]
    sentence = "A Lamport clock is a counter that orders events without a physical clock."
    assert (first.material_title, first.heading, first.quote) == ("Time", "Logical clocks", COURSE[1].text)
    assert COURSE[1].text[first.start : first.end] == first.quote
    assert [first.quote[mark.start : mark.end] for mark in first.marks] == [sentence]


async def test_several_questions_get_parts_that_divide_the_sources(stub: TutorServiceAsyncStub) -> None:
    questions = [QUERY, "Which king reigned in Hungary?", "Who handles client requests?"]
    response = await stub.GetLLMAnswer(request(" ".join(questions)), timeout=60)
    quoted, abstained = tutor_pb2.ANSWER_MODE_QUOTED, tutor_pb2.ANSWER_MODE_ABSTAINED
    assert [part.question for part in response.parts] == questions
    assert [(part.mode, part.source_count) for part in response.parts] == [
        (quoted, 1),
        (abstained, 0),
        (quoted, 1),
    ]
    assert (response.mode, [source.material_id for source in response.sources]) == (quoted, ["M2", "M1"])


async def test_abstains_without_a_context(stub: TutorServiceAsyncStub) -> None:
    response = await stub.GetLLMAnswer(request(QUERY, ()), timeout=60)
    assert response.mode == tutor_pb2.ANSWER_MODE_ABSTAINED


async def test_free_answers_are_labelled(words: WordBackend) -> None:
    async with serving(FreePipeline(words)) as (stub, _):
        response = await stub.GetLLMAnswer(request(QUERY), timeout=60)
        status = await stub.GetTutorStatus(tutor_pb2.GetTutorStatusRequest(), timeout=60)
    assert (response.mode, response.answer) == (tutor_pb2.ANSWER_MODE_FREE, "Perhaps a leader.")
    assert response.confidence == 0.0
    assert not any(source.quote for source in response.sources)
    assert status.mode == tutor_pb2.ANSWER_MODE_FREE


async def test_a_source_has_the_offsets_of_its_quote(stub: TutorServiceAsyncStub) -> None:
    material = f"{'🎓 ' * 50}{COURSE[1].text}"
    passage = replace(COURSE[1], offset=100)
    (source, *_) = (await stub.GetLLMAnswer(request(QUERY, [passage]), timeout=60)).sources
    assert material[source.start : source.end] == source.quote
    assert source.heading == "Logical clocks"


async def test_a_hint_has_neither_quotes_nor_generated_text(words: WordBackend) -> None:
    asked = request(QUERY)
    asked.policy = tutor_pb2.POLICY_HINT
    for pipeline in (Pipeline(words), FreePipeline(words)):
        async with serving(pipeline) as (stub, _):
            response = await stub.GetLLMAnswer(asked, timeout=60)
        assert response.mode == tutor_pb2.ANSWER_MODE_HINT
        assert response.answer == "This is answered in Time, “Logical clocks”."
        assert [(source.heading, source.quote) for source in response.sources] == [("Logical clocks", "")]


async def test_the_policy_is_part_of_the_cache_key(
    stub: TutorServiceAsyncStub,
) -> None:
    quoted = await stub.GetLLMAnswer(request(QUERY), timeout=60)
    asked = request(QUERY)
    asked.policy = tutor_pb2.POLICY_HINT
    assert (await stub.GetLLMAnswer(asked, timeout=60)).mode == tutor_pb2.ANSWER_MODE_HINT
    asked.policy = tutor_pb2.POLICY_QUOTE
    assert await stub.GetLLMAnswer(asked, timeout=60) == quoted


def of_a_later_release() -> tutor_pb2.GetLLMAnswerRequest:
    """A request with a policy that the protocol does not have."""
    return tutor_pb2.GetLLMAnswerRequest.FromString(request(QUERY).SerializeToString() + b"\x20\x63")


@pytest.mark.parametrize(
    ("bad", "field"),
    [
        (request(QUERY, query_id=""), "query_id"),
        (request(QUERY, query_id="Q" * 129), "query_id"),
        (request("  \n"), "query"),
        (request("why " * 501), "query"),
        (request(QUERY, [replace(COURSE[0], text="log " * 300_000)]), "context"),
        (request(QUERY, COURSE * 33), "context.passages"),
        (request(QUERY, [replace(COURSE[0], score=float("nan"))]), "context.passages.score"),
        (request(QUERY, [replace(COURSE[0], offset=2**31)]), "context.passages.offset"),
        (of_a_later_release(), "policy"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
async def test_an_invalid_field_is_rejected_by_name(
    stub: TutorServiceAsyncStub, bad: tutor_pb2.GetLLMAnswerRequest, field: str
) -> None:
    with pytest.raises(grpc.aio.AioRpcError) as refused:
        await stub.GetLLMAnswer(bad, timeout=60)
    assert refused.value.code() is grpc.StatusCode.INVALID_ARGUMENT
    found = detail(refused.value, error_details_pb2.BadRequest())
    assert [violation.field for violation in found.field_violations] == [field]
    info = detail(refused.value, error_details_pb2.ErrorInfo())
    assert (info.reason, info.domain) == ("INVALID_FIELD", "homeroom")


async def test_a_repeated_query_is_answered_from_the_cache(
    stub: TutorServiceAsyncStub, words: WordBackend
) -> None:
    first = await stub.GetLLMAnswer(request(QUERY), timeout=60)
    paid = words.asked
    assert await stub.GetLLMAnswer(request(QUERY), timeout=60) == first
    assert words.asked == paid
    await stub.GetLLMAnswer(request("What is a vector clock?"), timeout=60)
    assert words.asked == 2 * paid


async def test_concurrent_equal_queries_share_one_answer(held: HeldBackend) -> None:
    async with serving(Pipeline(held)) as (stub, _):
        calls = [asyncio.ensure_future(stub.GetLLMAnswer(request(QUERY), timeout=60)) for _ in range(2)]
        await eventually(lambda: held.asked > 0)
        held.release.set()
        first, second = await asyncio.gather(*calls)
    assert first == second
    assert held.asked == 2, "the calls of one question"


def one_at_a_time(held: HeldBackend) -> Pipeline:
    pipeline = Pipeline(held)
    pipeline.concurrency = 1
    return pipeline


async def test_a_full_queue_rejects_with_a_retry_delay(held: HeldBackend) -> None:
    async with serving(one_at_a_time(held), limit=1) as (stub, running):
        working = stub.GetLLMAnswer(request(QUERY, query_id="Q1"), timeout=60)
        await eventually(lambda: held.asked == 1)
        waiting = stub.GetLLMAnswer(request("Who votes?"), timeout=60)
        await eventually(lambda: running.queue.waiting == 1)
        with pytest.raises(grpc.aio.AioRpcError) as refused:
            await stub.GetLLMAnswer(request("Who leads?"), timeout=60)
        status = await stub.GetTutorStatus(tutor_pb2.GetTutorStatusRequest(), timeout=60)
        assert (status.queue_length, status.queue_limit, status.answered) == (1, 1, 0)
        held.release.set()
        await asyncio.gather(working, waiting)
        await eventually(lambda: running.queue.answered == 2)
    assert refused.value.code() is grpc.StatusCode.RESOURCE_EXHAUSTED
    assert detail(refused.value, error_details_pb2.RetryInfo()).retry_delay.ToMilliseconds() > 0


async def test_disconnecting_cancels_the_work(held: HeldBackend) -> None:
    async with serving(Pipeline(held)) as (stub, running):
        call = stub.GetLLMAnswer(request(QUERY), timeout=60)
        await eventually(lambda: held.asked == 1)
        call.cancel()
        await eventually(held.stopped.is_set)
        held.release.set()
        assert (await stub.GetLLMAnswer(request(QUERY), timeout=60)).sources
        await eventually(lambda: running.queue.answered == 1)


async def test_disconnecting_frees_the_place_in_the_queue(held: HeldBackend) -> None:
    async with serving(one_at_a_time(held), limit=1) as (stub, running):
        working = stub.GetLLMAnswer(request(QUERY, query_id="Q1"), timeout=60)
        await eventually(lambda: held.asked == 1)
        left = stub.GetLLMAnswer(request("Who votes?"), timeout=60)
        await eventually(lambda: running.queue.waiting == 1)
        left.cancel()
        await eventually(lambda: running.queue.waiting == 0)
        held.release.set()
        await working
        await eventually(lambda: running.queue.answered == 1)


async def test_an_internal_error_does_not_reveal_the_question(
    capsys: pytest.CaptureFixture[str], caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.DEBUG)
    async with serving(Pipeline(FailingBackend())) as (stub, _):
        for _ in range(2):
            with pytest.raises(grpc.aio.AioRpcError) as failed:
                await stub.GetLLMAnswer(request(QUERY), timeout=60)
            assert failed.value.code() is grpc.StatusCode.INTERNAL
            assert "Lamport" not in str(failed.value.details())
    logged = "".join(capsys.readouterr()) + caplog.text
    assert "answer failed" in logged
    assert "Lamport" not in logged


async def test_reports_serving_only_after_loading(pipeline: Pipeline) -> None:
    loading = threading.Event()

    def load() -> Pipeline:
        loading.wait(DEADLINE_SECONDS)
        return pipeline

    running = await listen("127.0.0.1", 0, 4)
    try:
        async with grpc.aio.insecure_channel(f"127.0.0.1:{running.port}") as channel:
            health = health_pb2_grpc.HealthStub(channel)
            stub = TutorServiceStub(channel)
            asked = health_pb2.HealthCheckRequest(service=SERVICE)
            task = asyncio.create_task(running.load(load))
            before = await health.Check(asked, timeout=60)
            with pytest.raises(grpc.aio.AioRpcError) as early:
                await stub.GetLLMAnswer(request(QUERY), timeout=60)
            loading.set()
            await task
            after = await health.Check(asked, timeout=60)
    finally:
        loading.set()
        await running.stop()
    assert before.status == health_pb2.HealthCheckResponse.NOT_SERVING
    assert early.value.code() is grpc.StatusCode.UNAVAILABLE
    assert after.status == health_pb2.HealthCheckResponse.SERVING


async def test_reflection_lists_the_service(pipeline: Pipeline) -> None:
    async with (
        serving(pipeline) as (_, running),
        grpc.aio.insecure_channel(f"127.0.0.1:{running.port}") as channel,
    ):
        asked = reflection_pb2.ServerReflectionRequest(list_services="")
        call = reflection_pb2_grpc.ServerReflectionStub(channel).ServerReflectionInfo(
            iter([asked]), timeout=DEADLINE_SECONDS
        )
        names = {service.name async for reply in call for service in reply.list_services_response.service}
    assert SERVICE in names


async def test_shutdown_rejects_waiting_questions(held: HeldBackend) -> None:
    running = await listen("127.0.0.1", 0, 4)
    await running.load(lambda: Pipeline(held))
    async with grpc.aio.insecure_channel(f"127.0.0.1:{running.port}") as channel:
        call = TutorServiceStub(channel).GetLLMAnswer(request(QUERY), timeout=30)
        await eventually(lambda: held.asked == 1)
        await running.queue.close()
        with pytest.raises(grpc.aio.AioRpcError) as refused:
            await call
        assert refused.value.code() is grpc.StatusCode.UNAVAILABLE
    await running.stop()


@pytest.mark.parametrize("state", WriterState)
async def test_an_answer_says_whether_the_models_are_still_loading(
    pipeline: Pipeline, state: WriterState
) -> None:
    loader = HubLoader(Path())
    loader.state = state
    async with serving(pipeline, loader=loader) as (stub, _):
        answer = await stub.GetLLMAnswer(request("What is a Lamport clock?"))
    assert (MODELS_LOADING in answer.model) == (state is WriterState.LOADING)
