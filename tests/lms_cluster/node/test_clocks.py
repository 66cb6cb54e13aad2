"""Nodes whose clocks differ, with time that passes only when a test says so."""

import asyncio
from collections.abc import AsyncIterator, Iterable
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass
from types import SimpleNamespace
from typing import cast

import pytest

from lms_cluster.api.limits import Deadline
from lms_cluster.errors import LmsError
from lms_cluster.node.clocks import ClockMonitor, seconds_ahead
from lms_cluster.node.health import Alarms
from protos.lms_pb2 import GetClusterStatusResponse
from raft import Membership, Role
from raft.runtime.raft_node import RaftNode

NOW = 1_800_000_000.0
DAY = 24 * 3600.0


class Cluster:
    """The clocks of some nodes. `ahead` is by how many seconds each of them is wrong."""

    def __init__(self, count: int = 3) -> None:
        self.passed = 0.0
        self.classroom = 0.0
        """The classroom's time."""
        self.ahead = {f"n{number}": 0.0 for number in range(1, count + 1)}
        self.down: set[str] = set()
        self.nodes = {node_id: ComparingNode(self, node_id) for node_id in self.ahead}

    def clock(self, node_id: str) -> float:
        return NOW + self.passed + self.ahead[node_id]

    async def ask(self, node_id: str) -> GetClusterStatusResponse | None:
        if node_id in self.down:
            return None
        return GetClusterStatusResponse(node_id=node_id, clock_ms=round(self.clock(node_id) * 1000))

    async def compare(self) -> None:
        """By every node, after some seconds."""
        self.passed += 2
        for node_id in self.ahead.keys() - self.down:
            await self.nodes[node_id].monitor.compare()

    async def accepting(self) -> set[str]:
        """The nodes that accept a write."""
        up = self.ahead.keys() - self.down
        return {node_id for node_id in up if not await self.nodes[node_id].refusal()}


class ComparingNode:
    def __init__(self, cluster: Cluster, node_id: str) -> None:
        self.alarms = Alarms()
        self.clock = lambda: cluster.clock(node_id)
        self.handed_over = 0
        status = SimpleNamespace(
            node_id=node_id, membership=Membership(voters=tuple(cluster.ahead)), role=Role.LEADER
        )
        raft_node = SimpleNamespace(
            node_id=node_id,
            membership=status.membership,
            status=lambda: status,
            transfer_leadership=self._transfer,
        )
        others = {other: other for other in cluster.ahead if other != node_id}
        self.monitor = ClockMonitor(
            cast(RaftNode, raft_node),
            self.alarms,
            cluster.ask,
            lambda: others,
            lambda: round(cluster.classroom * 1000),
            wall=self.clock,
            steady=lambda: cluster.passed,
        )

    async def _transfer(self, target: str | None, timeout: float) -> str:  # noqa: ASYNC109
        self.handed_over += 1
        return "another"

    async def refusal(self, accepted: float | None = None, seconds: float = 0.0) -> str:
        """The reason why a command is refused that was accepted at this time of the node's clock; empty if it
        is not."""
        time_ms = round(1000 * (self.clock() if accepted is None else accepted))
        try:
            await self.monitor.require_right(time_ms, Deadline.after(seconds))
        except LmsError as error:
            return error.reason
        return ""

    @property
    def alarm(self) -> str:
        return " ".join(text.english for text in self.alarms.texts())


@pytest.mark.parametrize(
    ("ahead", "direction"), [(8 * DAY, "ahead of"), (-8 * DAY, "behind"), (6, "ahead of")]
)
async def test_a_node_whose_clock_differs_from_a_majority_accepts_no_writes_until_it_is_right(
    ahead: float, direction: str
) -> None:
    cluster = Cluster()
    cluster.ahead["n2"] = ahead
    await cluster.compare()
    assert await cluster.accepting() == {"n1", "n3"}
    assert await cluster.nodes["n2"].refusal() == "CLOCK_WRONG"
    assert f"the clock is {abs(ahead):.0f} s {direction} that of n1, n3" in cluster.nodes["n2"].alarm
    assert not cluster.nodes["n1"].alarm
    assert cluster.nodes["n2"].monitor.now() == pytest.approx(cluster.clock("n1"), abs=1e-3)

    cluster.ahead["n2"] = 0
    assert cluster.nodes["n2"].monitor.now() == cluster.clock("n1")
    await cluster.compare()
    assert await cluster.accepting() == {"n1", "n2", "n3"}
    assert not cluster.nodes["n2"].alarm


