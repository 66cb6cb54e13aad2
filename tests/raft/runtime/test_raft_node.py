"""Real clusters: results are correct while nodes crash, return, hang and fail."""

import asyncio
import threading
from collections.abc import AsyncIterator, Sequence
from pathlib import Path

import pytest

from raft import (
    Config,
    Entry,
    NotProposed,
    OutcomeUnknown,
    ReadUnavailable,
    StorageFailed,
)
from raft.runtime.pending_requests import QUEUED_BYTES_MAX
from raft.runtime.raft_node import Applied
from tests.raft.runtime.cluster import CALL_SECONDS, TICK_SECONDS, Cluster, RunningNode
from tests.raft.runtime.faults import FaultyStore, disk
from tests.waiting import DEADLINE_SECONDS, eventually

pytestmark = pytest.mark.slow

ELECTION_SECONDS_MAX = 2 * Config("n1").election_ticks * TICK_SECONDS


@pytest.fixture
async def cluster(tmp_path: Path) -> AsyncIterator[Cluster]:
    async with Cluster(tmp_path) as three:
        yield three


@pytest.fixture
async def alone(tmp_path: Path) -> AsyncIterator[RunningNode]:
    """A cluster of one node, on a faulty disk."""
    async with Cluster(tmp_path, size=1) as cluster:
        await cluster.kill("n1")
        await cluster.start("n1", FaultyStore)
        node = await cluster.leader()
        await node.raft_node.read_index(CALL_SECONDS)  # nothing is under way any more
        yield node


async def all_hold(cluster: Cluster, commands: Sequence[bytes]) -> None:
    """Wait until every running node has applied these commands exactly once, in the same order."""
    await eventually(
        lambda: all(set(commands) <= set(node.memory.commands) for node in cluster.nodes.values())
    )
    longest = max((node.memory.commands for node in cluster.nodes.values()), key=len)
    for node in cluster.nodes.values():
        assert node.memory.commands == longest[: len(node.memory.commands)]


async def test_three_nodes_agree_on_one_leader(cluster: Cluster) -> None:
    leader = await cluster.leader()
    statuses = [node.raft_node.status() for node in cluster.nodes.values()]
    assert {status.leader_id for status in statuses} == {leader.node_id}


async def test_a_cluster_of_one_serves_by_itself(alone: RunningNode) -> None:
    assert (await alone.propose(b"alone")).response == b"1"
    assert await alone.raft_node.read_index(CALL_SECONDS) > 0


async def test_a_proposal_through_any_node_is_applied_by_all(cluster: Cluster) -> None:
    await cluster.leader()
    for count, node in enumerate(cluster.nodes.values(), start=1):
        assert (await node.propose(node.node_id.encode())).response == b"%d" % count
    await all_hold(cluster, [b"n1", b"n2", b"n3"])


async def test_a_thousand_proposals_at_once_get_a_place_each(cluster: Cluster) -> None:
    await cluster.leader()
    nodes = list(cluster.nodes.values())
    commands = [b"%d" % number for number in range(1000)]
    placed = await asyncio.gather(
        *(nodes[number % 3].propose(command) for number, command in enumerate(commands))
    )
    assert len({applied.index for applied in placed}) == 1000
    assert sorted(int(applied.response) for applied in placed) == list(range(1, 1001))
    await all_hold(cluster, commands)


async def test_the_state_machine_is_told_of_before_the_caller(cluster: Cluster) -> None:
    leader = await cluster.leader()
    told: list[int] = []
    leader.raft_node.on_applied = told.append
    applied = [await leader.propose(b"%d" % number) for number in range(5)]
    assert told[-1] == applied[-1].index == leader.memory.applied().index
    assert told == sorted(set(told))


async def test_the_others_go_on_when_the_leader_dies_and_it_catches_up_when_it_returns(
    cluster: Cluster,
) -> None:
    acknowledged = []
    for round_ in range(3):
        leader = await cluster.leader()
        acknowledged += [b"%d before" % round_, b"%d after" % round_]
        await leader.propose(acknowledged[-2])
        await cluster.kill(leader.node_id)
        await cluster.propose_anywhere(acknowledged[-1])
        await cluster.start(leader.node_id)
        await all_hold(cluster, acknowledged)


async def test_everything_acknowledged_is_there_after_all_were_down_at_once(cluster: Cluster) -> None:
    leader = await cluster.leader()
    commands = [b"%d" % number for number in range(100)]
    await asyncio.gather(*(leader.propose(command) for command in commands))
    for node_id in list(cluster.nodes):
        await cluster.kill(node_id)
    for node_id in ("n3", "n1", "n2"):
        await cluster.start(node_id)
    await all_hold(cluster, commands)
    assert (await (await cluster.leader()).propose(b"more")).response == b"101"


