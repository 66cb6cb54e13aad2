"""Changes the members of a running cluster."""

from raft import Membership, MembershipChange, NotProposed
from tests.raft.runtime.cluster import Cluster, RunningNode
from tests.waiting import eventually

CHANGE_SECONDS = 30.0


async def a_leader(cluster: Cluster) -> RunningNode:
    """Some nodes may not know it yet, because a joining node knows no others."""
    return await eventually(lambda: next((node for node in cluster.nodes.values() if node.leads()), None))


async def change(cluster: Cluster, wanted: MembershipChange) -> Membership:
    """Retry on the current leader until the change is accepted: a learner may have to catch up first."""

    async def accepted() -> Membership | None:
        leader = await a_leader(cluster)
        try:
            return await leader.raft_node.change_membership(wanted, CHANGE_SECONDS)
        except NotProposed:
            return None

    return await eventually(accepted, CHANGE_SECONDS)
