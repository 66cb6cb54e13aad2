"""Asking to join, over gRPC: a whole class through one address, and the limits on guesses and floods."""

import asyncio
import secrets
from collections.abc import Awaitable

import pytest

from lms_cluster.api.joining import REQUESTS_PER_CHAT_MAX
from protos import lms_pb2 as lms
from tests.lms_cluster.cluster import Person, RunningCluster, refusal

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]


def ask(cluster: RunningCluster, chat: str, code: str, introduction: str = "") -> Awaitable[lms.JoinStatus]:
    request = lms.AskToJoinRequest(code=code, introduction=introduction, token=secrets.token_urlsafe(32))
    return cluster.lms("n1").AskToJoin(request, timeout=60, metadata=(("homeroom-chat", chat),))


async def test_guesses_and_floods_stop_their_chat_and_not_the_class(
    cluster: RunningCluster, people: dict[str, Person]
) -> None:
    invited = await people["grace"].post("n1", invitation=lms.NewInvitation())
    code = invited.item.invitation.code
    guesses = await asyncio.gather(*(refusal(ask(cluster, "guesser", f"guess{n}")) for n in range(7)))
    assert (
        sorted(each.reason for each in guesses) == ["INVITATION_UNKNOWN"] * 5 + ["TOO_MANY_WRONG_CODES"] * 2
    )
    assert (await refusal(ask(cluster, "guesser", code))).reason == "TOO_MANY_WRONG_CODES"
    for _ in range(REQUESTS_PER_CHAT_MAX):
        await ask(cluster, "flooder", code, "Eve X")
    assert (await refusal(ask(cluster, "flooder", code, "Eve X"))).reason == "TOO_MANY_JOIN_REQUESTS"
    # In groups: gRPC cancels calls that a starved server has not taken up within 30 seconds.
    asked: list[lms.JoinStatus] = []
    for group in range(10):
        chats = [f"chat {group}-{number}" for number in range(20)]
        asked += await asyncio.gather(*(ask(cluster, chat, code.upper(), "Cleo Park") for chat in chats))
    assert len({status.id for status in asked if status.state == lms.JOIN_STATE_WAITING}) == 200
