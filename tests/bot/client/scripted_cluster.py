"""Scripted nodes, and clients of them."""

from collections.abc import AsyncIterator

import pytest
import pytest_asyncio

from bot.client import LmsClient, LmsError, NewAnnouncement, failover
from tests.bot.client.scripted_node import ScriptedNode

ID = "request-1"


@pytest_asyncio.fixture
async def nodes() -> AsyncIterator[list[ScriptedNode]]:
    nodes = [ScriptedNode() for _ in range(3)]
    for node in nodes:
        await node.start()
    yield nodes
    for node in nodes:
        await node.stop()


@pytest_asyncio.fixture
async def client(nodes: list[ScriptedNode]) -> AsyncIterator[LmsClient]:
    client = LmsClient({f"n{number}": node.address for number, node in enumerate(nodes)})
    yield client
    await client.close()


@pytest.fixture
def impatient(monkeypatch: pytest.MonkeyPatch) -> None:
    """Gives up soon. An answer that a busy machine delays is still not taken for a lost one."""
    monkeypatch.setattr(failover, "RETRY_SECONDS", 1.0)


def requests(nodes: list[ScriptedNode]) -> list[object]:
    return [request for node in nodes for request in node.requests]


async def refusal_of_a_write(client: LmsClient) -> LmsError:
    with pytest.raises(LmsError) as caught:
        await client.as_user("token").post(ID, NewAnnouncement(text="Hello."))
    return caught.value
