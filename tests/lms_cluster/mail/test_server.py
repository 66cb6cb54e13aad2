"""The connection to a real SMTP server, and what `lmsctl check` says about it."""

import asyncio
import socket
import threading
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from lms_cluster.config import ConfigError, MailConfig, load_config
from lms_cluster.dev_cluster.process import free_ports
from lms_cluster.lmsctl import check as lmsctl_check
from lms_cluster.mail import check
from lms_cluster.mail.problems import ServerProblem
from lms_cluster.mail.smtp import Connection
from tests.lms_cluster.mail.sending import MESSAGE, cluster_file, problems, send
from tests.mail_server import HOST, PASSWORD, SENDER, USER, WEB_URL, mail_server


@pytest.fixture(autouse=True)
def no_election(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(lmsctl_check, "ELECTION_SECONDS", 0.0)


@pytest.mark.parametrize(
    "options",
    [{}, {"tls": "implicit"}, {"auth_exclude_mechanism": ["PLAIN"]}],
    ids=["starttls", "implicit", "login"],
)
async def test_a_mail_arrives_unchanged_and_the_check_sends_none(
    tmp_path: Path, options: dict[str, Any]
) -> None:
    async with mail_server(tmp_path, **options) as server:
        assert await problems(server.config) == ""
        assert await send(server.config, "ann@example.org") == ["sent"]
        assert [(each.recipients, each.raw) for each in server.mails] == [(["ann@example.org"], MESSAGE)]


async def test_a_refusal_keeps_only_its_code_and_the_next_mail_passes(tmp_path: Path) -> None:
    async with mail_server(tmp_path) as server:
        server.replies["ann@example.org"] = "550 5.1.1 <ann@example.org> is unknown"
        server.replies["ann@example.com"] = "554 5.7.1 Relay access denied"
        results = await send(server.config, "ann@example.org", "ann@example.com", "bob@example.org")
        assert results == ["550 5.1.1", "554 5.7.1", "sent"]
        assert [each.recipients for each in server.mails] == [["bob@example.org"]]
        server.replies["DATA"] = "451 Try later"
        assert await send(server.config, "bob@example.org") == ["451"]


async def test_the_check_finds_a_sender_that_is_refused_late_but_accepts_a_send_only_address(
    tmp_path: Path,
) -> None:
    async with mail_server(tmp_path) as server:
        server.replies = dict.fromkeys(["ann@example.org", SENDER], "553 5.7.1 Sender address rejected")
        assert f"refuses the sender {SENDER} (553 5.7.1 Sender address" in await problems(server.config)
        for reply in ("550 5.1.1 No such mailbox", "550 5.7.1 Recipient address rejected: access denied"):
            server.replies = {SENDER: reply}
            assert await problems(server.config) == ""


async def test_the_check_names_a_server_that_relays_only_after_a_sign_in(tmp_path: Path) -> None:
    async with mail_server(tmp_path, auth_required=False) as server:
        server.replies[SENDER] = "554 5.7.1 Relay access denied"
        assert "needs a sign-in" in await problems(server.config, user="", password_file=None)


async def test_the_check_names_a_wrong_password_user_sender_or_file(tmp_path: Path) -> None:
    async with mail_server(tmp_path) as server:
        config = server.config
        assert config.password_file
        assert "needs a sign-in: set user" in await problems(config, user="", password_file=None)
        wrong = await problems(config, user="nobody")
        assert "refuses the user or the password (535 5.7.8)" in wrong
        assert PASSWORD not in wrong
        assert await problems(config, password_file=tmp_path / "only on the nodes") == ""
        assert "password cannot be read" in await problems(config, __file__, password_file=tmp_path / "gone")
        assert "gone.pem: No such file" in await problems(config, ca_file=tmp_path / "gone.pem")
        server.replies["MAIL"] = "550 Not | yours"
        assert f"refuses the sender {SENDER} (550 Not yours)" in await problems(config)
        config.password_file.chmod(0o644)
        assert "run chmod 600" in await problems(config)


@pytest.mark.parametrize(
    ("options", "changes", "words"),
    [
        ({}, {"ca_file": None}, "is not valid (self"),
        ({"name": "mail.example.org"}, {}, "is not valid (IP address mismatch"),
        ({"name": "mail.example.org", "tls": "implicit"}, {}, "is not valid (IP address mismatch"),
        ({"days": -1}, {}, "is not valid (certificate has expired)"),
        ({"tls": "none"}, {}, "offers no TLS"),
        ({}, {"has_implicit_tls": True}, 'set tls = "starttls"'),
        ({"auth_exclude_mechanism": ["PLAIN", "LOGIN"]}, {}, "offers no sign-in"),
    ],
)
async def test_nothing_is_sent_without_verified_tls(
    tmp_path: Path, options: dict[str, Any], changes: dict[str, Any], words: str
) -> None:
    async with mail_server(tmp_path, **options) as server:
        assert words in await problems(server.config, **changes)
        with pytest.raises(ServerProblem):
            await send(replace(server.config, **changes), "ann@example.org")


@pytest.mark.parametrize("connects_late", [False, True])
async def test_a_greeting_that_never_ends_has_a_deadline(
    monkeypatch: pytest.MonkeyPatch, connects_late: bool
) -> None:
    async def trickle(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with closing(writer):
            while not (reader.at_eof() or writer.is_closing()):
                writer.write(b"220-more\r\n")
                await asyncio.sleep(0.01)

    has_passed, abort, connect = threading.Event(), Connection.abort, Connection._connect
    monkeypatch.setattr(Connection, "abort", lambda self: (abort(self), has_passed.set()))
    if connects_late:
        monkeypatch.setattr(Connection, "_connect", lambda self: has_passed.wait() and connect(self))
    monkeypatch.setattr(check, "STEP_SECONDS", 0.2)
    async with await asyncio.start_server(trickle, HOST, 0) as server:
        address = f"{HOST}:{server.sockets[0].getsockname()[1]}"
        assert "check the port" in await problems(MailConfig(address, SENDER, "Raft", WEB_URL))


async def test_the_check_names_an_unknown_host(monkeypatch: pytest.MonkeyPatch) -> None:
    def unknown(*_: object) -> None:
        raise socket.gaierror

    monkeypatch.setattr(socket, "getaddrinfo", unknown)
    assert "the name localhost is unknown" in await problems(
        MailConfig("localhost:1", SENDER, "Raft", WEB_URL)
    )


async def test_the_check_names_a_host_that_is_no_name() -> None:
    assert "the name ..localhost is unknown" in await problems(
        MailConfig("..localhost:1", SENDER, "Raft", WEB_URL)
    )


def test_lmsctl_check_names_a_closed_port(tmp_path: Path) -> None:
    (port,) = free_ports(1)
    _, line = lmsctl_check.check(cluster_file(tmp_path, f'server = "{HOST}:{port}"\nfrom = "{SENDER}"'))
    assert f"mail: {HOST} refuses connections on port {port}" in line


def test_port_465_has_implicit_tls(tmp_path: Path) -> None:
    table = (
        f'server = "{HOST}:465"\nfrom = "{SENDER}"\nuser = "{USER}"\npassword_file = "p"\nafter_minutes = 3'
    )
    expected = MailConfig(f"{HOST}:465", SENDER, "Raft", WEB_URL, True, USER, tmp_path / "p", None, 3)
    assert load_config(cluster_file(tmp_path, table)).mail == expected
    with pytest.raises(ConfigError, match="needs web_url"):
        load_config(cluster_file(tmp_path, table, web_url=""))


@pytest.mark.parametrize(
    ("lines", "words"),
    [
        ('from = "Class <class@example.org>"', "from: expected an address without a name"),
        (f'from = "{SENDER}"\nuser = "class"', "mail.password_file: is missing"),
        (f'from = "{SENDER}"\npassword = "secret"', "unknown key 'password'"),
        (f'from = "{SENDER}"\nclient_id = "a"', "mail.token_url: is missing"),
        (f'from = "{SENDER}"\ntoken_url = "http://example.org/"', "begins with https"),
        (f'from = "{SENDER}"\nclient_id = "a"\npassword_file = "p"', "either password_file, or token_url"),
        (f'from = "{SENDER}"\ntls = false', "tls: expected 'starttls' or 'implicit'"),
    ],
)
def test_a_wrong_table_is_refused(tmp_path: Path, lines: str, words: str) -> None:
    with pytest.raises(ConfigError, match=words):
        load_config(cluster_file(tmp_path, f'server = "{HOST}:587"\n{lines}'))
