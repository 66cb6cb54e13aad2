"""A preview runs on the node that accepts it, and on no other."""

import asyncio

import pytest

from lms_cluster.classroom.operations import POSTS
from protos.lms_pb2 import ROLE_STUDENT, NewAnnouncement, NewRoster, PostRequest, RosterRow
from tests.lms_cluster.cluster import NODES, Person, RunningCluster, refusal

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

WITH_PREVIEW = [
    field.name
    for field in PostRequest.DESCRIPTOR.fields
    if field.name in POSTS and "dry_run" in field.message_type.fields_by_name
]


def roster(username: str, *, dry_run: bool) -> NewRoster:
    row = RosterRow(username=username, display_name="New", role=ROLE_STUDENT)
    return NewRoster(rows=[row], dry_run=dry_run)


async def test_no_preview_enters_the_log(cluster: RunningCluster, grace: Person, root: Person) -> None:
    before = await grace.post(announcement=NewAnnouncement(text="Before"))
    assert len(WITH_PREVIEW) >= 7
    for name in WITH_PREVIEW:
        for person, node_id in zip((grace, root, grace), NODES, strict=True):
            await asyncio.gather(person.post(node_id, **{name: {"dry_run": True}}), return_exceptions=True)
    assert (await root.post(roster=roster("nobody", dry_run=True))).index == before.index
    assert (await grace.post(announcement=NewAnnouncement(text="After"))).index == before.index + 1


async def test_a_preview_sees_the_write_before_it_on_any_node(cluster: RunningCluster, root: Person) -> None:
    for turn in range(9):
        name, written, read = f"new{turn}", NODES[turn % 3], NODES[turn // 3]
        assert (await root.post(read, roster=roster(name, dry_run=True))).added == 1
        assert (await root.post(written, roster=roster(name, dry_run=False))).added == 1
        assert (await root.post(read, roster=roster(name, dry_run=True))).unchanged == 1


async def test_previews_and_writes_at_once_do_not_mix(cluster: RunningCluster, root: Person) -> None:
    posts = [root.post("n1", roster=roster(f"mixed{turn}", dry_run=turn % 2 == 0)) for turn in range(30)]
    assert [response.added for response in await asyncio.gather(*posts)] == [1] * 30
    again = [await root.post("n1", roster=roster(f"mixed{turn}", dry_run=True)) for turn in range(30)]
    assert [response.added for response in again] == [1, 0] * 15


async def test_a_preview_needs_the_role_of_its_command(cluster: RunningCluster, ada: Person) -> None:
    assert (await refusal(ada.post(roster=roster("friend", dry_run=True)))).reason == "WRONG_ROLE"
