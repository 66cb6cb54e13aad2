"""Watchdogs: a hanging or slow disk, a clock that jumps, a stalled event loop."""

import asyncio
import subprocess
import sys
import threading
import time
from collections.abc import AsyncIterator, Sequence
from pathlib import Path

import pytest
from prometheus_client import CollectorRegistry

from raft import Entry, HardState, NotProposed, ReadUnavailable
from raft.runtime.disk import SLOW_COMMITS_MAX, TRANSFER_PAUSE_SECONDS, DaemonThread, DiskWatchdog
from raft.runtime.metrics import ClockWatchdog, Metrics
from tests.raft.runtime.cluster import Cluster
from tests.raft.runtime.faults import FaultyStore, disk
from tests.waiting import eventually

TICK = 0.05


class Clock:
    def __init__(self) -> None:
        self.now = 1000.0

    def __call__(self) -> float:
        return self.now


@pytest.fixture
def clock() -> Clock:
    return Clock()


@pytest.fixture
def registry() -> CollectorRegistry:
    return CollectorRegistry()


@pytest.fixture
def watch(clock: Clock, registry: CollectorRegistry) -> DiskWatchdog:
    return DiskWatchdog(clock, TICK, 8, Metrics(registry))


def pass_ticks(watch: DiskWatchdog, clock: Clock, count: int) -> None:
    for _ in range(count):
        clock.now += TICK
        watch.tick()


def commit(watch: DiskWatchdog, clock: Clock, seconds: float, is_follower_ahead: bool = True) -> None:
    with watch.commit():
        clock.now += seconds
    if watch.was_slow:
        watch.compare(is_follower_ahead)


def test_a_disk_is_stalled_while_an_append_takes_too_long(watch: DiskWatchdog, clock: Clock) -> None:
    with watch.commit():
        pass_ticks(watch, clock, 15)
        assert not watch.is_stalled
        pass_ticks(watch, clock, 1)
        assert watch.is_stalled and not watch.is_hung
        pass_ticks(watch, clock, 600)
        assert watch.is_hung
    pass_ticks(watch, clock, 600)
    assert not watch.is_stalled and not watch.is_hung


def test_an_event_loop_that_stood_still_is_no_stalled_disk(watch: DiskWatchdog, clock: Clock) -> None:
    with watch.commit():
        clock.now += 3600
        watch.tick()
        assert not watch.is_stalled and not watch.is_hung


def test_a_stall_is_counted_once(watch: DiskWatchdog, clock: Clock, registry: CollectorRegistry) -> None:
    for _ in range(2):
        with watch.commit():
            pass_ticks(watch, clock, 20)
    assert registry.get_sample_value("raft_disk_stalls_total") == 2
    assert registry.get_sample_value("raft_log_append_seconds_count") == 2


def test_a_disk_is_slow_when_it_is_so_again_and_again(watch: DiskWatchdog, clock: Clock) -> None:
    for _ in range(SLOW_COMMITS_MAX - 1):
        commit(watch, clock, 0.15)
    assert not watch.is_slow
    commit(watch, clock, 0.15)
    assert watch.is_slow


@pytest.mark.parametrize(("seconds", "is_follower_ahead"), [(0.01, True), (0.15, False)])
def test_a_quick_append_or_one_that_no_follower_beat_forgives_all(
    watch: DiskWatchdog, clock: Clock, seconds: float, is_follower_ahead: bool
) -> None:
    for _ in range(SLOW_COMMITS_MAX - 1):
        commit(watch, clock, 0.15)
    commit(watch, clock, seconds, is_follower_ahead)
    commit(watch, clock, 0.15)
    assert not watch.is_slow


def test_leadership_does_not_go_round_where_all_disks_are_slow(watch: DiskWatchdog, clock: Clock) -> None:
    watch.reset()
    while clock.now < 1000 + TRANSFER_PAUSE_SECONDS:
        assert not watch.is_slow
        commit(watch, clock, 0.15)
    assert watch.is_slow


@pytest.mark.parametrize("jump", [-3600.0, 5.0])
def test_a_jump_of_the_wall_clock_is_noticed_once(
    clock: Clock, registry: CollectorRegistry, jump: float
) -> None:
    wall = Clock()
    watch = ClockWatchdog(wall, clock, Metrics(registry))
    for now in range(10):
        clock.now += 0.05
        wall.now += 0.05 + (jump if now == 5 else 0.0001)
        watch.tick()
    assert registry.get_sample_value("raft_clock_jumps_total") == 1


async def test_a_nodes_clock_that_is_set_shows_in_its_metrics(tmp_path: Path) -> None:
    async with Cluster(tmp_path, size=1) as cluster:
        node = await cluster.leader()
        node.wall_clock.set_ahead = -86_400
        await eventually(lambda: node.metric("raft_clock_jumps_total"))
        await node.propose(b"and nothing else changes")


@pytest.fixture
async def cluster(tmp_path: Path) -> AsyncIterator[Cluster]:
    """Three nodes whose disks can fail, hang and be slow."""
    async with Cluster(tmp_path) as three:
        for node_id in list(three.nodes):
            await three.kill(node_id)
            await three.start(node_id, FaultyStore)
        yield three


