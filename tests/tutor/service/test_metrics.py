"""The Prometheus metrics."""

import asyncio
import urllib.request

import grpc
import pytest
from prometheus_client.parser import text_string_to_metric_families

from protos.shared.metrics_endpoint import MetricsEndpoint
from tests.tutor.conftest import HeldBackend, WordBackend, request, serving
from tests.waiting import DEADLINE_SECONDS, eventually
from tutor.generative import FreePipeline
from tutor.pipeline import Pipeline
from tutor.service.queue import Metrics


def scraped(endpoint: MetricsEndpoint) -> dict[str, float]:
    """The values by name and, if there is one, outcome."""
    with urllib.request.urlopen(
        f"http://127.0.0.1:{endpoint.port}/metrics", timeout=DEADLINE_SECONDS
    ) as page:
        text = page.read().decode()
    return {
        " ".join([sample.name, *sample.labels.values()]): sample.value
        for family in text_string_to_metric_families(text)
        for sample in family.samples
    }


async def read(metrics: Metrics) -> dict[str, float]:
    endpoint = MetricsEndpoint("127.0.0.1:0", metrics.registry)
    try:
        return await asyncio.to_thread(scraped, endpoint)
    finally:
        await asyncio.to_thread(endpoint.close)


async def test_counts_calls_by_outcome_and_measures_the_time_to_the_first_text(words: WordBackend) -> None:
    async with serving(Pipeline(words)) as (stub, running):
        for number, query in enumerate(("What is a Lamport clock?", "Which king reigned in Hungary?")):
            await stub.GetLLMAnswer(request(query, query_id=f"Q{number}"), timeout=60)
        await eventually(lambda: running.queue.answered == 2 and running.queue.in_progress == 0)
        found = await read(running.queue.metrics)
    assert found["homeroom_tutor_questions_total quoted"] == 1
    assert found["homeroom_tutor_questions_total abstained"] == 1
    assert found["homeroom_tutor_first_token_seconds_count"] == 2
    assert found["homeroom_tutor_generated_tokens_total"] == 0
    assert found["homeroom_tutor_working_seconds_total"] > 0


async def test_counts_the_tokens_of_free_answers(words: WordBackend) -> None:
    async with serving(FreePipeline(words)) as (stub, running):
        await stub.GetLLMAnswer(request("What is a leader?"), timeout=60)
        await eventually(lambda: running.queue.answered == 1 and running.queue.in_progress == 0)
        found = await read(running.queue.metrics)
    assert found["homeroom_tutor_questions_total free"] == 1
    assert found["homeroom_tutor_generated_tokens_total"] == 2


@pytest.mark.slow
async def test_reports_the_queue_length_and_counts_cancelled_and_rejected_calls(held: HeldBackend) -> None:
    pipeline = Pipeline(held)
    pipeline.concurrency = 1
    async with serving(pipeline, limit=1) as (stub, running):
        working = stub.GetLLMAnswer(request("What is a leader?", query_id="Q1"), timeout=60)
        await eventually(lambda: held.asked == 1)
        left = stub.GetLLMAnswer(request("Who votes?"), timeout=60)
        await eventually(lambda: running.queue.waiting == 1)
        with pytest.raises(grpc.aio.AioRpcError):
            await stub.GetLLMAnswer(request("Who leads?"), timeout=60)
        assert (await read(running.queue.metrics))["homeroom_tutor_queue_length"] == 1
        left.cancel()
        await eventually(lambda: running.queue.waiting == 0)
        found = await read(running.queue.metrics)
        held.release.set()
        await working
    assert found["homeroom_tutor_queue_length"] == 0
    assert found["homeroom_tutor_questions_total overloaded"] == 1
    assert found["homeroom_tutor_questions_total cancelled"] == 1
