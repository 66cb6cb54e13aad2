"""Health of a node: alarms, free disk space, the gRPC health service, Prometheus metrics."""

import asyncio
import shutil
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from enum import Enum
from pathlib import Path

from grpc_health.v1 import health, health_pb2
from prometheus_client import CollectorRegistry
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily, Metric
from prometheus_client.registry import Collector

from lms_cluster.errors import LmsError, lms_error, translatable
from lms_cluster.node.disk_growth import DiskGrowth
from protos.lms_pb2 import Text
from protos.shared.logs import Logger
from protos.shared.metrics_endpoint import MetricsEndpoint
from raft import Role, Status
from raft.runtime.raft_node import RaftNode, TransferFailed
from storage.state.classroom import Classroom

_log = Logger(__name__)

LMS = "lms.v1.LmsService"
LEADER = "lms.v1.Leader"
"""In the health service, this name is SERVING on the leader only."""
HEALTH_SECONDS = 0.1
SERVING = health_pb2.HealthCheckResponse.SERVING
NOT_SERVING = health_pb2.HealthCheckResponse.NOT_SERVING
RESERVE_BYTES = 256 << 20
"""Below this the disk is almost full. The node then refuses writes, because a full disk would stop it."""
RESUME_BYTES = 384 << 20
DISK_SECONDS = 1.0
HAND_OVER_SECONDS = 5.0
HAND_OVER_AGAIN_SECONDS = 30.0
"""If no node accepts writes, leadership must not move in circles."""
RETRY_SECONDS = 2.0
DISK_ALMOST_FULL = "disk_almost_full"
"""The leader refuses forwarded proposals with this reason."""
FreeBytes = Callable[[Path], int]
COLLECT_SECONDS = 2.0


class Alarm(Enum):
    UNSYNCED = "unsynced"
    DISK_STALLED = "disk_stalled"
    DISK_ALMOST_FULL = "disk_almost_full"
    HISTORIES_DIFFER = "histories_differ"
    DIVERGED = "diverged"
    CLOCK_WRONG = "clock_wrong"
    TIME_AHEAD = "time_ahead"
    BUCKET_DOWN = "bucket_down"
    BUCKET_SHARED = "bucket_shared"
    VERSIONS_KEPT = "versions_kept"
    OBJECTS_LOST = "objects_lost"
    FILES_REPAIRED = "files_repaired"
    FILES_DAMAGED = "files_damaged"
    CONVERTING = "converting"


class Alarms:
    def __init__(self, on_change: Callable[[str, str], None] = lambda kind, what: None) -> None:
        """`on_change` is called with "alarm" or "alarm_ended", and a description in English."""
        self._active: dict[Alarm, Text] = {}
        self._on_change = on_change

    def start(self, alarm: Alarm, text: Text) -> None:
        """`text` describes the problem and its effect. Logged when it changes."""
        if self._active.get(alarm) != text:
            self._active[alarm] = text
            _log.warning("alarm", alarm=alarm.value, what=text.english)
            self._on_change("alarm", text.english)

    def end(self, alarm: Alarm) -> None:
        """Idempotent."""
        if (text := self._active.pop(alarm, None)) is not None:
            _log.info("alarm ended", alarm=alarm.value)
            self._on_change("alarm_ended", text.english)

    def is_active(self, alarm: Alarm) -> bool:
        return alarm in self._active

    def active(self) -> list[tuple[Alarm, Text]]:
        return list(self._active.items())

    def texts(self) -> list[Text]:
        return list(self._active.values())


class HealthReporter:
    """Updates the gRPC health service. A new node, or one whose disk does not respond, is NOT_SERVING."""

    def __init__(self, raft_node: RaftNode, servicer: health.aio.HealthServicer, alarms: Alarms) -> None:
        self._raft_node = raft_node
        self._servicer = servicer
        self._alarms = alarms
        self._reported: dict[str, bool] = {}
        self._leader: tuple[str | None, int] | None = None

    async def run(self) -> None:
        while True:
            await self.look()
            await asyncio.sleep(HEALTH_SECONDS)

    async def look(self) -> None:
        status = self._raft_node.status()
        self._update_alarms(status)
        if self._leader != (status.leader_id, status.term):
            self._leader = (status.leader_id, status.term)
            _log.info("leader", leader=status.leader_id, term=status.term)
        is_healthy = not any(
            map(self._alarms.is_active, (Alarm.UNSYNCED, Alarm.DIVERGED, Alarm.DISK_STALLED))
        )
        for service in ("", LMS):
            await self._report(service, is_healthy)
        await self._report(LEADER, status.role is Role.LEADER)

    def _update_alarms(self, status: Status) -> None:
        if status.synced:
            self._alarms.end(Alarm.UNSYNCED)
        else:
            self._alarms.start(Alarm.UNSYNCED, translatable("UNSYNCED"))
        if status.diverged_at:
            self._alarms.start(Alarm.DIVERGED, translatable("DIVERGED", index=status.diverged_at))
        if self._raft_node.is_stalled:
            self._alarms.start(Alarm.DISK_STALLED, translatable("DISK_STALLED"))
        else:
            self._alarms.end(Alarm.DISK_STALLED)

    async def _report(self, service: str, is_healthy: bool) -> None:
        if self._reported.get(service) != is_healthy:
            self._reported[service] = is_healthy
            await self._servicer.set(service, SERVING if is_healthy else NOT_SERVING)


