"""Keeps data folders from before `lmsctl recover` from serving together with the recovered cluster.

Raft refuses calls between the two, but the old folders can have a majority of their own. So the recovered
cluster reports the ids that it replaces, and a node that finds its own id there stops for good. A node that
cannot ask is told, by any node or bot that reaches it. The ids are public, so that takes a proof.
"""

import asyncio
import hmac
import time
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass

from lms_cluster.config import NodeConfig
from lms_cluster.node.data_dir import RECOVERED_FILE, DataDirError
from lms_cluster.operator_client import OperatorClient
from protos import lms_pb2 as lms
from protos.rules.replaced_clusters import PROOF_HEADER
from raft import ClusterId
from raft.runtime.grpc_transport import PeerTransport
from raft.runtime.secret import ClusterSecret
from storage.files import exists, replace_durably

REPLACED_FILE = "replaced"
"""Has the numbers of the replaced ids, so the node also refuses to start while the others are down."""
LOOK_SECONDS = 0.25
TELL_SECONDS = 3.0
OLD_LEADER_SECONDS_MAX = 15.0


@dataclass(eq=False, repr=False)
class Fence:
    """`client` connects to the other nodes of the configuration."""

    own: NodeConfig
    cluster_id: Callable[[], ClusterId]
    transport: PeerTransport
    client: OperatorClient
    secret: ClusterSecret

    def __post_init__(self) -> None:
        self._file = self.own.data / REPLACED_FILE
        self._is_replaced = exists(self._file) and self.cluster_id().is_among(
            self._file.read_text("ascii").split()
        )

    def describe(self, status: lms.GetClusterStatusResponse) -> None:
        """Adds to this node's status which cluster it belongs to."""
        own = self.cluster_id()
        status.replaced_numbers.update(self._proofs())
        if status.applied_index > own.restored_index:
            status.cluster_numbers.extend(self._own_numbers())
            status.restored = bool(own.restored_index or own.replaced)

    def _proofs(self) -> dict[str, str]:
        """The proof for each number that this node knows to be replaced."""
        numbers = [*self.cluster_id().replaced, *(self._own_numbers() if self._is_replaced else ())]
        return {number: self._proof(number) for number in numbers}

    def check_proofs(self, metadata: Iterable[tuple[str, str | bytes]]) -> None:
        """Makes `watch` raise if a caller proves that this node's cluster was replaced."""
        shown = [str(value).encode() for key, value in metadata if key == PROOF_HEADER]
        expected = [self._proof(number).encode() for number in self._own_numbers()]
        if not self._is_replaced and any(hmac.compare_digest(a, b) for a in shown for b in expected):
            self._mark_replaced()

    async def require_current(self) -> None:
        """Raises DataDirError if this node must not serve."""
        peers = [] if self._is_replaced else await self._peers()
        if any(self.cluster_id().is_among(peer.replaced_numbers) for peer in peers):
            self._mark_replaced()
        if self._is_replaced:
            self._tell_peers()  # the node must not serve while it waits for them
            raise self._replaced()
        for peer in peers:
            if self._is_recovered_separately(peer):
                raise DataDirError(
                    f"{self.own.data} and the data of {peer.node_id} were recovered separately. Keep one of "
                    "them. Move the other folder away, and start its node with --join"
                )
        self._require_needed_recovery(peers)

    def _require_needed_recovery(self, peers: Iterable[lms.GetClusterStatusResponse]) -> None:
        """The lost nodes may have come back since the recovery, or it was a drill. Before its first start,
        the recovered node has no writes to lose, so it is the one that stops. It remembers that, because a
        service would restart it until the others have an election."""
        unstarted = self.own.data / RECOVERED_FILE
        if not exists(unstarted):
            return
        if leaders := [peer.leader_id for peer in peers if peer.leader_id and self.is_old(peer)]:
            unstarted.write_text(leaders[0], "ascii")
        if leader := unstarted.read_text("ascii"):
            raise DataDirError(
                f"{leader} has led the old cluster after the recovery of {self.own.data}. To keep that "
                f"cluster, move this folder away and start {self.own.id} again. To replace it, stop its "
                "nodes and repeat lmsctl recover"
            )
        unstarted.unlink()

    async def wait_for_old_leaders(self) -> None:
        """Call it when this node answers, so that they can learn of the recovery, and before it serves.
        Raises DataDirError if one does not stop."""
        deadline = time.monotonic() + OLD_LEADER_SECONDS_MAX
        while self.cluster_id().replaced and (leaders := await self._old_leaders()):
            if time.monotonic() > deadline:
                raise DataDirError(
                    f"{leaders[0]} still leads the cluster from before the recovery of {self.own.data}. "
                    "Stop its nodes, and move their data folders away"
                )
            await self._tell_peers()
            await asyncio.sleep(LOOK_SECONDS)

    async def watch(self) -> None:
        """Runs until it raises DataDirError."""
        tell_at = 0.0
        while True:
            await asyncio.sleep(LOOK_SECONDS)
            if self._is_replaced or self.transport.peers_of_another_cluster:
                await self.require_current()
            if self.cluster_id().replaced and time.monotonic() >= tell_at:
                self._tell_peers()
                tell_at = time.monotonic() + TELL_SECONDS

    def is_old(self, peer: lms.GetClusterStatusResponse) -> bool:
        """Whether this node's cluster has replaced that of the peer."""
        return not set(peer.cluster_numbers).isdisjoint(self.cluster_id().replaced)

    def _is_recovered_separately(self, peer: lms.GetClusterStatusResponse) -> bool:
        own = self.cluster_id()
        is_other = bool(peer.cluster_numbers) and not own.is_among(peer.cluster_numbers)
        return is_other and not self.is_old(peer) and not set(peer.replaced_numbers).isdisjoint(own.replaced)

    async def _old_leaders(self) -> list[str]:
        peers = await self._peers()
        return [peer.node_id for peer in peers if peer.role == lms.NODE_ROLE_LEADER and self.is_old(peer)]

    async def _peers(self) -> list[lms.GetClusterStatusResponse]:
        statuses = await asyncio.to_thread(self.client.statuses)
        return [each for each in statuses.values() if each is not None]

    def _tell_peers(self) -> asyncio.Future[None]:
        proofs = self._proofs().values()
        return asyncio.get_running_loop().run_in_executor(None, self.client.report_recovery, proofs)

    def _own_numbers(self) -> list[str]:
        return [number for _node, number in self.cluster_id().numbers]

    def _proof(self, number: str) -> str:
        return self.secret.sign(f"replaced {number}")

    def _mark_replaced(self) -> None:
        self._is_replaced = True
        with suppress(OSError):  # a full disk must not keep the node from stopping
            unfinished = self._file.with_suffix(".new")
            unfinished.write_text(" ".join(self._own_numbers()), "ascii")
            replace_durably(unfinished, self._file)

    def _replaced(self) -> DataDirError:
        return DataDirError(
            f"{self.own.data} has the data of another cluster, which lmsctl recover has replaced. Move the "
            f"folder away and start {self.own.id} with --join. Keep the folder: it may have writes that the "
            "recovered cluster lacks"
        )
