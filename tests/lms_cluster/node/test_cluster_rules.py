"""The version of the rules rises when all members know it, and never falls.

These nodes only report an older release. `python -m tests.upgrade` runs the code of one.
"""

import asyncio
import gzip
import shutil
from collections.abc import AsyncIterator
from dataclasses import replace
from pathlib import Path

import pytest

from lms_cluster.__main__ import run
from lms_cluster.api.admin_service import ClusterStatus
from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.rules_versions import PREVIOUS_RULES_VERSION, RULES_VERSION
from lms_cluster.config import NodeConfig
from lms_cluster.dev_cluster.process import free_ports
from lms_cluster.errors import LmsError
from lms_cluster.lmsctl.check import State, check_restart
from lms_cluster.node import cluster_rules, node
from lms_cluster.node.data_dir import RULES_FILE, DataDirError, open_databases, restore_node
from lms_cluster.node.membership import JoinRefused
from lms_cluster.node.old_releases import obstacle_to_rolling, require_no_old_peer
from lms_cluster.node.replication import new_command
from protos import lms_pb2 as lms
from protos.command_pb2 import Command
from raft import Entry, EntryKind
from storage.files import LOG_FILE, STATE_FILE
from tests.lms_cluster.cluster import NODES, SECONDS, RunningCluster
from tests.waiting import eventually

pytestmark = pytest.mark.slow

TOO_OLD = PREVIOUS_RULES_VERSION - 1
OLD_FILES = Path(__file__).parents[2] / "storage" / "fixtures" / f"rules_{TOO_OLD}"


class MixedCluster(RunningCluster):
    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.folder = folder
        self.reported: dict[str, int] = {}
        """The version of the rules that a node reports, if it is not the newest."""

    async def restart(self, node_id: str, version: int = RULES_VERSION, *, empty: bool = False) -> None:
        await self.stop_node(node_id)
        if empty:
            shutil.rmtree(self.folder / node_id)
        self.reported[node_id] = version
        await self.start_node(node_id)

    async def join(self, node_id: str) -> node.Node:
        new = NodeConfig(node_id, f"127.0.0.1:{free_ports(1)[0]}", self.folder / node_id)
        self.config = replace(self.config, nodes=(*self.config.nodes, new))
        self.nodes[node_id] = node.Node(self.config, node_id, join=True)
        await self.nodes[node_id].start()
        return self.nodes[node_id]

    async def version_through(self, node_id: str, **data: object) -> int:
        """The version of the rules that this node gives a command."""
        command = new_command("request-1", b"")
        command.MergeFrom(Command(**data))
        await self.nodes[node_id]._services._writes.proposer.check(command, Deadline.after(SECONDS))
        return command.version

    async def until_version(self, node_id: str, version: int) -> None:
        async def has_it() -> bool:
            return await self.version_through(node_id) == version

        await eventually(has_it)

    async def until_reported_as_too_old(self, node_id: str) -> None:
        async def is_reported() -> bool:
            problems = (await self.status(await eventually(self.leader))).problems
            return (node_id, "RELEASE_TOO_OLD") in [(each.subject, each.text.reason) for each in problems]

        await eventually(is_reported)

    async def status(self, node_id: str) -> lms.GetClusterStatusResponse:
        return await self.admin(node_id).GetClusterStatus(lms.GetClusterStatusRequest(), wait_for_ready=True)


@pytest.fixture
async def mixed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[MixedCluster]:
    cluster, get = MixedCluster(tmp_path), ClusterStatus.get

    async def as_reported(status: ClusterStatus, *, with_state_hash: bool) -> lms.GetClusterStatusResponse:
        response = await get(status, with_state_hash=with_state_hash)
        response.rules_version = cluster.reported.get(response.node_id, RULES_VERSION)
        return response

    monkeypatch.setattr(ClusterStatus, "get", as_reported)
    monkeypatch.setattr(node, "GRACE_SECONDS", 0.0)
    # On a busy machine, a slow node would count as silent, and a joining node would give up every attempt.
    monkeypatch.setattr(cluster_rules, "CALL_SECONDS", SECONDS)
    monkeypatch.setattr("lms_cluster.operator_client.TRY_SECONDS", SECONDS)
    yield cluster
    await cluster.stop()


async def test_the_version_rises_with_the_oldest_member(mixed: MixedCluster, monkeypatch) -> None:
    monkeypatch.setattr(cluster_rules, "RECONNECT_SECONDS", 0.0)
    mixed.reported["n3"] = PREVIOUS_RULES_VERSION
    await mixed.start()
    await mixed.until_version("n1", PREVIOUS_RULES_VERSION)
    await mixed.stop_node("n3")
    await mixed.restart("n1")  # it remembers what n3 has reported
    assert await mixed.version_through("n1", create_assignment={}) == PREVIOUS_RULES_VERSION
    with_new_field = lms.NewAssignment(uncounted=True)
    with pytest.raises(LmsError, match="n3"):
        await mixed.version_through("n1", create_assignment=with_new_field)

    monkeypatch.setattr(cluster_rules, "RECONNECT_SECONDS", SECONDS)
    waiting = asyncio.create_task(mixed.version_through("n1", create_assignment=with_new_field))
    mixed.reported.clear()
    await mixed.start_node("n3")
    assert await waiting == RULES_VERSION


