"""A simulated cluster: nodes, network, clients and checkers."""

import asyncio
import logging
from collections.abc import Callable, Coroutine, Iterator
from contextlib import contextmanager
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory
from typing import Any, Final

from raft import Membership, NodeId
from tests.simulation.checkers import Checkers
from tests.simulation.guard import sealed
from tests.simulation.linearizability import check
from tests.simulation.loop import SimulatedLoop
from tests.simulation.network import Network, Weather
from tests.simulation.node import TICK_SECONDS, SimulatedNode
from tests.simulation.registers import CompareAndSet, RegisterInput, RegisterModel, Registers, Subject
from tests.simulation.trace import Trace
from tests.simulation.workload import Workload

POLL_SECONDS: Final = 0.02
CALL_SECONDS: Final = 2.0
NEVER: Final = 2**30
"""A value that no register ever has."""


class Violated(AssertionError):
    """An invariant was violated. The message contains the seed and the time, to reproduce it."""


class Cluster:
    """`size` voters named n1, n2 …, not started yet. All randomness comes from `seed`."""

    def __init__(
        self,
        folder: Path,
        seed: int,
        size: int,
        weather: Weather | None = None,
        tail_entries: int = 10_000,
        subject: Subject | None = None,
    ) -> None:
        self.seed = seed
        self.subject = subject or Registers()
        self.loop = SimulatedLoop()
        self.trace = Trace()
        self.random = Random(f"{seed} cluster")
        self.network = Network(self.loop, Random(f"{seed} network"), self.trace, weather or Weather())
        self.nodes: dict[NodeId, SimulatedNode] = {}
        self.checkers = Checkers(self.loop, self.trace, self.nodes)
        self.workload = Workload(self.loop, Random(f"{seed} clients"), self.subject, self.running)
        self.network.on_send = self.checkers.sent
        self.workload.on_denied = self.checkers.deny_request
        self.ticks = 0
        self._folder = folder
        self._tail_entries = tail_entries
        self._asked = 0
        names = [f"n{number}" for number in range(1, size + 1)]
        founders = Membership(voters=tuple(names), addresses=tuple((name, f"{name}:1") for name in names))
        for name in names:
            self.add_node(name, founders)

    # Nodes

    def add_node(self, node_id: NodeId, founders: Membership | None = None) -> SimulatedNode:
        """Add a machine. It becomes a member through a membership change."""
        random = Random(f"{self.seed} {node_id}")
        node = SimulatedNode(
            node_id,
            founders,
            self.loop,
            self.network,
            random,
            self._folder,
            self._tail_entries,
            self.subject,
        )
        node.log.on_append = lambda *written: self.checkers.appended(node_id, *written)
        node.log.on_restore = lambda base: self.checkers.restored(node_id, base)
        node.on_start = self._watch
        node.on_failure = self._failed
        self.nodes[node_id] = node
        return node

    def running(self) -> list[SimulatedNode]:
        return [node for node in self.nodes.values() if node.is_running]

    def leader(self) -> SimulatedNode | None:
        """The leader of the latest term that has one."""
        leaders = [node for node in self.running() if node.leads]
        return max(
            leaders, key=lambda node: node.raft_node.status().term if node.raft_node else 0, default=None
        )

    def fault(self, kind: str, detail: str = "") -> None:
        self.trace.fault(self.loop.now, kind, detail)

    # Running

    def run[Result](self, story: Coroutine[Any, Any, Result]) -> Result | None:
        """Run `story` to its end, or until the first violation, and then return None."""
        with sealed(self.loop, Random(f"{self.seed} entropy")), _silence():
            playing = self.loop.create_task(story)
            playing.add_done_callback(lambda _: self.loop.stop())
            self.loop.after(TICK_SECONDS, self._tick)
            try:
                self.loop.run_forever()
                if self.loop.failure is not None:
                    raise self.loop.failure
                return None if self.checkers.violations else playing.result()
            finally:
                self.loop.close()

    def start(self) -> None:
        for node in self.nodes.values():
            node.start()

    async def until[Result](self, holds: Callable[[], Result | None], seconds: float = 20.0) -> Result:
        """Wait until `holds` returns something other than None and False. Raises Violated."""
        end = self.loop.now + seconds
        while True:
            if (found := holds()) is not None and found is not False:
                return found
            if self.loop.now >= end:
                raise Violated(f"not within {seconds} s; seed {self.seed}, {self.trace}")
            await asyncio.sleep(POLL_SECONDS)

    async def elected(self, seconds: float = 20.0) -> SimulatedNode:
        """Wait for a leader whose term has a committed entry."""

        def serves() -> SimulatedNode | None:
            leader = self.leader()
            if leader is None or leader.raft_node is None or not self.checkers.committed:
                return None
            status = leader.raft_node.status()
            index = status.commit_index
            is_own = 0 < index <= len(self.checkers.committed)
            return leader if is_own and self.checkers.committed[index - 1].term == status.term else None

        return await self.until(serves, seconds)

    async def followed(self, seconds: float = 20.0) -> SimulatedNode:
        """Wait for such a leader until all running nodes know it."""
        leader = await self.elected(seconds)
        await self.until(lambda: all(_follows(node, leader) for node in self.running()), seconds)
        return leader

    async def settled(self, seconds: float = 60.0) -> None:
        """Wait until all running nodes have applied everything that is committed."""
        leader = await self.elected(seconds)
        await self.touch(leader)

        def is_equal() -> bool:
            return len({node.machine.chain for node in self.running() if node.machine is not None}) == 1

        await self.until(is_equal, seconds)

    async def ask(self, node: SimulatedNode, asked: RegisterInput) -> Any:
        """Propose a command through `node` and return its response. Raises NotProposed and OutcomeUnknown."""
        assert node.raft_node is not None
        self._asked += 1
        command = self.subject.encode(f"ask-{self._asked:04}", asked)
        return self.subject.decode((await node.raft_node.propose(command, CALL_SECONDS)).response)

    async def touch(self, node: SimulatedNode) -> None:
        """Apply a command without effect through `node`. Raises NotProposed and OutcomeUnknown."""
        assert node.raft_node is not None
        self._asked += 1
        command = self.subject.encode(f"touch-{self._asked:04}", CompareAndSet("k0", NEVER, 0))
        await node.raft_node.propose(command, CALL_SECONDS)

    async def read(self, node: SimulatedNode, key: str) -> int:
        """A linearizable read. Raises ReadUnavailable."""
        assert node.raft_node is not None and node.machine is not None
        machine = node.machine
        await node.raft_node.read_index(CALL_SECONDS)
        return machine.value(key)

    def isolate(self, *group: SimulatedNode) -> None:
        """Cut all links between the group and the other nodes, in both directions."""
        inside = {node.id for node in group}
        for one in self.nodes:
            for other in self.nodes:
                if (one in inside) != (other in inside):
                    self.network.cuts.add((one, other))

    def heal(self) -> None:
        self.network.cuts.clear()
        for link in self.network.clogged():
            self.network.unclog(link)

    def judge_history(self) -> None:
        """Check that the history is linearizable and that no request was executed twice."""
        if (violation := check(self.workload.history, RegisterModel())) is not None:
            self.checkers.violate(str(violation))

    def assert_clean(self) -> None:
        """Raises Violated."""
        if self.checkers.violations:
            recent = "\n  ".join(self.trace.recent)
            raise Violated(f"{self.checkers.violations[0]}\nseed {self.seed}, {self.trace}\n  {recent}")

    def _watch(self, node: SimulatedNode) -> None:
        assert node.machine is not None
        node.machine.on_applied = lambda entry, chain: self.checkers.applied(node.id, entry, chain)
        node.machine.on_effect = self.checkers.took_effect

    def _failed(self, node: SimulatedNode, failure: BaseException) -> None:
        self.checkers.violate(f"{node.id} stopped itself: {type(failure).__name__}: {failure}")

    def _tick(self) -> None:
        self.ticks += 1
        self.checkers.look()
        self.loop.after(TICK_SECONDS, self._tick)


