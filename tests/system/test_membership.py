"""Nodes come and go while people write: nothing acknowledged is lost, and every node holds the same state."""

import asyncio
import shutil
import subprocess
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from bot.client import LmsClient
from lms_cluster.dev_cluster.cluster import LocalCluster, add_node, remove_node
from protos.lms_pb2 import ChangeMembershipRequest
from storage.files import LOG_FILE, STATE_FILE
from tests.system.conftest import connect, status_of
from tests.system.forked import ForkedCluster
from tests.system.handing_in import PAUSE_SECONDS, new_assignment, texts_of
from tests.system.operating import damage
from tests.waiting import eventually, eventually_in_thread
from tests.world import sign_in


@dataclass(slots=True)
class Writer:
    """Hands in one text after another; every one of them must be acknowledged."""

    assignment: str
    written: list[str] = field(default_factory=list)

    async def write(self, client: LmsClient, token: str) -> None:
        while True:
            text = f"text {len(self.written)}"
            await client.as_user(token).submit(f"membership-{len(self.written)}", self.assignment, text, ())
            self.written.append(text)
            await asyncio.sleep(PAUSE_SECONDS)


@asynccontextmanager
async def writing(cluster: LocalCluster) -> AsyncIterator[None]:
    """Somebody writes meanwhile; at the end all of it is there, once, and the same on all nodes that run."""
    client = connect(cluster)
    token = await sign_in(client, "ada")
    writer = Writer(await new_assignment(client))
    task = asyncio.create_task(writer.write(client, token))
    yield
    before = len(writer.written)
    # What happened meanwhile has not stopped anybody.
    await eventually(lambda: len(writer.written) >= before + 5 or task.done())
    if task.done():
        await task
    task.cancel()
    await asyncio.gather(task, return_exceptions=True)
    found = await texts_of(client, token)
    assert [text for text in writer.written if found[text] != 1] == []
    await client.close()


def voters(cluster: LocalCluster) -> list[str]:
    view = status_of(cluster, cluster.wait_for_leader())
    return list(view.membership.voters)


@pytest.mark.usefixtures("client")
async def test_a_node_joins_with_an_empty_disk_and_the_leader_leaves_and_comes_back(
    cluster: LocalCluster,
) -> None:
    async with writing(cluster):
        larger = await asyncio.to_thread(add_node, cluster)
        assert voters(larger) == ["n1", "n2", "n3", "n4"]
        leader = larger.wait_for_leader()
        smaller = await asyncio.to_thread(remove_node, larger, leader)
        assert voters(smaller) == sorted({"n1", "n2", "n3", "n4"} - {leader})
    assert "this node was removed from the cluster and stops" in larger.node(leader).last_lines(5)
    assert larger.node(leader).pid() is None
    await asyncio.to_thread(smaller.wait_equal_state)
    # Whoever left may come back under its name, at another address; whoever is there is left alone.
    again = await asyncio.to_thread(add_node, smaller, leader)
    assert voters(await asyncio.to_thread(add_node, again, leader)) == ["n1", "n2", "n3", "n4"]
    await asyncio.to_thread(again.wait_equal_state)
    again.stop()


@pytest.mark.usefixtures("client")
async def test_a_member_whose_disk_is_empty_is_given_everything_anew(cluster: LocalCluster) -> None:
    async with writing(cluster):
        follower = next(node_id for node_id in cluster.nodes if node_id != cluster.wait_for_leader())
        await asyncio.to_thread(cluster.node(follower).kill)
        shutil.rmtree(cluster.config.node(follower).data)
        await asyncio.to_thread(cluster.start_node, follower, 0)  # the copy outlasts an ordinary start
        await asyncio.to_thread(cluster.wait_caught_up, follower)
    assert "this node is new or has lost its disk" in cluster.node(follower).last_lines(50)
    await asyncio.to_thread(cluster.wait_equal_state)


@pytest.mark.usefixtures("client")
@pytest.mark.parametrize("file", [LOG_FILE, STATE_FILE])
async def test_a_node_whose_data_is_damaged_sets_it_aside_and_heals(cluster: LocalCluster, file: str) -> None:
    async with writing(cluster):
        node_id = cluster.wait_for_leader()
        data = cluster.config.node(node_id).data
        await asyncio.to_thread(cluster.node(node_id).stop)
        damage(data / file)
        cluster.node(node_id).start()
        await asyncio.to_thread(cluster.wait_caught_up, node_id)
    assert "data is damaged and was moved away" in cluster.node(node_id).last_lines(50)
    (aside,) = data.glob("damaged-*")
    assert (aside / LOG_FILE).exists()
    await asyncio.to_thread(cluster.wait_equal_state)


async def test_damaged_data_is_kept_while_nobody_could_replace_it(cluster: LocalCluster) -> None:
    cluster.stop()
    data = cluster.config.node("n1").data
    damage(data / LOG_FILE)
    cluster.node("n1").start()
    kept = "it is kept until the other nodes have a leader"
    await eventually_in_thread(lambda: kept in cluster.node("n1").last_lines(20))
    cluster.node("n2").start()
    await eventually_in_thread(lambda: cluster.status("n2") is not None)
    assert list(data.glob("damaged-*")) == []
    cluster.node("n3").start()
    await asyncio.to_thread(cluster.wait_caught_up, "n1")
    assert len(list(data.glob("damaged-*"))) == 1


def test_a_lone_node_with_a_damaged_log_refuses_to_start_and_names_the_way_out(tmp_path: Path) -> None:
    cluster = ForkedCluster.create(tmp_path / "classroom", node_count=1)
    try:
        cluster.start(with_tutor=False)
        cluster.node("n1").stop()
        damage(cluster.config.node("n1").data / LOG_FILE)
        ended = subprocess.run(cluster.node("n1").command(), capture_output=True, timeout=60, check=False)
    finally:
        cluster.stop()
    assert ended.returncode == 1
    assert b"lmsctl restore FILE --node n1" in ended.stderr
    assert not list(cluster.config.node("n1").data.glob("damaged-*"))


async def test_a_node_that_was_removed_while_it_was_away_ends_with_success_when_it_comes_back(
    cluster: LocalCluster,
) -> None:
    away = next(node_id for node_id in cluster.nodes if node_id != cluster.wait_for_leader())
    cluster.node(away).kill()
    change = ChangeMembershipRequest(remove=[away])
    await asyncio.to_thread(cluster.operator().change_membership, change)
    command = cluster.node(away).command()
    process = await asyncio.create_subprocess_exec(*command, stderr=asyncio.subprocess.PIPE)
    async with asyncio.timeout(60):
        _, said = await process.communicate()
    assert process.returncode == 0
    assert b"this node was removed from the cluster and stops" in said
