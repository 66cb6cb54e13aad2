"""The bot uses only nodes that are new enough. `python -m tests.upgrade` runs the code of older ones."""

import grpc
import pytest

from bot.client import LmsClient, NewAnnouncement
from bot.client.cluster import problem_lines
from bot.client.node_versions import RULES_VERSION_MIN, UPGRADE_FIRST
from tests.bot.client.scripted_cluster import ID, client, impatient, nodes, refusal_of_a_write, requests
from tests.bot.client.scripted_node import Answer, Context, ScriptedNode, broken_off, refused

pytestmark = pytest.mark.slow

__all__ = ["client", "impatient", "nodes"]

OLD = RULES_VERSION_MIN - 1
ADVICE = "runs a release that is too old for this bot: upgrade it to 0.10.0 or later"


async def unimplemented(context: Context) -> None:
    await context.abort(grpc.StatusCode.UNIMPLEMENTED, "Method not found!")


REFUSALS = [
    refused(grpc.StatusCode.INVALID_ARGUMENT, "INVALID_FIELD", "Unknown.", {"field 230": "unknown"}),
    refused(grpc.StatusCode.INVALID_ARGUMENT, "UNKNOWN_KIND", "Unknown."),
    refused(grpc.StatusCode.FAILED_PRECONDITION, "NODES_OUTDATED", "First start n3."),
    unimplemented,
]


async def test_a_node_is_asked_for_its_version_once(nodes: list[ScriptedNode], client: LmsClient) -> None:
    for _ in range(5):
        await client.post(ID, NewAnnouncement(text="Hello."))
    assert (len(requests(nodes)), sum(each.status_calls for each in nodes)) == (5, 1)


@pytest.mark.parametrize("version", [0, OLD])
async def test_old_nodes_are_named_and_get_no_request_until_their_upgrade(
    nodes: list[ScriptedNode], client: LmsClient, version: int, caplog: pytest.LogCaptureFixture
) -> None:
    for node in nodes:
        node.rules_version = version
    for _ in range(2):
        error = await refusal_of_a_write(client)
    assert (error.code, error.message, str(error)) == ("UNAVAILABLE", UPGRADE_FIRST, f"n0, n1, n2: {ADVICE}")
    assert caplog.messages.count(f"n1 at {nodes[1].address} {ADVICE}") == 1

    nodes[1].rules_version = RULES_VERSION_MIN
    await client.post(ID, NewAnnouncement(text="Hello."))
    assert [len(each.requests) for each in nodes] == [0, 1, 0]
    nodes[2].rules_version = RULES_VERSION_MIN + 1
    assert f"n0: {ADVICE}" in problem_lines((await client.survey()).problems)


async def test_a_node_that_was_down_at_the_start_is_checked_when_it_answers(
    nodes: list[ScriptedNode], client: LmsClient, impatient: None, monkeypatch: pytest.MonkeyPatch
) -> None:
    for node in nodes:
        await node.stop()
    assert (await refusal_of_a_write(client)).reason == "NO_QUORUM"
    monkeypatch.undo()
    nodes[0].rules_version = OLD
    await nodes[0].start(nodes[0].port)
    assert str(await refusal_of_a_write(client)) == f"n0: {ADVICE}"
    assert not requests(nodes)


@pytest.mark.parametrize("refusal", REFUSALS)
async def test_a_write_is_never_sent_again_without_its_digest(
    nodes: list[ScriptedNode], client: LmsClient, refusal: Answer, caplog: pytest.LogCaptureFixture
) -> None:
    for node in nodes:
        node.script = [refusal]
    error = await refusal_of_a_write(client.agreed_to(7))
    assert (error.code, error.message) == ("UNAVAILABLE", UPGRADE_FIRST)
    assert [each.effects_digest for each in requests(nodes)] == [7]
    await refusal_of_a_write(client)
    assert caplog.text.count("has refused a request") == 1


async def test_a_refusal_does_not_deny_an_attempt_that_may_be_saved(
    nodes: list[ScriptedNode], client: LmsClient
) -> None:
    for node in nodes:
        node.script = [broken_off, REFUSALS[0]]
    assert (await refusal_of_a_write(client)).reason == "OUTCOME_UNKNOWN"