async def test_a_small_difference_raises_an_alarm_only() -> None:
    cluster = Cluster()
    cluster.ahead["n3"] = -3
    await cluster.compare()
    assert await cluster.accepting() == {"n1", "n2", "n3"}
    assert "3 s behind that of n1, n2" in cluster.nodes["n3"].alarm


@pytest.mark.parametrize("jump", [8 * DAY, -8 * DAY])
async def test_a_command_whose_time_was_taken_during_a_jump_is_refused(jump: float) -> None:
    cluster = Cluster()
    await cluster.compare()
    node = cluster.nodes["n1"]
    assert await node.refusal(node.clock() + jump) == "CLOCK_WRONG"
    assert await node.refusal(node.clock() - 60) == ""  # text extraction took a minute


async def test_a_jump_is_noticed_before_the_next_comparison_is_due() -> None:
    cluster = Cluster()
    node = cluster.nodes["n1"]
    async with running(node.monitor):
        assert await node.refusal(seconds=10) == ""
        cluster.ahead["n1"] = 8 * DAY
        assert await node.refusal(seconds=10) == "CLOCK_WRONG"
        cluster.ahead["n1"] = 0
        assert await node.refusal(seconds=10) == ""
        for node_id in cluster.ahead:  # as after a machine with all nodes was suspended
            cluster.ahead[node_id] = DAY
        assert await node.refusal(seconds=10) == ""


async def test_a_leader_with_a_wrong_clock_hands_over() -> None:
    cluster = Cluster()
    cluster.ahead["n1"] = 8 * DAY
    for node_id, times in {"n1": 1, "n2": 0}.items():
        node = cluster.nodes[node_id]
        async with running(node.monitor):
            await node.refusal(seconds=10)
            await asyncio.sleep(0)
        assert node.handed_over == times


async def test_without_a_majority_the_clock_that_has_not_jumped_is_right() -> None:
    cluster = Cluster()
    await cluster.compare()
    cluster.down.add("n3")
    cluster.ahead["n1"] = 8 * DAY
    await cluster.compare()
    assert await cluster.accepting() == {"n2"}


async def test_two_clocks_that_never_agreed_are_both_refused() -> None:
    cluster = Cluster()
    cluster.down.add("n3")
    cluster.ahead["n1"] = 8 * DAY
    await cluster.compare()
    assert await cluster.accepting() == set()
    assert "ahead of that of n2" in cluster.nodes["n1"].alarm
    assert "behind that of n1" in cluster.nodes["n2"].alarm


async def test_a_clock_that_nobody_has_confirmed_accepts_nothing() -> None:
    cluster = Cluster()
    cluster.down = {"n2", "n3"}
    await cluster.compare()
    assert await cluster.nodes["n1"].refusal() == "NO_QUORUM"


async def test_a_single_node_has_only_its_own_clock() -> None:
    cluster = Cluster(1)
    await cluster.compare()
    assert await cluster.accepting() == {"n1"}


@dataclass(frozen=True)
class Call:
    peer: float
    sent: float
    elapsed: float
    ahead: float


CALLS: Iterable[Call] = [
    Call(peer=100.4, sent=100, elapsed=1, ahead=0),
    Call(peer=103, sent=100, elapsed=1, ahead=2),
    Call(peer=97, sent=100, elapsed=1, ahead=-3),
]


@pytest.mark.parametrize("call", CALLS)
def test_what_the_round_trip_explains_is_no_difference(call: Call) -> None:
    assert seconds_ahead(call.peer, call.sent, call.elapsed) == call.ahead


@asynccontextmanager
async def running(monitor: ClockMonitor) -> AsyncIterator[None]:
    task = asyncio.create_task(monitor.run())
    yield
    task.cancel()
    with suppress(asyncio.CancelledError):
        await task
