"""Clusters without work, whose clocks run slower. All times are simulated."""

import asyncio
from collections.abc import Callable, Coroutine
from contextlib import suppress
from dataclasses import replace
from typing import Any

import pytest

from lms_cluster.node.node import REST_FACTOR
from raft import Message, ReadUnavailable, RequestVote
from tests.simulation.cluster import Cluster, play
from tests.simulation.node import TICK_SECONDS, SimulatedNode
from tests.simulation.registers import Write

pytestmark = pytest.mark.slow

ELECTION_SECONDS = 20 * TICK_SECONDS
"""The longest election timeout of a node that is awake."""
HEARTBEATS_PER_SECOND = 10
SEEDS = range(3)

Story = Callable[[Cluster, SimulatedNode, list[SimulatedNode]], Coroutine[Any, Any, None]]


def at_rest(story: Story, seed: int = 1, size: int = 3, never_rests: str = "") -> None:
    """`story` gets the leader and the followers after a quiet time, whose length depends on the seed."""

    def prepare(cluster: Cluster) -> None:
        for node in cluster.nodes.values():
            node.keep_evidence()
            if node.id != never_rests:
                node.config = replace(node.config, rest_factor=REST_FACTOR)

    async def whole(cluster: Cluster) -> None:
        leader = await cluster.followed()
        await asyncio.sleep(5 + cluster.random.random())
        await story(cluster, leader, [node for node in cluster.nodes.values() if node is not leader])

    play(whole, seed=seed, size=size, prepare=prepare)


async def messages_within(cluster: Cluster, seconds: float) -> list[Message]:
    sent: list[Message] = []
    check = cluster.network.on_send

    def record(message: Message) -> None:
        sent.append(message)
        check(message)

    cluster.network.on_send = record
    await asyncio.sleep(seconds)
    cluster.network.on_send = check
    return sent


def has_campaign(messages: list[Message]) -> bool:
    return any(isinstance(message, RequestVote) for message in messages)


@pytest.mark.parametrize("size", [2, 3, 5])
def test_each_follower_gets_one_heartbeat_a_second_and_nobody_campaigns(size: int) -> None:
    async def story(cluster: Cluster, leader: SimulatedNode, followers: list[SimulatedNode]) -> None:
        sent = await messages_within(cluster, 50)
        assert len(sent) == pytest.approx(2 * 50 * len(followers), rel=0.04)
        assert not has_campaign(sent)

    at_rest(story, size=size)


@pytest.mark.parametrize("seed", SEEDS)
def test_the_first_write_and_read_on_any_node_wait_for_no_tick(seed: int) -> None:
    async def story(cluster: Cluster, leader: SimulatedNode, followers: list[SimulatedNode]) -> None:
        for value, node in enumerate([leader, *followers]):
            async with asyncio.timeout(TICK_SECONDS):
                await cluster.ask(node, Write("k", value))
            await asyncio.sleep(5)
            async with asyncio.timeout(TICK_SECONDS):
                assert await cluster.read(node, "k") == value
            await asyncio.sleep(5)

    at_rest(story, seed)


@pytest.mark.parametrize("seed", SEEDS)
def test_requests_at_any_moment_of_resting_and_waking_start_no_campaign(seed: int) -> None:
    async def story(cluster: Cluster, leader: SimulatedNode, followers: list[SimulatedNode]) -> None:
        sent = asyncio.create_task(messages_within(cluster, 40))
        while not sent.done():
            await asyncio.sleep(cluster.random.expovariate(1))
            node = cluster.random.choice([leader, *followers])
            await (cluster.touch(node) if cluster.random.random() < 0.3 else cluster.read(node, "k"))
        assert not has_campaign(sent.result())

    at_rest(story, seed)


@pytest.mark.parametrize("seed", SEEDS)
def test_the_campaign_after_a_killed_leader_begins_as_soon_as_in_a_busy_cluster(seed: int) -> None:
    async def story(cluster: Cluster, leader: SimulatedNode, followers: list[SimulatedNode]) -> None:
        leader.crash()
        for node in followers:
            assert node.raft_node is not None
            node.raft_node.peer_disconnected(leader.id)
        assert has_campaign(await messages_within(cluster, 14 * TICK_SECONDS))
        await cluster.elected(2 * ELECTION_SECONDS)

    at_rest(story, seed)


@pytest.mark.parametrize("seed", SEEDS)
def test_a_silent_leader_is_replaced_within_ten_seconds_and_steps_down(seed: int) -> None:
    async def story(cluster: Cluster, leader: SimulatedNode, followers: list[SimulatedNode]) -> None:
        cluster.isolate(leader)
        await cluster.until(lambda: any(node.leads for node in followers), REST_FACTOR * ELECTION_SECONDS)
        assert not leader.leads

    at_rest(story, seed)


@pytest.mark.parametrize("seed", SEEDS)
def test_a_silent_leader_is_replaced_within_two_seconds_of_a_request_to_a_follower(seed: int) -> None:
    async def story(cluster: Cluster, leader: SimulatedNode, followers: list[SimulatedNode]) -> None:
        cluster.isolate(leader)
        reading = asyncio.create_task(cluster.read(followers[0], "k"))
        await cluster.until(lambda: any(node.leads for node in followers), 2 * ELECTION_SECONDS)
        with suppress(ReadUnavailable):
            await reading

    at_rest(story, seed)


@pytest.mark.parametrize("name", ["n1", "n2", "n3"])
def test_a_node_of_an_earlier_release_keeps_getting_all_heartbeats(name: str) -> None:
    async def story(cluster: Cluster, leader: SimulatedNode, followers: list[SimulatedNode]) -> None:
        sent = await messages_within(cluster, 10)
        assert len(sent) == pytest.approx(2 * 10 * HEARTBEATS_PER_SECOND * len(followers), rel=0.02)
        assert not has_campaign(sent)

    at_rest(story, never_rests=name)


@pytest.mark.parametrize("seed", SEEDS)
def test_the_leader_stays_while_a_follower_restarts_and_then_rests_again(seed: int) -> None:
    async def story(cluster: Cluster, leader: SimulatedNode, followers: list[SimulatedNode]) -> None:
        followers[0].crash()
        await asyncio.sleep(seed)
        followers[0].start()
        await asyncio.sleep(5)
        assert leader.leads
        assert len(await messages_within(cluster, 10)) <= 2 * 11 * len(followers)

    at_rest(story, seed)


def test_the_cluster_is_awake_while_one_node_is_observed() -> None:
    async def story(cluster: Cluster, leader: SimulatedNode, followers: list[SimulatedNode]) -> None:
        assert followers[0].raft_node is not None
        with followers[0].raft_node.observed():
            sent = await messages_within(cluster, 10)
        assert len(sent) >= 2 * 8 * HEARTBEATS_PER_SECOND * len(followers)
        assert not has_campaign(sent)

    at_rest(story)
