"""Data folders from before a recovery do not serve together with the recovered cluster."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from dataclasses import replace
from pathlib import Path

import pytest

from bot.client import LmsClient
from bot.client.connection import Unreachable
from lms_cluster.dev_cluster.process import free_ports
from lms_cluster.node import fencing, node
from lms_cluster.node.data_dir import DataDirError, recover_alone
from protos import lms_pb2 as lms
from tests.lms_cluster.cluster import NODES, SECONDS, RunningCluster, eventually

pytestmark = pytest.mark.slow


@pytest.fixture
async def recovered(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[RunningCluster]:
    """Three stopped nodes, of which n1 was recovered."""
    monkeypatch.setattr(node, "GRACE_SECONDS", 0.0)
    monkeypatch.setattr(node, "HAND_OVER_SECONDS", 0.0)
    cluster = RunningCluster(tmp_path)
    try:
        await cluster.start()
        await cluster.bootstrap()
        for node_id in NODES:
            await cluster.login("root", node_id)
        await asyncio.gather(*map(cluster.stop_node, NODES))
        for node_id in NODES:
            await cluster._channels.pop(node_id).close()
        recover_alone(cluster.config, "n1")
        yield cluster
    finally:
        await cluster.stop()


async def refused(cluster: RunningCluster, node_id: str, why: str) -> None:
    with pytest.raises(DataDirError, match=why):
        await cluster.start_node(node_id)
    await cluster.stop_node(node_id)


async def start_old_majority(cluster: RunningCluster) -> None:
    for node_id in ("n2", "n3"):
        await cluster.start_node(node_id)
    await eventually(cluster.leader)


async def test_an_old_folder_never_starts_again_unless_it_is_recovered_instead(
    recovered: RunningCluster,
) -> None:
    recover_alone(recovered.config, "n1")  # a second recovery remembers the first
    await recovered.start_node("n1")
    status = await recovered.admin("n1").GetClusterStatus(lms.GetClusterStatusRequest())
    assert status.restored
    await refused(recovered, "n2", "recover has replaced")
    await recovered.stop_node("n1")
    await refused(recovered, "n2", "recover has replaced")

    recover_alone(recovered.config, "n2")
    await recovered.start_node("n2")
    await refused(recovered, "n1", "recovered separately")


@pytest.mark.long
async def test_an_old_majority_stops_before_the_recovered_node_serves(recovered: RunningCluster) -> None:
    await start_old_majority(recovered)
    starting = asyncio.create_task(recovered.start_node("n1"))
    for node_id in ("n2", "n3"):
        assert "recover has replaced" in str(await asyncio.wait_for(recovered.nodes[node_id].ended, SECONDS))
    assert not starting.done()
    await asyncio.gather(recovered.stop_node("n2"), recovered.stop_node("n3"), starting)
    await eventually(recovered.leader)
    await recovered.login("root")
    assert not recovered.nodes["n1"].ended.done()


@pytest.mark.long
async def test_the_recovered_node_does_not_serve_beside_a_leader_that_does_not_stop(
    recovered: RunningCluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(fencing, "OLD_LEADER_SECONDS_MAX", 0.0)
    await start_old_majority(recovered)
    await refused(recovered, "n1", "still leads")


@pytest.mark.long
async def test_a_bot_that_reaches_both_clusters_uses_only_the_recovered_one(
    recovered: RunningCluster,
) -> None:
    await start_old_majority(recovered)
    old = recovered.config
    moved = replace(old.node("n1"), address=f"127.0.0.1:{free_ports(1)[0]}")
    recovered.config = replace(old, nodes=(moved,))  # neither cluster has an address of the other
    await recovered.start_node("n1")
    client = LmsClient({**old.addresses, "n1": moved.address})

    async def notices() -> bool:
        client._nodes.avoid("n1")
        return (await client.origin())[1]

    try:
        await eventually(notices)
        await client._nodes.connected("n1")
        await recovered.stop_node("n1")
        assert await client.origin() == (frozenset(), False)
        for node_id in ("n2", "n3"):
            assert not recovered.nodes[node_id].ended.done()
            with pytest.raises(Unreachable):
                await client._nodes.connected(node_id)
    finally:
        await client.close()
