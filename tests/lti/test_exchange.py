"""Three nodes exchange the roster and grades with Open edX."""

import asyncio
import json
import logging
from hashlib import sha256
from unittest.mock import patch

import pytest
from aiohttp import web

from lms_cluster.classroom.lti.connection import connected_platform
from lms_cluster.lti import grade_sender, pauses, services
from lms_cluster.node import node
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, LtiScore
from tests.lms_cluster.cluster import RunningCluster
from tests.lti.open_edx import Member, OpenEdx
from tests.waiting import eventually

CLASS = [Member(f"s{name}", name.title(), f"{name}@example.edu") for name in ("carla", "dmitri", "emeka")]
GRACE = Member("t", "Grace", role="staff")


class Campus:
    """A cluster that is connected to the platform, with CLASS as its members."""

    def __init__(self, cluster: RunningCluster, platform: OpenEdx) -> None:
        self.cluster, self.platform = cluster, platform
        self._versions: dict[tuple[str, str], int] = {}

    async def connect(self) -> None:
        self.people, platform = await self.cluster.populate(), self.platform
        self.sender = sender = self.cluster.nodes["n1"]._services.background["grades for the LMS"].__self__
        self.key = await sender.tool_key.get()
        await platform.register("", "", public_key=self.key.as_pem(private=False).decode())
        await platform.set_members(*CLASS)
        client = {"issuer": platform.issuer, "client_id": platform.client_id}
        urls = {"authorization_url": platform.authorization_url, "token_url": platform.token_url}
        root = self.people["root"]
        await root.post(lti_platform={"platform": client | urls | {"keys_url": platform.keyset_url}})
        launch = client | {
            "member": {"subject": "teacher", "role": lms.ROLE_INSTRUCTOR},
            "session_sha256": sha256(root.token.encode()).digest(),
            "members_url": platform.memberships_url,
            "line_items_url": platform.lineitems_url,
        }
        offer = await sender.proposer.propose_own(Command(launch_by_lti=launch), "the-first-launch")
        await root.post(lti_course={"number": offer.index})
        await self.post(lti_grades={"grades": lms.LTI_GRADES_ASSIGNMENTS})
        await self.has_class("carla", "dmitri", "emeka")

    async def post(self, **data: object) -> lms.PostResponse:
        return await self.people["grace"].post(next(iter(self.cluster.nodes)), **data)

    async def get(self, kind: int, **request: object) -> list[lms.Item]:
        return list(
            (await self.people["grace"].get(next(iter(self.cluster.nodes)), kind=kind, **request)).items
        )

    async def assignment(self, title: str) -> str:
        new = {"title": title, "on_paper": True, "points": 20, "due": {"seconds": 4_000_000_000}}
        return (await self.post(assignment=new)).item.id

    async def release(self, assignment: str, **points: int) -> None:
        rows = []
        for student, earned in points.items():
            version = self._versions.get((assignment, student), 0)
            self._versions[assignment, student] = version + 1
            rows.append(
                {
                    "assignment_id": assignment,
                    "student": student,
                    "points": earned,
                    "version": version,
                    "recorded": not version,
                }
            )
        await self.post(exact_grade_import={"grades": rows})
        await self.post(release={"assignment_id": assignment})

    async def exchange(self) -> lms.LtiExchange:
        return (await self.get(lms.KIND_LTI_EXCHANGE))[0].lti_exchange

    async def has_class(self, *usernames: str) -> None:
        async def has_arrived() -> bool:
            students = await self.get(lms.KIND_USER, filter={"enabled_role": lms.ROLE_STUDENT})
            return {each.id for each in students} == {"ada", "linus", *usernames}

        await eventually(has_arrived)

    async def has_gradebook(self, **columns: dict[str, float]) -> None:
        async def has_arrived() -> bool:
            return await self.platform.gradebook() == columns

        await eventually(has_arrived)

    async def shows(self, *reasons: str) -> lms.LtiExchange:
        """Waits until every waiting grade has one of the reasons."""

        async def shown() -> list[lms.LtiExchange]:
            exchange = await self.exchange()
            is_explained = exchange.waiting == sum(each.count for each in exchange.failures)
            is_right = tuple(each.reason.reason for each in exchange.failures) == reasons
            return [exchange] if is_explained and is_right else []

        return (await eventually(shown))[0]

    async def has_roster_problem(self, reason: str) -> None:
        async def is_shown() -> bool:
            return (await self.exchange()).roster_problem.reason == reason

        await eventually(is_shown)

    async def is_asked_again(self, path: str) -> None:
        def count() -> int:
            return sum(path in each.path for each in self.platform.requests)

        before = count()
        await eventually(lambda: count() >= before + 3)


