"""From the invitation to unsubscribing, through the web chat and a real SMTP server."""

import asyncio
from dataclasses import replace
from pathlib import Path

import aiohttp
import pytest

from bot.client import LmsError, NewPassword, RosterRow
from bot.core.declarations.sign_in_ways import SignInWays
from lms_cluster.api.auth import Passwords
from lms_cluster.dev_cluster.process import free_ports
from lms_cluster.mail import mailer
from protos.limits import MAILED_LINKS_MAX
from tests.bot.web.client import Page, text_of
from tests.bot.web.serving import serving
from tests.mail_server import HOST, SECONDS, MailServer, Received
from tests.solo.classroom import SoloClassroom, seated
from tests.waiting import eventually
from tests.world import PEOPLE

pytestmark = pytest.mark.slow

ROSTER = b"username,name,email\nann,Ann,ann@example.org\nbob,Bob,bob@example.org\ncleo,Cleo,\n"


def link_in(mail: Received) -> str:
    return next(word for word in mail.text.split() if "#start=" in word)


async def test_a_student_is_invited_notified_and_unsubscribes(server: MailServer, tmp_path: Path) -> None:
    (port,) = free_ports(1)
    config = replace(server.config, web_url=f"http://{HOST}:{port}/raft/")
    server.replies["bob@example.org"] = "550 5.1.1 <bob@example.org> is unknown"
    async with (
        seated(mail=config) as classroom,
        serving(classroom.client, tmp_path, port=port, prefix="/raft", ways=SignInWays(mail=True)) as served,
        Page(served.url) as root,
        aiohttp.ClientSession() as mail_program,
    ):
        await eventually(lambda: classroom.kinds["switch_mail"])
        await root.sign_in("root")
        await root.say("/importusers", files=[await root.upload("class.csv", ROSTER)])
        await root.press("Confirm")
        question = text_of(await root.press("Invite by e-mail"))
        assert ("to 2 people?" in question, "Cleo" in question) == (True, True)
        await root.press("Send")
        link = link_in(await server.next_mail())

        async def names_bob() -> bool:
            return "Mail was not sent to bob: bob@example.org" in text_of(await root.say("/status"))

        await eventually(lambda: classroom.kinds["record_mail"] == 2)
        await eventually(names_bob)
        assert "bob" not in str((await classroom.client.survey()).problems)

        assert (await mail_program.get(link)).ok
        async with Page(served.url) as ann:
            assert "Welcome, Ann" in text_of(await ann.say(link))
        await root.say("/teach")
        await root.press("Confirm")
        await root.say("/announce No class on Friday.")
        await root.press("Confirm")
        mail = await server.next_mail()
        assert (mail.recipients, "- An announcement" in mail.text) == (["ann@example.org"], True)

        unsubscribe = mail.message["List-Unsubscribe"].strip("<>")
        assert "<form" in await (await mail_program.get(unsubscribe)).text()
        assert not classroom.kinds["unsubscribe"]
        for url, status in ((unsubscribe, 200), (unsubscribe, 200), (unsubscribe[:-32] + "0" * 32, 404)):
            response = await mail_program.post(url, data={"List-Unsubscribe": "One-Click"})
            assert (response.status, response.history) == (status, ())
        assert classroom.kinds["unsubscribe"] == 1

        async with Page(served.url, **{"Accept-Language": "de"}) as ann:
            await ann.say(link)
            await ann.press("Per E-Mail anmelden")
            await ann.say("ann@example.org")
            await ann.say(link_in(await server.next_mail()))
            assert "Keine Benachrichtigungen per E-Mail" in text_of(await ann.say("/settings language=de"))
            assert "gehen an ann@example.org" in text_of(await ann.press("Per E-Mail benachrichtigen"))
            assert "Einstellungen du zuletzt geändert hast" in text_of(ann.last)
    assert len(server.mails) == 3


async def test_a_node_that_stops_records_the_mail_that_it_is_sending(
    server: MailServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(mailer, "FINISH_SECONDS", SECONDS)
    async with seated(mail=server.config) as classroom:
        await eventually(lambda: classroom.kinds["switch_mail"])
        root = classroom.client.as_user((await classroom.client.login("root", PEOPLE["root"].password)).token)
        row = RosterRow(username="ann", display_name="Ann", role="student", email="ann@example.org")
        await root.import_roster("import of ann", [row])
        server.confirms.clear()
        await root.mail_invitations("invitation of ann", ["ann"], "en")
        await server.next_mail()
        (sending,) = (task for task in asyncio.all_tasks() if task.get_name() == "mail")
        sending.cancel()
        server.confirms.set()
        await asyncio.wait([sending])
        assert classroom.kinds["record_mail"] == 1


async def test_a_first_password_needs_a_new_link_if_the_owner_can_request_one(server: MailServer) -> None:
    async with seated(mail=server.config) as classroom:
        client = classroom.client
        await eventually(lambda: classroom.kinds["switch_mail"])
        root = client.as_user(classroom.open_session("root"))
        row = RosterRow(username="ann", display_name="Ann", role="student", email="ann@example.org")
        await root.import_roster("import of ann", [row])
        await root.mail_invitations("invitation of ann", ["ann"], "en")
        code = link_in(await server.next_mail()).partition("=")[2]
        ann = client.as_user((await client.login_by_link(code)).token)
        code = (await ann.own_link("another device")).item.code
        added = client.as_user((await client.login_by_link(code)).token)
        with pytest.raises(LmsError, match="sign in again"):
            await added.post(
                "password of a stranger", NewPassword(old_password="", new_password="a long new secret 42")
            )
        await ann.post("password of ann", NewPassword(old_password="", new_password="a long new secret 43"))


async def test_visitors_write_to_the_log_only_for_a_link_that_is_mailed(server: MailServer) -> None:
    async with seated(mail=server.config) as classroom:
        await eventually(lambda: classroom.kinds["switch_mail"])
        root = classroom.client.as_user((await classroom.client.login("root", PEOPLE["root"].password)).token)
        row = RosterRow(username="ann", display_name="Ann", role="student", email="ann@example.org")
        await root.import_roster("import of ann", [row])
        for chat, address in enumerate(["nobody@example.org", "ann@example.org"] * 2 * MAILED_LINKS_MAX):
            await classroom.client.mail_sign_in_link(address, "en", str(chat))
        assert 1 <= classroom.kinds["request_mail_link"] <= MAILED_LINKS_MAX


async def test_no_link_is_mailed_on_request_where_passwords_are_off(
    server: MailServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(Passwords, "allowed_for", lambda self, roles: False)
    async with SoloClassroom(mail=server.config) as classroom:
        await eventually(lambda: classroom.kinds["switch_mail"])
        with pytest.raises(LmsError, match="mails no sign-in links"):
            await classroom.client.mail_sign_in_link("ann@example.org", "en", "chat")
