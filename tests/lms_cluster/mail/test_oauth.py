"""XOAUTH2 with client credentials."""

import asyncio
from collections.abc import AsyncIterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from aiohttp import web

from lms_cluster.config import MailOAuth, load_config
from lms_cluster.mail.credentials import Credentials
from lms_cluster.mail.problems import ServerProblem
from tests.lms_cluster.mail.sending import cluster_file, inviting, problems, send
from tests.mail_server import HOST, PASSWORD, SECONDS, SENDER
from tests.microsoft_365 import CLIENT_ID, TOKEN_PATH, Microsoft365, microsoft_365

pytestmark = pytest.mark.slow

ANN = "ann@example.org"


@pytest.fixture
async def microsoft(tmp_path: Path) -> AsyncIterator[Microsoft365]:
    async with microsoft_365(tmp_path) as server:
        yield server


@pytest.mark.usefixtures("eager")
async def test_mail_waits_for_a_new_secret_and_for_consent_and_needs_no_restart(
    microsoft: Microsoft365,
) -> None:
    microsoft.expired_secret, microsoft.secret, microsoft.has_consent = PASSWORD, "a~new+secret&=", False
    async with inviting(microsoft) as office:
        await office.invite("ann")
        await office.reports("mail", "the client secret has expired")
        assert microsoft.config.password_file
        microsoft.config.password_file.write_text(microsoft.secret)
        await office.reports("mail", "(535 5.7.3): the application needs SMTP.SendAsApp")
        microsoft.has_consent = True
        assert (await microsoft.next_mail()).recipients == [ANN]
        await office.invite("bob")
        await microsoft.next_mail()
        assert sum(microsoft.tokens.values()) == 1


async def test_a_token_is_used_until_shortly_before_it_expires(microsoft: Microsoft365) -> None:
    credentials = Credentials(iter([0.0, 3_000.0, 3_400.0]).__next__)
    tokens = [await asyncio.to_thread(credentials.secret, microsoft.config, SECONDS) for _ in range(3)]
    assert tokens[0] == tokens[1] != tokens[2]


async def test_a_token_that_is_refused_after_the_login_is_replaced(microsoft: Microsoft365) -> None:
    credentials = Credentials()
    microsoft.replies["MAIL"] = "530 5.7.57 Client not authenticated to send mail"
    with pytest.raises(ServerProblem, match="refuses the login with the token"):
        await send(microsoft.config, ANN, credentials=credentials)
    microsoft.replies.clear()
    assert (await send(microsoft.config, ANN, credentials=credentials), len(microsoft.tokens)) == (
        ["sent"],
        2,
    )


async def test_the_check_explains_5_7_30_and_a_wrong_client_without_the_secret(
    microsoft: Microsoft365,
) -> None:
    config = microsoft.config
    assert config.oauth
    assert await problems(config) == ""
    assert "(550 5.7.30), so a new password does not help" in await problems(config, oauth=None)
    assert "access to the mailbox" in await problems(config, user="other@example.org")
    wrong = await problems(config, oauth=replace(config.oauth, client_id="other"))
    assert "(HTTP 400 unauthorized_client AADSTS700016): check" in wrong
    microsoft.secret = "other"
    assert "(HTTP 401 invalid_client AADSTS7000215): check" in await problems(config)


@pytest.mark.parametrize(
    ("without", "changes", "words"),
    [("LOGIN", {"oauth": None}, "replace password_file"), ("XOAUTH2", {}, "offers no login with XOAUTH2")],
)
async def test_a_secret_is_sent_only_with_its_own_method(
    tmp_path: Path, without: str, changes: dict[str, Any], words: str
) -> None:
    async with microsoft_365(tmp_path, without=without) as server:
        assert words in await problems(server.config, **changes)


async def test_an_odd_response_is_no_token(microsoft: Microsoft365) -> None:
    for response in (
        web.Response(text="<html>"),
        web.Response(text=" " * 300_000),
        web.Response(status=307, headers={"Location": TOKEN_PATH}),
        web.json_response([]),
        web.json_response({"access_token": "one\x01two"}),
        web.json_response({"error": "temporarily_unavailable"}, status=503),
    ):
        microsoft.token_response = response
        assert "gives no token" in await problems(microsoft.config)


def test_the_mailbox_is_the_sender_s_by_default(tmp_path: Path) -> None:
    url = f"https://{HOST}{TOKEN_PATH}"
    table = f'server = "{HOST}:587"\nfrom = "{SENDER}"\ntoken_url = "{url}"\nclient_id = "{CLIENT_ID}"'
    mail = load_config(cluster_file(tmp_path, f'{table}\nsecret_file = "s"')).mail
    assert mail
    assert (mail.user, mail.password_file, mail.oauth) == (SENDER, tmp_path / "s", MailOAuth(url, CLIENT_ID))
