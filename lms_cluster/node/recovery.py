"""Finds corrupted local data, and replaces it with a copy from the other nodes.

The whole state is verified in the background. Nodes also compare a hash of their history at every 1,000th
index: apply is a pure function of the log, so a difference means a bug, or a bad disk or memory.
"""

import asyncio
import time
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

import grpc

from lms_cluster.config import ClusterConfig, read_secret
from lms_cluster.errors import translatable
from lms_cluster.node.data_dir import CORRUPTION, DataDir
from lms_cluster.node.health import Alarm, Alarms
from lms_cluster.node.replication import Reader
from lms_cluster.operator_client import OperatorClient, leader_of
from protos import lms_pb2 as lms
from protos.lms_pb2_grpc import AdminServiceStub
from protos.shared.logs import Logger
from protos.shared.tls import Certificate, open_channel
from raft import Index, NodeId
from raft.runtime.grpc_transport import PeerTransport
from raft.runtime.raft_node import RaftNode
from raft.runtime.secret import ClusterSecret
from storage.recovery import quarantine
from storage.state.classroom import Classroom
from storage.state.history import HISTORY_HASH_INTERVAL, history_hash_at

LEADER_POLL_SECONDS = 0.5
SETTLED_SECONDS = 3.0
"""A leader without a majority steps down sooner than this."""

SCRUB_PAUSE_SECONDS = 0.2
"""The pause between two steps of the verification, which leaves time for requests."""
SCRUB_REST_SECONDS = 6 * 3600.0
"""The pause between two verifications of the whole state."""
_DONE = object()
CALL_SECONDS = 2.0
ASK_PAUSE_SECONDS = 0.5
ANSWERS_SECONDS = 10.0
"""How long other nodes may take to reach the same index."""

_log = Logger(__name__)


def is_corruption(why: BaseException) -> bool:
    return isinstance(why, (*CORRUPTION, HistoryDiverged))


def is_recoverable(why: BaseException, config: ClusterConfig) -> bool:
    """Whether other nodes have a copy."""
    return is_corruption(why) and len(config.nodes) > 1


async def wait_for_stable_leader(config: ClusterConfig, node_id: str) -> None:
    """Returns when the other nodes have a stable leader, which can send a copy. Until then, the damaged data
    may be the best that exists. Raises ConfigError."""
    others = config.peers_of(node_id)
    client = OperatorClient(others, read_secret(config.secret_file), config.certificate(node_id))
    _log.critical("this node's data is damaged; it is kept until the other nodes have a leader")
    led_since: float | None = None
    while led_since is None or time.monotonic() - led_since < SETTLED_SECONDS:
        await asyncio.sleep(LEADER_POLL_SECONDS)
        if leader_of(await asyncio.to_thread(client.statuses)) is None:
            led_since = None
        else:
            led_since = led_since or time.monotonic()


def quarantine_data(folder: Path, why: BaseException) -> None:
    """Moves a stopped node's data away, for inspection. The node then starts with empty databases. Raises
    OSError and DataDirError."""
    with DataDir(folder):
        moved_to = quarantine(folder)
    _log.critical(
        "this node's data is damaged and was moved away; the node has no vote until it has a copy from "
        "the other nodes",
        why=str(why),
        moved_to=str(moved_to),
    )


def recovery_advice(why: BaseException, config: ClusterConfig) -> str:
    """What an operator can do about corrupted data; empty for other failures."""
    if not is_corruption(why):
        return ""
    if len(config.nodes) == 1:
        return (
            "no other node has a copy: empty the data folder and restore the last backup with "
            f"lmsctl restore FILE --node {config.nodes[0].id}"
        )
    return "a fresh copy from the other nodes is damaged again: check this machine's disk and memory"


async def scrub(classroom: Classroom) -> None:
    """Verifies the whole state again and again, so that damage is found before the data is needed. Raises
    StateCorrupted."""
    while True:
        steps = classroom.verification()
        while await asyncio.to_thread(next, steps, _DONE) is not _DONE:  # noqa: ASYNC110 -- not a poll
            await asyncio.sleep(SCRUB_PAUSE_SECONDS)
        await asyncio.sleep(SCRUB_REST_SECONDS)


