"""The contact for students in distress needs no session and no quorum, and reading it never fails."""

from collections.abc import Sequence

import pytest

from bot.client import LmsClient, LmsError, NewSupportContact, personal_messages
from protos.limits import SUPPORT_CONTACT_CHARACTERS_MAX
from protos.lms_pb2 import GetSupportContactResponse as Contact
from raft import ReadUnavailable
from tests.bot.client.scripted_node import Answer, ScriptedNode, broken_off, silent, well
from tests.solo.classroom import seated
from tests.solo.raft_node import SoloRaftNode
from tests.world import sign_in

pytestmark = pytest.mark.slow

CONTACT = "Counselling, 0123 456789"


async def test_a_node_gives_the_contact_to_anybody_also_without_a_quorum(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    async def no_quorum(*arguments: object) -> int:
        raise ReadUnavailable

    async with seated() as classroom:
        client = classroom.client
        assert await client.support_contact() == ""
        grace = client.as_user(await sign_in(client, "grace"))
        await grace.post("contact-1", NewSupportContact(text=CONTACT))
        with pytest.raises(LmsError) as refusal:
            await grace.post("contact-2", NewSupportContact(text="x" * (SUPPORT_CONTACT_CHARACTERS_MAX + 1)))
        assert refusal.value.reason == "INVALID_FIELD"
        monkeypatch.setattr(SoloRaftNode, "read_index", no_quorum)
        assert await client.support_contact() == CONTACT
        await classroom.stop_serving()
        assert await client.support_contact() == ""


@pytest.mark.parametrize(
    ("nodes", "expected", "seconds"),
    [
        ([(Contact(), silent), (None, well), (Contact(text=CONTACT), well)], CONTACT, 60.0),
        ([(Contact(text="removed", stale=True), well), (Contact(), well)], "", 60.0),
        (
            [(Contact(stale=True), well), (Contact(text=CONTACT, stale=True), well), (Contact(), silent)],
            CONTACT,
            2.0,
        ),
        ([(None, well), (Contact(text=CONTACT), broken_off), (Contact(text=CONTACT), silent)], "", 0.2),
    ],
    ids=["one answers", "a quorum counts first", "no quorum", "none answers"],
)
async def test_the_best_answer_of_any_node_counts(
    nodes: Sequence[tuple[Contact | None, Answer]],
    expected: str,
    seconds: float,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """The time limit is short only where the client has to wait for it."""
    monkeypatch.setattr(personal_messages, "CONTACT_SECONDS", seconds)
    started = []
    for contact, answer in nodes:
        started.append(node := ScriptedNode([answer]))
        node.contact = contact
        await node.start()
    client = LmsClient({f"n{place}": node.address for place, node in enumerate(started)})
    try:
        assert await client.support_contact() == expected
    finally:
        await client.close()
        for node in started:
            await node.stop()
