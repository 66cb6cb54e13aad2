"""Every node killed at once, and started again in any order: nothing acknowledged is gone, tokens work."""

import signal

import pytest

from bot.client import LmsClient, LmsError
from lms_cluster.dev_cluster.cluster import LocalCluster
from tests.query_client import Queries
from tests.system.conftest import connect
from tests.world import sign_in


async def test_all_nodes_killed_at_once_come_back_in_any_order(
    cluster: LocalCluster, client: LmsClient
) -> None:
    token = await sign_in(client, "ada")
    asked: list[str] = []
    n1, n2, n3 = cluster.nodes
    for number, order in enumerate([(n1, n2, n3), (n2, n3, n1), (n3, n1, n2)]):
        text = f"question {number}"
        await Queries(client.as_user(token)).ask_staff(f"restart-{number}", text)
        asked.append(text)
        for process in cluster.nodes.values():
            process.signal(signal.SIGKILL)
        for process in cluster.nodes.values():
            process.wait(seconds=10)
        for node_id in order:
            cluster.node(node_id).start()
        cluster.wait_for_leader()
        found = await Queries(client.as_user(token)).queries()
        assert sorted(query.text for query in found) == sorted(asked)
    cluster.wait_equal_state()


async def test_a_minority_cannot_write_and_says_that_nothing_was_saved(
    cluster: LocalCluster, client: LmsClient
) -> None:
    token = await sign_in(client, "ada")
    _, *others = cluster.nodes
    for node_id in others:
        cluster.node(node_id).kill()
    with pytest.raises(LmsError) as refusal:
        await Queries(client.as_user(token)).ask_staff("minority-1", "Anyone?")
    assert refusal.value.reason in ("NO_QUORUM", "OUTCOME_UNKNOWN")
    for node_id in others:
        cluster.node(node_id).start()
    cluster.wait_for_leader()
    receipt = await Queries(client.as_user(token)).ask_staff("minority-1", "Anyone?")
    found = [query.text for query in await Queries(client.as_user(token)).queries()]
    assert found.count("Anyone?") == 1
    assert receipt.item.text == "Anyone?"


async def test_a_token_logged_out_is_refused_by_every_node_at_once(
    cluster: LocalCluster, client: LmsClient
) -> None:
    clients = [connect(cluster, node_id) for node_id in cluster.nodes]
    for round_ in range(6):
        token = await sign_in(client, "ada")
        await clients[round_ % 3].as_user(token).logout()
        for each in clients:
            with pytest.raises(LmsError) as refusal:
                await each.as_user(token).account()
            assert refusal.value.reason == "SESSION_ENDED"
    for each in clients:
        await each.close()
