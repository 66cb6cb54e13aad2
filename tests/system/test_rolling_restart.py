"""All nodes restarted one after another while people work: it costs a client nothing but a retry."""

import asyncio
import itertools

import pytest

from bot.client import LmsClient, Submission
from lms_cluster.dev_cluster.cluster import LocalCluster, restart_all
from tests.system.conftest import connect
from tests.system.handing_in import new_assignment, texts_of
from tests.world import sign_in

CLIENTS = 3


async def work(client: LmsClient, assignment: str, number: int, stop: asyncio.Event) -> int:
    """Posts and reads until told to stop; gives how often it posted. Any failed call fails it."""
    token = await sign_in(client, ("ada", "linus", "edsger")[number % 3])
    for count in itertools.count():
        if stop.is_set():
            return count
        text = f"{number}-{count}"
        posted = await client.as_user(token).submit(f"rolling-{text}", assignment, text, ())
        assert (await client.as_user(token).get(Submission, posted.item.id)).text == text
    raise AssertionError


async def test_a_rolling_restart_fails_no_call_and_needs_no_election_by_timeout(
    cluster: LocalCluster, client: LmsClient, capsys: pytest.CaptureFixture[str]
) -> None:
    clients = [connect(cluster) for _ in range(CLIENTS)]
    stop = asyncio.Event()
    assignment = await new_assignment(client)
    tasks = [asyncio.create_task(work(each, assignment, number, stop)) for number, each in enumerate(clients)]
    stopped = max(cluster.nodes.keys() - {cluster.wait_for_leader()})
    await asyncio.to_thread(cluster.node(stopped).stop)
    await asyncio.to_thread(restart_all, cluster)
    stop.set()
    posted = await asyncio.gather(*tasks)
    await asyncio.to_thread(cluster.wait_equal_state)

    assert capsys.readouterr().out.partition("restarting ")[2].startswith(stopped)
    views = [cluster.status(node_id) for node_id in cluster.nodes]
    elections = [dict(view.elections) for view in views if view]  # each counts since its own restart
    assert sum(each["timeout"] for each in elections) == 0
    assert sum(each["transfer"] for each in elections) >= 1
    expected = {f"{number}-{count}": 1 for number, counts in enumerate(posted) for count in range(counts)}
    assert await texts_of(client, await sign_in(client, "grace")) == expected
    for each in clients:
        await each.close()
