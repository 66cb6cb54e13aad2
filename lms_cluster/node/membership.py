"""How a node joins a running cluster, and notices that it was removed or has the data of another cluster."""

import asyncio
import time
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import KW_ONLY, dataclass
from pathlib import Path

from lms_cluster.config import NodeConfig
from lms_cluster.node.fencing import Fence
from lms_cluster.operator_client import OperationRefused, OperatorClient, leader_of
from protos import lms_pb2 as lms
from protos.shared.logs import Logger
from protos.shared.tls import Certificate
from raft import NodeId
from raft.runtime.grpc_transport import PeerTransport
from raft.runtime.raft_node import RaftNode
from raft.runtime.secret import ClusterSecret

PAUSE_SECONDS = 0.2
PROGRESS_SECONDS = 2.0
"""The time between two log lines about the progress."""
PERMANENT = frozenset({"NO_SECRET", "INVALID_FIELD", "IMPOSSIBLE"})
"""Errors after which a retry is useless. A vote is IMPOSSIBLE for a node that was removed while it joined."""


LOOK_SECONDS = 0.5
SILENCE_SECONDS = 3.0
"""A member that has no leader for this long asks the other nodes."""
CONFIRMATIONS = 2
"""A leader uses a new membership before it is committed, and may roll it back: it is asked twice."""

_log = Logger(__name__)


ChangeMembership = Callable[[lms.ChangeMembershipRequest], Awaitable[object]]
"""Asks the leader. Raises OperationRefused."""


class JoinRefused(Exception):
    """The message says why."""


@dataclass(eq=False, repr=False)
class ClusterJoin:
    """Asks the cluster to send this node the log, then for a vote. Both steps are idempotent.

    `address` is this node's own "host:port". `joining_file` exists between the two steps. With
    `is_continued`, the first step is left out, because the node may have been removed since.
    """

    node_id: str
    address: str
    raft_node: RaftNode
    change_membership: ChangeMembership
    joining_file: Path
    _: KW_ONLY
    is_continued: bool = False

    async def run(self) -> None:
        """Returns when the node has a vote. Raises JoinRefused."""
        try:
            if not self._has_vote():
                await self._join()
        except JoinRefused:
            self.joining_file.unlink(missing_ok=True)
            raise
        self.joining_file.unlink(missing_ok=True)

    async def _join(self) -> None:
        if not self.is_continued:
            await self._ask(lms.ChangeMembershipRequest(add_learners={self.node_id: self.address}))
            self.joining_file.touch()
        _log.info("joining: receiving the log", address=self.address)
        progress = asyncio.create_task(self._log_progress())
        try:
            # The leader refuses with NOT_CAUGHT_UP until this node has the whole log.
            await self._ask(lms.ChangeMembershipRequest(promote=[self.node_id]))
            while not self._has_vote():  # noqa: ASYNC110 -- there is no event for it
                await asyncio.sleep(PAUSE_SECONDS)
        finally:
            progress.cancel()
        _log.info("joined: this node has a vote", voters=list(self.raft_node.status().membership.voters))

    def _has_vote(self) -> bool:
        """Before the node is synced, its log may end with an old membership, from before its removal."""
        status = self.raft_node.status()
        return status.synced and self.node_id in status.membership.voters

    async def _ask(self, change: lms.ChangeMembershipRequest) -> None:
        """Retries until the change is made."""
        logged = ""
        while True:
            try:
                await self.change_membership(change)
            except OperationRefused as refused:
                if refused.reason in PERMANENT:
                    raise JoinRefused(_join_advice(self.node_id, refused)) from refused
                if logged != refused.reason:
                    logged = refused.reason
                    _log.info("joining: not yet", why=str(refused))
            else:
                return
            await asyncio.sleep(PAUSE_SECONDS)

    async def _log_progress(self) -> None:
        while True:
            await asyncio.sleep(PROGRESS_SECONDS)
            status = self.raft_node.status()
            _log.info(
                "joining: catching up",
                applied_index=status.applied_index,
                commit_index=status.commit_index,
                synced=status.synced,
            )


