"""A real cluster whose nodes are connected through proxies, and the state of each node."""

import asyncio
import shutil
import signal
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import timedelta
from enum import Enum
from itertools import combinations
from pathlib import Path
from typing import Any

from lms_cluster.config import CLUSTER_FILE, add_node_table
from lms_cluster.dev_cluster.cluster import ClusterError, LocalCluster
from lms_cluster.dev_cluster.process import free_ports
from protos.lms_pb2 import NODE_ROLE_LEADER, GetClusterStatusResponse
from raft import NodeId
from tests.chaos.mesh import Mesh
from tests.chaos.record import Record
from tests.classday.node import SimulatedClock
from tests.storage.faults.forgetful_disk import ForgetfulDisk
from tests.system.forked import ForkedCluster, ForkedNode

READY_SECONDS = 60.0
WATCH_SECONDS = 0.2
TERMINATE_SECONDS = 20.0
"""From SIGTERM to the end of the process, on a busy machine."""


class State(Enum):
    """What the test has done to a node."""

    SPARE = "spare"
    """Not a member: its disk is empty, and it is not running."""
    DOWN = "down"
    STARTING = "starting"
    """Starting, or receiving its state from the others, so it need not respond yet."""
    RUNNING = "running"
    STOPPED = "stopped"
    """By SIGSTOP."""


