"""Nobody takes all of a node's time, or the tutor's, with texts to correct."""

import asyncio
from collections.abc import Sequence

import grpc
import pytest

from lms_cluster.api.spelling import EACH_AT_ONCE
from protos.lms_pb2 import CorrectSpellingRequest
from protos.lms_pb2_grpc import LmsServiceStub
from tests.solo.classroom import seated
from tests.solo.tutor import SoloTutor
from tests.world import sign_in

pytestmark = pytest.mark.slow


async def test_each_person_has_few_texts_corrected_at_once(
    monkeypatch: pytest.MonkeyPatch, time_to_correct: None
) -> None:
    read: asyncio.Queue[None] = asyncio.Queue()
    answer = asyncio.Event()

    async def slow(tutor: SoloTutor, texts: Sequence[str], seconds: float) -> Sequence[float]:
        read.put_nowait(None)
        await answer.wait()
        return [0.0] * len(texts)

    monkeypatch.setattr(SoloTutor, "log_likelihoods", slow)
    async with seated() as classroom, grpc.aio.insecure_channel(classroom.address) as channel:
        stub, request = LmsServiceStub(channel), CorrectSpellingRequest(text="Which clokc?")
        ada, linus = [
            (("authorization", f"Bearer {await sign_in(classroom.client, name)}"),)
            for name in ("ada", "linus")
        ]
        calls = [stub.CorrectSpelling(request, metadata=ada) for _ in range(EACH_AT_ONCE)]
        for _ in calls:
            await read.get()
        with pytest.raises(grpc.aio.AioRpcError) as refused:
            await stub.CorrectSpelling(request, metadata=ada)
        assert refused.value.code() is grpc.StatusCode.RESOURCE_EXHAUSTED
        calls.append(stub.CorrectSpelling(request, metadata=linus))
        await read.get()
        answer.set()
        assert {(await call).text for call in calls} == {"Which clokc?"}