def free_bytes(folder: Path) -> int:
    """Free bytes for unprivileged processes on the folder's disk. Raises OSError."""
    return shutil.disk_usage(folder).free


def disk_almost_full() -> LmsError:
    return lms_error("DISK_ALMOST_FULL", retry_seconds=RETRY_SECONDS)


class LeadershipYield:
    """Hands over leadership for a node that accepts no writes."""

    def __init__(self, raft_node: RaftNode) -> None:
        self._raft_node = raft_node
        self._again_at = 0.0

    async def attempt(self) -> None:
        """Does nothing on a follower, or soon after the last attempt."""
        now = time.monotonic()
        if self._raft_node.status().role is not Role.LEADER or now < self._again_at:
            return
        self._again_at = now + HAND_OVER_AGAIN_SECONDS
        with suppress(TransferFailed):  # no other node can lead
            await self._raft_node.transfer_leadership(None, HAND_OVER_SECONDS)


class DiskMonitor:
    """Refuses writes and hands over leadership before the disk of `folder` is full.

    A full disk would end the node in the middle of a write. The node still reads, and still receives what the
    leader sends. Writes are accepted again when clearly more space is free.
    """

    def __init__(
        self, folder: Path, raft_node: RaftNode, alarms: Alarms, measure: FreeBytes = free_bytes
    ) -> None:
        self._folder = folder
        self._raft_node = raft_node
        self._alarms = alarms
        self._measure = measure
        self._leadership = LeadershipYield(raft_node)
        self.free = measure(folder)
        """The free bytes, as last measured."""
        self.growth = DiskGrowth(folder)

    def require_room(self, size: int = 0) -> None:
        """Raises LmsError DISK_ALMOST_FULL, also if `size` more bytes would make it so."""
        if self._alarms.is_active(Alarm.DISK_ALMOST_FULL) or (size and self.free - size < RESERVE_BYTES):
            raise disk_almost_full()

    async def run(self) -> None:
        while True:
            self.free = await asyncio.to_thread(self._measure, self._folder)
            await self._check()
            await asyncio.to_thread(self.growth.record, self.free - RESERVE_BYTES, time.time())
            await asyncio.sleep(DISK_SECONDS)

    async def _check(self) -> None:
        if self.free >= RESUME_BYTES:
            self._raft_node.refuse_writes("")
            self._alarms.end(Alarm.DISK_ALMOST_FULL)
        elif self.free < RESERVE_BYTES:
            self._raft_node.refuse_writes(DISK_ALMOST_FULL)
            self._alarms.start(
                Alarm.DISK_ALMOST_FULL, translatable("DISK_ALMOST_FULL", size=RESERVE_BYTES >> 20)
            )
        if self._alarms.is_active(Alarm.DISK_ALMOST_FULL):
            await self._leadership.attempt()


@dataclass(eq=False, repr=False)
class NodeMetrics(Collector):
    """`times_set_aside`: how often this process has replaced damaged data."""

    alarms: Alarms
    disk: DiskMonitor
    classroom: Classroom
    times_set_aside: int

    def collect(self) -> Iterator[Metric]:
        alarm = GaugeMetricFamily("homeroom_alarm", "What is wrong with this node", labels=["alarm"])
        for each in Alarm:
            alarm.add_metric([each.value], self.alarms.is_active(each))
        yield alarm
        yield GaugeMetricFamily(
            "homeroom_disk_free_bytes", "On the disk of the node's data", value=float(self.disk.free)
        )
        yield CounterMetricFamily(
            "homeroom_failed_entries",
            "Entries whose apply raised, refused on every node",
            value=self.classroom.failed_entries,
        )
        yield CounterMetricFamily(
            "homeroom_files_set_aside",
            "Times that damaged data was replaced by a snapshot",
            value=self.times_set_aside,
        )


def serve_metrics(address: str, registry: CollectorRegistry) -> MetricsEndpoint:
    """Call it on the event loop. Raises OSError if the port is in use."""
    served = CollectorRegistry(auto_describe=False)
    served.register(_OnTheLoop(registry, asyncio.get_running_loop()))
    return MetricsEndpoint(address, served)


class _OnTheLoop(Collector):
    """Collects on the event loop's thread, which owns the values."""

    def __init__(self, registry: CollectorRegistry, loop: asyncio.AbstractEventLoop) -> None:
        self._registry = registry
        self._loop = loop

    def collect(self) -> Iterable[Metric]:
        """Raises TimeoutError if the event loop is blocked."""
        return asyncio.run_coroutine_threadsafe(self._collect(), self._loop).result(COLLECT_SECONDS)

    async def _collect(self) -> list[Metric]:
        return list(self._registry.collect())
