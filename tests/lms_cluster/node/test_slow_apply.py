"""A read waits for every committed entry, however long the nodes take to apply it."""

import asyncio
import threading
import time
from random import Random

import pytest

from lms_cluster.api.limits import Deadline
from lms_cluster.errors import LmsError
from protos.lms_pb2 import KIND_ANNOUNCEMENT, NewAnnouncement, Window
from storage.state.classroom import Classroom
from tests.lms_cluster.cluster import NODES, SECONDS, Person

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]


async def count(person: Person, node_id: str) -> int:
    return (await person.get(node_id, kind=KIND_ANNOUNCEMENT, window=Window(), page_size=1)).total


async def test_no_read_passes_an_entry_that_is_being_applied(cluster, grace, monkeypatch) -> None:
    before = max([await count(grace, node_id) for node_id in NODES])
    began, gate, apply = threading.Event(), threading.Event(), Classroom.apply

    def held(classroom, entries):
        began.set()
        gate.wait(SECONDS)
        return apply(classroom, entries)

    monkeypatch.setattr(Classroom, "apply", held)
    post = asyncio.create_task(grace.post(announcement=NewAnnouncement(text="Large")))
    await asyncio.to_thread(began.wait, SECONDS)
    barriers = [node._services.reader.barrier(Deadline.after(0.5)) for node in cluster.nodes.values()]
    results = await asyncio.gather(*barriers, return_exceptions=True)
    gate.set()
    assert [type(result) for result in results] == [LmsError] * 3
    await post
    assert [await count(grace, node_id) for node_id in NODES] == [before + 1] * 3


@pytest.mark.parametrize("seed", [1, 2])
async def test_no_read_goes_back_however_long_each_node_applies(cluster, grace, monkeypatch, seed) -> None:
    random, apply = Random(seed), Classroom.apply
    known = await count(grace, "n1")

    def slowly(classroom, entries):
        time.sleep(random.choice([0, 0.04, 0.12]))
        return apply(classroom, entries)

    async def write() -> None:
        nonlocal known
        for _ in range(12):
            posted = await grace.post(random.choice(NODES), announcement=NewAnnouncement(text="More"))
            known = max(known, int(posted.item.id[1:]))

    async def read() -> None:
        nonlocal known
        while not writing.done():
            least = known
            seen = await count(grace, random.choice(NODES))
            assert seen >= least
            known = max(known, seen)

    monkeypatch.setattr(Classroom, "apply", slowly)
    writing = asyncio.create_task(write())
    await asyncio.gather(writing, *(read() for _ in range(4)))
