"""The problems that a node reports in its status and its metrics. protos/problems.py has their kinds.

A node reports a problem at once. The bot and Prometheus wait before they alert, so a new leader needs no
timers of the old one.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass

from prometheus_client.core import GaugeMetricFamily, Metric
from prometheus_client.registry import Collector

from lms_cluster.errors import translatable
from lms_cluster.node.backup_times import BackupRecord
from lms_cluster.node.cluster_rules import ClusterRules
from lms_cluster.node.health import Alarms, DiskMonitor
from lms_cluster.tutor_client.client import TutorClient
from protos.lms_pb2 import Problem
from protos.problems import (
    BACKUP_DAYS,
    DAY_SECONDS,
    DISK_FILLING,
    DISK_LOW,
    DISK_LOW_BYTES,
    NO_BACKUP,
    NODE_DOWN,
    TUTOR_DOWN,
    Expiry,
    day_of,
    no_answer,
    problem,
)
from protos.shared.tls import TUTOR, Certificate
from raft import Role, Status
from raft.runtime.raft_node import RaftNode


@dataclass(eq=False, repr=False)
class NodeProblems(Collector):
    """`clock` returns Unix time in seconds."""

    raft_node: RaftNode
    alarms: Alarms
    disk: DiskMonitor
    tutor: TutorClient
    backups: BackupRecord | None
    """None if the operator has refused remote backups."""
    certificate: Certificate | None
    clock: Callable[[], float]
    rules: ClusterRules | None
    of_mail: Callable[[], list[Problem]]
    of_push: Callable[[], list[Problem]]
    of_sign_in: Callable[[str], list[Problem]]
    of_schedule: Callable[[], list[Problem]]
    of_public_address: Callable[[], list[Problem]]

    def current(self) -> list[Problem]:
        """This node's problems. Only the leader adds the cluster's: a node that is cut off knows little."""
        status = self.raft_node.status()
        found = list(self._of_node(status.node_id))
        if status.role is Role.LEADER:
            found += (*_of_peers(status, self.rules), *self._of_tutors(), *self._of_backups())
            found += (*self.of_mail(), *self.of_push(), *self.of_schedule(), *self.of_public_address())
        return found

    def collect(self) -> Iterator[Metric]:
        labels = ["kind", "subject", "severity"]
        family = GaugeMetricFamily("homeroom_problem", "The current problems", labels=labels)
        for each in self.current():
            family.add_metric([each.kind, each.subject, "critical" if each.critical else "warning"], 1)
        yield family

    def _of_node(self, node_id: str) -> Iterator[Problem]:
        for alarm, text in self.alarms.active():
            yield problem(alarm.value, node_id, text)
        if self.disk.free < DISK_LOW_BYTES:
            yield problem(DISK_LOW, node_id, translatable("DISK_LOW", size=DISK_LOW_BYTES >> 20))
        if self.disk.growth.is_running_out:
            text = translatable("DISK_FILLING", used=self.disk.growth.used >> 20, free=self.disk.free >> 20)
            yield problem(DISK_FILLING, node_id, text)
        yield from self.of_sign_in(node_id)
        if self.certificate:
            yield from self.certificate.expiry.problems(node_id, self.clock())

    def _of_tutors(self) -> Iterator[Problem]:
        for server in self.tutor.servers:
            subject = f"{TUTOR} {server.address}" if len(self.tutor.servers) > 1 else TUTOR
            if not server.reachable:
                yield problem(TUTOR_DOWN, subject, no_answer(server.failure))
            elif (status := server.status).certificate_expires:
                expiry = Expiry(status.certificate_expires, status.authority_expires)
                yield from expiry.problems(subject, self.clock())

    def _of_backups(self) -> Iterator[Problem]:
        if self.backups is None:
            return
        times = self.backups.times
        since = (times.remote_ms or times.since_ms) / 1000
        if self.clock() - since > BACKUP_DAYS * DAY_SECONDS:
            yield problem(NO_BACKUP, "", translatable("NO_BACKUP", date=day_of(since)))


def _of_peers(status: Status, rules: ClusterRules | None) -> Iterator[Problem]:
    for peer in status.peers:
        if peer.node_id in status.membership.members and not (peer.available or peer.active):
            is_older = rules is not None and rules.is_refused(peer.node_id)
            cause = translatable("RELEASE_TOO_OLD") if is_older else translatable("NOT_REPLICATING")
            yield problem(NODE_DOWN, peer.node_id, cause)
