"""A class reviews on three real nodes, with late work, abandoned reviews, changed teams, an erasure and a
failover."""

import asyncio
import time
from collections import Counter
from pathlib import Path
from random import Random
from uuid import uuid4

import grpc
import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.cluster import Person, Refusal, RunningCluster
from tests.waiting import eventually

pytestmark = pytest.mark.slow

A1 = {"assignment_id": "A1"}
REVIEWS, AT_ONCE = 2, 8


class Class:
    def __init__(self, cluster: RunningCluster, people: dict[str, Person]) -> None:
        self.cluster, self.people, self.node = cluster, people, "n1"
        self.acknowledged: dict[str, str] = {}
        """The reviewer by the id of the review."""

    async def post(self, author: str, **data: object) -> str:
        request_id = uuid4().hex

        async def attempt() -> lms.PostResponse | None:
            try:
                return await self.people[author].post(self.node, request_id=request_id, **data)
            except grpc.aio.AioRpcError as error:
                if error.code() is not grpc.StatusCode.UNAVAILABLE:
                    raise Refusal(error) from None
                return None

        return (await eventually(attempt)).item.id

    async def items(self, reader: str, kind: int, **request: object) -> list[lms.Item]:
        page = await self.people[reader].get(self.node, kind=kind, **request)
        token = page.next_page_token
        return [*page.items, *(await self.items(reader, kind, page_token=token) if token else ())]

    async def enrol(self, name: str) -> None:
        user = {"username": name, "display_name": name, "password": f"password of {name}"}
        await self.post("root", user={**user, "role": lms.ROLE_STUDENT})
        self.people[name] = await self.cluster.login(name)

    async def hand_in(self, student: str) -> None:
        await self.post(student, submission={**A1, "text": "An essay."})

    async def claim(self, student: str) -> str:
        return await self.post(student, review_claim=A1)

    async def review(self, student: str) -> None:
        id_ = await self.claim(student)
        await self.post(student, peer_review={"id": id_, "earned": int(id_[1:]), "feedback": f"On {id_}."})
        self.acknowledged[id_] = student

    async def set_teams(self, teams: list[list[str]]) -> None:
        await self.post("grace", teams={**A1, "teams": [{"members": team} for team in teams]})


async def each(step, students: list[str]) -> None:
    for start in range(0, len(students), AT_ONCE):
        await asyncio.gather(*map(step, students[start : start + AT_ONCE]))


@pytest.fixture
async def class_(tmp_path: Path):
    cluster = RunningCluster(tmp_path)
    try:
        await cluster.start()
        yield Class(cluster, await cluster.populate())
    finally:
        await cluster.stop()


@pytest.mark.parametrize(
    ("size", "seed"), [(40, 1), *(pytest.param(200, seed, marks=pytest.mark.long) for seed in (1, 2, 3))]
)
async def test_no_review_is_lost_and_reviews_are_spread_evenly(class_: Class, size: int, seed: int) -> None:
    random, tenth = Random(seed), size // 10
    students = random.sample([f"student{number:03}" for number in range(size)], size)
    late, quitters, first, second = (students[at * tenth : (at + 1) * tenth] for at in range(4))
    teams = [list(pair) for pair in zip(first, second, strict=True)]
    *alone, erased, last = students[4 * tenth :]
    await each(class_.enrol, students)
    essay = {"title": "Essay", "points": 20, "reviews": REVIEWS, "due": {"seconds": int(time.time()) + 3600}}
    await class_.post("grace", assignment=essay)
    await class_.set_teams(teams)
    await each(class_.hand_in, [*quitters, *first, *alone, erased])
    past = essay | {"due": {"seconds": int(time.time()) - 3600}}
    await class_.post("grace", assignment_change={**A1, "assignment": past})

    await each(class_.claim, quitters)
    diligent = [*first, *second, *alone]
    await each(class_.review, [erased, *random.sample(diligent, len(diligent))])
    await each(class_.hand_in, late)
    # Some reviewers join the author whom they have just reviewed.
    new_teams: list[list[str]] = []
    for item in await class_.items("grace", lms.KIND_PEER_REVIEW):
        pair = [item.peer_review.reviewer_name, *item.peer_review.author_names]
        if len(new_teams) < tenth // 2 and set(pair) <= set(alone).difference(*new_teams):
            new_teams.append(pair)
    await class_.set_teams(new_teams)
    of_erased = {item.id for item in await class_.items(erased, lms.KIND_PEER_REVIEW)}
    (erasure,) = await class_.items("root", lms.KIND_ERASURE, filter={"person": erased})
    await class_.post("root", erasure=erasure.erasure.request)

    leader, (class_.node, *_) = await eventually(class_.cluster.leader), await class_.cluster.followers()
    second_round = random.sample([*diligent, *late], len(diligent) + len(late))
    await asyncio.gather(each(class_.review, second_round), class_.cluster.stop_node(leader))
    await each(class_.review, late)
    await class_.hand_in(last)

    stored = {item.id: item.peer_review for item in await class_.items("grace", lms.KIND_PEER_REVIEW)}
    assert {id_ for id_, review in stored.items() if review.sent} == class_.acknowledged.keys()
    assert Counter(class_.acknowledged.values()) == {erased: 1, **dict.fromkeys(second_round, REVIEWS)}
    for id_ in class_.acknowledged:
        text = "[erased]" if id_ in of_erased else f"On {id_}."
        assert (stored[id_].earned, stored[id_].feedback) == (int(id_[1:]), text)
    pairs = [(review.reviewer_name, author) for review in stored.values() for author in review.author_names]
    assert len(set(pairs)) == len(pairs)
    assert not any(one == other or {one, other} in map(set, teams) for one, other in pairs)

    dealt, sent = Counter(), Counter()
    for review in stored.values():
        if review.author_names and {review.reviewer_name, *review.author_names} not in map(set, new_teams):
            dealt[review.author_names[0]] += 1
            sent[review.author_names[0]] += review.sent
    authors = {*late, *quitters, *first, *alone}
    assert dealt.keys() == authors
    assert set(dealt.values()) <= {REVIEWS, REVIEWS + 1}
    (report,) = await class_.items("grace", lms.KIND_REVIEW_REPORT)
    listed = {work.author_names[0] for work in report.review_report.works if work.too_few}
    assert listed == {last, *(author for author in authors if sent[author] < REVIEWS)}
    behind = {one.student for one in report.review_report.reviewers if one.written < one.expected}
    assert behind == {last, *quitters}
