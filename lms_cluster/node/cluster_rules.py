"""Decides which version of the rules new commands get, and keeps nodes of older releases out.

The version in use is that of the newest rules by which a command was applied. It is part of the replicated
state, so it never falls. It rises when every member has reported that it knows a newer one.

New commands have at least the version of the previous release. An even older node would apply them
differently, and then take its own data for corrupted. So it must never get one.
"""

import asyncio
import json
from collections.abc import Callable, Mapping
from contextlib import suppress
from pathlib import Path

import grpc

from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.rules_versions import PREVIOUS_RULES_VERSION, RULES_VERSION
from lms_cluster.errors import invalid_field, lms_error
from lms_cluster.node.data_dir import RULES_FILE
from protos.lms_pb2 import GetClusterStatusRequest
from protos.lms_pb2_grpc import AdminServiceStub
from protos.shared.tls import Certificate, open_channel
from raft import NodeId, ReadUnavailable
from raft.runtime.grpc_transport import CHANNEL_OPTIONS
from raft.runtime.raft_node import RaftNode

CALL_SECONDS = 2.0
RECONNECT_SECONDS = 1.5
"""A node that has just started is connected within this time."""


class ClusterRules:
    """Implements `PeerCheck` for the transport."""

    def __init__(
        self,
        raft_node: RaftNode,
        in_use: Callable[[], int],
        folder: Path,
        certificate: Certificate | None = None,
    ) -> None:
        """`in_use` returns the version in this node's state. `folder` is the node's data folder."""
        self._raft_node = raft_node
        self._in_use = in_use
        self._certificate = certificate
        self._file = folder / RULES_FILE
        self._changed = asyncio.Event()
        self._reported: dict[NodeId, int] = {}
        """The newest version that each node knows."""
        self._answering: set[NodeId] = set()
        """The peers that have answered the latest question for their version."""
        with suppress(FileNotFoundError, ValueError):  # it was being written when the power failed
            self._reported = json.loads(self._file.read_text(encoding="utf-8"))

    def nodes_below(self, version: int) -> list[NodeId]:
        """The members that keep the cluster from rising to this version: they do not know it, or have never
        answered."""
        if version <= self._in_use():
            return []
        own, members = self._raft_node.node_id, self._raft_node.membership.members
        return [node for node in members if node != own and self._reported.get(node, 0) < version]

    async def require_upgraded_members(self) -> None:
        """Raises LmsError NODES_OUTDATED unless all members know the newest rules."""
        await self._require_none(lambda: self.nodes_below(RULES_VERSION))

    async def catch_up(self, deadline: Deadline) -> None:
        """Waits until this node knows the current members and version. Raises LmsError NO_QUORUM, and
        NODES_OUTDATED if a new command could reach a node that cannot apply it."""
        if self._in_use() < RULES_VERSION:
            try:
                await self._raft_node.read_index(deadline.remaining())
            except ReadUnavailable as error:
                raise lms_error("NO_QUORUM") from error
            await self._require_none(self._running_too_old)

    def _running_too_old(self) -> list[NodeId]:
        """A stopped node does no harm: it will lack a committed entry, so it cannot become the leader."""
        running = {*self._answering, self._raft_node.status().leader_id}
        return [node for node in self.nodes_below(PREVIOUS_RULES_VERSION) if node in running]

    async def _require_none(self, outdated: Callable[[], list[NodeId]]) -> None:
        """Waits briefly, because the last of these nodes may just have been upgraded."""
        if not outdated():
            return
        with suppress(TimeoutError):
            async with asyncio.timeout(RECONNECT_SECONDS):
                while outdated():
                    self._changed.clear()
                    await self._changed.wait()
        if nodes := outdated():
            raise lms_error("NODES_OUTDATED", nodes=", ".join(nodes))

    async def identify(self, peer: NodeId, channel: grpc.aio.Channel) -> bool:
        version = await _ask_version(channel)
        if version is None:
            self._answering.discard(peer)
            return False
        self._answering.add(peer)
        if version != self._reported.get(peer):
            self._reported[peer] = version
            self._changed.set()
            with suppress(OSError):  # a full disk: it is only missed after a restart
                self._file.write_text(json.dumps(self._reported), encoding="utf-8")
        return True

    def is_refused(self, peer: NodeId) -> bool:
        """A node of an older release would apply the entries differently."""
        return peer in self._reported and self._reported[peer] < self._oldest_allowed()

    async def require_current(self, joining: Mapping[NodeId, str]) -> None:
        """Raises LmsError INVALID_FIELD if a node at one of these addresses does not know the version in use.
        One that does not answer yet is checked before it gets its first entry."""
        for node_id, address in sorted(joining.items()):
            async with open_channel(address, self._certificate, CHANNEL_OPTIONS) as channel:
                version = await _ask_version(channel)
            if version is not None and version < self._oldest_allowed():
                raise invalid_field("add_learners", "OLDER_RELEASE", node=node_id)

    def _oldest_allowed(self) -> int:
        return max(self._in_use(), PREVIOUS_RULES_VERSION)


async def _ask_version(channel: grpc.aio.Channel) -> int | None:
    """The newest version of the rules that the node knows. None if it does not answer."""
    try:
        status = await AdminServiceStub(channel).GetClusterStatus(
            GetClusterStatusRequest(), timeout=CALL_SECONDS
        )
    except grpc.aio.AioRpcError:
        return None
    return int(status.rules_version)
