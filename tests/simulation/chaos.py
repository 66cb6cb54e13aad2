"""Fault injection, with random probabilities per seed. Only faults that Raft tolerates: a disk is wiped only
while the remaining ones still form every quorum."""

import asyncio
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from random import Random
from typing import Final

from lms_cluster.operator_client import OperationRefused
from protos.lms_pb2 import ChangeMembershipRequest
from raft import Config, Membership, MembershipChange, NodeId
from raft.runtime.raft_node import TransferFailed
from tests.simulation.checkers import agrees
from tests.simulation.cluster import POLL_SECONDS, Cluster
from tests.simulation.network import Weather
from tests.simulation.node import SimulatedNode
from tests.simulation.operators import Operators

RARE, FREQUENT = 0.02, 0.25
OPERATORS_AT_WORK = {"membership change": FREQUENT, "node joins": 0.08, "disk wiped": 0.1, "crash": 0.1}
CLASSROOM = 0.02


@dataclass(frozen=True, slots=True)
class Profile:
    """`faults` contains the probability of each kind of fault per step. `clock_rates` and `disk_seconds` are
    per node."""

    size: int
    spare: int
    seconds: float
    clients: int
    keys: int
    pause_seconds: float
    weather: Weather
    faults: dict[str, float]
    restarts: float
    """The probability per step that a node starts again."""
    clock_rates: tuple[float, ...]
    disk_seconds: tuple[float, ...]
    tail_entries: int
    config: Config
    """For all nodes. Some limits are so small that every batch is split."""
    has_classroom: bool
    """Use the real classroom as the state machine. Slow, so only rarely."""
    keeps_evidence: bool = False
    has_rollbacks: bool = False
    has_files: bool = False


def draw_profile(random: Random, kinds: tuple[str, ...]) -> Profile:
    """Each seed omits most kinds of faults, because some bugs only show without others. In some, operators
    change the membership all the time, while nodes lose their disks and are down for long."""
    size = random.choice((1, 2, 3, 3, 3, 4, 5, 5, 7))
    spare = random.choice((0, 0, 1, 2, 3)) if size < 7 else 0
    is_skewed = random.random() < 0.4
    is_slow = random.random() < 0.3
    faults = {kind: random.choice((RARE, 0.08, FREQUENT)) if random.random() < 0.4 else 0.0 for kind in kinds}
    weather = Weather(
        loss=random.choice((0.0, 0.0, 0.02, 0.1, 0.3)),
        duplicate=random.choice((0.0, 0.0, 0.05, 0.2)),
        replay=random.choice((0.0, 0.0, 0.01, 0.05)),
        slow=random.choice((0.0, 0.0, 0.02, 0.2)),
        delay_seconds=random.choice((0.0005, 0.002, 0.01, 0.05)),
        reorders=random.random() < 0.5,
        through_wire=random.random() < 0.2,
        stream_break=random.choice((0.0, 0.01, 0.05)),
    )
    if has_operators := random.random() < 0.25:
        weather = Weather(duplicate=random.choice((0.0, 0.3)))
        faults = dict.fromkeys(kinds, 0.0) | OPERATORS_AT_WORK
        spare = max(1, spare)
    return Profile(
        size=size,
        spare=spare,
        seconds=random.uniform(6.0, 24.0),
        clients=random.randint(1, 4),
        keys=random.randint(1, 4),
        pause_seconds=0.01 if has_operators else random.choice((0.01, 0.1, 0.4)),
        weather=weather,
        faults=faults,
        restarts=0.05 if has_operators else 0.3,
        clock_rates=tuple(random.uniform(0.5, 2.0) if is_skewed else 1.0 for _ in range(size + spare)),
        disk_seconds=tuple(
            random.choice((0.001, 0.02, 0.2)) if is_slow else 0.001 for _ in range(size + spare)
        ),
        tail_entries=10_000 if has_operators else random.choice((5, 20, 200)),
        config=Config(
            "",
            entries_bytes_max=random.choice((1, 1 if has_operators else 200, 1 << 20)),
            inflight_messages_max=random.choice((1, 2, 64)),
            applying_bytes_max=random.choice((1, 4 << 20)),
            uncommitted_bytes_max=random.choice((500, 64 << 20)),
        ),
        has_classroom=random.random() < CLASSROOM,
    )


TRANSFER_SECONDS: Final = 3.0