async def test_a_read_through_any_node_never_sees_the_past(cluster: Cluster) -> None:
    await cluster.leader()
    nodes = list(cluster.nodes.values())
    for number in range(150):
        writer, reader = nodes[number % 3], nodes[(number + 1 + number // 3 % 2) % 3]
        applied = await writer.propose(b"%d" % number)
        assert await reader.raft_node.read_index(CALL_SECONDS) >= applied.index
        assert b"%d" % number in reader.memory.commands


async def test_many_readers_at_once_are_all_answered(cluster: Cluster) -> None:
    await cluster.leader()
    nodes = list(cluster.nodes.values())
    applied = await nodes[0].propose(b"written")
    indexes = await asyncio.gather(
        *(nodes[number % 3].raft_node.read_index(CALL_SECONDS) for number in range(600))
    )
    assert min(indexes) >= applied.index


async def test_a_read_survives_the_change_of_leader(cluster: Cluster) -> None:
    leader = await cluster.leader()
    applied = await leader.propose(b"written")
    await cluster.kill(leader.node_id)
    survivors = list(cluster.nodes.values())
    indexes = await asyncio.gather(*(node.raft_node.read_index(30) for node in survivors))
    assert min(indexes) >= applied.index


async def test_without_a_quorum_nothing_is_acknowledged_and_nothing_is_read(cluster: Cluster) -> None:
    leader = await cluster.leader()
    for node_id in [node_id for node_id in cluster.nodes if node_id != leader.node_id]:
        await cluster.kill(node_id)
    with pytest.raises(OutcomeUnknown):
        await leader.raft_node.propose(b"alone", 0.1)
    with pytest.raises(ReadUnavailable):
        await leader.raft_node.read_index(0.1)
    await eventually(lambda: not leader.leads())
    with pytest.raises(NotProposed) as refused:
        await leader.propose(b"alone")
    assert refused.value.reason == "no_leader"
    assert leader.memory.commands == []


async def test_a_leaders_callers_learn_that_another_terms_entry_took_the_place(cluster: Cluster) -> None:
    deposed = await cluster.leader()
    others = [node_id for node_id in cluster.nodes if node_id != deposed.node_id]
    for node_id in others:
        await cluster.kill(node_id)
    waiting = asyncio.create_task(deposed.raft_node.propose(b"never", 60))
    await eventually(lambda: not deposed.leads())
    silent = deposed.raft_node._transport
    await silent.close()  # cut off while the others elect and write
    for node_id in others:
        await cluster.start(node_id)
    await asyncio.gather(*(cluster.nodes[node_id].raft_node.read_index(30) for node_id in others))
    deposed.raft_node._task._peers = None
    silent.start(deposed.raft_node._task.receive, deposed.raft_node._task.receiver.serve)
    with pytest.raises(NotProposed) as lost:
        await waiting
    assert lost.value.reason == "lost"
    await cluster.propose_anywhere(b"later")
    assert b"never" not in deposed.memory.commands


async def test_a_leader_whose_disk_fails_acknowledges_nothing_more_and_another_takes_over(
    cluster: Cluster,
) -> None:
    for node_id in list(cluster.nodes):
        await cluster.kill(node_id)
        await cluster.start(node_id, FaultyStore)
    broken = await cluster.leader()
    await broken.propose(b"acknowledged")
    disk(broken).is_broken = True
    with pytest.raises(OutcomeUnknown):
        await broken.propose(b"in doubt")
    assert isinstance(await broken.raft_node.failed, StorageFailed)
    with pytest.raises(NotProposed, match="stopping"):
        await broken.propose(b"too late")
    with pytest.raises(ReadUnavailable):
        await broken.raft_node.read_index(CALL_SECONDS)
    await cluster.kill(broken.node_id)
    await cluster.propose_anywhere(b"after")
    await all_hold(cluster, [b"acknowledged", b"after"])
    await cluster.start(broken.node_id)
    await all_hold(cluster, [b"acknowledged", b"after"])


async def test_a_disk_that_never_answers_ends_the_node(alone: RunningNode) -> None:
    alone.raft_node._task.disk._hung_ticks = 50
    disk(alone).is_free.clear()
    with pytest.raises(OutcomeUnknown):
        await alone.raft_node.propose(b"in doubt", 60)
    assert isinstance(await asyncio.wait_for(alone.raft_node.failed, DEADLINE_SECONDS), StorageFailed)
    with pytest.raises(NotProposed, match="stopping"):
        await alone.propose(b"too late")
    disk(alone).is_free.set()


async def test_a_state_machine_that_fails_stops_its_node(cluster: Cluster) -> None:
    await cluster.leader()
    node = cluster.nodes["n2"]

    def refuse(entries: Sequence[Entry]) -> list[bytes]:
        raise StorageFailed("no space left")

    node.memory.apply = refuse  # type: ignore[method-assign]
    await cluster.propose_anywhere(b"command")
    assert "no space left" in str(await asyncio.wait_for(node.raft_node.failed, DEADLINE_SECONDS))
    await cluster.propose_anywhere(b"the others carry on")


async def test_while_the_disk_hangs_the_queue_fills_and_more_is_refused_at_once(alone: RunningNode) -> None:
    disk(alone).is_free.clear()
    last_index = alone.raft_node.status().last_index
    in_the_log = asyncio.create_task(alone.propose(b"in the log"))
    await eventually(lambda: alone.raft_node.status().last_index > last_index)
    queued = asyncio.create_task(alone.raft_node.propose(bytes(QUEUED_BYTES_MAX), 0.1))
    await asyncio.sleep(0)
    with pytest.raises(NotProposed) as refused:
        await alone.raft_node.propose(b"one more", 30)
    assert refused.value.reason == "overloaded"
    with pytest.raises(NotProposed):
        await queued
    disk(alone).is_free.set()
    assert (await in_the_log).response == b"1"
    assert (await alone.propose(b"again")).response == b"2"


async def test_a_caller_who_gives_up_is_told_unknown_once_the_node_has_the_proposal(
    alone: RunningNode,
) -> None:
    disk(alone).is_free.clear()
    with pytest.raises(OutcomeUnknown):
        await alone.raft_node.propose(b"patient", 0.1)
    disk(alone).is_free.set()
    await eventually(lambda: alone.memory.commands == [b"patient"])


async def test_stopping_tells_every_caller(alone: RunningNode) -> None:
    disk(alone).is_free.clear()
    last_index = alone.raft_node.status().last_index
    handed = asyncio.create_task(alone.propose(b"handed"))
    await eventually(lambda: alone.raft_node.status().last_index > last_index)
    queued = asyncio.create_task(alone.propose(b"queued"))
    reading = asyncio.create_task(alone.raft_node.read_index(CALL_SECONDS))
    await asyncio.sleep(0)
    stopping = asyncio.create_task(alone.raft_node.stop())
    with pytest.raises(NotProposed):
        await queued
    with pytest.raises(OutcomeUnknown):
        await handed
    with pytest.raises(ReadUnavailable):
        await reading
    disk(alone).is_free.set()
    await stopping
    assert alone.store.last_index() == last_index + 1, "the write under way was finished"


async def test_callers_who_leave_disturb_nobody(cluster: Cluster) -> None:
    leader = await cluster.leader()
    calls = [asyncio.create_task(leader.propose(b"%d" % number)) for number in range(200)]
    await asyncio.sleep(0)
    for call in calls[::2]:
        call.cancel()
    stayed = await asyncio.gather(*calls[1::2])
    assert all(isinstance(applied, Applied) for applied in stayed)


async def test_a_long_apply_does_not_cost_the_leader_its_place(cluster: Cluster) -> None:
    leader = await cluster.leader()
    term = leader.raft_node.status().term
    is_done = threading.Event()
    apply = leader.memory.apply

    def apply_slowly(entries: Sequence[Entry]) -> list[bytes]:
        is_done.wait(30)
        return apply(entries)

    leader.memory.apply = apply_slowly  # type: ignore[method-assign]
    slow = asyncio.create_task(leader.raft_node.propose(b"slow", 30))
    follower = next(node for node in cluster.nodes.values() if node is not leader)
    commit_index = leader.raft_node.status().commit_index
    clock = asyncio.get_running_loop()
    until = clock.time() + 5 * ELECTION_SECONDS_MAX
    proposed = 0
    while clock.time() < until:
        await follower.propose(b"%d" % proposed)
        proposed += 1
    assert leader.raft_node.status().term == term
    assert leader.raft_node.status().commit_index >= commit_index + proposed
    assert not slow.done()
    is_done.set()
    assert (await slow).term == term


async def test_a_stall_of_the_event_loop_does_not_cost_a_term(cluster: Cluster) -> None:
    leader = await cluster.leader()
    term = leader.raft_node.status().term
    cluster.stall(3 * ELECTION_SECONDS_MAX)
    await leader.propose(b"after the stall")
    assert leader.raft_node.status().term == term


async def test_a_pause_before_a_retry_ends_with_the_election(tmp_path: Path) -> None:
    async with Cluster(tmp_path) as cluster:
        leader = await cluster.leader()
        stopped = [node_id for node_id, node in cluster.nodes.items() if node is not leader]
        for node_id in stopped:
            await cluster.kill(node_id)
        await eventually(lambda: leader.raft_node.status().leader_id is None)
        pause = asyncio.create_task(leader.raft_node.pause(3600))
        await cluster.start(stopped.pop())
        await asyncio.wait_for(pause, 60)
        assert leader.raft_node.status().leader_id is not None
