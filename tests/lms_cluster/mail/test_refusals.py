"""What a refusal is attributed to, and that it delays no other mail."""

from pathlib import Path
from typing import cast

import pytest

from bot.client import PAGE_SIZE, User
from lms_cluster.classroom.mail import outbox
from lms_cluster.mail import mailer
from lms_cluster.mail.replies import Reply, Step
from tests.lms_cluster.mail.sending import ANN, CLASS, inviting
from tests.mail_server import HANG_UP, SENDER, SILENCE, MailServer
from tests.waiting import eventually

pytestmark = pytest.mark.slow


def test_the_replies_of_common_servers_are_attributed() -> None:
    lines = Path(__file__).with_name("refusals.txt").read_text().splitlines()
    for line in (each for each in lines if each and not each.startswith("#")):
        cause, step, number, words = line.split(" ", 3)
        reply = Reply.of(cast("Step", step), int(number), words.replace(r"\n", "\n"))
        assert reply.cause(SENDER).name.lower() == cause, line


@pytest.fixture(autouse=True)
def endless_pauses(server: MailServer, monkeypatch: pytest.MonkeyPatch) -> None:
    """A mail that had to wait would not arrive."""
    for name in ("RETRY_SECONDS_MIN", "RETRY_SECONDS_MAX"):
        monkeypatch.setattr(mailer, name, 86_400.0)


@pytest.mark.parametrize(
    ("refused", "reply", "kind", "words"),
    [
        (ANN, f"550 5.1.1 <{ANN}>: unknown", "mail_undelivered", "some recipients (550 5.1.1)"),
        (ANN, f"550 5.7.1 <{ANN}>: access denied", "mail_undelivered", "not accepted some mails (550 5.7.1)"),
        (ANN, f"553 5.7.1 Sender address rejected for {ANN}", "mail", f"the sender {SENDER} (553 5.7.1)"),
        (ANN, "550 5.7.30 Basic authentication is not supported", "mail", "every login with a password"),
        (ANN, HANG_UP, "mail_undelivered", "has not accepted some mails (?)"),
        (f"DATA {ANN}", "421 4.7.0 Sending rate exceeded", "mail", "limits the rate of mails (421 4.7.0)"),
        (f"DATA {ANN}", f"554 5.7.1 Spam for {ANN}", "mail_content", "the content of some mails (554 5.7.1)"),
    ],
    ids=["recipient", "uncertain", "sender", "login", "no reply", "rate", "content"],
)
async def test_a_refusal_is_attributed_and_delays_no_other_mail(
    server: MailServer, refused: str, reply: str, kind: str, words: str
) -> None:
    server.replies = {refused: reply, SENDER: reply.replace(ANN, SENDER)}
    async with inviting(server) as office:
        await office.invite("ann", "bob")
        assert (await server.next_mail()).recipients == ["bob@example.org"]
        await office.invite("cleo")
        assert (await server.next_mail()).recipients == ["cleo@example.org"]
        await office.reports(kind, words)
        named = [
            each.username
            for each in await office.root.get_all(User, refused_mail=True, with_left=True, limit=PAGE_SIZE)
        ]
        assert named == ([] if kind == "mail" else ["ann"])


@pytest.mark.parametrize("reply", ["421 4.7.0 Error: too many errors", HANG_UP, SILENCE])
async def test_a_connection_that_a_refusal_has_spoilt_is_replaced_at_once(
    server: MailServer, monkeypatch: pytest.MonkeyPatch, reply: str
) -> None:
    if reply == SILENCE:
        monkeypatch.setattr(mailer, "SLOW_SECONDS", 0.2)
    server.replies = {ANN: "550 5.1.1 Unknown", "MAIL again": reply}
    async with inviting(server) as office:
        await office.invite("ann", "bob")
        assert (await server.next_mail()).recipients == ["bob@example.org"]


async def test_mails_without_a_reply_hold_no_other_and_are_sent_once(
    server: MailServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(mailer, "SLOW_SECONDS", 0.01)
    server.confirms.clear()
    async with inviting(server) as office:
        await office.invite(*CLASS)
        assert len({(await server.next_mail()).recipients[0] for _ in CLASS}) == len(CLASS)
        assert not office.classroom.kinds["record_mail"]
        server.confirms.set()
        await eventually(lambda: office.classroom.kinds["record_mail"] == len(CLASS))
        assert len(server.mails) == len(CLASS)


@pytest.mark.parametrize("reply", ["550 5.1.1 Unknown", "553 5.7.1 Sender address rejected"])
async def test_an_invitation_that_is_given_up_is_reported_for_a_while(
    server: MailServer, monkeypatch: pytest.MonkeyPatch, reply: str
) -> None:
    monkeypatch.setattr(outbox, "REFUSALS_MAX", 1)
    monkeypatch.setattr(outbox, "SHARED_MS_MAX", 0)
    server.replies[ANN] = reply
    async with inviting(server) as office:
        await office.invite("ann")
        await office.reports("mail_given_up", "no longer repeated")
        assert [
            each.username
            for each in await office.root.get_all(User, refused_mail=True, with_left=True, limit=PAGE_SIZE)
        ] == ["ann"]
        server.replies.clear()
        monkeypatch.setattr(outbox, "GIVEN_UP_MS", 0)

        async def is_forgotten() -> bool:
            return not await office.root.get_all(User, refused_mail=True, with_left=True, limit=PAGE_SIZE)

        await eventually(is_forgotten)
        assert not server.mails