class Chaos:
    """Each method in FAULTS injects one fault, and returns False if that is not possible now."""

    def __init__(self, cluster: Cluster, profile: Profile, random: Random) -> None:
        self._cluster = cluster
        self._network = cluster.network
        self._profile = profile
        self._random = random
        self.operators = Operators(cluster, random)
        self.is_over = False
        self._wipes = 0
        self._change: MembershipChange | None = None
        """What an operator is asking for."""
        self._unknown: set[MembershipChange] = set()
        """Changes with an unknown outcome."""
        for node in cluster.nodes.values():
            node.change_membership = self.operators.change_membership
            node.on_join_refused = self._join_refused

    def step(self) -> None:
        """Inject a fault, or repair one now and then."""
        for kind, inject in FAULTS.items():
            if self._random.random() < self._profile.faults[kind]:
                detail = inject(self)
                if detail is not None:
                    self._cluster.fault(kind, detail)
        for node in self._cluster.nodes.values():
            if node.process is None and self._random.random() < self._profile.restarts:
                node.start()
        if self._random.random() < 0.15:
            self._cluster.heal()
        for node in self._cluster.nodes.values():
            if node.speed.is_hung and self._random.random() < 0.3:
                node.unhang()

    # Processes

    def crash(self) -> str | None:
        return self._down(power_is_lost=False)

    def lose_power(self) -> str | None:
        return self._down(power_is_lost=True)

    def crash_all(self) -> str | None:
        for node in self._cluster.running():
            node.crash(power_is_lost=self._random.random() < 0.5)
        return "everybody"

    def stall(self) -> str | None:
        node = self._any()
        if node is None or node.process is None:
            return None
        node.process.stall(self._cluster.loop, self._random.uniform(0.1, 3.0))
        return node.id

    # Disks

    def hang_disk(self) -> str | None:
        if (node := self._any()) is None:
            return None
        node.hang()
        return node.id

    def slow_disk(self) -> str | None:
        if (node := self._any()) is None:
            return None
        node.speed.seconds = self._random.choice((0.001, 0.001, 0.01, 0.1, 0.4))
        return node.id

    def fail_disk(self) -> str | None:
        if (node := self._any()) is None:
            return None
        node.fail_next_write()
        return node.id

    def wipe_disk(self) -> str | None:
        leader = self._cluster.leader() if self._random.random() < 0.3 else None
        node = leader or self._random.choice(list(self._cluster.nodes.values()))
        if not self._may_wipe(node):
            return None
        node.crash(power_is_lost=True)
        self._wipes += 1
        others = [other for other in self._cluster.nodes.values() if other is not node and other.log.node_id]
        if self._wipes % 4 == 0 and others and not self._profile.has_classroom:
            oldest = min(others, key=lambda other: other.log.last_index())
            node.use_folder_of(oldest)
            for other in others:
                other.crash()  # so that nobody contradicts the two
            for each in (node, oldest):
                each.start()
            return f"{node.id}, and replaced by that of {oldest.id}"
        node.wipe()
        if self._random.random() < 0.5:
            node.start()  # before its peers notice
        return node.id

    # Links

    def partition(self) -> str | None:
        names = list(self._cluster.nodes)
        if len(names) < 2:
            return None
        group = self._random.sample(names, self._random.randint(1, len(names) - 1))
        self._cluster.isolate(*(self._cluster.nodes[name] for name in group))
        return " ".join(sorted(group))

    def cut_one_way(self) -> str | None:
        if (link := self._any_link()) is None:
            return None
        self._network.cuts.add(link)
        return f"{link[0]}>{link[1]}"

    def mute(self) -> str | None:
        """A node that can receive but not send, or the reverse."""
        names = list(self._cluster.nodes)
        if len(names) < 2:
            return None
        victim, is_deaf = self._random.choice(names), self._random.random() < 0.5
        for other in names:
            if other != victim:
                self._network.cuts.add((other, victim) if is_deaf else (victim, other))
        return f"{victim} {'hears nothing' if is_deaf else 'is not heard'}"

    def clog(self) -> str | None:
        """Links are blocked one by one, and released in a different order."""
        if (link := self._any_link()) is None:
            return None
        self._network.clog(link)
        clogged = self._network.clogged()
        if len(clogged) > 3 or self._random.random() < 0.3:
            self._network.unclog(self._random.choice(clogged))
        return f"{link[0]}>{link[1]}"

    # Operators

    def transfer(self) -> str | None:
        leader = self._cluster.leader()
        if leader is None or leader.raft_node is None:
            return None
        target = self._random.choice([None, *self._cluster.nodes])
        self._begin(leader, lambda: _transfer(leader, target))
        return f"{leader.id} to {target}"

    def change_membership(self) -> str | None:
        now = self._membership()
        if self._change is not None or now.is_joint or (change := self._draw_change(now)) is None:
            return None
        self._change = change
        for name in change.remove:
            self._cluster.nodes[name].joins = False
        self._cluster.loop.create_task(self._ask_for(change))
        return f"{change}"

    def join(self) -> str | None:
        """A new node, or one that was removed, joins with an empty disk."""
        members = self._membership().members
        nodes = [node for node in self._cluster.nodes.values() if node.id not in members and not node.joins]
        if not members or not nodes or self._change is not None:
            return None
        removed = [node for node in nodes if node.log.last_index()]
        node = self._random.choice(removed or nodes)
        if not self._may_wipe(node):
            return None
        node.crash(power_is_lost=True)
        node.wipe()
        node.speed.seconds = self._random.choice((0.002, 0.05))
        node.joins = True
        node.start()
        if self._random.random() < 0.5:
            self._cluster.loop.create_task(self._crash_while_copying(node))
        return node.id

    def _draw_change(self, now: Membership) -> MembershipChange | None:
        random = self._random
        others = [name for name, node in self._cluster.nodes.items() if not node.joins]
        strangers = [name for name in others if name not in now.members]
        joins, goes = [], []
        if strangers and random.random() < 0.7:
            joins = random.sample(strangers, random.randint(1, len(strangers)))
        promoted = [name for name in now.learners if name in others and random.random() < 0.7]
        if len(now.voters) + len(promoted) > 1 and random.random() < 0.5:
            goes = random.sample(now.voters, random.randint(1, max(1, len(now.voters) - 1)))
        if not (joins or promoted or goes) or len(now.voters) + len(promoted) <= len(goes):
            return None
        learners = tuple((name, f"{name}:1") for name in sorted(joins))
        return MembershipChange(learners, tuple(promoted), tuple(goes))

    # Conditions

    def _down(self, power_is_lost: bool) -> str | None:
        if (node := self._any()) is None:
            return None
        node.crash(power_is_lost)
        return node.id

    async def _crash_while_copying(self, node: SimulatedNode) -> None:
        """While the node that joins copies the log."""
        run = node.run
        while node.run == run and not (node.log.hard_state().synced or self.is_over):
            if node.log.last_index() and self._random.random() < 0.1:
                node.crash()
                return
            await asyncio.sleep(POLL_SECONDS)

    def _join_refused(self, node: SimulatedNode) -> None:
        if node.joins:
            self._cluster.checkers.violate(f"{node.id} may not join, although nobody has removed it")

    def _membership(self) -> Membership:
        """The leader's; empty without a leader."""
        leader = self._cluster.leader()
        return leader.raft_node.status().membership if leader and leader.raft_node else Membership()

    def _any(self) -> SimulatedNode | None:
        running = self._cluster.running()
        return self._random.choice(running) if running else None

    def _any_link(self) -> tuple[NodeId, NodeId] | None:
        names = list(self._cluster.nodes)
        if len(names) < 2:
            return None
        one, other = self._random.sample(names, 2)
        return one, other

    def _whole(self) -> set[NodeId]:
        """Nodes whose disks have everything that they ever acknowledged."""
        return {node.id for node in self._cluster.nodes.values() if node.has_whole_disk}

    def _may_wipe(self, victim: SimulatedNode) -> bool:
        """Whether the remaining nodes form every quorum that is or may soon be in force."""
        whole = self._whole() - {victim.id}
        in_force = self._cluster.checkers.memberships_in_force()
        memberships = [*in_force, *self.operators.memberships_asked_for()]
        return all(agrees(membership, whole) for membership in memberships)

    def _begin(self, node: SimulatedNode, call: Callable[[], object]) -> None:
        """Run an operator's call in the node's own process."""
        assert node.process is not None
        self._cluster.loop.spawn(node.process, call())  # type: ignore[arg-type]

    async def _ask_for(self, change: MembershipChange) -> None:
        since = self._cluster.loop.now
        request = ChangeMembershipRequest(
            add_learners=dict(change.add_learners), promote=change.promote, remove=change.remove
        )
        asked_by_another = self.operators.is_under_way(request)
        try:
            await self.operators.change_membership(request)
        except OperationRefused as refused:
            if refused.reason == "OUTCOME_UNKNOWN":
                self._unknown.add(change)
            elif change not in self._unknown and not asked_by_another:
                self._cluster.checkers.deny(change, since)
        self._change = None


async def _transfer(leader: SimulatedNode, target: NodeId | None) -> None:
    assert leader.raft_node is not None
    with suppress(TransferFailed):
        await leader.raft_node.transfer_leadership(target, TRANSFER_SECONDS)


FAULTS: Final[dict[str, Callable[[Chaos], str | None]]] = {
    "crash": Chaos.crash,
    "power lost": Chaos.lose_power,
    "all crash": Chaos.crash_all,
    "event loop stalled": Chaos.stall,
    "disk hung": Chaos.hang_disk,
    "disk slowed": Chaos.slow_disk,
    "disk failed": Chaos.fail_disk,
    "disk wiped": Chaos.wipe_disk,
    "partition": Chaos.partition,
    "cut one way": Chaos.cut_one_way,
    "mute or deaf": Chaos.mute,
    "link clogged": Chaos.clog,
    "leadership transfer": Chaos.transfer,
    "membership change": Chaos.change_membership,
    "node joins": Chaos.join,
}
