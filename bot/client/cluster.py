"""The state of the nodes, and operations on the cluster."""

import asyncio
import time
from collections.abc import Awaitable, Callable, Iterable, Mapping
from dataclasses import dataclass, field
from enum import Enum
from typing import TYPE_CHECKING

import grpc

from bot.client.errors import NO_QUORUM, OUTCOME_UNKNOWN, exhausted, leader_of, lms_error
from bot.client.failover import Unreachable
from bot.client.node_versions import RULES_VERSION_MIN
from bot.client.types import from_message, text_from
from bot.client.writing import Calls
from bot.core.i18n import LazyText, _
from protos import lms_pb2
from protos.problems import Survey, backup_age_hours, sentences, survey

if TYPE_CHECKING:
    from protos.lms_pb2_grpc import AdminServiceAsyncStub


STATUS_SECONDS = 2.0
"""Longer than the backoff between two connection attempts, so that a restarted node answers."""
ATTEMPT_SECONDS = 5.0
BACKUP_SECONDS = 300.0
RETRY_SECONDS = 15.0
PAUSE_SECONDS = 0.2
TRANSIENT = frozenset(
    {"NOT_LEADER", "TRANSFERRING", NO_QUORUM, OUTCOME_UNKNOWN, "OVERLOADED", "BACKUP_RUNNING", "NO_ROOM"}
)
"""Errors after which a retry, or another node, may succeed."""


class TutorWriter(Enum):
    READY = "ready"
    LOADING = "loading"
    UNREACHABLE = "unreachable"
    """The model cannot be downloaded; the download is retried."""
    FAILED = "failed"


@dataclass(frozen=True, slots=True)
class TutorServer:
    address: str
    reachable: bool = False
    queue: int = 0
    queue_limit: int = 0
    writer: TutorWriter | None = None
    writer_percent: int = 0


@dataclass(frozen=True, slots=True)
class NodeStatus:
    """One node's view of the cluster. If it did not answer, only `error` is set."""

    node_id: str
    address: str
    role: str = ""
    """follower, candidate or leader."""
    term: int = 0
    leader_id: str = ""
    commit_index: int = 0
    applied_index: int = 0
    tutor_reachable: bool = False
    tutor_model: str = ""
    tutor_generates: bool = False
    """Whether it writes freely instead of quoting."""
    tutor_queue: int = 0
    """The number of waiting questions; at most `tutor_queue_limit`."""
    tutor_queue_limit: int = 0
    tutor_writer: TutorWriter | None = None
    """The state of GPT-2, which writes the tutor's short answers; None if unknown."""
    tutor_writer_percent: int = 0
    """The progress of its download."""
    tutors: tuple[TutorServer, ...] = ()
    """All tutor servers. The fields above describe the one that is most ready."""
    pending_queries: int = 0
    last_index: int = 0
    synced: bool = True
    """False for a node that is catching up and does not vote yet."""
    voters: tuple[str, ...] = ()
    learners: tuple[str, ...] = ()
    lags: Mapping[str, int] = field(default_factory=dict)
    """The number of entries that each other node lacks; known to the leader only."""
    disk_free: int = 0
    """In bytes."""
    alarms: tuple[LazyText, ...] = field(default=(), metadata={"message": "alarm_texts"})
    """Descriptions of the node's problems."""
    rules_version: int = RULES_VERSION_MIN
    backup_age_hours: int | None = None
    """Of the last backup on another machine; None if there is none."""
    error: str = ""


@dataclass(frozen=True, slots=True)
class SavedBackup:
    node_id: str
    path: str
    """On the machine of the node."""
    index: int
    term: int
    size: int
    """In bytes."""
    sha256: str
    """In hexadecimal."""


def problem_lines(problems: Iterable[lms_pb2.Problem]) -> list[str]:
    """Describes the problems in the current language."""
    return sentences((each.subject, str(text_from(each.text))) for each in problems)


