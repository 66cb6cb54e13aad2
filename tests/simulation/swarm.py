"""Runs one seed: a cluster with random faults and clients. Then a random quorum is repaired, and must make
progress. Then everything is repaired, and all nodes must reach the same state."""

import asyncio
from collections import Counter
from contextlib import nullcontext
from dataclasses import dataclass, replace
from pathlib import Path
from random import Random
from typing import Final

from raft import Config, NodeId, NotProposed, OutcomeUnknown, ReadUnavailable
from tests.simulation.chaos import FAULTS, Chaos, Profile, draw_profile
from tests.simulation.checkers import agrees
from tests.simulation.classroom import Grades
from tests.simulation.cluster import Cluster, Violated, memory_folder
from tests.simulation.file_nodes import FileNodes
from tests.simulation.file_users import FileUsers
from tests.simulation.linearizability import Operation
from tests.simulation.node import SimulatedNode
from tests.simulation.registers import Read, Registers
from tests.simulation.rollbacks import Rollbacks

STEP_SECONDS: Final = 0.25
WITH_ROLLBACKS: Final = 0.3
"""The share of seeds in which disks are rolled back, and the members stay the same."""
RECOVERY_SECONDS_MAX: Final = 60.0
"""The simulated time in which a repaired quorum must make progress, about sixty election timeouts."""


@dataclass(frozen=True, slots=True)
class Report:
    """The result of one seed. Two runs were identical if `events` and `digest` are equal."""

    seed: int
    ticks: int
    events: int
    digest: int
    operations: int
    faults: Counter[str]
    violation: str
    """Empty if there was none."""


def run_seed(seed: int, *, defer_commit_index: bool = True, keeps_evidence: bool = True) -> Report:
    """Real nodes defer the commit index, let requests confirm reads, and keep evidence. Seeds that were found
    without that run differently with it. The first argument stands for the first two."""
    random = Random(f"{seed} swarm")
    profile = draw_profile(random, tuple(FAULTS))
    config = replace(
        profile.config, defer_commit_index=defer_commit_index, requests_confirm_reads=defer_commit_index
    )
    profile = replace(profile, config=config)
    profile = replace(profile, keeps_evidence=keeps_evidence)
    if keeps_evidence and not profile.has_classroom and random.random() < WITH_ROLLBACKS:
        faults = profile.faults | {"membership change": 0.0, "node joins": 0.0}
        profile = replace(profile, faults=faults, has_rollbacks=True)
    with memory_folder() as folder:
        return _run(folder, seed, profile, random)


def run_file_seed(seed: int) -> Report:
    """Another series of seeds, with the real classroom and its files. The other faults are rarer, because a
    hand-in takes many steps, and the log is short, so that a node that was away needs a snapshot."""
    random = Random(f"{seed} swarm with files")
    drawn = draw_profile(random, tuple(FAULTS))
    profile = replace(
        drawn,
        clients=1,
        keys=1,
        pause_seconds=1.0,
        faults={kind: share / 4 for kind, share in drawn.faults.items()},
        tail_entries=random.choice((2, 5, 20)),
        config=Config("", defer_commit_index=True, requests_confirm_reads=True),
        has_classroom=True,
        keeps_evidence=True,
        has_files=True,
    )
    with memory_folder() as folder:
        return _run(folder, seed, profile, random)


def _run(folder: Path, seed: int, profile: Profile, random: Random) -> Report:
    subject = Grades() if profile.has_classroom else Registers()
    cluster = Cluster(folder, seed, profile.size, profile.weather, profile.tail_entries, subject)
    for number in range(profile.spare):
        cluster.add_node(f"n{profile.size + number + 1}")
    chaos = Chaos(cluster, profile, random)
    violation = ""
    files = FileUsers(cluster, FileNodes(cluster, folder)) if profile.has_files else None
    try:
        with files.nodes.mounted() if files else nullcontext():
            cluster.run(_live(cluster, profile, chaos, random, files))
        if not cluster.checkers.violations:
            cluster.judge_history()
        cluster.assert_clean()
    except Violated as found:
        violation = str(found)
    return Report(
        seed,
        cluster.ticks,
        cluster.trace.events,
        cluster.trace.digest,
        len(cluster.workload.history) + (len(files.handed_in) if files else 0),
        cluster.trace.faults,
        violation,
    )


async def _live(
    cluster: Cluster, profile: Profile, chaos: Chaos, random: Random, files: FileUsers | None
) -> None:
    nodes = cluster.nodes.values()
    for node, rate, seconds in zip(nodes, profile.clock_rates, profile.disk_seconds, strict=True):
        node.clock_rate, node.speed.seconds = rate, seconds
        node.config = replace(profile.config, node_id=node.id)
        if profile.keeps_evidence:
            node.keep_evidence()
        node.start()
    cluster.workload.start(profile.clients, profile.keys, profile.pause_seconds)
    if files:
        cluster.workload.add(files.run)
        await cluster.until(lambda: files.has_begun, 10 * RECOVERY_SECONDS_MAX)
    end = cluster.loop.now + profile.seconds
    rollbacks = Rollbacks(cluster, random)
    while cluster.loop.now < end:
        await asyncio.sleep(STEP_SECONDS)
        chaos.step()
        if profile.has_rollbacks:
            rollbacks.step()
        if files:
            files.nodes.step()
    if files:
        files.nodes.calm_down()
    chaos.is_over = chaos.operators.are_paused = True
    healed = _heal_quorum(cluster, chaos, random)
    await _progress(cluster, healed, "a quorum healed, and the cluster did not come to work again")
    _heal_all(cluster)
    chaos.operators.are_paused = False
    await cluster.workload.stop()
    everybody = list(cluster.nodes.values())
    await _progress(cluster, everybody, "everything healed, and the cluster did not come to work again")
    await _joined(cluster)
    await _equal(cluster)
    await _read_all(cluster, profile.keys)
    if files:
        leader = (await cluster.elected()).raft_node
        assert leader is not None
        await files.judge([cluster.nodes[name] for name in sorted(leader.status().membership.members)])


