"""An older copy of a disk has helped to elect a leader. Then the node with the lost writes returns, with a
later term than that leader."""

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import suppress

import pytest

from raft import NotProposed, OutcomeUnknown
from tests.simulation.checkers import Checkers
from tests.simulation.cluster import Cluster, play
from tests.simulation.node import SimulatedNode
from tests.simulation.registers import Write
from tests.simulation.rollbacks import SAVED_SECONDS, keep_evidence

pytestmark = pytest.mark.slow

LOST, LATER, LAST = 1, 2, 3
"""Values of a register."""


@pytest.fixture(autouse=True)
def _two_histories(monkeypatch: pytest.MonkeyPatch) -> None:
    """The checkers know only one history."""
    for check in ("appended", "sent", "applied", "took_effect", "look", "observe_commit"):
        monkeypatch.setattr(Checkers, check, lambda *_: None)


async def write(cluster: Cluster, node: SimulatedNode, value: int) -> None:
    await cluster.until(lambda: node.is_running)
    for _ in range(100):
        with suppress(NotProposed, OutcomeUnknown):
            await cluster.ask(node, Write("k0", value))
            return
        await asyncio.sleep(0.1)
    diverged = [each.id for each in cluster.nodes.values() if each.log.evidence().diverged_at]
    raise AssertionError(f"{node.id} accepts no write; diverged: {diverged}")


async def fork(cluster: Cluster, later_writes: int) -> tuple[SimulatedNode, SimulatedNode, SimulatedNode]:
    """The stopped node with the lost writes, and the two that serve. Both histories have writes in term 2."""
    keeper, victim, third = cluster.nodes.values()
    for node in (keeper, third, victim):
        await write(cluster, node, 0)
    copy = victim.copy_disks()
    third.crash()
    for _ in range(3):
        keeper.crash()
        victim.crash()
        keeper.start()
        victim.start()
        for _ in range(3):
            await write(cluster, keeper, LOST)
    await asyncio.sleep(SAVED_SECONDS)
    keeper.crash()
    victim.crash()
    victim.roll_back(copy)
    victim.start()
    third.start()
    for _ in range(later_writes):
        await write(cluster, third, LATER)
    await asyncio.sleep(SAVED_SECONDS)
    assert keeper.log.hard_state().term > third.log.hard_state().term
    return keeper, victim, third


async def while_they_serve(cluster: Cluster, keeper: SimulatedNode, other: SimulatedNode) -> None:
    keeper.start()


async def after_a_power_failure_of_all(cluster: Cluster, keeper: SimulatedNode, other: SimulatedNode) -> None:
    for node in cluster.running():
        node.crash(power_is_lost=True)
    keeper.state.lose_power(cluster.random)
    cluster.start()


async def while_one_is_down(cluster: Cluster, keeper: SimulatedNode, other: SimulatedNode) -> None:
    other.crash()
    keeper.start()
    await asyncio.sleep(5.0)
    assert cluster.leader() is None
    other.start()


@pytest.mark.parametrize("later_writes", [1, 20], ids=["shorter log", "longer log"])
@pytest.mark.parametrize("returns", [while_they_serve, after_a_power_failure_of_all, while_one_is_down])
def test_the_majority_goes_on_and_the_node_keeps_the_lost_writes(
    returns: Callable[[Cluster, SimulatedNode, SimulatedNode], Awaitable[None]],
    later_writes: int,
) -> None:
    async def story(cluster: Cluster) -> None:
        keeper, victim, third = await fork(cluster, later_writes)
        lost = keeper.log.copied()
        await returns(cluster, keeper, third)
        await asyncio.sleep(5.0)
        assert [node.id for node in cluster.nodes.values() if node.log.evidence().diverged_at] == [keeper.id]
        assert await cluster.read(victim, "k0") == LATER
        await write(cluster, third, LAST)
        everything = (1, lost.last_index() + 1, 1 << 30)
        assert keeper.log.entries(*everything) == lost.entries(*everything)

    play(story, prepare=keep_evidence)
