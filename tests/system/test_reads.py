"""Reads are linearizable through every node."""

from bot.client import LmsClient, Submission
from lms_cluster.dev_cluster.cluster import LocalCluster
from tests.system.conftest import connect
from tests.system.handing_in import new_assignment
from tests.world import sign_in

ROUNDS = 60
"""Ten for each ordered pair of nodes. `./cluster.sh chaos` checks the same for longer."""


async def test_a_read_through_another_node_never_sees_the_past(
    cluster: LocalCluster, client: LmsClient
) -> None:
    clients = [connect(cluster, node_id) for node_id in cluster.nodes]
    assignment, token = await new_assignment(client), await sign_in(client, "ada")
    for number in range(ROUNDS):
        writer, reader = clients[number % 3], clients[(number + 1 + number // 3 % 2) % 3]
        written = await writer.as_user(token).submit(f"linear-{number}", assignment, f"text {number}", ())
        seen = await reader.as_user(token).get(Submission, written.item.id)
        assert seen.text == f"text {number}"
    for each in clients:
        await each.close()
