"""Compares this node's clock with the clocks of the other voters.

The node that accepts a request sets the time of its command, and the classroom's time never goes back.
Without this check, one wrong clock would make everybody's work late.
"""

import asyncio
import time
from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from statistics import median_low

import grpc

from lms_cluster.api.limits import Deadline
from lms_cluster.errors import lms_error, translatable
from lms_cluster.node.health import Alarm, Alarms, LeadershipYield
from protos.lms_pb2 import GetClusterStatusRequest, GetClusterStatusResponse, Text
from protos.lms_pb2_grpc import AdminServiceStub
from protos.problems import certificate_refusal
from protos.shared.logs import Logger
from protos.shared.tls import Certificate, open_channel
from raft import NodeId
from raft.runtime.grpc_transport import CHANNEL_OPTIONS
from raft.runtime.raft_node import RaftNode

_log = Logger(__name__)

ALARM_SECONDS = 2.0
"""A clock that differs by more raises an alarm."""
WRONG_SECONDS = 5.0
"""A node whose clock differs by more accepts no writes."""
COMPARE_SECONDS = 2.0
RETRY_SECONDS = 0.1
CALL_SECONDS = 1.0
ACCEPTED_SECONDS_MAX = 90.0
"""The longest time between the acceptance of a request and the proposal of its command. Text extraction takes
up to 60 seconds."""

Clock = Callable[[], float]
"""Returns seconds."""
AskStatus = Callable[[str], Awaitable[GetClusterStatusResponse | None]]
"""Returns the status of the node at an address, or None if it does not answer."""


def seconds_ahead(peer: float, sent: float, elapsed: float) -> float:
    """How far a peer's clock is ahead of this node's, without what the round trip can explain. Negative if it
    is behind.

    The peer read its clock during the call, which began at `sent` and took `elapsed` seconds.
    """
    least, most = peer - sent - elapsed, peer - sent
    return least if least > 0 else min(most, 0.0)


@dataclass(frozen=True, slots=True)
class Comparison:
    """`ahead`: the clocks of other voters, in seconds relative to this node's."""

    ahead: Mapping[NodeId, float]
    voters: int
    is_voter: bool
    """Whether this node is a voter."""

    def agreeing(self, bound: float) -> int:
        """Voters whose clock agrees with this node's, including this node."""
        return self.is_voter + sum(abs(ahead) <= bound for ahead in self.ahead.values())

    def differing(self, bound: float) -> dict[NodeId, float]:
        return {node: ahead for node, ahead in self.ahead.items() if abs(ahead) > bound}

    def is_majority(self, count: int) -> bool:
        return count > self.voters // 2