async def test_no_command_reaches_a_node_that_is_too_old(mixed: MixedCluster, monkeypatch) -> None:
    monkeypatch.setattr(cluster_rules, "RECONNECT_SECONDS", 0.0)
    mixed.reported["n3"] = TOO_OLD
    await mixed.start_node("n3")
    for node_id in ("n1", "n2"):
        await mixed.start_node(node_id)

    async def is_refused() -> bool:
        try:
            await mixed.version_through("n1")
        except LmsError as error:
            return error.reason == "NODES_OUTDATED" and "n3" in str(error)
        return False

    await eventually(is_refused)
    await mixed.stop_node("n3")

    async def is_accepted() -> bool:
        return not await is_refused()

    await eventually(is_accepted)
    await mixed.populate()
    assert await mixed.version_through("n1") == PREVIOUS_RULES_VERSION

    await mixed.start_node("n3")
    await mixed.until_reported_as_too_old("n3")
    assert mixed.nodes["n3"]._classroom.rules_version() == 0
    await mixed.stop_node("n1")
    await asyncio.to_thread(require_no_old_peer, mixed.config, "n1")  # the cluster needs it


async def test_a_node_does_not_start_beside_one_that_is_too_old_and_keeps_its_data(mixed) -> None:
    mixed.reported["n3"] = TOO_OLD
    await mixed.start_node("n3")
    folder = mixed.config.node("n1").data
    for name in (LOG_FILE, STATE_FILE):
        (folder / name).write_bytes(gzip.decompress((OLD_FILES / f"{name}.gz").read_bytes()))
    before = {path: path.read_bytes() for path in folder.iterdir()}
    with pytest.raises(DataDirError, match=r"needs 0\.9\.0 or later, .* runs on n3\. Stop all nodes"):
        await run(mixed.config, "n1")
    assert {path: path.read_bytes() for path in folder.iterdir()} == before

    views = {"n1": None, "n3": await mixed.status("n3")}
    assert check_restart(views, "n1") == (State.CRITICAL, obstacle_to_rolling(views))
    await mixed.stop_node("n3")
    await asyncio.to_thread(require_no_old_peer, mixed.config, "n1")


async def test_a_member_that_never_answered_does_not_lower_the_version(mixed: MixedCluster) -> None:
    for node_id in ("n1", "n2"):  # the third founder never starts
        await mixed.start_node(node_id)
    assert await mixed.version_through("n1") == RULES_VERSION
    await mixed.populate()

    silent = lms.ChangeMembershipRequest(add_learners={"n9": f"127.0.0.1:{free_ports(1)[0]}"})
    await mixed.admin(await eventually(mixed.leader)).ChangeMembership(silent, metadata=mixed.secret)
    assert await mixed.version_through("n1") == RULES_VERSION

    (mixed.folder / "n2" / RULES_FILE).write_text("{")
    await mixed.restart("n2")
    assert await mixed.version_through("n2") == RULES_VERSION

    joined = await mixed.join("n4")
    await joined._services.reader.barrier(Deadline.after(SECONDS))
    assert await mixed.version_through("n4") == RULES_VERSION


async def test_a_node_without_data_does_not_raise_the_version_past_an_older_member(mixed) -> None:
    mixed.reported["n3"] = PREVIOUS_RULES_VERSION
    await mixed.start()
    await mixed.until_version("n1", PREVIOUS_RULES_VERSION)
    await mixed.populate()
    await mixed.restart("n2", empty=True)
    assert await mixed.version_through("n2") == PREVIOUS_RULES_VERSION


async def test_an_older_node_can_neither_join_nor_replace_a_member(mixed: MixedCluster) -> None:
    await mixed.start()
    people = await mixed.populate()
    mixed.reported["n4"] = PREVIOUS_RULES_VERSION
    refused = await asyncio.wait_for((await mixed.join("n4")).ended, SECONDS)
    assert isinstance(refused, JoinRefused)
    assert "n4, which runs an older release" in str(refused)
    assert mixed.nodes["n1"]._raft_node.membership.members == NODES

    await mixed.restart("n3", PREVIOUS_RULES_VERSION, empty=True)
    await mixed.status("n3")
    await mixed.until_reported_as_too_old("n3")
    await people["grace"].post(announcement=lms.NewAnnouncement(text="Still here"))
    assert await mixed.version_through("n1") == RULES_VERSION
    assert (await mixed.status("n3")).last_index == 0

    await mixed.restart("n3")
    await mixed.status("n3")
    assert (await people["ada"].get("n3", kind=lms.KIND_ANNOUNCEMENT)).items


async def test_the_version_survives_a_restore_and_a_snapshot(mixed: MixedCluster) -> None:
    await mixed.start()
    await mixed.populate()
    backup = mixed.folder / "backup.db"
    await asyncio.to_thread(mixed.nodes["n1"]._classroom.write_snapshot, backup)
    await asyncio.gather(*map(mixed.stop_node, NODES))
    for node_id in NODES:
        shutil.rmtree(mixed.folder / node_id)
    for node_id in ("n1", "n2"):
        restore_node(mixed.config, node_id, backup)
        (mixed.folder / node_id / RULES_FILE).unlink()
        await mixed.start_node(node_id)
    assert await mixed.version_through("n1") == RULES_VERSION

    await mixed.start_node("n3")  # the restored log is empty, so it needs a snapshot
    await mixed.nodes["n3"]._services.reader.barrier(Deadline.after(SECONDS))
    assert mixed.nodes["n3"]._classroom.rules_version() == RULES_VERSION


def test_the_highest_version_is_stored_and_an_older_release_does_not_open_it(tmp_path: Path) -> None:
    own = NodeConfig("n1", "127.0.0.1:1", tmp_path)
    store, classroom = open_databases(own)
    for index, version in enumerate((RULES_VERSION + 1, PREVIOUS_RULES_VERSION), start=1):
        classroom.apply([Entry(1, index, EntryKind.COMMAND, Command(version=version).SerializeToString())])
    classroom.close()
    store.close()
    with pytest.raises(DataDirError, match="newer release"):
        open_databases(own)
