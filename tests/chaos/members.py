"""Faults that need the cluster's cooperation: leadership transfers, membership changes, lost disks and wrong
clocks."""

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from contextlib import suppress
from datetime import timedelta

from lms_cluster.operator_client import OperationRefused
from protos.lms_pb2 import ChangeMembershipRequest
from raft import NodeId
from tests.chaos.cluster import ChaosCluster, State
from tests.chaos.schedule import Fault
from tests.waiting import eventually

SECONDS_MAX = 300.0
"""The timeout for these, while other faults are active. Every new leader restarts a snapshot transfer, so a
large one may only complete after the last fault."""
TRANSFER_SECONDS = 10.0
NOTICED_SECONDS = 2.0
"""After this time, the leader knows that a node is down."""
MISTAKE_SECONDS = 3.0
CLOCK_AHEAD_MAX = timedelta(days=8)
CLOCK = "a clock"
DISK = "a disk"
"""Claimed before deleting a disk: a second lost disk could have the only other copy."""


async def hand_over(fault: Fault, cluster: ChaosCluster, nodes: Sequence[NodeId]) -> bool:
    """Transfer leadership to the last node. Returns whether that succeeded."""
    try:
        await asyncio.to_thread(cluster.local.operator().transfer_leadership, nodes[-1], TRANSFER_SECONDS)
    except OperationRefused:
        return False
    return True


async def replace(fault: Fault, cluster: ChaosCluster, nodes: Sequence[NodeId]) -> bool:
    """The spare node joins with an empty disk. Then the first node is removed and becomes the spare."""
    joiner, leaver = cluster.spare, nodes[0]
    if joiner is None:
        return False
    with cluster.claimed(joiner, leaver) as free:
        if free:
            (voters,) = cluster.voters
            both = voters | {joiner}
            cluster.voters = [voters, both]
            if await _join(fault, cluster, joiner):
                cluster.voters = [both, both - {leaver}]
                await _leave(cluster, leaver)
                cluster.voters = [both - {leaver}]
        return free


async def lose_disk(fault: Fault, cluster: ChaosCluster, nodes: Sequence[NodeId]) -> bool:
    """Delete the first node's disk while it is stopped. It receives its state from the others."""
    victim = nodes[0]
    with cluster.claimed(victim, DISK) as free:
        if free:
            await cluster.kill(victim)
            cluster.wipe(victim)
            await asyncio.sleep(fault.lasts)
            if len(cluster.voters) == 1 and len(cluster.voters[0]) == 3 and fault.lasts > NOTICED_SECONDS:
                await _remove_healthy(cluster, nodes[1])
            cluster.launch(victim)
            if await _patiently(cluster, victim, "is not given its state", _is_synced):
                cluster.states[victim] = State.RUNNING
        return free


async def _remove_healthy(cluster: ChaosCluster, node_id: NodeId) -> None:
    """An operator removes the wrong one of three nodes. Nothing could be saved any more after that."""
    change = ChangeMembershipRequest(remove=[node_id])
    with suppress(OperationRefused):
        await asyncio.to_thread(cluster.local.operator().change_membership, change, MISTAKE_SECONDS)
        cluster.accuse(f"{node_id} could be removed while the disk of another node was lost")


async def wrong_clock(fault: Fault, cluster: ChaosCluster, nodes: Sequence[NodeId]) -> bool:
    """Of one node at a time: if a majority agrees on a wrong time, nobody can notice."""
    ahead = CLOCK_AHEAD_MAX * (2 * fault.strength - 1)
    with cluster.claimed(nodes[0], CLOCK) as free:
        if free:
            with cluster.clock_ahead(nodes[0], ahead):
                await asyncio.sleep(fault.lasts)
        return free


async def _join(fault: Fault, cluster: ChaosCluster, joiner: NodeId) -> bool:
    """Returns whether the node has joined. In half of the faults it is killed on the way, and then joins
    again."""
    cluster.launch(joiner, "--join")
    if fault.strength < 0.5:
        await asyncio.sleep(fault.lasts / 2)
        await cluster.kill(joiner)
        cluster.launch(joiner, "--join")
    joined = await _patiently(cluster, joiner, "does not get a vote", _has_vote)
    if joined:
        cluster.states[joiner] = State.RUNNING
    return joined


async def _leave(cluster: ChaosCluster, leaver: NodeId) -> None:
    cluster.states[leaver] = State.STARTING  # it may end by itself as soon as it hears of it
    if await _patiently(cluster, leaver, "is not removed", _is_removed):
        await cluster.terminate(leaver)
        cluster.set_aside(leaver)


async def _is_removed(cluster: ChaosCluster, node_id: NodeId) -> bool:
    """Retries until the node is removed."""
    change = ChangeMembershipRequest(remove=[node_id])
    try:
        await asyncio.to_thread(cluster.local.operator().change_membership, change)
    except OperationRefused:
        return False
    return True


async def _has_vote(cluster: ChaosCluster, node_id: NodeId) -> bool:
    status = await cluster.status(node_id)
    return status is not None and node_id in status.membership.voters and not status.membership.outgoing


async def _is_synced(cluster: ChaosCluster, node_id: NodeId) -> bool:
    status = await cluster.status(node_id)
    return status is not None and status.synced


async def _patiently(
    cluster: ChaosCluster,
    node_id: NodeId,
    otherwise: str,
    is_done: Callable[[ChaosCluster, NodeId], Awaitable[bool]],
) -> bool:
    """Returns whether it happens in time. `otherwise` is the violation to report."""
    try:
        await eventually(lambda: is_done(cluster, node_id), SECONDS_MAX)
    except TimeoutError:
        words = cluster.local.node(node_id).last_lines(15)
        cluster.accuse(f"{node_id} {otherwise} within {SECONDS_MAX:.0f} s. Its last words:\n{words}")
        return False
    return True
