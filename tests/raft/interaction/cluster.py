"""Machines and the messages between them. Nothing happens without a command."""

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import replace

from raft import (
    Config,
    Entry,
    HardState,
    Index,
    InstallSnapshot,
    Membership,
    Message,
    Node,
    PeerMistake,
    Ready,
    Role,
    Snapshot,
)
from tests.raft.core.disk import Disk, log_of_terms
from tests.raft.interaction.machine import Machine
from tests.raft.interaction.rendering import message_line, ready_lines

ROUNDS_MAX = 60


class Cluster:
    """`output` collects the lines of the current command."""

    def __init__(self) -> None:
        self.machines: dict[str, Machine] = {}
        self.output: list[str] = []
        self._flying: list[Message] = []
        self._applied: dict[Index, Entry] = {}
        self._requests = 0

    def add(self, config: Config, membership: Membership | None, term: int, terms: tuple[int, ...]) -> None:
        """Add a machine that founded its cluster with `membership`, has the stored `term`, and a log with one
        entry per term in `terms`. Without a membership, it is a new machine."""
        if membership is None:
            disk = Disk.blank()
        else:
            base = Snapshot(0, 0, membership)
            disk = Disk(HardState(term), log_of_terms(*terms), base=base)
        self.machines[config.node_id] = Machine(config, disk)

    def node(self, name: str) -> Node:
        node = self.machines[name].node
        assert node is not None, f"{name} is down"
        return node

    def up(self, names: Iterable[str]) -> list[str]:
        return [name for name in names if self.machines[name].node is not None]

    def next_request(self) -> int:
        self._requests += 1
        return self._requests

    def tick(self, name: str) -> None:
        with self._telling_changes(name):
            self.node(name).tick()

    def hand_out(self, name: str) -> None:
        """Send the messages that may leave immediately, and start the write."""
        machine = self.machines[name]
        assert self.node(name).has_ready(), f"{name} has nothing to do"
        with self._telling_changes(name):
            ready = machine.hand_out()
        self.output.append(f"{name} is ready:")
        self.output += [f"  {line}" for line in ready_lines(ready)]
        self._send(machine, ready.messages)

    def persist(self, name: str) -> None:
        """Finish the write, send the messages that depend on it, and apply committed entries."""
        machine = self.machines[name]
        assert machine.under_way is not None, f"{name} writes nothing"
        self._check_applied(machine.under_way)
        with self._telling_changes(name):
            left = machine.persist()
        self._send(machine, left)

    def in_flight(self) -> list[Message]:
        """Oldest first."""
        return list(self._flying)

    def deliver(self, messages: list[Message], *, again: bool = False, silently: bool = False) -> None:
        """With `again`, a copy stays in flight."""
        if not again:
            self._remove(messages)
        for message in messages:
            if self.machines[message.to].node is None:
                self.output.append(f"lost, {message.to} is down: {message_line(message)}")
                continue
            if not silently:
                self.output.append(f"{message.to} receives {message_line(message)}")
            self._step(message)

    def drop(self, messages: list[Message]) -> None:
        self._remove(messages)
        for message in messages:
            self.output.append(f"dropped {message_line(message)}")
            if isinstance(message, InstallSnapshot) and self.up([message.from_]):
                self.node(message.from_).snapshot_failed(message.to)

    def stabilize(self, names: list[str]) -> None:
        """Process Readies, writes and messages of these nodes until nothing is left to do."""
        for _ in range(ROUNDS_MAX):
            is_quiet = True
            for name in self.up(names):
                if self.machines[name].under_way is not None:
                    self.persist(name)
                    is_quiet = False
                if self.node(name).has_ready():
                    self.hand_out(name)
                    self.persist(name)
                    is_quiet = False
            among = [m for m in self._flying if m.from_ in names and m.to in names]
            self.deliver(among, silently=True)
            if is_quiet and not among:
                return
        raise AssertionError(f"no rest after {ROUNDS_MAX} rounds")

    def _send(self, machine: Machine, messages: Iterable[Message]) -> None:
        for message in messages:
            if isinstance(message, InstallSnapshot):
                # The state that is transferred is the current one; the core only names the oldest sufficient
                # snapshot.
                self._flying.append(replace(message, snapshot=machine.applied))
            else:
                self._flying.append(message)

    def _step(self, message: Message) -> None:
        with self._telling_changes(message.to):
            try:
                self.node(message.to).step(message)
            except PeerMistake as mistake:
                self.output.append(f"{message.to} drops it: {mistake}")

    def _remove(self, messages: list[Message]) -> None:
        self._flying = [flying for flying in self._flying if not any(flying is m for m in messages)]

    @contextmanager
    def _telling_changes(self, name: str) -> Iterator[None]:
        before = self.machines[name].observed()
        yield
        after = self.machines[name].observed()
        if after == before:
            return
        role, term, leader = after
        what = "follower" + f" of {leader}" * (leader is not None) if role is Role.FOLLOWER else role.value
        self.output.append(f"{name} becomes {what} in term {term}")

    def _check_applied(self, ready: Ready) -> None:
        """State Machine Safety (paper §5.4.3)."""
        for entry in ready.committed:
            assert self._applied.setdefault(entry.index, entry) == entry
