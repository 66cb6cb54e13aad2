"""Keeps data folders from before `lmsctl recover` from serving together with the recovered cluster.

Raft refuses calls between the two, but the old folders can have a majority of their own. So the recovered
cluster reports the ids that it replaces, and a node that finds its own id there stops for good.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable
from contextlib import suppress

from lms_cluster.config import NodeConfig
from lms_cluster.node.data_dir import DataDirError
from lms_cluster.operator_client import OperatorClient
from protos import lms_pb2 as lms
from raft import ClusterId
from raft.runtime.grpc_transport import PeerTransport
from storage.files import replace_durably

REPLACED_FILE = "replaced"
"""Has the numbers of the replaced ids, so the node also refuses to start while the others are down."""
LOOK_SECONDS = 0.25
OLD_LEADER_SECONDS_MAX = 15.0


class Fence:
    """`client` connects to the other nodes of the configuration."""

    def __init__(
        self,
        own: NodeConfig,
        cluster_id: Callable[[], ClusterId],
        transport: PeerTransport,
        client: OperatorClient,
    ) -> None:
        self._own = own
        self._cluster_id = cluster_id
        self._transport = transport
        self._client = client
        self._file = own.data / REPLACED_FILE

    async def require_current(self) -> None:
        """Raises DataDirError if this node must not serve."""
        if self._file.exists() and self._cluster_id().is_among(self._file.read_text("ascii").split()):
            raise self._replaced()
        for peer in await self._peers():
            if self._cluster_id().is_among(peer.replaced_numbers):
                self._remember(peer)
                raise self._replaced()
            if self._is_recovered_separately(peer):
                raise DataDirError(
                    f"{self._own.data} and the data of {peer.node_id} were recovered separately. Keep one of "
                    "them. Move the other folder away, and start its node with --join"
                )

    async def wait_for_old_leaders(self) -> None:
        """Call it when this node answers, so that they can learn of the recovery, and before it serves.
        Raises DataDirError if one does not stop, as in release 0.5.0."""
        deadline = time.monotonic() + OLD_LEADER_SECONDS_MAX
        while self._cluster_id().replaced and (leaders := await self._old_leaders()):
            if time.monotonic() > deadline:
                raise DataDirError(
                    f"{leaders[0]} still leads the cluster from before the recovery of {self._own.data}. "
                    "Stop its nodes, and move their data folders away"
                )
            await asyncio.sleep(LOOK_SECONDS)

    async def watch(self) -> None:
        """Runs until it raises DataDirError."""
        while True:
            await asyncio.sleep(LOOK_SECONDS)
            if self._transport.peers_of_another_cluster:
                await self.require_current()

    def is_old(self, peer: lms.GetClusterStatusResponse) -> bool:
        """Whether this node's cluster has replaced that of the peer."""
        return not set(peer.cluster_numbers).isdisjoint(self._cluster_id().replaced)

    def _is_recovered_separately(self, peer: lms.GetClusterStatusResponse) -> bool:
        own = self._cluster_id()
        is_other = bool(peer.cluster_numbers) and not own.is_among(peer.cluster_numbers)
        return is_other and not self.is_old(peer) and not set(peer.replaced_numbers).isdisjoint(own.replaced)

    async def _old_leaders(self) -> list[str]:
        peers = await self._peers()
        return [peer.node_id for peer in peers if peer.role == lms.NODE_ROLE_LEADER and self.is_old(peer)]

    async def _peers(self) -> list[lms.GetClusterStatusResponse]:
        statuses = await asyncio.to_thread(self._client.statuses)
        return [each for each in statuses.values() if each is not None]

    def _remember(self, peer: lms.GetClusterStatusResponse) -> None:
        with suppress(OSError):  # a full disk must not keep the node from stopping
            unfinished = self._file.with_suffix(".new")
            unfinished.write_text(" ".join(peer.replaced_numbers), "ascii")
            replace_durably(unfinished, self._file)

    def _replaced(self) -> DataDirError:
        return DataDirError(
            f"{self._own.data} has the data of another cluster, which lmsctl recover has replaced. Move the "
            f"folder away and start {self._own.id} with --join. Keep the folder: it may have writes that the "
            "recovered cluster lacks"
        )
