"""Similar threads and the tutor's passage, before a question is posted."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from lms_cluster.classroom.context import Search
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.times import written
from lms_cluster.dev_cluster.process import free_ports
from lms_cluster.tutor_client import meaning_search, servers
from lms_cluster.tutor_client.suggesting import Passages
from protos import lms_pb2 as lms
from tests.lms_cluster.asking import PARKING, QUESTION
from tests.lms_cluster.classroom.threads.conftest import CLASS, STAFF, Forum
from tests.lms_cluster.cluster import Person, RunningCluster
from tests.lms_cluster.course import Course, at, token
from tests.lms_cluster.tutor import SmallTutor
from tests.waiting import eventually

pytestmark = pytest.mark.slow


def test_without_the_tutor_the_words_find_threads_that_the_class_reads(forum: Forum) -> None:
    forum.start("ann")
    forum.start("ann", audience=STAFF)
    forum.moderate("HIDE", thread_id=forum.start("ann"))
    other = forum.start("ann", "How many nodes must agree?")
    for reader in ("ann", "grace"):
        assert forum.listed(reader, similar=True, words="Is a majority a quorum?") == ["Q1"]
    assert forum.listed("bob", similar=True, words="?") == []
    forum.moderate("MERGE", merge_into=other)
    assert forum.listed("bob", similar=True, words="Is a majority a quorum?") == [other]


async def test_the_passage_has_the_readers_own_due_date(course: Course) -> None:
    async def read(view: Callable[[], Any]) -> Any:
        with course.classroom.reading():
            return view()

    async def quote(who: str) -> str:
        reader = await read(lambda: principal_of(token(who)))
        search = Search(reader, False, course.now_ms, filter=lms.Filter(words="When is A1 due?"))
        no_tutor: Any = None
        passage = (await Passages(read, no_tutor, no_tutor).find(search, 60)).passage
        assert passage is not None
        return passage.citations[0].quote

    due = at(course.now_ms + 7 * 86_400_000)
    course.accepted(
        "grace", grant_extension={"assignment_id": course.assignment(), "student": "ann", "due": due}
    )
    extended = written(due.ToMilliseconds())
    assert [extended in await quote(who) for who in ("ann", "bob")] == [True, False]


async def test_a_node_asks_the_tutor_within_its_policy_and_stores_nothing(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def found(person: Person, kind: int, **more: Any) -> list[lms.Item]:
        return list((await person.get("n2", kind=kind, filter=lms.Filter(words=QUESTION, **more))).items)

    async def quotes(person: Person) -> list[str]:
        return [item.tutor_passage.citations[0].quote for item in await found(person, lms.KIND_PASSAGE)]

    monkeypatch.setattr(servers, "POLL_SECONDS", 0.05)
    monkeypatch.setattr(meaning_search, "POLL_SECONDS", 0.05)
    tutor = SmallTutor(f"127.0.0.1:{free_ports(1)[0]}")
    tutor.load_embedder()
    await tutor.start()
    cluster = RunningCluster(tmp_path, tutor.address)
    await cluster.start()
    try:
        people = await cluster.populate()
        grace, ada, public = people["grace"], people["ada"], "May I bring a vehicle?"
        file = await grace.upload(PARKING.encode(), name="notes.txt")
        await grace.post(material=lms.NewMaterial(title="Notes", file=file))
        await ada.post(thread=lms.NewThread(text="My car was stolen.", audience=STAFF))
        await ada.post(thread=lms.NewThread(text=public, audience=CLASS))
        await eventually(lambda: tutor.compared)
        assert [item.id for item in await found(ada, lms.KIND_THREAD, similar=True)] == ["Q2"]
        assert set(tutor.compared) == {public}
        assert await quotes(ada) == [PARKING]
        await grace.post(tutoring=lms.NewTutoring(policy=lms.TUTOR_POLICY_HINT))
        assert (await quotes(ada), await quotes(grace)) == ([""], [PARKING])
        tutor.obeys = False
        assert await quotes(ada) == []
        await tutor.stop()
        assert await quotes(grace) == []
        assert [item.id for item in (await ada.get("n2", kind=lms.KIND_QUERY)).items] == ["Q1"]
    finally:
        await cluster.stop()
        await tutor.stop()
