"""Prometheus metrics of a node. Events are counted when they happen, everything else is read from the node's
status on each scrape."""

from bisect import bisect_left
from collections.abc import Callable, Iterable, Iterator
from itertools import accumulate
from typing import Final

from prometheus_client import CollectorRegistry, Counter, Histogram
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily, HistogramMetricFamily, Metric
from prometheus_client.registry import Collector

from protos.shared.logs import Logger
from raft import ProgressState, Role, Status

_COMMIT_SECONDS: Final = (0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 10.0)
JUMP_SECONDS_MIN: Final = 1.0

log = Logger(__name__)


class Metrics:
    """Use one registry per node, and scrape it on the event loop's thread."""

    def __init__(self, registry: CollectorRegistry) -> None:
        self._registry = registry
        self.commit_seconds = Histogram(
            "raft_log_append_seconds",
            "Duration of a durable log commit",
            buckets=_COMMIT_SECONDS,
            registry=registry,
        )
        self.write_seconds = WriteSeconds()
        registry.register(self.write_seconds)
        self.sent_messages = self._counter("raft_sent_messages", "Messages to peers, without snapshots")
        self.reads = self._counter("raft_reads", "Linearizable reads that were asked of this node")
        self.apply_transactions = self._counter("raft_apply_transactions", "Batches of applied entries")
        self.slow_disk_transfers = self._counter(
            "raft_slow_disk_transfers", "Leadership transfers because of a slow disk"
        )
        self.disk_stalls = self._counter("raft_disk_stalls", "Log commits that exceeded the stall timeout")
        self.loop_stalls = self._counter("raft_event_loop_stalls", "Stalls of the event loop")
        self.clock_jumps = self._counter("raft_clock_jumps", "Jumps of the wall clock")
        self.leader_changes = self._counter("raft_leader_changes", "Leader changes seen by this node")
        self.refused_proposals = self._counter(
            "raft_refused_proposals", "Proposals that were refused or lost", "reason"
        )
        self.compactions = self._counter("raft_compactions", "Log compactions")
        self.snapshots = self._counter(
            "raft_snapshots", "Snapshots sent and received", "direction", "outcome"
        )
        self.snapshot_bytes = self._counter(
            "raft_snapshot_bytes", "Snapshot bytes sent and received", "direction"
        )

    def watch(self, status: Callable[[], Status], dropped_messages: Callable[[], int]) -> None:
        """Include the values of these functions in every scrape."""
        self._registry.register(_StatusCollector(status, dropped_messages))

    def _counter(self, name: str, what: str, *labels: str) -> Counter:
        return Counter(name, what, labels, registry=self._registry)


class WriteSeconds(Collector):
    """Durations of successful writes. `Histogram` would take longer than a write can spare."""

    def __init__(self) -> None:
        self._counts = [0] * (len(_COMMIT_SECONDS) + 1)
        self._sum = 0.0

    def observe(self, seconds: float) -> None:
        self._counts[bisect_left(_COMMIT_SECONDS, seconds)] += 1
        self._sum += seconds

    def describe(self) -> Iterable[Metric]:
        return ()

    def collect(self) -> Iterator[Metric]:
        limits = (*map(str, _COMMIT_SECONDS), "+Inf")
        buckets = list(zip(limits, map(float, accumulate(self._counts)), strict=True))
        yield HistogramMetricFamily(
            "raft_write_seconds",
            "Duration of writes that clients sent to this node, until they were applied",
            buckets=buckets,
            sum_value=self._sum,
        )


class ClockWatchdog:
    """Detects jumps of the wall clock, which affect displayed times and deadlines, but not consensus. `wall`
    returns the time of day, `steady` a monotonic time."""

    def __init__(self, wall: Callable[[], float], steady: Callable[[], float], metrics: Metrics) -> None:
        self._wall = wall
        self._steady = steady
        self._metrics = metrics
        self._offset = wall() - steady()

    def tick(self) -> None:
        """Called once per tick. Slewing is too slow to be detected."""
        offset = self._wall() - self._steady()
        jump, self._offset = offset - self._offset, offset
        if abs(jump) >= JUMP_SECONDS_MIN:
            self._metrics.clock_jumps.inc()
            log.warning("the wall clock jumped", seconds=round(jump, 3))


class _StatusCollector(Collector):
    """Metrics from the node's status."""

    def __init__(self, status: Callable[[], Status], dropped_messages: Callable[[], int]) -> None:
        self._status = status
        self._dropped_messages = dropped_messages

    def describe(self) -> Iterable[Metric]:
        return ()  # otherwise the registry would read the status immediately

    def collect(self) -> Iterator[Metric]:
        status = self._status()
        roles = GaugeMetricFamily("raft_role", "Role of this node", labels=["role"])
        for role in Role:
            roles.add_metric([role.value], role is status.role)
        yield roles
        for name, what, value in (
            ("raft_term", "The current term", status.term),
            ("raft_has_leader", "Whether this node knows its term's leader", status.leader_id is not None),
            ("raft_synced", "Whether this node counts in quorums", status.synced),
            ("raft_first_index", "The first index in the log", status.first_index),
            ("raft_last_index", "The last index in the log", status.last_index),
            ("raft_commit_index", "The commit index", status.commit_index),
            ("raft_applied_index", "The applied index", status.applied_index),
        ):
            yield GaugeMetricFamily(name, what, value=float(value))
        campaigns = CounterMetricFamily("raft_elections", "Elections started by this node", labels=["cause"])
        campaigns.add_metric(["timeout"], status.campaigns_by_timeout)
        campaigns.add_metric(["transfer"], status.campaigns_by_transfer)
        yield campaigns
        dropped = self._dropped_messages()
        yield CounterMetricFamily(
            "raft_dropped_messages", "Messages dropped for lack of a connection or of room", value=dropped
        )
        yield from self._peers(status)

    def _peers(self, status: Status) -> Iterator[Metric]:
        def gauge(name: str, what: str, *labels: str) -> GaugeMetricFamily:
            return GaugeMetricFamily(name, what, labels=["peer", *labels])

        match_index = gauge("raft_peer_match_index", "Index up to which the peer's log matches")
        lag = gauge("raft_peer_lag_entries", "Entries that the peer has not acknowledged")
        inflight = gauge("raft_peer_inflight_entries", "Entries sent but not acknowledged")
        active = gauge("raft_peer_active", "Whether the peer has replied since the last quorum check")
        state = gauge("raft_peer_state", "Replication state of the peer", "state")
        for peer in status.peers:
            own = [peer.node_id]
            match_index.add_metric(own, peer.match_index)
            lag.add_metric(own, status.last_index - peer.match_index)
            inflight.add_metric(own, max(0, peer.next_index - 1 - peer.match_index))
            active.add_metric(own, peer.active)
            for candidate in ProgressState:
                state.add_metric([*own, candidate.value], candidate is peer.state)
        yield from (match_index, lag, inflight, active, state)
