"""A token endpoint and an SMTP server on loopback, after Microsoft's "Authenticate an IMAP, POP or SMTP
connection using OAuth"."""

import secrets
import ssl
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace
from pathlib import Path

from aiohttp import web
from aiohttp.test_utils import RawTestServer
from aiosmtpd.smtp import SMTP, AuthResult

from lms_cluster.config import MailOAuth
from tests.mail_server import HOST, PASSWORD, SENDER, MailServer, mail_server

CLIENT_ID, TOKEN_PATH = "00001111-aaaa-2222-bbbb-3333cccc4444", "/tenant/oauth2/v2.0/token"


class Microsoft365(MailServer):
    def __init__(self) -> None:
        super().__init__()
        self.secret, self.expired_secret = PASSWORD, ""
        self.has_consent = True
        self.tokens: dict[str, bool] = {}
        """Whether each has the permission SMTP.SendAsApp."""
        self.token_response: web.Response | None = None
        """Replaces the next one."""

    async def issue_token(self, request: web.BaseRequest) -> web.Response:
        form = await request.post()
        response, self.token_response = self.token_response, None
        if response is not None or (request.method, request.path) != ("POST", TOKEN_PATH):
            return response if response is not None else web.Response(status=404)
        for is_wrong, status, error, number in (
            (form.get("grant_type") != "client_credentials", 400, "unsupported_grant_type", 70003),
            (form.get("client_id") != CLIENT_ID, 400, "unauthorized_client", 700016),
            (form.get("client_secret") == self.expired_secret, 401, "invalid_client", 7000222),
            (form.get("client_secret") != self.secret, 401, "invalid_client", 7000215),
            (form.get("scope") != "https://outlook.office365.com/.default", 400, "invalid_scope", 70011),
        ):
            if is_wrong:
                refusal = {"error": error, "error_description": f"AADSTS{number}: {dict(form)}"}
                return web.json_response(refusal, status=status)
        token = secrets.token_urlsafe(1_500)
        self.tokens[token] = self.has_consent
        return web.json_response({"token_type": "Bearer", "expires_in": 3599, "access_token": token})

    async def auth_XOAUTH2(self, session: SMTP, arguments: list[str]) -> AuthResult:  # noqa: N802
        given = await session.challenge_auth("")
        for token, is_permitted in self.tokens.items():
            if is_permitted and given == f"user={SENDER}\x01auth=Bearer {token}\x01\x01".encode():
                return AuthResult(success=True)
        return AuthResult(success=False, handled=False, message="535 5.7.3 Authentication unsuccessful")

    async def auth_LOGIN(self, session: SMTP, arguments: list[str]) -> AuthResult:  # noqa: N802
        for question in ("Username:", "Password:"):
            await session.challenge_auth(question)
        refusal = "550 5.7.30 Basic authentication is not supported for Client Submission."
        return AuthResult(success=False, handled=False, message=refusal)


@asynccontextmanager
async def microsoft_365(
    folder: Path, token_tls: ssl.SSLContext | None = None, without: str = ""
) -> AsyncIterator[Microsoft365]:
    """`without`: a method of AUTH that it does not offer."""
    server = Microsoft365()
    endpoint = RawTestServer(server.issue_token, host=HOST)
    await endpoint.start_server(ssl=token_tls)
    async with endpoint, mail_server(folder, server=server, auth_exclude_mechanism=["PLAIN", without]):
        oauth = MailOAuth(str(endpoint.make_url(TOKEN_PATH)), CLIENT_ID)
        server.config = replace(server.config, user=SENDER, oauth=oauth)
        yield server
