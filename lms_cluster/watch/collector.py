"""Reads the WatchRaft streams of all nodes, and publishes what they say as events."""

import re
import sys
import time
from collections import deque
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from threading import Event, Lock, Thread
from typing import Final

import grpc

from lms_cluster.config import ConfigError
from lms_cluster.watch.recording import Recording
from protos import lms_pb2 as lms
from protos.lms_pb2_grpc import AdminServiceStub
from protos.shared.keepalive import KEEPALIVE_OPTIONS
from protos.shared.tls import Certificate, open_blocking_channel

SILENT_SECONDS: Final = 0.8
"""A node that sends nothing for so long is unreachable. A sample comes four times a second."""
CHECK_SECONDS: Final = 0.2
RETRY_SECONDS: Final = 0.1
REFUSED_SECONDS: Final = 2.0
"""The pause before the next attempt at a node that refuses to be watched."""
CLOCK_STEP_SECONDS: Final = 1.0
"""If the difference to a node's clock grows by more, one of the clocks was set."""
RATE_SECONDS: Final = 1.0
LATENCIES_MAX: Final = 1_000
TERMS_MAX: Final = 1_000
CHANNEL_OPTIONS: Final = (
    ("grpc.initial_reconnect_backoff_ms", 100),
    ("grpc.min_reconnect_backoff_ms", 1_000),
    ("grpc.max_reconnect_backoff_ms", 500),
    ("grpc.use_local_subchannel_pool", 1),
    *KEEPALIVE_OPTIONS,
)
STOPPED: Final = "stopped"
UNREACHABLE: Final = "unreachable"
_NUMBERED: Final = re.compile(r"n([1-9][0-9]{0,3})")

Metadata = tuple[tuple[str, str], ...]


class Numbers:
    """The number of each node: the 2 of "n2", or the position if the ids are not of that form."""

    def __init__(self, node_ids: list[str]) -> None:
        found = [_NUMBERED.fullmatch(node_id) for node_id in node_ids]
        numbers = [int(match[1]) for match in found if match]
        if len(numbers) < len(node_ids):
            numbers = list(range(1, len(node_ids) + 1))
        self.by_id = dict(zip(node_ids, numbers, strict=True))
        self.ids = dict(zip(numbers, node_ids, strict=True))

    def of(self, node_id: str) -> int | None:
        """The node's number. None for "", and for a node that is not in the configuration."""
        return self.by_id.get(node_id)


@dataclass(frozen=True, slots=True)
class Access:
    """How to reach the nodes. `metadata` has the cluster's secret or an administrator's session."""

    addresses: Mapping[str, str]
    metadata: Metadata
    certificate: Certificate | None

    @contextmanager
    def stub(self, node_id: str) -> Iterator[AdminServiceStub]:
        with open_blocking_channel(self.addresses[node_id], self.certificate, CHANNEL_OPTIONS) as channel:
            yield AdminServiceStub(channel)


