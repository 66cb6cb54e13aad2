"""Elections and leadership transfers in whole clusters."""

import asyncio
from typing import Any

import pytest

from raft import MembershipChange, Message, OutcomeUnknown, ReadUnavailable, Role, TimeoutNow
from raft.runtime.raft_node import TransferFailed
from tests.seeds import seeds
from tests.simulation.cluster import Cluster, play
from tests.simulation.network import Weather
from tests.simulation.node import TICK_SECONDS, SimulatedNode
from tests.simulation.registers import Add, Write

pytestmark = pytest.mark.slow

ELECTION_SECONDS = 20 * TICK_SECONDS
"""The longest election timeout."""


def term_of(node: SimulatedNode) -> int:
    assert node.raft_node is not None
    return node.raft_node.status().term


async def serves(cluster: Cluster, nodes: list[SimulatedNode], seconds: float) -> None:
    """Check that a write through one of `nodes` is acknowledged in time."""
    end = cluster.loop.now + seconds
    while cluster.loop.now < end:
        for node in nodes:
            if node.leads:
                try:
                    async with asyncio.timeout(end - cluster.loop.now):
                        await cluster.ask(node, Write("served", 1))
                except OutcomeUnknown, TimeoutError:
                    continue
                return
        await asyncio.sleep(TICK_SECONDS)
    raise AssertionError(f"nothing was served within {seconds} s")


@pytest.mark.parametrize("direction", ["deaf", "mute"])
@pytest.mark.parametrize("seed", range(3))
def test_a_leader_cut_off_one_way_steps_down_and_the_rest_go_on_within_three_timeouts(
    direction: str, seed: int
) -> None:
    async def story(cluster: Cluster) -> None:
        leader = await cluster.elected()
        others = [node for node in cluster.nodes.values() if node is not leader]
        for other in others:
            cluster.network.cuts.add((other.id, leader.id) if direction == "deaf" else (leader.id, other.id))
        await serves(cluster, others, 3 * ELECTION_SECONDS)
        await cluster.until(lambda: not leader.leads, 3 * ELECTION_SECONDS)
        cluster.heal()
        await serves(cluster, others, 3 * ELECTION_SECONDS)

    play(story, size=3 if seed % 2 else 5, seed=seed)


def test_a_cut_between_the_leader_and_one_follower_changes_no_leader() -> None:
    async def story(cluster: Cluster) -> None:
        leader = await cluster.elected()
        term = term_of(leader)
        follower = next(node for node in cluster.nodes.values() if node is not leader)
        for link in ((leader.id, follower.id), (follower.id, leader.id)):
            cluster.network.cuts = {link}
            await asyncio.sleep(10 * ELECTION_SECONDS)
            assert leader.leads
        cluster.heal()
        await asyncio.sleep(10 * ELECTION_SECONDS)
        assert leader.leads
        assert term_of(leader) == term

    play(story)


@pytest.mark.parametrize("polls_first", [True, False], ids=["polling", "not polling"])
def test_a_follower_that_is_heard_and_hears_nothing_disturbs_nobody(polls_first: bool) -> None:
    """It sends vote requests all the time. Nodes with an active leader refuse them and ignore their term."""

    async def story(cluster: Cluster) -> None:
        leader = await cluster.followed()
        term = term_of(leader)
        deaf = next(node for node in cluster.nodes.values() if node is not leader)
        if not polls_first:
            _skip_the_poll(deaf)
        for node in cluster.nodes.values():
            if node is not deaf:
                cluster.network.cuts.add((node.id, deaf.id))
        await asyncio.sleep(10 * ELECTION_SECONDS)
        assert leader.leads
        assert term_of(leader) == term
        await cluster.ask(leader, Write("x", 1))

    play(story, size=5)


def test_a_node_in_and_out_every_half_timeout_changes_neither_leader_nor_term() -> None:
    async def story(cluster: Cluster) -> None:
        leader = await cluster.elected()
        term = term_of(leader)
        restless = next(node for node in cluster.nodes.values() if node is not leader)
        for _ in range(200):
            cluster.isolate(restless)
            await asyncio.sleep(ELECTION_SECONDS / 4)
            cluster.heal()
            await asyncio.sleep(ELECTION_SECONDS / 4)
        assert leader.leads
        assert {term_of(node) for node in cluster.nodes.values()} == {term}

    play(story)


@pytest.mark.parametrize("seed", range(3))
def test_with_half_the_nodes_not_polling_before_a_vote_the_cluster_still_elects_and_serves(
    seed: int,
) -> None:
    async def story(cluster: Cluster) -> None:
        await cluster.elected()
        for node in list(cluster.nodes.values())[:2]:
            _skip_the_poll(node)
        for _ in range(4):
            leader = await cluster.elected()
            leader.crash()
            rest = [node for node in cluster.nodes.values() if node.is_running]
            await serves(cluster, rest, 10 * ELECTION_SECONDS)
            leader.start()
            await asyncio.sleep(2 * ELECTION_SECONDS)

    play(story, size=5, seed=seed)


def _skip_the_poll(node: SimulatedNode) -> None:
    """Simulates a version without PreVote."""
    assert node.raft_node is not None
    core: Any = node.raft_node._task.node._core
    original = core.become_candidate

    def campaign_at_once(*, pre_vote: bool, leadership_transfer: bool = False) -> None:
        original(pre_vote=False, leadership_transfer=leadership_transfer)

    core.become_candidate = campaign_at_once


