"""A large upload yields to other writes."""

import asyncio

import pytest

from lms_cluster.api.upload_pace import UploadPace
from protos.lms_pb2 import PostResponse


@pytest.mark.parametrize(("mb", "others", "at_once"), [(100, 0, 4), (100, 1, 1), (5, 1, 4)])
async def test_only_a_large_file_beside_other_writes_sends_one_chunk_at_a_time(mb, others, at_once):
    pace, started, stored = UploadPace(mb << 20, asyncio.Semaphore(4)), [], 0

    async def propose():
        nonlocal stored
        started.append(len(started) + 1 - stored)
        for _ in range(20):
            await asyncio.sleep(0)
        stored += 1
        return PostResponse(index=stored * (1 + others))

    async with asyncio.TaskGroup() as tasks:
        for _ in range(20):
            await pace.send(tasks, propose)
    assert (stored, max(started[10:])) == (20, at_once)
