"""/withdrawmaterial while nodes are upgraded. A transcript has the rest."""

from collections.abc import Awaitable, Callable

import pytest

from bot.client import LmsClient, LmsError, Material, NewMaterial
from lms_cluster.node.replication import Proposer
from tests.bot.client.contract import fresh_id, upload
from tests.bot.commands.chatting import Chat

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]


async def test_it_waits_until_all_nodes_know_the_command(
    chat: Chats, client: LmsClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    file = await upload(client, grace.token, "raft.md", b"A leader leads.")
    material = (
        await client.as_user(grace.token).post(fresh_id(), NewMaterial(title="Raft", file=file))
    ).item.id
    monkeypatch.setattr(Proposer, "outdated_nodes", lambda proposer: ["n2"])
    with pytest.raises(LmsError, check=lambda error: error.reason == "NODES_OUTDATED"):
        await grace.run("withdrawmaterial", material=material)
    assert (await client.as_user(ada.token).get(Material, material)).id == material
    monkeypatch.undo()
    await grace.run("withdrawmaterial", material=material)
    with pytest.raises(LmsError, match="no material"):
        await client.as_user(ada.token).get(Material, material)
