"""Nodes that are killed while they join."""

import asyncio
import shutil
from dataclasses import dataclass, field, replace
from pathlib import Path
from types import SimpleNamespace
from typing import cast

import pytest

from lms_cluster.config import read_secret
from lms_cluster.node.data_dir import JOINING_FILE
from lms_cluster.node.membership import ClusterJoin, JoinRefused
from lms_cluster.node.node import Node
from lms_cluster.operator_client import OperationRefused, OperatorClient
from protos.lms_pb2 import ChangeMembershipRequest, GetClusterStatusRequest
from raft import Membership
from raft.runtime.raft_node import RaftNode
from storage.files import LOG_FILE
from storage.log.store import SqliteLogStore
from tests.lms_cluster.cluster import NODES, RunningCluster
from tests.waiting import eventually, eventually_in_thread

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]


@dataclass
class Cluster:
    """The other nodes and this one's status. `is_removed`: somebody removes the node while it joins."""

    joining_file: Path
    is_removed: bool = False
    voters: tuple[str, ...] = ("n1",)
    requests: list[tuple[str, bool]] = field(default_factory=list)
    """Each request, and whether the file existed then."""

    def status(self) -> SimpleNamespace:
        return SimpleNamespace(synced=True, membership=Membership(self.voters))

    async def change_membership(self, change: ChangeMembershipRequest) -> None:
        self.requests.append(("promote" if change.promote else "add", self.joining_file.exists()))
        if change.promote and self.is_removed:
            raise OperationRefused("IMPOSSIBLE", "only a learner is promoted")
        if change.promote:
            self.voters = ("n1", "n4")

    async def join(self, *, is_continued: bool) -> None:
        node = cast(RaftNode, self)
        joining = ClusterJoin(
            "n4", "host:1", node, self.change_membership, self.joining_file, is_continued=is_continued
        )
        await joining.run()


async def test_a_file_exists_while_a_node_waits_for_its_vote(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path / "joining")
    await cluster.join(is_continued=False)
    assert cluster.requests == [("add", False), ("promote", True)]
    assert not cluster.joining_file.exists()


async def test_a_node_that_was_removed_while_it_joined_does_not_add_itself_again(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path / "joining", is_removed=True)
    cluster.joining_file.touch()
    with pytest.raises(JoinRefused, match="only a learner is promoted"):
        await cluster.join(is_continued=True)
    assert cluster.requests == [("promote", True)]
    assert not cluster.joining_file.exists()


@pytest.mark.parametrize("has_flag", [True, False], ids=["with --join", "without --join"])
async def test_a_node_that_had_a_vote_before_its_removal_gets_one_again(
    cluster: RunningCluster, tmp_path: Path, has_flag: bool
) -> None:
    """It joins with an empty disk, and is killed when its log ends before its removal."""
    operator = OperatorClient(cluster.config.addresses, read_secret(cluster.config.secret_file))
    node = cluster.config.node((await cluster.followers())[0])
    # The log of the node before its removal is also what it has received when it is killed.
    await cluster.stop_node(node.id)
    received = tmp_path / "received"
    shutil.copytree(node.data, received)
    store = SqliteLogStore(received / LOG_FILE)
    store.append(replace(store.hard_state(), vote=None, synced=False), ())
    store.close()
    await asyncio.to_thread(operator.change_membership, ChangeMembershipRequest(remove=[node.id]))
    learner = ChangeMembershipRequest(add_learners={node.id: node.address})
    await asyncio.to_thread(operator.change_membership, learner)
    shutil.rmtree(node.data)
    shutil.copytree(received, node.data)
    (node.data / JOINING_FILE).touch()

    cluster.nodes[node.id] = Node(cluster.config, node.id, join=has_flag)
    await cluster.nodes[node.id].start()

    async def has_vote() -> bool:
        leader = await eventually(cluster.leader)
        view = await cluster.admin(leader).GetClusterStatus(GetClusterStatusRequest())
        return list(view.membership.voters) == list(NODES) and not view.membership.outgoing

    await eventually(has_vote, 20.0)
    await eventually_in_thread(lambda: not (node.data / JOINING_FILE).exists())
