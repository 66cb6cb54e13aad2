"""What operators learn about a call whose outcome is unknown."""

import asyncio
from collections.abc import AsyncIterator, Callable, Sequence
from typing import Any

import grpc
import pytest

from bot.client import LmsClient, LmsError
from lms_cluster import operator_client
from lms_cluster.classroom.rules_versions import RULES_VERSION
from lms_cluster.operator_client import OperationRefused, OperatorClient
from protos import lms_pb2 as lms
from protos.lms_pb2_grpc import AdminServiceServicer, add_AdminServiceServicer_to_server
from tests.bot.client.scripted_node import Answer, broken_off, no_quorum, refused, silent, well
from tests.unreachable import UNREACHABLE

Context = grpc.aio.ServicerContext[Any, Any]

SECONDS = 60.0
SHORT_SECONDS = 1.0
"""For calls that are retried until their time is up."""
unconfirmed = refused(grpc.StatusCode.UNKNOWN, "OUTCOME_UNKNOWN", "I could not confirm that it was saved.")
impossible = refused(grpc.StatusCode.FAILED_PRECONDITION, "IMPOSSIBLE", "The membership does not allow that.")
no_secret = refused(grpc.StatusCode.UNAUTHENTICATED, "NO_SECRET", "This is for the cluster's operators.")

CALLS: dict[str, Callable[[OperatorClient, float], object]] = {
    "change": lambda client, seconds: client.change_membership(
        lms.ChangeMembershipRequest(remove=["n2"]), seconds
    ),
    "transfer": lambda client, seconds: client.transfer_leadership("n2", seconds),
    "transfer to any": lambda client, seconds: client.transfer_leadership("", seconds),
    "reset": lambda client, seconds: client.reset_administrator("root", bytes(32), seconds),
    "reset time": lambda client, seconds: client.reset_time("request-1", seconds),
    "bootstrap": lambda client, seconds: client.bootstrap(lms.BootstrapRequest(username="root"), seconds),
}


class ScriptedAdmin(AdminServiceServicer):
    """Answers each call with the next entry of `script`, and the last one again and again."""

    def __init__(self) -> None:
        self.script: Sequence[Answer] = (well,)
        self.calls = 0
        self.address = ""

    async def _play(self, context: Context) -> None:
        self.calls += 1
        await self.script[min(self.calls, len(self.script)) - 1](context)

    async def GetClusterStatus(  # noqa: N802
        self, request: lms.GetClusterStatusRequest, context: Context
    ) -> lms.GetClusterStatusResponse:
        return lms.GetClusterStatusResponse(rules_version=RULES_VERSION)

    async def ChangeMembership(  # noqa: N802
        self, request: lms.ChangeMembershipRequest, context: Context
    ) -> lms.ChangeMembershipResponse:
        await self._play(context)
        return lms.ChangeMembershipResponse()

    async def TransferLeadership(  # noqa: N802
        self, request: lms.TransferLeadershipRequest, context: Context
    ) -> lms.TransferLeadershipResponse:
        await self._play(context)
        return lms.TransferLeadershipResponse(leader_id="n2")

    async def ResetAdministrator(  # noqa: N802
        self, request: lms.ResetAdministratorRequest, context: Context
    ) -> lms.ResetAdministratorResponse:
        await self._play(context)
        return lms.ResetAdministratorResponse()

    async def ResetTime(self, request: lms.ResetTimeRequest, context: Context) -> lms.ResetTimeResponse:  # noqa: N802
        await self._play(context)
        return lms.ResetTimeResponse()

    async def Bootstrap(self, request: lms.BootstrapRequest, context: Context) -> lms.BootstrapResponse:  # noqa: N802
        await self._play(context)
        return lms.BootstrapResponse()


@pytest.fixture
async def node(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[ScriptedAdmin]:
    monkeypatch.setattr(operator_client, "TRY_SECONDS", SECONDS)
    node = ScriptedAdmin()
    server = grpc.aio.server()
    add_AdminServiceServicer_to_server(node, server)
    node.address = f"127.0.0.1:{server.add_insecure_port('127.0.0.1:0')}"
    await server.start()
    yield node
    await server.stop(None)


FIRST = {"unconfirmed": unconfirmed, "silent": silent, "broken": broken_off}
LATER = {"no quorum": no_quorum, "refused": impossible, "secret": no_secret}
# Every pair of answers for one call, one pair for every other: they share the code that tries again.
UNKNOWN = [("change", first, later) for first in FIRST for later in LATER]
UNKNOWN += [(call, "unconfirmed", "refused") for call in CALLS if call != "change"]


@pytest.mark.slow
@pytest.mark.parametrize(("call", "first", "later"), UNKNOWN)
async def test_an_unknown_outcome_stays_unknown(
    node: ScriptedAdmin, call: str, first: str, later: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    if first == "silent":
        monkeypatch.setattr(operator_client, "TRY_SECONDS", 0.3)
    node.script = (FIRST[first], LATER[later])
    client = OperatorClient({"n1": node.address, "n2": UNREACHABLE}, None)
    with pytest.raises(OperationRefused, match="may or may not take effect") as failure:
        await asyncio.to_thread(CALLS[call], client, SHORT_SECONDS if later == "no quorum" else SECONDS)
    assert failure.value.reason == "OUTCOME_UNKNOWN"
    if call == "transfer to any":
        assert node.calls <= 1
    elif later != "no quorum":
        assert node.calls > 1


@pytest.mark.slow
@pytest.mark.parametrize("call", [name for name in CALLS if name != "transfer to any"])
async def test_a_retry_that_succeeds_settles_an_unknown_outcome(node: ScriptedAdmin, call: str) -> None:
    node.script = (unconfirmed, no_quorum, well)
    await asyncio.to_thread(CALLS[call], OperatorClient({"n1": node.address}, None), SECONDS)
    assert node.calls == 3


@pytest.mark.parametrize("code", ["UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED", "INTERNAL"])
async def test_a_call_is_repeated_if_the_node_stops_during_it(node: ScriptedAdmin, code: str) -> None:
    async def stopped(context: Context) -> None:
        await context.abort(grpc.StatusCode[code], code)

    node.script = (stopped, well)
    await asyncio.to_thread(CALLS["change"], OperatorClient({"n1": node.address}, None), SECONDS)
    assert node.calls == 2


@pytest.mark.slow
@pytest.mark.parametrize("call", CALLS)
async def test_a_refusal_of_every_attempt_is_reported_as_it_is(node: ScriptedAdmin, call: str) -> None:
    node.script = (no_quorum,)
    client = OperatorClient({"n1": UNREACHABLE, "n2": node.address}, None)
    with pytest.raises(OperationRefused, match="Electing a leader") as failure:
        await asyncio.to_thread(CALLS[call], client, SHORT_SECONDS)
    assert failure.value.reason == "NO_QUORUM"


@pytest.mark.parametrize("target", ["n2", ""])
async def test_an_administrator_learns_too_that_the_outcome_of_a_transfer_is_unknown(
    node: ScriptedAdmin, target: str
) -> None:
    node.script = (unconfirmed, impossible)
    client = LmsClient({"n1": node.address})
    with pytest.raises(LmsError) as failure:
        await client.as_user("token").transfer_leadership(target)
    assert failure.value.reason == "OUTCOME_UNKNOWN"
    assert node.calls == (2 if target else 1)
    await client.close()