class ChaosCluster:
    """Nodes in separate processes, started by `start`, with their data in one folder, and the `mesh` between
    them."""

    def __init__(self, local: LocalCluster, record: Record) -> None:
        """`record` gets a violation for each process that exits, or fails to exit or to serve, without a
        fault of the test."""
        self.local = local
        self.mesh = Mesh(local.config.addresses)
        self.accuse = record.accuse
        self._wrong_clocks = record.wrong_clocks
        self.states = dict.fromkeys(local.nodes, State.DOWN)
        self.voters = [frozenset(local.nodes)]
        """The possible voters. Contains both memberships during a change."""
        self.excused: set[str] = set()
        """Critical messages that a fault explains."""
        self._claimed: set[str] = set()

    @classmethod
    def create(cls, folder: Path, node_count: int, record: Record) -> ChaosCluster:
        """With `node_count` members and a spare node."""
        founders = LocalCluster.create(folder, node_count, submissions_per_hour=1_000_000).nodes
        spare = f"n{node_count + 1}"
        (port,) = free_ports(1)
        add_node_table(folder / CLUSTER_FILE, spare, f"127.0.0.1:{port}")
        cluster = cls(ForkedCluster.open(folder), record)
        cluster.voters = [frozenset(founders)]
        cluster.set_aside(spare)
        return cluster

    async def start(self) -> None:
        """Start the members. Raises ClusterError."""
        await self.mesh.start()
        for node_id in self.states:
            self._write_config(node_id)
        await asyncio.gather(*(self.start_node(node_id) for node_id in self.members))
        await _blocking(self.local.wait_for_leader)

    async def close(self) -> None:
        for process in self.local.nodes.values():
            process.kill()
        await self.mesh.close()

    @property
    def members(self) -> list[NodeId]:
        return [node_id for node_id, state in self.states.items() if state is not State.SPARE]

    @property
    def spare(self) -> NodeId | None:
        """None while it joins."""
        return next((node_id for node_id, state in self.states.items() if state is State.SPARE), None)

    # --- faults on one node; the caller must claim it first ---

    @contextmanager
    def claimed(self, *names: str) -> Iterator[bool]:
        """Returns whether the caller has exclusive access to these nodes' processes."""
        free = self._claimed.isdisjoint(names)
        if not free:
            yield False
            return
        self._claimed.update(names)
        try:
            yield True
        finally:
            self._claimed.difference_update(names)

    def set_aside(self, node_id: NodeId) -> None:
        """The node is no longer a member, and must not run."""
        self.wipe(node_id)
        del self.local.nodes[node_id]
        self.states[node_id] = State.SPARE

    def wipe(self, node_id: NodeId) -> None:
        """Delete the node's disk. It must not be running."""
        shutil.rmtree(self.local.config.node(node_id).data, ignore_errors=True)

    @contextmanager
    def clock_ahead(self, node_id: NodeId, ahead: timedelta) -> Iterator[None]:
        """The node's clock is so far ahead of this machine's, until the end of the context."""
        clock = SimulatedClock(self._clock_file(node_id))
        with self._wrong_clocks.wrong(node_id):
            clock.set_offset(ahead)
            try:
                yield
            finally:
                clock.set_offset(timedelta())

    def _clock_file(self, node_id: NodeId) -> Path:
        return self.local.folder / f"{node_id}.clock"

    async def start_node(self, node_id: NodeId) -> None:
        """Start the node and wait until it serves. Reports a violation if it does not."""
        self.launch(node_id)
        process, address = self.local.node(node_id), self.local.address(node_id)
        try:
            await _blocking(self.local.wait_ready, [process], [address], READY_SECONDS)
        except ClusterError as error:
            self.accuse(str(error))
        self.states[node_id] = State.RUNNING

    def launch(self, node_id: NodeId, *options: str) -> None:
        """Start the node without waiting."""
        path = self.local.folder / f"{node_id}.toml"
        arguments = (str(self._clock_file(node_id)), "--config", str(path), "--node", node_id, *options)
        process = ForkedNode(node_id, "tests.chaos.node", arguments, self.local.folder / "run")
        self.local.nodes[node_id] = process
        self.states[node_id] = State.STARTING
        process.start()

    async def kill(self, node_id: NodeId) -> None:
        """SIGKILL. The databases keep everything, and the folder of files only what was synced."""
        self._note_death(node_id)
        self.states[node_id] = State.DOWN
        await _blocking(self.local.node(node_id).kill)
        disk = ForgetfulDisk(self.local.folder / f"{node_id}.syncs")
        await _blocking(disk.lose_power, self.local.config.node(node_id).data)

    async def terminate(self, node_id: NodeId) -> None:
        """SIGTERM. A node that does not exit is reported and killed."""
        self._note_death(node_id)
        self.states[node_id] = State.DOWN
        process = self.local.node(node_id)
        process.signal(signal.SIGTERM)
        if not await _blocking(process.wait, TERMINATE_SECONDS):
            lines = process.last_lines(15)
            self.accuse(f"{node_id} ran on for {TERMINATE_SECONDS:.0f} s after SIGTERM:\n{lines}")
            await _blocking(process.kill)

    def stop(self, node_id: NodeId) -> None:
        self.states[node_id] = State.STOPPED
        self.local.node(node_id).signal(signal.SIGSTOP)

    def resume(self, node_id: NodeId) -> None:
        self.local.node(node_id).signal(signal.SIGCONT)
        self.states[node_id] = State.RUNNING

    # --- the state of all nodes ---

    async def leader(self) -> NodeId | None:
        """The leader of the newest term that any running node knows."""
        answers = await asyncio.gather(*(self.status(node_id) for node_id in self._running()))
        leaders = [each for each in answers if each is not None and each.role == NODE_ROLE_LEADER]
        return max(leaders, key=lambda each: each.term).node_id if leaders else None

    async def status(self, node_id: NodeId) -> GetClusterStatusResponse | None:
        """The node's own view, or None if it does not respond."""
        return await _blocking(self.local.status, node_id)

    def quorums(self) -> list[frozenset[NodeId]]:
        """The smallest sets of running nodes that form a majority of every possible membership, without
        faults between them."""
        running = self._running()
        found: list[frozenset[NodeId]] = []
        for nodes in (frozenset(each) for size in range(1, 8) for each in combinations(running, size)):
            is_quorum = all(2 * len(nodes & voters) > len(voters) for voters in self.voters)
            if is_quorum and not any(quorum < nodes for quorum in found) and self.mesh.can_talk(nodes):
                found.append(nodes)
        return found

    async def watch_for_deaths(self) -> None:
        """Runs until cancelled."""
        while True:
            await self.restart_dead()
            await asyncio.sleep(WATCH_SECONDS)

    async def restart_dead(self) -> None:
        """Restart processes that have exited without a fault, and report them."""
        for node_id in self.members:
            with self.claimed(node_id) as free:
                if free and self._note_death(node_id):
                    await self.start_node(node_id)

    async def wait_equal_state(self, seconds: float) -> str:
        """Wait until all nodes have the same state hash, and return it. Raises ClusterError."""
        return await _blocking(self.local.wait_equal_state, seconds)

    def critical_lines(self) -> list[str]:
        """Critical messages in the logs: a node that writes one has a problem, even if it continues."""
        lines = [line for log in self.local.folder.glob("run/*.log") for line in log.read_text().splitlines()]
        return [line for line in lines if '"level": "critical"' in line and line not in self.excused]

    def _running(self) -> list[NodeId]:
        return [node_id for node_id, state in self.states.items() if state is State.RUNNING]

    def _note_death(self, node_id: NodeId) -> bool:
        if self.states[node_id] not in (State.RUNNING, State.STOPPED):
            return False
        process = self.local.node(node_id)
        if process.pid() is not None:
            return False
        self.accuse(f"{node_id} ended by itself. Its last words:\n{process.last_lines(15)}")
        self.states[node_id] = State.DOWN
        return True

    def _write_config(self, node_id: NodeId) -> None:
        """The configuration of this node: its own listening address, and the proxies of the others."""
        text = (self.local.folder / CLUSTER_FILE).read_text()
        for other, address in self.local.config.addresses.items():
            if other != node_id:
                text = text.replace(f'"{address}"', f'"{self.mesh.address(node_id, other)}"')
        (self.local.folder / f"{node_id}.toml").write_text(text)


async def _blocking[T](call: Callable[..., T], *arguments: Any) -> T:
    return await asyncio.to_thread(call, *arguments)