def _heal_quorum(cluster: Cluster, chaos: Chaos, random: Random) -> list[SimulatedNode]:
    """Repair enough nodes with complete disks for every membership that may be in force, and nothing else."""
    memberships = [*cluster.checkers.memberships_in_force(), *chaos.operators.memberships_asked_for()]
    candidates = [node for node in cluster.nodes.values() if node.has_whole_disk]
    for membership in memberships:
        if not agrees(membership, [node.id for node in candidates]):
            cluster.checkers.violate(f"too many disks are incomplete for {membership}\n{_states(cluster)}")
            return []
    random.shuffle(candidates)
    healed: list[SimulatedNode] = []
    while not all(agrees(membership, [node.id for node in healed]) for membership in memberships):
        healed.append(candidates.pop())
    names = {node.id for node in healed}
    cluster.fault("quorum heals", " ".join(sorted(names)))
    _heal(cluster, names)
    return healed


def _heal_all(cluster: Cluster) -> None:
    cluster.trace.note(cluster.loop.now, "everything heals")
    cluster.heal()
    _heal(cluster, set(cluster.nodes))


def _heal(cluster: Cluster, names: set[NodeId]) -> None:
    network = cluster.network
    network.calm |= names
    network.cuts -= {link for link in network.cuts if names.issuperset(link)}
    for link in network.clogged():
        if names.issuperset(link):
            network.unclog(link)
    for node in cluster.nodes.values():
        if node.id in names:
            node.speed.seconds = 0.001
            node.calm_down()
            if node.process is None:
                node.start()


async def _progress(cluster: Cluster, healed: list[SimulatedNode], promise: str) -> None:
    """Wait until a write through one of the repaired nodes succeeds."""
    end = cluster.loop.now + RECOVERY_SECONDS_MAX
    while cluster.loop.now < end:
        for node in healed:
            if not node.is_running:
                if node.process is None:
                    node.start()
                continue
            try:
                await cluster.touch(node)
            except NotProposed, OutcomeUnknown:
                continue
            return
        await asyncio.sleep(STEP_SECONDS)
    cluster.checkers.violate(f"{promise}\n{_states(cluster)}")


async def _joined(cluster: Cluster) -> None:
    """Wait until every node that was told to join has a vote."""
    end = cluster.loop.now + RECOVERY_SECONDS_MAX
    joining = {node.id for node in cluster.nodes.values() if node.joins}
    while cluster.loop.now < end:
        leader = cluster.leader()
        if leader and leader.raft_node and joining <= {*leader.raft_node.status().membership.voters}:
            return
        await asyncio.sleep(STEP_SECONDS)
    cluster.checkers.violate(f"everything healed, and not all of {joining} have a vote\n{_states(cluster)}")


async def _equal(cluster: Cluster) -> None:
    """Wait until every member has applied everything, and every voter is synced."""
    end = cluster.loop.now + RECOVERY_SECONDS_MAX
    behind: list[str] = ["nobody leads"]
    while cluster.loop.now < end:
        if (leader := cluster.leader()) is not None and leader.raft_node is not None:
            status = leader.raft_node.status()
            members = [cluster.nodes[name] for name in status.membership.members]
            behind = [node.id for node in members if not _has_caught_up(node, status.commit_index)]
            if not behind and not status.membership.is_joint and status.commit_index == status.last_index:
                return
        await asyncio.sleep(STEP_SECONDS)
    promise = f"everything healed, and not all came to hold the same: {behind}"
    cluster.checkers.violate(f"{promise}\n{_states(cluster)}")


def _states(cluster: Cluster) -> str:
    return "\n".join(
        f"  {node.id} {node.raft_node.status() if node.raft_node is not None else 'is down'}"
        for node in cluster.nodes.values()
    )


def _has_caught_up(node: SimulatedNode, commit_index: int) -> bool:
    """Whether its state is up to date. The checkers compare the content."""
    return (
        node.machine is not None
        and node.machine.applied().index == commit_index
        and node.log.hard_state().synced
    )


async def _read_all(cluster: Cluster, keys: int) -> None:
    """Read the final value of every key, as part of the history."""
    for number in range(keys):
        key, invoked_at = f"k{number}", cluster.workload.now
        for _ in range(20):
            if (leader := cluster.leader()) is not None:
                try:
                    value = await cluster.read(leader, key)
                except ReadUnavailable:
                    continue
                returned_at = cluster.workload.now
                cluster.workload.history.append(Operation("last", invoked_at, returned_at, Read(key), value))
                break
            await asyncio.sleep(STEP_SECONDS)
