"""Operators and joining nodes, who change the membership with the real code of `lmsctl`. They retry on any
node, and some replies are lost."""

import asyncio
from asyncio import Task
from random import Random
from typing import Final

from lms_cluster.api.admin_service import MembershipChanges, remaining_change
from lms_cluster.api.limits import Deadline
from lms_cluster.errors import LmsError
from lms_cluster.operator_client import TRANSIENT, Attempts
from protos.lms_pb2 import ChangeMembershipRequest
from raft import Membership, MembershipChange
from tests.simulation.checkers import agrees
from tests.simulation.cluster import POLL_SECONDS, Cluster
from tests.simulation.node import SimulatedNode
from tests.simulation.process import PROCESS, Process

CLIENT_SECONDS: Final = 5.0
NODE_SECONDS: Final = 3.0
PATIENCE_SECONDS: Final = (1.0, 3.0, 10.0)
PAUSE_SECONDS: Final = 0.2
LOST_REPLIES: Final = 0.1


class Operators:
    def __init__(self, cluster: Cluster, random: Random) -> None:
        self.are_paused = False
        """They send no new requests."""
        self._cluster = cluster
        self._random = random
        self._requests: list[tuple[Process | None, ChangeMembershipRequest]] = []
        """With the process of a joining node."""
        self._calls: list[tuple[Process, Membership, Task[str]]] = []

    def memberships_asked_for(self) -> list[Membership]:
        """Memberships that running leaders may still change to. They must refuse the others: those of which
        the nodes with complete disks form no quorum."""
        self._requests = [each for each in self._requests if not (each[0] and each[0].is_dead)]
        self._calls = [call for call in self._calls if not (call[0].is_dead or call[2].done())]
        asked = [membership for _, membership, _ in self._calls]
        for node in self._cluster.running():
            asked += [result for _, request in self._requests if (result := _result(node, request))]
        whole = {node.id for node in self._cluster.nodes.values() if node.log.hard_state().synced}
        return [membership for membership in asked if agrees(membership, whole)]

    def is_under_way(self, request: ChangeMembershipRequest) -> bool:
        """Whether a node is still working on a call with the same result, even if its caller has died."""
        results = [_result(node, request) for node in self._cluster.running()]
        return any(
            asked in results and not (process.is_dead or call.done()) for process, asked, call in self._calls
        )

    async def change_membership(self, request: ChangeMembershipRequest) -> None:
        """As `OperatorClient.change_membership`. Raises OperationRefused."""
        asking = PROCESS.get(), request
        self._requests.append(asking)
        try:
            await self._change(request, self._random.choice(PATIENCE_SECONDS))
        finally:
            self._requests = [each for each in self._requests if each is not asking]

    async def _change(self, request: ChangeMembershipRequest, seconds: float) -> None:
        attempts = Attempts()
        end = self._cluster.loop.now + seconds
        while self._cluster.loop.now < end:
            for node in self._in_order():
                if self.are_paused or node.process is None or node.raft_node is None:
                    continue
                reason = await self._ask(node, request)
                if not reason:
                    return
                attempts.failed(reason, reason)
                if reason not in TRANSIENT:
                    raise attempts.result
            await asyncio.sleep(PAUSE_SECONDS)
        raise attempts.result

    def _in_order(self) -> list[SimulatedNode]:
        """The leader usually comes first, because the other nodes name it."""
        nodes = list(self._cluster.nodes.values())
        self._random.shuffle(nodes)
        leader = self._cluster.leader()
        return sorted(nodes, key=lambda node: node is not leader) if self._random.random() < 0.8 else nodes

    async def _ask(self, node: SimulatedNode, request: ChangeMembershipRequest) -> str:
        """The reason of the node's refusal; empty if it made the change."""
        process, raft_node = node.process, node.raft_node
        assert process is not None and raft_node is not None

        async def call() -> str:
            try:
                await MembershipChanges(raft_node).change(request, Deadline.after(NODE_SECONDS))
            except LmsError as refusal:
                return refusal.reason
            return ""

        calling = self._cluster.loop.spawn(process, call())
        if asked := _result(node, request):
            self._calls.append((process, asked, calling))
        end = self._cluster.loop.now + CLIENT_SECONDS
        while not (calling.done() or process.is_dead) and self._cluster.loop.now < end:  # noqa: ASYNC110
            await asyncio.sleep(POLL_SECONDS)
        is_answered = calling.done() and self._random.random() >= LOST_REPLIES
        return calling.result() if is_answered else "UNAVAILABLE"


def _result(node: SimulatedNode, request: ChangeMembershipRequest) -> Membership | None:
    """The membership to which the node would change; None if it refuses."""
    assert node.raft_node is not None
    now = node.raft_node.status().membership
    change = MembershipChange(
        tuple(sorted(request.add_learners.items())), tuple(request.promote), tuple(request.remove)
    )
    try:
        return now.changed(remaining_change(change, now))
    except ValueError:
        return None
