"""A node refuses a data folder that is not its own, before an acknowledged write can be lost."""

import asyncio
import gzip
import shutil
from dataclasses import replace
from pathlib import Path

import pytest

from bot.client import LmsClient
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.node.data_dir import init_node, recover_alone, restore_node
from tests.storage.released_files import FIXTURES
from tests.system.conftest import connect
from tests.system.forked import ForkedCluster
from tests.system.operating import ask, questions
from tests.waiting import eventually_in_thread


async def refused(cluster: LocalCluster, node_id: str, *why: str) -> None:
    """The node ends by itself, and its log has the reason and the next step."""
    process = cluster.node(node_id)
    process.start()
    await eventually_in_thread(lambda: process.pid() is None)
    said = process.last_lines(5)
    for words in (*why, str(cluster.config.node(node_id).data), "Move the folder away"):
        assert words in said


async def rejoined(cluster: LocalCluster, node_id: str) -> None:
    """The next step works: the node copies everything from the others."""
    shutil.rmtree(cluster.config.node(node_id).data)
    cluster.node(node_id).start()
    await asyncio.to_thread(cluster.wait_caught_up, node_id)
    await asyncio.to_thread(cluster.wait_equal_state)


async def test_the_folder_of_another_node_is_refused(cluster: LocalCluster, client: LmsClient) -> None:
    leader = cluster.wait_for_leader()
    behind, replaced = (node_id for node_id in cluster.nodes if node_id != leader)
    cluster.node(behind).kill()
    await ask(client, "precious")
    cluster.node(replaced).kill()
    cluster.node(leader).kill()
    data = {node.id: node.data for node in cluster.config.nodes}
    shutil.rmtree(data[replaced])
    shutil.copytree(data[behind], data[replaced])
    cluster.node(behind).start()
    await refused(cluster, replaced, f"has the data of {behind}, not of {replaced}")
    cluster.node(leader).start()
    await rejoined(cluster, replaced)
    assert await questions(client) == ["precious"]


@pytest.mark.parametrize("founded", ["by init", "from a backup"])
async def test_the_folder_of_an_earlier_cluster_is_refused(tmp_path: Path, founded: str) -> None:
    """It has the same nodes, addresses and secret, and a longer log."""
    cluster = ForkedCluster.with_people(tmp_path / "classroom")
    try:
        cluster.start(with_tutor=False)
        client = connect(cluster)
        for number in range(5):
            await ask(client, f"earlier {number}")
        await asyncio.to_thread(cluster.wait_equal_state)
        cluster.stop()
        for node_id in ("n1", "n2"):
            shutil.rmtree(cluster.config.node(node_id).data)
            if founded == "by init":
                init_node(cluster.config, node_id)
            else:
                restore_node(cluster.config, node_id, cluster.folder / "people.backup")
        cluster.node("n3").start()
        cluster.node("n1").start()
        cluster.node("n2").start()
        await refused(cluster, "n3", "has the data of another cluster")
        if founded == "from a backup":
            assert await questions(client) == []
        await rejoined(cluster, "n3")
        await client.close()
    finally:
        cluster.kill()


async def test_the_folder_of_an_earlier_cluster_of_one_node_is_refused(
    cluster: LocalCluster, client: LmsClient
) -> None:
    """It would lead itself, and acknowledge writes that the others never see."""
    cluster.node("n1").stop()
    shutil.rmtree(cluster.config.node("n1").data)
    alone = replace(cluster.config, nodes=(cluster.config.node("n1"),))
    restore_node(alone, "n1", cluster.folder / "people.backup")
    await refused(cluster, "n1", "has the data of another cluster")
    await ask(client, "precious")
    await rejoined(cluster, "n1")
    assert await questions(client) == ["precious"]


async def test_a_folder_from_before_a_recovery_is_refused(cluster: LocalCluster, client: LmsClient) -> None:
    await ask(client, "before")
    await asyncio.to_thread(cluster.wait_equal_state)
    cluster.stop()
    recover_alone(cluster.config, "n1")
    cluster.node("n1").start()
    await ask(client, "alone")
    await refused(cluster, "n2", "has the data of another cluster")
    assert sorted(await questions(client)) == ["alone", "before"]


async def test_folders_of_the_first_release_are_protected_from_their_first_start_on(tmp_path: Path) -> None:
    cluster = ForkedCluster.create(tmp_path / "classroom", node_count=3)
    data = {node.id: node.data for node in cluster.config.nodes}

    def put_released_files(node_id: str) -> None:
        shutil.rmtree(data[node_id])
        data[node_id].mkdir()
        for name in ("raft.db", "classroom.db"):
            packed = (FIXTURES / "rules_5" / f"{name}.gz").read_bytes()
            (data[node_id] / name).write_bytes(gzip.decompress(packed))

    for node_id in data:
        put_released_files(node_id)
    try:
        cluster.start(with_tutor=False)
        await asyncio.to_thread(cluster.wait_equal_state)
        cluster.node("n3").stop()
        put_released_files("n3")
        await refused(cluster, "n3", "has the data of another cluster")
        cluster.node("n2").stop()
        shutil.rmtree(data["n3"])
        shutil.copytree(data["n2"], data["n3"])
        cluster.node("n2").start()
        await refused(cluster, "n3", "has the data of n2, not of n3")
        await rejoined(cluster, "n3")
    finally:
        cluster.kill()
