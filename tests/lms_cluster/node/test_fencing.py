"""Data folders from before a recovery do not serve together with the recovered cluster."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest

from bot.client import LmsClient
from bot.client.failover import Unreachable
from bot.state.restored_backups import find_cluster
from bot.state.store import BotStore
from lms_cluster.dev_cluster.process import free_ports
from lms_cluster.node import fencing, node
from lms_cluster.node.data_dir import DataDirError, recover_alone
from protos import lms_pb2 as lms
from protos.rules.replaced_clusters import proof_metadata
from raft import Role
from raft.runtime.secret import ClusterSecret
from tests.lms_cluster.cluster import NODES, SECONDS, RunningCluster
from tests.waiting import eventually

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


async def test_a_recovery_that_was_never_used_stops_no_working_cluster(recovered: RunningCluster) -> None:
    await start_old_majority(recovered)
    await refused(recovered, "n1", "To keep that cluster")
    await recovered.login("root", "n2")
    await asyncio.gather(recovered.stop_node("n2"), recovered.stop_node("n3"))
    await refused(recovered, "n1", "To keep that cluster")
    recover_alone(recovered.config, "n1")
    await recovered.start_node("n1")


async def start_once(cluster: RunningCluster) -> None:
    await cluster.start_node("n1")
    await cluster.stop_node("n1")


@pytest.mark.long
async def test_an_old_majority_stops_before_the_recovered_node_serves(recovered: RunningCluster) -> None:
    await start_once(recovered)
    await start_old_majority(recovered)
    starting = asyncio.create_task(recovered.start_node("n1"))
    await stops(recovered, "n2", "n3")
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
    await start_once(recovered)
    await start_old_majority(recovered)
    await refused(recovered, "n1", "still leads")


async def start_elsewhere(cluster: RunningCluster, *knows: str) -> dict[str, str]:
    """Starts n1 at an address that the old nodes lack. Returns the addresses of all nodes."""
    old = cluster.config
    moved = replace(old.node("n1"), address=f"127.0.0.1:{free_ports(1)[0]}")
    cluster.config = replace(old, nodes=(moved, *map(old.node, knows)))
    await cluster.start_node("n1")
    await eventually(lambda: cluster.nodes["n1"]._raft_node.status().role is Role.LEADER)
    cluster.config = old
    return {**old.addresses, "n1": moved.address}


async def stops(cluster: RunningCluster, *node_ids: str) -> None:
    for node_id in node_ids:
        assert "recover has replaced" in str(await asyncio.wait_for(cluster.nodes[node_id].ended, SECONDS))


async def test_a_restarted_bot_refuses_the_old_nodes_and_stops_them(
    recovered: RunningCluster, tmp_path: Path
) -> None:
    addresses = await start_elsewhere(recovered)
    first, restarted = LmsClient(addresses), LmsClient({"n2": addresses["n2"]})

    async def is_seen() -> bool:
        return (await find_cluster(first, store))[1]

    try:
        with closing(BotStore(tmp_path / "bot.db", "web")) as store:
            await eventually(is_seen)
        await recovered.stop_node("n1")
        with closing(BotStore(tmp_path / "bot.db", "web")) as store:
            assert await find_cluster(restarted, store) == (frozenset(), False)
        for node_id in ("n2", "n3"):
            await recovered.start_node(node_id)

        async def is_told() -> bool:
            with pytest.raises(Unreachable):
                await restarted._nodes.connected("n2")
            return recovered.nodes["n2"].ended.done()

        await eventually(is_told)
        await stops(recovered, "n2", "n3")
        await recovered.stop_node("n2")
        await refused(recovered, "n2", "recover has replaced")
    finally:
        await first.close()
        await restarted.close()


async def test_a_bot_that_has_seen_a_drill_still_uses_the_real_cluster(
    recovered: RunningCluster, tmp_path: Path
) -> None:
    drill = LmsClient({"n1": (await start_elsewhere(recovered))["n1"]})
    real = LmsClient(recovered.config.addresses)

    async def is_seen() -> bool:
        return (await find_cluster(drill, store))[1]

    try:
        await recovered.start_node("n2")
        with closing(BotStore(tmp_path / "bot.db", "web")) as store:
            await eventually(is_seen)
            await find_cluster(real, store)
        await real._nodes.connected("n2")
        status = await recovered.admin("n2").GetClusterStatus(lms.GetClusterStatusRequest())
        assert not status.replaced_numbers
    finally:
        await drill.close()
        await real.close()


async def test_only_a_proof_with_the_clusters_secret_stops_a_node(recovered: RunningCluster) -> None:
    await recovered.start_node("n2")
    ask, request = recovered.admin("n2").GetClusterStatus, lms.GetClusterStatusRequest()
    number = (await ask(request)).cluster_numbers[0]
    of_a_drill = ClusterSecret("x" * 32).sign(f"replaced {number}")
    status = await ask(request, metadata=proof_metadata(["", number, of_a_drill]))
    assert not status.replaced_numbers


@pytest.mark.long
async def test_a_recovered_node_stops_old_nodes_that_cannot_call_it(recovered: RunningCluster) -> None:
    await start_elsewhere(recovered, "n2")
    for node_id in ("n3", "n2"):
        await recovered.start_node(node_id)
    await stops(recovered, "n2", "n3")
    assert not recovered.nodes["n1"].ended.done()


@pytest.mark.long
async def test_a_bot_that_reaches_both_clusters_stops_the_old_one(recovered: RunningCluster) -> None:
    await start_old_majority(recovered)
    client = LmsClient(await start_elsewhere(recovered))

    async def notices() -> bool:
        client._nodes.avoid("n1")
        return (await client.origin())[1]

    try:
        await eventually(notices)
        await client._nodes.connected("n1")
        for node_id in ("n2", "n3"):
            with pytest.raises(Unreachable):
                await client._nodes.connected(node_id)
        await stops(recovered, "n2", "n3")
        assert not recovered.nodes["n1"].ended.done()
    finally:
        await client.close()