@dataclass(eq=False, repr=False)
class ClockMonitor:
    """Raises an alarm if this node's clock differs from those of a majority, and refuses commands then.

    `addresses` returns those of the other nodes, `classroom_ms` the time of the last applied command.
    `wall` is the clock that is checked, `steady` never jumps.
    """

    raft_node: RaftNode
    alarms: Alarms
    ask: AskStatus
    addresses: Callable[[], Mapping[NodeId, str]]
    classroom_ms: Callable[[], int]
    wall: Clock = time.time
    steady: Clock = time.monotonic

    def __post_init__(self) -> None:
        self._leadership = LeadershipYield(self.raft_node)
        self._is_wrong = False
        self._correction = 0.0
        """Seconds to add for the time of a majority."""
        self._compared: float | None = None
        """`wall` minus `steady` at the last comparison. It changes if the clock jumps."""
        self._agreed: float | None = None
        """`wall` minus `steady` when a majority last agreed with this clock."""
        self._requested = asyncio.Event()
        self._finished = asyncio.Event()
        """Set at the end of the running comparison, and then replaced."""

    async def require_right(self, time_ms: int, deadline: Deadline) -> None:
        """Checks the time of a command that this node proposes now. Raises LmsError CLOCK_WRONG, and
        NO_QUORUM if no majority answers."""
        while self._has_jumped(self._compared):
            self._requested.set()
            try:
                async with deadline.limit():
                    await self._finished.wait()
            except TimeoutError:
                raise lms_error("NO_QUORUM") from None
        # The clock can have jumped for a moment, just when the command got its time.
        age = self.wall() - time_ms / 1000
        if self._is_wrong or not -WRONG_SECONDS <= age <= ACCEPTED_SECONDS_MAX:
            raise lms_error("CLOCK_WRONG", node=self.raft_node.status().node_id)

    def now(self) -> float:
        """The time by which this node shows the classroom: that of a majority if its own clock is wrong."""
        return self.wall() + (0.0 if self._has_jumped(self._compared) else self._correction)

    async def run(self) -> None:
        while True:
            self._requested.clear()
            await self.compare()
            self._finished.set()
            self._finished = asyncio.Event()
            if self._is_wrong:
                await self._leadership.attempt()
            await asyncio.sleep(RETRY_SECONDS)
            with suppress(TimeoutError):
                async with asyncio.timeout(COMPARE_SECONDS):
                    await self._requested.wait()

    async def compare(self) -> None:
        """Keeps the earlier result if no majority answers, or if the clock jumps meanwhile."""
        status = self.raft_node.status()
        voters, addresses = status.membership.voters, self.addresses()
        offset = self._offset()
        others = [
            node for node in status.membership.members if node != status.node_id and addresses.get(node)
        ]
        replies = await asyncio.gather(*(self._measure(addresses[node]) for node in others))
        ahead = {
            node: seconds
            for node, seconds in zip(others, replies, strict=True)
            if node in voters and seconds is not None
        }
        comparison = Comparison(ahead, len(voters), is_voter=status.node_id in voters)
        has_majority = comparison.is_majority(len(ahead) + comparison.is_voter)
        if not has_majority or self._has_jumped(offset):
            return
        if comparison.is_majority(comparison.agreeing(WRONG_SECONDS)):
            self._agreed = offset
        differing = self._contradicting(comparison, WRONG_SECONDS)
        self._is_wrong = bool(differing)
        self._correction = median_low(differing.values()) if comparison.is_majority(len(differing)) else 0.0
        self._compared = offset
        self._update_alarms(self._contradicting(comparison, ALARM_SECONDS))

    def _contradicting(self, comparison: Comparison, bound: float) -> Mapping[NodeId, float]:
        """The voters whose clocks show that this node's is wrong. Empty if it is right, or not known to be
        wrong."""
        differing = comparison.differing(bound)
        if comparison.agreeing(bound) > len(differing):
            return {}
        # Without a majority, a clock is right if it has not jumped since a majority agreed with it.
        undecided = not comparison.is_majority(len(differing))
        return {} if undecided and not self._has_jumped(self._agreed) else differing

    async def _measure(self, address: str) -> float | None:
        """How far the node's clock is ahead. None if it does not answer."""
        sent, began = self.wall(), self.steady()
        status = await self.ask(address)
        if status is None:
            return None
        return seconds_ahead(status.clock_ms / 1000, sent, self.steady() - began)

    def _offset(self) -> float:
        return self.wall() - self.steady()

    def _has_jumped(self, since: float | None) -> bool:
        """Whether the clock has jumped since `_offset` returned this value."""
        return since is None or abs(self._offset() - since) > WRONG_SECONDS

    def _update_alarms(self, contradicting: Mapping[NodeId, float]) -> None:
        time_ahead = self.classroom_ms() / 1000 - self.wall()
        if time_ahead > WRONG_SECONDS and not contradicting:
            minutes = max(1, round(time_ahead / 60))
            self.alarms.start(Alarm.TIME_AHEAD, translatable("TIME_AHEAD", minutes=minutes))
        else:
            self.alarms.end(Alarm.TIME_AHEAD)
        if not contradicting:
            self.alarms.end(Alarm.CLOCK_WRONG)
            return
        others_ahead = median_low(contradicting.values())
        nodes, seconds = ", ".join(sorted(contradicting)), round(abs(others_ahead))
        behind = translatable("CLOCK_BEHIND", seconds=seconds, nodes=nodes, max=round(WRONG_SECONDS))
        ahead = translatable("CLOCK_AHEAD", seconds=seconds, nodes=nodes, max=round(WRONG_SECONDS))
        self.alarms.start(Alarm.CLOCK_WRONG, behind if others_ahead > 0 else ahead)


class StatusClient:
    """Asks nodes for their status, with one connection to each. Call `close` at the end."""

    def __init__(
        self, certificate: Certificate | None, on_answer: Callable[[GetClusterStatusResponse], None]
    ) -> None:
        self._certificate = certificate
        self._on_answer = on_answer
        self._refusals: dict[str, Text] = {}
        """The last logged refusal of a certificate, by address."""
        self._channels: dict[str, grpc.aio.Channel] = {}

    async def ask(self, address: str) -> GetClusterStatusResponse | None:
        """The node's status, or None if it does not answer."""
        if address not in self._channels:
            self._channels[address] = open_channel(address, self._certificate, CHANNEL_OPTIONS)
        try:
            status = await AdminServiceStub(self._channels[address]).GetClusterStatus(
                GetClusterStatusRequest(), timeout=CALL_SECONDS
            )
        except grpc.aio.AioRpcError as error:
            refusal = certificate_refusal(error.details() or "")
            if refusal and refusal != self._refusals.get(address):
                self._refusals[address] = refusal
                _log.warning(f"{address}: {refusal.english}")
            return None
        self._refusals.pop(address, None)
        self._on_answer(status)
        return status

    async def close(self) -> None:
        await asyncio.gather(*(channel.close() for channel in self._channels.values()))