def _join_advice(node_id: str, refused: OperationRefused) -> str:
    if refused.reason == "NO_SECRET":
        return f"the cluster refused {node_id}: its cluster.secret differs from the other nodes'. Copy theirs"
    return f"the cluster refused {node_id}: {refused}"


class RemovedFromCluster(Exception):
    """This node is no longer a member."""


@dataclass(eq=False, repr=False)
class RemovalDetector:
    """Notices that this node was removed. Peers do not notify a removed node, so it polls for its own
    membership.

    `addresses` are the configured ones; they override those of the membership.
    """

    node_id: NodeId
    raft_node: RaftNode
    addresses: Mapping[NodeId, str]
    secret: ClusterSecret
    certificate: Certificate | None = None

    def __post_init__(self) -> None:
        status = self.raft_node.status()
        self._was_member = status.synced and bool(status.membership.members)
        self._leader_seen_at = time.monotonic()

    async def wait_until_removed(self) -> RemovedFromCluster:
        """Never returns for a node that was not a member."""
        confirmations = 0
        while confirmations < CONFIRMATIONS:
            await asyncio.sleep(LOOK_SECONDS)
            confirmations = confirmations + 1 if self._should_ask() and await self._is_removed() else 0
        return RemovedFromCluster(f"{self.node_id} was removed from the cluster")

    def _should_ask(self) -> bool:
        status = self.raft_node.status()
        is_member = self.node_id in status.membership.members
        self._was_member = self._was_member or is_member
        now = time.monotonic()
        if status.leader_id is not None:
            self._leader_seen_at = now
        return self._was_member and (not is_member or now - self._leader_seen_at > SILENCE_SECONDS)

    async def _is_removed(self) -> bool:
        """Asks the leader, and ignores one that is behind this node."""
        status = self.raft_node.status()
        addresses = {**dict(status.membership.addresses), **self.addresses}
        addresses.pop(self.node_id, None)
        client = OperatorClient(addresses, self.secret, self.certificate)
        for view in (await asyncio.to_thread(client.statuses)).values():
            if view is None or view.role != lms.NODE_ROLE_LEADER:
                continue
            members = view.membership
            named = {*members.voters, *members.outgoing, *members.learners}
            if view.term >= status.term and view.commit_index >= status.commit_index:
                return self.node_id not in named
        return False


class ForeignData(Exception):
    """This node's data belongs to another cluster than the leader's."""


@dataclass(eq=False, repr=False)
class ForeignDataDetector:
    """Notices that this node has the data of another cluster. `client` connects to the other nodes."""

    own: NodeConfig
    raft_node: RaftNode
    transport: PeerTransport
    client: OperatorClient
    fence: Fence

    async def wait_until_found(self) -> ForeignData:
        leader_seen_at = time.monotonic()
        refused_calls = 0
        while True:
            await asyncio.sleep(LOOK_SECONDS)
            if self.raft_node.status().leader_id is None:
                is_silent = time.monotonic() - leader_seen_at > SILENCE_SECONDS
                is_suspicious = is_silent and bool(self.transport.peers_of_another_cluster)
            else:
                leader_seen_at = time.monotonic()
                is_suspicious = self.transport.refused_calls > refused_calls
                refused_calls = self.transport.refused_calls
            if is_suspicious:
                leader = leader_of(await asyncio.to_thread(self.client.statuses))
                if leader is not None and not self.fence.is_old(leader) and self._is_foreign_to(leader):
                    return ForeignData(self._advice(leader.node_id))

    def _is_foreign_to(self, leader: lms.GetClusterStatusResponse) -> bool:
        """Either this node finds no leader, because that one refuses it. Or it has one, such as itself in a
        cluster of one node, but that leader counts it as a member of a cluster that it does not know."""
        status = self.raft_node.status()
        if status.leader_id is None:
            return leader.node_id in self.transport.peers_of_another_cluster
        is_counted = self.own.id in {*leader.membership.voters, *leader.membership.learners}
        return is_counted and leader.node_id not in status.membership.members

    def _advice(self, leader: NodeId) -> str:
        return (
            f"{self.own.data} has the data of another cluster than {leader}, the leader. Move the folder "
            f"away and start {self.own.id} again, without lmsctl init: it copies its data from the other "
            f"nodes. If this folder is the right one, do that for {leader} instead"
        )