@pytest.mark.slow
async def test_a_leader_whose_disk_hangs_turns_callers_away_and_is_replaced(cluster: Cluster) -> None:
    hung = await cluster.leader()
    term = hung.raft_node.status().term
    others = [node for node in cluster.nodes.values() if node is not hung]
    disk(hung).is_free.clear()
    waiting = asyncio.create_task(hung.propose(b"in the log, perhaps"))
    await eventually(lambda: hung.raft_node.is_stalled)
    with pytest.raises(NotProposed, match="disk_stalled"):
        await hung.raft_node.propose(b"not taken", 60)
    with pytest.raises(ReadUnavailable, match="disk_stalled"):
        await hung.raft_node.read_index(60)
    successor = await eventually(lambda: next((node for node in others if node.leads()), None))
    assert successor.raft_node.status().term > term
    await successor.propose(b"carried on")
    assert hung.metric("raft_disk_stalls_total") == 1
    assert hung.metric("raft_refused_proposals_total", reason="disk_stalled") >= 1
    disk(hung).is_free.set()
    await asyncio.gather(waiting, return_exceptions=True)
    await eventually(lambda: b"carried on" in hung.memory.commands)
    assert not hung.raft_node.is_stalled


@pytest.mark.slow
async def test_a_follower_whose_disk_hangs_turns_callers_away_and_costs_the_others_nothing(
    cluster: Cluster,
) -> None:
    leader = await cluster.leader()
    term = leader.raft_node.status().term
    hung = next(node for node in cluster.nodes.values() if node is not leader)
    disk(hung).is_free.clear()
    await leader.propose(b"first")
    await eventually(lambda: hung.raft_node.is_stalled)
    with pytest.raises(NotProposed, match="disk_stalled"):
        await hung.propose(b"not taken")
    await leader.propose(b"second")
    disk(hung).is_free.set()
    await eventually(lambda: hung.memory.commands == [b"first", b"second"])
    assert leader.raft_node.status().term == term


def test_a_process_ends_though_its_disk_never_answers() -> None:
    program = (
        "import asyncio, threading\n"
        "from raft.runtime.disk import DaemonThread\n"
        "thread, begun = DaemonThread('log'), threading.Event()\n"
        "async def hang(): thread.run(lambda: (begun.set(), threading.Event().wait()))\n"
        "asyncio.run(hang())\n"
        "begun.wait()\n"
    )
    subprocess.run([sys.executable, "-c", program], timeout=60, check=True)


class Dragging:
    """A disk with slow appends."""

    def __init__(self, store: FaultyStore) -> None:
        self._append = store.append
        self.seconds = 0.0

    def append(self, hard_state: HardState | None, entries: Sequence[Entry]) -> None:
        time.sleep(self.seconds)
        self._append(hard_state, entries)


@pytest.mark.slow
async def test_a_leader_whose_disk_drags_hands_over_to_one_whose_disk_does_not(cluster: Cluster) -> None:
    slow = await cluster.leader()
    dragging = Dragging(disk(slow))
    disk(slow).append = dragging.append  # type: ignore[method-assign]
    slow.raft_node._task._store = disk(slow)
    dragging.seconds = 0.08
    term = slow.raft_node.status().term
    while not slow.metric("raft_slow_disk_transfers_total"):
        await cluster.propose_anywhere(b"more")
    await eventually(lambda: not slow.leads())
    successor = await cluster.leader()
    assert successor is not slow
    assert successor.raft_node.status().term == term + 1


@pytest.mark.slow
async def test_a_stall_of_the_event_loop_is_counted(tmp_path: Path) -> None:
    async with Cluster(tmp_path, size=1) as cluster:
        node = await cluster.leader()
        before = node.metric("raft_event_loop_stalls_total")
        cluster.stall(0.5)
        await node.propose(b"after the stall")
        assert node.metric("raft_event_loop_stalls_total") > before


async def test_work_is_done_in_order_and_what_it_raises_reaches_the_caller() -> None:
    thread = DaemonThread("test")
    done: list[int] = []
    gate = threading.Event()
    first = thread.run(gate.wait)
    others = [thread.run(done.append, number) for number in range(5)]
    gate.set()
    await asyncio.gather(first, *others)
    assert done == [0, 1, 2, 3, 4]
    with pytest.raises(ZeroDivisionError):
        await thread.run(lambda: 1 // 0)
    thread.shutdown()
    with pytest.raises(RuntimeError):
        thread.run(gate.wait)


async def test_a_caller_waits_for_short_work_but_not_for_work_that_hangs() -> None:
    patient, hasty, gate = DaemonThread("test", 60), DaemonThread("test", 0.001), threading.Event()
    assert patient.run(int).done()
    hanging = hasty.run(gate.wait, 60)
    assert not hanging.done()
    gate.set()
    assert await hanging
    patient.shutdown()
    hasty.shutdown()


async def test_no_result_is_lost_when_work_ends_just_as_its_caller_stops_waiting() -> None:
    thread = DaemonThread("test", 0.00001)
    for number in range(300):
        assert await thread.run(abs, -number) == number
    thread.shutdown()