class Collector:
    """Runs until `close`, in a thread for each node and one that checks them all. `load_access` is called
    every second, because nodes can join and leave."""

    def __init__(self, load_access: Callable[[], Access], recording: Recording) -> None:
        """Raises the errors of `load_access`."""
        self._load_access = load_access
        self._recording = recording
        self._closed = Event()
        self._latencies: deque[float] = deque(maxlen=LATENCIES_MAX)
        self._access = load_access()
        self._streams: list[NodeStream] = []

    @property
    def names(self) -> Mapping[int, str]:
        return Numbers(list(self._access.addresses)).ids

    def start(self) -> None:
        self._open_streams()
        Thread(target=self._check, name="watch", daemon=True).start()

    def close(self) -> None:
        self._closed.set()
        for stream in self._streams:
            stream.close()

    def _open_streams(self) -> None:
        numbers = Numbers(list(self._access.addresses))
        self._streams = [
            NodeStream(node_id, self._access, self._recording, numbers, self._latencies)
            for node_id in self._access.addresses
        ]
        for stream in self._streams:
            Thread(target=stream.run, name="watch", daemon=True).start()

    def _follow_configuration(self) -> None:
        try:
            access = self._load_access()
        except ConfigError, OSError:
            return  # somebody is editing it
        if access.addresses != self._access.addresses:
            self._access = access
            for stream in self._streams:
                stream.close()
            self._recording.remove_nodes(set(self.names))
            self._open_streams()

    def _check(self) -> None:
        next_rate = time.monotonic() + RATE_SECONDS
        committed = self._commit_index()
        while not self._closed.wait(CHECK_SECONDS):
            for stream in self._streams:
                stream.check()
            if time.monotonic() >= next_rate:
                next_rate += RATE_SECONDS
                before, committed = committed, self._commit_index()
                self._publish_rate((committed - before) / RATE_SECONDS if before else 0.0)
                self._follow_configuration()

    def _commit_index(self) -> int:
        return max((state["commit"] for state in self._recording.states().values()), default=0)

    def _publish_rate(self, writes: float) -> None:
        latencies = sorted(self._latencies)
        self._latencies.clear()
        p50, p95 = (latencies[int(part * len(latencies))] if latencies else None for part in (0.5, 0.95))
        self._recording.publish("rate", writes=writes, p50=p50, p95=p95)