@pytest.fixture
async def campus(platform, tmp_path, monkeypatch):
    for name, seconds in {"POLL_SECONDS": 0.05, "RETRY_SECONDS_MIN": 0.1, "CHECK_SECONDS": 0.5}.items():
        monkeypatch.setattr(pauses, name, seconds)
    monkeypatch.setattr(grade_sender, "REST_FACTOR", 1)
    campus = Campus(RunningCluster(tmp_path), platform)
    await campus.cluster.start()
    try:
        await campus.connect()
        yield campus
    finally:
        await campus.cluster.stop()


def answering(status: int, part: str):
    """Fails the requests that have `part` in their path or body."""

    async def intercept(request, forward):
        if part not in request.path + request.body.decode():
            return await forward()
        return web.Response(status=status)

    return intercept


async def test_the_roster_follows_all_pages_and_no_broken_list(campus, platform):
    platform.page_size = 2
    farah = Member("sfarah", "Farah")
    await platform.set_members(CLASS[0]._replace(status="Inactive"), *CLASS[1:], farah)
    await campus.has_class("dmitri", "emeka", "farah")

    for reason, broken in [
        ("LTI_REFUSED", lambda: web.Response(status=500)),
        ("LTI_BAD_REPLY", lambda: web.Response(text="<html>Maintenance</html>")),
    ]:

        async def break_last_page(request, forward, broken=broken):
            response = await forward()
            return response if "memberships" not in request.path or "Link" in response.headers else broken()

        platform.intercept = break_last_page
        await campus.has_roster_problem(reason)
    await platform.set_members()
    platform.recover()
    await campus.has_roster_problem("LTI_TOO_MANY_DROPPED")
    await campus.has_class("dmitri", "emeka", "farah")
    await platform.set_members(*CLASS, farah)
    await campus.has_class("carla", "dmitri", "emeka", "farah")
    await campus.has_roster_problem("")


async def test_grades_follow_and_then_the_cluster_is_idle(campus, platform, caplog, monkeypatch):
    caplog.set_level(logging.DEBUG)
    monkeypatch.setattr(grade_sender, "SCORES_MAX", 2)
    essay, quiz = await campus.assignment("Essay"), await campus.assignment("Quiz")
    await campus.release(essay, carla=15, dmitri=0, emeka=20)
    await campus.release(quiz, carla=5)
    await campus.has_gradebook(Essay={"scarla": 15, "sdmitri": 0, "semeka": 20}, Quiz={"scarla": 5})
    excuse = {"assignment_id": essay, "student": "dmitri", "excused": True, "version": 1}
    await campus.post(exact_grade_import={"grades": [excuse]})
    await campus.release(essay, carla=16)
    await campus.post(grade_hiding={"assignment_id": quiz})
    await campus.has_gradebook(Essay={"scarla": 16, "semeka": 20}, Quiz={})
    await campus.shows()
    await platform.delete_columns()
    await campus.has_gradebook(Essay={"scarla": 16, "semeka": 20})
    await campus.post(lti_grades={"grades": lms.LTI_GRADES_TOTAL})
    await campus.has_gradebook(**{"Essay": {}, "Homeroom total": {"scarla": 80, "semeka": 100}})
    await campus.shows()

    await campus.is_asked_again("lti-ags")
    leader = campus.cluster.nodes[await campus.cluster.leader()]
    before, platform.requests = await leader._services.reader.state_hash(), []
    await campus.is_asked_again("lti-ags")
    assert await leader._services.reader.state_hash() == before
    assert all(each.method == "GET" or "token" in each.path for each in platform.requests)

    private = campus.key.as_pem(private=True).decode().splitlines()[5]
    stored = b"".join(path.read_bytes() for path in campus.cluster.config.node("n1").data.glob("*.db*"))
    assert b"scarla" in stored
    for secret in private, *platform.tokens:
        assert secret not in caplog.text and secret.encode() not in stored