def play(
    story: Callable[[Cluster], Coroutine[Any, Any, None]],
    *,
    size: int = 3,
    seed: int = 1,
    weather: Weather | None = None,
    tail_entries: int = 10_000,
    prepare: Callable[[Cluster], None] = lambda cluster: None,
) -> Cluster:
    """Run one scenario, and check all invariants and the history. `prepare` is called before anything runs.
    Raises Violated."""
    with memory_folder() as folder:
        cluster = Cluster(folder, seed, size, weather, tail_entries)

        async def whole() -> None:
            prepare(cluster)
            cluster.start()
            await story(cluster)
            await cluster.workload.stop()

        cluster.run(whole())
        if not cluster.checkers.violations:
            cluster.judge_history()
        cluster.assert_clean()
        return cluster


def _follows(node: SimulatedNode, leader: SimulatedNode) -> bool:
    return node.raft_node is not None and node.raft_node.status().leader_id == leader.id


@contextmanager
def memory_folder() -> Iterator[Path]:
    """A folder in memory if possible: snapshot files need not be on a real disk."""
    memory = Path("/dev/shm")
    with TemporaryDirectory(dir=memory if memory.is_dir() else None) as folder:
        yield Path(folder)


@contextmanager
def _silence() -> Iterator[None]:
    """Disable logging: formatting the messages would cost more than the simulation."""
    before = logging.root.manager.disable
    logging.disable(logging.CRITICAL)
    try:
        yield
    finally:
        logging.disable(before)