class ClusterCalls(Calls):
    async def status(self) -> tuple[NodeStatus, ...]:
        """Asks every node. A node that does not answer is reported with its `error`."""

        async def ask(node_id: str, address: str) -> NodeStatus:
            try:
                message = await self._nodes.admin(node_id).GetClusterStatus(
                    lms_pb2.GetClusterStatusRequest(), timeout=STATUS_SECONDS, wait_for_ready=True
                )
            except grpc.aio.AioRpcError as failure:
                error = lms_error(failure)
                reason = _("does not answer") if error.reason == OUTCOME_UNKNOWN else str(error.message)
                return NodeStatus(node_id, address, error=reason)
            return from_message(
                NodeStatus,
                message,
                node_id=node_id,
                address=address,
                voters=tuple(message.membership.voters),
                learners=tuple(message.membership.learners),
                lags={peer.node_id: peer.lag for peer in message.peers},
                backup_age_hours=backup_age_hours(message),
            )

        return tuple(await asyncio.gather(*(ask(*node) for node in self._nodes.addresses.items())))

    async def survey(self) -> Survey:
        """The problems of the cluster, and of the bot's certificate. It needs no majority."""
        failures: dict[str, str] = {}

        async def ask(node_id: str) -> lms_pb2.GetClusterStatusResponse | None:
            try:
                request = lms_pb2.GetClusterStatusRequest()
                return await self._nodes.admin(node_id).GetClusterStatus(request, timeout=STATUS_SECONDS)
            except grpc.aio.AioRpcError as failure:
                failures[node_id] = failure.details() or ""
                return None

        nodes, own = self._nodes.addresses, self._nodes.certificate
        views = dict(zip(nodes, await asyncio.gather(*map(ask, nodes)), strict=True))
        for node_id, view in views.items():
            if view:
                self._nodes.versions.note(node_id, view.rules_version)
        return survey(views, failures, [*(own.problems() if own else ()), *self._nodes.versions.problems()])

    async def transfer_leadership(self, node_id: str = "") -> str:
        """Returns the new leader's id: `node_id` or, if empty, the most up-to-date node."""
        request = lms_pb2.TransferLeadershipRequest(node_id=node_id)
        response = await self._operate(
            lambda stub: stub.TransferLeadership(request, timeout=ATTEMPT_SECONDS, metadata=self._bearer),
            is_idempotent=bool(node_id),  # another transfer would take the leadership from the new leader
        )
        return response.leader_id

    async def save_backup(self) -> SavedBackup:
        """Saves a copy of the classroom on the disk of a node that answers."""
        request = lms_pb2.SaveBackupRequest()
        saved = await self._operate(
            lambda stub: stub.SaveBackup(request, timeout=BACKUP_SECONDS, metadata=self._bearer)
        )
        return from_message(SavedBackup, saved, sha256=saved.sha256.hex())

    async def _operate[T](
        self, ask: Callable[[AdminServiceAsyncStub], Awaitable[T]], *, is_idempotent: bool = True
    ) -> T:
        """Try one node after another, and the leader as soon as an error names it. Raises LmsError. Once the
        outcome of an attempt is unknown, only a success changes that."""
        deadline = time.monotonic() + RETRY_SECONDS
        nodes = list(self._nodes.addresses)
        node_id = self._nodes.preferred
        last = exhausted(maybe_saved=False)
        while True:
            leader = ""
            is_final = False
            try:
                await self._nodes.connected(node_id)
                return await ask(self._nodes.admin(node_id))
            except Unreachable:
                pass
            except grpc.aio.AioRpcError as failure:
                error = lms_error(failure)
                if last.reason != OUTCOME_UNKNOWN:
                    last = error
                is_unknown = last.reason == OUTCOME_UNKNOWN
                is_final = error.reason not in TRANSIENT or (is_unknown and not is_idempotent)
                leader = leader_of(failure)
            if is_final or time.monotonic() >= deadline:
                raise last
            known = leader in self._nodes.addresses and leader != node_id
            node_id = leader if known else nodes[(nodes.index(node_id) + 1) % len(nodes)]
            await asyncio.sleep(PAUSE_SECONDS)