async def test_staff_see_why_grades_wait_and_all_arrive_in_the_end(campus, platform):
    essay = await campus.assignment("Essay")
    platform.intercept = answering(400, "token")
    await campus.release(essay, carla=15, dmitri=12)
    await campus.shows("LTI_NO_TOKEN")

    async def lose_responses(request, forward):
        response = await forward()
        return web.Response(status=502) if request.body.startswith(b"{") else response

    platform.intercept = lose_responses
    await campus.shows("LTI_REFUSED")
    platform.intercept = answering(500, "sdmitri")
    (failure,) = (await campus.shows("LTI_SCORE_REFUSED")).failures
    assert (failure.students, failure.assignments) == (["Dmitri"], ["Essay"])
    await campus.has_gradebook(Essay={"scarla": 15})

    platform.intercept = answering(503, "scores")
    await campus.post(term={"name": "Spring", "starts": {"seconds": 4_000_000_000}, "move_weeks": 20})
    platform.recover()
    await campus.has_gradebook(Essay={"scarla": 15, "sdmitri": 12})


async def test_a_maximum_that_is_no_whole_number_is_in_each_score(campus, platform):
    connected = campus.sender.reader.read_now(connected_platform)
    async with services.services_of(connected, campus.sender.tool_key, services.GRADE_SCOPES) as lms_services:
        column = await lms_services.save_column(platform.lineitems_url, "A1", services.Column("Quiz", 7.5))
        await lms_services.send_score(column, "scarla", LtiScore(score=525, maximum=750), 1_000)
    assert await platform.columns() == [
        {"label": "Quiz", "maximum": 8, "scores": {"scarla": [5.25, 7.5, None]}}
    ]


def holding(points: int, held: list):
    """Answers no request with this score. Each function in `held` lets one arrive."""

    async def intercept(request, forward):
        if "scores" in request.path and json.loads(request.body)["scoreGiven"] == points:
            held.append(forward)
            await asyncio.Event().wait()
        return await forward()

    return intercept


async def test_a_delayed_score_replaces_no_newer_one(campus, platform, monkeypatch):
    """The grade goes back to the one that the platform has already accepted."""
    monkeypatch.setattr(services, "REQUEST_SECONDS", 2.0)
    essay, held = await campus.assignment("Essay"), []
    await campus.release(essay, carla=15)
    await campus.has_gradebook(Essay={"scarla": 15})
    platform.intercept = holding(3, held)
    await campus.release(essay, carla=3)
    await eventually(lambda: held)
    await campus.shows("LTI_NO_REPLY")
    await campus.release(essay, carla=15)
    await campus.shows()
    assert {(await arrive()).status for arrive in held} == {400}
    assert await platform.gradebook() == {"Essay": {"scarla": 15}}


async def test_the_next_leader_sends_what_a_killed_one_has_begun(campus, platform):
    essay, held = await campus.assignment("Essay"), []
    platform.intercept = holding(3, held)
    await campus.release(essay, carla=3, dmitri=12, emeka=20)
    await eventually(lambda: held)
    platform.recover()
    with patch.multiple(node, HAND_OVER_SECONDS=0.0, GRACE_SECONDS=0.0):
        await campus.cluster.stop_node(await campus.cluster.leader())
    await campus.has_gradebook(Essay={"scarla": 3, "sdmitri": 12, "semeka": 20})
    await campus.release(essay, carla=15)
    await campus.has_gradebook(Essay={"scarla": 15, "sdmitri": 12, "semeka": 20})
    assert (await held[0]()).status == 400
    assert (await platform.gradebook())["Essay"]["scarla"] == 15