class HistoryDiverged(Exception):
    """This node's history differs from that of a majority."""


@dataclass(eq=False, repr=False)
class HistoryChecker:
    """Compares the hash of this node's history with those of the other voters."""

    transport: PeerTransport
    raft_node: RaftNode
    reader: Reader
    secret: ClusterSecret
    alarms: Alarms
    certificate: Certificate | None = None

    def __post_init__(self) -> None:
        self._metadata = self.secret.metadata
        self._reached = asyncio.Event()
        self._compared = (
            self.raft_node.status().applied_index // HISTORY_HASH_INTERVAL * HISTORY_HASH_INTERVAL
        )
        """Earlier indexes are not compared again."""

    def notify(self, applied_index: Index) -> None:
        """Entries were applied. Called on the event loop."""
        if applied_index >= self._compared + HISTORY_HASH_INTERVAL:
            self._reached.set()

    async def run(self) -> None:
        """Raises HistoryDiverged."""
        while True:
            await self._reached.wait()
            self._reached.clear()
            index = self.raft_node.status().applied_index // HISTORY_HASH_INTERVAL * HISTORY_HASH_INTERVAL
            self._compared = index
            own = await self.reader.read(lambda: history_hash_at(index))  # noqa: B023 -- read before the next turn
            if own is not None:
                await self._compare(index, own)

    async def _compare(self, index: Index, own: bytes) -> None:
        """Asks the other voters until all have replied or the time is up."""
        status = self.raft_node.status()
        addresses = self.transport.addresses
        voters = [voter for voter in status.membership.voters if voter != status.node_id]
        hashes: dict[NodeId, bytes] = {}
        deadline = time.monotonic() + ANSWERS_SECONDS
        while len(hashes) < len(voters) and time.monotonic() < deadline:
            missing = [voter for voter in voters if voter not in hashes and addresses.get(voter)]
            asked = await asyncio.gather(*(self._ask(addresses[voter], index) for voter in missing))
            hashes |= {voter: hash_ for voter, hash_ in zip(missing, asked, strict=True) if hash_}
            self._check(index, own, hashes, majority=len(status.membership.voters) // 2 + 1)
            if len(hashes) < len(voters):
                await asyncio.sleep(ASK_PAUSE_SECONDS)
        if len(hashes) == len(voters) and all(hash_ == own for hash_ in hashes.values()):
            self.alarms.end(Alarm.HISTORIES_DIFFER)

    def _check(self, index: Index, own: bytes, hashes: dict[NodeId, bytes], majority: int) -> None:
        """Raises HistoryDiverged."""
        differing = sorted(voter for voter, hash_ in hashes.items() if hash_ != own)
        if not differing:
            return
        agreed = max(Counter(hashes[voter] for voter in differing).values())
        if agreed >= majority:
            what = translatable("HISTORY_DIFFERS", index=index, nodes=", ".join(differing))
            _log.critical("this node's history is not the cluster's", index=index, others=differing)
            self.alarms.start(Alarm.HISTORIES_DIFFER, what)
            raise HistoryDiverged(what.english)
        self.alarms.start(
            Alarm.HISTORIES_DIFFER,
            translatable("HISTORIES_DIFFER", index=index, nodes=", ".join(differing)),
        )

    async def _ask(self, address: str, index: Index) -> bytes:
        """The node's history hash at the index. Empty if it does not reply or has not reached the index."""
        try:
            async with open_channel(address, self.certificate) as channel:
                answer = await AdminServiceStub(channel).GetChainCheckpoint(
                    lms.GetChainCheckpointRequest(index=index), timeout=CALL_SECONDS, metadata=self._metadata
                )
        except grpc.aio.AioRpcError:
            return b""
        return bytes(answer.chain)
