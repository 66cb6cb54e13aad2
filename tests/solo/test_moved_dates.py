"""The nodes move dates and calculate lateness for any gRPC client, by the clock of the course."""

from collections.abc import AsyncIterator
from datetime import UTC, datetime
from typing import Any
from uuid import uuid4
from zoneinfo import ZoneInfo

import grpc
import pytest
from google.protobuf.timestamp_pb2 import Timestamp

from protos import lms_pb2 as lms
from protos.lms_pb2_grpc import LmsServiceStub
from tests.solo.classroom import SoloClassroom
from tests.world import PEOPLE, sign_in

pytestmark = pytest.mark.slow

BERLIN = ZoneInfo("Europe/Berlin")


def at(time: str) -> datetime:
    """Summer time ends on 25 October 2026, and begins on 28 March 2027."""
    return datetime.fromisoformat(time).replace(tzinfo=BERLIN).astimezone(UTC)


def on_the_clock(*times: Timestamp) -> list[str]:
    return [f"{time.ToDatetime(BERLIN):%Y-%m-%d %H:%M}" for time in times]


class Client:
    """Uses only the contract."""

    stub: LmsServiceStub

    def __init__(self) -> None:
        self.now = at("2026-10-05 09:41")
        self.metadata: dict[str, Any] = {}

    async def post(self, request_id: str = "", **data: Any) -> lms.PostResponse:
        request = lms.PostRequest(request_id=request_id or uuid4().hex, **data)
        return await self.stub.Post(request, metadata=self.metadata["grace"])

    async def assignment(self, reader: str, id_: str) -> lms.Assignment:
        request = lms.GetRequest(kind=lms.KIND_ASSIGNMENT, id=id_)
        return (await self.stub.Get(request, metadata=self.metadata[reader])).items[0].assignment


ESSAY = {
    "title": "Essay",
    "points": 10,
    "due": at("2026-10-16 18:00"),
    "cutoff": at("2026-10-19 12:00"),
    "late": {"percent": 10, "interval_seconds": 24 * 3600},
}


@pytest.fixture
async def client() -> AsyncIterator[Client]:
    client = Client()
    async with (
        SoloClassroom(lambda: client.now, time_zone="Europe/Berlin") as classroom,
        grpc.aio.insecure_channel(classroom.address) as channel,
    ):
        for person in PEOPLE.values():
            classroom.seat(person.username, person.display_name, person.role, person.password)
        client.stub = LmsServiceStub(channel)
        for name in ("grace", "ada"):
            client.metadata[name] = [("authorization", f"Bearer {await sign_in(classroom.client, name)}")]
        await client.post(assignment=ESSAY)
        yield client


async def test_the_cut_off_moves_with_the_due_date_only_on_request_and_once(client: Client) -> None:
    later = {"assignment_id": "A1", "assignment": {**ESSAY, "due": at("2026-10-23 18:00")}}
    with pytest.raises(grpc.aio.AioRpcError, match="cutoff: must not be before"):
        await client.post(assignment_change=later)
    moving = {**later, "move_cutoff": True}
    changed = await client.post("the-same-id", assignment_change=moving)
    assert on_the_clock(changed.item.assignment.cutoff) == ["2026-10-26 12:00"]
    assert await client.post("the-same-id", assignment_change=moving) == changed


async def test_a_new_term_moves_all_dates_by_weeks_and_once(client: Client) -> None:
    await client.post(assignment={"title": "Withdrawn", "due": at("2026-10-20 18:00")})
    await client.post(assignment_withdrawal={"assignment_id": "A2"})
    await client.post(
        assignment={"title": "Exam", "due": at("2026-11-20 10:00"), "opens": at("2026-11-20 08:00")}
    )
    for ended, weeks, starts, expected in (
        (
            0,
            20,
            "2027-02-23",
            ["2027-02-23 00:00", "2027-03-05 18:00", "2027-04-09 08:00", "2027-04-09 10:00"],
        ),
        (
            2,
            4,
            "2027-03-01",
            ["2027-03-23 00:00", "2027-04-02 18:00", "2027-05-07 08:00", "2027-05-07 10:00"],
        ),
    ):
        term = {"name": "Next", "starts": at(starts), "ended_term": ended, "move_weeks": weeks}
        copies = (await client.post(term={**term, "dry_run": True})).term_effects.copies
        assert [copy.title for copy in copies] == ["Essay", "Exam"]
        assert (
            on_the_clock(*(time for copy in copies for time in (copy.dates.opens, copy.dates.due)))
            == expected
        )
        started = await client.post(f"term-after-{ended}", term=term)
        assert started.term_effects.copies == copies
        assert await client.post(f"term-after-{ended}", term=term) == started
    assert on_the_clock((await client.assignment("grace", "A6")).cutoff) == ["2027-04-05 12:00"]


@pytest.mark.parametrize(
    ("task", "waits"),
    [
        ({}, False),
        ({"instructions": "Prove it."}, True),
        ({"rubric": [{"criterion": "induction", "points": 10}]}, True),
        ({"opens": at("2026-11-20 08:00")}, True),
    ],
)
async def test_a_new_term_gives_no_opening_date_to_a_mere_column_of_grades(
    client: Client, task: dict[str, Any], waits: bool
) -> None:
    column = {"title": "Attendance", "points": 10, "due": at("2026-11-20 10:00"), "on_paper": True}
    await client.post(assignment={**column, **task})
    await client.post(term={"name": "Next", "starts": at("2027-02-22"), "move_weeks": 20})
    copy = await client.assignment("grace", "A4")
    assert (copy.title, copy.HasField("opens")) == ("Attendance", waits)


async def test_dates_that_cannot_be_moved_are_refused_with_the_field(client: Client) -> None:
    term = {"name": "Next", "starts": at("2027-02-22"), "move_weeks": 20}
    change = {"assignment_id": "A1", "move_cutoff": True}
    for request, named in (
        ({"term": {**term, "move_weeks": 2**32 - 1}}, "move_weeks: "),
        ({"term": {**term, "starts": {"seconds": -1}}}, "starts: "),
        ({"term": {**term, "assignments": [{"assignment_id": "A1"}]}}, "assignments: "),
        ({"term": {**term, "ended_term": 7}}, "Somebody else has started a term"),
        ({"assignment_change": {**change, "assignment": {**ESSAY, "due": at("9999-12-30")}}}, "cutoff: "),
        ({"assignment_change": {**change, "assignment": {**ESSAY, "due": {"nanos": -1}}}}, "due: "),
        ({"assignment_change": {**change, "assignment_id": "nonsense"}}, "There is no assignment"),
    ):
        with pytest.raises(grpc.aio.AioRpcError, match=named):
            await client.post(**request)


async def test_a_student_reads_the_lateness_that_work_would_have_now(client: Client) -> None:
    assert (await client.assignment("ada", "A1")).lateness == lms.Lateness(late=False)
    client.now = at("2026-10-18 09:00")
    seen = await client.assignment("ada", "A1")
    assert seen.lateness == lms.Lateness(late=True, percent=20)
    assert on_the_clock(seen.lateness_since) == ["2026-10-17 18:01"]
    await client.post(extension={"assignment_id": "A1", "student": "ada", "due": at("2026-10-18 08:00")})
    assert (await client.assignment("ada", "A1")).lateness.percent == 10
    assert not (await client.assignment("grace", "A1")).HasField("lateness")