@dataclass(eq=False, repr=False)
class NodeStream:
    node_id: str
    access: Access
    recording: Recording
    numbers: Numbers
    latencies: deque[float]

    def __post_init__(self) -> None:
        self._node = self.numbers.by_id[self.node_id]
        self._closed = Event()
        self._terms: dict[int, int] = {}
        """The Raft term of each published entry, by index."""
        self._heard_at = time.monotonic()
        self._clock_difference = 0.0
        self._call: grpc.Call | None = None
        self._lock = Lock()
        self._refusal = ""

    def run(self) -> None:
        with self.access.stub(self.node_id) as stub:
            while not self._closed.is_set():
                try:
                    call = stub.WatchRaft(lms.WatchRaftRequest(), metadata=self.access.metadata)
                    self._call = call
                    if self._closed.is_set():
                        call.cancel()
                    for response in call:
                        self._handle(response)
                except grpc.RpcError as error:
                    self._handle_error(error)
                self._closed.wait(REFUSED_SECONDS if self._refusal else RETRY_SECONDS)

    def close(self) -> None:
        self._closed.set()
        if self._call is not None:
            self._call.cancel()

    def check(self) -> None:
        """Called several times a second: the node may be silent without closing the connection."""
        if time.monotonic() - self._heard_at > SILENT_SECONDS:
            self._publish_down(UNREACHABLE)

    def _handle_error(self, error: grpc.RpcError) -> None:
        details = error.details() or ""
        match error.code():
            case grpc.StatusCode.UNAVAILABLE:
                if "refused" in details:
                    self._publish_down(STOPPED)
            case grpc.StatusCode.CANCELLED:
                pass  # by this process, or by a node that stops
            case _:
                self._report(f"cannot be watched: {details}")

    def _report(self, refusal: str) -> None:
        """Prints the refusal, unless it is the same as the last one."""
        if refusal != self._refusal:
            self._refusal = refusal
            print(f"{self.node_id} {refusal}", file=sys.stderr, flush=True)

    def _publish_down(self, role: str) -> None:
        """Keeps the last known position of the log."""
        with self._lock:
            known = self.recording.states().get(self._node)
            if known and known["role"] in (role, STOPPED):
                return
            facts = {key: value for key, value in (known or {}).items() if key not in ("at", "kind")}
            nothing = {"term": 0, "voted_for": None, "commit": 0, "applied": 0, "last": 0}
            own = {"node": self._node, "name": self.node_id, "role": role, "leader": None, "election": None}
            self.recording.publish("state", **{**nothing, **facts, **own, "pre_vote": False})

    def _sent_at(self, response: lms.WatchRaftResponse) -> float:
        """When the node sent the response, by this process's clock. Some responses arrive late, so the
        smallest difference of the clocks is nearly right. It is used for all events, which keeps their
        order."""
        difference = time.time() - response.clock_seconds
        if not 0 <= difference - self._clock_difference < CLOCK_STEP_SECONDS:
            self._clock_difference = difference
        return response.clock_seconds + self._clock_difference

    def _handle(self, response: lms.WatchRaftResponse) -> None:
        now = self._sent_at(response)
        with self._lock:
            if self._closed.is_set():
                return
            self._heard_at = time.monotonic()
            self._refusal = ""
            states = [(each.age_microseconds, "state", self._state(each)) for each in response.states]
            messages = [(each.age_microseconds, "message", self._message(each)) for each in response.messages]
            self._publish_entries(response, now)
            for index in response.refused:
                self.recording.publish("refused", now, node=self._node, index=index)
            before: object = None
            for age, kind, facts in sorted(states + messages, key=lambda event: -event[0]):
                if facts and facts != before:
                    self.recording.publish(kind, now - age / 1e6, **facts)
                before = facts if kind == "state" else before
        self.latencies.extend(each / 1e6 for each in response.write_microseconds)

    def _publish_entries(self, response: lms.WatchRaftResponse, now: float) -> None:
        """Entries that are known already come again after a new connection. Those of the first connection
        are `old`: they were written at an unknown time before."""
        old = {} if self._terms else {"old": True}
        new = [entry for entry in response.entries if self._terms.get(entry.index) != entry.term]
        last_index = response.states[-1].last_index if response.states else 0
        replaced = [entry.index for entry in new if entry.index in self._terms]
        removed_from = min(response.truncated_from or last_index + 1, last_index + 1)
        replaced += [index for index in self._terms if index >= removed_from]
        if replaced:
            first = min(replaced)
            self._terms = {index: term for index, term in self._terms.items() if index < first}
            at = now - max((entry.age_microseconds for entry in new), default=0) / 1e6
            self.recording.publish("truncate", at, node=self._node, **{"from": first})
        for entry in new:
            self._terms[entry.index] = entry.term
            at = now - entry.age_microseconds / 1e6
            self.recording.publish(
                "entry", at, node=self._node, index=entry.index, term=entry.term, label=entry.label, **old
            )
        while len(self._terms) > TERMS_MAX:
            del self._terms[next(iter(self._terms))]

    def _state(self, state: lms.RaftState) -> dict[str, object]:
        role = lms.NodeRole.Name(state.role).removeprefix("NODE_ROLE_").lower()
        election = {
            "elapsed": state.election_elapsed_ms / 1000,
            "timeout": state.election_timeout_ms / 1000,
        }
        return {
            "node": self._node,
            "name": self.node_id,
            "role": "learner" if state.learner else role,
            "term": state.term,
            "leader": self.numbers.of(state.leader_id),
            "voted_for": self.numbers.of(state.vote),
            "pre_vote": state.pre_vote,
            "commit": state.commit_index,
            "applied": state.applied_index,
            "last": state.last_index,
            "election": election if state.election_timeout_ms else None,
        }

    def _message(self, message: lms.RaftMessage) -> dict[str, object] | None:
        """The facts to publish about a message, or None if its sender reports it as well."""
        sender, receiver = self.numbers.of(message.sender), self.numbers.of(message.receiver)
        if sender is None or receiver is None:
            return None
        if sender != self._node:
            state = self.recording.states().get(sender)
            if state and state["role"] not in (STOPPED, UNREACHABLE):
                return None
        name = lms.RaftMessageType.Name(message.type).removeprefix("RAFT_MESSAGE_TYPE_").lower()
        facts: dict[str, object] = {
            "from": sender,
            "to": receiver,
            "type": name,
            "term": message.term,
            "entries": message.entries,
            "index": message.index,
            "count": message.count,
        }
        if name in ("vote", "pre_vote"):
            facts["granted"] = message.accepted
        elif name.endswith("reply"):
            facts["success"] = message.accepted
        return facts