@pytest.mark.parametrize("seed", range(3))
def test_leadership_goes_to_the_one_named_under_writes_and_nothing_is_lost(seed: int) -> None:
    async def story(cluster: Cluster) -> None:
        leader = await cluster.elected()
        cluster.workload.start(clients=4, keys=2, pause_seconds=0.01)
        for _ in range(5):
            target = next(node for node in cluster.nodes.values() if node is not leader)
            assert leader.raft_node is not None
            assert await leader.raft_node.transfer_leadership(target.id, 5.0) == target.id
            assert (await cluster.elected()) is target
            leader = target

    play(story, seed=seed)


def test_a_lagging_target_is_first_brought_up_to_date() -> None:
    async def story(cluster: Cluster) -> None:
        leader = await cluster.elected()
        target = next(node for node in cluster.nodes.values() if node is not leader)
        cluster.isolate(target)
        for number in range(200):
            await cluster.ask(leader, Write("x", number))
        cluster.heal()
        assert leader.raft_node is not None
        assert await leader.raft_node.transfer_leadership(target.id, 5.0) == target.id

    play(story)


@pytest.mark.parametrize("hopeless", ["dead", "learner", "self", "stranger"])
def test_a_hopeless_target_leaves_the_leader_serving(hopeless: str) -> None:
    async def story(cluster: Cluster) -> None:
        leader = await cluster.elected()
        assert leader.raft_node is not None
        target = {"self": leader.id, "stranger": "n9"}.get(hopeless, "n4")
        if hopeless == "learner":
            cluster.add_node("n4").start()
            await leader.raft_node.change_membership(MembershipChange(add_learners=(("n4", "n4"),)), 5.0)
        elif hopeless == "dead":
            victim = next(node for node in cluster.nodes.values() if node is not leader)
            victim.crash()
            target = victim.id
        with pytest.raises(TransferFailed):
            await leader.raft_node.transfer_leadership(target, 5.0)
        assert leader.leads
        await cluster.ask(leader, Write("x", 1))

    play(story)


def test_two_transfers_at_once_end_with_one_leader_that_serves() -> None:
    async def story(cluster: Cluster) -> None:
        leader = await cluster.elected()
        assert leader.raft_node is not None
        one, other = (node for node in cluster.nodes.values() if node is not leader)
        await asyncio.gather(
            leader.raft_node.transfer_leadership(one.id, 5.0),
            leader.raft_node.transfer_leadership(other.id, 5.0),
            return_exceptions=True,
        )
        successor = await cluster.elected()
        await cluster.ask(successor, Write("x", 1))

    play(story)


@pytest.mark.parametrize("seed", range(3))
def test_a_timeout_now_of_a_term_that_is_over_is_ignored(seed: int) -> None:
    async def story(cluster: Cluster) -> None:
        late: list[Message] = []
        leader = await cluster.elected()
        target = next(node for node in cluster.nodes.values() if node is not leader)
        late.append(TimeoutNow(leader.id, target.id, term_of(leader)))
        leader.crash()
        successor = await cluster.elected()
        term = term_of(successor)
        endpoint = cluster.network.endpoints[target.id]
        endpoint.receive(late[0])
        await asyncio.sleep(3 * ELECTION_SECONDS)
        assert successor.leads
        assert term_of(successor) == term

    play(story, seed=seed)


@pytest.mark.parametrize("seed", seeds(3))
def test_a_timeout_now_after_the_transfer_was_given_up_costs_no_acknowledged_write(seed: int) -> None:
    async def story(cluster: Cluster) -> None:
        leader = await cluster.elected()
        target = next(node for node in cluster.nodes.values() if node is not leader)
        cluster.workload.start(clients=3, keys=2, pause_seconds=0.01)
        for _ in range(5):
            await asyncio.sleep(1.0)
            leader = await cluster.elected()
            cluster.network.endpoints[target.id].receive(TimeoutNow(leader.id, target.id, term_of(leader)))
        await cluster.elected()

    play(story, seed=seed)


@pytest.mark.parametrize("starts", [50, pytest.param(1000, marks=pytest.mark.long)])
def test_seven_nodes_elect_a_leader_within_five_timeouts(starts: int) -> None:
    """In 99.9 % of 1000 cold starts, with message delay and loss."""
    late = 0
    for seed in range(starts):

        async def story(cluster: Cluster) -> None:
            nonlocal late
            try:
                await cluster.elected(5 * ELECTION_SECONDS)
            except AssertionError:
                late += 1

        play(story, size=7, seed=seed, weather=Weather(loss=0.05, delay_seconds=0.01))
    assert late <= 1


def test_a_stopped_leader_hands_over_instead_of_being_missed() -> None:
    async def story(cluster: Cluster) -> None:
        leader = await cluster.elected()
        before = cluster.loop.now
        await leader.stop()
        successor = await cluster.elected()
        await cluster.ask(successor, Add("x", 1))
        assert cluster.loop.now - before < ELECTION_SECONDS / 2, "they waited for a timeout"

    play(story)


def test_a_leader_alone_tells_readers_that_it_cannot_serve_them() -> None:
    async def story(cluster: Cluster) -> None:
        leader = await cluster.elected()
        cluster.isolate(leader)
        with pytest.raises(ReadUnavailable):
            await cluster.read(leader, "x")
        assert leader.raft_node is not None
        assert leader.raft_node.status().role is not Role.LEADER

    play(story)
