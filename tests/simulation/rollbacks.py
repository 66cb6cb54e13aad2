"""Copies the disks of running nodes, as a snapshot of a virtual machine does, and later puts a copy back."""

from random import Random
from typing import Final

from raft import NodeId
from tests.simulation.checkers import agrees
from tests.simulation.cluster import Cluster
from tests.simulation.disk import LogDisk
from tests.simulation.node import DiskCopy, SimulatedNode

SAVED_SECONDS = 1.5
"""By then every node has stored what the leader knows."""
ROLLED_BACK: Final = "disk rolled back"
COPIES: Final = 0.1
ROLLBACKS: Final = 0.3
"""Probabilities per step."""


class Rollbacks:
    """Only those that Raft tolerates: as many disks stay whole as after a lost one, and every quorum with the
    node contains a peer that has stored evidence against the copy. The members must not change."""

    def __init__(self, cluster: Cluster, random: Random) -> None:
        self._cluster = cluster
        self._random = random
        self._copies: list[tuple[SimulatedNode, DiskCopy]] = []

    def step(self) -> None:
        random, nodes = self._random, list(self._cluster.nodes.values())
        node = random.choice(nodes)
        if node.has_whole_disk and (not self._copies or random.random() < COPIES):
            self._copies.append((node, node.copy_disks()))
        if not self._copies or random.random() >= ROLLBACKS or any(node.is_rolled_back for node in nodes):
            return
        node, copy = random.choice(self._copies)
        if node.has_whole_disk and self._is_tolerated(node, copy.log):
            node.crash(power_is_lost=True)
            node.roll_back(copy)
            if random.random() < 0.5:
                node.start()  # before its peers notice that it was gone
            self._cluster.fault(ROLLED_BACK, f"{node.id} to {copy.log.last_index()}")

    def _is_tolerated(self, victim: SimulatedNode, copy: LogDisk) -> bool:
        nodes = self._cluster.nodes.values()
        whole = [node for node in nodes if node.has_whole_disk and node is not victim]
        witnesses = {node.id for node in whole if _knows_more(node.log, victim.id, copy)}
        return all(
            agrees(membership, [node.id for node in whole])
            and not agrees(membership, self._cluster.nodes.keys() - witnesses)
            for membership in self._cluster.checkers.memberships_in_force()
        )


def _knows_more(disk: LogDisk, node_id: NodeId, copy: LogDisk) -> bool:
    return any(
        each.node_id == node_id and not copy.holds(each.index, each.log_term)
        for each in disk.evidence().acknowledgements
    )


def keep_evidence(cluster: Cluster) -> None:
    for node in cluster.nodes.values():
        node.keep_evidence()
