"""/status and /cluster."""

from collections.abc import Awaitable, Callable
from dataclasses import replace

import pytest

from bot.client import LmsClient, NodeStatus, TutorWriter
from bot.client.cluster import TutorServer
from bot.core.i18n import N_, using_language
from bot.core.messages import Role
from tests.bot.commands.chatting import Chat, labels
from tutor.backends.base import LEXICAL_MODEL_NAME

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]
VOTERS = ("n1", "n2", "n3")
GIB = 1 << 30


@pytest.fixture
def servers(client: LmsClient, monkeypatch: pytest.MonkeyPatch) -> dict[str, NodeStatus]:
    """What the client is told of the nodes; a test may change it."""
    leader = NodeStatus(
        "n2",
        "h:2",
        role="leader",
        term=7,
        commit_index=40,
        applied_index=40,
        last_index=41,
        voters=VOTERS,
        learners=("n4",),
        lags={"n1": 1, "n3": 0, "n4": 30},
        disk_free=5 * GIB,
    )
    follower = NodeStatus("n1", "h:1", role="follower", term=7, applied_index=39, voters=VOTERS)
    full = NodeStatus("n3", "h:3", role="follower", term=7, alarms=(N_("the disk is almost full"),))
    new = NodeStatus("n4", "h:4", role="follower", term=7, synced=False)
    nodes = {node.node_id: node for node in (follower, leader, full, new)}

    async def status() -> tuple[NodeStatus, ...]:
        return tuple(nodes.values())

    monkeypatch.setattr(client, "status", status)
    return nodes


async def test_an_administrator_sees_lags_alarms_votes_and_disks(
    chat: Chats, servers: dict[str, NodeStatus]
) -> None:
    root = await chat("root")
    reply = await root.run("cluster")
    lines = reply.text.plain.splitlines()
    assert lines[0] == "4 of 4 course servers are up"
    assert lines[1].startswith("• n1 · Role: follower · Raft term: 7 · Applied: 39 ·")
    details = "Committed: 40 · Last entry: 41 · Free disk: 5.0 GB"
    assert lines[2] == f"• n2 · Role: leader · Raft term: 7 · Applied: 40 · {details}"
    assert any(line.startswith("• n4 · Role: follower · Raft term: 7 · Applied: 0 ·") for line in lines)
    assert "⚠ n3: the disk is almost full" in lines
    assert [line for line in lines if line.startswith("n")] == [
        "n1: 1 entry behind",
        "n4: not synchronized yet, no vote yet, 30 entries behind",
    ]
    assert "Voters: n1, n2, n3" in lines
    assert labels(reply) == ["Transfer to n1", "Transfer to n3", "Refresh"]


async def test_a_server_that_is_away_is_told_and_not_handed_over_to(
    chat: Chats, servers: dict[str, NodeStatus]
) -> None:
    servers["n1"] = NodeStatus("n1", "h:1", error="does not answer")
    reply = await (await chat("root")).run("cluster")
    assert "n1: does not answer" in reply.text.plain.splitlines()
    assert labels(reply) == ["Transfer to n3", "Refresh"]


async def test_without_a_leader_nothing_can_be_handed_over(
    chat: Chats, servers: dict[str, NodeStatus]
) -> None:
    del servers["n2"]
    reply = await (await chat("root")).run("cluster")
    assert reply.text.plain.splitlines()[0].endswith("there is no leader at the moment")
    assert labels(reply) == ["Refresh"]


async def test_only_a_handing_over_is_asked_to_be_confirmed(
    chat: Chats, servers: dict[str, NodeStatus]
) -> None:
    root = await chat("root")
    confirm = root.preview("cluster")
    assert await confirm({"action": None, "node": None}) is None
    card = await root.card("cluster", action="transfer", node=None)
    assert card.text.plain.startswith("Transfer leadership to the most up-to-date server?")


async def test_everybody_else_sees_the_servers_alone(chat: Chats, servers: dict[str, NodeStatus]) -> None:
    ada = await chat("ada")
    assert labels(await ada.run("status")) == ["Refresh"]
    assert Role.STUDENT not in ada.command("cluster").roles


async def test_a_student_sees_only_whether_the_servers_and_the_tutor_work(
    chat: Chats, servers: dict[str, NodeStatus]
) -> None:
    ada = await chat("ada")
    servers["n1"] = replace(servers["n1"], tutor_reachable=True, tutor_model="tutor-15m")
    assert (await ada.run("status")).text.plain.splitlines() == [
        "4 of 4 course servers are up",
        "The tutor is online.",
    ]
    assert "n1      follower  7 " in (await (await chat("root")).run("status")).text.plain


async def test_administrators_see_why_there_are_no_short_answers(
    chat: Chats, servers: dict[str, NodeStatus]
) -> None:
    root = await chat("root")
    for percent, why in ((40, "are ready (40% downloaded)."), (100, "are loaded.")):
        servers["n1"] = replace(
            servers["n1"],
            tutor_reachable=True,
            tutor_writer=TutorWriter.LOADING,
            tutor_writer_percent=percent,
        )
        expected = f"It answers with quotes only until GPT-2 and RoBERTa {why}"
        assert expected in (await root.run("status")).text.plain


async def test_administrators_see_the_tutors_model_mode_and_queue(
    chat: Chats, servers: dict[str, NodeStatus]
) -> None:
    root = await chat("root")
    away = "The tutor is offline; 2 questions are waiting."
    servers["n2"] = replace(servers["n2"], pending_queries=2)
    assert away in (await root.run("status")).text.plain.splitlines()
    servers["n1"] = replace(
        servers["n1"], tutor_reachable=True, tutor_model="tutor-15m", tutor_queue=3, tutor_queue_limit=32
    )
    lines = (await root.run("status")).text.plain.splitlines()
    assert "The tutor is online (tutor-15m); 2 questions are waiting." in lines
    assert "Tutor queue: 3 of 32" in lines
    servers["n1"] = replace(servers["n1"], tutor_generates=True)
    lines = (await root.run("status")).text.plain.splitlines()
    assert "The tutor is online (tutor-15m) and writes its own answers; 2 questions are waiting." in lines
    servers["n1"] = replace(servers["n1"], tutors=(TutorServer("a:1", True, 3, 32), TutorServer("b:2")))
    lines = (await root.run("status")).text.plain.splitlines()
    assert {"Tutor server a:1: queue 3 of 32", "Tutor server b:2: does not answer"} <= set(lines)


async def test_a_tutor_without_a_model_is_called_so_in_the_language_spoken(
    chat: Chats, servers: dict[str, NodeStatus]
) -> None:
    root = await chat("root")
    servers["n1"] = replace(servers["n1"], tutor_reachable=True, tutor_model=LEXICAL_MODEL_NAME)
    assert "The tutor is online (without a language model)" in (await root.run("status")).text.plain
    with using_language("de"):
        assert "Der Tutor ist online (ohne Sprachmodell)" in (await root.run("status")).text.plain
