"""A place makes one call to the nodes, and shows the same as with a call for each read."""

import pytest

from bot.client import LmsClient, NewAnnouncement
from bot.commands.places.views import PlaceRequest
from protos import lms_pb2
from tests.bot.web.documents import Course
from tests.bot.web.panels import place, record_calls
from tests.waiting import eventually
from tests.world import sign_in

pytestmark = pytest.mark.slow


async def two_assignments(room) -> None:
    """Ada has handed in the first."""
    course = Course(room.classroom.client)
    await course.hand_in("ada", await course.assign(), {}, "Done.")
    await course.assign()


@pytest.mark.parametrize("username", ["ada", "grace", "alan"])
async def test_every_place_takes_one_call(room, monkeypatch, username) -> None:
    await two_assignments(room)
    page = await room.open(username)
    ((_chat, session),) = room.served.adapter.store.sessions()
    queries = room.served.adapter.registry.actions.items()
    names = [
        name for name, each in queries if each.request_type is PlaceRequest and session.role in each.roles
    ]
    requests = [(name, {}) for name in names] + [("assignments", {"item": "A1"})]
    calls = record_calls(room, username, monkeypatch)
    counts = {}
    for name, data in requests:
        first = await page.act(name, data)
        calls.clear()
        assert await page.act(name, data) == first
        counts[f"{name} {data}"] = calls.copy()
    for _visit in range(2):
        calls.clear()
        await page.request("GET", "api/overview?fresh=1")
    counts["overview"] = calls
    assert {name: made for name, made in counts.items() if len(made) > 1} == {}


async def test_the_first_visit_of_another_student_to_another_item_takes_one_call(room, monkeypatch) -> None:
    await two_assignments(room)
    ada, linus = await room.open("ada"), await room.open("linus")
    assert "Your work" in str(await place(ada, "assignments", item="A1"))
    calls = record_calls(room, "linus", monkeypatch)
    for item in ("A2", "A1"):
        assert "Your work" not in str(await place(linus, "assignments", item=item))
    assert calls == ["GetMany", "GetMany"]
    assert "There is no assignment A9" in (await linus.act("assignments", {"item": "A9"}))["refusal"]


async def test_a_place_shows_what_was_written_since_the_last_visit(room) -> None:
    await two_assignments(room)
    linus = await room.open("linus")
    for _visit in range(2):
        assert "Your work" not in str(await place(linus, "assignments", item="A1"))
    await Course(room.classroom.client).hand_in("linus", "A1", {}, "Mine.")
    assert "Your work" in str(await place(linus, "assignments", item="A1"))


@pytest.mark.parametrize(("limit", "count"), [("", 2), ("SHARE", 1), ("BYTES_MAX", 0)])
async def test_a_node_leaves_out_what_is_refused_or_too_much(room, monkeypatch, limit, count) -> None:
    await two_assignments(room)
    monkeypatch.setattr("lms_cluster.api.lms_service.SEVERAL_READS_SHARE", 1)
    if limit:
        monkeypatch.setattr(f"lms_cluster.api.lms_service.SEVERAL_READS_{limit}", 0)
    linus = room.classroom.client.as_user(await sign_in(room.classroom.client, "linus"))
    wanted = (lms_pb2.KIND_ASSIGNMENT, "A1"), (lms_pb2.KIND_SUBMISSION, "S1"), (lms_pb2.KIND_ASSIGNMENT, "A2")
    ahead = await linus.read_at_once([lms_pb2.GetRequest(kind=kind, id=id_) for kind, id_ in wanted])
    assert [each.items[0].id for each in ahead.responses.values()] == ["A1", "A2"][:count]


async def test_an_overview_keeps_nothing_that_was_read_ahead_of_a_change(room, monkeypatch) -> None:
    await two_assignments(room)
    ada = await room.open("ada")
    grace = room.classroom.client.as_user(await sign_in(room.classroom.client, "grace"))
    await ada.request("GET", "api/overview?fresh=1")
    ((chat, _session),) = room.served.adapter.store.sessions()
    overviews, read_at_once = room.served.adapter.overviews, LmsClient.read_at_once

    async def read_before_an_announcement(client, requests):
        ahead, version = await read_at_once(client, requests), overviews.version(chat)
        await grace.post("the-announcement", NewAnnouncement(text="The room has changed."))
        await eventually(lambda: overviews.version(chat) != version)
        return ahead

    with monkeypatch.context() as patch:
        patch.setattr(LmsClient, "read_at_once", read_before_an_announcement)
        await ada.request("GET", "api/overview?fresh=1")
    assert "The room has changed." in str(await ada.request("GET", "api/overview"))
