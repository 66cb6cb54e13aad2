"""Whole clusters in which a node is started with an older copy of its disk."""

import asyncio

import pytest

from raft.core.witness import Witness
from tests.simulation.cluster import Cluster, Violated, play
from tests.simulation.node import DiskCopy, SimulatedNode
from tests.simulation.registers import Write
from tests.simulation.rollbacks import SAVED_SECONDS, keep_evidence

pytestmark = pytest.mark.slow


async def copied(cluster: Cluster) -> tuple[SimulatedNode, SimulatedNode, SimulatedNode, DiskCopy]:
    """The leader, a follower whose disks were copied, the third node, and the copy."""
    leader = await cluster.followed()
    victim, third = (node for node in cluster.nodes.values() if node is not leader)
    await cluster.settled()
    return leader, victim, third, victim.copy_disks()


async def recovered(cluster: Cluster, victim: SimulatedNode, value: int) -> None:
    await cluster.until(lambda: victim.has_whole_disk and victim.is_running)
    await cluster.followed()
    await cluster.settled()
    assert await cluster.read(victim, "k0") == value


def test_under_the_same_leader_it_loses_its_vote_catches_up_and_gets_it_back() -> None:
    async def story(cluster: Cluster) -> None:
        leader, victim, third, copy = await copied(cluster)
        await cluster.ask(leader, Write("k0", 1))
        await cluster.settled()
        victim.crash()
        victim.roll_back(copy)
        victim.start()
        await recovered(cluster, victim, 1)
        await asyncio.sleep(SAVED_SECONDS)
        third.crash()
        await cluster.ask(leader, Write("k0", 2))

    play(story, prepare=keep_evidence)


async def only_the_third_node_is_up(cluster: Cluster) -> None:
    """It lacks the last write, but has heard of an earlier one that the copy lacks."""
    leader, victim, third, copy = await copied(cluster)
    await cluster.ask(leader, Write("k0", 1))
    await asyncio.sleep(SAVED_SECONDS)
    third.crash()
    await cluster.ask(leader, Write("k0", 2))
    victim.crash()
    leader.crash()
    victim.roll_back(copy)
    victim.start()
    third.start()
    await asyncio.sleep(6.0)
    assert cluster.leader() is None
    leader.start()
    await recovered(cluster, victim, 2)


async def only_the_old_leader_knows(cluster: Cluster) -> None:
    """All nodes start at once, but its messages take a second to get through."""
    leader, victim, third, copy = await copied(cluster)
    third.crash()
    await cluster.ask(leader, Write("k0", 2))
    await asyncio.sleep(SAVED_SECONDS)
    victim.crash()
    leader.crash()
    victim.roll_back(copy)
    cluster.isolate(leader)
    cluster.start()
    await asyncio.sleep(1.0)
    cluster.heal()
    await recovered(cluster, victim, 2)


def test_a_peer_that_lacks_the_last_writes_does_not_get_its_vote() -> None:
    play(only_the_third_node_is_up, prepare=keep_evidence)


def test_writes_are_lost_without_the_evidence(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Witness, "acknowledgements", lambda witness: ())
    with pytest.raises(Violated, match="leader completeness"):
        play(only_the_third_node_is_up, prepare=keep_evidence)


@pytest.mark.parametrize("seed", range(3))
def test_a_restarted_node_waits_for_the_only_peer_with_evidence(seed: int) -> None:
    play(only_the_old_leader_knows, seed=seed, prepare=keep_evidence)


def test_writes_are_lost_without_the_wait_after_a_start(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Witness, "is_waiting", False)
    with pytest.raises(Violated, match="leader completeness"):
        play(only_the_old_leader_knows, prepare=keep_evidence)
